//! Chooses the text for a step in a record's path from producer to consumer.

use super::{Draft, distinct};
use crate::t;
use kraftscope_core::beats::{Fact, Kind, Part, Subject};
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::rule::Point;
use kraftscope_core::wire::{Api, ErrorCode};
use kraftscope_core::world::action::Action;

/// The half-open offset range that a note refers to.
fn range(note: Note) -> Option<(TopicPartition, Offset, Offset)> {
    match note {
        Note::RecordsAppended { partition, base, count, .. }
        | Note::RecordsReplicated { partition, base, count, .. }
        | Note::ProduceAcknowledged { partition, base, count, .. }
        | Note::DuplicateBatch { partition, base, count, .. } => {
            Some((partition, base, Offset(base.0.saturating_add(count.into()))))
        }
        Note::HighWatermarkAdvanced { partition, from, to, .. }
        | Note::RaftCommitted { partition, from, to, .. }
        | Note::RecordsConsumed { partition, from, to } => Some((partition, from, to)),
        _ => None,
    }
}

/// The ranges that these facts report, sorted, with adjacent ranges merged.
fn ranges<'p>(parts: impl Iterator<Item = &'p Part>) -> Vec<(TopicPartition, Offset, Offset)> {
    let mut joined: Vec<(TopicPartition, Offset, Offset)> = Vec::new();
    for (partition, from, to) in distinct(parts.filter_map(Part::note).filter_map(range)) {
        match joined.last_mut() {
            Some(last) if last.0 == partition && from <= last.2 => last.2 = last.2.max(to),
            _ => joined.push((partition, from, to)),
        }
    }
    joined
}

