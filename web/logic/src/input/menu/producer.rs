//! The actions for a producer: send records, delete keys, run transactions and change the rate.

use super::{Item, ask, item};
use crate::i18n::caption::distinct;
use crate::i18n::words::Words;
use crate::model::Model;
use crate::run::select::{Ask, Selection};
use kraftscope_core::beats::Subject;
use kraftscope_core::client::transactional::Phase;
use kraftscope_core::config::Acks;
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, Text, TopicId, TopicPartition};
use kraftscope_core::node::{Command, TransactionCommand};
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health, ProducerView};
use kraftscope_core::world::action::{Action, show_acks};

/// The most existing keys that a menu lists.
const MAX_KEYS: usize = 3;

/// The actions currently available for this producer.
pub(crate) fn of(node: NodeId, view: &ClusterView, words: &Words<'_>) -> Vec<Item> {
    let Some(producer) = view.producers.iter().find(|producer| producer.id == node) else {
        return Vec::new();
    };
    let call = |command| vec![Action::Call(node, command)];
    let mut items = Vec::new();
    if producer.health == Health::Up {
        if let Some(led) = Subject::Logs.partitions(view).find(|found| found.leader.is_some()) {
            let name = words.partition(led.partition);
            items.push(ask("send-follow", Ask::Send(node, led.partition)).with("partition", name));
        }
        for topic in topics(view) {
            let send = |count| Command::Send { topic, partition: None, key: Text::default(), count };
            let name = words.topic(topic);
            if let Some(keys) = keys_of(topic, view) {
                items.extend(keys.into_iter().map(|key| {
                    let send = Command::Send { topic, partition: None, key, count: 1 };
                    item("send-key", call(send)).with("topic", &name).with("key", key)
                }));
                continue;
            }
            items.push(item("send", call(send(1))).with("topic", &name));
            items.push(item("burst", call(send(20))).with("topic", &name).with("n", 20));
        }
        if let Some(own) = &producer.transaction {
            let open = matches!(own.phase, Phase::InTransaction | Phase::AbortableError);
            let choices = [
                ("begin", TransactionCommand::Begin),
                ("commit", TransactionCommand::Commit),
                ("abort", TransactionCommand::Abort),
            ];
            let fitting =
                choices.into_iter().filter(|(_, command)| (*command == TransactionCommand::Begin) != open);
            items.extend(fitting.map(|(name, command)| item(name, call(Command::Transaction(command)))));
        }
        for millis in [0, 50, 400, 2000] {
            let interval = Span::millis(millis);
            if interval != producer.interval {
                let name = if millis == 0 { "rate-stop" } else { "rate" };
                items.push(
                    item(name, call(Command::SetRate { interval })).with("every", words.span(interval)),
                );
            }
        }
    }
    items.extend(acks(producer));
    items
}

/// The other values of `acks`. A transaction requires `all`, and a real client chooses its own.
pub(super) fn acks(producer: &ProducerView) -> Vec<Item> {
    if producer.health != Health::Up || producer.transaction.is_some() || producer.outside.is_some() {
        return Vec::new();
    }
    let others = [Acks::Zero, Acks::One, Acks::All].into_iter().filter(|acks| *acks != producer.acks);
    let set = |acks| vec![Action::Call(producer.id, Command::SetAcks(acks))];
    others.map(|acks| item("acks", set(acks)).with("acks", show_acks(acks))).collect()
}

/// The item for deleting this record's key, if the topic is compacted.
pub(super) fn delete_key(target: Selection, view: &ClusterView, words: &Words<'_>) -> Option<Item> {
    let Selection::Record { partition, broker, offset } = target else { return None };
    let found = view.partitions.iter().find(|found| found.partition == partition)?;
    let log = &found.copies.iter().find(|copy| copy.broker == broker)?.log;
    let key = log.cells.iter().find(|cell| cell.offset == offset)?.record?.key;
    let producer = view.producers.iter().find(|producer| producer.health == Health::Up)?;
    if key.is_empty() || found.topic.as_str() == OFFSETS_TOPIC {
        return None;
    }
    log.clean_until?;
    Some(tombstone(producer.id, partition, key, words))
}

/// The items for deleting the oldest keys of the scene's compacted partition, whose records may be out of sight.
pub(super) fn delete_oldest_keys(node: NodeId, model: &Model) -> Option<Vec<Item>> {
    let view = model.session.view();
    view.producers.iter().find(|producer| producer.id == node && producer.health == Health::Up)?;
    let partition = model.subject().partition()?;
    let copy = Subject::Logs.partitions(&view).find(|row| row.partition == partition)?.shown()?;
    copy.log.clean_until?;
    let log = &model.session.history().sim().world().slot(copy.broker)?.logs().replicas.get(&partition)?.log;
    let keys = log.series(log.start(), log.end()).map(|(_, entry)| entry.body.key);
    let oldest = distinct(keys.filter(|key| !key.is_empty()).take(MAX_KEYS));
    Some(model.words(|words| oldest.into_iter().map(|key| tombstone(node, partition, key, words)).collect()))
}

fn tombstone(producer: NodeId, partition: TopicPartition, key: Text, words: &Words<'_>) -> Item {
    let delete = Command::SendTombstone { topic: partition.topic, partition: Some(partition.partition), key };
    item("tombstone", vec![Action::Call(producer, delete)])
        .with("node", words.node(producer))
        .with("key", key)
}

/// The keys to offer for a compacted topic, which rejects records without a key: the visible keys and a new one.
fn keys_of(topic: TopicId, view: &ClusterView) -> Option<Vec<Text>> {
    let logs = || {
        let partitions = view.partitions.iter().filter(|found| found.partition.topic == topic);
        partitions.flat_map(|found| found.copies.iter().map(|copy| &copy.log))
    };
    logs().find_map(|log| log.clean_until)?;
    let mut keys: Vec<Text> =
        logs().flat_map(|log| log.cells.iter().filter_map(|cell| Some(cell.record?.key))).collect();
    keys.retain(|key| !key.is_empty());
    keys.order();
    keys.dedup();
    keys.truncate(MAX_KEYS);
    let new = ["a", "b", "c", "d"].into_iter().filter_map(Text::new).find(|key| !keys.contains(key));
    keys.extend(new);
    Some(keys)
}

fn topics(view: &ClusterView) -> Vec<TopicId> {
    let mut topics: Vec<TopicId> =
        Subject::Logs.partitions(view).map(|found| found.partition.topic).collect();
    topics.dedup();
    topics
}
