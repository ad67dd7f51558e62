//! New topics, and ISR changes made by leaders.
//!
//! Source: `KafkaController.processTopicChange`, `onNewPartitionCreation`, `processIsrChangeNotification`.

use super::KafkaController;
use super::context::{ControlledPartition, PartitionStatus};
use super::election::Strategy;
use super::thread::{Answers, Continuation, Io, PartitionTarget, ReplicaTarget, Step};
use super::znodes::{WriteStatus, write_status};
use crate::id::{NodeId, TopicId, TopicPartition};
use crate::node::Out;
use crate::note::{ChangeReason, Note};
use crate::short::ShortMap;
use crate::wire::{ZkReply, ZkRequest};
use crate::znode::{Data, Op, Path, TopicAssignment};
use alloc::collections::BTreeSet;
use alloc::vec::Vec;

impl KafkaController {
    pub(super) fn list_topics(&mut self, load: bool, io: &mut Io<'_>) {
        let request = ZkRequest::GetChildren(Path::Topics, true);
        self.ask([request].into(), Continuation::TopicsListed { load }, io);
    }

    pub(super) fn on_topics_listed(&mut self, load: bool, answers: &Answers, io: &mut Io<'_>) {
        let Some(Ok(ZkReply::Children(paths, _))) = answers.first() else { return };
        let id_of = |path: &Path| if let Path::Topic(id) = path { Some(*id) } else { None };
        let is_new = |id: &TopicId| !self.context.topics.contains_key(id);
        let ids: Vec<TopicId> = paths.iter().filter_map(id_of).filter(is_new).collect();
        let requests = ids.iter().map(|&id| ZkRequest::GetData(Path::Topic(id), false)).collect();
        let marked =
            paths.iter().filter_map(|path| if let Path::DeleteTopic(id) = path { Some(*id) } else { None });
        // A new controller loads all state before it resumes deletions.
        if self.mark_for_deletion(marked) && !load {
            self.thread.push([Step::ResumeDeletions]);
        }
        self.ask(requests, Continuation::TopicsRead { ids, load }, io);
    }

    /// Reads a topic that an administrator has added partitions to (`processPartitionModifications`).
    pub(super) fn read_grown_topic(&mut self, topic: TopicId, io: &mut Io<'_>) {
        self.ask([ZkRequest::GetData(Path::Topic(topic), false)].into(), Continuation::TopicGrown(topic), io);
    }

    pub(super) fn on_grown_topic_read(&mut self, topic: TopicId, answers: &Answers, out: &mut Out) {
        let Some(Ok(ZkReply::Data(Data::Topic(read), _))) = answers.first() else { return };
        // An unknown topic is read later with the other new topics. A topic being deleted is left unchanged.
        if !self.context.topics.contains_key(&topic) || self.context.deleting.contains_key(&topic) {
            return;
        }
        let mut added = Vec::new();
        for (partition, &assignment) in (0..).zip(&read.partitions) {
            let id = TopicPartition { topic, partition };
            self.context.partitions.entry(id).or_insert_with(|| {
                added.push(id);
                ControlledPartition::new(assignment)
            });
        }
        if !added.is_empty() {
            out.note(Note::PartitionsAdded { topic, partitions: read.partitions.len() as u32 });
            self.on_new_partitions(added);
        }
    }

    pub(super) fn on_topics_read(&mut self, ids: &[TopicId], load: bool, answers: &Answers, out: &mut Out) {
        let mut created = Vec::new();
        for (&topic, answer) in ids.iter().zip(answers) {
            let Ok(ZkReply::Data(Data::Topic(assignment), _)) = answer else { continue };
            self.add_topic(topic, assignment, &mut created);
            if !load {
                let factor = assignment.partitions.first().map_or(0, |first| first.replicas.len());
                let partitions = assignment.partitions.len() as u32;
                out.note(Note::TopicCreated { topic, partitions, replication_factor: factor });
            }
        }
        if !load {
            self.on_new_partitions(created);
        }
    }

    fn add_topic(&mut self, topic: TopicId, read: &TopicAssignment, added: &mut Vec<TopicPartition>) {
        self.context.topics.insert(topic, read.name);
        for (partition, &assignment) in (0..).zip(&read.partitions) {
            let id = TopicPartition { topic, partition };
            self.context.partitions.insert(id, ControlledPartition::new(assignment));
            if assignment.is_being_reassigned() {
                self.context.reassigning.insert(id);
            }
            added.push(id);
        }
    }

    /// `onNewPartitionCreation`.
    fn on_new_partitions(&mut self, partitions: Vec<TopicPartition>) {
        let mut replicas: ShortMap<NodeId, Vec<TopicPartition>> = ShortMap::new();
        for &id in &partitions {
            let assigned = self.context.partitions.get(&id).map(|known| known.assignment.replicas);
            for replica in assigned.unwrap_or_default().iter() {
                replicas.entry(replica).or_default().push(id);
            }
        }
        let replicas: Vec<(NodeId, Vec<TopicPartition>)> = replicas.into_iter().collect();
        let strategy = Strategy::OfflinePartition { allow_unclean: false };
        self.thread.push([
            Step::Partitions(partitions.clone(), PartitionTarget::New),
            Step::Replicas(replicas.clone(), ReplicaTarget::New),
            Step::Partitions(partitions, PartitionTarget::Online(strategy)),
            Step::Replicas(replicas, ReplicaTarget::Online),
        ]);
    }

