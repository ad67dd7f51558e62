//! The sizes of records and batches in Kafka's message format v2.
//!
//! Source: `DefaultRecordBatch.RECORD_BATCH_OVERHEAD`, `DefaultRecord.sizeInBytes`, `recordSizeUpperBound`,
//! `ByteUtils.sizeOfVarint`.
//!
//! Left out: headers. A simulated record's timestamp delta takes one byte, although Kafka needs two from 64 ms on.

/// The size of a batch header, in bytes.
pub const BATCH_HEADER_BYTES: u32 = 61;
/// The size of a transaction marker without its batch header.
pub(crate) const MARKER_BYTES: u32 = 17;
/// The largest value that a simulated producer can send, in bytes.
pub const MAX_VALUE_BYTES: u32 = 1 << 30;
/// `DefaultRecord.MAX_RECORD_OVERHEAD`: the length, attributes, timestamp delta and offset delta at their longest.
const MAX_RECORD_OVERHEAD: u32 = 21;

/// The size of a non-negative number as a zigzag varint.
const fn varint(number: u32) -> u32 {
    (u32::BITS + 1 - number.leading_zeros()).div_ceil(7)
}

/// The key and the value with their lengths, and the count of headers.
const fn contents(key: u32, value: u32) -> u32 {
    varint(key) + key + varint(value) + value + 1
}

/// The extra bytes in the offset delta of the record at `index` of a batch, and the next index that needs more.
pub(crate) const fn offset_delta(index: u32) -> (u32, u32) {
    let bytes = varint(index);
    (bytes - 1, 1 << (7 * bytes - 1))
}

/// The size of an uncompressed record at the start of a batch, whose key and value have these sizes.
pub(crate) const fn record_bytes(key: u32, value: u32) -> u32 {
    let body = 3 + contents(key, value);
    varint(body) + body
}

/// The producer's estimate for a batch with only this record, which it checks against `max.request.size`.
pub(crate) const fn upper_bound(key: u32, value: u32) -> u32 {
    BATCH_HEADER_BYTES + MAX_RECORD_OVERHEAD + contents(key, value)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Source: Kafka 4.4, where a segment with one two-byte record has 70 bytes, and a producer reports a record of
    /// 1,100,000 bytes as "1100088 bytes when serialized".
    #[test]
    fn sizes_match_a_real_broker_and_producer() {
        assert_eq!(BATCH_HEADER_BYTES + record_bytes(0, 2), 70);
        assert_eq!(upper_bound(0, 1_100_000), 1_100_088);
        assert_eq!([0, 63, 64, 8191, 8192].map(varint), [1, 1, 2, 2, 3]);
    }
}
