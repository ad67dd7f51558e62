//! Where a rule takes an override's answer instead of Kafka's, and which decisions allow that.

use super::{Conclusion, Decision, Procedure, Value, is_reporting, report};
use crate::config::Settings;
use crate::rule::{Answer, Case, Override, RuleCall};
use crate::wire::ErrorCode;
use alloc::vec::Vec;

/// Whether a seam may have something to do: a report, a student's rule or an override.
#[inline(always)]
pub(crate) fn is_seam_active(settings: &Settings) -> bool {
    settings.rule.is_some() || is_reporting()
}

/// The answer that replaces Kafka's in this case, if any. The caller must act on it, because it is recorded in `calls`
/// and in the open decision.
#[inline]
pub(crate) fn imposed(
    rule_override: Option<Override>,
    case: Case,
    calls: &mut Vec<RuleCall>,
) -> Option<Answer> {
    let rule_override = rule_override.filter(|rule_override| rule_override.case == case)?;
    calls.push(Override::call());
    report!(rule_override(rule_override));
    Some(rule_override.answer)
}

impl Decision {
    /// The case with which an override can replace this decision, and the answer that the node gave.
    pub fn case(&self) -> Option<(Case, Answer)> {
        // Every change of a partition confirms its leader, but that is no election.
        let has_no_choice = matches!(self.conclusion, Conclusion::IsrChangePending | Conclusion::LeaderKept)
            || self.error == Some(ErrorCode::RequestTimedOut);
        if self.is_review || has_no_choice {
            return None;
        }
        let case = match self.procedure {
            Procedure::Vote => Case::Vote(self.subject?),
            Procedure::PreVote => Case::PreVote(self.subject?),
            Procedure::Leader => Case::Leader(self.partition?),
            Procedure::HighWatermark => Case::HighWatermark(self.partition?),
            Procedure::IsrExpansion | Procedure::IsrShrink => Case::Isr(self.partition?, self.subject?),
            Procedure::Acknowledgement => {
                Case::Acknowledgement(self.partition?, self.offsets.as_ref()?.start)
            }
            Procedure::Truncation => Case::Truncation(self.partition?),
            _ => return None,
        };
        let answer = match (case, self.result) {
            (Case::Leader(_), _) => self.subject.map_or(Answer::Nobody, Answer::Broker),
            _ if self.conclusion == Conclusion::WriteFailed => Answer::Fail,
            (_, Value::Offset(offset)) => Answer::Offset(offset),
            (_, Value::Boolean(true)) => Answer::Yes,
            _ => Answer::No,
        };
        Some((case, answer))
    }
}
