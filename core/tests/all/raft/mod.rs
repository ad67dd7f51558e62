//! The generic Raft group: figure 2 of the paper and its consequences, one rule per test.

mod commit;
mod election;
mod harness;
mod reads;
mod replication;
