//! The rules that report their decisions, and the code that implements each of them.

use super::Question;
use crate::rule::Point;

table! {
    /// A rule of the protocol. It has the name of its lab, if there is one.
    RuleKind: Option<Point>;
    /// Whether a voter grants its vote.
    Vote "vote" Some(Point::Vote),
    /// Whether a voter grants its pre-vote.
    PreVote "pre-vote" Some(Point::Vote),
    /// Whether a candidate has won.
    Election "election" None,
    /// Whether a voter gives up on a leader or an election, or a leader on its majority.
    Timeout "timeout" None,
    /// Whether a broker wins the race for `/controller`.
    Controller "controller" None,
    /// The offset up to which a majority has the leader's log.
    Commit "commit" None,
    /// Whether a broker is fenced, or its ZooKeeper session expires.
    Fencing "fencing" None,
    /// Whether the controller elects a replica.
    Leader "leader" Some(Point::Leader),
    /// Whether the leader wants a follower in the ISR.
    Isr "isr" Some(Point::Isr),
    /// Whether the controller removes an unavailable replica from the ISR.
    IsrRemoval "isr-removal" None,
    /// Whether a leader's ISR change is accepted.
    AlterPartition "alter-partition" None,
    /// A partition leader's high watermark.
    HighWatermark "high-watermark" Some(Point::HighWatermark),
    /// A follower's own high watermark.
    FollowerWatermark "follower-watermark" None,
    /// Whether a broker accepts a producer's batch.
    Write "write" None,
    /// Whether the leader acknowledges an `acks=all` batch.
    Acknowledgement "acknowledgement" Some(Point::Acknowledgement),
    /// The offset to which a follower truncates.
    Truncation "truncation" Some(Point::Truncation),
    /// Whether an idempotent producer's batch is already in the log.
    Duplicate "duplicate" Some(Point::Duplicate),
    /// Why a Fetch or AppendEntries request is not served.
    Request "request" None,
}

