//! Refuses a run that does not fit into memory, before an allocation fails or the kernel kills the process.
//!
//! Only Linux reports the limits. Elsewhere, this module does nothing.

mod forecast;
mod limits;

pub(crate) use forecast::Forecast;

use limits::{Limit, limits};
use std::time::Duration;

/// The least memory that is kept free, under a small limit.
const MIN_RESERVE_BYTES: u64 = 16_000_000;
/// The watching thread measures the memory in use before a run that grows this fast could use up the reserve.
const MAX_BYTES_PER_MILLISECOND: u64 = 8_000_000;

/// The part of a limit that is kept free, for what a run allocates between two measurements.
#[derive(Clone, Copy)]
pub(crate) enum Reserve {
    /// A run grows in small pieces.
    Small,
    /// An account has one list with the wait of every batch, and that list doubles at once.
    Large,
}

impl Reserve {
    fn bytes(self, limit: &Limit) -> u64 {
        let divisor = match self {
            Reserve::Small => 64,
            Reserve::Large => 10,
        };
        (limit.bytes / divisor).max(MIN_RESERVE_BYTES)
    }
}

/// Starts a thread that ends the process with an error shortly before it reaches a limit.
pub(crate) fn watch(reserve: Reserve) {
    let Some(lowest) = limits().first() else { return };
    let interval = Duration::from_millis(Reserve::Small.bytes(lowest) / MAX_BYTES_PER_MILLISECOND);
    let is_near =
        move |limit: &&Limit| limit.used().is_some_and(|used| used + reserve.bytes(limit) > limit.bytes);
    // The command can still do its work if the system has no thread to spare.
    let _ = std::thread::Builder::new().spawn(move || {
        loop {
            std::thread::sleep(interval);
            if let Some(limit) = limits().iter().find(is_near) {
                limit.refuse("more");
            }
        }
    });
}
