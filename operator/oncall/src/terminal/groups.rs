//! `kafka-consumer-groups`.

use super::args::Args;
use super::topics::ask;
use super::{Printed, Tool, table};
use crate::shift::Shift;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::node::Command;
use kraftscope_core::scenario::Count;
use kraftscope_core::view::GroupView;
use kraftscope_tools::print::{MemberIdentity, Query, member_identity};

pub(super) const GROUPS: Tool = Tool {
    name: "kafka-consumer-groups",
    about: "Lists and describes consumer groups, and resets their offsets.",
    options: &[
        ("--list", "Lists the groups."),
        ("--describe", "Prints the committed offset, the lag and the owner of each partition."),
        ("--reset-offsets", "Moves the committed offsets of a group that has no members."),
        ("--group NAME", "The group."),
        ("--all-groups", "Describes every group."),
        ("--state", "Describes the state and the coordinator instead."),
        ("--members", "Describes the members instead."),
        ("--offsets", "Describes the offsets, which is the default."),
        ("--verbose", "Adds the assignments to --members."),
        ("--topic TOPIC[:PARTITIONS]", "What to reset, such as orders or orders:0,2."),
        ("--all-topics", "Resets every topic of the group."),
        ("--to-earliest", "Resets to the start of the log."),
        ("--to-latest", "Resets to the end of the log."),
        ("--to-offset OFFSET", "Resets to this offset."),
        ("--shift-by COUNT", "Moves the offset forward, or back if negative."),
        ("--execute", "Performs the reset."),
        ("--dry-run", "Only shows the new offsets, which is the default."),
    ],
    run: groups,
};

fn groups(shift: &mut Shift, args: &Args) -> Printed {
    let action = args.one_of(&["--list", "--describe", "--reset-offsets"])?;
    let name =
        if action == "--list" || args.has("--all-groups") { None } else { Some(args.required("--group")?) };
    let wanted = |shift: &Shift| -> Result<Vec<GroupView>, String> {
        shift.metadata()?;
        let mut all = shift.sim().view(0).groups;
        all.retain(|group| name.is_none_or(|name| name == group.group.as_str()));
        match name {
            Some(name) if all.is_empty() => {
                Err(format!("Error: Consumer group '{name}' does not exist, or has no coordinator."))
            }
            _ => Ok(all),
        }
    };
    let before = wanted(shift)?;
    if action == "--reset-offsets" {
        let [group] = &before[..] else { return Err("Name one group with --group.".to_owned()) };
        return reset(shift, group, args);
    }
    if action == "--describe" && !args.has("--state") && !args.has("--members") {
        return ask(shift, &Query::Groups(name.map(str::to_owned)));
    }
    shift.look();
    let groups = wanted(shift)?;
    Ok(if args.has("--state") {
        let row = |group: &GroupView| {
            [
                group.group.to_string(),
                format!("{0}:9092 ({1})", group.coordinator, group.coordinator.number()),
                group.state.to_owned(),
                group.members.len().to_string(),
            ]
        };
        table(["GROUP", "COORDINATOR (ID)", "STATE", "#MEMBERS"], groups.iter().map(row))
    } else if args.has("--members") {
        members(shift, &groups, args.has("--verbose"))
    } else {
        groups.iter().map(|group| format!("{}\n", group.group)).collect()
    })
}

/// Partitions in the form `orders:0,1;clicks:2`, or `-`.
fn assignment(shift: &Shift, partitions: &[TopicPartition]) -> String {
    let mut partitions = partitions.to_vec();
    partitions.sort_unstable();
    let topics = partitions.chunk_by(|one, other| one.topic == other.topic).map(|same| {
        let numbers: Vec<String> = same.iter().map(|id| id.partition.to_string()).collect();
        format!("{}:{}", shift.names.name(same[0].topic), numbers.join(","))
    });
    if partitions.is_empty() { "-".to_owned() } else { topics.collect::<Vec<_>>().join(";") }
}

