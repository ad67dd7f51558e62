//! The tools that read and delete records: `kafka-console-consumer`, `kcat` and `kafka-delete-records`.
//!
//! Source: `ConsoleConsumerOptions`, `DefaultMessageFormatter`, `DeleteRecordsCommand`.

use super::args::Args;
use super::{Printed, Tool};
use crate::logs::ids;
use crate::shift::Shift;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::record::Record;
use kraftscope_core::scenario::Count;
use kraftscope_core::sort::Order;
use kraftscope_core::time::{Time, Timestamp};
use kraftscope_core::world::action::Action;
use kraftscope_tools::print::timestamp;
use serde::Deserialize;

/// The number of records that a consumer prints by default, and at most.
const DEFAULT_RECORDS: u64 = 20;
pub(super) const MAX_RECORDS: u64 = 1000;
/// The maximum length of kcat's `-f` and of a separator, which are repeated for every record.
const MAX_FORMAT_BYTES: usize = 200;

pub(super) const CONSOLE: Tool = Tool {
    name: "kafka-console-consumer",
    about: "Prints records. It shows the newest ones instead of waiting for more.",
    options: &[
        ("--topic NAME", "The topic."),
        ("--partition NUMBER", "Only this partition."),
        ("--offset OFFSET", "Starts at this offset, or at earliest. Needs --partition."),
        ("--from-beginning", "Starts at the first record."),
        ("--max-messages COUNT", "The number of records; 20 by default."),
        (
            "--property KEY=VALUE",
            "print.key=true, print.partition, print.offset, print.timestamp, print.value or key.separator.",
        ),
        ("--formatter-property KEY=VALUE", "The same."),
        ("--timeout-ms MILLIS", "Has no effect."),
    ],
    run: console,
};

pub(super) const KCAT: Tool = Tool {
    name: "kcat",
    about: "Prints the cluster's metadata, or records.",
    options: &[
        ("-L", "Lists the brokers and partitions."),
        ("-C", "Prints records, which is the default. It stops at the end of the log."),
        ("-t TOPIC", "The topic."),
        ("-p PARTITION", "Only this partition."),
        (
            "-o OFFSET",
            "beginning (the default), end, an offset, or -N for the last N records of each partition.",
        ),
        ("-c COUNT", "The number of records; 20 by default."),
        ("-f FORMAT", "Such as '%t %p %o %T %k %s\\n': topic, partition, offset, timestamp, key and value."),
        ("-b BROKERS", "Has no effect."),
        ("-e", "Has no effect."),
        ("-q", "Has no effect."),
    ],
    run: |shift, args| if args.has("-L") { kcat_metadata(shift, args) } else { kcat_consume(shift, args) },
};

pub(super) const DELETE: Tool = Tool {
    name: "kafka-delete-records",
    about: "Deletes the records before an offset. -1 means the high watermark.",
    options: &[(
        "--offset-json-file FILE",
        r#"{"version":1,"partitions":[{"topic":"orders","partition":0,"offset":100}]}"#,
    )],
    run: delete,
};

/// Where a consumer starts in each partition.
#[derive(Clone, Copy, Debug)]
enum Start {
    At(u64),
    /// This many records before the end.
    Back(u64),
}

/// A timestamp in milliseconds since the Unix epoch, or -1.
pub(super) fn epoch_millis(time: Timestamp) -> String {
    u64::try_from(time.0)
        .map_or_else(|_| "-1".to_owned(), |millis| timestamp(Time(millis * 1000)).to_string())
}

/// Up to `max` committed records of each partition, oldest first.
fn read(
    shift: &Shift,
    partitions: &[TopicPartition],
    start: Start,
    max: u64,
) -> Vec<(TopicPartition, u64, Record)> {
    let mut records = Vec::new();
    for &id in partitions {
        let Some((log, end)) = shift.leader_log(id).zip(shift.sim().world().high_watermark(id)) else {
            continue;
        };
        let first = match start {
            Start::At(offset) => offset,
            Start::Back(count) => end.0.saturating_sub(count),
        };
        let first = first.max(log.log_start().0);
        let holder = |offset: Offset| match offset < log.log.start() {
            true => Some(
                &*shift.sim().world().remote.as_ref()?.find(id, log.epochs.epoch_at(offset)?, offset)?.files,
            ),
            false => Some(log),
        };
        let found = (first..end.0.min(first.saturating_add(max)))
            .filter_map(|at| Some((id, at, holder(Offset(at))?.log.record(Offset(at))?.body)));
        records.extend(found.filter(|(.., record)| !record.is_no_op()));
    }
    records.order_by(|(.., record)| record.timestamp);
    records
}

