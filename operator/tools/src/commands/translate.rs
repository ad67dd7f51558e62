//! The command for each action, with the flags of the simulated release.
//!
//! The matches are exhaustive on purpose: a new action or topic setting does not compile until it is handled here.
//! A simulated release can cover several real ones (2.3 is 2.1 to 2.3), so `--zookeeper` is used until all of them accept
//! `--bootstrap-server`.
//!
//! Source: `TopicCommand`, `TopicFilter`, `ConfigCommand`, `LeaderElectionCommand`, `PreferredReplicaLeaderElectionCommand`,
//! `ConsumerGroupCommand`, `DeleteRecordsCommand`, `ClusterTool`, `MetadataQuorumCommand`, from 0.10.2 to 4.2.

use super::moves::Move;
use super::shell::{self, JSON_FILE, option};
use super::{Caveat, Step};
use crate::print::LazyReplay;
use kraftscope_core::config::{SAME_AS_TOTAL, UNLIMITED};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, Offset, TopicId, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::metadata::topic_name;
use kraftscope_core::node::Command;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::release::Release;
use kraftscope_core::transaction::TRANSACTIONS_TOPIC;
use kraftscope_core::world::World;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::words::Names;
use serde_json::json;

pub(super) const BOOTSTRAP: &str = r#"--bootstrap-server "$KAFKA""#;
pub(super) const ZOOKEEPER: &str = r#"--zookeeper "$ZOOKEEPER""#;

/// The result of translating one action.
#[derive(Debug)]
pub(super) enum Translation {
    Step(Step),
    /// Part of a reassignment plan.
    Move(Move),
    /// There is no command: the action is listed in scenario syntax.
    Listed(Caveat),
}

/// The simulated cluster at the moment of one action.
#[derive(Debug)]
pub(super) struct Cluster<'a, 'h> {
    replay: &'a mut LazyReplay<'h>,
    done: &'a Intervention,
    /// The topic names at the cursor, plus any that had to be looked up earlier in the run.
    names: &'a mut Names,
    release: Release,
}

impl<'a, 'h> Cluster<'a, 'h> {
    pub(super) fn new(replay: &'a mut LazyReplay<'h>, done: &'a Intervention, names: &'a mut Names) -> Self {
        let release = replay.history().genesis().settings.release;
        Cluster { replay, done, names, release }
    }

    pub(super) fn translate(&mut self) -> Translation {
        match self.done.action {
            Action::Start(node) => self.server(node, "start").map(Translation::Step),
            Action::Call(node, Command::ShutDown) => self.server(node, "stop").map(Translation::Step),
            Action::Call(_, command) | Action::Ask(command) => self.request(command),
            Action::Deliver(_)
            | Action::Drop(_)
            | Action::Duplicate(_)
            | Action::Delay(..)
            | Action::Fire(..)
            | Action::SetTimer(..)
            | Action::Crash(..)
            | Action::ReplaceDisk(_)
            | Action::ReplaceDir(..)
            | Action::FailDisk(..)
            | Action::Pause(_)
            | Action::PauseFor(..)
            | Action::Resume(_)
            | Action::Cut(_)
            | Action::Heal(_)
            | Action::Isolate(_)
            | Action::Rejoin(_)
            | Action::HealAll
            | Action::Configure(_)
            | Action::Override(_)
            | Action::Baseline
            | Action::Roll => Err(Caveat::SimulationOnly),
        }
        .unwrap_or_else(Translation::Listed)
    }

