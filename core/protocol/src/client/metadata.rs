//! A client's cached view of the cluster (brokers, topics and leaders), and when to refresh it.
//!
//! This module only decides when an update is due; [`super::network::NetworkClient`] sends the request. Invariant: a
//! partition's leader epoch never decreases, unless a broker responds without an epoch.
//! Sources: `Metadata`, KIP-320 (epochs), KIP-580 (backoff), KIP-951 (leader hints).
//!
//! Left out: per-topic requests; every request is for all topics.

use super::backoff::backoff;
use crate::config::Settings;
use crate::id::{LeaderEpoch, NodeId, NodeList, NodeVec, Text, TopicId, TopicPartition};
use crate::node::Out;
use crate::note::Note;
use crate::partition_map::PartitionMap;
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{LeaderHint, MetadataResponse, PartitionMetadata};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// A partition's leader and leader epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct LeaderAndEpoch {
    /// The leader, if there is one.
    pub leader: Option<NodeId>,
    /// The leader epoch; `None` if the responding broker does not know it.
    pub epoch: Option<LeaderEpoch>,
}

/// A client's view of the cluster.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Metadata {
    /// The brokers in the latest response, or the bootstrap servers before the first response.
    pub brokers: NodeVec,
    /// Topic names by id.
    pub topics: Arc<ShortMap<TopicId, Text>>,
    /// The leader of each partition.
    pub partitions: Arc<PartitionMap<LeaderAndEpoch>>,
    /// The topics that this client uses. It keeps refreshing while any of them is missing or leaderless.
    pub wanted: Vec<Text>,
    /// Incremented whenever a leader or leader epoch changes (`updateVersion`).
    pub version: u32,
    need_update: bool,
    last_success: Option<Time>,
    /// The number of failed requests since the last response.
    attempts: u32,
    /// The number of consecutive responses with no changes.
    equivalent: u32,
    /// The end of the backoff after failed requests.
    allowed_at: Time,
    /// The end of the backoff after responses with no changes.
    allowed_at_equivalent: Time,
}

impl Metadata {
    /// Creates metadata that contains only the bootstrap servers.
    pub fn new(bootstrap: NodeList, wanted: Vec<Text>) -> Metadata {
        Metadata {
            brokers: bootstrap.into(),
            topics: Arc::default(),
            partitions: Arc::default(),
            wanted,
            version: 0,
            need_update: true,
            last_success: None,
            attempts: 0,
            equivalent: 0,
            allowed_at: Time::ZERO,
            allowed_at_equivalent: Time::ZERO,
        }
    }

    /// The leader of `partition`, if known.
    pub fn leader(&self, partition: TopicPartition) -> Option<NodeId> {
        self.partitions.get(&partition).and_then(|known| known.leader)
    }

    /// The latest leader epoch of `partition`.
    pub fn leader_epoch(&self, partition: TopicPartition) -> Option<LeaderEpoch> {
        self.partitions.get(&partition).and_then(|known| known.epoch)
    }

    /// The number of partitions in `topic`; 0 if unknown.
    pub fn partition_count(&self, topic: TopicId) -> u16 {
        self.partitions.of_topic(topic).len() as u16
    }

