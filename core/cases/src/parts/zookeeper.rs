//! `component: zookeeper`: an ensemble and its clients, without a cluster.

use super::zookeeper_network::TestNetwork;
use super::zookeeper_text::{request, show_data, show_stat};
use super::{Component, Part, setup};
use crate::command::{Command, Verb, at_most, span};
use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::time::Span;
use kraftscope_protocol::znode::Path;
use kraftscope_protocol::zookeeper::ZooKeeperServer;

/// The longest duration that one command may advance the clock by.
const MAX_ADVANCE: Span = Span::secs(3600);

pub(super) const COMPONENT: Component = Component {
    name: "zookeeper",
    about: "a ZooKeeper ensemble and its clients (QuorumPeer, DataTree, ClientCnxn)",
    verbs: &[
        setup::RELEASE,
        setup::SET,
        setup::SWITCH,
        Verb {
            usage: "ensemble [members=N] [latency=SPAN] [seed=N]",
            about: "Starts a new ensemble, by default with one member, and advances one second so that it elects a leader.",
        },
        Verb { usage: "connect BROKER...", about: "Starts these clients and advances ten milliseconds." },
        Verb {
            usage: "ask BROKER REQUEST... [nowait]",
            about: "Sends a batch of requests and prints the responses: `\"get PATH [watch]\"`, `\"children PATH \
                [watch]\"`, `\"exists PATH [watch]\"`, `\"create PATH [ephemeral|sequential] [DATA]\"`, \
                `\"set PATH [DATA] [vN]\"`, `\"delete PATH [vN]\"`, `\"check PATH vN\"`, `\"multi OPERATION; \
                OPERATION\"`.",
        },
        Verb { usage: "close BROKER", about: "The client closes its session gracefully." },
        Verb {
            usage: "advance SPAN",
            about: "Advances the clock and prints each event with the time since the command started.",
        },
        Verb { usage: "crash NODE", about: "Kills a member or a client." },
        Verb { usage: "start NODE", about: "Restarts the node." },
        Verb { usage: "pause NODE", about: "Pauses the node." },
        Verb { usage: "resume NODE", about: "Resumes the node." },
        Verb { usage: "cut NODE NODE", about: "Cuts the link in both directions; messages wait." },
        Verb { usage: "heal NODE NODE", about: "Restores the link in both directions." },
        Verb { usage: "expire BROKER [at=MEMBER]", about: "Expires the sessions of a running broker." },
        Verb { usage: "tree [at=MEMBER]", about: "Prints every znode except the initial ones." },
        Verb { usage: "sessions [at=MEMBER]", about: "Prints the live sessions." },
        Verb { usage: "watches", about: "Prints the watches on each member." },
        Verb { usage: "members", about: "Prints each member's role and clients." },
    ],
    new: || Box::new(ZooKeeper::default()),
};

#[derive(Debug)]
struct ZooKeeper {
    settings: Settings,
    network: Option<TestNetwork>,
}

impl Default for ZooKeeper {
    fn default() -> ZooKeeper {
        // Processing costs are not among the rules under test, so they are zero unless a case sets them.
        let free =
            Settings { zookeeper_read: Span::ZERO, zookeeper_write: Span::ZERO, ..Settings::default() };
        ZooKeeper { settings: free, network: None }
    }
}

