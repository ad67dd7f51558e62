//! Presets: named ranges of clusters and faults to generate runs from.
//!
//! A preset named after a release tests that release with every applicable fault. The others focus on one area, across
//! all releases whose control plane is simulated faithfully.

use crate::fault::Fault;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;

/// The safety requirement for a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SafetyRequirement {
    /// No invariant may be violated. Faults stay within what the configuration tolerates (a power loss never takes the
    /// last replica of a record), and Kafka's three known bugs are fixed (`repeated_metadata_ends_proposal`,
    /// `leader_across_epochs_keeps_log_ends`, `dropped_replicas_stay_in_elr`).
    MustBeSafe,
    /// Faults are unrestricted. Invariants whose preconditions no longer hold become void, and are counted.
    ShowMe,
}

/// The size of the generated clusters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Size {
    /// 1 to 5 controllers, 2 to 5 brokers, 1 to 3 partitions.
    Any,
    /// 3 or 5 controllers and little else.
    Quorum,
    /// 1 or 3 controllers, 3 brokers, and one partition with three replicas: small enough for the web app to display.
    Small,
    /// One partition on two or three brokers, with one controller, as in the abstract models.
    OnePartition,
}

/// A named range of clusters and faults.
#[derive(Clone, Copy, Debug)]
pub struct Preset {
    /// The name used on the command line.
    pub name: &'static str,
    /// A one-line description.
    pub about: &'static str,
    /// How metadata is stored and partitions are replicated.
    pub mode: Mode,
    /// The releases to choose from.
    pub releases: &'static [Release],
    /// Overrides of the releases' switches, as name and value.
    pub mends: &'static [(&'static str, &'static str)],
    /// The safety requirement.
    pub demand: SafetyRequirement,
    /// The size of the clusters.
    pub size: Size,
    /// The faults that may be injected.
    pub faults: &'static [Fault],
    /// Whether every step is checked against the abstract model of KIP-320 (`refine`).
    pub refines: bool,
    /// Whether records are continually deleted and compacted.
    pub short_lives: bool,
    /// Whether some producers are transactional and some consumers use read_committed.
    pub transactions: bool,
    /// Whether the nodes are spread over sites, which then fail as a whole.
    pub sites: bool,
    /// Whether the topics are tiered, and the object store fails.
    pub tiered: bool,
}

/// The faults under which every invariant must hold.
const SAFE: &[Fault] = &all_but::<{ Fault::ALL.len() - 1 }>(&[Fault::Unclean]);
const NETWORK: &[Fault] = &[
    Fault::Cut,
    Fault::Loss,
    Fault::ResponseLoss,
    Fault::Duplicate,
    Fault::Delay,
    Fault::Reorder,
    Fault::Slow,
    Fault::Zombie,
    Fault::StaleControl,
];
const POWER: &[Fault] = &[
    Fault::Crash,
    Fault::PowerLoss,
    Fault::Blackout,
    Fault::ReplaceDisk,
    Fault::DiskError,
    Fault::Shutdown,
    Fault::Pause,
    Fault::Fence,
];
/// The faults that the abstract model covers: everything except data loss on disk and reassignments.
const MODEL: &[Fault] = &all_but::<{ SAFE.len() - 5 }>(&[
    Fault::Unclean,
    Fault::PowerLoss,
    Fault::Blackout,
    Fault::ReplaceDisk,
    Fault::Voters,
    Fault::Reassign,
]);

/// The faults that releases before 3.9 are expected to survive.
const OLDER: &[Fault] =
    &all_but::<{ SAFE.len() - 3 }>(&[Fault::Unclean, Fault::ReplaceDisk, Fault::Voters, Fault::Reassign]);

/// The faults that a ZooKeeper cluster is expected to survive. In this mode [`Fault::Fence`] expires a session and
/// [`Fault::Resign`] deletes `/controller`. There is no protection against brokers that restart with missing data
/// (KIP-966 is KRaft only). Reassignment also has two bugs. If the controller is replaced after it sends the leader the
/// new replicas but before the old ones leave the ISR, they stay in the ISR without the committed records
/// (`KafkaController.onPartitionReassignment`). And a cancelled reassignment can leave a broker in the ISR that is no
/// longer a replica.
const ZOOKEEPER: &[Fault] = MODEL;

/// The faults that Raft groups are expected to survive: all except reassignments and replaced disks, which lose votes.
const GROUPS: &[Fault] = OLDER;

/// All faults except `these`, in catalogue order. `N` is the number that remain.
const fn all_but<const N: usize>(these: &[Fault]) -> [Fault; N] {
    let mut left = [Fault::Crash; N];
    let mut count = 0;
    let mut at = 0;
    while at < Fault::ALL.len() {
        let mut next = 0;
        while next < these.len() && these[next] as u8 != Fault::ALL[at] as u8 {
            next += 1;
        }
        if next == these.len() {
            left[count] = Fault::ALL[at];
            count += 1;
        }
        at += 1;
    }
    assert!(count == N, "each excluded fault must appear in the catalogue exactly once");
    left
}

const fn release(name: &'static str, releases: &'static [Release]) -> Preset {
    Preset {
        name,
        about: "all faults, within what the configuration tolerates",
        mode: Mode::KRaft,
        releases,
        mends: &[],
        demand: SafetyRequirement::MustBeSafe,
        size: Size::Any,
        faults: SAFE,
        refines: false,
        short_lives: false,
        transactions: false,
        sites: false,
        tiered: false,
    }
}

const fn focused(
    name: &'static str,
    about: &'static str,
    size: Size,
    faults: &'static [Fault],
    demand: SafetyRequirement,
) -> Preset {
    Preset { about, size, faults, demand, ..release(name, &Release::KRAFT) }
}

