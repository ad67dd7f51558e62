//! The znode tree that every ensemble member holds, and the effect of a transaction on it.
//!
//! Transactions are atomic. Children are found by a range scan over the sorted paths, so an operation on a tree with a
//! hundred thousand partition states costs no more than on a small tree.
//!
//! Invariants: a znode's version counts the changes to its data. An ephemeral znode is indexed by its session and
//! deleted with it. A znode with children cannot be deleted.
//! Source: `DataTree`, `PrepRequestProcessor.pRequest2Txn`, `DataTree.processTxn` (multi).
//!
//! Left out: access control, quotas, container and TTL nodes. Parents that Kafka neither watches nor reads (`/brokers`,
//! `partitions`) do not exist. `NOCHILDRENFOREPHEMERALS` is never returned, because no path lies below one of Kafka's
//! ephemeral znodes.

use crate::id::{NodeId, TopicId, TopicPartition};
use crate::short::{ShortMap, ShortSet};
use crate::znode::{
    CreateMode, Data, EventType, Op, PartitionState, Path, SessionId, Stat, ZooKeeperError, Zxid,
};
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use core::ops::RangeInclusive;
use serde::Serialize;

/// The paths that Kafka creates at startup (`ZkData.PersistentZkPaths`).
const ROOTS: [Path; 7] = [
    Path::BrokerIds,
    Path::Topics,
    Path::ConfigChanges,
    Path::IsrChanges,
    Path::DeleteTopics,
    Path::LogDirEvents,
    Path::ProducerIdBlock,
];

/// One znode.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Znode {
    /// The znode's data.
    pub data: Data,
    /// The znode's metadata.
    pub stat: Stat,
    /// The number of children ever created, which is also the next sequence number.
    created: u32,
    /// The current number of children.
    children: u32,
}

/// A transaction's change to one znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Change {
    /// The path of the znode.
    pub path: Path,
    /// Whether the znode was created, deleted or updated.
    pub event: EventType,
    /// The znode's version after the change.
    pub version: u32,
    /// The owning session, if the znode is ephemeral.
    pub owner: SessionId,
}

/// The results of a transaction's operations, or the 0-based index and error of the first that failed.
pub type WriteResult = Result<Vec<(Path, Stat)>, (u32, ZooKeeperError)>;

/// All znodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Tree {
    nodes: BTreeMap<Path, Znode>,
    ephemerals: ShortMap<SessionId, ShortSet<Path>>,
}

impl Default for Tree {
    fn default() -> Tree {
        let nodes = ROOTS.into_iter().map(|path| (path, Znode::default())).collect();
        Tree { nodes, ephemerals: ShortMap::new() }
    }
}

impl Tree {
    /// The znode at `path`.
    pub fn get(&self, path: Path) -> Option<&Znode> {
        self.nodes.get(&path)
    }

