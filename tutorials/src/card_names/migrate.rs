//! Migrates the card numbers of kraftscope 0.1.0. `numbered/cards.txt` records the card that each number stands for.
//!
//! A number still identifies the same card, options and task after its lesson has changed:
//!
//! - A link, as in `card=3`, opens the same card or its replacement.
//! - A range in a plan has the same cards, and any that were inserted between them.
//! - Progress keeps its answers, except to replaced questions. A finished lesson stays finished.
//!
//! An article also keeps its older anchors, which were made from titles.

use super::{CardNames, index_of_number};

pub(super) const NUMBERED: &str = include_str!("numbered/cards.txt");
/// The task of each numbered card, below a line `== LESSON CARD`.
pub const NUMBERED_TASKS: &str = include_str!("numbered/tasks.txt");

/// A card as it was when cards had only numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NumberedCard<'a> {
    /// The name that it was given.
    pub name: &'a str,
    /// The index of its question's correct option.
    pub correct_option: Option<usize>,
    /// Whether it had a task.
    pub has_goal: bool,
}

impl<'a> NumberedCard<'a> {
    fn parse(entry: &'a str) -> NumberedCard<'a> {
        let mut fields = entry.split(':');
        NumberedCard {
            name: fields.next().unwrap_or_default(),
            correct_option: fields.next().and_then(index_of_number),
            has_goal: entry.ends_with(":task"),
        }
    }
}

impl<'a> CardNames<'a> {
    /// The same names, for a lesson whose cards were numbered as in these entries of `numbered/cards.txt`.
    pub fn with_numbered(self, entries: impl IntoIterator<Item = &'a str>) -> CardNames<'a> {
        CardNames { numbered: entries.into_iter().map(NumberedCard::parse).collect(), ..self }
    }

    /// The card that had this number. `None` for a name.
    pub fn numbered_card(&self, label: &str) -> Option<&NumberedCard<'a>> {
        self.numbered.get(index_of_number(label)?)
    }

    /// The current index for an index among the numbered cards.
    pub fn renumber(&self, index: usize) -> usize {
        self.numbered.get(index).and_then(|card| self.find(card.name)).unwrap_or(index)
    }

    /// The cards as they were numbered; empty for a lesson that has always had names.
    pub fn numbered(&self) -> &[NumberedCard<'a>] {
        &self.numbered
    }
}
