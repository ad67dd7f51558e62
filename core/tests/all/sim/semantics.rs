//! A new run has the defaults of Kafka and Linux. One that kraftscope 0.1 recorded keeps its result.

use kraftscope_core::history::{Gap, History};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::Note;

const ORDERS: &str = "topic orders replicas 3 min.insync.replicas 2 first-broker 1";

fn run(text: &str) -> History {
    History::from_text(&text.replace("; ", "\n")).unwrap_or_else(|error| panic!("{text}: {error}"))
}

fn count(history: &History, is_wanted: impl Fn(&Note) -> bool) -> usize {
    history.notes(0..history.first_note(history.event().next())).filter(|log| is_wanted(&log.note)).count()
}

/// Checks the condition at the end of a new run, and of an old one before and after it is saved again.
#[track_caller]
fn check(scenario: &str, current: &str, old: &str) {
    run(&format!("{scenario}; expect {current}"));
    let recorded = run(&format!("format 4; {scenario}; expect {old}"));
    let saved = recorded.to_text();
    assert!(saved.starts_with("format 5\n"), "{saved}");
    assert_eq!(run(&saved).digest(), recorded.digest());
}

/// Source: KIP-500, whose first release was 2.8.
#[test]
fn a_release_without_kraft_runs_with_zookeeper() {
    let mode = |cluster: &str| run(&run(&format!("{cluster}; ----")).to_text()).genesis().mode;
    assert_eq!(mode("release 2.3"), Mode::ZooKeeper);
    assert_eq!(mode("release 2.8"), Mode::KRaft);
    assert_eq!(mode("release 2.3; mode kraft"), Mode::KRaft);
    assert_eq!(mode("format 4; release 2.3"), Mode::KRaft);
    assert_eq!(mode("# kraftscope-import 1; release 2.3"), Mode::KRaft);
    let error = History::from_text("release 2.3\ncontrollers 3\n----\n").expect_err("it has no controllers");
    assert!(error.line == 2 && error.message.contains("add 'mode kraft'"), "{error}");
}

/// Source: Linux's `vm.dirty_expire_centisecs` (30 s) and `vm.dirty_writeback_centisecs` (5 s).
#[test]
fn a_record_is_at_risk_for_30_to_35_seconds() {
    let power_loss = |between: &str| {
        format!(
            "{ORDERS}; producer topics orders; ----; until ready and running producer-1; send producer-1 orders - 5; \
             until acked = 5; {between}; crash brokers unflushed; start down; run 30s"
        )
    };
    check(&power_loss("run 6s"), "lost = 5", "lost = 0");
    check(&power_loss("run 29s"), "lost = 5", "lost = 0");
    check(&power_loss("run 35s"), "lost = 0", "lost = 0");
    check(&power_loss("pause broker-1; pause broker-2; pause broker-3; run 35s"), "lost = 0", "lost = 5");
}

/// Source: KIP-320 (2.1), `ConsumerCoordinator.sendOffsetCommitRequest`.
#[test]
fn a_restarted_member_detects_a_truncation_below_its_committed_offset() {
    let scenario = "controllers 1; set offsets.topic.num.partitions 1; set offsets.topic.replication.factor 1; \
        set auto.offset.reset earliest; topic orders replicas 2 unclean.leader.election.enable true first-broker 2; \
        producer topics orders acks 1; consumer topics orders group billing; ----; until ready; run 5s; \
        send producer-1 orders - 5; run 2s; crash broker-3; until isr orders-0 = 2; send producer-1 orders - 10; run 6s; \
        shutdown consumer-1; run 1s; crash broker-2; until leader orders-0 = none; start broker-3; \
        until leader orders-0 = broker-3; send producer-1 orders - 20; run 5s; start consumer-1; run 10s";
    let detections = |header: &str| {
        let history = run(&run(&format!("{header}{scenario}")).to_text());
        count(&history, |note| matches!(note, Note::TruncationDetected { .. }))
    };
    let explicit = "format 4; set kraftscope.commit.leader.epoch true; ";
    assert_eq!(["", "format 4; ", explicit].map(detections), [1, 0, 1]);
}

