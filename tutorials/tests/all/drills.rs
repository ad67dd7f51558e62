//! Tests that the drills' questions are real, varied, and cannot be passed by guessing or with a misconception.

use kraftscope_core::history::History;
use kraftscope_core::rule::{Program, Value};
use kraftscope_tutorials::drill::{Blueprint, Choice, Drill, LEVELS, Question, Rule, Series, Situation};
use kraftscope_tutorials::labs;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

/// A hundred questions of each drill.
static SERIES: LazyLock<Vec<(Drill, Vec<Question>)>> = LazyLock::new(|| {
    let drills = Rule::ALL.into_iter().flat_map(|rule| (1..=LEVELS).map(move |level| Drill { rule, level }));
    let series = |drill| {
        let mut series = Series::new(61);
        (0..100).map(|index| series.question(drill, index).expect("a question")).collect()
    };
    drills.map(|drill| (drill, series(drill))).collect()
});

/// How often the most frequent item occurs.
fn highest_count<T: Ord>(items: impl Iterator<Item = T>) -> usize {
    let mut counts = BTreeMap::new();
    for item in items {
        *counts.entry(item).or_insert(0) += 1;
    }
    counts.into_values().max().unwrap_or_default()
}

/// The rules in the head of a lab's file that follow this keyword and `skipped` more words.
fn lab_rules(rule: Rule, keyword: &str, skipped: usize) -> Vec<Program> {
    let head = labs::definition(rule.point()).lines().take_while(|line| !line.is_empty());
    let sources = head.filter_map(|line| line.strip_prefix(keyword)?.splitn(skipped + 2, ' ').last());
    sources.map(|source| Program::parse(rule.point(), source).expect("a valid rule")).collect()
}

/// Whether a lab's rule gives the question's key.
fn agrees(program: &Program, question: &Question) -> bool {
    let mut inputs = question.decision.inputs.clone();
    // The lab turns `strict_min_isr` off, so its rules get a high watermark that follows the ISR below the minimum.
    if let Situation::Acknowledgement(write) = &question.situation
        && write.is_frozen()
    {
        inputs[3] = write.partition.isr_end().into();
    }
    let Situation::Leader(election) = &question.situation else {
        return match program.evaluate(&inputs).expect("an answer") {
            Value::Number(offset) => question.key == Choice::Offset(offset as u64),
            answer => answer.is_truthy() == (question.key == Choice::Yes),
        };
    };
    let elected = election.replicas.iter().find(|replica| {
        inputs[0] = Value::from_iter([
            replica.id.into(),
            replica.alive.into(),
            replica.in_isr.into(),
            replica.in_elr.into(),
        ]);
        program.evaluate(&inputs).expect("an answer").is_truthy()
    });
    question.key == elected.map_or(Choice::Nobody, |broker| Choice::Broker(broker.id))
}

#[test]
fn at_least_80_of_100_questions_differ_in_their_inputs() {
    for (drill, questions) in SERIES.iter() {
        let inputs: BTreeSet<String> =
            questions.iter().map(|question| format!("{:?}", question.decision.inputs)).collect();
        assert!(inputs.len() >= 80, "{drill}: {}", inputs.len());
    }
}

#[test]
fn no_constant_answer_or_position_scores_above_60_percent() {
    for (drill, questions) in SERIES.iter() {
        let first = |question: &Question| {
            question.situation.choices().iter().position(|choice| *choice == question.key).expect("offered")
        };
        assert!(highest_count(questions.iter().map(|question| question.key)) <= 60, "{drill}");
        assert!(highest_count(questions.iter().map(first)) <= 60, "{drill}");
        assert!(
            highest_count(
                questions.iter().map(|question| question.situation.choices().len() - first(question))
            ) <= 60,
            "{drill}"
        );
    }
}

#[test]
fn no_misconception_of_a_level_scores_above_70_percent() {
    for (drill, questions) in SERIES.iter() {
        let lucky = questions.iter().flat_map(|question| {
            let answers = question.situation.misconceptions().into_iter();
            answers
                .filter(|(candidate, answer)| candidate.level() <= drill.level && *answer == question.key)
                .map(|(answer, _)| answer)
        });
        assert!(highest_count(lucky) <= 70, "{drill}");
    }
}

