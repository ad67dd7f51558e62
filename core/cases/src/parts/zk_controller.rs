//! `component: zk-controller`: the ZooKeeper-mode controller.
//!
//! The case file controls the brokers' sessions and znodes, and the brokers respond to every request. The `controller`
//! command selects the broker that hosts the controller. Time passes only with `advance`.

use super::ensemble::Harness;
use super::{Component, Part, setup};
use crate::command::{
    Command, Verb, at_most, broker, brokers, list, number, or_none, show_broker, small, span,
};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{
    BrokerEpoch, LeaderEpoch, NodeId, NodeList, PartitionEpoch, TopicId, TopicPartition,
};
use kraftscope_protocol::node;
use kraftscope_protocol::record::{LeaderRecoveryState, TopicConfig};
use kraftscope_protocol::wire::{
    AllocateProducerIdsRequest, AlterPartitionRequest, ControlMessage, ControlledShutdownRequest,
    IsrProposal, Message,
};
use kraftscope_protocol::znode::{
    CreateMode, Data, Op, PartitionState, Path, ReplicaAssignment, TopicAssignment,
};
use kraftscope_simulator::world::genesis::MAX_PARTITIONS;
use kraftscope_simulator::world::words::{self, Names};

pub(super) const COMPONENT: Component = Component {
    name: "zk-controller",
    about: "the ZooKeeper-mode controller (KafkaController and its state machines)",
    verbs: &[
        setup::RELEASE,
        setup::SET,
        setup::SWITCH,
        Verb {
            usage: "controller BROKER",
            about: "Seed: the broker that hosts this controller; 1 by default.",
        },
        Verb { usage: "start BROKER...", about: "Brokers create their znodes under /brokers/ids." },
        Verb { usage: "stop BROKER...", about: "Ends these brokers' sessions, which deletes their znodes." },
        Verb {
            usage: "bounce BROKER...",
            about: "Stops and restarts brokers before the controller notices.",
        },
        Verb {
            usage: "partition PARTITION replicas=LIST [isr=LIST] [leader=ID|none] [leader-epoch=N] \
                    [controller-epoch=N] [removing=LIST] [adding=LIST]",
            about: "Writes a partition's assignment and, if an ISR is given, its state; by default the first ISR \
                member leads.",
        },
        Verb {
            usage: "run [quietly]",
            about: "The controller's broker has registered and checks which broker is the controller; `quietly` \
                suppresses the output.",
        },
        Verb {
            usage: "unclean TOPIC",
            about: "Enables unclean leader election for the topic; the controller's broker reads the change.",
        },
        Verb {
            usage: "write-isr PARTITION isr=LIST [notify]",
            about: "The leader writes a new ISR to the znode; with `notify` it also creates a notification.",
        },
        Verb {
            usage: "usurp BROKER",
            about: "Deletes `/controller`; this broker then creates it and increments the epoch.",
        },
        Verb { usage: "expire", about: "Expires the session of the controller's broker and notifies it." },
        Verb { usage: "hold", about: "ZooKeeper stops executing and answering requests." },
        Verb { usage: "step", about: "ZooKeeper executes and answers the oldest pending batch." },
        Verb { usage: "go", about: "ZooKeeper processes all pending requests and resumes." },
        Verb { usage: "silence BROKER...", about: "These brokers stop responding." },
        Verb {
            usage: "disconnect BROKER...",
            about: "Breaks the connections to these brokers; they then respond again.",
        },
        Verb {
            usage: "alter-partition PARTITION from=BROKER isr=LIST [leader-epoch=N] [version=N] [broker-epoch=N]",
            about: "An AlterPartition request arrives, by default with the current epochs.",
        },
        Verb { usage: "shut-down BROKER [broker-epoch=N]", about: "A ControlledShutdown request arrives." },
        Verb { usage: "allocate-ids BROKER", about: "An AllocateProducerIds request arrives." },
        Verb { usage: "elect PARTITION... [unclean]", about: "ElectLeaders; PREFERRED by default." },
        Verb { usage: "reassign PARTITION LIST", about: "Moves the partition to these brokers." },
        Verb { usage: "cancel-reassignment PARTITION...", about: "Cancels the reassignment." },
        Verb {
            usage: "create-topic NAME partitions=N replicas=N [first-broker=ID]",
            about: "An administrator creates a topic.",
        },
        Verb { usage: "delete-controller", about: "An administrator deletes `/controller`." },
        Verb { usage: "advance SPAN", about: "Advances the clock." },
        Verb { usage: "show [PARTITION...]", about: "Prints the contents of the partition znodes." },
        Verb {
            usage: "who",
            about: "Prints `/controller`, `/controller_epoch`, and whether this controller considers itself active.",
        },
    ],
    new: || {
        Box::new(ZkControllerPart {
            settings: Settings::of(kraftscope_protocol::release::Release::V3_9),
            me: NodeId::broker(1),
            names: Names::default(),
            harness: None,
        })
    },
};

