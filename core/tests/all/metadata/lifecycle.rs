//! The lifecycle from the broker's point of view: `BrokerLifecycleManager`, `NodeToControllerChannelManager`.

use super::controller::{armed, b, ms};
use kraftscope_core::config::Settings;
use kraftscope_core::id::{BrokerEpoch, Correlation, Incarnation, NodeId, Offset};
use kraftscope_core::metadata::lifecycle::{BrokerState, Lifecycle};
use kraftscope_core::node::{Effect, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::{
    BrokerHeartbeatRequest, BrokerHeartbeatResponse, BrokerRegistrationRequest, BrokerRegistrationResponse,
    Envelope, ErrorCode, Message,
};
use std::sync::Arc;

const C1: NodeId = NodeId::controller(1);
const C2: NodeId = NodeId::controller(2);

/// The lifecycle of broker 1, with the inputs that its process would supply.
struct Broker {
    now: Time,
    lifecycle: Lifecycle,
    out: Out,
    controller: Option<NodeId>,
    applied: Option<Offset>,
    last: Correlation,
}

impl Broker {
    fn with(settings: Settings) -> Broker {
        let lifecycle = Lifecycle::new(b(1), Incarnation(5), Some(BrokerEpoch(3)), Arc::new(settings));
        let now = Time::ZERO;
        let out = Out::new(1);
        Broker { now, lifecycle, out, controller: None, applied: None, last: Correlation(0) }
    }

    /// Started and aware of controller 1.
    fn starting() -> Broker {
        let mut broker = Broker::with(Settings::default());
        broker.lifecycle.boot(broker.now, &mut broker.out);
        broker.learn(Some(C1));
        broker
    }

    /// Registered with epoch 7.
    fn registered() -> Broker {
        let mut broker = Broker::starting();
        broker.answer_registration(ErrorCode::None);
        broker.fire(Timer::Heartbeat);
        broker
    }

    /// Caught up, with its metadata image published.
    fn recovering() -> Broker {
        let mut broker = Broker::registered();
        broker.lifecycle.on_metadata(&mut broker.out);
        broker.answer_heartbeat(true, true, false);
        broker.fire(Timer::Heartbeat);
        broker
    }

    /// Unfenced, with no heartbeat in flight.
    fn running() -> Broker {
        let mut broker = Broker::recovering();
        broker.answer_heartbeat(true, false, false);
        broker
    }

    /// Shutting down, with the heartbeat that requests the shutdown in flight.
    fn stopping() -> Broker {
        let mut broker = Broker::running();
        broker.lifecycle.begin_shutdown(&mut broker.out);
        broker.fire(Timer::Heartbeat);
        broker
    }

    fn learn(&mut self, controller: Option<NodeId>) {
        self.controller = controller;
        self.out.effects.clear();
        self.lifecycle.on_controller(self.now, controller, &mut self.out);
        self.remember();
    }

    fn fire(&mut self, timer: Timer) {
        self.out.effects.clear();
        self.lifecycle.on_timer(self.now, self.controller, self.applied, timer, &mut self.out);
        self.remember();
    }

    fn remember(&mut self) {
        if let Some((_, correlation, _)) = self.sent() {
            self.last = correlation;
        }
    }

    fn disconnect(&mut self, node: NodeId) {
        self.out.effects.clear();
        self.lifecycle.on_disconnected(self.now, node, &mut self.out);
    }

    fn answer(&mut self, from: NodeId, message: Message) {
        self.out.effects.clear();
        let envelope = Envelope { from, to: b(1), correlation: self.last, message };
        self.lifecycle.on_message(self.now, &envelope, &mut self.out);
    }

    fn answer_registration(&mut self, error: ErrorCode) {
        let response = BrokerRegistrationResponse { error, broker_epoch: BrokerEpoch(7) };
        self.answer(C1, Message::BrokerRegistrationResponse(response));
    }

    fn answer_heartbeat(&mut self, is_caught_up: bool, is_fenced: bool, should_shut_down: bool) {
        let error = ErrorCode::None;
        let response = BrokerHeartbeatResponse { error, is_caught_up, is_fenced, should_shut_down };
        self.answer(C1, Message::BrokerHeartbeatResponse(response));
    }

    fn refuse_heartbeat(&mut self, error: ErrorCode) {
        let is_caught_up = false;
        let is_fenced = true;
        let should_shut_down = false;
        let response = BrokerHeartbeatResponse { error, is_caught_up, is_fenced, should_shut_down };
        self.answer(C1, Message::BrokerHeartbeatResponse(response));
    }

    fn sent(&self) -> Option<(NodeId, Correlation, Message)> {
        self.out.effects.iter().find_map(|effect| match effect {
            Effect::Send { to, correlation, message } => Some((*to, *correlation, message.clone())),
            _ => None,
        })
    }

    fn sent_to(&self) -> Option<NodeId> {
        self.sent().map(|(to, _, _)| to)
    }

    /// The heartbeat that was just sent.
    fn heartbeat(&self) -> BrokerHeartbeatRequest {
        match self.sent() {
            Some((_, _, Message::BrokerHeartbeatRequest(request))) => request,
            other => panic!("expected a heartbeat, got {other:?}"),
        }
    }

    fn exit(&self) -> Option<bool> {
        self.out.effects.iter().find_map(|effect| match effect {
            Effect::Exit { clean } => Some(*clean),
            _ => None,
        })
    }

    fn notes(&self) -> Vec<Note> {
        let notes = self.out.effects.iter().filter_map(|effect| match effect {
            Effect::Note(note) => Some(*note),
            _ => None,
        });
        notes.collect()
    }

    /// The delay until the next heartbeat or registration, as of the last time the timer was armed.
    fn next_in(&self) -> Option<Span> {
        armed(&self.out.effects).iter().rfind(|(timer, _)| *timer == Timer::Heartbeat).map(|(_, span)| *span)
    }
}

/// BrokerLifecycleManager.StartupEvent.
#[test]
fn a_broker_registers_as_soon_as_it_knows_a_controller() {
    let mut broker = Broker::with(Settings::default());
    broker.lifecycle.boot(broker.now, &mut broker.out);
    assert_eq!(broker.lifecycle.state(), BrokerState::Starting);
    assert_eq!(broker.sent(), None);
    assert!(armed(&broker.out.effects).contains(&(Timer::RegistrationTimeout, ms(60_000))));
    broker.learn(Some(C1));
    let request = BrokerRegistrationRequest {
        broker: b(1),
        incarnation: Incarnation(5),
        previous_broker_epoch: Some(BrokerEpoch(3)),
        rack: None,
        directory: kraftscope_core::id::DirectoryId::first_of(b(1)),
    };
    assert_eq!(broker.sent(), Some((C1, Correlation(0), Message::BrokerRegistrationRequest(request))));
}

/// BrokerLifecycleManager.BrokerRegistrationResponseEvent: "Immediately send a heartbeat".
#[test]
fn the_first_heartbeat_follows_the_registration_at_once() {
    let mut broker = Broker::starting();
    broker.answer_registration(ErrorCode::None);
    assert_eq!(broker.lifecycle.broker_epoch(), Some(BrokerEpoch(7)));
    assert_eq!(broker.next_in(), Some(Span::ZERO));
    broker.applied = Some(Offset(12));
    broker.fire(Timer::Heartbeat);
    assert_eq!(
        broker.heartbeat(),
        BrokerHeartbeatRequest {
            broker: b(1),
            broker_epoch: BrokerEpoch(7),
            current_metadata_offset: Some(Offset(12)),
            want_fence: true,
            want_shut_down: false,
            offline_log_dirs: Default::default(),
        }
    );
}

/// BrokerLifecycleManager.scheduleNextCommunicationAfterFailure.
#[test]
fn a_rejected_registration_is_retried_after_the_heartbeat_interval() {
    let mut broker = Broker::starting();
    broker.answer_registration(ErrorCode::DuplicateBrokerRegistration);
    assert_eq!((broker.lifecycle.broker_epoch(), broker.next_in()), (None, Some(ms(2000))));
    broker.fire(Timer::Heartbeat);
    assert!(matches!(broker.sent(), Some((C1, Correlation(1), Message::BrokerRegistrationRequest(_)))));
}

/// BrokerLifecycleManager.RegistrationTimeoutEvent; `initial.broker.registration.timeout.ms`.
#[test]
fn a_broker_that_cannot_register_gives_up() {
    let mut broker = Broker::starting();
    broker.fire(Timer::RegistrationTimeout);
    assert_eq!((broker.lifecycle.state(), broker.exit()), (BrokerState::ShuttingDown, Some(false)));
    assert_eq!(broker.notes(), [Note::RegistrationTimedOut { timeout: ms(60_000) }]);
}

/// BrokerLifecycleManager.RegistrationTimeoutEvent: `if (!initialRegistrationSucceeded)`.
#[test]
fn the_registration_timeout_is_ignored_after_registering() {
    let mut broker = Broker::registered();
    broker.fire(Timer::RegistrationTimeout);
    assert_eq!((broker.lifecycle.state(), broker.out.effects.len()), (BrokerState::Starting, 0));
}

/// BrokerLifecycleManager.BrokerHeartbeatResponseEvent, STARTING: every 10 ms until caught up.
#[test]
fn a_broker_that_is_not_caught_up_heartbeats_again_after_10_ms() {
    let mut broker = Broker::registered();
    broker.answer_heartbeat(false, true, false);
    assert_eq!((broker.lifecycle.state(), broker.next_in()), (BrokerState::Starting, Some(ms(10))));
}

/// BrokerLifecycleManager.BrokerHeartbeatResponseEvent, STARTING to RECOVERY; nothing is published yet.
#[test]
fn a_broker_that_is_caught_up_but_has_published_nothing_stays_fenced() {
    let mut broker = Broker::registered();
    broker.answer_heartbeat(true, true, false);
    assert_eq!((broker.lifecycle.state(), broker.next_in()), (BrokerState::Recovery, Some(ms(10))));
    broker.fire(Timer::Heartbeat);
    assert!(broker.heartbeat().want_fence);
}

/// BrokerServer.startup: acceptors are opened after `initialCatchUpFuture`.
#[test]
fn a_broker_refuses_connections_until_it_has_caught_up() {
    assert!(!Broker::starting().lifecycle.accepts_connections());
    assert!(!Broker::registered().lifecycle.accepts_connections());
    assert!(Broker::recovering().lifecycle.accepts_connections());
    assert!(Broker::stopping().lifecycle.accepts_connections());
}

/// BrokerLifecycleManager.SetReadyToUnfenceEvent.
#[test]
fn a_broker_that_is_ready_asks_to_be_unfenced_at_once() {
    let mut broker = Broker::registered();
    broker.answer_heartbeat(true, true, false);
    broker.out.effects.clear();
    broker.lifecycle.on_metadata(&mut broker.out);
    assert_eq!(broker.next_in(), Some(Span::ZERO));
    broker.fire(Timer::Heartbeat);
    assert!(!broker.heartbeat().want_fence);
}

/// BrokerLifecycleManager.scheduleNextCommunication: `nextSchedulingShouldBeImmediate`.
#[test]
fn readiness_during_a_request_makes_the_next_one_immediate() {
    let mut broker = Broker::registered();
    broker.answer_heartbeat(true, true, false);
    broker.fire(Timer::Heartbeat);
    broker.lifecycle.on_metadata(&mut broker.out);
    broker.fire(Timer::Heartbeat);
    assert_eq!(broker.sent(), None, "one request at a time");
    broker.answer_heartbeat(true, true, false);
    assert_eq!(broker.next_in(), Some(Span::ZERO));
}

/// BrokerLifecycleManager.BrokerHeartbeatResponseEvent, RECOVERY to RUNNING.
#[test]
fn a_broker_is_running_once_a_response_reports_it_unfenced() {
    let mut broker = Broker::recovering();
    assert!(!broker.heartbeat().want_fence);
    broker.answer_heartbeat(true, false, false);
    assert_eq!((broker.lifecycle.state(), broker.next_in()), (BrokerState::Running, Some(ms(2000))));
    assert_eq!(broker.notes(), [Note::BrokerRunning { broker_epoch: BrokerEpoch(7) }]);
}

/// BrokerLifecycleManager.BrokerHeartbeatResponseEvent, RECOVERY.
#[test]
fn a_broker_that_is_still_fenced_waits_for_its_next_heartbeat() {
    let mut broker = Broker::recovering();
    broker.answer_heartbeat(true, true, false);
    assert_eq!((broker.lifecycle.state(), broker.next_in()), (BrokerState::Recovery, Some(ms(2000))));
}

/// BrokerLifecycleManager, RUNNING: IsFenced in the response is ignored.
#[test]
fn a_running_broker_that_is_fenced_keeps_running_and_does_not_request_fencing() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    broker.answer_heartbeat(true, true, false);
    assert_eq!((broker.lifecycle.state(), broker.next_in()), (BrokerState::Running, Some(ms(2000))));
    broker.fire(Timer::Heartbeat);
    assert_eq!((broker.heartbeat().want_fence, broker.heartbeat().broker_epoch), (false, BrokerEpoch(7)));
}

