//! Tests the exit statuses and the output of `kraftscope lab`.

use kraftscope_core::history::History;

/// Returns the exit status, the standard output and the standard error.
fn lab(arguments: &[&str]) -> (Option<i32>, String, String) {
    let output = crate::kraftscope().arg("lab").args(arguments).output().expect("it runs");
    let text = |bytes| String::from_utf8(bytes).expect("text");
    (output.status.code(), text(output.stdout), text(output.stderr))
}

#[test]
fn a_correct_rule_exits_with_0_and_reports_the_extent_of_the_search() {
    let (status, printed, _) = lab(&["high-watermark", "--rule", "min(isr.map(r => r.logEnd))"]);
    assert!(status == Some(0) && printed.starts_with("No counterexample in "), "{printed}");
}

#[test]
fn a_refuted_rule_exits_with_1_and_prints_a_run_that_loses_the_record() {
    let (status, printed, _) = lab(&["truncation", "--rule", "highWatermark"]);
    assert!(status == Some(1) && printed.contains("KIP-101"), "{printed}");
    let history = History::from_text(&printed).expect("a scenario");
    assert!(history.sim().checker().is_some_and(|checker| checker.lost().count() > 0));
    let (status, printed, _) =
        lab(&["high-watermark", "--json", "--rule", "min(replicas.map(r => r.logEnd))"]);
    let verdict: serde_json::Value = serde_json::from_str(&printed).expect("JSON");
    assert_eq!((status, &verdict["passed"]), (Some(1), &false.into()));
}

#[test]
fn the_beats_of_a_counterexample_do_not_give_kafkas_reason_for_the_rules_decision() {
    let file = format!("{}/counterexample.txt", env!("CARGO_TARGET_TMPDIR"));
    std::fs::write(&file, lab(&["duplicate", "--rule", "recent.length > 0"]).1).expect("it can be written");
    let arguments = ["run", "--beats", "--scene", "partition orders-0", &file];
    let output = crate::kraftscope().args(arguments).output().expect("it runs");
    let beats = String::from_utf8(output.stdout).expect("text");
    assert!(beats.contains("Your rule calls the batch a duplicate") && !beats.contains("You "), "{beats}");
}

#[test]
fn a_malformed_rule_or_an_unknown_lab_exits_with_2() {
    let (status, _, error) = lab(&["vote", "--rule", "me.id = 1"]);
    assert!(status == Some(2) && error.ends_with("  me.id = 1\n        ^\n"), "{error}");
    assert_eq!(lab(&["votes", "--rule", "true"]).0, Some(2));
}

#[test]
fn without_a_rule_the_labs_are_listed_or_described() {
    assert_eq!(lab(&[]).1.lines().count(), 7);
    assert!(lab(&["isr"]).1.contains(".sinceCaughtUp: "));
}
