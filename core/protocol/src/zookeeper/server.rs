//! An ensemble member. It follows or leads, applies committed transactions, and serves clients while there is a leader.
//!
//! Reads are served from the local database; writes go to the leader and return through the log. A member without a
//! leader closes its client connections, and the clients try another member.
//!
//! Invariants: a member serves only committed data. Its clients see writes in a single order, and see a watch event
//! before any response that reflects the change.
//! Source: `QuorumPeer`, `Leader`, `Learner`, `LearnerHandler`, `FinalRequestProcessor`.
//!
//! Left out: ZAB itself. The members replicate the log with push-based Raft, which gives the same guarantees: one
//! leader per epoch, a single order, and no loss of committed data. ZAB's discovery and synchronisation phases (DIFF,
//! TRUNC, SNAP) correspond to Raft's log matching, and UPTODATE to the commit of the leader's first entry. ZooKeeper's
//! leader acknowledges in any order and sends separate commit messages; here the next AppendEntries carries the commit.
//! There are no snapshots, so a member replays its whole log at startup. Observers, reconfiguration, local sessions and
//! quotas are not simulated either.

use super::ZooKeeperDisk;
use super::connection::Connection;
use super::database::Database;
use super::seam;
use super::sessions::{SessionTracker, TICK};
use super::stream::Stream;
use super::watches::WatchManager;
use super::work::Work;
use crate::alarms::Alarms;
use crate::config::Settings;
use crate::decision::report;
use crate::id::{CallId, Correlation, LeaderEpoch, NodeId, NodeKind, NodeList, Offset};
use crate::node::{Command, CommandResult, Input, Out, Timer};
use crate::note::Note;
use crate::raft::{RaftEvent, RaftGroup, RaftOptions, RaftOut};
use crate::short::{ShortMap, ShortSet};
use crate::time::{Span, Time};
use crate::wire::{Envelope, ErrorCode, Message, Proposal, Txn, ZooKeeperMessage};
use crate::znode::{SessionId, Zxid};
use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// `syncLimit` of 5 ticks: how long a leader and its followers may go without hearing from each other.
pub const SYNC_LIMIT: Span = Span(TICK.0 * 5);
/// How often the leader pings its followers, which respond with their active sessions.
pub(super) const PING: Span = Span(TICK.0 / 2);
/// The election timeout range: `FastLeaderElection.finalizeWait` plus jitter between members.
const ELECTION: (Span, Span) = (Span::millis(200), Span::millis(400));
/// Maximum number of transactions in one message.
const MAX_TXNS_PER_MESSAGE: u32 = 1000;

/// A member's role in the ensemble.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum ServerState {
    /// The member has not applied the first entry of a current leader.
    Looking,
    /// The member is a follower.
    Following { epoch: LeaderEpoch, leader: NodeId, link: Stream, touched: ShortSet<SessionId> },
    /// The member is the leader.
    Leading { epoch: LeaderEpoch, tracker: SessionTracker, links: ShortMap<NodeId, Stream> },
}

/// One member of a ZooKeeper ensemble.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ZooKeeperServer {
    /// This member's id.
    pub me: NodeId,
    /// All members of the ensemble.
    pub members: NodeList,
    pub(super) settings: Arc<Settings>,
    /// The state that survives a crash.
    pub disk: ZooKeeperDisk,
    pub(super) raft: RaftGroup,
    pub(super) database: Database,
    /// The next entry to apply.
    pub(super) applied: Offset,
    pub(super) state: ServerState,
    pub(super) watches: WatchManager,
    pub(super) clients: ShortMap<NodeId, Connection>,
    /// The numbers of each client's latest connections, oldest first. They are kept after the connections close.
    pub(super) opened: ShortMap<NodeId, Vec<u32>>,
    /// The client waiting for each of this member's proposals (a write or a session), by proposal number.
    pub(super) awaiting: ShortMap<u64, NodeId>,
    pub(super) next_number: u64,
    /// Proposals not yet sent to the leader.
    pub(super) outbox: Vec<(u64, Proposal)>,
    pub(super) work: VecDeque<Work>,
    /// When the first item in `work` finishes.
    pub(super) busy: Option<Time>,
    pub(super) alarms: Alarms,
}

impl ZooKeeperServer {
    /// Creates a new incarnation of a member.
    pub fn new(
        me: NodeId,
        members: NodeList,
        settings: Arc<Settings>,
        disk: ZooKeeperDisk,
    ) -> ZooKeeperServer {
        let options = RaftOptions {
            election: ELECTION,
            silence: Some(SYNC_LIMIT),
            heartbeat: PING,
            max_entries: MAX_TXNS_PER_MESSAGE,
            pre_vote: true,
            check_quorum: true,
            ..RaftOptions::default()
        };
        ZooKeeperServer {
            me,
            members,
            settings,
            disk,
            raft: RaftGroup::new(me, members, options),
            database: Database::default(),
            applied: Offset(0),
            state: ServerState::Looking,
            watches: WatchManager::default(),
            clients: ShortMap::new(),
            opened: ShortMap::new(),
            awaiting: ShortMap::new(),
            next_number: 0,
            outbox: Vec::new(),
            work: VecDeque::new(),
            busy: None,
            alarms: Alarms::default(),
        }
    }

