//! A deterministic Kafka simulator.
//!
//! Start with [`Sim`](sim::Sim), a simulated cluster that advances one event at a time, and
//! [`History`](history::History), which runs a `Sim` from a scenario and records it so that you can step forward and
//! back.
//!
//! # Inject a fault and wait for a condition
//!
//! ```
#![doc = include_str!("../examples/inject_fault.rs")]
//! ```
//!
//! `examples/failover.rs` steps through a failover event by event, reads its notes and checks the invariants.
//!
//! # Read a run's result
//!
//! An [`Account`](account::Account) reports what happened to the records, and how long each write waited.
//!
//! ```
#![doc = include_str!("../examples/read_result.rs")]
//! ```
//!
//! # Drive one node without the simulator
//!
//! A [`Process`](process::Process) does no I/O. You pass it the time and an [`Input`](node::Input), and carry out its
//! [`Effect`](node::Effect)s. The parts that it is built from are [internals](#internals).
//!
//! ```
#![doc = include_str!("../examples/drive_node.rs")]
//! ```
//!
//! # Common tasks
//!
//! | To | Use |
//! |---|---|
//! | Describe a cluster | Scenario text (`docs/scenario-language.md`), or a [`Genesis`](world::genesis::Genesis) |
//! | Inject a fault or send a command | [`History::act`](history::History::act) with an [`Action`](world::action::Action), which [`history::read`] parses from text |
//! | Run until something is true | [`History::until`](history::History::until) with a [`Condition`](scenario::Condition) |
//! | Read leaders, logs and groups | [`Sim::view`](sim::Sim::view) |
//! | See what happened, and why | [`History::notes_of`](history::History::notes_of), [`History::decisions`](history::History::decisions) |
//! | Check invariants | [`Sim::checker`](sim::Sim::checker) |
//! | Rewind or save a run | [`History::seek`](history::History::seek), [`History::to_text`](history::History::to_text) |
//! | Search for bugs | The crate `kraftscope-search` |
//! | Connect real clients | The crate `kraftscope-live` |
//! | Import a real cluster | The crate `kraftscope-tools` |
//!
//! # Internals
//!
//! This crate is a facade over `kraftscope-protocol` (Kafka's logic), `kraftscope-simulator` (the environment that it
//! runs in) and `kraftscope-cases` (test drivers for individual components). It exports all of their items, but
//! documents only those for the tasks above, so an internal type in a signature has no link.
//! `cargo xtask docs --internal` documents everything, and `docs/reading-the-code.md` is a tour of the implementation.

#![no_std]
#![warn(missing_docs)]

// Programs get the inner crates' own modules. A second module of the same name would be ambiguous in a program that
// imports both this crate and an inner crate with globs.
#[cfg(not(doc))]
pub use kraftscope_protocol::{
    client, config, decision, epochs, id, log, mode, node, note, process, record, release, short, switches,
    time, transaction, wire,
};
#[cfg(not(doc))]
pub use kraftscope_simulator::{account, check, explain, history, sim, view, world};

// Rustdoc gets the modules below instead. Each lists its documented items, and a glob exports any others, so a new item
// is hidden until it is listed.

/// Runs a scenario and records it, so that you can step, rewind and branch.
#[cfg(doc)]
pub mod history {
    #[doc(hidden)]
    pub use kraftscope_simulator::history::*;
    #[doc(inline)]
    pub use kraftscope_simulator::history::{
        ActionResult, BranchInfo, History, Intervention, NoteLog, StepLog, read,
    };
}

/// A running cluster, which applies one action at a time and keeps no past.
#[cfg(doc)]
pub mod sim {
    #[doc(hidden)]
    pub use kraftscope_simulator::sim::*;
    #[doc(inline)]
    pub use kraftscope_simulator::sim::{Delivered, NotEnabled, Sim, Step};
}

/// The scenario text format, and the functions that run and check scenarios.
pub mod scenario {
    #[doc(inline)]
    pub use kraftscope_cases::{Checked, Report, check, show_note};
    #[doc(hidden)]
    pub use kraftscope_cases::{command, parts};
    #[doc(hidden)]
    pub use kraftscope_simulator::scenario::*;
    #[doc(inline)]
    pub use kraftscope_simulator::scenario::{Condition, Scenario, ScenarioError};
}

/// The description of a cluster, its processes, and the actions that change it.
#[cfg(doc)]
pub mod world {
    #[doc(hidden)]
    pub use kraftscope_simulator::world::*;
    #[doc(inline)]
    pub use kraftscope_simulator::world::{Health, Slot, World};

