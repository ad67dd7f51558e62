//! The table of API names, and a macro for boxed message families.

macro_rules! api_names {
    ($($api:ident $name:literal,)*) => {
        /// The API of a request or response. Views, steps and scenarios carry its [name](Api::name); code that depends
        /// on the API matches on this type instead.
        ///
        /// `Disconnect` is not an API: it marks a broken connection.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        #[allow(missing_docs, reason = "each variant is documented with its messages")]
        pub enum Api {
            $($api,)*
        }

        impl Api {
            /// The name that is shown for this API, which is Kafka's if it has one: `Fetch`, `zk ping`.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Api::$api => $name,)*
                }
            }

            /// The API with this name.
            pub fn from_name(name: &str) -> Option<Api> {
                match name {
                    $($name => Some(Api::$api),)*
                    _ => None,
                }
            }
        }
    };
}

api_names! {
    Vote "Vote",
    BeginQuorumEpoch "BeginQuorumEpoch",
    EndQuorumEpoch "EndQuorumEpoch",
    Fetch "Fetch",
    FetchSnapshot "FetchSnapshot",
    AddRaftVoter "AddRaftVoter",
    RemoveRaftVoter "RemoveRaftVoter",
    UpdateRaftVoter "UpdateRaftVoter",
    ApiVersions "ApiVersions",
    BrokerRegistration "BrokerRegistration",
    BrokerHeartbeat "BrokerHeartbeat",
    AssignReplicasToDirs "AssignReplicasToDirs",
    AlterPartition "AlterPartition",
    Produce "Produce",
    InitProducerId "InitProducerId",
    AllocateProducerIds "AllocateProducerIds",
    Metadata "Metadata",
    ListOffsets "ListOffsets",
    OffsetForLeaderEpoch "OffsetForLeaderEpoch",
    FindCoordinator "FindCoordinator",
    JoinGroup "JoinGroup",
    SyncGroup "SyncGroup",
    Heartbeat "Heartbeat",
    LeaveGroup "LeaveGroup",
    ConsumerGroupHeartbeat "ConsumerGroupHeartbeat",
    OffsetCommit "OffsetCommit",
    OffsetFetch "OffsetFetch",
    TxnOffsetCommit "TxnOffsetCommit",
    OffsetDelete "OffsetDelete",
    AddPartitionsToTxn "AddPartitionsToTxn",
    AddOffsetsToTxn "AddOffsetsToTxn",
    EndTxn "EndTxn",
    WriteTxnMarkers "WriteTxnMarkers",
    LeaderAndIsr "LeaderAndIsr",
    UpdateMetadata "UpdateMetadata",
    StopReplica "StopReplica",
    ControlledShutdown "ControlledShutdown",
    RequestVote "RequestVote",
    AppendEntries "AppendEntries",
    AskRecord "AskRecord",
    ZkConnect "zk connect",
    ZkPing "zk ping",
    ZkRequest "zk request",
    ZkClose "zk close",
    ZkSetWatches "zk set watches",
    ZkWatch "zk watch",
    ZabVote "zab vote",
    ZabAppend "zab append",
    ZabForward "zab forward",
    ZabTouch "zab touch",
    ZabRevalidate "zab revalidate",
    Disconnect "Disconnect",
}

/// Declares a boxed message family. Each row has an API, its request and its response.
macro_rules! apis {
    (
        $(#[$about:meta])* $family:ident;
        $($(#[$doc:meta])* $api:ident: $request:ident($asked:ty), $response:ident($answered:ty);)*
    ) => {
        $(#[$about])*
        #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
        pub enum $family {
            $(
                $(#[$doc])*
                $request($asked),
                /// The response to the preceding request.
                $response($answered),
            )*
        }

        impl $family {
            /// Kafka's API name.
            pub const fn api(&self) -> &'static str {
                match self {
                    $($family::$request(_) | $family::$response(_) => super::Api::$api.name(),)*
                }
            }

            /// Whether it is a request.
            pub const fn is_request(&self) -> bool {
                matches!(self, $($family::$request(_))|*)
            }
        }
    };
}
