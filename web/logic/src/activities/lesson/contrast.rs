//! The second picture of a concluded card: where the same faults end under another rule.

use super::LessonState;
use crate::model::Model;
use kraftscope_core::time::Time;
use kraftscope_core::world::words::Names;
use kraftscope_scenes::Snapshot;
use kraftscope_tutorials::Inline;
use std::rc::Rc;

/// The end of a story.
#[derive(Debug, PartialEq)]
pub struct Contrast {
    /// The other rule. `None` if that is the student's own answer.
    pub title: Option<String>,
    /// Whether that is a setting which Kafka really has.
    pub is_setting: bool,
    /// What it has led to.
    pub result: Vec<Inline>,
    /// The story's cluster.
    pub snapshot: Snapshot,
    /// Its time.
    pub time: Time,
    /// Its topics.
    pub names: Rc<Names>,
}

impl LessonState {
    /// Runs the story that the card shows beside its conclusion, if it has one. A student whose
    /// wrong answer has a story gets that one instead.
    pub(super) fn run_contrast(&self) -> Option<Rc<Contrast>> {
        let usual = self.now().contrast()?;
        let chosen = self.progress().answer.and_then(|option| self.now().story(option));
        let story = chosen.filter(|story| !story.is_deferred).unwrap_or(usual);
        let run = story.run(&self.lesson, self.index).ok()?;
        Some(Rc::new(Contrast {
            title: story.contrast.clone(),
            is_setting: story.setting.is_some(),
            result: story.harm.clone(),
            snapshot: Snapshot::of(run.history.sim(), run.subject),
            time: run.history.now(),
            names: Rc::new(run.history.names()),
        }))
    }
}

/// The contrast on the stage. A class has the stories themselves, and a projector no room for a second picture.
pub fn shown(model: &Model) -> Option<&Contrast> {
    let state = model.activity.lesson()?;
    let has_room = !model.presentation.is_on && model.beside.is_none() && !model.panels.has_tools;
    if has_room && state.is_done() && state.is_concluded(model) { state.contrast.as_deref() } else { None }
}

#[cfg(test)]
mod tests {
    use super::shown;
    use crate::activities::lesson::LessonMsg;
    use crate::activities::lesson::pacing_tests::{open, watch_all};
    use crate::i18n::Lang;
    use crate::model::PresentMsg;
    use kraftscope_tutorials::card_names::CardNames;

    #[test]
    fn the_wrong_rule_is_shown_only_beside_the_conclusion_and_also_after_a_right_answer() {
        let card = CardNames::of("04-isr").find("return").expect("the card");
        let mut model = open(Lang::English, "04-isr", card);
        assert!(shown(&model).is_none(), "it would give the answer away");
        model.send(LessonMsg::Answer(1));
        assert!(shown(&model).is_none(), "the card is still playing");
        watch_all(&mut model, &mut Vec::new());
        let leader =
            |view: &kraftscope_core::view::ClusterView| view.partitions[0].leader.map(|id| id.number());
        let contrast = shown(&model).expect("a contrast");
        assert_eq!([leader(&model.session.view()), leader(&contrast.snapshot.view)], [Some(1), Some(3)]);
        model.send(PresentMsg::Toggle);
        assert!(shown(&model).is_none());
    }

    #[test]
    fn a_wrong_answer_with_a_story_of_its_own_replaces_the_usual_contrast() {
        for (option, read) in [(0, 8), (2, 6)] {
            let mut model = open(Lang::English, "01-partition", 1);
            model.send(LessonMsg::Answer(option));
            model.send(LessonMsg::Skip);
            watch_all(&mut model, &mut Vec::new());
            model.send(LessonMsg::Run);
            watch_all(&mut model, &mut Vec::new());
            let contrast = shown(&model).expect("a contrast");
            assert_eq!(
                (contrast.snapshot.view.consumers[0].consumed, contrast.title.is_some()),
                (read, option == 0)
            );
        }
    }
}
