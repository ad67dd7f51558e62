//! A consumer. Without a group, it reads every partition of its topics.
//!
//! A consumer in a group reads only its assigned partitions ([`super::membership`]). Positions are reset and validated
//! in [`super::offsets`]. Invariants: at most one fetch is in flight per broker; a position moves only past records
//! delivered to the application, or by a reset that is reported; a response that does not match the current position is
//! discarded.
//! Sources: `AbstractFetch`, `FetchCollector`, KIP-320 (epochs), KIP-392 (read replicas), KIP-951 (hints).
//!
//! Left out: fetch sessions.

use super::listing::Listing;
use super::membership::{Membership, Work};
use super::metadata::LeaderAndEpoch;
use super::network::{Answer, NetworkClient};
use super::offsets::{LookupInFlight, ValidationInFlight};
use super::pace::Pace;
use super::retriable::is_invalid_metadata;
use super::subscription::{AbortedRecords, Consumed, Position};
use crate::config::{IsolationLevel, Settings};
use crate::id::{Correlation, NodeId, NodeList, Offset, Text, TopicPartition};
use crate::node::{Command, CommandResult, Input, Out, Timer};
use crate::note::Note;
use crate::partition_map::PartitionMap;
use crate::record::{Entry, Record};
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{
    AbortedTransaction, Envelope, ErrorCode, FetchPartition, FetchRequest, FetchResponse, Fetched,
    FetchedPartition, Fetcher, Message, ServerAssignor, Strategy,
};
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The number of recent records that a consumer keeps.
const MAX_RECENT_RECORDS: usize = 16;

/// A consumer's limit on in-flight requests per connection, which is not configurable
/// (`ConsumerUtils.CONSUMER_MAX_INFLIGHT_REQUESTS_PER_CONNECTION`). It allows a metadata request while a fetch is
/// pending.
const MAX_IN_FLIGHT: u32 = 100;

/// A consumer's subscription and configuration.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ConsumerSpec {
    /// The names of the subscribed topics.
    pub topics: Vec<Text>,
    /// `group.id`. A consumer without a group reads every partition.
    pub group: Option<Text>,
    /// `isolation.level`; `None` uses the cluster-wide setting.
    pub isolation: Option<IsolationLevel>,
    /// `group.instance.id`, which makes the consumer a static member of its group (KIP-345).
    pub instance: Option<Text>,
    /// `partition.assignment.strategy` in order of preference, for the classic protocol; empty uses the cluster-wide
    /// setting.
    pub strategies: Vec<Strategy>,
    /// `group.remote.assignor`, for the consumer protocol; `None` leaves the choice to the coordinator.
    pub remote_assignor: Option<ServerAssignor>,
    /// A record value that the application cannot deserialize.
    pub fails_on: Option<Text>,
}

/// A fetch that is awaiting its response.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct FetchInFlight {
    /// The correlation id.
    pub correlation: Correlation,
    /// The broker the fetch was sent to.
    pub node: NodeId,
    /// The requested partitions and their fetch offsets.
    pub partitions: Vec<(TopicPartition, Offset)>,
}

/// A consumer client.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Consumer {
    /// The consumer's node id.
    pub id: NodeId,
    /// The subscription and configuration.
    pub spec: ConsumerSpec,
    /// Connections and metadata.
    pub network: NetworkClient,
    /// The position in each partition.
    pub positions: PartitionMap<Position>,
    /// In-flight fetches.
    pub fetches: Vec<FetchInFlight>,
    /// In-flight offset lookups.
    pub lookups: Vec<LookupInFlight>,
    /// In-flight position validations.
    pub validations: Vec<ValidationInFlight>,
    /// The records and series consumed while handling the last input, for the checker.
    pub last_step: Vec<Consumed>,
    /// The most recently consumed records, newest last.
    pub last_records: Vec<Consumed>,
    /// The number of records consumed.
    pub consumed: u64,
    /// The error code of the last response; `None` on success.
    pub last_error: ErrorCode,
    /// The group membership, if the consumer has a group.
    pub membership: Option<Membership>,
    /// Processing that keeps the application from polling.
    pub work: Work,
    /// The application's speed, and the records that wait for it.
    pub pace: Pace,
    /// The application's pending requests for beginning and end offsets.
    pub listings: Vec<Listing>,
    /// The metadata version that the positions were last checked against.
    pub(super) metadata_seen: u32,
    pub(super) settings: Arc<Settings>,
    bootstrap: NodeList,
}

