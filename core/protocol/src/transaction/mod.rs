//! Transactions on the coordinator: producer ids, the partitions in each transaction, and outcomes.
//!
//! As with groups, a transactional id hashes to a partition of `__transaction_state`, whose leader is its coordinator.
//! Reading order: [`metadata`] (the state machine of one id), [`record`] (the log format), [`coordinator`] (a
//! partition's ids and pending writes), `requests`, [`markers`] (commit and abort markers), [`verify`] (a leader checks
//! that a partition is in the transaction).
//!
//! Markers are written only after the outcome is committed, and each replica derives what consumers may read from its
//! own log.
//!
//! Source: `TransactionCoordinator`, `TransactionStateManager`, `TransactionMetadata`,
//! `TransactionMarkerChannelManager`, `AddPartitionsToTxnManager`; KIP-98, KIP-360, KIP-890, KIP-1228.
//!
//! Left out: a new producer id when epochs run out at the end of a transaction, `ListTransactions` and
//! `DescribeTransactions`, two-phase commit.

pub mod coordinator;
pub mod markers;
pub mod metadata;
pub mod record;
mod requests;
pub mod verify;

pub use crate::metadata::internal::TRANSACTIONS_TOPIC;
pub use coordinator::{Host, TransactionCoordinator};
pub use metadata::{TransactionMetadata, TransactionState};

use crate::config::Settings;
use crate::group::partition_for;
use crate::id::{Text, TopicPartition};
use crate::metadata::image::Image;

/// The maximum number of partitions of `__transaction_state`.
pub(crate) const MAX_TRANSACTIONS_PARTITIONS: u32 = 50;

/// How many partitions the topic has (`transaction.state.log.num.partitions`).
pub fn partitions(settings: &Settings) -> u16 {
    settings.transaction_state_log_num_partitions.clamp(1, MAX_TRANSACTIONS_PARTITIONS) as u16
}

/// The `__transaction_state` partition that stores this transactional id (`TransactionStateManager.partitionFor`);
/// `None` if the topic does not exist.
pub fn partition_of(image: &Image, settings: &Settings, id: Text) -> Option<TopicPartition> {
    let topic = image.topic_named(TRANSACTIONS_TOPIC)?;
    Some(TopicPartition { topic, partition: partition_for(id, partitions(settings)) })
}