/// Source: `SubscriptionState.resetInitializingPositions`.
#[test]
fn a_consumer_without_a_committed_offset_obeys_auto_offset_reset() {
    let restart = |setting: &str, group: &str| {
        format!(
            "{setting}{ORDERS}; producer topics orders; consumer topics orders{group}; ----; until ready; run 1s; \
             crash consumer-1; send producer-1 orders - 5; run 60s; start consumer-1; run 10s"
        )
    };
    check(&restart("", ""), "consumed = 5", "consumed = 5");
    check(&restart("set auto.offset.reset latest; ", ""), "consumed = 0", "consumed = 5");
    for group in ["", " group billing"] {
        let scenario = restart("set auto.offset.reset none; ", group);
        check(&scenario, "consumed = 0", "consumed = 5");
        assert_ne!(count(&run(&scenario), |note| matches!(note, Note::NoOffsetRaised { .. })), 0);
    }
}

/// Source: `AbstractCoordinator.JoinGroupResponseHandler`.
#[test]
fn a_consumer_exits_on_a_fatal_join_error() {
    let member = "consumer topics orders group billing";
    let timeout = "set session.timeout.ms 4000; set heartbeat.interval.ms 1000";
    check(&format!("{timeout}; {ORDERS}; {member}; ----; run 30s"), "down consumer-1", "running consumer-1");
    let full = format!(
        "set group.max.size 1; {ORDERS}; {member}; {member}; ----; until running consumer-2; crash consumer-2; run 20s; \
         start consumer-2; run 20s"
    );
    check(&full, "running consumer-1 and down consumer-2", "running consumer-1 and running consumer-2");
}

/// Source: `KafkaRaftServer.shutdown`, which stops the broker and then the controller of one process.
#[test]
fn a_combined_node_can_be_started_as_soon_as_it_is_down() {
    run(&format!(
        "controllers 3 combined; {ORDERS}; ----; until ready; run 5s; shutdown broker-2; until down broker-2; \
         start broker-2; until isr orders-0 size = 3"
    ));
}

/// Source: `NodeToControllerRequestThread.doWork`, `KafkaRaftClient.pollFollowerAsObserver`. Kafka 4.4.0 fenced a
/// broker after 5 of 10 such freezes, which is compatible with any share from 19% to 81%.
#[test]
fn the_successor_of_a_frozen_controller_often_fences_a_healthy_broker() {
    let fencings = |header: &str| {
        let fences = |seed: &u32| {
            let history = run(&format!(
                "{header}seed {seed}; {ORDERS}; ----; until ready; run {}ms; pause controller 14s; run 13s",
                5000 + 370 * seed
            ));
            count(&history, |note| matches!(note, Note::BrokerFenced { .. })) > 0
        };
        (0..100).filter(fences).count()
    };
    let current = fencings("");
    let old = fencings("format 4; ");
    assert!((19..=81).contains(&current) && old < 19, "{current} and {old} of 100");
}

/// Source: `KafkaProducer.configureAcks` of 2.8.
#[test]
fn idempotence_is_checked_against_the_acks_that_a_producer_really_has() {
    let cluster = "release 2.8; set enable.idempotence true; topic orders";
    run(&format!("{cluster}; producer topics orders acks all; ----"));
    run(&format!("{cluster}; set acks 1; producer topics orders acks all; ----"));
    run(&format!("{cluster}; producer topics orders; ----"));
    let refused = format!("{cluster}; set acks 1; producer topics orders; ----").replace("; ", "\n");
    assert!(History::from_text(&refused).expect_err("Kafka refuses it").message.contains("acks"));
}

#[test]
fn a_timed_line_that_would_discard_an_earlier_one_is_an_error() {
    let text = "format 4\n----\n@20s crash broker-1\n@10s crash broker-2\nseek 40s\n";
    assert_eq!(
        History::from_text(text).expect_err("a crash would be lost").to_string(),
        "line 4: @10s is before the earlier action '@20s crash broker-1'; put the lines in the order of their times"
    );
    run("----; @20s crash broker-1; seek 5s; @10s crash broker-2; expect running broker-1");
}

#[test]
fn an_old_run_is_reported_once_it_has_a_fault_whose_effect_has_changed() {
    let gaps = |text: &str| run(text).gaps();
    assert_eq!(gaps("format 4; ----; @5s crash broker-1"), []);
    for fault in ["crash broker-1 unflushed", "isolate broker-1", "pause controller-1"] {
        assert_eq!(gaps(&format!("format 4; ----; @5s {fault}")), [Gap::OldSemantics]);
        assert_eq!(gaps(&format!("format 5; ----; @5s {fault}")), []);
    }
}
