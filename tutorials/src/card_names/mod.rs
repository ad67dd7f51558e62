//! The names with which links, plans and stored work refer to cards, so that cards can be inserted and moved.
//!
//! A heading ends with the card's own name, and then the names of the cards that it replaces: `## Title {#own #former}`.
//! In memory, a card is its index in the current lesson.

pub(crate) mod heading;
mod migrate;
#[cfg(test)]
mod tests;

pub use migrate::{NUMBERED_TASKS, NumberedCard};

use crate::parse;
use migrate::NUMBERED;
use std::ops::RangeInclusive;

/// The tasks that another task has replaced, each below a line `== LESSON CARD`. Their answers keep their points.
pub const RETIRED_TASKS: &str = include_str!("retired-tasks.txt");
const CURRENT: &str = include_str!(concat!(env!("OUT_DIR"), "/card-names.txt"));

/// The names of the cards of one lesson or article.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CardNames<'a> {
    /// The names of each card, its own first.
    cards: Vec<Vec<&'a str>>,
    numbered: Vec<NumberedCard<'a>>,
}

/// Whether a card's label is a number, and not a name.
pub fn is_number(label: &str) -> bool {
    index_of_number(label).is_some()
}

/// The index for a number that counts from 1.
fn index_of_number(text: &str) -> Option<usize> {
    text.parse::<usize>().ok()?.checked_sub(1)
}

/// The fields of the line that starts with `key`.
fn row(table: &'static str, key: &str, separator: char) -> Vec<&'static str> {
    let fields = table.lines().find_map(|line| line.strip_prefix(key)?.strip_prefix(separator));
    fields.map(|fields| fields.split(separator).collect()).unwrap_or_default()
}

impl CardNames<'static> {
    /// The names in a built-in lesson or article. Any other `source` has none, so its numbers are positions.
    pub fn of(source: &str) -> CardNames<'static> {
        let cards = row(CURRENT, source, '\t').into_iter();
        let cards = cards.map(|names| names.split_whitespace().collect()).collect();
        CardNames { cards, numbered: Vec::new() }.with_numbered(row(NUMBERED, source, ' '))
    }
}

impl<'a> CardNames<'a> {
    /// The names in the text of a custom lesson.
    pub fn in_text(text: &'a str) -> CardNames<'a> {
        let sections = parse::sections(text).unwrap_or_default();
        let cards = sections.iter().skip(1).map(|section| heading::split(section.title).1).collect();
        CardNames { cards, numbered: Vec::new() }
    }

    /// The number of cards.
    pub fn count(&self) -> usize {
        self.cards.len()
    }

    /// The own name of the card with this index.
    pub fn name(&self, index: usize) -> Option<&'a str> {
        self.cards.get(index)?.first().copied()
    }

    /// The names of the cards that the card with this index has replaced.
    pub fn replaced(&self, index: usize) -> &[&'a str] {
        self.cards.get(index).and_then(|names| names.get(1..)).unwrap_or_default()
    }

    /// The name of the card with this index, or else its number.
    pub fn label(&self, index: usize) -> String {
        self.name(index).map_or_else(|| index.saturating_add(1).to_string(), str::to_owned)
    }

    /// The index of the card that a name or a number leads to. A number that no card ever had is a position, which may
    /// be past the end.
    pub fn find(&self, label: &str) -> Option<usize> {
        match index_of_number(label) {
            Some(index) => Some(self.renumber(index)),
            None => self.cards.iter().position(|names| names.contains(&label)),
        }
    }

    /// Like [`CardNames::find`], but not a card that has replaced the labelled one, and so has another question or task.
    pub fn find_same(&self, label: &str) -> Option<usize> {
        let numbered = self.numbered_card(label);
        self.find(label).filter(|index| self.label(*index) == numbered.map_or(label, |card| card.name))
    }

    /// The smallest range of positions, counted from 1, that has all these cards.
    pub(crate) fn span(&self, labels: &[impl AsRef<str>]) -> Option<RangeInclusive<usize>> {
        let cards: Vec<usize> =
            labels.iter().map(|label| self.find(label.as_ref())).collect::<Option<_>>()?;
        Some(cards.iter().min()? + 1..=cards.iter().max()? + 1)
    }
}
