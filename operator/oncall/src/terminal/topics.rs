//! `kafka-topics` and `kafka-metadata-quorum`.

use super::args::Args;
use super::filters::grep::regex;
use super::{Printed, Tool};
use crate::shift::Shift;
use kraftscope_core::node::Command;
use kraftscope_tools::print::{self, Filter, Query};

/// The largest partition count that a topic can be given here.
const MAX_PARTITIONS: u16 = 50;
const FILTERS: [(&str, Filter); 4] = [
    ("--under-replicated-partitions", Filter::UnderReplicated),
    ("--under-min-isr-partitions", Filter::UnderMinIsr),
    ("--at-min-isr-partitions", Filter::AtMinIsr),
    ("--unavailable-partitions", Filter::Unavailable),
];

pub(super) const TOPICS: Tool = Tool {
    name: "kafka-topics",
    about: "Lists and describes topics, and adds partitions.",
    options: &[
        ("--list", "Lists the topics."),
        ("--describe", "Prints the leader, replicas and ISR of each partition."),
        ("--alter", "Changes the number of partitions."),
        ("--topic NAME", "Only this topic. --list and --describe also take a regular expression."),
        ("--partitions COUNT", "The new number of partitions, with --alter."),
        ("--exclude-internal", "Leaves out Kafka's own topics."),
        ("--under-replicated-partitions", "Only partitions with a replica outside the ISR."),
        ("--under-min-isr-partitions", "Only partitions below min.insync.replicas."),
        ("--at-min-isr-partitions", "Only partitions exactly at min.insync.replicas."),
        ("--unavailable-partitions", "Only partitions without a leader."),
    ],
    run: topics,
};

pub(super) const QUORUM: Tool = Tool {
    name: "kafka-metadata-quorum",
    about: "Describes the controller quorum.",
    options: &[
        ("describe", "The only subcommand here."),
        ("--status", "The leader and the voters."),
        ("--replication", "The progress of each replica."),
    ],
    run: |shift, args| {
        let query = if args.one_of(&["--status", "--replication"])? == "--status" {
            Query::Status
        } else {
            Query::Replication
        };
        ask(shift, &query)
    },
};

/// Looks at the cluster with one of Kafka's tools.
pub(super) fn ask(shift: &mut Shift, query: &Query) -> Printed {
    shift.look();
    shift.metadata()?;
    let answer = print::known(shift.sim(), query).map_err(|error| format!("Error: {error}"))?;
    Ok(answer.aside + &answer.printed)
}

fn topics(shift: &mut Shift, args: &Args) -> Printed {
    let action = args.one_of(&["--list", "--describe", "--alter"])?;
    let only = args.get("--topic");
    // Source: `TopicFilter.IncludeList`, in which a comma separates alternatives.
    let pattern =
        regex(&format!("^(?:{})$", only.unwrap_or(".*").replace(',', "|").replace(' ', "")), false)?;
    let is_wanted =
        |name: &str| pattern.is_match(name) && !(args.has("--exclude-internal") && name.starts_with("__"));
    if action != "--list"
        && let Some(name) = only
        && !shift.metadata()?.topics.values().any(|topic| pattern.is_match(topic.name.as_str()))
    {
        return Err(format!("Topic '{name}' does not exist as expected"));
    }
    match action {
        "--list" => {
            shift.look();
            let names = shift.metadata()?.topics.values().map(|topic| topic.name.as_str());
            let mut names: Vec<String> =
                names.filter(|name| is_wanted(name)).map(|name| format!("{name}\n")).collect();
            names.sort_unstable();
            Ok(names.concat())
        }
        "--describe" => {
            let filters =
                FILTERS.into_iter().filter(|(option, _)| args.has(option)).map(|(_, filter)| filter);
            let printed = ask(shift, &Query::Topics(filters.collect()))?;
            let lines = printed.split_inclusive('\n');
            Ok(lines.filter(|line| line.split_whitespace().nth(1).is_none_or(is_wanted)).collect())
        }
        _ => {
            let topic = shift.topic(args.required("--topic")?)?;
            let count = args.number("--partitions")?;
            let present = shift.metadata()?.partitions_of(topic).len();
            if usize::from(count) <= present || count > MAX_PARTITIONS {
                return Err(format!(
                    "Error while executing topic command : The topic has {present} partition(s). The number can only be \
                     increased, here to at most {MAX_PARTITIONS}."
                ));
            }
            shift.request([Command::AddPartitions { topic, count, replicas: None }]).map(|()| String::new())
        }
    }
}
