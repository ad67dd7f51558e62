//! Long runs: what they keep of their old events changes no result, and one that does not fit is refused.

use kraftscope_core::account::{Position, position_after};
use kraftscope_core::beats::{self, Subject};
use kraftscope_core::history::{History, Retention};
use kraftscope_core::id::StepId;
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::Stage;
use kraftscope_scenes::sequence::{self, Sequence};
use kraftscope_words::Lang;
use kraftscope_words::outcome::{self, Run};
use kraftscope_words::words::Words;

const CLUSTER: &str = "topic orders partitions 2 replicas 3\nproducer topics orders interval 1s\n\
                       consumer topics orders group billing\n----\nuntil ready\nrun 20s\n";
const FAULTS: [&str; 3] = [
    "crash broker-2\nrun 40s\nstart broker-2\n",
    "isolate broker-1\nrun 30s\nheal all\nrun 3m\nsend producer-1 orders\n",
    "delete-group billing\nrun 5s\ncrash consumer-1\nrun 1m\nstart consumer-1\nrun 20s\ncrash controller\n",
];

/// A complete run whose faults are far in the past, and a copy that has kept only `retention` of them.
fn runs(faults: &str, retention: Retention) -> [History; 2] {
    let complete = History::from_text(&format!("{CLUSTER}{faults}run 25m\nrun 25m\n")).expect("it runs");
    let mut reduced = complete.clone();
    reduced.set_retention(retention);
    let last_fault = complete.interventions().last().expect("it has faults").event;
    let around_faults = |history: &History| history.steps(StepId(1)..StepId(last_fault.0 + 5000)).count();
    assert!(around_faults(&reduced) < around_faults(&complete) / 2);
    [complete, reduced]
}

fn with_words<T>(history: &History, tell: impl FnOnce(Words<'_>) -> T) -> T {
    tell(Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() })
}

#[test]
fn the_results_of_old_events_are_enough_for_the_outcome() {
    for faults in FAULTS {
        let [complete, reduced] = runs(faults, Retention::Results).map(|history| {
            let first = history.interventions()[0];
            let run = Run::new(&history, Position { event: StepId(first.event.0 - 1), time: first.time });
            with_words(&history, |words| outcome::of_run(&words, Subject::Cluster, run))
        });
        assert!(complete.differs, "{faults}");
        assert_eq!(reduced, complete, "{faults}");
    }
}

#[test]
fn the_notes_of_old_events_are_enough_for_beats_and_sequences() {
    let [complete, reduced] = runs(FAULTS[1], Retention::Notes).map(|history| {
        let range = (Position::default(), position_after(&history, Time::ZERO + Span::secs(300)));
        let beats = beats::between(&history, Subject::Cluster, range, false);
        let subject = sequence::subject_for(&history, Subject::Cluster);
        let diagram = with_words(&history, |words| {
            let stage = Stage::new(words, subject, (0.0, 0.0));
            let episodes = sequence::episodes(&history, subject);
            let sequences = episodes.iter().map(|episode| Sequence::unfolded(&history, &stage, episode));
            sequence::mermaid(&Vec::from_iter(sequences))
        });
        (format!("{beats:?}"), diagram)
    });
    assert_eq!(reduced, complete);
}

#[test]
fn events_that_were_not_kept_are_replayed_up_to_the_cursor() {
    let [complete, mut reduced] = runs(FAULTS[0], Retention::Changes);
    let cursor = StepId(complete.end().0 - 700);
    reduced.seek(cursor);
    let mut expected = complete.steps(StepId(1)..cursor.next());
    reduced.for_each_event(|event, step, notes| {
        assert_eq!(Some((event, step)), expected.next());
        assert_eq!(reduced.time_of(event), Some(step.time));
        assert!(notes.iter().map(|log| &log.note).eq(complete.notes_of(event)), "event {event}");
    });
    assert_eq!(expected.next(), None);
}

/// `ulimit -v` takes units of 1,024 bytes.
#[cfg(target_os = "linux")]
#[test]
fn a_run_that_exceeds_the_memory_limit_is_refused_with_the_limit_and_a_remedy() {
    let text = format!("{}{}", CLUSTER.replace("interval 1s", "interval 5ms"), "run 30s\n".repeat(20_000));
    let path = crate::calls::file("endless.txt", &text);
    for verb in ["run --decisions", "run --outcome", "compare"] {
        let script = format!("ulimit -v 300000 && exec \"$0\" {verb} \"$1\"");
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", &script, env!("CARGO_BIN_EXE_kraftscope"), &path]);
        let output = shell.output().expect("the shell starts");
        let error = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(1), "{verb}: {error}");
        assert!(error.contains("limited to 307 MB of memory (ulimit -v)"), "{verb}: {error}");
        assert!(error.contains("use a shorter time"), "{verb}: {error}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn a_run_that_no_machine_can_hold_is_refused_at_its_start_without_a_ulimit() {
    let cluster = "set kraftscope.record.bytes 1000\ntopic tickets partitions 900 replicas 3\n\
        producer topics tickets interval 10ms burst 100\n----\nuntil ready\n";
    let path = crate::calls::file("a-year.txt", &format!("{cluster}{}", "run 1h\n".repeat(24 * 365)));
    let mut command = std::process::Command::new(env!("CARGO_BIN_EXE_kraftscope"));
    let output = command.args(["run", "--outcome", &path]).output().expect("the command starts");
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{error}");
    assert!(error.contains("MB of memory (") && error.contains("MB or more; use a shorter time"), "{error}");
}
