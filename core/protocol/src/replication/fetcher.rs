//! The fetcher for one leader. All partitions that follow that leader share one in-flight request.
//!
//! Invariant P8: a follower partition is in at most one fetcher, and a leader partition in none. The next request is
//! sent only after the previous response was handled. A partition added in the meantime waits for it, up to
//! `replica.fetch.wait.max.ms` if the leader is idle.
//! Source: `AbstractFetcherThread` (`doWork`, `delayPartitions`), `AbstractFetcherManager`,
//! `ReplicaFetcherBlockingSend`.

use super::manager::{Ctx, ReplicaManager};
use super::partition::{FetchState, Partition, Role};
use crate::id::{BrokerEpoch, Correlation, LeaderEpoch, NodeId, Offset, TopicPartition};
use crate::mode::MetadataPlane;
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::switches::Truncation;
use crate::time::Time;
use crate::wire::{
    ErrorCode, FetchPartition, FetchRequest, Fetcher as FetcherKind, ListOffsetsRequest, Message, OffsetSpec,
};
use alloc::vec::Vec;
use serde::Serialize;

/// One fetcher thread.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Fetcher {
    /// The partitions that it fetches, including delayed ones, sorted.
    partitions: Vec<TopicPartition>,
    /// The request in flight.
    pub(super) busy: Option<Busy>,
    /// Partitions whose fetch offset is out of range on the leader, or only remote. They are resolved one at a time.
    pub(super) out_of_range: Vec<TopicPartition>,
    /// When the first delayed partition may be fetched again.
    wakes_at: Option<Time>,
}

/// The response that a fetcher is waiting for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Busy {
    /// A Fetch response.
    Fetch(Correlation),
    /// An OffsetForLeaderEpoch response.
    EpochEnds(Correlation),
    /// A ListOffsets response for a partition whose fetch offset is out of range.
    ListOffsets(Correlation, TopicPartition, OffsetSpec),
    /// The end of the epoch before the leader's first local record, which has this epoch and offset.
    EarlierEpoch(Correlation, TopicPartition, (LeaderEpoch, Offset)),
    /// The epochs and producer state of the remote segment with this id.
    Download(TopicPartition, u32),
}

impl Fetcher {
    /// The partitions that it fetches.
    pub fn partitions(&self) -> &[TopicPartition] {
        &self.partitions
    }

    /// The request in flight.
    pub const fn in_flight(&self) -> Option<Busy> {
        self.busy
    }

    /// Whether it still fetches this partition, which may move to another fetcher while a request is in flight.
    pub(super) fn has(&self, id: TopicPartition) -> bool {
        self.partitions.binary_search(&id).is_ok()
    }

    fn add(&mut self, id: TopicPartition) {
        if let Err(place) = self.partitions.binary_search(&id) {
            self.partitions.insert(place, id);
        }
    }

    pub(super) fn remove(&mut self, id: TopicPartition) {
        if let Ok(place) = self.partitions.binary_search(&id) {
            self.partitions.remove(place);
            self.out_of_range.retain(|&other| other != id);
        }
    }
}

impl ReplicaManager {
    /// Starts fetching `id` from `leader` at the local log end, which may need truncating first.
    pub(super) fn join_fetcher(&mut self, id: TopicPartition, leader: NodeId, out: &mut Out) {
        let (Some(partition), Some(replica)) =
            (self.partitions.get_mut(&id), self.disk.replicas.get_mut(&id))
        else {
            return;
        };
        partition.prepare_to_fetch(id, replica, &self.settings.features, out);
        self.fetchers.entry(leader).or_default().add(id);
    }

    /// Called after partitions were added or removed. Stops the idle fetchers and advances the others.
    pub(super) fn settle_fetchers(&mut self, now: Time, ctx: Ctx, out: &mut Out) {
        let leaders: Vec<NodeId> = self.fetchers.keys().copied().collect();
        for leader in leaders {
            self.advance_fetcher(now, leader, ctx, out);
        }
    }

    /// The broker epoch to send in fetches. ZooKeeper mode never checks it, because a leader's metadata cache has no
    /// broker epochs (`Partition.isReplicaIsrEligible`).
    pub(super) fn epoch_in_fetches(&self, ctx: Ctx) -> Option<BrokerEpoch> {
        if self.plane == MetadataPlane::KRaft { ctx.broker_epoch } else { None }
    }

