//! The committed state of the ZooKeeper ensemble. This is the authoritative state in ZooKeeper mode, even if no single
//! process knows it.
//!
//! Invariant: every transaction that any server knows to be committed is applied here once, in log order, so the image
//! reflects the latest. Its changes are reported for the step in which the commit became known.
//!
//! Replacing disks can erase committed transactions. The state is then rebuilt from what the servers still have.
//!
//! This is not a process. Only conditions, checks and views read it.

use super::words::Names;
use alloc::vec::Vec;
use kraftscope_protocol::id::{
    BrokerEpoch, Incarnation, LeaderEpoch, NodeId, Offset, PartitionEpoch, Text, TopicId, TopicPartition,
};
use kraftscope_protocol::log::Log;
use kraftscope_protocol::metadata::image::{BrokerRegistration, Image, TopicImage};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::{Entry, MetadataRecord, PartitionRegistration};
use kraftscope_protocol::wire::{PartitionInfo, Proposal, Txn};
use kraftscope_protocol::znode::{Data, EventType, Op, PartitionState, Path, ReplicaAssignment, Stat, Zxid};
use kraftscope_protocol::zookeeper::tree::Change;
use kraftscope_protocol::zookeeper::{Database, Tree, ZooKeeperServer};

/// The effect of a committed write.
#[allow(clippy::large_enum_variant, reason = "few exist at a time, and it stays `Copy`")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// A partition's state or replicas changed.
    Partition {
        /// The partition that changed.
        partition: TopicPartition,
        /// The previous registration, or `None` for a new partition.
        before: Option<PartitionRegistration>,
        /// The new registration.
        after: PartitionRegistration,
        /// The write to its state znode, or `None` if only the replicas changed.
        write: Option<StateWrite>,
    },
    /// A partition was deleted.
    PartitionGone(TopicPartition),
    /// A topic was created or configured.
    Topic(TopicId),
    /// A broker's znode was created.
    Registered(NodeId, BrokerEpoch),
    /// A broker's znode was deleted.
    Unregistered(NodeId),
    /// The controller epoch was written. Includes the controller at that time, if any.
    Controller(u32, Option<NodeId>),
    /// A topic was marked for deletion.
    Deleting(TopicId),
}

/// A write to a partition's state znode.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct StateWrite {
    /// The state written.
    pub state: PartitionState,
    /// The version that the writer expected.
    pub version: Option<u32>,
    /// The controller epoch at the time of the write.
    pub controller_epoch: u32,
}

/// The committed state of the ZooKeeper ensemble.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ensemble {
    database: Database,
    next: Offset,
    image: Image,
    events: Vec<Event>,
    /// The transaction before `next`.
    last: Option<Entry<Txn>>,
    /// Whether a server's disk has been replaced, after which the servers may disagree about what is committed.
    pub(super) has_lost_disk: bool,
    /// The topics' names when committed transactions were last erased, if ever. Brokers and clients still use them.
    pub(super) erased_names: Option<Vec<Text>>,
    /// Whether the image has the topics of an erased tree.
    has_erased_topics: bool,
}

impl Ensemble {
    /// The metadata stored in the znode tree. If the whole tree is erased, its topics remain here until a controller is
    /// elected, because the brokers continue to serve them.
    pub const fn image(&self) -> &Image {
        &self.image
    }

    /// The tree and the sessions.
    pub const fn database(&self) -> &Database {
        &self.database
    }

    /// The changes that became known as committed in this step.
    pub(crate) fn events(&self) -> &[Event] {
        &self.events
    }

    /// The controller according to `/controller`.
    pub fn controller(&self) -> Option<NodeId> {
        node_of(self.database.tree(), Path::Controller)
    }

    /// The epoch in `/controller_epoch`, or 0 before the first controller.
    pub(crate) fn controller_epoch(&self) -> u32 {
        controller_epoch(self.database.tree())
    }

    /// Whether the topic is marked for deletion. Its znodes remain until every replica has deleted its log.
    pub fn is_deleting(&self, topic: TopicId) -> bool {
        self.database.tree().get(Path::DeleteTopic(topic)).is_some()
    }

    /// Whether committed transactions have been erased.
    pub const fn has_lost_writes(&self) -> bool {
        self.erased_names.is_some()
    }

