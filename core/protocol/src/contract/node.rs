//! The contract between a node and its driver.
//!
//! A node is a function from (state, now, input) to effects. It has no clock, randomness or I/O of its own. It requests
//! a timer within a range and the driver picks the exact time, and it calls `Out::pick` where Kafka would use
//! `Random`. Effects are an ordered list of plain values.
//!
//! Each process keeps its durable state in a `disk` field with a dedicated type. A crash extracts the disk and drops
//! unflushed data, and a restart builds a new process from the rest. Durability is therefore expressed in the types,
//! and no "persist" effect is needed.
//!
//! A lost connection is an input, because Kafka reacts to a reset at once but to silence only after a timeout. A
//! killed process resets its connections, but a power loss does not.

pub use super::request::RequestHandle;
pub use super::timer::{Subsystem, Timer};

use crate::id::{
    CallId, Correlation, LeaderEpoch, NodeId, NodeList, Offset, ReplicaKey, Text, TopicId, TopicPartition,
};
use crate::note::Note;
use crate::record::TopicConfig;
use crate::rng::Rng;
use crate::time::Span;
use crate::wire::{Envelope, ErrorCode, Message, OffsetSpec};
use alloc::vec::Vec;
use core::ops::RangeInclusive;
use serde::Serialize;

/// An input to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Input {
    /// The process starts. This is always the first input of an incarnation.
    Boot,
    /// A message arrives.
    Deliver(Envelope),
    /// The connection to this node was lost, and all in-flight requests to it have failed.
    Disconnected(NodeId),
    /// An armed timer fires.
    Fire(Timer),
    /// A command from the user or a test.
    Call(CallId, Command),
}

