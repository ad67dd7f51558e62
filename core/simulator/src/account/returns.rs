//! The brokers that have come back: how they rejoined an ISR, or why they could not start.

use super::state::{leader, log_of, reached};
use super::{Account, notes_after, notes_back_from};
use crate::history::Replay;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeList, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Record;
use kraftscope_protocol::znode::ZooKeeperError;

/// The first follower that has joined the ISR and is still in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rejoining {
    /// The follower.
    pub broker: NodeId,
    /// All such followers.
    pub brokers: NodeList,
    /// Whether it was the leader when it left.
    pub has_led: bool,
    /// Whether it had no replica at the start.
    pub is_new: bool,
    /// Whether its disk was replaced.
    pub is_wiped: bool,
    /// The divergent tail that it deleted.
    pub truncation: Option<Truncation>,
}

/// Records that a replica has deleted because the leader lacks them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Truncation {
    /// The series of records.
    pub records: Vec<Record>,
    /// Whether the producer's retries have brought all of them back.
    pub is_resent: bool,
}

impl Account<'_> {
    /// `None` if no follower has joined this partition's ISR.
    pub fn rejoining(&self, own: TopicPartition) -> Option<Rejoining> {
        let sim = self.history.sim();
        let leader = leader(sim, own)?;
        let followers = reached(sim, leader, sim.world().registration(own)?.isr).without(leader);
        let proposals = self.notes().filter_map(|log| match log.note {
            Note::IsrExpandProposed { partition, joining, .. } if partition == own => Some(joining),
            _ => None,
        });
        let joined: Vec<NodeId> = proposals.filter(|node| followers.contains(*node)).collect();
        let broker = *joined.first()?;
        Some(Rejoining {
            broker,
            brokers: followers.iter().filter(|node| joined.contains(node)).collect(),
            has_led: self.has_left_as_leader(broker, own),
            is_new: self.before().world().registration(own).is_none_or(|old| !old.replicas.contains(broker)),
            is_wiped: self
                .notes()
                .any(|log| matches!(log.note, Note::DiskReplaced { node, .. } if node == broker)),
            truncation: self.truncation(broker, own),
        })
    }

    /// The brokers that were restarted too early for ZooKeeper, and have stopped again.
    pub fn failed_starts(&self) -> Vec<NodeId> {
        let failures =
            self.notes().filter(|log| log.note == Note::StartupFailed { error: ZooKeeperError::NodeExists });
        let unrepaired = failures.filter(|failure| {
            !notes_after(self.history, failure.event)
                .any(|log| log.node == failure.node && matches!(log.note, Note::Started { .. }))
        });
        unrepaired.filter_map(|failure| failure.node).collect()
    }

    fn has_left_as_leader(&self, broker: NodeId, own: TopicPartition) -> bool {
        let departure = notes_back_from(self.history, self.history.event()).find(|log| {
            matches!(log.note, Note::IsrChanged { partition, old, new, .. }
                if partition == own && old.contains(broker) && !new.contains(broker))
        });
        let left = departure.map_or(self.start.event, |log| log.event);
        // A broker that had stepped down before the start only catches up.
        let replica =
            self.before().world().process(broker).and_then(|it| it.broker()?.replicas.partition(own));
        if left <= self.start.event && replica.is_some_and(|replica| !replica.is_leader()) {
            return false;
        }
        let mut earlier =
            notes_back_from(self.history, left).filter(|log| log.node == Some(broker) && log.event < left);
        let role = earlier.find_map(|log| match log.note {
            Note::BecameLeader { partition, .. } if partition == own => Some(true),
            Note::BecameFollower { partition, .. } if partition == own => Some(false),
            _ => None,
        });
        role == Some(true)
    }

    fn truncation(&self, node: NodeId, own: TopicPartition) -> Option<Truncation> {
        let (event, end) =
            self.notes().filter(|log| log.node == Some(node)).find_map(|log| match log.note {
                Note::LogTruncated { partition, from, to, .. } if partition == own && to < from => {
                    Some((log.event, to))
                }
                _ => None,
            })?;
        let before = Replay::before(self.history, event);
        let old = log_of(before.sim(), node, own)?;
        let new = log_of(self.history.sim(), node, own)?;
        // Before 0.11, a follower also deletes records that the leader has.
        old.diverges_at(new, end, old.end()).filter(|offset| *offset == end)?;
        let deleted = || old.series(end, old.end());
        let is_resent = deleted().all(|(_, gone)| {
            new.series(end, new.end()).any(|(_, entry)| {
                entry.epoch > gone.epoch
                    && entry.body.producer == gone.body.producer
                    && entry.body.position_of(gone.body.value).is_some()
            })
        });
        Some(Truncation { records: deleted().map(|(_, entry)| entry.body).collect(), is_resent })
    }
}
