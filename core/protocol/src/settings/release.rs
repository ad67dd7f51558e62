//! The simulated Kafka release: a named set of [`Features`](crate::switches::Features) and defaults.
//!
//! With `mode zookeeper`, the default before 2.8, a release up to 3.9 runs with its own controller. In KRaft mode, a release
//! before 3.9 runs its own replication, ISR rules and defaults on top of the KRaft control plane, so its
//! leader-follower bugs reproduce unchanged.
//!
//! To add a release, append a row. It behaves like the previous release until a switch or a default differs.

pub use super::version::StandIn;

use crate::mode::Mode;
use core::fmt;
use serde::{Deserialize, Serialize};

macro_rules! releases {
    ($($(#[$doc:meta])* $release:ident $name:literal $era:ident;)*) => {
        /// A release line that the simulator supports, oldest first.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
        pub enum Release {
            $($(#[$doc])* $release,)*
        }

        impl Release {
            /// All releases, oldest first.
            pub const ALL: [Release; ROWS.len()] = [$(Release::$release,)*];
        }

        const ROWS: &[(&str, Era)] = &[$(($name, Era::$era),)*];
    };
}

/// The control plane that a release line is associated with.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Era {
    ZooKeeper,
    Both,
    KRaft,
}

releases! {
    /// Kafka 0.10.2: followers truncate to their high watermark.
    V0_10 "0.10.2" ZooKeeper;
    /// Kafka 0.11 to 1.1: leader epochs (KIP-101).
    V1_1 "1.1" ZooKeeper;
    /// Kafka 2.0: an end offset comes with its epoch (KIP-279).
    V2_0 "2.0" ZooKeeper;
    /// Kafka 2.1 to 2.3: stale replicas are fenced (KIP-320, KAFKA-7128, 7164, 7415).
    V2_3 "2.3" ZooKeeper;
    /// Kafka 2.4: consumers may read from followers (KIP-392).
    V2_4 "2.4" ZooKeeper;
    /// Kafka 2.5: a longer lag limit and session timeout (KIP-537).
    V2_5 "2.5" ZooKeeper;
    /// Kafka 2.6: StopReplica carries the leader epoch (KIP-570).
    V2_6 "2.6" ZooKeeper;
    /// Kafka 2.7 and 2.8: AlterIsr (KIP-497), and truncation on fetch, which 2.7 lacks (KAFKA-10554).
    V2_8 "2.8" ZooKeeper;
    /// Kafka 3.0: acks=all and idempotence by default; the metadata log refuses to truncate below its HW; a diverging
    /// fetch does not count as progress (KAFKA-13141).
    V3_0 "3.0" ZooKeeper;
    /// Kafka 3.1 (KAFKA-13091, 13104).
    V3_1 "3.1" ZooKeeper;
    /// Kafka 3.3: fenced replicas stay out of the ISR (KIP-841), recovery state (KIP-704).
    V3_3 "3.3" ZooKeeper;
    /// Kafka 3.4 (KAFKA-14154).
    V3_4 "3.4" ZooKeeper;
    /// Kafka 3.5: broker epochs in ISR changes (KIP-903).
    V3_5 "3.5" ZooKeeper;
    /// Kafka 3.6: no new leader epoch for a shrinking ISR (KAFKA-15021).
    V3_6 "3.6" ZooKeeper;
    /// Kafka 3.7: check quorum, strict min ISR.
    V3_7 "3.7" ZooKeeper;
    /// Kafka 3.9, the last release line with ZooKeeper mode. KRaft is simulated too.
    V3_9 "3.9" Both;
    /// Kafka 4.0: PreVote.
    V4_0 "4.0" KRaft;
    /// Kafka 4.1: high watermark in the metadata fetch, no candidate back-off, ELR by default.
    V4_1 "4.1" KRaft;
    /// Kafka 4.2: BeginQuorumEpoch only to voters that fall silent.
    V4_2 "4.2" KRaft;
    /// Kafka 4.3: a reassignment does not wait for replicas that were already out of sync (KAFKA-19975); target
    /// assignments are at least a second apart (KIP-1263).
    V4_3 "4.3" KRaft;
    /// Kafka 4.4: the same as 4.3 in the simulated behaviour.
    V4_4 "4.4" KRaft;
}

/// The number of releases before the first with KRaft.
const OLD: usize = {
    let mut old = 0;
    while matches!(ROWS[old].1, Era::ZooKeeper) {
        old += 1;
    }
    old
};
/// The number of releases before the first without ZooKeeper.
const WITH_ZOOKEEPER: usize = {
    let mut with = OLD;
    while matches!(ROWS[with].1, Era::Both) {
        with += 1;
    }
    with
};

/// Defaults to the newest release.
impl Default for Release {
    fn default() -> Release {
        Release::ALL[ROWS.len() - 1]
    }
}

impl Release {
    /// The releases whose KRaft control plane is simulated faithfully. All known bugs behind the switches are fixed in
    /// them.
    pub const KRAFT: [Release; ROWS.len() - OLD] = {
        let mut known = [Release::ALL[OLD]; ROWS.len() - OLD];
        let mut at = 0;
        while at < known.len() {
            known[at] = Release::ALL[OLD + at];
            at += 1;
        }
        known
    };

    /// The releases that support this mode, oldest first. KRaft mode also accepts older releases; see the module docs.
    pub fn of_mode(mode: Mode) -> &'static [Release] {
        const ALL: &[Release] = &Release::ALL;
        match mode {
            Mode::ZooKeeper => &ALL[..WITH_ZOOKEEPER],
            Mode::KRaft => ALL,
            Mode::KafkaRaft => &ALL[OLD..],
        }
    }

    /// The mode of a cluster that does not choose one. KRaft first shipped in 2.8.
    pub const fn default_mode(self) -> Mode {
        if self.is_before(Release::V2_8) { Mode::ZooKeeper } else { Mode::KRaft }
    }

    /// `0.10.2`, … `4.2`.
    pub const fn name(self) -> &'static str {
        ROWS[self as usize].0
    }

    /// The release with exactly this name. [`Release::of_version`] accepts any Kafka version.
    pub fn parse(name: &str) -> Option<Release> {
        Release::ALL.into_iter().find(|release| release.name() == name)
    }

    /// Whether this release is older than `other`.
    pub const fn is_before(self, other: Release) -> bool {
        (self as u8) < other as u8
    }
}

impl fmt::Display for Release {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_is_found_by_its_name() {
        assert_eq!(Release::parse("4.0"), Some(Release::V4_0));
        assert_eq!(Release::parse("0.10.2"), Some(Release::V0_10));
        assert_eq!(Release::parse("5.0"), None);
    }

    #[test]
    fn release_3_9_is_the_last_with_zookeeper_and_the_first_with_kafkaraft() {
        assert_eq!(Release::of_mode(Mode::ZooKeeper).last(), Some(&Release::V3_9));
        assert_eq!(Release::of_mode(Mode::KafkaRaft), Release::KRAFT);
    }

    #[test]
    fn release_names_are_unique_and_sorted() {
        assert!(Release::ALL.is_sorted());
        for release in Release::ALL {
            assert_eq!(Release::parse(release.name()), Some(release));
        }
    }
}
