//! The topics that brokers create for their coordinators, and the settings that they create them with.
//!
//! Source: `Topic.isInternal`, `GroupCoordinator.groupMetadataTopicConfigs`,
//! `TransactionStateManager.transactionTopicConfigs`.
//!
//! Left out: the `ConfigRecord`s of these settings, which follow from the topic's name here; `offsets.topic.segment.bytes`
//! and `transaction.state.log.segment.bytes`, so both topics use the brokers' `log.segment.bytes`.

use super::image::{Image, TopicImage};
use crate::config::{CleanupPolicy, Settings};
use crate::id::{TopicId, TopicPartition};
use crate::record::TopicConfig;

/// The topic that stores groups and their offsets.
pub const OFFSETS_TOPIC: &str = "__consumer_offsets";
/// The topic that stores transaction state.
pub const TRANSACTIONS_TOPIC: &str = "__transaction_state";

impl TopicImage {
    /// Whether coordinators write this topic.
    pub fn is_internal(&self) -> bool {
        self.name.as_bytes() == OFFSETS_TOPIC.as_bytes() || self.is_transaction_log()
    }

    /// Whether this is `__transaction_state`.
    pub fn is_transaction_log(&self) -> bool {
        self.name.as_bytes() == TRANSACTIONS_TOPIC.as_bytes()
    }
}

impl Image {
    /// The topic-level value of a setting: what was configured, or else what brokers create an internal topic with.
    pub fn topic_config(&self, topic: TopicId, key: TopicConfig, settings: &Settings) -> Option<u64> {
        let found = self.topics.get(&topic)?;
        found.config(key).or_else(|| match key {
            TopicConfig::CleanupPolicy if found.is_internal() => Some(CleanupPolicy::Compact as u64),
            TopicConfig::UncleanLeaderElectionEnable if found.is_transaction_log() => Some(0),
            TopicConfig::MinInsyncReplicas if found.is_transaction_log() => {
                let first = self.partitions.get(&TopicPartition { topic, partition: 0 })?;
                Some(settings.transaction_log_min_isr(first.replicas.len()).into())
            }
            _ => None,
        })
    }
}
