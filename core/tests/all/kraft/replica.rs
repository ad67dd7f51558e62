//! Builds the messages that a test exchanges with one replica of the metadata log.

use kraftscope_core::config::Settings;
use kraftscope_core::epochs::EpochEnd;
use kraftscope_core::id::{Correlation, LeaderEpoch, NodeId, NodeList, Offset, SnapshotId};
use kraftscope_core::kraft::connection::ConnectionState;
use kraftscope_core::kraft::{LeaderState, Quorum, QuorumDisk};
use kraftscope_core::node::{ElectionState, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, MetadataRecord};
use kraftscope_core::release::Release;
use kraftscope_core::scenario::harness::{QuorumHarness, entries};
pub use kraftscope_core::scenario::harness::{disk, key};
use kraftscope_core::time::Span;
use kraftscope_core::voters::VoterSet;
use kraftscope_core::wire::{
    BeginQuorumEpochRequest, EndQuorumEpochRequest, ErrorCode, FetchSnapshotRequest, FetchSnapshotResponse,
    Fetched, Message, MetadataFetchRequest, MetadataFetchResponse, QuorumResponse, VoteRequest, VoteResponse,
};
use std::ops::{Deref, DerefMut};
use std::sync::Arc;

pub const L: u16 = 1;

/// Controller number `n`.
pub fn c(n: u16) -> NodeId {
    NodeId::controller(n)
}

pub fn keys(n: u16) -> VoterSet {
    (1..=n).map(key).collect()
}

pub fn nodes(numbers: &[u16]) -> NodeList {
    numbers.iter().map(|&n| c(n)).collect()
}

pub fn epoch(n: u32) -> LeaderEpoch {
    LeaderEpoch(n)
}

pub fn ms(n: u64) -> Span {
    Span::millis(n)
}

pub fn snapshot_id(end: u64, e: u32) -> SnapshotId {
    SnapshotId { epoch: epoch(e), end: Offset(end) }
}

pub fn unknown_leader(e: u32) -> ElectionState {
    ElectionState { leader_epoch: epoch(e), leader: None, voted: None }
}

pub fn elected(e: u32, leader: u16) -> ElectionState {
    ElectionState { leader_epoch: epoch(e), leader: Some(c(leader)), voted: None }
}

pub fn voted(e: u32, candidate: u16) -> ElectionState {
    ElectionState { leader_epoch: epoch(e), leader: None, voted: Some(key(candidate)) }
}

/// The release's defaults, except that appends do not linger and the voters come from `controller.quorum.voters`
/// (kraft.version 0), so an epoch starts with only its LeaderChange record.
pub fn settings(release: Release) -> Settings {
    let mut settings = Settings { controller_quorum_append_linger: Span::ZERO, ..Settings::of(release) };
    settings.features.kraft_version_1 = false;
    settings
}

/// Like `settings`, with the voters stored in the log (kraft.version 1).
pub fn dynamic(release: Release) -> Settings {
    let mut settings = settings(release);
    settings.features.kraft_version_1 = true;
    settings
}

/// A fetched entry of epoch `e`.
pub fn entry(e: u32, body: MetadataRecord) -> Entry<MetadataRecord> {
    Entry { epoch: epoch(e), body }
}

pub struct Replica(QuorumHarness);

impl Deref for Replica {
    type Target = QuorumHarness;

    fn deref(&self) -> &QuorumHarness {
        &self.0
    }
}

impl DerefMut for Replica {
    fn deref_mut(&mut self) -> &mut QuorumHarness {
        &mut self.0
    }
}

impl Replica {
    /// Replica 1 among `voters` voters, booted from this disk.
    pub fn boot(voters: u16, disk: QuorumDisk) -> Replica {
        Replica::boot_as(1, voters, disk, settings(Release::V4_2))
    }

    pub fn boot_as(me: u16, voters: u16, disk: QuorumDisk, settings: Settings) -> Replica {
        Replica(QuorumHarness::boot(Quorum::new(key(me), keys(voters), Arc::new(settings), disk), Span::ZERO))
    }

    /// Replica 1 with this log, unanimously elected leader of epoch `e` (or later). The messages that it sent during
    /// the election are discarded.
    pub fn leader(voters: u16, e: u32, runs: &[(u32, u64)]) -> Replica {
        Replica::leader_with(voters, e, runs, settings(Release::V4_2))
    }

    pub fn leader_with(voters: u16, e: u32, runs: &[(u32, u64)], settings: Settings) -> Replica {
        let mut replica = Replica::boot_as(1, voters, disk(unknown_leader(e - 1), runs), settings);
        replica.win();
        replica
    }

