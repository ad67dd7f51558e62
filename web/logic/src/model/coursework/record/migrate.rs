//! Migrates progress in a built-in lesson from the numbered cards of formats 1 and 2.

use super::Record;
use kraftscope_tutorials::card_names::CardNames;

/// The 0-based cards whose first two options were swapped in format 2.
pub(super) const SWAPPED: [(&str, usize); 11] = [
    ("05-acknowledged-and-lost", 5),
    ("06-epochs-all-the-way-down", 6),
    ("07-last-replica-standing", 6),
    ("08-unclean-election", 5),
    ("09-zombie-leader", 1),
    ("10-zookeeper", 4),
    ("12-why-not-raft-per-partition", 2),
    ("13-zombie-controllers", 2),
    ("14-claims-checked", 1),
    ("15-acks", 4),
    ("16-retries", 5),
];

/// The cards that format 2 added: the lesson, the index of the first card, and the count.
const INSERTED: (&str, usize, usize) = ("02-election", 7, 2);

/// Each card that was added within format 2: the lesson, and the card's index. Older records have no answer for it, and end
/// with the card that now follows it.
pub(super) const ADDED: [(&str, usize); 2] =
    [("21-when-a-record-goes", 6), ("12-why-not-raft-per-partition", 7)];

impl Record {
    /// Converts format 1 to format 2.
    pub(super) fn upgrade_format_1(mut self, name: &str) -> Record {
        for (_, card) in SWAPPED.iter().filter(|(lesson, _)| *lesson == name) {
            if let Some(Some(answer @ 0..=1)) = self.answers.get_mut(*card) {
                *answer = 1 - *answer;
            }
        }
        let (lesson, first, count) = INSERTED;
        if name == lesson && self.answers.len() >= first {
            self.insert_cards(first, count);
        }
        self
    }

    /// Converts format 2 to the current cards. A custom lesson has no names, and stays as it is.
    pub(super) fn upgrade_format_2(mut self, name: &str, names: &CardNames<'_>) -> Record {
        for (lesson, card) in ADDED {
            if name == lesson && self.answers.len() == card + 1 {
                self.insert_cards(card, 1);
            }
        }
        if names.count() == 0 { self } else { self.renumber(names) }
    }

    /// Converts progress on the numbered cards to the current ones. A replaced question is open again.
    fn renumber(&self, names: &CardNames<'_>) -> Record {
        let same = |old: usize| names.find_same(&(old + 1).to_string());
        let cards = 0..self.answers.len();
        let choices = cards.clone().filter_map(|old| same(old).zip(self.answers[old]));
        let passed =
            cards.filter(|old| self.has_reached(*old)).filter_map(|old| names.find(&(old + 1).to_string()));
        Record { done: self.done, ..Record::new(names.count(), names.renumber(self.card), choices, passed) }
    }

    /// Makes room for `count` unanswered cards at the index `first`.
    fn insert_cards(&mut self, first: usize, count: usize) {
        self.answers.splice(first..first, vec![None; count]);
        if self.card >= first {
            self.card = self.card.saturating_add(count);
        }
    }
}
