//! What the scene shows of a group, gathered from its coordinator and its consumers.

use crate::parts::canvas::Scene;
use crate::parts::clients;
use crate::state::{network, partitions};
use kraftscope_core::client::membership::Phase;
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::group::partition_for;
use kraftscope_core::id::{NodeId, Offset, Text, TopicId, TopicPartition};
use kraftscope_core::view::{
    BrokerView, ClusterView, ConsumerView, GroupMemberView, GroupView, Health, PartitionView, ProducerView,
};
use kraftscope_words::Sign;
use std::ops::Range;

const MAX_ROWS: usize = 6;
const MAX_MEMBERS: usize = 5;

pub(super) struct Group<'v> {
    pub(super) name: Text,
    /// The coordinator's state, while a running broker has it.
    pub(super) view: Option<&'v GroupView>,
    pub(super) coordinator: Option<&'v BrokerView>,
    pub(super) producer: Option<&'v ProducerView>,
    pub(super) consumers: Vec<&'v ConsumerView>,
    pub(super) rows: Vec<Row<'v>>,
}

/// A partition, and how far the group has come in it.
pub(super) struct Row<'v> {
    pub(super) view: &'v PartitionView,
    /// The consumer that believes it owns the partition.
    pub(super) owner: Option<NodeId>,
    /// The member that the coordinator has assigned it to.
    pub(super) assignee: Option<NodeId>,
    /// Whether the owner is reading it, however slowly.
    pub(super) is_read: bool,
    /// Whether the owner runs and has a network, even if it does not poll.
    pub(super) is_owner_running: bool,
    pub(super) committed: Option<Offset>,
    /// The first unread offset.
    pub(super) position: Offset,
    /// Zero in a lesson that hides the high watermark.
    pub(super) lag: u64,
    /// The unread offsets that a reset has moved the group past, or else those before its first position.
    pub(super) skipped: Range<Offset>,
}

impl<'v> Group<'v> {
    pub(super) fn of(scene: &Scene<'_, 'v>, name: Text) -> Group<'v> {
        let cluster = scene.view;
        let view = cluster.groups.iter().rfind(|group| group.group == name);
        let coordinator = view.map(|group| group.coordinator).or_else(|| offsets_leader(cluster, name));
        let consumers: Vec<_> =
            cluster.consumers.iter().filter(|consumer| consumer.group == Some(name)).collect();
        let rows =
            partitions(scene, name).into_iter().map(|row| Row::of(scene, row, view, &consumers)).collect();
        Group {
            name,
            view,
            coordinator: cluster.brokers.iter().find(|broker| Some(broker.id) == coordinator),
            producer: scene.pick(cluster.producers.iter(), |producer| producer.id, 1).pop(),
            consumers: scene.pick(consumers.into_iter(), |consumer| consumer.id, MAX_MEMBERS),
            rows,
        }
    }

    /// What the coordinator knows of a consumer.
    pub(super) fn member(&self, consumer: &ConsumerView) -> Option<&'v GroupMemberView> {
        self.view?.members.iter().rfind(|member| member.node() == Some(consumer.id))
    }

    /// Whether a consumer is a member. Members outlast their coordinator, so without one their own state counts.
    pub(super) fn contains(&self, consumer: &ConsumerView) -> bool {
        match self.view {
            Some(_) => self.member(consumer).is_some(),
            None => phase(consumer) == Some(Phase::Stable),
        }
    }

    /// Whether it has no members.
    pub(super) fn is_empty(&self) -> bool {
        self.state() == "Empty" && !self.consumers.iter().any(|consumer| self.contains(consumer))
    }

    /// Kafka's name for its state. It counts as stable only once the members have received their assignments.
    pub(super) fn state(&self) -> &'static str {
        let is_syncing = |consumer: &&ConsumerView| {
            consumer.health == Health::Up && phase(consumer) == Some(Phase::Syncing)
        };
        match self.view.map_or("Empty", |group| group.state) {
            "Stable" if self.consumers.iter().any(is_syncing) => "CompletingRebalance",
            state => state,
        }
    }
}

pub(super) fn phase(consumer: &ConsumerView) -> Option<Phase> {
    consumer.membership.as_ref().map(|membership| membership.phase)
}

