//! A test harness for the ZooKeeper-mode controller: a single-member ensemble with no network, brokers that accept
//! every request, and a clock.
//!
//! A request is executed only when it is answered, so a case can interleave other actions with requests.

use crate::harness::Clock;
use crate::plain;
use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{CallId, Correlation, NodeId, NodeList, TopicId};
use kraftscope_protocol::node::{Command, CommandResult, Effect, Out, Timer};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{
    ControlMessage, Envelope, ErrorCode, Message, Proposal, WatchKind, ZkReply, ZkRequest,
};
use kraftscope_protocol::zk_controller::{KafkaController, ZooKeeper};
use kraftscope_protocol::znode::{Op, Path, SessionId, ZooKeeperError, Zxid};
use kraftscope_protocol::zookeeper::client::{Caller, ClientEvent};
use kraftscope_protocol::zookeeper::database::{ApplyResult, Database};
use kraftscope_protocol::zookeeper::tree::Tree;
use kraftscope_protocol::zookeeper::watches::WatchManager;
use kraftscope_simulator::world::words::Names;

type Answer = Result<ZkReply, ZooKeeperError>;

/// The ensemble as seen by one broker's client.
#[derive(Debug)]
pub(super) struct Ensemble {
    database: Database,
    watches: WatchManager,
    client: NodeId,
    session: SessionId,
    requests_in_flight: VecDeque<(u32, Vec<ZkRequest>)>,
    /// Events not yet delivered to the client.
    events: VecDeque<ClientEvent>,
}

impl ZooKeeper for Ensemble {
    fn ask(&mut self, _: Time, tag: u32, requests: Vec<ZkRequest>, _: &mut Out) {
        self.requests_in_flight.push_back((tag, requests));
    }
}

impl Ensemble {
    fn new(client: NodeId) -> Ensemble {
        Ensemble {
            database: Database::default(),
            watches: WatchManager::default(),
            client,
            session: SessionId(0),
            requests_in_flight: VecDeque::new(),
            events: VecDeque::new(),
        }
    }

    pub(super) fn tree(&self) -> &Tree {
        self.database.tree()
    }

    fn apply(&mut self, proposal: &Proposal) -> ApplyResult {
        let mut changes = Vec::new();
        let zxid = Zxid(self.database.zxid().0 + 1);
        let applied = self.database.apply(zxid, Some(proposal), &mut changes);
        for change in changes {
            let mut fired = Vec::new();
            self.watches.fire(&change, &mut fired);
            let mine = fired.into_iter().filter(|(client, ..)| *client == self.client);
            self.events.extend(mine.map(|(_, path, event)| ClientEvent::Watch(path, event)));
        }
        applied
    }

    /// Returns a broker's session, opening one if necessary.
    pub(super) fn session_of(&mut self, broker: NodeId) -> SessionId {
        let known = self.database.sessions().iter().find(|(_, session)| session.client == broker);
        if let Some((id, _)) = known {
            return *id;
        }
        let opened = self.apply(&Proposal::CreateSession { client: broker, timeout: Span::secs(18) });
        if let ApplyResult::Opened(session) = opened { session } else { SessionId(0) }
    }

    /// Executes a write on behalf of a broker.
    pub(super) fn write(&mut self, broker: NodeId, ops: Vec<Op>) -> Result<(), String> {
        let session = self.session_of(broker);
        match self.apply(&Proposal::Write { session, ops }) {
            ApplyResult::Written(Err((_, error))) => {
                Err(alloc::format!("ZooKeeper rejected the write: {error:?}"))
            }
            _ => Ok(()),
        }
    }

    /// Ends a broker's session.
    pub(super) fn end_session(&mut self, broker: NodeId) {
        let session = self.session_of(broker);
        self.apply(&Proposal::CloseSession { session, expired: true });
    }

    /// Executes the controller's oldest pending batch of requests, if there is one.
    fn answer_next(&mut self) -> bool {
        let Some((tag, requests)) = self.requests_in_flight.pop_front() else { return false };
        let answers = requests.into_iter().map(|request| self.answer(request)).collect();
        self.events.push_back(ClientEvent::Answer(Caller::Controller, tag, answers));
        true
    }

