//! The table of invariants, with their statements, sources and preconditions.
//!
//! A row's index is the number carried by [`kraftscope_protocol::note::Note::InvariantBroken`] and the discriminant in
//! [`InvariantId`]. Ids follow the groups in the literature: L for a single log, K for the metadata quorum, P for partitions,
//! S for properties that hold only while the guarantees are not void, C for client guarantees, G for consumer groups,
//! T for transactions, M for machines and O for the object store of tiered storage.
//!
//! Left out: recovery quorum (S12). Acknowledged records that a new leader is missing are counted separately by
//! [`super::Checker::lost`].

use kraftscope_protocol::mode::{MetadataPlane, Mode, ReplicationPlane};
use serde::Serialize;

/// The condition under which an invariant applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Precondition {
    /// In every release, under every setting and fault.
    Always,
    /// The partition has had no unclean election and no leader that had lost records in a crash.
    Clean,
    /// Like `Clean`, and the record was produced with acks=all.
    AcksAll,
    /// Like `AcksAll`, and the producer is idempotent and connections preserve message order.
    Idempotent,
    /// The partition has had no unclean election, and connections preserve message order.
    Orderly,
    /// Eligible leader replicas are enabled (KIP-966).
    Elr,
    /// The high watermark does not advance below min.insync.replicas (KIP-966), and the partition has had no unclean
    /// election.
    Enforced,
    /// Partitions are Raft groups, and no member of this group has lost its disk.
    Raft,
    /// Like `Raft`, and a leader confirms its leadership, or holds a lease, before it serves a consumer.
    ConfirmedReads,
    /// The record was produced with acks=all, there was no unclean election, and at most min.insync.replicas - 1
    /// replicas have lost records at the same time.
    FewLosses,
}

/// The description of an invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct Invariant {
    /// The short id, such as `K1`.
    pub id: &'static str,
    /// The name, such as `ElectionSafety`.
    pub name: &'static str,
    /// The property, in one sentence.
    pub statement: &'static str,
    /// The specification or test that it comes from.
    pub source: &'static str,
    /// The condition under which it applies.
    pub needs: Precondition,
}

macro_rules! table {
    ($($needs:ident { $($id:ident $name:ident: $statement:literal, $source:literal;)+ })+) => {
        /// An invariant's id. The discriminant is its row in [`INVARIANTS`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
        #[allow(missing_docs, reason = "the statements are in the table")]
        #[repr(u8)]
        pub enum InvariantId { $($($id,)+)+ }

        const RULES: &[InvariantId] = &[$($(InvariantId::$id,)+)+];

        /// All invariants.
        pub const INVARIANTS: &[Invariant] = &[$($(Invariant {
            id: stringify!($id),
            name: stringify!($name),
            statement: $statement,
            source: $source,
            needs: Precondition::$needs,
        },)+)+];
    };
}