    /// The log that takes the place of the committed one, and the end of its committed part: if no disk has the last
    /// transaction, or a majority without it follows this server.
    pub(super) fn replacement<'a>(
        &self,
        logs: &[&'a Log<Txn>],
        server: Option<&'a ZooKeeperServer>,
    ) -> Option<(&'a Log<Txn>, Offset)> {
        let others = logs.iter().copied().filter(|log| !self.is_in(log));
        if others.clone().count() == logs.len() {
            return others
                .max_by_key(|log| (log.last_epoch(), log.end()))
                .map(|log| (log, log.end().min(self.next)));
        }
        let leader = server.filter(|server| server.raft().is_leader() && !self.is_in(&server.disk.log))?;
        let committed = leader.raft().high_watermark();
        let last = Offset(committed.0.checked_sub(1)?);
        let copies = others.filter(|log| log.get(last) == leader.disk.log.get(last)).count();
        (copies > logs.len() / 2).then_some((&leader.disk.log, committed))
    }

    fn is_in(&self, log: &Log<Txn>) -> bool {
        self.next.0.checked_sub(1).is_none_or(|last| log.get(Offset(last)) == self.last.as_ref())
    }

    /// The state that remains when only this log's transactions before `end` survive.
    pub(super) fn rebuilt(&self, log: &Log<Txn>, end: Offset, names: Names) -> Ensemble {
        let mut rest = Ensemble { has_lost_disk: true, erased_names: Some(names.0), ..Ensemble::default() };
        rest.apply(log, end, LeaderEpoch(0), &mut Vec::new());
        rest.events.clear();
        if rest.controller_epoch() == 0 {
            let brokers = core::mem::take(&mut rest.image.brokers);
            rest.image.clone_from(&self.image);
            rest.image.brokers = brokers;
            rest.has_erased_topics = true;
        }
        rest
    }

    /// Clears the events at the start of a step.
    pub(crate) fn begin(&mut self) {
        self.events.clear();
    }

    /// Applies any new transactions that this server knows to be committed. A leader reports only the transactions of its
    /// own epoch, so the notes for those that it has inherited and committed are added here.
    pub(crate) fn follow(&mut self, server: &ZooKeeperServer, notes: &mut Vec<Note>) {
        let committed = server.raft().high_watermark();
        let is_trusted = !self.has_lost_disk || (server.raft().is_leader() && self.is_in(&server.disk.log));
        if committed > self.next && is_trusted {
            self.apply(&server.disk.log, committed, server.disk.epoch, notes);
        }
    }

    /// Applies the transactions before `committed`, and adds the notes for those from before `epoch`.
    fn apply(&mut self, log: &Log<Txn>, committed: Offset, epoch: LeaderEpoch, notes: &mut Vec<Note>) {
        let mut changes = Vec::new();
        for (offset, entry) in log.iter(self.next, committed) {
            changes.clear();
            let proposal = entry.body.proposal.as_ref();
            let outcome = self.database.apply(Zxid(offset.0 + 1), proposal, &mut changes);
            if entry.epoch < epoch {
                self.database.describe(&entry.body, &outcome, &changes, &mut |note| notes.push(note));
            }
            for change in &changes {
                self.on_change(change, proposal);
            }
        }
        self.last = committed.0.checked_sub(1).and_then(|last| log.get(Offset(last))).cloned();
        self.next = committed;
    }

    fn on_change(&mut self, change: &Change, proposal: Option<&Proposal>) {
        match change.path {
            Path::PartitionState(partition) => self.on_state(partition, proposal),
            Path::Topic(topic) if change.event != EventType::NodeChildrenChanged => self.on_topic(topic),
            Path::DeleteTopic(topic) if change.event == EventType::NodeCreated => {
                self.events.push(Event::Deleting(topic));
            }
            Path::TopicConfig(topic) => self.on_config(topic),
            Path::Broker(broker) => self.on_broker(broker, change.event),
            Path::ControllerEpoch => {
                if core::mem::take(&mut self.has_erased_topics) {
                    self.image.brokers = core::mem::take(&mut self.image).brokers;
                }
                let controller = node_of(self.database.tree(), Path::Controller);
                let epoch = self.controller_epoch();
                self.events.push(Event::Controller(epoch, controller));
            }
            _ => {}
        }
    }

