//! Classifies the notes of an event for a subject as beats, details or irrelevant.

use super::raft::former_session;
use super::{Fact, Kind, Part, Position, Subject};
use crate::explain::partition_of;
use crate::view::{ClusterView, PartitionView, ReplicaRole};
use crate::world::action::Action;
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind, TopicId, TopicPartition};
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::node::{Command, Timer};
use kraftscope_protocol::note::{Note, ResignReason, Value};
use kraftscope_protocol::time::Span;
use kraftscope_protocol::wire::{Api, ErrorCode};
use kraftscope_protocol::znode::Path;

/// The role of one note in a beat.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    /// Starts or joins a beat of this kind.
    Main(Kind),
    /// Joins the current beat, or is dropped if there is none.
    Detail,
}

use Role::{Detail, Main};

/// Classifies events for a subject, given the cluster state at the start of the beat.
#[derive(Debug)]
pub(super) struct Classifier {
    pub(super) subject: Subject,
    pub(super) view: ClusterView,
}

impl Classifier {
    /// The relevant facts of this event. `scripted` is true if the event is an intervention.
    pub(super) fn parts(&self, step: &Step, scripted: bool) -> Vec<Part> {
        let at = Position { event: step.event, time: step.time };
        let part = |kind, fact| Part { kind, at, node: step.node, fact, via: step.delivered };
        let mut parts = Vec::new();
        for note in &step.notes {
            match self.role(step, note) {
                Some(Main(kind)) => parts.push(part(Some(kind), Fact::Note(*note))),
                Some(Detail) => parts.push(part(None, Fact::Note(*note))),
                None => {}
            }
        }
        let has_own_kind = parts.iter().any(|part| part.kind > Some(Kind::Action));
        if let Some(action) = step.action.filter(|action| scripted && self.follows(step, *action)) {
            let is_refused = step.notes.iter().any(|note| matches!(note, Note::CommandRefused { .. }));
            let kind = match action {
                Action::Call(_, command) if destination(command).is_some() && !is_refused => Some(Kind::Send),
                Action::Isolate(_) => Some(Kind::Cut),
                Action::HealAll | Action::Rejoin(_) => Some(Kind::Heal),
                _ if has_own_kind => None,
                _ => Some(Kind::Action),
            };
            parts.insert(0, part(kind, Fact::Action(action)));
        }
        parts
    }

    /// Whether the subject is an election or the metadata, in which clients play no part.
    const fn is_election(&self) -> bool {
        matches!(self.subject, Subject::Quorum | Subject::Voters(_) | Subject::Metadata)
    }

    /// Whether this intervention is relevant to the subject.
    fn follows(&self, step: &Step, action: Action) -> bool {
        match action {
            _ if self.is_election() && step.node.is_some_and(NodeId::is_client) => false,
            // External clients issue these commands constantly.
            Action::Call(_, command) if command.is_external() => false,
            Action::Call(_, command) => {
                destination(command).zip(self.subject.partition()).is_none_or(|((topic, partition), own)| {
                    topic == own.topic && partition.is_none_or(|partition| partition == own.partition)
                })
            }
            _ => true,
        }
    }

    /// Whether these records come from a producer. A transactional write is appended only after its coordinator has
    /// verified it, so the delivered message is not necessarily the Produce request.
    fn is_write(&self, step: &Step, partition: TopicPartition) -> bool {
        let is_control = |note: &Note| {
            matches!(note, Note::TransactionMarkerWritten { .. } | Note::RaftLeaderElected { .. })
        };
        !self.is_internal(partition) && !step.notes.iter().any(is_control)
    }

