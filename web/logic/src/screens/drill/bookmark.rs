//! The student's place in the latest round, as far as the progress and the homework do not store it.

use super::active_round::{ActiveRound, Content};
use super::round::Round;
use crate::screens::view_state::View;
use serde::{Deserialize, Serialize};

/// A part of a question that is folded at first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Section {
    /// The rule, below the feedback.
    Rule,
    /// The lesson's text before the question's card.
    Earlier,
}

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Bookmark {
    /// The round, as the progress would store it.
    round: String,
    /// A story has played up to its question.
    has_arrived: bool,
    unfolded: Vec<Section>,
}

impl View for Bookmark {
    const KEY: &str = "view.round";
}

impl Bookmark {
    pub(super) fn save(active_round: &ActiveRound) {
        let bookmark = Bookmark {
            round: active_round.round.to_string(),
            has_arrived: matches!(active_round.content, Content::Figure(_) | Content::Listed(_)),
            unfolded: active_round.unfolded.clone(),
        };
        bookmark.store();
    }

    /// The stored round, if it has the same questions as this one.
    pub(super) fn round_like(&self, round: &Round) -> Option<Round> {
        let stored = Round::parse(&self.round.split(' ').collect::<Vec<_>>())?;
        (stored.kind == round.kind && stored.seed == round.seed && stored.sources == round.sources)
            .then_some(stored)
    }

    /// Returns to the stored place, if it is at the round's open question.
    pub(super) fn apply(self, active_round: &mut ActiveRound) {
        if self.round == active_round.round.to_string() {
            active_round.skips_playback = self.has_arrived;
            active_round.unfolded = self.unfolded;
        }
    }
}
