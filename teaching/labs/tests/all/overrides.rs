//! The harm of single wrong answers. `-- --nocapture` prints how many of each rule's wrong answers do harm.

use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::note::Note;
use kraftscope_core::rule::{Answer, Override};
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, LogView, QuorumRole, ReplicaRole};
use kraftscope_labs::consequence;
use kraftscope_tutorials::drill::{Choice, Drill, LEVELS, Question, Rule, Series};
use kraftscope_words::consequence::{Consequence, Harm, HarmKind};
use std::collections::BTreeMap;

/// The questions of each level. Every twenty have the same mix of cases.
const QUESTIONS: u32 = 20;

fn search(question: &Question, choice: Choice) -> Option<Consequence> {
    consequence(&question.run, question.decision.event, question.rule_override(choice).expect("a what-if"))
        .expect("a search")
}

/// Whether the answer promises or removes more than Kafka's, rather than being too cautious.
fn is_risky(rule: Rule, choice: Choice, key: Choice) -> bool {
    match (choice, key) {
        (Choice::Offset(given), Choice::Offset(right)) => (given > right) == (rule == Rule::HighWatermark),
        _ => matches!(choice, Choice::Yes | Choice::Broker(_)),
    }
}

/// Whether the checker, which does not share the search's bookkeeping, has found a violation or a loss.
fn is_damaged(history: &History) -> bool {
    let checker = history.sim().checker().expect("a checker");
    checker.broken_count() > 0 || checker.lost().any(|(_, lost)| lost.by_all)
}

/// The condition of the verdict `override.harm.…` at a run's cursor.
fn has_harm(history: &History, Harm { kind, node, offset, span, .. }: Harm) -> bool {
    let view = history.sim().view(1000);
    let copies = || view.partitions.iter().flat_map(|row| &row.copies);
    let leader = copies()
        .find(|copy| copy.is_true_leader && copy.role == ReplicaRole::Leader && copy.health == Health::Up);
    let epoch_at = |log: &LogView| log.cells.iter().find(|cell| cell.offset == offset).map(|cell| cell.epoch);
    let logs = || history.notes(0..history.first_note(history.event().next()));
    let mut recent = logs().filter(|log| log.time + span > view.now).map(|log| log.note);
    let is_acknowledged = logs().any(|log| match log.note {
        Note::ProduceAcknowledged { base, count, .. } => {
            (base.0..base.0 + u64::from(count)).contains(&offset.0)
        }
        _ => false,
    });
    let commit = logs().find(|log| match log.note {
        Note::MetadataCommitted { to, .. } => kind == HarmKind::MetadataLoss && to > offset,
        Note::HighWatermarkAdvanced { to, .. } => kind != HarmKind::MetadataLoss && to > offset,
        _ => false,
    });
    let lacks_record = leader.is_some_and(|it| {
        it.broker == node
            && (it.log.end <= offset || copies().any(|other| epoch_at(&other.log) != epoch_at(&it.log)))
    });
    let winner = view.controllers.iter().find(|it| it.id == node && it.role == QuorumRole::Leader);
    match kind {
        HarmKind::AcknowledgedLoss => is_acknowledged && lacks_record,
        HarmKind::CommittedLoss => commit.is_some() && lacks_record,
        HarmKind::Divergence => {
            let epochs: Vec<_> = copies().filter_map(|copy| epoch_at(&copy.log)).collect();
            commit.is_some() && epochs.iter().any(|epoch| *epoch != epochs[0])
        }
        HarmKind::TwoLeaders => winner.is_some_and(|winner| {
            logs()
                .filter(
                    |log| matches!(log.note, Note::BecameQuorumLeader { epoch, .. } if epoch == winner.epoch),
                )
                .count()
                > 1
        }),
        HarmKind::MetadataLoss => {
            let committed = commit.and_then(|log| view.log_of(log.node?)).and_then(epoch_at);
            committed.is_some() && winner.is_some_and(|winner| epoch_at(&winner.log) != committed)
        }
        HarmKind::NoController => {
            winner.is_none() && !recent.any(|note| matches!(note, Note::BecameQuorumLeader { .. }))
        }
        HarmKind::NoLeader => {
            leader.is_none() && !recent.any(|note| matches!(note, Note::BecameLeader { .. }))
        }
        HarmKind::NoCommit => {
            leader.is_some_and(|it| it.log.hw == Some(offset))
                && !recent.any(|note| matches!(note, Note::HighWatermarkAdvanced { .. }))
        }
        HarmKind::NoAcknowledgement => !is_acknowledged,
    }
}

/// Replays the text with and without its override.
fn check_replay(found: &Consequence) {
    let run = &found.run;
    assert_eq!(Consequence::read(run).as_ref(), Some(found));
    let history = History::from_text(run).expect("a run");
    assert!(history.unplayed().is_empty() && history.sim().pending_overrides().is_empty(), "{run}");
    assert!(found.harm.kind.is_stall() || is_damaged(&history), "{run}");
    if found.harm.kind == HarmKind::CommittedLoss {
        assert!(
            history.notes_of(history.event()).any(|note| matches!(note, Note::BecameLeader { .. })),
            "{run}"
        );
    }
    let control: Vec<&str> =
        run.lines().filter(|line| !line.contains("what-if") && !line.starts_with("end ")).collect();
    let mut control = History::from_text(&control.join("\n")).expect("a run");
    assert!(has_harm(&history, found.harm), "{run}");
    assert!(!(found.harm.kind.is_stall() && has_harm(&control, found.harm)), "with Kafka's answer: {run}");
    control.seek_time(control.now() + Span::secs(3), u64::MAX);
    assert!(!is_damaged(&control), "{run}");
}

