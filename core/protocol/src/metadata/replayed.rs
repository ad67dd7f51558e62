//! The replay position in the metadata log, and the image at that position.
//!
//! Invariant: records are replayed in order, exactly once. The offset of each broker's registration is tracked
//! separately, because the broker epoch is the offset of the start of the batch, where the cleanup of the previous
//! incarnation comes first.

use crate::id::{NodeId, Offset};
use crate::metadata::image::Image;
use crate::record::MetadataRecord;
use crate::short::ShortMap;
use alloc::sync::Arc;
use serde::Serialize;

/// A replay of the metadata log.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Replayed {
    /// Shared with clones until it changes.
    image: Arc<Image>,
    registered_at: ShortMap<NodeId, Offset>,
    next: Offset,
}

impl Replayed {
    /// The image up to [`Replayed::next`].
    pub fn image(&self) -> &Image {
        &self.image
    }

    /// The first offset that was not replayed.
    pub const fn next(&self) -> Offset {
        self.next
    }

    /// The offset of the broker's `RegisterBrokerRecord`; `None` when it is not registered.
    pub(crate) fn registered_at(&self, broker: NodeId) -> Option<Offset> {
        self.registered_at.get(&broker).copied()
    }

    /// Skips ahead to `offset`, ignoring the records in between. Never moves backwards.
    pub(crate) fn skip_to(&mut self, offset: Offset) {
        self.next = self.next.max(offset);
    }

    /// Loads a snapshot that ends at `end`. Snapshots lack registration offsets, so, as in Kafka, each is set to the
    /// snapshot's last offset.
    pub(crate) fn of_snapshot(end: Offset, records: &[MetadataRecord]) -> Replayed {
        let image = Image::of(records);
        let last = Offset(end.0.saturating_sub(1));
        let registered_at = image.brokers.keys().map(|&broker| (broker, last)).collect();
        Replayed { image: Arc::new(image), registered_at, next: end }
    }

    /// Replays the record at `offset`.
    ///
    /// # Panics
    /// When it is not the next one.
    pub(crate) fn replay(&mut self, offset: Offset, record: &MetadataRecord) {
        assert!(offset == self.next, "replaying offset {offset}, but expected {}", self.next);
        self.next = offset.next();
        if record.says_something() {
            Arc::make_mut(&mut self.image).apply(record);
        }
        match RegistrationEvent::of(record) {
            Some(RegistrationEvent::Registered { broker, .. }) => {
                self.registered_at.insert(broker, offset);
            }
            Some(RegistrationEvent::Unregistered { broker }) => {
                self.registered_at.remove(&broker);
            }
            Some(RegistrationEvent::Changed { .. }) | None => {}
        }
    }
}

/// The effect of a metadata record on a broker's registration.
#[derive(Clone, Copy, Debug)]
pub(super) enum RegistrationEvent {
    Registered {
        broker: NodeId,
        fenced: bool,
    },
    /// The broker was fenced or unfenced, or began a controlled shutdown.
    Changed {
        broker: NodeId,
    },
    Unregistered {
        broker: NodeId,
    },
}

impl RegistrationEvent {
    /// The record's effect, if it has one. The match lists every record, so that a new one must be classified.
    pub(super) const fn of(record: &MetadataRecord) -> Option<RegistrationEvent> {
        match *record {
            MetadataRecord::RegisterBroker { broker, fenced, .. } => {
                Some(Self::Registered { broker, fenced })
            }
            MetadataRecord::BrokerRegistrationChange { broker, .. } => Some(Self::Changed { broker }),
            MetadataRecord::UnregisterBroker { broker, .. } => Some(Self::Unregistered { broker }),
            MetadataRecord::LeaderChange { .. }
            | MetadataRecord::KRaftVersion { .. }
            | MetadataRecord::Voters { .. }
            | MetadataRecord::NoOp
            | MetadataRecord::SnapshotHeader
            | MetadataRecord::SnapshotFooter
            | MetadataRecord::OfflineLogDirs { .. }
            | MetadataRecord::Topic { .. }
            | MetadataRecord::Partition { .. }
            | MetadataRecord::PartitionChange { .. }
            | MetadataRecord::ClearElr { .. }
            | MetadataRecord::Config { .. }
            | MetadataRecord::ProducerIds { .. }
            | MetadataRecord::RemoveTopic { .. } => None,
        }
    }
}
