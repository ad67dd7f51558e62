//! Findings about the records: which are lost or stored twice, and what an acknowledgement is worth.

use super::finding::{Aspect, Finding, MAX_NAMED_RECORDS, Sentence, Tone, Value, say};
use super::observation::{Observation, notes_after};
use crate::cluster::log_of;
use kraftscope_core::check::Acknowledged;
use kraftscope_core::config::Acks;
use kraftscope_core::history::{NoteLog, Replay};
use kraftscope_core::id::{NodeId, NodeKind, Offset, StepId, TopicPartition};
use kraftscope_core::node::Loss;
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::record::Record;
use kraftscope_core::sim::action::Action;
use std::collections::BTreeSet;

/// How many of a log's latest records are searched for duplicates.
const MAX_COMPARED: u64 = 1_000;

pub(super) fn loss(run: &Observation<'_>) -> Option<Finding> {
    let losses = run.losses.as_ref()?;
    let lost = &losses.acknowledged;
    let count: u32 = lost.iter().map(|(_, lost)| lost.record.count).sum();
    let finding = Finding::new(Aspect::Loss);
    if count > 0 {
        let headline = say("lost").with("n", count);
        return Some(
            finding
                .row("lost", count)
                .says(Tone::Harm, headline)
                .because(cause(run, lost))
                .because(visibility(run, lost)),
        );
    }
    if run.leader().is_none() {
        // The checker finds a loss only when the next leader takes over.
        let mut notes = notes_after(run.history, StepId(0));
        let is_damaged =
            notes.any(|log| matches!(log.note, Note::Crashed { lost: 1.., .. } | Note::DiskReplaced { .. }));
        return (!is_damaged && run.acks == Some(Acks::All)).then(|| finding.row("lost", 0_u32));
    }
    Some(match losses.unnoticed {
        0 if run.acks == Some(Acks::Zero) => finding.row("unnoticed", 0_u32),
        0 => finding.row("lost", 0_u32).says(Tone::Normal, say("kept")).because(resend(run)),
        count => finding
            .row("unnoticed", count)
            .says(Tone::Harm, say("unnoticed").with("n", count))
            .because(say("rule.acks-0")),
    })
}

fn cause(run: &Observation<'_>, lost: &[(TopicPartition, Acknowledged)]) -> Option<Sentence> {
    let own = run.row()?.partition;
    let leader = run.leader().filter(|_| lost.iter().all(|(partition, _)| *partition == own))?;
    let first = lost.first()?;
    let damage = run.history.interventions().iter().find_map(|done| {
        let key = match done.action {
            Action::Crash(node, Loss::Unflushed | Loss::AtMost(_)) if node == leader => "lost.power",
            Action::ReplaceDisk(node) if node == leader => "lost.disk",
            _ => return None,
        };
        (held_before(run, done.event, leader, first) && !held_before(run, done.event.next(), leader, first))
            .then_some(key)
    });
    let is_unclean = notes_after(run.history, StepId(0)).any(|log| {
        let Note::LeaderElected {
            partition, leader: elected, replicas, choice: LeaderChoice::Unclean, ..
        } = log.note
        else {
            return false;
        };
        partition == own
            && elected == leader
            && replicas.iter().any(|node| held_before(run, log.event, node, first))
    });
    let is_unreplicated = lost.iter().all(|(_, lost)| !lost.by_all);
    let key = damage.or(is_unclean.then_some("lost.unclean")).or(is_unreplicated.then_some("lost.acks-1"))?;
    Some(say(key).with("node", leader).with("records", names(run, lost.iter().map(|(_, lost)| lost.record))))
}

/// Whether a broker had the record just before this event.
fn held_before(
    run: &Observation<'_>,
    event: StepId,
    broker: NodeId,
    (partition, lost): &(TopicPartition, Acknowledged),
) -> bool {
    log_of(Replay::before(run.history, event).sim(), broker, *partition)
        .is_some_and(|log| log.holds(lost.offset, &lost.record))
}

/// Whether consumers could read the first of the lost records.
fn visibility(run: &Observation<'_>, lost: &[(TopicPartition, Acknowledged)]) -> Option<Sentence> {
    let first = lost.first()?;
    let commits = |log: &NoteLog| match (log.note, log.node) {
        (
            Note::HighWatermarkAdvanced { partition, from, to, .. }
            | Note::RaftCommitted { partition, from, to, .. },
            Some(node),
        ) => {
            partition == first.0
                && (from..to).contains(&first.1.offset)
                && held_before(run, log.event.next(), node, first)
        }
        _ => false,
    };
    if notes_after(run.history, StepId(0)).any(commits) {
        return Some(say("lost.committed"));
    }
    // A later record of the same log cannot have been committed before the first.
    let is_one_tail = lost.windows(2).all(|pair| {
        pair[0].0 == pair[1].0 && pair[0].1.offset.plus(pair[0].1.record.count.into()) == pair[1].1.offset
    });
    is_one_tail.then(|| say("lost.uncommitted"))
}

