//! A sorted map by partition, with lookups in constant time.
//!
//! Every fetch looks up each of its partitions several times, which in a tree is a third of a large cluster's work. An
//! insertion or a removal shifts all later entries, so use a tree where those are frequent.

use crate::hint::Hint;
use crate::id::{TopicId, TopicPartition};
use crate::short::{Iter, ShortMap};
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::ops::Deref;
use serde::Serialize;

/// A map by partition. Reading it in order is the same as for a [`ShortMap`].
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct PartitionMap<V> {
    map: ShortMap<TopicPartition, V>,
    #[serde(skip)]
    index: Hint<Index>,
}

/// The position of each entry, by topic and partition. Where the map has no entry, the position is arbitrary.
#[derive(Clone, Debug, Default)]
struct Index(Arc<Vec<Vec<u32>>>);

impl Index {
    #[inline(always)]
    fn get(&self, id: TopicPartition) -> Option<usize> {
        Some(*self.0.get(usize::from(id.topic.0))?.get(usize::from(id.partition))? as usize)
    }

    fn set(&mut self, id: TopicPartition, position: usize) {
        let topics = Arc::make_mut(&mut self.0);
        let topic = usize::from(id.topic.0);
        topics.resize(topics.len().max(topic + 1), Vec::new());
        let positions = &mut topics[topic];
        let partition = usize::from(id.partition);
        positions.resize(positions.len().max(partition + 1), 0);
        positions[partition] = position as u32;
    }
}

impl<V> Default for PartitionMap<V> {
    fn default() -> Self {
        PartitionMap { map: ShortMap::new(), index: Hint::default() }
    }
}

impl<V> Deref for PartitionMap<V> {
    type Target = ShortMap<TopicPartition, V>;

    #[inline(always)]
    fn deref(&self) -> &Self::Target {
        &self.map
    }
}

impl<V> PartitionMap<V> {
    /// Returns the value of a partition.
    #[inline]
    pub fn get(&self, id: &TopicPartition) -> Option<&V> {
        let (key, value) = self.map.entries.get(self.index.0.get(*id)?)?;
        (key == id).then_some(value)
    }

    /// Returns a mutable reference to the value of a partition.
    #[inline]
    pub fn get_mut(&mut self, id: &TopicPartition) -> Option<&mut V> {
        let (key, value) = self.map.entries.get_mut(self.index.0.get(*id)?)?;
        (key == id).then_some(value)
    }

    /// Whether the map has this partition.
    pub fn contains_key(&self, id: &TopicPartition) -> bool {
        self.get(id).is_some()
    }

    /// Returns the value of a partition, after inserting `value()` if there is none.
    pub fn get_or_insert_with(&mut self, id: TopicPartition, value: impl FnOnce() -> V) -> &mut V {
        if !self.contains_key(&id) {
            self.insert(id, value());
        }
        self.get_mut(&id).expect("the partition has a value")
    }

    /// Inserts the value of a partition, and returns the previous one.
    pub fn insert(&mut self, id: TopicPartition, value: V) -> Option<V> {
        let previous = self.map.insert(id, value);
        if previous.is_none() {
            self.index_from(id);
        }
        previous
    }

    /// Removes and returns the value of a partition.
    pub fn remove(&mut self, id: &TopicPartition) -> Option<V> {
        let value = self.map.remove(id)?;
        self.index_from(*id);
        Some(value)
    }

    /// Keeps only the entries for which `keep` returns true.
    pub fn retain(&mut self, keep: impl FnMut(&TopicPartition, &mut V) -> bool) {
        let before = self.len();
        self.map.retain(keep);
        if self.len() < before {
            self.index_from(TopicPartition::default());
        }
    }

    /// Removes all entries.
    pub fn clear(&mut self) {
        self.map.clear();
    }

    /// Iterates over the entries in order, with mutable values.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = (&TopicPartition, &mut V)> {
        self.map.iter_mut()
    }

    /// Iterates mutably over the values in order.
    pub fn values_mut(&mut self) -> impl Iterator<Item = &mut V> {
        self.map.values_mut()
    }

    /// The entries of one topic, in order.
    pub fn of_topic(&self, topic: TopicId) -> &[(TopicPartition, V)] {
        let entries = &self.map.entries;
        let rest = &entries[entries.partition_point(|(id, _)| id.topic < topic)..];
        &rest[..rest.partition_point(|(id, _)| id.topic == topic)]
    }

    /// Records the positions of the entries from this partition on.
    fn index_from(&mut self, first: TopicPartition) {
        let entries = &self.map.entries;
        let start = entries.partition_point(|(id, _)| *id < first);
        for (position, (id, _)) in entries.iter().enumerate().skip(start) {
            self.index.0.set(*id, position);
        }
    }
}

impl<'a, V> IntoIterator for &'a PartitionMap<V> {
    type Item = (&'a TopicPartition, &'a V);
    type IntoIter = Iter<'a, TopicPartition, V>;

    fn into_iter(self) -> Self::IntoIter {
        self.map.iter()
    }
}

impl<V> FromIterator<(TopicPartition, V)> for PartitionMap<V> {
    fn from_iter<I: IntoIterator<Item = (TopicPartition, V)>>(entries: I) -> Self {
        let mut map = PartitionMap { map: entries.into_iter().collect(), index: Hint::default() };
        map.index_from(TopicPartition::default());
        map
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;
    use alloc::collections::BTreeMap;

    #[test]
    fn it_agrees_with_a_tree_after_every_random_change() {
        let mut rng = Rng::new(1);
        let mut map = PartitionMap::default();
        let mut tree = BTreeMap::new();
        let id = |n: u32| TopicPartition { topic: TopicId((n / 8) as u16), partition: (n % 8) as u16 };
        for turn in 0..2000_u32 {
            let key = id(rng.below(24));
            match rng.below(20) {
                0 => {
                    map.retain(|_, value| *value % 2 == 0);
                    tree.retain(|_, value| *value % 2 == 0);
                }
                1..8 => assert_eq!(map.remove(&key), tree.remove(&key)),
                8..12 => assert_eq!(map.get_or_insert_with(key, || turn), tree.entry(key).or_insert(turn)),
                _ => assert_eq!(map.insert(key, turn), tree.insert(key, turn)),
            }
            assert!(map.iter().eq(&tree) && (0..32).all(|n| map.get(&id(n)) == tree.get(&id(n))));
            let of_topic = tree.keys().filter(|other| other.topic == key.topic);
            assert!(map.of_topic(key.topic).iter().map(|(id, _)| id).eq(of_topic));
        }
    }
}