    /// Handles one input.
    pub fn on(&mut self, now: Time, input: Input, out: &mut Out) {
        match input {
            Input::Boot => {
                // Proposals numbered by an earlier incarnation may still be committed.
                self.next_number = now.0;
                self.with_raft(now, out, |raft, disk, out| raft.boot(disk, now, out));
            }
            Input::Deliver(envelope) => self.on_message(now, envelope, out),
            Input::Disconnected(node) => self.on_disconnected(now, node, out),
            Input::Fire(timer) => self.on_timer(now, timer, out),
            Input::Call(call, command) => self.on_command(call, command, out),
        }
        self.settle(now, out);
    }

    fn on_message(&mut self, now: Time, envelope: Envelope, out: &mut Out) {
        let Envelope { from, correlation, message, .. } = envelope;
        let Message::ZooKeeper(message) = message else { return };
        if from.kind() != NodeKind::ZooKeeper {
            return self.on_client_message(now, from, correlation, *message, out);
        }
        match *message {
            ZooKeeperMessage::Peer(message) => {
                self.with_raft(now, out, |raft, disk, out| raft.on_message(disk, now, from, message, out));
            }
            message => self.on_link(now, from, correlation, message, out),
        }
    }

    fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        if node.kind() != NodeKind::ZooKeeper {
            return self.forget_client(node);
        }
        if self.raft.leader() == Some(node) {
            self.with_raft(now, out, |raft, _, out| raft.lose_leader(now, out));
        }
        self.raft.lose_follower(node);
        if let ServerState::Leading { links, .. } = &mut self.state {
            links.remove(&node);
        }
    }

    fn on_timer(&mut self, now: Time, timer: Timer, out: &mut Out) {
        self.alarms.fired(timer);
        match timer {
            Timer::ZooKeeperElection => {
                self.with_raft(now, out, |raft, disk, out| raft.on_deadline(disk, now, out));
            }
            Timer::ZooKeeperTick => self.expire_sessions(now),
            Timer::ZooKeeperLearnerPing => self.touch_leader(out),
            Timer::ZooKeeperWork => self.finish_work(now, out),
            _ => {}
        }
    }

    fn on_command(&mut self, call: CallId, command: Command, out: &mut Out) {
        let outcome = match command {
            Command::ShutDown => {
                out.stop();
                CommandResult::Done
            }
            Command::ExpireSession(client) if self.is_serving() => self.expire_client(client),
            _ => CommandResult::Refused(ErrorCode::InvalidRequest),
        };
        out.reply(call, outcome);
    }

    /// Expires this client's sessions even though the client is alive.
    fn expire_client(&mut self, client: NodeId) -> CommandResult {
        let of_client =
            |(session, is): (&SessionId, &super::Session)| (is.client == client).then_some(*session);
        let sessions: Vec<SessionId> = self.database.sessions().iter().filter_map(of_client).collect();
        if sessions.is_empty() {
            return CommandResult::Refused(ErrorCode::InvalidRequest);
        }
        seam::expiry_by_operator(client);
        for session in sessions {
            self.propose(None, Proposal::CloseSession { session, expired: true });
        }
        CommandResult::Done
    }

    fn expire_sessions(&mut self, now: Time) {
        seam::sessions(self, now);
        let ServerState::Leading { tracker, .. } = &mut self.state else { return };
        for session in tracker.take_expired(now) {
            self.propose(None, Proposal::CloseSession { session, expired: true });
        }
    }

    /// Reports the ensemble's tally or commit, and every session, as of now.
    pub(crate) fn review(&self, now: Time) {
        self.raft.review(&self.disk);
        seam::sessions(self, now);
    }

    /// Runs an action on the Raft group, sends its messages and reports its events.
    pub(super) fn with_raft(
        &mut self,
        now: Time,
        out: &mut Out,
        act: impl FnOnce(&mut RaftGroup, &mut ZooKeeperDisk, &mut RaftOut<Txn>),
    ) {
        report!(enter_group(None));
        let mut raft_out = RaftOut::new(out.dice);
        act(&mut self.raft, &mut self.disk, &mut raft_out);
        let committed = |event: &RaftEvent| matches!(event, RaftEvent::Committed { .. });
        if self.raft.is_leader() && raft_out.happened.iter().any(committed) {
            // COMMIT: notify the followers immediately.
            self.raft.begin_round(&self.disk, now, &mut raft_out);
        }
        out.dice = raft_out.dice;
        for (to, message) in raft_out.send {
            let message = Message::ZooKeeper(Box::new(ZooKeeperMessage::Peer(message)));
            out.send(to, Correlation(0), message);
        }
        for event in raft_out.happened {
            match event {
                RaftEvent::BecameLeader { epoch, votes, .. } => {
                    out.note(Note::EnsembleLeaderElected { epoch, members: votes });
                }
                RaftEvent::Resigned { epoch } => out.note(Note::EnsembleMajorityLost { epoch }),
                RaftEvent::ElectionStarted { .. }
                | RaftEvent::Voted { .. }
                | RaftEvent::VoteRefused { .. }
                | RaftEvent::BecameFollower { .. }
                | RaftEvent::Replicated { .. }
                | RaftEvent::Truncated { .. }
                | RaftEvent::Committed { .. } => {}
            }
        }
    }

    /// Runs after every input: applies commits, updates the role, starts work, forwards proposals and arms timers.
    fn settle(&mut self, now: Time, out: &mut Out) {
        self.apply_committed(now, out);
        self.update_state(now, out);
        self.start_work(now, out);
        self.set_alarms(now, out);
    }

    /// The leader this member may serve under, which requires having applied that leader's first entry.
    fn current_leader(&self) -> Option<NodeId> {
        let last = self.applied.0.checked_sub(1).and_then(|last| self.disk.log.get(Offset(last)));
        if last?.epoch == self.disk.epoch { self.raft.leader() } else { None }
    }

    fn update_state(&mut self, now: Time, out: &mut Out) {
        let epoch = self.disk.epoch;
        let leader = self.current_leader();
        let unchanged = match &self.state {
            ServerState::Looking => leader.is_none(),
            ServerState::Following { epoch: of, leader: under, .. } => leader == Some(*under) && *of == epoch,
            ServerState::Leading { epoch: of, .. } => leader == Some(self.me) && *of == epoch,
        };
        if unchanged {
            return;
        }
        if let ServerState::Following { epoch, .. } | ServerState::Leading { epoch, .. } = self.state {
            out.note(Note::EnsembleLeaderLost { epoch });
            self.drop_clients(out);
        }
        self.state = match leader {
            None => ServerState::Looking,
            Some(leader) if leader == self.me => {
                let mut tracker = SessionTracker::default();
                for (session, is) in self.database.sessions() {
                    tracker.add(now, *session, is.timeout, None);
                }
                ServerState::Leading { epoch, tracker, links: ShortMap::new() }
            }
            Some(leader) => ServerState::Following {
                epoch,
                leader,
                link: Stream::new(now.as_millis() as u32),
                touched: ShortSet::new(),
            },
        };
    }

    fn set_alarms(&mut self, now: Time, out: &mut Out) {
        let deadline = self.raft.deadline();
        self.alarms.set(Timer::ZooKeeperElection, Some(deadline), now, out);
        let tick = match &self.state {
            ServerState::Leading { tracker, .. } => tracker.next(),
            ServerState::Looking | ServerState::Following { .. } => None,
        };
        self.alarms.set(Timer::ZooKeeperTick, tick, now, out);
        let ping = match self.state {
            ServerState::Following { .. } => {
                self.alarms.due(Timer::ZooKeeperLearnerPing).or(Some(now + PING))
            }
            ServerState::Looking | ServerState::Leading { .. } => None,
        };
        self.alarms.set(Timer::ZooKeeperLearnerPing, ping, now, out);
        self.alarms.set(Timer::ZooKeeperWork, self.busy, now, out);
    }

    /// Whether this member accepts clients.
    pub const fn is_serving(&self) -> bool {
        !matches!(self.state, ServerState::Looking)
    }

    /// Whether this member leads the ensemble.
    pub const fn is_leader(&self) -> bool {
        matches!(self.state, ServerState::Leading { .. })
    }

    /// This member's Raft state.
    pub const fn raft(&self) -> &RaftGroup {
        &self.raft
    }

    /// The tree and sessions as of the last applied transaction.
    pub const fn database(&self) -> &Database {
        &self.database
    }

    /// Mutable access to the database, only for tests that construct an invalid state.
    pub const fn database_mut(&mut self) -> &mut Database {
        &mut self.database
    }

    /// The tree as of the last applied transaction.
    pub fn tree(&self) -> &super::Tree {
        self.database.tree()
    }

    /// The id of the last applied transaction.
    pub const fn zxid(&self) -> Zxid {
        self.database.zxid()
    }

    /// The watches set by this member's clients.
    pub const fn watches(&self) -> &WatchManager {
        &self.watches
    }

    /// The session tracker, if this member is the leader.
    pub const fn tracker(&self) -> Option<&SessionTracker> {
        match &self.state {
            ServerState::Leading { tracker, .. } => Some(tracker),
            ServerState::Looking | ServerState::Following { .. } => None,
        }
    }

    /// The connected clients and their sessions. The id is 0 while a session is being opened.
    pub fn clients(&self) -> impl Iterator<Item = (NodeId, SessionId)> + '_ {
        self.clients.iter().map(|(client, connection)| (*client, connection.session))
    }
}
