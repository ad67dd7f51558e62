//! Directory assignment (KIP-858): a broker tells the controller which log directory holds each of its replicas.
//!
//! Until a broker with a replaced disk has done so, the metadata names a directory that the broker no longer has, and the replica cannot be
//! elected. The change that records the new directory does not elect it either. A broker is usually unfenced before it
//! reports, so a partition whose last in-sync replica lost its disk stays offline until the next election: a preferred
//! or unclean one, or another restart of the broker.
//!
//! A broker with several directories reports every new replica, which Kafka creates as `UNASSIGNED`. Each report raises
//! the partition epoch.
//!
//! Source: `ClusterControlManager.defaultDir`, `AssignmentsManager`, `ReplicaManager.maybeUpdateTopicAssignment`,
//! `ReplicationControlManager.handleAssignReplicasToDirs`.
//!
//! Left out: errors for single partitions; a report under the broker epoch of the
//! previous registration, which Kafka sends if the new registration is delayed.

use crate::config::Settings;
use crate::directories::DiskNumber;
use crate::id::{BrokerEpoch, DirectoryId, NodeId, NodeList, TopicPartition};
use crate::metadata::change::Election;
use crate::metadata::channel::ControllerChannel;
use crate::metadata::controller_result::ControllerResult;
use crate::metadata::fencing::{BrokerTransition, builder};
use crate::metadata::image::Image;
use crate::node::{Out, Timer};
use crate::note::{ChangeReason, Note};
use crate::short::ShortMap;
use crate::time::{Span, Time};
use crate::wire::{AssignReplicasToDirsRequest, Envelope, ErrorCode, Message};
use alloc::vec::Vec;
use serde::Serialize;

/// How long a broker collects assignments before it sends them; doubled after each failure (`STANDARD_BACKOFF`).
const INITIAL_DELAY: Span = Span::millis(100);
const MAX_DELAY: Span = Span::secs(10);

/// When the channel gives up on a request (`BrokerServer`, `assignmentsChannelManager`).
const RETRY_TIMEOUT: Span = Span::secs(60);

/// The controller's side: one change for each partition whose directory differs.
///
/// # Errors
/// `STALE_BROKER_EPOCH` unless the request comes from the broker's current registration.
pub(crate) fn assign_replicas_to_dirs(
    image: &Image,
    settings: &Settings,
    request: &AssignReplicasToDirsRequest,
) -> Result<ControllerResult, ErrorCode> {
    let broker = request.broker;
    if image.brokers.get(&broker).is_none_or(|registered| registered.broker_epoch != request.broker_epoch) {
        return Err(ErrorCode::StaleBrokerEpoch);
    }
    let is_offline =
        image.brokers.get(&broker).is_some_and(|registered| registered.offline.contains(request.dir));
    let (transition, reason) = match is_offline {
        true => (BrokerTransition::Leaves(broker), ChangeReason::LogDirOffline),
        false => (BrokerTransition::Nobody, ChangeReason::Restarted),
    };
    let mut decision = ControllerResult::new();
    for &partition in &request.partitions {
        let found = image.partitions.get(&partition).filter(|found| found.replicas.contains(broker));
        let Some(registration) = found else { continue };
        let mut builder = builder(image, settings, partition, registration, transition);
        builder.election = Election::Online;
        builder.set_directories(NodeList::of(&[broker]), |_| {
            DiskNumber::from(request.directory).with_reported_dir(request.dir)
        });
        if let Some(built) = builder.build() {
            decision.note(Note::DirectoryAssigned { partition, broker });
            decision.change(partition, registration, built, reason);
        }
    }
    Ok(decision)
}

/// The broker's side.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct AssignmentsManager {
    me: NodeId,
    directory: DirectoryId,
    /// The index in `log.dirs` of each replica that is not in the first directory.
    placed: ShortMap<TopicPartition, u8>,
    /// Whether more than one log directory is online.
    pub(crate) has_several_dirs: bool,
    /// The metadata named another directory for a replica since the last request was sent.
    outdated: bool,
    /// [`Timer::DirectoryAssignment`] is armed.
    scheduled: bool,
    delay: Span,
    channel: ControllerChannel,
}

