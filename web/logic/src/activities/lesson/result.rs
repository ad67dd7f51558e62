//! Whether the student's actions have already solved a task whose result has yet to play.

use super::goal::PAYOFF;
use super::{Attempt, LessonState, Progress, Sequel};
use crate::model::Context;
use crate::model::experiment;
use kraftscope_core::id::StepId;

impl LessonState {
    /// Finds out whether waiting solves the task, once the student has acted. `is_on_course` says that they are partway
    /// through its solution.
    pub(super) fn look_ahead(&mut self, cx: &mut Context, is_on_course: bool) {
        let Progress { attempt, shown, reached, .. } = *self.progress();
        if !matches!(attempt, Attempt::Started | Attempt::Unneeded) || shown || reached {
            return self.take_forecast(None, false);
        }
        cx.request_effects(move |model| {
            let result = experiment::goal_event(model);
            let is_stalled = !is_on_course && !experiment::advances_by_waiting(model);
            Sequel::Forecast { result, is_stalled }.apply(model)
        });
    }

    pub(super) fn take_forecast(&mut self, result: Option<StepId>, is_stalled: bool) {
        self.pending_result = result;
        self.progress_mut().is_stalled = is_stalled;
    }

    /// Goes to the result of a task that needs no further action, so that it counts as done. A mistake on the way still counts.
    pub(super) fn skip_to_result(&mut self, cx: &mut Context) {
        let (Some(event), Some(goal)) = (self.pending_result, &self.now().goal) else { return };
        let session = &mut cx.stage.session;
        while session.event() < event && goal.mistake(session.history(), &[]).is_none() && session.roll() {}
        cx.hold(|cx| cx.session.arrive());
        self.check_goal(cx);
        Sequel::SkipPayoff.request(cx);
    }

    /// Goes on until the picture shows that result.
    pub(super) fn skip_payoff(&mut self, cx: &mut Context) {
        let until = cx.session.now() + PAYOFF;
        cx.hold(|cx| cx.session.seek_time(until));
        self.check_goal(cx);
    }
}

#[cfg(test)]
mod tests {
    use crate::activities::lesson::LessonMsg;
    use crate::activities::lesson::pacing_tests::{main_label, open, press, state};
    use crate::i18n::Lang;
    use crate::model::ActMsg;
    use kraftscope_tutorials::CHAPTERS;

    #[test]
    fn a_task_whose_last_action_was_taken_is_never_skipped() {
        for chapter in test_support::sample(CHAPTERS, 6) {
            let lesson = chapter.lesson(Lang::English).expect("a lesson");
            let card = lesson.cards.iter().position(|card| card.goal.is_some()).expect("a task");
            let goal = lesson.cards[card].goal.as_ref().expect("a task");
            let action = goal.actions().last().expect("an action");
            let last = goal.solution.iter().rposition(|line| line == action).expect("its line");
            let mut model = open(Lang::English, chapter.name, card);
            model.send(LessonMsg::Retry);
            model.session.play(&goal.solution[..last]).expect("the solution runs");
            model.follow();
            model.send(ActMsg::Line(action.into()));
            assert_ne!(main_label(&model), "lesson.skip-task", "{}", chapter.name);
            model.send(LessonMsg::Next);
            assert_eq!(state(&model).skipped_goal(), None, "{}", chapter.name);
        }
    }

    #[test]
    fn the_result_is_offered_only_once_no_action_is_missing() {
        let mut model = open(Lang::English, "03-leader-dies", 7);
        model.send(ActMsg::Line("crash broker-1".into()));
        assert_eq!(main_label(&model), "lesson.skip-task");
        model.send(ActMsg::Line("crash broker-2".into()));
        assert_eq!(main_label(&model), "lesson.to-result");
        press(&mut model);
        assert!(state(&model).progress().reached && model.session.holds("leads broker-3 orders-0"));
    }
}
