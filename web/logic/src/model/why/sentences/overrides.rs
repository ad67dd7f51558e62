//! The conditions of Kafka's reasons for not giving another answer, `override.reason.…`.

use super::answers::Case;
use super::rules::any;
use super::truth::{Peer, Truth};
use kraftscope_core::decision::Decision;
use kraftscope_core::id::Offset;
use kraftscope_core::rule::{Answer, Override};
use test_support::sentences::Sentence;

const ELECTIONS: [&str; 5] =
    ["elected-preferred", "elected-from-isr", "elected-from-elr", "elected-last-known", "elected-unclean"];

/// The overrides of a decision, each with Kafka's answer. Their offsets are the nearest wrong ones.
pub(super) fn all(truth: &Truth<'_>, decision: &Decision) -> Vec<(Override, Answer)> {
    let Some((case, kafkas)) = decision.case() else { return Vec::new() };
    let mut answers = vec![Answer::Yes, Answer::No, Answer::Fail, Answer::Nobody];
    answers.extend(truth.members(decision.partition).into_iter().map(Answer::Broker));
    if let Some(offset) = kafkas.offset() {
        let end = truth.before.peer(decision.node, decision.partition).end.max(offset);
        answers.extend([Offset(offset.0.saturating_sub(1)), offset.plus(1).min(end)].map(Answer::Offset));
    }
    answers
        .into_iter()
        .filter(|answer| *answer != kafkas)
        .filter_map(|answer| Override::new(decision.node, case, answer).ok())
        .filter(|rule_override| truth.before.sim.world().check_override(*rule_override).is_ok())
        .map(|rule_override| (rule_override, kafkas))
        .collect()
}

pub(super) fn holds(
    sentence: &Sentence,
    truth: &Truth<'_>,
    decision: &Decision,
    answer: Answer,
) -> Option<bool> {
    let Decision { node, partition: log, .. } = *decision;
    let Case { before, after, .. } = &Case::new(truth, decision);
    let subject = decision.subject.unwrap_or(node);
    let any_of = |answers: &[&str]| any(truth, decision, answers);
    let is_outdated =
        || truth.of_sender(subject, log, |it| it.epoch < after.epoch || it.rank() < before.rank());
    let is_unreported = |leader: &Peer| leader.confirmed.iter().any(|(_, end)| *end < answer.offset());
    Some(match sentence.key.strip_prefix("override.reason.")? {
        "vote.no" => any_of(&["vote-granted"]),
        "vote.yes" => after.voted.is_some_and(|it| it != subject) || after.leader.is_some() || is_outdated(),
        "pre-vote.no" => any_of(&["vote-granted.pre-vote"]),
        "pre-vote.yes" => after.leader.is_some() || is_outdated(),
        "leader.anybody" => any_of(&["unclean-allowed"]),
        "leader.broker" | "leader.nobody" => any_of(&ELECTIONS),
        "high-watermark.higher" => {
            is_unreported(before) || is_unreported(after) || any_of(&["watermark-frozen"])
        }
        "high-watermark.lower" => after.hw >= before.hw && Some(after.hw) > answer.offset(),
        "isr.no" => any_of(&["joins", "stays-in"]),
        "isr.yes" => any_of(&["leaves", "stays-out", "broker-active"]),
        "acknowledgement.fail" => decision.offsets.as_ref().is_some_and(|batch| batch.end <= after.end),
        "acknowledgement.no" => any_of(&["acknowledged", "write-failed"]),
        "acknowledgement.yes" => any_of(&["acknowledgement-waits"]),
        "acknowledgement.yes-to-failed" => any_of(&["write-failed"]),
        "truncation.higher" => any_of(&["truncated"]),
        "truncation.lower" => any_of(&["truncated", "log-kept"]),
        _ => return None,
    })
}
