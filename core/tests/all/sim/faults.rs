//! The effects of manual and random faults, and how clients and controllers recover from them.

use crate::cluster::genesis;
use kraftscope_core::client::Consumer;
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, PacketId, TopicId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::scenario::Count;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::Span;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;

const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

/// A running cluster and its first in-flight message.
fn at_work() -> (Sim, PacketId) {
    let text = "controllers 1\nbrokers 2\ntopic orders partitions 1 replicas 2\n\
                producer topics orders interval 400ms\n----\nuntil note RecordsAppended\n";
    let sim = History::from_text(text).unwrap().sim().clone();
    let in_flight = |action: &Action| if let Action::Drop(id) = action { Some(*id) } else { None };
    let id = sim.enabled().iter().find_map(in_flight).unwrap();
    (sim, id)
}

fn told(step: &Step, is_it: fn(&Note) -> bool) -> bool {
    step.notes.iter().any(is_it)
}

/// Source: the actions of `sim::Action`.
#[test]
fn a_manually_dropped_message_is_removed_and_reported() {
    let (mut sim, id) = at_work();
    let step = sim.apply(Action::Drop(id)).unwrap();
    assert!(told(&step, |note| matches!(note, Note::MessageDropped { .. })));
    assert!(sim.apply(Action::Deliver(id)).is_err());
}

/// Source: the actions of `sim::Action`.
#[test]
fn a_manually_duplicated_message_is_in_flight_twice_and_reported() {
    let (mut sim, id) = at_work();
    let before = sim.enabled().len();
    let step = sim.apply(Action::Duplicate(id)).unwrap();
    assert!(told(&step, |note| matches!(note, Note::MessageDuplicated { .. })));
    assert_eq!(sim.enabled().len(), before + 3);
}

/// Source: the actions of `sim::Action`.
#[test]
fn a_manually_delayed_message_is_reported() {
    let (mut sim, id) = at_work();
    let step = sim.apply(Action::Delay(id, Span::millis(50))).unwrap();
    assert!(told(&step, |note| matches!(note, Note::MessageDelayed { .. })));
}

/// Healing also cancels random faults that have been chosen but not yet applied.
#[test]
fn heal_all_cancels_pending_random_faults() {
    let mut sim = Sim::new(genesis("rate cut 1000000\nrate pause 1000000")).unwrap();
    while sim.apply(Action::Roll).is_ok() && sim.next() != Some(Action::Pause(NodeId::broker(1))) {
        sim.step();
    }
    sim.apply(Action::HealAll).unwrap();
    for _ in 0..200 {
        sim.step();
    }
    assert!(sim.net().links.is_empty());
    assert!(sim.world().slots.iter().all(|slot| slot.health != Health::Paused));
}

/// The checker identifies a record by its serial number, so a restarted producer must not reuse one.
#[test]
fn a_restarted_producer_continues_its_numbering() {
    let text = "controllers 1\nbrokers 1\ntopic orders\nproducer topics orders interval 50ms\n----\nuntil acked >= 5\n\
                crash producer-1\nrun 1s\nstart producer-1\nrun 5s\n";
    let history = History::from_text(text).unwrap();
    let sent = history.notes(0..history.note_count()).filter_map(|log| match log.note {
        Note::BatchSent { first, .. } => Some(first),
        _ => None,
    });
    let sent: Vec<u32> = sent.collect();
    assert!(sent.len() > 50 && sent.is_sorted_by(|a, b| a < b), "{sent:?}");
}

/// Source: `KafkaRaftClientDriver`, which waits five seconds for another leader.
#[test]
fn a_controller_that_shuts_down_ends_its_process() {
    let text = "controllers 3\nbrokers 0\n----\nuntil controller exists\n\
                call controller-1 shutdown\ncall controller-2 shutdown\ncall controller-3 shutdown\nrun 6s\n\
                expect down controller-1\nexpect down controller-2\nexpect down controller-3\n\
                start controller-1\nstart controller-2\nuntil controller exists\n";
    History::from_text(text).expect("the scenario runs to its end");
}