    fn on_state(&mut self, partition: TopicPartition, proposal: Option<&Proposal>) {
        let tree = self.database.tree();
        let before = self.image.partitions.get(&partition).copied();
        let Some((state, version)) = tree.partition_state(partition) else {
            self.image.partitions.remove(&partition);
            return self.events.push(Event::PartitionGone(partition));
        };
        let after = registration(partition, state, version, assignment(tree, partition));
        let write = StateWrite {
            state,
            version: named_version(partition, proposal),
            controller_epoch: controller_epoch(tree),
        };
        self.image.partitions.insert(partition, after);
        self.events.push(Event::Partition { partition, before, after, write: Some(write) });
    }

    /// Handles a topic that was created, deleted or given different replicas.
    fn on_topic(&mut self, topic: TopicId) {
        let tree = self.database.tree();
        let Some(Data::Topic(assigned)) = tree.get(Path::Topic(topic)).map(|node| &node.data) else {
            self.image.apply(&MetadataRecord::RemoveTopic { topic });
            return self.events.push(Event::Topic(topic));
        };
        topic_of(&mut self.image, topic).name = assigned.name;
        self.events.push(Event::Topic(topic));
        for (number, assignment) in assigned.partitions.iter().enumerate() {
            let partition = TopicPartition { topic, partition: number as u16 };
            let Some((state, version)) = tree.partition_state(partition) else { continue };
            let after = registration(partition, state, version, *assignment);
            let before = self.image.partitions.insert(partition, after);
            if before != Some(after) {
                self.events.push(Event::Partition { partition, before, after, write: None });
            }
        }
    }

    fn on_config(&mut self, topic: TopicId) {
        let config = self.database.tree().get(Path::TopicConfig(topic)).map(|node| &node.data);
        let known = topic_of(&mut self.image, topic);
        known.forget_configs();
        if let Some(Data::Config(settings)) = config {
            settings.iter().for_each(|&(key, value)| known.configure(key, value));
        }
        self.events.push(Event::Topic(topic));
    }

    fn on_broker(&mut self, broker: NodeId, event: EventType) {
        let stat: Option<Stat> = self.database.tree().get(Path::Broker(broker)).map(|node| node.stat);
        match stat {
            Some(stat) if event != EventType::NodeDeleted => {
                let broker_epoch = BrokerEpoch(stat.czxid.0);
                let registration = BrokerRegistration {
                    incarnation: Incarnation(0),
                    broker_epoch,
                    fenced: false,
                    in_controlled_shutdown: false,
                    ..BrokerRegistration::default()
                };
                self.image.brokers.insert(broker, registration);
                self.events.push(Event::Registered(broker, broker_epoch));
            }
            _ => {
                self.image.brokers.remove(&broker);
                self.events.push(Event::Unregistered(broker));
            }
        }
    }
}

/// A topic's settings are written first, so it has no name and is invisible to clients until it is created.
fn topic_of(image: &mut Image, topic: TopicId) -> &mut TopicImage {
    image.topics.entry(topic).or_insert(TopicImage::named(Text::EMPTY))
}

fn controller_epoch(tree: &Tree) -> u32 {
    match tree.get(Path::ControllerEpoch).map(|node| &node.data) {
        Some(Data::Epoch(epoch)) => *epoch,
        _ => 0,
    }
}

fn node_of(tree: &Tree, path: Path) -> Option<NodeId> {
    match tree.get(path).map(|node| &node.data) {
        Some(Data::Node(id)) => Some(*id),
        _ => None,
    }
}

fn assignment(tree: &Tree, partition: TopicPartition) -> ReplicaAssignment {
    match tree.get(Path::Topic(partition.topic)).map(|node| &node.data) {
        Some(Data::Topic(assigned)) => {
            assigned.partitions.get(usize::from(partition.partition)).copied().unwrap_or_default()
        }
        _ => ReplicaAssignment::default(),
    }
}

fn registration(
    partition: TopicPartition,
    state: PartitionState,
    version: u32,
    assignment: ReplicaAssignment,
) -> PartitionRegistration {
    let partition_epoch = PartitionEpoch(version);
    PartitionInfo { partition, state, partition_epoch, assignment, is_new: false }.registration()
}

fn named_version(partition: TopicPartition, proposal: Option<&Proposal>) -> Option<u32> {
    let Some(Proposal::Write { ops, .. }) = proposal else { return None };
    ops.iter().find_map(|op| match op {
        Op::SetData(path, _, version) if *path == Path::PartitionState(partition) => *version,
        _ => None,
    })
}
