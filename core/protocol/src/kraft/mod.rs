//! The metadata quorum: elections, the replicated metadata log and its high watermark (KIP-595, KIP-996).
//!
//! A [`Quorum`] is one replica, either a voter or an observer. It follows Raft's rules, but replication is pull-based:
//! followers fetch from the leader, and a leader that receives no fetches steps down. Higher layers read
//! [`Quorum::high_watermark`] and [`Quorum::log`] after each input; there are no callbacks.
//!
//! Reading order: [`role`] (replica states), `transition` (state changes), `vote` and `election` (the voter's and
//! candidate's sides of an election), `announce` (leadership changes), [`leader`] (progress and commits), `fetch` and
//! `follow` (the leader's and follower's sides of replication), `append` (writing records), [`snapshot`] (trimming the
//! log), `fetch_snapshot` (snapshot transfer), `send` (when requests are sent), [`connection`] (one request per
//! destination), [`voters`] (the current voter set), [`reconfig`] (how the leader changes it) and `join` (how a replica
//! joins it).
//!
//! The quorum interprets only its own control records. It maintains invariants K1-K15 and K17 of the checker's table.
//! All durable state is in [`QuorumDisk`]. Voters and observing controllers flush before they respond or fetch again (a
//! controller's `followersAlwaysFlush`). As in Kafka, an observing broker does not flush: a power loss empties its
//! metadata log, and it fetches again from the start.
//!
//! Instead of polling as Kafka does, the replica sends any due requests after each input. A violated invariant
//! (truncation below the high watermark, two leaders in one epoch) is fatal in Kafka; here the replica emits a note,
//! asks to exit and ignores further input.
//!
//! Source: `KafkaRaftClient`, `QuorumState`.
//!
//! Left out: cluster ids and endpoints; record batches (every record is its own batch, so divergence is detected at the
//! exact record).

pub mod connection;
pub mod corruption;
pub mod leader;
pub mod reconfig;
pub mod role;
pub mod snapshot;
pub mod voters;

mod announce;
mod append;
mod election;
mod fetch;
mod fetch_snapshot;
mod follow;
mod join;
mod seam;
mod send;
mod transition;
mod vote;

pub use announce::successor_backoff;
pub use fetch::MAX_FETCH_RECORDS;
pub use fetch_snapshot::Download;
pub use leader::{LeaderState, ParkedFetch, ReplicaState};
pub use reconfig::VoterChange;
pub(crate) use reconfig::VoterChangeRequester;
pub use role::{Ballots, Role, UpdatePeriod};
pub use send::MAX_FETCH_WAIT;
pub use snapshot::{Snapshot, Snapshots, Validity};

use crate::config::Settings;
use crate::epochs::LeaderEpochCache;
use crate::id::{Address, Correlation, LeaderEpoch, NodeId, NodeKind, NodeList, Offset, ReplicaKey};
use crate::log::Log;
use crate::node::{Effect, ElectionState, Loss, Out, Subsystem, Timer};
use crate::note::{HaltReason, Note};
use crate::record::MetadataRecord;
use crate::time::{Span, Time};
use crate::voters::VoterSet;
use crate::wire::{ApiVersionsResponse, Envelope, ErrorCode, Message};
use alloc::sync::Arc;
use alloc::vec::Vec;
use connection::{Connections, NO_PROGRESS_BACKOFF};
use serde::Serialize;
use voters::VoterHistory;

/// The state that survives a crash: the `quorum-state` file and the log directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct QuorumDisk {
    /// Epoch, leader and vote. Written before the role changes.
    pub election: ElectionState,
    /// The metadata log.
    pub log: Log<MetadataRecord>,
    /// The start offset of each epoch in the log.
    pub epochs: LeaderEpochCache,
    /// The frozen snapshots.
    pub snapshots: Snapshots,
}

