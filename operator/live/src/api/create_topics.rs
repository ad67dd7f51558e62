//! CreateTopics and automatic topic creation.
//!
//! Source: `KafkaApis.handleCreateTopicsRequest`, `ReplicationControlManager.createTopic`.

use super::admin::{
    ApiError, check_assignment, check_collision, check_name, deadline, error_fields, outcome, settings,
    tiering, topic_configs,
};
use super::configs;
use super::{Answer, Call, Caller, read, text, topics, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::create_topics_request::CreatableTopic;
use kafka_protocol::messages::create_topics_response::{CreatableTopicConfigs, CreatableTopicResult};
use kafka_protocol::messages::{CreateTopicsRequest, CreateTopicsResponse};
use kraftscope_core::config::Settings;
use kraftscope_core::id::{NodeId, NodeList, Text};
use kraftscope_core::log_config::LogOverrides;
use kraftscope_core::node::Command;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::MAX_PARTITIONS;
use std::collections::BTreeMap;
use std::time::Instant;

impl State {
    /// `default.replication.factor`.
    pub(super) fn default_replication_factor(&self) -> u32 {
        let genesis = self.history.genesis();
        genesis.settings.topic_replication_factor(genesis.broker_ids().count() as u32)
    }

    /// Checks that the cluster can create a topic with `num.partitions` partitions.
    ///
    /// # Errors
    /// Fails if `num.partitions` exceeds the simulator's limit.
    pub(crate) fn check_topic_defaults(&self) -> Result<(), String> {
        match self.history.genesis().settings.num_partitions {
            count if count > MAX_PARTITIONS => Err(format!(
                "num.partitions is {count}, but a simulated topic can have at most {MAX_PARTITIONS} partitions"
            )),
            _ => Ok(()),
        }
    }

    /// Interns a valid topic name. Unlike other names in a script, a topic may be called `-`.
    fn topic_name(&mut self, name: &str) -> Option<Text> {
        if name == "-" { Text::new(name) } else { self.name(name) }
    }

    /// Starts creating a topic that a client wants to use, if `auto.create.topics.enable` allows it. The client finds
    /// the topic on a later request.
    pub(super) fn auto_create_topic(&mut self, name: &str) {
        let genesis = self.history.genesis();
        let exists =
            self.history.sim().world().truth().is_some_and(|image| image.topic_named(name).is_some());
        if exists || !genesis.settings.auto_create_topics_enable {
            return;
        }
        let internal = genesis.transactions_topic().filter(|topic| topic.name.as_str() == name);
        let internal = internal.map(|topic| (topic.partitions, topic.replicas));
        let defaults = CreatableTopic::default().with_num_partitions(-1).with_replication_factor(-1);
        // As in Kafka, a default replication factor that is too large leaves the topic unknown.
        let Some((partitions, replication_factor)) = internal.or_else(|| counts(self, &defaults).ok()) else {
            return;
        };
        let Some(name) = self.topic_name(name) else { return };
        let command = Command::CreateTopic { name, partitions, replication_factor, first_broker: None };
        // If this fails, the client's next request still finds no topic.
        let _ = self.act(Action::Ask(command));
    }
}

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: CreateTopicsRequest = read(&call)?;
    let until = deadline(request.timeout_ms);
    let mut about = Vec::new();
    let mut results = Vec::new();
    let mut copies: BTreeMap<&str, u32> = BTreeMap::new();
    request.topics.iter().for_each(|topic| *copies.entry(topic.name.as_str()).or_default() += 1);
    for topic in &request.topics {
        let made = match copies.remove(topic.name.as_str()) {
            // A duplicated name gets a single result.
            None => continue,
            Some(1) => create(caller, topic, until, request.validate_only),
            Some(_) => Err(ApiError::new(ResponseError::InvalidRequest, "Duplicate topic name.")),
        };
        let counts = made.as_ref().ok().copied();
        let (error, why) = error_fields(made);
        about.push(format!("{}: {}", topic.name.as_str(), outcome(error)));
        let result = CreatableTopicResult::default().with_name(topic.name.clone()).with_error_code(error);
        let result = result.with_error_message(why);
        let result = match counts {
            Some((partitions, replicas)) if call.version >= 5 => {
                let result =
                    result.with_num_partitions(partitions.into()).with_replication_factor(replicas as i16);
                caller.cluster.with(|state| describe(state, caller.broker, result))
            }
            _ => result,
        };
        results.push(if call.version < 7 { result.with_topic_id(Default::default()) } else { result });
    }
    write(&CreateTopicsResponse::default().with_topics(results), call.version, about.join(", "))
}

