//! The per-record errors in a Produce response (KIP-467), for a batch that the simulated leader rejected.
//!
//! Source: `LogValidator.validateKey`, `validateTimestamp`, `processRecordErrors`.

use super::text;
use crate::cluster::State;
use kafka_protocol::messages::produce_response::BatchIndexAndErrorMessage;
use kraftscope_core::log_config::LogConfig;
use kraftscope_core::record::Record;
use kraftscope_core::time::{Span, Timestamp};
use kraftscope_core::wire::ErrorCode;

/// The errors of the invalid records in a batch for `partition`, and the message for the whole batch.
pub(super) fn of(
    state: &State,
    config: &LogConfig,
    partition: &str,
    batch: &[Record],
) -> (Vec<BatchIndexAndErrorMessage>, String) {
    let now = state.time();
    let unix = state.calendar.unix(Timestamp::of(now));
    let millis = |limit: Span| if limit.0 == u64::MAX { i64::MAX } else { limit.as_millis() as i64 };
    let range =
        (unix - millis(config.timestamp_before_max), unix.wrapping_add(millis(config.timestamp_after_max)));
    let mut has_invalid_timestamp = false;
    let errors = batch.iter().flat_map(|series| series.each()).filter_map(|record| {
        let index = record.stamp.index;
        let why = match config.rejects(&record, now)? {
            ErrorCode::InvalidTimestamp => {
                has_invalid_timestamp = true;
                format!(
                    "Timestamp {} of message with offset {index} is out of range. The timestamp should be \
                     within [{}, {}]",
                    state.calendar.unix(record.timestamp),
                    range.0,
                    range.1
                )
            }
            _ => format!("Compacted topic cannot accept message without key in topic partition {partition}"),
        };
        Some((index, why))
    });
    let errors: Vec<(u16, String)> = errors.collect();
    let first =
        errors.iter().take(3).map(|(index, why)| format!("RecordError(batchIndex={index}, message='{why}')"));
    let message = match has_invalid_timestamp {
        true => String::from("One or more records have been rejected due to invalid timestamp"),
        false => format!(
            "One or more records have been rejected due to {} record errors in total, and only showing the \
             first three errors at most: [{}]",
            errors.len(),
            first.collect::<Vec<_>>().join(", ")
        ),
    };
    let error = |(index, why): &(u16, String)| {
        BatchIndexAndErrorMessage::default()
            .with_batch_index(i32::from(*index))
            .with_batch_index_error_message(Some(text(why)))
    };
    (errors.iter().map(error).collect(), message)
}
