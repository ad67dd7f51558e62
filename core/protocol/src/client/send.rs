//! The application's `send`: wait for metadata, check the record's size, then wait for memory.
//!
//! Invariant: once a send waits for memory, later sends wait behind it, as they do in a single application thread.
//! Source: `KafkaProducer.doSend`, `waitOnMetadata`, `ensureValidRecordSize`, `BufferPool.allocate`.
//!
//! Left out: when a send of several records times out, all of its remaining records fail. An application's loop would
//! wait again for each. A record is dated when it enters a batch, not when its send began to wait for memory.

use super::accumulator::ProducerRecord;
use super::producer::{BlockedSend, MAX_RECORDS_PER_SEND, Producer, Target};
use crate::config::Settings;
use crate::id::{CallId, TopicId, TopicPartition};
use crate::node::{Command, CommandResult, Out};
use crate::note::Note;
use crate::record::{Record, RecordAttributes};
use crate::sizes::{MAX_VALUE_BYTES, record_bytes, upper_bound};
use crate::time::{Time, Timestamp};
use crate::wire::ErrorCode;

impl Producer {
    /// Handles one of the commands that send records.
    pub(super) fn on_send(&mut self, call: CallId, command: Command, now: Time, out: &mut Out) {
        let one = |topic, partition, key| BlockedSend {
            partition,
            call: Some(call),
            ..BlockedSend::one(Target::Id(topic), key, now)
        };
        let send = match command {
            Command::Send { topic, partition, key, count } => {
                BlockedSend { count, ..one(topic, partition, key) }
            }
            Command::SendValue { topic, partition, key, value } => {
                BlockedSend { value, ..one(topic, partition, key) }
            }
            Command::SendTombstone { topic, partition, key } => {
                BlockedSend { marks: RecordAttributes::TOMBSTONE, ..one(topic, partition, key) }
            }
            Command::SendWith { topic, partition, key, value, count, options } => {
                BlockedSend { value, count, options, ..one(topic, partition, key) }
            }
            _ => return out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest)),
        };
        if send.count > MAX_RECORDS_PER_SEND {
            out.reply(call, CommandResult::Refused(ErrorCode::InvalidRequest));
        } else if self.is_send_allowed() {
            self.send(send);
        } else {
            out.reply(call, CommandResult::Refused(ErrorCode::InvalidTxnState));
        }
    }

    pub(super) fn send(&mut self, send: BlockedSend) {
        if self.resolve(&send).is_none() {
            self.network.metadata.request_update_now();
        }
        self.blocked.push(send);
    }

    /// Appends the waiting sends and runs the sender, and repeats that while the sender frees memory that a send needs.
    pub(super) fn unblock_and_send(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        loop {
            self.unblock(settings, now, out);
            let used = self.accumulator.memory();
            self.run_sender(settings, now, out);
            if self.blocked.is_empty() || self.accumulator.memory() == used {
                return;
            }
        }
    }

    /// Appends the sends that have the metadata and memory they need, and fails those that have waited for
    /// `max.block.ms`.
    pub(super) fn unblock(&mut self, settings: &Settings, now: Time, out: &mut Out) {
        if self.blocked.is_empty() {
            return;
        }
        let mut waiting = core::mem::take(&mut self.blocked);
        let mut has_memory = true;
        waiting.retain_mut(|send| {
            let topic = self.resolve(send);
            let outcome = match topic {
                Some(topic) if has_memory => self.append(topic, send, settings, now, out),
                _ => None,
            };
            let timed_out = outcome.is_none() && now.since(send.since) >= settings.max_block;
            match (outcome, topic) {
                (Some(_), _) => {}
                (None, Some(topic)) if timed_out => {
                    out.note(Note::BufferExhausted { topic, count: send.count, timeout: settings.max_block });
                    self.fail_transaction(ErrorCode::RequestTimedOut, now, out);
                }
                (None, Some(_)) => has_memory = false,
                (None, None) if timed_out => {}
                (None, None) => self.network.metadata.request_update(),
            }
            let outcome = outcome.or(timed_out.then_some(CommandResult::Refused(ErrorCode::RequestTimedOut)));
            outcome.inspect(|&outcome| self.finish(send, outcome, now, out)).is_none()
        });
        self.blocked = waiting;
    }

    /// Whether a send is waiting for `buffer.memory`. No batch lingers then (`RecordAccumulator.batchReady`).
    pub(super) fn waits_for_memory(&self) -> bool {
        self.blocked.iter().any(|send| self.resolve(send).is_some())
    }

    /// The topic of `send`, once its metadata is known and the requested partition exists.
    fn resolve(&self, send: &BlockedSend) -> Option<TopicId> {
        let metadata = &self.network.metadata;
        let topic = match send.target {
            Target::Id(topic) => topic,
            Target::Name(name) => metadata.topic_named(name)?,
        };
        let partition = TopicPartition { topic, partition: send.partition.unwrap_or(0) };
        metadata.partitions.contains_key(&partition).then_some(topic)
    }

    /// The size of one of these records in a batch, and the estimate for it before compression.
    fn sizes(&self, send: &BlockedSend, settings: &Settings) -> (Option<u32>, u32) {
        if !settings.has_record_sizes() {
            return (None, 1);
        }
        let value =
            send.options.size.or(self.spec.size).unwrap_or(settings.record_bytes).min(MAX_VALUE_BYTES);
        let value = if send.marks.has(RecordAttributes::TOMBSTONE) { 0 } else { value };
        let key = send.key.as_bytes().len() as u32;
        let hundredths =
            u64::from(record_bytes(key, value)) * u64::from(self.spec.compression.unwrap_or(100));
        (Some(hundredths.div_ceil(100) as u32), upper_bound(key, value))
    }

    /// Appends the records of `send`. Returns `None` if some of them have to wait for memory.
    fn append(
        &mut self,
        topic: TopicId,
        send: &mut BlockedSend,
        settings: &Settings,
        now: Time,
        out: &mut Out,
    ) -> Option<CommandResult> {
        self.want(topic);
        let (size, bytes) = self.sizes(send, settings);
        let for_buffer = bytes <= settings.max_request_size;
        let limit = if for_buffer { settings.buffer_memory } else { settings.max_request_size };
        // A batch cannot be allocated at all if `batch.size` exceeds `buffer.memory`.
        let memory = bytes.max(settings.batch_records);
        if !for_buffer || memory > limit {
            let bytes = if for_buffer { memory } else { bytes };
            out.note(Note::RecordTooLarge { topic, count: send.count, bytes, limit, for_buffer });
            self.fail_transaction(ErrorCode::MessageTooLarge, now, out);
            return Some(CommandResult::Refused(ErrorCode::MessageTooLarge));
        }
        let marks = match self.transaction.is_some() {
            true => send.marks.with(RecordAttributes::TRANSACTIONAL),
            false => send.marks,
        };
        let timestamp = Timestamp(
            Timestamp::of(now).0.saturating_add(self.clock_offset).saturating_add(send.options.dated),
        );
        while send.count > 0 {
            // One-byte records stay apart, so that programs written for them never meet a series.
            let count = if size.is_some() { send.count } else { 1 };
            let plain = Record::new(send.key, self.id, self.next_value);
            let record = Record { marks, count, size, timestamp, payload: send.value, ..plain };
            let record = ProducerRecord { topic, partition: send.partition, record };
            let (_, count) =
                self.accumulator.try_append((record, memory), &self.network.metadata, settings, now, out);
            if count == 0 {
                return None;
            }
            if !send.value.is_empty() {
                self.values.extend((0..count).map(|nth| (plain.value.wrapping_add(nth), send.value)));
            }
            self.next_value = self.next_value.wrapping_add(count);
            send.count -= count;
            send.since = now;
        }
        Some(CommandResult::Done)
    }

    /// Starts tracking this topic's leaders (`ProducerMetadata.add`).
    fn want(&mut self, topic: TopicId) {
        let metadata = &mut self.network.metadata;
        if let Some(&name) = metadata.topics.get(&topic)
            && !metadata.wanted.contains(&name)
        {
            metadata.wanted.push(name);
        }
    }

    fn finish(&mut self, send: &BlockedSend, outcome: CommandResult, now: Time, out: &mut Out) {
        if let CommandResult::Refused(error) = outcome {
            self.failed = self.failed.saturating_add(send.count);
            self.last_error = error;
        }
        match send.call {
            Some(call) => out.reply(call, outcome),
            None => self.set_interval(self.spec.interval, now),
        }
    }
}
