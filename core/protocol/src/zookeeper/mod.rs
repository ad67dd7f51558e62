//! ZooKeeper: an ensemble with totally ordered writes, sessions and watches, and its clients.
//!
//! Suggested reading order:
//! - [`tree`] and [`database`]: the replicated state.
//! - [`sessions`] and [`watches`]: the local state of the leader and of each member.
//! - `server`: a member, with its client handling (`clients`, `connection`), its work queue (`work`), commit processing
//!   (`apply`) and its link to the leader (`link`).
//! - [`client`]: the client, with its outstanding requests (`pending`).
//! - [`stream`]: the connection between client and member.
//!
//! Source: Apache ZooKeeper 3.6 and later, as used by Kafka up to 3.9.

mod apply;
pub mod client;
mod clients;
mod connection;
pub mod database;
mod link;
mod pending;
mod seam;
mod server;
pub mod sessions;
pub mod stream;
pub mod tree;
pub mod watches;
mod work;

pub use client::{Caller, ClientEvent, ZooKeeperClient};
pub use database::{Database, Session};
pub use server::{SYNC_LIMIT, ZooKeeperServer};
pub use tree::{Tree, Znode};

use crate::raft::{RaftDisk, RaftRecord};
use crate::wire::Txn;

/// A member's durable state: its transaction log and its vote.
pub type ZooKeeperDisk = RaftDisk<Txn>;

impl RaftRecord for Txn {
    const NO_OP: Txn = Txn { proposal: None, asked: None };
}
