//! Chooses the sentence that answers a card's question.

use super::key;
use kraftscope_core::decision::{Conclusion, Decision, Question, RuleKind, Status, Value};

/// The key of a decision's answer.
pub(super) fn answer_key(decision: &Decision) -> String {
    if decision.by_student {
        return "decision.student.conclusion".to_owned();
    }
    if let Some(question) = reason(decision) {
        return key("because", question.name());
    }
    let is_alone = decision.formula.as_ref().is_some_and(|formula| formula.terms.len() == 1);
    let variant = match decision.conclusion {
        Conclusion::VoteGranted if decision.rule == RuleKind::PreVote => ".pre-vote",
        Conclusion::WatermarkAdvanced if is_alone => ".alone",
        _ => "",
    };
    key("conclusion", decision.conclusion.name()) + variant
}

/// The failed check that has a sentence of its own.
pub(super) fn reason(decision: &Decision) -> Option<Question> {
    use Question::*;
    let mut failed = decision.checks.iter().filter(|check| check.status == Status::Failed);
    failed.find_map(|check| {
        let names_itself = check.operands.first().is_some_and(|it| it.value == Value::Node(decision.node));
        let has_sentence = match check.question {
            SharesEpoch => decision.conclusion == Conclusion::Truncated,
            _ if !check.decided => false,
            LeaderSilent if names_itself => return Some(NotLeading),
            LeaderStays => decision.rule == RuleKind::Timeout,
            Leads => decision.conclusion != Conclusion::WriteFailed,
            OwnEpochReplicated => decision.conclusion == Conclusion::CommitWaits,
            EpochCurrent | LastEpochRecent | LeaderSilent | LogLongEnough | NotCampaigning | NotLeading
            | VoteAvailable => true,
            BrokerActive | EnoughInSync | OperatorAllows | OwnWatermark | TimeLeft | UncleanAllowed => true,
            _ => false,
        };
        has_sentence.then_some(check.question)
    })
}
