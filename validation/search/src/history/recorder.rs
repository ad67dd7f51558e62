//! Records the history of a run, step by step.
//!
//! The results that clients received come from the notes of their steps. The records in a batch or response come from
//! the client's own state.

use super::{BatchKey, History, HistoryEvent, WrittenRecord};
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::wire::ErrorCode;

impl History {
    /// Records the step that was just taken.
    pub fn see(&mut self, sim: &Sim, step: &Step) {
        let mut consumed = false;
        for note in &step.notes {
            let what = match *note {
                Note::BatchSent { partition, first, attempt, acks, .. } => {
                    self.sent(sim, step, partition, first, (attempt, acks));
                    continue;
                }
                Note::ProduceAcknowledged { base, first, .. } => {
                    key(step, first).map(|batch| HistoryEvent::Acknowledged { batch, base })
                }
                Note::ProduceFailed { error, first, .. } => {
                    key(step, first).map(|batch| HistoryEvent::Failed { batch, error: Some(error) })
                }
                Note::DeliveryTimedOut { first, .. } => {
                    key(step, first).map(|batch| HistoryEvent::Failed { batch, error: None })
                }
                Note::ProducerEpochBumped { partition, .. } => {
                    step.node.map(|producer| HistoryEvent::Renumbered(producer, partition))
                }
                Note::RecordsConsumed { .. } => {
                    consumed = true;
                    continue;
                }
                Note::PartitionAssigned { partition, .. } => {
                    step.node.map(|consumer| HistoryEvent::Assigned { consumer, partition })
                }
                Note::PositionReset { partition, from, to } => self.reset(sim, step, partition, from, to),
                Note::FetchRefused { partition, from, error: ErrorCode::OffsetOutOfRange } => {
                    self.refused(sim, step, from, partition);
                    continue;
                }
                Note::MessageDuplicated { .. }
                | Note::MessageDelayed { .. }
                | Note::MessageDropped { .. }
                | Note::NetworkChanged => self.network_fault(sim, step, note),
                Note::Started { node } if node.is_client() => Some(HistoryEvent::Began(node)),
                Note::HighWatermarkAdvanced { partition, to, .. }
                | Note::RaftCommitted { partition, to, .. } => Some(HistoryEvent::Committed(partition, to)),
                Note::LogStartMoved { partition, to, .. } => Some(HistoryEvent::Deleted(partition, to)),
                // Consumers never see transaction markers, and read_committed consumers skip aborted records.
                Note::TransactionMarkerWritten { partition, commit, first, offset, .. } => {
                    let from = if commit { offset } else { first };
                    self.push(step.event, HistoryEvent::Removed(partition, from, offset.next()));
                    continue;
                }
                Note::LogCleaned { partition, .. } => {
                    self.cleaned(sim, step, partition);
                    continue;
                }
                Note::BecameLeader { partition, epoch, epoch_start, .. } => {
                    Some(HistoryEvent::Led(partition, epoch, epoch_start))
                }
                Note::RemoteSegmentRead { partition: id, to, .. } => Some(HistoryEvent::ReadRemotely(id, to)),
                Note::BrokerStopped => Some(HistoryEvent::ShutDown),
                Note::Crashed { node, .. } | Note::DiskReplaced { node, .. }
                    if node.kind() == NodeKind::Broker =>
                {
                    Some(HistoryEvent::Crashed)
                }
                _ => continue,
            };
            if let Some(what) = what {
                self.push(step.event, what);
            }
        }
        if consumed {
            self.read(sim, step);
        }
    }

    /// Records network faults that may reorder messages.
    fn network_fault(&mut self, sim: &Sim, step: &Step, note: &Note) -> Option<HistoryEvent> {
        match *note {
            Note::MessageDuplicated { from, to } => {
                if from.kind() == NodeKind::Producer {
                    self.push(step.event, HistoryEvent::Doubled(from));
                }
                disordered(from, to)
            }
            Note::MessageDelayed { from, to, .. } | Note::MessageDropped { from, to } => disordered(from, to),
            Note::NetworkChanged if sim.net().reorder => {
                for slot in sim.world().of_kind(NodeKind::Producer) {
                    self.push(step.event, HistoryEvent::Disordered(slot.id));
                }
                None
            }
            _ => None,
        }
    }

