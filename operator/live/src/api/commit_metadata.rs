//! The metadata strings of committed offsets.
//!
//! The simulation stores a number with each offset, which follows it through replication, failover and transactions.
//! This table maps the numbers to the strings, so a saved session does not contain them. A string is never removed,
//! because any replica's log may still refer to it.

use kraftscope_core::wire::MetadataId;
use std::collections::BTreeMap;
use std::sync::Arc;

/// `offset.metadata.max.bytes`. Despite its name, Kafka compares it with the number of UTF-16 code units.
const MAX_METADATA_LENGTH: usize = 4096;
/// The maximum size of the table.
const MAX_TOTAL_BYTES: usize = 64 << 20;
/// The approximate size of an entry, excluding its string.
const ENTRY_BYTES: usize = 64;

/// The distinct metadata strings that clients have sent.
#[derive(Debug, Default)]
pub(super) struct CommitMetadata {
    strings: Vec<Arc<str>>,
    ids: BTreeMap<Arc<str>, MetadataId>,
    bytes: usize,
}

impl CommitMetadata {
    /// Stores a string. Returns `None` if it is too long or the table is full.
    pub(super) fn insert(&mut self, metadata: &str) -> Option<MetadataId> {
        if let Some(&id) = self.ids.get(metadata) {
            return Some(id);
        }
        let bytes = self.bytes + ENTRY_BYTES + metadata.len();
        if metadata.encode_utf16().count() > MAX_METADATA_LENGTH || bytes > MAX_TOTAL_BYTES {
            return None;
        }
        let id = MetadataId(self.strings.len() as u32);
        let metadata = Arc::<str>::from(metadata);
        self.strings.push(Arc::clone(&metadata));
        self.ids.insert(metadata, id);
        self.bytes = bytes;
        Some(id)
    }

    /// The string with this id. It is empty for an id that a script made up.
    pub(super) fn get(&self, id: MetadataId) -> &str {
        self.strings.get(id.0 as usize).map_or("", |metadata| metadata)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: `OffsetMetadataManager.isMetadataInvalid`.
    #[test]
    fn the_limit_counts_characters_and_a_full_table_accepts_only_known_strings() {
        let mut table = CommitMetadata::default();
        let id = table.insert(&"é".repeat(4096)).expect("at the limit");
        assert_eq!(table.insert(&"e".repeat(4097)), None);
        table.bytes = MAX_TOTAL_BYTES;
        assert_eq!((table.insert(&"é".repeat(4096)), table.insert("new")), (Some(id), None));
    }
}
