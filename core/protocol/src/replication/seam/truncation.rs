//! The seam of a follower's truncation.

use crate::config::Settings;
use crate::decision::{Procedure, imposed, inputs, is_seam_active, report};
use crate::epochs::EpochEnd;
use crate::id::{Offset, TopicPartition};
use crate::node::Out;
use crate::replication::truncation::{EpochReply, decide_truncation};
use crate::replication::{Partition, ReplicaLog};
use crate::rule::{Answer, Case, Point};

/// A student's rule decides if the leader has named an epoch; if it fails, the follower keeps its whole log. An override
/// can name any offset within the log.
pub(in crate::replication) fn truncation(
    partition: &Partition,
    id: TopicPartition,
    replica: &ReplicaLog,
    reply: EpochReply,
    settings: &Settings,
    verdict: Offset,
    out: &mut Out,
) -> Offset {
    if !is_seam_active(settings) {
        return verdict;
    }
    let start = replica.log.start();
    let leo = replica.leo();
    let epoch_end = if let EpochReply::EpochEnd(end) = reply { Some(end) } else { None };
    begin_report(Procedure::Truncation, partition, id, replica, epoch_end);
    let mut to = decide_truncation(replica, partition.hw, reply);
    match reply {
        EpochReply::EpochEnd(leader) => {
            report!(epoch_ends(replica.end_offset_for(leader.epoch), leader, leo))
        }
        EpochReply::OffsetOnly(end) => report!(leader_epoch_end(end, leo)),
        EpochReply::UnknownEpoch => {
            report!(term(Question::OwnWatermark, HighWatermark.is(partition.hw), leo))
        }
    }
    if epoch_end.is_some()
        && let Some(rule) = settings.rule_for(Point::Truncation)
    {
        let inputs = inputs::truncation(epoch_end, replica.epochs.entries(), leo, partition.hw);
        report!(by_student(true));
        to = rule.offset(inputs, (start, leo), &mut out.rule_calls).unwrap_or(leo);
    }
    if let Some(Answer::Offset(offset)) =
        imposed(settings.rule_override(), Case::Truncation(id), &mut out.rule_calls)
    {
        to = offset.clamp(start, leo);
    }
    report!(finish_truncation(leo, to.min(leo)));
    to
}

/// Reports a truncation to the high watermark, unless the log has never had a record.
pub(in crate::replication) fn watermark_truncation(
    partition: &Partition,
    id: TopicPartition,
    replica: &ReplicaLog,
) {
    let leo = replica.leo();
    if leo == Offset(0) {
        return;
    }
    begin_report(Procedure::WatermarkTruncation, partition, id, replica, None);
    report!(
        term(Question::OwnEnd, LogEnd.is(leo), leo)
            .term(Question::OwnWatermark, HighWatermark.is(partition.hw), leo)
            .finish_truncation(leo, partition.hw.min(leo))
    );
}

/// Reports that a follower whose log is longer than the leader's truncates or `halts`.
pub(in crate::replication) fn out_of_range_truncation(
    partition: &Partition,
    id: TopicPartition,
    replica: &ReplicaLog,
    leader_end: Offset,
    halts: bool,
) {
    let leo = replica.leo();
    begin_report(Procedure::OutOfRangeTruncation, partition, id, replica, None);
    report!(term(Question::OwnEnd, LogEnd.is(leo), leo));
    report!(term(Question::LeaderEnd, LogEnd.is(leader_end).in_field("Offset"), leo));
    if halts {
        report!(result(leo.into()).finish(Conclusion::Halted));
    } else {
        report!(finish_truncation(leo, leader_end));
    }
}

fn begin_report(
    procedure: Procedure,
    partition: &Partition,
    id: TopicPartition,
    replica: &ReplicaLog,
    reply: Option<EpochEnd>,
) {
    report!(
        begin(procedure, Some(id))
            .subject(partition.as_follower().and_then(|following| following.leader))
            .inputs(inputs::truncation(reply, replica.epochs.entries(), replica.leo(), partition.hw))
    );
}
