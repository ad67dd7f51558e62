//! Check results: how often each invariant was checked, which are violated, and which do not apply and why.
//!
//! A violation is reported once per invariant, partition and node, not on every step.

use super::table::{INVARIANTS, InvariantId, Precondition};
use alloc::vec;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, Offset, StepId, TopicPartition};
use kraftscope_protocol::note::Note;
use serde::Serialize;

/// The partition, node and offset that a check applies to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Subject {
    /// A data partition; `None` for the metadata log and for clients.
    pub partition: Option<TopicPartition>,
    /// The node on which the check was made.
    pub node: Option<NodeId>,
    /// The offset in the log.
    pub offset: Option<Offset>,
}

impl Subject {
    /// A node of the quorum.
    pub const fn node(node: NodeId) -> Subject {
        Subject { partition: None, node: Some(node), offset: None }
    }

    /// A partition.
    pub const fn partition(partition: TopicPartition) -> Subject {
        Subject { partition: Some(partition), node: None, offset: None }
    }

    /// One replica of a partition.
    pub(crate) const fn copy(partition: TopicPartition, node: NodeId) -> Subject {
        Subject { partition: Some(partition), node: Some(node), offset: None }
    }

    /// This subject at `offset`.
    #[must_use]
    pub(crate) const fn at(self, offset: Offset) -> Subject {
        Subject { offset: Some(offset), ..self }
    }
}

/// The reason why an invariant does not apply, or no longer applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "why")]
pub enum VoidReason {
    /// A leader was elected from outside the ISR. The records it lacked are lost, as the configuration allows.
    UncleanElection {
        /// The event at which the leader was elected.
        event: StepId,
        /// The elected broker.
        leader: NodeId,
    },
    /// A replica that had lost records in a crash was elected because no other in-sync replica was left. Or a leader
    /// lost its log and its metadata, and then helped its deposed predecessor to commit.
    LeaderLostRecords {
        /// The event at which the loss took effect.
        event: StepId,
        /// The elected broker.
        leader: NodeId,
    },
    /// An ISR change took effect that the leader had proposed but no longer tracked, so the leader did not wait for the
    /// new member. This can happen in three ways:
    ///
    /// - A metadata record that repeats the leader's partition epoch replaces the pending proposal while the request is
    ///   still in flight (`Partition.updateAssignmentAndIsr`).
    /// - The network duplicates the request, and the controller rejects it but later accepts the duplicate. The leader
    ///   treats `INELIGIBLE_REPLICA` as final (`Partition.handleAlterPartitionError`).
    /// - A leader that writes the ISR to ZooKeeper itself (up to 2.6) does not learn that the write succeeded, because
    ///   its session ended before the response arrived or the controller has since overwritten the ISR. In both cases
    ///   it keeps its previous ISR (`KafkaZkClient.conditionalUpdatePath`, `Partition.expandIsr`).
    ForgottenProposal {
        /// The event at which this was detected.
        event: StepId,
        /// The leader that made the proposal.
        leader: NodeId,
    },
    /// The controller raised min.insync.replicas and added the replicas that then left the ISR to the ELR, but the
    /// leader committed without them before it learned of the change. The ELR relies on all brokers using the same
    /// minimum (KAFKA-16540). The controller uses the value it has written
    /// (`ReplicationControlManager.getTopicEffectiveMinIsr`) and the leader the value it has replayed
    /// (`Partition.effectiveMinIsr`). The leader may lag behind, and a successor may already have been elected from the
    /// ELR.
    MinIsrUnheardOf {
        /// The event at which the leader committed.
        event: StepId,
        /// The leader that used the old minimum.
        leader: NodeId,
    },
    /// A replica removed by a reassignment stayed in the ELR, and another reassignment added it back with an empty log.
    /// Kafka still treats it as eligible (`PartitionChangeBuilder.maybePopulateTargetElr`).
    DroppedReplicaEligible {
        /// The event at which the replica was added back.
        event: StepId,
        /// The broker that hosts the replica.
        replica: NodeId,
    },
    /// At least min.insync.replicas replicas have lost records at the same time, so a record may be gone from every
    /// replica that held it.
    TooManyLosses {
        /// The event at which the limit was reached.
        event: StepId,
    },
    /// The high watermark does not wait for min.insync.replicas.
    MinIsrNotEnforced,
    /// Nothing was produced with acks=all.
    NoAcksAll,
    /// No records from an idempotent producer were committed.
    NoIdempotence,
    /// Individual messages were lost, duplicated, delayed or reordered, which TCP never does. Producers rely on the
    /// order of their requests.
    Disordered {
        /// The first such event.
        event: StepId,
    },
    /// Eligible leader replicas are disabled.
    ElrOff,
    /// A member of a Raft group lost its disk, including its votes and acknowledged entries. Raft assumes durable
    /// storage.
    MemberForgot {
        /// The event at which the disk was lost.
        event: StepId,
        /// The broker that lost its disk.
        replica: NodeId,
    },
    /// The partition's topic was deleted.
    TopicDeleted {
        /// The event at which the topic was deleted.
        event: StepId,
    },
    /// Partitions are Raft groups, which have no ISR.
    NoIsr,
    /// Partitions are not Raft groups.
    NoGroups,
    /// A leader serves consumers without confirming that it is still the leader.
    ReadsUnconfirmed,
}

