//! What a scene knows: its stage, and the cluster at one event. Nothing here draws.

pub mod belief;
pub mod choice;
pub(crate) mod committed;
pub mod guess;
pub(crate) mod insight;
pub(crate) mod machine;
pub(crate) mod metadata;
pub(crate) mod network;
pub mod packet;
pub(crate) mod partitions;
pub(crate) mod pin;
pub(crate) mod query;
pub(crate) mod servers;
pub(crate) mod snapshot;
pub(crate) mod stage;
pub mod wire;
