//! Validates a genesis and explains how to fix errors.

use super::genesis::{
    Genesis, GenesisError, MAX_BROKERS, MAX_CLIENTS, MAX_CONTROLLERS, MAX_PARTITIONS, MAX_TOPICS,
    MAX_ZOOKEEPERS,
};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::client::producer::MAX_RECORDS_PER_SEND;
use kraftscope_protocol::client::{ConsumerSpec, ProducerSpec, TransactionalSpec};
use kraftscope_protocol::config::{Acks, GroupProtocol, Settings};
use kraftscope_protocol::group::record::has_room;
use kraftscope_protocol::id::{LONGEST_NAME, NodeKind, Text};
use kraftscope_protocol::metadata::topic_name;
use kraftscope_protocol::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_protocol::release::Release;
use kraftscope_protocol::rule::Point;
use kraftscope_protocol::time::Span;

impl Genesis {
    /// Rejects a cluster that is too large for the page or a scenario, even though it could be simulated.
    pub fn validate_size(&self) -> Result<(), GenesisError> {
        let all: u32 = self.topics.iter().map(|topic| u32::from(topic.partitions)).sum();
        if all > MAX_PARTITIONS {
            return Err(GenesisError(format!(
                "the topics have {all} partitions in total; use at most {MAX_PARTITIONS}"
            )));
        }
        Ok(())
    }

    /// Rejects limits and settings of nodes that do not exist, and settings that contradict each other.
    fn validate_nodes(&self) -> Result<(), GenesisError> {
        for node in self.nodes.nodes() {
            if !self.broker_ids().chain(self.producer_ids()).chain(self.consumer_ids()).any(|id| id == node) {
                return Err(GenesisError(format!("there is no {node}; remove its 'limit' and 'set' lines")));
            }
            let mut settings = self.nodes.applied(node, self.settings);
            let producer = self.producer_ids().zip(&self.producers).find(|(id, _)| *id == node);
            settings.acks = producer.map_or(Acks::All, |(_, producer)| producer.acks_with(&settings));
            let valid = settings.validate();
            valid.map_err(|error| GenesisError(format!("{node}: {error}")))?;
        }
        Ok(())
    }

    /// Whether this mode takes the decision at `point` in code that a rule or an override can take over.
    pub(crate) fn has_point(&self, point: Point) -> bool {
        let needs_kraft = matches!(point, Point::Leader | Point::Vote);
        let needs_isr = !matches!(point, Point::Vote | Point::Duplicate);
        (!needs_kraft || self.mode.metadata() == MetadataPlane::KRaft)
            && (!needs_isr || self.mode.replication() != ReplicationPlane::Raft)
    }

    /// Rejects a student's rule for a decision that this mode never takes.
    fn validate_rule(&self) -> Result<(), GenesisError> {
        let Some(point) = self.settings.rule.map(|rule| rule.program().point()) else { return Ok(()) };
        if !self.has_point(point) {
            let name = point.name();
            let mode = self.mode;
            return Err(GenesisError(format!(
                "rule {name} has no effect in mode {mode}; use mode kraft, or remove the rule"
            )));
        }
        Ok(())
    }