    fn role(&self, step: &Step, note: &Note) -> Option<Role> {
        if let Some(role) = fault(note) {
            let is_about_client =
                note.fields().iter().any(|field| matches!(field.1, Value::Node(node) if node.is_client()));
            return (role == Main(Kind::Violation) || !(self.is_election() && is_about_client))
                .then_some(role);
        }
        let node = step.node?;
        if self.is_repeated(note) {
            return None;
        }
        match self.subject {
            // Its `Observer` classifies the rest.
            Subject::Metadata => None,
            Subject::Quorum => quorum(node, note).or_else(|| self.sessions(note)),
            Subject::Voters(partition) => {
                (partition_of(note) == Some(partition)).then(|| voters(note)).flatten()
            }
            _ if let Some(role) = self.refused_send(note) => Some(role),
            Subject::Partition(_) => self.of_partition(step, node, note).or_else(|| self.brokers(node, note)),
            Subject::Log(_) | Subject::Logs => {
                self.of_log(step, node, note).or_else(|| self.clients(node, note))
            }
            Subject::Group(_) => self.group(node, note).or_else(|| self.reading(step, node, note)),
            Subject::Cluster => quorum(node, note)
                .or_else(|| self.of_partition(step, node, note))
                .or_else(|| self.brokers(node, note))
                .or_else(|| self.group(node, note))
                .or_else(|| self.clients(node, note)),
        }
    }

    /// Classifies a send that failed before its records had a partition.
    fn refused_send(&self, note: &Note) -> Option<Role> {
        let (Note::RecordTooLarge { topic, .. } | Note::BufferExhausted { topic, .. }) = *note else {
            return None;
        };
        self.subject
            .partitions(&self.view)
            .any(|row| row.partition.topic == topic)
            .then_some(Main(Kind::GiveUp))
    }

    /// Whether the note repeats a known fact. The controller fences a broker again when the session left over from a
    /// controlled shutdown expires, and a recreated znode may be in the view already.
    fn is_repeated(&self, note: &Note) -> bool {
        match *note {
            Note::BrokerFenced { broker, .. } => {
                self.view.brokers.iter().any(|candidate| candidate.id == broker && candidate.fenced)
            }
            Note::ZnodeCreated { path, .. } => self
                .view
                .ensemble
                .iter()
                .flat_map(|ensemble| &ensemble.znodes)
                .any(|znode| znode.path == path),
            _ => false,
        }
    }

    /// Whether the subject covers this partition. A partition created during the beat counts unless it is internal.
    pub(super) fn covers(&self, partition: TopicPartition) -> bool {
        match self.subject.partition() {
            Some(own) => own == partition,
            None => self.subject.partitions(&self.view).any(|row| row.partition.topic == partition.topic),
        }
    }

    pub(super) fn row(&self, partition: TopicPartition) -> Option<&PartitionView> {
        self.view.partitions.iter().find(|row| row.partition == partition)
    }