/// The leader of the group's partition of the offsets topic, even if it is down.
fn offsets_leader(view: &ClusterView, name: Text) -> Option<NodeId> {
    let mut rows = view.partitions.iter().filter(|row| row.topic.as_str() == OFFSETS_TOPIC);
    let count = rows.clone().count().max(1) as u16;
    rows.find(|row| row.partition.partition == partition_for(name, count))?.leader
}

/// The partitions of the topics that the group reads, or of all topics until that is known.
fn partitions<'v>(scene: &Scene<'_, 'v>, name: Text) -> Vec<&'v PartitionView> {
    let consumers = scene.framing.consumers.iter().filter(|consumer| consumer.group == Some(name));
    let groups = scene.framing.groups.iter().filter(|group| group.group == name);
    let offsets =
        consumers.flat_map(|consumer| &consumer.positions).chain(groups.flat_map(|group| &group.offsets));
    let topics: Vec<TopicId> = offsets.map(|(partition, _)| partition.topic).collect();
    let is_read = |row: &&PartitionView| topics.is_empty() || topics.contains(&row.partition.topic);
    let mut remaining = scene.stage.subject.partitions(scene.view).filter(is_read);
    let mut rows: Vec<_> = remaining.by_ref().take(MAX_ROWS).collect();
    if let Some(named) = remaining.find(|row| scene.script.partitions.first() == Some(&row.partition)) {
        rows[MAX_ROWS - 1] = named;
    }
    rows
}

impl<'v> Row<'v> {
    fn of(
        scene: &Scene<'_, '_>,
        view: &'v PartitionView,
        group: Option<&GroupView>,
        consumers: &[&ConsumerView],
    ) -> Row<'v> {
        let partition = view.partition;
        let assignee = group
            .iter()
            .flat_map(|group| &group.members)
            .find(|member| member.assigned.contains(&partition) || member.revoking.contains(&partition))
            .and_then(GroupMemberView::node);
        // An expelled consumer can still believe that it owns what its successor reads.
        let owner = consumers
            .iter()
            .filter(|consumer| consumer.membership.as_ref().is_some_and(|own| own.owned.contains(&partition)))
            .min_by_key(|consumer| Some(consumer.id) != assignee);
        let committed = match group {
            Some(group) => offset_in(&group.offsets, partition),
            None => owner.and_then(|owner| offset_in(&owner.membership.as_ref()?.committed, partition)),
        };
        let start = view.shown().map(|copy| copy.log.start).unwrap_or_default();
        let known_position = owner.and_then(|owner| offset_in(&owner.positions, partition)).or(committed);
        let position = known_position.unwrap_or(start);
        // Without a position or a committed offset, it is still open where the group will start.
        let has_lag = scene.shows(Sign::HighWatermark) && known_position.is_some();
        let lag = partitions::high_watermark(view).0.saturating_sub(committed.unwrap_or(position).0);
        let insights = consumers.iter().map(|consumer| scene.insight(consumer.id));
        let reset_past = insights.clone().flat_map(|insight| insight.reset_past);
        let mut skipped = reset_past.chain(insights.flat_map(|insight| insight.skipped));
        Row {
            view,
            owner: owner.map(|owner| owner.id),
            assignee,
            is_read: owner.is_some_and(|owner| is_reading(scene, owner)),
            is_owner_running: owner.is_some_and(|owner| is_running(scene, owner)),
            committed,
            position,
            skipped: skipped.find(|entry| entry.0 == partition).map(|entry| entry.1).unwrap_or_default(),
            lag: if has_lag { lag } else { 0 },
        }
    }
}

fn offset_in(offsets: &[(TopicPartition, Offset)], partition: TopicPartition) -> Option<Offset> {
    offsets.iter().find(|entry| entry.0 == partition).map(|entry| entry.1)
}

fn is_reading(scene: &Scene<'_, '_>, consumer: &ConsumerView) -> bool {
    let is_blocked = consumer.busy_since.is_some() && !clients::is_processing(scene, consumer.id);
    is_running(scene, consumer) && !is_blocked
}

/// Whether a consumer runs and has a network.
pub(super) fn is_running(scene: &Scene<'_, '_>, consumer: &ConsumerView) -> bool {
    consumer.health == Health::Up && !network::is_isolated(scene.view, consumer.id)
}