impl QuorumDisk {
    /// Truncates the log and the epoch cache according to `loss`. Returns the number of records lost.
    pub fn crash(&mut self, loss: Loss) -> u64 {
        let before = self.log.end();
        let end = loss.new_end(self.log.flushed(), self.log.end());
        if self.log.truncate_to(end) {
            self.epochs.truncate_from_end(end);
        }
        self.truncate_to_latest_snapshot();
        before.saturating_sub(self.log.end())
    }
}

/// One replica of the metadata log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Quorum {
    /// The state that survives a crash.
    pub disk: QuorumDisk,
    me: ReplicaKey,
    /// The listener address of this incarnation.
    address: Address,
    voters: VoterHistory,
    /// Whether this replica is in the current voter set.
    votes: bool,
    /// The nodes to ask when looking for the leader.
    bootstrap: NodeList,
    pub(crate) settings: Arc<Settings>,
    role: Role,
    /// The high watermark of the current role. A new leader starts without one.
    hw: Option<Offset>,
    /// See [`Quorum::committed`].
    log_hw: Offset,
    connections: Connections,
    /// See [`Quorum::with_no_progress_backoff`].
    no_progress_backoff: Span,
    /// Whether this voter is unattached and its election timer has already expired.
    is_election_due: bool,
    /// The fetches that were parked when this replica was deposed without learning of a new leader, and their epoch.
    stranded: Vec<(ParkedFetch, LeaderEpoch)>,
    shutting_down: bool,
    halted: Option<HaltReason>,
}

impl Quorum {
    /// Creates a replica from this disk. `voters` apply until the log or a snapshot provides another set, and also
    /// serve as the bootstrap servers. The replica is an observer if `me` is not a voter. Call [`Quorum::boot`] first.
    pub fn new(me: ReplicaKey, voters: VoterSet, settings: Arc<Settings>, mut disk: QuorumDisk) -> Quorum {
        // Loading a log drops the cache entries of epochs that have no records (`LogLoader.load`).
        let end = disk.log.end();
        disk.epochs.truncate_from_end(end);
        disk.truncate_to_latest_snapshot();
        let history = VoterHistory::read(voters, &disk);
        Quorum {
            log_hw: disk.log.start(),
            disk,
            me,
            address: Address(0),
            votes: history.last().contains(me),
            voters: history,
            bootstrap: voters.ids(),
            settings,
            role: Role::Unattached {},
            hw: None,
            connections: Connections::default(),
            no_progress_backoff: NO_PROGRESS_BACKOFF,
            is_election_due: false,
            stranded: Vec::new(),
            shutting_down: false,
            halted: None,
        }
    }

    /// Sets `controller.quorum.bootstrap.servers`.
    #[must_use]
    pub fn with_bootstrap(self, bootstrap: NodeList) -> Quorum {
        Quorum { bootstrap, ..self }
    }

    /// Replaces [`NO_PROGRESS_BACKOFF`]. With zero, the replica retries immediately, as Kafka does.
    #[must_use]
    pub fn with_no_progress_backoff(self, no_progress_backoff: Span) -> Quorum {
        Quorum { no_progress_backoff, ..self }
    }

    /// Sets the listener address.
    #[must_use]
    pub fn at(self, address: Address) -> Quorum {
        Quorum { address, ..self }
    }

    /// The current role.
    pub const fn role(&self) -> &Role {
        &self.role
    }

    /// The epoch that this replica is in.
    pub const fn epoch(&self) -> LeaderEpoch {
        self.disk.election.leader_epoch
    }

    /// The leader of this epoch, if known. A resigned leader still names itself.
    pub const fn leader(&self) -> Option<NodeId> {
        self.disk.election.leader
    }

    /// The replica that it voted for in this epoch.
    pub const fn voted(&self) -> Option<ReplicaKey> {
        self.disk.election.voted
    }

