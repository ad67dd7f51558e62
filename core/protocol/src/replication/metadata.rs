//! Applies replayed metadata to leaders and followers, and serves it to clients.
//!
//! The order is Kafka's: deletions, then leaders, then followers. A follower's fetcher restarts only on a new leader
//! epoch.
//! Source: `TopicDelta.localChanges`, `ReplicaManager.applyDelta`, `applyLocalLeadersDelta`,
//! `applyLocalFollowersDelta`, `KafkaApis.handleTopicMetadataRequest`.

use super::manager::{Ctx, ReplicaManager};
use super::partition::{FetchState, Partition, Role};
use crate::id::{NodeVec, Text, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::note::Note;
use crate::record::PartitionRegistration;
use crate::time::{Span, Time};
use crate::wire::{MetadataResponse, PartitionMetadata};
use alloc::vec::Vec;

impl ReplicaManager {
    /// Applies the `changed` partitions after committed metadata was replayed into `image`.
    ///
    /// Do not call this before the broker's current incarnation has replayed its own registration
    /// (`initialCatchUpFuture`). Historical registrations would make it lead in epochs whose records it may have lost,
    /// corrupting the epoch cache.
    pub fn apply(&mut self, now: Time, image: &Image, changed: &[TopicPartition], ctx: Ctx, out: &mut Out) {
        if self.rafts.is_some() {
            self.apply_groups(now, image, changed, out);
            return self.serve_held_back(now, image, out);
        }
        let mine = |id: TopicPartition, me| image.partitions.get(&id).filter(|p| p.replicas.contains(me));
        for &id in changed {
            if mine(id, self.me).is_none() {
                self.delete(image, id, out);
            }
        }
        for &id in changed {
            if let Some(registration) = mine(id, self.me).filter(|p| p.leader == Some(self.me)) {
                self.make_leader(now, image, id, registration, out);
            }
        }
        for &id in changed {
            if let Some(registration) = mine(id, self.me).filter(|p| p.leader != Some(self.me)) {
                self.make_follower(image, id, registration, out);
            }
        }
        self.complete_deletes(image, out);
        self.settle_fetchers(now, ctx, out);
        self.serve_held_back(now, image, out);
    }

    /// Stops fetching a partition that this broker has been elected to lead, but may not lead yet
    /// (`ReplicaManager.applyLocalLeadersDelta`).
    pub(crate) fn stop_following(&mut self, now: Time, id: TopicPartition, ctx: Ctx, out: &mut Out) {
        if self.partitions.get(&id).is_some_and(|partition| !partition.is_leader()) {
            self.leave_fetcher(id);
            self.settle_fetchers(now, ctx, out);
        }
    }

    /// Finds the logs of topics that were deleted while this broker was down, so they can be removed
    /// (`LogManager.loadLog` renames their directories).
    pub(crate) fn find_strays(&self, image: &Image, out: &mut Out) -> Vec<TopicPartition> {
        let logs = self.disk.replicas.iter().filter(|(id, _)| image.is_deleted(id.topic));
        let found = logs.map(|(&partition, replica)| {
            let records = replica.leo().saturating_sub(replica.log.start());
            out.note(Note::StrayLogFound { partition, records });
            partition
        });
        found.collect()
    }

    /// Removes the replica of `id` from this broker, including its log.
    pub(super) fn delete(&mut self, image: &Image, id: TopicPartition, out: &mut Out) {
        self.leave_fetcher(id);
        self.stop_uploading(image, id, out);
        self.partitions.remove(&id);
        if self.disk.replicas.remove(&id).is_some() {
            self.complete_delayed_requests(image, id, out);
        }
    }

    pub(super) fn make_leader(
        &mut self,
        now: Time,
        image: &Image,
        id: TopicPartition,
        registration: &PartitionRegistration,
        out: &mut Out,
    ) {
        let Some(new_epoch) = self.is_new_epoch(id, registration) else { return };
        if !self.disk.open_log(id) {
            return;
        }
        self.leave_fetcher(id);
        let features = &self.settings.features;
        let replica = self.disk.replicas.get_or_insert_with(id, Default::default);
        let partition =
            self.partitions.get_or_insert_with(id, || Partition::hosted(registration, replica, features));
        partition.maybe_abandon_bootstrap(replica);
        partition.make_leader(registration, new_epoch, features, self.me, replica, now);
        if new_epoch {
            out.note(Note::BecameLeader {
                partition: id,
                epoch: registration.leader_epoch,
                epoch_start: replica.leo(),
                hw: partition.hw,
            });
        }
        let is_tiered = replica.tiering.is_some();
        // The ISR may contain only this replica. Before KAFKA-13091, an ISR shrink alone did not trigger this check.
        let looks = new_epoch || self.settings.features.hw_after_isr_change;
        if looks && partition.maybe_increment_hw(id, replica.leo(), now, image, &self.settings, out) {
            self.complete_delayed_requests(image, id, out);
        }
        if new_epoch && is_tiered {
            self.schedule_remote_task(Span::ZERO, out);
        }
    }

    pub(super) fn make_follower(
        &mut self,
        image: &Image,
        id: TopicPartition,
        registration: &PartitionRegistration,
        out: &mut Out,
    ) {
        let Some(new_epoch) = self.is_new_epoch(id, registration) else { return };
        if !self.disk.open_log(id) {
            return;
        }
        self.stop_uploading(image, id, out);
        let stops =
            self.shutting_down && (registration.leader.is_none() || !registration.isr.contains(self.me));
        let restarts = new_epoch && self.must_restart_fetcher(id, registration);
        if restarts || stops {
            self.leave_fetcher(id);
        }
        let features = &self.settings.features;
        let replica = self.disk.replicas.get_or_insert_with(id, Default::default);
        let partition =
            self.partitions.get_or_insert_with(id, || Partition::hosted(registration, replica, features));
        partition.make_follower(registration);
        if !new_epoch {
            return;
        }
        if restarts {
            partition.maybe_abandon_bootstrap(replica);
        }
        let epoch = registration.leader_epoch;
        let leader = registration.leader;
        out.note(Note::BecameFollower { partition: id, epoch, leader, leo: replica.leo() });
        if let Some(leader) = leader.filter(|leader| restarts && !stops && image.brokers.contains_key(leader))
        {
            self.join_fetcher(id, leader, out);
        }
        self.complete_delayed_requests(image, id, out);
    }

    /// Whether `registration` starts a new leader epoch here; `None` if a newer one was already applied.
    fn is_new_epoch(&self, id: TopicPartition, registration: &PartitionRegistration) -> Option<bool> {
        let Some(known) = self.partitions.get(&id) else { return Some(true) };
        (registration.partition_epoch >= known.partition_epoch)
            .then_some(registration.leader_epoch > known.leader_epoch)
    }

    /// Whether a follower restarts fetching, and truncates, in this leader epoch. Current Kafka always does. Before
    /// KIP-320 it kept fetching if the leader was unchanged, and before KAFKA-7164 even if it had missed an epoch.
    fn must_restart_fetcher(&self, id: TopicPartition, registration: &PartitionRegistration) -> bool {
        let features = &self.settings.features;
        let Some(known) = self.partitions.get(&id) else { return true };
        let Some(following) = known.as_follower() else { return true };
        let fetches = !matches!(following.fetch, FetchState::Idle | FetchState::Failed);
        let knows_leader = following.leader == registration.leader && fetches;
        if !knows_leader || (features.fetch_checks_leader_epoch && features.truncation_on_missed_epoch) {
            return true;
        }
        let missed = registration.leader_epoch > known.leader_epoch.next();
        missed && features.truncation_on_missed_epoch
    }

    /// Takes a partition out of its fetcher, if it is in one.
    pub(super) fn leave_fetcher(&mut self, id: TopicPartition) {
        let Some(Role::Follower(following)) = self.partitions.get_mut(&id).map(|p| &mut p.role) else {
            return;
        };
        following.asked = None;
        following.fetch = FetchState::Idle;
        if let Some(fetcher) = following.leader.and_then(|leader| self.fetchers.get_mut(&leader)) {
            fetcher.remove(id);
        }
    }

    /// The Metadata response: the live brokers, and each partition's leader if it is alive.
    pub(super) fn describe(&self, image: &Image, out: &mut Out) -> MetadataResponse {
        let brokers = image.alive_brokers();
        let partitions = match self.rafts {
            Some(_) => image.partitions.keys().map(|&id| self.describe_group(image, id, out)).collect(),
            None => describe_partitions(image, &brokers),
        };
        let named = image.topics.iter().filter(|(_, topic)| !topic.name.is_empty());
        // A topic without a name is `UNKNOWN_TOPIC_ID`.
        let deleted = image.deleted_topics().map(|(&id, _)| (id, Text::EMPTY));
        let topics = named.map(|(&id, topic)| (id, topic.name)).chain(deleted).collect();
        MetadataResponse { brokers, topics, partitions }
    }
}

fn describe_partitions(image: &Image, brokers: &NodeVec) -> Vec<PartitionMetadata> {
    let describe =
        |(&partition, registration): (&TopicPartition, &PartitionRegistration)| PartitionMetadata {
            partition,
            leader: registration.leader.filter(|&leader| brokers.contains(leader)),
            leader_epoch: Some(registration.leader_epoch),
        };
    image.partitions.iter().map(describe).collect()
}
