//! Producer ids: how the controller allocates blocks and how a broker hands out ids from them.

use super::controller::{ME, TestController, b, broker, epoch};
use kraftscope_core::id::{Correlation, NodeId};
use kraftscope_core::metadata::producer_id_manager::{Controller, ProducerIdManager};
use kraftscope_core::node::{Effect, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::sequence::ProducerId;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::{
    AllocateProducerIdsRequest, AllocateProducerIdsResponse, Envelope, ErrorCode, Message,
};

fn allocate(
    harness: &mut TestController,
    request: AllocateProducerIdsRequest,
) -> AllocateProducerIdsResponse {
    harness.deliver(request.broker, Message::AllocateProducerIdsRequest(request));
    harness.commit();
    match harness.messages().pop() {
        Some(Message::AllocateProducerIdsResponse(response)) => response,
        other => panic!("expected a block request, got {other:?}"),
    }
}

fn request(n: u16) -> AllocateProducerIdsRequest {
    AllocateProducerIdsRequest { broker: b(n), broker_epoch: epoch(n) }
}

const fn block(start: u32) -> AllocateProducerIdsResponse {
    AllocateProducerIdsResponse { error: ErrorCode::None, start: ProducerId(start), len: 1000 }
}

/// Source: ProducerIdControlManagerTest.testInitialResult, testMonotonic.
#[test]
fn blocks_of_a_thousand_ids_are_consecutive() {
    let mut harness = TestController::new(&[broker(1, false), broker(2, true)]);
    assert_eq!(allocate(&mut harness, request(1)), block(0));
    assert_eq!(allocate(&mut harness, request(2)), block(1000));
    assert_eq!(allocate(&mut harness, request(1)), block(2000));
    assert_eq!(harness.controller.image().next_producer_id, ProducerId(3000));
}

/// Source: ProducerIdControlManagerTest.testUnknownBrokerOrEpoch.
#[test]
fn a_stale_broker_epoch_gets_no_block() {
    let mut harness = TestController::new(&[broker(1, false)]);
    let stale = AllocateProducerIdsRequest { broker_epoch: epoch(9), ..request(1) };
    assert_eq!(allocate(&mut harness, stale).error, ErrorCode::StaleBrokerEpoch);
    assert_eq!(allocate(&mut harness, request(2)).error, ErrorCode::StaleBrokerEpoch);
    assert_eq!(allocate(&mut harness, request(1)), block(0));
}

/// Source: ProducerIdControlManagerTest.testMaxValue.
#[test]
fn no_block_is_allocated_when_the_ids_are_exhausted() {
    let broker_epoch = epoch(1);
    let next_producer_id = ProducerId(u32::MAX - 1000);
    let last = MetadataRecord::ProducerIds { broker: b(1), broker_epoch, next_producer_id };
    let mut harness = TestController::new(&[broker(1, false), last]);
    assert_eq!(allocate(&mut harness, request(1)).error, ErrorCode::UnknownServerError);
}

const KNOWN: Controller = Controller { known: Some(ME), broker_epoch: Some(epoch(1)) };
const PRODUCER: NodeId = NodeId::producer(1);

struct ManagerHarness {
    now: Time,
    ids: ProducerIdManager,
    out: Out,
}

impl ManagerHarness {
    fn new() -> ManagerHarness {
        ManagerHarness { now: Time::ZERO, ids: ProducerIdManager::new(b(1)), out: Out::new(1) }
    }

    /// Requests a producer id and returns the id or the error.
    fn ask(&mut self) -> Result<u32, ErrorCode> {
        self.ids.on_init(self.now, KNOWN, (PRODUCER, Correlation(7)), &mut self.out);
        let answer = self.sent(PRODUCER).pop().map(|(_, message)| message);
        let Some(Message::InitProducerIdResponse(response)) = answer else {
            panic!("unexpected response: {answer:?}")
        };
        if response.error.is_none() { Ok(response.producer.producer_id.0) } else { Err(response.error) }
    }

    /// Removes the messages to `node` from the effects and returns them.
    fn sent(&mut self, node: NodeId) -> Vec<(Correlation, Message)> {
        let mut sent = Vec::new();
        self.out.effects.retain(|effect| match effect {
            Effect::Send { to, correlation, message } if *to == node => {
                sent.push((*correlation, message.clone()));
                false
            }
            _ => true,
        });
        sent
    }

    /// Answers the controller's only pending request.
    fn answer(&mut self, response: AllocateProducerIdsResponse) {
        let requests = self.sent(ME);
        assert_eq!(requests.len(), 1);
        let correlation = requests[0].0;
        let message = Message::AllocateProducerIdsResponse(response);
        let envelope = Envelope { from: ME, to: b(1), correlation, message };
        self.ids.on_message(self.now, &envelope, &mut self.out);
    }

    fn wait(&mut self, span: Span) {
        self.now += span;
    }
}

const COME_AGAIN: Result<u32, ErrorCode> = Err(ErrorCode::CoordinatorLoadInProgress);

/// Source: ProducerIdManagerTest: the first id has to wait for the first block (RPCProducerIdManager).
#[test]
fn the_first_producer_retries_until_the_first_block_arrives() {
    let mut manager = ManagerHarness::new();
    assert_eq!(manager.ask(), COME_AGAIN);
    assert_eq!(manager.ask(), COME_AGAIN);
    manager.answer(block(5000));
    assert_eq!(manager.ask(), Ok(5000));
    assert_eq!(manager.ask(), Ok(5001));
}

/// Source: RPCProducerIdManager.generateProducerId, PID_PREFETCH_THRESHOLD.
#[test]
fn the_next_block_is_prefetched_when_nine_tenths_are_used() {
    let mut manager = ManagerHarness::new();
    assert_eq!(manager.ask(), COME_AGAIN);
    manager.answer(AllocateProducerIdsResponse { len: 10, ..block(0) });
    for id in 0..9 {
        assert_eq!(manager.ask(), Ok(id));
    }
    assert!(manager.sent(ME).is_empty());
    assert_eq!(manager.ask(), Ok(9));
    manager.answer(block(1000));
    assert_eq!(manager.ask(), Ok(1000));
}

/// Source: ProducerIdManagerTest.testRetryBackoff.
#[test]
fn a_failed_request_is_retried_after_50_ms() {
    let mut manager = ManagerHarness::new();
    assert_eq!(manager.ask(), COME_AGAIN);
    manager.answer(AllocateProducerIdsResponse { error: ErrorCode::UnknownServerError, ..block(0) });
    let refused = Note::ProducerIdsRefused { error: ErrorCode::UnknownServerError };
    assert!(manager.out.effects.contains(&Effect::Note(refused)));
    manager.wait(Span::millis(49));
    assert_eq!(manager.ask(), COME_AGAIN);
    assert!(manager.sent(ME).is_empty());
    manager.wait(Span::millis(1));
    assert_eq!(manager.ask(), COME_AGAIN);
    manager.answer(block(0));
    assert_eq!(manager.ask(), Ok(0));
}

/// Source: NodeToControllerRequestThread: NOT_CONTROLLER is hidden from the caller.
#[test]
fn a_request_goes_to_the_current_controller() {
    let mut manager = ManagerHarness::new();
    assert_eq!(manager.ask(), COME_AGAIN);
    manager.answer(AllocateProducerIdsResponse { error: ErrorCode::NotController, ..block(0) });
    manager.wait(Span::millis(50));
    manager.ids.on_timer(manager.now, KNOWN, &mut manager.out);
    assert!(
        manager.out.effects.iter().any(|effect| matches!(effect, Effect::Arm(Timer::ProducerIdsRequest, _)))
    );
    manager.answer(block(0));
    assert_eq!(manager.ask(), Ok(0));
}
