//! What a snapshot keeps of the cluster's metadata.
//!
//! `state` has the store and each broker's copy, and `entry` one value in a copy. `tail` is the little that the Quorum
//! scene shows of the log.

pub(crate) mod entry;
pub(crate) mod index;
pub(crate) mod state;
pub(crate) mod step;
pub(crate) mod tail;
pub(crate) mod wording;

pub(crate) use state::Metadata;
pub(crate) use tail::{MetadataTail, NamedRecord, changes};
pub(crate) use wording::{offsets, short_path};
