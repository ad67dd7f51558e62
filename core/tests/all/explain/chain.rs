//! Causal chains from a note back to a user action or a timer.

use crate::cluster::{play, settled};
use expect_test::expect;
use kraftscope_core::explain::{self, Link};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::node::Command;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

/// A running cluster.
fn cluster() -> History {
    settled(Genesis { seed: 12, ..Genesis::default() })
}

/// Runs until the note occurs and returns its causal chain.
fn why(history: &mut History, note: &str) -> String {
    let is_here = history.notes_of(history.event()).any(|found| explain::key(found) == note);
    let condition = Condition::parse(&format!("note {note}"), &history.names()).expect("a condition");
    assert!(is_here || history.until(&condition, 200_000), "{note} was never emitted");
    let number = history.notes_of(history.event()).position(|found| explain::key(found) == note);
    let chain = explain::why(history, history.event(), number.map(|number| number as u32));
    chain.iter().map(line).collect()
}

fn line(link: &Link) -> String {
    let what = link.note.as_ref().map_or("-", explain::key);
    let node = link.node.map_or(String::from("nobody"), |node| node.to_string());
    let action = link.action.map_or(String::from("-"), |action| format!("{action:?}"));
    format!("{what} at {node} by {}\n", action.split('(').next().unwrap_or_default())
}

