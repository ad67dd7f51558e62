//! The experiments with clients that move or replace the run, which only the user's own run offers.

use super::{Item, page};
use crate::model::restart::{Restart, unused_group};
use crate::model::{ActMsg, Model, RunMsg};
use kraftscope_core::config::Acks;
use kraftscope_core::id::NodeId;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::view::{ConsumerView, Health};

/// How many partitions a topic with only one can get.
const SEVERAL_PARTITIONS: u16 = 3;

pub(super) fn items(node: NodeId, model: &Model) -> Vec<Item> {
    let view = model.session.view();
    let mut items = Vec::new();
    if !are_offered(model) {
        return items;
    }
    if let Some(consumer) = view.consumers.iter().find(|it| it.id == node)
        && view.mode.replication() == ReplicationPlane::Isr
    {
        return of_consumer(consumer, model);
    }
    let Some(producer) = view.producers.iter().find(|it| it.id == node && it.health == Health::Up) else {
        return items;
    };
    if producer.acks != Acks::Zero {
        items.push(Item { harm: true, ..page("lose-ack", ActMsg::LoseAcknowledgement(node)) });
    }
    // Idempotence requires acks=all, and a transaction requires idempotence.
    if producer.acks == Acks::All && view.producers.iter().all(|it| it.transaction.is_none()) {
        let is_on = model.session.genesis().settings.enable_idempotence.is_on();
        items.push(page(
            if is_on { "idempotence-off" } else { "idempotence-on" },
            RunMsg::Restart(Restart::Idempotence(!is_on)),
        ));
    }
    items
}

/// The item that gives a cluster's only topic several partitions, if it has one.
pub(super) fn more_partitions(model: &Model) -> Option<Item> {
    let [topic] = &model.session.genesis().topics[..] else { return None };
    let restart = RunMsg::Restart(Restart::Partitions(topic.name, SEVERAL_PARTITIONS));
    let item = page("partitions", restart).with("topic", topic.name).with("n", SEVERAL_PARTITIONS);
    (topic.partitions == 1 && are_offered(model)).then_some(item)
}

fn are_offered(model: &Model) -> bool {
    model.is_private_run() && !model.welcome && !model.session.is_large()
}

fn of_consumer(consumer: &ConsumerView, model: &Model) -> Vec<Item> {
    let id = consumer.id;
    let restart = |name, change| page(name, RunMsg::Restart(change));
    let mut items = vec![restart("add-consumer", Restart::AddMember(id))];
    if unused_group(model.session.genesis()).is_some() {
        items.push(restart("add-group", Restart::AddGroup(id)));
    }
    if consumer.group.is_none() {
        items.push(restart("join-group", Restart::JoinGroup(id)));
        items.push(Item { harm: true, ..restart("crash-new-member", Restart::CrashMember(id)) });
    } else if consumer.health == Health::Up && !consumer.positions.is_empty() {
        items.push(Item { harm: true, ..page("crash-member", ActMsg::CrashBeforeCommit(id)) });
    }
    items.into_iter().map(|item| item.with("node", model.words(|words| words.node(id)))).collect()
}
