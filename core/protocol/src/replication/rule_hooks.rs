//! Builds the inputs that [`Point::inputs`] lists, for decisions and students' rules, and asks such a rule instead of Kafka's.

use super::disk::ReplicaLog;
use super::leader::{FollowerState, LeaderState};
use super::partition::Partition;
use super::producer_state::BatchMetadata;
use crate::config::Settings;
use crate::decision::{imposed, inputs, report};
use crate::epochs::EpochEnd;
use crate::id::{NodeId, Offset, TopicPartition};
use crate::node::Out;
use crate::rule::{Case, Point, Rule, Value};
use crate::sequence::{BatchHeader, ProducerEpoch, ProducerId, Sequence};
use crate::time::Time;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

/// The leader, all replicas and the maximal ISR, sorted by id. An unknown log end offset is 0.
fn replicas(partition: &Partition, leo: Offset) -> Option<[Value; 3]> {
    let leader = partition.as_leader()?;
    let isr = leader.isr.maximal().sorted();
    let me = isr.iter().find(|&id| leader.follower(id).is_none())?;
    let all = leader.followers.iter().fold(isr, |all, follower| all.with(follower.id)).sorted();
    let replica = |id: NodeId| {
        let follower = leader.follower(id).filter(|follower| follower.leader_epoch == partition.leader_epoch);
        let end = if id == me { leo } else { follower.and_then(|follower| follower.leo).unwrap_or_default() };
        Value::object(&[id.into(), end.into()])
    };
    Some([replica(me), all.iter().map(replica).collect(), isr.iter().map(replica).collect()])
}

/// The new high watermark, between the current one and the log end.
pub(super) fn high_watermark(
    rule: Rule,
    partition: &Partition,
    leo: Offset,
    out: &mut Out,
) -> Option<Offset> {
    rule.offset(watermark_inputs(partition, leo)?, (partition.hw, leo), &mut out.rule_calls)
}

pub(super) fn watermark_inputs(partition: &Partition, leo: Offset) -> Option<Vec<Value>> {
    let [leader, replicas, isr] = replicas(partition, leo)?;
    Some(vec![leader, replicas, isr, partition.hw.into()])
}

fn ask(rule: Rule, inputs: Vec<Value>, out: &mut Out) -> bool {
    let answer = rule.decide(inputs, &mut out.rule_calls);
    report!(by_student(answer));
    answer
}

/// Whether a follower belongs in the ISR. `None` if the run has no such rule.
pub(super) fn is_in_sync(
    settings: &Settings,
    (leader, follower): (&LeaderState, &FollowerState),
    (hw, leo): (Offset, Offset),
    now: Time,
    out: &mut Out,
) -> Option<bool> {
    let rule = settings.rule_for(Point::Isr)?;
    Some(ask(rule, isr_inputs(settings, (leader, follower), (hw, leo), now), out))
}

pub(super) fn isr_inputs(
    settings: &Settings,
    (leader, follower): (&LeaderState, &FollowerState),
    (hw, leo): (Offset, Offset),
    now: Time,
) -> Vec<Value> {
    let since = |then: Option<Time>| {
        then.map_or(Value::Number(f64::INFINITY), |then| (now.since(then).0 / 1000).into())
    };
    vec![
        Value::object(&[
            follower.id.into(),
            leader.isr.committed().contains(follower.id).into(),
            follower.leo.unwrap_or_default().into(),
            since(follower.last_fetch.or(follower.last_caught_up)),
            since(follower.last_caught_up),
        ]),
        Value::object(&[leo.into(), leader.epoch_start.into()]),
        hw.into(),
        (settings.replica_lag_time_max.0 / 1000).into(),
    ]
}

/// Where a follower truncates; a rule that fails keeps the whole log. `None` if the run has no such rule.
pub(super) fn truncation(
    settings: &Settings,
    (own, hw): (&ReplicaLog, Offset),
    reply: EpochEnd,
    out: &mut Out,
) -> Option<Offset> {
    let rule = settings.rule_for(Point::Truncation)?;
    let leo = own.leo();
    let inputs = inputs::truncation(Some(reply), own.epochs.entries(), leo, hw);
    report!(by_student(true));
    Some(rule.offset(inputs, (own.log.start(), leo), &mut out.rule_calls).unwrap_or(leo))
}