    /// Sends the fetcher's next request if none is in flight.
    pub(super) fn advance_fetcher(&mut self, now: Time, leader: NodeId, ctx: Ctx, out: &mut Out) {
        let Some(fetcher) = self.fetchers.get(&leader) else { return };
        if fetcher.partitions.is_empty() {
            self.fetchers.remove(&leader);
            out.disarm(Timer::ReplicaFetchRequest(leader));
            out.disarm(Timer::ReplicaFetchBackoff(leader));
            return;
        }
        if fetcher.busy.is_some() {
            return;
        }
        if let Some(&id) = fetcher.out_of_range.first() {
            let spec = self.bootstrap_start(id).map_or(OffsetSpec::Latest, |_| OffsetSpec::EarliestLocal);
            self.ask_offset(leader, id, spec, ctx, out);
            return;
        }
        let asks = matches!(
            self.settings.features.truncation,
            Truncation::LeaderEpoch | Truncation::EpochAndEndOffset
        );
        if !(asks && self.ask_epoch_ends(now, leader, ctx, out)) {
            self.send_fetch(now, leader, ctx, out);
        }
    }

    fn send_fetch(&mut self, now: Time, leader: NodeId, ctx: Ctx, out: &mut Out) {
        let Some(fetcher) = self.fetchers.get(&leader) else { return };
        let names_epoch = self.settings.features.truncation == Truncation::OnFetch;
        let rate = self.settings.follower_replication_throttled_rate;
        let mut throttled = false;
        let mut partitions = Vec::with_capacity(fetcher.partitions.len());
        for &id in &fetcher.partitions {
            let Some(partition) = self.partitions.progress_mut(id) else { continue };
            let Some(replica) = self.disk.replicas.get(&id) else { continue };
            let Role::Follower(following) = &mut partition.role else { continue };
            match following.fetch {
                FetchState::Delayed(until) if until <= now => following.fetch = FetchState::Fetching,
                FetchState::Fetching => {}
                _ => continue,
            }
            if self.throttle.leaves_out(id, rate) {
                throttled = true;
                continue;
            }
            following.asked = Some((partition.leader_epoch, replica.leo()));
            partitions.push(FetchPartition {
                partition: id,
                current_leader_epoch: Some(partition.leader_epoch),
                fetch_offset: replica.fetch_offset(),
                last_fetched_epoch: if names_epoch { replica.latest_epoch() } else { None },
                log_start_offset: replica.log_start(),
                max_records: self.settings.replica_fetch_max_records,
            });
        }
        if partitions.is_empty() {
            out.disarm(Timer::ReplicaFetchRequest(leader));
            if throttled {
                self.schedule_retry(now, leader, out);
            }
            return;
        }
        let mut request = FetchRequest {
            fetcher: FetcherKind::Replica(self.me, self.epoch_in_fetches(ctx)),
            max_wait: self.settings.replica_fetch_wait_max,
            min_records: self.settings.replica_fetch_min_bytes,
            max_bytes: self.settings.replica_fetch_response_max_bytes,
            rack: None,
            partitions,
        };
        if self.settings.has_record_sizes() {
            request.rotate(out);
        }
        let correlation = self.take_correlation();
        self.wait_for(leader, Busy::Fetch(correlation), out);
        out.send(leader, correlation, Message::FetchRequest(request));
    }

    /// Asks the leader where its log begins or ends.
    pub(super) fn ask_offset(
        &mut self,
        leader: NodeId,
        id: TopicPartition,
        offset: OffsetSpec,
        ctx: Ctx,
        out: &mut Out,
    ) {
        let correlation = self.take_correlation();
        let request = ListOffsetsRequest {
            fetcher: FetcherKind::Replica(self.me, self.epoch_in_fetches(ctx)),
            partition: id,
            current_leader_epoch: self.partitions.get(&id).map(|partition| partition.leader_epoch),
            offset,
        };
        self.wait_for(leader, Busy::ListOffsets(correlation, id, offset), out);
        out.send(leader, correlation, Message::ListOffsetsRequest(request));
    }

