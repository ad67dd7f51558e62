//! The values of the rule language.

use crate::id::{LeaderEpoch, NodeId, Offset};
use alloc::sync::Arc;
use core::hash::{Hash, Hasher};

/// A rule's input, intermediate result or answer. Numbers are never NaN.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// `null` or `undefined`.
    Null,
    /// `true` or `false`.
    Boolean(bool),
    /// A number.
    Number(f64),
    /// The items of a list, or the fields of an object in the order of its [`super::Type`].
    Items(Arc<[Value]>),
}

impl Eq for Value {}

impl Hash for Value {
    fn hash<H: Hasher>(&self, state: &mut H) {
        match self {
            Value::Null => {}
            Value::Boolean(value) => value.hash(state),
            // The cast gives both zeros the same hash.
            Value::Number(number) => (*number as i64).hash(state),
            Value::Items(items) => items.hash(state),
        }
    }
}

impl Value {
    /// Whether JavaScript treats the value as true.
    pub fn is_truthy(&self) -> bool {
        match self {
            Value::Null => false,
            Value::Boolean(value) => *value,
            Value::Number(number) => *number != 0.0,
            Value::Items(_) => true,
        }
    }

    /// An object with these fields.
    pub(crate) fn object(fields: &[Value]) -> Value {
        Value::Items(fields.into())
    }
}

impl FromIterator<Value> for Value {
    fn from_iter<I: IntoIterator<Item = Value>>(items: I) -> Value {
        Value::Items(items.into_iter().collect::<alloc::vec::Vec<_>>().into())
    }
}

impl From<bool> for Value {
    fn from(value: bool) -> Value {
        Value::Boolean(value)
    }
}

impl From<u64> for Value {
    fn from(number: u64) -> Value {
        Value::Number(number as f64)
    }
}

impl From<Offset> for Value {
    fn from(offset: Offset) -> Value {
        offset.0.into()
    }
}

impl From<LeaderEpoch> for Value {
    fn from(epoch: LeaderEpoch) -> Value {
        Value::Number(epoch.0.into())
    }
}

impl From<NodeId> for Value {
    fn from(node: NodeId) -> Value {
        Value::Number(node.number().into())
    }
}
