//! The leader's side of replication: a fetch reports a replica's progress and returns the records it lacks.
//!
//! Invariants: only a fetch whose offset and epoch match the leader's log counts as progress or as a sign of life. A
//! diverging fetch is answered immediately with the point of divergence, and a fetch below the log start offset with
//! the latest snapshot. A fetch with nothing to return waits at most `MaxWaitMs`.
//!
//! Source: `KafkaRaftClient.handleFetchRequest`, `tryCompleteFetchRequest`, `validateLeaderOnlyRequest`,
//! `ThresholdPurgatory`, KIP-595, KIP-630, KIP-1166.
//!
//! Left out: `MaxBytes` counts records here ([`MAX_FETCH_RECORDS`]).

use super::Quorum;
use super::leader::ParkedFetch;
use super::role::Role;
use super::snapshot::Validity;
use crate::decision::report;
use crate::epochs::EpochEnd;
use crate::id::{Correlation, LeaderEpoch, NodeId, Offset, ReplicaKey, SnapshotId};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::{ErrorCode, Fetched, Message, MetadataFetchRequest, MetadataFetchResponse};
use alloc::vec::Vec;

/// The maximum number of records per response: 8 MB (`MAX_FETCH_SIZE_BYTES`) at about 80 bytes each. A single
/// controller write must not be split: a partition leader that sees the ISR shrink before it sees the broker fenced
/// waits for that broker until it lags.
pub const MAX_FETCH_RECORDS: u64 = 100_000;

impl Quorum {
    pub(super) fn on_fetch_request(
        &mut self,
        now: Time,
        from: NodeId,
        correlation: Correlation,
        request: &MetadataFetchRequest,
        out: &mut Out,
    ) {
        let error = self.fetch_error(request);
        if !error.is_none() {
            // Repeating the checks keeps reporting out of the path of valid fetches.
            report!(
                begin(Procedure::QuorumRequest, None)
                    .subject(Some(from))
                    .refuse(Conclusion::RequestRefused, self.fetch_error(request))
            );
            self.note_refusal(from, error, out);
            let response = self.empty_fetch_response(error, None);
            return out.respond(from, correlation, Message::MetadataFetchResponse(response));
        }
        let replica = from;
        let fetch_offset = request.fetch_offset;
        match self.validate_fetch(request) {
            Validity::Valid => {}
            Validity::Diverging(mine @ EpochEnd { epoch, end }) => {
                report!(begin(Procedure::QuorumRequest, None).subject(Some(from)));
                report!(finish_divergence(request.last_fetched_epoch, fetch_offset, mine));
                out.note(Note::MetadataLogDiverged { replica, fetch_offset, epoch, end });
                let data = Fetched::Diverging(EpochEnd { epoch, end });
                let response = self.fetch_response(self.hw, data);
                return out.respond(from, correlation, Message::MetadataFetchResponse(response));
            }
            Validity::Snapshot(SnapshotId { epoch, end }) => {
                out.note(Note::SnapshotOffered { replica, fetch_offset, end, epoch });
                let nothing = self.fetch_response(self.hw, Fetched::Records(Vec::new()));
                let snapshot = Some(SnapshotId { epoch, end });
                let response = MetadataFetchResponse { snapshot, ..nothing };
                return out.respond(from, correlation, Message::MetadataFetchResponse(response));
            }
        }
        let Role::Leader(leader) = &mut self.role else { return };
        let position = leader.position(request.replica);
        self.count_valid_fetch(now, position, request.fetch_offset, out);
        let knows_hw = !self.settings.features.fetch_carries_hw || request.high_watermark >= self.hw;
        let waits = request.max_wait > Span::ZERO && knows_hw && request.fetch_offset >= self.disk.log.end();
        if waits && let Role::Leader(leader) = &mut self.role {
            let fetch_offset = request.fetch_offset;
            let high_watermark = self.hw;
            leader.parked.push(ParkedFetch { from, position, correlation, fetch_offset, high_watermark });
            return out.arm(Timer::ParkedFetch(from), request.max_wait);
        }
        self.respond_with_records(from, correlation, request.fetch_offset, out);
    }

