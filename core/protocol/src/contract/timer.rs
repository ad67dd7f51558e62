//! The table of all timers. Each row gives the component that owns the timer and what it means when the timer fires.

use crate::id::NodeId;
use alloc::format;
use alloc::string::String;
use core::fmt;
use serde::Serialize;

/// A component of a process, used to route timers and messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subsystem {
    /// The metadata quorum.
    Quorum,
    /// The active controller, in KRaft or ZooKeeper mode.
    Controller,
    /// A broker's lifecycle: registration, heartbeats, shutdown and metadata updates.
    Broker,
    /// A broker's replicas.
    Replication,
    /// A broker's pool of producer ids.
    ProducerIds,
    /// The groups that a broker coordinates.
    Groups,
    /// The transactions that a broker coordinates or stores records for.
    Transactions,
    /// A producer or consumer.
    Client,
    /// A broker's ZooKeeper client.
    ZooKeeperClient,
    /// A server in the ZooKeeper ensemble.
    ZooKeeper,
}

macro_rules! timers {
    ($($(#[$doc:meta])* $name:ident $(($argument:ident: $type:ty))? $part:ident $kind:ident;)*) => {
        /// A timer, identified by its purpose. Arming a timer that is already armed reschedules it.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
        pub enum Timer {
            $($(#[$doc])* $name $(($type))?,)*
        }

        impl Timer {
            /// Equivalent to `==`, but faster when most comparisons are between different variants.
            // As a call, this takes almost 2 % of the fuzzer's instructions.
            #[inline(always)]
            pub fn is(self, other: Timer) -> bool {
                core::mem::discriminant(&self) == core::mem::discriminant(&other)
                    && self.has_argument_of(other)
            }

            /// Compares two timers of the same variant.
            #[inline]
            fn has_argument_of(self, other: Timer) -> bool {
                match other {
                    $(Timer::$name $(($argument))? => timers!(@same self $name $($argument)?),)*
                }
            }

            /// The component that owns the timer.
            #[inline]
            pub(crate) const fn part(self) -> Subsystem {
                match self {
                    $(Timer::$name { .. } => Subsystem::$part,)*
                }
            }

            /// A `Clock` fires on its own, so an explanation can stop there. A `Delay` only postpones work that is
            /// already in progress.
            pub const fn is_clock(self) -> bool {
                match self {
                    $(Timer::$name { .. } => timers!(@clock $kind),)*
                }
            }

            /// Parses the display form, such as `Election`, `QuorumRequest:controller-2` or `DelayedFetch:3`.
            ///
            /// # Errors
            /// Returns a message if the text is not a valid timer.
            pub fn parse(text: &str) -> Result<Timer, String> {
                let (name, argument) = text.split_once(':').map_or((text, None), |(name, rest)| (name, Some(rest)));
                match (name, argument) {
                    $((stringify!($name), found) if timers!(@fits found $($argument)?) => {
                        Ok(Timer::$name $(($argument(found)?))?)
                    })*
                    _ => Err(format!("'{text}' is not a timer; use a name such as Election or QuorumFetch")),
                }
            }
        }

        impl fmt::Display for Timer {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match *self {
                    $(Timer::$name $(($argument))? => {
                        f.write_str(stringify!($name))?;
                        $(write!(f, ":{}", $argument)?;)?
                        Ok(())
                    })*
                }
            }
        }
    };
    (@same $timer:ident $name:ident) => { true };
    (@same $timer:ident $name:ident $argument:ident) => { matches!($timer, Timer::$name(own) if own == $argument) };
    (@clock Clock) => { true };
    (@clock Delay) => { false };
    (@fits $found:ident) => { $found.is_none() };
    (@fits $found:ident $argument:ident) => { true };
}

fn node(text: Option<&str>) -> Result<NodeId, String> {
    NodeId::parse(text.unwrap_or_default())
}

fn number(text: Option<&str>) -> Result<u32, String> {
    let text = text.unwrap_or_default();
    text.parse().map_err(|_| format!("'{text}' is not a valid number or is out of range"))
}

timers! {
    /// Quorum: start an election because there is still no leader (Unattached, Prospective, Candidate, Resigned).
    Election Quorum Clock;
    /// Quorum: start an election because no fetch has succeeded in time (Follower).
    QuorumFetch Quorum Clock;
    /// Quorum leader: a majority must fetch within this time.
    CheckQuorum Quorum Clock;
    /// Quorum leader: append the accumulated records.
    AppendLinger Quorum Delay;
    /// Quorum: a candidate's backoff after a lost election has ended (up to 4.0).
    CandidateBackoff Quorum Delay;
    /// Quorum: a request to this node timed out.
    QuorumRequest(node: NodeId) Quorum Clock;
    /// Quorum: the backoff for this connection has ended.
    QuorumBackoff(node: NodeId) Quorum Delay;
    /// Quorum leader: resend BeginQuorumEpoch.
    /// Timers that are due together fire in the order of this table, so a connection that becomes ready at the same
    /// moment is used.
    BeginQuorumEpoch Quorum Clock;
    /// Quorum leader: this node's parked metadata fetch has reached its maximum wait.
    ParkedFetch(node: NodeId) Quorum Delay;
    /// Quorum leader: a requested voter change timed out.
    VoterChange Quorum Clock;
    /// Quorum follower: check whether this replica's entry in the voter set needs updating.
    UpdateVoterSet Quorum Clock;
    /// Controller: check for expired broker sessions.
    FenceStaleBrokers Controller Clock;
    /// Controller: preferred-leader balancing.
    LeaderBalance Controller Clock;
    /// Controller: unclean elections for leaderless partitions.
    UncleanElection Controller Clock;
    /// Controller: its thread has finished processing ZooKeeper responses or, in KRaft, an event.
    ControllerThread Controller Delay;
    /// Broker: it has finished applying partition changes.
    MetadataWork Broker Delay;
    /// Controller in ZooKeeper mode: a request to this broker timed out.
    ControlRequest(node: NodeId) Controller Clock;
    /// Controller in ZooKeeper mode: the backoff for this broker has ended.
    ControlBackoff(node: NodeId) Controller Delay;
    /// Controller: write a NoOpRecord.
    NoOp Controller Clock;
    /// Broker: next heartbeat (or registration attempt).
    Heartbeat Broker Clock;
    /// Broker: a registration or heartbeat request timed out.
    HeartbeatRequest Broker Clock;
    /// Broker: report the log directory of its replicas to the controller.
    DirectoryAssignment Broker Delay;
    /// Broker: an AssignReplicasToDirs request timed out.
    DirectoryAssignmentRequest Broker Clock;
    /// Broker: registration took too long, so the process exits.
    RegistrationTimeout Broker Clock;
    /// Broker or controller: graceful shutdown took too long, so the process stops anyway.
    ControlledShutdown Broker Clock;
    /// Broker: check for lagging followers, every `replica.lag.time.max.ms` / 2.
    IsrCheck Replication Clock;
    /// Broker: write the high-watermark checkpoint.
    HwCheckpoint Replication Clock;
    /// Broker: retry AlterPartition after an error.
    AlterPartitionRetry Replication Delay;
    /// Broker: an AlterPartition request timed out.
    AlterPartitionRequest Replication Clock;
    /// Broker in ZooKeeper mode: check for ISR changes to publish.
    IsrChangePropagation Broker Clock;
    /// Broker: an AllocateProducerIds request timed out.
    ProducerIdsRequest ProducerIds Clock;
    /// Broker: expire the state of idle idempotent producers.
    ProducerIdExpiration Replication Clock;
    /// Broker: a fetch from this leader timed out.
    ReplicaFetchRequest(node: NodeId) Replication Clock;
    /// Broker: the fetcher's backoff for this leader has ended.
    ReplicaFetchBackoff(node: NodeId) Replication Delay;
    /// Broker: a parked fetch of data partitions has reached its maximum wait.
    DelayedFetch(number: u32) Replication Delay;
    /// Broker: a produce request timed out waiting for the ISR.
    DelayedProduce(number: u32) Replication Delay;
    /// Broker: a DeleteRecords request timed out waiting for followers.
    DelayedDelete(number: u32) Replication Delay;
    /// Broker: the earliest election or heartbeat deadline among its Raft groups (kafkaraft).
    Rafts Replication Clock;
    /// Broker: the group coordinator's next deadline.
    GroupCoordinator Groups Clock;
    /// Broker: handle a log directory failure.
    LogDirFailure Replication Delay;
    /// Producer: the next workload record is due.
    Workload Client Clock;
    /// Producer: a batch's linger time or retry backoff has ended.
    ProducerSend Client Delay;
    /// Producer: a batch's delivery.timeout.ms has expired.
    ProducerDelivery Client Clock;
    /// Client: a request to this broker timed out.
    ClientRequest(node: NodeId) Client Clock;
    /// Client: the reconnect backoff for this broker, or its throttle, has ended.
    Reconnect(node: NodeId) Client Delay;
    /// Client: refresh the metadata.
    MetadataRefresh Client Clock;
    /// Consumer: next fetch.
    ConsumerPoll Client Clock;
    /// ZooKeeper client: its server has been silent for too long.
    ZooKeeperTimeout ZooKeeperClient Clock;
    /// ZooKeeper client: ping the server.
    ZooKeeperPing ZooKeeperClient Clock;
    /// ZooKeeper client: try the next server.
    ZooKeeperReconnect ZooKeeperClient Delay;
    /// ZooKeeper server: the ensemble's next election or heartbeat deadline.
    ZooKeeperElection ZooKeeper Clock;
    /// ZooKeeper leader: check for expired sessions.
    ZooKeeperTick ZooKeeper Clock;
    /// ZooKeeper server: report active sessions to the leader.
    ZooKeeperLearnerPing ZooKeeper Clock;
    /// ZooKeeper server: the current operation has finished.
    ZooKeeperWork ZooKeeper Delay;
    /// Broker: check for segments that exceed the retention time or size.
    LogRetention Replication Clock;
    /// Broker: the cleaner checks for a log that is dirty enough.
    LogCleaner Replication Clock;
    /// Broker: the transaction coordinator's next deadline.
    TransactionCoordinator Transactions Clock;
    /// Broker: upload closed segments, delete remote ones, and check what has been uploaded.
    RemoteLogTask Replication Clock;
    /// Broker: the object store answers the upload of the remote segment with this id.
    RemoteUpload(number: u32) Replication Delay;
    /// Broker: the object store answers a download by the fetcher for this leader.
    RemoteDownload(node: NodeId) Replication Delay;
    /// Broker: the object store answers a lookup by time.
    RemoteLookup Replication Delay;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timer_round_trips_through_text() {
        for text in ["Election", "LogDirFailure", "QuorumRequest:controller-2", "DelayedFetch:3"] {
            assert_eq!(Timer::parse(text).map(|timer| format!("{timer}")).as_deref(), Ok(text));
        }
        for text in ["Alarm", "Election:broker-1", "QuorumRequest", "DelayedFetch:x", ""] {
            assert!(Timer::parse(text).is_err(), "{text}");
        }
    }
}
