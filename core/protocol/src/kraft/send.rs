//! Sends the requests that are due after an input.
//!
//! A nominee sends Vote to every voter that has not responded, a resigned leader notifies every voter that has not
//! acknowledged, a follower fetches from its leader, and a replica without a leader queries a random voter. At most one
//! request per destination is outstanding, and at most one fetch in total.
//!
//! Source: `KafkaRaftClient.poll*`, `maybeSendFetchToBestNode`, `RequestManager.findReadyBootstrapServer`.
//!
//! Left out: a replica querying itself for the leader.

use super::Quorum;
use super::connection::ConnectionState;
use super::role::Role;
use crate::id::NodeId;
use crate::node::Out;
use crate::quorum::Tally;
use crate::time::Span;
use crate::wire::{EndQuorumEpochRequest, Message, MetadataFetchRequest, VoteRequest};

/// `MAX_FETCH_WAIT_MS`: how long a leader may delay a fetch response.
pub const MAX_FETCH_WAIT: Span = Span::millis(500);

impl Quorum {
    /// Sends the requests that are due in the current role.
    pub(super) fn send_due_requests(&mut self, out: &mut Out) {
        if self.halted.is_some() {
            return;
        }
        self.maybe_resign(out);
        match self.role {
            Role::Leader(_) | Role::Candidate { backing_off: true, .. } => {}
            Role::Follower { .. } | Role::Unattached {} if self.shutting_down => {}
            // Kafka checks a role's timer before it sends that role's requests.
            Role::Follower { succeeds_after: Some(Span::ZERO), .. } => {}
            Role::Unattached {} if self.is_election_due => {}
            Role::Follower { leader, .. } => self.fetch_from(leader, out),
            Role::Unattached {} => self.discover_leader(out),
            Role::Prospective { .. } | Role::Candidate { .. } => self.ask_for_votes(out),
            Role::Resigned { .. } => self.send_end_quorum_epoch(out),
        }
    }

    /// Fetches from the leader, or looks for a newer one while the leader cannot be reached.
    fn fetch_from(&mut self, leader: NodeId, out: &mut Out) {
        if self.maybe_change_voters(leader, out) || self.connections.has_request_in_flight() {
            return;
        }
        if self.connections.is_ready(leader) {
            if self.download().is_some() {
                self.send_fetch_snapshot(leader, out);
            } else {
                self.send_fetch(leader, out);
            }
        } else if !self.connections.is_paused(leader) {
            self.discover_leader(out);
        }
    }

    fn send_fetch(&mut self, to: NodeId, out: &mut Out) {
        let request = MetadataFetchRequest {
            replica: self.me,
            current_leader_epoch: self.epoch(),
            fetch_offset: self.disk.log.end(),
            last_fetched_epoch: self.disk.last_epoch(),
            max_wait: MAX_FETCH_WAIT,
            high_watermark: if self.settings.features.fetch_carries_hw { self.hw } else { None },
        };
        let timeout = self.settings.controller_quorum_request_timeout;
        self.connections.send(to, timeout, Message::MetadataFetchRequest(request), out);
    }

    /// Sends a fetch to a random bootstrap server to discover the leader, unless a recent response from another server
    /// had no new information. Before 4.0, only observers do this.
    pub(super) fn discover_leader(&mut self, out: &mut Out) {
        let may = self.is_observer() || self.settings.features.unattached_voter_fetches;
        if !may || self.connections.has_request_in_flight() || self.connections.has_pause(self.leader()) {
            return;
        }
        let others = self.bootstrap.without(self.me.id);
        let ready = |&id: &NodeId| self.connections.is_ready(id);
        if !others.as_slice().iter().any(ready) {
            return;
        }
        let first = out.pick(others.len()) as usize;
        let all = others.len() as usize;
        let chosen = others.as_slice().iter().cycle().skip(first).take(all).copied().find(ready);
        if let Some(server) = chosen {
            self.send_fetch(server, out);
        }
    }

    fn ask_for_votes(&mut self, out: &mut Out) {
        let Some(&ballots) = self.role.ballots() else { return };
        if ballots.tally(self.voters()) == Tally::Lost {
            return;
        }
        let pre_vote = matches!(self.role, Role::Prospective { .. });
        for position in 0..self.voters().len() {
            let voter = self.voters().get(position);
            if ballots.has_answered(voter.id) || !self.connections.is_ready(voter.id) {
                continue;
            }
            let request = VoteRequest {
                replica_epoch: self.epoch(),
                replica: self.me,
                voter,
                last_offset_epoch: self.disk.last_epoch(),
                last_offset: self.disk.log.end(),
                pre_vote,
            };
            let timeout = self.settings.controller_quorum_request_timeout;
            self.connections.send(voter.id, timeout, Message::VoteRequest(request), out);
        }
    }

    fn send_end_quorum_epoch(&mut self, out: &mut Out) {
        let Role::Resigned { unacknowledged, preferred_successors } = self.role else { return };
        for voter in unacknowledged.iter().filter(|&id| id != self.me.id) {
            if self.connections.is_ready(voter) {
                let request = EndQuorumEpochRequest {
                    leader: self.me.id,
                    leader_epoch: self.disk.election.leader_epoch,
                    preferred_candidates: preferred_successors,
                };
                let timeout = self.settings.controller_quorum_request_timeout;
                self.connections.send(voter, timeout, Message::EndQuorumEpochRequest(request), out);
            }
        }
    }

    /// Handles a request timeout. A follower whose leader did not respond queries one bootstrap server, which
    /// may be that same leader.
    pub(super) fn on_request_timeout(&mut self, node: NodeId, out: &mut Out) {
        let was_bootstrap = matches!(self.connections.state(node), ConnectionState::AwaitingBootstrap(_));
        self.connections.make_ready(node);
        if !was_bootstrap && matches!(self.role, Role::Follower { leader, .. } if leader == node) {
            self.discover_leader(out);
            if self.returns_to_silent_leader() {
                self.connections.mark_as_bootstrap(node);
            }
        }
        self.send_due_requests(out);
    }

    /// Whether a bootstrap server's timeout is followed by another fetch from the leader, even if they are one process.
    /// The nodes of `controller.quorum.bootstrap.servers` have negative ids, so Kafka cannot tell. Those of a static
    /// quorum have their real ids.
    fn returns_to_silent_leader(&self) -> bool {
        !self.settings.semantics.is_old()
            && self.settings.features.observer_returns_to_leader
            && self.kraft_version() > 0
            && self.is_observer()
    }
}
