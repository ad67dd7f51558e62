//! `Produce`: append as the leader, and with acks=all wait for the high watermark.
//!
//! Invariants: with acks=all, nothing is appended while the committed ISR is below min.insync.replicas; acks 0 and 1
//! skip this check. A successful acks=all response means that the high watermark has passed the batch. A duplicate
//! batch from an idempotent producer is answered with its original offset and not appended. Produce requests on one
//! connection are handled in order, each after the previous one has been answered.
//! Source: `ReplicaManager.appendRecords`, `Partition.appendRecordsToLeader`, `checkEnoughReplicasReachOffset`,
//! `DelayedProduce`, `UnifiedLog.analyzeAndValidateProducerState`, `SocketServer.Processor` (a connection is muted
//! while one of its requests is being handled).
//!
//! A rejected acks=0 produce gets no response. The driver, which owns the connections, closes the producer's instead.

use super::fetch::not_hosted;
use super::manager::ReplicaManager;
use super::partition::{Partition, Role};
use super::purgatory::{DelayedBatch, DelayedProduce};
use super::read::refuse;
use super::verification::Verification;
use super::{duplicates, seam, validation};
use crate::config::{Acks, CleanupPolicy};
use crate::decision::{Conclusion, Question, check, report};
use crate::id::{Correlation, NodeId, Offset, TopicPartition};
use crate::metadata::image::{Image, TopicImage};
use crate::node::{Out, Timer};
use crate::note::Note;
use crate::record::{Entry, Record, RecordAttributes};
use crate::sequence::BatchHeader;
use crate::time::Time;
use crate::wire::{ErrorCode, Message, ProduceBatch, ProduceRequest, ProduceResponse, ProduceResult};
use alloc::vec::Vec;
use serde::Serialize;

/// A produce request that is queued behind an earlier one on the same connection.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub(crate) struct HeldProduce {
    pub(super) from: NodeId,
    correlation: Correlation,
    request: ProduceRequest,
    #[serde(skip_serializing_if = "Option::is_none")]
    verification: Option<Verification>,
}

impl ReplicaManager {
    pub(super) fn on_produce(
        &mut self,
        now: Time,
        image: &Image,
        (from, correlation): (NodeId, Correlation),
        request: ProduceRequest,
        verification: Option<Verification>,
        out: &mut Out,
    ) {
        let waits = self.is_busy_with(from) || self.held_back.iter().any(|held| held.from == from);
        if waits && !request.from_many {
            let verification = verification.or_else(|| Verification::of(self, &request));
            self.held_back.push_back(HeldProduce { from, correlation, request, verification });
        } else {
            self.handle_produce(now, image, (from, correlation), request, verification, out);
        }
    }

    /// Whether this producer has a request that is waiting for the ISR.
    fn is_busy_with(&self, producer: NodeId) -> bool {
        self.produces.iter().any(|(_, produce)| produce.from == producer)
    }

    /// Handles the queued produce requests that are no longer blocked, unless the broker has just halted.
    pub(super) fn serve_held_back(&mut self, now: Time, image: &Image, out: &mut Out) {
        while let Some(next) = self.held_back.iter().position(|held| !self.is_busy_with(held.from))
            && !out.exits()
            && let Some(HeldProduce { from, correlation, request, verification }) =
                self.held_back.remove(next)
        {
            self.handle_produce(now, image, (from, correlation), request, verification, out);
        }
    }

    fn handle_produce(
        &mut self,
        now: Time,
        image: &Image,
        (from, correlation): (NodeId, Correlation),
        request: ProduceRequest,
        verification: Option<Verification>,
        out: &mut Out,
    ) {
        let mut batches = Vec::with_capacity(request.batches.len());
        for batch in &request.batches {
            report!(begin(Procedure::Write, Some(batch.partition)).subject(Some(from)));
            let verified = verification
                .as_ref()
                .map_or(Ok(()), |verification| verification.check(self, batch.partition));
            let appended = verified
                .map_err(|error| refuse(Question::TransactionOpen, error))
                .and_then(|()| self.append_to_leader(now, image, batch, request.acks, out));
            if let Err(error) = appended {
                report!(refuse(Conclusion::WriteRefused, error));
                out.note(Note::ProduceRefused { partition: batch.partition, producer: from, error });
            }
            batches.push(self.first_answer(image, batch, appended));
        }
        let is_refused = |batch: &&DelayedBatch| batch.required.is_none();
        let refused: Vec<_> = batches.iter().filter(is_refused).map(|batch| batch.result.partition).collect();
        let produce = DelayedProduce { from, correlation, batches };
        match request.acks {
            Acks::Zero => {}
            Acks::One => respond(produce, out),
            Acks::All => {
                let key = self.produces.park(produce);
                if !self.maybe_complete_produce(image, key, out) {
                    out.arm(Timer::DelayedProduce(key), request.timeout);
                }
            }
        }
        for batch in request.batches.iter().filter(|batch| !refused.contains(&batch.partition)) {
            self.complete_delayed_requests(image, batch.partition, out);
        }
    }

