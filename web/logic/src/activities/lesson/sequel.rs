//! The messages that continue a lesson's work after a step on the whole model.

use super::LessonState;
use crate::i18n::caption::Caption;
use crate::model::activity::OpenActivity;
use crate::model::{Context, Effect, Model, TimeMsg};
use kraftscope_core::id::StepId;

/// The second half of something that the lesson cannot do in one call.
#[derive(Debug)]
pub(crate) enum Sequel {
    /// The lesson has been entered.
    BeginCard,
    /// The student leaves a task that may need no further action.
    SkipToResult,
    /// The run has skipped to that task's result.
    SkipPayoff,
    /// The experiment has looked ahead.
    Forecast {
        /// The event at which waiting solves the task.
        result: Option<StepId>,
        /// Waiting brings the goal no nearer.
        is_stalled: bool,
    },
    /// The beat on the screen needs its timing.
    TimeBeat {
        caption: Caption,
        /// Its sentence may come before its motion.
        has_lead: bool,
    },
    /// The beat that has just started has its timing.
    AdmitBeat,
    /// The speaker has closed the vote with this key.
    Reveal(TimeMsg),
    /// A card has opened for a class, which has not seen the speaker's earlier answers.
    ClearAnswer,
    /// A presentation begins.
    ReopenQuestion,
    /// A card has opened for a class that is going backwards.
    FinishCard,
}

impl Sequel {
    /// Passes the message to the open lesson, and returns the effects of its requests.
    pub(crate) fn apply(self, model: &mut Model) -> Vec<Effect> {
        if let OpenActivity::Lesson(lesson) = &mut model.activity {
            lesson.continue_with(&mut model.context, self);
        }
        model.run_requests()
    }

    /// Has the lesson continue with this message, after its earlier requests.
    pub(super) fn request(self, cx: &mut Context) {
        cx.request_effects(|model| self.apply(model));
    }
}

impl LessonState {
    fn continue_with(&mut self, cx: &mut Context, sequel: Sequel) {
        match sequel {
            Sequel::BeginCard => self.begin_card(cx),
            Sequel::SkipToResult => self.skip_to_result(cx),
            Sequel::SkipPayoff => self.skip_payoff(cx),
            Sequel::Forecast { result, is_stalled } => self.take_forecast(result, is_stalled),
            Sequel::TimeBeat { caption, has_lead } => self.time_beat(cx, caption, has_lead),
            Sequel::AdmitBeat => self.admit_beat(cx),
            Sequel::Reveal(pressed) => self.reveal_and_run(cx, pressed),
            Sequel::ClearAnswer => self.progress_mut().reopen(),
            Sequel::ReopenQuestion => self.reopen_question(),
            Sequel::FinishCard => self.finish_card(cx),
        }
    }
}
