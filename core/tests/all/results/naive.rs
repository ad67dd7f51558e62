//! An independent count of a run's records: one at a time, from copies of the leaders' logs and from the clients.

use kraftscope_core::account::{Reader, log_of};
use kraftscope_core::client::{Consumer, Producer};
use kraftscope_core::config::Acks;
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::record::{Record, RecordAttributes};
use kraftscope_core::replication::ReplicaLog;
use kraftscope_core::sim::Sim;
use kraftscope_core::wire::Message;
use kraftscope_core::world::Health;
use kraftscope_core::world::queue::Parcel;
use kraftscope_core::world::step::Step;
use std::collections::{BTreeMap, BTreeSet};

type Id = (NodeId, u32);
/// Numbers of records, by the name of the ledger's field.
pub type Counts = BTreeMap<String, u64>;

#[derive(Default)]
pub struct NaiveCount {
    /// The records that each incarnation of a producer has accepted, and how many of them have failed.
    counters: BTreeMap<(NodeId, u64), (u32, u32)>,
    /// The records in each producer's blocked sends, which a shutdown withdraws.
    blocked: BTreeMap<NodeId, u32>,
    /// The records of each batch, by its first.
    batches: BTreeMap<Id, Vec<Id>>,
    acknowledged: BTreeSet<Id>,
    failed: BTreeSet<Id>,
    aborted: BTreeSet<Id>,
    /// Each removed copy, and whether the cleaner removed it.
    removed: BTreeMap<(Id, Offset), bool>,
    logs: BTreeMap<TopicPartition, LeaderLog>,
    readers: BTreeMap<Reader, Reads>,
}

#[derive(Default)]
struct LeaderLog {
    leader: Option<NodeId>,
    /// The brokers that have had a replica.
    hosts: BTreeSet<NodeId>,
    epoch: LeaderEpoch,
    records: BTreeMap<Offset, Record>,
}

#[derive(Default)]
struct Reads {
    times: BTreeMap<Id, u32>,
    is_committed: bool,
    lowest: BTreeMap<TopicPartition, Offset>,
}

impl NaiveCount {
    pub fn observe(&mut self, sim: &Sim, step: &Step) {
        let Some(slot) = step.node.and_then(|node| sim.world().slot(node)) else { return };
        for note in &step.notes {
            let batch = |first| self.batches.get(&(slot.id, first)).into_iter().flatten();
            match *note {
                Note::ProduceAcknowledged { first, .. } => self.acknowledged.extend(batch(first)),
                Note::ProduceFailed { first, count, .. } | Note::DeliveryTimedOut { first, count, .. } => {
                    self.failed.extend(batch(first));
                    self.counters.entry((slot.id, slot.incarnation.0.into())).or_default().1 += count;
                }
                Note::Stopped => {
                    let withdrawn = self.blocked.remove(&slot.id).unwrap_or(0);
                    self.counters.entry((slot.id, slot.incarnation.0.into())).or_default().0 -= withdrawn;
                }
                _ => {}
            }
        }
        match &slot.process {
            Some(Process::Producer(producer)) => {
                let open: u32 = producer.batches().iter().map(|batch| batch.count).sum();
                let sent =
                    producer.acknowledged + producer.failed + producer.unanswered + open + blocked(producer);
                self.counters.insert((slot.id, slot.incarnation.0.into()), (sent, producer.failed));
                self.blocked.insert(slot.id, blocked(producer));
                self.batches.extend(batches(producer).map(|batch| (batch[0], batch)));
            }
            Some(Process::Consumer(consumer)) => self.on_consumer(consumer, step),
            Some(Process::Broker(broker)) if !step.notes.is_empty() => {
                for (&partition, replica) in &slot.logs().replicas {
                    if let Some(state) =
                        broker.replicas.partition(partition).filter(|state| state.is_leader())
                    {
                        self.copy_log(partition, state.leader_epoch, replica, step);
                    }
                    self.note_removals(slot.id, partition, replica);
                }
            }
            _ => {}
        }
    }

