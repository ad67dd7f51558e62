//! Judges lists of wrong and right rules, and mechanical mutations of Kafka's rule, in every lab.
//!
//! `rules/NAME.txt` has one rule per line, after `wrong`, `right`, or `harmless` for a mutant that is right too.
//! In `rules/readers.txt`, each line starts with the lab's name. A default run judges only a sample.

use kraftscope_core::history::History;
use kraftscope_core::rule::{Point, Program};
use kraftscope_labs::{Brief, NAMES, Verdict, brief, judge, passes};
use test_support::sample;

fn listed(name: &str, kind: &str) -> Vec<String> {
    let path = format!("{}/tests/rules/{name}.txt", env!("CARGO_MANIFEST_DIR"));
    let text = std::fs::read_to_string(path).expect("a list of rules");
    text.lines().filter_map(|line| line.strip_prefix(kind)?.strip_prefix(' ')).map(String::from).collect()
}

fn verdict(name: &str, rule: &str) -> Verdict {
    judge(name, rule, "en").unwrap_or_else(|problem| panic!("{rule}: {}", problem.message))
}

/// Kafka's rule with one token replaced by a similar one, or one number-valued name off by one.
fn mutants(lab: &Brief) -> Vec<String> {
    let mut names: Vec<&str> = lab.inputs.iter().map(|input| input.name).collect();
    names.extend(lab.inputs.iter().flat_map(|input| input.fields.iter().map(|field| field.0)));
    let operators: [&[&str]; 5] = [
        &["==", "!=", "<", "<=", ">", ">="],
        &["&&", "||"],
        &["min", "max"],
        &["some", "every"],
        &["find", "findLast"],
    ];
    let class = |letter: char| (letter.is_alphanumeric(), "=!<>&|".contains(letter));
    let rule = lab.solution;
    let mut start = 0;
    let mut mutants = Vec::new();
    for token in rule.as_bytes().chunk_by(|a, b| class(char::from(*a)) == class(char::from(*b))) {
        let before = &rule[..start];
        let after = &rule[start + token.len()..];
        let token = &rule[start..start + token.len()];
        start += token.len();
        let similar = operators.into_iter().chain([&names[..]]).find(|group| group.contains(&token));
        let others = similar.into_iter().flat_map(|group| group.iter()).filter(|other| **other != token);
        mutants.extend(others.map(|other| format!("{before}{other}{after}")));
        if names.contains(&token) && !after.starts_with('.') {
            mutants.extend(["+ 1", "- 1"].map(|change| format!("{before}{token} {change}{after}")));
        }
    }
    mutants
}

fn check(name: &str) {
    let lab = brief(name, "en").expect("a lab");
    let wrong = listed(name, "wrong");
    let right = listed(name, "right");
    let harmless = listed(name, "harmless");
    assert!(wrong.len() >= 8 && right.len() >= 3 && wrong.contains(&lab.start.to_owned()));
    let mut errors = Vec::new();
    for rule in sample(&right, 1).into_iter().map(String::as_str).chain([lab.solution]) {
        let verdict = verdict(name, rule);
        if !verdict.passed {
            errors.push(format!("refuted: {rule}\n  {verdict:?}"));
        }
    }
    for rule in sample(&wrong, 4) {
        let Some(found) = verdict(name, rule).counterexample else {
            errors.push(format!("passed: {rule}"));
            continue;
        };
        assert_eq!(passes(name, rule), Ok(false), "{rule}");
        let history = History::from_text(&found.run).expect("a run that replays");
        assert!(
            history.unplayed().is_empty() && history.event().0 == found.end_event,
            "{rule}\n{}",
            found.run
        );
        if found.call.is_none_or(|call| call.event > found.end_event) {
            errors.push(format!("no call to blame: {rule}"));
        }
    }
    for (kind, is_right) in [("wrong", false), ("right", true)] {
        let rules = sample(listed("readers", &format!("{name} {kind}")), 2).into_iter();
        errors.extend(
            rules.filter(|rule| passes(name, rule) != Ok(is_right)).map(|rule| format!("{kind}: {rule}")),
        );
    }
    // Mutants that do not type-check are rejected before they run.
    let point = Point::ALL.into_iter().find(|point| point.name() == name).expect("a lab");
    let mutants: Vec<String> =
        mutants(&lab).into_iter().filter(|rule| Program::parse(point, rule).is_ok()).collect();
    errors.extend(
        harmless.iter().filter(|rule| !mutants.contains(rule)).map(|rule| format!("no mutant: {rule}")),
    );
    let judged = sample(mutants, 5);
    let survivors: Vec<&String> = judged.iter().filter(|rule| verdict(name, rule).passed).collect();
    println!(
        "{name}: {} wrong, {} right, {} mutants, {} harmless",
        wrong.len(),
        right.len(),
        judged.len(),
        survivors.len()
    );
    errors.extend(
        survivors.iter().filter(|rule| !harmless.contains(rule)).map(|rule| format!("survived: {rule}")),
    );
    errors.extend(
        harmless
            .iter()
            .filter(|rule| judged.contains(rule) && !survivors.contains(rule))
            .map(|rule| format!("killed: {rule}")),
    );
    assert!(judged.len() >= 5 && errors.is_empty(), "{}", errors.join("\n"));
}

