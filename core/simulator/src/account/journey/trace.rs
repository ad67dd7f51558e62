//! Follows one record by replaying the run independently of the cursor.
//!
//! Notes show that something happened to records in its partition. The logs, messages and consumers at that point show
//! whether this record was among them.

use super::{Carrier, Journey, Moment, Picture, Track, waits};
use crate::account::log_of;
use crate::history::{History, Replay};
use crate::sim::Sim;
use crate::world::action::Action;
use crate::world::queue::{InFlight, Parcel};
use crate::world::step::Step;
use alloc::rc::Rc;
use alloc::vec;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, Offset, PacketId, StepId};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::wire::Message;

/// The number of recent event times kept in order to look up when a message was sent.
const MAX_EVENT_TIMES: usize = 1024;

/// Traces one record through a run.
#[derive(Debug)]
pub struct Trace {
    journey: Rc<Journey>,
    pub(super) replay: Replay,
    /// The serial number of the first record in its batch.
    first: Option<u32>,
    /// The request that carries it to the leader.
    pub(super) request: Option<PacketId>,
    /// The brokers that have the record, and its offset on each.
    pub(super) copies: Vec<(NodeId, Offset)>,
    times: Vec<Time>,
}

/// The serial number of this producer's next record.
pub fn next_value(sim: &Sim, producer: NodeId) -> u32 {
    let slot = sim.world().slot(producer);
    let process = slot.and_then(|slot| slot.process.as_ref().or(slot.disk.client.as_deref()));
    match process {
        Some(Process::Producer(producer)) => producer.next_value,
        Some(Process::External(client)) => client.next_value,
        _ => 0,
    }
}

/// What has happened to a record up to the cursor.
pub fn fate(history: &History, track: Track) -> Journey {
    let mut trace = Trace::new(track, history);
    trace.go_on(history, history.event().0.saturating_sub(trace.event().0));
    Rc::unwrap_or_clone(trace.journey)
}

impl Trace {
    /// Starts tracing from a snapshot taken before the record was created.
    pub fn new(track: Track, history: &History) -> Trace {
        Trace {
            journey: Rc::new(Journey { track, place: None, moments: Vec::new(), waits: Vec::new() }),
            replay: Replay::new(history.kept(|sim| next_value(sim, track.producer) <= track.value)),
            first: None,
            request: None,
            copies: Vec::new(),
            times: vec![Time::ZERO; MAX_EVENT_TIMES],
        }
    }

    /// The journey so far.
    pub const fn journey(&self) -> &Rc<Journey> {
        &self.journey
    }

    /// The last event examined.
    pub const fn event(&self) -> StepId {
        self.replay.event()
    }

    /// Examines up to `events` more events. Returns whether there were any.
    pub fn go_on(&mut self, history: &History, events: u64) -> bool {
        let before = self.event();
        while self.event().0 < before.0 + events && self.replay.advance(history) {
            self.look();
        }
        let moved = self.event() > before;
        if moved && self.event() == history.end() {
            let waits = waits::of(self);
            if self.journey.waits != waits {
                Rc::make_mut(&mut self.journey).waits = waits;
            }
        }
        moved
    }

    fn look(&mut self) {
        self.times[self.replay.event().0 as usize % MAX_EVENT_TIMES] = self.replay.step().time;
        let notes = self.replay.step().notes.clone();
        if let Some(node) = self.replay.step().node {
            notes.iter().for_each(|note| self.hear(node, *note));
        }
        if !notes.is_empty() {
            self.miss(&notes);
        }
    }

    /// Handles one note of the current step.
    fn hear(&mut self, node: NodeId, note: Note) {
        let Track { producer, value, partition: of } = self.journey.track;
        let of_batch = |known: Option<u32>, first: u32| node == producer && known == Some(first);
        match note {
            Note::BatchSent { partition, first, .. }
                if partition == of && node == producer && first <= value =>
            {
                let request = self.sent_now();
                if request.is_some() || self.first == Some(first) {
                    self.first = Some(first);
                    self.request = request;
                    self.add_moment(Picture::Sent, node, note, None, false);
                }
            }
            Note::ProduceRefused { partition, producer: whose, .. }
                if partition == of && whose == producer && self.arrived() == self.request =>
            {
                self.add_moment(Picture::Appended, node, note, None, false);
            }
            Note::RecordsAppended { partition, base, count, epoch } if partition == of => {
                if let Some(offset) = self.find(node, base, count) {
                    let again = self.copies.iter().any(|copy| copy.0 == node);
                    self.copies.push((node, offset));
                    Rc::make_mut(&mut self.journey).place = Some((offset, epoch));
                    self.add_moment(Picture::Appended, node, note, Some(offset), again);
                }
            }
            Note::DuplicateBatch { partition, base, count, .. } if partition == of => {
                let offset = self.copy_within(node, base, base.plus(u64::from(count)));
                if offset.is_some() {
                    self.add_moment(Picture::Appended, node, note, offset, false);
                }
            }
            Note::RecordsReplicated { partition, base, count, .. } if partition == of => {
                if let Some(offset) = self.find(node, base, count) {
                    let again = self.copies.iter().any(|copy| copy.0 == node);
                    self.copies.push((node, offset));
                    if !again {
                        self.add_moment(Picture::Copied, node, note, Some(offset), false);
                    }
                }
            }
            Note::HighWatermarkAdvanced { partition, from, to, .. }
            | Note::RaftCommitted { partition, from, to, .. }
                if partition == of && !self.journey.has(is_commit) =>
            {
                let offset = self.copy_within(node, from, to);
                if offset.is_some() {
                    self.add_moment(Picture::Committed, node, note, offset, false);
                }
            }
            Note::ProduceAcknowledged { partition, first, .. }
            | Note::ProduceFailed { partition, first, .. }
            | Note::DeliveryTimedOut { partition, first, .. }
                if partition == of && of_batch(self.first, first) =>
            {
                let reached = self.journey.moments.iter().map(|moment| moment.picture).max();
                let picture = reached.unwrap_or(Picture::Sent).min(Picture::Committed);
                self.add_moment(picture, node, note, None, false);
            }
            Note::RecordsConsumed { partition, from, to } if partition == of => {
                for offset in self.read_by(node).into_iter().filter(|offset| (from..to).contains(offset)) {
                    let is_read = |moment: &Moment| moment.picture == Picture::Read && moment.node == node;
                    let again = self.journey.moments.iter().any(is_read);
                    self.add_moment(Picture::Read, node, note, Some(offset), again);
                }
            }
            _ => {}
        }
    }

