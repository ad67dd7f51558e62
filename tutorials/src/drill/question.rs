//! Finds a question in a seeded run.

use super::case::Case;
use super::run::{Run, Spec, shuffle};
use super::situation::WINDOW;
use super::{Choice, Drill, Series, Situation, observe};
use kraftscope_core::decision::Decision;
use kraftscope_core::history::{self, History};
use kraftscope_core::rule::Override;
use kraftscope_core::world::words::Names;

/// One decision of a run, for a student to make.
#[derive(Clone, Debug, PartialEq)]
pub struct Question {
    /// What the node decided, and why.
    pub decision: Decision,
    /// What it knew.
    pub situation: Situation,
    /// The decision as an answer.
    pub key: Choice,
    /// The level, which determines the concepts that the figure shows.
    pub level: u8,
    /// The text of the recorded run.
    pub run: String,
    /// The names of its topics.
    pub topics: Names,
}

impl Question {
    /// The question with this index in the series of `seed`. Every twenty questions have the same mix of cases.
    /// For several questions, a [`Series`] is faster.
    ///
    /// # Errors
    /// If the level does not exist, or no run leads to the case.
    pub fn generate(drill: Drill, seed: u64, index: u32) -> Result<Question, String> {
        Series::new(seed).question(drill, index)
    }

    /// The question about a decision of any run, at the lowest level that shows enough. `None` if its rule has no drill,
    /// or if it depended on something that the figure does not show.
    pub fn at(history: &History, decision: &Decision) -> Option<Question> {
        let situation = observe::situation(history, decision)?;
        let key = situation.solution();
        let refuted = situation.misconceptions().into_iter().filter(|(_, answer)| *answer != key);
        let level = refuted.map(|(misconception, _)| misconception.level()).max().unwrap_or(1);
        Some(Question {
            decision: decision.clone(),
            situation,
            key,
            level,
            run: history.to_text(),
            topics: history.names(),
        })
    }

    /// The what-if that makes the node give this answer. `None` if the simulator cannot impose it.
    pub fn rule_override(&self, choice: Choice) -> Option<Override> {
        Override::new(self.decision.node, self.decision.case()?.0, choice.into()).ok()
    }

    /// Chooses one of the run's decisions that fit the case, and ends the run there.
    pub(super) fn find(spec: Spec, case: Case, run: Run) -> Option<Question> {
        let Run { history, mut rng, first_asked, .. } = run;
        let events = first_asked..history.event().next();
        let mut decisions: Vec<Decision> =
            history.decisions(events).filter(|decision| decision.rule == spec.rule.kind()).collect();
        shuffle(&mut rng, &mut decisions);
        let (decision, situation) = decisions.into_iter().find_map(|decision| {
            let situation = observe::situation(&history, &decision)?;
            let window = situation.window();
            (window.end - window.start <= WINDOW && (case.fits)(&situation)).then_some((decision, situation))
        })?;
        let script = history.interventions();
        let script = &script[..script.partition_point(|action| action.event <= decision.event)];
        let moment = history.moment_after(decision.event, decision.time);
        let run = history::write(history.genesis(), &history.names(), script, moment);
        Some(Question {
            key: situation.solution(),
            decision,
            situation,
            level: spec.level,
            run,
            topics: history.names(),
        })
    }
}
