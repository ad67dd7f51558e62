//! Translates the simulator's actions into what the twin does to a real cluster.
//!
//! On Kafka, the lines of a script have these effects:
//!
//! - `crash`, `shutdown`, `pause`, `resume`: SIGKILL, SIGTERM (`close()` for a client), SIGSTOP and SIGCONT.
//! - `start`: A new JVM. The action counts from the moment that the process contacts the cluster, so `start-time` is
//!   ignored.
//! - `crash … unflushed`: SIGKILL, with its links silent until it starts again. Each log is truncated to its recovery
//!   point.
//! - `replace-disk`: The data directory is deleted, and formatted at the next start.
//! - `fail-disk`, `limit … log-dirs`: The directory is replaced by a file, and its open segments are closed.
//! - `cut`, `heal`, `isolate`, `rejoin`, `link-delay`, `slow`, `link-loss` of every message: A proxy holds or delays
//!   the bytes of each connection. It discards held bytes if their sender dies, as the simulator does; a real kernel
//!   may still deliver them. Unlike a simulated lossy link, it also holds back the end of a connection.
//! - `site`, `distance`: The proxies add the distance to each link between two sites.
//! - `object-store`: The brokers' storage plugin fails, delays or blocks its requests. A blocked upload ignores
//!   interrupts.
//! - Actions on topics, configs, elections, reassignments and groups; `unregister`: The admin client, which no cut
//!   link affects. The script waits for its answer.
//! - `send`, `tombstone`, `interval`, `begin`, `commit`, `abort`, `busy`, `limit … record-time`: `KafkaProducer` and
//!   `KafkaConsumer`.
//! - `until` with a time, an event, a state that lasts less than 0.3 s, or a note other than `PartitionAssigned` and
//!   `PartitionRevoked`: The twin waits as long as the simulator does, and prints a note.
//! - `expect` with a time: The time is counted from the last action.
//! - `switch`: It changes only the simulator.
//!
//! The selectors `site:NAME` and `rack:NAME` work as in the simulator, including on both ends of a link. The processes
//! of a site crash or start one after another, and its links change together.
//!
//! Kafka's first election is random, so the twin renames the controllers until the same one is active as in the
//! simulator. To put the active controller in a given site, choose a `seed` with which the simulator does so.
//!
//! `in-one-site` is counted from the records in each broker's log. After `crash … unflushed`, the count can be higher
//! than in the simulator, which flushes after 30 s. While a broker is down, it is therefore compared only if the script
//! states it.

use crate::kafka::config::{check_key, join};
use crate::kafka::tiers;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::replication::tiered::StoreCondition;
use kraftscope_core::time::Span;
use kraftscope_core::world::action;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::genesis::Genesis;
use kraftscope_core::world::limits::Limit;
use kraftscope_core::world::net::Link;
use kraftscope_core::world::words::Names;

/// Something that can be done to a real cluster.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Operation {
    Kill(NodeId),
    /// Kills a process, and discards the records that it had not flushed.
    CutPower(NodeId),
    Terminate(NodeId),
    Start(NodeId),
    /// Kills a process and empties its disks, or only the log directory with this index.
    ReplaceDisk(NodeId, Option<u8>),
    FailDisk(NodeId, u8),
    Pause(NodeId, Option<Span>),
    Resume(NodeId),
    Network(Network),
    ObjectStore(StoreCondition),
    /// Changes a client's setting for its next start.
    Set(NodeId, Text, Text),
    /// Changes the time that a consumer spends on a record, in microseconds.
    RecordTime(NodeId, u64),
    /// Changes the time between a producer's records.
    Interval(NodeId, Span),
    /// A command of `ProducerNode.java` or `ConsumerNode.java`.
    Client(NodeId, String),
    /// A command of `AdminNode.java`.
    Admin(String),
}

/// A change to the links between the processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Network {
    /// Cuts a link, or heals it if the flag is false.
    Cut(Link, bool),
    /// The same for every link of a process.
    Isolate(NodeId, bool),
    HealAll,
    Delay(Link, Span),
    Slow(NodeId, Span),
}

/// The operations of a line without selectors, or the reason why it cannot be played.
pub(crate) fn of_line(line: &str, names: &Names, genesis: &Genesis) -> Result<Vec<Operation>, String> {
    let actions = action::parse(line, names, NodeId::controller(1))?;
    actions.into_iter().map(|action| of_action(action, names, genesis)).collect()
}

const UNSUPPORTED: &str = "the twin does not support this action";

