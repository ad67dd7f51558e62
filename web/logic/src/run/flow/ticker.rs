//! The turning points that the caption tells while the clock runs. Each stays long enough to be read.

use crate::i18n::Lang;
use crate::run::report::Report;
use kraftscope_core::account::Passage;
use kraftscope_core::beats::Position;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use std::collections::VecDeque;
use std::rc::Rc;

/// How long a turning point stays, and how long a result stays, in milliseconds.
const READING_MS: f64 = 4000.0;
const RESULT_MS: f64 = 12_000.0;

/// Something to tell. It is worded when it is shown, because the language can change.
#[derive(Clone, Debug)]
pub(crate) enum Entry {
    /// The actions at one instant.
    Actions(Time, Vec<Action>),
    /// The turning points of a passage.
    Points(Passage),
    /// The result at this position, in this language.
    Result(Position, Lang, Rc<Report>),
}

/// The entries on the screen and those that wait for room.
#[derive(Debug)]
pub(crate) struct Ticker {
    /// Each has the milliseconds for which it has been shown.
    entries: VecDeque<(Entry, f64)>,
    /// The number of entries that the caption has room for.
    room: usize,
}

impl Ticker {
    pub(crate) const fn new(room: usize) -> Ticker {
        Ticker { entries: VecDeque::new(), room }
    }

    /// Turning points that wait for room share one entry, so that the caption does not fall far behind.
    pub(crate) fn add(&mut self, entry: Entry) {
        let is_waiting = self.entries.len() > self.room;
        match (self.entries.back_mut(), entry) {
            (Some((Entry::Points(known), _)), Entry::Points(mut new)) if is_waiting => {
                new.points.splice(..0, known.points.drain(..));
                *known = new;
            }
            (_, entry) => self.entries.push_back((entry, 0.0)),
        }
    }

    pub(crate) fn clear(&mut self) {
        self.entries.clear();
    }

    /// Lets `wall` milliseconds pass. Returns whether an entry has gone. With `keeps_last`, the latest one stays.
    pub(crate) fn advance(&mut self, wall: f64, keeps_last: bool) -> bool {
        self.entries.iter_mut().take(self.room).for_each(|(_, age)| *age += wall);
        let is_last = self.entries.len() == 1;
        let is_read = |(entry, age): &mut (Entry, f64)| match entry {
            Entry::Result(..) if is_last => *age >= RESULT_MS,
            _ => *age >= READING_MS && !(is_last && keeps_last),
        };
        self.entries.pop_front_if(is_read).is_some()
    }

    /// The entries on the screen, oldest first.
    pub(crate) fn entries(&self) -> impl DoubleEndedIterator<Item = &Entry> {
        self.entries.iter().take(self.room).map(|(entry, _)| entry)
    }
}
