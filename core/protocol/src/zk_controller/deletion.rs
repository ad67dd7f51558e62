//! Deletion of the topics marked in `/admin/delete_topics`.
//!
//! The partitions are first removed from client metadata, then every live replica is taken out of the ISR and asked to
//! delete its log. The znodes are deleted only after all replicas have confirmed, so a topic with a replica on a dead
//! broker stays marked, without leaders, until that broker returns.
//!
//! Invariant: no leader is elected for a partition that is being deleted.
//! Source: `TopicDeletionManager` (`resumeDeletions`, `onPartitionDeletion`, `completeDeleteTopic`).
//!
//! Left out: `delete.topic.enable`; the StopReplica request that precedes the one that deletes the log.

use super::KafkaController;
use super::context::PartitionStatus;
use super::thread::{Continuation, Event, Io, Step};
use crate::id::{NodeId, NodeList, TopicId, TopicPartition};
use crate::note::Note;
use crate::short::{ShortMap, ShortSet};
use crate::znode::{Op, Path};
use alloc::vec::Vec;
use serde::Serialize;

/// The progress of a topic deletion.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Deletion {
    /// Replicas that have been asked to delete their log (`ReplicaDeletionStarted`).
    asked: ShortSet<(TopicPartition, NodeId)>,
    /// Replicas that have deleted their log (`ReplicaDeletionSuccessful`).
    gone: ShortSet<(TopicPartition, NodeId)>,
}

impl KafkaController {
    /// Records the topics listed in `/admin/delete_topics`. Returns whether any are new.
    pub(super) fn mark_for_deletion(&mut self, topics: impl Iterator<Item = TopicId>) -> bool {
        let before = self.context.deleting.len();
        for topic in topics {
            self.context.deleting.entry(topic).or_default();
        }
        self.context.deleting.len() > before
    }

    /// Resumes the deletion of marked topics, except those being reassigned or waiting for a response.
    pub(super) fn resume_deletions(&mut self) {
        let mut steps = Vec::new();
        for (&topic, deletion) in self.context.deleting.iter() {
            if !self.context.is_deleting(topic) || deletion.asked.iter().next().is_some() {
                continue;
            }
            let is_left = |replica| !deletion.gone.contains(replica);
            match self.replicas_of(topic).iter().any(is_left) {
                true => steps.push(Step::DeleteReplicas(topic)),
                false => steps.push(Step::FinishDeletion(topic)),
            }
        }
        self.thread.push(steps);
    }

    fn replicas_of(&self, topic: TopicId) -> Vec<(TopicPartition, NodeId)> {
        let partitions = self.context.partitions.iter().filter(|(id, _)| id.topic == topic);
        partitions.flat_map(|(&id, known)| known.assignment.replicas.iter().map(move |at| (id, at))).collect()
    }

    /// Removes the partitions from client metadata, takes the live replicas offline and asks them to delete their logs.
    pub(super) fn delete_replicas(&mut self, topic: TopicId, io: &mut Io<'_>) {
        let replicas = self.replicas_of(topic);
        for (_, partition) in self.context.partitions.iter_mut().filter(|(id, _)| id.topic == topic) {
            partition.status = PartitionStatus::NonExistent;
            partition.leadership = None;
        }
        let brokers = self.context.live_or_shutting_down();
        self.batch.add_deleted(brokers, replicas.iter().map(|&(id, _)| id));
        self.send_batch(io.out);
        let Some(deletion) = self.context.deleting.get(&topic) else { return };
        let left = replicas.into_iter().filter(|replica| !deletion.gone.contains(replica));
        let (asked, dead): (Vec<_>, Vec<_>) = left.partition(|&(_, broker)| self.context.is_live(broker));
        // Report dead replicas only if no response is pending; a response triggers another check.
        let waits = asked.is_empty();
        let mut offline: ShortMap<NodeId, Vec<TopicPartition>> = ShortMap::new();
        for &(id, broker) in &asked {
            self.batch.add_stop_replica(&self.context, broker, id, true);
            offline.entry(broker).or_default().push(id);
        }
        if let Some(deletion) = self.context.deleting.get_mut(&topic) {
            deletion.asked.extend(asked);
        }
        let mut waits_for = NodeList::EMPTY;
        for (_, broker) in dead {
            if waits && !waits_for.contains(broker) {
                waits_for.push(broker);
            }
        }
        self.thread.push([Step::SendBatch, Step::TellDeletionWaits(topic, waits_for)]);
        let shrinks = offline.into_iter().map(|(broker, partitions)| Step::RemoveFromIsr(broker, partitions));
        self.thread.push(shrinks.collect::<Vec<Step>>());
    }

    /// Reports the brokers that are blocking a deletion.
    pub(super) fn note_deletion_blocked(topic: TopicId, brokers: NodeList, io: &mut Io<'_>) {
        if !brokers.is_empty() {
            io.out.note(Note::TopicDeletionWaits { topic, brokers });
        }
    }

    /// Handles a broker's StopReplica response.
    pub(super) fn on_replicas_stopped(&mut self, broker: NodeId, partitions: &[TopicPartition]) {
        let mut any = false;
        for &id in partitions {
            if let Some(deletion) = self.context.deleting.get_mut(&id.topic)
                && deletion.asked.remove(&(id, broker))
            {
                deletion.gone.insert((id, broker));
                any = true;
            }
        }
        if any {
            self.thread.queue.push_back(Event::ResumeDeletions);
        }
    }

    /// Stops waiting for responses from these brokers (`failReplicaDeletion`).
    pub(super) fn fail_deletions(&mut self, brokers: &[NodeId]) {
        for (_, deletion) in self.context.deleting.iter_mut() {
            let asked = core::mem::take(&mut deletion.asked);
            deletion.asked = asked.into_iter().filter(|(_, broker)| !brokers.contains(broker)).collect();
        }
    }

    /// Deletes the topic's znodes and its deletion marker once every log is deleted (`completeDeleteTopic`).
    pub(super) fn finish_deletion(&mut self, topic: TopicId, io: &mut Io<'_>) {
        let partitions: Vec<TopicPartition> =
            self.context.partitions.keys().copied().filter(|id| id.topic == topic).collect();
        let states = partitions.iter().map(|&id| Path::PartitionState(id));
        let paths = states.chain([Path::TopicConfig(topic), Path::Topic(topic), Path::DeleteTopic(topic)]);
        let requests = paths.map(|path| self.guarded(Op::Delete(path, None))).collect();
        self.context.partitions.retain(|id, _| id.topic != topic);
        self.context.topics.remove(&topic);
        self.context.deleting.remove(&topic);
        io.out.note(Note::TopicDeleted { topic, partitions: partitions.len() as u32 });
        self.ask(requests, Continuation::Deleted, io);
    }
}
