//! A student's rule for duplicate batches.

use super::ask;
use crate::config::Settings;
use crate::id::Offset;
use crate::node::Out;
use crate::replication::disk::ReplicaLog;
use crate::replication::producer_state::BatchMetadata;
use crate::rule::{Point, Value};
use crate::sequence::{BatchHeader, ProducerEpoch, ProducerId, Sequence};
use crate::sort::Order;
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

/// Whether an idempotent producer's batch of `count` records is a duplicate. `None` if the run has no such rule, or
/// the batch has no sequence number.
pub(in crate::replication) fn is_duplicate(
    settings: &Settings,
    replica: &ReplicaLog,
    (stamp, count): (BatchHeader, u32),
    out: &mut Out,
) -> Option<bool> {
    let rule = settings.rule_for(Point::Duplicate)?;
    if stamp.sequence.is_some() {
        Some(ask(rule, duplicate_inputs(replica, stamp, count), out))
    } else {
        None
    }
}

/// The offsets of a batch that a student's rule calls a duplicate, although the leader does not remember it, as after a
/// restart. If the rule is wrong and the log lacks the batch, this is the empty range at the log end.
#[cold]
pub(in crate::replication) fn offsets_in_log(
    replica: &ReplicaLog,
    stamp: BatchHeader,
    count: u32,
) -> Range<Offset> {
    let leo = replica.leo();
    let mut series = replica.log.series(replica.log.start(), leo);
    match series.find(|(_, entry)| entry.body.stamp == stamp) {
        Some((first, _)) => first..first.plus(count.into()),
        None => leo..leo,
    }
}

pub(in crate::replication) fn duplicate_inputs(
    replica: &ReplicaLog,
    stamp: BatchHeader,
    count: u32,
) -> Vec<Value> {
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
    recent.order_by(|(known, ..)| known.last_offset);
    let recent = recent
        .iter()
        .map(|&(known, id, epoch)| batch(id, epoch, known.first_sequence(), known.last_sequence));
    let last = stamp.sequence.plus(count.saturating_sub(1));
    vec![batch(stamp.producer_id, stamp.epoch, stamp.sequence, last), recent.collect()]
}