    /// All znodes, sorted by path.
    pub fn iter(&self) -> impl Iterator<Item = (Path, &Znode)> + '_ {
        self.nodes.iter().map(|(path, node)| (*path, node))
    }

    /// The number of znodes.
    pub fn znode_count(&self) -> u32 {
        self.nodes.len() as u32
    }

    /// The children of `path`, sorted.
    pub fn children(&self, path: Path) -> impl Iterator<Item = (Path, &Znode)> + '_ {
        let range = children_of(path).map(|range| self.nodes.range(range));
        let marks = Path::DeleteTopic(TopicId(0))..=Path::DeleteTopic(TopicId(u16::MAX));
        let marks = (path == Path::Topics).then(|| self.nodes.range(marks));
        range.into_iter().flatten().chain(marks.into_iter().flatten()).map(|(path, node)| (*path, node))
    }

    /// A partition's leader and ISR, and the version of their znode.
    pub fn partition_state(&self, partition: TopicPartition) -> Option<(PartitionState, u32)> {
        let node = self.get(Path::PartitionState(partition))?;
        if let Data::State(state) = node.data { Some((state, node.stat.version)) } else { None }
    }

    /// The state and version of every partition, sorted by partition.
    pub fn partition_states(&self) -> impl Iterator<Item = (TopicPartition, PartitionState, u32)> + '_ {
        let last = TopicPartition { topic: TopicId(u16::MAX), partition: u16::MAX };
        let range = Path::PartitionState(TopicPartition::default())..=Path::PartitionState(last);
        self.nodes.range(range).filter_map(|(path, node)| match (path, &node.data) {
            (Path::PartitionState(at), Data::State(state)) => Some((*at, *state, node.stat.version)),
            _ => None,
        })
    }

    /// All ephemeral znodes and their owning sessions.
    pub fn ephemerals(&self) -> impl Iterator<Item = (SessionId, Path)> + '_ {
        self.ephemerals.iter().flat_map(|(session, paths)| paths.iter().map(|path| (*session, *path)))
    }

    /// Atomically applies a transaction from `session` and appends the resulting changes to `changes`.
    pub fn write(
        &mut self,
        zxid: Zxid,
        session: SessionId,
        ops: &[Op],
        changes: &mut Vec<Change>,
    ) -> WriteResult {
        let mut undo = Vec::new();
        let mut done = Vec::with_capacity(ops.len());
        let before = changes.len();
        for (index, op) in ops.iter().enumerate() {
            match self.apply_op(zxid, session, op, &mut undo, changes) {
                Ok(result) => done.push(result),
                Err(error) => {
                    for (path, node) in undo.into_iter().rev() {
                        self.replace(path, node);
                    }
                    changes.truncate(before);
                    return Err((index as u32, error));
                }
            }
        }
        Ok(done)
    }

    /// Deletes all ephemeral znodes of an ended session in one transaction.
    pub fn end_session(&mut self, zxid: Zxid, session: SessionId, changes: &mut Vec<Change>) {
        let paths = self.ephemerals.get(&session).cloned().unwrap_or_default();
        let ops: Vec<Op> = paths.into_iter().map(|path| Op::Delete(path, None)).collect();
        // The deletions cannot fail, because ephemeral znodes have no children.
        let _ = self.write(zxid, session, &ops, changes);
    }

    fn apply_op(
        &mut self,
        zxid: Zxid,
        session: SessionId,
        op: &Op,
        undo: &mut Vec<(Path, Option<Znode>)>,
        changes: &mut Vec<Change>,
    ) -> Result<(Path, Stat), ZooKeeperError> {
        match op {
            Op::Check(path, version) => {
                self.check(*path, Some(*version))?;
                Ok((*path, Stat::default()))
            }
            Op::Create(path, data, mode) => {
                let (path, node) = self.created(zxid, session, *path, data, *mode)?;
                let stat = node.stat;
                changes.push(change(path, EventType::NodeCreated, &stat));
                self.count_child(path, zxid, true, undo);
                undo.push((path, self.replace(path, Some(node))));
                Ok((path, stat))
            }
            Op::SetData(path, data, version) => {
                let mut node = self.check(*path, *version)?.clone();
                let grows = has_more_partitions(&node.data, data);
                node.data = data.clone();
                node.stat.mzxid = zxid;
                node.stat.version += 1;
                let stat = node.stat;
                changes.push(change(*path, EventType::NodeDataChanged, &stat));
                if grows {
                    changes.push(change(*path, EventType::NodeChildrenChanged, &stat));
                }
                undo.push((*path, self.replace(*path, Some(node))));
                Ok((*path, stat))
            }
            Op::Delete(path, version) => {
                let node = self.check(*path, *version)?;
                if node.children > 0 {
                    return Err(ZooKeeperError::NotEmpty);
                }
                changes.push(change(*path, EventType::NodeDeleted, &node.stat));
                self.count_child(*path, zxid, false, undo);
                undo.push((*path, self.replace(*path, None)));
                Ok((*path, Stat::default()))
            }
        }
    }

    /// Returns the znode if it exists and has this version.
    fn check(&self, path: Path, version: Option<u32>) -> Result<&Znode, ZooKeeperError> {
        let node = self.get(path).ok_or(ZooKeeperError::NoNode)?;
        if version.is_some_and(|version| version != node.stat.version) {
            return Err(ZooKeeperError::BadVersion);
        }
        Ok(node)
    }

    fn created(
        &self,
        zxid: Zxid,
        session: SessionId,
        path: Path,
        data: &Data,
        mode: CreateMode,
    ) -> Result<(Path, Znode), ZooKeeperError> {
        let parent = match path.parent() {
            Some(parent) => Some(self.get(parent).ok_or(ZooKeeperError::NoNode)?),
            None => None,
        };
        let path = match (mode, parent) {
            (CreateMode::PersistentSequential, Some(parent)) => path.with_sequence(parent.created),
            _ => path,
        };
        if self.nodes.contains_key(&path) {
            return Err(ZooKeeperError::NodeExists);
        }
        let ephemeral_owner = if mode == CreateMode::Ephemeral { session } else { SessionId(0) };
        let stat = Stat { czxid: zxid, mzxid: zxid, pzxid: zxid, ephemeral_owner, ..Stat::default() };
        Ok((path, Znode { data: data.clone(), stat, created: 0, children: 0 }))
    }

    /// Updates the parent of `path` after a child is added or removed.
    fn count_child(&mut self, path: Path, zxid: Zxid, more: bool, undo: &mut Vec<(Path, Option<Znode>)>) {
        let Some(parent) = path.parent() else { return };
        let Some(node) = self.nodes.get_mut(&parent) else { return };
        undo.push((parent, Some(node.clone())));
        node.stat.cversion += 1;
        node.stat.pzxid = zxid;
        if more {
            node.created += 1;
            node.children += 1;
        } else {
            node.children = node.children.saturating_sub(1);
        }
    }

    /// Replaces the znode at `path` with `node` and returns the previous one.
    fn replace(&mut self, path: Path, node: Option<Znode>) -> Option<Znode> {
        let owner = node.as_ref().map_or(SessionId(0), |node| node.stat.ephemeral_owner);
        let before = match node {
            Some(node) => self.nodes.insert(path, node),
            None => self.nodes.remove(&path),
        };
        let owner_before = before.as_ref().map_or(SessionId(0), |node| node.stat.ephemeral_owner);
        if owner_before != owner {
            if let Some(paths) = self.ephemerals.get_mut(&owner_before) {
                paths.remove(&path);
                if paths.is_empty() {
                    self.ephemerals.remove(&owner_before);
                }
            }
            if owner != SessionId(0) {
                self.ephemerals.entry(owner).or_default().insert(path);
            }
        }
        before
    }
}

