//! What an imported scenario guesses or leaves out, as far as advice depends on it.
//!
//! Each assumption is a comment in the scenario, so a saved run gets the same advice as the input did:
//!
//! ```text
//! # kraftscope-import 1: assumed placement of orders partitions all
//! ```

mod collect;
mod faults;

use crate::read::list;
use crate::remark::{self, Remark};
pub(crate) use faults::Fault;
use kraftscope_core::scenario::IMPORT_COMMENT;
use kraftscope_core::world::genesis::Genesis;
use std::fmt;

/// The format of the comments.
const FORMAT: u32 = 1;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Assumption {
    /// The input does not list the replicas of these simulated partitions. `None` stands for all of them.
    Placement { topic: String, partitions: Option<Vec<u16>> },
    /// The topic may have partitions with this many replicas, or with any number, that are neither listed nor simulated.
    Unlisted { topic: String, factor: Option<u32>, min_isr: u32 },
    /// The input describes this partition, but the simulation omits it, has another ISR or reassigns it.
    Isr { partition: String, isr: Vec<u16>, replicas: Vec<u16>, min_isr: u32 },
    /// These brokers are voters in the input but not in the simulation. A majority needs this many of them.
    Voters { brokers: Vec<u16>, needed: u32 },
    /// The input names no topic.
    NoTopics,
    /// Too many partitions are omitted to list them.
    Truncated,
    /// The controllers are assumed to be dedicated, in a cluster where combined ones could lose their majority.
    DedicatedControllers,
    /// The input does not give this topic's `min.insync.replicas`.
    MinIsr(String),
    /// The input does not give this server's site.
    Site(String),
    /// The input reports this fault, but the simulation does not have it.
    Unreproduced(Fault),
}

impl Assumption {
    /// The assumptions of an imported scenario. Any other scenario has none.
    pub(crate) fn all(genesis: &Genesis) -> Result<Vec<Assumption>, String> {
        let read = |line: &str| {
            Assumption::parse(line).ok_or_else(|| {
                format!("'{line}' was edited or written by a newer kraftscope; import the cluster again")
            })
        };
        genesis.import_comments().lines().map(read).collect()
    }

    /// What the reader of advice must know, and which input would settle it.
    pub(crate) fn caveat(&self) -> Remark {
        match self {
            Assumption::Placement { topic, .. } | Assumption::Unlisted { topic, .. } => {
                remark::unknown_placement(topic)
            }
            Assumption::Isr { partition, .. } => remark::unsimulated_isr(partition),
            Assumption::Voters { brokers, .. } => remark::unsimulated_voters(list(brokers)),
            Assumption::NoTopics => remark::unknown_topics(),
            Assumption::Truncated => remark::unchecked_partitions(),
            Assumption::DedicatedControllers => remark::unknown_voters(),
            Assumption::MinIsr(topic) => remark::assumed_min_isr(topic),
            Assumption::Site(server) => remark::assumed_sites(server),
            Assumption::Unreproduced(fault) => fault.remark(),
        }
    }

    fn parse(line: &str) -> Option<Assumption> {
        let text = line.strip_prefix(&format!("{IMPORT_COMMENT}{FORMAT}:"))?;
        let numbers =
            |text: &str| text.split(',').map(|number| number.parse().ok()).collect::<Option<Vec<u16>>>();
        Some(match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["assumed", "placement", "of", topic, "partitions", partitions] => Assumption::Placement {
                topic: topic.into(),
                partitions: if partitions == "all" { None } else { Some(numbers(partitions)?) },
            },
            ["unlisted", "partitions", "of", topic, "replicas", factor, "min-isr", min_isr] => {
                Assumption::Unlisted {
                    topic: topic.into(),
                    factor: if factor == "any" { None } else { Some(factor.parse().ok()?) },
                    min_isr: min_isr.parse().ok()?,
                }
            }
            ["actual", partition, "isr", isr, "replicas", replicas, "min-isr", min_isr] => Assumption::Isr {
                partition: partition.into(),
                isr: numbers(isr)?,
                replicas: numbers(replicas)?,
                min_isr: min_isr.parse().ok()?,
            },
            ["actual", "voters", brokers, "needed", needed] => {
                Assumption::Voters { brokers: numbers(brokers)?, needed: needed.parse().ok()? }
            }
            ["unknown", "topics"] => Assumption::NoTopics,
            ["omitted", "partitions"] => Assumption::Truncated,
            ["assumed", "dedicated", "controllers"] => Assumption::DedicatedControllers,
            ["assumed", "min-isr", "of", topic] => Assumption::MinIsr(topic.into()),
            ["assumed", "site", "of", server] => Assumption::Site(server.into()),
            ["unreproduced", ref fault @ ..] => Assumption::Unreproduced(Fault::parse(fault)?),
            _ => return None,
        })
    }
}

impl fmt::Display for Assumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{IMPORT_COMMENT}{FORMAT}: ")?;
        match self {
            Assumption::Placement { topic, partitions } => {
                let partitions = partitions.as_deref().map_or("all".into(), list);
                write!(f, "assumed placement of {topic} partitions {partitions}")
            }
            Assumption::Unlisted { topic, factor, min_isr } => {
                let factor = factor.map_or("any".into(), |factor| factor.to_string());
                write!(f, "unlisted partitions of {topic} replicas {factor} min-isr {min_isr}")
            }
            Assumption::Isr { partition, isr, replicas, min_isr } => {
                write!(
                    f,
                    "actual {partition} isr {} replicas {} min-isr {min_isr}",
                    list(isr),
                    list(replicas)
                )
            }
            Assumption::Voters { brokers, needed } => {
                write!(f, "actual voters {} needed {needed}", list(brokers))
            }
            Assumption::NoTopics => f.write_str("unknown topics"),
            Assumption::Truncated => f.write_str("omitted partitions"),
            Assumption::DedicatedControllers => f.write_str("assumed dedicated controllers"),
            Assumption::MinIsr(topic) => write!(f, "assumed min-isr of {topic}"),
            Assumption::Site(server) => write!(f, "assumed site of {server}"),
            Assumption::Unreproduced(fault) => write!(f, "unreproduced {fault}"),
        }
    }
}

/// A warning for any output about an imported cluster that has replicas where the input does not put them.
pub fn placement_warning(genesis: &Genesis) -> Option<Remark> {
    let assumptions = genesis.import_comments().lines().filter_map(Assumption::parse);
    let warnings = assumptions.filter_map(|assumption| match assumption {
        Assumption::Placement { topic, .. } => Some(remark::assumed_placement(topic)),
        _ => None,
    });
    remark::grouped(warnings.collect()).pop()
}