table! {
    Always {
        L1 OffsetOrder: "In every log, the start offset is at most the high watermark, which is at most the end offset. Nothing past the end is flushed.",
            "KafkaReplication.tla TypeOk";
        L2 EpochOrder: "In every log, leader epochs never decrease as offsets increase, and none exceeds the replica's current leader epoch.",
            "KIP-101, KAFKA-7415";
        L3 EpochCacheExact: "The leader epoch cache has the first offset of every epoch in the log. Its only other entry can be the epoch of a leader that has not written yet; a leader's own epoch is always present.",
            "LeaderEpochFileCache, KAFKA-7415";
        L4 EntryIdentity: "Entries with the same offset and epoch are identical in every log.",
            "Raft, Log Matching";
        L5 EpochOwner: "All entries in an epoch were originally written by one node, the leader of that epoch.",
            "raft.tla";
        L6 StoredEpochMonotone: "A node's stored epoch never decreases, even across a crash. A replica's leader epoch and partition epoch never decrease while its broker is running.",
            "RaftEventSimulationTest, MonotonicEpoch";
        L7 LeaderAppendOnly: "A leader never truncates or overwrites its log during its epoch.",
            "Raft, Leader Append-Only";
        K1 ElectionSafety: "The metadata quorum has at most one leader per epoch.",
            "Raft, Election Safety";
        K2 BeliefAgreement: "No two nodes in the same epoch recognize different leaders.",
            "pull-raft.tla, NeverTwoLeadersInSameEpoch";
        K3 VoteOnce: "A voter, identified by node ID and disk, casts at most one vote per epoch, even across restarts.",
            "Raft, KIP-595";
        K4 LogMatchingRaft: "If two metadata logs have the same epoch at an offset, they are identical up to that offset.",
            "Raft, Log Matching";
        K5 LeaderCompleteness: "A new quorum leader has every committed metadata record.",
            "Raft, Leader Completeness";
        K6 CommittedImmutable: "Committed metadata records never change, and every log matches them below its own high watermark.",
            "RaftEventSimulationTest, ConsistentCommittedData";
        K7 MajorityHolds: "Whenever the leader's high watermark advances, a majority of the latest voter set in its log has flushed everything below it.",
            "RaftEventSimulationTest, MajorityReachedHighWatermark, KAFKA-16530";
        K8 OwnEpochCommit: "A leader's high watermark advances only after a record from its own epoch reaches a majority.",
            "Raft paper, section 5.4.2";
        K9 HwMonotone: "A node's metadata high watermark never decreases while it is running, and its log is never truncated below it.",
            "RaftEventSimulationTest, MonotonicHighWatermark";
        K10 AckAfterFlush: "Everything a voter may have acknowledged is flushed: its log end offset never exceeds what would survive a power loss.",
            "RaftFsync.tla, KAFKA-10533";
        K11 OneChange: "A leader changes the voter set only after it has committed in its own epoch and the previous voter set is committed, adding at most one voter and removing at most one.",
            "KIP-853, Raft thesis";
        K12 VoterSetFromLog: "A replica uses the latest voter set in its log, committed or not.",
            "KIP-853, KRaftControlRecordStateMachine";
        K13 RoleTable: "Roles change only along the transitions of QuorumState, and an observer never becomes a candidate.",
            "QuorumState, ValidRolesAndStates";
        K14 PreVotePure: "A pre-vote in the current epoch changes no stored state, and a prospective candidate has not raised its epoch.",
            "KIP-996";
        K15 SnapshotAtStart: "A metadata log that starts after offset 0 has a snapshot that ends exactly there. A snapshot matches the committed records before its end, and an active controller never loads one.",
            "RaftEventSimulationTest, SnapshotAtLogStart, LeaderNeverLoadSnapshot";
        K16 ActiveController: "There is at most one active controller per epoch, and brokers apply only committed metadata, in order.",
            "KIP-631, MetadataLogMatching";
        K17 NoLeadAfterRestart: "A leader that restarts never leads the same epoch again.",
            "KIP-595, ResignedState";
        P1 EpochsRise: "Every change to a partition increments its partition epoch, and every leader change increments its leader epoch.",
            "PartitionRegistration.merge";
        P2 SetShapes: "The ISR and the ELR are disjoint subsets of the assigned replicas.",
            "PartitionRegistration, ValidControllerIsrAndElr";
        P3 LeaderInIsr: "A partition's leader is an unfenced member of its ISR.",
            "Kip320.tla, LeaderInIsr";
        P4 ElrEmptyWhenEnough: "The ELR is empty while the ISR has at least min.insync.replicas members or ELR is disabled.",
            "KIP-966";
        P5 LastIsrKept: "Without ELR, the last ISR member is never removed. With ELR, no fenced broker is in an ISR.",
            "PartitionChangeBuilder, KIP-966";
        P6 MaximalIsr: "A leader uses the ISR that the controller committed for its partition epoch, plus any replica it has proposed to add.",
            "KIP-497";
        P7 OneInFlight: "A leader has at most one ISR change awaiting the controller's decision.",
            "PartitionTest, SingleInFlightAlterIsr";
        P8 FetcherExclusive: "A leader replica is in no fetcher. A fetching replica is in exactly one: the fetcher for its leader.",
            "v3.5 TLA+, ValidFetcherState";
        P9 BrokerEpochUnique: "Every new incarnation of a broker registers with a higher broker epoch than all earlier ones.",
            "KIP-631, ClusterControlManager";
        P10 AckImpliesAppend: "Acknowledged records are in the log of the leader that acknowledged them.",
            "Jepsen";
        P11 NeverAckAndNack: "No batch is both acknowledged and reported as failed.",
            "Jepsen";
        Z1 ControllerEpoch: "Each controller election increments the controller epoch, and only one broker is the controller in each epoch.",
            "KafkaZkClient.registerControllerAndIncrementControllerEpoch";
        Z2 FencedWrites: "Every decision about a partition is made in the current controller epoch: a replaced controller can no longer write.",
            "KAFKA-6082";
        Z3 FencedRequests: "Once a broker has accepted a request from a controller, it accepts none from an earlier controller.",
            "KAFKA-1188";
        Z4 CasIsr: "A leader changes an ISR in ZooKeeper only if the znode is unchanged since the leader read it.",
            "KIP-497, ReplicationUtils.updateLeaderAndIsr";
        Z5 EphemeralTruth: "An ephemeral znode exists as long as its session does, unless it is deleted. A recreated znode has a higher czxid.",
            "DataTree.killSession, KIP-380";
        Z6 OneOrder: "The ensemble has one leader per epoch, and every server applies the same writes in the same order.",
            "ZAB, total order and agreement";
        S7 HwRule: "A leader's high watermark advances only to an offset that every member of the maximal ISR has fetched in this leader epoch, and never while the ISR is below min.insync.replicas.",
            "Partition.maybeIncrementLeaderHW, KIP-966";
        S8 ExpandRule: "A replica joins the ISR only when a fetch in this leader epoch has reached both the high watermark and the start of the epoch, and its broker is unfenced and not shutting down.",
            "KIP-320, KIP-841, KIP-903";
        S16 UncleanMarked: "After an election from outside the ISR, the new leader is the only ISR member and the partition is marked as recovering.",
            "KIP-704";
        S17 ReassignSafe: "When a reassignment completes, every added replica is in the ISR, and the ISR is no smaller than it was without them, unless it still has min.insync.replicas members.",
            "KIP-455, KAFKA-15665, KAFKA-19975";
    }
    Clean {
        S1 WeakIsr: "Every member of a leader's own view of the ISR has everything that leader has committed.",
            "Kip320.tla, WeakIsr";
        S2 StrongIsr: "Every member of the controller's ISR has everything that any leader has committed.",
            "Kip320.tla, StrongIsr";
        S3 PairLogMatching: "Any two replicas agree below their high watermarks.",
            "kip-966 TLA+, LogMatching";
        S4 CandidateCompleteness: "Every replica that can be elected, from the ISR or the ELR, has all committed records.",
            "kip-966 TLA+, LeaderCandidateCompleteness";
        S5 LeaderCompleteness: "A new leader has all committed records.",
            "kip-966 TLA+, LeaderCompleteness";
        S6 QuorumSuperset: "The latest leader waits for every member of the controller's ISR and, when its own ISR is large enough, for every member of the ELR.",
            "KIP-497, KIP-966, ReplicationQuorumSuperset";
        S10 NoCommittedTruncation: "Truncation never removes a committed record.",
            "KIP-101, KIP-279, KIP-320";
        S13 RepeatableRead: "The latest leader has every record that any consumer has read, at the same offset.",
            "v3.5 TLA+, ConsistentRead";
        S14 AppliedHwMonotone: "A leader's high watermark never decreases. No consumer is rewound, unless its position was deleted, or it resumes at a deposed leader without a leader epoch.",
            "KIP-207";
        C2 NoAbortedRead: "No consumer reads a record that was reported to its producer as definitely not written.",
            "Jepsen, G1a";
        C3 OneValuePerOffset: "Every read of an offset returns the same record.",
            "Jepsen, inconsistent offsets";
        C5 ConsumerOrder: "A consumer reads each partition in offset order without skipping records. It may be reset if its position was deleted, or if it resumes at a deposed leader without a leader epoch.",
            "Jepsen, poll-skip, nonmonotonic-poll";
        C7 NoReadAboveHw: "Consumers read committed records only.",
            "Jepsen, READ_COMMITTED at the high watermark";
    }
    AcksAll {
        C1 NoLostAckedWrite: "Every new leader has every record that was acknowledged with acks=all, at its original offset.",
            "Jepsen, lost-write";
    }
    Idempotent {
        C4 NoDuplicates: "No record from an idempotent producer is committed twice within a producer epoch, unless all of that producer's records in the partition were deleted before the retry.",
            "KIP-98, Jepsen, duplicate";
        C6 ProducerOrder: "Within a partition and producer epoch, an idempotent producer's records are committed in the order they were produced.",
            "KAFKA-5494, Jepsen, nonmonotonic-send";
    }
    Elr {
        S9 UncleanExclusion: "A replica that restarts after losing records is not in the ISR or ELR, and does not lead, until it has caught up.",
            "KIP-966";
    }
    Enforced {
        S15 AckDurability: "When a record is committed, it is on at least min.insync.replicas replicas, or on all if there are fewer.",
            "min.insync.replicas, KIP-966";
    }
    FewLosses {
        S11 NoGlobalLoss: "Every record acknowledged with acks=all is in at least one replica's log.",
            "kip-966 TLA+, NoGlobalDataLoss";
    }
    Always {
        G1 OneReaderPerPartition: "Within a group no partition is assigned to two members.",
            "KIP-62, KIP-848, ConsumerGroup.updatePartitionEpochs";
    }
    Clean {
        G2 OneOwnerPerGeneration: "No two members of a group are assigned the same partition in the same generation or member epoch.",
            "KIP-62, KIP-848";
    }
    Orderly {
        G3 CommitKept: "A member never resumes before its group's last acknowledged offset commit.",
            "OffsetMetadataManager, RequiredAcks of OffsetCommit";
    }
    Clean {
        G4 NothingSkipped: "When a group resumes from a committed offset, its members have read every earlier record, unless auto.offset.reset moved them there.",
            "Jepsen, poll-skip";
    }
    Raft {
        R1 ElectionSafety: "A partition has at most one leader per epoch.",
            "Raft paper, figure 3";
        R2 LeaderAppendOnly: "A leader never truncates or overwrites its log during its epoch.",
            "Raft paper, figure 3";
        R3 LogMatching: "If two logs of a partition have the same epoch at an offset, they are identical up to that offset.",
            "Raft paper, figure 3";
        R4 LeaderCompleteness: "A new leader has every committed record.",
            "Raft paper, figure 3";
        R5 StateMachineSafety: "No two replicas consider different records committed at the same offset.",
            "Raft paper, figure 3";
        R6 MajorityHolds: "A leader's high watermark advances only to an offset that a majority has on disk, and only if the last entry before it is from the leader's own epoch.",
            "Raft paper, section 5.4.2";
        R7 VoteOnce: "A replica casts at most one vote per epoch, even across restarts, and its epoch never decreases.",
            "Raft paper, section 5.2";
    }
    ConfirmedReads {
        R8 LinearizableRead: "A response to a consumer reflects everything that was committed when its request arrived.",
            "Raft paper, section 8";
    }
    Clean {
        L8 LastValueKept: "On every replica, compaction keeps the latest committed record for each key, unless it is an expired tombstone or its transaction was aborted.",
            "KIP-58, Cleaner.shouldRetainRecord";
    }
    Always {
        L9 CleanedInBounds: "Compaction never goes past the high watermark or touches the active segment.",
            "LogCleanerManager.cleanableOffsets";
    }
    Clean {
        C15 SeesLastValues: "Compaction hides a record from a consumer only if its key has a later value or was deleted.",
            "KIP-58";
    }
    Clean {
        T1 AllOrNothing: "A read_committed consumer skips no record of a committed transaction, and gets none of an open or aborted one.",
            "KIP-98";
        T2 EndsAsDecided: "A leader ends a transaction only as its coordinator decided, and only after that decision is committed.",
            "KIP-98, TransactionCoordinator.endTransaction";
        T3 StableOffset: "The last stable offset never passes a record of an open transaction.",
            "KIP-98, UnifiedLog.lastStableOffset";
        T4 KnownTransaction: "Every transaction that is open in a log is known to its coordinator, which eventually ends it.",
            "KIP-890";
    }
    Always {
        M1 LogsFitDisk: "An append never makes the logs in a directory larger than its disk.", "LocalLog.append";
        M2 OfflineNeverElected: "The controller never elects a replica whose log directory it knows to be offline.",
            "KIP-858, ReplicationControlManager.LeaderAcceptor";
    }
    Enforced {
        S18 SiteDurability: "If min.insync.replicas exceeds the replicas in any one site, a record is in two sites when it is committed.",
            "min.insync.replicas, KIP-1290";
    }
    Always {
        O1 UploadsStable: "A leader uploads only records below its last stable offset.",
            "KIP-405, RemoteLogManager.candidateLogSegments";
        O2 UploadedFirst: "Local retention deletes a record only after it was uploaded with the same leader epoch.",
            "KIP-405, KAFKA-15241";
        O3 RemoteReadEpoch: "A remote read starts at the record that the broker's own epoch history has at that offset.",
            "KIP-405, RemoteLogManager.read";
    }
    Clean {
        O4 TierCoverage: "Every record from the log start offset on is on the leader's disk or in a finished remote segment.",
            "KIP-405, KAFKA-15351";
        O5 BootstrapComplete: "A bootstrapped follower has the leader epochs and the producers of the records that it skipped.",
            "KIP-405, TierStateMachine";
    }
}

