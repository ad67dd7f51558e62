//! The selection, and the requests that the stage and the inspector send to the page.
//!
//! These are plain values. The only pixel coordinates are the position where a menu opens.

use kraftscope_core::account::journey::Track;
use kraftscope_core::beats::METADATA_PARTITION;
use kraftscope_core::id::{NodeId, Offset, PacketId, Text, TopicPartition};
use kraftscope_core::node::Timer;
use kraftscope_core::world::action::Action;
use kraftscope_core::znode::Path;
use kraftscope_scenes::controls::Setting;
use kraftscope_scenes::{Hit, Query};
use serde::{Deserialize, Serialize};

/// A selectable part of the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Selection {
    /// A process: a controller, broker, producer or consumer.
    Node(NodeId),
    /// A partition: the whole row.
    Partition(TopicPartition),
    /// One replica: a cell of the matrix.
    Replica {
        /// The replica's partition.
        partition: TopicPartition,
        /// The broker that hosts the replica.
        broker: NodeId,
    },
    /// One record of one replica.
    Record {
        /// The record's partition.
        partition: TopicPartition,
        /// The broker that hosts the replica.
        broker: NodeId,
        /// The record's offset.
        offset: Offset,
    },
    /// One record of a controller's metadata log.
    MetadataRecord {
        /// The controller that holds the log.
        controller: NodeId,
        /// The record's offset.
        offset: Offset,
    },
    /// A consumer group.
    Group(Text),
    /// A rack of brokers.
    Rack(char),
    /// A site of a stretched cluster.
    Site(Text),
    /// The object store of a cluster with tiered storage.
    Store,
    /// A znode in ZooKeeper's tree.
    #[serde(skip)]
    Znode(Path),
    /// A message. A click opens its card instead of selecting it.
    #[serde(skip)]
    Flight(PacketId),
    /// An armed timer, a session or a countdown.
    #[serde(skip)]
    Timer(NodeId, Timer),
    /// The link between two nodes, in both directions.
    Link {
        /// One end.
        from: NodeId,
        /// The other end.
        to: NodeId,
    },
}

impl From<Hit> for Selection {
    fn from(hit: Hit) -> Selection {
        match hit {
            Hit::Node(node) => Selection::Node(node),
            Hit::Partition(partition) => Selection::Partition(partition),
            Hit::Replica(partition, broker) => Selection::Replica { partition, broker },
            Hit::Record(METADATA_PARTITION, controller, offset) => {
                Selection::MetadataRecord { controller, offset }
            }
            Hit::Record(partition, broker, offset) => Selection::Record { partition, broker, offset },
            Hit::Group(group) => Selection::Group(group),
            Hit::Link(from, to) => Selection::Link { from, to },
            Hit::Rack(rack) => Selection::Rack(rack),
            Hit::Site(name) => Selection::Site(name),
            Hit::Store => Selection::Store,
            Hit::Znode(path) => Selection::Znode(path),
            Hit::Flight(packet) => Selection::Flight(packet),
            Hit::Timer(node, timer) => Selection::Timer(node, timer),
        }
    }
}

impl Selection {
    /// What represents it in a scene.
    pub const fn hit(self) -> Hit {
        match self {
            Selection::Node(node) => Hit::Node(node),
            Selection::MetadataRecord { controller, offset } => {
                Hit::Record(METADATA_PARTITION, controller, offset)
            }
            Selection::Partition(partition) => Hit::Partition(partition),
            Selection::Replica { partition, broker } => Hit::Replica(partition, broker),
            Selection::Record { partition, broker, offset } => Hit::Record(partition, broker, offset),
            Selection::Group(group) => Hit::Group(group),
            Selection::Link { from, to } => Hit::Link(from, to),
            Selection::Rack(rack) => Hit::Rack(rack),
            Selection::Site(name) => Hit::Site(name),
            Selection::Store => Hit::Store,
            Selection::Znode(path) => Hit::Znode(path),
            Selection::Flight(packet) => Hit::Flight(packet),
            Selection::Timer(node, timer) => Hit::Timer(node, timer),
        }
    }

    /// What *Why?* asks about it.
    pub fn query(self) -> Query {
        let query = Query::STEP.within(self.partition()).about(self.node());
        match self {
            Selection::Record { offset, .. } | Selection::MetadataRecord { offset, .. } => query.at(offset),
            _ => query,
        }
    }

    /// The process that the selection belongs to, if any.
    pub const fn node(self) -> Option<NodeId> {
        match self {
            Selection::Node(node) | Selection::Timer(node, _) => Some(node),
            Selection::Replica { broker, .. } | Selection::Record { broker, .. } => Some(broker),
            Selection::MetadataRecord { controller, .. } => Some(controller),
            Selection::Link { from, .. } => Some(from),
            Selection::Partition(_)
            | Selection::Group(_)
            | Selection::Rack(_)
            | Selection::Site(_)
            | Selection::Store
            | Selection::Flight(_)
            | Selection::Znode(_) => None,
        }
    }

    /// The partition that the selection belongs to, if any.
    pub const fn partition(self) -> Option<TopicPartition> {
        match self {
            Selection::Partition(partition)
            | Selection::Replica { partition, .. }
            | Selection::Record { partition, .. } => Some(partition),
            Selection::Node(_)
            | Selection::MetadataRecord { .. }
            | Selection::Group(_)
            | Selection::Rack(_)
            | Selection::Site(_)
            | Selection::Store
            | Selection::Flight(_)
            | Selection::Znode(_)
            | Selection::Timer(..)
            | Selection::Link { .. } => None,
        }
    }
}

/// A position in the window, in CSS pixels from its top left corner.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct WindowPoint {
    /// The distance from the left edge.
    pub x: f64,
    /// The distance from the top edge.
    pub y: f64,
}

/// A request from the stage or the inspector to the page.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Ask {
    /// Set or clear the selection.
    Select(Option<Selection>),
    /// The pointer has moved onto a message, or away from it.
    Point(bool),
    /// This target was clicked at this position.
    Click(Selection, WindowPoint),
    /// Open this target's context menu.
    Menu(Selection, WindowPoint),
    /// Open the values of this setting.
    Setting(Setting, WindowPoint),
    /// Perform this action now.
    Act(Action),
    /// Open the Why card with this question.
    Why(Query),
    /// Follow this record.
    Follow(Track),
    /// Have this producer send a record to this partition, and follow it.
    Send(NodeId, TopicPartition),
}
