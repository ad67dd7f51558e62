//! A broker's supply of producer ids. It hands them out one at a time and prefetches the next block.
//!
//! It does not track producers: each request gets a new id with epoch 0. Invariants: an id is handed out only once; at
//! most one block request is in flight.
//! Source: `RPCProducerIdManager` (KIP-730), `TransactionCoordinator.handleInitProducerId` without a transactional id.
//!
//! Transactional producers get their ids through [`crate::transaction`].

use crate::id::{BrokerEpoch, Correlation, NodeId, Offset};
use crate::metadata::channel::ControllerChannel;
use crate::metadata::producer_ids::{PRODUCER_ID_BLOCK_SIZE, ProducerIdsBlock};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::sequence::{ProducerEpoch, ProducerId, ProducerIdAndEpoch};
use crate::time::{Span, Time};
use crate::wire::{AllocateProducerIdsRequest, Envelope, ErrorCode, InitProducerIdResponse, Message};
use serde::Serialize;

/// `RETRY_BACKOFF_MS`: how long to wait after an error before requesting another block.
const RETRY_BACKOFF: Span = Span::millis(50);

/// How long the channel tries to reach a controller (`clientToControllerChannelManager`).
const RETRY_TIMEOUT: Span = Span::secs(60);

/// `PID_PREFETCH_THRESHOLD`: the percentage of a block that is used before the next one is requested.
const PREFETCH_PERCENT: u32 = 90;

/// The broker's current view of the controller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Controller {
    /// The leader of the metadata quorum, as far as this broker knows.
    pub known: Option<NodeId>,
    /// The epoch under which this broker is registered.
    pub broker_epoch: Option<BrokerEpoch>,
}

/// Hands out producer ids from the broker's current block.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ProducerIdManager {
    me: NodeId,
    current: ProducerIdsBlock,
    next: Option<ProducerIdsBlock>,
    /// Whether a block was requested. Stays set until that block is used.
    requested: bool,
    /// The earliest time for the next request.
    backoff_until: Time,
    channel: ControllerChannel,
    /// `Some` if the broker allocates blocks directly from ZooKeeper (before 3.0); true while it needs one.
    from_zookeeper: Option<bool>,
}

impl ProducerIdManager {
    /// Creates a manager with no ids.
    pub const fn new(me: NodeId) -> ProducerIdManager {
        ProducerIdManager {
            me,
            current: ProducerIdsBlock::EMPTY,
            next: None,
            requested: false,
            backoff_until: Time::ZERO,
            channel: ControllerChannel::new(Timer::ProducerIdsRequest, RETRY_TIMEOUT),
            from_zookeeper: None,
        }
    }

    /// Configures the manager to allocate blocks directly from ZooKeeper (`ZkProducerIdManager`): the first at startup,
    /// and another whenever one is exhausted.
    #[must_use]
    pub(crate) const fn on_zookeeper(mut self) -> ProducerIdManager {
        self.from_zookeeper = Some(true);
        self.requested = true;
        self
    }

    /// Whether the caller must now allocate a block from ZooKeeper.
    pub(crate) fn takes_block_from_zookeeper(&mut self) -> bool {
        self.from_zookeeper.as_mut().is_some_and(|wanted| core::mem::replace(wanted, false))
    }

    /// Accepts the allocated block that ends at `end`.
    pub(crate) fn on_block(&mut self, end: Offset) {
        let start = (end.0 as u32).saturating_sub(PRODUCER_ID_BLOCK_SIZE);
        self.next = Some(ProducerIdsBlock::new(ProducerId(start), PRODUCER_ID_BLOCK_SIZE));
    }

    /// Called when the ZooKeeper allocation failed.
    pub(crate) fn on_no_block(&mut self, now: Time) {
        self.give_up(now);
    }

    /// Called at process start.
    pub(crate) const fn open(&mut self, now: Time) {
        self.channel.open(now);
    }

    /// Handles a producer's request for an id. The producer must retry if none is available.
    pub fn on_init(
        &mut self,
        now: Time,
        controller: Controller,
        (from, correlation): (NodeId, Correlation),
        out: &mut Out,
    ) {
        let response = match self.generate(now, controller, out) {
            Some(producer_id) => {
                let producer = ProducerIdAndEpoch { producer_id, epoch: ProducerEpoch(0) };
                InitProducerIdResponse { error: ErrorCode::None, producer }
            }
            None => InitProducerIdResponse {
                error: ErrorCode::CoordinatorLoadInProgress,
                producer: ProducerIdAndEpoch::NONE,
            },
        };
        out.respond(from, correlation, Message::InitProducerIdResponse(response));
    }

    /// The next id (`generateProducerId`).
    pub(crate) fn generate(
        &mut self,
        now: Time,
        controller: Controller,
        out: &mut Out,
    ) -> Option<ProducerId> {
        if let Some(id) = self.current.claim_next_id() {
            // Only the id at the threshold triggers the request, so it happens once per block.
            if self.current.claimed() - 1 == self.current.size() * PREFETCH_PERCENT / 100 {
                self.maybe_request_block(now, controller, out);
            }
            return Some(id);
        }
        let Some(block) = self.next.take() else {
            self.maybe_request_block(now, controller, out);
            return None;
        };
        self.current = block;
        self.requested = false;
        self.current.claim_next_id()
    }

    fn maybe_request_block(&mut self, now: Time, controller: Controller, out: &mut Out) {
        let Some(broker_epoch) = controller.broker_epoch else { return };
        if self.requested || self.next.is_some() || now < self.backoff_until {
            return;
        }
        self.requested = true;
        if let Some(wanted) = &mut self.from_zookeeper {
            *wanted = true;
            return;
        }
        let request = AllocateProducerIdsRequest { broker: self.me, broker_epoch };
        self.channel.send(now, controller.known, Message::AllocateProducerIdsRequest(request), out);
    }

    /// Handles the response to a block request.
    pub fn on_message(&mut self, now: Time, envelope: &Envelope, out: &mut Out) {
        let Message::AllocateProducerIdsResponse(response) = &envelope.message else { return };
        let not_controller = response.error == ErrorCode::NotController;
        if !self.channel.on_response(now, envelope, not_controller, out) {
            return;
        }
        if response.error.is_none() {
            self.next = Some(ProducerIdsBlock::new(response.start, response.len));
        } else {
            out.note(Note::ProducerIdsRefused { error: response.error });
            self.give_up(now);
        }
    }

    /// Handles the channel's timer.
    pub fn on_timer(&mut self, now: Time, controller: Controller, out: &mut Out) {
        if self.channel.on_timer(now, controller.known, out) {
            self.give_up(now);
        }
    }

    /// Handles a broken connection to `node`.
    pub(crate) fn on_disconnected(&mut self, now: Time, node: NodeId, out: &mut Out) {
        self.channel.on_disconnected(now, node, out);
    }

    /// Called when the active controller changes.
    pub(crate) fn on_controller(&mut self, now: Time, known: Option<NodeId>, out: &mut Out) {
        self.channel.on_controller(now, known, out);
    }

    fn give_up(&mut self, now: Time) {
        self.requested = false;
        self.backoff_until = now + RETRY_BACKOFF;
    }
}
