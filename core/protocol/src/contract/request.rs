//! A `Copy` handle to a request from an external client, which lets a [`Command`](super::node::Command) carry a
//! [`Message`] of any size.
//!
//! Messages are stored in a global table under the digest of their content, so a handle does not depend on what else
//! the program has done. A history owns the requests that it has performed. The table also keeps the most recent
//! requests that nothing owns, such as those of a line that was parsed but not yet executed, and frees the rest.

use super::wire::{GroupMessage, Message, TransactionMessage};
use crate::digest::Digest;
use crate::sort::Order;
use alloc::collections::BTreeMap;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::hash::{Hash, Hasher};
use serde::{Serialize, Serializer};
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The approximate size of the requests that are kept although nothing owns them.
const MAX_UNOWNED_BYTES: usize = 16 << 20;
/// The approximate size of a table entry, excluding the lists in its message.
const ENTRY_BYTES: usize = 256;

/// Identifies a client request by its content. It is serialized as the request itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RequestHandle(u64);

impl RequestHandle {
    /// Stores a request. Returns `None` if clients do not send this kind of message.
    pub fn new(message: Message) -> Option<RequestHandle> {
        is_client_request(&message).then(|| table().insert(message))
    }

    /// The request, which stays in the table for as long as the result is kept. Returns `None` if nothing owned the
    /// request and about 16 MB of newer requests without an owner have displaced it.
    pub fn message(self) -> Option<Arc<Message>> {
        table().entries.get(&self).map(|entry| Arc::clone(&entry.message))
    }
}

fn is_client_request(message: &Message) -> bool {
    match message {
        Message::MetadataRequest
        | Message::InitProducerIdRequest
        | Message::ProduceRequest(_)
        | Message::FetchRequest(_)
        | Message::ListOffsetsRequest(_)
        | Message::OffsetForLeaderEpochRequest(_) => true,
        Message::Group(message) => GroupMessage::is_request(message),
        Message::Transaction(message) => {
            message.is_request() && !matches!(**message, TransactionMessage::WriteTxnMarkersRequest(_))
        }
        _ => false,
    }
}

impl Serialize for RequestHandle {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.message().as_deref().serialize(serializer)
    }
}

struct Entry {
    message: Arc<Message>,
    bytes: usize,
    /// The value of [`Table::insertions`] when the message was last inserted.
    inserted: u64,
}

struct Table {
    entries: BTreeMap<RequestHandle, Entry>,
    insertions: u64,
    /// The size of the entries added since the last sweep.
    new_bytes: usize,
    max_unowned_bytes: usize,
}

fn table() -> MutexGuard<'static, Table> {
    static TABLE: Mutex<Table> = Mutex::new(Table::new(MAX_UNOWNED_BYTES));
    TABLE.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Table {
    const fn new(max_unowned_bytes: usize) -> Table {
        Table { entries: BTreeMap::new(), insertions: 0, new_bytes: 0, max_unowned_bytes }
    }

    fn insert(&mut self, message: Message) -> RequestHandle {
        if self.new_bytes > self.max_unowned_bytes {
            self.sweep();
        }
        let mut digest = Digest::default();
        message.hash(&mut digest);
        let mut handle = RequestHandle(digest.finish());
        self.insertions += 1;
        while let Some(entry) = self.entries.get_mut(&handle) {
            if *entry.message == message {
                entry.inserted = self.insertions;
                return handle;
            }
            // Two requests have the same digest.
            handle.0 = handle.0.wrapping_add(1);
        }
        let mut bytes = ByteCount(ENTRY_BYTES);
        message.hash(&mut bytes);
        self.new_bytes += bytes.0;
        self.entries
            .insert(handle, Entry { message: Arc::new(message), bytes: bytes.0, inserted: self.insertions });
        handle
    }

    /// Frees the requests that nothing owns, except for the newest.
    fn sweep(&mut self) {
        let unowned = self.entries.iter().filter(|(_, entry)| Arc::strong_count(&entry.message) == 1);
        let mut unowned: Vec<_> =
            unowned.map(|(&handle, entry)| (entry.inserted, handle, entry.bytes)).collect();
        unowned.order_by(|&(inserted, ..)| inserted);
        let mut kept = 0;
        for &(_, handle, bytes) in unowned.iter().rev() {
            if kept < self.max_unowned_bytes {
                kept += bytes;
            } else {
                self.entries.remove(&handle);
            }
        }
        self.new_bytes = 0;
    }
}

/// Estimates the size of a value from the number of bytes that it hashes.
struct ByteCount(usize);

impl Hasher for ByteCount {
    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len();
    }

    fn finish(&self) -> u64 {
        self.0 as u64
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::Text;
    use alloc::string::ToString;

    fn request(number: u32) -> Message {
        let group = Text::new(&number.to_string()).expect("a short name");
        Message::Group(GroupMessage::FindCoordinatorRequest(group).into())
    }

    #[test]
    fn a_handle_depends_only_on_the_request() {
        let mut one = Table::new(10_000);
        let mut other = Table::new(10_000);
        let first = other.insert(request(1));
        assert_eq!(one.insert(request(2)), other.insert(request(2)));
        assert_ne!(one.insert(request(2)), first);
        assert_eq!(one.entries.len(), 1);
    }

    #[test]
    fn owned_and_recent_requests_are_kept_and_the_rest_are_freed() {
        let mut table = Table::new(10 * ENTRY_BYTES);
        let owned = table.insert(request(0));
        let unowned = table.insert(request(1));
        let owner = Arc::clone(&table.entries[&owned].message);
        let handles: Vec<_> = (2..1000).map(|number| table.insert(request(number))).collect();
        assert!(table.entries.len() < 25 && !table.entries.contains_key(&unowned));
        assert!(
            handles.iter().rev().take(5).chain([&owned]).all(|handle| table.entries.contains_key(handle))
        );
        drop(owner);
        table.sweep();
        assert!(!table.entries.contains_key(&owned));
    }

    #[test]
    fn only_client_requests_get_a_handle() {
        assert_eq!(RequestHandle::new(Message::ApiVersionsRequest), None);
        let stored = RequestHandle::new(request(7)).and_then(RequestHandle::message);
        assert_eq!(stored.as_deref(), Some(&request(7)));
    }
}
