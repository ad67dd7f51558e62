//! The text of a `Produce` request: `produce all 30s ; orders-0 17 producer=1000/0 sequence=5 ; 3 key-1 ; 1 key-2`.
//!
//! A part that starts with a partition begins a batch and gives the serial number of its first record. A part that
//! starts with a number adds that many equal records to the batch, with consecutive serial and sequence numbers. Their
//! `size` and `time` are those of the previous part of the batch unless they are given.

use super::fields::{Entries, Reader, Word, Writer};
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::client::batch::MAX_BATCH_RECORDS;
use kraftscope_protocol::client::external::MAX_REQUEST_RECORDS;
use kraftscope_protocol::id::{NodeId, Text};
use kraftscope_protocol::record::{Record, RecordAttributes};
use kraftscope_protocol::sequence::{BatchHeader, ProducerIdAndEpoch, Sequence};
use kraftscope_protocol::sizes::MAX_VALUE_BYTES;
use kraftscope_protocol::wire::{ProduceBatch, ProduceRequest};

/// Reads the fields that follow a record count. `record` has the fields that come from the batch.
fn parse_record(part: &mut Reader<'_>, record: Record, previous: &Record) -> Result<Record, String> {
    let key = part.value("key")?;
    let marks =
        if part.flag("tombstone") { record.marks.with(RecordAttributes::TOMBSTONE) } else { record.marks };
    let size = part.option("size")?.unwrap_or(previous.size);
    if size > Some(MAX_VALUE_BYTES) {
        return Err(format!("the size of a record must be at most {MAX_VALUE_BYTES}"));
    }
    let timestamp = part.option("time")?.unwrap_or(previous.timestamp);
    Ok(Record { key, marks, size, timestamp, ..record })
}

/// Writes the fields for [`parse_record`].
fn show_record(text: &mut Writer<'_>, record: &Record, previous: &Record) {
    text.value(&record.key).flag("tombstone", record.is_tombstone());
    text.option("size", Some(&record.size).filter(|size| **size != previous.size));
    text.option("time", Some(&record.timestamp).filter(|time| **time != previous.timestamp));
}

pub(super) fn parse(
    client: NodeId,
    head: &mut Reader<'_>,
    entries: &mut Entries<'_>,
) -> Result<ProduceRequest, String> {
    let acks = head.value("acks")?;
    let timeout = head.value("timeout")?;
    let id = head.option("transactional.id")?;
    let names = entries.names;
    let mut batches: Vec<ProduceBatch> = Vec::new();
    // The first record of the current batch, without a key, size or timestamp.
    let mut first = Record::NO_OP;
    let mut total = 0;
    entries.read(|part| {
        let word = part.word("partition or record count")?;
        if word.contains('-') {
            batches.push(ProduceBatch { partition: Word::parse(word, names)?, records: Vec::new() });
            first = parse_batch(client, part)?;
            return Ok(());
        }
        let batch =
            batches.last_mut().ok_or("records must follow a batch, as in '; orders-0 17 ; 3 key-1'")?;
        let previous = batch.records.last().copied().unwrap_or(Record { count: 0, ..first });
        let begin = u32::from(previous.stamp.index) + previous.count;
        let count = u32::parse(word, names)?;
        if count == 0 || count > (MAX_BATCH_RECORDS - begin).min(MAX_REQUEST_RECORDS - total) {
            return Err(format!(
                "a batch has 1 to {MAX_BATCH_RECORDS} records, and a request at most {MAX_REQUEST_RECORDS}"
            ));
        }
        total += count;
        batch.records.push(parse_record(part, first.slice(begin, count), &previous)?);
        Ok(())
    })?;
    if batches.is_empty() || batches.iter().any(|batch| batch.records.is_empty()) {
        return Err("it needs batches that have records, as in '; orders-0 17 ; 3 key-1'".into());
    }
    Ok(ProduceRequest::external(acks, timeout, id, batches))
}

/// Reads the fields that follow a batch's partition, and returns them as a record without a key.
fn parse_batch(client: NodeId, part: &mut Reader<'_>) -> Result<Record, String> {
    let serial = part.value("serial number")?;
    let producer = part.option("producer")?.unwrap_or(ProducerIdAndEpoch::NONE);
    let stamp = BatchHeader::of(producer, part.option("sequence")?.unwrap_or(Sequence::NONE), 0);
    let marks = match part.flag("transactional") {
        true => RecordAttributes::in_transaction(part.flag("same-epoch")),
        false => RecordAttributes::PLAIN,
    };
    Ok(Record { stamp, marks, ..Record::new(Text::EMPTY, client, serial) })
}

pub(super) fn show(text: &mut Writer<'_>, request: &ProduceRequest) {
    let ProduceRequest { acks, timeout, batches, transactional_id, from_many: _ } = request;
    text.word("produce").value(acks).value(timeout).option("transactional.id", transactional_id.as_ref());
    for ProduceBatch { partition, records } in batches {
        text.entry().value(partition);
        let Some(Record { value, stamp, marks, .. }) = records.first() else { continue };
        text.value(value)
            .option("producer", Some(&stamp.producer()).filter(|value| **value != ProducerIdAndEpoch::NONE))
            .option("sequence", Some(&stamp.sequence).filter(|value| **value != Sequence::NONE))
            .flag("transactional", marks.has(RecordAttributes::TRANSACTIONAL))
            .flag("same-epoch", marks.has(RecordAttributes::SAME_EPOCH));
        for (record, previous) in records.iter().zip([&Record::NO_OP].into_iter().chain(records)) {
            show_record(text.entry().value(&record.count), record, previous);
        }
    }
}
