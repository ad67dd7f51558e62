//! The statements about refused requests, and about clients that have given up.

use super::controllers;
use super::finding::{Analysis, Finding, count};
use crate::caption::distinct;
use crate::story::causes;
use crate::words::Word;
use kraftscope_core::account::{Turn, voters};
use kraftscope_core::node::Command;
use kraftscope_core::wire::ErrorCode;

/// The errors with which the user's requests were refused, or else that some are lost or have no answer yet.
pub(super) fn refusal(analysis: &Analysis<'_>) -> Option<Finding> {
    let refusals = Vec::from_iter(analysis.points.iter().filter_map(|point| match point.turn {
        Turn::Refusal { command, error } => Some((command, error)),
        _ => None,
    }));
    let Some(&(command, error)) = refusals.first() else {
        let lost = analysis.account.lost_requests();
        if lost > 0 {
            return Some(analysis.finding("undelivered", &[count(lost)]));
        }
        let open = analysis.sim().open_requests();
        return (open > 0).then(|| analysis.finding("unanswered", &[count(open)]));
    };
    if refusals.iter().all(|(_, error)| *error == ErrorCode::RequestTimedOut) {
        return Some(timeouts(analysis, refusals.len()));
    }
    let errors = distinct(refusals.iter().map(|(_, error)| error.word(&analysis.words)));
    let finding =
        analysis.finding("refused", &[count(refusals.len()), ("error", analysis.words.join(&errors))]);
    Some(finding.because(cause(analysis, command, error)))
}

/// A request that times out is not refused, and it may have taken effect.
fn timeouts(analysis: &Analysis<'_>, requests: usize) -> Finding {
    if voters(analysis.sim()).same_members(&voters(analysis.account.before())) {
        return analysis.finding("timed-out", &[count(requests)]).because(cause(
            analysis,
            None,
            ErrorCode::RequestTimedOut,
        ));
    }
    let reason = controllers::vacancy(analysis).and_then(|finding| finding.reason);
    analysis.finding("timed-out.voters", &[count(requests)]).because(reason)
}

/// The clients that have given up, with the errors.
pub(super) fn exits(analysis: &Analysis<'_>) -> Option<Finding> {
    let exits = Vec::from_iter(analysis.points.iter().filter_map(|point| match point.turn {
        Turn::Exit { client, error } => Some((client, error)),
        _ => None,
    }));
    let &(_, error) = exits.first()?;
    let clients = distinct(exits.iter().map(|(client, _)| *client));
    let errors = distinct(exits.iter().map(|(_, error)| error.word(&analysis.words)));
    let args = [
        ("nodes", analysis.words.list(&clients)),
        ("error", analysis.words.join(&errors)),
        count(clients.len()),
    ];
    Some(analysis.finding("exit", &args).because(cause(analysis, None, error)))
}

fn cause(analysis: &Analysis<'_>, command: Option<Command>, error: ErrorCode) -> Option<String> {
    Some(analysis.say("remedy.none", &[("text", causes::of(&analysis.words, command, error)?)]))
}