    fn answer(&mut self, request: ZkRequest) -> Answer {
        if !self.database.sessions().contains_key(&self.session) {
            return Err(ZooKeeperError::SessionExpired);
        }
        match request {
            ZkRequest::GetData(path, watch) => {
                let node = self.read(path)?;
                self.watch(path, WatchKind::Data, watch);
                Ok(ZkReply::Data(node.0, node.1))
            }
            ZkRequest::Exists(path, watch) => {
                self.watch(path, WatchKind::Exists, watch);
                self.read(path).map(|(_, stat)| ZkReply::Done(path, stat))
            }
            ZkRequest::GetChildren(path, watch) => {
                let (_, stat) = self.read(path)?;
                self.watch(path, WatchKind::Children, watch);
                Ok(ZkReply::Children(self.tree().children(path).map(|(path, _)| path).collect(), stat))
            }
            ZkRequest::Write(op) => match self.write_as_client(alloc::vec![op]) {
                Ok(mut done) => {
                    done.pop().map(|(path, stat)| ZkReply::Done(path, stat)).ok_or(ZooKeeperError::NoNode)
                }
                Err((_, error)) => Err(error),
            },
            ZkRequest::Multi(ops) => match self.write_as_client(ops) {
                Ok(done) => Ok(ZkReply::Multi(done)),
                Err((at, error)) => Ok(ZkReply::MultiRefused(at, error)),
            },
        }
    }

    fn write_as_client(&mut self, ops: Vec<Op>) -> kraftscope_protocol::zookeeper::tree::WriteResult {
        match self.apply(&Proposal::Write { session: self.session, ops }) {
            ApplyResult::Written(written) => written,
            _ => Err((0, ZooKeeperError::SessionExpired)),
        }
    }

    fn read(
        &self,
        path: Path,
    ) -> Result<(kraftscope_protocol::znode::Data, kraftscope_protocol::znode::Stat), ZooKeeperError> {
        let node = self.tree().get(path).ok_or(ZooKeeperError::NoNode)?;
        Ok((node.data.clone(), node.stat))
    }

    fn watch(&mut self, path: Path, kind: WatchKind, watch: bool) {
        if watch {
            self.watches.add(self.client, path, kind);
        }
    }
}

/// The controller and its test harness.
#[derive(Debug)]
pub(super) struct Harness {
    pub(super) clock: Clock,
    pub(super) me: NodeId,
    pub(super) controller: KafkaController,
    pub(super) zk: Ensemble,
    /// Brokers that do not respond.
    pub(super) silent: NodeList,
    /// Whether ZooKeeper's responses are held back.
    pub(super) held: bool,
    out: Out,
    /// Broker responses not yet delivered.
    responses: VecDeque<Envelope>,
    calls: u64,
    printed: Vec<String>,
}

impl Harness {
    pub(super) fn new(me: NodeId, settings: Settings) -> Harness {
        Harness {
            clock: Clock::new(Time(1_000_000)),
            me,
            controller: KafkaController::new(me, Arc::new(settings)),
            zk: Ensemble::new(me),
            silent: NodeList::EMPTY,
            held: false,
            out: Out::new(1),
            responses: VecDeque::new(),
            calls: 0,
            printed: Vec::new(),
        }
    }

    /// Returns the output since the last call.
    pub(super) fn take_output(&mut self) -> String {
        core::mem::take(&mut self.printed).join("\n")
    }

    /// Opens a session for the controller's broker and notifies the controller that the broker has registered.
    pub(super) fn register(&mut self, names: &Names) {
        self.zk.session = self.zk.session_of(self.me);
        self.controller.on_registered(self.clock.now, &mut self.zk, &mut self.out);
        self.run(names);
    }

    /// Expires the session of the controller's broker and notifies the controller.
    pub(super) fn expire(&mut self, names: &Names) {
        self.zk.end_session(self.me);
        self.zk.watches.clear();
        self.zk.events.clear();
        self.zk.events.push_back(ClientEvent::Expired);
        while self.zk.answer_next() {}
        let held = core::mem::take(&mut self.held);
        while let Some(event) = self.zk.events.pop_front() {
            self.controller.on_event(self.clock.now, &event, &mut self.zk, &mut self.out);
            self.absorb(names);
        }
        self.held = held;
    }

