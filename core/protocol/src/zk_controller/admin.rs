//! Admin operations that any broker can write directly to ZooKeeper: creating a topic, adding partitions, deleting a
//! topic, changing a topic config, and deposing the controller.
//!
//! The controller learns of these writes through its watches, like any other client. Topic paths contain a number here,
//! where Kafka uses the name; if two administrators pick the same number at once, the loser reads again.
//! Source: `AdminZkClient.createTopicWithAssignment`, `changeTopicConfig`, `validateTopicCreate`; `zookeeper-shell` for
//! deleting `/controller`.
//!
//! Left out: policies, quotas.

pub use super::placement::assign_replicas;
pub(crate) use super::placement::assign_replicas_by_rack;

use super::KafkaController;
use super::placement::spread;
use super::thread::{Answers, Io};
use crate::config::{Racks, Settings};
use crate::id::{CallId, NODE_LIST_CAPACITY, NodeId, NodeList, Text, TopicId};
use crate::log_config::LogOverrides;
use crate::metadata::topic_name;
use crate::node::{Command, CommandResult, Out};
use crate::note::Note;
use crate::record::TopicConfig;
use crate::sort::Order;
use crate::wire::{ErrorCode, ZkReply, ZkRequest};
use crate::znode::{CreateMode, Data, Op, Path, ReplicaAssignment, TopicAssignment, ZooKeeperError};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// A topic to create.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
struct NewTopic {
    name: Text,
    partitions: u16,
    replication_factor: u16,
    first_broker: Option<NodeId>,
    /// The replicas of its only partition, if the administrator assigned them manually.
    replicas: Option<NodeList>,
    /// The topic id, if it is not simply the next one after the existing topics.
    id: u16,
}

/// The current stage of a task.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
enum Stage {
    /// Listing brokers and topics.
    List(NewTopic),
    /// Reading the topic names.
    ReadNames(NewTopic, Vec<NodeId>, Vec<TopicId>),
    /// Writing the topic.
    Create(NewTopic),
    /// Reading a topic's config.
    ReadConfig(TopicId, TopicConfig, u64),
    /// Writing a topic's config.
    WriteConfig(TopicId, TopicConfig, u64),
    /// Deleting `/controller`.
    DeleteController,
    /// Checking that the topic to delete exists.
    ReadDeleted(TopicId),
    /// Marking the topic for deletion.
    MarkDeleted,
    /// Listing brokers and reading the topic that gets more partitions.
    ReadGrowing(TopicId, u16, Option<NodeList>),
    /// Writing the new partitions.
    Grow,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct Task {
    tag: u32,
    call: CallId,
    stage: Stage,
}

/// The admin operations in progress.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct Administrator {
    tasks: Vec<Task>,
}

impl KafkaController {
    /// Starts an admin operation.
    pub(super) fn run_admin_command(&mut self, call: CallId, command: Command, io: &mut Io<'_>) {
        match command {
            Command::CreateTopic { name, partitions, replication_factor, first_broker } => {
                let new =
                    NewTopic { name, partitions, replication_factor, first_broker, replicas: None, id: 0 };
                self.create_topic(call, new, io);
            }
            Command::CreateTopicOn { name, replicas } => {
                let replication_factor = replicas.len() as u16;
                let replicas = Some(replicas);
                let new =
                    NewTopic { name, partitions: 1, replication_factor, first_broker: None, replicas, id: 0 };
                self.create_topic(call, new, io);
            }
            Command::ConfigureTopic { topic, key, value } => {
                if !key.allows(value) && !key.is_unset(value) {
                    return io.out.reply(call, CommandResult::Refused(ErrorCode::InvalidConfig));
                }
                let requests = [
                    ZkRequest::GetData(Path::Topic(topic), false),
                    ZkRequest::GetData(Path::TopicConfig(topic), false),
                ];
                self.enter_stage(call, Stage::ReadConfig(topic, key, value), requests.into(), io);
            }
            Command::DeleteTopic(topic) => {
                let read = ZkRequest::GetData(Path::Topic(topic), false);
                self.enter_stage(call, Stage::ReadDeleted(topic), [read].into(), io);
            }
            Command::AddPartitions { topic, count, replicas } => {
                let requests = [
                    ZkRequest::GetChildren(Path::BrokerIds, false),
                    ZkRequest::GetData(Path::Topic(topic), false),
                ];
                self.enter_stage(call, Stage::ReadGrowing(topic, count, replicas), requests.into(), io);
            }
            _ => {
                let delete = Op::Delete(Path::Controller, None);
                self.enter_stage(call, Stage::DeleteController, [ZkRequest::Write(delete)].into(), io);
            }
        }
    }