    fn request(&mut self, command: Command) -> Result<Translation, Caveat> {
        let step = match command {
            Command::Reassign { partition, target } => {
                return self.reassign(partition, target).map(Translation::Move);
            }
            Command::ElectLeader { partition, unclean } => self.elect(partition, unclean),
            Command::ConfigureTopic { topic, key, value } => self.configure(topic, key, value),
            Command::CreateTopic { name, partitions, replication_factor, first_broker } => {
                let size = format!("--partitions {partitions} --replication-factor {replication_factor}");
                let ring = first_broker.and_then(|first| self.ring(first, partitions, replication_factor));
                self.create_topic(name.as_str(), &ring.unwrap_or(size))
            }
            Command::CreateTopicOn { name, replicas } => {
                self.create_topic(name.as_str(), &assignment([replicas]))
            }
            Command::AddPartitions { topic, count, replicas } => self.add_partitions(topic, count, replicas),
            Command::DeleteTopic(topic) => {
                let pattern = self.topic_pattern(topic)?;
                Ok(self.topics(&format!("--delete {pattern}")))
            }
            Command::DeleteRecords { partition, offset } => self.delete_records(partition, offset),
            Command::DeleteGroup(group) => {
                self.since(Release::V1_1)?;
                let group = group_option(group.as_str())?;
                Ok(Step::run(format!("kafka-consumer-groups.sh {BOOTSTRAP} --delete {group}")))
            }
            Command::ResetOffsets { group, partition, offset } => {
                self.reset_offsets(group.as_str(), partition, offset)
            }
            Command::UnregisterBroker(broker) if broker.kind() == NodeKind::Broker => {
                self.since(Release::V2_8)?;
                Ok(Step::run(format!("kafka-cluster.sh unregister {BOOTSTRAP} --id {}", broker.number())))
            }
            Command::AddVoter(voter) => {
                let arguments = "--command-config controller.properties add-controller";
                self.quorum(voter.id, arguments, Caveat::NewController)
            }
            Command::RemoveVoter(voter) => {
                let arguments = "remove-controller --controller-id ID --controller-directory-id DIRECTORY";
                self.quorum(voter, arguments, Caveat::ControllerIds)
            }
            Command::UnregisterBroker(_)
            | Command::ShutDown
            | Command::Resign
            | Command::FenceBroker(_)
            | Command::ExpireSession(_)
            | Command::FailController
            | Command::Snapshot { .. }
            | Command::FailAppend(_)
            | Command::AbortTransaction { .. }
            | Command::Append(_)
            | Command::Send { .. }
            | Command::SendValue { .. }
            | Command::SendWith { .. }
            | Command::SetClockOffset(_)
            | Command::SendTombstone { .. }
            | Command::SetRate { .. }
            | Command::SetAcks(_)
            | Command::Busy(_)
            | Command::CommitOffset { .. }
            | Command::ListOffsets { .. }
            | Command::Transaction(_)
            | Command::Request(..)
            | Command::SetClientId(_) => Err(Caveat::SimulationOnly),
        };
        step.map(Translation::Step)
    }

    /// Servers are started and stopped on their own machines, so this is an instruction and not a command.
    fn server(&self, node: NodeId, verb: &str) -> Result<Step, Caveat> {
        let broker = self.replay.history().genesis().other_role(node);
        let node = if node.kind() == NodeKind::Controller { broker.unwrap_or(node) } else { node };
        let (role, script, file) = match node.kind() {
            NodeKind::Broker => ("broker", "kafka", "server"),
            NodeKind::Controller => ("controller", "kafka", "controller"),
            NodeKind::ZooKeeper => ("ZooKeeper server", "zookeeper", "zookeeper"),
            NodeKind::Producer | NodeKind::Consumer => return Err(Caveat::SimulationOnly),
        };
        let file = if verb == "start" { format!(" {file}.properties") } else { String::new() };
        Ok(Step::manual(&format!("on {role} {}: {script}-server-{verb}.sh{file}", node.number()), None))
    }

    fn quorum(&self, voter: NodeId, arguments: &str, caveat: Caveat) -> Result<Step, Caveat> {
        self.since(Release::V3_9)?;
        let command = format!("{voter}: kafka-metadata-quorum.sh {BOOTSTRAP} {arguments}");
        Ok(Step::manual(&command, Some(caveat)))
    }

