//! Chooses the lines of the log that fit, and folds the stretches between them.

use crate::state::metadata::state::LogStore;
use kraftscope_core::id::Offset;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::sort::Order;
use std::ops::Range;

/// Up to this many partitions that change together have a line each.
const MAX_SEPARATE: usize = 3;
/// More lines than any stage has room for.
const MAX_LINES: usize = 20;
/// The snapshot is less important than so many of the latest lines.
const BEFORE_SNAPSHOT: usize = 2;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Line {
    pub(super) offsets: Range<Offset>,
    pub(super) content: Content,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Content {
    Snapshot,
    /// One record, or consecutive records of one kind.
    Records,
    /// The same with the name of their class in Kafka.
    TypedRecords,
    /// No-ops, start-up records, and any records that there is no room for.
    Fold,
}

/// The heights of the lines, with the gap below each.
#[derive(Clone, Copy, Debug)]
pub(super) struct Heights {
    pub(super) record: f64,
    pub(super) typed_record: f64,
    pub(super) fold: f64,
    pub(super) snapshot: f64,
}

/// What the viewer and the beat ask of the lines.
#[derive(Clone, Copy, Debug)]
pub(super) struct Wishes {
    pub(super) selected: Option<Offset>,
    /// The first offset that the beat is about.
    pub(super) focus: Option<Offset>,
    /// Whether to show class names and start-up records.
    pub(super) has_details: bool,
    /// Whether time is passing quickly.
    pub(super) is_lapse: bool,
}

impl Heights {
    pub(super) fn of(self, line: &Line) -> f64 {
        match line.content {
            Content::Snapshot => self.snapshot,
            Content::Records => self.record,
            Content::TypedRecords => self.typed_record,
            Content::Fold => self.fold,
        }
    }
}

/// Lines that cover the whole log within `room`. The selected offset comes first, and then the latest records.
pub(super) fn choose(log: &LogStore, wishes: Wishes, heights: Heights, room: f64) -> Vec<Line> {
    let selected = wishes.selected.filter(|offset| *offset < log.start || log.changes.contains(offset));
    let mut candidates = latest(log, selected);
    if !wishes.has_details {
        let needed = [selected, wishes.focus, log.changes.last().copied()].into_iter().flatten().min();
        let first = startup_ends(log).into_iter().rfind(|end| Some(*end) <= needed).unwrap_or_default();
        candidates.retain(|line| line.offsets.end > first);
    }
    for line in &mut candidates {
        if wishes.has_details || selected == Some(line.offsets.start) {
            line.content = Content::TypedRecords;
        }
    }
    if log.start > Offset(0) {
        let rank = if selected.is_some_and(|offset| offset < log.start) { 0 } else { BEFORE_SNAPSHOT };
        candidates.insert(
            rank.min(candidates.len()),
            Line { offsets: Offset(0)..log.start, content: Content::Snapshot },
        );
    }
    let fitting =
        (0..=candidates.len()).rev().map(|count| with_folds(log, &candidates[..count], wishes.is_lapse));
    fitting
        .into_iter()
        .find(|lines| lines.iter().map(|line| heights.of(line)).sum::<f64>() <= room)
        .unwrap_or_default()
}

/// The offsets after the records with which a new log starts, and after those of the brokers that join it first.
pub(super) fn startup_ends(log: &LogStore) -> [Offset; 2] {
    use MetadataRecord::{
        BrokerRegistrationChange, Config, KRaftVersion, LeaderChange, RegisterBroker, Voters,
    };
    let is_bootstrap = |offset: &Offset| {
        matches!(
            log.record(*offset),
            LeaderChange { .. } | KRaftVersion { .. } | Voters { .. } | Config { topic: None, .. }
        )
    };
    let is_joining = |offset: &&Offset| {
        matches!(
            log.record(**offset),
            RegisterBroker { .. } | BrokerRegistrationChange { fenced: Some(false), .. }
        )
    };
    if log.start > Offset(0) {
        return [Offset(0); 2];
    }
    let count = (0..log.disk.log.end().0).map(Offset).take_while(is_bootstrap).count();
    let bootstrap = Offset(count as u64);
    let joined = log.changes.iter().skip(count).take_while(is_joining).last();
    [bootstrap, joined.map_or(bootstrap, |last| last.next())]
}

/// The selected record, and then the latest lines of records, the newest first.
fn latest(log: &LogStore, selected: Option<Offset>) -> Vec<Line> {
    let line =
        |run: &[Offset]| Line { offsets: run[0]..run[run.len() - 1].next(), content: Content::Records };
    let is_joined = |a: &Offset, b: &Offset| {
        a.next() == *b
            && *b != log.committed
            && selected != Some(*a)
            && selected != Some(*b)
            && are_alike(log.record(*a), log.record(*b))
    };
    let mut lines =
        Vec::from_iter(selected.filter(|offset| *offset >= log.start).map(|offset| line(&[offset])));
    for run in log.changes.chunk_by(is_joined).rev().filter(|run| Some(run[0]) != selected).take(MAX_LINES) {
        match log.record(run[0]) {
            MetadataRecord::RegisterBroker { .. } | MetadataRecord::BrokerRegistrationChange { .. } => {
                lines.push(line(run))
            }
            _ if run.len() <= MAX_SEPARATE => lines.extend(run.chunks(1).rev().map(line)),
            _ => lines.extend([line(&run[..1]), line(&run[1..])]),
        }
    }
    lines.truncate(MAX_LINES);
    lines
}

const fn are_alike(one: &MetadataRecord, other: &MetadataRecord) -> bool {
    use MetadataRecord::{BrokerRegistrationChange, Partition, PartitionChange, RegisterBroker};
    matches!(
        (one, other),
        (RegisterBroker { .. }, RegisterBroker { .. })
            | (
                BrokerRegistrationChange { fenced: Some(false), .. },
                BrokerRegistrationChange { fenced: Some(false), .. }
            )
            | (Partition { .. }, Partition { .. })
            | (PartitionChange { .. }, PartitionChange { .. })
    )
}

/// These lines in the order of the log, with folds in the gaps.
fn with_folds(log: &LogStore, kept: &[Line], is_lapse: bool) -> Vec<Line> {
    let mut kept = kept.to_vec();
    kept.order_by(|line| line.offsets.start);
    let fold = |offsets| Line { offsets, content: Content::Fold };
    // The high watermark is drawn between two lines, so it divides a fold.
    let folds = |gap: Range<Offset>| {
        let middle = log.committed.max(gap.start).min(gap.end);
        [gap.start..middle, middle..gap.end].into_iter().filter(|part| !part.is_empty()).map(fold)
    };
    let mut lines = Vec::new();
    let mut next = Offset(0);
    for line in kept {
        lines.extend(folds(next..line.offsets.start));
        next = line.offsets.end;
        lines.push(line);
    }
    // The line for the next no-ops is always there, so that the first of them does not scroll the log. In a wait, a
    // separate line for the one that is being replicated would flicker.
    let rest = next..log.disk.log.end();
    if rest.is_empty() || (is_lapse && log.committed.next() == rest.end) {
        lines.push(fold(rest));
    } else {
        lines.extend(folds(rest));
    }
    lines
}
