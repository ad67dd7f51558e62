//! Why a request was refused, a client gave up or records were harmed, in plain words.
//!
//! The texts are `cause.ERROR` and `outcome.origin.NAME`.

use crate::words::{Word, Words};
use crate::{capital, has};
use kraftscope_core::account::{CommitObstacle, HarmCause, HarmKind, Turn, TurningPoint};
use kraftscope_core::node::Command;
use kraftscope_core::wire::ErrorCode;

/// A clause without the error's code. `None` for an error that has too many causes.
pub(crate) fn of(words: &Words<'_>, command: Option<Command>, error: ErrorCode) -> Option<String> {
    let name = match (command, error) {
        (Some(Command::ResetOffsets { .. }), ErrorCode::UnknownMemberId) => "active-group",
        (Some(Command::ElectLeader { unclean: true, .. }), ErrorCode::ElectionNotNeeded) => "has-leader",
        _ => error.name(),
    };
    let key = format!("cause.{name}");
    has(words.lang, &key).then(|| words.tell(&key, &[]))
}

/// Why a consumer cannot commit its offsets, as a clause.
pub(crate) fn of_commits(words: &Words<'_>, obstacle: CommitObstacle) -> String {
    match obstacle {
        CommitObstacle::Unreachable(node) => {
            words.tell("outcome.commits.unreachable", &[("node", words.node(node))])
        }
        CommitObstacle::OffsetsPartition => words.tell("outcome.commits.partition", &[]),
    }
}

/// The reason for the harms among these points, if they all have the same.
pub(super) fn of_harms(words: &Words<'_>, points: &[TurningPoint]) -> Option<String> {
    let harms =
        points.iter().filter_map(|point| if let Turn::Harm(harm) = &point.turn { Some(harm) } else { None });
    let first = harms.clone().next()?;
    let cause = first.cause.filter(|cause| harms.clone().all(|harm| harm.cause == Some(*cause)))?;
    let count: u64 = harms.filter(|harm| harm.reader == first.reader).map(|harm| harm.count).sum();
    of_harm(words, first.kind, cause, words.tell("outcome.word.them", &[("n", count.to_string())]))
}

/// A sentence that refers to the harmed records as `records`.
pub(crate) fn of_harm(
    words: &Words<'_>,
    kind: HarmKind,
    cause: HarmCause,
    records: String,
) -> Option<String> {
    let node = |id| vec![("node", words.node(id))];
    let pair = |id, other| vec![("node", words.node(id)), ("other", words.node(other))];
    let failure = |id, error: ErrorCode| vec![("node", words.node(id)), ("error", error.word(words))];
    let (key, mut args) = match cause {
        HarmCause::Unreplicated { leader, successor } => ("unreplicated", pair(leader, successor)),
        HarmCause::StaleLeader { leader, successor } => ("stale-leader", pair(leader, successor)),
        HarmCause::UncleanElection { successor } => ("unclean", node(successor)),
        HarmCause::PowerFailure { broker } => ("power", node(broker)),
        HarmCause::EmptyDisk { broker } => ("disk", node(broker)),
        HarmCause::BrokenDisk { broker } => ("broken-disk", node(broker)),
        HarmCause::Truncation { broker } => ("truncated", node(broker)),
        HarmCause::NotDelivered { broker } => ("undelivered", node(broker)),
        HarmCause::Rejected { broker, error } => ("rejected", failure(broker, error)),
        HarmCause::ProducerCrashed { producer } => ("producer", node(producer)),
        HarmCause::RetryWithoutIdempotence { producer } if kind == HarmKind::Reordered => {
            ("overtaken", node(producer))
        }
        HarmCause::RetryWithoutIdempotence { producer } => ("retry", node(producer)),
        HarmCause::NoCommittedOffset { consumer } => ("no-offset", node(consumer)),
        HarmCause::DeletedUnread => ("deleted", Vec::new()),
        HarmCause::OutOfRange { consumer } => ("out-of-range", node(consumer)),
        HarmCause::TopicRecreated { consumer } => ("recreated", node(consumer)),
        HarmCause::PositionPastTruncation => ("past-truncation", Vec::new()),
        HarmCause::Uncommitted { previous, consumer } if previous == consumer => {
            ("uncommitted.own", node(consumer))
        }
        HarmCause::Uncommitted { previous, consumer } => ("uncommitted", pair(previous, consumer)),
        HarmCause::StaleOwner { consumer, owner } => ("stale-owner", pair(consumer, owner)),
        HarmCause::ConsumerRestarted { consumer } => ("restarted", node(consumer)),
        HarmCause::OffsetsReset => ("reset", Vec::new()),
        HarmCause::ManualCommit { consumer } => ("manual", node(consumer)),
        HarmCause::StoredTwice => ("stored-twice", Vec::new()),
        HarmCause::DeliveryTimeout { producer } => ("delivery", node(producer)),
        HarmCause::BlockTimeout { producer } => ("block", node(producer)),
        HarmCause::Error { producer, error } => ("error", failure(producer, error)),
    };
    args.push(("records", records));
    args.push(("acks", u8::from(kind == HarmKind::Lost).to_string()));
    Some(capital(&words.tell(&format!("outcome.origin.{key}"), &args)))
}
