//! A `shutdown` in the milliseconds between a broker's unfencing and the heartbeat response that reports it. Source:
//! `BrokerLifecycleManager` skips the controlled shutdown until then.

use kraftscope_core::history::{History, ScriptTiming};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;

const CLUSTER: &str = "topic orders replicas 3 first-broker 1\nproducer topics orders\n----\n";

fn run(genesis: &str, script: &str, timing: ScriptTiming) -> History {
    let text = format!("{genesis}\n{CLUSTER}{script}\nrun 3s");
    History::from_text_with(&text, timing).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

/// The number of brokers whose shutdown the controller has approved.
fn approvals(history: &History) -> usize {
    history.notes(0..u64::MAX).filter(|logged| logged.note == Note::BrokerStopped).count()
}

#[test]
fn a_shutdown_directly_after_ready_is_controlled() {
    for genesis in ["", "release 3.3", "mode zookeeper", "controllers 3 combined", "latency regions"] {
        for seed in 1..=5 {
            let genesis = format!("{genesis}\nseed {seed}");
            let script = "until ready\nshutdown broker-1\nrun 5s\nexpect leader orders-0 = broker-2";
            assert_eq!(approvals(&run(&genesis, script, ScriptTiming::Exact)), 1, "{genesis}");
        }
    }
}

#[test]
fn a_shutdown_directly_after_a_restarted_broker_is_unfenced_is_controlled() {
    let script = "until ready\nrun 2s\ncrash broker-3\nuntil fenced broker-3\nstart broker-3\n\
                  until unfenced broker-3\nshutdown broker-3";
    assert_eq!(approvals(&run("", script, ScriptTiming::Exact)), 1);
}

#[test]
fn a_shutdown_waits_no_longer_than_the_heartbeat_and_only_for_an_unfenced_broker() {
    let delay = |script: &str| {
        let history = run("", script, ScriptTiming::Exact);
        let [.., before, shutdown] = history.interventions() else { panic!("too few actions") };
        shutdown.time.since(before.time)
    };
    let isolated = delay("until ready\nisolate broker-1\nshutdown broker-1");
    assert!(Span::ZERO < isolated && isolated <= Span::secs(2), "{isolated}");
    assert_eq!(delay("run 5s\ncrash broker-3\nstart broker-3\nshutdown broker-3"), Span::ZERO);
    assert_eq!(delay("until ready\npause broker-3\ncrash broker-1"), Span::ZERO);
}

#[test]
fn recordings_and_older_timings_keep_their_early_shutdown() {
    let old = run("", "until ready\nshutdown broker-1", ScriptTiming::LastEvent);
    assert_eq!(approvals(&old), 0);
    assert_eq!(History::from_text(&old.to_text()).expect("a run").digest(), old.digest());
}
