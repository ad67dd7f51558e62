//! The tools for single partitions: leader election, log directories and offsets.

use super::args::Args;
use super::{Printed, Tool};
use crate::shift::Shift;
use kraftscope_core::id::{NodeId, TopicId, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::replication::ReplicaLog;
use kraftscope_core::scenario::Count;
use serde_json::json;

pub(super) const ELECTION: Tool = Tool {
    name: "kafka-leader-election",
    about: "Elects the preferred leader, or a leader from outside the ISR.",
    options: &[
        ("--election-type TYPE", "preferred or unclean."),
        ("--topic NAME", "The topic, with --partition."),
        ("--partition NUMBER", "The partition."),
        ("--all-topic-partitions", "Every partition that needs the election."),
    ],
    run: elect,
};

pub(super) const LOG_DIRS: Tool = Tool {
    name: "kafka-log-dirs",
    about: "Prints the size of every log, by broker and directory, as JSON.",
    options: &[
        ("--describe", "Required."),
        ("--broker-list IDS", "Only these brokers."),
        ("--topic-list NAMES", "Only these topics."),
    ],
    run: log_dirs,
};

pub(super) const OFFSETS: Tool = Tool {
    name: "kafka-get-offsets",
    about: "Prints the first or the next offset of each partition.",
    options: &[
        ("--topic NAME", "Only this topic."),
        (
            "--time WHICH",
            "earliest (-2) or latest (-1, the default). With tiered storage, also earliest-local (-4) and latest-tiered (-5).",
        ),
    ],
    run: offsets,
};

impl Shift {
    /// The leader's log of a partition, if the leader is running.
    pub(super) fn leader_log(&self, id: TopicPartition) -> Option<&ReplicaLog> {
        let world = self.sim().world();
        world.process(world.leader_of(id)?.0?)?.broker()?.replicas.disk.replicas.get(&id)
    }

    /// The partitions of `--topic`, or all of them.
    pub(super) fn partitions_in(&self, args: &Args) -> Result<Vec<TopicPartition>, String> {
        if args.has("--partition") {
            return Ok(vec![self.partition(args)?]);
        }
        let topic = args.get("--topic").map(|name| self.topic(name)).transpose()?;
        Ok(self
            .metadata()?
            .partitions
            .keys()
            .copied()
            .filter(|id| topic.is_none_or(|topic| topic == id.topic))
            .collect())
    }
}

fn elect(shift: &mut Shift, args: &Args) -> Printed {
    let kind = args.required("--election-type")?.to_uppercase();
    let unclean = match kind.as_str() {
        "UNCLEAN" => true,
        "PREFERRED" => false,
        _ => return Err("The election type must be preferred or unclean.".to_owned()),
    };
    let is_one = args.one_of(&["--topic", "--all-topic-partitions"])? == "--topic";
    let asked = if is_one { vec![shift.partition(args)?] } else { shift.partitions_in(args)? };
    let needs = |shift: &Shift, id| {
        shift.sim().world().registration(id).is_some_and(|registration| {
            if unclean {
                registration.leader.is_none()
            } else {
                registration.leader != registration.replicas.iter().next()
            }
        })
    };
    let needed: Vec<TopicPartition> = asked.iter().copied().filter(|&id| needs(shift, id)).collect();
    let list = |shift: &Shift, ids: &[TopicPartition]| {
        ids.iter().map(|&id| shift.names.show(id)).collect::<Vec<_>>().join(", ")
    };
    if needed.is_empty() {
        shift.look();
        return Ok(if is_one {
            format!("Valid replica already elected for partitions {}\n", list(shift, &asked))
        } else {
            String::new()
        });
    }
    let refusal =
        shift.request(needed.iter().map(|&partition| Command::ElectLeader { partition, unclean })).err();
    let (failed, done): (Vec<_>, Vec<_>) = needed.into_iter().partition(|&id| needs(shift, id));
    let mut printed = String::new();
    if !done.is_empty() {
        printed += &format!(
            "Successfully completed leader election ({kind}) for partitions {}\n",
            list(shift, &done)
        );
    }
    if failed.is_empty() {
        return Ok(printed);
    }
    let why = refusal.unwrap_or_default();
    Err(format!(
        "{printed}Error completing leader election ({kind}) for partitions {}\n{why}",
        list(shift, &failed)
    ))
}

fn log_dirs(shift: &mut Shift, args: &Args) -> Printed {
    args.one_of(&["--describe"])?;
    let list = |option| args.get(option).into_iter().flat_map(|list| list.split(','));
    let brokers: Vec<NodeId> = list("--broker-list").map(|id| shift.broker(id)).collect::<Result<_, _>>()?;
    let topics: Vec<TopicId> =
        list("--topic-list").map(|name| shift.topic(name)).collect::<Result<_, _>>()?;
    shift.look();
    let alive = shift.metadata()?.alive_brokers();
    let slots =
        shift.sim().world().slots.iter().filter(|slot| alive.contains(slot.id) && slot.process.is_some());
    let mut numbers = Vec::new();
    let mut described = Vec::new();
    for slot in slots.filter(|slot| brokers.is_empty() || brokers.contains(&slot.id)) {
        let disk = slot.logs();
        let dirs = (0..disk.dirs.len().max(1) as u8).map(|index| {
            let is_offline = disk.offline_dirs().contains(index);
            let logs = disk
                .logs_in(index)
                .filter(|(id, _)| !is_offline && (topics.is_empty() || topics.contains(&id.topic)));
            let logs = logs.map(|(id, log)| {
                format!(
                    r#"{{"partition":{},"size":{},"offsetLag":0,"isFuture":false}}"#,
                    json!(shift.names.show(id)),
                    log.disk_bytes()
                )
            });
            let error = json!(is_offline.then_some("org.apache.kafka.common.errors.KafkaStorageException"));
            format!(
                r#"{{"partitions":[{}],"error":{error},"logDir":"/data{}"}}"#,
                logs.collect::<Vec<_>>().join(","),
                index + 1
            )
        });
        described.push(format!(
            r#"{{"broker":{},"logDirs":[{}]}}"#,
            slot.id.number(),
            dirs.collect::<Vec<_>>().join(",")
        ));
        numbers.push(slot.id.number().to_string());
    }
    Ok(format!(
        "Querying brokers for log directories information\nReceived log directory information from brokers {}\n\
         {{\"brokers\":[{}],\"version\":1}}\n",
        numbers.join(","),
        described.join(",")
    ))
}

fn offsets(shift: &mut Shift, args: &Args) -> Printed {
    let is_tiered = shift.history.genesis().settings.has_tiered_storage();
    let count: fn(TopicPartition) -> Count = match args.get("--time").unwrap_or("latest") {
        "latest" | "-1" => Count::HighWatermark,
        "earliest" | "-2" => |id| Count::LogStart(id, None),
        "earliest-local" | "-4" if is_tiered => |id| Count::LocalStart(id, None),
        "latest-tiered" | "-5" if is_tiered => |id| Count::Uploaded(id, None),
        _ if is_tiered => {
            let known = "earliest (-2), latest (-1), earliest-local (-4) and latest-tiered (-5)";
            return Err(format!("--time supports {known} here."));
        }
        _ => return Err("--time supports earliest (-2) and latest (-1) here.".to_owned()),
    };
    let partitions = shift.partitions_in(args)?;
    shift.look();
    let line = |id: TopicPartition| match count(id).of(shift.sim()) {
        Some(offset) => {
            // `GetOffsetShell` omits a partition that has no such offset.
            let found = offset.checked_sub(u64::from(matches!(count(id), Count::Uploaded(..))));
            found
                .map(|offset| format!("{}:{}:{offset}\n", shift.names.name(id.topic), id.partition))
                .unwrap_or_default()
        }
        None => {
            format!("Skip getting offsets for topic-partition {}: it has no leader\n", shift.names.show(id))
        }
    };
    Ok(partitions.into_iter().map(line).collect())
}