    /// Whether it leads the quorum.
    pub const fn is_leader(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// The exclusive upper bound of the records that this replica knows to be committed. A new leader has none until a
    /// record of its epoch commits.
    pub const fn high_watermark(&self) -> Option<Offset> {
        self.hw
    }

    /// The highest high watermark seen in this incarnation, initially the log start offset. It never decreases,
    /// regardless of role, and the log is never truncated below it. Kafka's log tracks the same value.
    pub const fn committed(&self) -> Offset {
        self.log_hw
    }

    /// The current voters: the last set in the log, committed or not.
    pub fn voters(&self) -> &VoterSet {
        self.voters.last()
    }

    /// The log offset of the current voter set; `None` for the set that the replica started with.
    pub fn voters_offset(&self) -> Option<Offset> {
        self.voters.last_offset()
    }

    /// This replica.
    pub const fn me(&self) -> ReplicaKey {
        self.me
    }

    /// Whether this replica is not a voter.
    pub const fn is_observer(&self) -> bool {
        !self.votes
    }

    /// The metadata log.
    pub const fn log(&self) -> &Log<MetadataRecord> {
        &self.disk.log
    }

    /// The connections to the other replicas.
    pub const fn connections(&self) -> &Connections {
        &self.connections
    }

    /// Why the replica halted, if it did.
    pub const fn halted(&self) -> Option<HaltReason> {
        self.halted
    }

    /// Whether a requested graceful shutdown is complete: another leader is known, or there is no one to hand over to.
    pub fn is_shut_down(&self) -> bool {
        let other_leads = self.leader().is_some_and(|leader| leader != self.me.id);
        self.shutting_down && (self.is_observer() || self.voters().is_only(self.me) || other_leads)
    }

    /// Whether this message is for the quorum.
    pub const fn handles_message(message: &Message) -> bool {
        matches!(message.part(), Subsystem::Quorum)
    }

    /// Whether this timer belongs to the quorum.
    pub const fn handles(timer: Timer) -> bool {
        matches!(timer.part(), Subsystem::Quorum)
    }

    /// Handles a quorum message. Other messages are ignored.
    pub fn on_message(&mut self, now: Time, envelope: Envelope, out: &mut Out) {
        if self.halted.is_some() {
            return;
        }
        let Envelope { from, correlation, message, .. } = envelope;
        match message {
            Message::MetadataFetchRequest(request) => {
                self.on_fetch_request(now, from, correlation, &request, out)
            }
            Message::FetchSnapshotRequest(request) => {
                self.on_fetch_snapshot_request(now, from, correlation, &request, out);
            }
            Message::VoteRequest(request) => self.on_vote_request(from, correlation, &request, out),
            Message::BeginQuorumEpochRequest(request) => {
                self.on_begin_quorum_epoch(from, correlation, &request, out);
            }
            Message::EndQuorumEpochRequest(request) => {
                self.on_end_quorum_epoch(from, correlation, &request, out);
            }
            Message::AddRaftVoterRequest(request) => {
                self.on_add_voter(VoterChangeRequester::Node(from, correlation), &request, out);
            }
            Message::RemoveRaftVoterRequest(request) => {
                self.on_remove_voter(now, VoterChangeRequester::Node(from, correlation), &request, out);
            }
            Message::UpdateRaftVoterRequest(request) => {
                self.on_update_voter(now, from, correlation, &request, out);
            }
            Message::ApiVersionsRequest => {
                let error = ErrorCode::None;
                let kraft_version = (0, self.kraft_version());
                let response = ApiVersionsResponse { error, kraft_version };
                out.respond(from, correlation, Message::ApiVersionsResponse(response));
            }
            response => return self.on_response(now, from, correlation, response, out),
        }
        self.send_due_requests(out);
    }

    fn on_response(
        &mut self,
        now: Time,
        from: NodeId,
        correlation: Correlation,
        response: Message,
        out: &mut Out,
    ) {
        if !self.connections.expects(from, correlation) {
            return;
        }
        let error = match response {
            Message::MetadataFetchResponse(response) => self.on_fetch_response(response, out),
            Message::FetchSnapshotResponse(response) => self.on_fetch_snapshot_response(response, out),
            Message::VoteResponse(response) => self.on_vote_response(now, from, &response, out),
            Message::BeginQuorumEpochResponse(response) => {
                self.on_begin_quorum_epoch_response(from, &response, out)
            }
            Message::EndQuorumEpochResponse(response) => {
                self.on_end_quorum_epoch_response(from, &response, out)
            }
            Message::ApiVersionsResponse(response) => {
                self.on_api_versions_response(now, from, &response, out)
            }
            Message::AddRaftVoterResponse(response) => {
                self.on_voter_response(&response, ErrorCode::DuplicateVoter, out)
            }
            Message::RemoveRaftVoterResponse(response) => {
                self.on_voter_response(&response, ErrorCode::VoterNotFound, out)
            }
            Message::UpdateRaftVoterResponse(response) => self.on_update_voter_response(&response, out),
            _ => return,
        };
        // A role change may already have dropped this request.
        if self.connections.expects(from, correlation) {
            match error {
                ErrorCode::None => self.connections.succeed(from),
                ErrorCode::FencedLeaderEpoch
                | ErrorCode::NotLeaderOrFollower
                | ErrorCode::UnknownLeaderEpoch
                | ErrorCode::InvalidVoterKey => self.connections.pause(from, self.no_progress_backoff, out),
                _ => self.connections.back_off(from, self.settings.controller_quorum_retry_backoff, out),
            }
        }
        self.send_due_requests(out);
        self.connections.settle(from, out);
    }

    /// Handles a broken connection to `node`: fails the in-flight request and drops the node's parked fetch.
    pub fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        if self.halted.is_some() {
            return;
        }
        for (parked, _) in self.unpark_fetches_of(node) {
            if let Role::Leader(leader) = &mut self.role {
                leader.abandon(&parked, now);
            }
            out.disarm(Timer::ParkedFetch(node));
        }
        if self.connections.awaits(node) {
            self.connections.disconnect(node, self.settings.controller_quorum_retry_backoff, out);
            self.on_new_voter_unreachable(node, out);
            self.send_due_requests(out);
        }
    }

