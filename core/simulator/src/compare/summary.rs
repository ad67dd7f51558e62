//! The figures for a run, as shown in the comparison table.

use crate::account::{self, Ledger, NOTICEABLE};
use crate::measure::Meter;
use crate::measure::traffic::Tally;
use crate::sim::Sim;
use alloc::vec::Vec;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::wire::ErrorCode;
use serde::Serialize;

/// The measurements of a run up to some point.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Summary {
    /// Partitions that have had a leader.
    pub partitions: u32,
    /// How long clients have been running. Traffic is counted over this period.
    pub measured: Span,
    /// Partitions that were without a leader at some time.
    pub leaderless_partitions: u32,
    /// The longest time without a leader so far.
    pub leaderless_longest: Span,
    /// The total time without a leader so far, summed over all partitions.
    pub leaderless_total: Span,
    /// Partitions without a leader at the end.
    pub leaderless_now: u32,
    /// The time from the last fault until every partition had a leader again.
    pub led_again: Option<Span>,
    /// The time from the last fault to the first acknowledged record on an affected partition.
    pub answered_again: Option<Span>,
    /// The duration of each controller failover.
    pub controller_failovers: Vec<Span>,
    /// How long the cluster has been without a controller at the end.
    pub controller_missing: Option<Span>,
    /// Records that were sent.
    pub sent: u64,
    /// Records whose acknowledgement arrived.
    pub acknowledged: u64,
    /// Records reported to the application as failed.
    pub failed: u64,
    /// Records that were acknowledged and then lost.
    pub lost: u64,
    /// The longest wait for an acknowledgement so far.
    pub longest_wait: Span,
    /// How long the oldest unacknowledged batch has waited at the end.
    pub waiting_now: Span,
    /// Errors that clients retried internally.
    pub retried: Vec<(ErrorCode, u64)>,
    /// Errors reported to the application.
    pub errors: Vec<(ErrorCode, u64)>,
    /// Traffic that flows even when no records are produced.
    pub background: Tally,
    /// Traffic caused by records.
    pub for_records: Tally,
    /// All messages, by API.
    pub apis: Vec<(&'static str, Tally)>,
}

/// The current [`account::lost_count`]. This can scan every record, so call it only at the end of a run or on request.
pub fn lost(sim: &Sim, _: &Meter) -> u64 {
    account::lost_count(sim)
}

impl Meter {
    /// The figures so far, except for lost records, which require a scan of every record.
    pub(crate) fn summary(&self, sim: &Sim) -> Summary {
        let now = sim.now();
        let fault = self.fault();
        let waiting_now = now.since(account::oldest_open_batch(sim).unwrap_or(now));
        Summary {
            partitions: self.leaders.partitions(),
            measured: self.since().map_or(Span::ZERO, |since| now.since(since)),
            leaderless_partitions: self.leaders.hit(),
            leaderless_longest: self.leaders.longest(now),
            leaderless_total: self.leaders.total(now),
            leaderless_now: self.leaders.missing(),
            led_again: fault.and_then(|fault| fault.led),
            answered_again: fault.and_then(|fault| fault.answered),
            controller_failovers: self.office.failovers().to_vec(),
            controller_missing: self.office.lost_since().map(|since| now.since(since)),
            sent: self.answers.sent,
            acknowledged: self.answers.acknowledged,
            failed: self.answers.failed,
            lost: 0,
            longest_wait: self.answers.longest_wait(now).max(waiting_now),
            waiting_now,
            retried: self.answers.retried.iter().map(|(&error, &n)| (error, n)).collect(),
            errors: self.answers.errors.iter().map(|(&error, &n)| (error, n)).collect(),
            background: self.traffic.background(),
            for_records: self.traffic.records(),
            apis: self.traffic.apis().collect(),
        }
    }
}

/// One figure for a run, shown as a row of the comparison table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub enum Figure {
    /// The longest time that a partition was without a leader.
    WithoutLeader,
    /// The number of partitions that were without a leader.
    Leaderless,
    /// The total time without a leader, summed over all partitions.
    WithoutLeaderInAll,
    /// The time from the fault until every partition has a leader.
    LedAgain,
    /// The time from the fault to the first acknowledged record on an affected partition.
    AnsweredAgain,
    /// The longest controller failover.
    ControllerFailover,
    /// The longest wait for an acknowledgement.
    LongestWait,
    /// Records sent.
    Sent,
    /// Records acknowledged.
    Acknowledged,
    /// Acknowledged records that were lost.
    Lost,
    /// Records reported to the application as failed.
    Failed,
    /// Errors that clients retried.
    Retried,
    /// Background messages per second.
    Background,
    /// Background bytes per second.
    BackgroundBytes,
    /// Messages per acknowledged record.
    PerRecord,
    /// Bytes per acknowledged record.
    PerRecordBytes,
}

/// The unit of a figure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub enum Unit {
    /// Microseconds.
    Time,
    /// A count.
    Count,
    /// A count in tenths.
    Tenths,
    /// A count per second.
    PerSecond,
    /// Bytes.
    Bytes,
    /// Bytes per second.
    BytesPerSecond,
}

impl Figure {
    /// All figures, in table order.
    pub const ALL: [Figure; 16] = [
        Figure::WithoutLeader,
        Figure::Leaderless,
        Figure::WithoutLeaderInAll,
        Figure::LedAgain,
        Figure::AnsweredAgain,
        Figure::ControllerFailover,
        Figure::LongestWait,
        Figure::Sent,
        Figure::Acknowledged,
        Figure::Lost,
        Figure::Failed,
        Figure::Retried,
        Figure::Background,
        Figure::BackgroundBytes,
        Figure::PerRecord,
        Figure::PerRecordBytes,
    ];

