//! The reason codes used in notes.

use serde::Serialize;

/// Why a vote was rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum VoteRefusal {
    /// The candidate's epoch is older (`FENCED_LEADER_EPOCH`).
    OldEpoch,
    /// The candidate's log is behind.
    LogBehind,
    /// The voter has already voted for another candidate in this epoch.
    VotedForOther,
    /// The voter already knows the leader of this epoch.
    LeaderKnown,
    /// The request is a pre-vote, and the leader is still responding to fetches (KIP-996).
    LeaderAlive,
    /// The voter is a candidate itself, or has resigned in this epoch.
    OwnCandidacy,
    /// The voter is the leader of this epoch.
    IsLeader,
    /// The request was malformed or meant for another voter.
    Invalid,
    /// A student's rule refused a vote that Kafka would have granted.
    ByRule,
}

/// Why a leader of the metadata quorum resigned.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum ResignReason {
    /// No majority fetched within the check-quorum timeout.
    CheckQuorum,
    /// The user or a graceful shutdown requested it.
    Asked,
    /// It was the leader of this epoch before a restart.
    Restarted,
    /// A voter set that excludes it was committed.
    Removed,
    /// The controller running on it failed.
    ControllerFailed,
}

/// Why a replica of the metadata log halted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum HaltReason {
    /// A fetched snapshot does not extend past the log that it should replace.
    SnapshotBehindLog,
    /// Following the leader would require truncating records that this replica knows to be committed.
    TruncationBelowHw,
    /// The leader's high watermark decreased.
    HwWentBack,
    /// An epoch has two leaders, this replica was wrongly named as the leader, or (up to 3.7) the leader is not in its
    /// voter list.
    InconsistentLeader,
}

/// Why a partition's registration changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum ChangeReason {
    /// A broker was fenced.
    Fenced,
    /// A broker was unfenced.
    Unfenced,
    /// A broker is performing a controlled shutdown.
    ControlledShutdown,
    /// A broker restarted, and its previous incarnation was cleaned up.
    Restarted,
    /// The leader requested the change (AlterPartition).
    AlterPartition,
    /// Preferred leader election.
    PreferredElection,
    /// Unclean leader election.
    UncleanElection,
    /// A broker was unregistered.
    Unregistered,
    /// A reassignment.
    Reassignment,
    /// A broker's znode disappeared (ZooKeeper mode).
    BrokerFailed,
    /// A broker's znode reappeared (ZooKeeper mode).
    BrokerStarted,
    /// A newly elected controller checked every partition (ZooKeeper mode).
    ControllerElected,
    /// The log directory of a replica is offline.
    LogDirOffline,
}

/// How a partition's leader was chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum LeaderChoice {
    /// The first replica in the assignment.
    Preferred,
    /// The first eligible replica in assignment order that is in the ISR.
    InSync,
    /// From the ELR, because the ISR is empty (KIP-966). The new leader has every committed record.
    Eligible,
    /// The last known leader, because the ISR and ELR are both empty (KIP-966). Records may be lost.
    LastKnown,
    /// From outside the ISR. Records may be lost.
    Unclean,
}
