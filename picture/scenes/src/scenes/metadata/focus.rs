//! What a beat concerns, and so which records, znodes and values are on screen, and which of them are dimmed.

use super::ports::Concern;
use crate::parts::canvas::Scene;
use crate::state::metadata::entry::Key;
use crate::state::metadata::state::{Metadata, RECENT, Store, is_internal};
use crate::state::metadata::step;
use crate::state::servers::controller_broker;
use kraftscope_core::beats::{Beat, Kind, Part, Subject};
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::note::Note;
use kraftscope_core::sort::Order;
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
    /// The rows of the store that the beat itself is about, the most important first.
    pub(super) rows: Vec<Concern>,
    /// The row at which each broker's message ends.
    pub(super) ends: Vec<(NodeId, Concern)>,
    /// The values that those rows set.
    pub(super) values: Vec<Key>,
    /// Whether everything else is dimmed. Nothing is while the cluster is at rest.
    pub(super) dims: bool,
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
                let mut recent = keys(&log.changes, false);
                // A partition stays on the cards when a snapshot replaces its records.
                let saved =
                    log.disk.snapshots.latest().into_iter().flat_map(|snapshot| snapshot.records.iter());
                recent.extend(
                    saved.filter_map(Key::of_record).filter(|key| key.partition().is_some()).take(RECENT),
                );
                (keys(log.changes_in(&offsets), true), recent)
            }
            Store::Tree(tree) => {
                paths.order_by(|path| !matches!(path, Path::PartitionState(_)));
                let keys = |paths: &[Path]| {
                    paths.iter().filter_map(|path| Key::of_znode(tree.database.tree(), *path)).collect()
                };
                (keys(&paths), keys(&tree.recent))
            }
        };
        let mut values = keys.clone();
        paths.extend(parts.clone().filter_map(Part::znode));
        keys.extend(parts.filter(|part| part.kind.is_some()).filter_map(Part::partition).map(Key::State));
        let earlier = scene.script.metadata.iter().flat_map(|(before, _)| &before.copies);
        keys.extend(
            metadata.copies.iter().chain(earlier).flat_map(|copy| copy.stale.iter().take(MAX_STALE_KEYS)),
        );
        keys.extend(recent);
        keys.extend(Subject::Logs.partitions(scene.framing).take(1).map(|row| Key::State(row.partition)));
        keys.extend([Key::Brokers, Key::Controller]);
        keys.order_by(|key| {
            key.partition().is_some_and(|partition| is_internal(&metadata.names, partition.topic))
        });
        if scene.view.mode.replication() == ReplicationPlane::Raft {
            keys = without_stored_leaders(keys, offsets.is_empty());
            values = without_stored_leaders(values, false);
        }
        let ends = scene.beat.map(|beat| ends(scene, beat, &paths)).unwrap_or_default();
        let mut rows: Vec<Concern> = ends.iter().map(|(_, row)| row.clone()).collect();
        match (scene.beat, &metadata.store) {
            (None, _) => {}
            (Some(beat), Store::Log(log)) => {
                rows.push(Concern::Records(offsets.clone()));
                if beat.notes().any(|(_, note)| matches!(note, Note::SnapshotCreated { .. })) {
                    // The band shrinks from the records to the snapshot that replaces them.
                    rows.push(Concern::Records(Offset(0)..log.start));
                }
            }
            (Some(beat), Store::Tree(tree)) => {
                let znodes = znodes(scene, beat, &paths);
                values =
                    znodes.iter().filter_map(|path| Key::of_znode(tree.database.tree(), *path)).collect();
                rows.extend(znodes.into_iter().map(Concern::Znode));
            }
        }
        let dims = scene.beat.is_some_and(|beat| beat.kind != Kind::Idle);
        Focus { offsets, paths, keys, rows, ends, values, dims }
    }

    pub(super) fn has(&self, row: &Concern) -> bool {
        self.rows.iter().any(|concern| concern.is_in(row))
    }

    pub(super) fn is_dimmed(&self, row: &Concern) -> bool {
        self.dims && !self.has(row)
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
        chosen.order();
        chosen
    }
}

fn ends(scene: &Scene<'_, '_>, beat: &Beat, paths: &[Path]) -> Vec<(NodeId, Concern)> {
    let concern = |part: &Part| match part.kind? {
        _ if let Some(offsets) = part.metadata_offsets() => Some(Concern::Records(offsets)),
        Kind::Snapshot => Some(Concern::SNAPSHOT),
        Kind::Apply => {
            paths.iter().copied().rfind(|path| matches!(path, Path::TopicConfig(_))).map(Concern::Znode)
        }
        _ => part.znode().map(Concern::Znode),
    };
    let brokers = scene.script.cast.iter().filter(|node| node.kind() == NodeKind::Broker);
    brokers.filter_map(|&node| Some((node, concern(step::principal(beat, node)?)?))).collect()
}

/// The znodes that a beat is about. `change` has those of the whole change that it is a step of.
fn znodes(scene: &Scene<'_, '_>, beat: &Beat, change: &[Path]) -> Vec<Path> {
    let is_state = |path: &Path| matches!(path, Path::PartitionState(_));
    match beat.kind {
        Kind::Push | Kind::CacheUpdate | Kind::Activate => {
            change.iter().copied().filter(is_state).take(RECENT).collect()
        }
        Kind::Renounce => vec![Path::Controller, Path::ControllerEpoch],
        // A broker's fault puts its ephemeral znodes at risk.
        Kind::Crash | Kind::Wait => {
            let brokers = scene.script.cast.iter().filter(|node| node.kind() == NodeKind::Broker);
            let mut paths: Vec<Path> = brokers.map(|node| Path::Broker(*node)).collect();
            if controller_broker(scene.framing).is_none_or(|node| scene.script.cast.contains(&node)) {
                paths.push(Path::Controller);
            }
            paths
        }
        Kind::Watch | Kind::ZnodeRead | Kind::ZnodeWrite | Kind::ZnodeRefusal => {
            beat.main().filter_map(Part::znode).take(RECENT).collect()
        }
        _ => {
            let own = beat.parts.iter().filter(|part| part.at.event > beat.from.event);
            own.filter_map(Part::changed_znode).take(RECENT).collect()
        }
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