#[derive(Debug)]
struct ZkControllerPart {
    settings: Settings,
    me: NodeId,
    names: Names,
    harness: Option<Harness>,
}

impl Part for ZkControllerPart {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        let is_setup = matches!(command.verb, "release" | "set" | "switch" | "controller");
        if is_setup && self.harness.is_some() {
            return Err(format!("'{}' must come before the cluster is created", command.verb));
        }
        if setup::run(&mut self.settings, command)? {
            return Ok(String::new());
        }
        if command.verb == "controller" {
            self.me = command.read(0, broker)?;
            return Ok(String::new());
        }
        let harness = self.harness.get_or_insert_with(|| Harness::new(self.me, self.settings));
        act(harness, &mut self.names, command)?;
        match command.verb {
            "show" => show(harness, &self.names, command),
            "who" => Ok(who(harness)),
            _ => {
                harness.run(&self.names);
                let told = harness.take_output();
                Ok(if command.has("quietly") { String::new() } else { told })
            }
        }
    }
}

fn act(harness: &mut Harness, names: &mut Names, command: &Command<'_>) -> Result<(), String> {
    match command.verb {
        "start" | "stop" | "bounce" => sessions(harness, command)?,
        "partition" => partition(harness, names, command)?,
        "run" => harness.register(names),
        "unclean" => unclean(harness, names, command)?,
        "write-isr" => write_isr(harness, names, command)?,
        "usurp" => usurp(harness, command.read(0, broker)?)?,
        "expire" => harness.expire(names),
        "hold" => harness.held = true,
        "step" => harness.step(names),
        "go" => harness.held = false,
        "silence" => harness.silent = node_list(command)?,
        "disconnect" => {
            for id in node_list(command)?.iter() {
                harness.silent = harness.silent.without(id);
                harness.disconnect(id, names);
            }
        }
        "alter-partition" => alter_partition(harness, names, command)?,
        "shut-down" => {
            let broker = command.read(0, broker)?;
            let broker_epoch = command.maybe("broker-epoch", number)?.map(BrokerEpoch);
            let request = ControlledShutdownRequest { broker, broker_epoch };
            let message = ControlMessage::ControlledShutdownRequest(request);
            harness.deliver(broker, Message::Control(Box::new(message)), names);
        }
        "allocate-ids" => {
            let broker = command.read(0, broker)?;
            let request = AllocateProducerIdsRequest { broker, broker_epoch: epoch_of(harness, broker) };
            harness.deliver(broker, Message::AllocateProducerIdsRequest(request), names);
        }
        "elect" | "reassign" | "cancel-reassignment" | "create-topic" | "delete-controller" => {
            run_admin_command(harness, names, command)?;
        }
        "advance" => harness.advance(command.read(0, span)?, names)?,
        _ => {}
    }
    Ok(())
}

fn node_list(command: &Command<'_>) -> Result<NodeList, String> {
    brokers(&command.positional().join(","))
}

/// A broker's epoch: the id of the transaction that created its znode.
fn epoch_of(harness: &Harness, broker: NodeId) -> BrokerEpoch {
    let node = harness.zk.tree().get(Path::Broker(broker));
    node.map_or(BrokerEpoch(0), |node| BrokerEpoch(node.stat.czxid.0))
}

fn sessions(harness: &mut Harness, command: &Command<'_>) -> Result<(), String> {
    for id in node_list(command)?.iter() {
        if command.verb != "start" {
            harness.zk.end_session(id);
        }
        if command.verb != "stop" {
            let data = Data::Broker { rack: None };
            harness.zk.write(id, Vec::from([Op::Create(Path::Broker(id), data, CreateMode::Ephemeral)]))?;
        }
    }
    Ok(())
}

