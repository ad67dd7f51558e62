//! Runs a scripted attack. Scripts wait for conditions, so they adapt to what the rule does.

use crate::harm::{self, Harm};
use crate::lab::{Attack, Lab};
use kraftscope_core::history::{self, History};
use kraftscope_core::rule::{Rule, RuleCall};
use kraftscope_core::scenario::{Condition, Line};
use kraftscope_core::time::Span;
use kraftscope_core::world::words;

/// Why a rule is refuted.
#[derive(Clone, Debug)]
pub(crate) enum Failure {
    Harm(Harm),
    /// The cluster missed the goal with this key.
    Goal(String),
    /// The rule could not be evaluated.
    Error,
}

/// An attack that has run to its end or to the first failure.
#[derive(Debug)]
pub(crate) struct Trial {
    lab: Lab,
    pub(crate) history: History,
    pub(crate) failure: Option<Failure>,
    /// Every evaluation of the rule.
    pub(crate) calls: Vec<RuleCall>,
    /// The impossible action or unmet assumption that ended the attack early. Another rule can lead to a different
    /// situation than the script expects, which is not a failure.
    pub(crate) abandoned: Option<String>,
}

impl Trial {
    /// Fails only if the lab's file is invalid.
    pub(crate) fn run(lab: Lab, attack: &Attack, rule: Option<Rule>) -> Result<Trial, String> {
        let history =
            History::new(lab.genesis(attack.roles, attack.cluster, rule)?).map_err(|error| error.0)?;
        let mut trial = Trial { lab, history, failure: None, calls: Vec::new(), abandoned: None };
        for line in attack.script.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            if trial.failure.is_none() && trial.abandoned.is_none() {
                trial.perform(line).map_err(|error| format!("'{line}': {error}"))?;
            }
        }
        Ok(trial)
    }

    fn perform(&mut self, line: &str) -> Result<(), String> {
        let names = self.history.names();
        match line.split(' ').collect::<Vec<_>>()[..] {
            ["run", span] => {
                self.advance(words::span(span)?, |_| false);
            }
            [verb @ ("wait" | "assume"), span, ref condition @ ..] => {
                let condition = Condition::parse(&condition.join(" "), &names)?;
                if !self.advance(words::span(span)?, |history| history.holds(&condition)) && verb == "assume"
                {
                    self.abandoned = Some(line.to_owned());
                }
            }
            [verb @ ("want" | "keep"), goal, span, ref condition @ ..] => {
                let condition = Condition::parse(&condition.join(" "), &names)?;
                let wants = verb == "want";
                if self.advance(words::span(span)?, |history| history.holds(&condition) == wants) != wants {
                    self.failure.get_or_insert(Failure::Goal(goal.to_owned()));
                }
            }
            _ => {
                Line::parse(line, &names)?;
                if let Err(reason) = self.act(line) {
                    self.abandoned = Some(format!("{line}: {reason}"));
                }
            }
        }
        Ok(())
    }

    fn act(&mut self, line: &str) -> Result<(), String> {
        for action in history::read(&self.history, line)? {
            while self.history.sim().must_wait_for_client(action) && self.history.step().is_some() {
                self.look();
            }
            self.history.act(self.history.now(), action).map_err(|refusal| refusal.to_string())?;
            self.look();
        }
        Ok(())
    }

    /// Runs for at most `span`. Returns whether it stopped because of `stop`.
    fn advance(&mut self, span: Span, stop: impl Fn(&History) -> bool) -> bool {
        let deadline = self.history.now() + span;
        while self.failure.is_none() {
            if stop(&self.history) {
                return true;
            }
            if self.history.next_due().is_none_or(|due| due > deadline) || self.history.step().is_none() {
                self.history.wait(deadline);
                break;
            }
            self.look();
        }
        false
    }

    fn look(&mut self) {
        self.calls.extend_from_slice(self.history.rule_calls());
        self.failure = self.failure.take().or_else(|| failure_at_cursor(&self.history, self.lab));
    }
}

/// The harm or the evaluation error in the event that has just run.
pub(crate) fn failure_at_cursor(history: &History, lab: Lab) -> Option<Failure> {
    if history.rule_calls().iter().any(|call| call.answer.is_err()) {
        return Some(Failure::Error);
    }
    harm::at_cursor(history, lab.point).map(Failure::Harm)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::catalog::LabText;
    use kraftscope_core::rule::Point;

    #[test]
    fn kafka_passes_every_attack_and_every_action_is_possible() {
        for lab in Point::ALL.map(|point| Lab { point }) {
            for attack in lab.attacks() {
                let trial = Trial::run(lab, &attack, None).expect("a valid attack");
                let failure = trial.failure;
                let abandoned = trial.abandoned;
                assert!(
                    failure.is_none() && abandoned.is_none(),
                    "{failure:?} {abandoned:?}\n{}",
                    attack.script
                );
            }
        }
    }

    #[test]
    fn every_goal_has_a_sentence_in_every_language() {
        for lab in Point::ALL.map(|point| Lab { point }) {
            let attacks = lab.attacks();
            let lines = attacks.iter().flat_map(|attack| attack.script.lines());
            for line in lines.filter(|line| line.starts_with("want ") || line.starts_with("keep ")) {
                let goal = line.split(' ').nth(1).expect("a key");
                for lang in ["en", "zh"] {
                    assert!(
                        LabText::of(lab.point, lang).item("goals", goal).is_some(),
                        "{lab:?} {lang} {goal}"
                    );
                }
            }
        }
    }
}
