//! Which kraftscope's behaviour a run has.
//!
//! A saved run is only a cluster and its actions, so a correction of the simulator would change its result. Data that
//! an earlier kraftscope wrote therefore selects the behaviour that it was written with.

use serde::{Deserialize, Serialize};

/// The behaviour of the simulator, oldest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Semantics {
    /// Like [`Semantics::V0_1`], and a cut link keeps only the latest message of each API, as up to kraftscope 0.1.1.
    OldCutLinks,
    /// kraftscope 0.1:
    ///
    /// - Logs are flushed at every high watermark checkpoint.
    /// - A cut link loses the messages of a process that ends, and a server's request that times out. It keeps a
    ///   client's request for ever.
    /// - A broker finds the successor of a silent controller sooner than Kafka's does.
    /// - A consumer commits no leader epoch by default, and retries after `INVALID_SESSION_TIMEOUT` and
    ///   `GROUP_MAX_SIZE_REACHED`. Without a group, or with `auto.offset.reset=none`, it starts at the beginning.
    /// - Every release defaults to KRaft, and what is not simulated is only warned about.
    /// - A combined node counts as down when the named role has stopped.
    V0_1,
    /// The behaviour of new runs.
    #[default]
    Current,
}

impl Semantics {
    /// Whether this is the behaviour of an earlier kraftscope.
    pub const fn is_old(self) -> bool {
        !matches!(self, Semantics::Current)
    }
}
