//! A slow network link, which all responses of a [`Host`](crate::host::Host) share. A browser's own throttling does not
//! apply to the requests of a service worker or a web worker.
use std::io::Write;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Responses take turns in pieces of this many bytes.
const PIECE_BYTES: usize = 1460;
/// A piece that is late by less than this is sent as if it were on time, because threads oversleep.
const SLACK: Duration = Duration::from_millis(20);

/// Left out: connection setup, TCP's slow start, and the priorities of requests.
#[derive(Debug)]
pub(crate) struct Link {
    bytes_per_second: u32,
    round_trip: Duration,
    /// The time at which the pieces so far will have been sent.
    busy_until: Mutex<Instant>,
}

impl Link {
    pub(crate) fn new(bytes_per_second: u32, round_trip: Duration) -> Self {
        Self { bytes_per_second, round_trip, busy_until: Mutex::new(Instant::now()) }
    }

    /// Sends the response to a request that has just been made.
    pub(crate) fn send(&self, mut to: impl Write, response: &[u8]) -> std::io::Result<()> {
        std::thread::sleep(self.round_trip);
        for piece in response.chunks(PIECE_BYTES) {
            std::thread::sleep(self.reserve(piece.len()).saturating_duration_since(Instant::now()));
            to.write_all(piece)?;
        }
        Ok(())
    }

    /// The time at which a piece of this length arrives.
    fn reserve(&self, bytes: usize) -> Instant {
        let mut busy_until = self.busy_until.lock().unwrap_or_else(PoisonError::into_inner);
        if busy_until.elapsed() > SLACK {
            *busy_until = Instant::now();
        }
        *busy_until += Duration::from_secs(bytes as u64) / self.bytes_per_second;
        *busy_until
    }
}