/// BrokerLifecycleManager.scheduleNextCommunicationAfterFailure.
#[test]
fn a_rejected_heartbeat_is_retried_after_the_interval() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    broker.refuse_heartbeat(ErrorCode::StaleBrokerEpoch);
    assert_eq!((broker.lifecycle.state(), broker.next_in()), (BrokerState::Running, Some(ms(2000))));
}

/// BrokerLifecycleManager.BeginControlledShutdownEvent; KAFKA-13167: the heartbeat is sent immediately.
#[test]
fn a_controlled_shutdown_is_requested_immediately() {
    let mut broker = Broker::running();
    broker.out.effects.clear();
    broker.lifecycle.begin_shutdown(&mut broker.out);
    assert_eq!(broker.lifecycle.state(), BrokerState::PendingControlledShutdown);
    assert_eq!(broker.next_in(), Some(Span::ZERO));
    broker.fire(Timer::Heartbeat);
    assert_eq!((broker.heartbeat().want_shut_down, broker.heartbeat().want_fence), (true, false));
}

/// BrokerLifecycleManager.BrokerHeartbeatResponseEvent, PENDING_CONTROLLED_SHUTDOWN.
#[test]
fn the_second_shutdown_request_follows_after_50_ms_and_later_ones_after_the_interval() {
    let mut broker = Broker::stopping();
    broker.answer_heartbeat(true, false, false);
    assert_eq!((broker.next_in(), broker.exit()), (Some(ms(50)), None));
    broker.fire(Timer::Heartbeat);
    broker.answer_heartbeat(true, false, false);
    assert_eq!(broker.next_in(), Some(ms(2000)));
}

