//! Constructors for the requests of external clients, which leave most fields at fixed values.

use super::{
    FetchPartition, FetchRequest, Fetcher, GroupMessage, Message, ProduceBatch, ProduceRequest,
    TransactionMessage,
};
use crate::config::Acks;
use crate::id::{Offset, Text, TopicPartition};
use crate::time::Span;
use alloc::vec::Vec;

impl ProduceRequest {
    /// A request from an external client, whose node represents many connections.
    pub const fn external(
        acks: Acks,
        timeout: Span,
        transactional_id: Option<Text>,
        batches: Vec<ProduceBatch>,
    ) -> ProduceRequest {
        ProduceRequest { acks, timeout, batches, transactional_id, from_many: true }
    }
}

impl FetchRequest {
    /// A consumer's request that the broker answers without waiting. `committed` selects `read_committed`.
    pub const fn immediate(committed: bool, partitions: Vec<FetchPartition>) -> FetchRequest {
        let fetcher = if committed { Fetcher::ReadCommitted } else { Fetcher::Consumer };
        FetchRequest {
            fetcher,
            max_wait: Span::ZERO,
            min_records: 1,
            max_bytes: u32::MAX,
            rack: None,
            partitions,
        }
    }
}

impl FetchPartition {
    /// A consumer's position, with no epochs to check.
    pub const fn of_consumer(
        partition: TopicPartition,
        fetch_offset: Offset,
        max_records: u32,
    ) -> FetchPartition {
        FetchPartition {
            partition,
            current_leader_epoch: None,
            fetch_offset,
            last_fetched_epoch: None,
            log_start_offset: Offset(0),
            max_records,
        }
    }
}

impl From<GroupMessage> for Message {
    fn from(message: GroupMessage) -> Message {
        Message::Group(message.into())
    }
}

impl From<TransactionMessage> for Message {
    fn from(message: TransactionMessage) -> Message {
        Message::Transaction(message.into())
    }
}
