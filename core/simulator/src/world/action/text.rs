//! Parses and prints actions: `crash broker-1 unflushed`, `cut broker-1 -> broker-2`, `elect orders-0 unclean`.
//!
//! Printed actions parse back to the same value. Errors describe the expected syntax.

use super::command::{client_command, command, show_command, snapshot};
use super::{Action, Change, Rate, overrides, request};
use crate::world::clock::MAX_CLOCK_PERCENT;
use crate::world::limits::{Limit, parse_setting};
use crate::world::net::{Latency, Link};
use crate::world::words::{self, Names, show_span, span};
use alloc::format;
use alloc::string::String;
use alloc::vec;
use alloc::vec::Vec;
use kraftscope_protocol::directories::MAX_LOG_DIRS;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::node::{Command, Loss};
use kraftscope_protocol::replication::tiered::StoreCondition;
use kraftscope_protocol::time::Span;

/// The commands that go to the active controller.
const CONTROLLER_VERBS: [&str; 15] = [
    "elect",
    "fence",
    "unregister",
    "reassign",
    "cancel-reassignment",
    "min-isr",
    "unclean",
    "config",
    "create-topic",
    "append",
    "delete-topic",
    "add-partitions",
    "add-voter",
    "remove-voter",
    "delete-records",
];

/// Parses one line. A link without an arrow means both directions and produces two actions. `controller` is the active
/// controller, which receives controller-only commands.
pub fn parse(line: &str, names: &Names, controller: NodeId) -> Result<Vec<Action>, String> {
    let line = &*words::fold_line(line);
    let parts: Vec<&str> = line.split_whitespace().collect();
    let (&verb, rest) = parts.split_first().ok_or("expected an action")?;
    let node = |text: &str| NodeId::parse(text);
    let one = match (verb, rest) {
        ("cut", link) => return Ok(links(link)?.into_iter().map(Action::Cut).collect()),
        ("heal", ["all"]) => Action::HealAll,
        ("heal", link) => return Ok(links(link)?.into_iter().map(Action::Heal).collect()),
        ("link-delay" | "link-loss", [link @ .., amount]) => return link_changes(verb, link, amount),
        ("crash", [id]) => Action::Crash(node(id)?, Loss::Nothing),
        ("crash", [id, "unflushed"]) => Action::Crash(node(id)?, Loss::Unflushed),
        ("crash", [id, "at-most", n]) => Action::Crash(node(id)?, Loss::AtMost(words::number(n)?)),
        ("start", [id]) => Action::Start(node(id)?),
        ("replace-disk" | "fail-disk" | "limit" | "set", [id, rest @ ..]) => {
            return of_machine(verb, node(id)?, rest);
        }
        ("pause", [id]) => Action::Pause(node(id)?),
        ("pause", [id, "for", long] | [id, long]) => Action::PauseFor(node(id)?, span(long)?),
        ("busy", [id, long]) => Action::Call(node(id)?, Command::Busy(span(long)?)),
        ("resume", [id]) => Action::Resume(node(id)?),
        ("isolate", [id]) => Action::Isolate(node(id)?),
        ("rejoin", [id]) => Action::Rejoin(node(id)?),
        ("deliver", [id]) => Action::Deliver(words::packet(id)?),
        ("drop", [id]) => Action::Drop(words::packet(id)?),
        ("duplicate", [id]) => Action::Duplicate(words::packet(id)?),
        ("delay", [id, by]) => Action::Delay(words::packet(id)?, span(by)?),
        ("fire", [id, timer]) => Action::Fire(node(id)?, words::timer(timer)?),
        ("set-timer", [id, timer, to]) => Action::SetTimer(node(id)?, words::timer(timer)?, span(to)?),
        ("clock", [id, by]) if by.starts_with(['+', '-']) => {
            Action::Call(node(id)?, client_command(verb, &[by], names)?)
        }
        ("latency" | "slow" | "clock" | "rate" | "reorder" | "object-store", _) => {
            Action::Configure(change(verb, rest)?)
        }
        ("call", [id, "request", broker, rest @ ..]) => external_request(node(id)?, broker, rest, names)?,
        ("call", [id, rest @ ..]) => Action::Call(node(id)?, command(&rest.join(" "), names)?),
        ("ask", rest) if !rest.is_empty() => Action::Ask(command(&rest.join(" "), names)?),
        ("fail-append", [id, partition]) => {
            Action::Call(node(id)?, Command::FailAppend(names.partition(partition)?))
        }
        ("shutdown", [id]) => Action::Call(node(id)?, Command::ShutDown),
        ("resign", [id]) => Action::Call(node(id)?, Command::Resign),
        ("fail", [id]) => Action::Call(node(id)?, Command::FailController),
        ("snapshot", [id, rest @ ..]) => Action::Call(node(id)?, snapshot(rest)?),
        (
            "send" | "tombstone" | "interval" | "acks" | "begin" | "commit" | "abort" | "commit-offset",
            [id, ..],
        )
        | ("list-offsets", [id, _, _]) => Action::Call(node(id)?, client_command(verb, &rest[1..], names)?),
        _ if CONTROLLER_VERBS.contains(&verb) => Action::Call(controller, command(line, names)?),
        ("delete-group" | "reset-offsets" | "list-offsets" | "abort-transaction", _) => {
            Action::Ask(command(line, names)?)
        }
        ("what-if", [id, rest @ ..]) => Action::Override(overrides::parse(node(id)?, rest, names)?),
        ("roll", []) => Action::Roll,
        ("baseline", []) => Action::Baseline,
        _ => return Err(no_action(line, instead(verb, rest))),
    };
    Ok(vec![one])
}

