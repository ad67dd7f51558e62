//! A broker's KRaft control plane: a metadata log observer, registration and heartbeats.
//!
//! Source: `BrokerServer`, `BrokerMetadataPublisher`, `MetadataLoader`.

use super::broker::{Broker, Plane};
use crate::config::Settings;
use crate::group::coordinator::Host;
use crate::id::{BrokerEpoch, DirectoryId, Incarnation, NodeId, Offset, SnapshotId, TopicId, TopicPartition};
use crate::kraft::{Quorum, Snapshot};
use crate::metadata::directories::AssignmentsManager;
use crate::metadata::image::{Image, ImageChange};
use crate::metadata::lifecycle::{BrokerState, Lifecycle};
use crate::metadata::snapshot_generator::{SnapshotGenerator, snapshot_to_load};
use crate::mode::ReplicationPlane;
use crate::node::{Out, Subsystem, Timer};
use crate::note::Note;
use crate::record::{MetadataRecord, TopicConfig};
use crate::time::{Span, Time};
use crate::wire::{Envelope, Message};
use alloc::collections::BTreeSet;
use alloc::sync::Arc;
use alloc::vec::Vec;
use core::mem;
use serde::Serialize;

/// A broker's link to the controller quorum.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct KRaftPlane {
    /// The observer of the metadata log.
    pub quorum: Quorum,
    /// The offset up to which the log has been replayed (exclusive).
    pub applied: Offset,
    /// Registration, heartbeats, shutdown.
    pub lifecycle: Lifecycle,
    assignments: AssignmentsManager,
    /// Which replicas currently apply metadata changes.
    active_replicas: ActiveReplicas,
    settings: Arc<Settings>,
    /// The offset up to which the simulated processing time has elapsed.
    processed_up_to: Offset,
    /// The end offset of the records being processed, if any.
    processing_up_to: Option<Offset>,
    snapshots: SnapshotGenerator,
    known_controller: Option<NodeId>,
    known_epoch: Option<BrokerEpoch>,
}

/// Which of a broker's replicas apply metadata changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum ActiveReplicas {
    None,
    /// Only the replicas that follow another broker.
    Followers,
    All,
}

/// The changes made by replaying the metadata log.
#[derive(Default)]
struct Changes {
    partitions: Vec<TopicPartition>,
    brokers: bool,
    /// Whether any topics were deleted.
    deleted: bool,
    /// Topics whose `min.insync.replicas` was set, each with the value that applied before.
    previous_min_isr: Vec<(TopicId, u32)>,
}

impl Changes {
    /// The image that replicas see while they apply these changes. A broker applies partition changes before topic
    /// configurations (`BrokerMetadataPublisher.onMetadataUpdate`), so a leader still checks its high watermark against
    /// the previous `min.insync.replicas`. Lowering the minimum therefore commits nothing until the next append.
    ///
    /// Left out: the same order for a minimum that is raised, which applies at once here.
    fn image_for_replicas(&self, image: &Arc<Image>) -> Arc<Image> {
        let mut image = Arc::clone(image);
        if self.partitions.is_empty() {
            return image;
        }
        for (topic, previous) in &self.previous_min_isr {
            if let Some(topic) = Arc::make_mut(&mut image).topics.get_mut(topic) {
                topic.min_insync_replicas = topic.min_insync_replicas.max(Some(*previous));
            }
        }
        image
    }
}

impl KRaftPlane {
    pub(super) fn new(
        quorum: Quorum,
        incarnation: Incarnation,
        clean_shutdown_epoch: Option<BrokerEpoch>,
        settings: &Arc<Settings>,
    ) -> KRaftPlane {
        let id = quorum.me().id;
        let is_assigned =
            settings.features.directory_assignment && settings.replication == ReplicationPlane::Isr;
        let directory = if is_assigned { quorum.me().directory } else { DirectoryId::first_of(id) };
        KRaftPlane {
            quorum,
            applied: Offset(0),
            lifecycle: Lifecycle::new(id, incarnation, clean_shutdown_epoch, settings.clone())
                .with_directory(directory),
            assignments: AssignmentsManager::new(id, directory),
            active_replicas: ActiveReplicas::None,
            settings: settings.clone(),
            processed_up_to: Offset(0),
            processing_up_to: None,
            snapshots: SnapshotGenerator::new(settings),
            known_controller: None,
            known_epoch: None,
        }
    }

