//! `kafka-consumer-groups --describe`: the assignments and offsets of each group.
//!
//! Source: `ConsumerGroupCommand`, in Java and in Scala.

use super::{DescribeError, hash_map, synthetic};
use kraftscope_core::id::{NodeId, Text, TopicPartition};
use kraftscope_core::process::Process;
use kraftscope_core::release::Release;
use kraftscope_core::sim::Sim;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{GroupMemberView, GroupView};
use kraftscope_core::world::limits::CLIENT_ID;
use std::collections::BTreeSet;

/// The output for one group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupDescription {
    /// The warning that Kafka prints to standard error if the group is empty or rebalancing.
    pub warning: Option<String>,
    /// The table of the group's partitions; empty if it has none.
    pub table: String,
}

/// Describes the named group, or all groups sorted by name.
///
/// # Errors
/// If the named group does not exist.
pub fn groups(sim: &Sim, name: Option<&str>) -> Result<Vec<GroupDescription>, DescribeError> {
    let view = sim.view(0);
    // Two brokers may briefly both act as the group's coordinator; clients are directed to the partition leader.
    let answers = |group: &&GroupView| {
        sim.world().leader_of(group.partition).is_some_and(|(leader, _)| leader == Some(group.coordinator))
    };
    let known: Vec<&GroupView> = view.groups.iter().filter(answers).collect();
    let wanted = |group: &&&GroupView| name.is_none_or(|name| group.group.as_str() == name);
    let found: Vec<GroupDescription> =
        known.iter().filter(wanted).map(|group| describe(sim, group)).collect();
    match name {
        Some(name) if found.is_empty() => Err(DescribeError::NoGroup(
            name.into(),
            known.iter().map(|group| group.group.to_string()).collect(),
        )),
        _ => Ok(found),
    }
}

/// One row of the table: a partition and its consumer.
struct Row {
    topic: String,
    partition: u16,
    committed: Option<u64>,
    end: Option<u64>,
    /// `-` in every column if the partition has no consumer.
    consumer: MemberIdentity,
}

/// The columns that identify a group member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberIdentity {
    /// The member id, under `CONSUMER-ID`.
    pub id: String,
    /// The address that it connects from.
    pub host: String,
    /// Its `client.id`.
    pub client: String,
}

fn describe(sim: &Sim, group: &GroupView) -> GroupDescription {
    let release = sim.world().genesis.settings.release;
    let warning = match group.state {
        "Empty" => Some(format!("Consumer group '{}' has no active members.", group.group)),
        "Stable" => None,
        _ => Some(format!("Warning: Consumer group '{}' is rebalancing.", group.group)),
    };
    let rows = rows(sim, group);
    let table = if rows.is_empty() { String::new() } else { print(group.group, &rows, release) };
    GroupDescription { warning, table }
}

fn rows(sim: &Sim, group: &GroupView) -> Vec<Row> {
    // A classic group reports its assignment only while it is stable (`GroupMetadata.summary`).
    let shows_assignment = group.protocol != "classic" || group.state == "Stable";
    let mut members: Vec<&GroupMemberView> =
        group.members.iter().filter(|member| shows_assignment && !member.assigned.is_empty()).collect();
    members.order_by(|member| std::cmp::Reverse(member.assigned.len()));
    let taken: BTreeSet<TopicPartition> =
        members.iter().flat_map(|member| member.assigned.iter().copied()).collect();
    let free: Vec<TopicPartition> =
        group.offsets.iter().map(|(partition, _)| *partition).filter(|at| !taken.contains(at)).collect();
    let nobody = MemberIdentity { id: "-".into(), host: "-".into(), client: "-".into() };
    let mut rows = Vec::new();
    for member in members {
        rows.extend(partitions(
            sim,
            group,
            &member.assigned,
            &member_identity(sim, member.member, group.protocol == "classic"),
        ));
    }
    rows.extend(partitions(sim, group, &free, &nobody));
    rows
}