fn check_format(text: &str) -> Result<&str, String> {
    if text.len() > MAX_FORMAT_BYTES {
        return Err(format!("A format or separator can have at most {MAX_FORMAT_BYTES} bytes here."));
    }
    Ok(text)
}

fn console(shift: &mut Shift, args: &Args) -> Printed {
    args.required("--topic")?;
    if args.has("--offset") && !args.has("--partition") {
        return Err("The partition is required when offset is specified.".to_owned());
    }
    if args.has("--offset") && args.has("--from-beginning") {
        return Err("Options from-beginning and offset cannot be specified together.".to_owned());
    }
    let partitions = shift.partitions_in(args)?;
    let max = args.number_or("--max-messages", DEFAULT_RECORDS)?.min(MAX_RECORDS);
    let from = match args.get("--offset") {
        Some("earliest") => Some(0),
        Some("latest") | None => args.has("--from-beginning").then_some(0),
        Some(_) => Some(args.number::<u64>("--offset")?),
    };
    let property = |key: &str| {
        let pairs = args.all("--property").chain(args.all("--formatter-property"));
        pairs.filter_map(|pair| pair.strip_prefix(key)?.strip_prefix('=')).last()
    };
    let separator = check_format(property("key.separator").unwrap_or("\t"))?;
    shift.look();
    let mut records = read(shift, &partitions, from.map_or(Start::Back(max), Start::At), max);
    let surplus = records.len().saturating_sub(max as usize);
    records.drain(if from.is_some() { records.len() - surplus..records.len() } else { 0..surplus });
    let lines = records.iter().map(|(id, at, record)| {
        let fields = [
            ("print.timestamp", format!("CreateTime:{}", epoch_millis(record.timestamp))),
            ("print.partition", format!("Partition:{}", id.partition)),
            ("print.offset", format!("Offset:{at}")),
            ("print.key", if record.key.is_empty() { "null".to_owned() } else { record.key.to_string() }),
            ("print.value", shift.sim().value_of(record.producer, record.value).to_string()),
        ];
        let is_shown =
            |key| property(key).map_or(key == "print.value", |value| value.eq_ignore_ascii_case("true"));
        let shown: Vec<String> =
            fields.into_iter().filter(|field| is_shown(field.0)).map(|field| field.1).collect();
        shown.join(separator) + "\n"
    });
    // The tool prints the total to standard error.
    let total = (!args.is_piped).then(|| format!("Processed a total of {} messages\n", records.len()));
    Ok(lines.chain(total).collect())
}

fn kcat_consume(shift: &mut Shift, args: &Args) -> Printed {
    let topic = shift.topic(args.get("-t").ok_or_else(|| args.usage("-t <topic> missing"))?)?;
    let partitions = match args.get("-p") {
        Some(_) => vec![shift.existing(TopicPartition { topic, partition: args.number("-p")? })?],
        None => shift.metadata()?.partitions_of(topic),
    };
    let start = match args.get("-o").unwrap_or("beginning") {
        "beginning" => Start::At(0),
        "end" => Start::Back(0),
        _ => match args.number::<i64>("-o")? {
            offset @ 0.. => Start::At(offset.unsigned_abs()),
            back => Start::Back(back.unsigned_abs()),
        },
    };
    let max = args.number_or("-c", DEFAULT_RECORDS)?.min(MAX_RECORDS);
    let format = check_format(args.get("-f").unwrap_or("%s\n"))?.replace("\\n", "\n").replace("\\t", "\t");
    shift.look();
    let lines =
        read(shift, &partitions, start, max).into_iter().take(max as usize).map(|(id, at, record)| {
            let fields = [
                ("%t", shift.names.name(id.topic)),
                ("%p", id.partition.to_string()),
                ("%o", at.to_string()),
                ("%T", epoch_millis(record.timestamp)),
                ("%k", record.key.to_string()),
                ("%s", shift.sim().value_of(record.producer, record.value).to_string()),
            ];
            fields.iter().fold(format.clone(), |line, (name, value)| line.replace(name, value))
        });
    Ok(lines.collect())
}

