//! The menu of a producer's button *Send*.

use super::{Item, clients, item, page, task};
use crate::model::{Model, Overlay, PageMsg};
use crate::run::select::Selection;
use crate::run::sending::record;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::node::Command;
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, PartitionView};
use kraftscope_core::world::action::Action;
use kraftscope_scenes::welcome::STEADY_INTERVAL;

/// In a topic with three partitions, each of these keys has its own, and its own colour.
const KEYS: [&str; 3] = ["bob", "cy", "eve"];
const SEVERAL_RECORDS: u32 = 3;
/// The most other topics that get an item. Any topic has the whole menu in its close-up.
const MAX_OTHER_TOPICS: usize = 6;

/// The items for the scene's first topic, and one for each other topic. A lesson has its own menus, and a
/// transaction needs more than a send.
pub fn items(node: NodeId, model: &Model) -> Vec<Item> {
    let view = model.session.view();
    let mut running = view.producers.iter().filter(|it| it.health == Health::Up);
    let producer = running.find(|it| it.id == node && it.outside.is_none() && it.transaction.is_none());
    let row = model.subject().partitions(&view).next();
    let Some((producer, row)) = producer.zip(row) else { return Vec::new() };
    let is_internal = Subject::Logs.partitions(&view).all(|other| other.partition != row.partition);
    if model.profile().is_narrated || is_internal {
        return Vec::new();
    }
    let topic = row.partition.topic;
    let send = |partition, key, count| Action::Call(node, Command::Send { topic, partition, key, count });
    let mut items = Vec::new();
    // A compacted topic rejects records without a key.
    if row.copies.iter().all(|copy| copy.log.clean_until.is_none()) {
        let shown = model.subject().partition().map(|it| it.partition);
        items.push(item("send-one", vec![send(shown, Text::EMPTY, 1)]));
        items.push(
            item("send-several", vec![send(shown, Text::EMPTY, SEVERAL_RECORDS)]).with("n", SEVERAL_RECORDS),
        );
        items.push(page("send-own", PageMsg::Open(Overlay::OwnRecord(node))));
    }
    let keys = KEYS.into_iter().filter_map(Text::new);
    items.extend(keys.clone().map(|key| item("send-with-key", vec![send(None, key, 1)]).with("key", key)));
    items.push(item("send-each-key", keys.map(|key| send(None, key, 1)).collect()));
    let is_other_topic = |it: &&PartitionView| it.partition.partition == 0 && it.partition.topic != topic;
    for other in Subject::Logs.partitions(&view).filter(is_other_topic).take(MAX_OTHER_TOPICS) {
        items.push(item("send-to", vec![record(producer, other)]).with("topic", other.topic));
    }
    let set_rate = |interval| vec![Action::Call(node, Command::SetRate { interval })];
    items.push(if producer.interval == Span::ZERO {
        item("keep-sending", set_rate(STEADY_INTERVAL))
            .with("every", model.words(|words| words.span(STEADY_INTERVAL)))
    } else {
        item("stop-sending", set_rate(Span::ZERO))
    });
    items.extend(clients::more_partitions(model));
    task::offered(items, Selection::Node(node), model)
}

/// The action that sends a typed value to the scene's first topic. `None` if a run's text could not hold that value.
pub fn own_record(producer: NodeId, typed: &str, model: &Model) -> Option<Action> {
    // In a run's text, that sign starts a comment.
    if typed.contains('#') {
        return None;
    }
    let value = Text::new(&Vec::from_iter(typed.split_whitespace()).join("-"))?;
    let topic = model.subject().partitions(&model.session.view()).next()?.partition.topic;
    let partition = model.subject().partition().map(|it| it.partition);
    let action = Action::Call(producer, Command::SendValue { topic, partition, key: Text::EMPTY, value });
    (model.session.read(&model.session.line(&action)).ok()? == [action]).then_some(action)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::ActMsg;
    use crate::run::session::Session;

    #[test]
    fn with_two_topics_the_menu_offers_both() {
        let mut model = Model::sample();
        let mut sends = items(NodeId::producer(1), &model);
        sends.retain(|item| item.name == "send-to");
        let [item] = &sends[..] else { panic!("one item for the other topic") };
        assert_eq!(item.label(model.lang), "One record to payments");
        model.send(item.msg());
        let sent = model.session.interventions().last().expect("a send");
        assert!(model.session.line(&sent.action).contains("payments"));
    }

    #[test]
    fn a_typed_record_survives_a_reload_or_is_refused() {
        for (typed, is_sent) in
            [("green tea", true), ("龙井", true), ("<b>&", true), (" ", false), ("# x", false)]
        {
            let mut model = Model::sample();
            let action = own_record(NodeId::producer(1), typed, &model);
            assert_eq!(action.is_some(), is_sent, "{typed}");
            if let Some(action) = action {
                model.send(ActMsg::Do(vec![action]));
                let loaded = Session::load(&model.text()).expect("a run");
                assert_eq!(loaded.interventions().last().map(|done| done.action), Some(action));
            }
        }
    }
}
