//! Judges a rule: scripted attacks first, then random faults. A run that does harm is shrunk.

use crate::attack::{Failure, Trial};
use crate::blame::{Replay, Suspects, TimedCall};
use crate::brief::render;
use crate::catalog::{LabText, Messages};
use crate::editor::{Problem, find, show, translate};
use crate::harm::{self, Harm, LOSS};
use crate::lab::{Lab, assign};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::rule::Rule;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_search::fault::Fault;
use kraftscope_search::hunt::Found;
use kraftscope_search::plan::FaultPlan;
use kraftscope_search::preset::SafetyRequirement;
use kraftscope_search::run::{Ending, Run};
use kraftscope_search::script::{Act, ScriptedAction};
use kraftscope_search::shrink::Shrink;
use serde::Serialize;

/// The number of runs with random faults, and the events in each.
const RANDOM_RUNS: u64 = 16;
const RANDOM_EVENTS: u64 = 4000;
/// The events that the shrinker may simulate.
const MAX_SHRINK_EVENTS: u64 = 80_000;
const FAULTS: [Fault; 5] = [Fault::Crash, Fault::Shutdown, Fault::Pause, Fault::Cut, Fault::Slow];

/// The result of judging a rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Verdict {
    /// Whether no counterexample was found.
    pub passed: bool,
    /// What went wrong, or how far the search went.
    pub summary: String,
    /// The number of runs that were tried, without those for shrinking.
    pub runs: u64,
    /// The number of events in those runs.
    pub events: u64,
    /// The run that refutes the rule.
    pub counterexample: Option<Counterexample>,
}

/// A run in which a rule does harm, stalls the cluster, or cannot be evaluated.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Counterexample {
    /// The scenario text, which includes the rule.
    pub run: String,
    /// The scene that shows it, as in links.
    pub scene: &'static str,
    /// The event at which the failure is evident.
    pub end_event: u64,
    /// The call that went wrong.
    pub call: Option<Call>,
    /// The title and the HTML description of the historical mistake that the rule repeats.
    pub mistake: Option<(&'static str, String)>,
}

/// One evaluation of the rule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Call {
    /// The event in which it happened.
    pub event: u64,
    /// Which node asked, and when.
    pub heading: String,
    /// The names and values of the inputs.
    pub inputs: Vec<(&'static str, String)>,
    /// The rule's answer.
    pub answer: String,
}

/// Judges `rule` in the lab with this name. `lang` is the language of the texts, such as `en`.
///
/// # Errors
/// If there is no such lab, or the rule is malformed.
pub fn judge(name: &str, rule: &str, lang: &str) -> Result<Verdict, Problem> {
    Judge::new(name, rule, lang)?.verdict().map_err(Problem::general)
}

/// Whether [`judge`] would pass `rule`. It is faster for a wrong rule, because nothing is shrunk or explained.
///
/// # Errors
/// In English, if there is no such lab or the rule is malformed.
pub fn passes(name: &str, rule: &str) -> Result<bool, String> {
    let mut judge = Judge::new(name, rule, "en").map_err(|problem| problem.message)?;
    Ok(judge.search()?.is_none())
}

/// A run that failed, and the roles of its brokers.
type FailedRun = (History, Failure, &'static str);

struct Judge<'a> {
    lab: Lab,
    rule: Rule,
    lang: &'a str,
    suspects: Suspects,
    /// Mistakes with a threshold, which a student's rule can only be expected to match until its first failure.
    similar: Suspects,
    runs: u64,
    events: u64,
}

impl<'a> Judge<'a> {
    fn new(name: &str, rule: &str, lang: &'a str) -> Result<Self, Problem> {
        let lab = find(name, lang)?;
        let rule = Rule::new(lab.point, rule).map_err(|error| Problem::of(&error, rule, lang))?;
        let [suspects, similar] = ["mistake", "resembles"].map(|kind| Suspects::of(lab, kind));
        Ok(Judge { lab, rule, lang, suspects, similar, runs: 0, events: 0 })
    }

    fn search(&mut self) -> Result<Option<FailedRun>, String> {
        for attack in self.lab.attacks() {
            let trial = Trial::run(self.lab, &attack, Some(self.rule))?;
            self.count(trial.history.event().0);
            self.suspects.narrow(&trial.calls);
            self.similar.narrow(&trial.calls);
            if let Some(failure) = trial.failure {
                return Ok(Some((trial.history, failure, attack.roles)));
            }
        }
        for seed in 1..=RANDOM_RUNS {
            let mut run = random_run(self.lab, Some(self.rule), seed)?;
            run.advance(RANDOM_EVENTS);
            self.count(run.sim().event().0);
            if run.violation().is_some() {
                let replay = Replay::of(self.lab, &run.text())?;
                let history = History::from_text(&replay.text).map_err(|error| error.to_string())?;
                if let Some(failure) = replay.failure {
                    return Ok(Some((history, failure, "")));
                }
            }
        }
        Ok(None)
    }