impl InvariantId {
    /// All invariants, in row order.
    pub const ALL: &[InvariantId] = RULES;

    /// The invariant to check instead when partitions are Raft groups. Raft has its own names for some invariants, and
    /// ISR invariants do not apply.
    pub(super) const fn of_groups(self, of_partition: bool) -> Option<InvariantId> {
        match self {
            InvariantId::S5 => Some(InvariantId::R4),
            InvariantId::S3 => Some(InvariantId::R5),
            InvariantId::L7 if of_partition => Some(InvariantId::R2),
            InvariantId::P6
            | InvariantId::P7
            | InvariantId::P8
            | InvariantId::S1
            | InvariantId::S2
            | InvariantId::S4
            | InvariantId::S6
            | InvariantId::S7
            | InvariantId::S8
            | InvariantId::S9
            | InvariantId::S15
            | InvariantId::S16
            | InvariantId::S17
            | InvariantId::S18 => None,
            other => Some(other),
        }
    }

    /// Whether the invariant applies in this mode. It does not if the mode lacks its subject: an ISR, a controller
    /// quorum, an ensemble or consumer groups.
    pub const fn concerns(self, mode: Mode) -> bool {
        let zookeeper = matches!(mode.metadata(), MetadataPlane::ZooKeeper);
        let groups = matches!(mode.replication(), ReplicationPlane::Raft);
        match self {
            InvariantId::Z1
            | InvariantId::Z2
            | InvariantId::Z3
            | InvariantId::Z4
            | InvariantId::Z5
            | InvariantId::Z6 => zookeeper,
            InvariantId::K1
            | InvariantId::K2
            | InvariantId::K3
            | InvariantId::K4
            | InvariantId::K5
            | InvariantId::K6
            | InvariantId::K7
            | InvariantId::K8
            | InvariantId::K9 => !zookeeper,
            InvariantId::K10
            | InvariantId::K11
            | InvariantId::K12
            | InvariantId::K13
            | InvariantId::K14
            | InvariantId::K15
            | InvariantId::K16
            | InvariantId::K17 => !zookeeper,
            InvariantId::R1
            | InvariantId::R2
            | InvariantId::R3
            | InvariantId::R4
            | InvariantId::R5
            | InvariantId::R6
            | InvariantId::R7
            | InvariantId::R8 => groups,
            InvariantId::P4 | InvariantId::S9 | InvariantId::M2 => !zookeeper && !groups,
            // The log of a Raft group is never compacted or tiered.
            InvariantId::L8
            | InvariantId::L9
            | InvariantId::C15
            | InvariantId::T1
            | InvariantId::T2
            | InvariantId::T3
            | InvariantId::T4
            | InvariantId::O1
            | InvariantId::O2
            | InvariantId::O3
            | InvariantId::O4
            | InvariantId::O5
            | InvariantId::M1 => !groups,
            InvariantId::P2
            | InvariantId::P3
            | InvariantId::P5
            | InvariantId::G1
            | InvariantId::G2
            | InvariantId::G3
            | InvariantId::G4 => !groups,
            // L7 always covers the metadata log; a Raft group's log has its own invariant.
            other if groups => match other.of_groups(false) {
                Some(instead) => instead as u8 == other as u8,
                None => false,
            },
            _ => true,
        }
    }

    /// The invariant's row in the table.
    pub const fn invariant(self) -> &'static Invariant {
        &INVARIANTS[self as usize]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::format;

    /// Source: there is no metadata log with ZooKeeper, no ISR in a Raft group, no ensemble in KRaft.
    #[test]
    fn each_mode_has_only_its_applicable_invariants() {
        let of = |mode: Mode| {
            [
                InvariantId::Z1,
                InvariantId::K1,
                InvariantId::R1,
                InvariantId::P3,
                InvariantId::L7,
                InvariantId::C1,
            ]
            .map(|rule| rule.concerns(mode))
        };
        assert_eq!(of(Mode::ZooKeeper), [true, false, false, true, true, true]);
        assert_eq!(of(Mode::KRaft), [false, true, false, true, true, true]);
        assert_eq!(of(Mode::KafkaRaft), [false, true, true, false, true, true]);
    }

    #[test]
    fn an_invariants_discriminant_is_its_row_index() {
        assert_eq!(InvariantId::K1.invariant().name, "ElectionSafety");
        assert_eq!(format!("{:?}", InvariantId::S9), INVARIANTS[InvariantId::S9 as usize].id);
        assert_eq!(InvariantId::O5 as usize, INVARIANTS.len() - 1);
    }
}
