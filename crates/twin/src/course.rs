//! The runs of the lessons, as scenarios whose `expect` lines are the statements of their cards.

use kraftscope_core::scenario::case::RULE;
use kraftscope_tutorials::Lesson;

/// The cards of a lesson that share one cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The number of its first card, counted from 1.
    pub card: usize,
    /// The cluster, the script of each card, and the solution of each task.
    pub scenario: String,
    /// Each card that does something and states the outcome, with its statements.
    pub outcomes: Vec<(usize, Vec<String>)>,
    /// The card and the condition of every `expect` line, in order.
    statements: Vec<(usize, String)>,
}

/// The comments with which a case file says whether an `expect` line of its scenario held on Kafka.
pub(crate) const CONFIRMED: &str = "Confirmed on Kafka: ";
pub(crate) const NOT_SEEN: &str = "Not seen on Kafka: ";

impl Run {
    /// The cards whose whole outcome held on Kafka, according to a recording of this run.
    pub fn confirmed_cards(&self, case: &str) -> Vec<usize> {
        let comments = case.lines().filter_map(|line| line.strip_prefix("# "));
        let verdicts = comments.filter_map(|it| {
            it.strip_prefix(CONFIRMED)
                .map(|text| (text, true))
                .or(it.strip_prefix(NOT_SEEN).map(|text| (text, false)))
        });
        // The verdicts are in the order of the statements, but those that cannot be observed have none.
        let (mut verdicts, mut confirmed) = (verdicts.peekable(), Vec::new());
        for statement in &self.statements {
            if verdicts.next_if(|(text, _)| *text == statement.1).is_some_and(|(_, held)| held) {
                confirmed.push(statement.clone());
            }
        }
        let is_confirmed = |(card, all): &&(usize, Vec<String>)| {
            all.iter().all(|it| confirmed.contains(&(*card, it.clone())))
        };
        self.outcomes.iter().filter(is_confirmed).map(|(card, _)| *card).collect()
    }
}

/// Every run of a lesson.
pub fn runs(lesson: &Lesson) -> Vec<Run> {
    let mut runs: Vec<Run> = Vec::new();
    for (place, step) in lesson.steps.iter().enumerate() {
        if place == 0 || !step.genesis.is_empty() {
            let genesis = if step.genesis.is_empty() { &lesson.genesis } else { &step.genesis }.trim_end();
            let rule = if genesis.lines().any(|line| line == RULE) { "" } else { "----\n" };
            let scenario = format!("{genesis}\n{rule}");
            runs.push(Run { card: place + 1, scenario, outcomes: Vec::new(), statements: Vec::new() });
        }
        let Some(run) = runs.last_mut() else { continue };
        let solution = step.goal.iter().flat_map(|goal| &goal.solution);
        let reached: Vec<String> =
            step.goal.iter().flat_map(|goal| &goal.parts).map(|it| it.condition.clone()).collect();
        let expect =
            |conditions: &[String]| conditions.iter().map(|it| format!("expect {it}")).collect::<Vec<_>>();
        let lines = [
            expect(&step.before.holds),
            step.script.clone(),
            expect(&step.after.holds),
            solution.cloned().collect(),
            expect(&reached),
        ]
        .concat();
        run.scenario.extend(lines.iter().map(|line| format!("{line}\n")));
        run.statements.extend(
            lines.iter().filter_map(|line| Some((place + 1, line.strip_prefix("expect ")?.to_owned()))),
        );
        let outcome = [&step.after.holds[..], &reached].concat();
        run.outcomes.extend((!outcome.is_empty()).then_some((place + 1, outcome)));
    }
    runs
}