    fn reassign(&mut self, partition: TopicPartition, target: Option<NodeList>) -> Result<Move, Caveat> {
        if target.is_none() {
            self.since(Release::V2_6)?;
        }
        let topic = self.topic(partition.topic)?;
        let image = self.image();
        let current = image.and_then(|image| image.partitions.get(&partition));
        let original: Option<NodeList> = current
            .map(|found| found.replicas.iter().filter(|broker| !found.adding.contains(*broker)).collect());
        let mut partitions = image.iter().flat_map(|image| image.partitions.values());
        Ok(Move {
            topic,
            partition: partition.partition,
            replicas: target.or(original).iter().flat_map(NodeList::iter).map(NodeId::number).collect(),
            cancel: target.is_none(),
            interrupts: current.is_some_and(|found| found.adding.len() + found.removing.len() > 0),
            is_cancelled_later: false,
            additional: partitions.any(|found| found.adding.len() + found.removing.len() > 0),
        })
    }

    fn elect(&mut self, partition: TopicPartition, unclean: bool) -> Result<Step, Caveat> {
        let topic = self.topic(partition.topic)?;
        let number = partition.partition;
        if !unclean && self.release.is_before(Release::V2_4) {
            let json = json!({ "partitions": [{ "topic": topic, "partition": number }] });
            let file = shell::write_json(json);
            return Ok(Step::run(format!(
                "{file}\nkafka-preferred-replica-election.sh {ZOOKEEPER} --path-to-json-file {JSON_FILE}"
            )));
        }
        self.since(Release::V2_4)?;
        let kind = if unclean { "unclean" } else { "preferred" };
        let topic = option("topic", &topic);
        Ok(Step::run(format!(
            "kafka-leader-election.sh {BOOTSTRAP} --election-type {kind} {topic} --partition {number}"
        )))
    }

    fn configure(&mut self, topic: TopicId, key: TopicConfig, value: u64) -> Result<Step, Caveat> {
        use TopicConfig::{LocalRetentionBytes, LocalRetentionMs, RemoteStorageEnable};
        if matches!(key, LocalRetentionBytes | LocalRetentionMs | RemoteStorageEnable) {
            self.since(Release::V3_6)?;
        }
        let topic = option("entity-name", &self.topic(topic)?);
        let name = key.names().0;
        let tool =
            format!("kafka-configs.sh {} --alter --entity-type topics {topic}", self.address(Release::V2_5));
        if key.is_unset(value) {
            return Ok(Step::run(format!("{tool} --delete-config {name}")));
        }
        let set = |value: &str| format!("{tool} {}", option("add-config", &format!("{name}={value}")));
        Ok(match kafka_value(key, value, self.world().genesis.settings.has_record_sizes()) {
            Ok(value) => Step::run(set(&value)),
            Err(caveat) => {
                let unit = if caveat == Caveat::RecordCount { " records" } else { "" };
                let simulated = format!("(simulated: {}{unit})", key.show(value));
                Step::manual(&format!("{}  # {simulated}", set("VALUE")), Some(caveat))
            }
        })
    }

    fn create_topic(&self, name: &str, placement: &str) -> Result<Step, Caveat> {
        if [OFFSETS_TOPIC, TRANSACTIONS_TOPIC].contains(&name) {
            return Err(Caveat::InternalTopic);
        }
        Ok(self.topics(&format!("--create {} {placement}", option("topic", valid_topic(name)?))))
    }

    /// The assignment that `create-topic … broker-N` implies: round-robin over the registered brokers, starting with
    /// `first`.
    fn ring(&mut self, first: NodeId, partitions: u16, factor: u16) -> Option<String> {
        let ring: Vec<NodeId> = self.image()?.brokers.keys().copied().collect();
        let start = ring.iter().position(|&broker| broker == first)?;
        let replicas = |partition| ring.iter().cycle().skip(start + partition).take(factor.into()).copied();
        let fits = (1..=ring.len()).contains(&usize::from(factor)) && partitions > 0;
        fits.then(|| assignment((0..usize::from(partitions)).map(|partition| replicas(partition).collect())))
    }