impl VoidReason {
    /// The event that voided the invariant, if any.
    pub const fn event(&self) -> Option<StepId> {
        match *self {
            VoidReason::UncleanElection { event, .. }
            | VoidReason::LeaderLostRecords { event, .. }
            | VoidReason::ForgottenProposal { event, .. }
            | VoidReason::MinIsrUnheardOf { event, .. }
            | VoidReason::DroppedReplicaEligible { event, .. }
            | VoidReason::Disordered { event }
            | VoidReason::MemberForgot { event, .. }
            | VoidReason::TopicDeleted { event }
            | VoidReason::TooManyLosses { event } => Some(event),
            VoidReason::MinIsrNotEnforced
            | VoidReason::NoAcksAll
            | VoidReason::NoIdempotence
            | VoidReason::ElrOff
            | VoidReason::NoIsr
            | VoidReason::NoGroups
            | VoidReason::ReadsUnconfirmed => None,
        }
    }
}

/// The status of an invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(tag = "state")]
pub enum State {
    /// Every check has passed.
    Holds {
        /// The number of checks.
        checked: u64,
    },
    /// The invariant was violated.
    Broken {
        /// The event of the first violation.
        event: StepId,
        /// The affected partition.
        partition: Option<TopicPartition>,
        /// The affected node.
        node: Option<NodeId>,
        /// The affected offset.
        offset: Option<Offset>,
    },
    /// The invariant does not apply.
    NotApplicable {
        /// The reason.
        why: VoidReason,
    },
}

/// The facts about a run that determine which invariants apply.
#[derive(Clone, Copy, Debug)]
pub struct RunFacts {
    /// The reason why the guarantees are void, if they are void for every partition.
    pub void: Option<VoidReason>,
    /// The reason why a disk loss is no longer tolerated, if that is true of every partition.
    pub losses: Option<VoidReason>,
    /// Whether any record was produced with acks=all.
    pub acks_all: bool,
    /// Whether any record from an idempotent producer was committed.
    pub idempotence: bool,
    /// Whether eligible leader replicas are enabled.
    pub elr: bool,
    /// Whether the high watermark waits for min.insync.replicas.
    pub min_isr_enforced: bool,
}

#[derive(Clone, Copy, Debug, Default)]
struct Tally {
    checked: u64,
    broken: Option<(StepId, Subject)>,
}

/// The results of all checks so far.
#[derive(Clone, Debug)]
pub struct Findings {
    tallies: Vec<Tally>,
    /// The violations reported so far. Sorted, and usually empty.
    reported: Vec<(InvariantId, Option<TopicPartition>, Option<NodeId>)>,
    event: StepId,
    /// The first event at which a connection did not preserve message order.
    disordered: Option<StepId>,
    /// Whether partitions are Raft groups.
    groups: bool,
    /// Whether a leader confirms its leadership, or holds a lease, before it serves a consumer.
    confirmed_reads: bool,
    new_notes: Vec<Note>,
}

impl Default for Findings {
    fn default() -> Findings {
        Findings {
            tallies: vec![Tally::default(); INVARIANTS.len()],
            reported: Vec::new(),
            event: StepId(0),
            disordered: None,
            groups: false,
            confirmed_reads: false,
            new_notes: Vec::new(),
        }
    }
}

impl Findings {
    /// Creates the findings for a cluster whose partitions are Raft groups.
    pub(crate) fn of_groups(confirmed_reads: bool) -> Findings {
        Findings { groups: true, confirmed_reads, ..Findings::default() }
    }

    /// Whether partitions are Raft groups.
    pub(crate) const fn has_groups(&self) -> bool {
        self.groups
    }