/// Parses an action on a node's disks, limits or settings.
fn of_machine(verb: &str, node: NodeId, rest: &[&str]) -> Result<Vec<Action>, String> {
    let dir = |text: &str| match text.parse::<u8>() {
        Ok(number @ 1..=MAX_LOG_DIRS) => Ok(number - 1),
        _ => Err(format!("dir '{text}': expected a number from 1 to {MAX_LOG_DIRS}")),
    };
    let one = match (verb, rest) {
        ("limit", pairs) => {
            let limits = Limit::parse_pairs(node.kind(), pairs)?.into_iter();
            return Ok(limits
                .map(|(limit, value)| Action::Configure(Change::Limit(node, limit, value)))
                .collect());
        }
        ("set", [key, value]) => {
            let (key, value) = parse_setting(node.kind(), key, value)?;
            Action::Configure(Change::Setting(node, key, value))
        }
        ("set", _) => return Err(format!("expected 'set {node} KEY VALUE'")),
        ("replace-disk", []) => Action::ReplaceDisk(node),
        ("replace-disk", ["dir", "1"]) => {
            return Err(format!(
                "dir 1 holds the metadata log; use 'replace-disk {node}' to replace all disks"
            ));
        }
        ("replace-disk", ["dir", number]) => Action::ReplaceDir(node, dir(number)?),
        ("fail-disk", []) => Action::FailDisk(node, 0),
        ("fail-disk", ["dir", number]) => Action::FailDisk(node, dir(number)?),
        _ => return Err(format!("expected '{verb} {node}' or '{verb} {node} dir 2'")),
    };
    Ok(vec![one])
}

fn no_action(line: &str, instead: Option<String>) -> String {
    match instead {
        Some(instead) => format!("'{line}' is not an action; use '{instead}'"),
        None => format!(
            "'{line}' is not an action; examples: 'crash broker-1', 'cut broker-1 broker-2', 'pause \
             broker-2', 'send producer-1 orders key-1 5', 'elect orders-0'"
        ),
    }
}

fn external_request(client: NodeId, broker: &str, words: &[&str], names: &Names) -> Result<Action, String> {
    Ok(Action::Call(client, Command::Request(NodeId::parse(broker)?, request::parse(client, words, names)?)))
}

