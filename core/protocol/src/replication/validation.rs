//! The checks that a leader runs on the size, keys and timestamps of a batch before it appends it.
//!
//! Invariant: one invalid record rejects its whole batch.
//! Source: `UnifiedLog.append`, `analyzeAndValidateRecords`, `LogValidator.validateKey`, `validateTimestamp`; KIP-32,
//! KIP-937.
//!
//! Left out: a topic's `compression.type`, so a broker never recompresses a batch. The size limits do not apply to
//! what coordinators write, because their records are not laid out as in Kafka.

use crate::config::TimestampType;
use crate::log_config::LogConfig;
use crate::record::{Record, RecordAttributes};
use crate::sizes::{MARKER_BYTES, record_bytes};
use crate::time::{Time, Timestamp};
use crate::wire::ErrorCode;
use alloc::vec::Vec;

/// The size assumed for the value of a record that a coordinator writes.
const COORDINATOR_VALUE_BYTES: u32 = 24;

impl LogConfig {
    /// Why a leader whose clock reads `now` rejects this record, if it does.
    pub fn rejects(&self, record: &Record, now: Time) -> Option<ErrorCode> {
        let now = Timestamp::of(now);
        let timestamp = record.timestamp;
        let is_checked = self.timestamp_type == TimestampType::CreateTime && !timestamp.is_none();
        if record.is_control() {
            None
        } else if self.policy.compacts() && record.key.is_empty() {
            Some(ErrorCode::InvalidRecord)
        } else {
            let is_outside = now.since(timestamp) > self.timestamp_before_max
                || timestamp.since(now) > self.timestamp_after_max;
            (is_checked && is_outside).then_some(ErrorCode::InvalidTimestamp)
        }
    }
}

/// Validates a batch and returns its records as they will be appended.
pub(super) fn validate(
    batch: &[Record],
    config: &LogConfig,
    is_internal: bool,
    now: Time,
) -> Result<Vec<Record>, ErrorCode> {
    let mut records: Vec<Record> = Record::indexed(batch).collect();
    let bytes: u64 =
        records.iter().filter(|record| !is_internal && !record.is_control()).map(Record::bytes).sum();
    if bytes > u64::from(config.max_message_bytes) {
        return Err(ErrorCode::MessageTooLarge);
    }
    // An invalid timestamp takes precedence over other errors (`LogValidator.processRecordErrors`).
    let errors = records.iter().filter_map(|record| config.rejects(record, now));
    if let Some(error) = errors.max_by_key(|&error| error == ErrorCode::InvalidTimestamp) {
        return Err(error);
    }
    // A batch of one-byte records may exceed a segment, so that tiny segments work with any `batch.size`.
    let has_sizes = records.first().is_some_and(|record| record.size.is_some());
    if has_sizes && config.roll.most > 0 && bytes > u64::from(config.roll.most) {
        return Err(ErrorCode::RecordListTooLarge);
    }
    if config.timestamp_type == TimestampType::LogAppendTime {
        for record in &mut records {
            record.timestamp = Timestamp::of(now);
            record.marks = record.marks.with(RecordAttributes::LOG_APPEND_TIME);
        }
    }
    Ok(records)
}

/// Gives a record that this broker writes itself a timestamp, and a size if the run has record sizes.
pub(super) fn complete(record: &mut Record, has_sizes: bool, now: Time) {
    let key = record.key.as_bytes().len() as u32;
    let size = if record.is_control() { MARKER_BYTES } else { record_bytes(key, COORDINATOR_VALUE_BYTES) };
    record.size = has_sizes.then_some(size);
    record.timestamp = Timestamp::of(now);
}