impl AssignmentsManager {
    /// The manager of a broker whose first log directory is `directory`.
    pub(crate) const fn new(me: NodeId, directory: DirectoryId) -> AssignmentsManager {
        let channel = ControllerChannel::new(Timer::DirectoryAssignmentRequest, RETRY_TIMEOUT);
        AssignmentsManager {
            me,
            directory,
            placed: ShortMap::new(),
            has_several_dirs: false,
            outdated: false,
            scheduled: false,
            delay: INITIAL_DELAY,
            channel,
        }
    }

    /// Called at process start.
    pub(crate) const fn open(&mut self, now: Time) {
        self.channel.open(now);
    }

    fn is_misplaced(&self, image: &Image, partition: &TopicPartition) -> bool {
        let assigned = image.partitions.get(partition).and_then(|found| found.disk_of(self.me));
        let Some(assigned) = assigned else { return false };
        let first = DiskNumber::from(self.directory);
        let dir = self.dir_of(partition);
        let is_only_choice = assigned == first && dir == 0 && !self.has_several_dirs;
        !is_only_choice && assigned != first.with_reported_dir(dir)
    }

    fn dir_of(&self, partition: &TopicPartition) -> u8 {
        self.placed.get(partition).copied().unwrap_or(0)
    }

    /// Records the index in `log.dirs` of the directory that holds this replica.
    pub(crate) fn place(&mut self, partition: TopicPartition, dir: u8) {
        if dir == 0 {
            self.placed.remove(&partition);
        } else {
            self.placed.insert(partition, dir);
        }
    }

    /// The broker has applied changes to these partitions.
    pub(crate) fn on_metadata(&mut self, image: &Image, changed: &[TopicPartition]) {
        self.outdated |= changed.iter().any(|partition| self.is_misplaced(image, partition));
    }

    /// Schedules a request if one is needed. Call it only when the broker is registered.
    pub(crate) fn maybe_schedule(&mut self, out: &mut Out) {
        if self.outdated && !self.scheduled && !self.channel.is_busy() {
            self.scheduled = true;
            out.arm(Timer::DirectoryAssignment, self.delay);
        }
    }

    /// The delay is over: reports the replicas for which `image` names another directory, one directory at a time.
    pub(crate) fn send(
        &mut self,
        now: Time,
        image: &Image,
        (controller, broker_epoch): (Option<NodeId>, BrokerEpoch),
        out: &mut Out,
    ) {
        self.outdated = false;
        self.scheduled = false;
        let mut partitions: Vec<TopicPartition> =
            image.partitions.keys().copied().filter(|id| self.is_misplaced(image, id)).collect();
        if let Some(dir) = partitions.first().map(|id| self.dir_of(id)) {
            self.outdated = partitions.iter().any(|id| self.dir_of(id) != dir);
            partitions.retain(|id| self.dir_of(id) == dir);
            let broker = self.me;
            let directory = self.directory;
            let request = AssignReplicasToDirsRequest { broker, broker_epoch, directory, partitions, dir };
            self.channel.send(now, controller, Message::AssignReplicasToDirsRequest(request), out);
        }
    }

    /// The controller's response.
    pub(crate) fn on_response(&mut self, now: Time, envelope: &Envelope, error: ErrorCode, out: &mut Out) {
        if !self.channel.on_response(now, envelope, error == ErrorCode::NotController, out) {
            return;
        }
        if error.is_none() {
            self.delay = INITIAL_DELAY;
        } else {
            self.retry_later();
        }
    }

    /// The channel's timer has expired.
    pub(crate) fn on_request_timer(&mut self, now: Time, controller: Option<NodeId>, out: &mut Out) {
        if self.channel.on_timer(now, controller, out) {
            self.retry_later();
        }
    }

    /// The broker has learned of a new quorum leader, or of its loss.
    pub(crate) fn on_controller(&mut self, now: Time, controller: Option<NodeId>, out: &mut Out) {
        self.channel.on_controller(now, controller, out);
    }

    /// The connection to `node` broke.
    pub(crate) fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        self.channel.on_disconnected(now, node, out);
    }

    fn retry_later(&mut self) {
        self.outdated = true;
        self.delay = (self.delay * 2).min(MAX_DELAY);
    }
}
