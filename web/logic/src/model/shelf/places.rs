//! What each entry of the browser's history showed when the user left it, so that Back and Forward find it again.
//!
//! These are not work, so the oldest are dropped without a word. Their entries then open like links.

use super::Shelf;
use crate::address::Place;
use crate::model::Model;
use crate::model::saved::SavedPlace;
use kraftscope_core::compare::Dimension;

/// How much the remembered places may take together.
const MAX_BYTES: usize = 100_000;

/// The kind of a history entry. Its link alone does not say what it shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum EntryKind {
    /// A page, a card or another place with its own link.
    #[default]
    Place,
    /// A class, which has the link of its plan.
    Class,
    /// The user's own run with this number.
    OwnRun(u32),
}

impl EntryKind {
    /// The text that the browser stores with the entry.
    pub fn mark(self) -> String {
        match self {
            EntryKind::Place => "place".to_owned(),
            EntryKind::Class => "class".to_owned(),
            EntryKind::OwnRun(id) => format!("own {id}"),
        }
    }

    pub fn of_mark(mark: &str) -> EntryKind {
        match mark.strip_prefix("own") {
            Some(id) => EntryKind::OwnRun(id.trim().parse().unwrap_or_default()),
            None if mark == "class" => EntryKind::Class,
            None => EntryKind::Place,
        }
    }

    /// The name under which the shelf remembers an entry of this kind.
    pub fn name(self, place: Option<&Place>) -> String {
        let link = place.map(Place::to_string).unwrap_or_default();
        match self {
            EntryKind::Place => link,
            EntryKind::Class => format!("class {link}"),
            // A link to a comparison opens above the same run, in an entry of its own.
            EntryKind::OwnRun(_) => match place {
                Some(Place::Run(text)) if Dimension::of_text(text).is_some() => self.mark() + " comparison",
                _ => self.mark(),
            },
        }
    }
}

impl Shelf {
    /// What the entry with this name showed.
    pub fn place(&self, name: &str) -> Option<SavedPlace> {
        let (_, json) = self.tab.places.iter().find(|(known, _)| known == name)?;
        serde_json::from_str(json).ok()
    }

    /// Keeps the Back button from starting a presentation that the user has ended.
    pub(in crate::model) fn forget_presented(&mut self) {
        let is_presented = |json: &str| {
            serde_json::from_str::<SavedPlace>(json).is_ok_and(|place| place.presentation.lecture.is_some())
        };
        self.tab.places.retain(|(_, json)| !is_presented(json));
    }

    fn remember(&mut self, name: String, place: &SavedPlace) {
        let places = &mut self.tab.places;
        places.retain(|(known, _)| *known != name);
        places.push((name, serde_json::to_string(place).unwrap_or_default()));
        while places.len() > 1
            && places.iter().map(|(name, json)| name.len() + json.len()).sum::<usize>() > MAX_BYTES
        {
            places.remove(0);
        }
    }
}

impl Model {
    /// The kind of history entry that shows what is on the screen.
    pub fn entry_kind(&self) -> EntryKind {
        if self.page.is_none() && self.presentation.plan.is_some() {
            EntryKind::Class
        } else if self.place().is_some() {
            EntryKind::Place
        } else {
            EntryKind::OwnRun(self.own_stage().run_id)
        }
    }

    /// Remembers what the current history entry shows, because the user may be about to leave it.
    pub fn remember_place(&mut self) {
        let link = self.place().unwrap_or_else(|| Place::Run(self.text()));
        let name = self.entry_kind().name(Some(&link));
        if self.page.is_some() && !self.presentation.is_on {
            self.shelf.tab.places.retain(|(known, _)| *known != name);
        } else if !self.is_live() && !self.assets.is_waiting() {
            let place = SavedPlace { dialog: None, ..self.save_place() };
            self.context.shelf.remember(name, &place);
        }
    }
}
