//! Record batches in wire format: validates a producer's batch, and builds the batches that a consumer receives.
//!
//! Invariant: a consumer receives the bytes that the producer sent, except for the base offset, the leader epoch, a
//! `LogAppendTime`, the topic's codec and the records that compaction removed.
//! Source: `DefaultRecordBatch`, `ProduceRequest.validateRecords`, `LogValidator`, `MemoryRecords.filterTo`.
//!
//! Left out: message formats older than v2; the delete horizon in a batch with tombstones.

use crate::codec::{Codec, UnpackError};
use crate::record::{self, RawRecord};
use bytes::Buf;
use kafka_protocol::error::ResponseError;
use kraftscope_core::client::batch::MAX_BATCH_RECORDS;
use kraftscope_core::id::NodeId;
use kraftscope_core::record::{Record, RecordAttributes};
use kraftscope_core::sequence::{BatchHeader, ProducerEpoch, ProducerId, ProducerIdAndEpoch, Sequence};
use kraftscope_core::sizes::BATCH_HEADER_BYTES;
use kraftscope_core::time::Timestamp;
use std::cmp::Ordering;

/// The most that the compressed batches of one request may expand to.
pub(crate) const MAX_UNPACKED_BYTES: usize = 64 << 20;
/// The size of the batch header, in bytes.
const HEADER_BYTES: usize = BATCH_HEADER_BYTES as usize;
/// The byte offsets of header fields. The checksum covers everything after it.
const LENGTH_OFFSET: usize = 8;
const CRC_OFFSET: usize = 17;
const ATTRIBUTES_OFFSET: usize = 21;
const MAX_TIMESTAMP_OFFSET: usize = 35;
const COUNT_OFFSET: usize = 57;
const COMPRESSION: i16 = 7;
const LOG_APPEND_TIME: i16 = 8;
const TRANSACTIONAL: i16 = 0x10;
const CONTROL: i16 = 0x20;

/// The parsed batch header.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Header {
    pub(crate) count: u32,
    pub(crate) producer: ProducerIdAndEpoch,
    pub(crate) sequence: Sequence,
    pub(crate) transactional: bool,
    /// `MaxTimestamp`, in milliseconds.
    pub(crate) latest: i64,
    /// `BaseTimestamp`.
    first: i64,
    codec: Codec,
}

/// Validates the single batch that a producer sends for a partition. Returns its header or a Kafka error code.
pub(crate) fn header(batch: &[u8]) -> Result<Header, ResponseError> {
    if batch.len() < HEADER_BYTES {
        return Err(ResponseError::CorruptMessage);
    }
    if batch[16] != 2 {
        return Err(ResponseError::UnsupportedForMessageFormat);
    }
    let mut fields = &batch[8..];
    let length = fields.get_i32();
    let _epoch = fields.get_i32();
    let _magic = fields.get_i8();
    let crc = fields.get_u32();
    let attributes = fields.get_i16();
    let last = fields.get_i32();
    let first = fields.get_i64();
    let latest = fields.get_i64();
    let id = fields.get_i64();
    let epoch = fields.get_i16();
    let sequence = fields.get_i32();
    let count = fields.get_i32();
    // Only one batch is allowed. A second batch makes the records invalid rather than corrupt.
    match (i64::from(length) + 12).cmp(&(batch.len() as i64)) {
        Ordering::Less if length < 49 => return Err(ResponseError::CorruptMessage),
        Ordering::Less | Ordering::Greater => return Err(ResponseError::InvalidRecord),
        Ordering::Equal => {}
    }
    if crc32c::crc32c(&batch[CRC_OFFSET + 4..]) != crc {
        return Err(ResponseError::CorruptMessage);
    }
    if count < 1 || last != count - 1 {
        return Err(ResponseError::InvalidRecord);
    }
    // Only leaders may write control batches.
    if attributes & CONTROL != 0 {
        return Err(ResponseError::InvalidRecord);
    }
    let count = count as u32;
    if count > MAX_BATCH_RECORDS {
        return Err(ResponseError::MessageTooLarge);
    }
    let (producer, sequence) = match (u32::try_from(id), u16::try_from(epoch), u32::try_from(sequence)) {
        (Ok(id), Ok(epoch), Ok(sequence)) => {
            let producer_id = ProducerId(id);
            let epoch = ProducerEpoch(epoch);
            (ProducerIdAndEpoch { producer_id, epoch }, Sequence(sequence))
        }
        // Some clients send an epoch without a producer id. They are not idempotent.
        _ if id == -1 => (ProducerIdAndEpoch::NONE, Sequence::NONE),
        _ => return Err(ResponseError::InvalidRecord),
    };
    let transactional = attributes & TRANSACTIONAL != 0;
    if transactional && !producer.is_some() {
        return Err(ResponseError::InvalidRecord);
    }
    if attributes & LOG_APPEND_TIME != 0 {
        return Err(ResponseError::InvalidTimestamp);
    }
    let codec = *Codec::ALL.get((attributes & COMPRESSION) as usize).ok_or(ResponseError::CorruptMessage)?;
    Ok(Header { count, producer, sequence, transactional, latest, first, codec })
}