fn partition(harness: &mut Harness, names: &mut Names, command: &Command<'_>) -> Result<(), String> {
    let text = command.at(0).unwrap_or_default();
    let name = words::short(text.rsplit_once('-').map_or(text, |(name, _)| name))?;
    let me = harness.me;
    if !names.0.contains(&name) {
        names.0.push(name);
    }
    let id = names.partition(text)?;
    let lists = |key| command.or(key, NodeList::EMPTY, brokers);
    let replicas = command.need("replicas", brokers)?;
    let assignment = ReplicaAssignment { replicas, adding: lists("adding")?, removing: lists("removing")? };
    let path = Path::Topic(id.topic);
    let known = match harness.zk.tree().get(path).map(|node| &node.data) {
        Some(Data::Topic(topic)) => Some(topic.partitions.clone()),
        _ => None,
    };
    let is_new = known.is_none();
    let mut partitions = known.unwrap_or_default();
    if partitions.len() != usize::from(id.partition) {
        return Err(format!("the next partition of {name} is number {}", partitions.len()));
    }
    partitions.push(assignment);
    let topic = Data::Topic(Arc::new(TopicAssignment { name, partitions }));
    let mut ops = Vec::from([match is_new {
        true => Op::Create(path, topic, CreateMode::Persistent),
        false => Op::SetData(path, topic, None),
    }]);
    if let Some(isr) = command.maybe("isr", brokers)? {
        let state = PartitionState {
            leader: command.or("leader", isr.first(), or_none(broker))?,
            leader_epoch: LeaderEpoch(command.or("leader-epoch", 0, small)?),
            isr,
            controller_epoch: command.or("controller-epoch", 0, small)?,
            recovery: LeaderRecoveryState::Recovered,
        };
        ops.push(Op::Create(Path::PartitionState(id), Data::State(state), CreateMode::Persistent));
    }
    harness.zk.write(me, ops)
}

fn unclean(harness: &mut Harness, names: &Names, command: &Command<'_>) -> Result<(), String> {
    let topic = command.read(0, |name| names.topic(name))?;
    let config = Data::Config(Arc::new(Vec::from([(TopicConfig::UncleanLeaderElectionEnable, 1)])));
    let me = harness.me;
    harness
        .zk
        .write(me, Vec::from([Op::Create(Path::TopicConfig(topic), config, CreateMode::Persistent)]))?;
    harness.unclean_enabled(topic, names);
    Ok(())
}

fn state_of(harness: &Harness, id: TopicPartition) -> Result<(PartitionState, u32), String> {
    harness.zk.tree().partition_state(id).ok_or_else(|| String::from("this partition has no znode yet"))
}

fn write_isr(harness: &mut Harness, names: &Names, command: &Command<'_>) -> Result<(), String> {
    let id = command.read(0, |text| names.partition(text))?;
    let (state, version) = state_of(harness, id)?;
    let leader = state.leader.ok_or("this partition has no leader")?;
    let state = PartitionState { isr: command.need("isr", brokers)?, ..state };
    let path = Path::PartitionState(id);
    harness.zk.write(leader, Vec::from([Op::SetData(path, Data::State(state), Some(version))]))?;
    if command.has("notify") {
        let data = Data::Partitions(Arc::new(Vec::from([id])));
        let notice = Op::Create(Path::IsrChange(0), data, CreateMode::PersistentSequential);
        harness.zk.write(leader, Vec::from([notice]))?;
    }
    Ok(())
}

fn controller_epoch(harness: &Harness) -> u32 {
    match harness.zk.tree().get(Path::ControllerEpoch).map(|node| &node.data) {
        Some(Data::Epoch(epoch)) => *epoch,
        _ => 0,
    }
}

fn usurp(harness: &mut Harness, broker: NodeId) -> Result<(), String> {
    let epoch = Data::Epoch(controller_epoch(harness) + 1);
    harness.zk.write(broker, Vec::from([Op::Delete(Path::Controller, None)]))?;
    let create = Op::Create(Path::Controller, Data::Node(broker), CreateMode::Ephemeral);
    harness.zk.write(broker, Vec::from([create, Op::SetData(Path::ControllerEpoch, epoch, None)]))
}

