//! The beat on the screen, as it is stored.

use super::{MAX_TRAIL_BEATS, Reel, Timing};
use crate::run::session::Session;
use kraftscope_core::beats::{Beat, Finder, Position, Stretch};
use kraftscope_messages::demonstration::BeatSearch;
use serde::{Deserialize, Serialize};

/// How to find a beat again, and how far it has played.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedBeat {
    pub(crate) search: BeatSearch,
    /// From 0 to 1. JSON does not keep the last bits of a fraction, so these are the bits.
    progress: u64,
    /// Whether its caption waits for the end of its motion, if that is not up to the beat.
    is_caption_last: Option<bool>,
}

impl SavedBeat {
    /// Whether both show the same frame of the same beat.
    pub(crate) fn is_like(&self, other: &SavedBeat) -> bool {
        let key = |it: &SavedBeat| (it.search.from, it.search.to, it.progress);
        key(self) == key(other) && self.search.kind == other.search.kind
    }

    /// Whether it is this beat.
    pub(crate) fn is(&self, beat: &Beat) -> bool {
        self.search.to.position() == beat.to && self.search.kind == beat.kind.name()
    }
}

impl Reel {
    /// The beat on the screen. `usual` is the search to assume for one that playback has not found itself.
    pub(crate) fn save(&self, session: &Session, usual: (Finder, Stretch)) -> Option<SavedBeat> {
        let shot = self.shot.as_ref()?;
        let own = self.searches.iter().copied().rfind(|(from, ..)| *from == shot.beat.from);
        let (finder, stretch) = own.map_or(usual, |(_, finder, stretch)| (finder, stretch));
        let restored = self.restored.as_ref().filter(|saved| own.is_none() && saved.is(&shot.beat));
        let found = || BeatSearch::of(&shot.beat, finder, stretch, session.key_records());
        let search = restored.map_or_else(found, |saved| saved.search.clone());
        let is_caption_last =
            if self.is_moving() { self.timing.map(|timing| timing.is_caption_last) } else { None };
        Some(SavedBeat { search, progress: shot.progress.to_bits(), is_caption_last })
    }

    /// Notes how the beat that starts at a position was found.
    pub(crate) fn record_search(&mut self, search: (Position, Finder, Stretch)) {
        if self.searches.len() > MAX_TRAIL_BEATS {
            self.searches.pop_front();
        }
        self.searches.push_back(search);
    }

    /// Moves the beat that has just started to its stored frame. The cursor must already be there.
    pub(crate) fn set_progress(&mut self, session: &Session, saved: &SavedBeat) {
        self.restored = Some(saved.clone());
        let Some(shot) = &mut self.shot else { return };
        let progress = f64::from_bits(saved.progress);
        shot.progress = if (0.0..1.0).contains(&progress) { progress } else { 1.0 };
        self.timing =
            saved.is_caption_last.map(|is_caption_last| Timing { is_caption_last, ..Timing::of(&shot.beat) });
        if session.event() > shot.beat.to.event {
            self.extend(session);
        }
    }
}