    /// The last applied metadata offset, as reported in heartbeats.
    fn current_metadata_offset(&self) -> Option<Offset> {
        self.applied.0.checked_sub(1).map(Offset)
    }

    pub(super) fn boot(&mut self, now: Time, out: &mut Out) {
        self.quorum.boot(now, out);
        self.snapshots.reset(now);
        self.lifecycle.boot(now, out);
        self.assignments.open(now);
    }

    pub(super) fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        self.quorum.on_disconnected(now, node, out);
        self.lifecycle.on_disconnected(now, node, out);
        self.assignments.on_disconnected(now, node, out);
    }

    pub(super) fn on_message(&mut self, now: Time, envelope: Envelope, out: &mut Out) -> Option<Envelope> {
        if Quorum::handles_message(&envelope.message) {
            self.quorum.on_message(now, envelope, out);
        } else if let Message::AssignReplicasToDirsResponse(error) = envelope.message {
            self.assignments.on_response(now, &envelope, error, out);
        } else if envelope.message.part() == Subsystem::Broker {
            self.lifecycle.on_message(now, &envelope, out);
        } else {
            return Some(envelope);
        }
        None
    }

    pub(super) fn on_timer(&mut self, now: Time, image: &Image, timer: Timer, out: &mut Out) {
        if timer == Timer::MetadataWork {
            self.processed_up_to = self.processing_up_to.take().unwrap_or(self.processed_up_to);
            return;
        }
        if Quorum::handles(timer) {
            self.quorum.on_timer(now, timer, out);
        } else if timer == Timer::DirectoryAssignmentRequest {
            self.assignments.on_request_timer(now, self.quorum.leader(), out);
        } else if let (Timer::DirectoryAssignment, Some(epoch)) = (timer, self.lifecycle.broker_epoch()) {
            self.assignments.send(now, image, (self.quorum.leader(), epoch), out);
        } else {
            let controller = self.quorum.leader();
            let applied = self.current_metadata_offset();
            self.lifecycle.on_timer(now, controller, applied, timer, out);
        }
    }

    /// Creates a snapshot now and, if `clean` is set, deletes the log before it. Returns whether anything changed.
    pub(super) fn snapshot(&mut self, image: &Image, clean: bool, out: &mut Out) -> bool {
        let made = self.make_snapshot(image, out).is_some();
        let cleaned = clean && self.quorum.delete_before_latest_snapshot(out);
        made || cleaned
    }

    /// Snapshots the committed metadata. Returns `None` if the snapshot already exists or would be empty.
    fn make_snapshot(&mut self, image: &Image, out: &mut Out) -> Option<SnapshotId> {
        self.quorum.create_snapshot(self.applied, image.records(), out)
    }

    /// The offset up to which committed records can be replayed now. A change to many partitions takes time, and blocks
    /// further replay until it finishes.
    ///
    /// Source: `MetadataLoader`, which handles one event at a time: `MetadataDelta.replay`, then
    /// `ReplicaManager.applyDelta`.
    fn replay_limit(&mut self, committed: Offset, out: &mut Out) -> Offset {
        let from = self.applied.max(self.processed_up_to);
        let max = committed.saturating_sub(from);
        if self.processing_up_to.is_none() && self.settings.broker_work(max) > Span::ZERO {
            let is_partition = |record: &MetadataRecord| {
                matches!(record, MetadataRecord::Partition { .. } | MetadataRecord::PartitionChange { .. })
            };
            let records = self.quorum.log().iter(from, committed);
            let partitions = records.filter(|(_, entry)| is_partition(&entry.body)).count() as u64;
            let work = self.settings.broker_work(partitions);
            if work > Span::ZERO {
                self.processing_up_to = Some(committed);
                out.arm(Timer::MetadataWork, work);
            }
        }
        if self.processing_up_to.is_some() { from.min(committed) } else { committed }
    }

    /// Replays newly committed records into `image`.
    fn replay_log(&mut self, now: Time, image: &mut Arc<Image>, committed: Offset, out: &mut Out) -> Changes {
        let mut changes = Changes::default();
        let deleted = image.deleted_topics().len();
        if let Some(Snapshot { id, records }) = snapshot_to_load(&self.quorum, self.applied, committed) {
            let before = mem::replace(image, Arc::new(Image::of(records)));
            changes.partitions = image.partitions_unlike(&before);
            changes.brokers = image.brokers != before.brokers;
            self.applied = id.end;
            self.snapshots.reset(now);
            out.note(Note::SnapshotLoaded { end: id.end, epoch: id.epoch });
        }
        let count = committed.saturating_sub(self.applied);
        let mut seen: BTreeSet<TopicPartition> = changes.partitions.iter().copied().collect();
        for (_, entry) in self.quorum.log().iter(self.applied, committed) {
            let touched = image.touched_by(&entry.body);
            if !touched.is_empty() {
                changes.partitions.retain(|partition| !touched.contains(partition));
                seen.extend(&touched);
                changes.partitions.extend(touched);
            }
            if !entry.body.says_something() {
                continue;
            }
            if let MetadataRecord::Config {
                topic: Some(topic), key: TopicConfig::MinInsyncReplicas, ..
            } = entry.body
            {
                changes.previous_min_isr.push((topic, image.min_isr(topic, &self.settings)));
            }
            match Arc::make_mut(image).apply(&entry.body) {
                ImageChange::Partition(partition) if seen.insert(partition) => {
                    changes.partitions.push(partition);
                }
                ImageChange::Broker(_) => changes.brokers = true,
                ImageChange::Partition(_) | ImageChange::Nothing | ImageChange::Topics => {}
            }
        }
        changes.deleted = image.deleted_topics().len() > deleted;
        self.applied = self.applied.max(committed);
        if self.snapshots.on_replayed(now, count) {
            self.quorum.clean_log(out);
            self.make_snapshot(image, out);
        }
        changes
    }

    /// A starting broker follows as soon as it knows the metadata high watermark, even before it registers, so its
    /// previous incarnation may still be in the ISR. It leads only once the controller reports that it has caught up
    /// (`initialCatchUpFuture`). A Kafka broker considers itself leader earlier, but accepts no connections until that
    /// point, by which time its previous incarnation has left every ISR.
    fn may_act(&self) -> ActiveReplicas {
        let known = self.quorum.high_watermark().is_some();
        let by_isr = self.settings.replication == ReplicationPlane::Isr;
        match self.lifecycle.state() {
            BrokerState::NotRunning | BrokerState::ShuttingDown => ActiveReplicas::None,
            BrokerState::Starting if known && by_isr && self.settings.features.follows_before_registered => {
                ActiveReplicas::Followers
            }
            BrokerState::Starting => ActiveReplicas::None,
            BrokerState::Recovery | BrokerState::Running | BrokerState::PendingControlledShutdown => {
                ActiveReplicas::All
            }
        }
    }
}

