//! A broker's handling of controller requests.
//!
//! Invariants: requests meant for a previous incarnation of the broker are rejected (KIP-380), as are requests from an
//! older controller (KAFKA-1188). A request that names a new topic is applied once that topic's config is known.
//! Source: `KafkaApis.handleLeaderAndIsrRequest`, `handleUpdateMetadataRequest`, `handleStopReplicaRequest`,
//! `isBrokerEpochStale` (3.9).

use super::ZooKeeperPlane;
use super::cache;
use super::pending::PendingRequest;
use crate::group::coordinator::Host;
use crate::id::TopicPartition;
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::process::broker::{Broker, Plane};
use crate::time::{Span, Time};
use crate::wire::{ControlMessage, ControllerStamp, Envelope, ErrorCode, Message, UpdateMetadataRequest};
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;

impl ZooKeeperPlane {
    /// Whether a request has a stale broker epoch. A newer epoch is accepted, because the controller may learn of it
    /// before the broker does.
    fn is_broker_epoch_stale(&self, stamp: ControllerStamp, out: &mut Out) -> bool {
        if !self.settings.features.broker_epoch_in_requests {
            return false;
        }
        let (Some(broker_epoch), Some(known)) = (stamp.broker_epoch, self.broker_epoch) else { return false };
        let controller = stamp.controller;
        if broker_epoch < known {
            out.note(Note::EarlierLifeRefused { controller, broker_epoch, known });
        }
        broker_epoch < known
    }
}

impl Broker {
    /// Handles controller requests one at a time. A request with many partitions takes longer.
    pub(super) fn on_control_request(&mut self, now: Time, envelope: Envelope, out: &mut Out) {
        let Plane::ZooKeeper(plane) = &mut self.plane else { return };
        let work = plane.settings.broker_work(partitions_of(&envelope));
        match plane.work.is_empty() {
            true if work == Span::ZERO => return self.apply_control_request(now, envelope, out),
            true => out.arm(Timer::MetadataWork, work),
            false => {}
        }
        plane.work.push_back(envelope);
    }

    /// Completes the request at the head of the queue and continues with the rest.
    pub(super) fn on_control_worked(&mut self, now: Time, out: &mut Out) {
        loop {
            let Plane::ZooKeeper(plane) = &mut self.plane else { return };
            let Some(envelope) = plane.work.pop_front() else { return };
            let next = plane.work.front().map_or(0, partitions_of);
            let work = plane.settings.broker_work(next);
            self.apply_control_request(now, envelope, out);
            if work > Span::ZERO {
                return out.arm(Timer::MetadataWork, work);
            }
        }
    }

    pub(super) fn apply_control_request(&mut self, now: Time, envelope: Envelope, out: &mut Out) {
        let Plane::ZooKeeper(plane) = &mut self.plane else { return };
        let Message::Control(message) = &envelope.message else { return };
        let to = envelope.from;
        let correlation = envelope.correlation;
        let mut changed = Vec::new();
        let response = match &**message {
            ControlMessage::LeaderAndIsrRequest(request) => {
                if plane.is_broker_epoch_stale(request.stamp, out) {
                    ControlMessage::LeaderAndIsrResponse(ErrorCode::StaleBrokerEpoch, Vec::new())
                } else {
                    let topics = plane.topics_to_read(request);
                    if !topics.is_empty() {
                        let before = |topics| PendingRequest::ConfigsBefore(topics, envelope);
                        return plane.read_configs(now, topics, before, out);
                    }
                    let ctx = self.ctx();
                    let replicas = &mut self.replicas;
                    let image = &self.image;
                    let (response, which) = replicas.become_leader_or_follower(now, image, ctx, request, out);
                    changed = which;
                    response
                }
            }
            ControlMessage::StopReplicaRequest(request) => {
                if plane.is_broker_epoch_stale(request.stamp, out) {
                    ControlMessage::StopReplicaResponse(ErrorCode::StaleBrokerEpoch, Vec::new())
                } else {
                    let ctx = self.ctx();
                    let (response, which) = self.replicas.stop_replicas(now, &self.image, ctx, request, out);
                    changed = which;
                    response
                }
            }
            ControlMessage::UpdateMetadataRequest(request) => {
                if plane.is_broker_epoch_stale(request.stamp, out) {
                    ControlMessage::UpdateMetadataResponse(ErrorCode::StaleBrokerEpoch)
                } else {
                    let error = self.update_metadata(now, request, out);
                    changed = request.partitions.iter().map(|info| info.partition).collect();
                    ControlMessage::UpdateMetadataResponse(error)
                }
            }
            _ => return,
        };
        let deletes =
            matches!(&**message, ControlMessage::UpdateMetadataRequest(body) if !body.deleted.is_empty());
        out.respond(to, correlation, Message::Control(Box::new(response)));
        self.notify_groups(now, &changed, out);
        if deletes {
            let mut host = Host { image: &self.image, replicas: &mut self.replicas };
            self.groups.forget_deleted(now, &mut host, out);
        }
    }

    fn update_metadata(&mut self, now: Time, request: &UpdateMetadataRequest, out: &mut Out) -> ErrorCode {
        let ControllerStamp { controller, controller_epoch, .. } = request.stamp;
        if !self.replicas.accepts_controller(controller, controller_epoch, out) {
            return ErrorCode::StaleControllerEpoch;
        }
        cache::update(Arc::make_mut(&mut self.image), request);
        let partitions = request.partitions.len() as u32;
        let brokers = request.live_brokers.len() as u32;
        out.note(Note::MetadataCacheUpdated { controller, partitions, brokers });
        let Plane::ZooKeeper(plane) = &mut self.plane else { return ErrorCode::None };
        if plane.known_controller.replace(controller) != Some(controller) {
            self.producer_ids.on_controller(now, Some(controller), out);
            let ctx = self.ctx();
            self.replicas.on_controller(now, ctx, out);
        }
        ErrorCode::None
    }

    /// Notifies the group coordinator of changed partitions, once their topic's name is known.
    fn notify_groups(&mut self, now: Time, changed: &[TopicPartition], out: &mut Out) {
        if !changed.is_empty() {
            let host = Host { image: &self.image, replicas: &mut self.replicas };
            self.groups.on_metadata(now, &host, changed, out);
            self.transactions.on_metadata(now, host.image, host.replicas, changed, out);
        }
    }
}

/// The number of partitions in a request.
fn partitions_of(envelope: &Envelope) -> u64 {
    let Message::Control(message) = &envelope.message else { return 0 };
    let partitions = match &**message {
        ControlMessage::LeaderAndIsrRequest(request) => request.partitions.len(),
        ControlMessage::UpdateMetadataRequest(request) => request.partitions.len(),
        ControlMessage::StopReplicaRequest(request) => request.partitions.len(),
        _ => 0,
    };
    partitions as u64
}
