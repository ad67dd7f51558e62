//! Which nodes, actions and notes concern a subject.

use kraftscope_core::account::is_repair;
use kraftscope_core::beats::Subject;
use kraftscope_core::group::partition_for;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Text, TopicPartition};
use kraftscope_core::metadata::internal::OFFSETS_TOPIC;
use kraftscope_core::mode::Mode;
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::world::World;
use kraftscope_core::world::action::Action;

/// What a note means for the subject, from the least to the most important.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Weight {
    /// It explains an event, but does not prolong an episode.
    Detail,
    /// A write begins.
    Write,
    /// A write has succeeded or failed.
    WriteEnd,
    /// An episode is still going on.
    Progress,
    /// Leadership or membership changes.
    Change,
}

#[derive(Clone, Debug)]
pub(super) struct Scope {
    pub(super) subject: Subject,
    pub(super) mode: Mode,
    /// The subject's partition. For a group, it is the one whose leader is the coordinator.
    pub(super) partition: Option<TopicPartition>,
    /// `None` if any broker may be a replica.
    replicas: Option<NodeList>,
    /// The clients in the subject's group.
    pub(super) members: Vec<NodeId>,
}

/// The node that stands for this one in a diagram: the ZooKeeper servers act as one.
pub(super) fn party(node: NodeId) -> NodeId {
    if node.kind() == NodeKind::ZooKeeper { NodeId::zookeeper(1) } else { node }
}

impl Scope {
    pub(super) fn new(history: &History, subject: Subject) -> Scope {
        let world = history.sim().world();
        let partition = match subject {
            Subject::Group(group) => offsets_partition(world, group),
            _ => subject.partition(),
        };
        let is_reassigned = history.interventions().iter().any(|done| {
            matches!(
                done.action,
                Action::Call(_, Command::Reassign { .. }) | Action::Ask(Command::Reassign { .. })
            )
        });
        let registration = if is_reassigned { None } else { partition.and_then(|id| world.registration(id)) };
        let consumers = world.genesis.consumer_ids().zip(&world.genesis.consumers);
        let members = consumers.filter(|(_, spec)| spec.group.map(Subject::Group) == Some(subject));
        Scope {
            subject,
            mode: world.genesis.mode,
            partition,
            replicas: registration.map(|registration| registration.replicas),
            members: members.map(|(id, _)| id).collect(),
        }
    }

    /// Whether the subject is this partition.
    pub(super) fn is(&self, partition: TopicPartition) -> bool {
        self.subject == Subject::Partition(partition)
    }

    /// Whether a controller chooses the subject's leader.
    pub(super) fn is_controlled(&self) -> bool {
        self.subject != Subject::Quorum && self.mode != Mode::KafkaRaft
    }

    pub(super) fn is_replica(&self, broker: NodeId) -> bool {
        self.subject != Subject::Quorum && self.replicas.is_none_or(|replicas| replicas.contains(broker))
    }

    /// Whether a fault of this node can affect the subject.
    pub(super) fn has_node(&self, node: NodeId) -> bool {
        match node.kind() {
            _ if self.members.contains(&node) => true,
            NodeKind::Broker => self.mode == Mode::ZooKeeper || self.is_replica(node),
            NodeKind::Controller | NodeKind::ZooKeeper => {
                self.subject == Subject::Quorum || self.is_controlled()
            }
            NodeKind::Producer => self.subject.partition().is_some(),
            NodeKind::Consumer => false,
        }
    }

    /// Whether this node may read the subject's partition, which its faults cannot affect.
    pub(super) fn is_reader(&self, node: NodeId) -> bool {
        node.kind() == NodeKind::Consumer && self.subject.partition().is_some()
    }

    /// Whether an action is a fault, a repair or a command that can affect the subject.
    pub(super) fn has_action(&self, action: &Action, is_scripted: bool) -> bool {
        match *action {
            Action::Deliver(_) | Action::Fire(..) | Action::Ask(_) if !is_scripted => false,
            Action::Roll | Action::Baseline => false,
            Action::Start(node) if !is_scripted && node.is_client() => false,
            Action::Call(_, Command::FenceBroker(node) | Command::ExpireSession(node)) => self.has_node(node),
            _ if self.concerns_reader(action) => true,
            Action::Call(node, command) => is_scripted && self.has_node(node) && self.has_command(&command),
            Action::Ask(command) => self.has_command(&command),
            _ => action.nodes().into_iter().all(|node| self.has_node(node)),
        }
    }

    /// Whether an action disturbs or repairs a reader, or its link to a node of the subject.
    fn concerns_reader(&self, action: &Action) -> bool {
        let nodes = action.nodes();
        (action.is_fault() || is_repair(*action))
            && nodes.iter().any(|node| self.is_reader(*node))
            && nodes.iter().all(|node| self.is_reader(*node) || self.has_node(*node))
    }

