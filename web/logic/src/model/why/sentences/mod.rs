//! Checks the answers and remarks of the Why card, and the warnings about the cluster, against the true state.
//!
//! Each other module has the conditions of one family of texts. They run on random runs, and on the scenarios in
//! `runs.txt`, which reach the rare sentences.

mod answers;
mod checks;
mod context;
mod notes;
mod overrides;
mod rules;
mod truth;
mod warnings;

use crate::i18n::decision::{card, cause, remark};
use crate::i18n::words::Words;
use crate::i18n::{Lang, sentence};
use crate::model::{Model, Theme, TimeMsg};
use crate::run::session::Session;
use kraftscope_core::decision::{Decision, RuleKind};
use kraftscope_core::explain::is_notable;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{StepId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_scenes::Query;
use kraftscope_words::transcript::{keys, record};
use std::collections::{BTreeSet, HashSet};
use test_support::sentences::{Audit, random_run};
use truth::Truth;

const FAMILIES: [&str; 7] = [
    "decision.conclusion.",
    "decision.because.",
    "decision.rule.",
    "why-card.context.",
    "stuck.",
    "why.",
    "override.reason.",
];
/// While nothing notable happens, each kind of decision and note is checked once in this time.
const SAMPLE_INTERVAL: Span = Span::secs(5);
/// [`random_run`] has each mode once in this many seeds.
const SEEDS_PER_ROUND: u64 = 4;

#[test]
fn every_answer_remark_and_warning_is_true() {
    let is_checked = |key: &&str| {
        FAMILIES.iter().any(|family| key.starts_with(family))
            && !notes::is_general(key)
            && !context::OF_BEATS.contains(key)
    };
    let mut auditor = Auditor { audit: Audit::new(keys().filter(is_checked)), wrong_checks: BTreeSet::new() };
    for (name, history) in scenarios(|_| true) {
        auditor.run(&name, &history);
    }
    for round in test_support::sample(0..16, 1) {
        for seed in round * SEEDS_PER_ROUND..(round + 1) * SEEDS_PER_ROUND {
            let history = random_run(seed);
            // A failure shows the run, for `kraftscope run --decisions`.
            println!("{}", history.to_text());
            auditor.run(&format!("seed {seed}"), &history);
        }
    }
    auditor.wrong_checks.iter().for_each(|check| println!("wrong check: {check}"));
    auditor.audit.finish();
    assert!(auditor.wrong_checks.is_empty());
}

#[test]
fn every_remark_on_a_beat_is_true() {
    let mut audit = Audit::new(context::OF_BEATS);
    let random =
        test_support::sample(0..8, 1).into_iter().map(|seed| (format!("seed {seed}"), random_run(seed)));
    for (name, history) in scenarios(|name| name.starts_with("beats")).into_iter().chain(random) {
        let mut model = Model::new(Session::of(history.clone()), Lang::English, Theme::Auto);
        model.send(TimeMsg::Seek(StepId(1)));
        while model.session.event() < history.end() {
            model.send(TimeMsg::Forward);
            model.complete_step();
            let (_, said) = record(|| model.words(|words| model.on_screen().answer(Query::STEP, words)));
            let sim = model.session.history().sim();
            let truth = Truth::new(&history, sim, sim);
            audit.check(said, || truth.place(&name), |it| context::holds_for_beat(it, &truth));
        }
    }
    audit.finish();
}

fn scenarios(is_wanted: fn(&str) -> bool) -> Vec<(String, History)> {
    let text =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/src/model/why/sentences/runs.txt"))
            .unwrap();
    let all = text.split("scenario: ").skip(1).filter_map(|scenario| scenario.split_once('\n'));
    all.filter(|(name, _)| is_wanted(name))
        .map(|(name, text)| {
            (name.to_owned(), History::from_text(text).unwrap_or_else(|error| panic!("{name}: {error}")))
        })
        .collect()
}

struct Auditor {
    audit: Audit,
    wrong_checks: BTreeSet<String>,
}

impl Auditor {
    fn run(&mut self, name: &str, history: &History) {
        let words = &Words { lang: Lang::English, mode: history.genesis().mode, topics: &history.names() };
        // The conditions of decisions and warnings assume a fixed set of voters.
        let is_for_notes = name.starts_with("notes");
        let mut session = Session::of(history.clone());
        let mut replay = Replay::before(history, StepId(1));
        let mut behind = replay.clone();
        let mut seen_decisions = HashSet::new();
        let mut seen_notes = HashSet::new();
        let mut next_sample = Time::ZERO;
        let mut writes: Vec<Decision> = Vec::new();
        while replay.event() < history.end() {
            let previous = replay.event();
            let mut decisions = replay.advance_reporting(history).unwrap().decisions;
            let step = replay.step();
            writes.extend(decisions.iter().filter(|it| it.rule == RuleKind::Write && it.changed).cloned());
            let is_due = step.time >= next_sample;
            if is_due {
                next_sample = step.time + SAMPLE_INTERVAL;
                seen_decisions.clear();
                seen_notes.clear();
            }
            let is_news = is_due || step.notes.iter().any(is_turning_point);
            decisions.retain(|it| {
                let deciding = it.checks.iter().find(|check| check.decided).map(|check| check.question);
                seen_decisions.insert((it.node, it.procedure, it.conclusion, deciding)) || is_news
            });
            let notes: Vec<&Note> =
                step.notes.iter().filter(|it| seen_notes.insert(it.row().key) || is_news).collect();
            if decisions.is_empty() && notes.is_empty() && !is_news {
                continue;
            }
            behind.seek(history, previous);
            let truth = Truth::new(history, behind.sim(), replay.sim());
            if !is_for_notes {
                for decision in &decisions {
                    self.decision(name, words, &truth, decision);
                }
            }
            for note in notes {
                let (_, said) = record(|| sentence::why(words, step.node, note));
                self.audit.check(said, || truth.place(name), |it| notes::holds(it, &truth, note));
                if let Note::LogTruncated { .. } = note
                    && let Some(write) = writes.iter().rfind(|it| Some(it.node) == step.node)
                {
                    let (_, said) = record(|| remark(words, history, truth.after.sim, write));
                    self.audit.check(said, || truth.place(name), |it| context::holds(it, &truth, write));
                }
            }
            if is_news && !is_for_notes {
                session.seek(replay.event());
                self.state(name, words, &Truth::new(history, replay.sim(), replay.sim()), &session);
            }
        }
    }

    /// Checks the warnings, and the cards about what has not happened.
    fn state(&mut self, name: &str, words: &Words<'_>, truth: &Truth<'_>, session: &Session) {
        let (_, said) = record(|| crate::why::stuck(session, words));
        self.audit.check(said, || truth.place(name), |it| warnings::holds(it, truth));
        let sim = truth.after.sim;
        for slot in &sim.world().slots {
            for decision in
                [None, Some(TopicPartition::default())].into_iter().flat_map(|it| sim.review(slot.id, it))
            {
                self.decision(name, words, truth, &decision);
            }
        }
    }

    fn decision(&mut self, name: &str, words: &Words<'_>, truth: &Truth<'_>, decision: &Decision) {
        let sim = truth.after.sim;
        let ((shown, ..), said) = record(|| {
            (card(words, decision), cause(words, sim, decision), remark(words, truth.history, sim, decision))
        });
        let Decision { node, procedure, conclusion, is_review, .. } = decision;
        let place =
            || format!("{}, {node}, {procedure:?}, {conclusion:?}, review: {is_review}", truth.place(name));
        self.audit.check(said, place, |it| {
            answers::holds(it, truth, decision)
                .or_else(|| rules::holds(it, truth, decision))
                .or_else(|| context::holds(it, truth, decision))
        });
        for (other, kafkas) in overrides::all(truth, decision) {
            let (_, said) = record(|| crate::i18n::overrides::reason(words.lang, other, kafkas));
            self.audit.check(said, place, |it| overrides::holds(it, truth, decision, other.answer));
        }
        for fact in shown.values.iter().filter(|fact| !checks::is_labelled_right(fact, truth, decision)) {
            self.wrong_checks.insert(format!("{fact:?} ({})", place()));
        }
        for check in decision.checks.iter().filter(|check| !checks::holds(check, truth, decision)) {
            self.wrong_checks.insert(format!("{check:?} ({})", place()));
        }
    }
}

fn is_turning_point(note: &Note) -> bool {
    let is_frequent = matches!(
        note,
        Note::HighWatermarkAdvanced { .. } | Note::RaftCommitted { .. } | Note::ProduceRefused { .. }
    );
    is_notable(note) && !is_frequent
}
