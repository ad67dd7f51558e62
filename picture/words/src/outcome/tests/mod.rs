//! Evaluates every sentence of an outcome against the true state of its run.

mod conditions;
mod properties;
mod wordings;

use super::*;
use crate::{Lang, transcript};
use conditions::Truth;
use kraftscope_core::id::TopicPartition;
use kraftscope_core::time::Span;
use test_support::sentences::{Audit, random_run};

const SPLIT_VOTE: &str =
    "release 4.2\nseed 179\ncontrollers 3\nbrokers 1\nlatency zones\n----\nrun 10ms\ncrash controller-1\n";

fn settled(mut history: History) -> History {
    history.seek_time(history.now() + Span::secs(55), u64::MAX);
    history
}

/// Plays a line of `runs.txt`, and returns the run with the start of its what-if.
fn scripted(line: &str) -> Result<(History, Position), String> {
    let line = line.replace("write", "send producer-1 orders-0 - 1").replace("; ", "\n");
    let parts: Vec<&str> = line.split('|').map(str::trim).collect();
    let (acks, cluster) = if parts[0].starts_with("acks") { (parts[0], "") } else { ("", parts[0]) };
    let text = format!(
        "seed 7\n{cluster}\ntopic orders partitions 1 replicas 3 min.insync.replicas 2 first-broker 1\n\
         producer topics orders {acks}\n----\nuntil ready\nrun 3s\nsend producer-1 orders-0 - 1\nrun 500ms\n{}\n",
        parts[1]
    );
    let mut history = History::from_text(&text).map_err(|error| error.to_string())?;
    let start = Position::of(&history);
    crate::tests::play(&mut history, parts[2].lines())?;
    Ok((settled(history), start))
}

fn with_words<T>(history: &History, work: impl FnOnce(&Words<'_>) -> T) -> T {
    work(&Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() })
}

fn check(audit: &mut Audit, history: &History, start: Position, place: &str) {
    let subject = Subject::Partition(TopicPartition::default());
    let (_, said) =
        with_words(history, |words| transcript::record(|| of_run(words, subject, Run::new(history, start))));
    let truth = Truth::of(history, start);
    audit.check(said, || place.to_owned(), |sentence| truth.holds(sentence));
}

/// The core's tests check the states and the ledger, and `wordings` pins their words. This test checks the other
/// sentences. `-- --nocapture` prints the outcomes.
#[test]
fn every_sentence_of_an_outcome_is_true() {
    let is_factual = |name: &str| {
        let measured = ["state", "why", "remedy", "until", "flow", "harm", "origin", "spared", "ledger"];
        let general = ["rule", "row", "word", "lane", "same", "early", "more"];
        let family = name.split('.').next().unwrap_or_default();
        ["harm.lost", "harm.twice", "flow.open", "flow.open.mostly"].contains(&name)
            || !(measured.contains(&family) || general.contains(&family))
    };
    let mut audit =
        Audit::new(transcript::keys().filter(|key| key.strip_prefix("outcome.").is_some_and(is_factual)));
    let runs = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/src/outcome/tests/runs.txt"))
        .expect("the runs");
    let mut unexpected = Vec::new();
    for line in runs.lines().skip(1) {
        let (script, expected) = line.split_once(" => ").unwrap_or((line, ""));
        let (history, start) = scripted(script).unwrap_or_else(|why| panic!("{line}: {why}"));
        let outcomes = [of_run, of_actions].map(|outcome| {
            let Outcome { headline, reasons, sheets, .. } =
                with_words(&history, |words| outcome(words, Subject::Cluster, Run::new(&history, start)));
            [vec![headline], reasons, sheets[sheets.len() - 1].notes.clone()].concat().join(" ")
        });
        println!("{line}\n  {}", outcomes.join("\n  "));
        if !outcomes.concat().contains(expected) {
            unexpected.push(line);
        }
        check(&mut audit, &history, start, line);
    }
    check(
        &mut audit,
        &settled(History::from_text(SPLIT_VOTE).expect("a run")),
        Position::default(),
        "the split vote",
    );
    for seed in test_support::sample(0..40, 4) {
        let whole = random_run(seed);
        for action in whole.interventions().iter().step_by(3) {
            let start = Position { event: StepId(action.event.0 - 1), time: action.time };
            check(
                &mut audit,
                &settled(fork(&whole, action.event)),
                start,
                &format!("seed {seed}, {action:?}"),
            );
        }
    }
    audit.finish();
    assert!(unexpected.is_empty(), "{unexpected:#?}");
}

#[test]
fn only_a_run_that_differs_has_a_headline_of_its_own() {
    let (history, start) = scripted("| | crash broker-1").expect("a run");
    let words = Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
    let against = |other: &History| {
        compare(&words, Subject::Cluster, Run::new(&history, start), Run::new(other, start), None)
    };
    assert!(against(&history).headline.starts_with("The result is the same."));
    let outcome = against(&settled(fork(&history, start.event)));
    assert!(outcome.headline.starts_with("Writes would have been blocked for"), "{outcome:?}");
    assert_eq!(outcome.sheets[0].lanes.len(), outcome.sheets[1].lanes.len());
}

#[test]
fn the_verdict_on_two_runs_is_their_first_difference() {
    let [one, all] = &["1", "all"].map(|acks| {
        let faults =
            "cut broker-1 broker-2; cut broker-1 broker-3; write; run 1s; crash broker-1; run 15s; heal all";
        scripted(&format!("acks {acks} | | {faults}")).expect("a run")
    });
    let [stronger, weaker] = [[all, one], [one, all]].map(|runs| {
        let [with, without] = runs.map(|(history, start)| Run::new(history, *start));
        with_words(&one.0, |words| compare(words, Subject::Cluster, with, without, None))
    });
    assert!(stronger.headline.starts_with("No acknowledged record was lost."), "{stronger:?}");
    assert!(stronger.reasons[0].ends_with("the producer sent it again."), "{stronger:?}");
    assert!(weaker.headline.starts_with("One acknowledged record was lost."), "{weaker:?}");
    assert!(weaker.rows[0].is_worse && !stronger.rows[0].is_worse);
}

#[test]
fn a_brief_obstacle_that_delays_no_write_is_no_stop() {
    let restarts =
        (1..=3).map(|n| format!("shutdown b{n}\nrun 5s\nstart b{n}\nrun 10s\n")).collect::<Vec<_>>().concat();
    let text = format!(
        "topic orders partitions 3 replicas 3 min.insync.replicas 2 first-broker 1\n\
         producer topics orders interval 500ms\n----\nuntil ready\nrun 5s\n{restarts}"
    );
    let history = History::from_text(&text).expect("a run");
    let first = history.interventions()[0];
    let run = Run::new(&history, Position { event: StepId(first.event.0 - 1), time: first.time });
    let outcome = with_words(&history, |words| of_run(words, Subject::Cluster, run));
    assert!(outcome.headline.ends_with("but no record had to wait."), "{outcome:?}");
}