    fn sent(&mut self, sim: &Sim, step: &Step, to: TopicPartition, first: u32, (attempt, acks): (u32, Acks)) {
        let Some(producer) = step.node else { return };
        let batch = BatchKey { producer, first };
        if acks == Acks::Zero {
            return self.push(step.event, HistoryEvent::Unanswered(producer));
        }
        if attempt > 1 {
            return self.push(step.event, HistoryEvent::SentAgain(batch));
        }
        let Some(Process::Producer(process)) = sim.world().process(producer) else { return };
        let mut sent = process.in_flight.iter().rev().flat_map(|request| &request.batches);
        let found = sent.find_map(|sent| sent.batch.as_ref().filter(|batch| batch.first() == first));
        if let Some(found) = found {
            let kind = (acks, process.transactions.is_some());
            let values = found.records.iter().flat_map(|series| series.each()).map(|record| record.value);
            self.invoke(step.event, batch, to, kind, values);
        }
    }

    fn refused(&mut self, sim: &Sim, step: &Step, fetcher: NodeId, partition: TopicPartition) {
        let broker = step.node.and_then(|node| sim.world().process(node)).and_then(Process::broker);
        if let Some(replica) = broker.and_then(|broker| broker.replicas.partition(partition)) {
            self.refusals.insert((fetcher, partition), replica.leader_epoch);
        }
    }

    /// A consumer's reset, unless a deposed leader rewinds a member that resumes from an offset without a leader
    /// epoch (KIP-320). Such a member has read nothing yet, so the judge learns its position from its first read.
    fn reset(
        &mut self,
        sim: &Sim,
        step: &Step,
        partition: TopicPartition,
        from: Offset,
        to: Offset,
    ) -> Option<HistoryEvent> {
        let world = sim.world();
        // A processor's reads are not recorded, so its position is unknown.
        let Process::Consumer(consumer) = world.process(step.node?)? else { return None };
        let refused_in = self.refusals.remove(&(consumer.id, partition));
        let was_deposed = || {
            let Some(epoch) = refused_in else { return false };
            let mut replicas =
                world.of_kind(NodeKind::Broker).filter_map(|slot| slot.logs().replicas.get(&partition));
            replicas.any(|replica| replica.log.get(Offset(from.0 - 1)).is_some_and(|last| epoch < last.epoch))
        };
        let position = consumer.positions.get(&partition);
        let resumes_without_epoch = position.is_some_and(|it| it.resumed_without_epoch && it.consumed == 0);
        let is_excused = to < from && resumes_without_epoch && was_deposed();
        (!is_excused).then_some(HistoryEvent::Reset { consumer: consumer.id, partition, from, to })
    }

    fn cleaned(&mut self, sim: &Sim, step: &Step, partition: TopicPartition) {
        let broker = step.node.and_then(|node| sim.world().process(node)).and_then(Process::broker);
        let replica = broker.and_then(|broker| broker.replicas.disk.replicas.get(&partition));
        let Some(segments) = replica.and_then(|replica| replica.segments.as_deref()) else { return };
        for run in segments.gaps().runs() {
            self.push(step.event, HistoryEvent::Removed(partition, run.from, run.to));
        }
    }

    fn read(&mut self, sim: &Sim, step: &Step) {
        let Some(consumer) = step.node else { return };
        let Some(Process::Consumer(process)) = sim.world().process(consumer) else { return };
        for read in process.last_step.iter().flat_map(|series| series.each()) {
            let record =
                WrittenRecord { epoch: read.epoch, producer: read.record.producer, value: read.record.value };
            let partition = read.partition;
            let offset = read.offset;
            self.push(step.event, HistoryEvent::Read { consumer, partition, offset, record });
        }
    }
}

fn key(step: &Step, first: u32) -> Option<BatchKey> {
    step.node.map(|producer| BatchKey { producer, first })
}

fn disordered(from: NodeId, to: NodeId) -> Option<HistoryEvent> {
    [from, to].into_iter().find(|id| id.kind() == NodeKind::Producer).map(HistoryEvent::Disordered)
}
