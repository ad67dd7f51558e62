//! All Raft groups of one broker (kafkaraft): one group per partition instead of a leader with an ISR.
//!
//! The group decides who leads and what is committed. The corresponding [`super::Partition`] mirrors that for the
//! client-facing code, so produce, fetch and the purgatories are shared by all modes. The leader and ISR in the
//! metadata are ignored; only the assignment matters. Invariants: a single timer is armed for the earliest deadline of
//! any group; costs grow only logarithmically with the number of partitions.
//! Source: the Raft paper; the thesis, section 6.4 (reads).
//!
//! Left out: membership changes (reassignments are rejected), snapshots and therefore retention and DeleteRecords,
//! leadership transfer.

mod group;
mod reads;
mod storage;

pub use reads::{RaftRead, ReadAnswer, ReadRequest};
pub use storage::RaftVote;

use super::purgatory::Purgatory;
use crate::config::{ReadMode, Settings};
use crate::id::TopicPartition;
use crate::mode::ReplicationPlane;
use crate::node::{Out, Timer};
use crate::raft::{RaftGroup, RaftOptions};
use crate::short::ShortMap;
use crate::time::Time;
use alloc::collections::BTreeSet;
use alloc::vec::Vec;
use serde::Serialize;

/// The groups of one broker.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct RaftReplicas {
    options: RaftOptions,
    read_mode: ReadMode,
    groups: ShortMap<TopicPartition, RaftGroup>,
    /// Consumer fetches that are waiting for a confirmation round or for followers' responses.
    reads: Purgatory<RaftRead>,
    /// The time of the last input.
    now: Time,
    /// The responses sent to consumers during the last input.
    answered: Vec<ReadAnswer>,
    /// Every deadline, earliest first.
    due: BTreeSet<(Time, Due)>,
    /// The deadline that the timer is armed for.
    armed: Option<Time>,
}

/// The owner of a deadline.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum Due {
    /// A group's election timeout or heartbeat.
    Group(TopicPartition),
    /// A read's timeout.
    Read(u32),
}

/// A lease is shorter than the election timeout by one part in this many, to allow for clock drift.
const CLOCK_DRIFT: u64 = 5;

impl RaftReplicas {
    /// Creates an empty set of groups; `None` if partitions are not replicated with Raft.
    pub(super) fn new(settings: &Settings) -> Option<RaftReplicas> {
        let election = settings.kafkaraft_election_timeout;
        let options = RaftOptions {
            election: (election, election * 2),
            silence: None,
            heartbeat: settings.kafkaraft_heartbeat_interval,
            max_entries: settings.kafkaraft_append_max_entries,
            pre_vote: settings.kafkaraft_prevote,
            check_quorum: settings.kafkaraft_read_mode == ReadMode::Lease,
            counts_own_epoch_only: settings.features.raft_counts_own_epoch_only,
            clock_drift: election / CLOCK_DRIFT,
        };
        (settings.replication == ReplicationPlane::Raft).then(|| RaftReplicas {
            options,
            read_mode: settings.kafkaraft_read_mode,
            groups: ShortMap::new(),
            reads: Purgatory::default(),
            now: Time::ZERO,
            answered: Vec::new(),
            due: BTreeSet::new(),
            armed: None,
        })
    }

    /// The groups.
    pub const fn groups(&self) -> &ShortMap<TopicPartition, RaftGroup> {
        &self.groups
    }

    /// The group of one partition.
    pub fn group(&self, partition: TopicPartition) -> Option<&RaftGroup> {
        self.groups.get(&partition)
    }

    /// Reads that are waiting for a confirmation round or for followers' responses.
    pub const fn reads(&self) -> &Purgatory<RaftRead> {
        &self.reads
    }

    /// The responses sent to consumers during the last input.
    pub fn answered(&self) -> &[ReadAnswer] {
        &self.answered
    }

    /// Limits the entries in one AppendEntries, for present and future groups.
    pub(super) fn set_max_entries(&mut self, max: u32) {
        self.options.max_entries = max;
        for group in self.groups.values_mut() {
            group.set_max_entries(max);
        }
    }

    /// Updates the index after a deadline has moved.
    fn moved(&mut self, whose: Due, before: Time, after: Time) {
        if before != after {
            self.due.remove(&(before, whose));
            self.due.insert((after, whose));
        }
    }

    /// Arms the one timer for the earliest deadline.
    fn arm(&mut self, now: Time, out: &mut Out) {
        let earliest = self.due.first().map(|&(time, _)| time);
        if earliest == self.armed {
            return;
        }
        self.armed = earliest;
        match earliest {
            Some(time) => out.arm(Timer::Rafts, time.since(now)),
            None => out.disarm(Timer::Rafts),
        }
    }

    /// Takes the deadlines up to now or up to the time that the timer was armed for. A timer that fires early because
    /// of a fast clock is trusted.
    fn take_due(&mut self, now: Time) -> Vec<(Time, Due)> {
        let until = self.armed.take().map_or(now, |armed| now.max(armed));
        let mut taken = Vec::new();
        while let Some(&first) = self.due.first().filter(|&&(time, _)| time <= until) {
            self.due.remove(&first);
            taken.push(first);
        }
        taken
    }
}
