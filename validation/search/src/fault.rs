//! The catalogue of faults that a search can inject.
//!
//! The F numbers refer to a combined list of published fault models (TigerBeetle, Jepsen, and Kafka's own simulation
//! and system tests).
//!
//! Left out: a separate fault that expires a ZooKeeper session; `fence` does that in ZooKeeper mode.

use serde::{Deserialize, Serialize};

macro_rules! faults {
    ($($id:ident $name:literal: $what:literal;)+) => {
        /// A kind of fault.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum Fault { $(#[doc = $what] $id,)+ }

        impl Fault {
            /// All faults.
            pub const ALL: &[Fault] = &[$(Fault::$id,)+];

            /// The name used on the command line.
            pub const fn name(self) -> &'static str {
                match self { $(Fault::$id => $name,)+ }
            }

            /// The fault's catalogue number and effect.
            pub const fn about(self) -> &'static str {
                match self { $(Fault::$id => $what,)+ }
            }
        }
    };
}

faults! {
    Crash "crash": "F1, F5, F6: a process crashes and restarts; the page cache survives.";
    PowerLoss "power-loss": "F2: a machine loses power, along with some or all of its unflushed data.";
    Blackout "blackout": "F3: several machines lose power at the same time.";
    ReplaceDisk "replace-disk": "F7: a broker loses its disk and restarts with an empty one.";
    DiskError "disk-error": "F8: an append fails or a disk fills; a broker stops if its first log directory fails.";
    Shutdown "shutdown": "F4: a broker performs a controlled shutdown.";
    Pause "pause": "F9: a process pauses, sometimes for longer than its session timeout.";
    Cut "cut": "F10: links are cut in one or both directions, around a node or between two groups.";
    Loss "loss": "F11: messages are lost.";
    ResponseLoss "response-loss": "F12: a request is applied, but its response is lost.";
    Duplicate "duplicate": "F11: messages arrive twice.";
    Delay "delay": "F11: messages arrive late.";
    Reorder "reorder": "F11: messages on one link arrive out of order.";
    Clock "clock": "F13: a timer fires early or late.";
    Slow "slow": "F14: a node or a link is slow.";
    Resign "resign": "F15: the leader of the metadata quorum resigns.";
    Zombie "zombie": "F16, F17: a leader or follower stops receiving the controller's decisions.";
    StaleControl "stale-control": "F18: a control message arrives twice or late.";
    Voters "voters": "F21: metadata quorum voters are added and removed, and their disks replaced.";
    Fence "fence": "F20: the controller fences a live broker.";
    Operator "operator": "F22: an operator runs preferred elections and changes min.insync.replicas.";
    Reassign "reassign": "F22: partitions are reassigned to other brokers.";
    Unclean "unclean": "F22: an operator elects a leader from outside the ISR.";
    Client "client": "F23: clients crash, send bursts, or cannot reach a leader.";
}

impl Fault {
    /// Looks up a fault by name.
    ///
    /// # Errors
    /// If there is no such fault. The message lists the valid names.
    pub fn parse(name: &str) -> Result<Fault, String> {
        Fault::ALL.iter().copied().find(|fault| fault.name() == name).ok_or_else(|| {
            let known: Vec<&str> = Fault::ALL.iter().map(|fault| fault.name()).collect();
            format!("unknown fault '{name}': expected one of {}", known.join(", "))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_is_found_by_its_name() {
        assert!(Fault::ALL.iter().all(|fault| Fault::parse(fault.name()) == Ok(*fault)));
        assert!(Fault::parse("rain").is_err_and(|error| error.contains("power-loss")));
    }
}