    /// Lists ISR change notifications. A new controller just deletes them, since it reads all state anyway.
    pub(super) fn list_isr_changes(&mut self, handle: bool, io: &mut Io<'_>) {
        let request = ZkRequest::GetChildren(Path::IsrChanges, true);
        self.ask([request].into(), Continuation::IsrChangesListed { handle }, io);
    }

    pub(super) fn on_isr_changes_listed(&mut self, handle: bool, answers: &Answers, io: &mut Io<'_>) {
        let Some(Ok(ZkReply::Children(paths, _))) = answers.first() else { return };
        if handle {
            let requests = paths.iter().map(|&path| ZkRequest::GetData(path, false)).collect();
            self.ask(requests, Continuation::IsrChangesRead(paths.clone()), io);
        } else {
            self.delete(paths, io);
        }
    }

    /// Reads the leaders' new ISRs, updates client metadata and deletes the notifications.
    pub(super) fn on_isr_changes_read(&mut self, paths: &[Path], answers: &Answers, out: &mut Out) {
        self.thread.reason = ChangeReason::Reassignment;
        let mut changed: BTreeSet<TopicPartition> = BTreeSet::new();
        for answer in answers {
            if let Ok(ZkReply::Data(Data::Partitions(partitions), _)) = answer {
                changed.extend(partitions.iter().filter(|id| self.context.partitions.contains_key(id)));
            }
        }
        let changed: Vec<TopicPartition> = changed.into_iter().collect();
        let mut steps = Vec::new();
        if !changed.is_empty() {
            out.note(Note::IsrChangesNotified { partitions: changed.len() as u32 });
            let moving = changed.iter().filter(|id| self.context.reassigning.contains(id));
            let complete: Vec<Step> = moving.map(|&id| Step::MaybeCompleteReassignment(id)).collect();
            let brokers = self.context.live_or_shutting_down();
            steps.extend([Step::RefreshIsrs(changed.clone()), Step::UpdateMetadata(brokers, changed)]);
            steps.extend(complete);
        }
        steps.push(Step::DeleteIsrChanges(paths.to_vec()));
        self.thread.push(steps);
    }

    pub(super) fn delete(&mut self, paths: &[Path], io: &mut Io<'_>) {
        let requests = paths.iter().map(|&path| self.guarded(Op::Delete(path, None))).collect();
        self.ask(requests, Continuation::Deleted, io);
    }

    pub(super) fn on_deleted(&mut self, answers: &Answers, out: &mut Out) {
        if answers.iter().any(|answer| write_status(answer) == WriteStatus::Moved) {
            self.controller_moved(out);
        }
    }

    /// Moves leadership back to brokers that lead too few of their preferred partitions, and schedules the next check
    /// (`checkAndTriggerAutoLeaderRebalance`). Before 3.4, this is skipped while any reassignment is in progress.
    pub(super) fn balance_leaders(&mut self) {
        self.thread.reason = ChangeReason::PreferredElection;
        let mut of_brokers: ShortMap<NodeId, (u64, Vec<TopicPartition>)> = ShortMap::new();
        for (&id, partition) in &self.context.partitions {
            let Some(preferred) = partition.assignment.replicas.first() else { continue };
            let (count, elsewhere) = of_brokers.entry(preferred).or_default();
            *count += 1;
            if partition.leadership.is_some() && partition.leader() != Some(preferred) {
                elsewhere.push(id);
            }
        }
        let percentage = u64::from(self.settings.leader_imbalance_per_broker_percentage);
        let mut steps = Vec::new();
        for (preferred, (count, mut elsewhere)) in of_brokers {
            if (elsewhere.len() as u64) * 100 <= count * percentage {
                continue;
            }
            let in_sync = |id: &TopicPartition| {
                self.context.partitions.get(id).is_some_and(|known| known.isr().contains(preferred))
            };
            let may_move =
                self.context.reassigning.is_empty() || self.settings.features.rebalance_during_reassignment;
            elsewhere.retain(|id| may_move && self.context.is_live(preferred) && in_sync(id));
            steps.push(Step::Partitions(elsewhere, PartitionTarget::Online(Strategy::PreferredReplica)));
        }
        steps.push(Step::ScheduleBalance);
        self.thread.push(steps);
    }

    /// Whether this partition has a live leader, according to the cache.
    pub(super) fn has_live_leader(&self, id: TopicPartition) -> bool {
        self.context.partitions.get(&id).is_some_and(|partition| {
            partition.status != PartitionStatus::NonExistent
                && partition.leader().is_some_and(|leader| self.context.is_live(leader))
        })
    }
}
