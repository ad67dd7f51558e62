//! What the two lines beside a broker's figure say about its copy as a whole.

use super::Context;
use crate::parts::facts::Fact;
use crate::picture::Paint;
use crate::state::metadata::entry::Key;
use crate::state::metadata::state::{BrokerCopy, Store};
use crate::state::metadata::wording;
use crate::state::network;
use crate::state::servers::controller_broker;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::view::{BrokerView, Health, ReplicaRole, ReplicaView};

/// The facts beside a broker's name: its health, and its place in the log or its role as the controller.
pub(super) fn heading(context: &Context<'_>, broker: &BrokerView, copy: &BrokerCopy) -> Vec<Fact> {
    let stage = &context.stage;
    let mut facts = Vec::new();
    match broker.health {
        Health::Down => return vec![Fact::new(stage.text("down"), Paint::Bad)],
        Health::Paused => facts.push(Fact::new(stage.text("frozen"), Paint::Quiet)),
        Health::Up if network::is_isolated(context.scene.view, broker.id) => {
            facts.push(Fact::new(stage.text("no-network"), Paint::Bad));
        }
        Health::Up => {}
    }
    if let Store::Log(_) = context.metadata.store {
        let applied = stage.count("meta.applied", wording::last(copy.applied));
        let both = [stage.count("meta.fetched", wording::last(copy.fetched)), applied.clone()]
            .join(wording::SEPARATOR);
        let is_dimmed = context.focus.dims && !context.scene.script.cast.contains(&broker.id);
        facts.push(Fact::new(both, if is_dimmed { Paint::Quiet } else { Paint::Heart }).or_brief(applied));
    } else if controller_broker(context.scene.view) == Some(broker.id) {
        facts.push(
            Fact::new(stage.text("meta.is-controller"), Paint::Heart).or_brief(stage.text("meta.controller")),
        );
    } else if broker.controller_epoch.is_some() {
        facts.push(Fact::new(stage.text("meta.deposed"), Paint::Bad));
    }
    facts
}

/// The facts below its name: what it lacks, and its role in the first partition among them.
pub(super) fn summary(context: &Context<'_>, copy: &BrokerCopy, keys: &[Key]) -> Vec<Fact> {
    let stage = &context.stage;
    let log = if let Store::Log(log) = &context.metadata.store { Some(log) } else { None };
    if copy.image.is_none() {
        let text = match log {
            Some(_) => stage.count("meta.log-ends", wording::last(copy.fetched)),
            None => stage.text("meta.no-copy"),
        };
        return vec![Fact::new(text, Paint::Quiet)];
    }
    let is_stale = !copy.stale.is_empty();
    let tone = if is_stale { Paint::Bad } else { Paint::Warning };
    // A controller decides from its own context, and updates its cache with the same request as the others.
    let is_deciding = controller_broker(context.scene.view) == Some(copy.node)
        && context.scene.beat.is_some_and(|beat| beat.kind.is_metadata())
        && copy.stale.iter().any(|key| !matches!(key, Key::Setting(..)));
    let lack = match (log, &copy.pending, &copy.missing) {
        (Some(log), ..) if copy.fetched < log.disk.log.start() => {
            Fact::new(stage.text("meta.needs-snapshot"), tone)
        }
        (_, Some(pending), None) => Fact::new(stage.count("meta.pending", wording::offsets(pending)), tone)
            .or_brief(stage.count("meta.pending.brief", wording::offsets(pending))),
        (_, _, Some(missing)) => Fact::new(stage.count("meta.missing", wording::offsets(missing)), tone),
        _ if is_deciding => Fact::new(stage.text("meta.stale.controller"), Paint::Warning),
        _ if is_stale => Fact::new(stage.text("meta.stale"), tone),
        _ => Fact::new(stage.text("meta.current"), Paint::Quiet),
    };
    let role = keys.iter().find_map(|key| {
        let Key::State(partition) = *key else { return None };
        let fact = |key| Fact::new(stage.count(key, stage.words.partition(partition)), Paint::Quiet);
        match replica(context, partition, copy.node)?.role {
            ReplicaRole::Leader if is_stale => {
                Some(fact("meta.leads.stale").or_brief(stage.text("meta.leads.stale.brief")))
            }
            ReplicaRole::Leader => Some(fact("meta.leads")),
            _ => None,
        }
    });
    [lack].into_iter().chain(role).collect()
}

pub(super) fn replica<'c>(
    context: &Context<'c>,
    partition: TopicPartition,
    broker: NodeId,
) -> Option<&'c ReplicaView> {
    let row = context.scene.view.partitions.iter().find(|row| row.partition == partition)?;
    row.copies.iter().find(|copy| copy.broker == broker)
}
