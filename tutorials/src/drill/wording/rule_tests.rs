//! Answers questions as a student would who has only the figure and follows the stated rule word for word.
//!
//! Each solver is looked up by its rule's wording, so a rule cannot be reworded without checking its solver.

use super::{Figure, FigureNode, figure, stated_rule};
use crate::drill::{Choice, Drill, LEVELS, Rule, Series};
use kraftscope_core::mode::Mode;
use kraftscope_words::Lang;
use kraftscope_words::words::Words;

type Solver = fn(&Figure) -> Choice;

const RULES: &[(&str, Solver)] = &[
    (
        "If you have already voted for someone else in this epoch, refuse. Otherwise, grant the vote if the \
         candidate’s last record has a higher epoch than yours, or if the epochs are equal and its log is at \
         least as long as yours.",
        vote,
    ),
    (
        "Elect the first replica in the replica list that is alive and in the ISR. Only if the ISR is empty, \
         elect the first that is alive and in the ELR. If no replica qualifies, elect nobody.",
        leader,
    ),
    (
        "Elect the first replica in the replica list that is alive and in the ISR. A replica that may lack \
         committed records cannot lead, even if that leaves no leader.",
        leader_from_isr,
    ),
    (
        "The high watermark is the smallest log end in the ISR: just after the last record that every member \
         has. A leader does not move it back.",
        high_watermark,
    ),
    (
        "A member stays if its log end equals yours, or if it was last caught up within the lag limit. A \
         follower joins once its log end has reached both the high watermark and the offset at which your \
         epoch began.",
        isr,
    ),
    (
        "Acknowledge once every member of the ISR has the whole batch and the ISR, including you, has at \
         least min.insync.replicas members. Until then, wait: the batch is already appended, so a small ISR \
         causes no error before the request times out.",
        acknowledgement,
    ),
    (
        "Before Kafka 3.7: wait until the whole ISR has the batch. Then acknowledge it, or return an error if \
         the ISR is smaller than min.insync.replicas. Later releases keep waiting instead of returning that \
         error.",
        old_acknowledgement,
    ),
    (
        "If your log has the epoch that the leader names, cut where that epoch ends in the leader’s log or in \
         yours, whichever comes first. If it does not, cut after your last record whose epoch is lower than \
         the named one, and then fetch again.",
        truncation,
    ),
];

fn numbers(text: &str) -> Vec<f64> {
    text.split([' ', ',']).filter_map(|word| word.trim_end_matches('.').parse().ok()).collect()
}

/// The number in the line that begins with this label.
fn find<'a>(mut lines: impl Iterator<Item = &'a String>, label: &str) -> f64 {
    numbers(lines.find(|line| line.starts_with(label)).expect(label))[0]
}

fn fact(node: &FigureNode, label: &str) -> f64 {
    find(node.facts.iter(), label)
}

fn own(figure: &Figure, label: &str) -> f64 {
    find(figure.own.facts.iter().chain(figure.marks.iter().map(|mark| &mark.text)), label)
}

fn is(node: &FigureNode, tag: &str) -> bool {
    node.tags.iter().any(|it| it.text == tag)
}

fn members(figure: &Figure) -> impl Iterator<Item = &FigureNode> {
    figure.others.iter().chain([&figure.own]).filter(|node| is(node, "in the ISR"))
}

fn vote(figure: &Figure) -> Choice {
    let candidate = &figure.others[0];
    let cast = figure.own.facts.iter().find(|line| line.starts_with("Your vote")).expect("a vote");
    if !cast.ends_with("none yet") && !cast.ends_with(&candidate.name.to_lowercase()) {
        return Choice::No;
    }
    let compare = |label| fact(candidate, label).total_cmp(&own(figure, label));
    (compare("Last record").is_gt() || (compare("Last record").is_eq() && compare("Log end").is_ge())).into()
}

