//! The single records that the user or the page sends.

use kraftscope_core::client::Spread;
use kraftscope_core::id::Text;
use kraftscope_core::node::Command;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health, PartitionView, ProducerView};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

/// Steady traffic reaches every partition of a topic with at most this many.
const MAX_SPREAD_PARTITIONS: u16 = 12;

/// Makes each steady producer without keys write to all partitions at once, if there are several and all can be
/// watched. Otherwise, it would stay in one partition for a whole batch.
pub(crate) fn spread_workload(genesis: &mut Genesis) {
    let most = genesis.topics.iter().map(|topic| topic.partitions).max().unwrap_or_default();
    for producer in genesis.producers.iter_mut().filter(|it| it.keys == 0 && it.interval > Span::ZERO) {
        let is_spread = (2..=MAX_SPREAD_PARTITIONS).contains(&most) && producer.transactional.is_none();
        producer.spread = if is_spread { Spread::All } else { Spread::One };
    }
}

/// Whether an action passes records to a producer.
pub const fn is_send(action: Action) -> bool {
    matches!(
        action,
        Action::Call(
            _,
            Command::Send { .. }
                | Command::SendValue { .. }
                | Command::SendWith { .. }
                | Command::SendTombstone { .. }
        )
    )
}

/// Whether records are written without anyone asking.
pub fn is_steady(view: &ClusterView) -> bool {
    view.producers
        .iter()
        .any(|it| it.health == Health::Up && (it.interval > Span::ZERO || it.outside.is_some()))
}

/// The first producer that can send a record without a transaction.
pub fn producer(view: &ClusterView) -> Option<&ProducerView> {
    view.producers
        .iter()
        .find(|it| it.health == Health::Up && it.transaction.is_none() && it.outside.is_none())
}

/// Sends one record to this partition.
pub fn record(producer: &ProducerView, row: &PartitionView) -> Action {
    // A compacted topic rejects a record without a key.
    let is_compacted = row.copies.iter().any(|copy| copy.log.clean_until.is_some());
    let key = Text::new(if is_compacted { "key-1" } else { "" }).unwrap_or_default();
    let target = row.partition;
    Action::Call(
        producer.id,
        Command::Send { topic: target.topic, partition: Some(target.partition), key, count: 1 },
    )
}
