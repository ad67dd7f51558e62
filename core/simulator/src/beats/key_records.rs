//! The records that show what an action does: the one that it sends, endangers or holds up.
//!
//! They keep their beats while the rest of a steady workload is folded, and a scene keeps one of them in view.

use super::{Part, classify};
use crate::account::journey::next_value;
use crate::account::{self, NOTICEABLE, Track};
use crate::history::{History, Intervention, Replay};
use crate::sim::Sim;
use crate::view::{ClusterView, Detail, Health};
use crate::world::action::Action;
use crate::world::step::Step;
use alloc::vec::Vec;
use core::ops::Range;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, NodeKind, Offset, Text, TopicPartition};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::node::Command;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::time::Span;

/// How many moments with actions have a record.
const MAX_MOMENTS: usize = 3;
/// How long after a fault, and for how many events, a write that has to wait is searched for.
const LOOK_AHEAD: Span = Span::secs(4);
const MAX_EVENTS_AHEAD: u32 = 1500;
/// A record that is further from the end of its log is no longer located.
const MAX_DISTANCE: u64 = 500;

/// The records of a run's latest actions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct KeyRecords {
    /// The latest first.
    records: [Option<RecordId>; MAX_MOMENTS],
    /// The latest record that was given a value among steady traffic.
    typed: Option<RecordId>,
    /// Whether the latest action has sent its record.
    is_latest_sent: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct RecordId {
    producer: NodeId,
    serial: u32,
}

/// A record in one broker's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordCopy {
    /// Its partition.
    pub partition: TopicPartition,
    /// The broker that has it.
    pub broker: NodeId,
    /// Its offset there.
    pub offset: Offset,
}

impl KeyRecords {
    /// The records of the last of these actions, which belong to `history`.
    pub fn of(history: &History, actions: &[Intervention]) -> KeyRecords {
        let mut found =
            KeyRecords { is_latest_sent: actions.last().and_then(sender).is_some(), ..KeyRecords::default() };
        let moments = actions.chunk_by(|one, next| one.time == next.time).rev();
        for (record, moment) in found.records.iter_mut().zip(moments) {
            *record = RecordId::of(history, moment);
        }
        let typed = actions.iter().rfind(|done| typed_value(history, done).is_some());
        found.typed = typed.and_then(|done| RecordId::of(history, core::slice::from_ref(done)));
        found
    }

    /// The offset to keep in view: that of a lost record, unless a record has just been sent, or else of the
    /// typed or the latest record.
    pub fn offset(&self, sim: &Sim) -> Option<(TopicPartition, Offset)> {
        if !self.is_latest_sent
            && let Some((partition, lost)) = account::lost_records(sim).next()
        {
            return Some((partition, lost.offset));
        }
        let sent = if self.is_latest_sent { self.records[0] } else { None };
        let copy = [sent, self.typed]
            .into_iter()
            .chain(self.records)
            .flatten()
            .find_map(|record| record.copies(sim).next())?;
        Some((copy.partition, copy.offset))
    }

    /// Whether a fact of the event that led to `sim` is about one of the records.
    pub(super) fn are_in(&self, part: &Part, sim: &Sim) -> bool {
        self.records.iter().flatten().any(|record| record.is_in(part, sim).unwrap_or(false))
    }
}

impl RecordCopy {
    /// The copies of a record that are near the ends of their logs.
    pub fn all(sim: &Sim, record: Track) -> Vec<RecordCopy> {
        RecordId { producer: record.producer, serial: record.value }.copies(sim).collect()
    }
}

impl RecordId {
    fn of(history: &History, moment: &[Intervention]) -> Option<RecordId> {
        let mut replay = Replay::before(history, moment.first()?.event);
        let before = replay.sim();
        let next = |producer| RecordId { producer, serial: next_value(before, producer) };
        if let Some(producer) = moment.iter().find_map(sender) {
            return Some(next(producer));
        }
        let view = before.view_in(Detail::Offsets);
        let nodes: Vec<NodeId> = moment.iter().flat_map(|done| done.action.nodes()).collect();
        if let Some(record) = unconfirmed_read(before, &view, &nodes).or_else(|| unprotected(before, &view)) {
            return Some(record);
        }
        let open = waiting(before, Span::ZERO);
        let steady = view.producers.iter().find(|it| it.health == Health::Up && it.interval > Span::ZERO);
        if steady.is_none() || moment.iter().all(|done| account::is_repair(done.action)) {
            return open;
        }
        let usual = open.unwrap_or(next(steady?.id));
        replay.seek(history, moment.last()?.event);
        Some(first_to_wait(replay.into_sim()).unwrap_or(usual))
    }

    /// The producer's record at this offset of the leader's log.
    fn at(sim: &Sim, partition: TopicPartition, offset: Offset) -> Option<RecordId> {
        let record = account::log_of(sim, account::leader(sim, partition)?, partition)?.record(offset)?.body;
        is_data(&record).then_some(RecordId { producer: record.producer, serial: record.value })
    }

