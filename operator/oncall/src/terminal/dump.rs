//! `kafka-dump-log`: the batches in a log segment.
//!
//! Source: `DumpLogSegments.dumpLog`.
//! Left out: file positions, checksums, compression, indexes, and the decoders for Kafka's own topics.

use super::args::Args;
use super::records::{MAX_RECORDS, epoch_millis};
use super::{Printed, Tool};
use crate::shift::Shift;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::record::{Entry, Record, RecordAttributes};
use kraftscope_core::replication::ReplicaLog;

/// The number of batches that are printed, unless the output goes to a pipe.
const DEFAULT_BATCHES: usize = 20;

pub(super) const DUMP: Tool = Tool {
    name: "kafka-dump-log",
    about: "Prints the batches of a log segment on the leader, or with 'ssh BROKER kafka-dump-log' on that broker.",
    options: &[
        (
            "--files PATH",
            "A segment such as /data1/orders-0/00000000000000000000.log, or /data1/orders-0/*.log.",
        ),
        ("--deep-iteration", "Also prints the transaction markers and the last 1,000 records."),
        ("--print-data-log", "The same, with their keys and values."),
        ("--broker ID", "Reads this broker's disk, as ssh does."),
    ],
    run: dump,
};

/// Consecutive records that were produced together.
struct Batch {
    base: Offset,
    first: Entry<Record>,
    count: u64,
    bytes: u64,
}

fn find_log<'a>(shift: &'a Shift, id: TopicPartition, args: &Args) -> Result<&'a ReplicaLog, String> {
    let name = shift.names.show(id);
    let Some(broker) = args.get("--broker").map(|name| shift.broker(name)).transpose()? else {
        return shift
            .leader_log(id)
            .ok_or_else(|| format!("{name} has no leader. Use ssh to pick a broker."));
    };
    shift.must_be_reachable(broker)?;
    let disk = shift.sim().world().slot(broker).map(|slot| slot.logs());
    let log = disk
        .and_then(|disk| disk.replicas.get(&id))
        .ok_or_else(|| format!("{broker} has no replica of {name}."))?;
    if disk.and_then(|disk| disk.dirs.get(usize::from(log.dir))).is_some_and(|dir| dir.broken) {
        return Err(format!("/data{}/{name}: Input/output error", log.dir + 1));
    }
    Ok(log)
}

fn dump(shift: &mut Shift, args: &Args) -> Printed {
    let path = args.required("--files")?;
    let [file, directory, ..] = path.rsplit('/').collect::<Vec<_>>()[..] else {
        return Err(args.usage(&format!("'{path}' is not the path of a segment.")));
    };
    let id = shift.existing(shift.names.partition(directory)?)?;
    find_log(shift, id, args)?;
    shift.look();
    let log = find_log(shift, id, args)?;
    let bases: Vec<Offset> = match &log.segments {
        Some(segments) => segments.list().iter().map(|segment| segment.base).collect(),
        None => vec![Offset(0)],
    };
    let file_name = |base: Offset| format!("{:020}.log", base.0);
    let mut text = String::new();
    for (index, &base) in
        bases.iter().enumerate().filter(|(_, base)| file == "*.log" || file == file_name(**base))
    {
        text += &format!(
            "Dumping /data{}/{directory}/{}\nLog starting offset: {base}\n",
            log.dir + 1,
            file_name(base)
        );
        let end = bases.get(index + 1).copied().unwrap_or(log.leo());
        text += &dump_segment(shift, log, (base.max(log.log.start()), end), args);
    }
    if text.is_empty() {
        let known: Vec<String> = bases.into_iter().map(file_name).collect();
        return Err(format!("{path}: No such file. The segments are {}.", known.join(", ")));
    }
    Ok(text)
}

fn dump_segment(shift: &Shift, log: &ReplicaLog, (start, end): (Offset, Offset), args: &Args) -> String {
    let mut batches: Vec<Batch> = Vec::new();
    for (base, entry) in log.log.series(start, end) {
        let count = u64::from(entry.body.count);
        let bytes = entry.body.bytes();
        match batches.last_mut() {
            Some(batch) if entry.body.stamp.index > 0 => {
                batch.count += count;
                batch.bytes += bytes;
            }
            _ => batches.push(Batch { base, first: entry, count, bytes }),
        }
    }
    let hidden = if args.is_piped { 0 } else { batches.len().saturating_sub(DEFAULT_BATCHES) };
    let mut text = String::new();
    if hidden > 0 {
        text += &args.remark(&format!("{hidden} earlier batches are not shown. A pipe gets all of them."));
    }
    let has_data = args.has("--print-data-log");
    let is_deep = has_data || args.has("--deep-iteration");
    for batch in &batches[hidden..] {
        text += &batch_line(batch);
        if !is_deep {
            continue;
        }
        let first = if batch.first.body.is_control() { 0 } else { end.0.saturating_sub(MAX_RECORDS) };
        for offset in batch.base.0.max(first)..batch.base.0 + batch.count {
            text.extend(
                log.log.record(Offset(offset)).map(|entry| record_line(shift, offset, &entry.body, has_data)),
            );
        }
    }
    text
}

/// A simulated transaction marker may have no timestamp and no size.
fn create_time(record: &Record) -> String {
    if record.timestamp.is_none() {
        String::new()
    } else {
        format!(" CreateTime: {}", epoch_millis(record.timestamp))
    }
}

fn batch_line(&Batch { base, first: Entry { epoch, body: ref record }, count, bytes }: &Batch) -> String {
    let or_none = |is_some: bool, number: u32| if is_some { i64::from(number) } else { -1 };
    let stamp = record.stamp;
    let has_id = record.stamp.has_producer_id();
    let sequence = |later: u64| {
        if stamp.sequence.is_some() { i64::from(stamp.sequence.plus(later as u32).0) } else { -1 }
    };
    format!(
        "baseOffset: {base} lastOffset: {} count: {count} baseSequence: {} lastSequence: {} producerId: {} \
         producerEpoch: {} partitionLeaderEpoch: {epoch} isTransactional: {} isControl: {}{}{}\n",
        base.0 + count - 1,
        sequence(0),
        sequence(count - 1),
        or_none(has_id, stamp.producer_id.0),
        or_none(has_id, stamp.epoch.0.into()),
        record.is_transactional() || record.is_control(),
        record.is_control(),
        create_time(record),
        if record.size.is_some() { format!(" size: {bytes}") } else { String::new() }
    )
}

fn record_line(shift: &Shift, offset: u64, record: &Record, has_data: bool) -> String {
    let details = if record.is_control() {
        let marker = if record.marks.has(RecordAttributes::ABORT) { "ABORT" } else { "COMMIT" };
        format!(" endTxnMarker: {marker} coordinatorEpoch: {}", record.value)
    } else if has_data {
        let key = if record.key.is_empty() { String::new() } else { format!(" key: {}", record.key) };
        format!("{key} payload: {}", shift.sim().value_of(record.producer, record.value))
    } else {
        String::new()
    };
    format!("| offset: {offset}{}{details}\n", create_time(record))
}