    /// Delivers a request from a broker.
    pub(super) fn deliver(&mut self, from: NodeId, message: Message, names: &Names) {
        let envelope = Envelope { from, to: self.me, correlation: Correlation(1), message };
        self.controller.on_message(self.clock.now, &mut self.zk, envelope, &mut self.out);
        self.run(names);
    }

    /// Submits an admin command.
    pub(super) fn call(&mut self, command: Command, names: &Names) {
        self.calls += 1;
        self.controller.on_command(self.clock.now, &mut self.zk, CallId(self.calls), command, &mut self.out);
        self.run(names);
    }

    /// Notifies the controller that unclean leader election was enabled for a topic.
    pub(super) fn unclean_enabled(&mut self, topic: TopicId, names: &Names) {
        self.controller.on_unclean_election_enabled(self.clock.now, &mut self.zk, topic, &mut self.out);
        self.run(names);
    }

    /// Breaks the connection to a broker.
    pub(super) fn disconnect(&mut self, broker: NodeId, names: &Names) {
        self.controller.on_disconnected(broker, &mut self.out);
        self.run(names);
    }

    /// Advances the clock.
    pub(super) fn advance(&mut self, span: Span, names: &Names) -> Result<(), String> {
        let mut passing = self.clock.pass(span);
        while let Some(timer) = self.clock.next(&mut passing)? {
            self.fire(timer, names);
            self.run(names);
        }
        Ok(())
    }

    /// Delivers one batch of ZooKeeper responses, even while they are held back.
    pub(super) fn step(&mut self, names: &Names) {
        if self.zk.events.is_empty() {
            self.zk.answer_next();
        }
        while let Some(event) = self.zk.events.pop_front() {
            self.controller.on_event(self.clock.now, &event, &mut self.zk, &mut self.out);
        }
        self.run(names);
    }

    /// Runs until nothing is left to do at the current time. The event thread's own work takes no time here.
    pub(super) fn run(&mut self, names: &Names) {
        loop {
            self.absorb(names);
            if let Some(response) = self.responses.pop_front() {
                self.controller.on_message(self.clock.now, &mut self.zk, response, &mut self.out);
            } else if self.clock.is_armed(Timer::ControllerThread) {
                self.fire(Timer::ControllerThread, names);
            } else if self.held {
                return;
            } else if let Some(event) = self.zk.events.pop_front() {
                self.controller.on_event(self.clock.now, &event, &mut self.zk, &mut self.out);
            } else if !self.zk.answer_next() {
                return;
            }
        }
    }

    fn fire(&mut self, timer: Timer, names: &Names) {
        self.clock.disarm(timer);
        self.controller.on_timer(self.clock.now, &mut self.zk, timer, &mut self.out);
        self.absorb(names);
    }

    fn absorb(&mut self, names: &Names) {
        for effect in core::mem::take(&mut self.out.effects) {
            match effect {
                Effect::Send { to, correlation, message } => self.sent(to, correlation, &message, names),
                Effect::Reply(_, CommandResult::Done) => self.printed.push(String::from("NONE")),
                Effect::Reply(_, CommandResult::Refused(error)) => {
                    self.printed.push(String::from(error.name()))
                }
                Effect::Note(note) => self.printed.push(plain::note(&note, names)),
                Effect::Arm(timer, range) => self.clock.arm(timer, *range.start()),
                Effect::Disarm(timer) => self.clock.disarm(timer),
                Effect::Exit { .. } => {}
            }
        }
    }

    fn sent(&mut self, to: NodeId, correlation: Correlation, message: &Message, names: &Names) {
        self.printed.extend(super::zk_messages::show(to, message, names));
        let Message::Control(request) = message else { return };
        let response = match **request {
            ControlMessage::LeaderAndIsrRequest(_) => {
                ControlMessage::LeaderAndIsrResponse(ErrorCode::None, Vec::new())
            }
            ControlMessage::UpdateMetadataRequest(_) => {
                ControlMessage::UpdateMetadataResponse(ErrorCode::None)
            }
            ControlMessage::StopReplicaRequest(_) => {
                ControlMessage::StopReplicaResponse(ErrorCode::None, Vec::new())
            }
            _ => return,
        };
        if !self.silent.contains(to) {
            let message = Message::Control(Box::new(response));
            self.responses.push_back(Envelope { from: to, to: self.me, correlation, message });
        }
    }
}
