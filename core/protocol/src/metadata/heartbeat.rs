//! The active controller's soft state: broker liveness and heartbeat-driven state changes.
//!
//! Source: `BrokerHeartbeatManager` (states), `BrokerHeartbeatTracker` (sessions). None of this is in the log. A new
//! active controller starts with fresh sessions, so no broker is fenced during its first session timeout. This module
//! knows no partitions and writes no records. Invariants: a session belongs to one broker incarnation (id and epoch); a
//! fenced broker is never in controlled shutdown.

use crate::decision::check;
use crate::id::{BrokerEpoch, NodeId, Offset};
use crate::short::ShortMap;
use crate::time::{Span, Time};
use crate::wire::BrokerHeartbeatRequest;
use alloc::vec::Vec;
use serde::Serialize;

/// How the controller sees a broker (`BrokerControlState`).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum BrokerControlState {
    /// The broker leads nothing and is in no ISR, except as the last member.
    Fenced,
    /// The broker is active.
    Unfenced,
    /// Its leaderships have been moved, and it is waiting for the other brokers to learn that.
    ControlledShutdown,
    /// The broker may stop now.
    ShutdownNow,
}

impl BrokerControlState {
    /// Whether its registration is fenced in this state.
    pub const fn is_fenced(self) -> bool {
        matches!(self, BrokerControlState::Fenced | BrokerControlState::ShutdownNow)
    }
}

/// What the next state depends on, apart from the heartbeat itself.
#[derive(Clone, Copy, Debug)]
pub struct HeartbeatContext {
    /// The state before the heartbeat.
    pub current: BrokerControlState,
    /// The offset of the broker's `RegisterBrokerRecord`.
    pub registered_at: Offset,
    /// Whether the broker leads at least one partition.
    pub leads: bool,
    /// Whether every active broker has applied the records of this broker's controlled shutdown.
    pub others_caught_up: bool,
}

impl HeartbeatContext {
    /// The state that this heartbeat leads to (`calculateNextBrokerState`).
    pub fn next(&self, request: &BrokerHeartbeatRequest) -> BrokerControlState {
        use BrokerControlState::{ControlledShutdown, Fenced, ShutdownNow, Unfenced};
        let stops = || !check!(KeepsRunning, !request.want_shut_down);
        let is_ready = || check!(ReadyToServe, !request.want_fence);
        let leads = || !check!(LeadershipsMoved, !self.leads);
        match self.current {
            Fenced if stops() => ShutdownNow,
            Fenced if is_ready() && self.is_caught_up(request) => Unfenced,
            Fenced => Fenced,
            Unfenced if !is_ready() => {
                if stops() {
                    ShutdownNow
                } else {
                    Fenced
                }
            }
            Unfenced if !stops() => Unfenced,
            Unfenced if leads() => ControlledShutdown,
            Unfenced => ShutdownNow,
            ControlledShutdown if !leads() && check!(OthersInformed, self.others_caught_up) => ShutdownNow,
            ControlledShutdown => ControlledShutdown,
            ShutdownNow => ShutdownNow,
        }
    }

    /// Whether the broker has applied its own registration.
    pub(crate) fn is_caught_up(&self, request: &BrokerHeartbeatRequest) -> bool {
        check!(
            MetadataCaughtUp,
            request.current_metadata_offset >= Some(self.registered_at),
            MetadataOffset.is(request.current_metadata_offset).in_field("CurrentMetadataOffset"),
            Registration.is(self.registered_at)
        )
    }
}

/// One broker's soft state (`BrokerHeartbeatState`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
struct BrokerHeartbeat {
    fenced: bool,
    /// The last metadata offset it reported; `None` before its first heartbeat to this controller.
    metadata_offset: Option<Offset>,
    /// Last offset of the records that began its controlled shutdown.
    controlled_shutdown_offset: Option<Offset>,
}

impl BrokerHeartbeat {
    fn is_active(&self) -> bool {
        !self.fenced && self.controlled_shutdown_offset.is_none()
    }
}

/// One broker incarnation and the time of its last contact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Session {
    /// The broker id.
    pub broker: NodeId,
    /// The epoch of the incarnation.
    pub broker_epoch: BrokerEpoch,
    /// When its last heartbeat arrived.
    pub last_contact: Time,
}

impl Session {
    pub(super) fn had_heartbeat_within(&self, timeout: Span, now: Time) -> bool {
        now.since(self.last_contact) <= timeout
    }
}

/// Sessions and heartbeat states of all brokers.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct HeartbeatTable {
    /// Sorted by broker and epoch, without duplicates.
    sessions: Vec<Session>,
    brokers: ShortMap<NodeId, BrokerHeartbeat>,
}