#[test]
fn a_new_leader_is_traced_to_the_crash_of_the_old_one() {
    let mut history = cluster();
    play(&mut history, &["crash broker-1"]);
    expect![[r#"
        LeaderElected at controller-3 by Fire
        BrokerFenced at controller-3 by Fire
        Crashed at broker-1 by Crash
    "#]]
    .assert_eq(&why(&mut history, "LeaderElected"));
    expect![[r#"
        IsrChanged at controller-3 by Fire
        BrokerFenced at controller-3 by Fire
        Crashed at broker-1 by Crash
    "#]]
    .assert_eq(&why(&mut history, "IsrChanged"));
    expect![[r#"
        BecameLeader at broker-2 by Deliver
        LeaderElected at controller-3 by Fire
        BrokerFenced at controller-3 by Fire
        Crashed at broker-1 by Crash
    "#]]
    .assert_eq(&why(&mut history, "BecameLeader"));
}

#[test]
fn a_quorum_election_is_traced_to_the_paused_leader() {
    let mut history = cluster();
    let leader = history.sim().world().active_controller().expect("a controller");
    play(&mut history, &[&format!("pause {leader}")]);
    expect![[r#"
        FetchTimedOut at controller-1 by Fire
        Paused at controller-3 by Pause
    "#]]
    .assert_eq(&why(&mut history, "FetchTimedOut"));
    expect![[r#"
        BecameQuorumLeader at controller-2 by Deliver
        FetchTimedOut at controller-2 by Fire
        Paused at controller-3 by Pause
    "#]]
    .assert_eq(&why(&mut history, "BecameQuorumLeader"));
    expect![[r#"
        ControllerActivated at controller-2 by Deliver
        BecameQuorumLeader at controller-2 by Deliver
        FetchTimedOut at controller-2 by Fire
        Paused at controller-3 by Pause
    "#]]
    .assert_eq(&why(&mut history, "ControllerActivated"));
}

#[test]
fn an_isr_shrink_is_traced_to_the_cut_link() {
    let mut history = cluster();
    play(&mut history, &["cut broker-3 broker-1"]);
    expect![[r#"
        IsrShrinkProposed at broker-1 by Fire
        LinkCut at nobody by Cut
    "#]]
    .assert_eq(&why(&mut history, "IsrShrinkProposed"));
    expect![[r#"
            IsrChanged at controller-3 by Deliver
            IsrShrinkProposed at broker-1 by Fire
            LinkCut at nobody by Cut
        "#]]
    .assert_eq(&why(&mut history, "IsrChanged"));
    expect![[r#"
            IsrChangeAccepted at broker-3 by Deliver
            IsrChanged at controller-3 by Deliver
            IsrShrinkProposed at broker-3 by Fire
            LinkCut at nobody by Cut
        "#]]
    .assert_eq(&why(&mut history, "IsrChangeAccepted"));
}

#[test]
fn a_commit_is_traced_to_the_send() {
    let mut history = cluster();
    expect![[r#"
            HighWatermarkAdvanced at broker-1 by Deliver
            RecordsReplicated at broker-3 by Deliver
            RecordsAppended at broker-1 by Deliver
            BatchSent at producer-1 by Fire
            - at producer-1 by Fire
        "#]]
    .assert_eq(&why(&mut history, "HighWatermarkAdvanced"));
    expect![[r#"
            ProduceAcknowledged at producer-1 by Deliver
            HighWatermarkAdvanced at broker-1 by Deliver
            RecordsReplicated at broker-3 by Deliver
            RecordsAppended at broker-1 by Deliver
            BatchSent at producer-1 by Fire
            - at producer-1 by Fire
        "#]]
    .assert_eq(&why(&mut history, "ProduceAcknowledged"));
    expect![[r#"
            RecordsConsumed at consumer-1 by Deliver
            HighWatermarkAdvanced at broker-1 by Deliver
            RecordsReplicated at broker-3 by Deliver
            RecordsAppended at broker-1 by Deliver
            BatchSent at producer-1 by Fire
            - at producer-1 by Fire
        "#]]
    .assert_eq(&why(&mut history, "RecordsConsumed"));
}

#[test]
fn a_returning_broker_is_traced_to_its_start() {
    let mut history = cluster();
    play(&mut history, &["crash broker-2"]);
    history.seek_time(Time(30_000_000), 100_000);
    play(&mut history, &["start broker-2"]);
    expect![[r#"
        BrokerRegistered at controller-3 by Deliver
        Started at broker-2 by Start
    "#]]
    .assert_eq(&why(&mut history, "BrokerRegistered"));
    expect![[r#"
        BrokerUnfenced at controller-3 by Deliver
        BrokerRegistered at controller-3 by Deliver
        Started at broker-2 by Start
    "#]]
    .assert_eq(&why(&mut history, "BrokerUnfenced"));
    expect![[r#"
        IsrExpandProposed at broker-3 by Deliver
        BrokerUnfenced at controller-3 by Deliver
        BrokerRegistered at controller-3 by Deliver
        Started at broker-2 by Start
    "#]]
    .assert_eq(&why(&mut history, "IsrExpandProposed"));
}

/// Asserts that the first screenful of the causal chain for the first such note names this fault.
fn names_the_fault(mut history: History, note: &str, fault: &str) {
    let chain = why(&mut history, note);
    assert!(chain.lines().take(5).any(|line| line.starts_with(fault)), "{note}:\n{chain}");
}

/// Incidents reproduced on a real Kafka 4.2.0 cluster: the explanation leads to the injected fault, not to an older
/// one.
#[test]
fn a_client_error_is_traced_to_the_fault() {
    let grouped = || {
        let mut genesis = Genesis { seed: 12, ..Genesis::default() };
        genesis.consumers[0].group = Text::new("billing");
        settled(genesis)
    };
    let older = ["cut broker-2 broker-3", "run 2s", "heal all", "run 3s"];
    for (fault, note, named) in [
        ("pause broker-1", "ProduceRetried", "Paused at broker-1"),
        ("isolate broker-1", "ProduceRetried", "LinkCut"),
        ("crash consumer-1", "GroupMemberExpired", "Crashed at consumer-1"),
    ] {
        let mut history = if note.starts_with("Group") { grouped() } else { cluster() };
        play(&mut history, &older);
        play(&mut history, &[fault]);
        names_the_fault(history, note, named);
    }
}

#[test]
fn a_stopped_broker_is_traced_to_its_own_shutdown() {
    let mut history = cluster();
    play(&mut history, &["shutdown broker-2", "run 100ms", "shutdown broker-3"]);
    let mut asked = Vec::new();
    for _ in 0..2 {
        let stopped = Condition::parse("note BrokerStopped", &history.names()).expect("a condition");
        assert!(history.until(&stopped, 200_000), "both brokers stop");
        let chain = explain::why(&history, history.event(), None);
        let node = chain.first().and_then(|link| link.node);
        let root = chain.last().and_then(|link| link.action);
        asked.push((node, root));
        history.step();
    }
    let call = |broker| (Some(broker), Some(Action::Call(broker, Command::ShutDown)));
    assert_eq!(asked, [call(NodeId::broker(2)), call(NodeId::broker(3))]);
}
