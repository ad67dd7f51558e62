//! The other answers that a Why card offers.

use super::Attempt;
use crate::model::Model;
use kraftscope_core::decision::{Decision, Value};
use kraftscope_core::id::Offset;
use kraftscope_core::rule::{Answer, Case, WhatIf};
use std::rc::Rc;

/// The attempts for a decision of the run on the stage.
pub(super) fn of(model: &Model, decision: &Decision) -> Vec<Attempt> {
    let Some((case, given)) = decision.case() else { return Vec::new() };
    if !model.may_ask_what_if() {
        return Vec::new();
    }
    let world = model.session.history().sim().world();
    let answers = match (case, given) {
        (Case::Leader(partition), _) => {
            let replicas = world.registration(partition).map(|it| it.replicas).unwrap_or_default();
            replicas.iter().map(Answer::Broker).chain([Answer::Nobody]).collect()
        }
        (_, Answer::Offset(given)) => {
            offsets(decision, case, given).into_iter().map(Answer::Offset).collect()
        }
        _ => vec![Answer::Yes, Answer::No, Answer::Fail],
    };
    let decision = Rc::new(decision.clone());
    answers
        .into_iter()
        .filter(|answer| *answer != given)
        .filter_map(|answer| WhatIf::new(decision.node, case, answer).ok())
        .filter(|what_if| world.check_what_if(*what_if).is_ok())
        .map(|what_if| Attempt { run: None, decision: Rc::clone(&decision), what_if })
        .collect()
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
