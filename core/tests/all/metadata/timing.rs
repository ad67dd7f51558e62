//! User-visible timings with the default settings: how long it takes to fence a dead broker or to shut one down.

use super::controller::{TestController, b, beat, beat_to_shut_down, broker, ms, partition, topic};
use kraftscope_core::config::Settings;
use kraftscope_core::id::Offset;
use kraftscope_core::node::Timer;
use kraftscope_core::record::MetadataRecord;
use kraftscope_core::time::Time;
use kraftscope_core::wire::{BrokerHeartbeatRequest, ErrorCode};

fn seed() -> Vec<MetadataRecord> {
    vec![broker(1, false), broker(2, false), topic("foo"), partition(0, &[1, 2], &[1, 2])]
}

/// The time (ms) at which broker 1 is fenced if the controller became active at 0 and last heard from it at `contact`
/// (ms). Broker 2 sends a heartbeat at every check.
fn fenced_at(contact: u64) -> u64 {
    let mut harness = TestController::new(&seed());
    harness.wait(ms(contact)).heartbeat(beat(1));
    for run in 1..100 {
        harness.clock.now = Time::ZERO + ms(1125 * run);
        if harness.clock.now > Time::ZERO + ms(contact) {
            harness.heartbeat(beat(2));
            harness.fire(Timer::FenceStaleBrokers);
        }
        if harness.controller.image().brokers[&b(1)].fenced {
            return harness.clock.now.as_millis();
        }
    }
    panic!("never fenced");
}

/// `BrokerHeartbeatTracker.isExpired`, `QuorumController.maybeFenceStaleBroker`: expiry is a strict comparison, checked
/// at intervals of one eighth of the session timeout.
#[test]
fn a_dead_broker_is_fenced_9_to_10_125_seconds_after_its_last_heartbeat() {
    let delays = [0, 1, 500, 1124, 1125, 1126, 4321].map(|contact| fenced_at(contact) - contact);
    assert_eq!(delays, [10_125, 10_124, 9625, 9001, 10_125, 10_124, 9179]);
    assert!(delays.iter().all(|delay| (9001..=10_125).contains(delay)));
}

/// `ClusterControlManager.activate`: a broker that died together with the controller is detected one session timeout
/// after activation.
#[test]
fn a_broker_that_died_before_the_failover_is_fenced_a_session_timeout_after_it() {
    let mut harness = TestController::standby(Settings::default(), &seed());
    harness.wait(ms(60_000)).progress();
    harness.wait(ms(9000)).fire(Timer::FenceStaleBrokers);
    assert!(!harness.controller.image().brokers[&b(1)].fenced);
    harness.wait(ms(1125)).fire(Timer::FenceStaleBrokers);
    assert!(harness.controller.image().brokers[&b(1)].fenced);
}

/// `ClusterControlManager.registerBroker`, `BrokerLifecycleManager.scheduleNextCommunicationAfterFailure`: a broker
/// that restarts after a crash retries every 2 seconds until its old session has expired.
#[test]
fn a_quickly_restarted_broker_registers_after_9_to_11_seconds() {
    let mut harness = TestController::new(&seed());
    let tries: Vec<(u64, ErrorCode)> = (0..7)
        .map(|n| {
            harness.clock.now = Time::ZERO + ms(1000 + 2000 * n);
            (harness.clock.now.as_millis(), harness.register(1, 99).error)
        })
        .take_while(|(_, error)| *error == ErrorCode::DuplicateBrokerRegistration)
        .collect();
    assert_eq!(tries.iter().map(|(at, _)| *at).collect::<Vec<_>>(), [1000, 3000, 5000, 7000, 9000]);
    assert_eq!(harness.clock.now.as_millis(), 11_000);
}

/// `BrokerHeartbeatManager.calculateNextBrokerState`: the first heartbeat moves all leaderships away. The broker stops
/// at its first heartbeat after every other active broker has reported the offset of that change.
#[test]
fn a_controlled_shutdown_moves_leaders_immediately_and_ends_when_all_brokers_have_seen_it() {
    let mut harness = TestController::new(&seed());
    let behind = BrokerHeartbeatRequest { current_metadata_offset: Some(Offset(4)), ..beat(2) };
    harness.heartbeat(behind);
    assert!(!harness.heartbeat(beat_to_shut_down(1)).should_shut_down);
    assert_eq!(harness.registration(0).leader, Some(b(2)));
    assert!(!harness.wait(ms(50)).heartbeat(beat_to_shut_down(1)).should_shut_down);
    harness.wait(ms(1500)).heartbeat(beat(2));
    assert!(harness.wait(ms(500)).heartbeat(beat_to_shut_down(1)).should_shut_down);
}