    /// Appends a coordinator's batch like a produce with acks=all. Returns the log end offset that must commit.
    ///
    /// # Errors
    /// The same as for a produce: not the leader, too few in-sync replicas, a disk failure.
    pub(crate) fn append_as_leader(
        &mut self,
        now: Time,
        image: &Image,
        partition: TopicPartition,
        mut records: Vec<Record>,
        out: &mut Out,
    ) -> Result<Offset, ErrorCode> {
        records
            .iter_mut()
            .for_each(|record| validation::complete(record, self.settings.has_record_sizes(), now));
        let batch = ProduceBatch { partition, records };
        let (_, end) = self.append_to_leader(now, image, &batch, Acks::All, out)?;
        self.complete_delayed_requests(image, partition, out);
        Ok(end)
    }

    /// Appends a batch as the leader. Returns its first offset and the log end after it.
    pub(super) fn append_to_leader(
        &mut self,
        now: Time,
        image: &Image,
        batch: &ProduceBatch,
        acks: Acks,
        out: &mut Out,
    ) -> Result<(Offset, Offset), ErrorCode> {
        let id = batch.partition;
        let bytes = || batch.records.iter().map(Record::bytes).sum();
        let leads = self.partitions.get(&id).is_some_and(Partition::is_leader);
        if self.disk.is_offline(id) || (leads && self.append_fails(id, bytes, out)) {
            return Err(refuse(Question::DiskWorks, ErrorCode::KafkaStorageError));
        }
        let (Some(partition), Some(replica)) =
            (self.partitions.get_mut(&id), self.disk.replicas.get_mut(&id))
        else {
            return Err(refuse(Question::Leads, not_hosted(image, id)));
        };
        let Role::Leader(leader) = &partition.role else {
            return Err(refuse(Question::Leads, ErrorCode::NotLeaderOrFollower));
        };
        report!(passed(Question::DiskWorks, &[]).passed(Question::Leads, &[]));
        let min_isr = image.effective_min_isr(id, &self.settings);
        let raft = self.rafts.is_some();
        if acks == Acks::All && !raft && !has_enough_replicas(leader.isr.committed().len(), min_isr) {
            return Err(ErrorCode::NotEnoughReplicas);
        }
        let mut config = image.log_config(id.topic, &self.settings);
        if raft {
            // Raft groups do not compact, so they accept records without a key.
            config.policy = CleanupPolicy::Delete;
        }
        let is_internal = image.topics.get(&id.topic).is_some_and(TopicImage::is_internal);
        let records = validation::validate(&batch.records, &config, is_internal, now)
            .map_err(|error| refuse(Question::ValidRecords, error))?;
        report!(passed(Question::ValidRecords, &[]));
        let count = Record::count_of(&records);
        let first = batch.records.first();
        let stamp = first.map_or(BatchHeader::NONE, |record| record.stamp);
        let duplicate = duplicates::find(replica, &self.settings, batch, count, out)
            .map_err(|error| refuse(Question::NextBatch, error))?;
        if let Some(offsets) = duplicate {
            report!(
                failed(Question::NextBatch, &[]).offsets(offsets.clone()).finish(Conclusion::AlreadyAppended)
            );
            return Ok((offsets.start, offsets.end));
        }
        report!(offsets(replica.leo()..replica.leo().plus(count.into())).finish(acceptance(acks)));
        let open = replica.producers.transactions().open().get(&stamp.producer_id).copied();
        if raft {
            return self.append_to_group(now, image, id, records, out).ok_or(ErrorCode::NotLeaderOrFollower);
        }
        let base = replica.leo();
        let epoch = partition.leader_epoch;
        replica.roll_if_needed(id, &records, now, &config, out);
        for body in records {
            replica.append(Entry { epoch, body }, now);
        }
        out.note(Note::RecordsAppended { partition: id, base, count, epoch });
        if let Some(record) = first.filter(|record| !record.marks.is_plain()) {
            note_transaction(id, record, base, open, out);
        }
        // With an ISR of one the append commits at once.
        partition.maybe_increment_hw(id, replica.leo(), now, image, &self.settings, out);
        let end = replica.leo();
        self.start_retention_for(id, out);
        Ok((base, end))
    }