    fn of_partition(&self, step: &Step, node: NodeId, note: &Note) -> Option<Role> {
        let partition = partition_of(note).filter(|partition| self.covers(*partition))?;
        let led = self.row(partition).is_some_and(|row| {
            row.copies.iter().any(|copy| copy.broker == node && copy.role == ReplicaRole::Leader)
        });
        let is_raft = self.view.mode.replication() == ReplicationPlane::Raft;
        Some(match *note {
            Note::RecordsAppended { .. } if !self.is_write(step, partition) => Detail,
            Note::RecordsAppended { .. } => Main(Kind::Append),
            Note::RecordsReplicated { .. } => Main(Kind::Replicate),
            Note::HighWatermarkAdvanced { .. } | Note::RaftCommitted { .. } => Main(Kind::Commit),
            Note::ProduceAcknowledged { .. } => Main(Kind::Acknowledge),
            Note::RecordsConsumed { .. } => Main(Kind::Read),
            Note::ProduceRefused { .. } => Main(Kind::Reject),
            Note::ProduceRetried {
                error: ErrorCode::NetworkException | ErrorCode::RequestTimedOut, ..
            } => Main(Kind::Retry),
            Note::ProduceFailed { .. } | Note::DeliveryTimedOut { .. } => Main(Kind::GiveUp),
            Note::BatchSplit { .. } => Main(Kind::Other),
            Note::DuplicateBatch { .. } => Main(Kind::Duplicate),
            Note::LogTruncated { .. } => Main(Kind::Truncate),
            Note::FollowerBootstrapped { .. } => Main(Kind::Bootstrap),
            Note::RemoteSegmentRead { .. } if self.subject != Subject::Cluster => Main(Kind::Download),
            Note::RemoteReadTimedOut { .. } => Main(Kind::Other),
            // Every replica reports this at each retention check.
            Note::LocalSegmentsKept { .. } if !led => return None,
            _ if self.subject == Subject::Partition(partition) && upkeep(note).is_some() => {
                return upkeep(note);
            }
            Note::IsrShrinkProposed { .. } | Note::IsrExpandProposed { .. } => Main(Kind::Propose),
            Note::IsrChanged { .. } if !is_raft => Main(Kind::Isr),
            // Before KIP-497 the leader writes the ISR to ZooKeeper itself.
            Note::IsrChangeAccepted { .. }
                if step.delivered.is_none_or(|message| !message.is(Api::AlterPartition)) =>
            {
                Main(Kind::Isr)
            }
            Note::PartitionLeaderless { .. } if !is_raft => Main(Kind::Leaderless),
            Note::LeaderElected { .. } if !is_raft => Main(Kind::Leader),
            // With ZooKeeper, a leader is also notified when only its epoch changes.
            Note::BecameLeader { .. } if !led && !is_raft => Main(Kind::Leader),
            Note::BecameFollower { .. } if led => Main(Kind::Resign),
            Note::ElrChanged { old, new, .. }
                if registrant(step)
                    .is_some_and(|registrant| old.contains(registrant) && !new.contains(registrant)) =>
            {
                Main(Kind::Other)
            }
            Note::BatchSent { .. } | Note::ElrChanged { .. } | Note::ReassignmentCompleted { .. } => Detail,
            Note::BecameFollower { .. } if !is_raft => Detail,
            Note::BecameLeader { .. }
            | Note::IsrChanged { .. }
            | Note::LeaderElected { .. }
            | Note::PartitionLeaderless { .. } => return None,
            Note::PartitionAssigned { .. }
            | Note::PartitionRevoked { .. }
            | Note::OffsetListed { .. }
            | Note::OffsetFoundByTime { .. } => {
                return None;
            }
            _ => return voters(note).or_else(|| note.row().notable.then_some(Main(Kind::Other))),
        })
    }

    /// Only the leader's log is shown, so replication is a detail.
    fn of_log(&self, step: &Step, node: NodeId, note: &Note) -> Option<Role> {
        let partition = partition_of(note).filter(|partition| self.covers(*partition))?;
        let is_shown =
            self.row(partition).is_none_or(|row| row.shown().is_some_and(|copy| copy.broker == node));
        match *note {
            Note::SegmentRolled { .. } if is_shown && step.delivered.is_some() => Some(Main(Kind::Roll)),
            _ if upkeep(note).is_some() => {
                if is_shown {
                    upkeep(note)
                } else {
                    None
                }
            }
            Note::TransactionOpened { .. } if is_shown => Some(Detail),
            _ => match self.of_partition(step, node, note)? {
                Main(Kind::Commit | Kind::Acknowledge) => Some(Detail),
                _ if matches!(note, Note::ElrChanged { .. }) => Some(Detail),
                Main(Kind::Replicate | Kind::Propose | Kind::Isr | Kind::Ballot | Kind::Follow) => None,
                Main(Kind::Truncate | Kind::Bootstrap) if !is_shown => None,
                role => Some(role),
            },
        }
    }

