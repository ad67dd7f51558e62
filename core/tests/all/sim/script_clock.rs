//! The clock in scripts: `run` and `seek` reach their exact time, and a run can rest or act between two events.

use kraftscope_core::compare::{self, Script, Variant};
use kraftscope_core::history::{History, Replay, ScriptRunner};
use kraftscope_core::time::{Span, Time};

const CLUSTER: &str = "controllers 1\nbrokers 2\ntopic orders replicas 2\nproducer interval 0ms\n----\n";
/// It acts and ends between events.
const OUTAGE: &str = "run 5123ms\ncrash broker-2\nrun 10ms\nstart broker-2\nrun 3100ms\n";

fn run(script: &str) -> History {
    History::from_text(&format!("{CLUSTER}{script}")).unwrap()
}

fn compared(script: &str) -> compare::VariantResult {
    let script = Script::parse(&format!("{CLUSTER}{script}")).unwrap();
    compare::play(&script, &Variant::default(), 100_000).unwrap().0
}

#[test]
fn short_spans_add_up() {
    let steps = "run 100ms\n".repeat(51);
    assert_eq!(run(&steps).now(), Time(5_100_000));
    assert_eq!(run(&steps).digest(), run("run 5100ms").digest());
    assert_eq!(compared(&steps).end, Time(5_100_000));
}

#[test]
fn single_seconds_without_events_outlast_a_zookeeper_session() {
    let text = format!(
        "mode zookeeper\nzookeepers 1\nbrokers 1\n----\nrun 3s\ncrash broker-1\n{}\
         expect time = 28s and fenced broker-1",
        "run 1s\n".repeat(25)
    );
    assert_eq!(History::from_text(&text).err(), None);
}

#[test]
fn an_action_happens_when_the_span_before_it_is_over() {
    let times: Vec<Time> = run(OUTAGE).interventions().iter().map(|done| done.time).collect();
    assert_eq!(times, [Time(5_123_000), Time(5_133_000)]);
}

#[test]
fn seek_reaches_its_time_from_either_side() {
    let direct = run("seek 5123ms");
    assert_eq!(direct.now(), Time(5_123_000));
    for before in ["run 5122ms", "run 5124ms", "run 9s"] {
        let history = run(&format!("{before}\nseek 5123ms\nstep 0"));
        assert_eq!((history.moment(), history.digest()), (direct.moment(), direct.digest()), "{before}");
    }
}

#[test]
fn a_recording_keeps_the_times_between_events() {
    let history = run(OUTAGE);
    let text = history.to_text();
    assert!(text.contains("\nseek 8233ms\n"), "{text}");
    let loaded = History::from_text(&text).unwrap();
    assert_eq!((loaded.to_text(), loaded.digest()), (text.clone(), history.digest()));
    let outcome = compared(text.split_once("----\n").unwrap().1);
    assert_eq!((outcome.end, outcome.events), (history.now(), history.event().0));
}

#[test]
fn a_script_that_runs_in_slices_has_the_same_times() {
    let (mut history, mut runner) = ScriptRunner::begin(&format!("{CLUSTER}{OUTAGE}")).unwrap();
    while !runner.go_on(&mut history, 3).unwrap() {}
    assert_eq!(history.to_text(), run(OUTAGE).to_text());
}

#[test]
fn an_event_has_the_same_time_and_digest_however_it_is_reached() {
    let mut history = run(OUTAGE);
    let event = history.event();
    let expected = (history.time_of(event).unwrap(), history.digest());
    assert!(expected.0 < history.now());
    let replay = Replay::after(&history, event);
    assert_eq!((replay.sim().now(), replay.sim().digest()), expected);
    history.seek(event);
    assert_eq!((history.now(), history.digest()), expected);
    history.back();
    history.step();
    assert_eq!((history.now(), history.digest()), expected);
}

#[test]
fn waiting_in_the_past_stops_at_the_next_recorded_action() {
    let mut history = run(&format!("{OUTAGE}seek 5122ms"));
    history.wait(history.now() + Span::secs(1));
    assert_eq!(history.now(), Time(5_123_000));
    history.seek(history.end());
    assert_eq!(history.digest(), run(OUTAGE).digest());
}

#[test]
fn undoing_or_removing_an_action_keeps_exact_times() {
    let mut history = run(OUTAGE);
    history.remove(1);
    assert_eq!(history.now(), Time(8_233_000));
    history.undo();
    assert_eq!(history.to_text(), run("run 5123ms").to_text());
}

#[test]
fn a_send_directly_after_ready_waits_for_its_producer() {
    let script = "until ready\nsend producer-1 orders\nrun 2s\nexpect acked = 1";
    for mode in ["kraft", "zookeeper", "kafkaraft"] {
        let text = format!("mode {mode}\ntopic orders\nproducer interval 0ms\n----\n{script}");
        assert_eq!(History::from_text(&text).err(), None, "{mode}");
    }
    assert_eq!(run(script).interventions()[0].time, run("until ready").now());
    assert_eq!(compared(script).unmet, []);
}

#[test]
fn a_send_does_not_wait_for_a_cluster_that_is_not_ready() {
    let error = History::from_text(&format!("{CLUSTER}send producer-1 orders")).unwrap_err();
    assert!(error.message.contains("add 'until running producer-1'"), "{error}");
}