    /// The result for a batch right after its append. `required` is the offset that acks=all still waits for.
    fn first_answer(
        &self,
        image: &Image,
        batch: &ProduceBatch,
        appended: Result<(Offset, Offset), ErrorCode>,
    ) -> DelayedBatch {
        let partition = batch.partition;
        let log_start = self.disk.replicas.get(&partition).map(|replica| replica.log_start());
        match appended {
            Ok((base, end)) => {
                let base_offset = Some(base);
                let error = ErrorCode::None;
                let result = ProduceResult { partition, error, base_offset, current_leader: None, log_start };
                DelayedBatch { result, required: Some(end) }
            }
            Err(error) => {
                let refused = ProduceResult {
                    partition,
                    error: ErrorCode::None,
                    base_offset: None,
                    current_leader: None,
                    log_start,
                };
                DelayedBatch { result: self.with_error(image, refused, error), required: None }
            }
        }
    }

    fn with_error(&self, image: &Image, result: ProduceResult, error: ErrorCode) -> ProduceResult {
        let moved = error == ErrorCode::NotLeaderOrFollower;
        let current_leader = if moved { self.leader_hint(image, result.partition) } else { None };
        ProduceResult { error, current_leader, ..result }
    }

    /// Completes the parked produces of `partition` whose outcome is known.
    pub(super) fn complete_produces(&mut self, image: &Image, partition: TopicPartition, out: &mut Out) {
        for key in 0..self.produces.keys_end() {
            if self.produces.get(key).is_some_and(|produce| produce.waits_for(partition))
                && self.maybe_complete_produce(image, key, out)
            {
                out.disarm(Timer::DelayedProduce(key));
            }
        }
    }

    /// Resolves the batches of a parked produce, and responds once none is left waiting.
    fn maybe_complete_produce(&mut self, image: &Image, key: u32, out: &mut Out) -> bool {
        let Some(mut produce) = self.produces.take(key) else { return false };
        for batch in &mut produce.batches {
            let Some(required) = batch.required else { continue };
            if let Some(error) = self.batch_verdict(image, produce.from, &batch.result, required, out) {
                batch.result = self.with_error(image, batch.result, error);
                batch.required = None;
            }
        }
        if produce.is_decided() {
            respond(produce, out);
            return true;
        }
        self.produces.put_back(key, produce);
        false
    }

    /// Times out the unresolved batches of a parked produce. Their records stay in the log.
    pub(super) fn expire_produce(&mut self, image: &Image, key: u32, out: &mut Out) {
        let Some(mut produce) = self.produces.take(key) else { return };
        let producer = produce.from;
        for batch in &mut produce.batches {
            let Some(waiting_for) = batch.required.take() else { continue };
            let partition = batch.result.partition;
            seam::acknowledgement_timeout(self, image, producer, &batch.result, waiting_for);
            batch.result = self.with_error(image, batch.result, ErrorCode::RequestTimedOut);
            let hw = self.partitions.get(&partition).map_or(Offset(0), |state| state.hw);
            out.note(Note::ProduceTimedOut { partition, producer, waiting_for, hw });
        }
        respond(produce, out);
    }
}

fn has_enough_replicas(in_sync: u32, min_isr: u32) -> bool {
    check!(EnoughInSync, in_sync >= min_isr, Isr.is(in_sync), Setting("min.insync.replicas").is(min_isr))
}

const fn acceptance(acks: Acks) -> Conclusion {
    match acks {
        Acks::Zero => Conclusion::AppendedWithoutReply,
        Acks::One => Conclusion::AppendedAndAcknowledged,
        Acks::All => Conclusion::Appended,
    }
}

/// Emits a note when a transaction starts or ends in this log. `open` is the first offset of the producer's previously
/// open transaction.
fn note_transaction(id: TopicPartition, record: &Record, at: Offset, open: Option<Offset>, out: &mut Out) {
    let BatchHeader { producer_id, epoch, .. } = record.stamp;
    if record.is_control() {
        let commit = !record.marks.has(RecordAttributes::ABORT);
        let first = open.unwrap_or(at);
        out.note(Note::TransactionMarkerWritten {
            partition: id,
            producer_id,
            epoch,
            commit,
            first,
            offset: at,
        });
    } else if record.is_transactional() && open.is_none() {
        out.note(Note::TransactionOpened { partition: id, producer_id, epoch, offset: at });
    }
}

fn respond(produce: DelayedProduce, out: &mut Out) {
    let results = produce.batches.iter().map(|batch| batch.result).collect();
    out.respond(produce.from, produce.correlation, Message::ProduceResponse(ProduceResponse { results }));
}
