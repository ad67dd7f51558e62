//! The single records that the user or the page sends.

use kraftscope_core::id::Text;
use kraftscope_core::node::Command;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health, PartitionView, ProducerView};
use kraftscope_core::world::action::Action;

/// The interval of a new sandbox and of *Keep sending*. Each write is over before the next begins.
pub const STEADY_INTERVAL: Span = Span::secs(2);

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
