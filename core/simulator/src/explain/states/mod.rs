//! What stands in the way of a write or a read at one moment. Every answer to "why does this wait?" starts here.
//!
//! A probe follows the request's own path: the client, the broker that the client takes for the leader, and that
//! broker's followers. It reads only the cluster's present state, so tests can check it against the acknowledgements
//! that follow. If no request is pending, the state is the one that a request would meet.
//!
//! The order of the checks matters. A state with [`Flow::Stopped`] claims that no record gets through, so a probe first
//! looks for a way through, such as a message in flight or a replaced leader that still answers. A wait that looks
//! normal at any one moment is returned as a `Backlog`, and the timeline reports it only if it lasts.

mod control;
mod probe;
mod reads;
mod replicas;
mod writes;

pub(crate) use probe::{Backlog, Probe, SLOW, Sample, TOTAL_LOSS};
pub(crate) use reads::{consumer_in, member_process};

use crate::sim::Sim;
use kraftscope_protocol::id::{NodeId, NodeList, TopicPartition};
use kraftscope_protocol::wire::ErrorCode;

/// The first obstacle on the path of a write or a read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// There is none.
    Works,
    /// The client, or every member of its group, is stopped or frozen.
    ClientDown,
    /// The topic is deleted, or being deleted.
    Deleted,
    /// This leader is stopped, and has not been replaced.
    LeaderDown(NodeId),
    /// This leader is frozen, and has not been replaced.
    LeaderFrozen(NodeId),
    /// This leader is running, but is cut off from those that could replace it.
    LeaderCutOff(NodeId),
    /// This leader's log directory has failed.
    DiskFailed(NodeId),
    /// There is no leader. These replicas may lead; the list is empty if no replica is running.
    Leaderless(NodeList),
    /// This broker is being elected, or does not know yet that it leads.
    Election(NodeId),
    /// The replicas that reach each other are not a majority of their Raft group.
    NoMajority,
    /// These restarted brokers have not registered again: the leader, or those that a Raft majority needs.
    Registering(NodeList),
    /// These replicas hold an election, but too many of their messages are delayed.
    SlowVoters(NodeList),
    /// There is an obstacle, but the acknowledgement of a write that had passed it is on its way.
    LateAck,
    /// The leader's ISR is smaller than this minimum.
    SmallIsr(u32),
    /// The leader waits for these followers, which are not fetching.
    Followers(NodeList),
    /// The leader waits for these followers, whose messages are delayed.
    SlowFollowers(NodeList),
    /// This leader handles messages late, or has a queue in front of its network, disks or request handlers.
    SlowLeader(NodeId),
    /// The leader has rejected the workload's latest batch as invalid, with this error.
    Rejected(ErrorCode),
    /// The consumer reads from this follower, which lacks committed records.
    StaleReplica(NodeId),
    /// The next record is only in remote storage, which has not delivered it.
    RemoteRead,
    /// The client cannot reach this broker, which would serve it.
    Unreachable(NodeId),
    /// The messages between the client and this broker are delayed.
    SlowLink(NodeId),
    /// The request to this broker or its response was lost.
    NoResponse(NodeId),
    /// The client waits for this former leader, although it has a successor. In a Raft group, it may never have led.
    OldLeader(NodeId),
    /// New writes go to the new leader, but an earlier one still waits for this former leader.
    EarlierWrite(NodeId),
    /// This former leader still accepts writes.
    StaleLeader(NodeId),
    /// The client has given up on the former leader, and has not found the new one.
    Discovery,
    /// The client backs off before it tries again.
    Retry,
    /// The connection is occupied by a write to this other partition.
    OtherPartition(TopicPartition),
    /// The client exceeds its quota.
    Throttled,
    /// The producer's `send` waits for memory or metadata.
    SendBlocked,
    /// The producer has no producer id yet.
    NoProducerId,
    /// The client has an error from which it does not recover.
    ClientFailed,
    /// The client waits for the coordinator of its group or its transaction.
    Coordinator,
    /// This consumer has stopped, but its group's coordinator still assigns it the partition.
    OwnerDown(NodeId),
    /// The group is assigning the partition.
    Rebalance,
    /// The consumer's application does not poll.
    Busy,
    /// The consumer's application is processing earlier records.
    Processing,
    /// An open transaction holds back a `read_committed` consumer.
    OpenTransaction,
    /// A request makes no progress, and no obstacle is known.
    Wait,
    /// This consumer has a new member id, as after a restart, but its old membership still has the partition.
    OldMember(NodeId),
    /// The partition has records, but was added after the reader last refreshed its metadata.
    UnknownPartition,
}

/// What a state means for the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Flow {
    /// There is no client, or no topic.
    Absent,
    /// Records get through at the usual speed.
    Normal,
    /// Records can get through, but late, to the wrong broker, or only some of them.
    Impaired,
    /// No record gets through.
    Stopped,
}

/// What the cluster needs next to remove an obstacle by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Remedy {
    /// The session of this broker or group member must expire.
    Session(NodeId),
    /// The same, for a session that a new controller has started from zero.
    NewSession(NodeId),
    /// This follower must reach the lag limit.
    Lag(NodeId),
    /// This replica's election timer must run out.
    ElectionTimer(NodeId),
    /// The controllers or the ZooKeeper servers need a majority.
    Quorum,
    /// The standby controllers must notice that the active one is silent.
    ControllerTimeout,
    /// The ZooKeeper session of this controller must expire.
    ControllerSession(NodeId),
    /// A controller must be elected, and load its state.
    ControllerElection,
    /// This follower must wait out the backoff after a failed fetch.
    Backoff(NodeId),
}