/// Reads the records of a batch with this header, as the simulation sees them. `timestamp` converts a Unix time. Equal
/// records become a series, and serial numbers start at 0. The unpacked size is subtracted from `budget`.
///
/// The records of a compressed batch share its size equally.
pub(crate) fn read(
    batch: &[u8],
    header: &Header,
    producer: NodeId,
    timestamp: impl Fn(i64) -> Timestamp,
    budget: &mut usize,
) -> Result<Vec<Record>, ResponseError> {
    let packed = &batch[HEADER_BYTES..];
    // A batch that fails uses up the budget, because its cost is unknown.
    let limit = if header.codec == Codec::None { 0 } else { std::mem::take(budget) };
    let plain = header.codec.unpack(packed, limit).map_err(|error| match error {
        UnpackError::Corrupt => ResponseError::CorruptMessage,
        UnpackError::TooLarge => ResponseError::MessageTooLarge,
    })?;
    *budget += limit.saturating_sub(plain.len());
    let share = packed.len() as u32 / header.count;
    let larger = packed.len() as u32 % header.count;
    let mut left = &plain[..];
    let mut records = Vec::<Record>::new();
    for index in 0..header.count {
        let raw = RawRecord::read(&mut left).filter(|raw| raw.offset_delta == i64::from(index));
        let raw = raw.ok_or(ResponseError::InvalidRecord)?;
        let size = if header.codec == Codec::None {
            raw.bytes.len() as u32
        } else {
            share + u32::from(index < larger)
        };
        let next = Record {
            stamp: BatchHeader::of(header.producer, header.sequence, index as u16),
            marks: if raw.is_tombstone() { RecordAttributes::TOMBSTONE } else { RecordAttributes::PLAIN },
            size: Some(size),
            timestamp: timestamp(header.first.wrapping_add(raw.timestamp_delta)),
            ..Record::new(raw.key_token(), producer, index)
        };
        match records.last_mut() {
            Some(last) if last.slice(last.count, 1) == next => last.count += 1,
            _ => records.push(next),
        }
    }
    if left.is_empty() { Ok(records) } else { Err(ResponseError::InvalidRecord) }
}

/// A copy of a valid batch with only the records whose index passes `keeps`. It still spans the same offsets.
pub(crate) fn filter(batch: &[u8], keeps: impl Fn(u32) -> bool) -> Option<Vec<u8>> {
    let header = header(batch).ok()?;
    let plain = header.codec.unpack(&batch[HEADER_BYTES..], MAX_UNPACKED_BYTES).ok()?;
    let mut left = &plain[..];
    let mut kept = Vec::new();
    let mut count = 0_u32;
    let mut latest = -1;
    for index in 0..header.count {
        let raw = RawRecord::read(&mut left)?;
        if keeps(index) {
            kept.extend_from_slice(raw.bytes);
            count += 1;
            latest = latest.max(header.first.wrapping_add(raw.timestamp_delta));
        }
    }
    let mut filtered = [&batch[..HEADER_BYTES], &header.codec.pack(&kept)?].concat();
    put(&mut filtered, COUNT_OFFSET, &count.to_be_bytes());
    put(&mut filtered, MAX_TIMESTAMP_OFFSET, &latest.to_be_bytes());
    seal(&mut filtered);
    Some(filtered)
}

/// A copy of a valid batch with another codec. `None` if it already has that codec.
pub(crate) fn recompress(batch: &[u8], header: &Header, codec: Codec) -> Option<Vec<u8>> {
    if header.codec == codec {
        return None;
    }
    let plain = header.codec.unpack(&batch[HEADER_BYTES..], MAX_UNPACKED_BYTES).ok()?;
    let mut copy = [&batch[..HEADER_BYTES], &codec.pack(&plain)?].concat();
    copy[ATTRIBUTES_OFFSET + 1] &= !(COMPRESSION as u8);
    copy[ATTRIBUTES_OFFSET + 1] |= codec as u8;
    seal(&mut copy);
    Some(copy)
}

/// Gives all records of a batch the leader's time.
pub(crate) fn set_log_append_time(batch: &mut [u8], time: i64) {
    batch[ATTRIBUTES_OFFSET + 1] |= LOG_APPEND_TIME as u8;
    put(batch, MAX_TIMESTAMP_OFFSET, &time.to_be_bytes());
    seal(batch);
}