    fn on_consumer(&mut self, consumer: &Consumer, step: &Step) {
        let reader = consumer.spec.group.map_or(Reader::Consumer(consumer.id), Reader::Group);
        let reads = self.readers.entry(reader).or_default();
        reads.is_committed = consumer.reads_committed();
        if step.notes.iter().any(|note| matches!(note, Note::RecordsConsumed { .. })) {
            for record in consumer.last_step.iter().flat_map(|series| series.record.each()) {
                *reads.times.entry(id(&record)).or_default() += 1;
            }
        }
        for (&partition, position) in &consumer.positions {
            if let Some(offset) = position.offset {
                let lowest = reads.lowest.entry(partition).or_insert(offset);
                *lowest = offset.min(*lowest);
            }
        }
    }

    fn copy_log(&mut self, partition: TopicPartition, epoch: LeaderEpoch, replica: &ReplicaLog, step: &Step) {
        let log = self.logs.entry(partition).or_default();
        if epoch < log.epoch {
            return;
        }
        log.epoch = epoch;
        log.leader = step.node;
        if step.notes.iter().any(|note| matches!(note, Note::BecameLeader { .. })) {
            log.records.split_off(&replica.log.start());
            for lowest in self.readers.values_mut().filter_map(|reads| reads.lowest.get_mut(&partition)) {
                *lowest = replica.leo().min(*lowest);
            }
        }
        let end = log.records.last_key_value().map_or(Offset(0), |(offset, _)| offset.next());
        for (offset, entry) in replica.log.singles(end, replica.leo()) {
            if entry.body.marks.has(RecordAttributes::ABORT) {
                let own = log
                    .records
                    .values()
                    .rev()
                    .filter(|it| it.stamp.producer_id == entry.body.stamp.producer_id);
                self.aborted.extend(own.take_while(|record| !record.is_control()).map(id));
            }
            log.records.insert(offset, entry.body);
        }
    }

    fn note_removals(&mut self, broker: NodeId, partition: TopicPartition, replica: &ReplicaLog) {
        let log = self.logs.entry(partition).or_default();
        log.hosts.insert(broker);
        if log.leader != Some(broker) {
            return;
        }
        let gaps = replica.segments.iter().flat_map(|segments| segments.gaps().runs());
        let cleaned = gaps.map(|gap| (gap.from..gap.to, true));
        for (offsets, is_cleaned) in cleaned.chain([(Offset(0)..replica.log_start(), false)]) {
            for (&offset, record) in log.records.range(offsets).filter(|(_, record)| is_data(record)) {
                self.removed.entry((id(record), offset)).or_insert(is_cleaned);
            }
        }
    }

    pub fn finish(mut self, sim: &Sim) -> Counts {
        self.check_disks(sim);
        let mut stored = BTreeSet::new();
        let mut twice = BTreeSet::new();
        let mut reordered = 0;
        for log in self.logs.values() {
            let mut seen = BTreeSet::new();
            for (&offset, record) in &log.records {
                if !self.removed.contains_key(&(id(record), offset)) {
                    stored.insert(id(record));
                }
                if !seen.insert(id(record)) {
                    twice.insert(id(record));
                } else if seen.range(id(record)..(record.producer, u32::MAX)).count() > 1 {
                    reordered += 1;
                }
            }
        }
        let open = self.open_records(sim);
        let stored = &stored - &open;
        let written = &(&self.removed.keys().map(|(id, _)| *id).collect() | &stored) - &open;
        let sent = self.counters.values().map(|(sent, _)| *sent as usize).sum();
        let waiting = open.len() + producers(sim).map(blocked).sum::<u32>() as usize;
        let failed_but_written = (&self.failed & &written).len();
        let failed =
            self.counters.values().map(|(_, failed)| *failed as usize).sum::<usize>() - failed_but_written;
        let counts = [
            ("sent", sent),
            ("acknowledged", self.acknowledged.len()),
            ("waiting", waiting),
            ("failed", failed),
            ("stored", stored.len()),
            ("removed", written.len() - stored.len()),
            ("lost", sent - waiting - failed - written.len()),
            ("lost_acknowledged", (&self.acknowledged - &written).len()),
            ("failed_but_written", failed_but_written),
            ("stored_twice", twice.len()),
            ("reordered", reordered),
            ("aborted", self.aborted.len()),
        ];
        let readings = self.readers.iter().flat_map(|(reader, reads)| {
            self.reading(reads).map(|(name, count)| (format!("{reader:?} {name}"), count as u64))
        });
        counts.into_iter().map(|(name, count)| (name.to_owned(), count as u64)).chain(readings).collect()
    }

