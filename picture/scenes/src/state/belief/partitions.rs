//! The partitions as one node knows them.

use super::{Witness, logs};
use kraftscope_core::beats::Subject;
use kraftscope_core::client::metadata::Metadata;
use kraftscope_core::id::{LeaderEpoch, NodeId, NodeKind, NodeList, PartitionEpoch, Text, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::raft::{RaftGroup, RaftRole};
use kraftscope_core::replication::{Partition, ReplicaLog};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::{
    FollowerView, LogView, PartitionView, RaftRoleView, RaftView, ReplicaRole, ReplicaView,
};

/// A client knows no replicas. In a cluster of up to this many brokers, the Partition scene shows them all instead.
const MAX_CLIENT_LANES: usize = 5;

impl Witness<'_> {
    pub(super) fn partitions(&self, subject: Subject) -> Vec<PartitionView> {
        if let Some(metadata) = self.metadata() {
            return metadata.partitions.keys().map(|id| self.client_row(metadata, *id, subject)).collect();
        }
        let Some(image) = self.image() else { return Vec::new() };
        match subject.partition() {
            Some(partition) => Vec::from_iter(self.server_row(image, partition)),
            None if subject == Subject::Quorum => Vec::new(),
            None => image.partitions.keys().filter_map(|id| self.server_row(image, *id)).collect(),
        }
    }

    fn client_row(&self, metadata: &Metadata, partition: TopicPartition, subject: Subject) -> PartitionView {
        let mut row =
            blank_row(partition, metadata.topics.get(&partition.topic).copied().unwrap_or_default());
        row.leader = metadata.leader(partition);
        row.leader_epoch = metadata.leader_epoch(partition).unwrap_or_default();
        row.replicas = row.leader.into_iter().collect();
        if subject == Subject::Partition(partition)
            && self.nodes(NodeKind::Broker).count() <= MAX_CLIENT_LANES
        {
            row.replicas = self.nodes(NodeKind::Broker).collect();
        }
        row.isr = row.replicas;
        self.add_copies(&mut row);
        if let Some(leader) = row.copies.iter_mut().find(|copy| copy.is_true_leader) {
            leader.log = self.client_log(partition);
        }
        row
    }

    fn server_row(&self, image: &Image, partition: TopicPartition) -> Option<PartitionView> {
        let registration = image.partitions.get(&partition)?;
        let mut row = blank_row(partition, image.topics.get(&partition.topic)?.name);
        row.replicas = registration.replicas;
        // A Raft group elects its leader without the controller, so only its members know the result.
        if self.genesis.mode.replication() == ReplicationPlane::Isr {
            row.leader = registration.leader;
            row.leader_epoch = registration.leader_epoch;
            row.isr = registration.isr;
            row.elr = registration.elr;
            row.min_isr = self.genesis.effective_min_isr(image, partition);
        }
        let replicas = self.broker().map(|broker| &broker.replicas);
        let state = replicas.and_then(|all| all.partition(partition));
        let group = replicas.and_then(|all| all.rafts()?.group(partition));
        match (self.slot.logs().replicas.get(&partition), group, state) {
            (Some(log), Some(group), _) => self.add_raft_group(&mut row, log, group),
            (Some(log), None, Some(state)) => self.add_replicas(&mut row, log, state),
            (log, ..) => {
                self.add_copies(&mut row);
                if let Some((own, log)) =
                    row.copies.iter_mut().find(|copy| copy.broker == self.slot.id).zip(log)
                {
                    own.log = self.replica_log(log, log.checkpointed_hw);
                }
            }
        }
        Some(row)
    }

    /// The replicas of a partition that this broker hosts. Its replica's state can be newer than its metadata.
    fn add_replicas(&self, row: &mut PartitionView, log: &ReplicaLog, state: &Partition) {
        let leader = state.as_leader();
        row.leader = state.as_follower().map_or(Some(self.slot.id), |following| following.leader);
        row.leader_epoch = state.leader_epoch;
        row.isr = leader.map_or(row.isr, |leader| leader.isr.committed());
        let followers =
            leader.into_iter().flat_map(|leader| &leader.followers).map(|follower| FollowerView {
                broker: follower.id,
                leo: follower.leo,
                last_caught_up: follower.last_caught_up.unwrap_or_default(),
                counts: state.maximal_isr().contains(follower.id),
            });
        self.add_logs(row, &self.replica_log(log, state.hw), &followers.collect::<Vec<_>>());
    }

    fn add_raft_group(&self, row: &mut PartitionView, log: &ReplicaLog, group: &RaftGroup) {
        row.leader = group.leader();
        row.leader_epoch = log.vote.epoch;
        let progress = group.as_leader().into_iter().flat_map(|leader| &leader.progress);
        let followers = progress.map(|follower| FollowerView {
            broker: follower.id,
            leo: follower.acked.map(|_| follower.matched),
            last_caught_up: follower.acked.unwrap_or_default(),
            counts: true,
        });
        self.add_logs(row, &self.replica_log(log, group.high_watermark()), &followers.collect::<Vec<_>>());
        for copy in &mut row.copies {
            let mut raft = RaftView {
                role: if copy.is_true_leader { RaftRoleView::Leader } else { RaftRoleView::Follower },
                epoch: log.vote.epoch,
                voted: None,
                votes: NodeList::EMPTY,
                deadline: Time::ZERO,
                wait_max: Span::ZERO,
                progress: Vec::new(),
                lease_until: None,
                waiting_reads: 0,
            };
            if copy.broker == self.slot.id {
                match group.role() {
                    RaftRole::Prospective(votes) => {
                        raft.role = RaftRoleView::Prospective;
                        raft.votes = *votes;
                    }
                    RaftRole::Candidate(votes) => {
                        raft.role = RaftRoleView::Candidate;
                        raft.votes = *votes;
                    }
                    RaftRole::Leader(_) | RaftRole::Follower => raft.votes = NodeList::EMPTY,
                }
                raft.voted = log.vote.voted;
                raft.deadline = group.deadline();
                raft.wait_max = group.wait_max();
            }
            copy.raft = Some(raft);
        }
    }

    /// Adds the replicas with this broker's own log, and with the part of it that each of the others is known to have.
    fn add_logs(&self, row: &mut PartitionView, own: &LogView, followers: &[FollowerView]) {
        self.add_copies(row);
        for copy in &mut row.copies {
            if copy.broker == self.slot.id {
                copy.log = own.clone();
                copy.followers = followers.to_vec();
            } else if copy.is_true_leader {
                copy.log = logs::prefix(own, logs::shared_with_leader(own, row.leader_epoch));
            } else {
                let known = followers.iter().find(|follower| follower.broker == copy.broker);
                copy.log = logs::prefix(own, known.and_then(|follower| follower.leo));
            }
            if copy.log.hw.is_some() {
                copy.leader = row.leader;
            }
        }
    }

    /// Adds the replicas, with unknown logs.
    fn add_copies(&self, row: &mut PartitionView) {
        let copy = |broker: NodeId| ReplicaView {
            broker,
            health: self.health_of(broker),
            role: if row.leader == Some(broker) { ReplicaRole::Leader } else { ReplicaRole::Follower },
            is_true_leader: row.leader == Some(broker),
            in_isr: row.isr.contains(broker),
            leader_epoch: row.leader_epoch,
            partition_epoch: row.partition_epoch,
            leader: None,
            log: LogView::default(),
            followers: Vec::new(),
            epoch_start: None,
            isr: row.isr,
            pending_isr: None,
            waiting_produces: 0,
            failed: false,
            raft: None,
        };
        row.copies = row.replicas.sorted().iter().map(copy).collect();
    }
}

fn blank_row(partition: TopicPartition, topic: Text) -> PartitionView {
    PartitionView {
        partition,
        topic,
        replicas: NodeList::EMPTY,
        isr: NodeList::EMPTY,
        elr: NodeList::EMPTY,
        adding: NodeList::EMPTY,
        removing: NodeList::EMPTY,
        recovering: false,
        leader: None,
        leader_epoch: LeaderEpoch::default(),
        partition_epoch: PartitionEpoch::default(),
        min_isr: 0,
        accepts_acks_all: true,
        unclean_election: false,
        copies: Vec::new(),
        remote: None,
    }
}