    pub(super) fn wait_for(&mut self, leader: NodeId, busy: Busy, out: &mut Out) {
        if let Some(fetcher) = self.fetchers.get_mut(&leader) {
            fetcher.busy = Some(busy);
        }
        out.arm(Timer::ReplicaFetchRequest(leader), self.settings.replica_socket_timeout);
    }

    /// Leaves these partitions out of requests for `replica.fetch.backoff.ms`.
    pub(super) fn delay(
        &mut self,
        now: Time,
        leader: NodeId,
        ids: &[TopicPartition],
        error: ErrorCode,
        out: &mut Out,
    ) {
        let backoff = self.settings.replica_fetch_backoff;
        for id in ids {
            let role = self.partitions.get_mut(id).map(|partition| &mut partition.role);
            if let Some(Role::Follower(following)) = role
                && following.fetch.waits_until(now).is_none()
            {
                following.fetch = match following.fetch {
                    FetchState::Truncating(_) => FetchState::Truncating(now + backoff),
                    _ => FetchState::Delayed(now + backoff),
                };
            }
        }
        self.schedule_retry(now, leader, out);
        if self.fetchers.contains_key(&leader) {
            out.note(Note::FetcherBackedOff { leader, error, backoff });
        }
    }

    /// Checks again after `replica.fetch.backoff.ms` when there is nothing to fetch.
    fn schedule_retry(&mut self, now: Time, leader: NodeId, out: &mut Out) {
        let backoff = self.settings.replica_fetch_backoff;
        let Some(fetcher) = self.fetchers.get_mut(&leader) else { return };
        if fetcher.wakes_at.is_none() {
            fetcher.wakes_at = Some(now + backoff);
            out.arm(Timer::ReplicaFetchBackoff(leader), backoff);
        }
    }

    /// Resumes fetching after a backoff, and rearms the timer for partitions that are still delayed.
    pub(super) fn on_fetch_backoff_over(&mut self, now: Time, leader: NodeId, ctx: Ctx, out: &mut Out) {
        let Some(fetcher) = self.fetchers.get_mut(&leader) else { return };
        fetcher.wakes_at = None;
        let delays = fetcher.partitions.iter().filter_map(|id| {
            let following = self.partitions.get(id).and_then(Partition::as_follower)?;
            following.fetch.waits_until(now)
        });
        if let Some(next) = delays.min() {
            fetcher.wakes_at = Some(next);
            out.arm(Timer::ReplicaFetchBackoff(leader), next.since(now));
        }
        self.advance_fetcher(now, leader, ctx, out);
    }

    /// Gives up the connection after `replica.socket.timeout.ms` without a response.
    pub(super) fn on_fetch_timed_out(&mut self, now: Time, leader: NodeId, ctx: Ctx, out: &mut Out) {
        self.fail_request(now, leader, ErrorCode::RequestTimedOut, ctx, out);
    }

    /// Handles a broken connection to the leader.
    pub(super) fn on_fetch_disconnected(&mut self, now: Time, leader: NodeId, ctx: Ctx, out: &mut Out) {
        self.fail_request(now, leader, ErrorCode::NetworkException, ctx, out);
    }

    fn fail_request(&mut self, now: Time, leader: NodeId, error: ErrorCode, ctx: Ctx, out: &mut Out) {
        let Some(fetcher) = self.fetchers.get_mut(&leader) else { return };
        // A download does not use the connection.
        let Some(busy) = fetcher.busy.take_if(|busy| !matches!(busy, Busy::Download(..))) else { return };
        out.disarm(Timer::ReplicaFetchRequest(leader));
        // A failed Fetch delays all of the fetcher's partitions; a failed ListOffsets delays only its own.
        let ids = match busy {
            Busy::Fetch(_) => fetcher.partitions.clone(),
            // Delay the partitions that were waiting for an epoch's end offset.
            Busy::EpochEnds(_) => fetcher.partitions.clone(),
            Busy::ListOffsets(_, id, _) | Busy::EarlierEpoch(_, id, _) | Busy::Download(id, _) => {
                fetcher.out_of_range.retain(|&other| other != id);
                if fetcher.has(id) { alloc::vec![id] } else { Vec::new() }
            }
        };
        self.delay(now, leader, &ids, error, out);
        self.advance_fetcher(now, leader, ctx, out);
    }
}
