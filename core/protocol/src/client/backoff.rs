//! Delays that double with every failure (`ExponentialBackoff`, KIP-580).
//!
//! Kafka picks new jitter every time it checks the delay. Here the jitter is picked once per failure, so the reported
//! delay is the actual delay. Invariant: every delay is at least one millisecond, Kafka's time resolution. With a zero
//! delay, a client could retry forever without time advancing.

use crate::node::Out;
use crate::time::Span;

const MIN_BACKOFF: Span = Span::millis(1);

/// Returns `min(initial * 2^attempts * in[0.8, 1.2], max)`, or `max` without jitter if `max <= initial`. `attempts`
/// starts at 0.
pub(crate) fn backoff(initial: Span, max: Span, attempts: u32, out: &mut Out) -> Span {
    if max <= initial {
        return max.max(MIN_BACKOFF);
    }
    let parts_per_million = 800_000 + u64::from(out.pick(400_001));
    Span(doubled(initial, max, attempts).0.saturating_mul(parts_per_million) / 1_000_000)
        .min(max)
        .max(MIN_BACKOFF)
}

/// Returns `min(initial * 2^attempts, max)`, the delay before jitter is applied.
pub(crate) fn doubled(initial: Span, max: Span, attempts: u32) -> Span {
    let factor = 1u64.checked_shl(attempts).unwrap_or(u64::MAX);
    Span(initial.0.saturating_mul(factor)).min(max)
}
