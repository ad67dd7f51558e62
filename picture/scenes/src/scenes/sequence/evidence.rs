//! What a decision rests on, read from its operands.
//!
//! An operand that describes another node's log came in a message, which the sequence must show. An operand that only
//! the deciding node knows, such as a timer or the ELR, goes into a label.

use super::recording::{Event, Recording};
use super::traffic;
use kraftscope_core::decision::{Conclusion, Decision, Operand, Origin, Question, Value};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_words::caption::distinct;

fn operands(decision: &Decision) -> impl Iterator<Item = &Operand> {
    decision.checks.iter().flat_map(|check| &check.operands)
}

/// The events that a decision in event `index` relies on: each follower's copy of the records, and its confirmation.
pub(super) fn sources(recording: &Recording, index: usize, decision: &Decision) -> Vec<usize> {
    let earlier = || (recording.first..=index).rev().map(|index| (index, &recording.events[index]));
    let mut found = Vec::new();
    for operand in operands(decision).filter(|operand| operand.origin == Origin::FetchOffset) {
        let (Some(follower), Value::Offset(reported)) = (operand.node, operand.value) else { continue };
        let needed = match decision.result {
            Value::Offset(needed) if needed > reported => continue,
            Value::Offset(needed) => {
                let reports =
                    earlier().filter_map(|(index, event)| Some((index, report(event, follower, decision)?)));
                found.extend(reports.take_while(|(_, end)| *end >= needed).last().map(|(index, _)| index));
                needed
            }
            _ => reported,
        };
        let is_copy = |note: &Note| match *note {
            Note::RecordsReplicated { base, count, .. } => base < needed && needed <= base.plus(count.into()),
            _ => false,
        };
        if decision.partition.is_some() {
            let copy =
                earlier().find(|(_, event)| event.node == Some(follower) && event.notes.iter().any(is_copy));
            found.extend(copy.map(|(index, _)| index));
        }
    }
    found
}

/// The end of its log that a follower reports to the deciding node in this event.
fn report(event: &Event, follower: NodeId, decision: &Decision) -> Option<Offset> {
    event.transfer.as_ref().filter(|transfer| transfer.route() == [follower, decision.node])?.delivery()?;
    traffic::reported_end(event.message()?, decision.partition)
}

/// The replicas that have the records of a commit, and the number of replicas that count.
pub(super) fn holders(commit: &Decision) -> (Vec<NodeId>, usize) {
    let terms = commit.checks.iter().filter(|check| check.question.is_term());
    let holders = terms.clone().filter(|check| match (check.operands[0].value, commit.result) {
        (Value::Offset(end), Value::Offset(needed)) => end >= needed,
        _ => false,
    });
    (distinct(holders.map(|check| check.node.unwrap_or(commit.node))), terms.count())
}

/// The available replicas that an election without a winner could not choose, and whether it considered the ELR.
pub(super) fn passed_over(election: &Decision) -> Option<(Vec<NodeId>, bool)> {
    if !matches!(election.conclusion, Conclusion::NoLeader | Conclusion::LeaderLost) {
        return None;
    }
    let outsiders = election.checks.iter().filter(|check| {
        let answers = check.operands.iter().map(|operand| operand.value);
        check.question == Question::CanLead && answers.eq([true, false].map(Value::Boolean))
    });
    let outsiders = distinct(outsiders.filter_map(|check| check.node));
    (!outsiders.is_empty())
        .then(|| (outsiders, operands(election).any(|operand| operand.origin == Origin::Elr)))
}

/// The size of an ISR that was too small, and the minimum.
pub(super) fn shortfall(decision: &Decision) -> Option<[u64; 2]> {
    let is_size = |question| matches!(question, Question::EnoughInSync | Question::MinIsrMet);
    let check = decision.checks.iter().find(|check| is_size(check.question))?;
    match (check.operands.first()?.value, check.operands.get(1)?.value) {
        (Value::Number(size), Value::Number(minimum)) if size < minimum => Some([size, minimum]),
        _ => None,
    }
}

/// The node whose timeout a decision acts on, and how long its timer had run.
pub(super) fn silence(decision: &Decision) -> Option<(NodeId, Span)> {
    if !matches!(decision.conclusion, Conclusion::Fenced | Conclusion::SessionExpired | Conclusion::Leaves) {
        return None;
    }
    let deciding = decision.checks.iter().filter(|check| check.decided);
    deciding.flat_map(|check| &check.operands).find_map(|operand| match (operand.origin, operand.value) {
        (Origin::LastContact | Origin::LastCaughtUp, Value::Span(span)) => Some((operand.node?, span)),
        _ => None,
    })
}
