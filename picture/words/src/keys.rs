//! The translation keys for the core's enums.
//!
//! Each variant is listed here, so adding or renaming one is a compile error until it has a key.

use kraftscope_core::note::NoteLane;
use kraftscope_core::{check, client, config, note, record, replication, view, znode};

/// The lane's name as used in keys.
pub const fn lane_name(lane: NoteLane) -> &'static str {
    match lane {
        NoteLane::Elections => "elections",
        NoteLane::Isr => "isr",
        NoteLane::Commits => "commits",
        NoteLane::Clients => "clients",
        NoteLane::Faults => "faults",
    }
}

/// An enum whose variants are translated in the language files.
pub trait Key: Copy {
    /// The last part of the variant's keys.
    fn key(self) -> &'static str;
}

macro_rules! keys {
    ($($type:path: [$($prefix:literal)+] $($variant:ident)+;)*) => {
        $(impl Key for $type {
            fn key(self) -> &'static str {
                match self {
                    $(Self::$variant => stringify!($variant),)+
                }
            }
        })*

        /// For each enum, the prefixes that its keys are used with, and the keys.
        #[cfg(test)]
        pub(super) const ALL: &[(&[&str], &[&str])] = &[$((&[$($prefix),+], &[$(stringify!($variant)),+]),)*];
    };
}

keys! {
    note::VoteRefusal: ["reason.vote" "beat.refusal" "scene.refusal"]
        OldEpoch LogBehind VotedForOther LeaderKnown LeaderAlive OwnCandidacy IsLeader Invalid ByRule;
    note::HaltReason: ["reason.halt"]
        SnapshotBehindLog TruncationBelowHw HwWentBack InconsistentLeader;
    note::ResignReason: ["reason.resign"]
        CheckQuorum Asked Restarted Removed ControllerFailed;
    note::ChangeReason: ["reason.change"]
        Fenced Unfenced ControlledShutdown Restarted AlterPartition PreferredElection UncleanElection
        Unregistered Reassignment BrokerFailed BrokerStarted LogDirOffline ControllerElected;
    note::LeaderChoice: ["reason.choice"]
        Preferred InSync Eligible LastKnown Unclean;
    record::TopicConfig: ["word.config"]
        MinInsyncReplicas UncleanLeaderElectionEnable SegmentBytes SegmentMs RetentionBytes RetentionMs
        CleanupPolicy MinCleanableDirtyRatio MinCompactionLagMs MaxCompactionLagMs DeleteRetentionMs
        MaxMessageBytes MessageTimestampType MessageTimestampBeforeMaxMs MessageTimestampAfterMaxMs
        LocalRetentionBytes LocalRetentionMs RemoteStorageEnable;
    config::Acks: ["word.acks"]
        Zero One All;
    znode::EventType: ["word.event"]
        NodeCreated NodeDeleted NodeDataChanged NodeChildrenChanged;
    znode::ZooKeeperError: ["word.zookeeper"]
        NoNode NodeExists BadVersion NotEmpty SessionExpired ConnectionLoss;
    view::Health: ["stage.health" "inspector.health"]
        Up Paused Down;
    view::QuorumRole: ["stage.role"]
        Unattached Prospective Candidate Leader Follower Resigned Observer Halted;
    view::ReplicaRole: ["stage.role"]
        Leader Follower Offline;
    view::RaftRoleView: ["stage.role"]
        Follower Prospective Candidate Leader;
    view::BrokerPhase: ["inspector.broker-phase"]
        NotRunning Starting Recovery Running PendingControlledShutdown ShuttingDown;
    client::membership::Phase: ["stage.group.phase" "inspector.phase"]
        Unjoined Joining Syncing Stable;
    client::transactional::Phase: ["inspector.phase"]
        Initializing Ready InTransaction Committing Aborting AbortableError FatalError;
    replication::transactions::TransactionFate: ["inspector.fate"]
        Open Committed Aborted;
    check::Precondition: ["dock.checks.given" "dock.checks.needs"]
        Always Clean AcksAll Idempotent Orderly Elr Enforced Raft ConfirmedReads FewLosses;
}