/// Suggests the equivalent of a verb from another tool.
fn instead(verb: &str, rest: &[&str]) -> Option<String> {
    let whom = rest.join(" ");
    Some(match verb {
        "stop" => format!("shutdown {whom}' (graceful) or 'crash {whom}"),
        "kill" => format!("crash {whom}"),
        "restart" => format!("crash {whom}', then 'start {whom}"),
        "wait" | "sleep" => format!("run {whom}"),
        _ => return None,
    })
}

/// Parses `a b` as both directions and `a -> b` as one.
fn links(parts: &[&str]) -> Result<Vec<Link>, String> {
    match parts {
        [from, "->", to] => Ok(vec![Link { from: NodeId::parse(from)?, to: NodeId::parse(to)? }]),
        [a, b] => {
            let a = NodeId::parse(a)?;
            let b = NodeId::parse(b)?;
            Ok(vec![Link { from: a, to: b }, Link { from: b, to: a }])
        }
        _ => Err(String::from("expected a link, such as 'broker-1 broker-2' or 'broker-1 -> broker-2'")),
    }
}

fn link_changes(verb: &str, link: &[&str], amount: &str) -> Result<Vec<Action>, String> {
    let mut actions = Vec::new();
    for link in links(link)? {
        actions.push(Action::Configure(match verb {
            "link-delay" => Change::LinkDelay(link, span(amount)?),
            _ => Change::LinkLoss(link, words::number(amount)?),
        }));
    }
    Ok(actions)
}

fn change(verb: &str, rest: &[&str]) -> Result<Change, String> {
    match (verb, rest) {
        ("latency", [name]) => Latency::parse(name).map(Change::Latency).ok_or_else(|| {
            let known: Vec<&str> = Latency::ALL.iter().map(|latency| latency.name()).collect();
            format!("'{name}' is not a latency preset; expected one of {}", known.join(", "))
        }),
        ("slow", [node, by]) => Ok(Change::Slow(NodeId::parse(node)?, span(by)?)),
        ("clock", [node, percent]) => {
            let number = percent.strip_suffix('%').and_then(|number| number.parse().ok());
            let number = number.filter(|&number: &u32| number <= MAX_CLOCK_PERCENT);
            let number = number.ok_or_else(|| {
                format!(
                    "'{percent}' is not a clock speed; expected 0% to {MAX_CLOCK_PERCENT}%, or an offset \
                     such as +2h"
                )
            })?;
            Ok(Change::Clock(NodeId::parse(node)?, number))
        }
        ("object-store", condition) => Ok(Change::ObjectStore(match condition {
            ["up"] => StoreCondition::Up,
            ["slow", latency] => StoreCondition::Slow(span(latency)?.max(Span::millis(1))),
            ["down"] => StoreCondition::Down,
            ["hang"] => StoreCondition::Hanging,
            _ => return Err(String::from("expected 'object-store' followed by up, down, hang or 'slow 2s'")),
        })),
        ("reorder", ["on"]) => Ok(Change::Reorder(true)),
        ("reorder", ["off"]) => Ok(Change::Reorder(false)),
        ("rate", [name, parts]) => Ok(Change::Rate(rate(name)?, words::number(parts)?)),
        _ => Err(format!("missing or invalid arguments for '{verb}'")),
    }
}

/// Parses the name of a rate.
pub(crate) fn rate(name: &str) -> Result<Rate, String> {
    Rate::ALL.into_iter().find(|rate| rate.name() == name).ok_or_else(|| {
        let known: Vec<&str> = Rate::ALL.iter().map(|rate| rate.name()).collect();
        format!("'{name}' is not a fault rate; expected one of {}", known.join(", "))
    })
}