/// Creates a topic, and returns its partition count and replication factor.
fn create(
    caller: &Caller<'_>,
    topic: &CreatableTopic,
    until: Instant,
    validate_only: bool,
) -> Result<(u16, u16), ApiError> {
    let text = topic.name.as_str();
    check_name(text)?;
    let name = caller.cluster.with(|state| {
        let image = state.broker(caller.broker).map(|broker| &broker.image);
        let topics = image.iter().flat_map(|image| image.topics.values());
        check_collision(text, topics.map(|topic| topic.name.as_str()))?;
        if state.topic(caller.broker, text).is_some() {
            return Err(ApiError::new(
                ResponseError::TopicAlreadyExists,
                format!("Topic '{text}' already exists."),
            ));
        }
        state.topic_name(text).ok_or(ResponseError::InvalidTopicException.into())
    })?;
    let set = caller.cluster.look(|state| checked_configs(&state.history.genesis().settings, topic))?;
    caller.cluster.look(|state| configs::check_support(state, (settings::TOPIC, text), &set))?;
    let assigned = caller.cluster.with(|state| assignments(state, caller.broker, topic))?;
    let (partitions, replication_factor) = caller.cluster.with(|state| counts(state, topic))?;
    if validate_only {
        return Ok((partitions, replication_factor));
    }
    let count = |state: &State| {
        let topic = state.topic(caller.broker, text)?;
        Some((topic, state.broker(caller.broker)?.image.partitions_of(topic).len()))
    };
    let has =
        |partitions: usize| move |state: &State| count(state).is_some_and(|(_, there)| there >= partitions);
    match assigned.first() {
        None => {
            let first_broker = None;
            let command = Command::CreateTopic { name, partitions, replication_factor, first_broker };
            caller.decide(command, until, has(usize::from(partitions)))?;
        }
        Some(&replicas) => {
            caller.decide(Command::CreateTopicOn { name, replicas }, until, has(1))?;
            for (&replicas, there) in assigned[1..].iter().zip(2..) {
                let found = caller
                    .cluster
                    .with(|state| count(state))
                    .ok_or(ResponseError::UnknownTopicOrPartition)?;
                let topic = found.0;
                let replicas = Some(replicas);
                let command = Command::AddPartitions { topic, count: there, replicas };
                caller.decide(command, until, has(usize::from(there)))?;
            }
        }
    }
    caller.cluster.with(|state| {
        let throttling = configs::check_support(state, (settings::TOPIC, text), &set)?;
        configs::apply(state, (settings::TOPIC, text), &set, throttling)
    })?;
    let known =
        |state: &State| set.iter().all(|&change| configs::is_known(state, caller.broker, text, change));
    caller.cluster.wait(until, |state| known(state).then_some(())).ok_or(ResponseError::RequestTimedOut)?;
    Ok((partitions, replication_factor))
}

/// The configs of a new topic, in the order in which to set them, if they are valid.
fn checked_configs<'a>(
    settings: &Settings,
    topic: &'a CreatableTopic,
) -> Result<Vec<tiering::Change<'a>>, ApiError> {
    let mut set = BTreeMap::new();
    for config in &topic.configs {
        let key = config.name.as_str();
        let value = config.value.as_deref().ok_or_else(|| {
            ApiError::new(
                ResponseError::InvalidConfig,
                format!("Null value not supported for topic configs: {key}"),
            )
        })?;
        configs::check_length(value)?;
        topic_configs::check(settings.release, key, value)?;
        set.insert(key, value);
    }
    topic_configs::check_together(|key| set.get(key).map(|&value| value.to_owned()))?;
    let changes = set.into_iter().map(|(key, value)| (key, Some(value)));
    tiering::checked_order(settings, LogOverrides::default(), changes.collect())
}

