//! A leader's decision whether an `acks=all` batch is acknowledged, fails or keeps waiting.
//!
//! Source: `Partition.checkEnoughReplicasReachOffset`, `DelayedProduce`.

use super::fetch::not_hosted;
use super::manager::ReplicaManager;
use super::read::refuse;
use super::rule_hooks;
use crate::decision::{Question, check, imposed, is_reporting, meets_min_isr, report};
use crate::id::{NodeId, Offset, TopicPartition};
use crate::metadata::image::Image;
use crate::node::Out;
use crate::rule::{Answer, Case, Point};
use crate::wire::{ErrorCode, ProduceResult};

impl ReplicaManager {
    /// The outcome of a batch that ends at `required`; `None` while it must wait.
    pub(super) fn verdict(&self, image: &Image, id: TopicPartition, required: Offset) -> Option<ErrorCode> {
        let Some(partition) = self.partitions.get(&id) else {
            return Some(refuse(Question::Leads, not_hosted(image, id)));
        };
        let Some(leader) = partition.as_leader() else {
            return Some(refuse(Question::Leads, ErrorCode::NotLeaderOrFollower));
        };
        report!(passed(Question::Leads, &[]));
        if !check!(
            BatchCommitted,
            partition.hw >= required,
            HighWatermark.is(partition.hw),
            BatchEnd.is(required)
        ) {
            return None;
        }
        let min_isr = image.effective_min_isr(id, &self.settings);
        let enough = self.rafts.is_some() || meets_min_isr(leader.isr.maximal(), min_isr);
        Some(if enough { ErrorCode::None } else { ErrorCode::NotEnoughReplicasAfterAppend })
    }

    /// Like [`Self::verdict`], for a producer's batch, which a student's rule or a what-if may decide instead.
    #[inline]
    pub(super) fn batch_verdict(
        &self,
        image: &Image,
        producer: NodeId,
        batch: &ProduceResult,
        required: Offset,
        out: &mut Out,
    ) -> Option<ErrorCode> {
        let id = batch.partition;
        if is_reporting() {
            self.begin_acknowledgement(image, producer, batch, required);
        }
        let mut verdict = self.verdict(image, id, required);
        if let Some(rule) = self.settings.rule_for(Point::Acknowledgement)
            && let Some((partition, log)) = self.hosted(id)
            && partition.is_leader()
        {
            let offsets = (batch.base_offset.unwrap_or_default(), required);
            let min_isr = image.effective_min_isr(id, &self.settings);
            verdict = if rule_hooks::acknowledges(rule, (partition, log.leo()), offsets, min_isr, out) {
                Some(ErrorCode::None)
            } else {
                verdict.filter(|error| !error.is_none())
            };
        }
        let case = Case::Acknowledgement(id, batch.base_offset.unwrap_or_default());
        let verdict = match imposed(self.settings.what_if(), case, &mut out.rule_calls) {
            Some(Answer::Yes) => Some(ErrorCode::None),
            Some(Answer::Fail) => Some(ErrorCode::NotEnoughReplicasAfterAppend),
            Some(_) => None,
            None => verdict,
        };
        match verdict {
            None => report!(finish(Conclusion::AcknowledgementWaits)),
            Some(ErrorCode::None) => report!(finish(Conclusion::Acknowledged)),
            Some(error) => report!(refuse(Conclusion::WriteFailed, error)),
        }
        verdict
    }

    /// Reports that a batch has timed out, and what it was waiting for.
    #[cold]
    pub(super) fn report_timeout(
        &self,
        image: &Image,
        producer: NodeId,
        batch: &ProduceResult,
        required: Offset,
    ) {
        self.begin_acknowledgement(image, producer, batch, required);
        if self.settings.rule_for(Point::Acknowledgement).is_some() {
            report!(by_student(false));
        } else {
            self.verdict(image, batch.partition, required);
        }
        report!(failed(Question::TimeLeft, &[]).refuse(Conclusion::WriteFailed, ErrorCode::RequestTimedOut));
    }

    #[cold]
    fn begin_acknowledgement(
        &self,
        image: &Image,
        producer: NodeId,
        batch: &ProduceResult,
        required: Offset,
    ) {
        let id = batch.partition;
        let offsets = batch.base_offset.unwrap_or_default()..required;
        let hosted = self.hosted(id).map(|(partition, log)| (partition, log.leo()));
        let min_isr = image.effective_min_isr(id, &self.settings);
        report!(
            begin(Procedure::Acknowledgement, Some(id))
                .subject(Some(producer))
                .inputs(rule_hooks::acknowledgement_inputs(hosted, offsets.clone(), min_isr))
                .offsets(offsets)
        );
    }
}