/// The producer has sent a record again to a leader that was elected meanwhile.
fn resend(run: &Observation<'_>) -> Option<Sentence> {
    let node = run.leader()?;
    let mut later = run.notes().skip_while(|log| !matches!(log.note, Note::BecameLeader { .. }));
    let is_resent =
        later.any(|log| matches!(log.note, Note::BatchSent { leader, attempt: 2.., .. } if leader == node));
    is_resent.then(|| say("kept.resent").with("node", node))
}

/// The values of these series of records, for a sentence.
pub(super) fn names(run: &Observation<'_>, series: impl Iterator<Item = Record>) -> Value {
    let records = series.flat_map(Record::each).take(MAX_NAMED_RECORDS + 1);
    Value::Records(records.map(|record| run.sim().value_of(record.producer, record.value)).collect())
}

pub(super) fn duplicates(run: &Observation<'_>) -> Option<Finding> {
    let log = run.leader_log(run.row()?.partition)?;
    let first = Offset(log.end().0.saturating_sub(MAX_COMPARED)).max(log.start());
    let records = log.singles(first, log.end()).map(|(_, entry)| entry.body);
    let written = records.filter(|record| record.producer.kind() == NodeKind::Producer && !record.is_no_op());
    let mut seen = BTreeSet::new();
    let count = written.filter(|record| !seen.insert((record.producer, record.value))).count() as u32;
    let is_retried = notes_after(run.history, StepId(0))
        .any(|log| matches!(log.note, Note::BatchSent { attempt: 2.., .. }));
    let is_recognised = run.notes().any(|log| matches!(log.note, Note::DuplicateBatch { .. }));
    // After a failover or a stall, the wait matters more than the retry.
    let is_topic = is_recognised
        && run
            .notes()
            .any(|log| matches!(log.note, Note::MessageDropped { .. } | Note::MessageDuplicated { .. }));
    let finding = Finding::new(Aspect::Duplicates).row("twice", count).state(is_topic);
    Some(match count {
        0 if is_topic => finding.says(Tone::Event, say("once")).because(say("rule.idempotence")),
        0 => finding,
        _ => finding
            .says(Tone::Harm, say("twice").with("n", count))
            .because(is_retried.then(|| say("rule.retry"))),
    })
}

/// The acknowledged records of a replicated partition that only its leader has, or else its longest log.
pub(super) fn single_copies(run: &Observation<'_>) -> Option<Finding> {
    let row = run.row().filter(|row| row.replicas.len() > 1)?;
    let log_of = |node| log_of(run.sim(), node, row.partition);
    let holder =
        run.leader().or(row.copies.iter().max_by_key(|copy| copy.log.end).map(|copy| copy.broker))?;
    let others: Vec<_> = row.replicas.without(holder).iter().filter_map(log_of).collect();
    let log = log_of(holder)?;
    let uncopied = log.series(log.start(), log.end()).filter(|(offset, entry)| {
        others.iter().all(|other| other.start() <= *offset && !other.holds(*offset, &entry.body))
    });
    let tail = uncopied.map(|(_, entry)| entry.body);
    let acknowledged = tail.filter(|record| run.sim().promises().holds(record.producer, record.value));
    let count: u32 = acknowledged.map(|record| record.count).sum();
    let finding = Finding::new(Aspect::SingleCopies).row("single", count);
    if count == 0 {
        return Some(finding);
    }
    Some(
        finding
            .says(Tone::Risk, say("single").with("n", count).with("node", holder))
            .because(say("rule.single")),
    )
}

/// A power failure of every replica that has happened to lose nothing.
pub(super) fn outage(run: &Observation<'_>) -> Option<Finding> {
    let actions = run.history.interventions().iter().filter(|done| done.event > run.start.event);
    let has_failed = |node| actions.clone().any(|done| done.action == Action::Crash(node, Loss::Unflushed));
    let finding = Finding::new(Aspect::Outage).says(Tone::Event, say("risk")).because(say("rule.outage"));
    (run.row()?.replicas.iter().all(has_failed) && run.is_intact()).then_some(finding)
}

/// The risk of a weak `acks`, in a run that has got away with it.
pub(super) fn acks(run: &Observation<'_>) -> Option<Finding> {
    let acks = run.acks?;
    let mut finding = Finding::new(Aspect::Acks).state(acks as u32);
    let waited = run.waited.filter(|_| acks != Acks::Zero);
    finding.cell = waited.map(|span| ("waited", span.into()));

    Some(match acks {
        Acks::Zero if run.is_intact() => finding.says(Tone::Normal, say("risk")).because(say("rule.acks-0")),
        Acks::One if run.is_intact() && run.row()?.replicas.len() > 1 => {
            finding.says(Tone::Normal, say("risk")).because(say("rule.acks-1"))
        }
        _ => finding,
    })
}
