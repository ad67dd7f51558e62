//! How the last record of a failed leader reached its successor.

use super::journey::{Track, fate};
use super::state::{leader, log_of};
use super::{Account, notes_after, notes_back_from};
use crate::history::Replay;
use crate::world::Health;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::Record;

/// A record that was appended more events than this before the failover was not at risk.
const MAX_AGE_EVENTS: u64 = 5_000;

/// The last record that a leader appended before it was replaced, and which the new leader has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Survivor {
    /// The record.
    pub record: Record,
    /// The broker that appended it.
    pub old_leader: NodeId,
    /// The current leader.
    pub new_leader: NodeId,
    /// How it got there.
    pub rescue: Rescue,
    /// Whether the old leader had committed it.
    pub was_committed: bool,
}

/// How a record reached the new leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rescue {
    /// The new leader had copied it as a follower.
    Copied,
    /// Its copy was on the wire when the old leader stopped.
    InFlight,
    /// The producer sent it again.
    Resent,
}

impl Account<'_> {
    /// The record that the partition's latest change of leader put at risk, if it has survived.
    pub fn survivor(&self, own: TopicPartition) -> Option<Survivor> {
        let history = self.history;
        let new_leader = leader(history.sim(), own)?;
        let election = notes_after(history, self.start.event).rfind(|log| match log.note {
            Note::LeaderElected { partition, .. } | Note::RaftLeaderElected { partition, .. } => {
                partition == own
            }
            _ => false,
        })?;
        let mut recent = notes_back_from(history, election.event)
            .take_while(|log| log.event.0 + MAX_AGE_EVENTS > election.event.0);
        let (append, offset) = recent.find_map(|log| match log.note {
            Note::RecordsAppended { partition, base, .. } if partition == own => Some((log, base)),
            _ => None,
        })?;
        let old_leader = append.node.filter(|node| *node != new_leader)?;
        let record =
            log_of(Replay::after(history, append.event).sim(), old_leader, own)?.record(offset)?.body;
        if record.is_no_op() {
            return None;
        }
        let journey = fate(history, Track { producer: record.producer, value: record.value, partition: own });
        if journey.removals().any(|moment| moment.node == new_leader) {
            return None;
        }
        let arrival =
            journey.moments.iter().find(|moment| moment.node == new_leader && moment.offset.is_some())?;
        let rescue = match arrival.note {
            Note::RecordsAppended { .. } => Rescue::Resent,
            Note::RecordsReplicated { leader, .. } if leader == old_leader => {
                let health = Replay::before(history, arrival.event).sim().world().health(old_leader);
                if health == Health::Up { Rescue::Copied } else { Rescue::InFlight }
            }
            _ => return None,
        };
        let was_committed = journey.committed().is_some_and(|moment| moment.node == old_leader);
        Some(Survivor { record, old_leader, new_leader, rescue, was_committed })
    }
}