/// A command that a user, a lesson or a search sends to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Command {
    /// Stop gracefully. A broker performs a controlled shutdown, a controller resigns if it is the leader, and a client
    /// calls `close`.
    ShutDown,
    /// Controller: resign as quorum leader (`KafkaRaftClient.resign`).
    Resign,
    /// Active controller: create a topic; replicas are placed by the striped placer.
    CreateTopic {
        /// The topic name.
        name: Text,
        /// Number of partitions.
        partitions: u16,
        /// Replication factor.
        replication_factor: u16,
        /// `None` uses the striped placer. `Some(b)` assigns replicas round-robin in order of the registered brokers'
        /// ids, with partition `p` starting `p` positions after `b`.
        first_broker: Option<NodeId>,
    },
    /// Active controller: set a topic's configuration.
    ConfigureTopic {
        /// The topic to configure.
        topic: TopicId,
        /// The setting to change.
        key: TopicConfig,
        /// The new value.
        value: u64,
    },
    /// Active controller: `ElectLeaders` PREFERRED or UNCLEAN. Broker in kafkaraft mode: its replica starts an
    /// election, as if its election timer had run out.
    ElectLeader {
        /// The partition that needs an election.
        partition: TopicPartition,
        /// Whether to run an unclean election instead of a preferred one.
        unclean: bool,
    },
    /// Active controller: fence this broker as if its session had expired.
    FenceBroker(NodeId),
    /// ZooKeeper, or a consumer's group coordinator: expire this client's session even though the client is alive.
    ExpireSession(NodeId),
    /// Active controller: fail an event with an unexpected exception.
    FailController,
    /// Controller or broker: snapshot the committed metadata now.
    Snapshot {
        /// Delete the log before the snapshot immediately, without waiting for the retention limit.
        clean: bool,
    },
    /// Active controller: `AlterPartitionReassignments` for one partition.
    Reassign {
        /// The partition to reassign.
        partition: TopicPartition,
        /// The target replicas, preferred leader first; `None` cancels the ongoing reassignment.
        target: Option<NodeList>,
    },
    /// Active controller: remove this broker's registration (`UnregisterBroker`).
    UnregisterBroker(NodeId),
    /// Broker: fail the next append to this partition's log (F8).
    FailAppend(TopicPartition),
    /// Partition leader: `DeleteRecords` below this offset; `None` (-1) means the high watermark.
    DeleteRecords {
        /// The partition to delete records from.
        partition: TopicPartition,
        /// The first offset to keep.
        offset: Option<Offset>,
    },
    /// Quorum leader: append no-op records, for benchmarks of the quorum alone.
    Append(u32),
    /// Quorum leader: `AddRaftVoter` for this controller and directory. Directory 0 means the controller's current
    /// disk, because an administrator runs the tool on that machine.
    AddVoter(ReplicaKey),
    /// Quorum leader: `RemoveRaftVoter` for the voter with this id.
    RemoveVoter(NodeId),
    /// Producer: send `count` records with this key (empty: no key) to this topic.
    Send {
        /// The destination topic.
        topic: TopicId,
        /// The partition, if the application chooses it.
        partition: Option<u16>,
        /// The key; empty for none.
        key: Text,
        /// The number of records.
        count: u32,
    },
    /// Producer: send one record with this key (empty: no key) and this value.
    SendValue {
        /// The destination topic.
        topic: TopicId,
        /// The partition, if the application chooses it.
        partition: Option<u16>,
        /// The key; empty for none.
        key: Text,
        /// The value. It is displayed, and has no effect on the protocol.
        value: Text,
    },
    /// Producer: send `count` records that have their own size or timestamp.
    SendWith {
        /// The destination topic.
        topic: TopicId,
        /// The partition, if the application chooses it.
        partition: Option<u16>,
        /// The key; empty for none.
        key: Text,
        /// The value; empty to make one up.
        value: Text,
        /// The number of records.
        count: u32,
        /// The size and timestamp of each.
        options: SendOptions,
    },
    /// Producer: date records this many milliseconds after the true time, or before it if negative.
    SetClockOffset(i64),
    /// Producer: send a record with this key and no value, which deletes the key in a compacted topic.
    SendTombstone {
        /// The destination topic.
        topic: TopicId,
        /// The partition, if the application chooses it.
        partition: Option<u16>,
        /// The key.
        key: Text,
    },
    /// Producer: send one workload record every `interval`; zero stops the workload.
    SetRate {
        /// Time between records.
        interval: Span,
    },
    /// Producer: change `acks`. In Kafka this would require a new producer.
    SetAcks(crate::config::Acks),
    /// Active controller: `DeleteTopics` for one topic.
    DeleteTopic(TopicId),
    /// Active controller: `CreatePartitions`.
    AddPartitions {
        /// The topic to expand.
        topic: TopicId,
        /// The new total number of partitions.
        count: u16,
        /// The replicas of the new partition, preferred leader first; `None` lets the placer choose.
        replicas: Option<NodeList>,
    },
    /// Active controller: create a topic with one partition on these replicas, preferred leader first.
    CreateTopicOn {
        /// The topic name.
        name: Text,
        /// The brokers that host the replicas.
        replicas: NodeList,
    },
    /// Group coordinator: `DeleteGroups` for one group.
    DeleteGroup(Text),
    /// Group coordinator: an `OffsetCommit` without a member, as sent by `kafka-consumer-groups --reset-offsets`.
    ResetOffsets {
        /// The group id.
        group: Text,
        /// The partition whose offset is reset.
        partition: TopicPartition,
        /// The offset from which the group resumes.
        offset: Offset,
    },
    /// Consumer: the application is busy for this long and does not poll.
    Busy(Span),
    /// Consumer in a group: the application commits an explicit offset (`commitSync(offsets)`).
    CommitOffset {
        /// The partition, which need not be assigned to this consumer.
        partition: TopicPartition,
        /// The next offset for the group to read.
        offset: Offset,
    },
    /// Look up an offset in a log, as an application (on a consumer) or as an administrator (on the
    /// partition leader).
    ListOffsets {
        /// The partition to query.
        partition: TopicPartition,
        /// The offset to look up.
        offset: OffsetSpec,
    },
    /// Producer with a transactional id: begin, commit or abort.
    Transaction(TransactionCommand),
    /// External client: forward this request to this broker.
    Request(NodeId, RequestHandle),
    /// External client: from now on, it represents the program with this `client.id`.
    SetClientId(Text),
    /// Partition leader: write an abort marker without the coordinator, as `kafka-transactions abort` does (KIP-664).
    AbortTransaction {
        /// The partition with the open transaction.
        partition: TopicPartition,
        /// The transaction's first offset.
        offset: Offset,
    },
}

impl Command {
    /// Whether the command comes from an external program, and not from the user.
    pub const fn is_external(&self) -> bool {
        matches!(self, Command::Request(..) | Command::SetClientId(_))
    }
}

/// The size and timestamp that an application chooses for a record.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct SendOptions {
    /// The size of the value in bytes; `None` uses the producer's usual size.
    pub size: Option<u32>,
    /// The milliseconds from the producer's current time to the record's timestamp.
    pub dated: i64,
}

/// A call that an application makes on a transactional producer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum TransactionCommand {
    /// `beginTransaction`.
    Begin,
    /// `commitTransaction`.
    Commit,
    /// `abortTransaction`.
    Abort,
}

/// The result of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum CommandResult {
    /// This node has done its part.
    Done,
    /// The command was rejected with this error.
    Refused(ErrorCode),
}