    /// The key used in language files and machine-readable output.
    pub const fn key(self) -> &'static str {
        match self {
            Figure::WithoutLeader => "without-leader",
            Figure::Leaderless => "leaderless",
            Figure::WithoutLeaderInAll => "without-leader-in-all",
            Figure::LedAgain => "led-again",
            Figure::AnsweredAgain => "answered-again",
            Figure::ControllerFailover => "controller-failover",
            Figure::LongestWait => "longest-wait",
            Figure::Sent => "sent",
            Figure::Acknowledged => "acknowledged",
            Figure::Lost => "lost",
            Figure::Failed => "failed",
            Figure::Retried => "retried",
            Figure::Background => "background",
            Figure::BackgroundBytes => "background-bytes",
            Figure::PerRecord => "per-record",
            Figure::PerRecordBytes => "per-record-bytes",
        }
    }

    /// The figure's unit.
    pub const fn unit(self) -> Unit {
        match self {
            Figure::WithoutLeader
            | Figure::WithoutLeaderInAll
            | Figure::LedAgain
            | Figure::AnsweredAgain
            | Figure::ControllerFailover
            | Figure::LongestWait => Unit::Time,
            Figure::Leaderless
            | Figure::Sent
            | Figure::Acknowledged
            | Figure::Lost
            | Figure::Failed
            | Figure::Retried => Unit::Count,
            Figure::Background => Unit::PerSecond,
            Figure::BackgroundBytes => Unit::BytesPerSecond,
            Figure::PerRecord => Unit::Tenths,
            Figure::PerRecordBytes => Unit::Bytes,
        }
    }

    /// Whether the figure is the duration of something that has not ended with the run.
    pub fn is_open(self, summary: &Summary) -> bool {
        match self {
            Figure::WithoutLeader | Figure::WithoutLeaderInAll | Figure::LedAgain => {
                summary.leaderless_now > 0
            }
            Figure::AnsweredAgain => summary.answered_again.is_none() && Figure::LongestWait.is_open(summary),
            Figure::ControllerFailover => summary.controller_missing.is_some(),
            // A steady producer nearly always has a batch on its way, which is no outage.
            Figure::LongestWait => {
                summary.waiting_now >= NOTICEABLE
                    || (summary.waiting_now > Span::ZERO && summary.waiting_now == summary.longest_wait)
            }
            Figure::Leaderless
            | Figure::Sent
            | Figure::Acknowledged
            | Figure::Lost
            | Figure::Failed
            | Figure::Retried
            | Figure::Background
            | Figure::BackgroundBytes
            | Figure::PerRecord
            | Figure::PerRecordBytes => false,
        }
    }

    /// The figure's value in a run, or `None` if the measured event did not happen or has not ended.
    pub fn of(self, summary: &Summary) -> Option<u64> {
        if self.is_open(summary) {
            return None;
        }
        match self {
            Figure::WithoutLeader => Some(summary.leaderless_longest.0),
            Figure::Leaderless => Some(u64::from(summary.leaderless_partitions)),
            Figure::WithoutLeaderInAll => Some(summary.leaderless_total.0),
            Figure::LedAgain => summary.led_again.map(|span| span.0),
            Figure::AnsweredAgain => summary.answered_again.map(|span| span.0),
            Figure::ControllerFailover => summary.controller_failovers.iter().max().map(|span| span.0),
            Figure::LongestWait => Some(summary.longest_wait.0),
            Figure::Sent => Some(summary.sent),
            Figure::Acknowledged => Some(summary.acknowledged),
            Figure::Lost => Some(summary.lost),
            Figure::Failed => Some(summary.failed),
            Figure::Retried => Some(summary.retried.iter().map(|(_, n)| n).sum()),
            Figure::Background => Some(summary.background_per_second().messages),
            Figure::BackgroundBytes => Some(summary.background_per_second().bytes),
            Figure::PerRecord => Some(summary.per_record().messages),
            Figure::PerRecordBytes => Some(summary.per_record().bytes),
        }
    }
}

impl Summary {
    /// All figures for a run with this ledger, or `None` if it is not being measured.
    pub fn with_ledger(sim: &Sim, ledger: &Ledger) -> Option<Summary> {
        Some(Summary { lost: ledger.lost_acknowledged, ..sim.meter()?.summary(sim) })
    }

    /// Like [`Summary::with_ledger`], but with only the losses that the final state shows.
    pub fn of(sim: &Sim) -> Option<Summary> {
        let meter = sim.meter()?;
        Some(Summary { lost: lost(sim, meter), ..meter.summary(sim) })
    }

    /// Background messages and bytes per second.
    pub(crate) fn background_per_second(&self) -> Tally {
        let per_second = |n: u64| n.saturating_mul(1_000_000) / self.measured.0.max(1);
        Tally { messages: per_second(self.background.messages), bytes: per_second(self.background.bytes) }
    }

    /// Messages (in tenths) and bytes per acknowledged record.
    pub(crate) fn per_record(&self) -> Tally {
        let records = self.acknowledged.max(1);
        Tally { messages: self.for_records.messages * 10 / records, bytes: self.for_records.bytes / records }
    }
}
