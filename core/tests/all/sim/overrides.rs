//! Overrides: a node gives another answer than Kafka's, once.

use kraftscope_core::history::History;
use kraftscope_core::id::StepId;

const PARTITION: &str = "controllers 1\nbrokers 4\ntopic orders partitions 1 replicas 3 first-broker 1\n\
    producer topics orders\nset replica.lag.time.max.ms 4000\n----\nuntil ready\nrun 1s\nsend producer-1 orders - 2\nrun 1s\n";
const QUORUM: &str = "controllers 3\nbrokers 0\n----\nrun 10ms\n";

/// Runs a script with one override, and checks that one event gives its answer and that the run replays from its text.
fn check(cluster: &str, script: &str) {
    let history =
        History::from_text(&format!("{cluster}{}\nrun 5s\n", script.replace("; ", "\n"))).expect(script);
    let (_, rule_override) = history.rule_override().unwrap();
    let imposed: Vec<_> = history
        .decisions(StepId(1)..history.end())
        .filter(|decision| decision.rule_override.is_some())
        .collect();
    assert_eq!(imposed[0].case(), Some((rule_override.case, rule_override.answer)), "{script}");
    assert!(imposed.iter().all(|rule_override| rule_override.event == imposed[0].event), "{script}");
    assert_eq!(History::from_text(&history.to_text()).unwrap().digest(), history.digest());
    assert!(history.caveats()[0].contains("not Kafka's behaviour"));
}

#[test]
fn a_voter_gives_the_imposed_answer_once() {
    for rule in ["vote", "pre-vote"] {
        check(QUORUM, &format!("what-if controller-2 {rule} controller-1 no; fire controller-1 Election"));
    }
}

#[test]
fn a_controller_elects_the_imposed_leader() {
    check(
        PARTITION,
        "what-if controller-1 leader orders-0 broker-3; fence broker-1; run 1s; expect leads broker-3 orders-0",
    );
    check(
        PARTITION,
        "what-if controller-1 leader orders-0 nobody; crash broker-1; until note PartitionLeaderless",
    );
}

#[test]
fn a_broker_acts_on_the_imposed_answer_once() {
    for script in [
        "pause broker-3; what-if broker-1 high-watermark orders-0 3; send producer-1 orders; run 1s; expect acked >= 3",
        "what-if broker-1 high-watermark orders-0 0; send producer-1 orders; run 1s; expect acked >= 3",
        "pause broker-3; what-if broker-1 acknowledgement orders-0 2 yes; send producer-1 orders; run 1s; expect acked >= 3",
        "what-if broker-1 acknowledgement orders-0 2 fail; send producer-1 orders; until note ProduceRetried",
        "what-if broker-1 isr orders-0 broker-3 no; until isr orders-0 size = 2; until isr orders-0 size = 3",
        "cut broker-1 broker-2; send producer-1 orders; run 100ms; crash broker-1; \
         what-if broker-3 truncation orders-0 0; until note LogTruncated",
    ] {
        check(PARTITION, script);
    }
}

#[test]
fn an_override_that_cannot_be_carried_out_is_an_error() {
    let error = |cluster: &str, line: &str| {
        History::from_text(&format!("{cluster}{line}\n")).expect_err(line).message
    };
    for (line, expected) in [
        ("what-if broker-1", "'truncation PARTITION OFFSET'"),
        ("what-if broker-1 vote controller-1 yes", "name a controller"),
        ("what-if broker-1 high-watermark orders-0 yes", "expected an offset"),
        ("what-if broker-1 high-watermark orders-0 -1", "is not an answer"),
        ("what-if broker-1 high-watermark orders-7 1", "no partition orders-7"),
        ("what-if broker-1 isr orders-0 broker-1 no", "only to another broker"),
        ("what-if broker-1 isr orders-0 broker-9 no", "no broker-9"),
        ("what-if controller-1 leader orders-0 broker-4", "has no replica of orders-0"),
        ("set broker-1 what-if yes", "cannot be set"),
    ] {
        let message = error(PARTITION, line);
        assert!(message.contains(expected), "{line}: {message}");
    }
    let message = error("mode kafkaraft\ntopic orders\n----\n", "what-if broker-1 truncation orders-0 0");
    assert!(message.contains("use mode kraft"), "{message}");
}