fn put(batch: &mut [u8], offset: usize, field: &[u8]) {
    batch[offset..offset + field.len()].copy_from_slice(field);
}

/// Sets the length and the checksum of a batch.
fn seal(batch: &mut [u8]) {
    put(batch, LENGTH_OFFSET, &(batch.len() as u32 - 12).to_be_bytes());
    put(batch, CRC_OFFSET, &crc32c::crc32c(&batch[ATTRIBUTES_OFFSET..]).to_be_bytes());
}

/// Appends the batch to `to` with the given base offset and leader epoch.
pub(crate) fn place(batch: &[u8], (offset, epoch): (u64, u32), to: &mut Vec<u8>) {
    let begin = to.len();
    to.extend_from_slice(batch);
    to[begin..begin + 8].copy_from_slice(&offset.to_be_bytes());
    to[begin + 12..begin + 16].copy_from_slice(&epoch.to_be_bytes());
}

/// Builds a single-record batch for a record that did not come from a real client. `by` is its producer if the record
/// is transactional.
pub(crate) fn single_record(
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    time: i64,
    by: ProducerIdAndEpoch,
) -> Vec<u8> {
    let attributes = if by.is_some() { TRANSACTIONAL } else { 0 };
    build(attributes, by, (1, 1), time, &record::encode(key, value))
}

/// Builds the control batch for a transaction marker (`EndTransactionMarker`, `ControlRecordType`).
pub(crate) fn txn_marker(
    producer: ProducerIdAndEpoch,
    commit: bool,
    coordinator_epoch: u32,
    time: i64,
) -> Vec<u8> {
    let key = [0, 0, 0, u8::from(commit)];
    let value = [&[0, 0][..], &coordinator_epoch.to_be_bytes()].concat();
    let records = record::encode(Some(&key), Some(&value));
    build(TRANSACTIONAL | CONTROL, producer, (1, 1), time, &records)
}

/// Builds an empty batch that spans `offsets` offsets, so that consumers skip records removed by compaction.
pub(crate) fn empty(offsets: u32) -> Vec<u8> {
    build(0, ProducerIdAndEpoch::NONE, (offsets, 0), -1, &[])
}