    /// Wins an election, and discards what it emitted meanwhile.
    pub fn win(&mut self) {
        self.0.win().unwrap();
        self.sent.clear();
        self.notes.clear();
    }

    /// Replica 1 as a follower of `leader` in epoch `e`.
    pub fn follower(voters: u16, e: u32, leader: u16, runs: &[(u32, u64)]) -> Replica {
        Replica::boot(voters, disk(elected(e, leader), runs))
    }

    /// Advances the clock, firing any timers that expire.
    pub fn advance(&mut self, span: Span) {
        let mut advance = self.clock.pass(span);
        while self.fire_next(&mut advance).unwrap() {}
    }

    /// Advances the clock to the deadline of `timer` and fires only that timer.
    pub fn fire(&mut self, timer: Timer) {
        self.0.fire(timer).unwrap();
    }

    /// The time until `timer` expires.
    pub fn remaining(&self, timer: Timer) -> Option<Span> {
        self.clock.remaining(timer)
    }

    /// Delivers a request and returns the immediate response, if any.
    pub fn request(&mut self, from: NodeId, message: Message) -> Option<Message> {
        let correlation = self.ask(from, message);
        self.answered(correlation)
    }

    pub fn vote(&mut self, request: VoteRequest) -> VoteResponse {
        match self.request(request.replica.id, Message::VoteRequest(request)) {
            Some(Message::VoteResponse(response)) => response,
            other => panic!("{other:?}"),
        }
    }

    /// Delivers a fetch from voter `n`. Returns `None` if the fetch is parked.
    pub fn fetch(&mut self, n: u16, offset: u64, last_epoch: u32) -> Option<MetadataFetchResponse> {
        let request = self.fetch_request(n, offset, last_epoch);
        self.fetch_with(n, request)
    }

    /// A fetch that does not wait for records.
    pub fn fetch_now(&mut self, n: u16, offset: u64, last_epoch: u32) {
        let request =
            MetadataFetchRequest { max_wait: Span::ZERO, ..self.fetch_request(n, offset, last_epoch) };
        self.fetch_with(n, request).expect("an immediate response");
    }

    pub fn fetch_with(&mut self, n: u16, request: MetadataFetchRequest) -> Option<MetadataFetchResponse> {
        match self.request(c(n), Message::MetadataFetchRequest(request)) {
            Some(Message::MetadataFetchResponse(response)) => Some(response),
            None => None,
            other => panic!("{other:?}"),
        }
    }

    /// A fetch request from a follower that is in this replica's epoch and knows the high watermark.
    pub fn fetch_request(&self, n: u16, offset: u64, last_epoch: u32) -> MetadataFetchRequest {
        MetadataFetchRequest {
            replica: key(n),
            current_leader_epoch: self.quorum.epoch(),
            fetch_offset: Offset(offset),
            last_fetched_epoch: Some(epoch(last_epoch)),
            max_wait: ms(500),
            high_watermark: self.quorum.high_watermark(),
        }
    }

    pub fn begin_quorum_epoch(&mut self, leader: u16, e: u32) -> QuorumResponse {
        let request =
            BeginQuorumEpochRequest { leader: c(leader), leader_epoch: epoch(e), voter: self.quorum.me() };
        match self.request(c(leader), Message::BeginQuorumEpochRequest(request)) {
            Some(Message::BeginQuorumEpochResponse(response)) => response,
            other => panic!("{other:?}"),
        }
    }

    pub fn end_quorum_epoch(&mut self, leader: u16, e: u32, candidates: &[u16]) -> QuorumResponse {
        let request = EndQuorumEpochRequest {
            leader: c(leader),
            leader_epoch: epoch(e),
            preferred_candidates: nodes(candidates),
        };
        match self.request(c(leader), Message::EndQuorumEpochRequest(request)) {
            Some(Message::EndQuorumEpochResponse(response)) => response,
            other => panic!("{other:?}"),
        }
    }

    /// Whether a request of this API to voter `n` is outstanding.
    pub fn awaits(&self, n: u16, api: &str) -> bool {
        self.sent.iter().any(|(to, number, m)| {
            *to == c(n) && m.is_request() && m.api() == api && self.quorum.connections().expects(*to, *number)
        })
    }

    /// The outstanding request to voter `n`.
    pub fn asked(&self, n: u16) -> Option<&Message> {
        let expected = |(to, number, m): &&(NodeId, Correlation, Message)| {
            *to == c(n) && m.is_request() && self.quorum.connections().expects(*to, *number)
        };
        self.sent.iter().rev().find(expected).map(|(_, _, m)| m)
    }