/// Tries every wrong answer, and checks the percentages of all and of the risky ones that do harm.
fn check_shares(rule: Rule, min_of_all: usize, min_of_risky: usize) {
    let mut outcomes: BTreeMap<(bool, Option<HarmKind>), usize> = BTreeMap::new();
    let all = (1..=LEVELS).flat_map(|level| (0..QUESTIONS).map(move |index| (level, index)));
    // These two rules have about seven wrong answers per question.
    let count = if matches!(rule, Rule::HighWatermark | Rule::Truncation) { 12 } else { 60 };
    let mut series = [1; LEVELS as usize].map(Series::new);
    for (level, index) in test_support::fixed_sample(all, count) {
        let question =
            series[usize::from(level) - 1].question(Drill { rule, level }, index).expect("a question");
        for choice in question.situation.choices().into_iter().filter(|choice| *choice != question.key) {
            let found = search(&question, choice);
            found.iter().for_each(check_replay);
            *outcomes
                .entry((is_risky(rule, choice, question.key), found.map(|candidate| candidate.harm.kind)))
                .or_default() += 1;
        }
    }
    for (only_risky, minimum) in [(false, min_of_all), (true, min_of_risky)] {
        let chosen = outcomes.iter().filter(|((is_risky, _), _)| *is_risky || !only_risky);
        let all: usize = chosen.clone().map(|(_, count)| count).sum();
        let harmful: usize = chosen.filter(|((_, harm), _)| harm.is_some()).map(|(_, count)| count).sum();
        println!(
            "{}: {harmful} of {all} {} answers",
            rule.name(),
            if only_risky { "risky" } else { "wrong" }
        );
        assert!(100 * harmful >= minimum * all, "{outcomes:?}");
    }
}

#[test]
fn wrong_votes_do_harm() {
    check_shares(Rule::Vote, 60, 70);
}

#[test]
fn wrong_leaders_do_harm() {
    check_shares(Rule::Leader, 55, 50);
}

#[test]
fn wrong_high_watermarks_do_harm() {
    check_shares(Rule::HighWatermark, 80, 70);
}

#[test]
fn wrong_isr_changes_do_harm() {
    check_shares(Rule::Isr, 70, 90);
}

#[test]
fn wrong_acknowledgements_do_harm() {
    check_shares(Rule::Acknowledgement, 25, 45);
}

#[test]
fn wrong_truncations_do_harm() {
    check_shares(Rule::Truncation, 55, 90);
}

#[test]
fn kafkas_own_answer_does_no_harm() {
    for (rule, index) in Rule::ALL.into_iter().flat_map(|rule| (0..5).map(move |index| (rule, index))) {
        let question = Question::generate(Drill { rule, level: LEVELS }, 2, index).unwrap();
        assert_eq!(search(&question, question.key), None);
    }
}

#[test]
fn an_event_without_the_decision_is_an_error() {
    let question = Question::generate(Drill { rule: Rule::Vote, level: 1 }, 1, 0).unwrap();
    let error = |event| {
        consequence(&question.run, StepId(event), question.rule_override(Choice::Yes).unwrap()).unwrap_err()
    };
    assert!(error(0).contains("has no event 0"));
    assert!(error(u64::MAX).contains("has no event"));
    assert!(error(5).contains("takes no such vote decision in event 5"));
}

/// A Why card can ask about any run, and its page can continue past the harm.
#[test]
fn every_answer_can_be_tried_in_a_run_with_random_faults() {
    for mode in
        test_support::sample(["mode kraft", "mode kraft\nrelease 3.3", "mode zookeeper\nrelease 2.3"], 1)
    {
        let cluster = "topic orders partitions 1 replicas 3\nproducer topics orders interval 700ms\nconsumer topics orders";
        let faults = "until ready\nrate crash 20000\nrate cut 30000\nrate recover 80000\nrun 90s";
        let history = History::from_text(&format!("{mode}\n{cluster}\n----\n{faults}\n")).unwrap();
        let run = history.to_text();
        let mut examples = BTreeMap::new();
        for decision in
            history.decisions(StepId(1)..history.end()).filter(|decision| decision.case().is_some())
        {
            examples.insert((decision.procedure, decision.conclusion), decision);
        }
        assert!(examples.len() > 6, "{mode}: {:?}", examples.keys());
        for decision in examples.values() {
            let (case, _) = decision.case().unwrap();
            let answers = "yes no fail 0 1000000 broker-1 broker-2 broker-3 nobody".split(' ');
            for answer in answers.map(|word| word.parse::<Answer>().unwrap()) {
                let Ok(rule_override) = Override::new(decision.node, case, answer) else { continue };
                let found = consequence(&run, decision.event, rule_override)
                    .unwrap_or_else(|why| panic!("{rule_override:?}: {why}"));
                if let Some(found) = found {
                    let mut replay = History::from_text(&found.run).unwrap();
                    assert_eq!(replay.unplayed(), []);
                    replay.seek(StepId(replay.event().0 + 2000));
                }
            }
        }
    }
}