/// BrokerLifecycleManager: "The controller has asked us to exit controlled shutdown."
#[test]
fn a_broker_stops_when_the_controller_allows_it() {
    let mut broker = Broker::stopping();
    broker.answer_heartbeat(true, true, true);
    assert_eq!((broker.lifecycle.state(), broker.exit()), (BrokerState::ShuttingDown, Some(true)));
    assert_eq!(broker.notes(), [Note::BrokerStopped]);
    broker.fire(Timer::Heartbeat);
    assert_eq!(broker.out.effects, []);
}

/// BrokerServer.shutdown: after `controlledShutdownFuture.get(5, MINUTES)`, the broker shuts down anyway.
#[test]
fn a_broker_stops_after_five_minutes_without_the_controllers_permission() {
    let mut broker = Broker::running();
    broker.out.effects.clear();
    broker.lifecycle.begin_shutdown(&mut broker.out);
    assert!(armed(&broker.out.effects).contains(&(Timer::ControlledShutdown, Span::secs(300))));
    broker.fire(Timer::ControlledShutdown);
    assert_eq!((broker.lifecycle.state(), broker.exit()), (BrokerState::ShuttingDown, Some(true)));
    assert_eq!(broker.notes(), [Note::ControlledShutdownTimedOut { timeout: Span::secs(300) }]);
}