    pub fn asked_for_vote(&self, n: u16) -> VoteRequest {
        match self.asked(n) {
            Some(Message::VoteRequest(request)) => *request,
            other => panic!("{other:?}"),
        }
    }

    pub fn asked_to_fetch(&self, n: u16) -> MetadataFetchRequest {
        match self.asked(n) {
            Some(Message::MetadataFetchRequest(request)) => *request,
            other => panic!("{other:?}"),
        }
    }

    /// The correlation id of the outstanding request to voter `n`.
    pub fn correlation(&self, n: u16) -> Correlation {
        match self.quorum.connections().state(c(n)) {
            ConnectionState::AwaitingResponse(correlation) => correlation,
            other => panic!("{other:?}"),
        }
    }

    /// Voter `n` answers the outstanding request.
    pub fn answer(&mut self, n: u16, message: Message) {
        let correlation = self.correlation(n);
        self.answer_late(n, correlation, message);
    }

    /// Voter `n` answers the request with this correlation id.
    pub fn answer_late(&mut self, n: u16, correlation: Correlation, message: Message) {
        self.deliver(c(n), correlation, message);
    }

    /// A grant or rejection in the current epoch from a voter that knows no leader.
    pub fn vote_response(&self, vote_granted: bool) -> Message {
        let epoch = self.quorum.epoch();
        Message::VoteResponse(VoteResponse { error: ErrorCode::None, leader: None, epoch, vote_granted })
    }

    /// Creates an empty snapshot ending at `end`, as the state machine would. If `clean` is set, deletes the log before
    /// it.
    pub fn snapshot(&mut self, end: u64, clean: bool) -> Option<(u64, u32)> {
        self.snapshot_of(end, 0, clean)
    }

    /// Like `snapshot`, with this many data records.
    pub fn snapshot_of(&mut self, end: u64, records: usize, clean: bool) -> Option<(u64, u32)> {
        let mut made = None;
        self.input(|q, _, out| {
            made = q.create_snapshot(Offset(end), vec![MetadataRecord::NoOp; records], out);
            if clean {
                q.delete_before_latest_snapshot(out);
            }
        });
        made.map(|id| (id.end.0, id.epoch.0))
    }

    pub fn clean(&mut self) {
        self.input(|q, _, out| q.clean_log(out));
    }

    /// Requests a snapshot chunk as a follower in this replica's epoch.
    pub fn fetch_snapshot(&mut self, n: u16, end: u64, e: u32, position: i64) -> FetchSnapshotResponse {
        let current = self.quorum.epoch().0;
        self.fetch_snapshot_in(n, current, (end, e), position)
    }

    /// Like `fetch_snapshot`, in epoch `current`.
    pub fn fetch_snapshot_in(
        &mut self,
        n: u16,
        current: u32,
        (end, e): (u64, u32),
        position: i64,
    ) -> FetchSnapshotResponse {
        let request = FetchSnapshotRequest {
            replica: key(n),
            current_leader_epoch: epoch(current),
            snapshot: snapshot_id(end, e),
            position,
            max_records: 2,
        };
        match self.request(c(n), Message::FetchSnapshotRequest(request)) {
            Some(Message::FetchSnapshotResponse(response)) => response,
            other => panic!("{other:?}"),
        }
    }

    /// A fetch response that directs the follower to this snapshot.
    pub fn offered(&self, end: u64, e: u32) -> Message {
        let Message::MetadataFetchResponse(response) = self.fetched(&[], None) else { unreachable!() };
        let snapshot = Some(snapshot_id(end, e));
        Message::MetadataFetchResponse(MetadataFetchResponse { snapshot, ..response })
    }

    /// A FetchSnapshot response with one chunk of a snapshot of `size` records.
    pub fn part(&self, end: u64, e: u32, position: i64, count: usize, size: u32) -> FetchSnapshotResponse {
        FetchSnapshotResponse {
            error: ErrorCode::None,
            leader: self.quorum.leader(),
            epoch: self.quorum.epoch(),
            snapshot: snapshot_id(end, e),
            size,
            position,
            records: vec![MetadataRecord::NoOp; count],
        }
    }

    /// Voter 2 answers the outstanding FetchSnapshot.
    pub fn receive_part(&mut self, response: FetchSnapshotResponse) {
        self.answer(2, Message::FetchSnapshotResponse(response));
    }

    /// The snapshot id and position of the outstanding FetchSnapshot request to voter `n`.
    pub fn asked_for_part(&self, n: u16) -> (u64, u32, i64) {
        match self.asked(n) {
            Some(Message::FetchSnapshotRequest(r)) => (r.snapshot.end.0, r.snapshot.epoch.0, r.position),
            other => panic!("{other:?}"),
        }
    }