/// Source: `ConsumerGroupCommand.printMembers`.
fn members(shift: &Shift, groups: &[GroupView], is_verbose: bool) -> String {
    const HEADER: [&str; 9] = [
        "GROUP",
        "CONSUMER-ID",
        "HOST",
        "CLIENT-ID",
        "#PARTITIONS",
        "CURRENT-EPOCH",
        "CURRENT-ASSIGNMENT",
        "TARGET-EPOCH",
        "TARGET-ASSIGNMENT",
    ];
    let or_dash = |epoch: Option<u32>| epoch.map_or_else(|| "-".to_owned(), |epoch| epoch.to_string());
    let members = groups.iter().flat_map(|group| group.members.iter().map(move |member| (group, member)));
    let rows = members.map(|(group, member)| {
        let is_classic = group.protocol == "classic";
        let MemberIdentity { id, host, client } = member_identity(shift.sim(), member.member, is_classic);
        [
            group.group.to_string(),
            id,
            host,
            client,
            member.assigned.len().to_string(),
            or_dash(if is_classic { None } else { member.epoch }),
            assignment(shift, &member.assigned),
            or_dash(group.target_epoch),
            assignment(shift, if is_classic { &[] } else { &member.target }),
        ]
    });
    if is_verbose {
        return table(HEADER, rows);
    }
    let [header @ .., _, _, _, _] = HEADER;
    table(header, rows.map(|[row @ .., _, _, _, _]| row))
}

/// The partitions named by `--topic` and `--all-topics`.
fn scope(shift: &Shift, group: &GroupView, args: &Args) -> Result<Vec<TopicPartition>, String> {
    if args.one_of(&["--topic", "--all-topics"])? == "--all-topics" {
        return Ok(group.offsets.iter().map(|&(id, _)| id).collect());
    }
    let mut found = Vec::new();
    for text in args.all("--topic") {
        let (name, numbers) =
            text.split_once(':').map_or((text, None), |(name, numbers)| (name, Some(numbers)));
        let all = shift.metadata()?.partitions_of(shift.topic(name)?);
        let pick = |number: &str| all.iter().copied().find(|id| id.partition.to_string() == number);
        let picked = numbers.map_or(Some(all.clone()), |numbers| numbers.split(',').map(pick).collect());
        found
            .extend(picked.ok_or_else(|| format!("Error: '{text}' names a partition that does not exist."))?);
    }
    Ok(found)
}

fn reset(shift: &mut Shift, group: &GroupView, args: &Args) -> Printed {
    let how = args.one_of(&["--to-earliest", "--to-latest", "--to-offset", "--shift-by"])?;
    let amount: i64 = if matches!(how, "--to-offset" | "--shift-by") { args.number(how)? } else { 0 };
    let mut offsets = Vec::new();
    for id in scope(shift, group, args)? {
        let range = Count::LogStart(id, None).of(shift.sim()).zip(Count::HighWatermark(id).of(shift.sim()));
        let (start, end) =
            range.ok_or_else(|| format!("Error: The partition {} has no leader.", shift.names.show(id)))?;
        let committed =
            group.offsets.iter().find(|(other, _)| *other == id).map_or(start, |(_, offset)| offset.0);
        let wanted = match how {
            "--to-earliest" => start,
            "--to-latest" => end,
            "--to-offset" => amount.max(0).unsigned_abs(),
            _ => committed.saturating_add_signed(amount),
        };
        offsets.push((id, Offset(wanted.min(end).max(start))));
    }
    let name = group.group;
    if !group.members.is_empty() {
        shift.look();
        let state = group.state;
        return Err(format!(
            "Error: Assignments can only be reset if the group '{name}' is inactive, but the current state is {state}."
        ));
    }
    let warning = if args.has("--execute") {
        shift.request(offsets.iter().map(|&(partition, offset)| Command::ResetOffsets {
            group: name,
            partition,
            offset,
        }))?;
        ""
    } else {
        shift.look();
        if args.has("--dry-run") {
            ""
        } else {
            "WARN: No action will be performed as the --execute option is missing.\n"
        }
    };
    let rows = offsets.iter().map(|(id, offset)| {
        [name.to_string(), shift.names.name(id.topic), id.partition.to_string(), offset.to_string()]
    });
    Ok(warning.to_owned() + &table(["GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"], rows))
}