table! {
    /// One implementation of a rule. `Raft…` serves kafkaraft and the ensemble, `Quorum…` the metadata log, and `Zk…` the
    /// ZooKeeper-based controller.
    Procedure: (RuleKind, &'static str);
    Vote "vote" (RuleKind::Vote, "KafkaRaftClient.handleVoteRequest"),
    RaftVote "raft-vote" (RuleKind::Vote, "Raft: RequestVote"),
    PreVote "pre-vote" (RuleKind::PreVote, "KafkaRaftClient.handleVoteRequest"),
    RaftPreVote "raft-pre-vote" (RuleKind::PreVote, "Raft: PreVote"),
    Election "election" (RuleKind::Election, "KafkaRaftClient.handleVoteResponse"),
    RaftElection "raft-election" (RuleKind::Election, "Raft: leader election"),
    Timeout "timeout" (RuleKind::Timeout, "KafkaRaftClient.pollCurrentState"),
    RaftTimeout "raft-timeout" (RuleKind::Timeout, "Raft: election timeout"),
    CheckQuorum "check-quorum" (RuleKind::Timeout, "KafkaRaftClient.pollLeader"),
    RaftCheckQuorum "raft-check-quorum" (RuleKind::Timeout, "Raft: check quorum"),
    Controller "controller" (RuleKind::Controller, "KafkaController.elect"),
    Commit "commit" (RuleKind::Commit, "LeaderState.maybeUpdateHighWatermark"),
    RaftCommit "raft-commit" (RuleKind::Commit, "Raft: log replication"),
    Fencing "fencing" (RuleKind::Fencing, "ReplicationControlManager.maybeFenceOneStaleBroker"),
    Heartbeat "heartbeat" (RuleKind::Fencing, "BrokerHeartbeatManager.calculateNextBrokerState"),
    Session "session" (RuleKind::Fencing, "ZooKeeper: SessionTrackerImpl"),
    Leader "leader" (RuleKind::Leader, "PartitionChangeBuilder.electLeader"),
    ZkLeader "zk-leader" (RuleKind::Leader, "PartitionLeaderElectionAlgorithms"),
    NewPartition "new-partition" (RuleKind::Leader, "ReplicationControlManager.createTopic"),
    ZkNewPartition "zk-new-partition" (RuleKind::Leader, "ZkPartitionStateMachine.initializeLeaderAndIsrForPartitions"),
    IsrExpansion "isr-expansion" (RuleKind::Isr, "Partition.maybeExpandIsr"),
    IsrShrink "isr-shrink" (RuleKind::Isr, "Partition.maybeShrinkIsr"),
    IsrRemoval "isr-removal" (RuleKind::IsrRemoval, "ReplicationControlManager.generateLeaderAndIsrUpdates"),
    ZkIsrRemoval "zk-isr-removal" (RuleKind::IsrRemoval, "ZkReplicaStateMachine.doRemoveReplicasFromIsr"),
    AlterPartition "alter-partition" (RuleKind::AlterPartition, "ReplicationControlManager.alterPartition"),
    ZkAlterPartition "zk-alter-partition" (RuleKind::AlterPartition, "KafkaController.tryProcessAlterPartition"),
    IsrWrite "isr-write" (RuleKind::AlterPartition, "ReplicationUtils.updateLeaderAndIsr"),
    HighWatermark "high-watermark" (RuleKind::HighWatermark, "Partition.maybeIncrementLeaderHW"),
    FollowerWatermark "follower-watermark" (RuleKind::FollowerWatermark, "ReplicaFetcherThread.processPartitionData"),
    Write "write" (RuleKind::Write, "Partition.appendRecordsToLeader"),
    Acknowledgement "acknowledgement" (RuleKind::Acknowledgement, "Partition.checkEnoughReplicasReachOffset"),
    Truncation "truncation" (RuleKind::Truncation, "AbstractFetcherThread.getOffsetTruncationState"),
    WatermarkTruncation "watermark-truncation" (RuleKind::Truncation, "AbstractFetcherThread.truncateToHighWatermark"),
    OutOfRangeTruncation "out-of-range-truncation" (RuleKind::Truncation, "AbstractFetcherThread.fetchOffsetAndTruncate"),
    QuorumTruncation "quorum-truncation" (RuleKind::Truncation, "RaftLog.truncateToEndOffset"),
    RaftTruncation "raft-truncation" (RuleKind::Truncation, "Raft: AppendEntries"),
    Duplicate "duplicate" (RuleKind::Duplicate, "UnifiedLog.analyzeAndValidateProducerState"),
    Request "request" (RuleKind::Request, "Partition.fetchRecords"),
    QuorumRequest "quorum-request" (RuleKind::Request, "KafkaRaftClient.handleFetchRequest"),
    RaftRequest "raft-request" (RuleKind::Request, "Raft: AppendEntries"),
}

impl RuleKind {
    /// The lab whose inputs this rule reports.
    pub fn point(self) -> Option<Point> {
        self.row()
    }
}

impl Procedure {
    /// The rule that it implements.
    pub fn rule(self) -> RuleKind {
        self.row().0
    }

    /// The Kafka class and method. Any other source starts with its project and a colon, as in `Raft: RequestVote`.
    pub fn source(self) -> &'static str {
        self.row().1
    }

    /// The checks that are listed as not reached if the decision ends before them.
    pub(super) fn main_checks(self) -> &'static [Question] {
        use Question::*;
        match self {
            Procedure::Vote | Procedure::RaftVote => &[VoteAvailable, LastEpochRecent, LogLongEnough],
            Procedure::PreVote | Procedure::RaftPreVote => &[LeaderSilent, LastEpochRecent, LogLongEnough],
            Procedure::Controller => &[CreatedFirst],
            Procedure::IsrExpansion => &[ReachedWatermark],
            Procedure::IsrShrink => &[HasWholeLog, CaughtUpRecently],
            Procedure::AlterPartition | Procedure::ZkAlterPartition => &[SameLeaderEpoch, SameVersion],
            Procedure::Acknowledgement => &[BatchCommitted],
            Procedure::Duplicate => &[UnseenSequence, NextSequence],
            _ => &[],
        }
    }
}