    fn verdict(mut self) -> Result<Verdict, String> {
        if let Some((history, failure, roles)) = self.search()? {
            self.confirm_suspects()?;
            return self.refute(&history, &failure, roles);
        }
        let figures =
            [("scripted", self.runs - RANDOM_RUNS), ("random", RANDOM_RUNS), ("events", self.events)];
        let summary =
            Messages::of(self.lang).fill("passed", &figures.map(|(name, figure)| (name, figure.to_string())));
        Ok(Verdict { passed: true, summary, runs: self.runs, events: self.events, counterexample: None })
    }

    /// Runs the attacks that the search did not reach, because a rule can resemble a historical mistake at first.
    fn confirm_suspects(&mut self) -> Result<(), String> {
        for attack in self.lab.attacks().iter().skip(self.runs as usize) {
            if self.suspects.first().is_some() {
                self.suspects.narrow(&Trial::run(self.lab, attack, Some(self.rule))?.calls);
            }
        }
        Ok(())
    }

    const fn count(&mut self, events: u64) {
        self.runs += 1;
        self.events += events;
    }

    fn refute(&self, history: &History, failure: &Failure, roles: &str) -> Result<Verdict, String> {
        let shrunk = if let Failure::Harm(harm) = failure { self.shrink(history, *harm) } else { None };
        let replay = shrunk.map_or_else(|| Replay::of(self.lab, &history.to_text()), Ok)?;
        let messages = Messages::of(self.lang);
        let text = LabText::of(self.lab.point, self.lang);
        let culprit = replay.culprit(self.lab);
        let summary = match replay.failure.as_ref().unwrap_or(failure) {
            Failure::Goal(goal) => assign(text.item("goals", goal).unwrap_or(goal), roles),
            Failure::Harm(Harm { code, node, offset }) => {
                let offset = offset.unwrap_or_default().0.to_string();
                match text.item("goals", code[0]) {
                    Some(own) => own.replace("{offset}", &offset),
                    None => messages.fill(
                        &format!("harm.{}", code[0]),
                        &[("node", name(*node, &messages)), ("offset", offset)],
                    ),
                }
            }
            Failure::Error => {
                let error = culprit.and_then(|culprit| culprit.call.answer.as_ref().err());
                messages.fill(
                    "failed",
                    &[("error", error.map(|error| translate(error, self.lang)).unwrap_or_default())],
                )
            }
        };
        let mistake = culprit
            .and(self.suspects.first().or(self.similar.first()))
            .map(|key| text.section(&format!("mistake {key}")));
        let counterexample = Counterexample {
            scene: self.lab.value("scene"),
            end_event: replay.end.0,
            call: culprit.map(|culprit| self.describe(culprit, &messages)),
            mistake: mistake.map(|(title, markdown)| (title, render(markdown))),
            run: replay.text.clone(),
        };
        Ok(Verdict {
            passed: false,
            summary,
            runs: self.runs,
            events: self.events,
            counterexample: Some(counterexample),
        })
    }

    /// A shorter run that does the same harm, and none under Kafka's rule.
    fn shrink(&self, history: &History, harm: Harm) -> Option<Replay> {
        let action = |done: &kraftscope_core::history::Intervention| ScriptedAction {
            time: done.time,
            nth: done.nth as u32,
            act: Act::Do(done.action),
        };
        let script: Vec<ScriptedAction> = history.interventions().iter().map(action).collect();
        let ending = Ending { time: history.now() + Span::secs(1), nth: 0, core: None };
        let genesis = history.genesis().clone();
        let counts_losses = harm.code == [LOSS];
        let run = Run::replay(genesis.clone(), script.clone(), ending.clone()).ok()?;
        let violation = *run.seeking(harm.code).counting_losses(counts_losses).finished().violation()?;
        let seed = genesis.seed;
        let sought = harm.code;
        let found = Found {
            seed,
            violation,
            genesis,
            script,
            ending,
            counts_losses,
            mismatch: None,
            refines: false,
            sought,
        };
        let mut shrink = Shrink::new(&found);
        shrink.advance(MAX_SHRINK_EVENTS);
        let replay = Replay::of(self.lab, &shrink.finding().scenario_text).ok()?;
        let control: Vec<&str> = replay.text.lines().filter(|line| !line.starts_with("rule ")).collect();
        let is_harmless = Replay::of(self.lab, &control.join("\n")).ok()?.failure.is_none();
        (is_harmless && matches!(replay.failure, Some(Failure::Harm(_)))).then_some(replay)
    }

