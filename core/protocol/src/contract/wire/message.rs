//! The table of all messages. Each row declares a request and its response, and the component that handles each.
//!
//! A new API needs a row in `apis.rs`. A new message also needs a size in `measure/size.rs`, which the compiler
//! enforces, and a summary for the stage in `view/flights.rs`.

use super::*;
use crate::id::NodeKind;
use crate::node::Subsystem;

/// The category of a message. The UI shows each family in its own colour.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Family {
    /// Metadata quorum elections.
    Raft,
    /// Broker registration and heartbeats.
    Heartbeat,
    /// Metadata and data replication.
    Fetch,
    /// Producing.
    Produce,
    /// Consuming.
    Consume,
    /// AlterPartition and other administrative requests.
    Admin,
    /// ZooKeeper: sessions, reads, writes, watches.
    ZooKeeper,
}

macro_rules! messages {
    (
        $($(#[$doc:meta])* $api:ident $family:ident:
            $request:ident $(($asked:ty))? to $asks:ident, $response:ident $(($answered:ty))? to $answers:ident;)*
        [boxed]
        $($(#[$boxed_doc:meta])* $boxed_family:ident: $boxed:ident($inside:ty) to $hears:ident;)*
    ) => {
        /// A message on the simulated network.
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
        pub enum Message {
            $(
                $(#[$doc])*
                $request $(($asked))?,
                /// The response to the preceding request.
                $response $(($answered))?,
            )*
            $($(#[$boxed_doc])* $boxed(Box<$inside>),)*
        }

        impl Message {
            /// Kafka's API name: `Fetch`, `Vote`, `AlterPartition`.
            #[inline]
            pub const fn api(&self) -> &'static str {
                match self {
                    $(Message::$request { .. } | Message::$response { .. } => Api::$api.name(),)*
                    $(Message::$boxed(message) => message.api(),)*
                }
            }

            /// Whether it is a request.
            #[inline]
            pub const fn is_request(&self) -> bool {
                match self {
                    $(Message::$request { .. } => true,)*
                    $(Message::$response { .. } => false,)*
                    $(Message::$boxed(message) => message.is_request(),)*
                }
            }

            /// The component of the receiver that handles the message.
            #[inline]
            pub const fn part(&self) -> Subsystem {
                match self {
                    $(Message::$request { .. } => Subsystem::$asks, Message::$response { .. } => Subsystem::$answers,)*
                    $(Message::$boxed(_) => Subsystem::$hears,)*
                }
            }

            /// The message's family when it is sent between these two nodes.
            pub fn family(&self, from: NodeId, to: NodeId) -> Family {
                match self {
                    $(Message::$request { .. } | Message::$response { .. } => messages!(@family $family, from, to),)*
                    $(Message::$boxed(_) => Family::$boxed_family,)*
                }
            }
        }
    };
    (@family Data, $from:ident, $to:ident) => { of_data($from, $to) };
    (@family $family:ident, $from:ident, $to:ident) => { Family::$family };
}

/// Followers, consumers and producers share some APIs, so the family of a `Data` message depends on the nodes involved.
fn of_data(from: NodeId, to: NodeId) -> Family {
    match (from.kind(), to.kind()) {
        (NodeKind::Consumer, _) | (_, NodeKind::Consumer) => Family::Consume,
        (NodeKind::Producer, _) | (_, NodeKind::Producer) => Family::Produce,
        _ => Family::Fetch,
    }
}

messages! {
    /// Raft: requests a vote or a pre-vote.
    Vote Raft: VoteRequest(VoteRequest) to Quorum, VoteResponse(VoteResponse) to Quorum;
    /// Raft: a new leader announces itself.
    BeginQuorumEpoch Raft: BeginQuorumEpochRequest(BeginQuorumEpochRequest) to Quorum,
        BeginQuorumEpochResponse(QuorumResponse) to Quorum;
    /// Raft: a leader steps down and names successors.
    EndQuorumEpoch Raft: EndQuorumEpochRequest(EndQuorumEpochRequest) to Quorum,
        EndQuorumEpochResponse(QuorumResponse) to Quorum;
    /// Raft: `Fetch` of the metadata log.
    Fetch Fetch: MetadataFetchRequest(MetadataFetchRequest) to Quorum,
        MetadataFetchResponse(MetadataFetchResponse) to Quorum;
    /// Raft: fetches a chunk of a metadata snapshot.
    FetchSnapshot Fetch: FetchSnapshotRequest(FetchSnapshotRequest) to Quorum,
        FetchSnapshotResponse(FetchSnapshotResponse) to Quorum;
    /// Raft: adds a voter to the quorum. Sent by the controller itself or by an administrator.
    AddRaftVoter Raft: AddRaftVoterRequest(AddRaftVoterRequest) to Quorum,
        AddRaftVoterResponse(RaftVoterResponse) to Quorum;
    /// Raft: removes a voter from the quorum.
    RemoveRaftVoter Raft: RemoveRaftVoterRequest(RemoveRaftVoterRequest) to Quorum,
        RemoveRaftVoterResponse(RaftVoterResponse) to Quorum;
    /// Raft: a voter reports its new address.
    UpdateRaftVoter Raft: UpdateRaftVoterRequest(UpdateRaftVoterRequest) to Quorum,
        UpdateRaftVoterResponse(QuorumResponse) to Quorum;
    /// Raft: the leader asks a new voter which versions it supports.
    ApiVersions Raft: ApiVersionsRequest to Quorum, ApiVersionsResponse(ApiVersionsResponse) to Quorum;
    /// A broker registers with the active controller.
    BrokerRegistration Heartbeat: BrokerRegistrationRequest(BrokerRegistrationRequest) to Controller,
        BrokerRegistrationResponse(BrokerRegistrationResponse) to Broker;
    /// A broker tells the active controller that it is alive.
    BrokerHeartbeat Heartbeat: BrokerHeartbeatRequest(BrokerHeartbeatRequest) to Controller,
        BrokerHeartbeatResponse(BrokerHeartbeatResponse) to Broker;
    /// A broker tells the active controller which log directory holds its replicas.
    AssignReplicasToDirs Admin: AssignReplicasToDirsRequest(AssignReplicasToDirsRequest) to Controller,
        AssignReplicasToDirsResponse(ErrorCode) to Broker;
    /// A partition leader asks the controller to change the ISR.
    AlterPartition Admin: AlterPartitionRequest(AlterPartitionRequest) to Controller,
        AlterPartitionResponse(AlterPartitionResponse) to Replication;
    /// `Fetch` of data partitions, by a follower or a consumer.
    Fetch Data: FetchRequest(FetchRequest) to Replication, FetchResponse(FetchResponse) to Replication;
    /// Carries a producer's batches. There is no response with acks=0.
    Produce Produce: ProduceRequest(ProduceRequest) to Replication,
        ProduceResponse(ProduceResponse) to Client;
    /// A producer asks any broker for a producer id.
    InitProducerId Produce: InitProducerIdRequest to ProducerIds,
        InitProducerIdResponse(InitProducerIdResponse) to Client;
    /// A broker asks the active controller for a block of producer ids.
    AllocateProducerIds Admin: AllocateProducerIdsRequest(AllocateProducerIdsRequest) to Controller,
        AllocateProducerIdsResponse(AllocateProducerIdsResponse) to ProducerIds;
    /// A client requests the current brokers and partition leaders.
    Metadata Data: MetadataRequest to Replication, MetadataResponse(MetadataResponse) to Client;
    /// Requests the earliest or latest offset.
    ListOffsets Data: ListOffsetsRequest(ListOffsetsRequest) to Replication,
        ListOffsetsResponse(ListOffsetsResponse) to Replication;
    /// Requests the end offset of an epoch in the leader's log.
    OffsetForLeaderEpoch Data: OffsetForLeaderEpochRequest(OffsetForLeaderEpochRequest) to Replication,
        OffsetForLeaderEpochResponse(OffsetForLeaderEpochResponse) to Replication;

    [boxed]
    /// Between a consumer and its group coordinator.
    Consume: Group(GroupMessage) to Groups;
    /// Between a broker and the controller in ZooKeeper mode.
    Admin: Control(ControlMessage) to Controller;
    /// Between a ZooKeeper client and a server, or between servers.
    ZooKeeper: ZooKeeper(ZooKeeperMessage) to ZooKeeperClient;
    /// Between replicas of a partition (kafkaraft).
    Fetch: PartitionRaft(PartitionRaftMessage) to Replication;
    /// Between a transactional producer, its coordinator, and the leaders that it writes to.
    Produce: Transaction(TransactionMessage) to Transactions;
}
