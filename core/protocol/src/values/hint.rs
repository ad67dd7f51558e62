//! A wrapper for a value that only saves work.

use core::hash::{Hash, Hasher};

/// A value that never affects behaviour, so it is left out when states are compared or hashed. Mark the field with
/// `#[serde(skip)]`; its default must be valid in every state.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Hint<T>(pub(crate) T);

impl<T> PartialEq for Hint<T> {
    fn eq(&self, _: &Hint<T>) -> bool {
        true
    }
}

impl<T> Eq for Hint<T> {}

impl<T> Hash for Hint<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
