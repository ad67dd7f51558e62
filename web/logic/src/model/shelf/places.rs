//! What each entry of the browser's history showed when the user left it, so that Back and Forward find it again.
//!
//! These are not work, so the oldest are dropped without a word. Their entries then open like links.

use super::Shelf;
use crate::address::Place;
use crate::model::Model;
use crate::model::saved::SavedPlace;

/// How much the remembered places may take together.
const MAX_BYTES: usize = 100_000;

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
    /// The name of the current history entry: the link to its place, or else the number of the user's own run.
    pub fn entry_name(&self) -> String {
        self.place().as_ref().map_or_else(|| self.own_entry_name(), Place::to_string)
    }

    /// The name of an entry that shows the user's own run.
    pub fn own_entry_name(&self) -> String {
        format!("own {}", self.own_stage().run_id)
    }

    /// Remembers what the current history entry shows, because the user may be about to leave it.
    pub fn remember_place(&mut self) {
        if self.page.is_some() && !self.presentation.is_on {
            let name = self.entry_name();
            self.shelf.tab.places.retain(|(known, _)| *known != name);
        } else if !self.is_live() && !self.assets.is_waiting() {
            let place = SavedPlace { dialog: None, ..self.save_place() };
            self.context.shelf.remember(self.entry_name(), &place);
        }
    }
}