const fn change(path: Path, event: EventType, stat: &Stat) -> Change {
    Change { path, event, version: stat.version, owner: stat.ephemeral_owner }
}

/// Whether a topic has more partitions than before.
fn has_more_partitions(before: &Data, after: &Data) -> bool {
    match (before, after) {
        (Data::Topic(before), Data::Topic(after)) => after.partitions.len() > before.partitions.len(),
        _ => false,
    }
}

/// The range of paths that contains the children of `path`, or `None` if it cannot have children.
fn children_of(path: Path) -> Option<RangeInclusive<Path>> {
    Some(match path {
        Path::BrokerIds => Path::Broker(NodeId(0))..=Path::Broker(NodeId(u16::MAX)),
        Path::Topics => Path::Topic(TopicId(0))..=Path::Topic(TopicId(u16::MAX)),
        Path::Topic(topic) => {
            let at = |partition| Path::PartitionState(TopicPartition { topic, partition });
            at(0)..=at(u16::MAX)
        }
        Path::ConfigChanges => Path::ConfigChange(0)..=Path::ConfigChange(u32::MAX),
        Path::IsrChanges => Path::IsrChange(0)..=Path::IsrChange(u32::MAX),
        Path::LogDirEvents => Path::LogDirEvent(0)..=Path::LogDirEvent(u32::MAX),
        _ => return None,
    })
}