    fn add_partitions(&mut self, topic: TopicId, count: u16, new: Option<NodeList>) -> Result<Step, Caveat> {
        let mut arguments = format!("--alter {} --partitions {count}", self.topic_pattern(topic)?);
        if let Some(new) = new {
            // The tool requires equal-length lists for all partitions, and ignores the lists for existing partitions.
            let image = self.image();
            let replicas = |partition| {
                let found =
                    image.and_then(|image| image.partitions.get(&TopicPartition { topic, partition }));
                found.map(|found| found.replicas).filter(|old| old.len() == new.len()).unwrap_or(new)
            };
            arguments += &format!(" {}", assignment((0..count).map(replicas)));
        }
        Ok(self.topics(&arguments))
    }

    fn delete_records(&mut self, partition: TopicPartition, offset: Option<Offset>) -> Result<Step, Caveat> {
        self.since(Release::V1_1)?;
        let topic = self.topic(partition.topic)?;
        let number = partition.partition;
        let command = |offset: &str| {
            let entry = format!(r#"{{"topic":{},"partition":{number},"offset":{offset}}}"#, json!(topic));
            let file = shell::write_json(format!(r#"{{"version":1,"partitions":[{entry}]}}"#));
            format!("{file}\nkafka-delete-records.sh {BOOTSTRAP} --offset-json-file {JSON_FILE}")
        };
        Ok(match offset {
            None => Step::run(command("-1")),
            Some(offset) => with_offset(&command("OFFSET"), offset),
        })
    }

    fn reset_offsets(
        &mut self,
        group: &str,
        partition: TopicPartition,
        offset: Offset,
    ) -> Result<Step, Caveat> {
        self.since(Release::V1_1)?;
        let group = group_option(group)?;
        let topic = option("topic", &format!("{}:{}", self.topic(partition.topic)?, partition.partition));
        let command = |offset: &str| {
            format!(
                "kafka-consumer-groups.sh {BOOTSTRAP} {group} {topic} --reset-offsets --to-offset {offset} --execute"
            )
        };
        // Offset 0 is the beginning of any log. In an empty log it may also be the recorded form of `latest`.
        let world = self.world();
        let leader = world.leader_of(partition).and_then(|(leader, _)| world.process(leader?)?.broker());
        let end = leader.and_then(|broker| broker.replicas.partition(partition)).map(|found| found.hw);
        let is_beginning = offset == Offset(0) && end.is_some_and(|end| end > offset);
        Ok(if is_beginning { Step::run(command("0")) } else { with_offset(&command("OFFSET"), offset) })
    }

    fn topics(&self, arguments: &str) -> Step {
        Step::run(format!("kafka-topics.sh {} {arguments}", self.address(Release::V2_4)))
    }

    /// Except with `--create`, `kafka-topics` reads `--topic` as a regular expression. The dot is the only special character
    /// that a valid name can contain.
    fn topic_pattern(&mut self, topic: TopicId) -> Result<String, Caveat> {
        Ok(option("topic", &self.topic(topic)?.replace('.', r"\.")))
    }

    fn topic(&mut self, topic: TopicId) -> Result<String, Caveat> {
        // While all servers are down, none of them knows the topics that were created during the run.
        if self.names.0.len() <= usize::from(topic.0) {
            let earlier = self.world().names().0;
            self.names.0.extend(earlier.into_iter().skip(self.names.0.len()));
        }
        let name = self.names.0.get(usize::from(topic.0)).ok_or(Caveat::InvalidName)?;
        valid_topic(name.as_str()).map(str::to_owned)
    }

    fn address(&self, bootstrap_since: Release) -> &'static str {
        if self.release.is_before(bootstrap_since) { ZOOKEEPER } else { BOOTSTRAP }
    }

    fn since(&self, release: Release) -> Result<(), Caveat> {
        if self.release.is_before(release) { Err(Caveat::NotInRelease) } else { Ok(()) }
    }

    fn world(&mut self) -> &World {
        self.replay.before(self.done.event).world()
    }

    fn image(&mut self) -> Option<&Image> {
        self.world().truth()
    }
}

/// A setting's value in Kafka's format, or the reason why the simulated value cannot be used.
fn kafka_value(key: TopicConfig, value: u64, has_sizes: bool) -> Result<String, Caveat> {
    let is_exact = match key {
        TopicConfig::RetentionBytes
        | TopicConfig::RetentionMs
        | TopicConfig::MaxCompactionLagMs
        | TopicConfig::MessageTimestampBeforeMaxMs
        | TopicConfig::MessageTimestampAfterMaxMs
            if value == UNLIMITED =>
        {
            true
        }
        TopicConfig::LocalRetentionBytes | TopicConfig::LocalRetentionMs
            if value == UNLIMITED || value == SAME_AS_TOTAL =>
        {
            true
        }
        TopicConfig::SegmentBytes
        | TopicConfig::RetentionBytes
        | TopicConfig::MaxMessageBytes
        | TopicConfig::LocalRetentionBytes
            if !has_sizes =>
        {
            return Err(Caveat::RecordCount);
        }
        // A segment size of 0 means unlimited, which Kafka cannot express.
        TopicConfig::SegmentBytes => value > 0,
        TopicConfig::LocalRetentionBytes
        | TopicConfig::LocalRetentionMs
        | TopicConfig::RemoteStorageEnable => true,
        // Sessions that older releases saved have larger numbers capped just below `UNLIMITED`.
        TopicConfig::MinInsyncReplicas
        | TopicConfig::RetentionBytes
        | TopicConfig::MessageTimestampBeforeMaxMs
        | TopicConfig::MessageTimestampAfterMaxMs
        | TopicConfig::SegmentMs
        | TopicConfig::RetentionMs
        | TopicConfig::MinCompactionLagMs
        | TopicConfig::MaxCompactionLagMs
        | TopicConfig::DeleteRetentionMs => !(UNLIMITED - 1..=UNLIMITED).contains(&value),
        // The ratio is stored in hundredths, so 0.001 has been rounded to 0.
        TopicConfig::MinCleanableDirtyRatio => value > 0,
        TopicConfig::UncleanLeaderElectionEnable
        | TopicConfig::CleanupPolicy
        | TopicConfig::MaxMessageBytes
        | TopicConfig::MessageTimestampType => true,
    };
    match key.show(value) {
        _ if !is_exact => Err(Caveat::Inexact),
        list if list.contains(',') => Ok(format!("[{list}]")),
        value => Ok(value),
    }
}

fn with_offset(template: &str, offset: Offset) -> Step {
    Step::manual(&format!("{template}  # (simulated: offset {offset})"), Some(Caveat::Offset))
}

/// `--replica-assignment 1:2,2:3`.
fn assignment(partitions: impl IntoIterator<Item = NodeList>) -> String {
    let list = |replicas: NodeList| {
        replicas.iter().map(|broker| broker.number().to_string()).collect::<Vec<_>>().join(":")
    };
    option("replica-assignment", &partitions.into_iter().map(list).collect::<Vec<_>>().join(","))
}

fn valid_topic(name: &str) -> Result<&str, Caveat> {
    topic_name::validate(name).map(|()| name).map_err(|_| Caveat::InvalidName)
}

/// Kafka accepts any group id, and `--group` takes it literally. No command is generated for a name that the user
/// cannot check by eye.
fn group_option(group: &str) -> Result<String, Caveat> {
    let is_readable = !group.is_empty() && !group.contains(shell::is_unprintable);
    is_readable.then(|| option("group", group)).ok_or(Caveat::InvalidName)
}
