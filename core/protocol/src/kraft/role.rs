//! The roles of a metadata log replica, and the state of each.
//!
//! The epoch, known leader and vote are not duplicated here. They are in the `quorum-state` file
//! ([`crate::node::ElectionState`]), which is written before each role change, so memory and disk cannot differ.
//! Invariants: only the leader has leader state; only prospectives and candidates hold ballots.
//!
//! Source: `QuorumState`, `UnattachedState`, `ProspectiveState`, `CandidateState`, `FollowerState`, `ResignedState`,
//! `EpochElection`.

use super::fetch_snapshot::Download;
use super::leader::LeaderState;
use crate::id::{NodeId, NodeList};
use crate::quorum::{Tally, tally};
use crate::time::Span;
use crate::voters::VoterSet;
use alloc::boxed::Box;
use serde::Serialize;

/// The role of one replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Role {
    /// Has no leader. A voter waits for its election timer; both voters and observers may query other nodes for the
    /// leader.
    Unattached {},
    /// Requests pre-votes in its current epoch (KIP-996).
    Prospective {
        /// The number of consecutive elections, starting at 1. Used only by the backoff in 3.9 and 4.0.
        retries: u32,
        /// The responses so far.
        ballots: Ballots,
    },
    /// Requests votes in a new epoch.
    Candidate {
        /// See `Prospective`.
        retries: u32,
        /// The responses so far.
        ballots: Ballots,
        /// Whether the election was lost and the backoff timer is running (3.9, 4.0).
        backing_off: bool,
        /// Whether the election timer expired during the backoff.
        timed_out: bool,
    },
    /// Leads the quorum.
    Leader(LeaderState),
    /// Fetches from the leader.
    Follower {
        /// The leader being followed.
        leader: NodeId,
        /// Whether a fetch from this leader has succeeded. After that, pre-votes are rejected.
        has_fetched_from_leader: bool,
        /// Set after the leader resigns: how long to wait before starting an election, in place of the fetch timeout.
        succeeds_after: Option<Span>,
        /// The snapshot being fetched instead of records.
        fetching_snapshot: Option<Box<Download>>,
        /// See [`UpdatePeriod`].
        update: UpdatePeriod,
    },
    /// Was the leader of this epoch and is notifying the voters of its resignation.
    Resigned {
        /// Voters that have not acknowledged EndQuorumEpoch.
        unacknowledged: NodeList,
        /// The other voters by descending log end offset.
        preferred_successors: NodeList,
    },
}

impl Role {
    /// Kafka's name for the role.
    pub const fn name(&self) -> &'static str {
        match self {
            Role::Unattached {} => "Unattached",
            Role::Prospective { .. } => "Prospective",
            Role::Candidate { .. } => "Candidate",
            Role::Leader(_) => "Leader",
            Role::Follower { .. } => "Follower",
            Role::Resigned { .. } => "Resigned",
        }
    }

    /// The ballots of the election that this replica is running in.
    pub const fn ballots(&self) -> Option<&Ballots> {
        match self {
            Role::Prospective { ballots, .. } | Role::Candidate { ballots, .. } => Some(ballots),
            Role::Unattached {} | Role::Leader(_) | Role::Follower { .. } | Role::Resigned { .. } => None,
        }
    }

    /// The state of a leader.
    pub const fn as_leader(&self) -> Option<&LeaderState> {
        match self {
            Role::Leader(leader) => Some(leader),
            _ => None,
        }
    }
}

/// The wait before a follower asks the leader to change its entry in the voter set.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum UpdatePeriod {
    /// There is nothing to change.
    #[default]
    Idle,
    /// The `UpdateVoterSet` timer is running.
    Running,
    /// The request is sent as soon as the connection to the leader is free.
    Over,
}

/// The responses to one round of Vote requests (`EpochElection`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Ballots {
    /// Voters that granted their vote, starting with the nominee.
    pub granted: NodeList,
    /// Voters that rejected the request.
    pub refused: NodeList,
}

impl Ballots {
    /// The nominee votes for itself.
    pub(crate) fn of(nominee: NodeId) -> Ballots {
        Ballots { granted: NodeList::of(&[nominee]), refused: NodeList::EMPTY }
    }

    /// Records a response. A second response from the same voter replaces the first.
    pub(crate) fn record(&mut self, voter: NodeId, granted: bool) {
        let (into, from) = if granted {
            (&mut self.granted, &mut self.refused)
        } else {
            (&mut self.refused, &mut self.granted)
        };
        *into = into.with(voter);
        *from = from.without(voter);
    }

    /// Whether this voter has answered.
    pub(crate) fn has_answered(&self, voter: NodeId) -> bool {
        self.granted.contains(voter) || self.refused.contains(voter)
    }

    /// The current result among these voters.
    pub(crate) fn tally(&self, voters: &VoterSet) -> Tally {
        let unanswered = voters.ids().iter().filter(|&id| !self.has_answered(id)).count();
        tally(voters.len(), self.granted.len(), unanswered as u32)
    }
}
