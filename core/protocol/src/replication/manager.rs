//! All replicas of one broker. Routes inputs and owns the partitions, fetchers, purgatories and the channel to the
//! controller.
//!
//! Invariants: all state that survives a crash is in `disk`; a response is accepted only with the expected correlation
//! id, so late and duplicate responses are dropped.
//! Source: `ReplicaManager.scala`.

use super::alter::AlterPartitionManager;
use super::disk::ReplicaDisk;
use super::fetcher::Fetcher;
use super::hosted::HostedPartitions;
use super::log_start::DelayedDelete;
use super::partition::Partition;
use super::produce::HeldProduce;
use super::purgatory::{DelayedFetch, DelayedProduce, Purgatory};
use super::quota::Throttle;
use super::rafts::{RaftReplicas, ReadRequest};
use super::retention::Housekeeping;
use super::tiered::{RemoteLogManager, Requester};
use super::transactions::DelayedMarkers;
use super::verification::Verification;
use crate::config::Settings;
use crate::id::{BrokerEpoch, Correlation, NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::mode::MetadataPlane;
use crate::node::{Out, Subsystem, Timer};
use crate::partition_map::PartitionMap;
use crate::short::ShortMap;
use crate::time::Time;
use crate::wire::{Envelope, Message};
use alloc::boxed::Box;
use alloc::collections::VecDeque;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The broker state that replication depends on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct Ctx {
    /// The active controller, as far as this broker knows.
    pub controller: Option<NodeId>,
    /// The epoch under which this broker is registered.
    pub broker_epoch: Option<BrokerEpoch>,
}

/// The replicas of one broker.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ReplicaManager {
    pub(super) me: NodeId,
    pub(crate) settings: Arc<Settings>,
    /// Where the cluster metadata is stored.
    pub(super) plane: MetadataPlane,
    /// The state that survives a crash.
    pub disk: ReplicaDisk,
    pub(super) partitions: HostedPartitions,
    /// One fetcher per leader (`num.replica.fetchers` is 1).
    pub(super) fetchers: ShortMap<NodeId, Fetcher>,
    pub(super) fetches: Purgatory<DelayedFetch>,
    pub(super) produces: Purgatory<DelayedProduce>,
    pub(super) deletes: Purgatory<DelayedDelete>,
    /// Produce requests queued behind an unanswered one from the same producer, in arrival order.
    pub(super) held_back: VecDeque<HeldProduce>,
    pub(super) alter: AlterPartitionManager,
    /// The Raft groups, if partitions are replicated with Raft.
    pub(super) rafts: Option<Box<RaftReplicas>>,
    pub(super) shutting_down: bool,
    /// The replication throttle's usage.
    pub(super) throttle: Throttle,
    /// The retention and cleaner tasks that are running.
    pub(super) housekeeping: Housekeeping,
    /// The uploads to the remote tier.
    pub(super) remote: RemoteLogManager,
    /// Transaction markers that are waiting to commit.
    pub(super) markers: Vec<DelayedMarkers>,
    /// See [`ReplicaManager::controller_epoch`]; 0 in KRaft.
    pub(super) controller_epoch: u32,
    next_correlation: Correlation,
}

impl ReplicaManager {
    /// Creates the replicas of broker `me` from its disk. Nothing leads or follows until metadata arrives.
    pub fn new(me: NodeId, settings: Arc<Settings>, mut disk: ReplicaDisk) -> ReplicaManager {
        disk.load();
        ReplicaManager {
            rafts: RaftReplicas::new(&settings).map(Box::new),
            me,
            settings,
            plane: MetadataPlane::KRaft,
            disk,
            partitions: HostedPartitions::default(),
            fetchers: ShortMap::new(),
            fetches: Purgatory::default(),
            produces: Purgatory::default(),
            deletes: Purgatory::default(),
            held_back: VecDeque::new(),
            alter: AlterPartitionManager::default(),
            shutting_down: false,
            throttle: Throttle::default(),
            housekeeping: Housekeeping::default(),
            remote: RemoteLogManager::default(),
            markers: Vec::new(),
            controller_epoch: 0,
            next_correlation: Correlation(0),
        }
    }

