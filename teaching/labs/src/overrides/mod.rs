//! Searches for the harm that one wrong answer can do.
//!
//! The run forks at the decision into a trial, which takes the answer, and a control, which takes Kafka's. Both get the
//! same faults at the same times. Harm counts only if the control is free of it, so the answer is its cause.
//!
//! The search is deterministic. It first tries no fault at all, then failovers to the replica that the answer
//! endangers, splits of the voters, a new write and a healed network, and removes the faults that are not needed. If a
//! Why card explains why something has *not* happened, the answer replaces the node's last such decision within 3,000
//! events (not in a large cluster).
//!
//! The table counts the answers with a consequence, among all wrong answers to 60 drill questions per rule. An answer
//! is *risky* if it grants, elects, commits or deletes something that Kafka would not.
//! `KRAFTSCOPE_FULL=true cargo test -p kraftscope-labs --test all rule_override -- --nocapture` prints these figures.
//!
//! ```text
//! Rule             Wrong        Risky        Typical answers without harm
//! vote             43 of 60     31 of 36     The vote does not change the outcome
//! leader           173 of 258   137 of 222   Another eligible replica; a dead one where Kafka elects nobody
//! high-watermark   424 of 449   131 of 152   The follower has the records, but has not reported them yet
//! isr              60 of 60     32 of 32
//! acknowledgement  39 of 120    16 of 32     An error, which the producer retries; the whole ISR has the records
//! truncation       380 of 511   380 of 387   Keeping too much, which the next Fetch corrects
//! ```
//!
//! Left out: a proof that no shorter continuation exists, or that an answer is harmless. The labs' shrinker is not used,
//! because it also changes the seed and the cluster, and with them the decision.

mod branch;
mod plans;
mod stall;

use branch::Branch;
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::MetadataPlane;
use kraftscope_core::rule::Override;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_words::consequence::{Consequence, Harm};

/// The events that one search may simulate in a cluster with few partitions.
const MAX_EVENTS: u64 = 150_000;
/// The number of partitions that add as much to the cost of an event as everything else.
const PARTITIONS_PER_COST: u64 = 16;

/// Faults in chronological order. Each follows all events at or before its time.
type Plan = Vec<(Time, Action)>;

/// Makes a node give another answer at `event` of `run`, and returns the shortest harmful continuation that the search
/// finds. What the run did after that event is dropped. The result depends only on the arguments.
///
/// # Errors
/// If the run is invalid or already departs from Kafka, or the node does not decide this case in that event.
pub fn consequence(run: &str, event: StepId, rule_override: Override) -> Result<Option<Consequence>, String> {
    let mut history = History::from_text(run).map_err(|error| error.to_string())?;
    if history.rule_override().is_some() || history.genesis().settings.rule.is_some() {
        return Err("this run already departs from Kafka; remove its what-if or rule line".to_owned());
    }
    if !(StepId(1)..=history.end()).contains(&event) {
        return Err(format!("the run has no event {}; its last one is {}", event.0, history.end().0));
    }
    let mut search = Search::fork(&mut history, event, rule_override)?;
    let Some(finding) = search.run() else { return Ok(None) };
    for (time, action) in finding.plan {
        history.seek_time(time, MAX_EVENTS);
        history.act(time, action).map_err(|refusal| refusal.to_string())?;
    }
    history.seek(finding.end);
    Ok(Some(Consequence::new(finding.harm, &history)))
}

/// A harmful continuation.
struct Finding {
    harm: Harm,
    /// The faults that were applied.
    plan: Plan,
    /// The event at which the harm is evident.
    end: StepId,
}

struct Search {
    rule_override: Override,
    /// Both branches, just after the decision.
    trial: Branch,
    control: Branch,
    /// How long a continuation runs after its last fault.
    patience: Span,
    events_left: u64,
}