#[test]
fn every_five_questions_refute_each_misconception_and_share_an_answer_at_most_three_times() {
    for (drill, questions) in SERIES.iter() {
        for hand in questions.chunks(5) {
            for (misconception, _) in hand[0].situation.misconceptions() {
                let is_lucky =
                    |it: &Question| it.situation.misconceptions().contains(&(misconception, it.key));
                assert!(
                    misconception.level() > drill.level || !hand.iter().all(is_lucky),
                    "{drill}: {misconception:?}"
                );
            }
            let verdicts = hand
                .iter()
                .map(|it| it.key)
                .filter(|key| !matches!(key, Choice::Offset(_) | Choice::Broker(_)));
            assert!(highest_count(verdicts) <= 3, "{drill}");
        }
    }
}

/// What a student compares between two figures: the log ends of the ISR if they are shown, and otherwise everything.
fn logs(question: &Question) -> String {
    let partition = match &question.situation {
        Situation::HighWatermark(partition) => partition,
        Situation::Acknowledgement(write) => &write.partition,
        other => return other.to_string(),
    };
    let mut ends: Vec<u64> = partition.isr().map(|replica| replica.log_end).collect();
    ends.sort_unstable();
    format!("{ends:?}")
}

#[test]
fn no_two_questions_of_a_round_show_the_same_logs() {
    for (drill, questions) in SERIES.iter() {
        for round in questions.chunks(10) {
            assert_eq!(highest_count(round.iter().map(logs)), 1, "{drill}");
        }
    }
}

#[test]
fn a_question_is_the_same_on_its_own_as_in_its_series() {
    for (drill, questions) in SERIES.iter() {
        assert_eq!(Question::generate(*drill, 61, 12).as_ref(), Ok(&questions[12]));
    }
}

#[test]
fn every_question_runs_on_the_default_release() {
    let release = |run: &str| run.lines().find(|line| line.starts_with("release ")).map(str::to_owned);
    let default = release(&History::from_text("brokers 3\n----\n").expect("a run").to_text());
    for question in SERIES.iter().flat_map(|(_, questions)| questions) {
        assert_eq!(release(&question.run), default);
    }
}

/// The branch of its rule that a question takes.
fn branch(question: &Question) -> String {
    let detail = match &question.situation {
        Situation::Vote(vote) => {
            format!("{} {:?}", vote.voted_for.is_some(), vote.candidate.last_epoch.cmp(&vote.me.last_epoch))
        }
        Situation::Acknowledgement(write) => write.is_frozen().to_string(),
        Situation::Truncation(log) => {
            let ends_first =
                log.epochs.iter().find(|it| it.number == log.reply.number).map(|it| it.end < log.reply.end);
            match ends_first {
                Some(false) if log.hw == log.reply.end => "at the high watermark".to_owned(),
                _ => format!("{ends_first:?} {}", log.epochs.len() > 1),
            }
        }
        _ => String::new(),
    };
    format!("{:?} {detail}", question.decision.conclusion)
}

#[test]
fn the_versions_of_an_exam_ask_the_same_cases_once_each_in_another_order() {
    for level in 1..=LEVELS {
        for seed in test_support::sample(1..=20, 1) {
            let blueprint = Blueprint::new(&Rule::ALL, level, 12, seed).expect("an exam");
            let mut questions = Vec::new();
            for _ in 0..24 {
                questions.push(blueprint.question_after(&questions).expect("a question"));
            }
            let [first, second] = [&questions[..12], &questions[12..]].map(|version| {
                assert_eq!(highest_count(version.iter().map(logs)), 1, "level {level}, seed {seed}");
                version.iter().map(branch).collect::<Vec<_>>()
            });
            assert_eq!(highest_count(first.iter()), 1, "{first:?}");
            assert_ne!(first, second);
            assert_eq!(BTreeSet::from_iter(first), BTreeSet::from_iter(second));
        }
    }
}

#[test]
fn an_exam_needs_a_rule_a_question_and_a_level() {
    for (rules, level, length) in [(&[][..], 1, 5), (&Rule::ALL, 1, 0), (&Rule::ALL, 0, 6)] {
        assert!(Blueprint::new(rules, level, length, 1).is_err());
    }
}