    fn describe(&self, timed: &TimedCall, messages: &Messages) -> Call {
        let point = self.lab.point;
        let millis = timed.time.0 / 1000;
        let time = format!("{}.{:03}", millis / 1000, millis % 1000);
        let inputs = point.inputs().iter().zip(&timed.call.inputs);
        Call {
            event: timed.event.0,
            heading: messages.fill("call", &[("node", name(timed.node, messages)), ("time", time)]),
            inputs: inputs.map(|(&(name, of), value)| (name, show(value, of))).collect(),
            answer: match &timed.call.answer {
                Ok(answer) => show(answer, point.answer()),
                Err(_) => messages.fill("no-answer", &[]),
            },
        }
    }
}

fn name(node: Option<NodeId>, messages: &Messages) -> String {
    let key =
        if node.is_some_and(|node| node.kind() == NodeKind::Controller) { "controller" } else { "broker" };
    messages.fill(key, &[("n", node.map(|node| node.number().to_string()).unwrap_or_default())])
}

/// The lab's cluster under load and random faults that Kafka tolerates. The run never heals.
fn random_run(lab: Lab, rule: Option<Rule>, seed: u64) -> Result<Run, String> {
    let (_, extra) = lab.sections("random").next().unwrap_or_default();
    let mut genesis = Genesis { seed, ..lab.genesis("1,2,3", extra, rule)? };
    genesis.producers.iter_mut().for_each(|producer| producer.interval = Span::millis(200));
    let plan = FaultPlan {
        seed,
        demand: SafetyRequirement::MustBeSafe,
        refines: false,
        faults: FAULTS.map(|fault| (fault, 1)).to_vec(),
        events: u64::MAX,
        from_start: false,
        pace: (Span::millis(100), Span::millis(1500)),
        period: (Span::secs(3), Span::secs(8)),
        quiet: 20,
        moments: 10,
        messages: 0,
        most_broken: 2,
    };
    let sought = harm::invariants(lab.point);
    let run = Run::new(genesis, plan).map_err(|error| error.0)?;
    Ok(run.seeking(sought).counting_losses(sought.contains(&LOSS)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::history::NoteLog;
    use kraftscope_core::note::{HaltReason, Note};
    use kraftscope_core::rule::Point;
    use kraftscope_search::preset::PRESETS;
    use kraftscope_search::swarm::draw;

    const SEEDS: usize = 8;

    /// Otherwise a right rule could be refuted by bad luck.
    #[test]
    fn random_faults_do_no_harm_under_kafkas_rule() {
        for lab in Point::ALL.map(|point| Lab { point }) {
            let rule = Rule::new(lab.point, lab.value("solution")).expect("a valid rule");
            for seed in test_support::sample(100..150, 10) {
                let mut run = random_run(lab, Some(rule), seed).expect("a valid cluster");
                run.advance(RANDOM_EVENTS);
                assert_eq!(run.violation(), None, "{lab:?}, seed {seed}");
            }
        }
    }

    #[test]
    fn a_controller_that_has_replayed_truncated_records_halts() {
        let (mut genesis, plan) = draw(5054, &PRESETS[0]);
        genesis.settings.rule = Rule::new(Point::Vote, "true").ok();
        let mut run = Run::new(genesis, plan).expect("a valid cluster").seeking(&["none"]).refining(false);
        run.advance(10_000);
        let history = History::from_text(&run.text()).expect("a valid run");
        let halts = |log: &NoteLog| {
            matches!(log.note, Note::QuorumHalted { reason: HaltReason::TruncationBelowHw, .. })
        };
        assert!(history.notes(0..history.note_count()).any(halts));
    }

    /// The page can continue a run after its first violation, and a link can put any rule into any cluster.
    #[test]
    fn wild_rules_never_make_the_simulator_panic() {
        for lab in Point::ALL.map(|point| Lab { point }) {
            let mut violations = 0;
            let sources = include_str!("../tests/rules/wild.txt").lines();
            for (rule, first) in
                sources.filter_map(|source| Rule::new(lab.point, source).ok()).zip((0..).step_by(SEEDS))
            {
                for seed in test_support::sample(first..first + SEEDS as u64, 2) {
                    let (mut genesis, plan) = draw(seed, &PRESETS[seed as usize % PRESETS.len()]);
                    genesis.settings.rule = Some(rule);
                    // Some modes have no such rule.
                    for run in Run::new(genesis, plan).into_iter().chain(random_run(lab, Some(rule), seed)) {
                        let mut run = run.seeking(&["none"]).counting_losses(false).refining(false);
                        run.advance(2 * RANDOM_EVENTS);
                        violations += run.sim().checker().map_or(0, |checker| checker.broken_count());
                    }
                }
            }
            assert!(violations > 0, "{lab:?}: no run went past a violation");
        }
    }
}