/// An action that a node requests from its driver.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Effect {
    /// Send a message.
    Send {
        /// The recipient.
        to: NodeId,
        /// See [`Envelope::correlation`].
        correlation: Correlation,
        /// The message to send.
        message: Message,
    },
    /// Arm a timer. The driver picks a random delay within the range.
    Arm(Timer, RangeInclusive<Span>),
    /// Cancel a timer.
    Disarm(Timer),
    /// Reply to a command.
    Reply(CallId, CommandResult),
    /// Report an event.
    Note(Note),
    /// The process exits on its own, for example after a clean shutdown or a registration timeout.
    Exit {
        /// Whether the clean-shutdown file was written.
        clean: bool,
    },
}

/// Collects a node's effects for one input, and holds the node's random number generator.
#[derive(Clone, Debug, Default)]
pub struct Out {
    /// The effects, in the order the node requested them.
    pub effects: Vec<Effect>,
    /// The generator used by `Out::pick`.
    pub dice: Rng,
    /// The evaluations of a student's rule. They are only reported; the driver need not act on them.
    pub rule_calls: Vec<crate::rule::RuleCall>,
}

impl Out {
    /// Creates an empty list of effects, with a generator seeded from `seed`.
    pub fn new(seed: u64) -> Out {
        Out { dice: Rng::new(seed), ..Out::default() }
    }

    /// Sends a message.
    #[inline]
    pub(crate) fn send(&mut self, to: NodeId, correlation: Correlation, message: Message) {
        self.effects.push(Effect::Send { to, correlation, message });
    }

    /// Sends `message` as the response to the request with this correlation id.
    #[inline]
    pub(crate) fn respond(&mut self, to: NodeId, correlation: Correlation, message: Message) {
        self.send(to, correlation, message);
    }

    /// Arms `timer` to fire after exactly `span`.
    #[inline]
    pub(crate) fn arm(&mut self, timer: Timer, span: Span) {
        self.arm_within(timer, span..=span);
    }

    /// Arms `timer` to fire after a random delay within `range`.
    #[inline]
    pub(crate) fn arm_within(&mut self, timer: Timer, range: RangeInclusive<Span>) {
        self.effects.push(Effect::Arm(timer, range));
    }

    /// Cancels `timer`.
    #[inline]
    pub(crate) fn disarm(&mut self, timer: Timer) {
        self.effects.push(Effect::Disarm(timer));
    }

    /// Reports an event.
    #[inline]
    pub(crate) fn note(&mut self, note: Note) {
        self.effects.push(Effect::Note(note));
    }

    /// Replies to a command.
    pub(crate) fn reply(&mut self, call: CallId, outcome: CommandResult) {
        self.effects.push(Effect::Reply(call, outcome));
    }

    /// Ends a process that has finished stopping gracefully.
    pub(crate) fn stop(&mut self) {
        self.note(Note::Stopped);
        self.effects.push(Effect::Exit { clean: true });
    }

    /// Whether the node has asked to exit while handling this input.
    pub(crate) fn exits(&self) -> bool {
        self.effects.iter().any(|effect| matches!(effect, Effect::Exit { .. }))
    }

    /// A random number below `n` (0 if `n` is 0). Used where Kafka would call `Random.nextInt`.
    pub(crate) fn pick(&mut self, n: u32) -> u32 {
        self.dice.below(n)
    }
}

/// The contents of the `quorum-state` file, which survive a crash of a quorum voter or observer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ElectionState {
    /// `leaderEpoch`.
    pub leader_epoch: LeaderEpoch,
    /// `leaderId`, if a leader of that epoch is known.
    pub leader: Option<NodeId>,
    /// `votedId`, `votedDirectoryId`.
    pub voted: Option<crate::id::ReplicaKey>,
}

/// How much unflushed data a crash loses.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub enum Loss {
    /// The process dies but the machine stays up, so the page cache survives (F1).
    #[default]
    Nothing,
    /// Power loss: all unflushed data is lost (F2).
    Unflushed,
    /// Power loss that cuts at most this many unflushed records from each log. If the cut is inside a partition's batch,
    /// recovery drops the rest of that batch too.
    AtMost(u32),
}

impl Loss {
    /// The end offset after this loss, for a log that ends at `end` and is flushed up to `flushed`.
    pub(crate) fn new_end(self, flushed: Offset, end: Offset) -> Offset {
        match self {
            Loss::Nothing => end,
            Loss::Unflushed => flushed.min(end),
            Loss::AtMost(max) => flushed.min(end).max(Offset(end.saturating_sub(Offset(u64::from(max))))),
        }
    }
}