#[test]
fn a_level_needs_nothing_from_a_later_level() {
    for (drill, questions) in SERIES.iter() {
        for question in questions {
            for (misconception, answer) in question.situation.misconceptions() {
                assert!(misconception.level() <= drill.level || answer == question.key, "{}", question.run);
            }
        }
    }
}

#[test]
fn a_labs_solution_answers_every_question_and_its_wrong_rules_at_most_70_percent_of_the_last_level() {
    for (drill, questions) in SERIES.iter() {
        let score = |program: &Program| questions.iter().filter(|question| agrees(program, question)).count();
        assert_eq!(score(&lab_rules(drill.rule, "solution", 0)[0]), 100, "{drill}");
        let wrong = [("start", 0), ("mistake", 1), ("resembles", 1)];
        for program in
            wrong.into_iter().flat_map(|(keyword, skipped)| lab_rules(drill.rule, keyword, skipped))
        {
            assert!(drill.level < LEVELS || score(&program) <= 70, "{drill}: {}", program.source());
        }
    }
}

#[test]
fn the_run_of_a_question_ends_with_its_decision() {
    for question in SERIES.iter().flat_map(|(_, questions)| &questions[..20]) {
        let history = History::from_text(&question.run).expect("a recorded run");
        let mut decisions = history.decisions(history.event()..history.event().next());
        assert!(decisions.any(|decision| decision == question.decision), "{}", question.run);
        let again = Question::at(&history, &question.decision).expect("a question");
        assert_eq!(again.situation, question.situation);
        assert!(again.level <= question.level);
    }
}

#[test]
fn a_situation_survives_being_stored() {
    for question in SERIES.iter().flat_map(|(_, questions)| questions) {
        assert_eq!(question.situation.to_string().parse().as_ref(), Ok(&question.situation));
        assert_eq!(question.key.to_string().parse(), Ok(question.key));
    }
}

#[test]
fn stored_situations_keep_their_solution_and_name_the_mistake() {
    for (stored, solution, wrong, misconception) in [
        ("v2.3.9.1.2.12.6.0", "no", "yes", "longest-log"),
        ("v1.2.8.2.2.8.3.4", "no", "yes", "votes-twice"),
        ("l1.2.4.1.0.0.2.0.0.1.5.1.0.1.3.1.0.1", "broker-5", "nobody", "ignores-elr"),
        ("h4.8.1.3.1.5.1.2.2.0.5.6.1.6.8.1", "5", "6", "isr-majority"),
        ("i2.8.1.1.4.0.3.6.0.0.60", "no", "yes", "ignores-epoch-start"),
        ("i5.7.1.1.4.1.4.0.13.83.60", "no", "yes", "fetching-is-enough"),
        ("a6.8.2.1.4.8.1.6.1.8.1.5.2.0.6.6.1", "no", "yes", "min-isr-copies"),
        ("a4.5.2.0.4.5.1.5.1.4.0.2.4.0", "fail", "yes", "ignores-min-isr"),
        ("a4.5.2.1.4.5.1.4.1.4.0.2.4.0", "no", "yes", "ignores-min-isr"),
        ("a4.5.2.1.4.5.1.4.1.4.0.2.4.0", "no", "fail", "fails-below-min-isr"),
        ("l1.7.8.1.0.1.7.0.0.1.6.1.1.0.4.1.1.0", "broker-6", "broker-8", "elr-before-isr"),
        ("t6.2.3.2.4.0.1.1.2.2.6", "4", "3", "cuts-at-watermark"),
        ("t6.5.2.0.5.0.4.1.5", "4", "5", "trusts-leader-end"),
    ] {
        let situation: Situation = stored.parse().expect("a situation");
        assert_eq!(situation.solution().to_string(), solution, "{stored}");
        assert_eq!(situation.misconception(situation.solution()), None);
        let found = situation.misconception(wrong.parse().expect("an answer"));
        assert_eq!(found.map(|candidate| candidate.name()), Some(misconception), "{stored}");
    }
}

#[test]
fn a_damaged_situation_is_rejected() {
    for text in
        ["", "é", "x1", "v2.3.9", "v2.3.9.1.2.12.6.0.1", "h4.4000000000.1.0", "h99999.1.1.0", "t6.5.2.0.5.0"]
    {
        assert!(text.parse::<Situation>().is_err(), "{text}");
    }
}
