//! The actions for the object store.

use super::{Item, item};
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, StoreCondition};
use kraftscope_core::world::action::{Action, Change};

/// One item for each condition that the store is not in; none without tiered storage.
pub(crate) fn items(view: &ClusterView) -> Vec<Item> {
    let conditions = [
        ("store-up", StoreCondition::Up),
        ("store-down", StoreCondition::Down),
        ("store-slow", StoreCondition::Slow(Span::secs(2))),
        ("store-hang", StoreCondition::Hanging),
    ];
    let mut items = Vec::new();
    for (name, condition) in conditions {
        if view.object_store.is_some_and(|now| now != condition) {
            let change = item(name, vec![Action::Configure(Change::ObjectStore(condition))]);
            items.push(Item { harm: condition != StoreCondition::Up, ..change });
        }
    }
    items
}
