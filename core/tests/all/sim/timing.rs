//! How long each failure lasts from a user's point of view, on whole clusters with Kafka's defaults.
//!
//! Source: the defaults of `BrokerHeartbeatTracker`, `QuorumConfig`, `ReplicaManager`; each test also cites its own
//! source.

use crate::cluster::play;
use kraftscope_core::history::{History, NoteLog};
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::scenario::Count;

const SEEDS: core::ops::RangeInclusive<u64> = 1..=8;

/// A cluster shaped like the opening cluster; `payments` has one partition, led by broker 2.
fn cluster(seed: u64, more: &str) -> History {
    let text = format!(
        "release 4.2\nseed {seed}\n\
         topic orders partitions 3 replicas 3 min.insync.replicas 2 first-broker 1\n\
         topic payments partitions 1 replicas 3 min.insync.replicas 2 first-broker 2\n\
         {more}\n----\nuntil ready\nrun 20s\n"
    );
    History::from_text(&text).expect("the scenario is valid")
}

const PRODUCER: &str = "producer topics orders interval 200ms keys 6 acks all";

/// The simulated time that these lines take, in milliseconds.
fn took(history: &mut History, lines: &[&str]) -> u64 {
    let before = history.now();
    play(history, lines);
    history.now().since(before).as_millis()
}

fn within(what: &str, seed: u64, range: core::ops::RangeInclusive<u64>, found: u64) {
    assert!(range.contains(&found), "{what}: seed {seed}: {found} ms, not {range:?}");
}

fn controller(history: &History) -> NodeId {
    history.sim().world().active_controller().expect("a controller is active")
}

/// Source: broker.session.timeout.ms 9000, checked every 1125 ms, counted from a heartbeat up to 2000 ms earlier.
#[test]
fn a_crashed_broker_is_fenced_and_replaced_after_7_to_10_seconds() {
    for seed in SEEDS {
        let mut history = cluster(seed, PRODUCER);
        let fenced = took(&mut history, &["crash broker-1", "until fenced broker-1"]);
        within("fenced", seed, 7_000..=10_200, fenced);
        let elected = took(&mut history, &["until leader orders-0 = broker-2 and isr orders-0 = 2,3"]);
        within("elected", seed, 0..=20, elected);
        let acked = Count::Acked.of(history.sim()).expect("a count");
        play(&mut history, &[&format!("until acked >= {}", acked + 30), "expect failed = 0"]);
        assert_eq!(Count::Broken.of(history.sim()), Some(0));
    }
}

/// Source: `ReplicationControlManager.handleBrokerFenced`; the high watermark waits for every ISR member.
#[test]
fn a_crashed_follower_stops_acks_all_until_it_is_fenced() {
    for seed in SEEDS {
        let mut history = cluster(seed, PRODUCER);
        play(&mut history, &["crash broker-3", "run 1s"]);
        let hw = Count::HighWatermark(history.names().partition("orders-0").expect("the partition exists"));
        let before = hw.of(history.sim()).expect("the partition has a leader");
        play(&mut history, &["run 5s", &format!("expect hw orders-0 = {before}"), "until fenced broker-3"]);
        let again = took(&mut history, &[&format!("until hw orders-0 > {before}")]);
        within("committed again", seed, 0..=50, again);
    }
}

/// Source: controller.quorum.fetch.timeout.ms 2000, counted from a fetch up to 500 ms earlier, followed by PreVote and
/// Vote.
#[test]
fn a_crashed_controller_is_replaced_in_about_two_seconds_without_moving_a_partition() {
    for seed in SEEDS {
        let mut history = cluster(seed, PRODUCER);
        let old = controller(&history);
        play(&mut history, &[&format!("crash {old}")]);
        // Two simultaneous candidates cost another election timeout of 1 to 2 s.
        let replaced = took(&mut history, &["until controller exists"]);
        within("replaced", seed, 1_400..=4_300, replaced);
        play(&mut history, &["run 15s", "expect epoch orders-0 = 0", "expect isr orders-0 = 1,2,3"]);
        play(&mut history, &["expect unfenced broker-1 and unfenced broker-2 and unfenced broker-3"]);
    }
}

/// Source: `ClusterControlManager.activate`: all sessions restart with the new controller.
#[test]
fn a_broker_that_crashed_with_the_controller_is_fenced_one_session_after_the_failover() {
    for seed in SEEDS {
        let mut history = cluster(seed, PRODUCER);
        let old = controller(&history);
        play(&mut history, &["crash broker-1", &format!("crash {old}")]);
        play(&mut history, &["until controller exists"]);
        let fenced = took(&mut history, &["until fenced broker-1"]);
        within("fenced after activation", seed, 9_000..=10_200, fenced);
        play(&mut history, &["until leader orders-0 = broker-2"]);
    }
}

/// Source: `ClusterControlManager.registerBroker`, DUPLICATE_BROKER_REGISTRATION.
#[test]
fn a_broker_that_restarts_at_once_waits_for_its_own_old_session() {
    for seed in SEEDS {
        let mut history = cluster(seed, PRODUCER);
        let lines = ["crash broker-1", "run 1s", "start broker-1", "until note RegistrationRefused"];
        play(&mut history, &lines);
        play(&mut history, &["expect leader orders-0 = broker-1 and isr orders-0 = 1,2,3"]);
        let let_in = took(&mut history, &["until note BrokerRegistered"]);
        within("let in", seed, 4_000..=10_500, let_in);
        play(
            &mut history,
            &["until isr orders-0 size = 3", "until isr orders-1 size = 3", "expect failed = 0"],
        );
    }
}

