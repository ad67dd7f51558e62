//! Notes: structured descriptions of the events in a run.
//!
//! One enum drives the event log, explanations, scenario output, timeline lanes and coverage. Notes are named in the
//! past tense, carry the values needed to describe them, and are `Copy`. A note's static properties are in its row of
//! the [`Note`] table, and its text is in the language files under its key.

mod reason;
mod table;
mod value;

pub use reason::*;
pub use table::{KEYS, Note};
pub use value::Value;

use crate::mode::{MetadataPlane, Mode, ReplicationPlane};
use serde::Serialize;

/// The lane in which a timeline of events shows a note.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum NoteLane {
    /// Quorum and partition elections.
    Elections,
    /// ISR changes, and broker fencing and unfencing.
    Isr,
    /// Commits.
    Commits,
    /// Acknowledgements and other results that clients receive.
    Clients,
    /// Faults injected by the user or at random.
    Faults,
}

/// The static properties of a note.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Row {
    /// The variant name, which is also the note's key in the language files.
    pub key: &'static str,
    /// The timeline lane that shows the note, if any.
    pub lane: Option<NoteLane>,
    /// Whether "one notable step" stops here. A note is notable if it reports a change in leadership, ISR or committed
    /// data, a client failure, or a fault. Routine events such as votes, responses and retries are not.
    pub notable: bool,
    source: &'static str,
    zookeeper: Option<&'static str>,
    groups: Option<&'static str>,
}

impl Row {
    /// The KIP, Kafka class or paper that defines the rule behind this note in the given mode. The same event comes
    /// from different code in ZooKeeper mode, and from a different algorithm when partitions are Raft groups.
    pub const fn source(&self, mode: Mode) -> &'static str {
        let own = match (mode.metadata(), mode.replication()) {
            (MetadataPlane::ZooKeeper, _) => self.zookeeper,
            (MetadataPlane::KRaft, ReplicationPlane::Raft) => self.groups,
            (MetadataPlane::KRaft, ReplicationPlane::Isr) => None,
        };
        match own {
            Some(own) => own,
            None => self.source,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::{LeaderEpoch, NodeId, Offset, TopicPartition};
    use crate::time::Span;
    use alloc::vec::Vec;

    #[test]
    fn a_note_is_named_after_its_variant() {
        let fenced = Note::BrokerFenced {
            broker: NodeId::broker(2),
            silent: Span::secs(9),
            session_timeout: Span::secs(9),
        };
        let row = fenced.row();
        assert_eq!((row.key, row.lane, row.notable), ("BrokerFenced", Some(NoteLane::Isr), true));
        let names: Vec<&str> = fenced.fields().iter().map(|(name, _)| *name).collect();
        assert_eq!(names, ["broker", "silent", "session_timeout"]);
    }

    #[test]
    fn a_vote_is_on_the_timeline_but_is_not_notable() {
        let candidate = NodeId::controller(1);
        let epoch = LeaderEpoch(1);
        let row = Note::VoteGranted { candidate, epoch, pre_vote: false }.row();
        assert_eq!((row.lane, row.notable), (Some(NoteLane::Elections), false));
    }

    /// Source: a replica in a Raft group becomes leader only through its group's votes.
    #[test]
    fn a_raft_group_election_cites_a_different_source() {
        let partition = TopicPartition::default();
        let epoch = LeaderEpoch(1);
        let led = Note::BecameLeader { partition, epoch, epoch_start: Offset(0), hw: Offset(0) };
        assert_eq!(led.row().source(Mode::KRaft), "Partition.makeLeader");
        assert_eq!(led.row().source(Mode::KafkaRaft), "Raft paper, section 5.2");
    }

    /// Source: `ConfigurationControlManager` is part of the KRaft controller; before KRaft, `AdminZkClient` wrote
    /// znodes.
    #[test]
    fn the_zookeeper_controller_cites_its_own_classes() {
        let allowed = Note::ShutdownAllowed { broker: NodeId::broker(1) };
        assert_eq!(allowed.row().source(Mode::ZooKeeper), "KafkaController.doControlledShutdown");
        assert_eq!(allowed.row().source(Mode::KRaft), "KIP-631, BrokerHeartbeatManager");
    }
}