    fn is_in(self, part: &Part, sim: &Sim) -> Option<bool> {
        let is_open = || account::open_serials(sim, self.producer).any(|(first, _)| first == self.serial);
        let (holder, offsets) = match part.note()? {
            Note::RecordsAppended { base, count, .. }
            | Note::RecordsReplicated { base, count, .. }
            | Note::DuplicateBatch { base, count, .. } => (part.node?, base..base.plus(count.into())),
            Note::HighWatermarkAdvanced { from, to, .. } | Note::RaftCommitted { from, to, .. }
                if !part.is_follower_watermark() =>
            {
                (part.node?, from..to)
            }
            Note::ProduceAcknowledged { base, count, .. } => {
                (part.via?.from, base..Offset(base.0.saturating_add(count.into())))
            }
            Note::RecordsConsumed { from, to, .. } => (part.via?.from, from..to),
            Note::ProduceRefused { producer, .. } => return Some(producer == self.producer && is_open()),
            Note::ProduceRetried { .. } => return Some(part.node? == self.producer && is_open()),
            _ => return None,
        };
        Some(self.offsets_in(account::log_of(sim, holder, part.partition()?)?, offsets).next().is_some())
    }

    fn copies(self, sim: &Sim) -> impl Iterator<Item = RecordCopy> {
        sim.world().of_kind(NodeKind::Broker).flat_map(move |slot| {
            slot.logs().replicas.iter().flat_map(move |(&partition, replica)| {
                let end = replica.log.end();
                let offsets = self.offsets_in(&replica.log, Offset(end.0.saturating_sub(MAX_DISTANCE))..end);
                offsets.map(move |offset| RecordCopy { partition, broker: slot.id, offset })
            })
        })
    }

    fn offsets_in(self, log: &Log<Record>, offsets: Range<Offset>) -> impl Iterator<Item = Offset> {
        let end = offsets.end.min(log.end()).max(log.start());
        log.series(offsets.start.min(end), end).filter_map(move |(base, entry)| {
            let position = entry.body.position_of(self.serial)?;
            (entry.body.producer == self.producer && is_data(&entry.body)).then(|| base.plus(position.into()))
        })
    }
}

fn is_data(record: &Record) -> bool {
    record.producer.kind() == NodeKind::Producer && !record.is_no_op() && !record.is_control()
}

/// The value that an action gives its record, if steady traffic surrounds that record with others.
pub fn typed_value(history: &History, done: &Intervention) -> Option<Text> {
    let Action::Call(_, Command::SendValue { value, .. }) = done.action else { return None };
    history.genesis().producers.iter().any(|producer| producer.interval > Span::ZERO).then_some(value)
}

/// The latest record up to the cursor that has a [`typed_value`], with that value.
pub fn typed_record(history: &History) -> Option<(Track, Text)> {
    let mut past = history.interventions().iter().rev().filter(|done| done.event <= history.event());
    let (done, value) = past.find_map(|done| Some((done, typed_value(history, done)?)))?;
    let Action::Call(producer, Command::SendValue { topic, partition, .. }) = done.action else {
        return None;
    };
    let serial = next_value(Replay::before(history, done.event).sim(), producer);
    let partition = TopicPartition { topic, partition: partition.unwrap_or_default() };
    Some((Track { producer, value: serial, partition }, value))
}

/// The producer that an action tells to send records.
fn sender(done: &Intervention) -> Option<NodeId> {
    let Action::Call(producer, command) = done.action else { return None };
    classify::destination(command).is_some().then_some(producer)
}

/// The first record that one of these consumers has read since it last committed its offset.
fn unconfirmed_read(sim: &Sim, view: &ClusterView, nodes: &[NodeId]) -> Option<RecordId> {
    let consumer = view.consumers.iter().find(|consumer| nodes.contains(&consumer.id))?;
    let mut commits = consumer.membership.as_ref()?.committed.iter();
    let &(partition, offset) = commits.find(|commit| !consumer.positions.contains(commit))?;
    RecordId::at(sim, partition, offset)
}

/// The first record above a leader's high watermark, if its producer does not wait for the commit.
fn unprotected(sim: &Sim, view: &ClusterView) -> Option<RecordId> {
    let mut uncommitted =
        view.partitions.iter().filter_map(|row| RecordId::at(sim, row.partition, row.shown()?.log.hw?));
    uncommitted
        .find(|record| view.producers.iter().any(|it| it.id == record.producer && it.acks != Acks::All))
}

/// The oldest record without an acknowledgement, if it has waited for this long.
fn waiting(sim: &Sim, span: Span) -> Option<RecordId> {
    let open = sim
        .world()
        .of_kind(NodeKind::Producer)
        .flat_map(|slot| account::open_serials(sim, slot.id).map(|(serial, since)| (since, slot.id, serial)));
    let (since, producer, serial) = open.min()?;
    (sim.now().since(since) >= span).then_some(RecordId { producer, serial })
}

/// The first record that will wait noticeably if nothing else is done.
fn first_to_wait(mut sim: Sim) -> Option<RecordId> {
    let end = sim.now() + LOOK_AHEAD;
    let mut step = Step::default();
    for _ in 0..MAX_EVENTS_AHEAD {
        if sim.now() > end || !sim.step_into(&mut step) {
            break;
        }
        if let Some(record) = waiting(&sim, NOTICEABLE) {
            return Some(record);
        }
    }
    None
}