    /// Sets where the cluster metadata is stored.
    #[must_use]
    pub const fn on_plane(mut self, plane: MetadataPlane) -> ReplicaManager {
        self.plane = plane;
        self
    }

    /// The settings that this broker started with.
    pub const fn settings(&self) -> &Arc<Settings> {
        &self.settings
    }

    /// Changes the replication throttles, which are dynamic configs, to those in `settings`.
    pub fn set_throttles(&mut self, settings: &Settings) {
        let own = Arc::make_mut(&mut self.settings);
        own.leader_replication_throttled_rate = settings.leader_replication_throttled_rate;
        own.follower_replication_throttled_rate = settings.follower_replication_throttled_rate;
    }

    /// Changes how much a later Fetch or AppendEntries may carry. Kafka needs a restart for that; a script uses it to stop
    /// a follower partway through the leader's log.
    pub fn set_transfer_limits(&mut self, settings: &Settings) {
        let own = Arc::make_mut(&mut self.settings);
        own.replica_fetch_max_records = settings.replica_fetch_max_records;
        own.kafkaraft_append_max_entries = settings.kafkaraft_append_max_entries;
        if let Some(rafts) = &mut self.rafts {
            rafts.set_max_entries(settings.kafkaraft_append_max_entries);
        }
    }

    /// Starts the periodic tasks. Correlation ids count up from the current microsecond, so a response to an earlier
    /// incarnation of this broker never matches a new request. TCP would have dropped it with the connection.
    pub fn boot(&mut self, now: Time, out: &mut Out) {
        self.next_correlation = Correlation(now.0 as u32);
        if self.rafts.is_none() {
            out.arm(Timer::IsrCheck, self.settings.replica_lag_time_max / 2);
        }
        out.arm(Timer::HwCheckpoint, self.settings.replica_high_watermark_checkpoint_interval);
        out.arm(Timer::ProducerIdExpiration, self.settings.producer_id_expiration_check_interval);
        self.start_log_tasks(None, out);
        self.schedule_remote_task(self.settings.remote_log_manager_task_interval, out);
        self.disk.check_dirs(out);
    }

    /// The hosted partitions.
    pub const fn partitions(&self) -> &PartitionMap<Partition> {
        self.partitions.all()
    }

    /// The replicas whose log, role, epochs, ISR or high watermark the broker's last input may have changed, in order.
    /// `None` means that any replica may have been changed, added or removed.
    pub fn touched(&self) -> Option<&[TopicPartition]> {
        self.partitions.touched()
    }

    /// Starts a new list of [`ReplicaManager::touched`] replicas.
    pub(crate) fn begin_input(&mut self) {
        self.partitions.forget_touches();
    }

    /// One hosted partition.
    pub fn partition(&self, partition: TopicPartition) -> Option<&Partition> {
        self.partitions.get(&partition)
    }

    /// Mutable access to a hosted partition. Externally, only for tests that construct an invalid state.
    pub fn partition_mut(&mut self, partition: TopicPartition) -> Option<&mut Partition> {
        self.partitions.get_mut(&partition)
    }

    /// The Raft groups, if partitions are replicated with Raft (kafkaraft).
    pub fn rafts(&self) -> Option<&RaftReplicas> {
        self.rafts.as_deref()
    }

    /// The fetchers by leader.
    pub const fn fetchers(&self) -> &ShortMap<NodeId, Fetcher> {
        &self.fetchers
    }

    /// Fetches that wait for records, with the keys of their timers.
    pub const fn delayed_fetches(&self) -> &Purgatory<DelayedFetch> {
        &self.fetches
    }

    /// Produces that wait for the high watermark, with the keys of their timers.
    pub const fn delayed_produces(&self) -> &Purgatory<DelayedProduce> {
        &self.produces
    }

