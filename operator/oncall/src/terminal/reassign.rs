//! `kafka-reassign-partitions`.

use super::args::Args;
use super::configs::throttles::set_for_reassignment;
use super::{Printed, Tool};
use crate::logs::ids;
use crate::shift::Shift;
use kraftscope_core::id::{NODE_LIST_CAPACITY, NodeList, TopicId, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::record::PartitionRegistration;
use kraftscope_core::sort::Order;
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Where `--generate` saves its proposal.
const PROPOSAL: &str = "proposed.json";

pub(super) const REASSIGN: Tool = Tool {
    name: "kafka-reassign-partitions",
    about: "Moves partitions between brokers.",
    options: &[
        ("--list", "Lists the reassignments in progress."),
        ("--generate", "Proposes an assignment, and saves it as proposed.json."),
        ("--execute", "Starts the reassignment in a file."),
        ("--verify", "Shows its progress, and removes the throttle when it is complete."),
        ("--cancel", "Cancels it."),
        ("--topics-to-move-json-file FILE", "The topics for --generate. topics.json lists all of them."),
        ("--broker-list IDS", "The brokers for --generate, such as 1,2,3."),
        (
            "--reassignment-json-file FILE",
            r#"{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2,3]}]}"#,
        ),
        (
            "--throttle BYTES",
            "Limits the copying to this many bytes per second and broker. All brokers involved must be up.",
        ),
        (
            "--additional",
            "Allows --execute while a reassignment is in progress, for example to change its throttle.",
        ),
        ("--preserve-throttles", "Keeps the throttle after --verify or --cancel."),
    ],
    run: reassign,
};

type Plan = Vec<(TopicPartition, NodeList)>;

#[derive(Deserialize)]
struct PlanFile {
    partitions: Vec<Assignment>,
}

#[derive(Deserialize)]
struct Assignment {
    topic: String,
    partition: u16,
    replicas: Vec<u16>,
}

fn is_moving(partition: &PartitionRegistration) -> bool {
    !partition.adding.is_empty() || !partition.removing.is_empty()
}

/// The replicas that a partition has once its reassignment, if any, is complete.
fn target(partition: &PartitionRegistration) -> NodeList {
    partition.replicas.iter().filter(|&id| !partition.removing.contains(id)).collect()
}

fn to_json(shift: &Shift, plan: impl IntoIterator<Item = (TopicPartition, NodeList)>) -> String {
    let one = |(id, replicas): (TopicPartition, NodeList)| {
        format!(
            r#"{{"topic":{},"partition":{},"replicas":[{}]}}"#,
            json!(shift.names.name(id.topic)),
            id.partition,
            ids(&replicas)
        )
    };
    format!(
        "{{\"version\":1,\"partitions\":[{}]}}\n",
        plan.into_iter().map(one).collect::<Vec<_>>().join(",")
    )
}

/// The files that are on the workstation when the alert arrives.
pub(super) fn first_files(shift: &Shift) -> BTreeMap<String, String> {
    let topics: Vec<Value> =
        shift.history.genesis().topics.iter().map(|topic| json!({ "topic": topic.name.as_str() })).collect();
    let mut files = BTreeMap::from([(
        "topics.json".to_owned(),
        format!("{}\n", json!({ "version": 1, "topics": topics })),
    )]);
    let partitions = shift.sim().world().truth().into_iter().flat_map(|image| &image.partitions);
    let moving: Plan = partitions
        .filter(|(_, partition)| is_moving(partition))
        .map(|(&id, partition)| (id, target(partition)))
        .collect();
    files.extend((!moving.is_empty()).then(|| ("move.json".to_owned(), to_json(shift, moving))));
    files
}

fn read_plan(shift: &Shift, args: &Args) -> Result<Plan, String> {
    let name = args.required("--reassignment-json-file")?;
    let file: PlanFile =
        serde_json::from_str(shift.file(name)?).map_err(|error| args.usage(&format!("{name}: {error}")))?;
    let one = |assignment: &Assignment| {
        let id = TopicPartition { topic: shift.topic(&assignment.topic)?, partition: assignment.partition };
        if !shift.metadata()?.partitions.contains_key(&id) {
            return Err(format!("Error: Unable to find partition: {}", shift.names.show(id)));
        }
        let brokers = assignment
            .replicas
            .iter()
            .map(|number| shift.broker(&number.to_string()))
            .collect::<Result<Vec<_>, _>>()?;
        let is_repeated = (1..brokers.len()).any(|at| brokers[..at].contains(&brokers[at]));
        if brokers.is_empty() || is_repeated || brokers.len() > NODE_LIST_CAPACITY as usize {
            return Err(format!(
                "Error: The replicas of {} must be a list of different brokers.",
                shift.names.show(id)
            ));
        }
        Ok((id, NodeList::of(&brokers)))
    };
    file.partitions.iter().map(one).collect()
}

fn reassign(shift: &mut Shift, args: &Args) -> Printed {
    match args.one_of(&["--list", "--generate", "--execute", "--verify", "--cancel"])? {
        "--list" => list(shift),
        "--generate" => generate(shift, args),
        "--execute" => execute(shift, &read_plan(shift, args)?, args),
        action => {
            let plan = read_plan(shift, args)?;
            let printed = if action == "--verify" { verify(shift, &plan) } else { cancel(shift, &plan) }?;
            let is_ongoing = action == "--verify" && shift.metadata()?.partitions.values().any(is_moving);
            if is_ongoing || args.has("--preserve-throttles") {
                return Ok(printed);
            }
            clear_throttles(shift, &plan, printed)
        }
    }
}

/// Throttles the old replicas as leaders and the new ones as followers, in this plan and in all moves in progress.
///
/// Source: `ReassignPartitionsCommand.calculateProposedMoveMap` and `modifyReassignmentThrottle`.
fn throttle_moves(shift: &mut Shift, plan: &Plan, rate: u32) -> Result<(), String> {
    let mut lists = BTreeMap::<TopicId, [BTreeSet<String>; 2]>::new();
    let mut brokers = Vec::new();
    for (id, found) in &shift.metadata()?.partitions {
        let planned = plan.iter().find(|(other, _)| other == id).map(|&(_, replicas)| replicas);
        let Some(wanted) = planned.or(is_moving(found).then_some(found.adding)) else { continue };
        let is_source = |broker| found.replicas.contains(broker) && !found.adding.contains(broker);
        for broker in found.replicas.iter().filter(|&replica| is_source(replica)).chain(wanted.iter()) {
            let side = usize::from(!is_source(broker));
            lists.entry(id.topic).or_default()[side].insert(format!("{}:{}", id.partition, broker.number()));
            brokers.push(broker);
        }
    }
    let join = |items: BTreeSet<String>| Some(Vec::from_iter(items).join(","));
    let lists: Vec<_> = lists.into_iter().map(|(topic, sides)| (topic, sides.map(join))).collect();
    set_for_reassignment(shift, &lists, &brokers, Some(rate))
}

/// Removes the rates of all live brokers and of the plan's targets, and the lists of the plan's topics.
///
/// Source: `ReassignPartitionsCommand.clearAllThrottles`.
fn clear_throttles(shift: &mut Shift, plan: &Plan, mut printed: String) -> Printed {
    let targets = plan.iter().flat_map(|(_, replicas)| replicas.iter());
    let brokers = Vec::from_iter(shift.live_brokers()?.into_iter().chain(targets).collect::<BTreeSet<_>>());
    let topics: BTreeSet<TopicId> = plan.iter().map(|(id, _)| id.topic).collect();
    let line = |noun: &str, names: Vec<String>| {
        format!("Clearing {noun}-level throttles on {noun}{} {}\n", plural(names.len()), names.join(","))
    };
    printed += &line("broker", brokers.iter().map(|id| id.number().to_string()).collect());
    set_for_reassignment(shift, &[], &brokers, None).map_err(|error| printed.clone() + &error)?;
    printed += &line("topic", topics.iter().map(|&id| shift.names.name(id)).collect());
    let lists: Vec<_> = topics.into_iter().map(|topic| (topic, [None, None])).collect();
    set_for_reassignment(shift, &lists, &[], None).map(|()| printed)
}

const fn plural(count: usize) -> &'static str {
    if count == 1 { "" } else { "s" }
}

