//! A client's outstanding requests and its registered watches.
//!
//! Invariant: each caller's responses arrive in request order. The answered requests of a call are therefore a prefix,
//! and a broken connection leaves a suffix to resend.
//! Source: `KafkaZkClient.retryRequestsUntilConnected`, `ZooKeeperClient.handleRequests`, `ZKWatchManager`.

use super::client::{Caller, ClientEvent};
use crate::wire::{WatchKind, ZkReply, ZkRequest};
use crate::znode::{EventType, Path, ZooKeeperError};
use alloc::collections::{BTreeSet, VecDeque};
use alloc::vec::Vec;
use serde::Serialize;

type Answer = Result<ZkReply, ZooKeeperError>;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
struct PendingCall {
    tag: u32,
    requests: Vec<ZkRequest>,
    /// The number of requests that are in flight or answered.
    sent: u32,
    answers: Vec<Answer>,
}

/// The broker's and the controller's request queues, served alternately.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct PendingRequests {
    broker: VecDeque<PendingCall>,
    controller: VecDeque<PendingCall>,
    /// The caller of each in-flight request, in send order.
    in_flight: VecDeque<Caller>,
    controller_first: bool,
}

impl PendingRequests {
    fn of(&mut self, asker: Caller) -> &mut VecDeque<PendingCall> {
        match asker {
            Caller::Broker => &mut self.broker,
            Caller::Controller => &mut self.controller,
        }
    }

    pub(super) fn push(&mut self, asker: Caller, tag: u32, requests: Vec<ZkRequest>) {
        let answers = Vec::with_capacity(requests.len());
        self.of(asker).push_back(PendingCall { tag, requests, sent: 0, answers });
    }

    /// The number of unanswered requests.
    pub(super) fn waiting(&self) -> u32 {
        let open = |ask: &PendingCall| ask.requests.len() - ask.answers.len();
        self.broker.iter().chain(&self.controller).map(open).sum::<usize>() as u32
    }

    /// Returns the requests to send now, keeping at most `max` in flight.
    pub(super) fn next_batch(&mut self, max: u32) -> Option<Vec<ZkRequest>> {
        let mut batch = Vec::new();
        while (self.in_flight.len() as u32) < max {
            let (first, second) = match self.controller_first {
                true => (Caller::Controller, Caller::Broker),
                false => (Caller::Broker, Caller::Controller),
            };
            let asker = if self.next_of(first, &mut batch) {
                first
            } else if self.next_of(second, &mut batch) {
                second
            } else {
                break;
            };
            self.controller_first = asker == Caller::Broker;
            self.in_flight.push_back(asker);
        }
        (!batch.is_empty()).then_some(batch)
    }

    fn next_of(&mut self, asker: Caller, batch: &mut Vec<ZkRequest>) -> bool {
        // Calls are sent in order, so the unsent requests start in the first call that is not fully sent. The number of
        // calls before it is bounded by the in-flight limit.
        let unsent = |ask: &&mut PendingCall| (ask.sent as usize) < ask.requests.len();
        let Some(ask) = self.of(asker).iter_mut().find(unsent) else { return false };
        batch.extend(ask.requests.get(ask.sent as usize).cloned());
        ask.sent += 1;
        true
    }

    /// Matches responses to the oldest in-flight requests.
    pub(super) fn answered(
        &mut self,
        answers: Vec<Answer>,
        watches: &mut WatchSet,
        events: &mut Vec<ClientEvent>,
    ) {
        for answer in answers {
            let Some(asker) = self.in_flight.pop_front() else { return };
            self.drop_empty(asker, events);
            let Some(ask) = self.of(asker).front_mut() else { return };
            if let Some(request) = ask.requests.get(ask.answers.len()) {
                watches.answered(request, &answer);
            }
            ask.answers.push(answer);
            if ask.answers.len() == ask.requests.len()
                && let Some(done) = self.of(asker).pop_front()
            {
                events.push(ClientEvent::Answer(asker, done.tag, done.answers));
            }
        }
    }

    /// Completes calls that contain no requests once they reach the front of their queue.
    pub(super) fn drain_empty(&mut self, events: &mut Vec<ClientEvent>) {
        self.drop_empty(Caller::Broker, events);
        self.drop_empty(Caller::Controller, events);
    }

    fn drop_empty(&mut self, asker: Caller, events: &mut Vec<ClientEvent>) {
        let queue = self.of(asker);
        while let Some(ask) = queue.pop_front_if(|ask| ask.requests.is_empty()) {
            events.push(ClientEvent::Answer(asker, ask.tag, Vec::new()));
        }
    }

    /// Marks the unanswered requests for resending.
    pub(super) fn connection_lost(&mut self) {
        self.in_flight.clear();
        for ask in self.broker.iter_mut().chain(&mut self.controller) {
            ask.sent = ask.answers.len() as u32;
        }
    }

    /// Fails all outstanding requests with `error`.
    pub(super) fn fail_all(&mut self, error: ZooKeeperError, events: &mut Vec<ClientEvent>) {
        self.in_flight.clear();
        for asker in [Caller::Broker, Caller::Controller] {
            for mut ask in core::mem::take(self.of(asker)) {
                ask.answers.resize(ask.requests.len(), Err(error));
                events.push(ClientEvent::Answer(asker, ask.tag, ask.answers));
            }
        }
    }
}

/// A client's watches, which it registers again when it reconnects.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub(super) struct WatchSet {
    watches: BTreeSet<(Path, WatchKind)>,
}

impl WatchSet {
    pub(super) fn is_empty(&self) -> bool {
        self.watches.is_empty()
    }

    pub(super) fn contains(&self, path: Path, kind: WatchKind) -> bool {
        self.watches.contains(&(path, kind))
    }

    pub(super) fn all(&self) -> Vec<(Path, WatchKind)> {
        self.watches.iter().copied().collect()
    }

    /// Source: `DataWatchRegistration`, `ExistsWatchRegistration`, `ChildWatchRegistration`.
    fn answered(&mut self, request: &ZkRequest, answer: &Answer) {
        let there = answer.is_ok();
        let watch = match *request {
            ZkRequest::GetData(path, true) if there => (path, WatchKind::Data),
            ZkRequest::GetChildren(path, true) if there => (path, WatchKind::Children),
            ZkRequest::Exists(path, true) if there => (path, WatchKind::Data),
            ZkRequest::Exists(path, true) if *answer == Err(ZooKeeperError::NoNode) => {
                (path, WatchKind::Exists)
            }
            ZkRequest::GetData(..)
            | ZkRequest::GetChildren(..)
            | ZkRequest::Exists(..)
            | ZkRequest::Write(_)
            | ZkRequest::Multi(_) => return,
        };
        self.watches.insert(watch);
    }

    /// Source: `ZKWatchManager.materialize`.
    pub(super) fn fired(&mut self, path: Path, event: EventType) {
        let gone: &[WatchKind] = match event {
            EventType::NodeCreated | EventType::NodeDataChanged => &[WatchKind::Data, WatchKind::Exists],
            EventType::NodeChildrenChanged => &[WatchKind::Children],
            EventType::NodeDeleted => &[WatchKind::Data, WatchKind::Exists, WatchKind::Children],
        };
        for &kind in gone {
            self.watches.remove(&(path, kind));
        }
    }
}