    fn create_topic(&mut self, call: CallId, new: NewTopic, io: &mut Io<'_>) {
        match new.is_valid() {
            Ok(()) => self.list(call, new, io),
            Err(error) => io.out.reply(call, CommandResult::Refused(error)),
        }
    }

    fn list(&mut self, call: CallId, new: NewTopic, io: &mut Io<'_>) {
        let requests =
            [ZkRequest::GetChildren(Path::BrokerIds, false), ZkRequest::GetChildren(Path::Topics, false)];
        self.enter_stage(call, Stage::List(new), requests.into(), io);
    }

    fn enter_stage(&mut self, call: CallId, stage: Stage, requests: Vec<ZkRequest>, io: &mut Io<'_>) {
        if requests.is_empty() {
            self.on_stage(call, stage, &Vec::new(), io);
            return;
        }
        let tag = self.thread.next_tag();
        self.admin.tasks.push(Task { tag, call, stage });
        io.zk.ask(io.now, tag, requests, io.out);
    }

    /// Handles ZooKeeper's responses for an admin operation.
    pub(super) fn on_admin_answers(&mut self, tag: u32, answers: &Answers, io: &mut Io<'_>) {
        let Some(at) = self.admin.tasks.iter().position(|task| task.tag == tag) else { return };
        let Task { call, stage, .. } = self.admin.tasks.remove(at);
        self.on_stage(call, stage, answers, io);
    }

    fn on_stage(&mut self, call: CallId, stage: Stage, answers: &Answers, io: &mut Io<'_>) {
        match stage {
            Stage::List(new) => {
                let (Some(brokers), Some(topics)) = (children(answers, 0), children(answers, 1)) else {
                    return io.out.reply(call, CommandResult::Refused(ErrorCode::UnknownServerError));
                };
                let brokers = brokers.iter().filter_map(|&path| broker_of(path)).collect();
                let next = next_topic(topics, answers);
                let topics: Vec<TopicId> = topics.iter().filter_map(|&path| topic_of(path)).collect();
                let requests = topics.iter().map(|&id| ZkRequest::GetData(Path::Topic(id), false)).collect();
                let new = NewTopic { id: next, ..new };
                self.enter_stage(call, Stage::ReadNames(new, brokers, topics), requests, io);
            }
            Stage::ReadNames(new, brokers, topics) => {
                match new.place(&self.settings, &brokers, &topics, answers, io.out) {
                    Ok(placed) => self.enter_stage(call, Stage::Create(new), topic_writes(placed), io),
                    Err(error) => io.out.reply(call, CommandResult::Refused(error)),
                }
            }
            Stage::Create(new) => match answers.last() {
                Some(Ok(_)) => io.out.reply(call, CommandResult::Done),
                Some(Err(ZooKeeperError::NodeExists)) => self.list(call, new, io),
                _ => io.out.reply(call, CommandResult::Refused(ErrorCode::UnknownServerError)),
            },
            Stage::ReadConfig(topic, key, value) => {
                self.configure(call, (topic, key, value), answers, io);
            }
            Stage::WriteConfig(topic, key, value) => {
                let done = answers.iter().all(Result::is_ok);
                if done {
                    io.out.note(Note::TopicConfigured { topic, key, value });
                }
                io.out.reply(call, done_or(done, ErrorCode::UnknownServerError));
            }
            Stage::ReadDeleted(topic) => match answers.first() {
                Some(Ok(_)) => {
                    let mark = create(Path::DeleteTopic(topic), Data::Empty);
                    self.enter_stage(call, Stage::MarkDeleted, [mark].into(), io);
                }
                _ => io.out.reply(call, CommandResult::Refused(ErrorCode::UnknownTopicOrPartition)),
            },
            Stage::MarkDeleted => {
                // A topic that is already marked will be deleted, so clients do not get an error.
                let marked = matches!(answers.first(), Some(Ok(_) | Err(ZooKeeperError::NodeExists)));
                io.out.reply(call, done_or(marked, ErrorCode::UnknownServerError));
            }
            Stage::ReadGrowing(topic, count, replicas) => {
                match grown(answers, self.settings.placement_racks(), count, replicas) {
                    Ok(assignment) => {
                        let data = Data::Topic(Arc::new(assignment));
                        let write = ZkRequest::Write(Op::SetData(Path::Topic(topic), data, None));
                        self.enter_stage(call, Stage::Grow, [write].into(), io);
                    }
                    Err(error) => io.out.reply(call, CommandResult::Refused(error)),
                }
            }
            Stage::Grow => {
                let done = answers.iter().all(Result::is_ok);
                io.out.reply(call, done_or(done, ErrorCode::UnknownTopicOrPartition));
            }
            Stage::DeleteController => {
                let done = answers.iter().all(Result::is_ok);
                io.out.reply(call, done_or(done, ErrorCode::InvalidRequest));
            }
        }
    }