macro_rules! each_lab {
    ($($lab:ident)+) => {
        mod wrong_rules_are_refuted_and_right_ones_pass {
            $(#[test] fn $lab() { super::check(&stringify!($lab).replace('_', "-")); })+
        }
    };
}

each_lab!(high_watermark leader isr truncation vote acknowledgement duplicate);

#[test]
fn kafkas_own_mistakes_are_named_and_other_rules_are_not_mistaken_for_them() {
    for (name, rule, source) in [
        ("truncation", "highWatermark", Some("KIP-101")),
        ("truncation", "min(highWatermark, logEnd)", Some("KIP-101")),
        ("truncation", "min(logEnd, reply.end)", Some("KIP-279")),
        ("truncation", "logEnd", None),
        ("truncation", "0", None),
        ("leader", "candidate.inIsr || !isr.length && candidate.alive", Some("KIP-106")),
        (
            "isr",
            "follower.inIsr ? follower.sinceCaughtUp < maxLag : follower.logEnd >= highWatermark",
            Some("KAFKA-7128"),
        ),
        ("isr", "follower.sinceFetch <= maxLag && leader.logEnd - follower.logEnd <= 50", Some("KIP-16")),
        ("acknowledgement", "isr.every(r => r.logEnd > batch.lastOffset)", Some("KAFKA-1555")),
        ("acknowledgement", "true", None),
        ("duplicate", "recent.some(b => b.lastSequence == batch.firstSequence)", None),
        ("duplicate", "false", Some("KIP-98")),
        ("duplicate", "recent.findLast(b => b.producerId == batch.producerId) == batch", Some("KAFKA-5494")),
    ] {
        let title =
            verdict(name, rule).counterexample.expect("a counterexample").mistake.map(|mistake| mistake.0);
        assert_eq!(title.and_then(|title| title.split(['(', ')']).nth(1)), source, "{rule}");
    }
}

#[test]
fn a_counterexample_is_short_and_names_the_call_that_went_wrong() {
    let refuted = verdict("high-watermark", "leader.logEnd");
    assert!(refuted.summary.starts_with("An acknowledged record is lost"), "{}", refuted.summary);
    assert_eq!(refuted, verdict("high-watermark", " leader.logEnd\n"));
    let found = refuted.counterexample.expect("a counterexample");
    assert!(found.run.lines().filter(|line| line.starts_with('@')).count() <= 4, "{}", found.run);
    let call = found.call.expect("a call");
    assert_eq!((call.inputs[0].1.as_str(), call.answer.as_str()), ("{id: 1, logEnd: 1}", "1"));
}

#[test]
fn every_brief_is_complete_in_every_language() {
    for (name, lang) in NAMES.iter().flat_map(|name| ["en", "zh", "pt"].map(|lang| (name, lang))) {
        let lab = brief(name, lang).expect("a lab");
        assert!(
            lab.hints.len() == 3 && !lab.html.is_empty() && lab.explanation.contains("<code>"),
            "{name} {lang}"
        );
        for input in &lab.inputs {
            assert!(
                !input.about.is_empty() && input.fields.iter().all(|field| !field.1.is_empty()),
                "{name} {input:?}"
            );
            assert!(!input.example.contains("null") || input.name == "votedFor", "{name} {input:?}");
        }
        let value = |rule| kraftscope_labs::preview(name, rule, lang).expect("a value");
        assert_ne!(value(lab.start), value(lab.solution), "{name}: the example should tell them apart");
        History::from_text(&lab.run).expect("a valid opening run");
    }
}