    /// The ISR changes that are queued for the controller or in flight.
    pub const fn alter_partition(&self) -> &AlterPartitionManager {
        &self.alter
    }

    /// From now on a replica that is out of the ISR, or has no leader, stops fetching
    /// (`beginControlledShutdown`).
    pub fn begin_controlled_shutdown(&mut self) {
        self.shutting_down = true;
    }

    /// Flushes all logs and writes the high-watermark checkpoint: the end of a clean shutdown.
    pub fn shut_down_cleanly(&mut self) {
        let hws: Vec<(TopicPartition, Offset)> = self.partitions.iter().map(|(&tp, p)| (tp, p.hw)).collect();
        self.disk.shut_down_cleanly(hws);
    }

    /// Whether this timer belongs to replication.
    pub(crate) const fn handles(timer: Timer) -> bool {
        matches!(timer.part(), Subsystem::Replication)
    }

    /// Whether this message is for replication.
    pub(crate) const fn handles_message(message: &Message) -> bool {
        matches!(message.part(), Subsystem::Replication)
    }

    /// Handles one message. Messages that `ReplicaManager::handles_message` rejects are ignored.
    pub fn on_message(&mut self, now: Time, image: &Image, ctx: Ctx, envelope: Envelope, out: &mut Out) {
        self.forget_answers(now);
        self.update_throttle(now, image);
        let Envelope { from, correlation, message, .. } = envelope;
        match message {
            Message::FetchRequest(request) => {
                self.on_fetch(now, image, ctx, (from, correlation), request, out)
            }
            Message::FetchResponse(response) => {
                self.on_fetch_response(now, image, ctx, (from, correlation), response, out);
            }
            Message::ProduceRequest(request) => {
                self.on_produce(now, image, (from, correlation), request, None, out)
            }
            Message::AlterPartitionResponse(response) => {
                self.on_alter_partition_response(now, image, ctx, (from, correlation), response, out);
            }
            Message::ListOffsetsRequest(request) => {
                let is_delayed =
                    self.maybe_delay_lookup(now, Requester::Client(from, correlation), request, out);
                if !is_delayed {
                    self.on_question(now, image, (from, correlation), ReadRequest::Offset(request), out);
                }
            }
            Message::ListOffsetsResponse(response) => {
                self.on_list_offsets_response(now, image, ctx, (from, correlation), response, out);
            }
            Message::OffsetForLeaderEpochRequest(request) => {
                self.on_question(now, image, (from, correlation), ReadRequest::EpochEnds(request), out);
            }
            Message::OffsetForLeaderEpochResponse(response) => {
                self.on_epoch_ends(now, ctx, (from, correlation), &response, out);
                self.on_earlier_epoch(now, ctx, from, correlation, &response, out);
            }
            Message::MetadataRequest => {
                let described = self.describe(image, out);
                out.respond(from, correlation, Message::MetadataResponse(described));
            }
            Message::PartitionRaft(message) => {
                self.on_raft_message(now, image, (from, correlation), *message, out);
            }
            _ => {}
        }
        self.serve_held_back(now, image, out);
    }

    /// Like [`ReplicaManager::on_message`], for a produce request that the transaction coordinator has verified.
    pub(crate) fn on_verified_produce(
        &mut self,
        now: Time,
        image: &Image,
        envelope: Envelope,
        verification: Verification,
        out: &mut Out,
    ) {
        let Message::ProduceRequest(request) = envelope.message else { return };
        self.forget_answers(now);
        self.update_throttle(now, image);
        self.on_produce(now, image, (envelope.from, envelope.correlation), request, Some(verification), out);
        self.serve_held_back(now, image, out);
    }