    /// `changeTopicConfig`: writes the config, then a change notification for the brokers.
    fn configure(
        &mut self,
        call: CallId,
        (topic, key, value): (TopicId, TopicConfig, u64),
        answers: &Answers,
        io: &mut Io<'_>,
    ) {
        if !matches!(answers.first(), Some(Ok(_))) {
            return io.out.reply(call, CommandResult::Refused(ErrorCode::UnknownTopicOrPartition));
        }
        let path = Path::TopicConfig(topic);
        let before = match answers.get(1) {
            Some(Ok(ZkReply::Data(Data::Config(config), _))) => Some(config.as_ref().clone()),
            Some(Ok(_)) => Some(Vec::new()),
            _ => None,
        };
        let exists = before.is_some();
        let mut config = before.unwrap_or_default();
        // Kafka changes several configs in one write. Here each has its own, and this read missed those in flight.
        for task in &self.admin.tasks {
            if let Stage::WriteConfig(of, other, value) = task.stage
                && of == topic
            {
                config.retain(|&(known, _)| known != other);
                if !other.is_unset(value) {
                    config.push((other, value));
                }
            }
        }
        let mut logs = LogOverrides::default();
        config.iter().for_each(|&(known, value)| logs.set(known, Some(value)));
        if !logs.accepts(&self.settings, key, value) {
            return io.out.reply(call, CommandResult::Refused(ErrorCode::InvalidConfig));
        }
        config.retain(|&(other, _)| other != key);
        if !key.is_unset(value) {
            config.push((key, value));
        }
        config.order();
        let data = Data::Config(Arc::new(config));
        let write = match exists {
            true => ZkRequest::Write(Op::SetData(path, data, None)),
            false => create(path, data),
        };
        let notify =
            Op::Create(Path::ConfigChange(0), Data::ChangedTopic(topic), CreateMode::PersistentSequential);
        let stage = Stage::WriteConfig(topic, key, value);
        self.enter_stage(call, stage, [write, ZkRequest::Write(notify)].into(), io);
    }
}

impl NewTopic {
    fn is_valid(&self) -> Result<(), ErrorCode> {
        topic_name::validate(self.name.as_str()).map_err(|_| ErrorCode::InvalidTopicException)?;
        if self.partitions == 0 {
            return Err(ErrorCode::InvalidPartitions);
        }
        if self.replication_factor == 0 {
            return Err(ErrorCode::InvalidReplicationFactor);
        }
        Ok(())
    }

    /// Chooses the next topic id and the replica assignment.
    fn place(
        &self,
        settings: &Settings,
        brokers: &[NodeId],
        topics: &[TopicId],
        answers: &Answers,
        out: &mut Out,
    ) -> Result<(TopicId, TopicAssignment), ErrorCode> {
        // A topic that could not be read may have this name.
        if !answers.iter().all(|answer| matches!(answer, Ok(_) | Err(ZooKeeperError::NoNode))) {
            return Err(ErrorCode::UnknownServerError);
        }
        let names = answers.iter().filter_map(|answer| match answer {
            Ok(ZkReply::Data(Data::Topic(topic), _)) => Some(topic.name.as_str()),
            _ => None,
        });
        if names.clone().any(|name| name == self.name.as_str()) {
            return Err(ErrorCode::TopicAlreadyExists);
        }
        if settings.features.colliding_topics_refused
            && topic_name::collision(self.name.as_str(), names).is_some()
        {
            return Err(ErrorCode::InvalidTopicException);
        }
        let factor = usize::from(self.replication_factor);
        if factor > brokers.len().min(NODE_LIST_CAPACITY as usize) {
            return Err(ErrorCode::InvalidReplicationFactor);
        }
        let next = topics.iter().max().map_or(Some(0), |last| last.0.checked_add(1));
        let topic = TopicId(next.ok_or(ErrorCode::InvalidRequest)?.max(self.id));
        let replicas = match (self.replicas, self.first_broker) {
            (Some(replicas), _) => {
                if brokers.iter().filter(|&&id| replicas.contains(id)).count() != factor {
                    return Err(ErrorCode::InvalidReplicaAssignment);
                }
                Vec::from([replicas])
            }
            // `AdminOperationException` has no error code of its own.
            (None, None) if settings.placement_racks().is_partial(brokers.iter().copied()) => {
                return Err(ErrorCode::UnknownServerError);
            }
            (None, None) => assign_replicas_by_rack(
                brokers,
                settings.placement_racks(),
                self.partitions,
                self.replication_factor,
                out,
            ),
            (None, Some(first)) => {
                let start = brokers.iter().position(|&id| id == first);
                let start = start.ok_or(ErrorCode::InvalidReplicaAssignment)?;
                let from = |at: usize| {
                    brokers.iter().cycle().skip((start + at) % brokers.len()).take(factor).copied().collect()
                };
                (0..usize::from(self.partitions)).map(from).collect()
            }
        };
        let partitions = replicas.into_iter().map(ReplicaAssignment::of).collect();
        Ok((topic, TopicAssignment { name: self.name, partitions }))
    }
}

