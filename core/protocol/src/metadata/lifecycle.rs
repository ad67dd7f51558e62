//! The broker's side of its lifecycle: register, catch up, become unfenced, run and shut down.
//!
//! Source: `BrokerLifecycleManager`, and `BrokerServer.startup` for the order. This module replays nothing and holds no
//! partitions; the caller passes in the applied metadata offset. Invariants: at most one request is in flight; a broker
//! asks to stay fenced until it is ready, and never afterwards; a broker that the controller fences keeps running, and
//! its next heartbeat unfences it with the same broker epoch. "Immediately" means a zero-length timer, just as Kafka
//! enqueues an event.
//!
//! A request times out after `broker.heartbeat.interval.ms`, and the next follows one interval later (KAFKA-19294,
//! 4.1). Earlier releases wait for half a session, or for 30 s before 3.3 (KAFKA-14392), and back off exponentially
//! after failures. Either can cost a broker its session.
//!
//! Left out: the 2 % jitter of that backoff. Logs are recovered before the process boots, so a broker is ready as soon
//! as it has caught up and published an image.

use crate::config::Settings;
use crate::directories::LogDirSet;
use crate::id::{BrokerEpoch, DirectoryId, Incarnation, NodeId, Offset};
use crate::metadata::channel::ControllerChannel;
use crate::node::{Effect, Out, Timer};
use crate::note::Note;
use crate::release::Release;
use crate::time::{Span, Time};
use crate::wire::{
    BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest, BrokerRegistrationResponse,
    Envelope, ErrorCode, Message,
};
use alloc::sync::Arc;
use serde::Serialize;

/// The heartbeat interval until just after the broker has caught up, which keeps startup fast if there is nothing to
/// recover.
const CATCH_UP_PACE: Span = Span::millis(10);

/// The heartbeat interval after the first response to a shutdown request, since most shutdowns are approved quickly.
const SHUTDOWN_PACE: Span = Span::millis(50);

/// The wait after a first failure before 4.1. It doubles up to the session timeout (`resendExponentialBackoff`).
const INITIAL_BACKOFF: Span = Span::millis(100);

/// How long `BrokerServer.shutdown` waits for the controller before stopping anyway.
const CONTROLLED_SHUTDOWN_TIMEOUT: Span = Span::secs(300);

/// A broker's lifecycle state (`BrokerState`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum BrokerState {
    /// Not started.
    #[default]
    NotRunning,
    /// Registering and catching up with the metadata.
    Starting,
    /// Caught up; still fenced.
    Recovery,
    /// Has been unfenced. Being fenced later does not change this state.
    Running,
    /// Has asked the controller to move its leaderships away.
    PendingControlledShutdown,
    /// Stopping.
    ShuttingDown,
}

/// The lifecycle of one broker process.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Lifecycle {
    me: NodeId,
    incarnation: Incarnation,
    previous_broker_epoch: Option<BrokerEpoch>,
    directory: DirectoryId,
    offline: LogDirSet,
    settings: Arc<Settings>,
    state: BrokerState,
    /// Set once per incarnation, by the controller's registration response.
    broker_epoch: Option<BrokerEpoch>,
    /// Whether committed metadata has been replayed at least once.
    metadata_published: bool,
    ready_to_unfence: bool,
    got_shutdown_response: bool,
    /// Whether the next request became due while one was in flight.
    next_is_immediate: bool,
    /// The wait after the next failure, before 4.1.
    backoff: Span,
    channel: ControllerChannel,
}

impl Lifecycle {
    /// Creates the lifecycle of a process that has not started. `previous_broker_epoch` comes from the clean shutdown
    /// file.
    pub fn new(
        me: NodeId,
        incarnation: Incarnation,
        previous_broker_epoch: Option<BrokerEpoch>,
        settings: Arc<Settings>,
    ) -> Lifecycle {
        let session = settings.broker_session_timeout;
        let channel = if retries_every_interval(settings.release) {
            // A hung request must not cost the session: one interval to time out, and one until the next request.
            ControllerChannel::new(Timer::HeartbeatRequest, settings.broker_heartbeat_interval)
        } else if settings.features.heartbeat_timeout_within_session {
            ControllerChannel::new(Timer::HeartbeatRequest, session / 2)
        } else {
            ControllerChannel::new(Timer::HeartbeatRequest, session).with_socket_timeout()
        };
        Lifecycle {
            me,
            incarnation,
            previous_broker_epoch,
            directory: DirectoryId::first_of(me),
            offline: LogDirSet::EMPTY,
            settings,
            state: BrokerState::NotRunning,
            broker_epoch: None,
            metadata_published: false,
            ready_to_unfence: false,
            got_shutdown_response: false,
            next_is_immediate: false,
            backoff: INITIAL_BACKOFF,
            channel,
        }
    }

    /// The same lifecycle for a broker that registers this log directory instead of its first one.
    #[must_use]
    pub(crate) const fn with_directory(mut self, directory: DirectoryId) -> Lifecycle {
        self.directory = directory;
        self
    }

