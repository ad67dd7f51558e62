//! A run that is left alone ends a few seconds after its last timeout, whatever the settings.

use kraftscope_core::account::notes_after;
use kraftscope_core::beats::{Position, Recovery, settle};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::time::Span;

const CLUSTER: &str = "topic orders replicas 3 first-broker 1; producer topics orders interval 2s; set auto.offset.reset earliest";
const GROUP: &str = "consumer topics orders group billing; consumer topics orders group billing";

fn run(genesis: &str, script: &str) -> History {
    let text = format!("{genesis}; {CLUSTER}; ----; until acked >= 6; {script}").replace("GROUP", GROUP);
    History::from_text(&text.replace("; ", "\n")).unwrap()
}

#[test]
fn a_run_ends_soon_after_the_last_timeout() {
    let cases = [
        ("", "crash broker-1", "BrokerFenced"),
        ("", "pause broker-2 100s", "Resumed"),
        ("", "crash broker-1; crash broker-2; crash broker-3", "DeliveryTimedOut"),
        ("set broker.session.timeout.ms 200000", "crash broker-1", "BrokerFenced"),
        ("set replica.lag.time.max.ms 200000", "cut broker-1 broker-2", "IsrChanged"),
        ("mode zookeeper; set zookeeper.session.timeout.ms 40000", "crash controller", "ControllerElected"),
        ("GROUP; set session.timeout.ms 200000", "crash consumer-1", "GroupMemberExpired"),
        ("GROUP; set group.protocol consumer", "crash consumer-1", "GroupMemberExpired"),
        (
            "",
            "crash broker-3; run 12s; crash broker-1; crash broker-2; run 12s; start broker-3; run 9s; unclean orders on",
            "LeaderElected",
        ),
        (
            "producer topics orders transactional.id shop",
            "call producer-1 begin; send producer-1 orders-0; run 1s; crash producer-1",
            "TransactionTimedOut",
        ),
    ];
    let mut failures = Vec::new();
    for (genesis, script, key) in cases {
        let mut history = run(genesis, script);
        let start = history.event();
        let is_final = settle(&mut history, 100_000);
        let timeout = notes_after(&history, start).find(|log| log.note.row().key == key);
        let rest = timeout.map(|log| history.now().since(log.time));
        if !is_final || !rest.is_some_and(|rest| (Span::secs(2)..Span::secs(16)).contains(&rest)) {
            failures.push(format!("{genesis}; {script}: {is_final}, {rest:?}"));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn the_check_for_preferred_leaders_is_not_awaited() {
    let mut history = run("", "crash broker-1; run 20s; start broker-1; until time >= 270s");
    assert!(settle(&mut history, 100_000));
    assert!(history.now().as_millis() < 280_000, "{}", history.now());
}

#[test]
fn a_run_that_is_cut_short_or_has_random_faults_is_not_final() {
    assert!(!settle(&mut run("", "crash broker-1"), 100));
    assert!(!settle(&mut run("", "rate crash 10"), u64::MAX));
}

#[test]
fn a_run_does_not_end_before_a_busy_consumer_has_rejoined() {
    let mut history = run("GROUP; set max.poll.interval.ms 10000", "busy consumer-1 100s");
    assert!(settle(&mut history, 100_000));
    assert_eq!(history.sim().view(0).groups[0].members.len(), 2);
}

#[test]
fn a_group_has_not_settled_before_the_successor_has_read() {
    for genesis in ["GROUP", "GROUP; set group.protocol consumer", "GROUP; set session.timeout.ms 90000"] {
        let consumers = run(genesis, "").sim().view(0).consumers;
        let owner = consumers.iter().find(|consumer| !consumer.positions.is_empty()).unwrap().id;
        let mut history = run(genesis, &format!("crash {owner}"));
        let start = Position::of(&history);
        let mut recovery = Recovery::after(&history, start.event);
        while !recovery.advance(&history) {}
        history.seek(recovery.position().event);
        let read = notes_after(&history, start.event).find(|log| log.note.row().key == "RecordsConsumed");
        assert!(read.is_some_and(|log| history.now() < log.time + Span::secs(3)), "{genesis}");
    }
}

#[test]
fn a_fork_has_neither_later_actions_nor_other_branches() {
    let history = run("", "crash broker-3; run 1s; crash broker-1; run 1s; start broker-1");
    let mut fork = history.fork(StepId(history.interventions()[0].event.0 + 1));
    assert_eq!((fork.interventions().len(), fork.take_inactive_branches().len()), (1, 0));
    fork.run_to(history.now(), u64::MAX);
    assert_eq!(fork.digest(), run("", "crash broker-3; run 2s").digest());
}