/// Parses a partition that need not exist.
fn any_partition(names: &Names, text: &str) -> Result<TopicPartition, String> {
    names.partition(text).or_else(|wrong| {
        let (_, number) = text.rsplit_once('-').ok_or(wrong.clone())?;
        Ok(TopicPartition { topic: TopicId(255), partition: number.parse().map_err(|_| wrong)? })
    })
}

fn alter_partition(harness: &mut Harness, names: &Names, command: &Command<'_>) -> Result<(), String> {
    let partition = command.read(0, |text| any_partition(names, text))?;
    let from = command.need("from", broker)?;
    let now = harness.zk.tree().partition_state(partition);
    let present = |epoch: fn(&(PartitionState, u32)) -> u32| now.as_ref().map_or(0, epoch);
    let leader_epoch = command.or("leader-epoch", present(|(state, _)| state.leader_epoch.0), small)?;
    let isr = command.need("isr", list(broker))?;
    let proposal = IsrProposal {
        partition,
        leader_epoch: LeaderEpoch(leader_epoch),
        new_isr: isr.into_iter().map(|id| (id, None)).collect(),
        leader_recovery_state: LeaderRecoveryState::Recovered,
        partition_epoch: PartitionEpoch(command.or("version", present(|(_, version)| *version), small)?),
    };
    let epoch = command.maybe("broker-epoch", number)?.map(BrokerEpoch);
    let request = AlterPartitionRequest {
        broker: from,
        broker_epoch: epoch.unwrap_or_else(|| epoch_of(harness, from)),
        partitions: Vec::from([proposal]),
    };
    harness.deliver(from, Message::AlterPartitionRequest(request), names);
    Ok(())
}

fn run_admin_command(harness: &mut Harness, names: &mut Names, command: &Command<'_>) -> Result<(), String> {
    match command.verb {
        "elect" => {
            let unclean = command.has("unclean");
            for text in command.positional().iter().filter(|word| **word != "unclean") {
                let partition = any_partition(names, text)?;
                harness.call(node::Command::ElectLeader { partition, unclean }, names);
            }
        }
        "reassign" => {
            let partition = command.read(0, |text| any_partition(names, text))?;
            let target = Some(command.read(1, brokers)?);
            harness.call(node::Command::Reassign { partition, target }, names);
        }
        "cancel-reassignment" => {
            for text in command.positional() {
                let partition = any_partition(names, text)?;
                harness.call(node::Command::Reassign { partition, target: None }, names);
            }
        }
        "create-topic" => {
            let name = command.read(0, words::short)?;
            if !names.0.contains(&name) {
                names.0.push(name);
            }
            let partitions = command.need("partitions", at_most(u64::from(MAX_PARTITIONS)))? as u16;
            let replication_factor = command.need("replicas", at_most(u64::from(u16::MAX)))? as u16;
            let first_broker = command.maybe("first-broker", broker)?;
            let create = node::Command::CreateTopic { name, partitions, replication_factor, first_broker };
            harness.call(create, names);
        }
        _ => harness.call(node::Command::Resign, names),
    }
    Ok(())
}

fn show(harness: &Harness, names: &Names, command: &Command<'_>) -> Result<String, String> {
    let wanted: Result<Vec<TopicPartition>, String> =
        command.positional().iter().map(|text| names.partition(text)).collect();
    let wanted = wanted?;
    let states = harness.zk.tree().partition_states();
    let shown =
        states.filter(|(id, ..)| wanted.is_empty() || wanted.contains(id)).map(|(id, state, version)| {
            format!(
                "{} leader={} isr={} leader-epoch={} version={version} controller-epoch={}",
                names.show(id),
                show_broker(state.leader),
                state.isr,
                state.leader_epoch,
                state.controller_epoch
            )
        });
    Ok(shown.collect::<Vec<_>>().join("\n"))
}

fn who(harness: &Harness) -> String {
    let named = match harness.zk.tree().get(Path::Controller).map(|node| &node.data) {
        Some(Data::Node(node)) => Some(*node),
        _ => None,
    };
    let epoch = controller_epoch(harness);
    let mine = if harness.controller.is_active() { "active" } else { "not active" };
    let mine_epoch = harness.controller.epoch();
    format!(
        "controller={} epoch={epoch}; {} is {mine} epoch={mine_epoch}",
        show_broker(named),
        harness.me.number()
    )
}
