//! `kafka-configs`: topic configs, broker configs and client quotas.
//!
//! The simulator has one effective value for each topic, broker and client. [`ConfigStore`] remembers at which level the
//! operator set it, so that a default never replaces a more specific value.
//! Source: `ConfigCommand`.

mod brokers;
mod clients;
pub(super) mod throttles;
mod topics;

use super::args::Args;
use super::{Printed, Tool};
use crate::shift::Shift;
use kraftscope_core::id::{NodeId, TopicId};
use kraftscope_core::world::limits::Limit;
use std::collections::{BTreeMap, BTreeSet};

pub(super) const CONFIGS: Tool = Tool {
    name: "kafka-configs",
    about: "Describes and changes topic configs, broker configs and client quotas.",
    options: &[
        ("--describe", "Prints the configs that are set."),
        ("--alter", "Changes configs."),
        ("--entity-type TYPE", "topics, brokers or clients."),
        ("--entity-name NAME", "A topic, a broker id, or a client id, which is the application's name."),
        ("--entity-default", "The default for the brokers or clients that have no value of their own."),
        ("--topic NAME", "Short for a type and a name."),
        ("--broker ID", "Short for a type and a name."),
        ("--client ID", "Short for a type and a name."),
        ("--all", "Also prints the static configs and the defaults."),
        (
            "--add-config KEY=VALUE,...",
            "Such as retention.ms, min.insync.replicas or consumer_byte_rate. Write a list as KEY=[A,B].",
        ),
        ("--delete-config KEY,...", "Restores the defaults."),
    ],
    run: configs,
};

/// The dynamic configs that the simulated cluster does not store itself. `None` is the default entity.
#[derive(Clone, Debug, Default)]
pub(super) struct ConfigStore {
    /// The lists of throttled replicas, and the topic configs that are not simulated.
    topics: BTreeMap<(TopicId, String), String>,
    /// The topic configs whose value in the simulator comes from the brokers' dynamic default.
    inherited: BTreeSet<(TopicId, &'static str)>,
    brokers: BTreeMap<(Option<NodeId>, String), String>,
    /// Bytes per second, by client id.
    quotas: BTreeMap<(Option<String>, Limit), u64>,
}

impl ConfigStore {
    /// The throttles and quotas that the incident's scenario has set.
    pub(super) fn of(shift: &Shift) -> ConfigStore {
        let mut store = ConfigStore { quotas: clients::current_quotas(shift), ..ConfigStore::default() };
        store.read_throttles(shift);
        store
    }
}

/// Sets or removes an entry.
fn put<K: Ord, V>(map: &mut BTreeMap<K, V>, key: K, value: Option<V>) {
    match value {
        Some(value) => map.insert(key, value),
        None => map.remove(&key),
    };
}

/// Every key that has an effect.
pub(super) fn keys(shift: &Shift) -> impl Iterator<Item = &'static str> + use<> {
    let of_topics = topics::simulated(shift).flat_map(|key| <[&str; 2]>::from(key.names()));
    of_topics.chain(throttles::RATES).chain(throttles::REPLICAS).chain(clients::QUOTAS.map(Limit::name))
}

/// The keys to change, with `None` for those to delete.
type Changes<'a> = [(&'a str, Option<&'a str>)];

/// Source: `ConfigCommand.parseConfigsToBeAdded`.
fn parse_changes(args: &Args) -> Result<Vec<(&str, Option<&str>)>, String> {
    let mut changes = Vec::new();
    for pairs in args.all("--add-config") {
        let mut is_in_list = false;
        let ends_pair = |sign| {
            is_in_list = sign == '[' || (is_in_list && sign != ']');
            sign == ',' && !is_in_list
        };
        for pair in pairs.split(ends_pair) {
            let pair = pair.split_once('=').filter(|(_, value)| value.contains('[') == value.contains(']'));
            let (key, value) = pair.ok_or(
                "Invalid entity config: all configs to be added must be in the format \"key=val\" or  \
                 \"key=[val1,val2]\" to group values which contain commas.",
            )?;
            changes.push((key.trim(), Some(value.trim().trim_matches(['[', ']']).trim())));
        }
    }
    let deleted = args.all("--delete-config").flat_map(|keys| keys.split(','));
    changes.extend(deleted.map(|key| (key.trim(), None)));
    Ok(changes)
}

fn configs(shift: &mut Shift, args: &Args) -> Printed {
    let action = args.one_of(&["--describe", "--alter"])?;
    let shorthand = [("--topic", "topics"), ("--broker", "brokers"), ("--client", "clients")];
    let (kind, name) = match shorthand.into_iter().find_map(|(option, kind)| Some((kind, args.get(option)?)))
    {
        Some((kind, name)) => (kind, Some(name)),
        None => (args.required("--entity-type")?, args.get("--entity-name")),
    };
    shift.metadata()?;
    let changes = parse_changes(args)?;
    let alters = action == "--alter";
    if alters
        && (changes.is_empty() || (name.is_none() && (kind == "topics" || !args.has("--entity-default"))))
    {
        return Err(args.usage("--alter needs --entity-name, and --add-config or --delete-config."));
    }
    let broker = || name.map(|name| shift.broker(name)).transpose();
    let remarks = match (kind, name) {
        ("topics", Some(name)) if alters => topics::alter(shift, shift.topic(name)?, &changes)?,
        ("topics", _) => return topics::describe(shift, name, args.has("--all")),
        ("brokers", _) => {
            let broker = broker()?;
            if !alters {
                return brokers::describe(shift, broker, args);
            }
            brokers::alter(shift, broker, &changes)?
        }
        ("clients", _) if alters => clients::alter(shift, name, &changes).map(|()| String::new())?,
        ("clients", _) => return clients::describe(shift, name, args.has("--entity-default")),
        _ => {
            return Err(format!(
                "Entity type '{kind}' is not supported here. Use topics, brokers or clients."
            ));
        }
    };
    shift.workstation.actions += 1;
    Ok(match name {
        Some(name) => format!("Completed updating config for {} {name}.\n", kind.trim_end_matches('s')),
        None => format!("Completed updating default config for {kind} in the cluster.\n"),
    } + &remarks)
}

/// A line of `--describe`. `source` is the level and the key at which a dynamic config is set.
fn config_line(key: &str, value: &str, source: Option<(&str, &str)>) -> String {
    let synonym = source.map(|(level, key)| format!("{level}:{key}={value}")).unwrap_or_default();
    format!("  {key}={value} sensitive=false synonyms={{{synonym}}}\n")
}
