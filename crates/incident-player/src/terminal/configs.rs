//! `kafka-configs`: topic configs, replication throttles and client quotas.

use super::args::Args;
use super::{Printed, Tool};
use crate::shift::Shift;
use kraftscope_core::config::{Scope, Setting, settings};
use kraftscope_core::id::{NodeId, NodeKind, TopicId};
use kraftscope_core::node::Command;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::scenario::words;
use kraftscope_core::sim::action::{Action, Change};
use kraftscope_core::world::limits::{Limit, parse_setting};

pub(super) const THROTTLES: [&str; 2] =
    ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];
const QUOTAS: [Limit; 2] = [Limit::ProducerByteRate, Limit::ConsumerByteRate];
/// Every replica is subject to the throttles, so these topic configs are accepted and have no effect.
const THROTTLED_REPLICAS: [&str; 2] =
    ["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"];

pub(super) const CONFIGS: Tool = Tool {
    name: "kafka-configs",
    about: "Describes and changes topic configs, brokers' replication throttles and client quotas.",
    options: &[
        ("--describe", "Prints the configs that are set."),
        ("--alter", "Changes configs."),
        ("--entity-type TYPE", "topics, brokers or clients."),
        ("--entity-name NAME", "A topic, a broker id, or a client id, which is the application's name."),
        ("--entity-default", "All brokers or all clients."),
        ("--topic NAME", "Short for a type and a name."),
        ("--broker ID", "Short for a type and a name."),
        ("--client ID", "Short for a type and a name."),
        ("--all", "Also prints the static configs and the defaults."),
        (
            "--add-config KEY=VALUE,...",
            "Such as retention.ms, min.insync.replicas, leader.replication.throttled.rate or consumer_byte_rate.",
        ),
        ("--delete-config KEY,...", "Restores the defaults."),
    ],
    run: configs,
};

fn topic_keys() -> impl Iterator<Item = TopicConfig> {
    [TopicConfig::MinInsyncReplicas, TopicConfig::UncleanLeaderElectionEnable]
        .into_iter()
        .chain(TopicConfig::LOG_SETTINGS)
}

/// Every key that can be changed.
pub(super) fn keys() -> impl Iterator<Item = &'static str> {
    topic_keys().map(|key| key.names().0).chain(THROTTLES).chain(QUOTAS.map(Limit::name))
}

/// The keys to change, with `None` for those to delete.
type Changes<'a> = [(&'a str, Option<&'a str>)];

fn configs(shift: &mut Shift, args: &Args) -> Printed {
    let action = args.one_of(&["--describe", "--alter"])?;
    let shorthand = [("--topic", "topics"), ("--broker", "brokers"), ("--client", "clients")];
    let (kind, name) = match shorthand.into_iter().find_map(|(option, kind)| Some((kind, args.get(option)?)))
    {
        Some((kind, name)) => (kind, Some(name)),
        None => (args.required("--entity-type")?, args.get("--entity-name")),
    };
    shift.metadata()?;
    let mut changes = Vec::new();
    for pair in args.all("--add-config").flat_map(|pairs| pairs.split(',')) {
        let (key, value) = pair
            .split_once('=')
            .ok_or("Invalid entity config: all configs to be added must be in the format \"key=val\".")?;
        changes.push((key.trim(), Some(value.trim())));
    }
    changes
        .extend(args.all("--delete-config").flat_map(|keys| keys.split(',')).map(|key| (key.trim(), None)));
    let alters = action == "--alter";
    if alters
        && (changes.is_empty() || (name.is_none() && (kind == "topics" || !args.has("--entity-default"))))
    {
        return Err(args.usage("--alter needs --entity-name, and --add-config or --delete-config."));
    }
    match kind {
        "topics" => {
            let all = shift.metadata()?.topics.keys().copied().collect();
            let topics: Vec<TopicId> =
                name.map_or(Ok(all), |name| shift.topic(name).map(|topic| vec![topic]))?;
            if !alters {
                return describe_topics(shift, &topics, args.has("--all"));
            }
            alter_topic(shift, topics[0], &changes)?;
        }
        "brokers" => {
            let all = shift.history.genesis().broker_ids().collect();
            let brokers: Vec<NodeId> =
                name.map_or(Ok(all), |name| shift.broker(name).map(|broker| vec![broker]))?;
            if !alters {
                return Ok(describe_brokers(shift, &brokers, args.has("--all")));
            }
            alter_brokers(shift, &brokers, &changes)?;
        }
        "clients" if alters => alter_clients(shift, name, &changes)?,
        "clients" => return describe_clients(shift, name),
        _ => {
            return Err(format!(
                "Entity type '{kind}' is not supported here. Use topics, brokers or clients."
            ));
        }
    }
    Ok(match name {
        Some(name) => format!("Completed updating config for {} {name}.\n", kind.trim_end_matches('s')),
        None => format!("Completed updating default config for {kind} in the cluster.\n"),
    })
}

fn describe_topics(shift: &mut Shift, topics: &[TopicId], with_defaults: bool) -> Printed {
    shift.look();
    let (image, settings, mut text) = (shift.metadata()?, &shift.history.genesis().settings, String::new());
    for topic in topics.iter().filter_map(|topic| image.topics.get(topic)) {
        text += &format!(
            "{} configs for topic {} are:\n",
            if with_defaults { "All" } else { "Dynamic" },
            topic.name
        );
        for key in topic_keys() {
            let (name, broker_key) = key.names();
            let default = || Some(kraftscope_core::config::find(broker_key)?.show(settings.get(broker_key)?));
            match topic.config(key).map(|value| show(key, value)) {
                Some(value) => {
                    text += &format!(
                        "  {name}={value} sensitive=false synonyms={{DYNAMIC_TOPIC_CONFIG:{name}={value}}}\n"
                    )
                }
                None => text.extend(
                    default()
                        .filter(|_| with_defaults)
                        .map(|value| format!("  {name}={value} sensitive=false synonyms={{}}\n")),
                ),
            }
        }
    }
    Ok(text)
}