/// Adds the new topic's id and configs, which newer versions return (KIP-525).
fn describe(state: &State, broker: NodeId, result: CreatableTopicResult) -> CreatableTopicResult {
    let image = state.broker(broker).map(|broker| &broker.image);
    let found = image.and_then(|image| Some((image, image.topic_named(result.name.as_str())?)));
    let Some((image, topic)) = found else { return result };
    let config = |entry: settings::ConfigEntry| {
        CreatableTopicConfigs::default()
            .with_name(text(&entry.name))
            .with_value(entry.value.as_deref().map(text))
            .with_config_source(entry.source as i8)
    };
    let configs = settings::of_topic(state, image, topic).into_iter().map(config).collect();
    result.with_topic_id(topics::uuid(topic)).with_configs(Some(configs))
}

/// The partition count and replication factor of a new topic.
fn counts(state: &State, topic: &CreatableTopic) -> Result<(u16, u16), ApiError> {
    if let Some(first) = topic.assignments.first() {
        return Ok((topic.assignments.len() as u16, first.broker_ids.len() as u16));
    }
    let brokers = state.history.genesis().broker_ids().count() as u32;
    let replicas = match topic.replication_factor {
        -1 => state.default_replication_factor(),
        count => u32::try_from(count).ok().filter(|&count| count > 0).ok_or_else(|| {
            let why = "Replication factor must be larger than 0, or -1 to use the default value.";
            ApiError::new(ResponseError::InvalidReplicationFactor, why)
        })?,
    };
    let partitions = match topic.num_partitions {
        -1 => state.history.genesis().settings.num_partitions as u16,
        count if count < 1 => {
            let why = "Number of partitions was set to an invalid non-positive value.";
            return Err(ApiError::new(ResponseError::InvalidPartitions, why));
        }
        count if count as u32 > MAX_PARTITIONS => return Err(too_many_partitions()),
        count => count as u16,
    };
    if replicas > brokers {
        let why = format!(
            "Unable to replicate the partition {replicas} time(s): The target replication factor of {replicas} \
             cannot be reached because only {brokers} broker(s) are registered."
        );
        return Err(ApiError::new(ResponseError::InvalidReplicationFactor, why));
    }
    Ok((partitions, replicas as u16))
}

fn too_many_partitions() -> ApiError {
    ApiError::new(
        ResponseError::InvalidPartitions,
        format!("A simulated topic can have at most {MAX_PARTITIONS} partitions."),
    )
}

/// The manually assigned replicas of each partition; empty if there is no manual assignment.
fn assignments(state: &State, asked: NodeId, topic: &CreatableTopic) -> Result<Vec<NodeList>, ApiError> {
    let chosen = &topic.assignments;
    let set = [
        ("replication factor", topic.replication_factor != -1),
        ("numPartitions", topic.num_partitions != -1),
    ];
    if let Some((what, _)) = set.iter().find(|(_, is_set)| *is_set && !chosen.is_empty()) {
        let why = format!("A manual partition assignment was specified, but {what} was not set to -1.");
        return Err(ApiError::new(ResponseError::InvalidRequest, why));
    }
    if chosen.len() > MAX_PARTITIONS as usize {
        return Err(too_many_partitions());
    }
    let mut lists: Vec<(i32, NodeList)> = Vec::new();
    for partition in chosen {
        let index = partition.partition_index;
        if lists.iter().any(|(other, _)| *other == index) {
            let why = format!("Found multiple manual partition assignments for partition {index}");
            return Err(ApiError::new(ResponseError::InvalidReplicaAssignment, why));
        }
        let factor = lists.first().map(|(_, replicas)| replicas.len() as usize);
        lists.push((index, check_assignment(state, asked, &partition.broker_ids, factor)?));
    }
    lists.sort_unstable_by_key(|(index, _)| *index);
    if !lists.iter().map(|(index, _)| *index).eq(0..lists.len() as i32) {
        let why = "partitions should be a consecutive 0-based integer sequence";
        return Err(ApiError::new(ResponseError::InvalidReplicaAssignment, why));
    }
    Ok(lists.into_iter().map(|(_, replicas)| replicas).collect())
}
