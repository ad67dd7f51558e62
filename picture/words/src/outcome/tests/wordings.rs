//! Pins every distinct wording of the ordinary runs, without its numbers and its records' values.
//!
//! `KRAFTSCOPE_FULL=true UPDATE_EXPECT=1` rewrites `wordings.txt`. Read each new line before you commit it.

use super::*;
use std::collections::{BTreeMap, BTreeSet};
use test_support::runs;

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/src/outcome/tests/wordings.txt");

fn pattern(text: &str) -> String {
    let unnamed = Vec::from_iter(text.split(['“', '”']).step_by(2)).join("“…”");
    let mut pattern = String::new();
    for c in unnamed.chars() {
        let is_number = c.is_ascii_digit() && !pattern.ends_with('=');
        if !(is_number && pattern.ends_with('#')) {
            pattern.push(if is_number { '#' } else { c });
        }
    }
    pattern.replace("#.#", "#").replace("# ms", "# s").replace("# µs", "# s")
}

/// The verdict with its reason, the labels of the states, and the notes.
fn wordings(outcome: &Outcome) -> Vec<String> {
    let report = &outcome.sheets[0];
    let mut all = vec![format!("Verdict: {} {}", outcome.headline, outcome.reasons.concat())];
    for lane in report.lanes.iter().filter(|lane| matches!(lane.kind, LaneKind::Writes | LaneKind::Reads)) {
        all.extend(lane.segments.iter().map(|segment| format!("State: {}", segment.labels[0])));
    }
    all.extend(report.notes.iter().map(|note| format!("Note: {note}")));
    all.iter().map(|text| pattern(text.trim_end())).collect()
}

#[test]
fn every_wording_of_an_ordinary_run_is_pinned() {
    let scripts = runs::ordinary();
    let sample = test_support::sample(&scripts, 61);
    let mut examples = BTreeMap::new();
    for script in &sample {
        let history = History::from_text(&script.text).expect("a run");
        let first = history.interventions()[0];
        let run = Run::new(&history, Position { event: StepId(first.event.0 - 1), time: first.time });
        let outcome = with_words(&history, |words| of_run(words, Subject::Cluster, run));
        for wording in wordings(&outcome) {
            examples.entry(wording).or_insert(&script.name);
        }
    }
    let found =
        Vec::from_iter(examples.iter().map(|(wording, name)| format!("{wording}\t{name}\n"))).concat();
    let is_complete = sample.len() == scripts.len();
    if is_complete && std::env::var_os("UPDATE_EXPECT").is_some() {
        std::fs::write(FILE, &found).expect("the file is writable");
    }
    let text = std::fs::read_to_string(FILE).expect("the pinned wordings");
    let pinned = BTreeSet::from_iter(text.lines().filter_map(|line| line.split('\t').next()));
    examples.retain(|wording, _| !pinned.contains(wording.as_str()));
    assert!(examples.is_empty(), "new wordings: {examples:#?}");
    assert!(!is_complete || text.lines().eq(found.lines()), "a wording is gone, or has another first run");
}
