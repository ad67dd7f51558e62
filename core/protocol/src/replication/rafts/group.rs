//! Feeds inputs to a broker's Raft groups and applies their outputs.

use super::super::leader::LeaderState;
use super::super::manager::ReplicaManager;
use super::super::partition::{FetchState, Following, Partition, Role};
use super::Due;
use super::storage::ReplicaStorage;
use crate::decision::report;
use crate::id::{Correlation, LeaderEpoch, NodeId, NodeList, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::raft::{RaftEvent, RaftGroup, RaftOut};
use crate::record::Record;
use crate::time::Time;
use crate::wire::{Message, PartitionMetadata, PartitionRaftBody, PartitionRaftMessage};
use alloc::boxed::Box;
use alloc::vec::Vec;

impl ReplicaManager {
    /// Applies replayed metadata: starts a group for each new assignment to this broker, and stops it when the
    /// assignment is removed.
    pub(in super::super) fn apply_groups(
        &mut self,
        now: Time,
        image: &Image,
        changed: &[TopicPartition],
        out: &mut Out,
    ) {
        for &id in changed {
            match image.partitions.get(&id).filter(|p| p.replicas.contains(self.me)) {
                Some(registration) => self.begin_group(now, image, id, registration.replicas, out),
                None => self.end_group(image, id, out),
            }
        }
        self.arm_rafts(now, out);
    }

    fn begin_group(
        &mut self,
        now: Time,
        image: &Image,
        id: TopicPartition,
        members: NodeList,
        out: &mut Out,
    ) {
        let Some(rafts) = self.rafts.as_mut().filter(|rafts| !rafts.groups.contains_key(&id)) else { return };
        let group = RaftGroup::new(self.me, members, rafts.options);
        rafts.groups.insert(id, group);
        let replica = self.disk.replicas.get_or_insert_with(id, Default::default);
        let role = Role::Follower(Following { leader: None, fetch: FetchState::Idle, asked: None });
        let partition = Partition {
            leader_epoch: replica.vote.epoch,
            partition_epoch: Default::default(),
            controller_epoch: 0,
            hw: replica.log.start(),
            role,
        };
        self.partitions.insert(id, partition);
        self.with_group(now, image, id, None, out, |group, disk, out| group.boot(disk, disk.now, out));
    }

    fn end_group(&mut self, image: &Image, id: TopicPartition, out: &mut Out) {
        if let Some(rafts) = &mut self.rafts
            && let Some(group) = rafts.groups.remove(&id)
        {
            rafts.due.remove(&(group.deadline(), Due::Group(id)));
        }
        self.partitions.remove(&id);
        if self.disk.replicas.remove(&id).is_some() {
            self.complete_delayed_requests(image, id, out);
        }
    }

    /// Passes an input to a group and applies its output. `echo` is the correlation id of the message being answered. A
    /// replica whose disk has failed sends nothing until its broker restarts, because state must be persisted before it
    /// is sent (the paper, figure 2). A new leader may discover the failure with its first entry.
    pub(super) fn with_group<T: Default>(
        &mut self,
        now: Time,
        image: &Image,
        id: TopicPartition,
        echo: Option<Correlation>,
        out: &mut Out,
        input: impl FnOnce(&mut RaftGroup, &mut ReplicaStorage<'_>, &mut RaftOut<Record>) -> T,
    ) -> T {
        let Some(rafts) = &mut self.rafts else { return T::default() };
        let (Some(group), Some(replica)) = (rafts.groups.get_mut(&id), self.disk.replicas.get_mut(&id))
        else {
            return T::default();
        };
        self.partitions.touch(id);
        let blocks_after_failure = self.settings.features.io_error_fences_log;
        if replica.is_closed(blocks_after_failure) {
            return T::default();
        }
        let as_it_was = replica.is_about_to_fail().then(|| group.clone());
        let before = group.deadline();
        report!(enter_group(Some(id)));
        let mut raft = RaftOut::new(out.dice);
        let given = input(group, &mut ReplicaStorage { replica, now, blocks_after_failure }, &mut raft);
        out.dice = raft.dice;
        if let Some(as_it_was) = as_it_was
            && !replica.is_about_to_fail()
        {
            *group = as_it_was;
            report!(roll_back_group());
            rafts.due.remove(&(before, Due::Group(id)));
            self.report_append_failure(id, out);
            return T::default();
        }
        let after = group.deadline();
        rafts.moved(Due::Group(id), before, after);
        for (to, message) in raft.send {
            let correlation = match echo {
                Some(correlation) if !message.is_request() => correlation,
                _ => self.take_correlation(),
            };
            let body = PartitionRaftBody::Raft(message);
            let message = Message::PartitionRaft(Box::new(PartitionRaftMessage { partition: id, body }));
            out.send(to, correlation, message);
        }
        let changes = raft.happened.iter().filter(|event| self.on_raft_event(now, id, event, out)).count();
        if changes > 0 {
            self.complete_delayed_requests(image, id, out);
        }
        given
    }

    /// Reports a group's tally or commit as of now.
    pub(in super::super) fn review_group(
        &mut self,
        now: Time,
        image: &Image,
        id: TopicPartition,
        out: &mut Out,
    ) {
        self.with_group(now, image, id, None, out, |group, disk, _| group.review(disk));
    }

    /// Reports a group's event and keeps the corresponding partition in sync. Returns whether waiting requests may now
    /// complete.
    fn on_raft_event(&mut self, now: Time, id: TopicPartition, event: &RaftEvent, out: &mut Out) -> bool {
        match *event {
            RaftEvent::ElectionStarted { epoch, pre_vote } => {
                self.follow(id, if pre_vote { None } else { Some(epoch) }, None);
                out.note(Note::RaftElectionStarted { partition: id, epoch, pre_vote });
                false
            }
            RaftEvent::Voted { epoch, candidate } => {
                out.note(Note::RaftVoteGranted { partition: id, epoch, candidate });
                false
            }
            RaftEvent::VoteRefused { epoch, candidate, why } => {
                out.note(Note::RaftVoteRefused { partition: id, epoch, candidate, reason: why });
                false
            }
            RaftEvent::BecameLeader { epoch, votes, epoch_start } => {
                out.note(Note::RaftLeaderElected { partition: id, epoch, votes });
                self.lead(now, id, epoch, epoch_start, out);
                true
            }
            RaftEvent::BecameFollower { epoch, leader } => {
                let led = self.follow(id, Some(epoch), leader);
                if led || leader.is_some() {
                    let leo = self.disk.replicas.get(&id).map_or(Offset(0), |replica| replica.leo());
                    out.note(Note::BecameFollower { partition: id, epoch, leader, leo });
                }
                led
            }
            RaftEvent::Resigned { epoch } => {
                out.note(Note::RaftLeaderResigned { partition: id, epoch });
                false
            }
            RaftEvent::Replicated { from, to, leader } => {
                let count = to.saturating_sub(from) as u32;
                out.note(Note::RecordsReplicated { partition: id, base: from, count, leader });
                false
            }
            RaftEvent::Truncated { from, to, .. } => {
                let Some(partition) = self.partitions.get_mut(&id) else { return false };
                let leader_epoch = partition.leader_epoch;
                let hw = partition.hw;
                partition.hw = hw.min(to);
                out.note(Note::LogTruncated { partition: id, from, to, leader_epoch, hw });
                false
            }
            RaftEvent::Committed { from, to } => self.commit(id, from, to, out),
        }
    }

    fn lead(
        &mut self,
        now: Time,
        id: TopicPartition,
        epoch: LeaderEpoch,
        epoch_start: Offset,
        out: &mut Out,
    ) {
        let members = self.rafts.as_ref().and_then(|rafts| rafts.groups.get(&id)).map(RaftGroup::members);
        let Some(partition) = self.partitions.get_mut(&id) else { return };
        let mut leader = LeaderState::new(epoch_start);
        leader.assign(&members.unwrap_or_default(), self.me);
        leader.begin_epoch(epoch, epoch_start, true, now);
        partition.role = Role::Leader(leader);
        partition.leader_epoch = epoch;
        out.note(Note::BecameLeader { partition: id, epoch, epoch_start, hw: partition.hw });
    }

    /// Follows `leader`, if any. Returns whether this replica was the leader.
    fn follow(&mut self, id: TopicPartition, epoch: Option<LeaderEpoch>, leader: Option<NodeId>) -> bool {
        let Some(partition) = self.partitions.get_mut(&id) else { return false };
        let led = partition.is_leader();
        partition.leader_epoch = epoch.unwrap_or(partition.leader_epoch);
        partition.role = Role::Follower(Following { leader, fetch: FetchState::Idle, asked: None });
        led
    }

    fn commit(&mut self, id: TopicPartition, from: Offset, to: Offset, out: &mut Out) -> bool {
        let Some(partition) = self.partitions.get_mut(&id) else { return false };
        partition.hw = to;
        let group = self.rafts.as_ref().and_then(|rafts| rafts.groups.get(&id));
        if let Some(leader) = group.and_then(RaftGroup::as_leader) {
            let have = leader.progress.iter().filter(|follower| follower.matched >= to);
            let holders = have.map(|follower| follower.id).collect::<NodeList>().with(self.me).sorted();
            out.note(Note::RaftCommitted { partition: id, from, to, holders });
        }
        true
    }

    /// Appends produced records as the leader of a group. Returns the first offset and the log end after it.
    pub(in super::super) fn append_to_group(
        &mut self,
        now: Time,
        image: &Image,
        id: TopicPartition,
        records: Vec<Record>,
        out: &mut Out,
    ) -> Option<(Offset, Offset)> {
        let count = Record::count_of(&records);
        let replica = self.disk.replicas.get(&id)?;
        let base = replica.leo();
        let epoch = replica.vote.epoch;
        out.note(Note::RecordsAppended { partition: id, base, count, epoch });
        let base = self.with_group(now, image, id, None, out, |group, disk, out| {
            group.append(disk, now, records, out)
        })?;
        self.arm_rafts(now, out);
        Some((base, base.plus(u64::from(count))))
    }

    /// Handles a message from another replica.
    pub(in super::super) fn on_raft_message(
        &mut self,
        now: Time,
        image: &Image,
        (from, correlation): (NodeId, Correlation),
        message: PartitionRaftMessage,
        out: &mut Out,
    ) {
        let id = message.partition;
        match message.body {
            PartitionRaftBody::Raft(message) => {
                let appends = match &message {
                    crate::wire::RaftMessage::Append(request) => !request.entries.is_empty(),
                    _ => false,
                };
                if appends && self.append_fails(id, || 0, out) {
                    return;
                }
                self.with_group(now, image, id, Some(correlation), out, |group, disk, out| {
                    group.on_message(disk, now, from, message, out);
                });
                self.settle_reads(now, image, id, out);
            }
            PartitionRaftBody::AskRecord(offset) => {
                let entry = self.disk.replicas.get(&id).and_then(|replica| replica.log.record(offset));
                let body = PartitionRaftBody::RecordAnswer(offset, entry);
                let answer = PartitionRaftMessage { partition: id, body };
                out.respond(from, correlation, Message::PartitionRaft(Box::new(answer)));
            }
            PartitionRaftBody::RecordAnswer(offset, entry) => {
                self.on_record_answer(now, image, (from, correlation), (id, offset), entry, out);
            }
        }
        self.arm_rafts(now, out);
    }

    /// Handles all deadlines that are due. A timer that fires early because of a fast clock is trusted.
    pub(in super::super) fn on_rafts_due(&mut self, now: Time, image: &Image, out: &mut Out) {
        let Some(rafts) = &mut self.rafts else { return };
        for (time, due) in rafts.take_due(now) {
            match due {
                Due::Group(id) => {
                    self.with_group(now, image, id, None, out, |group, disk, out| {
                        group.on_deadline(disk, now, out);
                    });
                    self.keep_deadline(id, time);
                    self.settle_reads(now, image, id, out);
                }
                Due::Read(key) => self.expire_read(now, image, key, out),
            }
        }
        self.arm_rafts(now, out);
    }

    /// Whether this broker is in the partition's Raft group and does not lead it.
    pub(crate) fn has_election_timer(&self, id: TopicPartition) -> bool {
        self.rafts.as_ref().and_then(|rafts| rafts.group(id)).is_some_and(|group| !group.is_leader())
    }

    /// Ends one group's election timeout early. Firing the broker's timer cannot do that, because all groups share it.
    pub(crate) fn expire_election_timer(
        &mut self,
        now: Time,
        image: &Image,
        id: TopicPartition,
        out: &mut Out,
    ) {
        self.forget_answers(now);
        self.with_group(now, image, id, None, out, |group, disk, out| group.on_deadline(disk, now, out));
        self.settle_reads(now, image, id, out);
        self.arm_rafts(now, out);
    }

    /// Keeps a group with an unchanged deadline in the index, unless its disk has failed.
    fn keep_deadline(&mut self, id: TopicPartition, time: Time) {
        let blocks_after_failure = self.settings.features.io_error_fences_log;
        let closed =
            self.disk.replicas.get(&id).is_none_or(|replica| replica.is_closed(blocks_after_failure));
        if let Some(rafts) = &mut self.rafts
            && !closed
            && rafts.groups.get(&id).is_some_and(|group| group.deadline() == time)
        {
            rafts.due.insert((time, Due::Group(id)));
        }
    }

    pub(super) fn arm_rafts(&mut self, now: Time, out: &mut Out) {
        if let Some(rafts) = &mut self.rafts {
            rafts.arm(now, out);
        }
    }

    /// The partition metadata for clients. A replica reports the leader of its epoch. If it knows none, it reports the
    /// epoch of its last record, which had a leader, unlike the epochs of its failed elections. A broker without a
    /// replica reports a live replica, a different one each time, so that the client eventually reaches one that knows
    /// the leader.
    pub(in super::super) fn describe_group(
        &self,
        image: &Image,
        id: TopicPartition,
        out: &mut Out,
    ) -> PartitionMetadata {
        let group = self.rafts.as_ref().and_then(|rafts| rafts.groups.get(&id));
        match (group, self.disk.replicas.get(&id)) {
            (Some(group), Some(replica)) => {
                let leader = group.leader();
                let led = || replica.latest_epoch().unwrap_or_default();
                let leader_epoch = Some(leader.map_or_else(led, |_| replica.vote.epoch));
                PartitionMetadata { partition: id, leader, leader_epoch }
            }
            _ => {
                let replicas = image.partitions.get(&id).map(|registration| registration.replicas);
                let replicas = replicas.unwrap_or_default();
                let alive: NodeList = replicas.iter().filter(|&replica| image.is_active(replica)).collect();
                let guess = (!alive.is_empty()).then(|| alive.as_slice()[out.pick(alive.len()) as usize]);
                PartitionMetadata { partition: id, leader: guess, leader_epoch: None }
            }
        }
    }
}