    fn has_command(&self, command: &Command) -> bool {
        match *command {
            Command::ElectLeader { partition, .. }
            | Command::Reassign { partition, .. }
            | Command::DeleteRecords { partition, .. }
            | Command::FailAppend(partition) => self.partition == Some(partition),
            Command::ConfigureTopic { topic, .. } | Command::DeleteTopic(topic) => {
                self.partition.is_some_and(|own| own.topic == topic)
            }
            Command::AddPartitions { .. } => matches!(self.subject, Subject::Group(_)),
            Command::DeleteGroup(group) | Command::ResetOffsets { group, .. } => {
                self.subject == Subject::Group(group)
            }
            Command::Send { .. }
            | Command::SendValue { .. }
            | Command::SendWith { .. }
            | Command::SendTombstone { .. }
            | Command::CreateTopic { .. }
            | Command::CreateTopicOn { .. }
            | Command::ListOffsets { .. } => false,
            _ => !command.is_external(),
        }
    }

    /// Whether an action gives a producer records that may go to the subject.
    pub(super) fn is_send(&self, action: &Action) -> bool {
        let (Action::Call(_, command), Subject::Partition(own)) = (action, self.subject) else {
            return false;
        };
        match *command {
            Command::Send { topic, partition, .. }
            | Command::SendValue { topic, partition, .. }
            | Command::SendWith { topic, partition, .. }
            | Command::SendTombstone { topic, partition, .. } => {
                topic == own.topic && partition.is_none_or(|number| number == own.partition)
            }
            _ => false,
        }
    }

    /// `None` if a note of this node does not concern the subject.
    pub(super) fn weigh(&self, node: Option<NodeId>, note: &Note) -> Option<Weight> {
        let own = match self.subject {
            Subject::Quorum => in_quorum(node, note),
            Subject::Group(own) => in_group(note).filter(|(group, _)| *group == own).map(|found| found.1),
            _ => in_log(note).filter(|(id, _)| self.is(*id)).map(|found| found.1),
        };
        own.or_else(|| self.in_leadership(note)).or_else(|| self.in_lifecycle(node?, note))
    }

    fn in_leadership(&self, note: &Note) -> Option<Weight> {
        let (partition, weight) = match *note {
            Note::LeaderElected { partition, .. } | Note::PartitionLeaderless { partition, .. }
                if self.is_controlled() =>
            {
                (partition, Weight::Change)
            }
            Note::IsrChanged { partition, .. } if self.is_controlled() && self.is(partition) => {
                (partition, Weight::Change)
            }
            Note::BecameLeader { partition, .. }
            | Note::CoordinatorLoaded { partition, .. }
            | Note::CoordinatorUnloaded { partition, .. } => (partition, Weight::Progress),
            _ => return None,
        };
        (self.partition == Some(partition)).then_some(weight)
    }

    fn in_lifecycle(&self, node: NodeId, note: &Note) -> Option<Weight> {
        let is_relevant = match *note {
            // A Raft group has no ISR, so nothing else marks the return of a replica.
            Note::BrokerRegistered { broker, .. } if !self.is_controlled() && self.is_replica(broker) => {
                return Some(Weight::Change);
            }
            Note::BrokerFenced { broker, .. }
            | Note::BrokerUnfenced { broker }
            | Note::BrokerRegistered { broker, .. }
            | Note::RegistrationRefused { broker, .. } => self.is_controlled() && self.is_replica(broker),
            Note::ControllerActivated { .. } => self.is_controlled(),
            Note::TopicCreated { topic, .. } | Note::TopicDeleted { topic, .. } => {
                self.subject.partition().is_some_and(|own| own.topic == topic)
            }
            Note::CommandRefused { .. } | Note::ConsumerFailed { .. } | Note::ProducerFenced { .. } => {
                return self.has_node(node).then_some(Weight::Change);
            }
            Note::ClientDeclined { behind: true, .. } => return Some(Weight::Detail),
            Note::BrokerStopped | Note::QuorumHalted { .. } => {
                return self.has_node(node).then_some(Weight::Change);
            }
            Note::SessionExpired { .. }
            | Note::SessionClosed { .. }
            | Note::SessionExpiryLearned { .. }
            | Note::ControllerElected { .. }
            | Note::ControllerResigned { .. }
            | Note::EnsembleLeaderElected { .. }
            | Note::EnsembleMajorityLost { .. }
            | Note::BrokerNodeCreated { .. }
            | Note::BrokerNodeExists { .. }
            | Note::StartupFailed { .. }
            | Note::Stopped
            | Note::LogDirFailed
            | Note::LogDirOffline { .. } => self.has_node(node),
            _ => false,
        };
        is_relevant.then_some(Weight::Progress)
    }
}