    /// Whether a leader confirms its leadership, or holds a lease, before it serves a consumer.
    pub(crate) const fn confirms_reads(&self) -> bool {
        self.confirmed_reads
    }

    /// Reports a note that is not a violation.
    pub(crate) fn tell(&mut self, note: Note) {
        self.new_notes.push(note);
    }

    /// Attributes subsequent findings to this event.
    pub(crate) fn begin(&mut self, event: StepId) {
        self.event = event;
    }

    /// Records that, from the current event on, connections do not preserve message order.
    pub(crate) fn disorder(&mut self) {
        self.disordered.get_or_insert(self.event);
    }

    /// Whether connections preserve message order.
    pub(crate) const fn is_orderly(&self) -> bool {
        self.disordered.is_none()
    }

    /// The event being checked.
    pub const fn event(&self) -> StepId {
        self.event
    }

    /// Records the result of one check.
    #[inline]
    pub fn check(&mut self, rule: InvariantId, holds: bool, subject: Subject) {
        let looked_at = if self.groups { rule.of_groups(subject.partition.is_some()) } else { Some(rule) };
        let Some(rule) = looked_at else { return };
        self.tallies[rule as usize].checked += 1;
        if !holds {
            self.broken(rule, subject);
        }
    }

    /// Records that a rule holds for this many partitions.
    pub(super) fn pass_partitions(&mut self, rule: InvariantId, count: u64) {
        let looked_at = if self.groups { rule.of_groups(true) } else { Some(rule) };
        if let Some(rule) = looked_at {
            self.tallies[rule as usize].checked += count;
        }
    }

    /// Records the result of a comparison. `parts` is the first offset that differs, if any.
    pub(crate) fn compare(&mut self, rule: InvariantId, parts: Option<Offset>, subject: Subject) {
        match parts {
            None => self.check(rule, true, subject),
            Some(offset) => self.check(rule, false, subject.at(offset)),
        }
    }

    #[cold]
    fn broken(&mut self, rule: InvariantId, subject: Subject) {
        let key = (rule, subject.partition, subject.node);
        let Err(place) = self.reported.binary_search(&key) else { return };
        self.reported.insert(place, key);
        self.tallies[rule as usize].broken.get_or_insert((self.event, subject));
        let Subject { partition, node, offset } = subject;
        self.new_notes.push(Note::InvariantBroken { invariant: rule as u8, partition, node, offset });
    }

    /// Moves the notes about the current event to `into`.
    pub(crate) fn take(&mut self, into: &mut Vec<Note>) {
        if !self.new_notes.is_empty() {
            into.append(&mut self.new_notes);
        }
    }

    /// The number of violations, counting each invariant once per partition and node.
    pub(crate) const fn broken_count(&self) -> u64 {
        self.reported.len() as u64
    }

    /// The status of an invariant.
    pub fn state(&self, rule: InvariantId, given: &RunFacts) -> State {
        let tally = self.tallies[rule as usize];
        if let Some((event, Subject { partition, node, offset })) = tally.broken {
            return State::Broken { event, partition, node, offset };
        }
        let other_name = rule != InvariantId::L7 && rule.of_groups(true) != Some(rule);
        let why = match rule.invariant().needs {
            _ if self.groups && other_name => Some(VoidReason::NoIsr),
            Precondition::Raft | Precondition::ConfirmedReads if !self.groups => Some(VoidReason::NoGroups),
            Precondition::ConfirmedReads if !self.confirmed_reads => Some(VoidReason::ReadsUnconfirmed),
            Precondition::Raft | Precondition::ConfirmedReads => given.void,
            Precondition::Always => None,
            Precondition::Clean => given.void,
            Precondition::AcksAll => given.void.or((!given.acks_all).then_some(VoidReason::NoAcksAll)),
            Precondition::Idempotent => {
                let disordered = self.disordered.map(|event| VoidReason::Disordered { event });
                given.void.or((!given.idempotence).then_some(VoidReason::NoIdempotence)).or(disordered)
            }
            Precondition::Orderly => {
                given.void.or(self.disordered.map(|event| VoidReason::Disordered { event }))
            }
            Precondition::Elr => (!given.elr).then_some(VoidReason::ElrOff),
            Precondition::Enforced => {
                (!given.min_isr_enforced).then_some(VoidReason::MinIsrNotEnforced).or(given.void)
            }
            Precondition::FewLosses => {
                given.void.or((!given.acks_all).then_some(VoidReason::NoAcksAll)).or(given.losses)
            }
        };
        why.map_or(State::Holds { checked: tally.checked }, |why| State::NotApplicable { why })
    }
}