fn kcat_metadata(shift: &mut Shift, args: &Args) -> Printed {
    let only = args.get("-t").map(|name| shift.topic(name)).transpose()?;
    shift.look();
    let image = shift.metadata()?;
    let brokers = shift.live_brokers()?;
    let first =
        brokers.first().ok_or("% ERROR: Failed to acquire metadata: Local: Broker transport failure")?;
    let mut text = format!(
        "Metadata for {} (from broker {1}: {first}:9092/{1}):\n {2} brokers:\n",
        args.get("-t").unwrap_or("all topics"),
        first.number(),
        brokers.len()
    );
    text.extend(brokers.iter().map(|id| format!("  broker {} at {id}:9092\n", id.number())));
    let topics: Vec<_> = image.topics.iter().filter(|(id, _)| only.is_none_or(|only| only == **id)).collect();
    text += &format!(" {} topics:\n", topics.len());
    for (&id, topic) in topics {
        let partitions = image.partitions_of(id);
        text += &format!("  topic \"{}\" with {} partitions:\n", topic.name, partitions.len());
        for id in partitions {
            let found = &image.partitions[&id];
            text += &format!(
                "    partition {}, leader {}, replicas: {}, isrs: {}{}\n",
                id.partition,
                found.leader.map_or(-1, |leader| i32::from(leader.number())),
                ids(&found.replicas),
                ids(&found.isr),
                if found.leader.is_none() { ", Broker: Leader not available" } else { "" }
            );
        }
    }
    Ok(text)
}

#[derive(Deserialize)]
struct OffsetFile {
    partitions: Vec<Deletion>,
}

#[derive(Deserialize)]
struct Deletion {
    topic: String,
    partition: u16,
    offset: i64,
}

fn delete(shift: &mut Shift, args: &Args) -> Printed {
    let name = args.required("--offset-json-file")?;
    let file: OffsetFile =
        serde_json::from_str(shift.file(name)?).map_err(|error| args.usage(&format!("{name}: {error}")))?;
    let mut deletions = Vec::new();
    for entry in &file.partitions {
        let id = shift
            .existing(TopicPartition { topic: shift.topic(&entry.topic)?, partition: entry.partition })?;
        if entry.offset < -1 {
            return Err(format!("{name}: {} is not an offset. Use -1 for the high watermark.", entry.offset));
        }
        if deletions.iter().any(|&(other, _)| other == id) {
            return Err(format!(
                "Offset json file contains duplicate topic partitions: {}",
                shift.names.show(id)
            ));
        }
        deletions.push((id, u64::try_from(entry.offset).ok().map(Offset)));
    }
    let mut text = "Executing records delete operation\nRecords delete operation completed:\n".to_owned();
    for (partition, offset) in deletions {
        let leader = shift.sim().world().leader_of(partition).and_then(|(leader, _)| leader);
        let refusal = match leader {
            Some(leader) if shift.leader_log(partition).is_some() => {
                let call = Action::Call(leader, Command::DeleteRecords { partition, offset });
                shift.send([call])?.map(|error| error.name())
            }
            _ => Some("LEADER_NOT_AVAILABLE"),
        };
        let result = match (refusal, Count::LogStart(partition, None).of(shift.sim())) {
            (None, Some(start)) => format!("low_watermark: {start}"),
            _ => format!("error: {}", refusal.unwrap_or("NOT_LEADER_OR_FOLLOWER")),
        };
        text += &format!("partition: {}\t{result}\n", shift.names.show(partition));
    }
    Ok(text)
}