impl HeartbeatTable {
    /// Renews the session when a heartbeat arrives, regardless of its outcome (`updateContactTime`).
    pub fn contact(&mut self, now: Time, broker: NodeId, broker_epoch: BrokerEpoch) {
        let key = (broker, broker_epoch);
        let session = Session { broker, broker_epoch, last_contact: now };
        match self.sessions.binary_search_by_key(&key, |s| (s.broker, s.broker_epoch)) {
            Ok(at) => self.sessions[at] = session,
            Err(at) => self.sessions.insert(at, session),
        }
    }

    /// Whether this incarnation has an unexpired session. A session expires only when strictly more than `timeout` has
    /// passed.
    pub fn has_valid_session(
        &self,
        now: Time,
        broker: NodeId,
        broker_epoch: BrokerEpoch,
        timeout: Span,
    ) -> bool {
        self.sessions.iter().any(|s| {
            s.broker == broker && s.broker_epoch == broker_epoch && s.had_heartbeat_within(timeout, now)
        })
    }

    /// Removes one expired session (`maybeRemoveExpired`). Sessions expire one at a time so that each fencing takes
    /// effect before the next.
    pub fn remove_expired(&mut self, now: Time, timeout: Span) -> Option<Session> {
        let at = self.sessions.iter().position(|s| !s.had_heartbeat_within(timeout, now))?;
        Some(self.sessions.remove(at))
    }

    /// Removes the session of this broker incarnation.
    pub(crate) fn remove_session(&mut self, broker: NodeId, broker_epoch: BrokerEpoch) {
        self.sessions.retain(|s| s.broker != broker || s.broker_epoch != broker_epoch);
    }

    /// Every session.
    pub(crate) fn sessions(&self) -> &[Session] {
        &self.sessions
    }

    /// Called when a registration is replayed (`register`). The reported offset is kept only if the fenced flag changes
    /// here. A heartbeat that requested the change has already set the flag, so in that case the offset is unknown
    /// until the next heartbeat.
    pub fn register(&mut self, broker: NodeId, fenced: bool) {
        let known = self.brokers.get(&broker).filter(|b| b.fenced != fenced);
        self.touch(broker, fenced, known.and_then(|b| b.metadata_offset));
    }

    /// A heartbeat was handled, or a registration replayed (`touch`). A fenced broker leaves controlled shutdown;
    /// its next heartbeat lets it stop.
    pub fn touch(&mut self, broker: NodeId, fenced: bool, metadata_offset: Option<Offset>) {
        let state = self.brokers.entry(broker).or_default();
        state.fenced = fenced;
        state.metadata_offset = metadata_offset;
        if fenced {
            state.controlled_shutdown_offset = None;
        }
    }

    /// Removes the state of the broker's previous incarnation (`remove`).
    pub(crate) fn remove(&mut self, broker: NodeId) {
        self.brokers.remove(&broker);
    }

    /// Marks the broker as in controlled shutdown. `offset` is the last offset of the records that started it; only the
    /// first call counts. A fenced broker cannot be in controlled shutdown.
    pub fn begin_controlled_shutdown(&mut self, broker: NodeId, offset: Offset) {
        if let Some(state) = self.brokers.get_mut(&broker).filter(|state| !state.fenced) {
            state.controlled_shutdown_offset.get_or_insert(offset);
        }
    }

    /// The broker's state before its next heartbeat; unknown brokers count as fenced.
    pub fn current_state(&self, broker: NodeId) -> BrokerControlState {
        match self.brokers.get(&broker) {
            Some(state) if state.controlled_shutdown_offset.is_some() => {
                BrokerControlState::ControlledShutdown
            }
            Some(state) if !state.fenced => BrokerControlState::Unfenced,
            _ => BrokerControlState::Fenced,
        }
    }

    /// Whether every active broker (unfenced, not shutting down) has reported the last offset of the records that
    /// started this broker's controlled shutdown (`controlledShutdownOffset <= lowestActiveOffset`). True if no active
    /// broker is left.
    pub fn others_caught_up(&self, broker: NodeId) -> bool {
        let needed = self.brokers.get(&broker).and_then(|state| state.controlled_shutdown_offset);
        self.brokers.values().filter(|state| state.is_active()).all(|state| state.metadata_offset >= needed)
    }

    /// The unfenced and fenced brokers that can take new replicas (`usableBrokers`): all that are not shutting down.
    pub fn usable(&self) -> (Vec<NodeId>, Vec<NodeId>) {
        let usable = self.brokers.iter().filter(|(_, state)| state.controlled_shutdown_offset.is_none());
        let (fenced, unfenced): (Vec<_>, Vec<_>) = usable.partition(|(_, state)| state.fenced);
        let ids = |list: Vec<(&NodeId, &BrokerHeartbeat)>| list.into_iter().map(|(&id, _)| id).collect();
        (ids(unfenced), ids(fenced))
    }
}