    /// Validates the request before reading, in the same order as Kafka.
    fn fetch_error(&self, request: &MetadataFetchRequest) -> ErrorCode {
        if request.last_fetched_epoch.unwrap_or_default() > request.current_leader_epoch {
            ErrorCode::InvalidRequest
        } else {
            self.leader_only_error(request.current_leader_epoch)
        }
    }

    /// The error, if any, for a leader-only request from a sender in `epoch`.
    #[inline(always)]
    pub(super) fn leader_only_error(&self, epoch: LeaderEpoch) -> ErrorCode {
        if epoch < self.epoch() {
            report!(failed(
                Question::EpochCurrent,
                &[Epoch.is(epoch).in_field("CurrentLeaderEpoch"), Epoch.is(self.epoch())]
            ));
            ErrorCode::FencedLeaderEpoch
        } else if epoch > self.epoch() {
            report!(failed(
                Question::EpochKnown,
                &[Epoch.is(epoch).in_field("CurrentLeaderEpoch"), Epoch.is(self.epoch())]
            ));
            ErrorCode::UnknownLeaderEpoch
        } else if !self.is_leader() {
            report!(failed(Question::Leads, &[]));
            ErrorCode::NotLeaderOrFollower
        } else if self.shutting_down {
            report!(failed(Question::LeaderStays, &[]));
            ErrorCode::BrokerNotAvailable
        } else {
            ErrorCode::None
        }
    }

    /// Checks that the sender's log is a prefix of the local log. An empty log always gets the latest snapshot, which
    /// is less to read.
    fn validate_fetch(&self, request: &MetadataFetchRequest) -> Validity {
        let last_epoch = request.last_fetched_epoch.unwrap_or_default();
        match self.disk.snapshots.latest_id() {
            Some(latest) if request.fetch_offset == Offset(0) => Validity::Snapshot(latest),
            _ => self.disk.validate_after(self.oldest_snapshot_id(), request.fetch_offset, last_epoch),
        }
    }

    /// Records progress and liveness for a replica whose log matches the leader's and ends at `offset`.
    fn count_valid_fetch(&mut self, now: Time, position: u32, offset: Offset, out: &mut Out) {
        let Role::Leader(leader) = &mut self.role else { return };
        let moved = leader.update_replica(position, now, offset, self.hw, self.log_hw);
        self.count_towards_quorum(position, now, out);
        if let Some(hw) = moved {
            self.advance_leader_high_watermark(hw, out);
            if self.settings.features.fetch_carries_hw {
                self.answer_parked(now, |_| true, out);
            }
        }
    }

    /// Records that this replica is alive, based on a request other than a fetch.
    pub(super) fn count_sign_of_life(&mut self, now: Time, key: ReplicaKey, out: &mut Out) {
        let Role::Leader(leader) = &mut self.role else { return };
        let position = leader.position(key);
        self.count_towards_quorum(position, now, out);
    }

    pub(super) fn count_towards_quorum(&mut self, position: u32, now: Time, out: &mut Out) {
        let timeout = self.check_quorum_timeout();
        let Role::Leader(leader) = &mut self.role else { return };
        let restarted_just_now = leader.check_quorum_since == now;
        if leader.count_fetch(position, now) && !restarted_just_now && leader.voters().len() > 1 {
            self.arm_check_quorum(timeout, out);
        }
    }

    /// Completes the parked fetches that have new records to read.
    pub(super) fn answer_outgrown_fetches(&mut self, now: Time, out: &mut Out) {
        let end = self.disk.log.end();
        self.answer_parked(now, |parked| parked.fetch_offset < end, out);
    }

    fn answer_parked(&mut self, now: Time, due: impl Fn(&ParkedFetch) -> bool, out: &mut Out) {
        let Role::Leader(leader) = &mut self.role else { return };
        for parked in leader.unpark(due) {
            self.count_abandoned_fetches(Some(&parked), now, out);
            self.count_completed_fetch(parked.position, now, out);
            out.disarm(Timer::ParkedFetch(parked.from));
            self.respond_with_records(parked.from, parked.correlation, parked.fetch_offset, out);
        }
        self.count_abandoned_fetches(None, now, out);
    }