impl Consumer {
    /// Creates a consumer with the given bootstrap servers.
    pub fn new(id: NodeId, settings: Arc<Settings>, spec: ConsumerSpec, bootstrap: NodeList) -> Consumer {
        let max_in_flight_requests_per_connection = MAX_IN_FLIGHT;
        let settings = Arc::new(Settings { max_in_flight_requests_per_connection, ..*settings });
        Consumer {
            id,
            network: NetworkClient::new(bootstrap, spec.topics.clone()),
            membership: spec.group.map(Membership::new),
            spec,
            positions: PartitionMap::default(),
            fetches: Vec::new(),
            lookups: Vec::new(),
            validations: Vec::new(),
            last_step: Vec::new(),
            last_records: Vec::new(),
            consumed: 0,
            last_error: ErrorCode::None,
            work: Work::default(),
            pace: Pace::default(),
            listings: Default::default(),
            metadata_seen: 0,
            settings: settings.of_consumer(),
            bootstrap,
        }
    }

    /// Returns this consumer as it is after a crash and restart. It has forgotten its positions.
    #[must_use]
    pub fn restarted(&self) -> Consumer {
        self.restarted_with(Arc::clone(&self.settings))
    }

    pub(crate) fn restarted_with(&self, settings: Arc<Settings>) -> Consumer {
        Consumer::new(self.id, settings, self.spec.clone(), self.bootstrap)
    }

    /// Whether the consumer reads only committed transactions (`isolation.level`).
    pub fn reads_committed(&self) -> bool {
        let level = self.spec.isolation.unwrap_or(self.settings.isolation_level);
        level == IsolationLevel::ReadCommitted
    }

    /// How the consumer identifies itself in fetch and offset requests.
    pub(super) fn fetcher(&self) -> Fetcher {
        if self.reads_committed() { Fetcher::ReadCommitted } else { Fetcher::Consumer }
    }

