//! Ordered lists of nodes: a fixed-capacity list that never allocates, and an unbounded list.

use super::node::NodeId;
use alloc::vec::Vec;
use core::fmt;
use core::hash::{Hash, Hasher};
use serde::{Deserialize, Serialize};

/// The maximum number of ids in a [`NodeList`].
pub const NODE_LIST_CAPACITY: u32 = 15;

/// A short list of nodes that never allocates, used for replicas, ISRs and voters. Order matters.
#[derive(Clone, Copy, Default, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct NodeList {
    length: u8,
    ids: [NodeId; NODE_LIST_CAPACITY as usize],
}

/// Compares only the ids in use, because the checker compares lists after every step.
impl PartialEq for NodeList {
    #[inline]
    fn eq(&self, other: &NodeList) -> bool {
        self.as_slice() == other.as_slice()
    }
}

impl Hash for NodeList {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (self.length, &self.ids).hash(state);
    }
}

impl NodeList {
    /// The empty list.
    pub const EMPTY: NodeList = NodeList { length: 0, ids: [NodeId(0); NODE_LIST_CAPACITY as usize] };

    /// Creates a list of these nodes.
    ///
    /// # Panics
    /// If there are more than [`NODE_LIST_CAPACITY`] nodes.
    pub fn of(ids: &[NodeId]) -> NodeList {
        ids.iter().copied().collect()
    }

    /// Creates a list of the brokers with these ids.
    pub fn brokers(numbers: &[u16]) -> NodeList {
        numbers.iter().map(|&n| NodeId::broker(n)).collect()
    }

    /// The nodes in order.
    pub fn as_slice(&self) -> &[NodeId] {
        &self.ids[..self.length as usize]
    }

    /// The nodes in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = NodeId> + Clone + '_ {
        self.as_slice().iter().copied()
    }

    /// The number of nodes.
    pub const fn len(&self) -> u32 {
        self.length as u32
    }

    /// Whether the list is empty.
    pub const fn is_empty(&self) -> bool {
        self.length == 0
    }

    /// Whether the list contains `id`.
    pub fn contains(&self, id: NodeId) -> bool {
        self.as_slice().contains(&id)
    }

    /// The first node.
    pub fn first(&self) -> Option<NodeId> {
        self.as_slice().first().copied()
    }

    /// Appends a node.
    ///
    /// # Panics
    /// If the list is full.
    pub fn push(&mut self, id: NodeId) {
        assert!(
            u32::from(self.length) < NODE_LIST_CAPACITY,
            "more than {NODE_LIST_CAPACITY} nodes in a list"
        );
        self.ids[self.length as usize] = id;
        self.length += 1;
    }

    /// Returns the list with `id` appended, unless it is already present.
    #[must_use]
    pub fn with(mut self, id: NodeId) -> NodeList {
        if !self.contains(id) {
            self.push(id);
        }
        self
    }

    /// Returns the list without `id`.
    #[must_use]
    pub fn without(&self, id: NodeId) -> NodeList {
        self.iter().filter(|&other| other != id).collect()
    }

    /// Returns the list sorted in ascending order.
    #[must_use]
    pub fn sorted(mut self) -> NodeList {
        let length = self.length as usize;
        self.ids[..length].sort();
        self
    }

    /// Whether every node of this list is in `other`.
    pub fn is_subset_of(&self, other: &NodeList) -> bool {
        self.iter().all(|id| other.contains(id))
    }

    /// Whether both lists contain the same nodes, in any order.
    pub fn same_members(&self, other: &NodeList) -> bool {
        self.len() == other.len() && self.is_subset_of(other)
    }
}

impl FromIterator<NodeId> for NodeList {
    fn from_iter<I: IntoIterator<Item = NodeId>>(ids: I) -> NodeList {
        let mut list = NodeList::EMPTY;
        for id in ids {
            list.push(id);
        }
        list
    }
}

/// Prints only the numbers, such as `[1, 2, 3]`, the way Kafka's tools print replica lists.
impl fmt::Display for NodeList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[")?;
        for (i, id) in self.iter().enumerate() {
            write!(f, "{}{}", if i == 0 { "" } else { ", " }, id.number())?;
        }
        f.write_str("]")
    }
}

impl fmt::Debug for NodeList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// An unbounded ordered list of nodes, such as all the brokers in a cluster. The first few are stored inline.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NodeVec {
    few: NodeList,
    more: Vec<NodeId>,
}

impl NodeVec {
    /// The nodes in order.
    pub fn iter(&self) -> impl DoubleEndedIterator<Item = NodeId> + Clone + '_ {
        self.few.iter().chain(self.more.iter().copied())
    }

    /// The node at this index.
    pub(crate) fn get(&self, place: u32) -> Option<NodeId> {
        match place.checked_sub(self.few.len()) {
            None => self.few.as_slice().get(place as usize).copied(),
            Some(place) => self.more.get(place as usize).copied(),
        }
    }

    /// The number of nodes.
    pub const fn len(&self) -> u32 {
        self.few.len() + self.more.len() as u32
    }

    /// Whether the list is empty.
    pub const fn is_empty(&self) -> bool {
        self.few.is_empty()
    }

    /// Whether the list contains `id`.
    pub fn contains(&self, id: NodeId) -> bool {
        self.few.contains(id) || self.more.contains(&id)
    }
}

impl From<NodeList> for NodeVec {
    fn from(few: NodeList) -> NodeVec {
        NodeVec { few, more: Vec::new() }
    }
}

impl FromIterator<NodeId> for NodeVec {
    fn from_iter<I: IntoIterator<Item = NodeId>>(ids: I) -> NodeVec {
        let mut crowd = NodeVec::default();
        for id in ids {
            if crowd.few.len() < NODE_LIST_CAPACITY {
                crowd.few.push(id);
            } else {
                crowd.more.push(id);
            }
        }
        crowd
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_list_has_room_for_every_broker() {
        let crowd: NodeVec = (1..=50).map(NodeId::broker).collect();
        assert_eq!((crowd.len(), crowd.iter().count()), (50, 50));
        assert_eq!(
            [0, 14, 15, 49, 50].map(|at| crowd.get(at).map(NodeId::number)),
            [Some(1), Some(15), Some(16), Some(50), None]
        );
        assert!(crowd.contains(NodeId::broker(40)) && !crowd.contains(NodeId::broker(51)));
    }
}