    /// Rejects an invalid cluster. The error names the field and how to fix it.
    pub fn validate(&self) -> Result<(), GenesisError> {
        let refuse = |text: String| Err(GenesisError(text));
        self.validate_plane()?;
        self.validate_nodes()?;
        self.validate_rule()?;
        let kraft = self.mode.metadata() == MetadataPlane::KRaft;
        if kraft && !(1..=MAX_CONTROLLERS).contains(&self.controllers) {
            return refuse(format!(
                "controllers {}: expected a number from 1 to {MAX_CONTROLLERS}",
                self.controllers
            ));
        }
        if self.spare_controllers > MAX_CONTROLLERS - self.controllers {
            return refuse(format!(
                "controllers {} spare {}: the total must be at most {MAX_CONTROLLERS}",
                self.controllers, self.spare_controllers
            ));
        }
        if self.combined && self.controllers > self.first_brokers() {
            return refuse(format!(
                "controllers {} combined: each controller needs a broker; use 'brokers {}' or more",
                self.controllers, self.controllers
            ));
        }
        if self.brokers > MAX_BROKERS {
            return refuse(format!("brokers {}: expected a number from 0 to {MAX_BROKERS}", self.brokers));
        }
        if !self.node_ids.is_empty() && self.node_ids.len() != usize::from(self.brokers) {
            return refuse(format!(
                "there are {} brokers but {} ids; give each broker one id",
                self.brokers,
                self.node_ids.len()
            ));
        }
        if !self.node_ids.is_sorted_by(|one, next| one < next) {
            return refuse(String::from("brokers: ids must be unique and in ascending order"));
        }
        if self.spare_brokers > self.brokers {
            return refuse(format!(
                "{} spare brokers is more than the total of {}; use fewer",
                self.spare_brokers, self.brokers
            ));
        }
        self.validate_topics()?;
        self.validate_sites().map_err(GenesisError)?;
        if self.producers.len() > usize::from(MAX_CLIENTS) || self.consumers.len() > usize::from(MAX_CLIENTS)
        {
            return refuse(format!(
                "too many clients; use at most {MAX_CLIENTS} producers and {MAX_CLIENTS} consumers"
            ));
        }
        self.validate_clients()?;
        if let Some((rate, parts)) = self.rates.iter().find(|(_, parts)| **parts > 1_000_000) {
            return refuse(format!(
                "rate {} {parts}: must be at most 1000000 (parts per million)",
                rate.name()
            ));
        }
        // `validate_clients` has checked the `acks` that each producer really has.
        let acks = if self.producers.is_empty() { self.settings.acks } else { Acks::All };
        Settings { acks, ..self.settings }.validate().map_err(|error| GenesisError(format!("{error}")))
    }

    fn validate_clients(&self) -> Result<(), GenesisError> {
        let refuse = |text: String| Err(GenesisError(text));
        for producer in &self.producers {
            self.topics_exist("producer", &producer.topics)?;
            let acks = producer.acks_with(&self.settings);
            self.settings.validate_acks(acks).map_err(|error| GenesisError(format!("{error}")))?;
            if producer.interval != Span::ZERO && producer.interval < Span::millis(1) {
                return refuse(format!("producer interval {}: must be 0 or at least 1ms", producer.interval));
            }
            self.validate_transactional(producer, acks)?;
            self.validate_sizes(producer)?;
            if producer.transactional.is_some() && !producer.spread.is_one() {
                return refuse(String::from(
                    "producer partitions all: this cannot be combined with a transactional.id; remove one of them",
                ));
            }
            if producer.keys > 10_000 {
                return refuse(format!("producer keys {}: must be at most 10000", producer.keys));
            }
        }
        for consumer in &self.consumers {
            self.topics_exist("consumer", &consumer.topics)?;
            self.validate_member(consumer)?;
        }
        Ok(())
    }

    fn validate_sizes(&self, producer: &ProducerSpec) -> Result<(), GenesisError> {
        let options =
            [("burst", producer.burst), ("size", producer.size), ("compression", producer.compression)];
        match (options.iter().find(|(_, value)| value.is_some()), producer.burst) {
            (Some((key, _)), _) if !self.settings.has_record_sizes() => Err(GenesisError(format!(
                "producer {key}: this needs record sizes; add a line such as 'set kraftscope.record.bytes 100'"
            ))),
            (_, Some(burst)) if !(1..=MAX_RECORDS_PER_SEND).contains(&burst) => {
                Err(GenesisError(format!("producer burst {burst}: must be from 1 to {MAX_RECORDS_PER_SEND}")))
            }
            _ => Ok(()),
        }
    }

    /// Source: `GroupRebalanceConfig`, `ConsumerConfig.checkUnsupportedConfigsPostProcess`; KIP-345 was added in 2.3.
    fn validate_member(&self, consumer: &ConsumerSpec) -> Result<(), GenesisError> {
        let refuse = |text: String| Err(GenesisError(text));
        let has_strategy = !consumer.strategies.is_empty();
        let has_assignor = consumer.remote_assignor.is_some();
        let Some(group) = consumer.group else {
            if consumer.instance.is_some() || has_strategy || has_assignor {
                return refuse(String::from(
                    "consumer: an instance id or assignor needs a group; add 'group NAME'",
                ));
            }
            return Ok(());
        };
        validate_group(group)?;
        match self.settings.group_protocol {
            GroupProtocol::Classic if has_assignor => {
                return refuse(String::from(
                    "group.remote.assignor needs 'set group.protocol consumer'; with the classic protocol use partition.assignment.strategy",
                ));
            }
            GroupProtocol::Consumer if has_strategy => {
                return refuse(String::from(
                    "partition.assignment.strategy cannot be used with 'set group.protocol consumer'; use \
                        group.remote.assignor",
                ));
            }
            GroupProtocol::Classic | GroupProtocol::Consumer => {}
        }
        let Some(instance) = consumer.instance else { return Ok(()) };
        if let Err(why) = topic_name::validate(instance.as_str()) {
            return refuse(format!("group.instance.id is invalid: {why}"));
        }
        if !has_room(group, Text::EMPTY, Some(instance)) {
            return refuse(format!(
                "group {group} and group.instance.id {instance} together exceed the simulator's length limit; \
                    shorten one of them"
            ));
        }
        if self.settings.release.is_before(Release::V2_3) {
            return refuse(format!(
                "group.instance.id {instance}: release {} has no static members; use release 2.3 or later",
                self.settings.release
            ));
        }
        Ok(())
    }