    /// Removes the records of deleted topics, and forgets those that no disk has any more.
    fn check_disks(&mut self, sim: &Sim) {
        let world = sim.world();
        for (partition, log) in &mut self.logs {
            let is_requested = world.truth().is_some_and(|image| image.is_deleted(partition.topic))
                || world.ensemble().is_some_and(|ensemble| ensemble.is_deleting(partition.topic));
            let is_deleted =
                is_requested && log.hosts.iter().any(|host| log_of(sim, *host, *partition).is_none());
            log.records.retain(|_, record| is_data(record));
            log.records.retain(|&offset, record| {
                if is_deleted {
                    self.removed.entry((id(record), offset)).or_insert(false);
                }
                let mut replicas = world.slots.iter().filter_map(|slot| slot.logs().replicas.get(partition));
                is_deleted
                    || replicas
                        .any(|replica| offset < replica.log.start() || replica.log.holds(offset, record))
            });
        }
    }

    fn open_records(&self, sim: &Sim) -> BTreeSet<Id> {
        let mut open: BTreeSet<Id> = producers(sim).flat_map(batches).flatten().collect();
        for (_, packet) in sim.packets() {
            if let Parcel::Message(_, Message::ProduceRequest(request)) = &packet.parcel
                && (request.acks == Acks::Zero || sim.world().process(packet.from).is_none())
                && sim
                    .world()
                    .slot(packet.to)
                    .is_some_and(|slot| slot.process.is_some() && slot.started_at <= packet.sent_at)
            {
                let is_reachable =
                    sim.world().health(packet.to) == Health::Up && !sim.net().is_cut(packet.link());
                let leads = |partition| self.logs[&partition].leader == Some(packet.to);
                let hopeful = request.batches.iter().filter(|batch| is_reachable || leads(batch.partition));
                open.extend(hopeful.flat_map(|batch| ids(&batch.records)));
            }
        }
        &(&open - &self.acknowledged) - &self.failed
    }

    fn reading(&self, reads: &Reads) -> [(&'static str, usize); 3] {
        let due =
            reads.lowest.iter().flat_map(|(partition, lowest)| self.logs[partition].records.range(lowest..));
        let missing: BTreeSet<Id> = due
            .filter(|(offset, record)| self.removed.get(&(id(record), **offset)) != Some(&true))
            .map(|(_, record)| id(record))
            .filter(|id| !(reads.times.contains_key(id) || (reads.is_committed && self.aborted.contains(id))))
            .collect();
        [
            ("read", reads.times.len()),
            ("read_twice", reads.times.values().filter(|times| **times > 1).count()),
            ("missing", missing.len()),
        ]
    }
}

fn producers(sim: &Sim) -> impl Iterator<Item = &Producer> {
    sim.world().slots.iter().filter_map(|slot| match &slot.process {
        Some(Process::Producer(producer)) => Some(&**producer),
        _ => None,
    })
}

fn batches(producer: &Producer) -> impl Iterator<Item = Vec<Id>> {
    let in_flight =
        producer.in_flight.iter().flat_map(|request| &request.batches).flat_map(|sent| &sent.batch);
    in_flight.chain(producer.accumulator.queues.values().flatten()).map(|batch| ids(&batch.records))
}

fn blocked(producer: &Producer) -> u32 {
    producer.blocked.iter().map(|send| send.count).sum()
}

fn ids(series: &[Record]) -> Vec<Id> {
    series.iter().flat_map(|series| series.each()).map(|record| id(&record)).collect()
}

fn id(record: &Record) -> Id {
    (record.producer, record.value)
}

fn is_data(record: &Record) -> bool {
    record.producer.kind() == NodeKind::Producer && !record.is_no_op()
}
