//! Expiration of a group's committed offsets.
//!
//! Offsets of an empty group age from the moment the last member left. Offsets of topics that no member subscribes to,
//! and of clients that use manual assignment, age from their last commit (KIP-211).
//! Source: `OffsetMetadataManager.cleanupExpiredOffsets`, `ClassicGroup.offsetExpirationCondition`,
//! `ConsumerGroup.offsetExpirationCondition`.
//!
//! Left out: timestamps in the log; a new coordinator treats every offset as committed at load time.

use super::classic::{ClassicGroup, State};
use super::consumer::ConsumerGroup;
use super::offsets::Offsets;
use crate::config::Settings;
use crate::id::{TopicId, TopicPartition};
use crate::short::ShortMap;
use crate::time::Time;
use alloc::vec::Vec;
use serde::Serialize;

/// The timestamps from which a group's offsets age.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct OffsetTimestamps {
    committed: ShortMap<TopicPartition, Time>,
    /// When a classic group became empty.
    empty_since: Option<Time>,
}

/// The kind of consumers that use a group's offsets.
#[derive(Clone, Copy, Debug)]
pub enum Readers<'a> {
    /// Clients that use manual assignment.
    Nobody,
    /// Members of the classic protocol.
    Classic(&'a ClassicGroup),
    /// Members of the KIP-848 protocol.
    Consumer(&'a ConsumerGroup),
}

impl OffsetTimestamps {
    /// Treats all of `offsets` as committed at `now`, when the coordinator loaded them.
    pub(crate) fn begin(now: Time, offsets: &Offsets) -> OffsetTimestamps {
        OffsetTimestamps { committed: offsets.keys().map(|&at| (at, now)).collect(), empty_since: None }
    }

    /// Records a commit for this partition.
    pub fn commit(&mut self, now: Time, at: TopicPartition) {
        self.committed.insert(at, now);
    }

    /// Removes a deleted partition.
    pub(crate) fn forget(&mut self, at: TopicPartition) {
        self.committed.remove(&at);
    }

    /// Updates the timestamps after the group may have lost its last member or gained its first.
    pub fn follow(&mut self, now: Time, readers: Readers<'_>) {
        let is_empty = matches!(readers, Readers::Classic(group) if group.state == State::Empty);
        self.empty_since = is_empty.then(|| self.empty_since.unwrap_or(now));
    }

    /// The time of the next expiration check, if any offset can expire.
    pub fn next_look(&self, readers: Readers<'_>, settings: &Settings) -> Option<Time> {
        let oldest = self.committed.keys().filter_map(|&at| self.since(at, readers)).min()?;
        let interval = settings.offsets_retention_check_interval.0.max(1);
        Some(Time((oldest + settings.offsets_retention).0.div_ceil(interval) * interval))
    }

    /// Removes and returns the expired entries.
    pub fn take_expired(
        &mut self,
        now: Time,
        readers: Readers<'_>,
        settings: &Settings,
    ) -> Vec<TopicPartition> {
        let old = |at: &TopicPartition| {
            self.since(*at, readers).is_some_and(|since| now.since(since) >= settings.offsets_retention)
        };
        let expired: Vec<TopicPartition> = self.committed.keys().copied().filter(old).collect();
        for at in &expired {
            self.committed.remove(at);
        }
        expired
    }

    fn since(&self, at: TopicPartition, readers: Readers<'_>) -> Option<Time> {
        let committed = self.committed.get(&at).copied();
        match readers {
            Readers::Nobody => committed,
            Readers::Classic(group) => match group.state {
                State::Empty => self.empty_since,
                State::Stable if !subscribes(group, at.topic) => committed,
                State::Stable | State::PreparingRebalance(_) | State::CompletingRebalance => None,
            },
            Readers::Consumer(group) if group.topics.contains_key(&at.topic) => None,
            Readers::Consumer(_) => committed,
        }
    }
}

fn subscribes(group: &ClassicGroup, topic: TopicId) -> bool {
    let protocol = group.protocol.unwrap_or_default();
    let mut told = group.members.values().filter_map(|member| member.subscription(protocol));
    told.any(|subscription| subscription.topics.contains(&topic))
}