fn first_alive(figure: &Figure, tag: &str) -> Choice {
    let list = figure.own.facts.iter().find(|line| line.starts_with("Replica list")).expect("a list");
    let node =
        |id: f64| figure.others.iter().find(|node| node.name.ends_with(&id.to_string())).expect("a node");
    let elected = numbers(list).into_iter().map(node).find(|node| is(node, "alive") && is(node, tag));
    elected.and_then(|node| node.choice).unwrap_or(Choice::Nobody)
}

fn leader(figure: &Figure) -> Choice {
    first_alive(figure, if members(figure).count() == 0 { "in the ELR" } else { "in the ISR" })
}

fn leader_from_isr(figure: &Figure) -> Choice {
    first_alive(figure, "in the ISR")
}

fn high_watermark(figure: &Figure) -> Choice {
    let smallest = members(figure).map(|node| fact(node, "Log end")).fold(f64::MAX, f64::min);
    Choice::Offset(smallest.max(own(figure, "High watermark so far")) as u64)
}

fn isr(figure: &Figure) -> Choice {
    let follower = &figure.others[0];
    let end = fact(follower, "Log end");
    if is(follower, "in the ISR") {
        let is_recent = fact(follower, "Last seen caught up") <= own(figure, "Lag limit");
        return (end as u64 == own(figure, "Log end") as u64 || is_recent).into();
    }
    (end >= own(figure, "High watermark") && end >= own(figure, "Your epoch began")).into()
}

fn is_replicated(figure: &Figure) -> bool {
    let mut batch = figure.own.log.iter().flatten().filter(|record| record.in_batch);
    batch.all(|record| {
        members(figure).all(|node| node.log.iter().flatten().any(|it| it.offset == record.offset))
    })
}

fn has_enough_members(figure: &Figure) -> bool {
    members(figure).count() >= own(figure, "min.insync.replicas") as usize
}

fn acknowledgement(figure: &Figure) -> Choice {
    (is_replicated(figure) && has_enough_members(figure)).into()
}

fn old_acknowledgement(figure: &Figure) -> Choice {
    match (is_replicated(figure), has_enough_members(figure)) {
        (false, _) => Choice::No,
        (true, true) => Choice::Yes,
        (true, false) => Choice::Fail,
    }
}

fn truncation(figure: &Figure) -> Choice {
    let [epoch, end] = numbers(&figure.messages[1].text)[..] else { panic!("{figure:?}") };
    let named = Some(epoch as u64);
    let records = || figure.own.log.iter().flatten();
    Choice::Offset(match records().rfind(|record| record.epoch == named) {
        Some(last) => (last.offset + 1).min(end as u64),
        None => records().rfind(|record| record.epoch < named).expect("an earlier epoch").offset + 1,
    })
}

/// Checks a round of every drill at every level.
fn check(edition: fn(u64) -> Series, seed: u64) {
    for drill in Rule::ALL.into_iter().flat_map(|rule| (1..=LEVELS).map(move |level| Drill { rule, level })) {
        let mut series = edition(seed);
        for index in 0..10 {
            let question = series.question(drill, index).expect("a question");
            let words = Words { lang: Lang::English, mode: Mode::KRaft, topics: &question.topics };
            let stated = stated_rule(&words, &question.situation);
            let (_, solve) =
                RULES.iter().find(|(wording, _)| *wording == stated).expect("a solver for the wording");
            let figure = figure(&words, &question.situation, drill.level);
            assert_eq!(solve(&figure), question.key, "{drill}, seed {seed}, index {index}: {figure:?}");
        }
    }
}

#[test]
fn the_stated_rule_gives_the_key_of_every_question() {
    for seed in test_support::sample(1..=10, 1) {
        check(Series::new, seed);
    }
}

#[test]
fn the_stated_rule_gives_the_key_in_homework_of_the_first_edition() {
    check(Series::first_edition, 9);
}

#[test]
fn the_manual_states_the_same_rules() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/drills.md");
    let manual = std::fs::read_to_string(path).expect("the manual").replace('`', "").replace('\'', "’");
    for rule in Rule::ALL {
        let stated = kraftscope_words::tr(Lang::English, &format!("drill.summary.{}", rule.name()));
        assert!(manual.contains(&stated), "{stated}");
    }
}