    /// Detects replicas that lost the record in this step.
    fn miss(&mut self, notes: &[Note]) {
        let (kept, gone): (Vec<_>, Vec<_>) = self.copies.iter().partition(|&&(node, offset)| {
            self.log(node).is_some_and(|log| offset < log.start() || self.is_at(log, offset))
        });
        self.copies = kept;
        for (node, offset) in gone {
            if let Some(note) = notes.iter().find(|note| is_removal(note)) {
                self.add_moment(Picture::Copied, node, *note, Some(offset), false);
            }
        }
    }

    fn add_moment(
        &mut self,
        picture: Picture,
        node: NodeId,
        note: Note,
        offset: Option<Offset>,
        again: bool,
    ) {
        let Step { event, time, .. } = *self.replay.step();
        let carrier = self.carrier();
        let moment = Moment { picture, event, time, node, note, offset, again, carrier };
        let moments = &mut Rc::make_mut(&mut self.journey).moments;
        // For repeated attempts, keep only the first and the last.
        let alike = |other: &Moment| other.node == node && other.note.row().key == note.row().key;
        if moments.iter().filter(|other| alike(other)).count() > 1
            && let Some(last) = moments.iter().rposition(alike)
        {
            moments.remove(last);
        }
        moments.push(moment);
    }

    /// The message that arrived in this step.
    fn arrived(&self) -> Option<PacketId> {
        match self.replay.step().action {
            Some(Action::Deliver(packet)) => Some(packet),
            _ => None,
        }
    }

    fn carrier(&self) -> Option<Carrier> {
        let packet = self.arrived()?;
        let from = self.replay.step().delivered?.from;
        let left =
            self.replay.step().cause.filter(|cause| self.replay.event().0 - cause.0 < MAX_EVENT_TIMES as u64);
        Some(Carrier {
            packet,
            from,
            left: left.map(|event| (event, self.times[event.0 as usize % MAX_EVENT_TIMES])),
        })
    }

    /// The request sent in this step that carries the record.
    fn sent_now(&self) -> Option<PacketId> {
        let Track { partition, .. } = self.journey.track;
        let carries = |packet: &InFlight| match &packet.parcel {
            Parcel::Message(_, Message::ProduceRequest(request)) => {
                let batch = request.batches.iter().find(|batch| batch.partition == partition);
                batch.is_some_and(|batch| batch.records.iter().any(|record| self.is(record)))
            }
            _ => false,
        };
        self.replay.sent().find(|(_, packet)| carries(packet)).map(|(id, _)| id)
    }

    fn is(&self, record: &Record) -> bool {
        let Track { producer, value, .. } = self.journey.track;
        record.producer == producer && record.position_of(value).is_some() && !record.is_no_op()
    }

    fn is_at(&self, log: &Log<Record>, offset: Offset) -> bool {
        log.record(offset).is_some_and(|entry| self.is(&entry.body))
    }

    /// The record's offset, if it is among the records that this broker has just appended.
    fn find(&self, node: NodeId, base: Offset, count: u32) -> Option<Offset> {
        let log = self.log(node)?;
        (base.0..base.0 + u64::from(count)).map(Offset).find(|offset| self.is_at(log, *offset))
    }

    fn copy_within(&self, node: NodeId, from: Offset, to: Offset) -> Option<Offset> {
        let found = self.copies.iter().find(|copy| copy.0 == node && (from..to).contains(&copy.1));
        found.map(|copy| copy.1)
    }

    /// The offsets at which this consumer received the record in this step.
    fn read_by(&self, node: NodeId) -> Vec<Offset> {
        let Some(Process::Consumer(consumer)) = self.replay.sim().world().process(node) else {
            return Vec::new();
        };
        let of = self.journey.track.partition;
        let read = consumer.last_step.iter().filter(|read| read.partition == of && self.is(&read.record));
        read.flat_map(|series| series.each())
            .filter(|read| self.is(&read.record))
            .map(|read| read.offset)
            .collect()
    }

    /// The log of the record's partition on this broker, whether or not it is running.
    fn log(&self, node: NodeId) -> Option<&Log<Record>> {
        log_of(self.replay.sim(), node, self.journey.track.partition)
    }
}

/// Whether the note reports an advance of the high watermark.
pub(super) const fn is_commit(note: &Note) -> bool {
    matches!(note, Note::HighWatermarkAdvanced { .. } | Note::RaftCommitted { .. })
}

/// Whether the note reports something that can remove records from a log.
pub(super) const fn is_removal(note: &Note) -> bool {
    matches!(note, Note::LogTruncated { .. } | Note::Crashed { .. } | Note::DiskReplaced { .. })
}
