//! The components of each kind of process, and the routing of inputs to them.
//!
//! This module only composes components and contains no protocol logic. A broker combines replicas and client metadata
//! with a control plane ([`Plane`]); a controller combines a voter with the active controller's logic.

mod broker;
mod kraft;
mod overrides;
mod thread;
mod zookeeper;

pub use broker::{Broker, Plane};
pub use kraft::KRaftPlane;
pub use zookeeper::ZooKeeperPlane;

use crate::client::{Consumer, ExternalClient, Producer};
use crate::config::Settings;
use crate::decision::{Decision, collect};
use crate::id::{BrokerEpoch, CallId, NodeId, TopicPartition};
use crate::kraft::{Quorum, QuorumDisk};
use crate::log::Log;
use crate::metadata::controller::QuorumController;
use crate::node::{Command, CommandResult, Input, Loss, Out, Timer};
use crate::record::MetadataRecord;
use crate::replication::ReplicaDisk;
use crate::time::{Span, Time};
use crate::wire::ErrorCode;
use crate::zookeeper::{ZooKeeperDisk, ZooKeeperServer};
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The state that survives a process crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Disk {
    /// The metadata log and the quorum state.
    pub quorum: QuorumDisk,
    /// The logs of data partitions (brokers).
    pub replicas: ReplicaDisk,
    /// The ensemble's writes (ZooKeeper servers).
    pub zookeeper: ZooKeeperDisk,
    /// The clean-shutdown file, with the broker epoch of the incarnation that shut down gracefully (KIP-966).
    pub clean_shutdown_epoch: Option<BrokerEpoch>,
    /// A client's next incarnation. It starts with empty memory, except that record serial numbers continue.
    pub client: Option<Box<Process>>,
}

impl Disk {
    fn of_client(next_life: Process) -> Disk {
        Disk { client: Some(Box::new(next_life)), ..Disk::default() }
    }

    /// Applies a crash to the disk, and returns the number of records lost.
    pub fn crash(&mut self, loss: Loss) -> u64 {
        self.clean_shutdown_epoch = None;
        self.quorum.crash(loss) + self.replicas.crash(loss) + self.zookeeper.crash(loss)
    }
}

/// How long a controller that is shutting down waits for a new leader (`KafkaRaftClientDriver`).
const CONTROLLER_SHUTDOWN_TIMEOUT: Span = Span::secs(5);

/// A dedicated controller.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Controller {
    /// Voter or observer of the metadata quorum.
    pub quorum: Quorum,
    /// The active controller's logic.
    pub control: QuorumController,
    thread: thread::ControllerThread,
    settings: Arc<Settings>,
}

/// A simulated process of any kind.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Process {
    /// See [`Broker`].
    Broker(Box<Broker>),
    /// See [`Controller`].
    Controller(Box<Controller>),
    /// See [`ZooKeeperServer`].
    ZooKeeper(Box<ZooKeeperServer>),
    /// See [`Producer`].
    Producer(Box<Producer>),
    /// See [`Consumer`].
    Consumer(Box<Consumer>),
    /// See [`ExternalClient`].
    External(Box<ExternalClient>),
}

impl Controller {
    /// Creates a new incarnation of a controller. `quorum` is its replica of the metadata log.
    pub fn new(quorum: Quorum, settings: &Arc<Settings>) -> Controller {
        let control = QuorumController::new(settings.clone());
        Controller { quorum, control, thread: Default::default(), settings: settings.clone() }
    }

    fn on(&mut self, now: Time, input: Input, out: &mut Out) {
        match input {
            Input::Boot => {
                self.quorum.boot(now, out);
                self.control.boot(now);
            }
            Input::Deliver(envelope) => {
                if Quorum::handles_message(&envelope.message) {
                    self.quorum.on_message(now, envelope, out);
                } else {
                    self.offer(now, Input::Deliver(envelope), out);
                }
            }
            Input::Disconnected(node) => self.quorum.on_disconnected(now, node, out),
            Input::Fire(Timer::ControllerThread) => self.finish_event(now, out),
            Input::Fire(Timer::ControlledShutdown) => {
                return out.stop();
            }
            Input::Fire(timer) => {
                if Quorum::handles(timer) {
                    self.quorum.on_timer(now, timer, out);
                } else {
                    self.offer(now, Input::Fire(timer), out);
                }
            }
            Input::Call(call, command) => self.on_command(now, call, command, out),
        }
        self.control.on_progress(now, &mut self.quorum, out);
        if self.quorum.is_shut_down() {
            out.stop();
        }
    }

