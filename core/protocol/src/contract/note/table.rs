//! The table of all notes. Each row gives the name and fields, the timeline lane, whether "one notable step" stops at
//! the note, and the source of its rule, with alternative sources for ZooKeeper mode and for Raft `groups`.
//!
//! To add a note, add a row here and the texts `note.Name` and `why.Name` to each language file. Tests report any that
//! are missing.

use super::{ChangeReason, HaltReason, LeaderChoice, NoteLane, ResignReason, Row, Value, VoteRefusal};
use crate::config::Acks;
use crate::id::{
    BrokerEpoch, DirectoryId, LeaderEpoch, NodeId, NodeList, Offset, PartitionEpoch, Text, TopicId,
    TopicPartition,
};
use crate::record::TopicConfig;
use crate::sequence::{ProducerEpoch, ProducerId, Sequence};
use crate::time::Span;
use crate::wire::ErrorCode;
use crate::znode::{EventType, Path, SessionId, ZooKeeperError};
use alloc::vec;
use alloc::vec::Vec;
use serde::Serialize;

macro_rules! notes {
    ($(
        $(#[$doc:meta])*
        $name:ident $({ $($field:ident: $type:ty),* })?
        $lane:ident $weight:ident $source:literal $(zookeeper $zookeeper:literal)? $(groups $groups:literal)?;
    )*) => {
        /// An event that a step can report.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
        #[serde(tag = "note")]
        #[allow(missing_docs, reason = "the comment of each note covers its fields")]
        pub enum Note {
            $($(#[$doc])* $name $({ $($field: $type),* })?,)*
        }

        /// The keys of all notes.
        pub const KEYS: &[&str] = &[$(stringify!($name),)*];

        impl Note {
            /// The note's static properties.
            pub const fn row(&self) -> &'static Row {
                match self {
                    $(Note::$name { .. } => &Row {
                        key: stringify!($name),
                        lane: notes!(@lane $lane),
                        notable: notes!(@weight $weight),
                        source: $source,
                        zookeeper: notes!(@own $($zookeeper)?),
                        groups: notes!(@own $($groups)?),
                    },)*
                }
            }

            /// The note's fields as name-value pairs.
            pub fn fields(&self) -> Vec<(&'static str, Value)> {
                match *self {
                    $(Note::$name $({ $($field),* })? => vec![$($((stringify!($field), Value::from($field)),)*)?],)*
                }
            }
        }
    };
    (@lane none) => { None };
    (@lane $lane:ident) => { Some(NoteLane::$lane) };
    (@weight notable) => { true };
    (@weight routine) => { false };
    (@own) => { None };
    (@own $own:literal) => { Some($own) };
}

notes! {
    // The metadata quorum.
    /// The election timer expired without a leader being elected.
    ElectionTimedOut { epoch: LeaderEpoch } Elections notable "KIP-595, KafkaRaftClient";
    /// No fetch from the leader succeeded within the fetch timeout.
    FetchTimedOut { epoch: LeaderEpoch, leader: NodeId, timeout: Span }
        Elections notable "KIP-595, FollowerState";
    /// Role change: the node knows of no leader in this epoch.
    BecameUnattached { epoch: LeaderEpoch } Elections notable "KIP-595, UnattachedState";
    /// Role change: the node requests pre-votes (KIP-996).
    BecameProspective { epoch: LeaderEpoch } Elections notable "KIP-996, ProspectiveState";
    /// Role change: the node requests votes in a new epoch.
    BecameCandidate { epoch: LeaderEpoch } Elections notable "KIP-595, CandidateState";
    /// Role change: the node leads the quorum.
    BecameQuorumLeader { epoch: LeaderEpoch, epoch_start: Offset, granting: NodeList }
        Elections notable "KIP-595, LeaderState";
    /// Role change: the node follows this leader.
    BecameQuorumFollower { epoch: LeaderEpoch, leader: NodeId } Elections notable "KIP-595, FollowerState";
    /// Role change: the leader resigns and notifies the other voters.
    BecameResigned { epoch: LeaderEpoch, reason: ResignReason } Elections notable "KIP-595, ResignedState";
    /// A vote or pre-vote was granted.
    VoteGranted { candidate: NodeId, epoch: LeaderEpoch, pre_vote: bool }
        Elections routine "KIP-595, QuorumState";
    /// A vote or pre-vote was rejected.
    VoteRefused { candidate: NodeId, epoch: LeaderEpoch, pre_vote: bool, reason: VoteRefusal }
        Elections routine "KIP-595, KIP-996, QuorumState";
    /// A majority rejected the candidate.
    ElectionLost { epoch: LeaderEpoch, pre_vote: bool } Elections notable "KIP-595, EpochElection";
    /// A resigning leader named this node as a successor. The node starts an election after `backoff`.
    SuccessorChosen { leader: NodeId, epoch: LeaderEpoch, position: u32, backoff: Span }
        Elections routine "KIP-595, KafkaRaftClient.endEpochElectionBackoff";
    /// The quorum leader's high watermark passed these metadata records.
    MetadataCommitted { epoch: LeaderEpoch, from: Offset, to: Offset }
        Commits routine "KIP-595, LeaderState.maybeUpdateHighWatermark";
    /// A metadata log was truncated because it diverged from the leader's.
    MetadataLogTruncated { from: Offset, to: Offset, epoch: LeaderEpoch }
        Commits notable "KIP-595, RaftLog.truncateToEndOffset";
    /// The leader told a replica where their metadata logs diverge.
    MetadataLogDiverged { replica: NodeId, fetch_offset: Offset, epoch: LeaderEpoch, end: Offset }
        Commits routine "KIP-595, RaftLog.validateOffsetAndEpoch";
    /// A metadata snapshot was created, covering all records before `end`.
    SnapshotCreated { end: Offset, epoch: LeaderEpoch, records: u32 }
        Commits routine "KIP-630, SnapshotGenerator";
    /// Metadata records covered by a snapshot were deleted, advancing the log start offset.
    MetadataLogCleaned { from: Offset, to: Offset } Commits routine "KIP-630, RaftLog.deleteBeforeSnapshot";
    /// A replica's log ends before the leader's metadata log starts, so the leader offers a snapshot.
    SnapshotOffered { replica: NodeId, fetch_offset: Offset, end: Offset, epoch: LeaderEpoch }
        Commits routine "KIP-630, RaftLog.validateOffsetAndEpoch";
    /// A replica finished fetching a snapshot, and its metadata log now starts there.
    SnapshotDownloaded { leader: NodeId, from: Offset, end: Offset, epoch: LeaderEpoch, records: u32 }
        Commits notable "KIP-630, KafkaRaftClient.handleFetchSnapshotResponse";
    /// The leader has deleted the snapshot that a replica was fetching.
    SnapshotAbandoned { end: Offset, epoch: LeaderEpoch, records: u32 }
        Commits routine "KIP-630, KafkaRaftClient.handleFetchSnapshotResponse";
    /// A node loaded its metadata from a snapshot instead of replaying the records before `end`.
    SnapshotLoaded { end: Offset, epoch: LeaderEpoch } Commits routine "KIP-630, MetadataLoader.loadSnapshot";
    /// A quorum request was rejected.
    QuorumRequestRefused { from: NodeId, error: ErrorCode, epoch: LeaderEpoch }
        none routine "KIP-595, KafkaRaftClient";
    /// A replica of the metadata log detected an invariant violation and halted, as Kafka's fault handler does.
    QuorumHalted { reason: HaltReason, epoch: LeaderEpoch, offset: Offset, hw: Offset }
        Elections notable "KIP-595, KafkaRaftClient";
    /// The leader appended a new voter set, which takes effect immediately.
    VotersChanged { old: NodeList, voters: NodeList, offset: Offset }
        Elections notable "KIP-853, VotersRecord";
    /// The requested voter set was committed by a majority of its own members.
    VotersCommitted { voters: NodeList, epoch: LeaderEpoch }
        Elections notable "KIP-853, AddVoterHandler, RemoveVoterHandler";
    /// The leader did not add (`adds`) or remove this voter, or does not know whether the change will commit.
    VoterChangeRefused { voter: NodeId, adds: bool, error: ErrorCode }
        Elections notable "KIP-853, AddVoterHandler, RemoveVoterHandler";
    /// This controller is in the latest voter set that it has read.
    BecameVoter { epoch: LeaderEpoch } Elections notable "KIP-853, VoterSet";
    /// This controller is no longer a voter, and follows as an observer.
    BecameObserver { epoch: LeaderEpoch } Elections notable "KIP-853, VoterSet";

    // The controller.
    /// A controller replayed the log up to its own epoch and became active.
    ControllerActivated { epoch: LeaderEpoch, offset: Offset } Elections notable "KIP-631, QuorumController";
    /// An event on the active controller failed with an unexpected exception.
    ControllerFailed { epoch: LeaderEpoch } Elections notable "QuorumController.handleEventException";
    /// The active controller stepped down and discarded its uncommitted state.
    ControllerRenounced { epoch: LeaderEpoch } Elections notable "KIP-631, QuorumController";
    /// A new incarnation of a broker was registered. It is still fenced.
    BrokerRegistered { broker: NodeId, broker_epoch: BrokerEpoch }
        Isr notable "KIP-631, ClusterControlManager";
    /// A registration was rejected.
    RegistrationRefused { broker: NodeId, error: ErrorCode } Isr routine "KIP-631, ClusterControlManager";
    /// The controller has recorded that a replica is now on its broker's new disk.
    DirectoryAssigned { partition: TopicPartition, broker: NodeId }
        Isr routine "KIP-858, ReplicationControlManager.handleAssignReplicasToDirs";
    /// A broker was fenced after `silent` without a heartbeat. `silent` is zero if fencing was requested.
    BrokerFenced { broker: NodeId, silent: Span, session_timeout: Span }
        Isr notable "KIP-631, BrokerHeartbeatManager";
    /// A broker was unregistered, and the controller no longer tracks it.
    BrokerUnregistered { broker: NodeId } Isr notable "KIP-631, ReplicationControlManager.unregisterBroker";
    /// A broker was unfenced.
    BrokerUnfenced { broker: NodeId } Isr notable "KIP-631, BrokerHeartbeatManager";
    /// A broker's controlled shutdown began.
    ControlledShutdownBegan { broker: NodeId } Isr notable "KIP-631, KIP-841"
        zookeeper "KafkaController.doControlledShutdown";
    /// The controller told a broker that it may stop.
    ShutdownAllowed { broker: NodeId } Isr routine "KIP-631, BrokerHeartbeatManager"
        zookeeper "KafkaController.doControlledShutdown";
    /// A heartbeat was rejected.
    HeartbeatRefused { broker: NodeId, error: ErrorCode } Isr routine "KIP-631, BrokerHeartbeatManager";
    /// A block of producer ids was allocated to a broker.
    ProducerIdsAllocated { broker: NodeId, start: ProducerId, len: u32 }
        none routine "KIP-730, ProducerIdControlManager"
        zookeeper "KIP-730, KafkaController.processAllocateProducerIds";
    /// A topic was created.
    TopicCreated { topic: TopicId, partitions: u32, replication_factor: u32 }
        none notable "ReplicationControlManager.createTopics, StripedReplicaPlacer"
        zookeeper "AdminZkClient.createTopic, KafkaController.processTopicChange";
    /// A topic's setting changed.
    TopicConfigured { topic: TopicId, key: TopicConfig, value: u64 }
        none notable "KIP-339, ConfigurationControlManager"
        zookeeper "AdminZkClient.changeTopicConfig, ZkConfigManager";
    /// The controller chose a partition's leader.
    LeaderElected { partition: TopicPartition, leader: NodeId, leader_epoch: LeaderEpoch, replicas: NodeList, isr: NodeList, choice: LeaderChoice, reason: ChangeReason }
        Elections notable "PartitionChangeBuilder"
        zookeeper "ZkPartitionStateMachine.doElectLeaderForPartitions, Election";
    /// The controller found no eligible leader for a partition.
    PartitionLeaderless { partition: TopicPartition, leader_epoch: LeaderEpoch, isr: NodeList, reason: ChangeReason }
        Elections notable "PartitionChangeBuilder" zookeeper "ZkReplicaStateMachine.doRemoveReplicasFromIsr";
    /// The controller changed an ISR.
    IsrChanged { partition: TopicPartition, old: NodeList, new: NodeList, partition_epoch: PartitionEpoch, reason: ChangeReason }
        Isr notable "KIP-497, ReplicationControlManager"
        zookeeper "ZkReplicaStateMachine.doRemoveReplicasFromIsr, KafkaController.processAlterPartition";
    /// The controller changed an ELR, the replicas outside the ISR that can lead because they have every committed
    /// record.
    ElrChanged { partition: TopicPartition, old: NodeList, new: NodeList, isr: NodeList }
        Isr notable "KIP-966, PartitionChangeBuilder";
    /// The controller rejected an ISR change.
    AlterPartitionRefused { partition: TopicPartition, broker: NodeId, error: ErrorCode }
        Isr notable "KIP-497, KIP-841, KIP-903" zookeeper "KIP-497, KafkaController.tryProcessAlterPartition";
    /// A reassignment started, with these replicas to add and remove.
    ReassignmentBegan { partition: TopicPartition, replicas: NodeList, adding: NodeList, removing: NodeList }
        Isr notable "KIP-455, ReplicationControlManager"
        zookeeper "KIP-455, KafkaController.onPartitionReassignment";
    /// A partition reached its target replicas.
    ReassignmentCompleted { partition: TopicPartition, replicas: NodeList, isr: NodeList }
        Isr notable "KIP-455, PartitionReassignmentReplicas"
        zookeeper "KIP-455, KafkaController.onPartitionReassignment";
    /// A partition reverted to its original replicas.
    ReassignmentCancelled { partition: TopicPartition, replicas: NodeList }
        Isr notable "KIP-455, PartitionReassignmentRevert"
        zookeeper "KIP-455, KafkaController.onPartitionReassignment";
    /// A requested reassignment could not be started or cancelled.
    ReassignmentRefused { partition: TopicPartition, error: ErrorCode }
        Isr notable "KIP-455, ReplicationControlManager"
        zookeeper "KIP-455, KafkaController.processApiPartitionReassignment";
    /// A requested election was not performed.
    ElectionRefused { partition: TopicPartition, error: ErrorCode }
        Elections notable "KIP-460, ReplicationControlManager"
        zookeeper "KIP-460, KafkaController.processReplicaLeaderElection";

    // The controller in ZooKeeper mode.
    /// A broker created `/controller` and became the controller.
    ControllerElected { epoch: u32 }
        Elections notable "KafkaZkClient.registerControllerAndIncrementControllerEpoch";
    /// A broker tried to become the controller, but another broker got there first.
    ControllerElectionLost { controller: NodeId } Elections routine "KafkaController.elect";
    /// A new controller finished loading the cluster state from ZooKeeper.
    ControllerContextLoaded { epoch: u32, brokers: u32, partitions: u32, took: Span }
        Elections notable "KafkaController.initializeControllerContext";
    /// A broker resigned as controller and cleared its controller state.
    ControllerResigned { epoch: u32 } Elections notable "KafkaController.onControllerResignation";
    /// ZooKeeper rejected a controller's write because another controller has been elected.
    ControllerMoved { epoch: u32 } Elections notable "KAFKA-6082, ControllerMovedException";
    /// The controller saw a broker's znode for the first time.
    BrokerStarted { broker: NodeId, broker_epoch: BrokerEpoch } Isr notable "KafkaController.onBrokerStartup";
    /// The controller saw that a broker's znode was deleted and recreated.
    BrokerBounced { broker: NodeId, old: BrokerEpoch, broker_epoch: BrokerEpoch }
        Isr notable "KIP-380, KafkaController.processBrokerChange";
    /// The controller saw that a broker's znode is gone.
    BrokerFailed { broker: NodeId } Isr notable "KafkaController.onBrokerFailure";
    /// The controller read the ISR change notifications written by leaders.
    IsrChangesNotified { partitions: u32 } Isr routine "KafkaController.processIsrChangeNotification";
    /// A state update failed because the partition's znode had changed since it was read.
    StateWriteRefused { partition: TopicPartition, version: PartitionEpoch }
        Elections routine "KafkaZkClient.updateLeaderAndIsr";
    /// A controller found that a newer controller has already updated a partition.
    StateOfLaterController { partition: TopicPartition, controller_epoch: u32 }
        Elections notable "PartitionStateMachine, StateChangeFailedException";
    /// A broker rejected a request from the controller.
    ControlRequestRefused { broker: NodeId, error: ErrorCode }
        Isr routine "KAFKA-1188, KIP-380, ControllerChannelManager";

    // Brokers and replicas.
    /// A broker is up, caught up and unfenced.
    BrokerRunning { broker_epoch: BrokerEpoch } Isr notable "KIP-631, BrokerLifecycleManager";
    /// A broker failed to register within the timeout and gave up.
    RegistrationTimedOut { timeout: Span } Isr notable "KIP-631, initial.broker.registration.timeout.ms";
    /// A broker finished its controlled shutdown.
    BrokerStopped Isr notable "KIP-631, BrokerLifecycleManager" zookeeper "KafkaServer.shutdown";
    /// A broker timed out waiting for the controller's permission to stop, and stops anyway.
    ControlledShutdownTimedOut { timeout: Span } Isr notable "KIP-631, BrokerServer.shutdown";
    /// A broker registered in ZooKeeper by creating its znode.
    BrokerNodeCreated { broker_epoch: BrokerEpoch } Isr notable "KafkaZkClient.registerBroker, KIP-380";
    /// A broker cannot register in ZooKeeper because the znode of its previous incarnation still exists. `retry` is
    /// the time until its next attempt, or zero if it exits.
    BrokerNodeExists { retry: Span } Isr notable "KafkaZkClient.CheckedEphemeral";
    /// A starting broker exited, because its znode exists or it could not connect to ZooKeeper in time.
    StartupFailed { error: ZooKeeperError } Isr notable "KafkaServer.startup";
    /// A broker rejected a request with a stale controller epoch.
    ControllerRefused { controller: NodeId, epoch: u32, known: u32 }
        Isr notable "KAFKA-1188, ReplicaManager.becomeLeaderOrFollower";
    /// A broker rejected a controller request meant for its previous incarnation.
    EarlierLifeRefused { controller: NodeId, broker_epoch: BrokerEpoch, known: BrokerEpoch }
        Isr notable "KIP-380, KafkaApis.isBrokerEpochStale";
    /// A broker updated the metadata cache that it serves to clients.
    MetadataCacheUpdated { controller: NodeId, partitions: u32, brokers: u32 }
        none routine "ZkMetadataCache.updateMetadata";
    /// A leader notified the controller of its ISR changes through ZooKeeper.
    IsrChangesPublished { partitions: u32 } none routine "ReplicaManager.maybePropagateIsrChanges";
    /// A replica stopped following at the controller's request.
    ReplicaStopped { partition: TopicPartition, deleted: bool }
        none routine "ReplicaManager.stopReplicas, KIP-570";
    /// The controller denied a controlled shutdown or did not respond, so the broker retries.
    ControlledShutdownRetried { remaining: u32, tries: u32, backoff: Span }
        Isr notable "KafkaServer.controlledShutdown";
    /// A broker's controlled shutdown failed, and it stops anyway.
    ControlledShutdownFailed { tries: u32 } Isr notable "KafkaServer.controlledShutdown";
    /// A replica became the leader.
    BecameLeader { partition: TopicPartition, epoch: LeaderEpoch, epoch_start: Offset, hw: Offset }
        Elections notable "Partition.makeLeader" groups "Raft paper, section 5.2";
    /// A replica became a follower.
    BecameFollower { partition: TopicPartition, epoch: LeaderEpoch, leader: Option<NodeId>, leo: Offset }
        Elections routine "Partition.makeFollower" groups "Raft paper, section 5.2";
    /// The leader appended produced records.
    RecordsAppended { partition: TopicPartition, base: Offset, count: u32, epoch: LeaderEpoch }
        none routine "Partition.appendRecordsToLeader" groups "Raft paper, section 5.3";
    /// A follower appended fetched records.
    RecordsReplicated { partition: TopicPartition, base: Offset, count: u32, leader: NodeId }
        none routine "ReplicaFetcherThread.processPartitionData" groups "Raft paper, section 5.3";
    /// The leader's high watermark advanced, committing records.
    HighWatermarkAdvanced { partition: TopicPartition, from: Offset, to: Offset, isr: NodeList }
        Commits notable "Partition.maybeIncrementLeaderHW, KIP-497";
    /// The high watermark cannot advance because the ISR is smaller than min.insync.replicas.
    HighWatermarkFrozen { partition: TopicPartition, isr: NodeList, min_isr: u32 }
        Commits notable "KIP-966, Partition.maybeIncrementLeaderHW";
    /// A follower truncated its log where it diverged from the leader's.
    LogTruncated { partition: TopicPartition, from: Offset, to: Offset, leader_epoch: LeaderEpoch, hw: Offset }
        Commits notable "KIP-101, KIP-279, AbstractFetcherThread" groups "Raft paper, section 5.3";
    /// The leader told a follower where their logs diverge.
    LogDiverged { partition: TopicPartition, follower: NodeId, fetch_offset: Offset, epoch: LeaderEpoch, end: Offset }
        Commits routine "KIP-595, Partition.readRecords";
    /// The leader proposes removing a lagging replica from the ISR.
    IsrShrinkProposed { partition: TopicPartition, out: NodeList, isr: NodeList, silent: Span, limit: Span }
        Isr notable "Partition.maybeShrinkIsr, replica.lag.time.max.ms";
    /// The leader proposes adding a caught-up replica to the ISR.
    IsrExpandProposed { partition: TopicPartition, joining: NodeId, isr: NodeList, leo: Offset, hw: Offset }
        Isr notable "KIP-497, KIP-320, Partition.maybeExpandIsr";
    /// The leader learned that its ISR change was accepted.
    IsrChangeAccepted { partition: TopicPartition, isr: NodeList, partition_epoch: PartitionEpoch }
        Isr routine "KIP-497, Partition.handleAlterPartitionUpdate";
    /// The leader learned that its ISR change was rejected.
    IsrChangeRejected { partition: TopicPartition, error: ErrorCode }
        Isr notable "KIP-497, Partition.handleAlterPartitionError"
        zookeeper "Partition.maybeUpdateIsrAndVersion; since 2.7 KIP-497, Partition.handleAlterPartitionError";
    /// A fetch was rejected.
    FetchRefused { partition: TopicPartition, from: NodeId, error: ErrorCode }
        none routine "KIP-320, Partition.fetchRecords";
    /// A follower backs off before its next fetch.
    FetcherBackedOff { leader: NodeId, error: ErrorCode, backoff: Span }
        none routine "AbstractFetcherThread.delayPartitions, replica.fetch.backoff.ms";
    /// A follower stopped fetching a partition until new metadata arrives.
    ReplicaFetchFailed { partition: TopicPartition, leader: NodeId, error: ErrorCode }
        Commits notable "AbstractFetcherThread.markPartitionFailed";
    /// A broker halted because its log is longer than the leader's and unclean election is disabled (before 2.1).
    ReplicaHalted { partition: TopicPartition, leo: Offset, leader_end: Offset }
        Commits notable "ReplicaFetcherThread.handleOffsetOutOfRange";
    /// An append failed with a disk error.
    AppendFailed { partition: TopicPartition, offset: Offset }
        Faults notable "KAFKA-10778, LocalLog.maybeHandleIOException";
    /// A broker's only log directory failed, so the broker stops.
    LogDirFailed Faults notable "ReplicaManager.handleLogDirFailure";
    /// The log start offset advanced, and earlier records were deleted.
    LogStartMoved { partition: TopicPartition, from: Offset, to: Offset }
        Commits routine "KIP-107, UnifiedLog.maybeIncrementLogStartOffset";
    /// A produce request was rejected before anything was appended.
    ProduceRefused { partition: TopicPartition, producer: NodeId, error: ErrorCode }
        Clients notable "ReplicaManager.appendRecords, min.insync.replicas" groups "Raft paper, section 8";
    /// A broker's request for a block of producer ids was rejected.
    ProducerIdsRefused { error: ErrorCode } none routine "KIP-730, RPCProducerIdManager";
    /// An idempotent producer sent a duplicate batch. The leader appends nothing and returns the original result.
    DuplicateBatch { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch, sequence: Sequence, count: u32, base: Offset }
        Clients notable "KIP-98, ProducerStateEntry.findDuplicateBatch";
    /// A batch from an idempotent producer was rejected because its sequence number is out of order.
    OutOfOrderSequence { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch, sequence: Sequence, expected: Sequence }
        Clients notable "KIP-98, ProducerAppendInfo.checkSequence";
    /// A batch from an idempotent producer was rejected because its epoch is stale.
    ProducerEpochRefused { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch, known: ProducerEpoch }
        Clients notable "KIP-98, KIP-360, ProducerAppendInfo.checkProducerEpoch";
    /// A produce request timed out waiting for the ISR.
    ProduceTimedOut { partition: TopicPartition, producer: NodeId, waiting_for: Offset, hw: Offset }
        Clients notable "DelayedProduce";
    /// A follower's fetch offset was outside the leader's log, so the follower reset it.
    FetchOffsetOutOfRange { partition: TopicPartition, fetch_offset: Offset, start: Offset, end: Offset }
        Commits notable "AbstractFetcherThread.fetchOffsetAndTruncate";

    // A Raft group per partition (kafkaraft).
    /// A replica's election timeout expired without contact from a leader, so it starts an election or a pre-vote.
    RaftElectionStarted { partition: TopicPartition, epoch: LeaderEpoch, pre_vote: bool }
        Elections notable "Raft paper, section 5.2; thesis, section 9.6";
    /// A replica granted its vote.
    RaftVoteGranted { partition: TopicPartition, epoch: LeaderEpoch, candidate: NodeId }
        Elections routine "Raft paper, section 5.2";
    /// A replica rejected a vote request.
    RaftVoteRefused { partition: TopicPartition, epoch: LeaderEpoch, candidate: NodeId, reason: VoteRefusal }
        Elections routine "Raft paper, sections 5.2, 5.4.1 and 6";
    /// A replica won its partition's election.
    RaftLeaderElected { partition: TopicPartition, epoch: LeaderEpoch, votes: NodeList }
        Elections notable "Raft paper, sections 5.2 and 8";
    /// A leader resigned because it did not hear from a majority within the election timeout.
    RaftLeaderResigned { partition: TopicPartition, epoch: LeaderEpoch }
        Elections notable "Raft thesis, section 6.2";
    /// The leader's high watermark advanced because a majority, `holders`, has the records.
    RaftCommitted { partition: TopicPartition, from: Offset, to: Offset, holders: NodeList }
        Commits notable "Raft paper, sections 5.3 and 5.4.2";
    /// A majority confirmed the leader, so a consumer's pending read can be served.
    ReadConfirmed { partition: TopicPartition, reader: NodeId, waited: Span }
        Clients routine "Raft paper, section 8; thesis, section 6.4";
    /// A read was rejected because a majority did not confirm the leader in time.
    ReadUnconfirmed { partition: TopicPartition, reader: NodeId, waited: Span }
        Clients notable "Raft paper, section 8; thesis, section 6.4";
    /// The leader served a read without confirmation, because its lease is valid for another `left`.
    ReadUnderLease { partition: TopicPartition, reader: NodeId, left: Span }
        Clients routine "Raft thesis, section 6.4.1";
    /// The leader has no committed record at this offset and queries every follower.
    FollowersAsked { partition: TopicPartition, offset: Offset, followers: u32 }
        Clients routine "kafkaraft, kafkaraft.read.mode ask-followers";
    /// The consumer received a record from a follower that is not known to be committed.
    UncommittedReturned { partition: TopicPartition, offset: Offset, hw: Offset, from: NodeId }
        Clients notable "kafkaraft, kafkaraft.read.mode ask-followers";
    /// A read was served with a high watermark below the offset that was committed when the consumer sent it.
    StaleRead { partition: TopicPartition, reader: NodeId, hw: Offset, committed: Offset }
        Clients notable "Raft paper, section 8";

    // Clients.
    /// The producer received its id.
    ProducerIdAssigned { broker: NodeId, producer_id: ProducerId, epoch: ProducerEpoch }
        Clients routine "KIP-98, TransactionManager.InitProducerIdHandler";
    /// The producer bumped its epoch and renumbered a partition's batches.
    ProducerEpochBumped { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch }
        Clients notable "KIP-360, TransactionManager.bumpIdempotentProducerEpoch";
    /// The producer sent a batch.
    BatchSent { partition: TopicPartition, first: u32, count: u32, leader: NodeId, attempt: u32, acks: Acks }
        Clients routine "Sender.sendProduceRequest";
    /// The producer received an acknowledgement.
    ProduceAcknowledged { partition: TopicPartition, base: Offset, first: u32, count: u32 }
        Clients routine "Sender.completeBatch, acks";
    /// The producer received an error and will retry.
    ProduceRetried { partition: TopicPartition, error: ErrorCode, attempt: u32, backoff: Span }
        Clients routine "Sender.reenqueueBatch, KIP-580";
    /// The producer gave up on a batch and reported an error to the application.
    ProduceFailed { partition: TopicPartition, error: ErrorCode, first: u32, count: u32 }
        Clients notable "Sender.failBatch";
    /// delivery.timeout.ms expired, and the outcome is unknown.
    DeliveryTimedOut { partition: TopicPartition, first: u32, count: u32, timeout: Span }
        Clients notable "KIP-91, RecordAccumulator.expiredBatches";
    /// A producer rejected records that exceed `max.request.size` or `buffer.memory`, without sending them.
    RecordTooLarge { topic: TopicId, count: u32, bytes: u32, limit: u32, for_buffer: bool }
        Clients notable "KafkaProducer.ensureValidRecordSize";
    /// A send gave up after waiting `max.block.ms` for room in `buffer.memory`.
    BufferExhausted { topic: TopicId, count: u32, timeout: Span } Clients notable "BufferPool.allocate";
    /// A producer split a batch that its leader rejected as too large, and will send the parts.
    BatchSplit { partition: TopicPartition, count: u32, batches: u32 }
        Clients routine "KIP-126, Sender.completeBatch";
    /// A producer's clock is now wrong by this much.
    ClockOffsetSet { offset: Span, ahead: bool } Faults notable "simulator";
    /// A client learned of a leader change.
    MetadataUpdated { partition: TopicPartition, leader: Option<NodeId>, leader_epoch: Option<LeaderEpoch> }
        Clients routine "Metadata.update, KIP-951";
    /// The consumer received records.
    RecordsConsumed { partition: TopicPartition, from: Offset, to: Offset }
        Clients routine "Fetcher, isolation at the high watermark" groups "Raft paper, section 8";
    /// A new leader reported that the last consumed epoch ends below the consumer's position, so consumed records were
    /// truncated. `end` is the divergent offset, if the leader knows it.
    TruncationDetected { partition: TopicPartition, position: Offset, epoch: LeaderEpoch, end: Option<Offset> }
        Clients notable "KIP-320, SubscriptionState.maybeCompleteValidation";
    /// The consumer's position is out of range and there is no reset policy. The application caught an exception and
    /// paused the partition.
    OutOfRangeRaised { partition: TopicPartition, position: Offset }
        Clients notable "KIP-320, LogTruncationException, OffsetOutOfRangeException";
    /// The partition has no committed offset and there is no reset policy. The application caught an exception and
    /// paused the partition.
    NoOffsetRaised { partition: TopicPartition }
        Clients notable "SubscriptionState.resetInitializingPositions, NoOffsetForPartitionException";
    /// The leader redirected the consumer to a replica in the consumer's rack.
    ReadReplicaChosen { partition: TopicPartition, replica: NodeId }
        Clients routine "KIP-392, RackAwareReplicaSelector";
    /// The consumer reads from the leader again.
    ReadReplicaDropped { partition: TopicPartition, replica: NodeId, error: ErrorCode }
        Clients routine "KIP-392, SubscriptionState.clearPreferredReadReplica";
    /// The consumer's position was out of range and was reset.
    PositionReset { partition: TopicPartition, from: Offset, to: Offset }
        Clients notable "Fetcher, auto.offset.reset";

    // Consumer groups.
    /// A broker became the leader of a `__consumer_offsets` partition and loaded its groups.
    CoordinatorLoaded { partition: TopicPartition, epoch: LeaderEpoch, groups: u32, records: u32 }
        Clients notable "CoordinatorRuntime.scheduleLoadOperation, CoordinatorLoaderImpl"
        zookeeper "GroupMetadataManager.scheduleLoadGroupAndOffsets";
    /// A broker no longer coordinates the groups in this partition.
    CoordinatorUnloaded { partition: TopicPartition, groups: u32 }
        Clients notable "CoordinatorRuntime.scheduleUnloadOperation"
        zookeeper "GroupMetadataManager.removeGroupsAndOffsets";
    /// A member joined a group.
    GroupMemberJoined { group: Text, member: Text, members: u32 }
        Clients notable "GroupMetadataManager, KIP-394, KIP-848";
    /// A member left its group.
    GroupMemberLeft { group: Text, member: Text } Clients notable "GroupMetadataManager, LeaveGroup";
    /// A member's session expired, or the member did not complete a rebalance in time.
    GroupMemberExpired { group: Text, member: Text }
        Clients notable "GroupMetadataManager, session.timeout.ms, KIP-62";
    /// Classic: all members must rejoin.
    RebalanceBegan { group: Text, generation: u32 } Clients notable "GroupMetadataManager.prepareRebalance"
        zookeeper "GroupCoordinator.prepareRebalance";
    /// Classic: the members that joined form the next generation, whose leader assigns the partitions.
    GenerationBegan { group: Text, generation: u32, leader: Text, members: u32 }
        Clients notable "GroupMetadataManager.completeClassicGroupJoin"
        zookeeper "GroupCoordinator.onCompleteJoin";
    /// KIP-848: the coordinator computed a target assignment.
    TargetAssigned { group: Text, epoch: u32, members: u32 }
        Clients notable "KIP-848, TargetAssignmentBuilder";
    /// Every member has its assignment.
    RebalanceCompleted { group: Text, generation: u32, members: u32 }
        Clients notable "GroupMetadataManager, SyncGroup, KIP-848";
    /// The group has no members left.
    GroupEmptied { group: Text, generation: u32 } Clients notable "ClassicGroup, ConsumerGroup";
    /// The consumer found its coordinator.
    CoordinatorFound { group: Text, coordinator: NodeId }
        Clients routine "FindCoordinator, AbstractCoordinator";
    /// A partition was assigned to the consumer.
    PartitionAssigned { group: Text, partition: TopicPartition, epoch: u32 }
        Clients notable "ConsumerRebalanceListener.onPartitionsAssigned";
    /// A partition was revoked from the consumer.
    PartitionRevoked { group: Text, partition: TopicPartition }
        Clients notable "ConsumerRebalanceListener.onPartitionsRevoked, KIP-429";
    /// The consumer's offset commit succeeded.
    OffsetCommitted { group: Text, partition: TopicPartition, offset: Offset }
        Clients routine "OffsetCommit, enable.auto.commit";
    /// The consumer learned that it is not in the group or in the current generation, and drops all its partitions.
    MemberFenced { group: Text, member: Text, error: ErrorCode }
        Clients notable "KIP-848, AbstractCoordinator.resetStateAndRejoin";
    /// A consumer with a known `group.instance.id` replaced that member under a new member id.
    StaticMemberReplaced { group: Text, instance: Text, member: Text }
        Clients notable "KIP-345, GroupMetadataManager.updateStaticMemberThenRebalanceOrCompleteJoin"
        zookeeper "KIP-345, GroupCoordinator.updateStaticMemberAndRebalance";
    /// A static member's application did not poll in time. The member stops sending heartbeats but stays in the group.
    StaticPollTimedOut { group: Text, instance: Text, interval: Span }
        Clients notable "KIP-345, KAFKA-8636, AbstractCoordinator.handlePollTimeoutExpiry";
    /// The coordinator returned a fatal error, and the consumer's process exits.
    ConsumerFailed { group: Text, error: ErrorCode }
        Clients notable "KIP-345, AbstractCoordinator, ConsumerHeartbeatRequestManager";
    /// The application requested a commit of an explicit offset.
    ManualCommitRequested { group: Text, partition: TopicPartition, offset: Offset }
        Clients notable "KafkaConsumer.commitSync";

    /// A group's committed offsets expired and were deleted.
    OffsetsExpired { group: Text, partitions: u32, retention: Span }
        Clients notable "KIP-211, OffsetMetadataManager.cleanupExpiredOffsets"
        zookeeper "GroupMetadataManager.cleanupGroupMetadata";

    // ZooKeeper.
    /// A ZooKeeper client timed out waiting for its server and closes the connection.
    MemberSilent { member: NodeId } none routine "ClientCnxn.SendThread";
    /// A client reconnected and learned that its session has expired.
    SessionExpiryLearned { session: SessionId } Isr notable "ClientCnxn.onConnected, KafkaServer";
    /// The ensemble created a session.
    SessionCreated { client: NodeId, session: SessionId, timeout: Span } Isr routine "SessionTrackerImpl";
    /// A session timed out, and its ephemeral znodes were deleted.
    SessionExpired { client: NodeId, session: SessionId, timeout: Span }
        Isr notable "SessionTrackerImpl, ExpiryQueue";
    /// A client closed its session gracefully.
    SessionClosed { client: NodeId, session: SessionId } Isr routine "PrepRequestProcessor, closeSession";
    /// A client resumed its session on this server.
    SessionMoved { client: NodeId, session: SessionId }
        Isr routine "Learner.validateSession, SessionTrackerImpl.setOwner";
    /// A server notified a client that a watch fired, which removes the watch.
    WatchFired { client: NodeId, path: Path, event: EventType } none routine "WatchManager.triggerWatch";
    /// A znode was created. The owner of a persistent znode is session 0.
    ZnodeCreated { path: Path, owner: SessionId } none routine "DataTree.createNode";
    /// A znode's data changed.
    ZnodeChanged { path: Path, version: u32 } none routine "DataTree.setData";
    /// A znode was deleted.
    ZnodeDeleted { path: Path } none routine "DataTree.deleteNode";
    /// A write failed.
    ZnodeWriteRefused { client: NodeId, path: Path, error: ZooKeeperError }
        none routine "PrepRequestProcessor.pRequest2Txn";
    /// A server was elected leader of the ensemble with the votes of `members`.
    EnsembleLeaderElected { epoch: LeaderEpoch, members: NodeList } Elections notable "ZAB, Leader.lead";
    /// A server lost its leader and disconnects its clients.
    EnsembleLeaderLost { epoch: LeaderEpoch } Elections notable "Learner, LearnerZooKeeperServer";
    /// The ensemble's leader lost contact with a majority and steps down.
    EnsembleMajorityLost { epoch: LeaderEpoch } Elections notable "Leader.lead, syncLimit";
    /// A server refused a connection because it has no leader or is behind the client.
    ClientDeclined { client: NodeId, behind: bool } none routine "ZooKeeperServer.processConnectRequest";

    // The simulator.
    /// A process crashed.
    Crashed { node: NodeId, lost: u64 } Faults notable "simulator";
    /// A process was started.
    Started { node: NodeId } Faults notable "simulator";
    /// A node's disk was replaced with an empty one that has this directory id.
    DiskReplaced { node: NodeId, directory: DirectoryId } Faults notable "simulator";
    /// A process was paused, as by SIGSTOP or a long GC.
    Paused { node: NodeId } Faults notable "simulator";
    /// A paused process resumed.
    Resumed { node: NodeId } Faults notable "simulator";
    /// A link was cut in this direction.
    LinkCut { from: NodeId, to: NodeId } Faults notable "simulator";
    /// A link was restored.
    LinkHealed { from: NodeId, to: NodeId } Faults notable "simulator";
    /// A message was lost.
    MessageDropped { from: NodeId, to: NodeId } Faults routine "simulator";
    /// A message was blocked by a cut link.
    MessageBlocked { from: NodeId, to: NodeId } none routine "simulator";
    /// A connection was refused because the target process is down.
    ConnectionRefused { from: NodeId, to: NodeId } none routine "TCP";
    /// A message was duplicated.
    MessageDuplicated { from: NodeId, to: NodeId } Faults routine "simulator";
    /// A message was delayed.
    MessageDelayed { from: NodeId, to: NodeId, by: Span } Faults notable "simulator";
    /// The network conditions changed.
    NetworkChanged Faults notable "simulator";
    /// A node's clock now runs at this percentage of normal speed.
    ClockSet { node: NodeId, percent: u32 } Faults notable "simulator";
    /// A node now handles every input with this delay.
    Slowed { node: NodeId, by: Span } Faults notable "simulator";
    /// A user's command was rejected.
    CommandRefused { node: NodeId, error: ErrorCode } none notable "simulator";
    /// A process was launched and needs `takes` to start up.
    Starting { node: NodeId, takes: Span } Faults notable "simulator";
    /// An admin request is waiting because there is no active controller or group coordinator to handle it.
    AdminWaits { timeout: Span } Clients notable "KafkaAdminClient, default.api.timeout.ms";
    /// An admin request timed out.
    AdminTimedOut { timeout: Span } Clients notable "KafkaAdminClient, default.api.timeout.ms";
    /// A topic was deleted.
    TopicDeleted { topic: TopicId, partitions: u32 }
        Faults notable "ReplicationControlManager.deleteTopic, RemoveTopicRecord"
        zookeeper "TopicDeletionManager.completeDeleteTopic";
    /// Partitions were added to a topic; `partitions` is the new total.
    PartitionsAdded { topic: TopicId, partitions: u32 }
        Isr notable "ReplicationControlManager.createPartitions"
        zookeeper "KafkaController.processPartitionModifications";
    /// A returning broker found the log of a topic that was deleted while it was away.
    StrayLogFound { partition: TopicPartition, records: u64 }
        Commits notable "LogManager.isStrayKraftReplica";
    /// A consumer group was deleted, along with its committed offsets for this many partitions.
    GroupDeleted { group: Text, partitions: u32 }
        Clients notable "DeleteGroups, GroupMetadataManager.createGroupTombstoneRecords";
    /// An administrator reset a group's offset.
    OffsetsReset { group: Text, partition: TopicPartition, offset: Offset }
        Clients notable "kafka-consumer-groups --reset-offsets, OffsetCommit without a member";
    /// A consumer's application is busy processing records and will not poll for `takes`.
    ApplicationBusy { takes: Span } Faults notable "simulator";
    /// A client or a ZooKeeper server has stopped gracefully.
    Stopped Faults notable "KafkaProducer.close, KafkaConsumer.close, QuorumPeer.shutdown";
    /// The application did not poll in time, so the consumer leaves its group.
    PollTimedOut { group: Text, interval: Span }
        Clients notable "KIP-62, max.poll.interval.ms, AbstractCoordinator.HeartbeatThread";
    /// A topic is marked for deletion, which waits for these brokers to return because they hold its logs.
    TopicDeletionWaits { topic: TopicId, brokers: NodeList }
        Faults notable "TopicDeletionManager.markTopicIneligibleForDeletion";
    /// A leader returned the log start offset or, if `latest`, the end offset visible to consumers.
    OffsetListed { partition: TopicPartition, latest: bool, offset: Offset }
        Clients notable "ListOffsets, Partition.fetchOffsetForTimestamp";
    /// A lookup by timestamp found a record, or none.
    OffsetFoundByTime { partition: TopicPartition, offset: Option<Offset> }
        Clients notable "KIP-79, UnifiedLog.fetchOffsetByTimestamp";
    /// A broker could not return the requested start or end offset.
    OffsetNotListed { partition: TopicPartition, error: ErrorCode }
        Clients routine "KIP-207, Partition.fetchOffsetForTimestamp";
    /// A producer acquired a transactional id, with this producer id and epoch.
    TransactionalIdTaken { id: Text, producer_id: ProducerId, epoch: ProducerEpoch }
        Clients notable "KIP-98, TransactionCoordinator.handleInitProducerId";
    /// A new producer claimed the id of an open transaction, which is aborted.
    TransactionTakenOver { id: Text, epoch: ProducerEpoch }
        Clients notable "KIP-98, TransactionCoordinator.prepareInitProducerIdTransit";
    /// The coordinator added partitions to a transaction; `partitions` is the new total.
    TransactionJoined { id: Text, partitions: u32 }
        Clients routine "KIP-98, TransactionCoordinator.handleAddPartitionsToTransaction";
    /// The decision to commit or abort a transaction is durable in the coordinator's log.
    TransactionDecided { id: Text, commit: bool, partitions: u32 }
        Commits notable "KIP-98, TransactionCoordinator.endTransaction, PrepareCommit, PrepareAbort";
    /// Every leader has written the transaction's marker.
    TransactionCompleted { id: Text, commit: bool }
        Commits notable "KIP-98, TransactionMarkerChannelManager, CompleteCommit, CompleteAbort";
    /// A transaction timed out, and its coordinator aborts it.
    TransactionTimedOut { id: Text, timeout: Span }
        Clients notable "KIP-98, TransactionCoordinator.abortTimedOutTransactions";
    /// A coordinator removed a transactional id that was idle for too long.
    TransactionalIdExpired { id: Text, expiration: Span }
        Clients notable "KIP-98, TransactionStateManager.removeExpiredTransactionalIds";
    /// A broker became the leader of a `__transaction_state` partition and loaded its transactions.
    TransactionCoordinatorLoaded { partition: TopicPartition, epoch: LeaderEpoch, transactions: u32 }
        Elections routine "TransactionStateManager.loadTransactionsForTxnTopicPartition";
    /// A leader appended a transaction's first record. `read_committed` consumers wait at this offset.
    TransactionOpened { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch, offset: Offset }
        Commits routine "KIP-98, ProducerStateManager, UnifiedLog.lastStableOffset";
    /// A leader wrote a transaction marker. The transaction's first record in this partition is at `first`.
    TransactionMarkerWritten { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch, commit: bool, first: Offset, offset: Offset }
        Commits routine "KIP-98, KafkaApis.handleWriteTxnMarkersRequest";
    /// A leader rejected a transaction marker.
    TransactionMarkerRefused { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch, error: ErrorCode }
        Clients routine "ProducerAppendInfo.checkProducerEpoch, KIP-1228";
    /// A leader rejected a batch because the coordinator does not have its partition in a transaction.
    NotInTransaction { partition: TopicPartition, producer_id: ProducerId, epoch: ProducerEpoch, error: ErrorCode }
        Clients notable "KIP-890, AddPartitionsToTxnManager";
    /// A producer began a transaction.
    TransactionBegan { id: Text } Clients routine "KafkaProducer.beginTransaction";
    /// The application's commit or abort call completed.
    TransactionEnded { id: Text, commit: bool } Clients notable "KafkaProducer.commitTransaction, abortTransaction";
    /// A record failed, so the transaction can only be aborted.
    TransactionFailed { id: Text, error: ErrorCode }
        Clients notable "TransactionManager.transitionToAbortableError";
    /// The producer was fenced by another producer with the same transactional id.
    ProducerFenced { id: Text, error: ErrorCode } Clients notable "KIP-98, ProducerFencedException";
    /// A transactional producer hit a fatal error other than fencing.
    ProducerFailed { id: Text, error: ErrorCode } Clients notable "TransactionManager.transitionToFatalError";
    /// An invariant was violated; `invariant` is its index in the checker's table.
    InvariantBroken { invariant: u8, partition: Option<TopicPartition>, node: Option<NodeId>, offset: Option<Offset> }
        Faults notable "checker";
    /// A new segment was rolled because the active segment was full or its first record was too old.
    SegmentRolled { partition: TopicPartition, base: Offset, records: u64, full: bool }
        none routine "UnifiedLog.maybeRoll, LogSegment.shouldRoll";
    /// Segments were deleted because their last records exceeded the retention time.
    SegmentsExpired { partition: TopicPartition, from: Offset, to: Offset, segments: u32, retention: Span }
        Commits routine "UnifiedLog.deleteRetentionMsBreachedSegments";
    /// Retention kept a segment because it has a record dated this far in the future.
    SegmentInFuture { partition: TopicPartition, base: Offset, ahead: Span }
        none routine "UnifiedLog.deleteRetentionMsBreachedSegments";
    /// Segments were deleted because the log exceeded its retention size, which is packed.
    SegmentsOverSize { partition: TopicPartition, from: Offset, to: Offset, segments: u32, retention: u64 }
        Commits routine "UnifiedLog.deleteRetentionSizeBreachedSegments";
    /// A leader began to upload the closed segment `from .. to`.
    SegmentUploadStarted { partition: TopicPartition, from: Offset, to: Offset }
        none routine "KIP-405, RemoteLogManager.copyLogSegmentsToRemote";
    /// The segment `from .. to` is in the remote tier.
    SegmentUploaded { partition: TopicPartition, from: Offset, to: Offset }
        Commits routine "KIP-405, RemoteLogManager.copyLogSegment";
    /// The object store rejected an upload. The next run of the task tries again.
    SegmentUploadFailed { partition: TopicPartition, from: Offset, to: Offset }
        Faults notable "RemoteLogManager.copyLogSegment";
    /// A replica deleted its own copy of `from .. to`, which is in the remote tier.
    LocalSegmentsDeleted { partition: TopicPartition, from: Offset, to: Offset, segments: u32 }
        Commits routine "KIP-405, UnifiedLog.deletableSegments";
    /// The closed segments in `from .. to` exceed the local retention, but stay because they are not uploaded.
    LocalSegmentsKept { partition: TopicPartition, from: Offset, to: Offset, segments: u32 }
        none routine "UnifiedLog.deletableSegments";
    /// A leader deleted remote segments within `from .. to`.
    RemoteSegmentsDeleted { partition: TopicPartition, from: Offset, to: Offset, segments: u32 }
        Commits routine "RemoteLogManager.cleanupExpiredRemoteLogSegments";
    /// A broker read `from .. to` from the remote tier for a consumer. The first record has this epoch.
    RemoteSegmentRead { partition: TopicPartition, consumer: NodeId, from: Offset, to: Offset, epoch: LeaderEpoch }
        none routine "KIP-405, RemoteLogManager.read";
    /// The object store did not answer a consumer's fetch within `wait`.
    RemoteReadTimedOut { partition: TopicPartition, consumer: NodeId, offset: Offset, wait: Span }
        Clients routine "DelayedRemoteFetch";
    /// A follower learned that its fetch offset is only in the remote tier.
    BootstrapStarted { partition: TopicPartition, fetch_offset: Offset, leader: NodeId }
        Commits notable "KIP-405, AbstractFetcherThread.handleOffsetsMovedToTieredStorage";
    /// A follower restarted its log at `offset`, with the leader epochs and producers of a remote segment.
    FollowerBootstrapped { partition: TopicPartition, start: Offset, offset: Offset, epochs: u32, producers: u32 }
        Commits notable "KIP-405, TierStateMachine.buildRemoteLogAuxState";
    /// The object store answers requests normally again.
    ObjectStoreRecovered Faults notable "simulator";
    /// The object store takes this long for each request.
    ObjectStoreSlowed { latency: Span } Faults notable "simulator";
    /// The object store fails every request.
    ObjectStoreFailed Faults notable "simulator";
    /// The uploads that start from now on never return.
    UploadsHang Faults notable "simulator";
    /// The cleaner compacted the dirty range `from .. to`, removing `removed` records, including `tombstones`
    /// tombstones.
    LogCleaned { partition: TopicPartition, from: Offset, to: Offset, removed: u32, tombstones: u32 }
        Commits routine "LogCleaner, Cleaner.doClean, KIP-534";
    /// One of a node's limits was set; `value` is `none` if it was lifted.
    LimitSet { node: NodeId, limit: Text, value: Text } Faults notable "simulator";
    /// A setting was changed for one node. A client uses it from its next start.
    SettingChanged { node: NodeId, key: Text, value: Text } Faults notable "simulator";
    /// Work has begun to wait for one of a broker's limited resources.
    QueueBuiltUp { node: NodeId, limit: Text, wait: Span } Faults notable "simulator";
    /// A broker delays a client's next request, because the client has exceeded its quota.
    ClientThrottled { client: NodeId, broker: NodeId, time: Span } Clients routine "KIP-13, KIP-219, ClientQuotaManager";
    /// The disk under a log directory broke. Directories are numbered from 1.
    DiskBroke { node: NodeId, dir: u8 } Faults notable "simulator";
    /// The disk under one log directory was replaced with an empty one.
    LogDirReplaced { node: NodeId, dir: u8 } Faults notable "simulator";
    /// A broker took a log directory offline, because it is full or broken.
    LogDirOffline { dir: u8, full: bool, replicas: u32 } Faults notable "KIP-112, ReplicaManager.handleLogDirFailure";
    /// The controller learned that a log directory with this many in-sync replicas is offline.
    ReplicasOffline { broker: NodeId, partitions: u32 }
        Isr notable "KIP-858, ReplicationControlManager.handleDirectoriesOffline";
    /// After an unclean stop, a broker checks the active segments of its logs before it starts.
    LogsRecovering { node: NodeId, logs: u32, takes: Span } Faults notable "LogManager.loadLogs, LogLoader.recoverLog";
    /// A consumer cannot deserialize a record, so `poll` throws and the position stays before it.
    RecordUnreadable { partition: TopicPartition, offset: Offset, attempt: u32 }
        Clients routine "KIP-334, RecordDeserializationException";
    /// An administrator aborted the transaction that starts at `first`, without its coordinator.
    TransactionForceAborted { partition: TopicPartition, producer_id: ProducerId, first: Offset }
        Commits notable "KIP-664, TransactionsCommand";
}
