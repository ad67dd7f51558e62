//! The watches that clients have set on one member. Each fires once, and only on that member.
//!
//! Source: `WatchManager`, `DataTree.setWatches`.
//!
//! Left out: persistent and recursive watches, and watch removal by a client.

use super::tree::{Change, Tree};
use crate::id::NodeId;
use crate::short::ShortSet;
use crate::wire::WatchKind;
use crate::znode::{EventType, Path, Zxid};
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use serde::Serialize;

/// A triggered watch: the client, the path and the event type.
pub type Fired = (NodeId, Path, EventType);

/// The data and child watches on one member.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct WatchManager {
    /// Watches on a znode's data, including znodes that do not exist yet.
    data: BTreeMap<Path, ShortSet<NodeId>>,
    children: BTreeMap<Path, ShortSet<NodeId>>,
}

impl WatchManager {
    /// Registers a watch for `client`.
    pub fn add(&mut self, client: NodeId, path: Path, kind: WatchKind) {
        let watches = match kind {
            WatchKind::Data | WatchKind::Exists => &mut self.data,
            WatchKind::Children => &mut self.children,
        };
        watches.entry(path).or_default().insert(client);
    }

    /// All watches: the client, the path, and whether it is a child watch.
    pub fn iter(&self) -> impl Iterator<Item = (NodeId, Path, bool)> + '_ {
        let data = self.data.iter().map(|watched| (watched, false));
        let children = self.children.iter().map(|watched| (watched, true));
        data.chain(children)
            .flat_map(|((path, who), is_children)| who.iter().map(move |id| (*id, *path, is_children)))
    }

    /// The clients that watch this znode's data or children.
    pub fn of(&self, path: Path) -> impl Iterator<Item = NodeId> + '_ {
        let watching = [&self.data, &self.children].into_iter().filter_map(move |watches| watches.get(&path));
        watching.flatten().copied()
    }

    /// Removes the watches of a disconnected client.
    pub fn remove(&mut self, client: NodeId) {
        for watches in [&mut self.data, &mut self.children] {
            watches.retain(|_, clients| {
                clients.remove(&client);
                !clients.is_empty()
            });
        }
    }

    /// Removes all watches.
    pub fn clear(&mut self) {
        self.data.clear();
        self.children.clear();
    }

    /// Removes the watches that this change triggers and appends them to `fired`.
    pub fn fire(&mut self, change: &Change, fired: &mut Vec<Fired>) {
        let path = change.path;
        // Kafka's controller watches each topic for new partitions. Here, clients that watch the topic list are
        // notified instead, and their watch stays registered.
        if change.event == EventType::NodeChildrenChanged {
            let watching = path.parent().and_then(|parent| self.children.get(&parent));
            fired.extend(
                watching.into_iter().flatten().map(|client| (*client, path, EventType::NodeDataChanged)),
            );
            return;
        }
        let own = self.data.remove(&path).unwrap_or_default();
        fired.extend(own.iter().map(|client| (*client, path, change.event)));
        if change.event == EventType::NodeDataChanged {
            return;
        }
        if change.event == EventType::NodeDeleted {
            // A client with both watches is notified only once.
            let also = self.children.remove(&path).unwrap_or_default();
            fired.extend(
                also.iter()
                    .filter(|client| !own.contains(client))
                    .map(|client| (*client, path, change.event)),
            );
        }
        if let Some(parent) = path.parent() {
            let of_parent = self.children.remove(&parent).unwrap_or_default();
            fired
                .extend(of_parent.into_iter().map(|client| (client, parent, EventType::NodeChildrenChanged)));
        }
    }

    /// Restores a reconnecting client's watches. Watches on znodes that changed after `seen` fire immediately.
    pub fn set_again(
        &mut self,
        client: NodeId,
        watches: Vec<(Path, WatchKind)>,
        seen: Zxid,
        tree: &Tree,
        fired: &mut Vec<Fired>,
    ) {
        for (path, kind) in watches {
            let event = match (kind, tree.get(path)) {
                (WatchKind::Exists, Some(_)) => Some(EventType::NodeCreated),
                (WatchKind::Data | WatchKind::Children, None) => Some(EventType::NodeDeleted),
                (WatchKind::Data, Some(node)) if node.stat.mzxid > seen => Some(EventType::NodeDataChanged),
                (WatchKind::Children, Some(node)) if node.stat.pzxid > seen => {
                    Some(EventType::NodeChildrenChanged)
                }
                (WatchKind::Exists, None) | (WatchKind::Data | WatchKind::Children, Some(_)) => None,
            };
            match event {
                Some(event) => fired.push((client, path, event)),
                None => self.add(client, path, kind),
            }
        }
    }
}