/// Where a what-if makes a follower truncate, within its log.
pub(super) fn imposed_truncation(
    settings: &Settings,
    id: TopicPartition,
    own: &ReplicaLog,
    out: &mut Out,
) -> Option<Offset> {
    let answer = imposed(settings.what_if(), Case::Truncation(id), &mut out.rule_calls)?;
    Some(answer.offset()?.clamp(own.log.start(), own.leo()))
}

/// Whether a leader acknowledges the batch from `first` up to, but not including, `end`.
pub(super) fn acknowledges(
    rule: Rule,
    (partition, leo): (&Partition, Offset),
    (first, end): (Offset, Offset),
    min_isr: u32,
    out: &mut Out,
) -> bool {
    replicas(partition, leo).is_some()
        && ask(rule, acknowledgement_inputs(Some((partition, leo)), first..end, min_isr), out)
}

/// The lists are empty where there is no ISR: in a Raft group, or on a broker that no longer leads.
pub(super) fn acknowledgement_inputs(
    hosted: Option<(&Partition, Offset)>,
    batch: Range<Offset>,
    min_isr: u32,
) -> Vec<Value> {
    let known = hosted.and_then(|(partition, leo)| replicas(partition, leo));
    let [_, replicas, isr] = known.unwrap_or_else(|| core::array::from_fn(|_| Value::from_iter([])));
    let hw = hosted.map_or(Value::Null, |(partition, _)| partition.hw.into());
    let batch = Value::object(&[batch.start.into(), batch.end.0.saturating_sub(1).into()]);
    vec![batch, replicas, isr, hw, u64::from(min_isr).into()]
}

/// Whether an idempotent producer's batch of `count` records is a duplicate. `None` if the run has no such rule, or
/// the batch has no sequence number.
pub(super) fn is_duplicate(
    settings: &Settings,
    replica: &ReplicaLog,
    (stamp, count): (BatchHeader, u32),
    out: &mut Out,
) -> Option<bool> {
    let rule = settings.rule_for(Point::Duplicate).filter(|_| stamp.sequence.is_some())?;
    Some(ask(rule, duplicate_inputs(replica, stamp, count), out))
}

/// The offsets of a batch that a student's rule calls a duplicate, although the leader does not remember it, as after a
/// restart. If the rule is wrong and the log lacks the batch, this is the empty range at the log end.
#[cold]
pub(super) fn offsets_in_log(replica: &ReplicaLog, stamp: BatchHeader, count: u32) -> Range<Offset> {
    let leo = replica.leo();
    let mut series = replica.log.series(replica.log.start(), leo);
    match series.find(|(_, entry)| entry.body.stamp == stamp) {
        Some((first, _)) => first..first.plus(count.into()),
        None => leo..leo,
    }
}

pub(super) fn duplicate_inputs(replica: &ReplicaLog, stamp: BatchHeader, count: u32) -> Vec<Value> {
    let batch = |id: ProducerId, epoch: ProducerEpoch, first: Sequence, last: Sequence| {
        [id.0 as f64, epoch.0 as f64, first.0 as f64, last.0 as f64]
            .into_iter()
            .map(Value::Number)
            .collect::<Value>()
    };
    let mut recent: Vec<(&BatchMetadata, ProducerId, ProducerEpoch)> = Vec::new();
    for (&id, entry) in replica.producers.producers().iter() {
        recent.extend(entry.batches().iter().map(|known| (known, id, entry.epoch)));
    }
    crate::sort::by_key(&mut recent, |(known, ..)| known.last_offset);
    let recent = recent
        .iter()
        .map(|&(known, id, epoch)| batch(id, epoch, known.first_sequence(), known.last_sequence));
    let last = stamp.sequence.plus(count.saturating_sub(1));
    vec![batch(stamp.producer_id, stamp.epoch, stamp.sequence, last), recent.collect()]
}