impl Part for ZooKeeper {
    fn run(&mut self, command: &Command<'_>) -> Result<String, String> {
        if setup::run(&mut self.settings, command)? {
            if command.verb == "release" {
                self.settings.zookeeper_read = Span::ZERO;
                self.settings.zookeeper_write = Span::ZERO;
            }
            return Ok(String::new());
        }
        if command.verb == "ensemble" {
            let members = command.or("members", 1, at_most(9))?.max(1) as u16;
            let latency = command.or("latency", Span::millis(1), span)?.max(Span(1));
            let seed = command.or("seed", 1, at_most(1_000_000))?;
            let mut network = TestNetwork::new(self.settings, members, latency, seed);
            network.advance(Span::secs(1));
            return Ok(self.network.insert(network).take_output());
        }
        let network = self.network.as_mut().ok_or("there is no ensemble yet: run 'ensemble' first")?;
        network.settings = self.settings;
        match command.verb {
            "connect" => {
                for name in command.positional() {
                    network.start(client(name)?);
                }
                network.advance(Span::millis(10));
            }
            "ask" => ask(network, command)?,
            "close" => {
                network.close(command.read(0, client)?)?;
                network.advance(Span::millis(10));
            }
            "advance" => network.advance(command.read(0, span)?.min(MAX_ADVANCE)),
            "crash" => network.crash(command.read(0, NodeId::parse)?),
            "start" => network.start(command.read(0, NodeId::parse)?),
            "pause" => network.pause(command.read(0, NodeId::parse)?, true),
            "resume" => network.pause(command.read(0, NodeId::parse)?, false),
            "cut" | "heal" => {
                let a = command.read(0, NodeId::parse)?;
                let b = command.read(1, NodeId::parse)?;
                network.cut(a, b, command.verb == "cut");
            }
            "expire" => {
                let at = command.or("at", NodeId::zookeeper(1), NodeId::parse)?;
                network.expire(at, command.read(0, client)?);
                network.advance(Span::millis(10));
            }
            "tree" => return member(network, command).map(tree),
            "sessions" => return member(network, command).map(sessions),
            "watches" => return Ok(watches(network)),
            _ => return Ok(members(network)),
        }
        Ok(network.take_output())
    }
}

fn client(text: &str) -> Result<NodeId, String> {
    let id = NodeId::parse(text)?;
    if id.0 < 100 { Ok(id) } else { Err(format!("'{text}' is not a broker")) }
}

fn ask(network: &mut TestNetwork, command: &Command<'_>) -> Result<(), String> {
    let id = command.read(0, client)?;
    let texts = command.positional().iter().skip(1).filter(|word| **word != "nowait");
    let requests = texts.map(|text| request(text)).collect::<Result<Vec<_>, String>>()?;
    if network.client(id).is_none() {
        return Err(format!("client {id} is not running: run 'connect {}' first", id.number()));
    }
    network.ask(id, requests, !command.has("nowait"))
}

/// The named member or, by default, the member that has applied the most transactions.
fn member<'a>(network: &'a TestNetwork, command: &Command<'_>) -> Result<&'a ZooKeeperServer, String> {
    let at = command.maybe("at", NodeId::parse)?;
    network
        .members()
        .filter(|(id, _)| at.is_none_or(|at| at == *id))
        .filter_map(|(_, member)| member)
        .max_by_key(|member| member.zxid())
        .ok_or("no such member is running".to_string())
}

fn tree(member: &ZooKeeperServer) -> String {
    let is_root = |path: Path| kraftscope_protocol::zookeeper::Tree::default().get(path).is_some();
    let made = member.tree().iter().filter(|(path, _)| !is_root(*path));
    let lines =
        made.map(|(path, node)| format!("{path} {} {}", show_data(&node.data), show_stat(&node.stat)));
    lines.collect::<Vec<String>>().join("\n")
}

fn sessions(member: &ZooKeeperServer) -> String {
    let line = |(session, is): (
        &kraftscope_protocol::znode::SessionId,
        &kraftscope_protocol::zookeeper::Session,
    )| {
        format!(
            "{session} {} timeout={}",
            is.client,
            kraftscope_simulator::world::words::show_span(is.timeout)
        )
    };
    member.database().sessions().iter().map(line).collect::<Vec<String>>().join("\n")
}

fn watches(network: &TestNetwork) -> String {
    let of = |(id, member): (NodeId, Option<&ZooKeeperServer>)| -> Vec<String> {
        let watches = member.into_iter().flat_map(|member| member.watches().iter());
        watches
            .map(|(client, path, children)| {
                format!("{id} {client} {path}{}", if children { " children" } else { "" })
            })
            .collect()
    };
    network.members().flat_map(of).collect::<Vec<String>>().join("\n")
}

fn members(network: &TestNetwork) -> String {
    let line = |(id, member): (NodeId, Option<&ZooKeeperServer>)| {
        let Some(member) = member else { return format!("{id} down") };
        let role = match (member.is_leader(), member.is_serving()) {
            (true, _) => "leads",
            (false, true) => "follows",
            (false, false) => "looks",
        };
        let clients: Vec<String> = member.clients().map(|(client, _)| client.number().to_string()).collect();
        format!(
            "{id} {role} epoch={} zxid={} clients=[{}]",
            member.disk.epoch,
            member.zxid(),
            clients.join(",")
        )
    };
    network.members().map(line).collect::<Vec<String>>().join("\n")
}
