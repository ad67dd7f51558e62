//! Producers and consumers, which run as nodes on the simulated network.
//!
//! Reading order:
//!
//! - Shared code: [`backoff`], [`metadata`], [`connection`], [`network`].
//! - The producer: [`murmur2`], [`partitioner`], [`batch`], [`accumulator`], [`producer`], [`sender`].
//! - Idempotence: [`transaction`], [`idempotence`]. Transactions: [`transactional`].
//! - A producer that also consumes: [`processor`].
//! - A proxy for a real client: [`external`].
//! - The consumer: [`subscription`], [`offsets`], [`listing`], [`consumer`], [`pace`].
//!
//! Clients have no disk, so they restart from scratch after a crash.

pub mod accumulator;
pub mod backoff;
pub mod batch;
mod close;
pub mod connection;
pub mod consumer;
pub mod external;
pub mod idempotence;
pub mod listing;
pub mod membership;
pub mod metadata;
pub mod murmur2;
pub mod network;
pub mod offsets;
pub mod pace;
pub mod partitioner;
pub mod processor;
pub mod producer;
pub mod retriable;
mod send;
pub mod sender;
mod spread;
pub mod subscription;
pub mod transaction;
pub mod transactional;

pub use consumer::{Consumer, ConsumerSpec};
pub use external::ExternalClient;
pub use producer::{Producer, ProducerSpec};
pub use spread::Spread;
pub use transactional::TransactionalSpec;
