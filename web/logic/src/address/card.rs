//! The option `card`. A link has the card's name, and a [`Place`] its position, counted from 1.

use super::Place;
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::{CHAPTERS, Chapter};

/// The chapter with this name, or else the first whose name contains it.
pub fn find_chapter(name: &str) -> Option<&'static Chapter> {
    Chapter::named(name).or_else(|| CHAPTERS.iter().find(|chapter| chapter.name.contains(name)))
}

impl Place {
    fn card_names(&self) -> CardNames<'_> {
        match self {
            Place::Lesson(name, _) if let Some(chapter) = find_chapter(name) => CardNames::of(chapter.name),
            Place::Passage(name, _) => CardNames::of(name),
            Place::Run(text) => CardNames::in_text(text),
            _ => CardNames::default(),
        }
    }

    /// The same lesson or passage at this position.
    pub(super) fn at_card(self, card: Option<usize>) -> Place {
        match self {
            Place::Lesson(name, _) => Place::Lesson(name, card),
            Place::Passage(name, _) => Place::Passage(name, card.unwrap_or_default()),
            other => other,
        }
    }

    /// The option's value for the card at this position.
    pub fn card_label(&self, card: usize) -> String {
        card.checked_sub(1).map_or_else(|| card.to_string(), |index| self.card_names().label(index))
    }

    /// The position of the card with this name or number. A name that ends its link may have been truncated.
    pub(super) fn find_card(&self, label: &str, ends_link: bool) -> Option<usize> {
        if label == "0" {
            return Some(0);
        }
        let names = self.card_names();
        let completed = || (0..names.count()).find(|card| ends_link && names.label(*card).starts_with(label));
        Some(names.find(label).or_else(completed)? + 1)
    }
}