impl Search {
    /// Leaves `history` just after the decision with the other answer.
    fn fork(history: &mut History, event: StepId, rule_override: Override) -> Result<Search, String> {
        history.seek(event);
        let time = history.now();
        let cause = history.interventions().iter().find(|done| done.event == event).map(|done| done.action);
        history.back();
        history.sim().world().check_override(rule_override)?;
        let mut control = Branch::new(history.sim(), rule_override.case);
        control.decide(time, cause);
        history
            .act(time, kraftscope_core::world::action::Action::Override(rule_override))
            .map_err(|refusal| refusal.to_string())?;
        let mut trial = Branch::new(history.sim(), rule_override.case);
        trial.decide(time, cause);
        if !trial.sim.pending_overrides().is_empty() {
            let rule = rule_override.case.name();
            return Err(format!("{} takes no such {rule} decision in event {}", rule_override.node, event.0));
        }
        match cause {
            Some(action) => {
                history.act(time, action).map_err(|refusal| refusal.to_string())?;
            }
            None => history.seek(trial.sim.event()),
        }
        let partitions = trial.sim.world().truth().map_or(0, |image| image.partitions.len() as u64);
        let events_left = MAX_EVENTS / (1 + partitions / PARTITIONS_PER_COST);
        Ok(Search {
            rule_override,
            patience: patience(&trial.sim, rule_override),
            trial,
            control,
            events_left,
        })
    }

    /// Prefers harm that needs no further fault, then lasting damage to a stall, and then fewer faults.
    fn run(&mut self) -> Option<Finding> {
        let unaided = self.damage(&[]).or_else(|| self.stall(&[]));
        if unaided.is_some() {
            return unaided;
        }
        let plans = plans::all(&self.trial.sim, self.rule_override);
        let damage = self.shortest(&plans, Search::damage);
        damage.or_else(|| self.shortest(&plans, Search::stall))
    }

    fn shortest(&mut self, plans: &[Plan], test: Test) -> Option<Finding> {
        let mut findings = Vec::new();
        for plan in plans {
            if let Some(finding) = test(self, plan) {
                findings.push(self.shrink(finding, test));
            }
        }
        findings.into_iter().min_by_key(|finding| (finding.plan.len(), finding.harm.kind, finding.end))
    }

    /// Removes each fault in turn, unless the harm then disappears or becomes less tangible.
    fn shrink(&mut self, mut best: Finding, test: Test) -> Finding {
        let mut kept = 0;
        while kept < best.plan.len() {
            let mut plan = best.plan.clone();
            plan.remove(kept);
            match test(self, &plan) {
                Some(shorter) if shorter.harm.kind <= best.harm.kind => best = shorter,
                _ => kept += 1,
            }
        }
        best
    }

    /// The loss, divergence or second leader that the plan causes only in the trial.
    fn damage(&mut self, plan: &[(Time, Action)]) -> Option<Finding> {
        let deadline = self.deadline(plan);
        let mut trial = self.trial.with(plan);
        trial.advance(deadline, &mut self.events_left)?;
        let harm = trial.damage?;
        let mut control = self.control.with(&trial.applied);
        control.advance(deadline, &mut self.events_left)?;
        let is_caused = control.damage.is_none() && !trial.is_excused;
        is_caused.then(|| Finding { harm, end: trial.sim.event(), plan: trial.applied })
    }

    fn deadline(&self, plan: &[(Time, Action)]) -> Time {
        plan.last().map_or(self.trial.sim.now(), |(time, _)| *time) + self.patience
    }
}

/// Runs a plan, and looks for one class of harm.
type Test = fn(&mut Search, &[(Time, Action)]) -> Option<Finding>;

/// Long enough for a failover or an election, and for a stall after it.
fn patience(sim: &Sim, rule_override: Override) -> Span {
    let genesis = &sim.world().genesis;
    let timeout = match rule_override.case.partition() {
        None => genesis.settings.controller_quorum_election_timeout,
        Some(_) if genesis.mode.metadata() == MetadataPlane::KRaft => genesis.settings.broker_session_timeout,
        Some(_) => genesis.settings.zookeeper_session_timeout,
    };
    timeout + timeout / 2 + stall::MAX_STALL
}