    /// Passes an input to the active controller, either immediately or through its thread's queue.
    fn offer(&mut self, now: Time, input: Input, out: &mut Out) {
        let work = self.settings.controller_work(self.control.partitions_of(now, &input));
        if !self.thread.is_busy() && work == Span::ZERO {
            return self.handle_event(now, input, out);
        }
        if !self.thread.is_busy() {
            out.arm(Timer::ControllerThread, work);
        }
        self.thread.push(input);
    }

    /// Completes the thread's current event and continues with the queued ones.
    fn finish_event(&mut self, now: Time, out: &mut Out) {
        while let Some(input) = self.thread.take() {
            self.handle_event(now, input, out);
            let partitions = self.thread.next().map_or(0, |next| self.control.partitions_of(now, next));
            let work = self.settings.controller_work(partitions);
            if work > Span::ZERO {
                return out.arm(Timer::ControllerThread, work);
            }
        }
    }

    fn handle_event(&mut self, now: Time, input: Input, out: &mut Out) {
        match input {
            Input::Deliver(envelope) => self.control.on_message(now, &mut self.quorum, envelope, out),
            Input::Fire(timer) => self.control.on_timer(now, &mut self.quorum, timer, out),
            Input::Call(call, command) => self.control.on_command(now, &mut self.quorum, call, command, out),
            Input::Boot | Input::Disconnected(_) => {}
        }
    }

    fn on_command(&mut self, now: Time, call: CallId, command: Command, out: &mut Out) {
        match command {
            Command::Resign => {
                let resigned = self.quorum.resign(now, out);
                let refused = CommandResult::Refused(ErrorCode::NotLeaderOrFollower);
                out.reply(call, if resigned { CommandResult::Done } else { refused });
            }
            Command::FailController => {
                let failed = self.control.fail(&mut self.quorum, out);
                let refused = CommandResult::Refused(ErrorCode::NotController);
                out.reply(call, if failed { CommandResult::Done } else { refused });
            }
            Command::Snapshot { clean } => {
                let made = self.control.make_snapshot(&mut self.quorum, out).is_some();
                let cleaned = clean && self.quorum.delete_before_latest_snapshot(out);
                out.reply(call, done_or_not(made || cleaned));
            }
            Command::ShutDown => {
                self.quorum.shut_down(now, out);
                out.arm(Timer::ControlledShutdown, CONTROLLER_SHUTDOWN_TIMEOUT);
                out.reply(call, CommandResult::Done);
            }
            Command::Append(count) => {
                let noops: Vec<_> = (0..count).map(|_| MetadataRecord::NoOp).collect();
                let appended = self.quorum.append(now, &noops, out);
                let refused = CommandResult::Refused(ErrorCode::NotLeaderOrFollower);
                out.reply(call, if appended.is_some() { CommandResult::Done } else { refused });
            }
            Command::AddVoter(key) => self.quorum.add_voter(call, key, out),
            Command::RemoveVoter(id) => self.quorum.remove_voter(now, call, id, out),
            Command::CreateTopic { .. }
            | Command::ConfigureTopic { .. }
            | Command::ElectLeader { .. }
            | Command::FenceBroker(_)
            | Command::UnregisterBroker(_)
            | Command::Reassign { .. }
            | Command::CreateTopicOn { .. }
            | Command::AddPartitions { .. }
            | Command::DeleteTopic(_) => self.offer(now, Input::Call(call, command), out),
            Command::Send { .. }
            | Command::SendValue { .. }
            | Command::SendWith { .. }
            | Command::SetClockOffset(_)
            | Command::SendTombstone { .. }
            | Command::SetRate { .. }
            | Command::Transaction(_)
            | Command::SetAcks(_)
            | Command::ExpireSession(_)
            | Command::FailAppend(_)
            | Command::AbortTransaction { .. }
            | Command::DeleteRecords { .. }
            | Command::DeleteGroup(_)
            | Command::Busy(_)
            | Command::CommitOffset { .. }
            | Command::ListOffsets { .. }
            | Command::Request(..)
            | Command::SetClientId(_)
            | Command::ResetOffsets { .. } => {
                out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest));
            }
        }
    }
}

/// The outcome of a command that may have nothing to do.
const fn done_or_not(done: bool) -> CommandResult {
    if done { CommandResult::Done } else { CommandResult::Refused(ErrorCode::InvalidRequest) }
}

