//! The byte rate quotas of client ids. A client's own quota takes precedence over the default.
//!
//! Source: KIP-13, `ClientQuotaManager.DefaultQuotaCallback.quotaLimit`.

use super::{Changes, put};
use crate::shift::Shift;
use crate::terminal::Printed;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::limits::Limit;
use std::collections::BTreeMap;

pub(super) const QUOTAS: [Limit; 2] = [Limit::ProducerByteRate, Limit::ConsumerByteRate];

/// The quotas that the applications have in the simulator.
pub(super) fn current_quotas(shift: &Shift) -> BTreeMap<(Option<String>, Limit), u64> {
    let configs = &shift.sim().world().machines.configs;
    let all = shift.incident.apps.iter().flat_map(|app| QUOTAS.map(|limit| (app, limit)));
    all.filter_map(|(app, limit)| {
        Some(((Some(app.name.clone()), limit), configs.limit(app.nodes[0], limit)?))
    })
    .collect()
}

/// Changes the quotas of one client id, or the default.
pub(super) fn alter(shift: &mut Shift, name: Option<&str>, changes: &Changes<'_>) -> Result<(), String> {
    let apps = name.map_or(Ok(shift.incident.apps.clone()), |name| shift.app(name).map(|app| vec![app]))?;
    let mut quotas = shift.workstation.configs.quotas.clone();
    let mut actions = Vec::new();
    for &(key, value) in changes {
        let limit = QUOTAS.into_iter().find(|limit| limit.name() == key).ok_or_else(|| {
            format!(
                "Only producer_byte_rate and consumer_byte_rate can be set for 'clients' here. Unexpected \
                 config name: {key}"
            )
        })?;
        let parse = |text: &str| {
            let rate = text.parse::<f64>().ok().filter(|rate| rate.is_finite() && *rate >= 1.0);
            rate.map(|rate| rate as u64)
                .ok_or_else(|| format!("{key} must be a positive number of bytes per second"))
        };
        put(&mut quotas, (name.map(str::to_owned), limit), value.map(parse).transpose()?);
        for app in &apps {
            let rate = quotas.get(&(Some(app.name.clone()), limit)).or(quotas.get(&(None, limit)));
            let nodes = app.nodes.iter().filter(|node| limit.applies_to(node.kind()));
            let set = |&node| Action::Configure(Change::Limit(node, limit, rate.copied().unwrap_or(0)));
            actions.extend(nodes.map(set));
        }
    }
    shift.workstation.configs.quotas = quotas;
    shift.change(actions)
}

/// Describes one client id, the default, or all of them.
pub(super) fn describe(shift: &mut Shift, name: Option<&str>, is_default: bool) -> Printed {
    name.map(|name| shift.app(name)).transpose()?;
    shift.look();
    let mut entities: BTreeMap<Option<&str>, Vec<String>> = BTreeMap::new();
    for ((id, limit), &rate) in &shift.workstation.configs.quotas {
        if id.as_deref() == name || (name.is_none() && !is_default) {
            entities.entry(id.as_deref()).or_default().push(format!(
                "{}={}",
                limit.name(),
                java_double(rate)
            ));
        }
    }
    let line = |(id, quotas): (Option<&str>, Vec<String>)| {
        let entity = id.map_or_else(|| "the default client-id".to_owned(), |id| format!("client-id '{id}'"));
        format!("Quota configs for {entity} are {}\n", quotas.join(", "))
    };
    Ok(entities.into_iter().map(line).collect())
}

/// A whole number as `Double.toString` prints it: `500000.0`, or `9.0E7` from ten million on.
fn java_double(number: u64) -> String {
    match format!("{number:E}") {
        _ if number < 10_000_000 => format!("{number}.0"),
        text if text.contains('.') => text,
        text => text.replace('E', ".0E"),
    }
}
