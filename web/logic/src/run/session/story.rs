//! The turning points of the beats that playback shows.

use super::Session;
use kraftscope_core::account::{Passage, Story};
use kraftscope_core::beats::{Beat, Position};
use std::rc::Rc;

/// With more partitions, following every client through a wait would stall the picture.
const MAX_PARTITIONS: usize = 24;
/// How many passages are kept, so that stepping back replays nothing.
const MAX_PASSAGES: usize = 200;

/// A story, and what it has told of one version of the past.
#[derive(Debug, Default)]
pub(super) struct Told {
    past: u64,
    story: Story,
    passages: Vec<([Position; 2], Rc<Passage>)>,
}

impl Session {
    /// Whether its turning points are followed. They are not for a live cluster or one with many partitions.
    pub fn has_story(&self) -> bool {
        !self.is_fed() && self.view.borrow().partitions.len() <= MAX_PARTITIONS
    }

    /// What a beat of this run has to tell.
    pub fn passage(&self, beat: &Beat) -> Option<Rc<Passage>> {
        self.passage_between([beat.news_start(), beat.to])
    }

    /// Examines the events up to the cursor, so that the next passage has little left to do.
    pub(crate) fn follow_story(&self) {
        let told = &mut *self.told.borrow_mut();
        if told.past == self.past {
            told.story.follow(&self.history, self.event());
        }
    }

    /// What the run has to tell between two positions.
    pub(crate) fn passage_between(&self, ends: [Position; 2]) -> Option<Rc<Passage>> {
        if !self.has_story() {
            return None;
        }
        let told = &mut *self.told.borrow_mut();
        if told.past != self.past {
            let intact = if told.past + 1 == self.past { self.same_until } else { Default::default() };
            told.passages.retain(|([_, to], _)| to.event < intact);
            if told.story.event() > intact {
                told.story = Story::default();
            }
            told.past = self.past;
        }
        if let Some((_, known)) = told.passages.iter().rfind(|(own, _)| *own == ends) {
            return Some(Rc::clone(known));
        }
        let passage = Rc::new(told.story.passage(&self.history, ends[0], ends[1]));
        if told.passages.len() == MAX_PASSAGES {
            told.passages.remove(0);
        }
        told.passages.push((ends, Rc::clone(&passage)));
        Some(passage)
    }
}