    /// The current state.
    pub const fn state(&self) -> BrokerState {
        self.state
    }

    /// The epoch of this incarnation; `None` before registration.
    pub const fn broker_epoch(&self) -> Option<BrokerEpoch> {
        self.broker_epoch
    }

    /// The node that this channel believes is the active controller.
    pub const fn controller(&self) -> Option<NodeId> {
        self.channel.controller()
    }

    /// Whether other brokers and clients can connect. They cannot until the controller confirms that this broker is
    /// caught up (`BrokerServer.startup` opens its acceptors only then), because it may still be acting on a stale
    /// image.
    pub const fn accepts_connections(&self) -> bool {
        match self.state {
            BrokerState::NotRunning | BrokerState::Starting | BrokerState::ShuttingDown => false,
            BrokerState::Recovery | BrokerState::Running | BrokerState::PendingControlledShutdown => true,
        }
    }

    /// Called at process start. The broker registers as soon as a controller is known.
    pub fn boot(&mut self, now: Time, out: &mut Out) {
        self.state = BrokerState::Starting;
        self.channel.open(now);
        out.arm(Timer::RegistrationTimeout, self.settings.initial_broker_registration_timeout);
        self.register(now, None, out);
    }

    /// Called when the known quorum leader may have changed.
    pub fn on_controller(&mut self, now: Time, controller: Option<NodeId>, out: &mut Out) {
        self.channel.on_controller(now, controller, out);
    }

    /// Called after committed metadata was replayed and published.
    pub fn on_metadata(&mut self, out: &mut Out) {
        self.metadata_published = true;
        self.maybe_ready(out);
    }

    /// Reports these failed log directories in every heartbeat, starting at once (`propagateDirectoryFailure`).
    pub(crate) fn on_log_dirs_offline(&mut self, offline: LogDirSet, out: &mut Out) {
        if core::mem::replace(&mut self.offline, offline) != offline && self.broker_epoch.is_some() {
            self.schedule(Span::ZERO, out);
        }
    }

