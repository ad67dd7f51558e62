//! The replica state machine: New, Online, Offline and NonExistent.
//!
//! Invariants: a replica that goes offline leaves the ISR, unless it is the last member. The leader epoch increases,
//! and if the replica was the leader, the partition is left without one (-1).
//! Source: `ZkReplicaStateMachine`.
//!
//! Left out: the deletion states, which Kafka passes through here without waiting for responses.

use super::KafkaController;
use super::thread::{Answers, Continuation, Io, Read, ReplicaTarget, Step};
use super::znodes::{WriteStatus, read_states, write_status};
use crate::decision::{check, report};
use crate::id::{NodeId, PartitionEpoch, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::znode::{PartitionState, ZooKeeperError};
use alloc::vec::Vec;

impl KafkaController {
    /// Transitions the replicas one broker at a time, then notifies the brokers.
    pub(super) fn handle_replicas(
        &mut self,
        replicas: Vec<(NodeId, Vec<TopicPartition>)>,
        target: ReplicaTarget,
    ) {
        self.thread.push([Step::SendBatch]);
        let of_brokers = replicas
            .into_iter()
            .map(|(broker, partitions)| Step::ReplicasOf(broker, partitions, target))
            .collect::<Vec<Step>>();
        self.thread.push(of_brokers);
    }

    pub(super) fn handle_replicas_of(
        &mut self,
        broker: NodeId,
        partitions: &[TopicPartition],
        target: ReplicaTarget,
    ) {
        match target {
            ReplicaTarget::New => {
                for &id in partitions {
                    self.make_replica_new(broker, id);
                }
            }
            ReplicaTarget::Online => {
                for &id in partitions {
                    self.make_replica_online(broker, id);
                }
            }
            ReplicaTarget::Offline => self.make_replicas_offline(broker, partitions),
            ReplicaTarget::NonExistent => {
                for &id in partitions {
                    self.batch.add_stop_replica(&self.context, broker, id, true);
                    if let Some(partition) = self.context.partitions.get_mut(&id) {
                        partition.assignment = partition.assignment.without(broker);
                        partition.forget(broker);
                    }
                }
            }
        }
    }

    fn make_replica_new(&mut self, broker: NodeId, id: TopicPartition) {
        let Some(partition) = self.context.partitions.get_mut(&id) else { return };
        // A leader cannot start with an empty log.
        if partition.knows(broker) || partition.leader() == Some(broker) {
            return;
        }
        partition.set_new(broker);
        self.batch.add_leader_and_isr(&self.context, [broker], id, true);
    }

    fn make_replica_online(&mut self, broker: NodeId, id: TopicPartition) {
        let Some(partition) = self.context.partitions.get_mut(&id) else { return };
        let was_new = partition.new.contains(broker);
        partition.set_online(broker);
        if !was_new {
            self.batch.add_leader_and_isr(&self.context, [broker], id, false);
        }
    }

    fn make_replicas_offline(&mut self, broker: NodeId, partitions: &[TopicPartition]) {
        let mut with_znode = Vec::with_capacity(partitions.len());
        for &id in partitions {
            let Some(partition) = self.context.partitions.get_mut(&id).filter(|known| known.knows(broker))
            else {
                continue;
            };
            if partition.leadership.is_some() {
                with_znode.push(id);
            } else {
                partition.set_offline(broker);
            }
            self.batch.add_stop_replica(&self.context, broker, id, false);
        }
        self.thread.push([Step::RemoveFromIsr(broker, with_znode)]);
    }

    /// `doRemoveReplicasFromIsr`.
    pub(super) fn remove_from_isr(
        &mut self,
        broker: NodeId,
        partitions: Vec<TopicPartition>,
        io: &mut Io<'_>,
    ) {
        self.ask(read_states(&partitions, false), Continuation::StatesToShrink(broker, partitions), io);
    }

    pub(super) fn on_states_to_shrink(
        &mut self,
        broker: NodeId,
        partitions: &[TopicPartition],
        answers: &Answers,
        io: &mut Io<'_>,
    ) {
        let reads = self.valid_reads(partitions, answers, io.out);
        let mut shrinking = Vec::with_capacity(reads.len());
        for read in reads {
            let mut state = read.known.state;
            if state.isr.contains(broker) {
                let leader = state.leader.filter(|&leader| leader != broker);
                report!(begin(Procedure::ZkIsrRemoval, Some(read.partition)).unavailable(broker));
                let has_others = check!(OthersInIsr, state.isr.len() > 1);
                report!(finish(if has_others { Conclusion::Removed } else { Conclusion::KeptAsLast }));
                let isr = if has_others { state.isr.without(broker) } else { state.isr };
                state = state.with_leader_and_isr(leader, isr);
                state.controller_epoch = self.context.epoch;
                shrinking.push((read, state));
            } else {
                state.controller_epoch = self.context.epoch;
                self.context.put_leadership(read.partition, state, read.known.version.0);
                self.notify_remaining_replicas(broker, read.partition);
            }
        }
        let requests = shrinking.iter().map(|(read, state)| self.write_state(read, *state)).collect();
        self.ask(requests, Continuation::Shrunk(broker, shrinking), io);
    }

    pub(super) fn on_shrunk(
        &mut self,
        broker: NodeId,
        written: Vec<(Read, PartitionState)>,
        answers: &Answers,
        out: &mut Out,
    ) {
        let mut again = Vec::new();
        for ((read, state), answer) in written.into_iter().zip(answers) {
            match write_status(answer) {
                WriteStatus::Done(stat) => {
                    self.context.put_leadership(read.partition, state, stat.version);
                    self.notify_remaining_replicas(broker, read.partition);
                    self.note_isr_shrunk(&read, &state, stat.version, out);
                }
                WriteStatus::Refused(error) => {
                    if self.is_conflict(&read, error, out) {
                        again.push(read.partition);
                    }
                }
                WriteStatus::Moved => return self.controller_moved(out),
            }
        }
        if !again.is_empty() {
            self.thread.push([Step::RemoveFromIsr(broker, again)]);
        }
    }

    /// Marks the broker's replica offline and sends the shrunk ISR to the remaining replicas.
    fn notify_remaining_replicas(&mut self, broker: NodeId, id: TopicPartition) {
        let Some(partition) = self.context.partitions.get_mut(&id) else { return };
        partition.set_offline(broker);
        let remaining = partition.assignment.replicas.without(broker);
        self.batch.add_leader_and_isr(&self.context, remaining.iter(), id, false);
    }

    fn note_isr_shrunk(&self, read: &Read, state: &PartitionState, version: u32, out: &mut Out) {
        let partition = read.partition;
        let old = read.known.state;
        let reason = self.thread.reason;
        if self.context.is_deleting(partition.topic) {
            return;
        }
        if old.isr != state.isr {
            let partition_epoch = PartitionEpoch(version);
            let old = old.isr;
            let new = state.isr;
            out.note(Note::IsrChanged { partition, old, new, partition_epoch, reason });
        }
        if old.leader.is_some() && state.leader.is_none() {
            let leader_epoch = state.leader_epoch;
            let isr = state.isr;
            out.note(Note::PartitionLeaderless { partition, leader_epoch, isr, reason });
        }
    }

    /// Whether a write failed because the znode changed after it was read. If so, the caller reads it again and
    /// retries.
    pub(super) fn is_conflict(&self, read: &Read, error: ZooKeeperError, out: &mut Out) -> bool {
        let is_conflict = error == ZooKeeperError::BadVersion;
        if is_conflict {
            let partition = read.partition;
            let version = read.known.version;
            out.note(Note::StateWriteRefused { partition, version });
        }
        is_conflict
    }
}
