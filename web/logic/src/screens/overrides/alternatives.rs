//! The other answers that a Why card offers.

use super::Attempt;
use crate::run::session::Session;
use kraftscope_core::decision::{Conclusion, Decision, Value};
use kraftscope_core::id::{Offset, StepId};
use kraftscope_core::rule::{Answer, Case, Override};
use std::rc::Rc;

/// How far back the decision behind a review is sought.
const MAX_EARLIER_EVENTS: u64 = 3000;

/// The attempts for a decision of this run.
pub(super) fn of(session: &Session, shown: &Decision) -> Vec<Attempt> {
    let taken = if shown.is_review { last_taken(session, shown) } else { Some(shown.clone()) };
    let Some(decision) = taken.map(Rc::new) else { return Vec::new() };
    let Some((case, given)) = decision.case() else { return Vec::new() };
    let world = session.history().sim().world();
    let answers = match (case, given) {
        (Case::Leader(partition), _) => {
            let replicas = world.registration(partition).map(|it| it.replicas).unwrap_or_default();
            replicas.iter().map(Answer::Broker).chain([Answer::Nobody]).collect()
        }
        (_, Answer::Offset(given)) => {
            offsets(&decision, case, given).into_iter().map(Answer::Offset).collect()
        }
        _ => vec![Answer::Yes, Answer::No, Answer::Fail],
    };
    answers
        .into_iter()
        .filter(|answer| *answer != given)
        .filter_map(|answer| Override::new(decision.node, case, answer).ok())
        .filter(|rule_override| world.check_override(*rule_override).is_ok())
        .map(|rule_override| Attempt { run: None, decision: Rc::clone(&decision), rule_override })
        .collect()
}

/// A review is no event, so an override replaces the last decision that came to the same conclusion.
fn last_taken(session: &Session, review: &Decision) -> Option<Decision> {
    let is_idle = matches!(review.conclusion, Conclusion::LeaderKept | Conclusion::AllCommitted);
    if is_idle || review.rule.point().is_none() || session.is_large() {
        return None;
    }
    let gist =
        |it: &Decision| (it.node, it.procedure, it.partition, it.subject, it.offsets.clone(), it.conclusion);
    let first = StepId(review.event.0.saturating_sub(MAX_EARLIER_EVENTS)).next();
    session.history().decisions(first..review.event.next()).filter(|it| gist(it) == gist(review)).last()
}

/// One offset below Kafka's, and the end of the log.
fn offsets(decision: &Decision, case: Case, given: Offset) -> Vec<Offset> {
    let records = decision.offsets.clone().unwrap_or(given..given);
    if matches!(case, Case::Truncation(_)) {
        return vec![Offset(given.0.saturating_sub(1)), records.end];
    }
    // The first term of a high watermark is the leader's own log end.
    match decision.formula.as_ref().and_then(|formula| formula.terms.first()) {
        Some(Value::Offset(end)) => vec![records.start, *end],
        _ => Vec::new(),
    }
}