impl Process {
    /// Handles one input.
    pub fn on(&mut self, now: Time, input: Input, out: &mut Out) {
        match self {
            Process::Broker(broker) => broker.on(now, input, out),
            Process::Controller(controller) => controller.on(now, input, out),
            Process::ZooKeeper(server) => server.on(now, input, out),
            Process::Producer(producer) => producer.on(now, input, out),
            Process::Consumer(consumer) => consumer.on(now, input, out),
            Process::External(client) => client.on(now, input, out),
        }
    }

    /// What this process would decide if it applied its rules at `now`: about one partition, or else about the quorum and
    /// the brokers' sessions. The caller sets the node, time and event of each decision.
    pub fn review(&self, now: Time, partition: Option<TopicPartition>) -> Vec<Decision> {
        let ((), mut decisions) = collect(|| match (self, partition) {
            (Process::Broker(broker), Some(id)) => {
                broker.replicas.review(now, &broker.image, id);
                if let Some(plane) = broker.zookeeper() {
                    plane.review_leader(&broker.image, id);
                }
            }
            (Process::Controller(controller), Some(id)) => controller.control.review_leader(id),
            (Process::Controller(controller), None) => {
                controller.quorum.review();
                controller.control.review_sessions(now);
            }
            (Process::ZooKeeper(server), None) => server.review(now),
            _ => {}
        });
        for decision in &mut decisions {
            decision.is_review = true;
            decision.changed = false;
        }
        decisions
    }

    /// The state left on disk when the process exits. `clean` is true after a graceful shutdown.
    pub fn into_disk(self, clean: bool) -> Disk {
        match self {
            Process::Broker(broker) => broker.into_disk(clean),
            Process::Controller(controller) => Disk { quorum: controller.quorum.disk, ..Disk::default() },
            Process::ZooKeeper(server) => Disk { zookeeper: server.disk, ..Disk::default() },
            Process::Producer(producer) => Disk::of_client(Process::Producer(Box::new(producer.restarted()))),
            Process::Consumer(consumer) => Disk::of_client(Process::Consumer(Box::new(consumer.restarted()))),
            Process::External(client) => Disk::of_client(Process::External(Box::new(client.restarted()))),
        }
    }

    /// Gives a client that has not booted yet these settings. Other processes are unchanged.
    pub fn configure_client(&mut self, settings: Arc<Settings>) {
        match self {
            Process::Producer(producer) => **producer = producer.restarted_with(settings),
            Process::Consumer(consumer) => **consumer = consumer.restarted_with(settings),
            Process::Broker(_) | Process::Controller(_) | Process::ZooKeeper(_) | Process::External(_) => {}
        }
    }

    /// Tells a simulated client that `broker` throttles it for `time` from `now`. The driver enforces quotas, and calls
    /// this just before it delivers the response that would carry the throttle time.
    pub fn throttle(&mut self, broker: NodeId, now: Time, time: Span) {
        match self {
            Process::Producer(producer) => producer.network.throttle(broker, now, time),
            Process::Consumer(consumer) => consumer.network.throttle(broker, now, time),
            Process::Broker(_) | Process::Controller(_) | Process::ZooKeeper(_) | Process::External(_) => {}
        }
    }

    /// The metadata quorum replica of a broker or controller.
    pub fn quorum(&self) -> Option<&Quorum> {
        match self {
            Process::Broker(broker) => broker.quorum(),
            Process::Controller(controller) => Some(&controller.quorum),
            Process::ZooKeeper(_) | Process::Producer(_) | Process::Consumer(_) | Process::External(_) => {
                None
            }
        }
    }

    /// Its copy of the metadata log, so that the simulator can share the storage of equal copies.
    pub fn metadata_log_mut(&mut self) -> Option<&mut Log<MetadataRecord>> {
        let quorum = match self {
            Process::Broker(broker) => &mut broker.kraft_mut()?.quorum,
            Process::Controller(controller) => &mut controller.quorum,
            _ => return None,
        };
        Some(&mut quorum.disk.log)
    }

    /// The active controller's logic, if this is a controller.
    pub fn control(&self) -> Option<&QuorumController> {
        match self {
            Process::Controller(controller) => Some(&controller.control),
            Process::Broker(_)
            | Process::ZooKeeper(_)
            | Process::Producer(_)
            | Process::Consumer(_)
            | Process::External(_) => None,
        }
    }

    /// The broker, if this process is one.
    pub fn broker(&self) -> Option<&Broker> {
        match self {
            Process::Broker(broker) => Some(broker),
            Process::Controller(_)
            | Process::ZooKeeper(_)
            | Process::Producer(_)
            | Process::Consumer(_)
            | Process::External(_) => None,
        }
    }
}