    /// Everything that can be done to a cluster.
    pub mod action {
        #[doc(hidden)]
        pub use kraftscope_simulator::world::action::*;
        #[doc(inline)]
        pub use kraftscope_simulator::world::action::{Action, Change, Rate};
    }

    /// The description of a cluster at time zero.
    pub mod genesis {
        #[doc(hidden)]
        pub use kraftscope_simulator::world::genesis::*;
        #[doc(inline)]
        pub use kraftscope_simulator::world::genesis::{Genesis, GenesisError, TopicSpec};
    }

    /// Messages in flight and armed timers.
    pub mod queue {
        #[doc(hidden)]
        pub use kraftscope_simulator::world::queue::*;
        #[doc(inline)]
        pub use kraftscope_simulator::world::queue::{Armed, InFlight, Parcel, Queue};
    }

    /// Data centres and the latency between them.
    pub mod sites {
        #[doc(inline)]
        pub use kraftscope_simulator::world::sites::Sites;
        #[doc(hidden)]
        pub use kraftscope_simulator::world::sites::*;
    }

    /// The topic names that are needed to parse and print scenario text.
    pub mod words {
        #[doc(inline)]
        pub use kraftscope_simulator::world::words::Names;
        #[doc(hidden)]
        pub use kraftscope_simulator::world::words::*;
    }
}

/// Network links and their faults.
#[cfg(doc)]
pub mod net {
    #[doc(inline)]
    pub use kraftscope_simulator::world::net::{Latency, Link, LinkState, Net};
}

/// A cluster's state as plain data. Start with [`ClusterView`](view::ClusterView).
#[cfg(doc)]
pub mod view {
    #[doc(hidden)]
    pub use kraftscope_simulator::view::*;
    #[doc(inline)]
    pub use kraftscope_simulator::view::{
        BatchView, BrokerPhase, BrokerView, CellView, ClusterView, ConsumerView, ControllerView,
        EnsembleView, FlightView, FollowerView, GroupMemberView, GroupView, LinkView, LogView,
        MembershipView, PartitionView, PendingIsrView, ProducerTransactionView, ProducerView, ProgressView,
        QuorumRole, RaftRoleView, RaftView, RemoteSegmentView, ReplicaRole, ReplicaView, SegmentState,
        SegmentView, SessionView, SiteView, StoreCondition, TieringView, TimerView, TransactionFate,
        TransactionView, ZnodeView, ZooKeeperView, ZooSessionView,
    };
}

/// The result of a run: what happened to its records, and how long its writes waited.
#[cfg(doc)]
pub mod account {
    #[doc(hidden)]
    pub use kraftscope_simulator::account::*;
    #[doc(inline)]
    pub use kraftscope_simulator::account::{Account, Ledger, Position, Wait};
}

/// Kafka's invariants, and their state in a run.
#[cfg(doc)]
pub mod check {
    #[doc(hidden)]
    pub use kraftscope_simulator::check::*;
    #[doc(inline)]
    pub use kraftscope_simulator::check::{
        Acknowledged, Checker, INVARIANTS, Invariant, InvariantId, Precondition, State, Subject, VoidReason,
    };
}

/// Finds the events that caused an event.
#[cfg(doc)]
pub mod explain {
    #[doc(hidden)]
    pub use kraftscope_simulator::explain::*;
    #[doc(inline)]
    pub use kraftscope_simulator::explain::{Link, StepRef, chain, is_notable, key};
}

/// The conditions that a node checked before it acted.
#[cfg(doc)]
pub mod decision {
    #[doc(hidden)]
    pub use kraftscope_protocol::decision::*;
    #[doc(inline)]
    pub use kraftscope_protocol::decision::{
        Check, Conclusion, Decision, Formula, Operand, Origin, Procedure, Question, Status, Value,
    };
}

/// The trace events that nodes emit.
#[cfg(doc)]
pub mod note {
    #[doc(hidden)]
    pub use kraftscope_protocol::note::*;
    #[doc(inline)]
    pub use kraftscope_protocol::note::{
        ChangeReason, HaltReason, LeaderChoice, Note, ResignReason, VoteRefusal,
    };
}

/// The inputs and effects of a node, including the commands of users.
#[cfg(doc)]
pub mod node {
    #[doc(hidden)]
    pub use kraftscope_protocol::node::*;
    #[doc(inline)]
    pub use kraftscope_protocol::node::{
        Command, CommandResult, Effect, Input, Loss, Out, SendOptions, Timer, TransactionCommand,
    };
}

