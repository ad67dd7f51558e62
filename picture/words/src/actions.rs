//! One-sentence descriptions of actions, and of events that have no note.

use crate::words::{Word, Words};
use crate::{capital, t};
use kraftscope_core::history::StepLog;
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::mode::Mode;
use kraftscope_core::node::{Command, Loss, Timer, TransactionCommand};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::sim::Delivered;
use kraftscope_core::time::Span;
use kraftscope_core::view::StoreCondition;
use kraftscope_core::wire::Api;
use kraftscope_core::wire::OffsetSpec;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::words::show_timer;

type Args = Vec<(&'static str, String)>;

/// An intervention as a sentence: `You crashed broker 1.`
pub fn did(words: &Words<'_>, action: &Action) -> String {
    let (name, args) = parts(words, action);
    capital(&t(words.lang, &format!("did.{name}"), &args))
}

/// Like [`did`], but without blaming the user: `Producer 1 begins a transaction.` Only actions in incidents and labs have this form.
pub fn happened(words: &Words<'_>, action: &Action) -> Option<String> {
    let (name, args) = parts(words, action);
    let key = format!("happened.{name}");
    crate::has(words.lang, &key).then(|| capital(&t(words.lang, &key, &args)))
}

/// A short scene label for an intervention. Falls back to the full sentence if there is no short form.
pub fn label(words: &Words<'_>, action: &Action) -> String {
    let (name, args) = parts(words, action);
    let key = format!("scene.did.{name}");
    let value = |name: &str| args.iter().find(|(known, _)| *known == name).map(|(_, value)| value.as_str());
    let millis = value("key")
        .filter(|key| key.ends_with(".ms"))
        .and(value("setting"))
        .and_then(|text| text.parse().ok());
    if let Some(millis @ 1000..) = millis {
        format!("{} ({})", t(words.lang, &key, &args), words.span(Span::millis(millis)))
    } else if crate::has(words.lang, &key) {
        t(words.lang, &key, &args)
    } else {
        happened(words, action).unwrap_or_else(|| did(words, action))
    }
}

/// An action on a message as a sentence that names the message, and what follows from it.
pub(crate) fn did_to_message(
    words: &Words<'_>,
    action: &Action,
    message: Delivered,
    to: NodeId,
) -> (String, String) {
    let (name, mut args) = parts(words, action);
    args.push(("message", crate::message::title(words, message.api, message.request)));
    args.extend([("from", words.node(message.from)), ("to", words.node(to))]);
    (
        capital(&words.tell(&format!("touch.did.{name}"), &args)),
        words.tell(&format!("touch.did.{name}.why"), &[]),
    )
}

pub(crate) fn parts(words: &Words<'_>, action: &Action) -> (&'static str, Args) {
    let node = |node: NodeId| vec![("node", words.node(node))];
    let link = |link: kraftscope_core::world::net::Link| {
        vec![("from", words.node(link.from)), ("to", words.node(link.to))]
    };
    match *action {
        Action::Deliver(_) => ("deliver", Vec::new()),
        Action::Drop(_) => ("drop", Vec::new()),
        Action::Duplicate(_) => ("duplicate", Vec::new()),
        Action::Delay(_, by) => ("delay", vec![("by", words.span(by))]),
        Action::Fire(at, Timer::Election | Timer::QuorumFetch | Timer::CheckQuorum) => ("time-out", node(at)),
        Action::Call(at, Command::ElectLeader { unclean: false, .. })
            if words.mode == Mode::KafkaRaft && at.kind() == NodeKind::Broker =>
        {
            ("time-out", node(at))
        }
        Action::Fire(at, timer) => ("fire", vec![("node", words.node(at)), ("timer", show_timer(timer))]),
        Action::SetTimer(at, timer, to) => {
            let timer = show_timer(timer);
            ("set-timer", vec![("node", words.node(at)), ("timer", timer), ("to", words.span(to))])
        }
        Action::Crash(at, Loss::Nothing) => ("crash", node(at)),
        Action::Crash(at, Loss::Unflushed | Loss::AtMost(_)) => ("crash-unflushed", node(at)),
        Action::Start(at) => ("start", node(at)),
        Action::ReplaceDisk(at) => ("replace-disk", node(at)),
        Action::ReplaceDir(at, dir) => {
            ("replace-dir", vec![("node", words.node(at)), ("dir", (u32::from(dir) + 1).to_string())])
        }
        Action::FailDisk(at, dir) => {
            ("fail-disk", vec![("node", words.node(at)), ("dir", (u32::from(dir) + 1).to_string())])
        }
        Action::Pause(at) => ("pause", node(at)),
        Action::PauseFor(at, long) => {
            ("pause-for", vec![("node", words.node(at)), ("span", words.span(long))])
        }
        Action::Resume(at) => ("resume", node(at)),
        Action::Cut(at) => ("cut", link(at)),
        Action::Heal(at) => ("heal", link(at)),
        Action::Isolate(at) => ("isolate", node(at)),
        Action::Rejoin(at) => ("rejoin", node(at)),
        Action::HealAll => ("heal-all", Vec::new()),
        Action::Override(rule_override) => {
            ("what-if", vec![("deed", crate::overrides::deed(words, rule_override))])
        }
        Action::Configure(change) => change_parts(words, change),
        Action::Call(at, command) => command_parts(words, at, &command),
        Action::Baseline => ("baseline", Vec::new()),
        Action::Roll => ("roll", Vec::new()),
        Action::Ask(command) => {
            let (name, mut args) = command_parts(words, NodeId::controller(1), &command);
            args.retain(|(key, _)| *key != "node");
            let key = match command {
                Command::DeleteGroup(_) | Command::ResetOffsets { .. } => "did.ask.coordinator",
                Command::DeleteRecords { .. } | Command::AbortTransaction { .. } => "did.ask.leader",
                _ => "did.ask.whom",
            };
            args.push(("node", t(words.lang, key, &[])));
            (name, args)
        }
    }
}

fn change_parts(words: &Words<'_>, change: Change) -> (&'static str, Args) {
    match change {
        Change::Latency(latency) => ("latency", vec![("latency", latency.name().to_owned())]),
        Change::LinkDelay(link, by) => (
            if by == Span::ZERO { "link-delay.none" } else { "link-delay" },
            vec![("from", words.node(link.from)), ("to", words.node(link.to)), ("by", words.span(by))],
        ),
        Change::LinkLoss(link, parts) => (
            if parts == 0 { "link-loss.none" } else { "link-loss" },
            vec![("from", words.node(link.from)), ("to", words.node(link.to)), ("n", percent(parts))],
        ),
        Change::Slow(at, Span::ZERO) => ("slow.none", vec![("node", words.node(at))]),
        Change::Slow(at, by) => ("slow", vec![("node", words.node(at)), ("by", words.span(by))]),
        Change::Clock(at, percent) => {
            ("clock", vec![("node", words.node(at)), ("percent", percent.to_string())])
        }
        Change::Rate(rate, parts) => ("rate", vec![("rate", rate.name().to_owned()), ("n", percent(parts))]),
        Change::Limit(at, limit, value) => {
            let mut args = vec![
                ("node", words.node(at)),
                ("limit", crate::tr(words.lang, &format!("limit.{}", limit.name()))),
            ];
            args.extend((value > 0).then(|| ("value", limit.show(value))));
            (if value > 0 { "limit" } else { "lift-limit" }, args)
        }
        Change::Setting(at, key, value) => {
            ("set", vec![("node", words.node(at)), ("key", key.to_string()), ("value", value.to_string())])
        }
        Change::Reorder(on) => ("reorder", vec![("on", on.word(words))]),
        Change::ObjectStore(StoreCondition::Up) => ("store-up", Vec::new()),
        Change::ObjectStore(StoreCondition::Slow(by)) => ("store-slow", vec![("by", words.span(by))]),
        Change::ObjectStore(StoreCondition::Down) => ("store-down", Vec::new()),
        Change::ObjectStore(StoreCondition::Hanging) => ("store-hang", Vec::new()),
    }
}

/// Converts parts per million to a percentage.
pub fn percent(parts: u32) -> String {
    let whole = f64::from(parts) / 10_000.0;
    format!("{whole}")
}

fn command_parts(words: &Words<'_>, at: NodeId, command: &Command) -> (&'static str, Args) {
    let mut args: Args = vec![("node", words.node(at))];
    let name = match *command {
        Command::ShutDown => "shutdown",
        Command::Resign => "resign",
        Command::Snapshot { .. } => "snapshot",
        Command::FailController => "fail",
        Command::CreateTopic { .. }
        | Command::ConfigureTopic { .. }
        | Command::CreateTopicOn { .. }
        | Command::AddPartitions { .. }
        | Command::DeleteTopic(_) => topic_parts(words, command, &mut args),
        Command::ElectLeader { partition, unclean } => {
            args.push(("partition", words.partition(partition)));
            args.push(("unclean", unclean.word(words)));
            "elect"
        }
        Command::FailAppend(partition) | Command::AbortTransaction { partition, .. } => {
            args.push(("partition", words.partition(partition)));
            if matches!(command, Command::FailAppend(_)) { "fail-append" } else { "abort-transaction" }
        }
        Command::DeleteRecords { partition, offset } => {
            args.push(("partition", words.partition(partition)));
            args.push(("offset", offset.map_or_else(|| "-1".to_owned(), |offset| offset.to_string())));
            "delete-records"
        }
        Command::FenceBroker(broker) | Command::UnregisterBroker(broker) => {
            args.push(("broker", words.node(broker)));
            if matches!(command, Command::FenceBroker(_)) { "fence" } else { "unregister" }
        }
        Command::ExpireSession(client) => {
            args.push(("client", words.node(client)));
            "expire-session"
        }
        Command::AddVoter(controller) => {
            args.push(("controller", words.node(controller.id)));
            "add-voter"
        }
        Command::RemoveVoter(controller) => {
            args.push(("controller", words.node(controller)));
            "remove-voter"
        }
        Command::Reassign { partition, target } => {
            args.push(("partition", words.partition(partition)));
            let brokers: Vec<NodeId> = target.iter().flat_map(|target| target.iter()).collect();
            args.push(("brokers", words.list(&brokers)));
            if target.is_some() { "reassign" } else { "cancel-reassignment" }
        }
        Command::Append(count) => {
            args.push(("n", count.to_string()));
            "append"
        }
        Command::DeleteGroup(_) | Command::ResetOffsets { .. } => group_parts(words, command, &mut args),
        Command::Send { .. }
        | Command::SendValue { .. }
        | Command::SendWith { .. }
        | Command::SetClockOffset(_)
        | Command::SendTombstone { .. }
        | Command::SetRate { .. }
        | Command::SetAcks(_)
        | Command::Busy(_)
        | Command::CommitOffset { .. }
        | Command::Transaction(_)
        | Command::Request(..)
        | Command::SetClientId(_)
        | Command::ListOffsets { .. } => client_parts(words, command, &mut args),
    };
    (name, args)
}

/// Commands that concern topics.
fn topic_parts(words: &Words<'_>, command: &Command, args: &mut Args) -> &'static str {
    match *command {
        Command::CreateTopic { name, partitions, replication_factor, .. } => {
            args.push(("topic", name.to_string()));
            args.push(("partitions", partitions.to_string()));
            args.push(("replicas", replication_factor.to_string()));
            "create-topic"
        }
        Command::CreateTopicOn { name, replicas } => {
            args.push(("topic", name.to_string()));
            args.push(("brokers", words.nodes(&replicas)));
            "create-topic-on"
        }
        Command::AddPartitions { topic, count, .. } => {
            args.push(("topic", words.topic(topic)));
            args.push(("partitions", count.to_string()));
            "add-partitions"
        }
        Command::DeleteTopic(topic) => {
            args.push(("topic", words.topic(topic)));
            "delete-topic"
        }
        Command::ConfigureTopic { topic, key, value } => {
            args.push(("topic", words.topic(topic)));
            args.push(("value", value.to_string()));
            match key {
                TopicConfig::MinInsyncReplicas if !key.is_unset(value) => "min-isr",
                TopicConfig::UncleanLeaderElectionEnable if !key.is_unset(value) => "unclean",
                key => {
                    args.push(("key", key.names().0.to_owned()));
                    args.push(("setting", key.show(value)));
                    "config"
                }
            }
        }
        _ => "",
    }
}

/// Commands that concern groups.
fn group_parts(words: &Words<'_>, command: &Command, args: &mut Args) -> &'static str {
    match *command {
        Command::DeleteGroup(group) => {
            args.push(("group", group.to_string()));
            "delete-group"
        }
        Command::ResetOffsets { group, partition, offset } => {
            args.push(("group", group.to_string()));
            args.push(("partition", words.partition(partition)));
            args.push(("offset", offset.to_string()));
            "reset-offsets"
        }
        _ => "",
    }
}

/// Commands sent to a producer.
fn client_parts(words: &Words<'_>, command: &Command, args: &mut Args) -> &'static str {
    match *command {
        Command::Send { topic, count, .. } | Command::SendWith { topic, count, .. } => {
            args.push(("topic", words.topic(topic)));
            args.push(("n", count.to_string()));
            "send"
        }
        Command::SendValue { topic, .. } => {
            args.push(("topic", words.topic(topic)));
            args.push(("n", "1".to_owned()));
            "send"
        }
        Command::SendTombstone { topic, key, .. } => {
            args.push(("topic", words.topic(topic)));
            args.push(("key", key.to_string()));
            "tombstone"
        }
        Command::SetClockOffset(millis) => {
            args.push(("offset", words.span(Span::millis(millis.unsigned_abs()))));
            if millis < 0 { "clock-behind" } else { "clock-ahead" }
        }
        Command::SetRate { interval } => {
            args.push(("every", words.span(interval)));
            if interval == Span::ZERO { "interval.none" } else { "interval" }
        }
        Command::SetAcks(acks) => {
            args.push(("acks", acks.word(words)));
            "acks"
        }
        Command::Transaction(TransactionCommand::Begin) => "begin",
        Command::Transaction(TransactionCommand::Commit) => "commit",
        Command::Transaction(TransactionCommand::Abort) => "abort",
        Command::CommitOffset { partition, offset } => {
            args.push(("partition", words.partition(partition)));
            args.push(("offset", offset.to_string()));
            "commit-offset"
        }
        Command::Busy(long) => {
            args.push(("span", words.span(long)));
            "busy"
        }
        Command::Request(broker, request) => {
            args.push(("broker", words.node(broker)));
            args.push(("api", request.message().map_or("", |message| message.api()).to_owned()));
            "pass"
        }
        Command::SetClientId(name) => {
            args.push(("name", name.to_string()));
            "client-id"
        }
        Command::ListOffsets { partition, offset } => {
            args.push(("partition", words.partition(partition)));
            args.push(("latest", (offset == OffsetSpec::Latest).word(words)));
            if matches!(offset, OffsetSpec::Earliest | OffsetSpec::Latest) {
                "list-offsets"
            } else {
                "list-offsets-by-time"
            }
        }
        _ => "",
    }
}

/// Describes an event without a note: a delivered message, an expired timer, or an action.
pub fn event(words: &Words<'_>, log: &StepLog) -> String {
    let to = log.node.word(words);
    if let Some(delivered) = log.delivered {
        let key = match (Api::from_name(delivered.api), delivered.request) {
            (Some(Api::Disconnect), _) => "step.disconnect",
            (_, true) => "step.request",
            (_, false) => "step.response",
        };
        let args = [("api", delivered.api.to_owned()), ("from", words.node(delivered.from)), ("to", to)];
        return capital(&t(words.lang, key, &args));
    }
    match log.action {
        Action::Fire(_, timer) => {
            capital(&t(words.lang, "step.timer", &[("node", to), ("timer", show_timer(timer))]))
        }
        other => did(words, &other),
    }
}
