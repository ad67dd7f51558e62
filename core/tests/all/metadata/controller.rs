//! A controller on a single-voter quorum. A test seeds the log, sends requests, and inspects the resulting records and
//! responses.

use kraftscope_core::config::Settings;
use kraftscope_core::id::{
    BrokerEpoch, Incarnation, LeaderEpoch, NodeId, NodeList, Offset, PartitionEpoch, Text, TopicId,
    TopicPartition,
};
use kraftscope_core::node::{Command, CommandResult, Effect, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::{LeaderRecoveryState, MetadataRecord, PartitionRegistration};
use kraftscope_core::scenario::harness::ControllerHarness;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::{
    AlterPartitionRequest, AlterPartitionResponse, BrokerHeartbeatRequest, BrokerHeartbeatResponse,
    BrokerRegistrationRequest, BrokerRegistrationResponse, ErrorCode, IsrProposal, Message,
};
use std::ops::{Deref, DerefMut};

/// Broker `n`. Kafka's tests number brokers from 0; the same numbers are used here.
pub const ME: NodeId = NodeId::controller(1);

pub const fn b(n: u16) -> NodeId {
    NodeId::broker(n)
}

pub fn list(numbers: &[u16]) -> NodeList {
    NodeList::brokers(numbers)
}

/// Partition `n` of topic 0.
pub const fn p(n: u16) -> TopicPartition {
    TopicPartition { topic: TopicId(0), partition: n }
}

/// The broker epoch of seeded broker `n`.
pub const fn epoch(n: u16) -> BrokerEpoch {
    BrokerEpoch(1000 + n as u64)
}

pub fn text(text: &str) -> Text {
    Text::new(text).unwrap()
}

pub fn ms(n: u64) -> Span {
    Span::millis(n)
}

/// The registration record of the first incarnation of broker `n`.
pub fn broker(n: u16, fenced: bool) -> MetadataRecord {
    let broker = b(n);
    let incarnation = Incarnation(u32::from(n));
    let broker_epoch = epoch(n);
    MetadataRecord::RegisterBroker {
        broker,
        incarnation,
        broker_epoch,
        fenced,
        rack: None,
        directory: Default::default(),
    }
}

pub fn topic(name: &str) -> MetadataRecord {
    MetadataRecord::Topic { topic: TopicId(0), name: text(name) }
}

/// Partition `n` of topic 0, led by the first member of its ISR.
pub fn partition(n: u16, replicas: &[u16], isr: &[u16]) -> MetadataRecord {
    let registration = PartitionRegistration::new(list(replicas), list(isr));
    MetadataRecord::Partition { partition: p(n), registration }
}

/// Like `partition`, without a leader.
pub fn leaderless(n: u16, replicas: &[u16], isr: &[u16]) -> MetadataRecord {
    let mut registration = PartitionRegistration::new(list(replicas), list(isr));
    registration.leader = None;
    MetadataRecord::Partition { partition: p(n), registration }
}

/// The heartbeat of a healthy broker that is fully caught up and requests nothing.
pub fn beat(n: u16) -> BrokerHeartbeatRequest {
    BrokerHeartbeatRequest {
        broker: b(n),
        broker_epoch: epoch(n),
        current_metadata_offset: Some(Offset(10_000)),
        want_fence: false,
        want_shut_down: false,
        offline_log_dirs: Default::default(),
    }
}

pub fn beat_to_shut_down(n: u16) -> BrokerHeartbeatRequest {
    BrokerHeartbeatRequest { want_shut_down: true, ..beat(n) }
}

/// Kafka's defaults with eligible leader replicas disabled.
pub fn without_elr() -> Settings {
    let mut settings = Settings::default();
    settings.features.elr = false;
    settings
}

pub struct TestController(ControllerHarness);

impl Deref for TestController {
    type Target = ControllerHarness;

    fn deref(&self) -> &ControllerHarness {
        &self.0
    }
}

impl DerefMut for TestController {
    fn deref_mut(&mut self) -> &mut ControllerHarness {
        &mut self.0
    }
}

impl TestController {
    /// An active controller with Kafka's defaults whose log contains `seed`.
    pub fn new(seed: &[MetadataRecord]) -> TestController {
        TestController::with(Settings::default(), seed)
    }

    pub fn with(settings: Settings, seed: &[MetadataRecord]) -> TestController {
        let mut harness = TestController::standby(settings, seed);
        harness.progress();
        harness.commit();
        harness.take_records();
        harness.effects.clear();
        harness
    }

    /// A seeded controller just before it notices that it is the leader.
    pub fn standby(settings: Settings, seed: &[MetadataRecord]) -> TestController {
        let mut harness = ControllerHarness::standby(settings, seed, Time::ZERO);
        harness.expire(Timer::AppendLinger);
        harness.effects.clear();
        harness.take_records();
        TestController(harness)
    }

    /// Ends the linger, so that pending records are written and the only voter commits them.
    pub fn commit(&mut self) {
        self.expire(Timer::AppendLinger);
        self.progress();
    }

    pub fn resign(&mut self) {
        self.input(|_, now, quorum, out| {
            quorum.resign(now, out);
        });
        self.progress();
    }

    pub fn wait(&mut self, span: Span) -> &mut TestController {
        self.clock.now += span;
        self
    }

    /// Delivers a request, commits, and returns the response.
    fn ask(&mut self, from: NodeId, message: Message) -> Message {
        self.effects.clear();
        self.deliver(from, message);
        self.commit();
        self.messages().pop().unwrap()
    }

    pub fn heartbeat(&mut self, request: BrokerHeartbeatRequest) -> BrokerHeartbeatResponse {
        match self.ask(request.broker, Message::BrokerHeartbeatRequest(request)) {
            Message::BrokerHeartbeatResponse(response) => response,
            other => panic!("{other:?}"),
        }
    }

    pub fn register(&mut self, n: u16, incarnation: u32) -> BrokerRegistrationResponse {
        match self.ask(b(n), registration(n, incarnation)) {
            Message::BrokerRegistrationResponse(response) => response,
            other => panic!("{other:?}"),
        }
    }

    pub fn alter(&mut self, request: AlterPartitionRequest) -> AlterPartitionResponse {
        match self.ask(request.broker, Message::AlterPartitionRequest(request)) {
            Message::AlterPartitionResponse(response) => response,
            other => panic!("{other:?}"),
        }
    }

    /// Runs a command, commits, and returns the outcome.
    pub fn call(&mut self, command: Command) -> CommandResult {
        self.effects.clear();
        self.submit(command);
        self.commit();
        self.outcomes().pop().unwrap()
    }

    pub fn fire(&mut self, timer: Timer) {
        self.effects.clear();
        self.expire(timer);
        self.commit();
    }

    pub fn registration(&self, n: u16) -> PartitionRegistration {
        self.controller.image().partitions[&p(n)]
    }

    pub fn messages(&self) -> Vec<Message> {
        let sent = self.effects.iter().filter_map(|effect| match effect {
            Effect::Send { message, .. } => Some(message.clone()),
            _ => None,
        });
        sent.collect()
    }

    pub fn outcomes(&self) -> Vec<CommandResult> {
        let told = self.effects.iter().filter_map(|effect| match effect {
            Effect::Reply(_, outcome) => Some(*outcome),
            _ => None,
        });
        told.collect()
    }

    pub fn notes(&self) -> Vec<Note> {
        let told = self.effects.iter().filter_map(|effect| match effect {
            Effect::Note(Note::MetadataCommitted { .. }) => None,
            Effect::Note(note) => Some(*note),
            _ => None,
        });
        told.collect()
    }

    /// The timers armed since the effects were last cleared, oldest first.
    pub fn armed(&self) -> Vec<(Timer, Span)> {
        armed(&self.effects)
    }

    /// One line per record that was written since the last call.
    pub fn written(&mut self) -> String {
        self.take_records().iter().map(|record| describe(record) + "\n").collect()
    }
}

pub fn armed(effects: &[Effect]) -> Vec<(Timer, Span)> {
    let armed = effects.iter().filter_map(|effect| match effect {
        Effect::Arm(timer, range) if *timer != Timer::AppendLinger => Some((*timer, *range.start())),
        _ => None,
    });
    armed.collect()
}

pub fn registration(n: u16, incarnation: u32) -> Message {
    let incarnation = Incarnation(incarnation);
    let request = BrokerRegistrationRequest {
        broker: b(n),
        incarnation,
        previous_broker_epoch: None,
        rack: None,
        directory: Default::default(),
    };
    Message::BrokerRegistrationRequest(request)
}

/// An ISR proposal from broker `n` for partition 0, with the epochs of a new partition.
pub fn proposal(n: u16, isr: &[u16]) -> AlterPartitionRequest {
    let proposal = IsrProposal {
        partition: p(0),
        leader_epoch: LeaderEpoch(0),
        new_isr: isr.iter().map(|&n| (b(n), Some(epoch(n)))).collect(),
        leader_recovery_state: LeaderRecoveryState::Recovered,
        partition_epoch: PartitionEpoch(0),
    };
    AlterPartitionRequest { broker: b(n), broker_epoch: epoch(n), partitions: vec![proposal] }
}

pub fn new_topic(name: &str, partitions: u16, replication_factor: u16) -> Command {
    Command::CreateTopic { name: text(name), partitions, replication_factor, first_broker: None }
}

pub fn elect(n: u16, unclean: bool) -> Command {
    Command::ElectLeader { partition: p(n), unclean }
}

pub fn refused(error: ErrorCode) -> CommandResult {
    CommandResult::Refused(error)
}

fn id(node: Option<NodeId>) -> String {
    node.map_or(String::from("none"), |node| node.number().to_string())
}

/// `topic-partition: isr [1, 2] leader 1`, `broker 3 fenced` and so on.
pub fn describe(record: &MetadataRecord) -> String {
    match *record {
        MetadataRecord::LeaderChange { leader, .. } => format!("leader change {leader}"),
        MetadataRecord::SnapshotHeader => "header".to_string(),
        MetadataRecord::SnapshotFooter => "footer".to_string(),
        MetadataRecord::KRaftVersion { level } => format!("kraft.version {level}"),
        MetadataRecord::Voters { voters } => format!("voters {voters}"),
        MetadataRecord::NoOp => String::from("no-op"),
        MetadataRecord::RegisterBroker { broker, incarnation, broker_epoch, fenced, .. } => format!(
            "register broker {} incarnation {incarnation} epoch {broker_epoch} fenced {fenced}",
            broker.number()
        ),
        MetadataRecord::OfflineLogDirs { broker, .. } => {
            format!("offline dirs of broker {}", broker.number())
        }
        MetadataRecord::UnregisterBroker { broker, .. } => format!("unregister broker {}", broker.number()),
        MetadataRecord::BrokerRegistrationChange { broker, fenced, in_controlled_shutdown, .. } => {
            let what = match (fenced, in_controlled_shutdown) {
                (Some(true), _) => "fenced",
                (Some(false), _) => "unfenced",
                (None, true) => "in controlled shutdown",
                (None, false) => "unchanged",
            };
            format!("broker {} {what}", broker.number())
        }
        MetadataRecord::Topic { topic, name } => format!("topic {} {name}", topic.0),
        MetadataRecord::Partition { partition, registration: r } => format!(
            "{}-{}: new, replicas {} isr {} leader {} epochs {}/{}",
            partition.topic.0,
            partition.partition,
            r.replicas,
            r.isr,
            id(r.leader),
            r.leader_epoch,
            r.partition_epoch
        ),
        MetadataRecord::PartitionChange { partition, change } => {
            let mut line = format!("{}-{}:", partition.topic.0, partition.partition);
            line += &change.isr.map_or(String::new(), |isr| format!(" isr {isr}"));
            line += &change.leader.map_or(String::new(), |leader| format!(" leader {}", id(leader)));
            line += &change.recovery.map_or(String::new(), |recovery| format!(" {recovery:?}"));
            let lists = [
                ("replicas", change.replicas),
                ("removing", change.removing),
                ("adding", change.adding),
                ("elr", change.elr),
                ("last known elr", change.last_known_elr),
            ];
            for (name, list) in lists {
                line += &list.map_or(String::new(), |list| format!(" {name} {list}"));
            }
            line
        }
        MetadataRecord::ProducerIds { broker, next_producer_id, .. } => {
            format!("producer ids of broker {}, next {next_producer_id}", broker.number())
        }
        MetadataRecord::RemoveTopic { topic } => format!("remove topic {}", topic.0),
        MetadataRecord::ClearElr { topic } => {
            format!("clear elr {}", topic.map_or(String::from("cluster"), |id| id.0.to_string()))
        }
        MetadataRecord::Config { topic, key, value } => {
            format!("config {} {key:?} {value}", topic.map_or(String::from("cluster"), |id| id.0.to_string()))
        }
    }
}
