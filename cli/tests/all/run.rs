//! `kraftscope run`: what it reports when an expectation fails or a setting does not apply.

use crate::calls::{call, file};

#[test]
fn a_failed_expectation_keeps_the_notes_and_names_the_clauses_that_fail() {
    let text = "mode zookeeper\n----\nuntil ready\nuntil time >= 10s\ncrash broker-2\nstart broker-2\nrun 5s\n\
                expect running broker-1 and running broker-2 and lost = 1 and down broker-3\n";
    let path = file("failed-notes.txt", text);
    let (notes, error, good) = call(&format!("run {path}"));
    assert!(!good && notes.contains("StartupFailed error=NodeExists"), "{notes}");
    for part in [
        "line 8: ",
        "does not hold: 'running broker-2' is false (it stopped at 10.",
        ": the znode of its previous session still existed); 'lost = 1' is false (it is 0); ",
        "'down broker-3' is false (it has been running since ",
    ] {
        assert!(error.contains(part), "{error}");
    }
    assert_eq!(call(&format!("run {path} --json")).0, "");
}

#[test]
fn a_failed_expectation_keeps_the_output_of_earlier_show_lines() {
    let text = "topic orders\n----\nuntil ready\nshow partitions\ncrash broker-1\nexpect running broker-1\nshow time\n";
    let (shown, error, good) = call(&format!("run {}", file("failed-show.txt", text)));
    assert!(!good && shown.starts_with("orders-0 replicas=") && shown.lines().count() == 1, "{shown}");
    assert!(error.contains("line 6: ") && error.trim_end().ends_with(": it crashed"), "{error}");
}

/// Source: KIP-354.
#[test]
fn a_setting_that_the_release_lacks_is_a_warning() {
    let cluster = "release 2.0\ntopic orders max.compaction.lag.ms 5000\n----\nuntil ready\n";
    for (verb, rest) in [("run", ""), ("run", "show time\n"), ("describe", ""), ("commands", "")] {
        let (_, warning, good) = call(&format!("{verb} {}", file("old.txt", &format!("{cluster}{rest}"))));
        assert!(
            good && warning.contains("warning: Kafka 2.0 has no setting max.compaction.lag.ms"),
            "{warning}"
        );
    }
}
