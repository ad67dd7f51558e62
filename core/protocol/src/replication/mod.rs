//! Replication of data partitions: leader, followers, ISR, high watermark, truncation.
//!
//! Reading order: `disk` (durable state), `partition` (one hosted partition), `leader` and `isr` (leader-only state),
//! `watermark`, `membership` and `acknowledgement` (the leader's rules), `read` and `fetch` (serving fetches),
//! `fetcher`, `follower`, `truncation`, `offset_for_epoch` and `offsets` (the follower's loop), `produce` and
//! `purgatory` (delayed requests), `retention` and `cleaner` (deleting records), `tiered` (the remote tier),
//! `throttled` and `quota` (throttled replication), `read_replica` (preferred read replicas, KIP-392), `producer_state`
//! (idempotent producers), `alter` (ISR changes through the controller), `isr_write` (ISR changes through ZooKeeper),
//! `metadata` (leader and follower roles), `control` (roles set by a ZooKeeper-based controller), `manager` (all
//! replicas of one broker).
//!
//! This module is deliberately independent of metadata consensus: it is given a replayed image and follows it.
//! Source: `Partition.scala`, `ReplicaManager.scala`, `AbstractFetcherThread.scala`, `Replica.java`,
//! `DefaultAlterPartitionManager.java`, `DelayedFetch.scala`, `DelayedProduce.java`.
//!
//! Left out: fetch sessions (KIP-227: every request and response is a full one); a parked produce blocks its
//! producer's next produce, but no other request on that connection.

mod acknowledgement;
pub mod alter;
pub mod cleaner;
mod control;
pub mod disk;
mod duplicates;
mod fetch;
pub mod fetcher;
mod follower;
mod hosted;
pub mod isr;
mod isr_write;
pub mod leader;
mod log_dir;
mod log_reader;
pub mod log_start;
pub mod manager;
mod membership;
mod metadata;
mod offset_for_epoch;
mod offsets;
pub mod page_cache;
pub mod partition;
pub mod produce;
pub mod producer_state;
pub mod purgatory;
mod quota;
pub mod rafts;
mod read;
mod read_replica;
mod retention;
mod review;
mod seam;
mod throttled;
pub mod tiered;
pub mod transactions;
mod truncation;
mod validation;
pub(crate) mod verification;
mod watermark;

pub use disk::{DiskFault, LogDir, ReplicaDisk, ReplicaLog};
pub use isr::IsrState;
pub use isr_write::IsrWrite;
pub use leader::{FollowerState, LeaderState};
pub use manager::{Ctx, ReplicaManager};
pub(crate) use offsets::listed;
pub use partition::{FetchState, Following, Partition, Role};
pub use rafts::RaftReplicas;
pub use throttled::ThrottledPartitions;
