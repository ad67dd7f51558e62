//! Tiered storage (KIP-405). The leader copies closed segments to an object store, and every replica then deletes its
//! own copy early. Followers still replicate the tail; for the rest they download only epochs and producer state.
//!
//! Reading order: `store` (the remote tier), `local` (a replica's two start offsets and local retention), `tasks`
//! (uploads and remote retention), `reads` and `lookups` (consumers) and `bootstrap` (followers).
//!
//! The remote tier is shared state that the simulator lends to a broker for each input. A request to it sends no
//! message: the broker arms a timer, and the request completes when that fires.
//!
//! Source: `RemoteLogManager`, `TierStateMachine`, `RemoteLogLeaderEpochState`, `UnifiedLog`.
//!
//! Left out: the `__remote_log_metadata` topic, so every broker sees a segment's state at once, and cut links do not
//! affect the remote tier; quotas, thread pools and the index cache; turning tiering off again (KIP-950); bootstrapping
//! from the last uploaded offset (KIP-1023).

mod bootstrap;
mod local;
mod lookups;
mod reads;
mod store;
mod tasks;

pub use local::Tiering;
pub(super) use lookups::Requester;
pub use store::{RemoteSegment, RemoteTier, SegmentState, StoreCondition};

use super::manager::ReplicaManager;
use crate::id::TopicPartition;
use crate::short::ShortMap;
use alloc::boxed::Box;
use alloc::vec::Vec;
use serde::Serialize;

/// A broker's part in tiered storage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct RemoteLogManager {
    /// The id of the segment that each led partition is uploading.
    uploads: ShortMap<TopicPartition, u32>,
    /// The lookups that wait for the object store, the earliest due first.
    lookups: Vec<lookups::DelayedLookup>,
    /// The remote tier, while the driver lends it.
    #[serde(skip)]
    tier: Option<Box<RemoteTier>>,
}

impl ReplicaManager {
    /// Lends the remote tier to this broker, or takes it back. All brokers share one, so the driver calls this before
    /// and after each input.
    pub const fn swap_remote_tier(&mut self, tier: &mut Option<Box<RemoteTier>>) {
        core::mem::swap(&mut self.remote.tier, tier);
    }

    /// The id of the remote segment that this broker is uploading for a partition.
    pub fn upload_of(&self, partition: TopicPartition) -> Option<u32> {
        self.remote.uploads.get(&partition).copied()
    }
}