    /// Classifies notes about whole brokers and topics.
    fn brokers(&self, node: NodeId, note: &Note) -> Option<Role> {
        let holds = |broker: NodeId| {
            self.subject == Subject::Cluster
                || self.subject.partitions(&self.view).any(|row| row.replicas.contains(broker))
        };
        match *note {
            Note::BrokerFenced { broker, .. }
                if holds(broker) && former_session(&self.view, broker).is_some() =>
            {
                Some(Main(Kind::Fence))
            }
            // A registration can replace an expired session before the controller's periodic check does.
            Note::BrokerRegistered { broker, .. }
                if self.subject.is_raft_group(self.view.mode)
                    && holds(broker)
                    && former_session(&self.view, broker).is_some() =>
            {
                Some(Main(Kind::Fence))
            }
            Note::BrokerFenced { .. }
            | Note::BrokerUnfenced { .. }
            | Note::BrokerStarted { .. }
            | Note::ControllerActivated { .. }
                if self.subject.is_raft_group(self.view.mode) =>
            {
                None
            }
            Note::BrokerFenced { broker, .. } | Note::SessionExpired { client: broker, .. }
                if holds(broker) =>
            {
                Some(Main(Kind::Fence))
            }
            Note::BrokerUnfenced { broker } | Note::BrokerStarted { broker, .. } if holds(broker) => {
                Some(Main(Kind::Unfence))
            }
            Note::ControllerActivated { .. } | Note::ControllerContextLoaded { .. } => {
                Some(Main(Kind::Activate))
            }
            Note::BrokerStopped
            | Note::StartupFailed { .. }
            | Note::QuorumHalted { .. }
            | Note::ControllerRefused { .. }
            | Note::SessionExpiryLearned { .. }
                if holds(node) =>
            {
                Some(Main(Kind::Other))
            }
            Note::TopicCreated { .. } | Note::TopicDeleted { .. } | Note::PartitionsAdded { .. }
                if self.subject == Subject::Cluster =>
            {
                Some(Main(Kind::Other))
            }
            _ => None,
        }
    }

    /// Classifies the ZooKeeper session notes that affect the controller election.
    fn sessions(&self, note: &Note) -> Option<Role> {
        match *note {
            Note::SessionExpired { .. } => Some(Main(Kind::Fence)),
            Note::BrokerNodeCreated { .. } => Some(Main(Kind::Unfence)),
            Note::ControllerRefused { .. } | Note::SessionExpiryLearned { .. } => Some(Main(Kind::Other)),
            Note::LeaderElected { partition, .. }
                if self.view.ensemble.is_none() && !self.is_internal(partition) =>
            {
                Some(Main(Kind::Other))
            }
            _ => None,
        }
    }

    fn is_internal(&self, partition: TopicPartition) -> bool {
        self.row(partition).is_some()
            && !Subject::Logs.partitions(&self.view).any(|row| row.partition == partition)
    }

    /// Classifies notes about transactions and about topic changes that are visible to clients.
    fn clients(&self, node: NodeId, note: &Note) -> Option<Role> {
        let has_workload = || self.view.producers.iter().any(|producer| producer.interval.0 > 0);
        match *note {
            Note::TransactionDecided { .. } if has_workload() => None,
            Note::TransactionDecided { .. }
            | Note::TransactionTakenOver { .. }
            | Note::TransactionTimedOut { .. }
            | Note::TransactionFailed { .. }
            | Note::ProducerFenced { .. }
            | Note::ProducerFailed { .. }
            | Note::PartitionsAdded { .. } => Some(Main(Kind::Other)),
            Note::Stopped if node.kind() != NodeKind::Broker => Some(Main(Kind::Other)),
            _ => None,
        }
    }

    fn group(&self, node: NodeId, note: &Note) -> Option<Role> {
        let fields = note.fields();
        let group = fields.iter().find_map(|field| match field {
            ("group", Value::Text(group)) => Some(*group),
            _ => None,
        })?;
        if self.subject != Subject::Cluster && self.subject != Subject::Group(group) {
            return None;
        }
        Some(match *note {
            Note::GroupMemberJoined { .. } => Main(Kind::Join),
            Note::GroupMemberLeft { .. } | Note::GroupMemberExpired { .. } => Main(Kind::Leave),
            Note::PartitionRevoked { .. } => Main(Kind::Revoke),
            Note::PartitionAssigned { .. } => Main(Kind::Assign),
            Note::GenerationBegan { members: 1.., .. } => Main(Kind::Plan),
            Note::OffsetCommitted { partition, offset, .. } => {
                let consumer = self.view.consumers.iter().find(|consumer| consumer.id == node);
                let known = consumer.and_then(|consumer| consumer.membership.as_ref());
                let is_new = known.is_none_or(|known| !known.committed.contains(&(partition, offset)));
                return (is_new && self.subject != Subject::Cluster).then_some(Main(Kind::OffsetCommit));
            }
            Note::RebalanceBegan { .. } | Note::TargetAssigned { .. } | Note::GenerationBegan { .. } => {
                Detail
            }
            Note::RebalanceCompleted { .. } | Note::GroupEmptied { .. } => Detail,
            _ => return note.row().notable.then_some(Main(Kind::Other)),
        })
    }

