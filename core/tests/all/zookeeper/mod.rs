//! ZooKeeper's components: the tree, sessions, watches and the client side of a connection.
//!
//! The case files in `tests/scenarios/zookeeper` run the whole ensemble; these tests check each rule in isolation.

mod client;
mod erased;
mod replay;
mod sessions;
mod tree;
mod watches;
