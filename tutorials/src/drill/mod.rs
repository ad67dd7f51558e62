//! Drills: questions in which a student makes one decision of a node.
//!
//! Each [`Question`] is a moment of a seeded run, and its key is what the simulated node decided.
//!
//! ```
//! use kraftscope_tutorials::drill::Question;
//!
//! let question = Question::generate("high-watermark-1".parse().unwrap(), 7, 0).unwrap();
//! assert!(question.situation.choices().contains(&question.key));
//! ```
//!
//! A small run is steered towards a *case* (`deck.rs`), and one of its decisions that fits is picked. The *situation*
//! is that decision's inputs. `wording` builds the figure from the situation alone, so it cannot reveal the
//! result. Stored answers contain situations, so `Situation::solution` must keep its results.
//!
//! A `Series` deals a round's questions, and a `Blueprint` an exam's. `first_edition` keeps the questions that stored
//! homework and exams refer to.

mod blueprint;
mod case;
mod choice;
mod deck;
#[cfg(test)]
mod disagreement_tests;
mod encoding;
mod first_edition;
mod misconception;
mod observe;
mod partition_runs;
mod question;
mod quorum_runs;
mod run;
mod series;
mod situation;
pub mod wording;

pub use blueprint::Blueprint;
pub use choice::Choice;
pub use misconception::Misconception;
pub use question::Question;
pub use series::{MIN_HOMEWORK_SEED, Series};
pub use situation::{
    Acknowledgement, Candidate, Election, Epoch, Membership, Replica, Replication, Situation, Truncation,
    Vote, Voter,
};

use kraftscope_core::decision::RuleKind;
use kraftscope_core::rule::Point;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The number of levels. The first needs only the first four lessons, and the last covers the whole rule.
pub const LEVELS: u8 = 3;

/// A rule that has a drill.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// Whether a controller grants its vote.
    Vote,
    /// Which replica the controller makes the leader.
    Leader,
    /// Where a leader puts its high watermark.
    HighWatermark,
    /// Whether a follower belongs in the ISR.
    Isr,
    /// Whether a leader acknowledges a batch.
    Acknowledgement,
    /// Where a follower truncates its log.
    Truncation,
}

impl Rule {
    /// All rules.
    pub const ALL: [Rule; 6] =
        [Rule::Vote, Rule::Leader, Rule::HighWatermark, Rule::Isr, Rule::Acknowledgement, Rule::Truncation];

    /// The name in links and commands.
    pub const fn name(self) -> &'static str {
        self.point().name()
    }

    /// Looks up a rule by name.
    pub fn parse(name: &str) -> Option<Rule> {
        Rule::ALL.into_iter().find(|rule| rule.name() == name)
    }

    /// The lab about the same rule.
    pub const fn point(self) -> Point {
        match self {
            Rule::Vote => Point::Vote,
            Rule::Leader => Point::Leader,
            Rule::HighWatermark => Point::HighWatermark,
            Rule::Isr => Point::Isr,
            Rule::Acknowledgement => Point::Acknowledgement,
            Rule::Truncation => Point::Truncation,
        }
    }

    /// The kind of its decisions.
    pub(crate) const fn kind(self) -> RuleKind {
        match self {
            Rule::Vote => RuleKind::Vote,
            Rule::Leader => RuleKind::Leader,
            Rule::HighWatermark => RuleKind::HighWatermark,
            Rule::Isr => RuleKind::Isr,
            Rule::Acknowledgement => RuleKind::Acknowledgement,
            Rule::Truncation => RuleKind::Truncation,
        }
    }
}

/// A rule at one level, written as `high-watermark-2`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Drill {
    /// The rule.
    pub rule: Rule,
    /// From 1 to [`LEVELS`].
    pub level: u8,
}

impl fmt::Display for Drill {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.rule.name(), self.level)
    }
}

impl FromStr for Drill {
    type Err = String;

    fn from_str(text: &str) -> Result<Drill, String> {
        let (rule, level) = text.rsplit_once('-').unwrap_or_default();
        match (Rule::parse(rule), level.parse()) {
            (Some(rule), Ok(level @ 1..=LEVELS)) => Ok(Drill { rule, level }),
            _ => Err(format!(
                "'{text}' is not a drill: expected a rule ({}) and a level from 1 to {LEVELS}, as in isr-2",
                Rule::ALL.map(Rule::name).join(", ")
            )),
        }
    }
}
