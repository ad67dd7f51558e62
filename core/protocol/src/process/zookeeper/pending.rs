//! A broker's pending ZooKeeper requests, and the dispatch of their responses.
//!
//! A LeaderAndIsr request that must first read topic configs fails if the session expires during the read
//! (`ZkConfigRepository.config`, `KafkaApis.handleError`). A request received in one session is never applied in the
//! next.

use crate::id::{Offset, TopicId};
use crate::node::Out;
use crate::process::broker::{Broker, Plane};
use crate::replication::IsrWrite;
use crate::time::Time;
use crate::wire::{ControlMessage, Envelope, ErrorCode, Message, ZkReply};
use crate::znode::ZooKeeperError;
use alloc::boxed::Box;
use alloc::sync::Arc;
use alloc::vec::Vec;
use serde::Serialize;

/// The result of one ZooKeeper request.
pub(super) type ZkResult = Result<ZkReply, ZooKeeperError>;

/// The purpose of a pending ZooKeeper request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(super) enum PendingRequest {
    /// Create the broker's znode.
    Registration,
    /// Find the owner of a znode that already exists.
    Owner,
    /// List the config change notifications.
    ConfigChanges,
    /// Read these notifications.
    ChangedTopics(Vec<u32>),
    /// Read the configs of these topics.
    Configs(Vec<TopicId>),
    /// Read the configs of topics that a LeaderAndIsr request names for the first time, then apply that request.
    ConfigsBefore(Vec<TopicId>, Envelope),
    /// Write ISR changes.
    IsrWrites(Vec<IsrWrite>),
    /// Read a znode after a version conflict, in case it already contains the intended write.
    IsrCheck(IsrWrite),
    /// Publish a notification of the ISR changes.
    IsrPublication,
    /// Find the controller, to request a controlled shutdown.
    ControllerToStop,
    /// Read the last allocated block of producer ids.
    BlockRead,
    /// Claim the block that ends at this id.
    BlockWrite(Offset),
}

impl Broker {
    pub(super) fn on_zookeeper_answer(
        &mut self,
        now: Time,
        asked: PendingRequest,
        answers: Vec<ZkResult>,
        out: &mut Out,
    ) {
        let Plane::ZooKeeper(plane) = &mut self.plane else { return };
        match asked {
            PendingRequest::Registration => plane.on_registration(now, answers.first(), out),
            PendingRequest::Owner => plane.on_owner(now, answers.first(), out),
            PendingRequest::ConfigChanges => plane.on_config_changes(now, answers.first(), out),
            PendingRequest::ChangedTopics(numbers) => plane.on_changed_topics(now, &numbers, &answers, out),
            PendingRequest::Configs(topics) => {
                plane.on_configs(now, (&topics, &answers), Arc::make_mut(&mut self.image), out)
            }
            PendingRequest::ConfigsBefore(topics, envelope) => {
                let expired = answers.contains(&Err(ZooKeeperError::SessionExpired));
                plane.on_configs(now, (&topics, &answers), Arc::make_mut(&mut self.image), out);
                if expired {
                    // The exception fails the request. The controller sends the full state to the next session.
                    let error = ErrorCode::UnknownServerError;
                    let response = ControlMessage::LeaderAndIsrResponse(error, Vec::new());
                    out.respond(envelope.from, envelope.correlation, Message::Control(Box::new(response)));
                } else {
                    self.apply_control_request(now, envelope, out);
                }
            }
            PendingRequest::IsrWrites(writes) => self.on_isr_writes(now, &writes, &answers, out),
            PendingRequest::IsrCheck(write) => self.on_isr_check_answer(now, &write, answers.first(), out),
            PendingRequest::IsrPublication => {}
            PendingRequest::ControllerToStop => plane.on_controller_to_stop(now, answers.first(), out),
            PendingRequest::BlockRead => {
                let given_up = plane.on_block_read(now, answers.first(), out);
                if given_up {
                    self.producer_ids.on_no_block(now);
                }
            }
            PendingRequest::BlockWrite(end) => {
                if matches!(answers.first(), Some(Ok(_))) {
                    self.producer_ids.on_block(end);
                } else if !plane.on_block_lost(now, answers.first(), out) {
                    self.producer_ids.on_no_block(now);
                }
            }
        }
    }
}