impl Broker {
    /// Replays newly committed records, notifies the affected components, and detects a change of controller.
    pub(super) fn replay(&mut self, now: Time, out: &mut Out) {
        self.publish(now, out);
        self.notice_controller(now, out);
        if let Plane::KRaft(plane) = &mut self.plane
            && plane.lifecycle.broker_epoch().is_some()
        {
            plane.assignments.maybe_schedule(out);
        }
    }

    fn publish(&mut self, now: Time, out: &mut Out) {
        let Plane::KRaft(plane) = &mut self.plane else { return };
        let committed = plane.quorum.high_watermark().unwrap_or(Offset(0));
        let committed = plane.replay_limit(committed, out);
        let active_replicas = plane.may_act();
        if committed <= plane.applied && active_replicas <= plane.active_replicas {
            return;
        }
        let mut changes = plane.replay_log(now, &mut self.image, committed, out);
        if active_replicas == ActiveReplicas::None {
            return;
        }
        let me = self.id;
        let partitions = &self.image.partitions;
        let leads = |id: &TopicPartition| partitions.get(id).is_some_and(|found| found.leader == Some(me));
        match (mem::replace(&mut plane.active_replicas, active_replicas), active_replicas) {
            (ActiveReplicas::None, _) => {
                changes.partitions = partitions.keys().copied().collect();
                changes.partitions.extend(self.replicas.find_strays(&self.image, out));
            }
            (ActiveReplicas::Followers, ActiveReplicas::All) => {
                changes.partitions.retain(|id| !leads(id));
                changes.partitions.extend(partitions.keys().filter(|id| leads(id)));
            }
            _ => {}
        }
        if active_replicas == ActiveReplicas::Followers {
            let ctx = self.ctx();
            for id in changes.partitions.extract_if(.., |id| leads(id)) {
                self.replicas.stop_following(now, id, ctx, out);
            }
        }
        if !changes.partitions.is_empty() || changes.brokers {
            let ctx = self.ctx();
            self.replicas.apply(now, &changes.image_for_replicas(&self.image), &changes.partitions, ctx, out);
            self.update_coordinators(now, &changes.partitions, out);
            if changes.deleted {
                let mut host = Host { image: &self.image, replicas: &mut self.replicas };
                self.groups.forget_deleted(now, &mut host, out);
            }
        }
        let Plane::KRaft(plane) = &mut self.plane else { return };
        plane.lifecycle.on_metadata(out);
        if changes.partitions.is_empty() {
            return;
        }
        let online_dirs = self.replicas.disk.dirs.iter().filter(|dir| !dir.offline).count();
        plane.assignments.has_several_dirs = online_dirs > 1
            && plane.settings.features.directory_assignment
            && plane.settings.replication == ReplicationPlane::Isr;
        for &id in &changes.partitions {
            plane.assignments.place(id, self.replicas.disk.replicas.get(&id).map_or(0, |log| log.dir));
        }
        plane.assignments.on_metadata(&self.image, &changes.partitions);
    }

