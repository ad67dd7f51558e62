//! Interpreters for individual components, which test a rule without running a whole cluster.
//!
//! Each component has its own file and one entry in [`COMPONENTS`]. They are reachable only from
//! [`check`](super::check), so a binary that never checks case files does not link them.

mod assignor;
pub(super) mod cluster;
mod controller;
mod controller_transcript;
mod data_messages;
mod ensemble;
mod epoch_cache;
mod group;
mod group_text;
mod leader_state;
mod murmur2;
mod partition;
mod partition_change;
mod partition_transcript;
mod partitioner;
mod producer_state;
mod quorum_node;
mod quorum_transcript;
mod setup;
mod show_disks;
mod show_groups;
mod show_metadata;
mod show_segments;
mod show_transactions;
mod zk_controller;
mod zk_messages;
mod zookeeper;
mod zookeeper_network;
mod zookeeper_text;

pub use cluster::{SHOWS, show};

use super::command::{Command, Verb};
use alloc::boxed::Box;
use alloc::string::String;
use core::fmt;

/// Runs commands against one component of the core.
pub trait Part: fmt::Debug {
    /// Runs a command whose arguments match its usage line and returns its output, which may be empty. A request that
    /// Kafka would reject produces output; an error means the case file is invalid.
    fn run(&mut self, command: &Command<'_>) -> Result<String, String>;
}

/// A component that a case file can name.
#[derive(Clone, Copy)]
pub struct Component {
    /// The name used in the file header.
    pub name: &'static str,
    /// A one-sentence description.
    pub about: &'static str,
    /// The supported commands.
    pub verbs: &'static [Verb],
    /// Creates a new interpreter.
    pub new: fn() -> Box<dyn Part>,
}

impl fmt::Debug for Component {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name)
    }
}

/// All components except `cluster`, which starts with a genesis.
pub const COMPONENTS: &[Component] = &[
    epoch_cache::COMPONENT,
    leader_state::COMPONENT,
    quorum_node::COMPONENT,
    partition_change::COMPONENT,
    controller::COMPONENT,
    partition::LEADER,
    partition::FOLLOWER,
    producer_state::COMPONENT,
    partitioner::COMPONENT,
    assignor::COMPONENT,
    group::COMPONENT,
    murmur2::COMPONENT,
    zookeeper::COMPONENT,
    zk_controller::COMPONENT,
];

/// Looks up a component by name.
pub fn find(name: &str) -> Option<&'static Component> {
    COMPONENTS.iter().find(|component| component.name == name)
}
