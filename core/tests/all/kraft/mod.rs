//! One replica of the metadata log against Kafka's own tests, and whole quorums under faults.

mod boot;
mod cluster;
mod fetch;
mod follow;
mod leader;
mod reconfig;
mod reconfig_join;
mod reconfig_leader;
mod replica;
mod resign;
mod snapshot;
mod snapshot_fetch;
mod vote;