fn of_action(action: Action, names: &Names, genesis: &Genesis) -> Result<Operation, String> {
    Ok(match action {
        Action::Crash(node, Loss::Nothing) => Operation::Kill(node),
        Action::Crash(node, Loss::Unflushed) => Operation::CutPower(node),
        Action::Crash(..) => return Err("a power loss discards all unflushed records or none".to_owned()),
        Action::Start(node) => Operation::Start(node),
        Action::ReplaceDisk(node) => Operation::ReplaceDisk(node, None),
        Action::ReplaceDir(node, dir) => Operation::ReplaceDisk(node, Some(dir)),
        Action::FailDisk(node, dir) => Operation::FailDisk(node, dir),
        Action::Pause(node) => Operation::Pause(node, None),
        Action::PauseFor(node, span) => Operation::Pause(node, Some(span)),
        Action::Resume(node) => Operation::Resume(node),
        Action::Cut(link) => Operation::Network(Network::Cut(link, true)),
        Action::Heal(link) => Operation::Network(Network::Cut(link, false)),
        Action::Isolate(node) => Operation::Network(Network::Isolate(node, true)),
        Action::Rejoin(node) => Operation::Network(Network::Isolate(node, false)),
        Action::HealAll => Operation::Network(Network::HealAll),
        Action::Configure(Change::LinkDelay(link, span)) => Operation::Network(Network::Delay(link, span)),
        // TCP retransmits what a link loses, so only a total loss has an equivalent.
        Action::Configure(Change::LinkLoss(link, ppm @ (0 | 1_000_000))) => {
            Operation::Network(Network::Cut(link, ppm > 0))
        }
        Action::Configure(Change::ObjectStore(condition)) => Operation::ObjectStore(condition),
        Action::Configure(Change::Slow(node, span)) => Operation::Network(Network::Slow(node, span)),
        Action::Configure(Change::Limit(node, Limit::RecordTime, time)) => Operation::RecordTime(node, time),
        Action::Configure(Change::Setting(node, key, value)) if node.is_client() => {
            check_key(key.as_str(), genesis)?;
            Operation::Set(node, key, value)
        }
        Action::Call(node, Command::ShutDown) if !node.is_client() => Operation::Terminate(node),
        Action::Call(node, Command::SetRate { interval }) => Operation::Interval(node, interval),
        Action::Call(node, command) if node.is_client() => {
            Operation::Client(node, of_client(command, names)?)
        }
        Action::Call(_, command) | Action::Ask(command) => {
            Operation::Admin(of_admin(command, names, genesis)?)
        }
        Action::Deliver(_) | Action::Drop(_) | Action::Duplicate(_) | Action::Delay(..) => {
            return Err("single messages of a real cluster cannot be selected".to_owned());
        }
        Action::Fire(..) | Action::SetTimer(..) => return Err("Kafka's timers cannot be set".to_owned()),
        _ => return Err(UNSUPPORTED.to_owned()),
    })
}

/// A command as the scenario language writes it.
fn text(command: Command, names: &Names) -> String {
    action::show(&Action::Ask(command), names).trim_start_matches("ask ").to_owned()
}

fn of_client(command: Command, names: &Names) -> Result<String, String> {
    let destination = |topic, partition: Option<u16>, key: Text| {
        let partition = partition.map_or("-".to_owned(), |index| index.to_string());
        format!("{} {partition} {}", names.name(topic), if key.is_empty() { "-" } else { key.as_str() })
    };
    Ok(match command {
        Command::Send { topic, partition, key, count } => {
            format!("send {} {count}", destination(topic, partition, key))
        }
        Command::SendValue { topic, partition, key, value } => {
            format!("send {} 1 {value}", destination(topic, partition, key))
        }
        Command::SendTombstone { topic, partition, key } => {
            format!("tombstone {}", destination(topic, partition, key))
        }
        Command::Busy(span) => format!("busy {}", span.0),
        Command::ShutDown | Command::Transaction(_) => text(command, names),
        _ => return Err(UNSUPPORTED.to_owned()),
    })
}

fn of_admin(command: Command, names: &Names, genesis: &Genesis) -> Result<String, String> {
    Ok(match command {
        Command::CreateTopic { name, partitions, replication_factor, first_broker: Some(first) } => {
            let ring = genesis.first_broker_ids().collect::<Vec<_>>();
            let start =
                ring.iter().position(|broker| *broker == first).ok_or("that broker has not started")?;
            let replicas = |partition: u16| {
                let brokers = ring.iter().cycle().skip(start + usize::from(partition));
                join(brokers.take(replication_factor.into()).map(|broker| broker.number()))
            };
            format!("create-topic {name} on {}", (0..partitions).map(replicas).collect::<Vec<_>>().join("/"))
        }
        Command::ConfigureTopic { .. } => match text(command, names).split(' ').collect::<Vec<_>>()[..] {
            ["min-isr", topic, value] => format!("config {topic} min.insync.replicas {value}"),
            ["unclean", topic, value] => {
                format!("config {topic} unclean.leader.election.enable {}", value == "on")
            }
            [_, topic, key, value] => {
                check_key(key, genesis)?;
                let (key, value) = tiers::convert(genesis, key, value);
                format!("config {topic} {key} {value}")
            }
            _ => return Err(UNSUPPORTED.to_owned()),
        },
        Command::UnregisterBroker(node) => format!("unregister {}", node.number()),
        Command::CreateTopic { .. }
        | Command::CreateTopicOn { .. }
        | Command::DeleteTopic(_)
        | Command::AddPartitions { .. }
        | Command::ElectLeader { .. }
        | Command::Reassign { .. }
        | Command::DeleteRecords { .. }
        | Command::DeleteGroup(_)
        | Command::ResetOffsets { .. } => text(command, names),
        _ => return Err("Kafka's admin client has no such command".to_owned()),
    })
}