/// How Kafka would name a member of a classic or a consumer group.
///
/// A simulated member id such as `consumer-1-9763` consists of the client's name and a number in place of the UUID.
pub fn member_identity(sim: &Sim, member: Text, is_classic: bool) -> MemberIdentity {
    let seed = sim.world().genesis.seed;
    let id = member.as_str();
    let name = id.rsplit_once('-').map_or(id, |(client, _)| client);
    let number: u16 = name.rsplit_once('-').and_then(|(_, number)| number.parse().ok()).unwrap_or_default();
    let own = NodeId::parse(name).ok().and_then(|node| sim.world().machines.configs.setting(node, CLIENT_ID));
    let client = own.as_ref().map_or(name, Text::as_str);
    MemberIdentity {
        id: if is_classic {
            format!("{client}-{}", synthetic::long_id(seed, &("member", id)))
        } else {
            synthetic::id(seed, &("member", id))
        },
        host: format!("/10.0.{}.{}", number / 256, number % 256),
        client: client.into(),
    }
}

fn partitions(
    sim: &Sim,
    group: &GroupView,
    partitions: &[TopicPartition],
    consumer: &MemberIdentity,
) -> Vec<Row> {
    let world = sim.world();
    let names = sim.world().names();
    let end = |partition: TopicPartition| {
        let leader = world.leader_of(partition)?.0?;
        let found = world.process(leader).and_then(Process::broker)?.replicas.partition(partition)?;
        Some(found.hw.0)
    };
    let row = |&at: &TopicPartition| Row {
        topic: names.name(at.topic),
        partition: at.partition,
        committed: group.offsets.iter().find(|(found, _)| *found == at).map(|(_, offset)| offset.0),
        end: end(at),
        consumer: consumer.clone(),
    };
    let mut rows: Vec<Row> = partitions.iter().map(row).collect();
    rows.order_by(|row| row.partition);
    // Up to 3.7 the tool is written in Scala, where a small map preserves insertion order.
    if !world.genesis.settings.release.is_before(Release::V3_9) {
        hash_map::order(&mut rows, hash_map::DEFAULT_CAPACITY, |row| {
            hash_map::partition(&row.topic, row.partition)
        });
    }
    // The tool does not query partitions without a leader (KAFKA-19435).
    rows.order_by(|row| row.end.is_none());
    rows
}

const HEADS: [&str; 9] = [
    "GROUP",
    "TOPIC",
    "PARTITION",
    "CURRENT-OFFSET",
    "LOG-END-OFFSET",
    "LAG",
    "CONSUMER-ID",
    "HOST",
    "CLIENT-ID",
];

fn print(group: Text, rows: &[Row], release: Release) -> String {
    let or_dash = |number: Option<u64>| number.map_or_else(|| String::from("-"), |number| number.to_string());
    let mut table = vec![HEADS.map(String::from)];
    table.extend(rows.iter().map(|row| {
        let lag = row.committed.zip(row.end).map(|(committed, end)| end as i64 - committed as i64);
        [
            group.to_string(),
            row.topic.clone(),
            row.partition.to_string(),
            or_dash(row.committed),
            or_dash(row.end),
            lag.map_or_else(|| String::from("-"), |lag| lag.to_string()),
            row.consumer.id.clone(),
            row.consumer.host.clone(),
            row.consumer.client.clone(),
        ]
    }));
    let fit = |column: usize| table.iter().map(|row| row[column].chars().count()).fold(15, usize::max);
    let widths = if release.is_before(Release::V1_1) {
        // The consumer column is 50 wide, with no space after it.
        [0, 30, 10, 15, 15, 10, 49, 30, 0]
    } else {
        [fit(0), fit(1), 10, 15, 15, 15, fit(6), fit(7), 0]
    };
    // The group column was added by KIP-379.
    let first = usize::from(release.is_before(Release::V2_4));
    let mut text = String::from("\n");
    for row in &table {
        let cells = row.iter().zip(widths).skip(first).map(|(cell, width)| format!("{cell:width$}"));
        text.push_str(&cells.collect::<Vec<_>>().join(" "));
        text.push('\n');
    }
    text
}
