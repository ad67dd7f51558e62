//! Holds the decisions of one call to [`collect`].
//!
//! Rules run in pure functions that have no `Out`, so the collector is a thread-local variable. Invariants: it is empty
//! outside `collect`, and protocol code only writes to it, so it cannot affect a run.

use super::Decision;
use crate::id::TopicPartition;
use alloc::vec::Vec;
use core::cell::{Cell, RefCell};

#[derive(Default)]
pub(super) struct Collector {
    /// The decisions that have begun but not finished, innermost last.
    pub(super) open: Vec<Decision>,
    pub(super) finished: Vec<Decision>,
    /// The partition of the Raft group that is running, which the group itself does not know.
    pub(super) group: Option<TopicPartition>,
    /// The length of `finished` when that group started to run.
    pub(super) group_start: usize,
}

std::thread_local! {
    // The flag is separate because it needs no destructor, which makes reading it a single instruction.
    static IS_REPORTING: Cell<bool> = const { Cell::new(false) };
    static COLLECTOR: RefCell<Collector> = RefCell::default();
}

/// Restores the state from before a call to [`collect`], also after a panic.
struct Guard {
    was_reporting: bool,
    outer: Collector,
}

impl Drop for Guard {
    fn drop(&mut self) {
        IS_REPORTING.set(self.was_reporting);
        COLLECTOR.set(core::mem::take(&mut self.outer));
    }
}

/// Calls `run` with reporting on, and returns its result and the decisions that it made, in the order in which they
/// finished. The caller sets their node, time and event.
pub fn collect<T>(run: impl FnOnce() -> T) -> (T, Vec<Decision>) {
    let _guard = Guard { was_reporting: IS_REPORTING.replace(true), outer: COLLECTOR.take() };
    let result = run();
    let collector = COLLECTOR.take();
    debug_assert!(collector.open.is_empty(), "unfinished decisions: {:?}", collector.open);
    (result, collector.finished)
}

#[inline(always)]
pub(crate) fn is_reporting() -> bool {
    IS_REPORTING.get()
}

#[inline(never)]
pub(super) fn with_collector(change: &mut dyn FnMut(&mut Collector)) {
    COLLECTOR.with_borrow_mut(change);
}