fn offsets_partition(world: &World, group: Text) -> Option<TopicPartition> {
    let image = world.truth()?;
    let (&topic, _) = image.topics.iter().find(|(_, topic)| topic.name.as_str() == OFFSETS_TOPIC)?;
    let count = image.partitions.keys().filter(|id| id.topic == topic).count();
    (count > 0).then(|| TopicPartition { topic, partition: partition_for(group, count as u16) })
}

fn in_quorum(node: Option<NodeId>, note: &Note) -> Option<Weight> {
    Some(match note {
        Note::ControllerElected { .. } | Note::ControllerResigned { .. } => Weight::Change,
        Note::ControllerElectionLost { .. }
        | Note::ControllerContextLoaded { .. }
        | Note::ControllerMoved { .. }
        | Note::ControllerRefused { .. } => Weight::Progress,
        _ if node?.kind() != NodeKind::Controller => return None,
        Note::FetchTimedOut { .. }
        | Note::ElectionTimedOut { .. }
        | Note::BecameCandidate { .. }
        | Note::BecameQuorumLeader { .. }
        | Note::BecameQuorumFollower { .. }
        | Note::BecameResigned { .. }
        | Note::ControllerActivated { .. }
        | Note::QuorumHalted { .. }
        | Note::VotersCommitted { .. } => Weight::Change,
        Note::VoteGranted { .. }
        | Note::VoteRefused { .. }
        | Note::BecameProspective { .. }
        | Note::BecameUnattached { .. }
        | Note::MetadataLogTruncated { .. }
        | Note::SnapshotDownloaded { .. }
        | Note::VoterChangeRefused { .. }
        | Note::InvariantBroken { partition: None, .. } => Weight::Progress,
        _ => return None,
    })
}

fn in_group(note: &Note) -> Option<(Text, Weight)> {
    Some(match *note {
        Note::GroupMemberJoined { group, .. }
        | Note::GroupMemberLeft { group, .. }
        | Note::GroupMemberExpired { group, .. }
        | Note::PollTimedOut { group, .. }
        | Note::StaticPollTimedOut { group, .. }
        | Note::StaticMemberReplaced { group, .. }
        | Note::RebalanceBegan { group, .. }
        | Note::GenerationBegan { group, .. }
        | Note::RebalanceCompleted { group, .. }
        | Note::GroupDeleted { group, .. } => (group, Weight::Change),
        Note::TargetAssigned { group, .. }
        | Note::PartitionAssigned { group, .. }
        | Note::PartitionRevoked { group, .. }
        | Note::MemberFenced { group, .. }
        | Note::ConsumerFailed { group, .. }
        | Note::CoordinatorFound { group, .. } => (group, Weight::Progress),
        _ => return None,
    })
}

fn in_log(note: &Note) -> Option<(TopicPartition, Weight)> {
    Some(match *note {
        Note::BatchSent { partition, .. } => (partition, Weight::Write),
        Note::ProduceAcknowledged { partition, .. }
        | Note::ProduceFailed { partition, .. }
        | Note::DeliveryTimedOut { partition, .. } => (partition, Weight::WriteEnd),
        Note::IsrShrinkProposed { partition, .. }
        | Note::IsrExpandProposed { partition, .. }
        | Note::RaftElectionStarted { partition, .. }
        | Note::RaftLeaderElected { partition, .. }
        | Note::RaftLeaderResigned { partition, .. }
        | Note::ReassignmentCompleted { partition, .. }
        | Note::ReplicaHalted { partition, .. }
        | Note::LogTruncated { partition, .. } => (partition, Weight::Change),
        Note::BecameFollower { partition, .. }
        | Note::MetadataUpdated { partition, .. }
        | Note::ProduceRetried { partition, .. }
        | Note::ProduceRefused { partition, .. }
        | Note::ProduceTimedOut { partition, .. }
        | Note::DuplicateBatch { partition, .. }
        | Note::IsrChangeAccepted { partition, .. }
        | Note::IsrChangeRejected { partition, .. }
        | Note::ElectionRefused { partition, .. }
        | Note::ReassignmentRefused { partition, .. }
        | Note::AppendFailed { partition, .. }
        | Note::HighWatermarkAdvanced { partition, .. }
        | Note::HighWatermarkFrozen { partition, .. }
        | Note::RaftCommitted { partition, .. }
        | Note::RecordsReplicated { partition, .. }
        | Note::RecordsAppended { partition, .. }
        | Note::InvariantBroken { partition: Some(partition), .. } => (partition, Weight::Progress),
        Note::RecordsConsumed { partition, .. }
        | Note::ElrChanged { partition, .. }
        | Note::TransactionMarkerWritten { partition, .. }
        | Note::RaftVoteGranted { partition, .. }
        | Note::RaftVoteRefused { partition, .. } => (partition, Weight::Detail),
        _ => return None,
    })
}
