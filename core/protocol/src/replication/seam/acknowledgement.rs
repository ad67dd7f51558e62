//! The seam of the acknowledgement of an `acks=all` batch.

use super::{ask, replicas};
use crate::config::Settings;
use crate::decision::{imposed, is_reporting, is_seam_active, report};
use crate::id::{NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::replication::acknowledgement::Acknowledgement;
use crate::replication::{Partition, ReplicaManager};
use crate::rule::{Answer, Case, Point, Value};
use crate::wire::{ErrorCode, ProduceResult};
use alloc::vec;
use alloc::vec::Vec;
use core::ops::Range;

/// A batch that waits for its acknowledgement.
struct WaitingBatch<'a> {
    manager: &'a ReplicaManager,
    image: &'a Image,
    producer: NodeId,
    id: TopicPartition,
    offsets: Range<Offset>,
}

/// A student's rule decides whether a leader acknowledges, but not whether it fails the batch otherwise. An override
/// replaces the whole verdict.
#[inline(always)]
pub(in crate::replication) fn acknowledgement(
    manager: &ReplicaManager,
    image: &Image,
    producer: NodeId,
    batch: &ProduceResult,
    end: Offset,
    verdict: Acknowledgement,
    out: &mut Out,
) -> Acknowledgement {
    if !is_seam_active(&manager.settings) {
        return verdict;
    }
    let offsets = batch.base_offset.unwrap_or_default()..end;
    WaitingBatch { manager, image, producer, id: batch.partition, offsets }.reconsider(verdict, out)
}

/// Reports that a batch has timed out, and what it was waiting for.
pub(in crate::replication) fn acknowledgement_timeout(
    manager: &ReplicaManager,
    image: &Image,
    producer: NodeId,
    batch: &ProduceResult,
    end: Offset,
) {
    let offsets = batch.base_offset.unwrap_or_default()..end;
    WaitingBatch { manager, image, producer, id: batch.partition, offsets }.begin_report();
    if manager.settings.rule_for(Point::Acknowledgement).is_some() {
        report!(by_student(false));
    }
    report!(failed(Question::TimeLeft, &[]).refuse(Conclusion::WriteFailed, ErrorCode::RequestTimedOut));
}

/// Whether any follower's progress may complete a batch, as it can under a student's rule.
#[inline]
pub(in crate::replication) fn watches_followers(settings: &Settings) -> bool {
    settings.rule_for(Point::Acknowledgement).is_some()
}

impl WaitingBatch<'_> {
    #[cold]
    fn reconsider(&self, mut verdict: Acknowledgement, out: &mut Out) -> Acknowledgement {
        let settings = &self.manager.settings;
        self.begin_report();
        if let Some(rule) = settings.rule_for(Point::Acknowledgement)
            && let Some((partition, log)) = self.manager.hosted(self.id)
            && partition.is_leader()
        {
            if replicas(partition, log.leo()).is_some() && ask(rule, self.rule_inputs(), out) {
                verdict = Acknowledgement::Acknowledge;
            } else if verdict == Acknowledgement::Acknowledge {
                verdict = Acknowledgement::Wait;
            }
        }
        let case = Case::Acknowledgement(self.id, self.offsets.start);
        let verdict = match imposed(settings.rule_override(), case, &mut out.rule_calls) {
            Some(Answer::Yes) => Acknowledgement::Acknowledge,
            Some(Answer::Fail) => Acknowledgement::Fail(ErrorCode::NotEnoughReplicasAfterAppend),
            Some(_) => Acknowledgement::Wait,
            None => verdict,
        };
        match verdict {
            Acknowledgement::Wait => report!(finish(Conclusion::AcknowledgementWaits)),
            Acknowledgement::Acknowledge => report!(finish(Conclusion::Acknowledged)),
            Acknowledgement::Fail(error) => report!(refuse(Conclusion::WriteFailed, error)),
        }
        verdict
    }

    /// Begins the report with Kafka's checks.
    fn begin_report(&self) {
        if !is_reporting() {
            return;
        }
        let end = self.offsets.end;
        let partition = self.manager.partitions.get(&self.id);
        report!(
            begin(Procedure::Acknowledgement, Some(self.id))
                .subject(Some(self.producer))
                .inputs(self.rule_inputs())
                .offsets(self.offsets.clone())
                .check(Question::Leads, None, Some(partition.is_some_and(Partition::is_leader)), &[])
        );
        self.manager.decide_acknowledgement(self.image, self.id, end);
        if let Some(partition) = partition {
            report!(
                operands(Question::BatchCommitted, &[HighWatermark.is(partition.hw), BatchEnd.is(end)])
                    .compared_isr(partition.maximal_isr(), self.min_isr())
            );
        }
    }

    /// The lists are empty where there is no ISR: in a Raft group, or on a broker that no longer leads.
    fn rule_inputs(&self) -> Vec<Value> {
        let hosted = self.manager.hosted(self.id);
        let known = hosted.and_then(|(partition, log)| replicas(partition, log.leo()));
        let [_, replicas, isr] = known.unwrap_or_else(|| core::array::from_fn(|_| Value::from_iter([])));
        let hw = hosted.map_or(Value::Null, |(partition, _)| partition.hw.into());
        let batch = Value::object(&[self.offsets.start.into(), self.offsets.end.0.saturating_sub(1).into()]);
        vec![batch, replicas, isr, hw, u64::from(self.min_isr()).into()]
    }

    fn min_isr(&self) -> u32 {
        self.image.effective_min_isr(self.id, &self.manager.settings)
    }
}