    /// Completes the fetches before `next` whose connections have closed. Each still counts as a sign of life.
    fn count_abandoned_fetches(&mut self, next: Option<&ParkedFetch>, now: Time, out: &mut Out) {
        while let Role::Leader(leader) = &mut self.role
            && let Some(position) = leader.take_abandoned(next, now)
        {
            self.count_completed_fetch(position, now, out);
        }
    }

    fn count_completed_fetch(&mut self, position: u32, now: Time, out: &mut Out) {
        if let Role::Leader(leader) = &mut self.role {
            leader.touch(position, now);
        }
        self.count_towards_quorum(position, now, out);
    }

    /// Completes a parked fetch that timed out, with the response it would have received on arrival.
    pub(super) fn on_parked_fetch_timeout(&mut self, node: NodeId, out: &mut Out) {
        for (parked, epoch) in self.unpark_fetches_of(node) {
            let empty = self.empty_fetch_response(ErrorCode::None, parked.high_watermark);
            let response = MetadataFetchResponse { leader: Some(self.me.id), epoch, ..empty };
            out.respond(node, parked.correlation, Message::MetadataFetchResponse(response));
        }
    }

    /// The fetches that wait for a response from this replica, which may have lost its leadership since they arrived.
    pub fn parked_fetches(&self) -> impl Iterator<Item = &ParkedFetch> {
        let of_leader = self.role.as_leader().into_iter().flat_map(|leader| leader.parked());
        of_leader.chain(self.stranded.iter().map(|(parked, _)| parked))
    }

    /// Removes a node's parked fetches, and returns each with the epoch in which it arrived.
    pub(super) fn unpark_fetches_of(&mut self, node: NodeId) -> Vec<(ParkedFetch, LeaderEpoch)> {
        let epoch = self.epoch();
        let Role::Leader(leader) = &mut self.role else {
            return self.stranded.extract_if(.., |(parked, _)| parked.from == node).collect();
        };
        leader.parked.extract_if(.., |parked| parked.from == node).map(|parked| (parked, epoch)).collect()
    }

    /// Keeps a leader's parked fetches beyond its leadership. `transitionToUnattached` does not complete them.
    pub(super) fn strand_parked_fetches(&mut self) {
        let epoch = self.epoch();
        if let Role::Leader(leader) = &mut self.role {
            self.stranded.extend(leader.parked.drain(..).map(|parked| (parked, epoch)));
        }
    }

    pub(super) fn fail_stranded_fetches(&mut self, error: ErrorCode, out: &mut Out) {
        for (parked, _) in core::mem::take(&mut self.stranded) {
            self.fail_parked_fetch(&parked, error, out);
        }
    }

    pub(super) fn fail_parked_fetch(&self, parked: &ParkedFetch, error: ErrorCode, out: &mut Out) {
        let response = self.empty_fetch_response(error, None);
        out.disarm(Timer::ParkedFetch(parked.from));
        out.respond(parked.from, parked.correlation, Message::MetadataFetchResponse(response));
    }

    fn respond_with_records(&self, to: NodeId, correlation: Correlation, from: Offset, out: &mut Out) {
        let records = self.disk.log.read(from, self.disk.log.end(), MAX_FETCH_RECORDS);
        let response = self.fetch_response(self.hw, Fetched::Records(records));
        out.respond(to, correlation, Message::MetadataFetchResponse(response));
    }

    fn fetch_response(
        &self,
        high_watermark: Option<Offset>,
        data: Fetched<crate::record::MetadataRecord>,
    ) -> MetadataFetchResponse {
        let leader = self.leader();
        let epoch = self.epoch();
        MetadataFetchResponse { error: ErrorCode::None, leader, epoch, high_watermark, data, snapshot: None }
    }

    pub(super) fn empty_fetch_response(
        &self,
        error: ErrorCode,
        high_watermark: Option<Offset>,
    ) -> MetadataFetchResponse {
        MetadataFetchResponse { error, ..self.fetch_response(high_watermark, Fetched::Records(Vec::new())) }
    }
}