fn build(
    attributes: i16,
    producer: ProducerIdAndEpoch,
    (offsets, count): (u32, u32),
    time: i64,
    records: &[u8],
) -> Vec<u8> {
    let (id, epoch) = match producer.is_some() {
        true => (i64::from(producer.producer_id.0), producer.epoch.0 as i16),
        false => (-1, -1),
    };
    let mut covered = Vec::new();
    covered.extend(attributes.to_be_bytes());
    covered.extend((offsets.max(1) - 1).to_be_bytes());
    covered.extend([time.to_be_bytes(), time.to_be_bytes(), id.to_be_bytes()].concat());
    covered.extend(epoch.to_be_bytes());
    covered.extend((-1_i32).to_be_bytes());
    covered.extend(count.to_be_bytes());
    covered.extend_from_slice(records);
    let mut batch = [&[0; 16][..], &[2, 0, 0, 0, 0], &covered].concat();
    seal(&mut batch);
    batch
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::rng::Rng;

    fn records(batch: &[u8]) -> Result<Vec<Record>, ResponseError> {
        let mut budget = 1 << 20;
        read(batch, &header(batch)?, NodeId::producer(1), Timestamp, &mut budget)
    }

    /// A batch of 50 records with ten keys, dated a millisecond apart.
    fn compressed(codec: Codec) -> Vec<u8> {
        let record = |index: u8| {
            let mut record = record::encode(Some(&[b'a' + index % 10]), Some(b"some value"));
            record[2] = 2 * index;
            record[3] = 2 * index;
            record
        };
        let plain: Vec<u8> = (0..50).flat_map(record).collect();
        build(
            codec as i16,
            ProducerIdAndEpoch::NONE,
            (50, 50),
            1000,
            &codec.pack(&plain).expect("compressed"),
        )
    }

    /// Source: MemoryRecordsTest.testFilterToPreservesPartitionLeaderEpoch, testFilterTo.
    #[test]
    fn a_compressed_batch_is_read_and_filtered_record_by_record() {
        for codec in Codec::ALL {
            let batch = compressed(codec);
            let read = records(&batch).expect("records");
            assert_eq!((read[13].key.as_str(), read[13].timestamp), ("d", Timestamp(1013)));
            assert_eq!(read.iter().map(Record::bytes).sum::<u64>(), batch.len() as u64, "{codec:?}");
            let filtered = filter(&batch, |index| [7, 40].contains(&index)).expect("filtered");
            let plain = codec.unpack(&filtered[HEADER_BYTES..], 1000).expect("unpacked");
            let mut left = &plain[..];
            let offsets: Vec<i64> =
                std::iter::from_fn(|| RawRecord::read(&mut left)).map(|raw| raw.offset_delta).collect();
            assert_eq!(
                (offsets, &filtered[MAX_TIMESTAMP_OFFSET..][..8]),
                (vec![7, 40], &1040_i64.to_be_bytes()[..])
            );
        }
    }

    /// The checksum is repaired, so that the mutations reach the codecs and the record parser.
    #[test]
    fn mutated_compressed_batches_are_read_or_rejected() {
        let rounds =
            std::env::var("KRAFTSCOPE_ROUNDS").ok().and_then(|rounds| rounds.parse().ok()).unwrap_or(2000);
        let mut rng = Rng::new(7);
        for codec in Codec::ALL {
            let valid = compressed(codec);
            let mut rejected = 0;
            for _ in 0..rounds {
                let mut batch = valid.clone();
                for _ in 0..=rng.below(3) {
                    let at = ATTRIBUTES_OFFSET + rng.below((batch.len() - ATTRIBUTES_OFFSET) as u32) as usize;
                    match rng.below(5) {
                        0 => batch.truncate(at.max(HEADER_BYTES)),
                        1 => batch.insert(at, rng.below(256) as u8),
                        2 => batch[at] = [0, 127, 128, 255][rng.below(4) as usize],
                        _ => batch[at] ^= 1 << rng.below(8),
                    }
                }
                seal(&mut batch);
                match records(&batch) {
                    Ok(_) => assert!(filter(&batch, |index| index % 2 == 0).is_some(), "{codec:?}"),
                    Err(_) => rejected += 1,
                }
            }
            assert!(0 < rejected && rejected < rounds, "{codec:?}: {rejected}");
        }
    }

    /// Source: DefaultRecordBatchTest.testInvalidCrc, testInvalidRecordSize.
    #[test]
    fn headers_are_parsed_and_corrupt_batches_are_rejected() {
        let batch = single_record(Some(b"key-1"), Some(b"hello"), 17, ProducerIdAndEpoch::NONE);
        let read = header(&batch).expect("a batch");
        assert_eq!((read.count, read.producer.is_some()), (1, false));
        let record = records(&batch).expect("records")[0];
        assert_eq!(
            (record.key.as_str(), record.timestamp, record.bytes()),
            ("key-1", Timestamp(17), batch.len() as u64)
        );
        let mut broken = batch.clone();
        *broken.last_mut().expect("bytes") ^= 1;
        assert_eq!(header(&broken), Err(ResponseError::CorruptMessage));
        assert_eq!(header(&batch[..40]), Err(ResponseError::CorruptMessage));
        let two = [batch.clone(), batch].concat();
        assert_eq!(
            header(&two),
            Err(ResponseError::InvalidRecord),
            "a produce request has one batch per partition"
        );
    }

    #[test]
    fn the_library_decodes_the_batches_that_we_encode() {
        use kafka_protocol::records::RecordBatchDecoder;
        let mut placed = Vec::new();
        place(&single_record(None, Some(b"x"), 5, ProducerIdAndEpoch::NONE), (40, 3), &mut placed);
        let set = RecordBatchDecoder::decode(&mut bytes::Bytes::from(placed)).expect("a batch");
        let record = &set.records[0];
        assert_eq!((record.offset, record.partition_leader_epoch, record.timestamp), (40, 3, 5));
        assert_eq!((record.key.as_deref(), record.value.as_deref()), (None, Some(&b"x"[..])));
    }

    /// Source: EndTransactionMarkerTest, ControlRecordType.
    #[test]
    fn a_transaction_marker_is_a_control_batch_with_its_producers_id() {
        use kafka_protocol::records::RecordBatchDecoder;
        let producer = ProducerIdAndEpoch { producer_id: ProducerId(1000), epoch: ProducerEpoch(3) };
        for (commit, kind) in [(false, 0), (true, 1)] {
            let mut placed = Vec::new();
            place(&txn_marker(producer, commit, 7, 5), (40, 3), &mut placed);
            assert!(header(&placed).is_err(), "producers may not write control batches");
            let set = RecordBatchDecoder::decode(&mut bytes::Bytes::from(placed)).expect("a batch");
            let record = &set.records[0];
            assert!(record.control && record.transactional);
            assert_eq!((record.producer_id, record.producer_epoch, record.offset), (1000, 3, 40));
            assert_eq!(record.key.as_deref(), Some(&[0, 0, 0, kind][..]));
            assert_eq!(record.value.as_deref(), Some(&[0, 0, 0, 0, 0, 7][..]));
        }
    }
}
