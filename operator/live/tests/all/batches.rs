//! Builds record batches as a producer would.

use bytes::{Bytes, BytesMut};
use kafka_protocol::records::{Compression, Record, RecordBatchEncoder, RecordEncodeOptions, TimestampType};

/// A producer id, epoch and base sequence number.
pub(crate) type Producer = (i64, i16, i32);

/// A non-idempotent producer.
pub(crate) const NO_PRODUCER: Producer = (-1, -1, -1);

/// A batch with these values, no keys and a fixed timestamp in the past.
pub(crate) fn batch(producer: Producer, values: &[&str]) -> Bytes {
    written(producer, values, false)
}

/// Like [`batch`], but transactional.
#[allow(dead_code, reason = "not every test has transactions")]
pub(crate) fn transactional(producer: Producer, values: &[&str]) -> Bytes {
    written(producer, values, true)
}

fn written((producer_id, producer_epoch, sequence): Producer, values: &[&str], transactional: bool) -> Bytes {
    let record = |(offset, value): (i64, &&str)| Record {
        transactional,
        control: false,
        delete_horizon: false,
        partition_leader_epoch: -1,
        producer_id,
        producer_epoch,
        timestamp_type: TimestampType::Creation,
        offset,
        sequence: sequence.wrapping_add(offset as i32),
        timestamp: 17,
        key: None,
        value: Some(Bytes::copy_from_slice(value.as_bytes())),
        headers: Default::default(),
    };
    let records: Vec<Record> = (0..).zip(values).map(record).collect();
    let mut bytes = BytesMut::new();
    let options = RecordEncodeOptions { version: 2, compression: Compression::None };
    RecordBatchEncoder::encode(&mut bytes, &records, &options).expect("a batch");
    bytes.freeze()
}