/// BrokerLifecycleManager.BeginControlledShutdownEvent: only a RUNNING broker requests a controlled shutdown.
#[test]
fn a_broker_that_is_not_yet_running_stops_immediately() {
    let mut broker = Broker::registered();
    broker.lifecycle.begin_shutdown(&mut broker.out);
    assert_eq!((broker.lifecycle.state(), broker.exit()), (BrokerState::ShuttingDown, Some(true)));
}

/// `controlled.shutdown.enable` = false.
#[test]
fn without_controlled_shutdown_a_running_broker_stops_at_once() {
    let settings = Settings { controlled_shutdown_enable: false, ..Settings::default() };
    let mut broker = Broker::with(settings);
    broker.lifecycle.boot(broker.now, &mut broker.out);
    broker.learn(Some(C1));
    broker.answer_registration(ErrorCode::None);
    broker.lifecycle.on_metadata(&mut broker.out);
    broker.fire(Timer::Heartbeat);
    broker.answer_heartbeat(true, true, false);
    broker.fire(Timer::Heartbeat);
    broker.answer_heartbeat(true, false, false);
    assert_eq!(broker.lifecycle.state(), BrokerState::Running);
    broker.lifecycle.begin_shutdown(&mut broker.out);
    assert_eq!(broker.exit(), Some(true));
}

