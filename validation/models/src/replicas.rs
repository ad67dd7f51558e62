//! The interface through which the rules access a partition: each replica's log and view of the partition, and the
//! quorum's state. Both the explorer's packed state and the state extracted from a running cluster implement it, so
//! both are checked against the same rules.
//!
//! Source: the variables of KafkaReplication.tla; FiniteReplicatedLog.tla, IdSequence.tla.

/// A replica index, starting at 0.
pub type Replica = u8;

/// A set of replicas: bit `r` for replica `r`.
pub type ReplicaSet = u32;

/// A record in a log, identified by its write and its leader epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The unique ID of the write.
    pub id: u32,
    /// The leader epoch of the replica that accepted the write.
    pub epoch: u32,
}

/// A leader, its epoch and the ISR, as stored by the quorum, sent in a request or known to a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct LeaderAndIsr {
    /// `None` before the first election or request.
    pub epoch: Option<u32>,
    /// `None` when there is no leader.
    pub leader: Option<Replica>,
    /// The in-sync replicas.
    pub isr: ReplicaSet,
}

/// The state that the rules read and modify.
pub trait Replicas {
    /// The number of replicas.
    fn count(&self) -> u8;
    /// The log end offset of `replica`.
    fn end(&self, replica: Replica) -> u32;
    /// The record at `offset`, or `None` at or past the end of the log.
    fn entry(&self, replica: Replica, offset: u32) -> Option<Entry>;
    /// The high watermark of `replica`.
    fn hw(&self, replica: Replica) -> u32;
    /// The leader and ISR as `replica` sees them.
    fn believed(&self, replica: Replica) -> LeaderAndIsr;
    /// The authoritative leader and ISR, held by the controller.
    fn quorum(&self) -> LeaderAndIsr;
    /// The request that was sent for `epoch`, if any.
    fn request(&self, epoch: u32) -> Option<LeaderAndIsr>;
    /// The epoch of the next election. Every earlier epoch has a request.
    fn next_epoch(&self) -> u32;

    /// Appends a record to a log.
    fn append(&mut self, replica: Replica, entry: Entry);
    /// Truncates a log to `end`, which must not exceed its end offset.
    fn truncate(&mut self, replica: Replica, end: u32);
    /// Sets the high watermark of `replica`.
    fn set_hw(&mut self, replica: Replica, hw: u32);
    /// Sets the leader and ISR as `replica` sees them.
    fn believe(&mut self, replica: Replica, belief: LeaderAndIsr);
    /// Sets only the ISR as `replica` sees it.
    fn believe_isr(&mut self, replica: Replica, isr: ReplicaSet);
    /// Changes the quorum's ISR without starting a new epoch.
    fn set_quorum_isr(&mut self, isr: ReplicaSet);
    /// Starts the next epoch and sends its request.
    fn begin_epoch(&mut self, leader: Option<Replica>, isr: ReplicaSet);
    /// Allocates the next record ID.
    fn take_record_id(&mut self) -> u32;

    /// Whether a log with `end` records is full. Models have a limit; clusters do not.
    fn is_full(&self, end: u32) -> bool;
    /// Whether the bounds allow another record.
    fn has_record_left(&self) -> bool;
    /// Whether the bounds allow another epoch.
    fn has_epoch_left(&self) -> bool;

    /// Whether `replica` has a record at `offset`.
    #[inline]
    fn has_offset(&self, replica: Replica, offset: u32) -> bool {
        offset < self.end(replica)
    }

    /// The last record of a log.
    #[inline]
    fn last_entry(&self, replica: Replica) -> Option<Entry> {
        self.end(replica).checked_sub(1).and_then(|offset| self.entry(replica, offset))
    }

    /// Whether `replica` considers itself the leader. If so, it accepts writes, even if it has been replaced.
    #[inline]
    fn presumes_leadership(&self, replica: Replica) -> bool {
        self.believed(replica).leader == Some(replica)
    }

    /// Whether `follower` considers `leader` its leader.
    #[inline]
    fn is_following(&self, follower: Replica, leader: Replica) -> bool {
        self.believed(follower).leader == Some(leader)
    }

    /// Whether `leader` considers itself the leader and `follower` follows it in the same epoch.
    #[inline]
    fn is_following_epoch(&self, follower: Replica, leader: Replica) -> bool {
        self.presumes_leadership(leader)
            && self.is_following(follower, leader)
            && self.believed(follower).epoch == self.believed(leader).epoch
    }

    /// Whether `leader` is the quorum's leader, in the quorum's epoch. Only this leader can change the ISR.
    #[inline]
    fn is_true_leader(&self, leader: Replica) -> bool {
        let quorum = self.quorum();
        quorum.leader == Some(leader)
            && self.presumes_leadership(leader)
            && self.believed(leader).epoch == quorum.epoch
    }
}

/// The members of a set, in ascending order.
#[inline]
pub(crate) fn members(set: ReplicaSet) -> impl Iterator<Item = Replica> {
    (0..ReplicaSet::BITS as u8).filter(move |&replica| contains(set, replica))
}

/// Whether `replica` is in `set`.
#[inline]
pub(crate) const fn contains(set: ReplicaSet, replica: Replica) -> bool {
    set & (1 << replica) != 0
}