fn list(shift: &mut Shift) -> Printed {
    shift.look();
    let lines = shift.metadata()?.partitions.iter().filter(|(_, partition)| is_moving(partition)).map(
        |(&id, partition)| {
            let part = |name, list: &NodeList| {
                if list.is_empty() { String::new() } else { format!(" {name}: {}.", ids(list)) }
            };
            format!(
                "{}:{}{}{}\n",
                shift.names.show(id),
                part("replicas", &partition.replicas),
                part("adding", &partition.adding),
                part("removing", &partition.removing)
            )
        },
    );
    Ok(match lines.collect::<String>() {
        lines if lines.is_empty() => "No partition reassignments found.\n".to_owned(),
        lines => format!("Current partition reassignments:\n{lines}"),
    })
}

/// Proposes replicas round-robin over the brokers, which alternate between racks as in Kafka's placer.
fn generate(shift: &mut Shift, args: &Args) -> Printed {
    let name = args.required("--topics-to-move-json-file")?;
    let file: Value = serde_json::from_str(shift.file(name)?).map_err(|error| format!("{name}: {error}"))?;
    let topics =
        file["topics"].as_array().ok_or(r#"Expected {"version":1,"topics":[{"topic":"orders"}]}"#)?;
    let topics = topics
        .iter()
        .map(|topic| shift.topic(topic["topic"].as_str().unwrap_or_default()))
        .collect::<Result<Vec<_>, _>>()?;
    let mut brokers = args
        .required("--broker-list")?
        .split(',')
        .map(|id| shift.broker(id.trim()))
        .collect::<Result<Vec<_>, _>>()?;
    brokers.sort_unstable();
    brokers.dedup();
    let all = brokers.clone();
    let rack = |id| shift.history.genesis().rack_of(id);
    brokers.order_by(|&id| all.iter().filter(|&&other| other < id && rack(other) == rack(id)).count());
    shift.look();
    let image = shift.metadata()?;
    let current: Plan = topics
        .iter()
        .flat_map(|&topic| image.partitions_of(topic))
        .map(|id| (id, target(&image.partitions[&id])))
        .collect();
    if let Some((_, wide)) = current.iter().find(|(_, replicas)| replicas.len() as usize > brokers.len()) {
        return Err(format!(
            "Error: Replication factor: {} larger than available brokers: {}.",
            wide.len(),
            brokers.len()
        ));
    }
    let place = |(first, &(id, replicas)): (usize, &(TopicPartition, NodeList))| {
        (id, brokers.iter().copied().cycle().skip(first).take(replicas.len() as usize).collect())
    };
    let proposed = to_json(shift, current.iter().enumerate().map(place));
    let current = to_json(shift, current.iter().copied());
    shift.write_file(PROPOSAL, proposed.clone())?;
    let note =
        if args.is_piped { String::new() } else { format!("\n# The proposal was saved as {PROPOSAL}.\n") };
    Ok(format!(
        "Current partition replica assignment\n{current}\nProposed partition reassignment \
         configuration\n{proposed}{note}"
    ))
}

fn execute(shift: &mut Shift, plan: &Plan, args: &Args) -> Printed {
    let image = shift.metadata()?.clone();
    let throttle = args.number_or("--throttle", 0_u32)?;
    if !args.has("--additional") && image.partitions.values().any(is_moving) {
        return Err("Cannot execute because there is an existing partition assignment. Use --additional to \
                    override this and create a new partition assignment in addition to the existing one. \
                    The --additional flag can also be used to change the throttle by resubmitting the \
                    current reassignment."
            .to_owned());
    }
    if let Some(gone) =
        plan.iter().flat_map(|(_, replicas)| replicas.iter()).find(|&id| !image.alive_brokers().contains(id))
    {
        return Err(format!("Error: Unknown broker id {}", gone.number()));
    }
    let current = to_json(shift, plan.iter().map(|(id, _)| (*id, image.partitions[id].replicas)));
    let mut printed = format!(
        "Current partition replica assignment\n\n{current}\nSave this to use as the \
         --reassignment-json-file option during rollback\n"
    );
    if throttle > 0 {
        printed += "Warning: You must run --verify periodically, until the reassignment completes, to \
                    ensure the throttle is removed.\n";
        throttle_moves(shift, plan, throttle).map_err(|error| printed.clone() + &error)?;
        printed += &format!("The inter-broker throttle limit was set to {throttle} B/s\n");
    }
    shift.request(
        plan.iter().map(|&(partition, replicas)| Command::Reassign { partition, target: Some(replicas) }),
    )?;
    Ok(format!(
        "{printed}Successfully started partition reassignment{} for {}\n",
        plural(plan.len()),
        names(shift, plan)
    ))
}

fn names(shift: &Shift, plan: &Plan) -> String {
    plan.iter().map(|&(id, _)| shift.names.show(id)).collect::<Vec<_>>().join(",")
}

fn verify(shift: &mut Shift, plan: &Plan) -> Printed {
    shift.look();
    let image = shift.metadata()?;
    let line =
        |&(id, wanted): &(TopicPartition, NodeList)| match (shift.names.show(id), image.partitions[&id]) {
            (name, found) if is_moving(&found) => {
                format!("Reassignment of partition {name} is still in progress.\n")
            }
            (name, found) if found.replicas == wanted => {
                format!("Reassignment of partition {name} is completed.\n")
            }
            (name, found) => format!(
                "There is no active reassignment of partition {name}, but replica set is {} rather than \
                 {}.\n",
                ids(&found.replicas),
                ids(&wanted)
            ),
        };
    Ok(format!("Status of partition reassignment:\n{}", plan.iter().map(line).collect::<String>()))
}

fn cancel(shift: &mut Shift, plan: &Plan) -> Printed {
    let image = shift.metadata()?;
    let active: Plan = plan.iter().copied().filter(|(id, _)| is_moving(&image.partitions[id])).collect();
    if active.is_empty() {
        shift.look();
        return Ok("None of the specified partition reassignments are active.\n".to_owned());
    }
    shift.request(active.iter().map(|&(partition, _)| Command::Reassign { partition, target: None }))?;
    Ok(format!(
        "Successfully cancelled partition reassignment{} for: {}\n",
        plural(active.len()),
        names(shift, &active)
    ))
}
