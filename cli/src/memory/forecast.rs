//! Extrapolates the growth of a run while nothing disturbs it, so that a hopeless run is refused early.
//!
//! The process's memory shows all growth, but only once the snapshots and the recent events have reached their bounds.
//! The event log and the records show a part of it from the start.

use super::limits::{Limit, limits};
use kraftscope_core::history::History;
use kraftscope_core::time::{Span, Time};

/// A shorter sample could consist of one burst of records.
const MIN_SAMPLE_SPAN: Span = Span::secs(2);
/// A sample of the process's memory needs a growth of this fraction of the limit, or else of [`MAX_SAMPLE_BYTES`].
const SAMPLE_DIVISOR: u64 = 16;
/// It exceeds the bound on the snapshots.
const MAX_SAMPLE_BYTES: u64 = 100_000_000;
/// The process's memory can grow unevenly, so its forecast has to exceed this many times the limit.
const MARGIN: u64 = 2;

/// The forecast for one undisturbed stretch of a run.
#[derive(Default)]
pub(crate) struct Forecast {
    /// The end of the stretch.
    until: Option<Time>,
    /// The bytes that the event log has kept so far.
    kept: u64,
    log: Trend,
    records: Trend,
    process: Trend,
}

/// The growth of one measure, in consecutive samples.
#[derive(Default)]
struct Trend {
    /// The time and the bytes at the start of the current sample.
    start: Option<(Time, u64)>,
    /// The bytes that the previous sample has predicted.
    predicted: u64,
}

impl Forecast {
    /// Measures a run that will continue undisturbed `until` that time, and whose log has `kept` this many more bytes.
    /// `is_long` says that the bounded parts are complete. Ends the process with an error if the run cannot fit.
    pub(crate) fn observe(&mut self, history: &History, until: Option<Time>, kept: u64, is_long: bool) {
        self.kept += kept;
        if until != self.until {
            *self = Forecast { until, kept: self.kept, ..Forecast::default() };
        }
        let Some((limit, until)) = limits().first().zip(until) else { return };
        let stretch = (history.now(), until);
        refuse_above(limit, 1, self.log.predict(stretch, self.kept, 0));
        let deletes_records = history.genesis().deletes_records_within(until.since(Time::ZERO));
        if !is_long && !deletes_records {
            refuse_above(
                limit,
                1,
                self.records.predict(stretch, self.kept + history.sim().record_bytes(), 0),
            );
        }
        if is_long && let Some(used) = limit.used() {
            let mut sample = limit.bytes / SAMPLE_DIVISOR;
            // The growth of such a run can slow down, which a short sample would miss.
            if !deletes_records {
                sample = sample.min(MAX_SAMPLE_BYTES);
            }
            refuse_above(limit, MARGIN, self.process.predict(stretch, used, sample));
        }
    }
}

impl Trend {
    /// The bytes at the end of the stretch, by the lower of the last two samples. `None` until a sample is complete.
    fn predict(&mut self, (now, until): (Time, Time), bytes: u64, min_growth: u64) -> Option<u64> {
        let (since, before) = *self.start.get_or_insert((now, bytes));
        let growth = bytes.saturating_sub(before);
        if growth < min_growth || now.since(since) < MIN_SAMPLE_SPAN {
            return None;
        }
        self.start = Some((now, bytes));
        let samples_left = until.since(now).0 / now.since(since).0;
        let predicted = bytes.saturating_add(growth.saturating_mul(samples_left));
        Some(std::mem::replace(&mut self.predicted, predicted).min(predicted))
    }
}

fn refuse_above(limit: &Limit, margin: u64, needed: Option<u64>) {
    if let Some(needed) = needed.filter(|needed| needed / margin > limit.bytes) {
        limit.refuse(&format!("{} MB or more", needed / 1_000_000));
    }
}
