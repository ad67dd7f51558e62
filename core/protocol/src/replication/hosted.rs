//! The partitions that a broker hosts, and which of them the current input has touched.
//!
//! The invariant checker looks only at touched replicas, so that a step costs what it changes. That saves a tenth of
//! the work with 30 replicas per broker. Mutable access to a partition marks it.
//!
//! Code that changes a log without its partition must call [`HostedPartitions::touch`]. Debug builds of the checker
//! compare all replicas, and panic if a changed one was not marked.

use super::partition::Partition;
use crate::hint::Hint;
use crate::id::TopicPartition;
use crate::partition_map::PartitionMap;
use crate::short::ShortSet;
use core::ops::Deref;
use serde::Serialize;

/// A map of partitions that records mutable access.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub(super) struct HostedPartitions {
    all: PartitionMap<Partition>,
    #[serde(skip)]
    touched: Hint<Touched>,
}

#[derive(Clone, Debug, Default)]
struct Touched {
    /// Whether `ids` is complete. Otherwise any replica may have been changed, added or removed.
    is_known: bool,
    ids: ShortSet<TopicPartition>,
}

impl Deref for HostedPartitions {
    type Target = PartitionMap<Partition>;

    fn deref(&self) -> &Self::Target {
        &self.all
    }
}

impl HostedPartitions {
    pub(super) const fn all(&self) -> &PartitionMap<Partition> {
        &self.all
    }

    pub(super) fn get_mut(&mut self, id: &TopicPartition) -> Option<&mut Partition> {
        self.touch(*id);
        self.all.get_mut(id)
    }

    /// Mutable access that does not count as a touch, for the progress of fetches, which even an empty fetch updates.
    pub(super) fn progress_mut(&mut self, id: TopicPartition) -> Option<&mut Partition> {
        self.all.get_mut(&id)
    }

    pub(super) fn get_or_insert_with(
        &mut self,
        id: TopicPartition,
        new: impl FnOnce() -> Partition,
    ) -> &mut Partition {
        self.touch_all();
        self.all.get_or_insert_with(id, new)
    }

    pub(super) fn insert(&mut self, id: TopicPartition, partition: Partition) {
        self.touch_all();
        self.all.insert(id, partition);
    }

    pub(super) fn remove(&mut self, id: &TopicPartition) {
        self.touch_all();
        self.all.remove(id);
    }

    pub(super) fn touch(&mut self, id: TopicPartition) {
        let Touched { is_known, ids } = &mut self.touched.0;
        if *is_known {
            ids.insert(id);
        }
    }

    pub(super) const fn touch_all(&mut self) {
        self.touched.0.is_known = false;
    }

    pub(super) fn forget_touches(&mut self) {
        self.touched.0.is_known = true;
        self.touched.0.ids.clear();
    }

    pub(super) fn touched(&self) -> Option<&[TopicPartition]> {
        self.touched.0.is_known.then_some(self.touched.0.ids.iter().as_slice())
    }
}
