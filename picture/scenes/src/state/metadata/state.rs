//! What a snapshot keeps of the store and of the brokers' copies. Logs, trees and images are shared with the nodes.

use super::entry::{self, Key, Value};
use super::index;
use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicId};
use kraftscope_core::kraft::QuorumDisk;
use kraftscope_core::metadata::image::Image;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::process::{Broker, Process};
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::sim::Sim;
use kraftscope_core::sort::Order;
use kraftscope_core::view::Health;
use kraftscope_core::view::records::{MetadataLog, default_log_node};
use kraftscope_core::world::words::Names;
use kraftscope_core::znode::Path;
use kraftscope_core::zookeeper::Database;
use std::cmp::Reverse;
use std::ops::Range;
use std::sync::Arc;

/// How many of the latest changes can decide what is on screen.
pub(crate) const RECENT: usize = 64;

/// The metadata of a cluster at one event.
#[derive(Debug, PartialEq)]
pub(crate) struct Metadata {
    /// The topics' names according to the store.
    pub(crate) names: Names,
    pub(crate) store: Store,
    pub(crate) copies: Vec<BrokerCopy>,
}

#[derive(Debug, PartialEq)]
pub(crate) enum Store {
    Log(Box<LogStore>),
    Tree(TreeStore),
}

/// The most up-to-date replica of the metadata log.
#[derive(Debug, PartialEq)]
pub(crate) struct LogStore {
    pub(crate) owner: NodeId,
    pub(crate) disk: QuorumDisk,
    /// The first offset after the latest snapshot.
    pub(crate) start: Offset,
    /// The offsets from `start` on that hold something other than a no-op.
    pub(crate) changes: Vec<Offset>,
    /// The highest high watermark that a running node knows.
    pub(crate) committed: Offset,
    pub(crate) replicas: Vec<LogReplica>,
}

/// A controller's log, compared with the owner's.
#[derive(Debug, PartialEq)]
pub(crate) struct LogReplica {
    pub(crate) node: NodeId,
    /// The logs are the same before this offset.
    pub(crate) shared_end: Offset,
    pub(crate) end: Offset,
    /// The first change in a divergent tail, with the names of topics in that log.
    pub(crate) orphan: Option<(Offset, MetadataRecord, Names)>,
}

/// ZooKeeper's committed tree.
#[derive(Debug, PartialEq)]
pub(crate) struct TreeStore {
    pub(crate) database: Database,
    pub(crate) watches: Vec<(Path, NodeId)>,
    /// The number of servers that serve clients.
    pub(crate) serving: usize,
    /// The znodes of topics and partitions that changed last, the newest first. Internal topics follow the others.
    /// The newest state leads the list, because a small stage has room for only one branch.
    pub(crate) recent: Vec<Path>,
}

/// What one broker has.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct BrokerCopy {
    pub(crate) node: NodeId,
    /// `None` while it is down.
    pub(crate) image: Option<Arc<Image>>,
    controller: Option<NodeId>,
    /// The values that differ from the committed ones.
    pub(crate) stale: Vec<Key>,
    /// The first offsets that it has not fetched and applied.
    pub(crate) fetched: Offset,
    pub(crate) applied: Offset,
    /// The offsets that it has fetched but not applied, if they hold a change.
    pub(crate) pending: Option<Range<Offset>>,
    /// The offsets in the store that it has not fetched, if they hold a change.
    pub(crate) missing: Option<Range<Offset>>,
}

