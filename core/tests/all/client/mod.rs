//! Producers and consumers, tested one at a time against a mock cluster.

mod close;
mod consumer;
mod faults;
mod harness;
mod idempotence;
mod metadata;
mod partitioner;
mod positions;
mod producer;
mod random_faults;
mod read_replicas;
mod transactions;