    /// Classifies notes about the records that a group consumes.
    fn reading(&self, step: &Step, node: NodeId, note: &Note) -> Option<Role> {
        let partition = partition_of(note).filter(|partition| self.covers(*partition))?;
        let is_member =
            self.view.consumers.iter().any(|consumer| {
                consumer.id == node && consumer.group.map(Subject::Group) == Some(self.subject)
            });
        match *note {
            Note::RecordsAppended { .. } if self.is_write(step, partition) => Some(Main(Kind::Append)),
            Note::HighWatermarkAdvanced { .. } | Note::RaftCommitted { .. } | Note::BatchSent { .. } => {
                Some(Detail)
            }
            Note::RecordsConsumed { .. } if is_member => Some(Main(Kind::Read)),
            Note::PositionReset { .. } if is_member => Some(Main(Kind::Other)),
            _ => None,
        }
    }
}

impl Action {
    /// The time after which a controller will start an election, if this action sets it.
    pub fn election_timeout(&self) -> Option<Span> {
        match *self {
            Action::SetTimer(node, Timer::Election | Timer::QuorumFetch, to)
                if node.kind() == NodeKind::Controller =>
            {
                Some(to)
            }
            _ => None,
        }
    }
}

impl PartitionView {
    /// The replica that represents the partition: the leader's, or the longest log while there is no leader.
    pub fn shown(&self) -> Option<&crate::view::ReplicaView> {
        self.copies.iter().rev().max_by_key(|copy| (copy.is_true_leader, copy.log.end))
    }
}

/// The broker that registers with the controller in this event. After an unclean shutdown, that takes it out of the ELR.
fn registrant(step: &Step) -> Option<NodeId> {
    step.notes.iter().find_map(|note| match *note {
        Note::BrokerRegistered { broker, .. } => Some(broker),
        _ => None,
    })
}

/// The topic and the partition that a command sends records to.
pub(super) const fn destination(command: Command) -> Option<(TopicId, Option<u16>)> {
    match command {
        Command::Send { topic, partition, .. }
        | Command::SendValue { topic, partition, .. }
        | Command::SendWith { topic, partition, .. }
        | Command::SendTombstone { topic, partition, .. } => Some((topic, partition)),
        _ => None,
    }
}

/// Classifies notes about local log maintenance: retention, uploads, compaction and transaction markers.
const fn upkeep(note: &Note) -> Option<Role> {
    Some(Main(match *note {
        Note::SegmentsExpired { .. }
        | Note::SegmentsOverSize { .. }
        | Note::LocalSegmentsDeleted { .. }
        | Note::RemoteSegmentsDeleted { .. } => Kind::Delete,
        Note::SegmentUploadStarted { .. } | Note::SegmentUploaded { .. } => Kind::Upload,
        Note::LogCleaned { removed, tombstones, .. } if removed + tombstones > 0 => Kind::Clean,
        Note::SegmentInFuture { .. } | Note::LocalSegmentsKept { .. } => Kind::Other,
        Note::TransactionMarkerWritten { .. } => Kind::Marker,
        _ => return None,
    }))
}