    /// Source: `ProducerConfig.postProcessAndValidateIdempotenceConfigs`; KIP-98 was added in 0.11.
    fn validate_transactional(&self, producer: &ProducerSpec, acks: Acks) -> Result<(), GenesisError> {
        let refuse = |text: String| Err(GenesisError(text));
        if let Some(reads) = producer.reads.as_ref() {
            self.topics_exist("producer", &reads.topics)?;
            validate_group(reads.group.unwrap_or_default())?;
        }
        let Some(TransactionalSpec { id, records }) = producer.transactional else {
            return match producer.reads.as_ref() {
                Some(_) => refuse(String::from(
                    "producer reads: consumed offsets are committed in a transaction; add a transactional.id",
                )),
                None => Ok(()),
            };
        };
        if producer.reads.is_some() && records == 0 {
            return refuse(format!(
                "transactional.id {id} commit-every 0: a producer with 'reads' commits automatically; use at least 1"
            ));
        }
        if !is_name(id) {
            return refuse(format!(
                "transactional.id '{id}': a name must consist of 1 to {LONGEST_NAME} letters, digits, '.', '_' or '-'"
            ));
        }
        if acks != Acks::All || self.settings.enable_idempotence.is_explicitly_off() {
            return refuse(format!(
                "transactional.id {id}: a transactional producer requires idempotence and acks=all; use 'acks all'"
            ));
        }
        if self.settings.release == Release::V0_10 {
            return refuse(format!(
                "transactional.id {id}: release {} does not support transactions",
                self.settings.release
            ));
        }
        if self.mode.replication() == ReplicationPlane::Raft {
            return refuse(format!(
                "transactional.id {id}: 'mode kafkaraft' has no transaction coordinator; remove the transactional.id"
            ));
        }
        Ok(())
    }

    /// Checks that the cluster has exactly the kinds of servers that its mode needs.
    fn validate_plane(&self) -> Result<(), GenesisError> {
        self.validate_voter_lists()?;
        let refuse = |text: String| Err(GenesisError(text));
        match self.mode.metadata() {
            MetadataPlane::ZooKeeper => {
                if !(1..=MAX_ZOOKEEPERS).contains(&self.zookeepers) {
                    let max = MAX_ZOOKEEPERS;
                    return refuse(format!(
                        "zookeepers {}: expected a number from 1 to {max}",
                        self.zookeepers
                    ));
                }
                if self.controllers + self.spare_controllers > 0 {
                    return refuse(String::from(
                        "controllers: not allowed with 'mode zookeeper', where a broker acts as the controller; remove the line",
                    ));
                }
            }
            MetadataPlane::KRaft if self.zookeepers > 0 => {
                let mode = self.mode;
                return refuse(format!("zookeepers: not allowed with 'mode {mode}'; remove the line"));
            }
            MetadataPlane::KRaft => {}
        }
        if self.mode.replication() == ReplicationPlane::Raft
            && let Some(group) = self.consumers.iter().find_map(|consumer| consumer.group)
        {
            return refuse(format!(
                "consumer group {group}: 'mode kafkaraft' has no group coordinator; remove 'group {group}'"
            ));
        }
        Ok(())
    }