impl Metadata {
    pub(crate) fn of(sim: &Sim) -> Option<Metadata> {
        let world = sim.world();
        let mut names = world.names();
        let store = match world.zookeeper_database() {
            Some(database) => Store::Tree(TreeStore::of(sim, database, &names)),
            None => {
                let log = LogStore::of(sim)?;
                // The cluster's names come from the active controller, or else from what the brokers have applied.
                let is_unnamed = |offset: &Offset| match *log.record(*offset) {
                    MetadataRecord::Topic { topic, name } => names.0.get(usize::from(topic.0)) != Some(&name),
                    _ => false,
                };
                if world.active_controller() != Some(log.owner) && log.changes.iter().any(is_unnamed) {
                    names = MetadataLog::of(sim, log.owner)?.names(sim);
                }
                Store::Log(Box::new(log))
            }
        };
        let committed = committed_image(sim);
        let copies =
            world.of_kind(NodeKind::Broker).map(|slot| BrokerCopy::of(sim, slot.id, &store, committed));
        Some(Metadata { names, copies: copies.collect(), store })
    }

    pub(crate) fn copy(&self, node: NodeId) -> Option<&BrokerCopy> {
        self.copies.iter().find(|copy| copy.node == node)
    }
}

pub(crate) fn is_internal(names: &Names, topic: TopicId) -> bool {
    names.0.get(usize::from(topic.0)).is_some_and(|name| name.as_str().starts_with("__"))
}

/// The newest committed state that any node has. An active controller's own image also has its uncommitted changes.
fn committed_image(sim: &Sim) -> Option<&Image> {
    if let Some(ensemble) = sim.world().ensemble() {
        return Some(ensemble.image());
    }
    let images = sim.world().slots.iter().filter_map(|slot| match slot.process.as_ref()? {
        Process::Broker(broker) => Some((broker.applied(), &*broker.image)),
        process => process.control().map(|control| (control.stable().next(), control.stable().image())),
    });
    images.max_by_key(|(end, _)| *end).map(|(_, image)| image)
}

impl LogStore {
    fn of(sim: &Sim) -> Option<LogStore> {
        let owner = default_log_node(sim)?;
        let disk = MetadataLog::of(sim, owner)?.disk;
        let start = disk.snapshots.latest_id().map_or(disk.log.start(), |id| id.end);
        let quorums = sim.world().slots.iter().filter_map(|slot| slot.process.as_ref()?.quorum());
        let replicas = sim.world().of_kind(NodeKind::Controller).filter_map(|slot| {
            let own = MetadataLog::of(sim, slot.id)?;
            let shared_end = shared_end(disk, own.disk);
            let end = own.disk.log.end();
            let first = own.changes_in(shared_end..end).map(|changes| changes.start);
            let orphan =
                first.and_then(|offset| Some((offset, own.disk.log.get(offset)?.body, own.names(sim))));
            Some(LogReplica { node: slot.id, shared_end, end, orphan })
        });
        Some(LogStore {
            owner,
            disk: disk.clone(),
            start,
            changes: index::changes(&disk.log, start),
            committed: quorums.map(|quorum| quorum.committed()).fold(start, Offset::max),
            replicas: replicas.collect(),
        })
    }

    pub(crate) fn record(&self, offset: Offset) -> &MetadataRecord {
        self.disk.log.get(offset).map_or(&MetadataRecord::NoOp, |entry| &entry.body)
    }

    pub(crate) fn changes_in(&self, offsets: &Range<Offset>) -> &[Offset] {
        let rest = &self.changes[self.changes.partition_point(|offset| *offset < offsets.start)..];
        &rest[..rest.partition_point(|offset| *offset < offsets.end)]
    }
}

/// Where two logs stop being the same. Records with the same offset and epoch have the same predecessors.
fn shared_end(one: &QuorumDisk, other: &QuorumDisk) -> Offset {
    let differs =
        |end: &Offset| one.epoch_before(*end).zip(other.epoch_before(*end)).is_some_and(|(a, b)| a != b);
    (1..=one.log.end().min(other.log.end()).0).rev().map(Offset).find(|end| !differs(end)).unwrap_or_default()
}

