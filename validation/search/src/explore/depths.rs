//! The world, bounds and depth at which exhaustive search finds each bug in the zoo.
//!
//! With the buggy behaviour, the nearest violation is at the listed depth. With the release that fixed the bug, there
//! is no violation within the same bounds and depth. Lengths are in states and include the initial state, as in the
//! abstract models.
//!
//! Left out: bugs that only show up in clients, in voter changes or as a stalled cluster; and bugs that newer
//! controller rules prevent, such as b03, which needs the old leader to stay in the ISR.

use kraftscope_core::check::InvariantId;

/// Where exhaustive search finds one bug.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Depth {
    /// The bug's name in the zoo.
    pub bug: &'static str,
    /// The world: `quorum`, `partition` or `cluster`.
    pub world: &'static str,
    /// The bounds that differ from the world's defaults.
    pub bounds: &'static [(&'static str, u32)],
    /// The first invariant to be violated.
    pub promise: InvariantId,
    /// The length of the shortest counterexample, in states.
    pub length: u32,
    /// The number of states visited before the violation is found.
    pub states: u32,
    /// Whether to check only this invariant, because another bug violates a different one at a smaller depth.
    pub alone: bool,
}

const fn found_at(
    bug: &'static str,
    world: &'static str,
    bounds: &'static [(&'static str, u32)],
    promise: InvariantId,
    (length, states): (u32, u32),
) -> Depth {
    Depth { bug, world, bounds, promise, length, states, alone: false }
}

/// A broker learns of two elections at once.
const MISSED_ELECTION: &[(&str, u32)] = &[("losses", 1), ("haste", 1), ("lags", 0)];
const OLD_LEADER: &[(&str, u32)] =
    &[("fences", 2), ("lags", 0), ("max-leader-epoch", 3), ("max-partition-epoch", 4)];
const TWO_FENCES: &[(&str, u32)] = &[("fences", 2), ("elections", 0), ("lags", 0)];
const LAGGING_HW: &[(&str, u32)] = &[("records", 1), ("max-leader-epoch", 3), ("max-partition-epoch", 5)];
const ONE_POWER_LOSS: &[(&str, u32)] = &[("losses", 0), ("crashes", 0), ("lossy-crashes", 1)];
const TWO_POWER_LOSSES: &[(&str, u32)] = &[("losses", 0), ("crashes", 0), ("lossy-crashes", 2)];
const ONE_DISK: &[(&str, u32)] = &[("losses", 0), ("disks", 1), ("max-epoch", 1)];

/// Every bug that exhaustive search finds, sorted by name.
pub const DEPTHS: &[Depth] = &[
    found_at("b01", "partition", &[], InvariantId::S1, (6, 491)),
    found_at("b05", "partition", MISSED_ELECTION, InvariantId::S1, (21, 1_723_418)),
    found_at("b06", "partition", &[], InvariantId::S1, (15, 2_533_914)),
    found_at("b07", "partition", OLD_LEADER, InvariantId::S10, (17, 2_055_012)),
    found_at("b08", "partition", LAGGING_HW, InvariantId::S2, (15, 317_601)),
    found_at("b09", "partition", TWO_FENCES, InvariantId::S1, (12, 113_850)),
    found_at("b11", "partition", &[], InvariantId::S3, (9, 9_369)),
    found_at("b12", "partition", &[], InvariantId::S1, (7, 1_200)),
    // This needs b36 to lose committed records first.
    Depth { alone: true, ..found_at("b13", "quorum", TWO_POWER_LOSSES, InvariantId::K9, (37, 385_949)) },
    found_at("b15", "partition", &[], InvariantId::S7, (6, 958)),
    found_at("b16", "partition", &[], InvariantId::S7, (3, 20)),
    found_at("b18", "cluster", &[("brokers", 2)], InvariantId::C1, (11, 2_387)),
    found_at("b19", "cluster", &[], InvariantId::S4, (7, 1_925)),
    found_at("b35", "quorum", ONE_DISK, InvariantId::L6, (18, 4_336)),
    found_at("b36", "quorum", ONE_POWER_LOSS, InvariantId::K10, (8, 150)),
];

impl Depth {
    /// The entry for the bug with this name, if there is one.
    pub fn of(bug: &str) -> Option<&'static Depth> {
        DEPTHS.iter().find(|depth| depth.bug == bug)
    }
}
