//! Controlled shutdown: the controller moves leadership off the broker, and then the broker closes its session.
//!
//! The broker makes three attempts, five seconds apart, and then stops regardless. Two waits for ZooKeeper have no
//! timeout: the lookup of the controller before 3.0, and the event that the embedded controller is processing.
//! Source: `KafkaServer.controlledShutdown`, `KafkaServer.shutdown`, `ControllerEventManager.close` (2.8, 3.9).
//!
//! Left out: Kafka stops the replica fetchers before it waits for the embedded controller.

use super::ZooKeeperPlane;
use super::pending::{PendingRequest, ZkResult};
use crate::id::{Correlation, NodeId};
use crate::metadata::lifecycle::BrokerState;
use crate::node::{Effect, Out, Timer};
use crate::note::Note;
use crate::replication::alter::REQUEST_TIMEOUT;
use crate::time::{Span, Time};
use crate::wire::{
    ControlMessage, ControlledShutdownRequest, Envelope, ErrorCode, Message, ZkReply, ZkRequest,
};
use crate::znode::{Data, Path};
use crate::zookeeper::client::ClientEvent;
use alloc::boxed::Box;
use alloc::vec;
use serde::Serialize;

/// `controlled.shutdown.max.retries`: the total number of attempts.
const MAX_RETRIES: u32 = 3;
/// `controlled.shutdown.retry.backoff.ms`.
const RETRY_BACKOFF: Span = Span::millis(5000);

/// The progress of a controlled shutdown.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct ControlledShutdown {
    tries: u32,
    /// The in-flight request, if any.
    in_flight: Option<(NodeId, Correlation)>,
    /// Whether the broker is backing off before the next attempt.
    pauses: bool,
    /// Whether the broker would have exited, but its embedded controller is waiting for ZooKeeper.
    is_blocked: bool,
}

impl ZooKeeperPlane {
    /// Starts a shutdown requested by the user.
    pub(in crate::process) fn begin_shutdown(&mut self, now: Time, out: &mut Out) {
        match self.state {
            BrokerState::PendingControlledShutdown | BrokerState::ShuttingDown => {}
            BrokerState::Running if self.settings.controlled_shutdown_enable => {
                self.state = BrokerState::PendingControlledShutdown;
                self.try_to_stop(now, out);
            }
            BrokerState::NotRunning
            | BrokerState::Starting
            | BrokerState::Recovery
            | BrokerState::Running => self.stop(now, out),
        }
    }

    /// Starts an attempt by looking up the controller.
    fn try_to_stop(&mut self, now: Time, out: &mut Out) {
        self.shutdown.tries += 1;
        self.shutdown.pauses = false;
        if self.settings.features.shutdown_uses_metadata_cache {
            return self.request_shutdown(now, self.known_controller, out);
        }
        self.ask(
            now,
            PendingRequest::ControllerToStop,
            vec![ZkRequest::GetData(Path::Controller, false)],
            out,
        );
    }

    fn waits_for_controller(&self) -> bool {
        let asks = self.state == BrokerState::PendingControlledShutdown;
        asks && !self.shutdown.pauses && self.shutdown.in_flight.is_none()
    }

    pub(super) fn on_controller_to_stop(&mut self, now: Time, answer: Option<&ZkResult>, out: &mut Out) {
        if !self.waits_for_controller() {
            return;
        }
        let controller = match answer {
            Some(Ok(ZkReply::Data(Data::Node(controller), _))) => Some(*controller),
            _ => None,
        };
        self.request_shutdown(now, controller, out);
    }

    fn request_shutdown(&mut self, now: Time, controller: Option<NodeId>, out: &mut Out) {
        let Some(controller) = controller else { return self.on_try_failed(now, 0, out) };
        out.arm(Timer::ControlledShutdown, REQUEST_TIMEOUT);
        let correlation = Correlation(self.shutdown.tries);
        self.shutdown.in_flight = Some((controller, correlation));
        let request = ControlledShutdownRequest {
            broker: self.me,
            broker_epoch: if self.settings.features.broker_epoch_in_requests {
                self.broker_epoch
            } else {
                None
            },
        };
        let request = ControlMessage::ControlledShutdownRequest(request);
        out.send(controller, correlation, Message::Control(Box::new(request)));
    }

    pub(super) fn on_shutdown_response(&mut self, now: Time, envelope: &Envelope, out: &mut Out) {
        let Message::Control(message) = &envelope.message else { return };
        let ControlMessage::ControlledShutdownResponse(error, remaining) = &**message else { return };
        if self.shutdown.in_flight != Some((envelope.from, envelope.correlation)) {
            return;
        }
        self.shutdown.in_flight = None;
        if *error == ErrorCode::None && remaining.is_empty() {
            return self.stop(now, out);
        }
        self.on_try_failed(now, remaining.len() as u32, out);
    }

    /// Handles a request timeout or the end of the backoff.
    pub(super) fn on_shutdown_timer(&mut self, now: Time, out: &mut Out) {
        if self.shutdown.pauses {
            self.try_to_stop(now, out);
        } else {
            self.on_try_failed(now, 0, out);
        }
    }

    /// Handles the loss of the connection to `node`.
    pub(super) fn on_controller_lost(&mut self, now: Time, node: NodeId, out: &mut Out) {
        if self.shutdown.in_flight.is_some_and(|(controller, _)| controller == node) {
            self.on_try_failed(now, 0, out);
        }
    }

    fn on_try_failed(&mut self, now: Time, remaining: u32, out: &mut Out) {
        self.shutdown.in_flight = None;
        let tries = MAX_RETRIES.saturating_sub(self.shutdown.tries);
        if tries == 0 {
            out.note(Note::ControlledShutdownFailed { tries: self.shutdown.tries });
            return self.stop(now, out);
        }
        out.note(Note::ControlledShutdownRetried { remaining, tries, backoff: RETRY_BACKOFF });
        self.shutdown.pauses = true;
        out.arm(Timer::ControlledShutdown, RETRY_BACKOFF);
    }

    /// Closes the session and then exits.
    fn stop(&mut self, now: Time, out: &mut Out) {
        self.state = BrokerState::ShuttingDown;
        self.shutdown = ControlledShutdown::default();
        out.disarm(Timer::ControlledShutdown);
        out.disarm(Timer::RegistrationTimeout);
        self.shutdown.is_blocked = !self.client.is_connected() && !self.controller.is_idle();
        if self.shutdown.is_blocked {
            return;
        }
        let events = self.client.close(now, out);
        if events.contains(&ClientEvent::Closed) {
            self.on_closed(out);
        }
    }

    /// Continues a shutdown that was waiting for ZooKeeper.
    pub(super) fn resume_stop(&mut self, now: Time, out: &mut Out) {
        if self.shutdown.is_blocked {
            self.stop(now, out);
        }
    }

    pub(super) fn on_closed(&mut self, out: &mut Out) {
        if self.state == BrokerState::ShuttingDown {
            out.note(Note::BrokerStopped);
            out.effects.push(Effect::Exit { clean: true });
        }
    }
}