    /// Handles a broken connection to `node`.
    pub fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        self.channel.on_disconnected(now, node, out);
    }

    /// Handles a registration or heartbeat response. Other messages are ignored.
    pub fn on_message(&mut self, now: Time, envelope: &Envelope, out: &mut Out) {
        let error = match &envelope.message {
            Message::BrokerRegistrationResponse(response) => response.error,
            Message::BrokerHeartbeatResponse(response) => response.error,
            _ => return,
        };
        if !self.channel.on_response(now, envelope, error == ErrorCode::NotController, out) {
            return;
        }
        if !error.is_none() {
            return self.schedule_after_failure(out);
        }
        self.backoff = INITIAL_BACKOFF;
        match &envelope.message {
            Message::BrokerRegistrationResponse(response) => self.on_registered(*response, out),
            Message::BrokerHeartbeatResponse(response) => self.on_heartbeat(*response, out),
            _ => {}
        }
    }

    /// Handles a lifecycle timer. `controller` is the quorum leader known to this broker, and `applied` is the last
    /// metadata offset it has applied.
    pub fn on_timer(
        &mut self,
        now: Time,
        controller: Option<NodeId>,
        applied: Option<Offset>,
        timer: Timer,
        out: &mut Out,
    ) {
        if matches!(self.state, BrokerState::NotRunning | BrokerState::ShuttingDown) {
            return;
        }
        match timer {
            Timer::Heartbeat => self.communicate(now, controller, applied, out),
            Timer::HeartbeatRequest => self.on_request_timer(now, controller, out),
            Timer::RegistrationTimeout if self.broker_epoch.is_none() => {
                let timeout = self.settings.initial_broker_registration_timeout;
                out.note(Note::RegistrationTimedOut { timeout });
                self.stop(false, out);
            }
            Timer::ControlledShutdown => {
                out.note(Note::ControlledShutdownTimedOut { timeout: CONTROLLED_SHUTDOWN_TIMEOUT });
                self.stop(true, out);
            }
            _ => {}
        }
    }

    /// Handles a user's request to stop. A running broker asks the controller first; any other stops immediately.
    pub fn begin_shutdown(&mut self, out: &mut Out) {
        match self.state {
            BrokerState::PendingControlledShutdown | BrokerState::ShuttingDown => {}
            BrokerState::Running if self.settings.controlled_shutdown_enable => {
                self.state = BrokerState::PendingControlledShutdown;
                out.arm(Timer::ControlledShutdown, CONTROLLED_SHUTDOWN_TIMEOUT);
                self.schedule(Span::ZERO, out);
            }
            BrokerState::NotRunning
            | BrokerState::Starting
            | BrokerState::Recovery
            | BrokerState::Running => self.stop(true, out),
        }
    }

    /// Kafka looks up the controller as soon as a request has timed out (`NodeToControllerRequestThread.doWork`). The
    /// next request goes there, even if the broker has learned of a successor by then.
    fn on_request_timer(&mut self, now: Time, controller: Option<NodeId>, out: &mut Out) {
        let was_in_flight = self.channel.is_in_flight();
        if !self.channel.on_timer(now, controller, out) {
            return;
        }
        if was_in_flight && !self.settings.semantics.is_old() {
            self.channel.cache_controller(controller);
        }
        self.schedule_after_failure(out);
    }

    fn communicate(&mut self, now: Time, controller: Option<NodeId>, applied: Option<Offset>, out: &mut Out) {
        if self.channel.is_busy() {
            self.next_is_immediate = true;
            return;
        }
        let Some(broker_epoch) = self.broker_epoch else {
            return self.register(now, controller, out);
        };
        let request = BrokerHeartbeatRequest {
            broker: self.me,
            broker_epoch,
            current_metadata_offset: applied,
            want_fence: !self.ready_to_unfence,
            want_shut_down: self.state == BrokerState::PendingControlledShutdown,
            offline_log_dirs: self.offline,
        };
        self.channel.send(now, controller, Message::BrokerHeartbeatRequest(request), out);
    }

    fn register(&mut self, now: Time, controller: Option<NodeId>, out: &mut Out) {
        let request = BrokerRegistrationRequest {
            broker: self.me,
            incarnation: self.incarnation,
            previous_broker_epoch: self.previous_broker_epoch,
            rack: self.settings.placement_racks().get(self.me.number()),
            directory: self.directory,
        };
        self.channel.send(now, controller, Message::BrokerRegistrationRequest(request), out);
    }

    fn on_registered(&mut self, response: BrokerRegistrationResponse, out: &mut Out) {
        self.broker_epoch = Some(response.broker_epoch);
        out.disarm(Timer::RegistrationTimeout);
        self.schedule(Span::ZERO, out);
    }

    fn on_heartbeat(&mut self, response: BrokerHeartbeatResponse, out: &mut Out) {
        match self.state {
            BrokerState::Starting => {
                if response.is_caught_up {
                    self.state = BrokerState::Recovery;
                }
                self.schedule(CATCH_UP_PACE, out);
                self.maybe_ready(out);
            }
            BrokerState::Recovery => {
                if !response.is_fenced {
                    self.state = BrokerState::Running;
                    out.note(Note::BrokerRunning { broker_epoch: self.broker_epoch.unwrap_or_default() });
                }
                self.schedule(self.settings.broker_heartbeat_interval, out);
            }
            BrokerState::Running => self.schedule(self.settings.broker_heartbeat_interval, out),
            BrokerState::PendingControlledShutdown => self.on_shutdown_answer(response, out),
            BrokerState::NotRunning | BrokerState::ShuttingDown => {}
        }
    }

    fn on_shutdown_answer(&mut self, response: BrokerHeartbeatResponse, out: &mut Out) {
        if response.should_shut_down {
            out.note(Note::BrokerStopped);
            return self.stop(true, out);
        }
        let interval = self.settings.broker_heartbeat_interval;
        let pace = if self.got_shutdown_response { interval } else { SHUTDOWN_PACE };
        self.got_shutdown_response = true;
        self.schedule(pace, out);
    }

    /// Once the broker has caught up and published, asks to be unfenced without waiting for the next heartbeat.
    fn maybe_ready(&mut self, out: &mut Out) {
        if self.state == BrokerState::Recovery && self.metadata_published && !self.ready_to_unfence {
            self.ready_to_unfence = true;
            self.schedule(Span::ZERO, out);
        }
    }

    fn stop(&mut self, clean: bool, out: &mut Out) {
        self.state = BrokerState::ShuttingDown;
        self.channel.close(out);
        for timer in [Timer::Heartbeat, Timer::RegistrationTimeout, Timer::ControlledShutdown] {
            out.disarm(timer);
        }
        out.effects.push(Effect::Exit { clean });
    }

    /// After a failure the next request is never immediate, so that a broker does not flood a controller that rejects
    /// it.
    fn schedule_after_failure(&mut self, out: &mut Out) {
        self.next_is_immediate = false;
        if retries_every_interval(self.settings.release) {
            return self.schedule(self.settings.broker_heartbeat_interval, out);
        }
        self.schedule(self.backoff, out);
        self.backoff = (self.backoff * 2).min(self.settings.broker_session_timeout);
    }

    fn schedule(&mut self, span: Span, out: &mut Out) {
        let span = if self.next_is_immediate { Span::ZERO } else { span };
        self.next_is_immediate = false;
        out.arm(Timer::Heartbeat, span);
    }
}

/// Whether heartbeats have the timing of current Kafka. Releases before 2.8 have no KRaft, and borrow that timing.
const fn retries_every_interval(release: Release) -> bool {
    release.features().fixed_heartbeat_retry || release.is_before(Release::V2_8)
}