    /// The partitions of `topic`, including leaderless ones.
    pub(crate) fn partitions_of(
        &self,
        topic: TopicId,
    ) -> impl Iterator<Item = (TopicPartition, LeaderAndEpoch)> + '_ {
        self.partitions.of_topic(topic).iter().copied()
    }

    /// Looks up a topic by name.
    pub fn topic_named(&self, name: Text) -> Option<TopicId> {
        self.topics.iter().find(|&(_, &known)| known == name).map(|(&id, _)| id)
    }

    /// Requests an update as soon as the backoff allows (`requestUpdate(false)`).
    pub fn request_update(&mut self) {
        self.need_update = true;
    }

    /// Requests an immediate update because a new topic is needed (`requestUpdateForNewTopics`).
    pub fn request_update_now(&mut self) {
        self.need_update = true;
        self.equivalent = 0;
        self.allowed_at = Time::ZERO;
        self.allowed_at_equivalent = Time::ZERO;
    }

    /// Discards all brokers and leaders, keeps the latest epochs, and requests an update from the bootstrap servers
    /// (`rebootstrap`).
    pub(crate) fn begin_anew(&mut self, bootstrap: NodeList) {
        self.brokers = bootstrap.into();
        Arc::make_mut(&mut self.partitions).values_mut().for_each(|known| known.leader = None);
        self.version = self.version.wrapping_add(1);
        self.need_update = true;
    }

    /// When the next update is due (`timeToNextUpdate`).
    pub fn next_update(&self, settings: &Settings) -> Time {
        let expires = match self.last_success {
            Some(time) if !self.need_update => time + settings.metadata_max_age,
            _ => Time::ZERO,
        };
        expires.max(self.allowed_at).max(self.allowed_at_equivalent)
    }

    /// Records a failed request, or a response that lists no brokers (`failedUpdate`).
    pub fn failed_update(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        self.equivalent = 0;
        self.allowed_at_equivalent = Time::ZERO;
        self.allowed_at =
            now + backoff(settings.retry_backoff, settings.retry_backoff_max, self.attempts, out);
        self.attempts = self.attempts.saturating_add(1);
    }

    /// Applies a metadata response (`update`).
    pub fn update(&mut self, response: &MetadataResponse, settings: &Settings, now: Time, out: &mut Out) {
        if response.brokers.is_empty() {
            return self.failed_update(settings, now, out);
        }
        // A periodic refresh resets the backoff.
        let aged = self.last_success.is_some_and(|time| now.since(time) >= settings.metadata_max_age);
        self.equivalent = if aged { 1 } else { self.equivalent.saturating_add(1) };
        self.need_update = false;
        self.last_success = Some(now);
        self.attempts = 0;
        self.brokers = response.brokers.clone();
        if self.merge(response, out) {
            self.equivalent = 0;
        }
        self.need_update |= self.is_incomplete(response);
        let initial = settings.retry_backoff;
        let max = settings.retry_backoff_max;
        self.allowed_at = now + backoff(initial, max, 0, out);
        self.allowed_at_equivalent = match self.equivalent.checked_sub(1) {
            Some(count) => now + backoff(initial, max, count, out),
            None => Time::ZERO,
        };
    }

    /// Merges the entries that are at least as recent as the cached ones, and returns whether anything changed. An
    /// entry without an epoch is always accepted and clears the cached epoch (`updateLatestMetadata`).
    pub(crate) fn merge(&mut self, response: &MetadataResponse, out: &mut Out) -> bool {
        if response.topics.iter().any(|(id, name)| self.topics.get(id) != Some(name)) {
            Arc::make_mut(&mut self.topics).extend(response.topics.iter().copied());
        }
        let mut anything_new = self.knows_deleted() && self.forget_deleted();
        for &PartitionMetadata { partition, leader, leader_epoch } in &response.partitions {
            let known = self.partitions.get(&partition).copied();
            let known = known.and_then(|known| known.epoch);
            if leader_epoch.is_some() && known > leader_epoch {
                continue;
            }
            anything_new |= leader_epoch.is_none() || known < leader_epoch;
            self.learn(partition, LeaderAndEpoch { leader, epoch: leader_epoch }, out);
        }
        anything_new
    }

    /// Whether any topic is known to be deleted, which is marked by an empty name.
    pub(crate) fn knows_deleted(&self) -> bool {
        self.topics.values().any(Text::is_empty)
    }

    /// Removes the partitions of deleted topics, and returns whether there were any.
    fn forget_deleted(&mut self) -> bool {
        let topics = &self.topics;
        let exists = |at: &TopicPartition| topics.get(&at.topic).is_none_or(|name| !name.is_empty());
        let any = !self.partitions.keys().all(exists);
        if any {
            Arc::make_mut(&mut self.partitions).retain(|at, _| exists(at));
            self.version = self.version.wrapping_add(1);
        }
        any
    }

    /// Applies the leader hint from an error response if its epoch is newer, and returns whether it did
    /// (`updatePartitionLeadership`, KIP-951).
    pub fn maybe_use_hint(&mut self, partition: TopicPartition, hint: LeaderHint, out: &mut Out) -> bool {
        let epoch = Some(hint.leader_epoch);
        let newer = self.partitions.get(&partition).is_some_and(|known| known.epoch < epoch);
        if newer {
            let news = LeaderAndEpoch { leader: Some(hint.leader), epoch };
            self.learn(partition, news, out);
        }
        newer
    }

    /// Forgets a leader whose epoch is older than `epoch`, and requests an update (`updateLastSeenEpochIfNewer`).
    pub(super) fn require_epoch(&mut self, partition: TopicPartition, epoch: LeaderEpoch, out: &mut Out) {
        if self.leader_epoch(partition).is_some_and(|known| known < epoch) {
            self.learn(partition, LeaderAndEpoch { leader: None, epoch: Some(epoch) }, out);
            self.request_update();
        }
    }

    fn learn(&mut self, partition: TopicPartition, news: LeaderAndEpoch, out: &mut Out) {
        let old = self.partitions.get(&partition).copied();
        if old != Some(news) {
            Arc::make_mut(&mut self.partitions).insert(partition, news);
            self.version = self.version.wrapping_add(1);
        }
        if old.is_some_and(|old| old.leader != news.leader) {
            let LeaderAndEpoch { leader, epoch: leader_epoch } = news;
            out.note(Note::MetadataUpdated { partition, leader, leader_epoch });
        }
    }

    /// Whether a topic in use is missing or has a leaderless partition (`LEADER_NOT_AVAILABLE`).
    fn is_incomplete(&self, response: &MetadataResponse) -> bool {
        let is_led = |topic| {
            let mut partitions = self.partitions_of(topic).peekable();
            partitions.peek().is_some() && partitions.all(|(_, known)| known.leader.is_some())
        };
        let complete =
            |wanted: &Text| response.topics.iter().any(|&(id, name)| name == *wanted && is_led(id));
        !self.wanted.iter().all(complete)
    }
}