/// Formats an action for [`parse`].
pub fn show(action: &Action, names: &Names) -> String {
    match *action {
        Action::Override(rule_override) => {
            format!("what-if {} {}", rule_override.node, overrides::show(rule_override, names))
        }
        Action::Deliver(id) => format!("deliver {id}"),
        Action::Drop(id) => format!("drop {id}"),
        Action::Duplicate(id) => format!("duplicate {id}"),
        Action::Delay(id, by) => format!("delay {id} {}", show_span(by)),
        Action::Fire(node, timer) => format!("fire {node} {}", words::show_timer(timer)),
        Action::SetTimer(node, timer, to) => {
            format!("set-timer {node} {} {}", words::show_timer(timer), show_span(to))
        }
        Action::Crash(node, Loss::Nothing) => format!("crash {node}"),
        Action::Crash(node, Loss::Unflushed) => format!("crash {node} unflushed"),
        Action::Crash(node, Loss::AtMost(n)) => format!("crash {node} at-most {n}"),
        Action::Start(node) => format!("start {node}"),
        Action::ReplaceDisk(node) => format!("replace-disk {node}"),
        Action::ReplaceDir(node, dir) => format!("replace-disk {node} dir {}", u32::from(dir) + 1),
        Action::FailDisk(node, dir) => format!("fail-disk {node} dir {}", u32::from(dir) + 1),
        Action::Pause(node) => format!("pause {node}"),
        Action::PauseFor(node, long) => format!("pause {node} {}", show_span(long)),
        Action::Resume(node) => format!("resume {node}"),
        Action::Cut(link) => format!("cut {link}"),
        Action::Heal(link) => format!("heal {link}"),
        Action::Isolate(node) => format!("isolate {node}"),
        Action::Rejoin(node) => format!("rejoin {node}"),
        Action::HealAll => String::from("heal all"),
        Action::Configure(change) => show_change(change),
        Action::Call(node, command) => format!("call {node} {}", show_command(&command, names)),
        Action::Roll => String::from("roll"),
        Action::Baseline => String::from("baseline"),
        Action::Ask(command) => format!("ask {}", show_command(&command, names)),
    }
}