/// Source: `BrokerLifecycleManager.beginControlledShutdown`, `ReplicationControlManager.handleBrokerInControlledShutdown`.
#[test]
fn a_controlled_shutdown_moves_leaders_in_milliseconds() {
    for seed in SEEDS {
        let mut history = cluster(seed, PRODUCER);
        let moved = took(&mut history, &["shutdown broker-1", "until leader orders-0 = broker-2"]);
        within("moved", seed, 0..=60, moved);
        let acked = Count::Acked.of(history.sim()).expect("a count");
        let gap = took(&mut history, &[&format!("until acked >= {}", acked + 6)]);
        within("a gap of the producer", seed, 0..=1_700, gap);
        let stopped = took(&mut history, &["until down broker-1"]);
        within("stopped", seed, 0..=4_500, stopped);
        play(&mut history, &["expect isr orders-0 = 2,3", "expect failed = 0", "start broker-1"]);
        // The broker has to wait for its old session to expire, even though it shut down gracefully.
        let back = took(&mut history, &["until unfenced broker-1"]);
        within("back", seed, 4_000..=11_500, back);
        play(&mut history, &["until isr orders-0 size = 3"]);
    }
}

/// Source: replica.lag.time.max.ms 30000, checked every 15 s.
#[test]
fn a_live_follower_that_stops_fetching_leaves_the_isr_after_30_to_45_seconds() {
    for seed in SEEDS {
        let mut history = cluster(seed, "producer topics orders interval 1s keys 6 acks 1");
        let cut = ["cut broker-3 broker-1", "until isr orders-0 lacks broker-3"];
        let removed = took(&mut history, &cut);
        within("removed", seed, 28_000..=46_500, removed);
        play(&mut history, &["expect unfenced broker-3", "heal all", "until isr orders-0 has broker-3"]);
    }
}

/// Source: `ReplicaState.isCaughtUp`: a follower at the leader's log end never lags.
#[test]
fn a_silent_follower_of_an_idle_partition_stays_in_the_isr() {
    let mut history = cluster(3, "");
    play(&mut history, &["cut broker-3 broker-1", "run 120s", "expect isr orders-0 = 1,2,3"]);
}

/// Source: `DelayedFetch`: advancing the high watermark does not complete a follower's parked fetch.
#[test]
fn a_follower_learns_the_last_high_watermark_up_to_500_ms_late() {
    for seed in SEEDS {
        let mut history = cluster(seed, "producer topics payments acks all");
        play(&mut history, &["send producer-1 payments-0 key 1", "until hw payments-0 = 1"]);
        play(&mut history, &["expect hw payments-0 broker-1 = 0 and hw payments-0 broker-3 = 0"]);
        let late = ["until hw payments-0 broker-1 = 1 and hw payments-0 broker-3 = 1"];
        within("late", seed, 300..=520, took(&mut history, &late));
    }
}

/// Source: TCP: when a process is killed, its host resets the connections. A host without power sends nothing, so the
/// producer waits for request.timeout.ms 30000.
#[test]
fn a_killed_process_is_detected_immediately_and_a_power_loss_after_the_request_timeout() {
    let in_flight = [
        "send producer-1 payments-0 key 1",
        "run 1s",
        "slow broker-2 300ms",
        "send producer-1 payments-0 key 1",
        "run 100ms",
    ];
    for seed in SEEDS {
        let mut killed = cluster(seed, "producer topics payments acks all");
        play(&mut killed, &in_flight);
        let noticed = took(&mut killed, &["crash broker-2", "until note ProduceRetried"]);
        within("killed", seed, 0..=5, noticed);
        let mut powerless = cluster(seed, "producer topics payments acks all");
        play(&mut powerless, &in_flight);
        let noticed = took(&mut powerless, &["crash broker-2 unflushed", "until note ProduceRetried"]);
        within("powerless", seed, 29_800..=30_000, noticed);
    }
}

/// Source: `ClusterControlManager.registerBroker`: only an unexpired session blocks registration.
#[test]
fn a_broker_that_returns_after_its_session_expired_registers_immediately() {
    let mut history = cluster(1, PRODUCER);
    play(&mut history, &["shutdown broker-1", "run 15s"]);
    let registered = took(&mut history, &["start broker-1", "until note BrokerRegistered"]);
    within("registered", 1, 0..=10, registered);
    within("running", 1, 0..=200, took(&mut history, &["until note BrokerRunning"]));
}

/// Source: `NodeToControllerRequestThread`: brokers learn of the resignation from NOT_CONTROLLER and continue.
#[test]
fn a_controller_resignation_fences_no_broker() {
    let mut history = cluster(1, PRODUCER);
    let old = controller(&history);
    play(&mut history, &[&format!("resign {old}"), "until note HeartbeatRefused", "run 30s"]);
    let fenced = |log: &&NoteLog| matches!(log.note, Note::BrokerFenced { .. });
    assert_eq!(history.notes(0..u64::MAX).filter(fenced).count(), 0);
    assert_ne!(controller(&history), old);
}