/// Source: `QuorumController.handleEventException`: only the active controller has anything to renounce.
#[test]
fn an_inactive_controller_rejects_the_fail_command() {
    let text = "seed 3\ncontrollers 3\nbrokers 0\n----\nuntil controller = controller-2\nfail controller-1\n";
    let history = History::from_text(text).unwrap();
    let count = |is_it: fn(&Note) -> bool| history.notes(0..u64::MAX).filter(|log| is_it(&log.note)).count();
    assert_eq!(count(|note| matches!(note, Note::ControllerFailed { .. })), 0);
    assert_eq!(count(|note| matches!(note, Note::CommandRefused { .. })), 1);
}

/// A controller loses its uncommitted records when it resigns, so the cluster setup retries, even with the same
/// controller.
#[test]
fn topic_creation_is_retried_when_the_only_controller_resigns() {
    let text = "controllers 1\nbrokers 1\ntopic orders\nproducer topics orders interval 50ms\n----\n\
                until unfenced broker-1\nstep\ncall controller-1 resign\nuntil acked >= 1\n";
    History::from_text(text).expect("the scenario runs to its end");
}

/// Source: `ConsumerUtils.CONSUMER_MAX_INFLIGHT_REQUESTS_PER_CONNECTION` is 100, regardless of the producer setting.
/// With a limit of one, a fetch parked at the only live broker would keep the consumer from learning the second
/// partition's new leader.
#[test]
fn a_consumer_refreshes_metadata_while_its_fetch_is_pending() {
    let text = "seed 444\ncontrollers 1\nbrokers 3\nlatency fixed\n\
                topic orders partitions 2 replicas 3 min.insync.replicas 1 first-broker 3\n\
                producer topics orders\nconsumer topics orders\nset max.in.flight.requests.per.connection 1\n----\n\
                until ready\nrun 1s\ncrash broker-1\nisolate broker-2\nrun 60s\n\
                send producer-1 orders-1 - 1\nuntil acked >= 1\nrun 60s\nexpect consumed = 1\n";
    History::from_text(text).expect("the consumer finds the new leader");
}

fn consumer(history: &History) -> &Consumer {
    match history.sim().world().process(NodeId::consumer(1)) {
        Some(Process::Consumer(consumer)) => consumer,
        other => panic!("the consumer runs: {other:?}"),
    }
}

/// Source: KIP-1102. The consumer knows two brokers: one is dead and the other drops every packet. Only the bootstrap
/// servers list the third.
#[test]
fn a_client_rebootstraps_after_five_minutes_without_metadata() {
    let text = "seed 8\ncontrollers 1\nbrokers 3\nlatency fixed\ntopic orders replicas 3\n\
                producer topics orders interval 20ms acks all\nconsumer topics orders\n\
                set metadata.max.age.ms 1000\n----\n\
                until ready\ncrash broker-2\nuntil fenced broker-2\nrun 5s\npause consumer-1\n\
                start broker-2\nuntil isr orders-0 has broker-2\ncrash broker-1\nisolate broker-3\n\
                until leader orders-0 = broker-2\ninterval producer-1 0ms\nresume consumer-1\nrun 20m\n";
    let history = History::from_text(text).unwrap();
    let hw = Count::HighWatermark(ORDERS).of(history.sim());
    assert_eq!(consumer(&history).positions[&ORDERS].offset.map(|offset| offset.0), hw);
}

/// Source: `NetworkClient.handleRebootstrap`: requests in flight to unreachable leaders do not block a client that is
/// rebootstrapping. A consumer never stops trying to reach those leaders (`SubscriptionState.maybeValidatePosition`).
#[test]
fn a_rebootstrapping_client_does_not_wait_for_unreachable_leaders() {
    let text = "seed 25\nrelease 3.9\ncontrollers 1\nbrokers 5\nlatency fixed\n\
                topic orders partitions 3 replicas 1 first-broker 4\ntopic logs partitions 1 replicas 2\n\
                producer topics orders,logs interval 5ms keys 0 acks 1\nconsumer topics orders,logs\n----\n\
                until ready\nrun 100ms\ncrash broker-1\nisolate broker-2\ncrash broker-4\nisolate broker-5\n\
                interval producer-1 0ms\nrun 6m\n";
    let history = History::from_text(text).unwrap();
    assert_eq!(consumer(&history).network.metadata.brokers.iter().collect::<Vec<_>>(), [NodeId::broker(3)]);
}