fn show_change(change: Change) -> String {
    match change {
        Change::Latency(latency) => format!("latency {}", latency.name()),
        Change::LinkDelay(link, by) => format!("link-delay {link} {}", show_span(by)),
        Change::LinkLoss(link, parts) => format!("link-loss {link} {parts}"),
        Change::Slow(node, by) => format!("slow {node} {}", show_span(by)),
        Change::Clock(node, percent) => format!("clock {node} {percent}%"),
        Change::Rate(rate, parts) => format!("rate {} {parts}", rate.name()),
        Change::Limit(node, limit, value) => format!("limit {node} {} {}", limit.name(), limit.show(value)),
        Change::Setting(node, key, value) => format!("set {node} {key} {value}"),
        Change::ObjectStore(StoreCondition::Up) => String::from("object-store up"),
        Change::ObjectStore(StoreCondition::Slow(latency)) => {
            format!("object-store slow {}", show_span(latency))
        }
        Change::ObjectStore(StoreCondition::Down) => String::from("object-store down"),
        Change::ObjectStore(StoreCondition::Hanging) => String::from("object-store hang"),
        Change::Reorder(on) => format!("reorder {}", if on { "on" } else { "off" }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names() -> Names {
        Names(["orders", "payments"].map(|name| words::short(name).expect("short")).to_vec())
    }

    #[test]
    fn an_action_round_trips_through_text() {
        let lines = [
            "crash broker-1",
            "crash controller-2 unflushed",
            "crash broker-1 at-most 2",
            "start broker-1",
            "replace-disk controller-2",
            "replace-disk broker-1 dir 2",
            "fail-disk broker-1 dir 1",
            "limit broker-1 bandwidth 50MB/s",
            "limit broker-1 disk-size 2GiB",
            "limit consumer-1 record-time 5ms",
            "limit producer-1 producer_byte_rate none",
            "set consumer-1 max.poll.records 50",
            "ask abort-transaction orders-0 3",
            "pause broker-2",
            "resume broker-2",
            "cut broker-1 -> broker-2",
            "heal broker-1 -> broker-2",
            "isolate controller-1",
            "rejoin controller-1",
            "heal all",
            "drop 123",
            "duplicate 7",
            "deliver 7",
            "delay 123 50ms",
            "fire controller-1 Election",
            "set-timer broker-1 Heartbeat 1500ms",
            "latency zones",
            "slow broker-3 200ms",
            "rate lossy-crash 20000",
            "reorder on",
            "what-if controller-1 vote controller-2 yes",
            "what-if controller-1 pre-vote controller-2 no",
            "what-if controller-1 leader payments-1 broker-2",
            "what-if controller-1 leader orders-0 nobody",
            "what-if broker-1 high-watermark orders-0 4",
            "what-if broker-1 isr orders-0 broker-2 yes",
            "what-if broker-1 acknowledgement orders-0 5 fail",
            "what-if broker-2 truncation orders-0 3",
            "object-store slow 2s",
            "object-store hang",
            "link-delay broker-1 -> controller-1 5ms",
            "link-loss broker-1 -> controller-1 1000",
            "call controller-1 create-topic extra 3 2 broker-1",
            "call controller-1 min-isr orders 1",
            "call controller-1 unclean orders on",
            "call controller-1 elect orders-0 unclean",
            "call controller-1 fence broker-2",
            "call controller-1 add-voter controller-4",
            "call controller-1 add-voter controller-4 disk 2",
            "call controller-1 remove-voter controller-2",
            "call controller-1 unregister broker-2",
            "call controller-1 reassign orders-0 2,3,4",
            "call controller-1 cancel-reassignment orders-0",
            "call broker-1 fail-append orders-0",
            "call broker-1 delete-records orders-0 5",
            "call broker-1 delete-records orders-0 -1",
            "call producer-1 send orders-1 key-1 5",
            "call producer-1 send payments - 1",
            "call producer-1 interval 200ms",
            "call producer-1 acks all",
            "call producer-1 begin",
            "call producer-1 commit",
            "call producer-1 abort",
            "call broker-1 shutdown",
            "call controller-1 resign",
            "call controller-1 append 3",
            "call broker-1 snapshot",
            "call controller-1 fail",
            "call controller-1 snapshot keep-log",
            "ask elect orders-0",
            "call consumer-1 busy 400s",
            "call consumer-1 commit-offset orders-0 7",
            "call controller-1 create-topic extra on 2,3",
            "call controller-1 delete-topic orders",
            "call controller-1 add-partitions orders 4",
            "call controller-1 add-partitions orders 4 on 3,1",
            "ask delete-group billing",
            "call broker-2 reset-offsets billing orders-0 17",
            "call consumer-1 list-offsets orders-0 earliest",
            "ask list-offsets orders-1 latest",
            "call controller-1 config orders retention.ms 60000",
            "call controller-1 config orders cleanup.policy compact,delete",
            "call controller-1 config orders min.cleanable.dirty.ratio 0.01",
            "call producer-1 tombstone orders key-1",
            "call producer-1 client-id shop",
            "call producer-1 request broker-2 metadata",
        ];
        for line in lines {
            let actions = parse(line, &names(), NodeId::controller(1)).expect(line);
            assert_eq!(actions.iter().map(|action| show(action, &names())).collect::<Vec<_>>(), [line]);
        }
    }

    #[test]
    fn a_cut_without_an_arrow_means_both_directions() {
        let actions = parse("cut broker-1 broker-2", &names(), NodeId::controller(1)).expect("parses");
        let shown: Vec<String> = actions.iter().map(|action| show(action, &names())).collect();
        assert_eq!(shown, ["cut broker-1 -> broker-2", "cut broker-2 -> broker-1"]);
    }

    #[test]
    fn an_invalid_line_reports_what_was_expected() {
        let error = |line| parse(line, &names(), NodeId::controller(1)).expect_err("the input is invalid");
        assert!(error("explode broker-1").contains("is not an action"));
        assert!(error("crash toaster-1").contains("is not a node name"));
        assert!(error("elect nothing-0").contains("topics are: orders, payments"));
        assert!(error("latency moon").contains("datacenter"));
        assert!(error("").contains("expected an action"));
        assert!(error("call controller-1 append 4000000000").contains("at most 10000"));
        assert!(error("create-topic wide 60000 3").contains("at most 1000"));
    }
}