/// A broker, controller, ZooKeeper server or client as a state machine.
#[cfg(doc)]
pub mod process {
    #[doc(inline)]
    pub use kraftscope_protocol::process::Process;
    #[doc(hidden)]
    pub use kraftscope_protocol::process::*;
}

/// Descriptions of producers and consumers.
#[cfg(doc)]
pub mod client {
    #[doc(hidden)]
    pub use kraftscope_protocol::client::*;
    #[doc(inline)]
    pub use kraftscope_protocol::client::{ConsumerSpec, ProducerSpec, TransactionalSpec};
}

/// Kafka's settings. [`Settings::set`](config::Settings::set) changes one by its Kafka name.
#[cfg(doc)]
pub mod config {
    #[doc(hidden)]
    pub use kraftscope_protocol::config::*;
    #[doc(inline)]
    pub use kraftscope_protocol::config::{
        Acks, CleanupPolicy, ConfigError, GroupProtocol, IsolationLevel, OffsetReset, SAME_AS_TOTAL,
        Settings, UNLIMITED,
    };
}

/// Identifiers, offsets and epochs.
#[cfg(doc)]
pub mod id {
    #[doc(hidden)]
    pub use kraftscope_protocol::id::*;
    #[doc(inline)]
    pub use kraftscope_protocol::id::{
        BrokerEpoch, CallId, Correlation, LeaderEpoch, NODE_LIST_CAPACITY, NodeId, NodeKind, NodeList,
        Offset, PacketId, PartitionEpoch, ReplicaKey, StepId, TEXT_CAPACITY, Text, TopicId, TopicPartition,
    };
}

/// The choice between KRaft, ZooKeeper and kafkaraft.
#[cfg(doc)]
pub mod mode {
    #[doc(inline)]
    pub use kraftscope_protocol::mode::Mode;
    #[doc(hidden)]
    pub use kraftscope_protocol::mode::*;
}

/// The simulated Kafka releases.
#[cfg(doc)]
pub mod release {
    #[doc(inline)]
    pub use kraftscope_protocol::release::Release;
    #[doc(hidden)]
    pub use kraftscope_protocol::release::*;
}

/// Behaviour that differs between Kafka releases.
#[cfg(doc)]
pub mod switches {
    #[doc(hidden)]
    pub use kraftscope_protocol::switches::*;
    #[doc(inline)]
    pub use kraftscope_protocol::switches::{CandidateBackoff, Features, Truncation};
}

/// Virtual time.
#[cfg(doc)]
pub mod time {
    #[doc(hidden)]
    pub use kraftscope_protocol::time::*;
    #[doc(inline)]
    pub use kraftscope_protocol::time::{Span, Time};
}

/// The records of partitions and of the metadata log.
#[cfg(doc)]
pub mod record {
    #[doc(hidden)]
    pub use kraftscope_protocol::record::*;
    #[doc(inline)]
    pub use kraftscope_protocol::record::{Entry, MetadataRecord, Record, TopicConfig};
}

/// The messages between nodes.
#[cfg(doc)]
pub mod wire {
    #[doc(hidden)]
    pub use kraftscope_protocol::wire::*;
    #[doc(inline)]
    pub use kraftscope_protocol::wire::{Api, Envelope, ErrorCode, Message};
}

/// A small ordered map.
#[cfg(doc)]
pub mod short {
    #[doc(inline)]
    pub use kraftscope_protocol::short::ShortMap;
    #[doc(hidden)]
    pub use kraftscope_protocol::short::*;
}

/// Where each leader epoch starts in a log.
#[cfg(doc)]
pub mod epochs {
    #[doc(inline)]
    pub use kraftscope_protocol::epochs::EpochEntry;
    #[doc(hidden)]
    pub use kraftscope_protocol::epochs::*;
}

/// The states of a transaction.
#[cfg(doc)]
pub mod transaction {
    #[doc(inline)]
    pub use kraftscope_protocol::transaction::TransactionState;
    #[doc(hidden)]
    pub use kraftscope_protocol::transaction::*;
}

/// A log of records.
#[cfg(doc)]
pub mod log {
    #[doc(inline)]
    pub use kraftscope_protocol::log::Log;
}

#[doc(hidden)]
pub use kraftscope_protocol::{
    alarms, digest, directories, gaps, group, kraft, log_config, metadata, normalise, quorum, raft,
    replication, rng, rule, segments, sequence, sizes, sort, voters, zk_controller, znode, zookeeper,
};
pub use kraftscope_simulator::account::journey;
#[doc(hidden)]
pub use kraftscope_simulator::{beats, compare, measure, metrics};
