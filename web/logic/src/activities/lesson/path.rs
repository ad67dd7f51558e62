//! The cards that *Next* and *Back* lead through.

use super::LessonState;

impl LessonState {
    /// The indexes of those cards. Optional ones count if `takes_all`, or while the student is on one of them.
    pub fn path(&self, takes_all: bool) -> Vec<usize> {
        let takes_all = takes_all || self.now().is_optional;
        (0..self.cards.len()).filter(|card| takes_all || !self.lesson.cards[*card].is_optional).collect()
    }

    /// The first of the optional cards directly before the open one, which offers them.
    pub fn passed_card(&self) -> Option<usize> {
        if self.now().is_optional {
            return None;
        }
        (0..self.index).rev().take_while(|card| self.lesson.cards[*card].is_optional).last()
    }

    /// The number of cards to turn for `by` places along the path.
    pub(super) fn distance(&self, takes_all: bool, by: isize) -> isize {
        let path = self.path(takes_all);
        let place = path.partition_point(|card| *card < self.index).checked_add_signed(by);
        place
            .and_then(|place| path.get(place))
            .map_or(by, |card| card.cast_signed() - self.index.cast_signed())
    }
}

#[cfg(test)]
mod tests {
    use crate::activities::challenge::task::TaskMsg;
    use crate::activities::lesson::LessonMsg::{self, Card, Next, Previous};
    use crate::activities::lesson::pacing_tests::{open, state};
    use crate::i18n::Lang;
    use crate::model::Model;

    const LESSON: &str = "12-why-not-raft-per-partition";

    fn after(model: &mut Model, msg: LessonMsg) -> String {
        model.send(msg);
        state(model).card_label()
    }

    #[test]
    fn figure_8_is_passed_unless_the_student_asks_for_it() {
        let mut model = open(Lang::English, LESSON, 7);
        assert_eq!(
            [Next, Previous, Next].map(|msg| after(&mut model, msg)),
            ["summary", "rig-the-vote", "summary"]
        );
        let offered = state(&model).passed_card().expect("the summary offers it");
        let cards = [Card(offered), Next, Next, Next].map(|msg| after(&mut model, msg));
        assert_eq!(cards, ["two-leaders", "third-leader", "figure-8", "summary"]);
    }

    #[test]
    fn homework_still_leads_to_the_question_on_figure_8() {
        let mut model = Model::sample();
        model.send(TaskMsg::Open(format!("task 3\nitem lesson {LESSON}\n")));
        model.send(TaskMsg::Item(format!("lesson {LESSON} 0 -")));
        assert_eq!([Card(7), Next].map(|msg| after(&mut model, msg)), ["rig-the-vote", "two-leaders"]);
    }
}