    /// Handles a timer. Timers that `ReplicaManager::handles` rejects are ignored.
    pub fn on_timer(&mut self, now: Time, image: &Image, ctx: Ctx, timer: Timer, out: &mut Out) {
        self.forget_answers(now);
        self.update_throttle(now, image);
        match timer {
            Timer::IsrCheck => self.on_isr_check(now, image, ctx, out),
            Timer::HwCheckpoint => self.on_hw_checkpoint(now, image, out),
            Timer::LogRetention => self.on_log_retention(now, image, out),
            Timer::LogCleaner => self.on_log_cleaner(now, image, out),
            Timer::ProducerIdExpiration => self.on_producer_id_expiration(now, out),
            Timer::AlterPartitionRetry => self.propagate_isr_changes(ctx, out),
            Timer::AlterPartitionRequest => self.on_alter_partition_failed(out),
            Timer::ReplicaFetchRequest(leader) => self.on_fetch_timed_out(now, leader, ctx, out),
            Timer::ReplicaFetchBackoff(leader) => self.on_fetch_backoff_over(now, leader, ctx, out),
            Timer::DelayedFetch(key) => self.complete_delayed_fetch(image, key, out),
            Timer::DelayedProduce(key) => self.expire_produce(image, key, out),
            Timer::DelayedDelete(key) => self.expire_delete(key, out),
            Timer::LogDirFailure => self.on_log_dir_failure(now, image, ctx, out),
            Timer::RemoteLogTask => self.on_remote_task(now, image, out),
            Timer::RemoteUpload(segment) => self.on_uploaded(now, segment, out),
            Timer::RemoteLookup => self.complete_lookup(now, image, out),
            Timer::RemoteDownload(leader) => self.on_downloaded(now, ctx, leader, out),
            Timer::Rafts => self.on_rafts_due(now, image, out),
            _ => {}
        }
        self.serve_held_back(now, image, out);
    }

    /// Handles a broken connection to `node`: fails the requests in flight to it and drops its parked requests.
    pub fn on_disconnected(&mut self, now: Time, node: NodeId, ctx: Ctx, out: &mut Out) {
        // Two brokers have one connection in each direction. If the outgoing one broke because the peer is not
        // listening yet, the peer's own requests are still valid.
        if self.fetchers.get(&node).is_none_or(|fetcher| fetcher.in_flight().is_none()) {
            self.drop_parked_requests_of(node, out);
        }
        self.on_fetch_disconnected(now, node, ctx, out);
        if self.alter.waits_for(node) {
            self.on_alter_partition_failed(out);
        }
        self.alter.forget_controller(node);
    }

    /// Sends pending ISR changes after the controller has changed or this broker has re-registered.
    pub fn on_controller(&mut self, _now: Time, ctx: Ctx, out: &mut Out) {
        self.propagate_isr_changes(ctx, out);
    }

    pub(super) fn take_correlation(&mut self) -> Correlation {
        let correlation = self.next_correlation;
        self.next_correlation = Correlation(correlation.0.wrapping_add(1));
        correlation
    }

    /// Expires producers that have been idle for `producer.id.expiration.ms`.
    fn on_producer_id_expiration(&mut self, now: Time, out: &mut Out) {
        for replica in self.disk.replicas.values_mut() {
            replica.producers.remove_expired(now, self.settings.producer_id_expiration);
        }
        out.arm(Timer::ProducerIdExpiration, self.settings.producer_id_expiration_check_interval);
    }

    /// Writes the high-watermark checkpoint. It also brings the logs' flushed offsets up to date, for those who watch.
    fn on_hw_checkpoint(&mut self, now: Time, image: &Image, out: &mut Out) {
        self.start_log_tasks(Some(image), out);
        self.disk.check_dirs(out);
        let flushes_all = self.settings.semantics.is_old();
        for (partition, state) in self.partitions.all() {
            match self.disk.replicas.get_mut(partition) {
                Some(replica) if flushes_all => replica.checkpoint(state.hw),
                Some(replica) => replica.checkpointed_hw = state.hw,
                None => {}
            }
        }
        if !flushes_all {
            self.disk.write_back(now);
        }
        out.arm(Timer::HwCheckpoint, self.settings.replica_high_watermark_checkpoint_interval);
    }
}