fn show(key: TopicConfig, value: u32) -> String {
    if key == TopicConfig::UncleanLeaderElectionEnable { (value != 0).to_string() } else { key.show(value) }
}

fn alter_topic(shift: &mut Shift, topic: TopicId, changes: &Changes<'_>) -> Result<(), String> {
    let (settings, mut commands) = (shift.history.genesis().settings, Vec::new());
    for &(name, value) in changes.iter().filter(|(name, _)| !THROTTLED_REPLICAS.contains(name)) {
        let key = topic_keys().find(|key| key.names().0 == name).ok_or_else(|| {
            let known: Vec<&str> = topic_keys().map(|key| key.names().0).collect();
            format!(
                "InvalidConfigurationException: Unknown topic config name: {name}\nSupported here: {}",
                known.join(", ")
            )
        })?;
        let value = match (key, value) {
            (TopicConfig::MinInsyncReplicas, None) => settings.min_insync_replicas,
            (TopicConfig::MinInsyncReplicas, Some(text)) => text
                .parse()
                .ok()
                .filter(|&count| count > 0)
                .ok_or("min.insync.replicas must be at least 1")?,
            (TopicConfig::UncleanLeaderElectionEnable, None) => {
                u32::from(settings.unclean_leader_election_enable)
            }
            (TopicConfig::UncleanLeaderElectionEnable, Some(text)) => {
                u32::from(text.parse::<bool>().map_err(|_| format!("{name} must be true or false"))?)
            }
            (_, None) => TopicConfig::UNSET,
            (_, Some(text)) => words::log_setting(key, text)?,
        };
        commands.push(Command::ConfigureTopic { topic, key, value });
    }
    shift.request(commands)
}

fn describe_brokers(shift: &mut Shift, brokers: &[NodeId], with_defaults: bool) -> String {
    shift.look();
    let mut text = String::new();
    for &broker in brokers {
        text += &format!(
            "{} configs for broker {} are:\n",
            if with_defaults { "All" } else { "Dynamic" },
            broker.number()
        );
        let own = shift.sim().settings_of(broker);
        let is_shown =
            |it: &&Setting| with_defaults && it.scope != Scope::Client && it.source.contains("Config");
        for setting in settings().iter().filter(is_shown).filter(|it| !THROTTLES.contains(&it.key)) {
            let line =
                |value| format!("  {}={} sensitive=false synonyms={{}}\n", setting.key, setting.show(value));
            text.extend(own.get(setting.key).map(line));
        }
        for (key, value) in shift.sim().world().machines.configs.settings_of(broker) {
            text += &format!(
                "  {key}={value} sensitive=false synonyms={{DYNAMIC_BROKER_CONFIG:{key}={value}}}\n"
            );
        }
    }
    text
}

pub(super) fn alter_brokers(
    shift: &mut Shift,
    brokers: &[NodeId],
    changes: &Changes<'_>,
) -> Result<(), String> {
    let mut actions = Vec::new();
    for &(key, value) in changes {
        if !THROTTLES.contains(&key) {
            return Err(format!(
                "'{key}' cannot be changed on a running broker here. Supported: {}",
                THROTTLES.join(", ")
            ));
        }
        let (key, value) = parse_setting(NodeKind::Broker, key, value.unwrap_or("-"))?;
        actions.extend(brokers.iter().map(|&broker| Action::Configure(Change::Setting(broker, key, value))));
    }
    shift.change(actions)
}

fn describe_clients(shift: &mut Shift, name: Option<&str>) -> Printed {
    name.map(|name| shift.app(name)).transpose()?;
    shift.look();
    let lines =
        shift.incident.apps.iter().filter(|app| name.is_none_or(|name| name == app.name)).filter_map(|app| {
            let quota = |limit: Limit| {
                Some(format!(
                    "{}={}.0",
                    limit.name(),
                    shift.sim().world().machines.configs.limit(app.nodes[0], limit)?
                ))
            };
            let quotas: Vec<String> = QUOTAS.into_iter().filter_map(quota).collect();
            (!quotas.is_empty())
                .then(|| format!("Quota configs for client-id '{}' are {}\n", app.name, quotas.join(", ")))
        });
    Ok(lines.collect())
}

fn alter_clients(shift: &mut Shift, name: Option<&str>, changes: &Changes<'_>) -> Result<(), String> {
    let apps = name.map_or(Ok(shift.incident.apps.clone()), |name| shift.app(name).map(|app| vec![app]))?;
    let mut actions = Vec::new();
    for &(key, value) in changes {
        let limit = QUOTAS.into_iter().find(|limit| limit.name() == key).ok_or_else(|| {
            format!("Only producer_byte_rate and consumer_byte_rate can be set for 'clients' here. Unexpected config name: {key}")
        })?;
        let rate =
            value.map_or(Some(0), |text| text.trim_end_matches(".0").parse().ok().filter(|&rate| rate > 0));
        let rate = rate.ok_or_else(|| format!("{key} must be a positive number of bytes per second"))?;
        let nodes = apps.iter().flat_map(|app| &app.nodes).filter(|node| limit.applies_to(node.kind()));
        actions.extend(nodes.map(|&node| Action::Configure(Change::Limit(node, limit, rate))));
    }
    shift.change(actions)
}