impl Draft<'_> {
    /// Sets `offsets`, `count` and `last` from the main facts. Returns whether they form a single range in one
    /// partition, and whether every process covers the same offsets.
    fn offsets(&mut self) -> (bool, bool) {
        let all = ranges(self.beat.main());
        let count: u64 = all.iter().map(|(_, from, to)| to.0.saturating_sub(from.0)).sum();
        let partitions = distinct(all.iter().map(|range| range.0)).len();
        let args = [("count", count.to_string()), ("n", partitions.to_string())];
        let offsets = match all.as_slice() {
            [(_, from, to)] => self.words.offsets(*from, *to),
            _ => t(self.words.lang, if partitions > 1 { "word.records-of" } else { "word.records" }, &args),
        };
        self.args.extend([("offsets", offsets), ("count", count.to_string())]);
        self.args.extend(all.last().map(|range| ("last", range.2.0.saturating_sub(1).to_string())));
        let share = |node: NodeId| ranges(self.beat.main().filter(move |part| part.node == Some(node)));
        let nodes = distinct(self.beat.main().filter_map(|part| part.node));
        (all.len() == 1, nodes.into_iter().all(|node| share(node) == all))
    }

    pub(super) fn records(&mut self, part: &Part, note: Note) -> Option<&'static str> {
        if let Some((read, offsets)) = self.beat.reread() {
            self.who(read.node);
            self.args.push(("offsets", self.words.offsets(offsets.start, offsets.end)));
            self.args
                .extend(read.partition().map(|partition| ("partition", self.words.partition(partition))));
            self.set("count", &(offsets.end.0 - offsets.start.0));
            return Some("read.again");
        }
        let (is_single, is_shared) = if range(note).is_some() { self.offsets() } else { (false, false) };
        let is_pushed = part.via.is_some_and(|via| via.request);
        let key = match note {
            Note::RecordsAppended { .. } => return Some(self.append(is_single && is_shared)),
            Note::RecordsReplicated { .. } => match (is_pushed, is_shared) {
                (_, true) if self.beat.stopped_sender().is_some() => "replicate.late",
                (true, true) => "replicate.pushed",
                (true, false) => "replicate.pushed.several",
                (false, true) => "replicate",
                (false, false) => "replicate.several",
            },
            _ if part.is_follower_watermark() => "own-watermark",
            Note::HighWatermarkAdvanced { .. } if !is_single => "commit.several",
            Note::HighWatermarkAdvanced { isr, .. } if isr.len() == 1 => "commit.alone",
            Note::HighWatermarkAdvanced { .. } => self.commit(),
            Note::RaftCommitted { .. } if is_single && self.beat.commits_no_op() => "commit.no-op",
            Note::RaftCommitted { .. } => "commit.majority",
            Note::ProduceAcknowledged { .. } => "acknowledge",
            Note::RecordsConsumed { .. } if is_single && is_shared => self.read(),
            Note::RecordsConsumed { .. } => "read.several",
            Note::ReadConfirmed { reader, .. } => {
                self.named.push(reader);
                "read-check.majority"
            }
            Note::ReadUnderLease { reader, .. } => {
                self.named.push(reader);
                "read-check.lease"
            }
            Note::FollowersAsked { .. } => "read-check.followers",
            Note::DuplicateBatch { .. } => "duplicate",
            Note::ProduceRefused { error: ErrorCode::NotEnoughReplicas, .. } => "reject.min-isr",
            Note::ProduceRefused { error: ErrorCode::NotLeaderOrFollower, .. } => "reject.not-leader",
            Note::ProduceRefused { error: ErrorCode::MessageTooLarge, .. } => "reject.too-large",
            Note::ProduceRefused { error: ErrorCode::InvalidTimestamp, .. } => "reject.timestamp",
            Note::RecordTooLarge { for_buffer: false, .. } => "too-large",
            Note::RecordTooLarge { .. } => "too-large.buffer",
            Note::BufferExhausted { .. } => "buffer-full",
            Note::BatchSplit { .. } => "split",
            Note::ProduceRefused { .. } => "reject",
            Note::ProduceRetried { .. } => "retry",
            Note::ProduceFailed { .. } | Note::DeliveryTimedOut { .. } => {
                let counts = self.beat.main().filter_map(|part| match part.note()? {
                    Note::ProduceFailed { count, .. } | Note::DeliveryTimedOut { count, .. } => Some(count),
                    _ => None,
                });
                self.set("count", &counts.sum::<u32>());
                "give-up"
            }
            Note::MessageDropped { from, to } => {
                self.named.extend([from, to]);
                match part.via.filter(|via| via.is(Api::Produce)) {
                    Some(via) if via.request => "lost.write",
                    Some(_) => "lost.ack",
                    None => "lost",
                }
            }
            _ => return None,
        };
        self.actors();
        Some(key)
    }

    /// The high watermark can stop with an append, which is then part of the same beat.
    pub(super) fn frozen(&mut self) -> &'static str {
        let appends = self.beat.parts.iter().filter(|part| part.kind == Some(Kind::Append));
        let [(partition, from, to)] = ranges(appends)[..] else { return "frozen" };
        self.args.extend([("offsets", self.words.offsets(from, to)), ("count", (to.0 - from.0).to_string())]);
        if self.beat.main().all(|part| part.partition() == Some(partition)) {
            "append.frozen"
        } else {
            "frozen"
        }
    }

    /// Whether the scene shows several partitions, so that a sentence must name the one that it refers to.
    fn has_several_logs(&self) -> bool {
        self.beat.subject.partition().is_none()
    }

    /// The high watermark also advances when the ISR shrinks, and then no follower has confirmed anything.
    fn commit(&mut self) -> &'static str {
        let via = self.beat.main().last().and_then(|part| part.via);
        match via.filter(|via| via.is(Api::Fetch) && via.request && !via.from.is_client()) {
            Some(fetch) if self.lab != Some(Point::HighWatermark) => {
                self.node("follower", fetch.from);
                "commit.fetch"
            }
            _ => "commit",
        }
    }

    fn read(&mut self) -> &'static str {
        if self.has_several_logs() {
            return "read.of";
        }
        match distinct(self.beat.main().filter_map(|part| Some(part.via?.from)))[..] {
            [broker] => {
                self.node("broker", broker);
                "read.from"
            }
            _ => "read",
        }
    }

    /// A transactional write is appended when its coordinator answers, so its producer is not always known.
    fn append(&mut self, is_single: bool) -> &'static str {
        if is_single && let Some(successor) = self.beat.successor() {
            self.set("leader", &successor);
            return "append.stale";
        }
        let sender = |part: &Part| part.via.filter(|via| via.is(Api::Produce)).map(|via| via.from);
        let senders: Option<Vec<NodeId>> = self.beat.main().map(sender).collect();
        let Some(senders) = senders else {
            self.actors();
            return if is_single { "append.to" } else { "append.plain" };
        };
        self.who(senders);
        let has = |is: fn(Fact) -> bool| self.beat.parts.iter().any(|part| is(part.fact));
        let sends = self.beat.parts.iter().filter(|part| matches!(part.fact, Fact::Action(_))).count();
        match () {
            () if !is_single => "append.several",
            () if self.beat.parts.iter().any(Part::is_resend) => "append.again",
            () if sends == 1
                && has(|fact| {
                    matches!(fact, Fact::Action(Action::Call(_, Command::SendTombstone { .. })))
                }) =>
            {
                "append.tombstone"
            }
            () if self.has_several_logs() => "append.of",
            () if has(
                |fact| matches!(fact, Fact::Note(Note::HighWatermarkAdvanced { isr, .. }) if isr.len() == 1),
            ) && matches!(self.beat.subject, Subject::Partition(_)) =>
            {
                "append.alone"
            }
            () => "append",
        }
    }
}