/// Returns the topic with `count` partitions. New partitions are placed on the given brokers, if any, or spread
/// starting from the broker of the topic's first replica (`AdminZkClient.addPartitions`).
fn grown(
    answers: &Answers,
    racks: &Racks,
    count: u16,
    on: Option<NodeList>,
) -> Result<TopicAssignment, ErrorCode> {
    let Some(Ok(ZkReply::Data(Data::Topic(read), _))) = answers.get(1) else {
        return Err(ErrorCode::UnknownTopicOrPartition);
    };
    let brokers: Vec<NodeId> =
        children(answers, 0).into_iter().flatten().filter_map(|&path| broker_of(path)).collect();
    if racks.is_partial(brokers.iter().copied()) {
        return Err(ErrorCode::UnknownServerError);
    }
    let old = read.partitions.len() as u16;
    let first = read.partitions.first();
    let first = first.ok_or(ErrorCode::InvalidPartitions)?.replicas;
    if count <= old {
        return Err(ErrorCode::InvalidPartitions);
    }
    let new = match on {
        Some(on) if on.len() != first.len() || on.iter().any(|id| !brokers.contains(&id)) => {
            return Err(ErrorCode::InvalidReplicaAssignment);
        }
        Some(on) => (old..count).map(|_| on).collect(),
        None if first.len() > brokers.len() as u32 => return Err(ErrorCode::InvalidReplicationFactor),
        None => {
            let at = brokers.iter().position(|&id| Some(id) >= first.first()).unwrap_or(0) as u32;
            spread(&brokers, racks, old..count, first.len() as u16, (at, at))
        }
    };
    let mut topic = TopicAssignment::clone(read);
    topic.partitions.extend(new.into_iter().map(ReplicaAssignment::of));
    Ok(topic)
}

/// The next topic id if topics have been deleted, otherwise 0. Ids are never reused, so an old log cannot be mistaken
/// for the log of a new topic. Each deleted topic is missing from the list and has changed the children of
/// `/brokers/topics` four times: the topic and its deletion marker were each created and deleted.
fn next_topic(children: &[Path], answers: &Answers) -> u16 {
    let Some(Ok(ZkReply::Children(_, stat))) = answers.get(1) else { return 0 };
    let topics = children.iter().filter(|path| matches!(path, Path::Topic(_))).count() as u32;
    let marks = children.len() as u32 - topics;
    let deleted = stat.cversion.saturating_sub(topics + marks) / 4;
    if deleted == 0 { 0 } else { (topics + deleted) as u16 }
}

/// The writes that create a topic: its empty config, then its assignment.
fn topic_writes((topic, assignment): (TopicId, TopicAssignment)) -> Vec<ZkRequest> {
    Vec::from([
        create(Path::TopicConfig(topic), Data::Config(Arc::new(Vec::new()))),
        create(Path::Topic(topic), Data::Topic(Arc::new(assignment))),
    ])
}

const fn done_or(done: bool, error: ErrorCode) -> CommandResult {
    if done { CommandResult::Done } else { CommandResult::Refused(error) }
}

const fn create(path: Path, data: Data) -> ZkRequest {
    ZkRequest::Write(Op::Create(path, data, CreateMode::Persistent))
}

fn children(answers: &Answers, at: usize) -> Option<&Vec<Path>> {
    match answers.get(at) {
        Some(Ok(ZkReply::Children(paths, _))) => Some(paths),
        _ => None,
    }
}

const fn broker_of(path: Path) -> Option<NodeId> {
    if let Path::Broker(id) = path { Some(id) } else { None }
}

const fn topic_of(path: Path) -> Option<TopicId> {
    if let Path::Topic(id) = path { Some(id) } else { None }
}