/// A state, and what the cluster is doing about it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Status {
    /// The obstacle.
    pub state: State,
    /// `None` if no timeout and no controller would help.
    pub remedy: Option<Remedy>,
}

/// What a write with `acks=all` would meet now, from a producer that knows the leader and reaches it.
pub fn partition_status(sim: &Sim, partition: TopicPartition) -> Status {
    Probe::of(sim).write(None, partition).status
}

/// What this producer's writes meet now.
pub fn write_status(sim: &Sim, producer: NodeId, partition: TopicPartition) -> Status {
    Probe::of(sim).write(Some(producer), partition).status
}

impl State {
    /// The name in language files and machine-readable output.
    pub const fn name(self) -> &'static str {
        self.row().0
    }

    /// Whether records get through.
    pub const fn flow(self) -> Flow {
        self.row().1
    }

    const fn row(self) -> (&'static str, Flow) {
        match self {
            State::Works => ("works", Flow::Normal),
            State::ClientDown => ("client-down", Flow::Absent),
            State::Deleted => ("deleted", Flow::Absent),
            State::LeaderDown(_) => ("leader-down", Flow::Stopped),
            State::LeaderFrozen(_) => ("leader-frozen", Flow::Stopped),
            State::LeaderCutOff(_) => ("leader-cut-off", Flow::Stopped),
            State::DiskFailed(_) => ("disk-failed", Flow::Stopped),
            State::Leaderless(_) => ("leaderless", Flow::Stopped),
            State::Election(_) => ("election", Flow::Stopped),
            State::NoMajority => ("no-majority", Flow::Stopped),
            State::Registering(_) => ("registering", Flow::Stopped),
            State::SlowVoters(_) => ("slow-voters", Flow::Stopped),
            State::LateAck => ("late-ack", Flow::Impaired),
            State::SmallIsr(_) => ("min-isr", Flow::Stopped),
            State::Followers(_) => ("follower", Flow::Stopped),
            State::SlowFollowers(_) => ("slow-follower", Flow::Impaired),
            State::SlowLeader(_) => ("slow-leader", Flow::Impaired),
            State::Rejected(_) => ("rejected", Flow::Impaired),
            State::StaleReplica(_) => ("stale-replica", Flow::Stopped),
            State::RemoteRead => ("remote-read", Flow::Stopped),
            State::Unreachable(_) => ("unreachable", Flow::Stopped),
            State::SlowLink(_) => ("slow-link", Flow::Impaired),
            State::NoResponse(_) => ("no-response", Flow::Stopped),
            State::OldLeader(_) => ("old-leader", Flow::Stopped),
            State::EarlierWrite(_) => ("earlier-write", Flow::Impaired),
            State::StaleLeader(_) => ("stale-leader", Flow::Impaired),
            State::Discovery => ("discovery", Flow::Stopped),
            State::Retry => ("retry", Flow::Stopped),
            State::OtherPartition(_) => ("other-partition", Flow::Impaired),
            State::Throttled => ("throttled", Flow::Impaired),
            State::SendBlocked => ("send-blocked", Flow::Impaired),
            State::NoProducerId => ("no-producer-id", Flow::Stopped),
            State::ClientFailed => ("client-failed", Flow::Stopped),
            State::Coordinator => ("coordinator", Flow::Stopped),
            State::OwnerDown(_) => ("owner-down", Flow::Stopped),
            State::Rebalance => ("rebalance", Flow::Stopped),
            State::Busy => ("busy", Flow::Stopped),
            State::Processing => ("processing", Flow::Impaired),
            State::OpenTransaction => ("open-transaction", Flow::Stopped),
            State::Wait => ("wait", Flow::Stopped),
            State::OldMember(_) => ("old-member", Flow::Stopped),
            State::UnknownPartition => ("unknown-partition", Flow::Stopped),
        }
    }

    /// The nodes that it names.
    pub fn nodes(self) -> NodeList {
        match self {
            State::LeaderDown(node)
            | State::LeaderFrozen(node)
            | State::LeaderCutOff(node)
            | State::DiskFailed(node)
            | State::Election(node)
            | State::SlowLeader(node)
            | State::StaleReplica(node)
            | State::Unreachable(node)
            | State::SlowLink(node)
            | State::NoResponse(node)
            | State::OldLeader(node)
            | State::EarlierWrite(node)
            | State::StaleLeader(node)
            | State::OwnerDown(node)
            | State::OldMember(node) => NodeList::of(&[node]),
            State::Leaderless(nodes)
            | State::Registering(nodes)
            | State::SlowVoters(nodes)
            | State::Followers(nodes)
            | State::SlowFollowers(nodes) => nodes,
            _ => NodeList::EMPTY,
        }
    }

    const fn until(self, remedy: Option<Remedy>) -> Status {
        Status { state: self, remedy }
    }
}

impl Remedy {
    /// Whether no controller can act meanwhile.
    pub const fn lacks_controller(self) -> bool {
        matches!(
            self,
            Remedy::Quorum
                | Remedy::ControllerTimeout
                | Remedy::ControllerSession(_)
                | Remedy::ControllerElection
        )
    }
}

impl Status {
    /// Whether no record gets through.
    pub const fn is_stopped(self) -> bool {
        matches!(self.state.flow(), Flow::Stopped)
    }

    /// The one that lets less through, or else the first.
    fn or_worse(self, other: Status) -> Status {
        if other.state.flow() > self.state.flow() { other } else { self }
    }
}

impl From<State> for Status {
    fn from(state: State) -> Status {
        state.until(None)
    }
}