    /// Handles a quorum timer. Other timers are ignored.
    pub fn on_timer(&mut self, now: Time, timer: Timer, out: &mut Out) {
        if self.halted.is_some() {
            return;
        }
        match timer {
            Timer::Election => self.on_election_timeout(now, out),
            Timer::QuorumFetch => self.on_fetch_timeout(now, out),
            Timer::CheckQuorum => self.on_check_quorum_timeout(out),
            Timer::BeginQuorumEpoch => self.announce_leadership(now, out),
            Timer::AppendLinger => self.append_pending(now, out),
            Timer::CandidateBackoff => self.on_candidate_backoff_over(now, out),
            Timer::QuorumRequest(node) => return self.on_request_timeout(node, out),
            Timer::QuorumBackoff(node) => self.connections.make_ready(node),
            Timer::ParkedFetch(node) => self.on_parked_fetch_timeout(node, out),
            Timer::VoterChange => self.on_voter_change_timeout(out),
            Timer::UpdateVoterSet => self.on_update_period_over(),
            _ => return,
        }
        self.send_due_requests(out);
    }

    /// Reports a candidate's tally or a leader's commit as of now.
    pub(crate) fn review(&self) {
        self.count_votes();
        if let Some(leader) = self.role.as_leader() {
            leader.new_high_watermark(self.hw, self.log_hw);
        }
    }

    /// Halts the replica permanently.
    pub(crate) fn halt(&mut self, reason: HaltReason, offset: Offset, out: &mut Out) {
        self.halted = Some(reason);
        out.note(Note::QuorumHalted { reason, epoch: self.epoch(), offset, hw: self.log_hw });
        out.effects.push(Effect::Exit { clean: false });
    }

    /// Whether fetched records are flushed before they are acknowledged.
    fn flushes(&self) -> bool {
        let may_vote = !self.is_observer() || self.me.id.kind() == NodeKind::Controller;
        may_vote && self.settings.features.flush_before_ack
    }

    /// Emits a note with the reason a request was rejected.
    fn note_refusal(&self, from: NodeId, error: ErrorCode, out: &mut Out) {
        out.note(Note::QuorumRequestRefused { from, error, epoch: self.epoch() });
    }
}