/// Classifies notes about faults, which are relevant to every subject.
fn fault(note: &Note) -> Option<Role> {
    Some(Main(match *note {
        Note::Crashed { .. } | Note::DiskReplaced { .. } | Note::LogDirReplaced { .. } => Kind::Crash,
        Note::Started { .. } | Note::Starting { .. } => Kind::Start,
        Note::LogsRecovering { .. } => return Some(Detail),
        Note::LogDirOffline { .. }
        | Note::LogDirFailed
        | Note::ReplicasOffline { .. }
        | Note::QueueBuiltUp { .. }
        | Note::RecordUnreadable { attempt: 1, .. }
        | Note::TransactionForceAborted { .. } => Kind::Other,
        Note::Paused { .. } => Kind::Pause,
        Note::Resumed { .. } => Kind::Resume,
        Note::LinkCut { .. } => Kind::Cut,
        Note::LinkHealed { .. } => Kind::Heal,
        Note::MessageDropped { from, to }
            if [from, to].iter().any(|end| end.kind() == NodeKind::Producer) =>
        {
            Kind::Lost
        }
        Note::InvariantBroken { .. } => Kind::Violation,
        _ => return None,
    }))
}

/// Classifies notes about the controller election, in the KRaft quorum or through ZooKeeper.
fn quorum(node: NodeId, note: &Note) -> Option<Role> {
    let role = match *note {
        Note::ZnodeCreated { path: Path::Controller, .. }
        | Note::ControllerElected { .. }
        | Note::ControllerElectionLost { .. } => {
            return Some(Main(Kind::Race));
        }
        Note::WatchFired { path: Path::Controller, .. } | Note::ZnodeDeleted { path: Path::Controller } => {
            return Some(Detail);
        }
        Note::ControllerContextLoaded { .. } => return Some(Main(Kind::Activate)),
        Note::ControllerResigned { .. } => return Some(Main(Kind::Resign)),
        Note::EnsembleLeaderElected { .. } => return Some(Main(Kind::Elected)),
        Note::EnsembleMajorityLost { .. } | Note::ControllerMoved { .. } => return Some(Main(Kind::Other)),
        Note::BecameProspective { .. } => Main(Kind::PreVote),
        Note::BecameCandidate { .. } => Main(Kind::Candidate),
        Note::VoteGranted { .. } | Note::VoteRefused { .. } => Main(Kind::Ballot),
        Note::BecameQuorumLeader { .. } => Main(Kind::Elected),
        Note::BecameQuorumFollower { .. } => Main(Kind::Follow),
        Note::BecameResigned { reason: ResignReason::Restarted, .. } => Detail,
        Note::BecameResigned { .. } => Main(Kind::Resign),
        Note::ControllerActivated { .. } => Main(Kind::Activate),
        Note::MetadataLogTruncated { .. } => Main(Kind::Truncate),
        Note::FetchTimedOut { .. } | Note::ElectionTimedOut { .. } | Note::ElectionLost { .. } => Detail,
        Note::BecameUnattached { .. } | Note::ControllerRenounced { .. } => Detail,
        Note::QuorumHalted { .. }
        | Note::VotersCommitted { .. }
        | Note::VoterChangeRefused { .. }
        | Note::SnapshotDownloaded { .. } => Main(Kind::Other),
        _ => return None,
    };
    // Brokers follow the metadata log too, but do not vote.
    (node.kind() == NodeKind::Controller).then_some(role)
}

/// Classifies notes about partition leader elections in kafkaraft mode.
fn voters(note: &Note) -> Option<Role> {
    Some(Main(match *note {
        Note::RaftElectionStarted { pre_vote: true, .. } => Kind::PreVote,
        Note::RaftElectionStarted { .. } => Kind::Candidate,
        Note::RaftVoteGranted { .. } | Note::RaftVoteRefused { .. } => Kind::Ballot,
        Note::RaftLeaderElected { .. } => Kind::Elected,
        Note::BecameFollower { leader: Some(_), .. } => Kind::Follow,
        Note::RaftLeaderResigned { .. } => Kind::Resign,
        Note::LogTruncated { .. } => Kind::Truncate,
        _ => return None,
    }))
}