impl TreeStore {
    fn of(sim: &Sim, database: &Database, names: &Names) -> TreeStore {
        let mut watches = Vec::new();
        let mut serving = 0;
        for slot in sim.world().of_kind(NodeKind::ZooKeeper) {
            let Some(Process::ZooKeeper(server)) = &slot.process else { continue };
            watches.extend(server.watches().iter().map(|(client, path, _)| (path, client)));
            serving += usize::from(server.is_serving() && slot.health == Health::Up);
        }
        let ranked = database.tree().iter().filter_map(|(path, znode)| {
            let topic = match path {
                Path::PartitionState(partition) => partition.topic,
                Path::Topic(topic) | Path::TopicConfig(topic) => topic,
                _ => return None,
            };
            // The partitions of a new topic count as one change, so that they keep their order.
            let is_initial = matches!(path, Path::PartitionState(_)) && znode.stat.version == 0;
            let changed =
                if is_initial { database.tree().get(Path::Topic(topic)).unwrap_or(znode) } else { znode };
            Some((is_internal(names, topic), Reverse(changed.stat.mzxid), path))
        });
        let mut ranked: Vec<_> = ranked.collect();
        ranked.order();
        if let Some(state) = ranked.iter().position(|it| matches!(it, (false, _, Path::PartitionState(_)))) {
            ranked[..=state].rotate_right(1);
        }
        let recent = ranked.into_iter().take(RECENT).map(|(.., path)| path).collect();
        TreeStore { database: database.clone(), watches, serving, recent }
    }
}

impl BrokerCopy {
    fn of(sim: &Sim, node: NodeId, store: &Store, committed: Option<&Image>) -> BrokerCopy {
        let mut copy = BrokerCopy { node, ..BrokerCopy::default() };
        if let (Store::Log(log), Some(own)) = (store, MetadataLog::of(sim, node)) {
            copy.fetched = own.disk.log.end();
            copy.applied = own.applied.unwrap_or(copy.fetched);
            let pending = copy.applied..copy.fetched;
            copy.pending = own.changes_in(pending.clone()).and(Some(pending));
            let missing = shared_end(&log.disk, own.disk)..log.disk.log.end();
            copy.missing = log.changes_in(&missing).first().and(Some(missing));
        }
        if let Some(broker) = sim.world().process(node).and_then(Process::broker) {
            copy.image = Some(Arc::clone(&broker.image));
            copy.controller = broker.controller();
            copy.stale =
                committed.map(|committed| stale_keys(sim, broker, store, committed)).unwrap_or_default();
        }
        copy
    }

    pub(crate) fn read(&self, key: Key) -> Value {
        match (key, &self.image) {
            (Key::Controller, _) => self.controller.map_or(Value::Unknown, Value::Node),
            (_, Some(image)) => key.read(image),
            (_, None) => Value::Unknown,
        }
    }
}

fn stale_keys(sim: &Sim, broker: &Broker, store: &Store, committed: &Image) -> Vec<Key> {
    let world = sim.world();
    let has_leaders = world.genesis.mode.replication() == ReplicationPlane::Isr;
    let mut keys = Vec::new();
    let controller = match store {
        Store::Log(log) => {
            if broker.applied() < log.start || !log.changes_in(&(broker.applied()..log.committed)).is_empty()
            {
                keys = entry::differences(committed, &broker.image, has_leaders);
            }
            world.active_controller().filter(|active| *active == log.owner)
        }
        Store::Tree(_) => {
            keys = entry::differences(committed, &broker.image, has_leaders);
            // Only a topic's replicas read its settings.
            let hosts = |topic| broker.replicas.partitions().keys().any(|partition| partition.topic == topic);
            keys.retain(|key| !matches!(*key, Key::Setting(topic, _) if !hosts(topic)));
            world.ensemble().and_then(|ensemble| ensemble.controller())
        }
    };
    // A log always names a leader, but `/controller` can be absent.
    let is_settled = controller.is_some() || matches!(store, Store::Tree(_));
    if is_settled && broker.controller().is_some_and(|believed| Some(believed) != controller) {
        keys.push(Key::Controller);
    }
    keys
}
