//! The checker's observations and ghost state. The observers in the parent module maintain this state and call the
//! invariant checks, which read it.

pub(crate) mod hosted;
pub(crate) mod partition;
pub(crate) mod quorum;
pub(crate) mod replica;
pub(crate) mod truth;
