//! The dynamic configs of brokers: replication throttles, and the defaults of topic configs.
//!
//! Source: `DynamicBrokerConfig`, `DynamicLogConfig` (KIP-226).
//! Left out: all other dynamic configs, and topic defaults for a single broker.

use super::throttles::{self, RATES};
use super::{Changes, config_line, put, topics};
use crate::shift::Shift;
use crate::terminal::Printed;
use crate::terminal::args::Args;
use kraftscope_core::config::{Scope, settings};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::record::TopicConfig;
use kraftscope_core::world::limits::parse_setting;
use std::collections::BTreeMap;

/// Changes one broker or the default. Returns a remark if a throttle has no effect.
pub(super) fn alter(shift: &mut Shift, broker: Option<NodeId>, changes: &Changes<'_>) -> Printed {
    let mut store = shift.workstation.configs.clone();
    let mut commands = Vec::new();
    for &(name, value) in changes {
        put(&mut store.brokers, (broker, name.to_owned()), value.map(str::to_owned));
        match topics::inheritable(shift).find(|key| key.names().1 == name) {
            _ if RATES.contains(&name) => drop(parse_setting(NodeKind::Broker, name, value.unwrap_or("-"))?),
            Some(_) if broker.is_some() => {
                return Err(format!("'{name}' cannot be changed for one broker here. Use --entity-default."));
            }
            Some(key) => {
                value.map(|text| topics::parse_value(shift, key, name, text)).transpose()?;
                for (&id, topic) in &shift.metadata()?.topics {
                    // Kafka creates its own topics with overrides.
                    let is_fixed = topic.is_transaction_log()
                        || (topic.is_internal() && key != TopicConfig::MinInsyncReplicas);
                    let inherits =
                        topic.config(key).is_none() || store.inherited.contains(&(id, key.names().0));
                    commands.extend((inherits && !is_fixed).then(|| store.inherit(id, key)));
                }
            }
            None => {
                let known: Vec<&str> = topics::inheritable(shift).map(|key| key.names().1).collect();
                return Err(format!(
                    "'{name}' cannot be changed on a running broker here. Supported: {}. With --entity-default, also: {}.",
                    RATES.join(", "),
                    known.join(", ")
                ));
            }
        }
    }
    shift.reach(broker.as_slice(), "incrementalAlterConfigs")?;
    let remarks = changes
        .iter()
        .filter(|(_, value)| value.is_some())
        .filter_map(|&(name, _)| store.idle_throttle(shift, broker, name));
    let remarks = remarks.collect();
    throttles::commit(shift, store)?;
    shift.request(commands).map(|()| remarks)
}

/// Describes one broker, the default, or every live broker and the default.
pub(super) fn describe(shift: &mut Shift, only: Option<NodeId>, args: &Args) -> Printed {
    shift.reach(only.as_slice(), "describeConfigs")?;
    shift.look();
    let entities: Vec<Option<NodeId>> = match only {
        None if !args.has("--entity-default") => {
            shift.live_brokers()?.into_iter().map(Some).chain([None]).collect()
        }
        entity => vec![entity],
    };
    Ok(entities.into_iter().map(|entity| describe_one(shift, entity, args.has("--all"))).collect())
}

fn describe_one(shift: &Shift, broker: Option<NodeId>, with_defaults: bool) -> String {
    let mut lines = BTreeMap::new();
    if with_defaults && let Some(broker) = broker {
        let own = shift.sim().settings_of(broker);
        let shown = settings()
            .iter()
            .filter(|setting| setting.scope != Scope::Client && setting.source.contains("Config"));
        for setting in shown.filter(|entry| !RATES.contains(&entry.key)) {
            let line = own.get(setting.key).map(|value| config_line(setting.key, &setting.show(value), None));
            put(&mut lines, setting.key, line);
        }
    }
    // The defaults come first, so a broker's own values replace them.
    for ((entity, key), value) in &shift.workstation.configs.brokers {
        if *entity == broker || (entity.is_none() && with_defaults) {
            let level =
                if entity.is_some() { "DYNAMIC_BROKER_CONFIG" } else { "DYNAMIC_DEFAULT_BROKER_CONFIG" };
            lines.insert(key.as_str(), config_line(key, value, Some((level, key))));
        }
    }
    let scope = if with_defaults { "All" } else { "Dynamic" };
    let heading = match broker {
        Some(broker) => format!("{scope} configs for broker {} are:\n", broker.number()),
        None => "Default configs for brokers in the cluster are:\n".to_owned(),
    };
    [heading].into_iter().chain(lines.into_values()).collect()
}