    /// Handles one input.
    pub fn on(&mut self, now: Time, input: Input, out: &mut Out) {
        let settings = Arc::clone(&self.settings);
        self.last_step.clear();
        match input {
            Input::Boot => self.network.open(now),
            Input::Deliver(envelope) => {
                let is_metadata = matches!(envelope.message, Message::MetadataResponse(_));
                let assigned_topics = if is_metadata { self.assigned_topics() } else { None };
                match self.network.on_response(&envelope, &settings, now, out) {
                    Answer::Data => self.on_answer(envelope, now, out),
                    Answer::Metadata => {
                        self.positions.values_mut().for_each(|p| p.awaits_update = false);
                        self.maybe_reassign(assigned_topics);
                    }
                    // The response that completes a connection has metadata too.
                    Answer::Connected => self.maybe_reassign(assigned_topics),
                    Answer::Unexpected => {}
                }
            }
            Input::Disconnected(node) => {
                let failed = self.network.disconnect(node, &settings, now, out);
                self.fail_requests(&failed, ErrorCode::NetworkException, now, out);
                self.fail_group_requests(&failed, now, out);
            }
            Input::Fire(Timer::ClientRequest(node)) => {
                let failed = self.network.on_request_timeout(node, &settings, now, out);
                self.fail_requests(&failed, ErrorCode::RequestTimedOut, now, out);
                self.fail_group_requests(&failed, now, out);
            }
            Input::Fire(timer) => self.network.alarms.fired(timer),
            Input::Call(call, Command::ShutDown) => {
                self.close(out);
                out.reply(call, CommandResult::Done);
            }
            Input::Call(call, Command::Busy(takes)) => self.begin_work(call, takes, now, out),
            Input::Call(call, Command::CommitOffset { partition, offset }) => {
                self.begin_manual_commit(call, (partition, offset), now, out);
            }
            Input::Call(call, Command::ListOffsets { partition, offset }) => {
                self.begin_listing(call, (partition, offset), now);
            }
            Input::Call(call, _) => out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest)),
        }
        self.poll(&settings, now, out);
    }

    /// Runs one iteration of the application's poll loop.
    fn poll(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        if out.exits() || self.is_busy(settings, now, out) {
            return;
        }
        let failed = self.network.maybe_begin_anew(now, out);
        self.fail_requests(&failed, ErrorCode::NetworkException, now, out);
        self.fail_group_requests(&failed, now, out);
        self.assign(out);
        self.poll_group(settings, now, out);
        self.follow_leaders();
        let offset_retry = self.update_positions(settings, now, out);
        self.list_offsets(settings, now, out);
        self.take_records(settings, now, out);
        self.fetch(settings, now, out);
        self.network.maybe_update(settings, now, out);
        if now < self.work.until && self.is_busy(settings, now, out) {
            return;
        }
        self.network.arm(settings, now, out);
        let next = [offset_retry, self.next_group_deadline(now), self.next_listing(now)];
        let next = next.into_iter().flatten().min();
        self.network.alarms.set(Timer::ConsumerPoll, next, now, out);
    }

    /// Assigns every known partition of the subscribed topics, unless the consumer belongs to a group.
    fn assign(&mut self, out: &mut Out) {
        if self.membership.is_some() || self.metadata_seen == self.network.metadata.version {
            return;
        }
        let metadata = &self.network.metadata;
        for topic in self.spec.topics.iter().filter_map(|&name| metadata.topic_named(name)) {
            for (partition, _) in metadata.partitions_of(topic) {
                let first =
                    || Consumer::first_position(partition, self.settings.first_offset_reset(false), out);
                self.positions.get_or_insert_with(partition, first);
            }
        }
        if metadata.knows_deleted() {
            self.positions.retain(|at, _| metadata.partitions.contains_key(at));
        }
    }

    /// Sends a fetch to every broker that the consumer reads from, unless one is already in flight
    /// (`prepareFetchRequests`).
    fn fetch(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        let mut by_node: ShortMap<NodeId, Vec<FetchPartition>> = ShortMap::new();
        let mut revoking = Vec::new();
        if self.membership.is_some() {
            revoking.extend(self.positions.keys().copied().filter(|at| self.is_revoking(*at)));
        }
        // One bit per small broker id. Searching the fetches instead takes over twice as long with 50 brokers.
        let bit = |node: NodeId| 1_u64.checked_shl(node.0.into()).unwrap_or(0);
        let busy = self.fetches.iter().fold(0, |busy, fetch| busy | bit(fetch.node));
        let metadata = &mut self.network.metadata;
        for (&partition, position) in self.positions.iter_mut() {
            let is_paused = self.pace.has_buffered(partition) || revoking.contains(&partition);
            if is_paused {
                continue;
            }
            let Some(fetch_offset) = position.fetchable() else { continue };
            let Some(LeaderAndEpoch { leader: Some(leader), epoch }) = position.current_leader else {
                metadata.request_update();
                continue;
            };
            let preferred = position.read_replica(now).unwrap_or(leader);
            let is_known = preferred == leader || metadata.brokers.contains(preferred);
            if !is_known {
                position.drop_preferred(partition, ErrorCode::BrokerNotAvailable, out);
                metadata.request_update();
            }
            let node = if is_known { preferred } else { leader };
            if busy & bit(node) != 0
                || (bit(node) == 0 && self.fetches.iter().any(|fetch| fetch.node == node))
            {
                continue;
            }
            by_node.entry(node).or_default().push(FetchPartition {
                partition,
                current_leader_epoch: epoch,
                fetch_offset,
                last_fetched_epoch: None,
                log_start_offset: Offset(0),
                max_records: settings.max_partition_fetch_records,
            });
        }
        for (node, partitions) in by_node {
            if !self.network.ready(node, settings, now, out)
                || self.network.throttled_until(node, now).is_some()
            {
                continue;
            }
            let asked = partitions.iter().map(|asked| (asked.partition, asked.fetch_offset)).collect();
            let mut request = FetchRequest {
                fetcher: self.fetcher(),
                max_wait: settings.fetch_max_wait,
                min_records: settings.fetch_min_bytes,
                max_bytes: settings.fetch_max_bytes,
                rack: settings.rack_of_client(self.id.number()),
                partitions,
            };
            if settings.has_record_sizes() {
                request.rotate(out);
            }
            let correlation = self.network.send(node, Message::FetchRequest(request), settings, now, out);
            self.fetches.push(FetchInFlight { correlation, node, partitions: asked });
        }
    }

    fn on_answer(&mut self, envelope: Envelope, now: Time, out: &mut Out) {
        if let Message::FetchResponse(response) = envelope.message {
            self.on_fetched(envelope.correlation, response, now, out);
        } else if let Message::ListOffsetsResponse(response) = envelope.message {
            if !self.on_listed(envelope.correlation, &response, now, out) {
                self.on_looked_up(envelope.correlation, response, now, out);
            }
        } else if let Message::OffsetForLeaderEpochResponse(response) = envelope.message {
            self.on_epoch_ends(envelope.correlation, &response, now, out);
        } else if let Message::Group(message) = envelope.message {
            self.on_group_answer(envelope.correlation, *message, now, out);
        }
    }

    fn on_fetched(&mut self, correlation: Correlation, response: FetchResponse, now: Time, out: &mut Out) {
        let Some(index) = self.fetches.iter().position(|fetch| fetch.correlation == correlation) else {
            return;
        };
        let fetch = self.fetches.remove(index);
        // A response has the order of its request, so each search usually ends at once.
        let mut rest = fetch.partitions.iter();
        for fetched in response.partitions {
            let is_asked = |(partition, _): &&(TopicPartition, Offset)| *partition == fetched.partition;
            let asked = rest.find(is_asked).or_else(|| fetch.partitions.iter().find(is_asked));
            let Some(&(partition, offset)) = asked else { continue };
            let still_there = self
                .positions
                .get(&partition)
                .is_some_and(|p| p.offset == Some(offset) && !p.awaits_validation);
            if still_there && !self.is_revoking(partition) {
                self.on_fetched_partition(offset, fetched, now, out);
            }
        }
    }

    fn on_fetched_partition(&mut self, offset: Offset, fetched: FetchedPartition, now: Time, out: &mut Out) {
        let partition = fetched.partition;
        self.last_error = fetched.error;
        if fetched.error.is_none() {
            if let Some(position) = self.positions.get_mut(&partition) {
                position.high_watermark = Some(fetched.high_watermark);
                if let Some(replica) = fetched.preferred_read_replica {
                    position.prefer(partition, replica, now + self.settings.metadata_max_age, out);
                }
            }
            if let Fetched::Records(entries) = fetched.data {
                if self.is_paced() || self.is_closing() {
                    self.buffer((partition, offset), entries, &fetched.stable.aborted);
                } else {
                    self.consume(partition, offset, (&entries, &fetched.stable.aborted), out);
                }
            }
            return;
        }
        let hinted = match fetched.current_leader {
            Some(hint) => {
                self.network.metadata.maybe_use_hint(partition, hint, out);
                true
            }
            None => false,
        };
        self.on_fetch_error(partition, fetched.error, hinted, out);
    }

    /// Updates a position after a fetch error (`FetchCollector.handleInitializeErrors`).
    fn on_fetch_error(&mut self, partition: TopicPartition, error: ErrorCode, hinted: bool, out: &mut Out) {
        let Some(position) = self.positions.get_mut(&partition) else { return };
        if error == ErrorCode::OffsetOutOfRange {
            // A follower may not have reached this offset yet, so fall back to the leader.
            if !position.drop_preferred(partition, error, out) {
                self.on_out_of_range(partition, out);
            }
        } else if is_invalid_metadata(error) || error == ErrorCode::OffsetNotAvailable {
            position.awaits_update |= !hinted;
            position.drop_preferred(partition, error, out);
            self.network.metadata.request_update();
        }
        // Any other error means that the broker is behind (UNKNOWN_LEADER_EPOCH) or unhealthy. The next poll fetches
        // again.
    }

    /// Delivers records to the application, `max.poll.records` at a time.
    pub(super) fn consume(
        &mut self,
        partition: TopicPartition,
        offset: Offset,
        (entries, aborted): (&[Entry<Record>], &[AbortedTransaction]),
        out: &mut Out,
    ) {
        let Some(position) = self.positions.get_mut(&partition) else { return };
        let mut aborted = AbortedRecords::new(aborted);
        let max = self.settings.max_poll_records.max(1);
        let before = self.last_step.len();
        let mut from = offset;
        let mut to = offset;
        let mut count = 0;
        let mut delivered = false;
        for (index, &Entry { epoch, body }) in entries.iter().enumerate() {
            // A Raft leader's first entry (kafkaraft) and transaction markers are not delivered, but the position
            // advances past them.
            let is_delivered = !aborted.is_aborted(to, &body) && !body.is_no_op();
            if is_delivered {
                self.last_step.push(Consumed { partition, offset: to, epoch, record: body });
                count += u64::from(body.count);
            }
            let end = to.plus(u64::from(body.count));
            while to < end {
                let full = from.plus(u64::from(max));
                to = end.min(full);
                delivered = delivered || is_delivered;
                if to == full || index + 1 == entries.len() {
                    if core::mem::take(&mut delivered) {
                        out.note(Note::RecordsConsumed { partition, from, to });
                    }
                    from = to;
                }
            }
        }
        position.offset = Some(to);
        position.offset_epoch = entries.last().map(|entry| entry.epoch).or(position.offset_epoch);
        position.consumed += count;
        self.consumed += count;
        if self.last_step.len() == before {
            return;
        }
        let kept = self.last_records.len();
        let newest_first = self.last_step[before..].iter().rev().flat_map(|series| series.each().rev());
        self.last_records.extend(newest_first.take(MAX_RECENT_RECORDS));
        self.last_records[kept..].reverse();
        let surplus = self.last_records.len().saturating_sub(MAX_RECENT_RECORDS);
        self.last_records.drain(..surplus);
    }

    /// Handles a disconnection or timeout. The failed fetches and lookups will be retried.
    fn fail_requests(&mut self, failed: &[Correlation], error: ErrorCode, now: Time, out: &mut Out) {
        if !failed.is_empty() {
            self.last_error = error;
        }
        for fetch in self.fetches.extract_if(.., |fetch| failed.contains(&fetch.correlation)) {
            for (partition, _) in fetch.partitions {
                if let Some(position) = self.positions.get_mut(&partition) {
                    position.drop_preferred(partition, error, out);
                }
            }
        }
        self.fail_offset_requests(failed, now);
        self.fail_listings(failed, now);
    }
}