    /// A fetch response with these runs of records and this high watermark.
    pub fn fetched(&self, runs: &[(u32, u64)], hw: Option<u64>) -> Message {
        self.fetch_response(ErrorCode::None, hw, Fetched::Records(entries(runs)))
    }

    pub fn diverging(&self, e: u32, end: u64, hw: Option<u64>) -> Message {
        let at = EpochEnd { epoch: epoch(e), end: Offset(end) };
        self.fetch_response(ErrorCode::None, hw, Fetched::Diverging(at))
    }

    pub fn fetch_error(&self, error: ErrorCode) -> Message {
        self.fetch_response(error, None, Fetched::Records(Vec::new()))
    }

    fn fetch_response(&self, error: ErrorCode, hw: Option<u64>, data: Fetched<MetadataRecord>) -> Message {
        Message::MetadataFetchResponse(MetadataFetchResponse {
            error,
            leader: self.quorum.leader(),
            epoch: self.quorum.epoch(),
            high_watermark: hw.map(Offset),
            data,
            snapshot: None,
        })
    }

    pub fn quorum_response(&self, error: ErrorCode) -> QuorumResponse {
        QuorumResponse { error, leader: self.quorum.leader(), epoch: self.quorum.epoch() }
    }

    pub fn append(&mut self, count: usize) -> Option<Offset> {
        let mut base = None;
        self.input(|q, now, out| base = q.append(now, &vec![MetadataRecord::NoOp; count], out));
        base
    }

    /// Takes the response with this correlation id, if it has been sent.
    pub fn answered(&mut self, correlation: Correlation) -> Option<Message> {
        let at = self.sent.iter().position(|(_, number, m)| *number == correlation && !m.is_request())?;
        Some(self.sent.remove(at).2)
    }

    /// A fetch response with these entries and this high watermark.
    pub fn fetched_entries(&self, entries: &[Entry<MetadataRecord>], hw: Option<u64>) -> Message {
        self.fetch_response(ErrorCode::None, hw, Fetched::Records(entries.to_vec()))
    }

    pub fn resign(&mut self) -> bool {
        let mut resigned = false;
        self.input(|q, now, out| resigned = q.resign(now, out));
        resigned
    }

    pub fn shut_down(&mut self) {
        self.input(|q, now, out| q.shut_down(now, out));
    }

    pub fn disconnect(&mut self, n: u16) {
        self.input(|q, now, out| q.on_disconnected(now, c(n), out));
    }

    pub fn state(&self) -> &LeaderState {
        self.quorum.role().as_leader().expect("a leader")
    }

    pub fn role(&self) -> &'static str {
        self.quorum.role().name()
    }

    pub fn hw(&self) -> Option<u64> {
        self.quorum.high_watermark().map(|hw| hw.0)
    }

    pub fn leo(&self) -> u64 {
        self.quorum.log().end().0
    }

    /// Takes the notes emitted since the last call.
    pub fn told(&mut self) -> Vec<Note> {
        core::mem::take(&mut self.notes)
    }

    /// The role, epoch, leader and vote, which Kafka's tests assert together.
    pub fn election(&self) -> (&'static str, u32, Option<u16>, Option<u16>) {
        let number = |id: NodeId| id.number();
        let voted = self.quorum.voted().map(|key| number(key.id));
        (self.role(), self.quorum.epoch().0, self.quorum.leader().map(number), voted)
    }
}

/// A vote request from voter `n` to replica 1.
pub fn vote_request(n: u16, e: u32, last_epoch: u32, last_offset: u64, pre_vote: bool) -> VoteRequest {
    VoteRequest {
        replica_epoch: epoch(e),
        replica: key(n),
        voter: key(1),
        last_offset_epoch: Some(epoch(last_epoch)),
        last_offset: Offset(last_offset),
        pre_vote,
    }
}

/// The number of records in a response.
pub fn count(response: &MetadataFetchResponse) -> usize {
    match &response.data {
        Fetched::Records(records) => records.len(),
        Fetched::Diverging(at) => panic!("diverging at {at:?}"),
    }
}

/// The diverging epoch and end offset in a response.
pub fn parts_at(response: &MetadataFetchResponse) -> (u32, u64) {
    match &response.data {
        Fetched::Diverging(at) => (at.epoch.0, at.end.0),
        Fetched::Records(records) => panic!("{} records", records.len()),
    }
}

/// The snapshot id in a response.
pub fn offer(response: &MetadataFetchResponse) -> Option<(u64, u32)> {
    response.snapshot.map(|id| (id.end.0, id.epoch.0))
}
