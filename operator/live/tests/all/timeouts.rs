//! Test timeouts.

use std::time::{Duration, Instant};

/// The maximum time to wait for anything.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(20);

/// Polls until `look` returns a value.
pub(crate) fn wait_for<T>(mut look: impl FnMut() -> Option<T>) -> T {
    let begun = Instant::now();
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(begun.elapsed() < TIMEOUT, "timed out waiting for the condition");
        std::thread::sleep(Duration::from_millis(20));
    }
}