/// Switches that fix the known bugs of 2.1 to 2.5, so that the rest can be tested.
const FIXES_2_3: &[(&str, &str)] = &[("io_error_fences_log", "on"), ("truncation_cleans_epoch_cache", "on")];
/// The corresponding fixes for 1.1 and 0.10.2. These lack KIP-279, KIP-320 and KIP-380, and their controllers keep
/// writing after being replaced (KAFKA-6082). 0.10.2 also lacks leader epochs (KIP-101).
const FIXES_1_1: &[(&str, &str)] = &[
    ("io_error_fences_log", "on"),
    ("truncation_cleans_epoch_cache", "on"),
    ("zk_multi", "on"),
    ("broker_epoch_in_requests", "on"),
    ("truncation", "epoch-and-end-offset"),
    ("fetch_checks_leader_epoch", "on"),
    ("hw_counts_current_epoch_only", "on"),
    ("expansion_needs_current_epoch", "on"),
    ("expansion_waits_for_epoch_start", "on"),
    ("truncation_needs_same_epoch", "on"),
    ("leader_stores_epoch_start", "on"),
    ("truncation_on_missed_epoch", "on"),
    ("consumer_detects_truncation", "on"),
    ("failover_removes_dead_replicas", "on"),
];

const fn older(
    name: &'static str,
    releases: &'static [Release],
    mends: &'static [(&'static str, &'static str)],
) -> Preset {
    let about = "an old release with its known bugs fixed";
    Preset { mode: Mode::ZooKeeper, faults: ZOOKEEPER, about, mends, ..release(name, releases) }
}

/// The presets, which are used in rotation unless one is specified.
pub const PRESETS: &[Preset] = &[
    Preset { faults: OLDER, ..release("3.5-3.7", &[Release::V3_5, Release::V3_6, Release::V3_7]) },
    release("3.9", &[Release::V3_9]),
    release("4.0", &[Release::V4_0]),
    release("4.1", &[Release::V4_1]),
    release("4.2", &[Release::V4_2]),
    release("4.4", &[Release::V4_4]),
    Preset { mode: Mode::KafkaRaft, faults: GROUPS, ..release("kafkaraft", &[Release::V4_4]) },
    focused("network", "only the network fails", Size::Any, NETWORK, SafetyRequirement::MustBeSafe),
    focused("power", "only machines fail", Size::Any, POWER, SafetyRequirement::MustBeSafe),
    focused("quorum", "metadata quorum elections", Size::Quorum, SAFE, SafetyRequirement::MustBeSafe),
    focused(
        "one-partition",
        "one partition, one controller",
        Size::OnePartition,
        SAFE,
        SafetyRequirement::MustBeSafe,
    ),
    Preset {
        name: "model",
        about: "one partition without disk loss, checked against the KIP-320 model",
        mode: Mode::KRaft,
        releases: &Release::KRAFT,
        mends: &[],
        demand: SafetyRequirement::MustBeSafe,
        size: Size::OnePartition,
        faults: MODEL,
        refines: true,
        short_lives: false,
        transactions: false,
        sites: false,
        tiered: false,
    },
    focused(
        "show-me",
        "no limits: guarantees may become void",
        Size::Any,
        Fault::ALL,
        SafetyRequirement::ShowMe,
    ),
    Preset { mode: Mode::ZooKeeper, faults: ZOOKEEPER, ..release("zookeeper", &[Release::V3_9]) },
    older("zookeeper-2.3", &[Release::V2_3], FIXES_2_3),
    older("zookeeper-1.1", &[Release::V1_1], FIXES_1_1),
    older("zookeeper-0.10.2", &[Release::V0_10], FIXES_1_1),
    Preset {
        short_lives: true,
        ..focused(
            "short-lives",
            "logs are deleted and compacted",
            Size::Any,
            SAFE,
            SafetyRequirement::MustBeSafe,
        )
    },
    Preset {
        releases: &[Release::V4_0, Release::V4_2, Release::V4_4],
        mends: &[("late_ends_refused", "on")],
        transactions: true,
        ..focused(
            "transactions",
            "producers commit and abort",
            Size::Any,
            SAFE,
            SafetyRequirement::MustBeSafe,
        )
    },
    Preset {
        sites: true,
        ..focused("sites", "sites lose power or their links", Size::Any, SAFE, SafetyRequirement::MustBeSafe)
    },
    Preset {
        tiered: true,
        ..focused(
            "tiered",
            "segments move to an object store",
            Size::Any,
            SAFE,
            SafetyRequirement::MustBeSafe,
        )
    },
    Preset {
        tiered: true,
        ..focused(
            "tiered-unclean",
            "unclean elections on tiered topics",
            Size::Any,
            Fault::ALL,
            SafetyRequirement::ShowMe,
        )
    },
    Preset {
        about: "transactions on tiered topics",
        mends: &[("late_ends_refused", "on")],
        transactions: true,
        tiered: true,
        ..release("tiered-transactions", &[Release::V4_0, Release::V4_2, Release::V4_4])
    },
    Preset {
        about: "ZooKeeper mode with sites and an object store",
        mode: Mode::ZooKeeper,
        faults: ZOOKEEPER,
        sites: true,
        tiered: true,
        ..release("zookeeper-sites-tiered", &[Release::V3_9])
    },
];

impl Preset {
    /// Looks up a preset by name.
    ///
    /// # Errors
    /// If there is no such preset. The message lists the valid names.
    pub fn find(name: &str) -> Result<&'static Preset, String> {
        PRESETS.iter().find(|preset| preset.name == name).ok_or_else(|| {
            let known: Vec<&str> = PRESETS.iter().map(|preset| preset.name).collect();
            format!("unknown preset '{name}': expected one of {}", known.join(", "))
        })
    }
}