/// BrokerLifecycleManager: "we are already in that state".
#[test]
fn asking_twice_to_shut_down_changes_nothing() {
    let mut broker = Broker::stopping();
    broker.out.effects.clear();
    broker.lifecycle.begin_shutdown(&mut broker.out);
    assert_eq!(broker.out.effects, []);
}

/// NodeToControllerRequestThread.handleResponse: NOT_CONTROLLER never reaches the caller; the request is resent to the
/// next known controller.
#[test]
fn after_not_controller_a_request_goes_to_the_next_controller() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    let request = broker.heartbeat();
    broker.refuse_heartbeat(ErrorCode::NotController);
    assert_eq!((broker.sent(), broker.lifecycle.controller()), (None, None));
    assert_eq!(armed(&broker.out.effects), [(Timer::HeartbeatRequest, ms(50))]);
    broker.learn(Some(C2));
    assert_eq!((broker.sent_to(), broker.heartbeat()), (Some(C2), request));
}

/// NetworkClient: a node that has just failed is not retried until the 50 ms reconnect backoff has elapsed.
#[test]
fn a_request_is_retried_on_the_same_controller_only_after_the_backoff() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    broker.disconnect(C1);
    assert_eq!(armed(&broker.out.effects), [(Timer::HeartbeatRequest, ms(50))]);
    broker.learn(Some(C1));
    assert_eq!(broker.sent(), None);
    broker.now += ms(50);
    broker.fire(Timer::HeartbeatRequest);
    assert_eq!(broker.sent_to(), Some(C1));
}

/// NodeToControllerRequestThread.generateRequests; BrokerServer (KAFKA-19294): the retry timeout of the heartbeat
/// channel is the heartbeat interval.
#[test]
fn a_request_without_a_controller_times_out_after_the_heartbeat_interval() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    broker.disconnect(C1);
    broker.controller = None;
    broker.now += ms(50);
    broker.fire(Timer::HeartbeatRequest);
    assert_eq!(
        (broker.sent(), armed(&broker.out.effects)),
        (None, vec![(Timer::HeartbeatRequest, ms(1950))])
    );
    broker.now += ms(1950);
    broker.fire(Timer::HeartbeatRequest);
    assert_eq!(broker.next_in(), Some(ms(2000)));
}

/// NetworkClient's request timeout: min(`controller.socket.timeout.ms`, retry timeout); KAFKA-19294.
#[test]
fn an_unanswered_request_times_out_after_the_heartbeat_interval() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    assert_eq!(armed(&broker.out.effects), [(Timer::HeartbeatRequest, ms(2000))]);
    broker.now += ms(2000);
    broker.fire(Timer::HeartbeatRequest);
    assert_eq!((broker.sent(), broker.next_in()), (None, Some(ms(2000))));
}

/// NodeToControllerRequestThread.doWork: the address is looked up only when none is cached.
#[test]
fn an_in_flight_request_is_not_redirected_to_a_new_controller() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    broker.learn(Some(C2));
    assert_eq!(broker.sent(), None);
    broker.answer_heartbeat(true, false, false);
    broker.fire(Timer::Heartbeat);
    assert_eq!(broker.sent_to(), Some(C1));
}

/// NetworkClient matches responses to requests by correlation id.
#[test]
fn an_unexpected_response_is_ignored() {
    let mut broker = Broker::running();
    broker.fire(Timer::Heartbeat);
    broker.answer_heartbeat(true, false, false);
    broker.answer_heartbeat(true, false, false);
    assert_eq!(broker.out.effects, []);
    broker.disconnect(C1);
    assert_eq!(broker.out.effects, []);
}

/// Neither a TCP connection nor a response on it outlives the process.
#[test]
fn a_response_to_an_earlier_incarnation_is_ignored() {
    let mut broker = Broker::with(Settings::default());
    broker.lifecycle.boot(Time(107_000_000), &mut broker.out);
    broker.learn(Some(C1));
    broker.last = Correlation(0);
    broker.answer_registration(ErrorCode::None);
    assert_eq!(broker.lifecycle.broker_epoch(), None);
    assert_eq!(broker.out.effects, []);
}