    /// Lets the coordinators load or drop their state after these replicas have changed roles.
    fn update_coordinators(&mut self, now: Time, changed: &[TopicPartition], out: &mut Out) {
        let host = Host { image: &self.image, replicas: &mut self.replicas };
        self.groups.on_metadata(now, &host, changed, out);
        self.transactions.on_metadata(now, host.image, host.replicas, changed, out);
    }

    /// Tells the coordinators and the controller about the log directories that are offline.
    pub(super) fn report_offline_dirs(&mut self, now: Time, out: &mut Out) {
        let (disk, Plane::KRaft(plane)) = (&self.replicas.disk, &mut self.plane) else { return };
        if disk.offline_dirs().is_empty() || out.exits() {
            return;
        }
        plane.lifecycle.on_log_dirs_offline(disk.offline_dirs(), out);
        let stopped: Vec<TopicPartition> =
            disk.replicas.keys().copied().filter(|&id| disk.is_offline(id)).collect();
        self.update_coordinators(now, &stopped, out);
    }

    fn notice_controller(&mut self, now: Time, out: &mut Out) {
        let Plane::KRaft(plane) = &mut self.plane else { return };
        let controller = plane.quorum.leader();
        let epoch = plane.lifecycle.broker_epoch();
        if controller != plane.known_controller {
            plane.known_controller = controller;
            plane.lifecycle.on_controller(now, controller, out);
            plane.assignments.on_controller(now, controller, out);
            self.producer_ids.on_controller(now, controller, out);
        } else if epoch == plane.known_epoch {
            return;
        }
        plane.known_epoch = plane.lifecycle.broker_epoch();
        let ctx = self.ctx();
        self.replicas.on_controller(now, ctx, out);
    }
}
