//! What a beat concerns, and so which records, znodes and values are on screen.

use crate::canvas::Scene;
use crate::metadata::entry::Key;
use crate::metadata::state::{Metadata, RECENT, Store, is_internal};
use kraftscope_core::beats::{Part, Subject};
use kraftscope_core::id::Offset;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::znode::Path;
use std::ops::Range;

/// How many stale values of each broker compete for a row.
const MAX_STALE_KEYS: usize = 8;

pub(super) struct Focus {
    /// The records that the beat moves.
    pub(super) offsets: Range<Offset>,
    /// The znodes that its change has written, and then those that it reads.
    pub(super) paths: Vec<Path>,
    /// The values that matter, the most important first, with repetitions.
    keys: Vec<Key>,
}

impl Focus {
    pub(super) fn of(scene: &Scene<'_, '_>, metadata: &Metadata) -> Focus {
        let parts = scene.beat.iter().flat_map(|beat| &beat.parts);
        let ranges = scene.beat.iter().flat_map(|beat| beat.main()).filter_map(Part::metadata_offsets);
        let offsets = ranges.reduce(|a, b| a.start.min(b.start)..a.end.max(b.end)).unwrap_or_default();
        let mut paths: Vec<Path> = parts.clone().filter_map(Part::changed_znode).collect();
        let (mut keys, recent): (Vec<Key>, Vec<Key>) = match &metadata.store {
            Store::Log(log) => {
                let keys = |changes: &[Offset], is_one_change: bool| {
                    let latest = changes.iter().rev().take(RECENT);
                    let mut keys: Vec<Key> =
                        latest.filter_map(|offset| Key::of_record(log.record(*offset))).collect();
                    // Of the partitions that change together, the log shows the first.
                    let is_run = |a: &Key, b: &Key| {
                        a.partition()
                            .zip(b.partition())
                            .is_some_and(|(a, b)| (a.topic == b.topic || is_one_change) && a > b)
                    };
                    keys.chunk_by_mut(is_run).for_each(<[Key]>::reverse);
                    // A partition's new leader says more than the fencing that follows it.
                    if let [Key::Brokers, Key::State(_), ..] = keys[..]
                        && let [.., previous, last] = changes
                        && previous.next() == *last
                    {
                        keys.swap(0, 1);
                    }
                    keys
                };
                (keys(log.changes_in(&offsets), true), keys(&log.changes, false))
            }
            Store::Tree(tree) => {
                paths.sort_by_key(|path| !matches!(path, Path::PartitionState(_)));
                let keys = |paths: &[Path]| {
                    paths.iter().filter_map(|path| Key::of_znode(tree.database.tree(), *path)).collect()
                };
                (keys(&paths), keys(&tree.recent))
            }
        };
        paths.extend(parts.clone().filter_map(Part::znode));
        keys.extend(parts.filter(|part| part.kind.is_some()).filter_map(Part::partition).map(Key::State));
        let earlier = scene.script.metadata.iter().flat_map(|(before, _)| &before.copies);
        keys.extend(
            metadata.copies.iter().chain(earlier).flat_map(|copy| copy.stale.iter().take(MAX_STALE_KEYS)),
        );
        keys.extend(recent);
        keys.extend(Subject::Logs.partitions(scene.framing).take(1).map(|row| Key::State(row.partition)));
        keys.extend([Key::Brokers, Key::Controller]);
        keys.sort_by_key(|key| {
            key.partition().is_some_and(|partition| is_internal(&metadata.names, partition.topic))
        });
        if scene.view.mode.replication() == ReplicationPlane::Raft {
            keys = without_stored_leaders(keys, offsets.is_empty());
        }
        Focus { offsets, paths, keys }
    }

    /// The values for a card with this many rows. Partitions leave one row of a larger card to something else.
    pub(super) fn keys(&self, rows: usize) -> Vec<Key> {
        let mut chosen: Vec<Key> = Vec::new();
        for key in &self.keys {
            let partitions = chosen.iter().filter(|key| key.partition().is_some()).count();
            let is_crowded = key.partition().is_some() && partitions >= rows.saturating_sub(1).max(2);
            if chosen.len() < rows && !is_crowded && !chosen.contains(key) {
                chosen.push(*key);
            }
        }
        chosen.sort();
        chosen
    }
}

/// In kafkaraft mode, a partition's replicas come from the log and its leader from its Raft group.
fn without_stored_leaders(keys: Vec<Key>, is_leader_first: bool) -> Vec<Key> {
    let split = |key| match key {
        Key::State(partition) if is_leader_first => [Key::RaftLeader(partition), Key::Replicas(partition)],
        Key::State(partition) => [Key::Replicas(partition), Key::RaftLeader(partition)],
        _ => [key, key],
    };
    keys.into_iter().flat_map(split).collect()
}
