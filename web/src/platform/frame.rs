//! The subscribers that draw each animation frame outside the virtual DOM, and the durations of recent frames for the
//! JavaScript API.

use super::{frame_loop, prerender};
use crate::run::reel::Shot;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Time;
use kraftscope_scenes::{Snapshot, Transit};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// The input for drawing one frame. The picture is a pure function of the view and the time.
#[derive(Clone, Debug)]
pub struct Tick {
    /// The virtual time, between the last event and the next.
    pub time: Time,
    /// The cluster after the last event.
    pub now: Snapshot,
    /// The beat on the screen.
    pub shot: Option<Shot>,
    /// The messages on the wires, at the continuous pace.
    pub transits: Option<Rc<[Transit]>>,
    /// Whether the run is playing.
    pub playing: bool,
    /// Which layout the frame uses.
    pub layout: Layout,
    /// Whether the user prefers reduced motion.
    pub reduced_motion: bool,
    /// Milliseconds since the page was opened.
    pub wall: f64,
}

/// Which layout a frame uses. A large cluster's wait and a running cluster have no time to lay out every frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Layout {
    /// The frame is laid out for its own time.
    Exact,
    /// The frame reuses the latest layout.
    Kept,
    /// The frame reuses the latest layout, and computes a new one for the following frames.
    Renewed,
}

type Subscriber = Rc<dyn Fn(&Tick)>;

/// The loop's subscribers. Compared by identity.
#[derive(Clone, Default)]
pub struct Frames(Rc<Subscribers>);

#[derive(Default)]
struct Subscribers {
    next: Cell<u32>,
    list: RefCell<Vec<(u32, Subscriber)>>,
    /// Kept only for a prerendered page, whose components never subscribe.
    last_tick: RefCell<Option<Tick>>,
}

impl std::fmt::Debug for Frames {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Frames({})", self.0.list.borrow().len())
    }
}

impl PartialEq for Frames {
    fn eq(&self, other: &Frames) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

/// Ends a subscription when it is dropped.
#[derive(Debug)]
pub(crate) struct FrameGuard {
    frames: Frames,
    id: u32,
}

impl Drop for FrameGuard {
    fn drop(&mut self) {
        self.frames.0.list.borrow_mut().retain(|(id, _)| *id != self.id);
    }
}

impl Frames {
    /// Calls `draw` once per animation frame until the guard is dropped.
    #[must_use]
    pub(crate) fn subscribe(&self, draw: impl Fn(&Tick) + 'static) -> FrameGuard {
        let id = self.0.next.replace(self.0.next.get() + 1);
        self.0.list.borrow_mut().push((id, Rc::new(draw)));
        frame_loop::wake();
        FrameGuard { frames: self.clone(), id }
    }

    /// Sends one tick to every subscriber.
    pub(crate) fn show(&self, tick: &Tick) {
        let list: Vec<Subscriber> = self.0.list.borrow().iter().map(|(_, draw)| Rc::clone(draw)).collect();
        for draw in list {
            draw(tick);
        }
        if prerender::assumed_stage().is_some() {
            self.0.last_tick.replace(Some(tick.clone()));
        }
    }

    /// The frame that a prerendered page shows.
    pub(crate) fn last_tick(&self) -> Option<Tick> {
        self.0.last_tick.borrow().clone()
    }
}

/// The main-thread duration of recent frames' callbacks, in milliseconds.
#[derive(Debug, Default)]
pub struct FrameTimes {
    count: Cell<u64>,
    latest: RefCell<Vec<f64>>,
}

/// A sort key for durations. Non-negative floats have the same order as their bit patterns.
pub(crate) fn millis(time: &f64) -> u64 {
    time.to_bits()
}

/// Statistics for recent frames.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct FrameReport {
    /// The number of frames since the last report.
    pub count: u64,
    /// The median duration in milliseconds.
    pub p50: f64,
    /// The 99th percentile.
    pub p99: f64,
    /// The maximum.
    pub max: f64,
}

impl FrameTimes {
    /// The maximum number of samples kept.
    const MAX_SAMPLES: usize = 3600;

    /// Records a frame's duration.
    pub(crate) fn add(&self, millis: f64) {
        let mut latest = self.latest.borrow_mut();
        if latest.len() == Self::MAX_SAMPLES {
            latest.drain(..Self::MAX_SAMPLES / 2);
        }
        latest.push(millis);
        self.count.set(self.count.get() + 1);
    }

    /// Returns the statistics since the last report.
    pub(crate) fn report(&self) -> FrameReport {
        let mut sorted = std::mem::take(&mut *self.latest.borrow_mut());
        sorted.order_by(millis);
        let at = |share: f64| {
            let index = (sorted.len() as f64 * share) as usize;
            sorted.get(index.min(sorted.len().saturating_sub(1))).copied().unwrap_or(0.0)
        };
        FrameReport { count: self.count.replace(0), p50: at(0.5), p99: at(0.99), max: at(1.0) }
    }
}