    /// Source: `KafkaConfig.validateControllerQuorumVotersMustContainNodeIdForKRaftController`.
    fn validate_voter_lists(&self) -> Result<(), GenesisError> {
        let refuse = |text: String| Err(GenesisError(text));
        if !self.voter_lists.is_empty() && self.settings.features.kraft_version_1 {
            return refuse(String::from(
                "voters: voter lists require a static quorum; add 'switch kraft_version_1 off'",
            ));
        }
        for (&node, voters) in &self.voter_lists {
            let mut nodes = self.all_controller_ids().chain(self.broker_ids());
            if !nodes.any(|id| id == node) {
                return refuse(format!("voters {node}: there is no such controller or broker"));
            }
            if let Some(other) = voters.iter().find(|&id| !self.all_controller_ids().any(|known| known == id))
            {
                return refuse(format!("voters {node}: there is no {other}"));
            }
            if node.kind() == NodeKind::Controller && !voters.contains(node) {
                return refuse(format!(
                    "voters {node}: Kafka does not start a controller that is missing from its own voter list"
                ));
            }
        }
        Ok(())
    }

    /// Two topics, internal ones included, whose names differ only in '.' and '_'.
    pub(crate) fn colliding_topics(&self) -> Option<(Text, Text)> {
        let names: Vec<Text> = self.each_topic().chain(self.late_topics()).map(|topic| topic.name).collect();
        names.iter().enumerate().find_map(|(index, name)| {
            let earlier = topic_name::collision(name.as_str(), names[..index].iter().map(Text::as_str))?;
            Some((Text::new(earlier)?, *name))
        })
    }

    fn validate_topics(&self) -> Result<(), GenesisError> {
        let refuse = |text: String| Err(GenesisError(text));
        if self.topics.len() > usize::from(MAX_TOPICS) {
            return refuse(format!("there are {} topics; use at most {MAX_TOPICS}", self.topics.len()));
        }
        if self.settings.features.colliding_topics_refused
            && let Some((earlier, name)) = self.colliding_topics()
        {
            return refuse(format!(
                "topic {name} collides with topic {earlier}: Kafka does not allow names that differ only in '.' and '_'; rename one"
            ));
        }
        for (i, topic) in self.topics.iter().enumerate() {
            let name = topic.name;
            if !is_name(name) {
                return refuse(format!(
                    "topic '{name}': a name must consist of 1 to {LONGEST_NAME} letters, digits, '.', '_' or '-'"
                ));
            }
            if self.topics[..i].iter().any(|other| other.name == name) {
                return refuse(format!("topic {name} is defined twice; rename one of them"));
            }
            if topic.partitions == 0 {
                return refuse(format!("topic {name} partitions 0: must be at least 1"));
            }
            if topic.replicas == 0 || topic.replicas > u16::from(self.first_brokers()) {
                let max = self.first_brokers();
                return refuse(format!(
                    "topic {name} replicas {}: expected 1 to {max} (the number of brokers)",
                    topic.replicas
                ));
            }
            if topic.min_insync_replicas == Some(0) {
                return refuse(format!("topic {name} min.insync.replicas 0: must be at least 1"));
            }
            if let Err(why) = topic.logs.check_tiering(&self.settings) {
                return refuse(format!("topic {name}: {why}"));
            }
            let exists = |broker| self.broker_ids().any(|id| id.number() == broker);
            if let Some(broker) = topic.first_broker.filter(|&broker| !exists(broker)) {
                let known: Vec<String> = self.broker_ids().map(|id| id.number().to_string()).collect();
                return refuse(format!(
                    "topic {name}: first-broker {broker} does not exist; the brokers are {}",
                    known.join(", ")
                ));
            }
        }
        Ok(())
    }

    fn topics_exist(&self, who: &str, topics: &[Text]) -> Result<(), GenesisError> {
        match topics.iter().find(|name| !self.topics.iter().any(|topic| topic.name == **name)) {
            Some(name) => {
                Err(GenesisError(format!("{who}: there is no topic '{name}'; add a line 'topic {name} …'")))
            }
            None => Ok(()),
        }
    }
}

/// Whether the name is a valid Kafka topic name (`Topic.validate`). The simulator applies the same rule to groups.
fn is_name(name: Text) -> bool {
    topic_name::validate(name.as_str()).is_ok()
}

fn validate_group(group: Text) -> Result<(), GenesisError> {
    if is_name(group) {
        return Ok(());
    }
    Err(GenesisError(format!(
        "group '{group}': a name must consist of 1 to {LONGEST_NAME} letters, digits, '.', '_' or '-'"
    )))
}
