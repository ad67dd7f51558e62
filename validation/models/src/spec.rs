//! The available models, the rules that can be disabled, and the size limits.

use alloc::format;
use alloc::string::String;

/// A version of Kafka's replication protocol, as an abstract model of one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Spec {
    /// A new follower truncates to its own high watermark (KafkaTruncateToHighWatermark.tla; up to 0.10.2).
    HighWatermark,
    /// A new follower truncates to the leader's end offset for the follower's last epoch (Kip101.tla; 0.11).
    Kip101,
    /// A new follower truncates to just after the last record that both logs share (Kip279.tla; 2.0).
    Kip279,
    /// A new follower does not truncate; fetches carry the last fetched epoch instead (Kip320FirstTry.tla; never
    /// released).
    Kip320FirstTry,
    /// Every exchange requires the follower and the leader to be in the same epoch (Kip320.tla; 2.1 and later).
    Kip320,
}

impl Spec {
    /// All specs, oldest first.
    pub const ALL: [Self; 5] =
        [Self::HighWatermark, Self::Kip101, Self::Kip279, Self::Kip320FirstTry, Self::Kip320];

    /// The name on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::HighWatermark => "hw",
            Self::Kip101 => "kip101",
            Self::Kip279 => "kip279",
            Self::Kip320FirstTry => "kip320-first-try",
            Self::Kip320 => "kip320",
        }
    }

    /// The spec with this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|spec| spec.name() == name)
    }
}

/// A KIP-320 rule that can be disabled to show why it is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// The leader serves only fetches from its own epoch.
    FetchEpoch,
    /// The high watermark counts only followers that are in the leader's epoch.
    HwEpoch,
    /// Only a follower that is in the leader's epoch may join the ISR.
    ExpandEpoch,
    /// The ISR expands only after the high watermark has reached the start of the leader's epoch (KAFKA-7128).
    EpochStart,
    /// A new follower truncates only against a leader that is in the epoch of the request.
    TruncateEpoch,
}

impl Rule {
    /// All rules, in bit order.
    pub const ALL: [Self; 5] =
        [Self::FetchEpoch, Self::HwEpoch, Self::ExpandEpoch, Self::EpochStart, Self::TruncateEpoch];

    /// The name on the command line.
    pub const fn name(self) -> &'static str {
        match self {
            Self::FetchEpoch => "fetch-epoch",
            Self::HwEpoch => "hw-epoch",
            Self::ExpandEpoch => "expand-epoch",
            Self::EpochStart => "epoch-start",
            Self::TruncateEpoch => "truncate-epoch",
        }
    }

    /// A one-line description of the rule.
    pub const fn meaning(self) -> &'static str {
        match self {
            Self::FetchEpoch => "the leader serves only fetches from its own epoch",
            Self::HwEpoch => "the high watermark counts only followers in the leader's epoch",
            Self::ExpandEpoch => "only a follower in the leader's epoch may join the ISR",
            Self::EpochStart => {
                "the ISR expands only after the high watermark reaches the epoch start (KAFKA-7128)"
            }
            Self::TruncateEpoch => "a follower truncates only against a leader in the same epoch",
        }
    }

    /// The rule with this name.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|rule| rule.name() == name)
    }
}

/// The size of a model. Epochs range from 0 to `max_epoch`, and offsets from 0 to `log - 1`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Size {
    /// The number of replicas.
    pub replicas: u32,
    /// The maximum number of records in one log.
    pub log: u32,
    /// The maximum total number of records written.
    pub records: u32,
    /// The highest leader epoch.
    pub max_epoch: u32,
}

impl Size {
    /// The largest size that a packed state can hold. This is far too large to explore exhaustively.
    pub(crate) const MAX: Self = Self { replicas: 8, log: 16, records: 15, max_epoch: 14 };

    /// Checks that a state can hold this size. The error names the value that is out of range.
    pub(crate) fn check(self) -> Result<(), String> {
        let within = |what: &str, value: u32, low: u32, high: u32| {
            if (low..=high).contains(&value) {
                return Ok(());
            }
            Err(format!("{what} must be between {low} and {high}, got {value}"))
        };
        within("replicas", self.replicas, 1, Self::MAX.replicas)?;
        within("log", self.log, 1, Self::MAX.log)?;
        within("records", self.records, 1, Self::MAX.records)?;
        within("max-epoch", self.max_epoch, 0, Self::MAX.max_epoch)
    }
}
