//! Clients under random faults never loop at one instant and never lose track of a record.

use super::consumer::consumer;
use super::harness::{Harness, broker, cluster, entry, hint, orders, text};
use super::producer::{producer, send};
use kraftscope_core::client::{Consumer, Producer, ProducerSpec};
use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::node::Input;
use kraftscope_core::rng::Rng;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{ErrorCode, Message};

const ERRORS: [ErrorCode; 10] = [
    ErrorCode::OutOfOrderSequenceNumber,
    ErrorCode::InvalidProducerEpoch,
    ErrorCode::None,
    ErrorCode::NotLeaderOrFollower,
    ErrorCode::FencedLeaderEpoch,
    ErrorCode::UnknownLeaderEpoch,
    ErrorCode::NotEnoughReplicas,
    ErrorCode::OffsetOutOfRange,
    ErrorCode::UnknownTopicOrPartition,
    ErrorCode::UnknownServerError,
];

/// Extreme but valid settings.
fn harsh(rng: &mut Rng) -> Settings {
    let zero_or = |rng: &mut Rng, millis| if rng.chance(300_000) { Span::ZERO } else { Span::millis(millis) };
    let mut settings = Settings {
        linger: zero_or(rng, 5),
        retry_backoff: zero_or(rng, 100),
        reconnect_backoff: zero_or(rng, 50),
        request_timeout: Span::millis(200),
        socket_connection_setup_timeout: Span::millis(300),
        socket_connection_setup_timeout_max: Span::millis(600),
        delivery_timeout: Span::millis(500),
        metadata_max_age: Span::millis(50 + u64::from(rng.below(1000))),
        max_in_flight_requests_per_connection: 1 + rng.below(5),
        batch_records: 1 + rng.below(4),
        retries: rng.below(4),
        ..Settings::default()
    };
    settings.acks = [Acks::All, Acks::One, Acks::Zero][rng.below(3) as usize];
    assert_eq!(settings.validate(), Ok(()));
    settings
}

/// Makes a random change to the cluster.
fn shake<C: super::harness::Client>(harness: &mut Harness<C>, epoch: &mut u32, rng: &mut Rng) {
    let number = 1 + rng.below(3) as u16;
    match rng.below(6) {
        0 => {
            *epoch += 1;
            harness.cluster = cluster(&[(rng.below(4) as u16, *epoch), (rng.below(4) as u16, *epoch)]);
        }
        1 => {
            harness.crash(number);
        }
        2 => {
            harness.dead.remove(&broker(number));
            harness.cut.remove(&broker(number));
        }
        3 => {
            harness.cut.insert(broker(number));
        }
        4 => {
            harness.input(Input::Disconnected(broker(number)));
        }
        _ => {
            harness.wait(Span::micros(u64::from(rng.below(100_000))));
        }
    }
}

fn storm_of_produces(seed: u64) -> Harness<Producer> {
    let mut rng = Rng::new(seed);
    let spec = ProducerSpec {
        topics: vec![text("orders")],
        interval: Span::millis(u64::from(rng.below(20))),
        keys: rng.below(3),
        ..ProducerSpec::default()
    };
    let mut harness = Harness::new(producer(harsh(&mut rng), spec), cluster(&[(1, 0), (2, 0)]));
    let mut epoch = 0;
    harness.boot();
    for _ in 0..300 {
        let error = ERRORS[rng.below(10) as usize];
        let leader = hint(1 + rng.below(3) as u16, epoch + rng.below(2));
        let named = if rng.chance(500_000) { leader } else { None };
        match rng.below(4) {
            0 => {
                harness.call(send(rng.below(3) as u16, 1 + rng.below(3)));
            }
            1 if !harness.outbox.is_empty() => {
                harness.refuse(error, named);
            }
            2 if !harness.outbox.is_empty() => {
                harness.acknowledge(0);
            }
            _ => shake(&mut harness, &mut epoch, &mut rng),
        }
        harness.quiet();
    }
    harness
}

/// Every record is in exactly one state: acknowledged, failed, unanswered or still pending.
#[test]
fn no_record_is_lost_or_counted_twice_under_random_faults() {
    for seed in 0..200 {
        let harness = storm_of_produces(seed);
        let producer = &harness.client;
        let in_flight: u32 = producer.batches().iter().map(|batch| batch.count).sum();
        let told = producer.acknowledged + producer.unanswered + producer.failed;
        assert_eq!(told + in_flight, producer.next_value, "seed {seed}");
    }
}

/// Once the faults stop, every pending record completes.
#[test]
fn no_record_stays_pending_after_faults_are_healed() {
    for seed in 0..20 {
        let mut harness = storm_of_produces(seed);
        harness.client.spec.interval = Span::ZERO;
        harness.client.next_record = None;
        harness.wait(Span::secs(62)).quiet();
        assert_eq!(harness.client.batches(), [], "seed {seed}");
        assert_eq!(harness.client.blocked, [], "seed {seed}");
    }
}

fn storm_of_fetches(seed: u64) -> Harness<Consumer> {
    let mut rng = Rng::new(seed);
    let mut harness = Harness::new(consumer(harsh(&mut rng)), cluster(&[(1, 0), (2, 0)]));
    let mut epoch = 0;
    harness.boot();
    for _ in 0..300 {
        let error = ERRORS[rng.below(10) as usize];
        let leader = hint(1 + rng.below(3) as u16, epoch + rng.below(2));
        let named = if rng.chance(500_000) { leader } else { None };
        match harness.outbox.front().map(|waiting| waiting.message.clone()) {
            Some(Message::FetchRequest(_)) if rng.chance(500_000) => {
                let records = if error.is_none() { vec![entry(epoch, 1)] } else { Vec::new() };
                harness.fetched(error, named, &records);
            }
            Some(Message::ListOffsetsRequest(_)) if rng.chance(500_000) => {
                harness.looked_up(error, u64::from(rng.below(5)));
            }
            Some(Message::OffsetForLeaderEpochRequest(_)) if rng.chance(500_000) => {
                let end = rng.chance(700_000).then(|| (rng.below(epoch + 1), u64::from(rng.below(9))));
                harness.epoch_ends(error, end);
            }
            _ => shake(&mut harness, &mut epoch, &mut rng),
        }
        harness.quiet();
    }
    harness
}

/// Once the faults stop, the consumer fetches every partition from its leader again.
#[test]
fn a_consumer_resumes_fetching_after_faults_are_healed() {
    for seed in 0..200 {
        let mut harness = storm_of_fetches(seed);
        harness.dead.clear();
        harness.cut.clear();
        harness.cluster = cluster(&[(1, 1000), (2, 1000)]);
        for _ in 0..80 {
            harness.wait(Span::millis(50));
            for _ in 0..harness.outbox.len() {
                match harness.outbox[0].message {
                    Message::FetchRequest(_) => harness.fetched(ErrorCode::None, None, &[]),
                    Message::OffsetForLeaderEpochRequest(_) => {
                        harness.epoch_ends(ErrorCode::None, Some((0, 1000)))
                    }
                    _ => harness.looked_up(ErrorCode::None, 0),
                };
            }
        }
        harness.quiet();
        let asked: Vec<_> = harness.client.fetches.iter().map(|fetch| fetch.node).collect();
        assert!(asked.contains(&broker(1)) && asked.contains(&broker(2)), "seed {seed}: {asked:?}");
        assert!(harness.client.positions[&orders(0)].offset.is_some(), "seed {seed}");
    }
}
