//! The serving side of `Fetch`: respond immediately, or park the request until there is something to return.
//!
//! The response carries the high watermark from before the read, so a follower sees the effect of its own fetch only in
//! the next one. A high watermark change alone does not wake a parked follower.
//!
//! To follow plain replication, read `on_fetch`, then `check_fetch` in `read.rs`, then `update_follower_fetch_state`.
//! The rest adds features to that path: `rafts` is kafkaraft, `Remote` is tiered storage, `holds_back` is a
//! replication throttle, `Elsewhere` is fetching from a follower, and `ReadCommitted` is transactions.
//!
//! Source: `ReplicaManager.fetchMessages`, `readFromLog`, `Partition.updateFollowerFetchState`, `DelayedFetch`,
//! `KafkaApis.handleFetchRequest`.
//!
//! Left out: Kafka 2.4 and 2.5 responded at once to a follower with a stale high watermark, until KAFKA-9952 reverted
//! that. Here, those releases wait like all others.

use super::disk::ReplicaLog;
use super::isr::IsrEligibility;
use super::manager::{Ctx, ReplicaManager};
use super::partition::{Partition, Role};
use super::purgatory::DelayedFetch;
use super::rafts::ReadRequest;
use super::read::{FetchingReplica, Readable, check_fetch, check_leader};
use super::read_replica::preferred;
use super::seam;
use crate::decision::{is_reporting, report};
use crate::epochs::EpochEnd;
use crate::id::{Correlation, NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::time::{Span, Time};
use crate::wire::{
    ErrorCode, FetchPartition, FetchRequest, FetchResponse, Fetched, FetchedPartition, FetchedTransactions,
    Fetcher, LeaderHint, Message,
};
use alloc::vec::Vec;

/// A partition's state and log, if this broker hosts it. A fetch looks them up once per pass over its partitions.
type Hosted<'a> = Option<(&'a Partition, &'a ReplicaLog)>;

impl ReplicaManager {
    pub(super) fn on_fetch(
        &mut self,
        now: Time,
        image: &Image,
        ctx: Ctx,
        (from, correlation): (NodeId, Correlation),
        request: FetchRequest,
        out: &mut Out,
    ) {
        let request = match request.fetcher {
            Fetcher::Consumer | Fetcher::ReadCommitted => {
                let question = ReadRequest::Fetch(request);
                match self.hold_read(now, image, (from, correlation), question, out) {
                    Some(ReadRequest::Fetch(request)) => request,
                    _ => return,
                }
            }
            Fetcher::Replica(..) => request,
        };
        let replica = fetching_replica(&request, Some(image));
        let at_once = self.is_satisfied(image, (&request, 0), replica.as_ref());
        // Read before recording the follower's progress, so that the response carries the older high watermark.
        let answers = at_once.then(|| self.read(image, &request, replica.as_ref(), from, out));
        if let Some(replica) = replica {
            self.update_follower_fetch_state(now, image, ctx, &request, &replica, out);
        }
        self.respond_or_park(image, answers, (from, correlation), now, request, out);
    }

    /// Responds to a consumer now, or parks its fetch until there is something to return.
    pub(super) fn answer_or_park(
        &mut self,
        image: &Image,
        asker: (NodeId, Correlation),
        asked: Time,
        request: FetchRequest,
        out: &mut Out,
    ) {
        let at_once = self.is_satisfied(image, (&request, 0), None);
        let answers = at_once.then(|| self.read(image, &request, None, asker.0, out));
        self.respond_or_park(image, answers, asker, asked, request, out);
    }

    fn respond_or_park(
        &mut self,
        image: &Image,
        answers: Option<Vec<FetchedPartition>>,
        (from, correlation): (NodeId, Correlation),
        asked: Time,
        request: FetchRequest,
        out: &mut Out,
    ) {
        match answers {
            Some(partitions) => {
                self.note_answers(asked, from, &partitions);
                self.count_sent(request.fetcher, &partitions);
                out.respond(from, correlation, Message::FetchResponse(FetchResponse { partitions }));
            }
            None => {
                let max_wait = self.remote_wait(image, &request).unwrap_or(request.max_wait);
                let key = self.fetches.park(DelayedFetch { from, correlation, request, asked });
                out.arm(Timer::DelayedFetch(key), max_wait);
            }
        }
    }

    /// Whether a fetch can complete now: it has enough bytes, an error, a divergence or a preferred read replica.
    /// The order of partitions does not matter, so the search starts at index `first`, where it is most likely to end.
    fn is_satisfied(
        &self,
        image: &Image,
        (request, first): (&FetchRequest, usize),
        replica: Option<&FetchingReplica>,
    ) -> bool {
        if self.remote_wait(image, request).is_some() {
            return false;
        }
        if request.max_wait == Span::ZERO {
            return true;
        }
        let mut bytes = 0;
        let enough = u64::from(request.min_records.min(request.max_bytes));
        let mut known = false;
        let (before, after) = request.partitions.split_at(first);
        for asked in after.iter().chain(before) {
            let hosted = self.hosted(asked.partition);
            match self.readable_range(image, request, (asked, hosted), replica) {
                // Wait until the throttle allows more records.
                Ok(Readable::Until(_))
                    if replica.is_some_and(|replica| self.holds_back(asked.partition, replica.id)) =>
                {
                    known = true;
                }
                Ok(Readable::Until(end)) => {
                    known = true;
                    let readable = match hosted {
                        Some((_, log)) if asked.fetch_offset < end => {
                            log.bytes_between(asked.fetch_offset, end, enough)
                        }
                        _ => 0,
                    };
                    bytes += readable.min(u64::from(asked.max_records));
                    if bytes >= enough {
                        return true;
                    }
                }
                // An unknown partition does not complete the fetch; its error is returned along with the other
                // partitions.
                Err(ErrorCode::UnknownTopicId | ErrorCode::UnknownTopicOrPartition) => {}
                Ok(Readable::Diverging(_) | Readable::Elsewhere(_) | Readable::Remote) | Err(_) => {
                    return true;
                }
            }
        }
        !known
    }

    /// How long this fetch waits for the object store. A partition that is refused or redirected is not read.
    fn remote_wait(&self, image: &Image, request: &FetchRequest) -> Option<Span> {
        self.store_wait(request, |asked| {
            let hosted = self.hosted(asked.partition);
            matches!(self.readable_range(image, request, (asked, hosted), None), Ok(Readable::Remote))
        })
    }

    pub(super) fn hosted(&self, id: TopicPartition) -> Hosted<'_> {
        self.partitions.get(&id).zip(self.disk.replicas.get(&id))
    }

    /// Validates the fetch of one partition. A read-committed consumer gets nothing from the first open transaction
    /// onwards.
    // As calls, this and the checks below it take about 2 % more of a busy cluster's instructions.
    #[inline(always)]
    fn readable_range(
        &self,
        image: &Image,
        request: &FetchRequest,
        (asked, hosted): (&FetchPartition, Hosted<'_>),
        replica: Option<&FetchingReplica>,
    ) -> Result<Readable, ErrorCode> {
        let (partition, log) = hosted.ok_or_else(|| not_hosted(image, asked.partition))?;
        match self.check_serving_replica(image, request, (asked, partition, log), replica)? {
            Readable::Until(hw) if request.fetcher == Fetcher::ReadCommitted => {
                Ok(Readable::Until(log.last_stable_offset(hw)))
            }
            checked => Ok(checked),
        }
    }

    /// Whether this replica serves the fetch: `check_fetch`, with kafkaraft's checks of leadership before it and the
    /// redirection to a consumer's rack after it.
    #[inline(always)]
    fn check_serving_replica(
        &self,
        image: &Image,
        request: &FetchRequest,
        (asked, partition, log): (&FetchPartition, &Partition, &ReplicaLog),
        replica: Option<&FetchingReplica>,
    ) -> Result<Readable, ErrorCode> {
        if self.rafts.is_some() {
            check_leader(partition, asked.current_leader_epoch)?;
            self.check_confirmable(asked.partition)?;
            self.check_complete(asked.partition, asked.fetch_offset, None)?;
        }
        let checked = check_fetch(partition, log, asked, replica, &self.settings.features);
        // A consumer is redirected even if this replica does not have its offset, but not if the epoch is wrong.
        if replica.is_none()
            && request.rack.is_some()
            && self.rafts.is_none()
            && matches!(checked, Ok(_) | Err(ErrorCode::OffsetOutOfRange))
            && let Some(leader) = partition.as_leader()
            && let Some(id) =
                preferred(self.me, leader, asked.fetch_offset, request.rack, image, &self.settings)
        {
            return Ok(Readable::Elsewhere(id));
        }
        checked
    }

    /// Reads every partition in the request. Only the first batch of the response may exceed the size limits (KIP-74).
    /// Without record sizes, the first batch of each partition may exceed that partition's limit.
    pub(super) fn read(
        &self,
        image: &Image,
        request: &FetchRequest,
        replica: Option<&FetchingReplica>,
        from: NodeId,
        out: &mut Out,
    ) -> Vec<FetchedPartition> {
        let mut answers = Vec::with_capacity(request.partitions.len());
        let mut total = 0;
        let mut may_read_remote = true;
        for asked in &request.partitions {
            let hosted = self.hosted(asked.partition);
            let left = u64::from(request.max_bytes).saturating_sub(total);
            let limit = left.min(u64::from(asked.max_records));
            let mut checked = self.readable_range(image, request, (asked, hosted), replica);
            let mut remote = Vec::new();
            if may_read_remote && let (Ok(Readable::Remote), Some((_, log))) = (checked, hosted) {
                may_read_remote = self.settings.features.parallel_remote_reads;
                match self.read_remote(request, asked, log, limit.max(1), from, out) {
                    Ok(records) => remote = records,
                    Err(error) => checked = Err(error),
                }
            }
            match checked {
                Ok(Readable::Diverging(end)) => note_divergence(asked, from, end, out),
                Err(error) => {
                    out.note(Note::FetchRefused { partition: asked.partition, from, error });
                    if is_reporting() {
                        // Repeating the checks keeps reporting out of the path of valid fetches.
                        report!(begin(Procedure::Request, Some(asked.partition)).subject(Some(from)));
                        let _ = self.readable_range(image, request, (asked, hosted), replica);
                        report!(refuse(Conclusion::RequestRefused, error));
                    }
                }
                Ok(_) => {}
            }
            let mut answer = self.read_one(image, (asked, hosted), limit.max(1), checked);
            if !remote.is_empty() {
                answer.data = Fetched::Records(remote);
            }
            if let Ok(Readable::Until(_) | Readable::Remote) = checked
                && request.fetcher == Fetcher::ReadCommitted
                && let Some((partition, log)) = hosted
            {
                let end = log.last_stable_offset(partition.hw);
                // A remote read may pass this replica's last stable offset (`RemoteLogManager.addAbortedTransactions`).
                let segment = match checked {
                    Ok(Readable::Remote) => self.remote_segment(asked.partition, log, asked.fetch_offset),
                    _ => None,
                };
                let until = segment.map_or(end, |segment| segment.offsets().end);
                let aborted = log.aborted_within(asked.fetch_offset, until);
                answer.stable = FetchedTransactions { last_stable_offset: Some(end), aborted };
            }
            let bytes = answer.bytes();
            let is_too_large =
                total > 0 && bytes > if self.settings.has_record_sizes() { limit } else { left };
            if (is_too_large || replica.is_some_and(|replica| self.holds_back(asked.partition, replica.id)))
                && let Fetched::Records(records) = &mut answer.data
            {
                records.clear();
            } else {
                total += bytes;
            }
            answers.push(answer);
        }
        answers
    }

    fn read_one(
        &self,
        image: &Image,
        (asked, hosted): (&FetchPartition, Hosted<'_>),
        max: u64,
        checked: Result<Readable, ErrorCode>,
    ) -> FetchedPartition {
        let partition = asked.partition;
        let mut answer = FetchedPartition {
            partition,
            error: ErrorCode::None,
            high_watermark: Offset(0),
            log_start_offset: Offset(0),
            current_leader: None,
            preferred_read_replica: None,
            data: Fetched::Records(Vec::new()),
            stable: Default::default(),
        };
        match checked {
            Ok(Readable::Remote) => {}
            Err(error @ ErrorCode::OffsetMovedToTieredStorage) => answer.error = error,
            Err(error) => {
                answer.error = error;
                if matches!(error, ErrorCode::NotLeaderOrFollower | ErrorCode::FencedLeaderEpoch) {
                    let refers =
                        |hint: &LeaderHint| hint.leader != self.me || error != ErrorCode::NotLeaderOrFollower;
                    answer.current_leader = self.leader_hint(image, partition).filter(refers);
                }
                return answer;
            }
            Ok(Readable::Diverging(end)) => answer.data = Fetched::Diverging(end),
            Ok(Readable::Elsewhere(id)) => answer.preferred_read_replica = Some(id),
            Ok(Readable::Until(end)) => {
                if let Some((_, log)) = hosted
                    && asked.fetch_offset < end
                {
                    answer.data = Fetched::Records(log.read(asked.fetch_offset, end, max));
                }
            }
        }
        if let Some((state, log)) = hosted {
            answer.high_watermark = state.hw;
            answer.log_start_offset = log.log_start();
        }
        answer
    }

    /// Updates the follower's log end offsets from its fetch, which may expand the ISR and advance high watermarks.
    fn update_follower_fetch_state(
        &mut self,
        now: Time,
        image: &Image,
        ctx: Ctx,
        request: &FetchRequest,
        replica: &FetchingReplica,
        out: &mut Out,
    ) {
        let mut proposed = false;
        let mut advanced: Vec<TopicPartition> = Vec::new();
        for asked in &request.partitions {
            let id = asked.partition;
            let features = &self.settings.features;
            if self.rafts.is_some()
                && self.readable_range(image, request, (asked, self.hosted(id)), Some(replica)).is_err()
            {
                continue;
            }
            let (Some(partition), Some(log)) =
                (self.partitions.progress_mut(id), self.disk.replicas.get(&id))
            else {
                continue;
            };
            match check_fetch(partition, log, asked, Some(replica), features) {
                Ok(Readable::Until(_)) => {}
                // Before KAFKA-13141, a diverging fetch also counted as progress.
                Ok(Readable::Diverging(_)) if !features.diverging_fetch_is_no_progress => {}
                Ok(Readable::Diverging(_) | Readable::Elsewhere(_) | Readable::Remote) | Err(_) => continue,
            }
            let epoch = partition.leader_epoch;
            let leo = log.leo();
            let Role::Leader(leader) = &mut partition.role else { continue };
            let Some(follower) = leader.follower_mut(replica.id) else { continue };
            let epochs = (replica.broker_epoch, asked.current_leader_epoch.unwrap_or(epoch));
            let moved = follower.on_fetch(asked.fetch_offset, epochs, leo, now);
            follower.log_start = Some(asked.log_start_offset);
            if !leader.isr.committed().contains(replica.id)
                && let Some(eligibility) = replica.eligibility
                && self.should_expand(now, id, replica.id, eligibility, out)
            {
                proposed |= self.propose_expand(id, replica.id, ctx, out);
            }
            if moved
                && let Some(partition) = self.partitions.get_mut(&id)
                && (partition.maybe_increment_hw(id, leo, now, image, &self.settings, out)
                    || seam::watches_followers(&self.settings))
            {
                advanced.push(id);
            }
        }
        for id in advanced {
            self.complete_delayed_requests(image, id, out);
        }
        self.complete_deletes(image, out);
        if proposed {
            self.propagate_isr_changes(ctx, out);
        }
    }

    /// Completes the parked requests that were waiting for a change to `partition`.
    pub(super) fn complete_delayed_requests(
        &mut self,
        image: &Image,
        partition: TopicPartition,
        out: &mut Out,
    ) {
        self.complete_fetches(image, partition, out);
        self.complete_produces(image, partition, out);
    }

    /// Answers the parked fetches of `partition` that are satisfied.
    pub(super) fn complete_fetches(&mut self, image: &Image, partition: TopicPartition, out: &mut Out) {
        for key in 0..self.fetches.keys_end() {
            let Some(DelayedFetch { request, .. }) = self.fetches.get(key) else { continue };
            if let Some(changed) = request.partitions.iter().position(|asked| asked.partition == partition)
                && self.is_satisfied(image, (request, changed), fetching_replica(request, None).as_ref())
            {
                out.disarm(Timer::DelayedFetch(key));
                self.complete_delayed_fetch(image, key, out);
            }
        }
    }

    /// Completes a parked fetch with whatever is available.
    pub(super) fn complete_delayed_fetch(&mut self, image: &Image, key: u32, out: &mut Out) {
        let Some(DelayedFetch { from, correlation, request, asked }) = self.fetches.take(key) else { return };
        let replica = fetching_replica(&request, None);
        let partitions = self.read(image, &request, replica.as_ref(), from, out);
        self.note_answers(asked, from, &partitions);
        self.count_sent(request.fetcher, &partitions);
        out.respond(from, correlation, Message::FetchResponse(FetchResponse { partitions }));
    }

    /// Drops the parked requests of a disconnected node.
    pub(super) fn drop_parked_requests_of(&mut self, node: NodeId, out: &mut Out) {
        for key in 0..self.fetches.keys_end() {
            if self.fetches.get(key).is_some_and(|fetch| fetch.from == node) {
                self.fetches.take(key);
                out.disarm(Timer::DelayedFetch(key));
            }
        }
        self.drop_reads_of(node);
        // Its unread requests are lost with the connection.
        self.held_back.retain(|held| held.from != node);
        for key in 0..self.produces.keys_end() {
            if self.produces.get(key).is_some_and(|produce| produce.from == node) {
                self.produces.take(key);
                out.disarm(Timer::DelayedProduce(key));
            }
        }
    }

    /// The leader of `partition` as known to this broker (KIP-951).
    pub(super) fn leader_hint(&self, image: &Image, partition: TopicPartition) -> Option<LeaderHint> {
        let (leader, leader_epoch) = match self.partitions.get(&partition) {
            Some(state) => match &state.role {
                Role::Leader(_) => (Some(self.me), state.leader_epoch),
                Role::Follower(following) => (following.leader, state.leader_epoch),
            },
            // Only a group's replicas know its elected leader.
            None if self.rafts.is_some() => return None,
            None => image.partitions.get(&partition).map(|p| (p.leader, p.leader_epoch))?,
        };
        Some(LeaderHint { leader: leader?, leader_epoch })
    }
}

/// The fetching follower; `None` for a consumer. `image` is omitted when a parked request is reread, because the
/// follower's state is not updated then and its broker epoch does not matter.
fn fetching_replica(request: &FetchRequest, image: Option<&Image>) -> Option<FetchingReplica> {
    match request.fetcher {
        Fetcher::Consumer | Fetcher::ReadCommitted => None,
        Fetcher::Replica(id, broker_epoch) => {
            let eligibility = image.map(|image| IsrEligibility::of(image, id));
            Some(FetchingReplica { id, broker_epoch, eligibility })
        }
    }
}

/// The error for a partition that has no replica here.
pub(super) fn not_hosted(image: &Image, partition: TopicPartition) -> ErrorCode {
    if image.partitions.contains_key(&partition) {
        ErrorCode::NotLeaderOrFollower
    } else if image.topics.contains_key(&partition.topic) {
        ErrorCode::UnknownTopicOrPartition
    } else {
        ErrorCode::UnknownTopicId
    }
}

fn note_divergence(asked: &FetchPartition, follower: NodeId, mine: EpochEnd, out: &mut Out) {
    let FetchPartition { partition, fetch_offset, last_fetched_epoch, .. } = *asked;
    out.note(Note::LogDiverged { partition, follower, fetch_offset, epoch: mine.epoch, end: mine.end });
    report!(begin(Procedure::Request, Some(partition)).subject(Some(follower)));
    report!(finish_divergence(last_fetched_epoch, fetch_offset, mine));
}
