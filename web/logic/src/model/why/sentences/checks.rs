//! The conditions of a card's checks and values. A check is a question, so what can be false is its tick and its numbers.

use super::truth::Truth;
use crate::i18n::decision::Fact;
use kraftscope_core::decision::{Check, Decision, Origin, Question, Status, Value};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::note::Note;

pub(super) fn holds(check: &Check, truth: &Truth<'_>, decision: &Decision) -> bool {
    let is_marked_right = check.status == Status::NotReached
        || answer(check).is_none_or(|yes| yes == (check.status == Status::Passed));
    is_marked_right && check.operands.iter().all(|it| is_true(it.origin, it.value, it.node, truth, decision))
}

/// Reads a deciding value by its English label, so that a number beside the wrong label fails.
pub(super) fn is_labelled_right(fact: &Fact, truth: &Truth<'_>, decision: &Decision) -> bool {
    let Ok(number) = fact.value.parse::<u64>() else { return true };
    let node = |name: &str| NodeId::parse(&name.to_lowercase().replace(' ', "-")).ok();
    let owner = |suffix: &str| fact.label.strip_suffix(suffix).and_then(node);
    let offset = Value::Offset(Offset(number));
    let (origin, value, other) = match fact.label.as_str() {
        "The high watermark is" => (Origin::HighWatermark, offset, None),
        "The leader took over at" => (Origin::EpochStart, offset, None),
        "Needed for a majority" => (Origin::Majority, Value::Number(number), None),
        _ if let Some(owner) = owner("’s log ends at") => (Origin::LogEnd, offset, Some(owner)),
        _ if let Some(owner) = fact.label.strip_prefix("Log end reported by ").and_then(node) => {
            (Origin::FetchOffset, offset, Some(owner))
        }
        _ => return true,
    };
    is_true(origin, value, other.filter(|it| *it != decision.node), truth, decision)
}

/// The answer that a reader would derive from the two numbers beside a question.
fn answer(check: &Check) -> Option<bool> {
    use Question::*;
    let [a, b] = &check.operands[..] else { return None };
    let order = number(a.value)?.cmp(&number(b.value)?);
    Some(match check.question {
        EpochNewer | OwnEpochReplicated => order.is_gt(),
        // ZooKeeper expires a session only at its next tick.
        SessionCurrent if b.origin == Origin::Setting("zookeeper.session.timeout.ms") => {
            return order.is_lt().then_some(true);
        }
        EpochKnown | SessionCurrent | CaughtUpRecently | WithinEpoch => order.is_le(),
        FetchedSinceStart | HasWholeLog | SameLeaderEpoch | SameVersion | NextSequence | SharesEpoch
        | SameRecordEpoch | HasItsEpoch => order.is_eq(),
        _ => order.is_ge(),
    })
}

fn number(value: Value) -> Option<u64> {
    match value {
        Value::Number(number) => Some(number),
        Value::Offset(offset) => Some(offset.0),
        Value::Epoch(epoch) => Some(epoch.0.into()),
        Value::Span(span) => Some(span.0),
        _ => None,
    }
}

/// Compares the offsets, epochs and majorities that a node reports with its state.
fn is_true(
    origin: Origin,
    value: Value,
    other: Option<NodeId>,
    truth: &Truth<'_>,
    decision: &Decision,
) -> bool {
    let log = decision.partition;
    let own = || [&truth.before, &truth.after].map(|state| state.peer(decision.node, log));
    match (origin, value, other) {
        (Origin::LogEnd, Value::Offset(end), None) => is_between(end, own().map(|it| it.end)),
        (Origin::LogEnd, Value::Offset(end), Some(sender)) => {
            truth.of_sender(sender, log, |it| it.end == end)
        }
        (Origin::FetchOffset, Value::Offset(end), Some(follower)) => truth.has_had(follower, log, end),
        (Origin::HighWatermark, Value::Offset(hw), None) if log.is_some() => {
            is_between(hw, own().map(|it| it.hw))
        }
        (Origin::EpochStart, Value::Offset(start), None) => {
            // A restarted broker can take over again in the same epoch.
            let took_over =
                |note| matches!(note, Note::BecameLeader { epoch_start, .. } if epoch_start == start);
            own().iter().any(|it| it.epoch_start() == start)
                || truth.past().any(|it| it.node == Some(decision.node) && took_over(it.note))
        }
        (Origin::Majority, Value::Number(size), _) => size == truth.members(log).len() as u64 / 2 + 1,
        _ => true,
    }
}

fn is_between<T: Copy + Ord>(value: T, [a, b]: [T; 2]) -> bool {
    (a.min(b)..=a.max(b)).contains(&value)
}
