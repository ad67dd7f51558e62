//! The things that a beat can be about. A script names them, and a scene says where they are.

use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicPartition};
use std::fmt;

/// How many records of each log a scene needs.
pub const CELLS: u32 = 16;

/// Something that can have a label, send a message or be framed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Place {
    Node(NodeId),
    Replica(Replica),
    Partition(TopicPartition),
    /// A broker in its role as the controller, in ZooKeeper mode.
    ControllerRole(NodeId),
    /// The controllers as a whole, while none of them is active.
    Controllers,
    /// The ZooKeeper ensemble as a whole.
    ZooKeeper,
    /// The object store of the remote tier.
    Store,
    /// The log cleaner.
    Cleaner,
    /// The scene as a whole. Its slot is the footer.
    Scene,
}

/// One broker's copy of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Replica {
    pub(crate) partition: TopicPartition,
    pub(crate) broker: NodeId,
}

/// The records of a replica from `from` up to but not including `to`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Records {
    pub(crate) replica: Replica,
    pub(crate) from: Offset,
    pub(crate) to: Offset,
}

impl Place {
    pub(crate) const fn replica(partition: TopicPartition, broker: NodeId) -> Place {
        Place::Replica(Replica { partition, broker })
    }

    /// A process that acts as the controller.
    pub(crate) const fn controller(node: NodeId) -> Place {
        match node.kind() {
            NodeKind::Broker => Place::ControllerRole(node),
            _ => Place::Node(node),
        }
    }

    /// The process that it is or belongs to.
    pub(crate) const fn node(self) -> Option<NodeId> {
        match self {
            Place::Node(node) | Place::ControllerRole(node) => Some(node),
            Place::Replica(replica) => Some(replica.broker),
            _ => None,
        }
    }

    pub(crate) const fn partition(self) -> Option<TopicPartition> {
        match self {
            Place::Partition(partition) => Some(partition),
            Place::Replica(replica) => Some(replica.partition),
            _ => None,
        }
    }

    /// What contains it, and represents it in a scene that does not draw it separately.
    pub(crate) fn parent(self) -> Option<Place> {
        match self {
            Place::Replica(_) | Place::ControllerRole(_) => self.node().map(Place::Node),
            Place::Node(node) if node.kind() == NodeKind::ZooKeeper => Some(Place::ZooKeeper),
            _ => None,
        }
    }
}

/// One word, for the keys of items.
impl fmt::Display for Place {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Place::Node(node) => write!(out, "{node}"),
            Place::Replica(Replica { partition, broker }) => {
                write!(out, "{broker}/{}", Place::Partition(partition))
            }
            Place::Partition(partition) => write!(out, "{}-{}", partition.topic.0, partition.partition),
            Place::ControllerRole(node) => write!(out, "{node}/controller"),
            Place::Controllers => out.write_str("controllers"),
            Place::ZooKeeper => out.write_str("zookeeper"),
            Place::Store => out.write_str("store"),
            Place::Cleaner => out.write_str("cleaner"),
            Place::Scene => out.write_str("scene"),
        }
    }
}

impl From<NodeId> for Place {
    fn from(node: NodeId) -> Place {
        Place::Node(node)
    }
}

impl From<Replica> for Place {
    fn from(replica: Replica) -> Place {
        Place::Replica(replica)
    }
}

impl Replica {
    pub(crate) const fn records(self, from: Offset, to: Offset) -> Records {
        Records { replica: self, from, to }
    }

    pub(crate) fn record(self, offset: Offset) -> Records {
        self.records(offset, offset.next())
    }
}

impl Records {
    /// Their offsets, as far back as a snapshot has records.
    pub(crate) fn offsets(self) -> impl DoubleEndedIterator<Item = Offset> {
        let first = self.from.0.max(self.to.0.saturating_sub(CELLS.into()));
        (first..self.to.0).map(Offset)
    }

    pub(crate) const fn last(self) -> Offset {
        Offset(self.to.0.saturating_sub(1))
    }
}
