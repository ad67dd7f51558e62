//! What an imported scenario guesses or leaves out, as far as advice depends on it.
//!
//! Each assumption is a comment in the scenario, so a saved run gets the same advice as the input did. The first comment
//! counts the others, so that losing one cannot make a restart look safe:
//!
//! ```text
//! # kraftscope-import 2: assumptions 2
//! # kraftscope-import 2: unknown quorum
//! # kraftscope-import 2: assumed placement of orders partitions all
//! ```
//!
//! Format 1 opens, but no restart is called safe for it. With another number, or an unknown or missing line, the scenario
//! runs, but gets no advice.

mod collect;
mod faults;
mod unknown;

use crate::draft::Draft;
use crate::read::list;
use crate::remark::{self, Remark};
pub(crate) use faults::Fault;
use kraftscope_core::scenario::IMPORT_COMMENT;
use kraftscope_core::world::genesis::Genesis;
use std::fmt;
pub(crate) use unknown::Unknown;

/// The format of the comments. Format 1 has no count, and lacks most unknown facts.
const FORMAT: u32 = 2;

/// A command whose output can replace an assumption.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Source {
    Topics,
    QuorumStatus,
    QuorumReplication,
    BrokerConfigs,
}

impl Source {
    pub(crate) const fn command(self) -> &'static str {
        match self {
            Source::Topics => "kafka-topics --describe",
            Source::QuorumStatus => "kafka-metadata-quorum describe --status",
            Source::QuorumReplication => "kafka-metadata-quorum describe --replication",
            Source::BrokerConfigs => "kafka-configs --describe --all --entity-type brokers",
        }
    }
}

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
    /// While no other brokers than these are down, each omitted partition fails like one that is recorded.
    Representatives { down: Vec<u16> },
    /// A fact that a verdict needs is not in the input.
    Unknown(Unknown),
    /// The input does not give this server's site.
    Site(String),
    /// The input reports this fault, but the simulation does not have it.
    Unreproduced(Fault),
}

impl Assumption {
    /// The assumptions of an imported scenario. Any other scenario has none.
    pub(crate) fn all(genesis: &Genesis) -> Result<Vec<Assumption>, String> {
        let mut lines: Vec<&str> = genesis.import_comments.lines().collect();
        let counts: Vec<&str> = lines.extract_if(.., |line| line.starts_with(&count_prefix())).collect();
        let edited = |line: &str| {
            format!("'{line}' was edited or written by a newer kraftscope; import the cluster again")
        };
        let read = |line: &&str| Assumption::parse(line).ok_or_else(|| edited(line));
        let mut all = lines.iter().map(read).collect::<Result<Vec<_>, _>>()?;
        match counts[..] {
            [] if all.is_empty() && !Draft::has_written(genesis) => {}
            [] => all.push(Assumption::Unknown(Unknown::Unrecorded)),
            [count] if count == format!("{}{}", count_prefix(), all.len()) => {}
            [count, ..] => {
                return Err(format!(
                    "'{count}' does not match the comments after it; import the cluster again"
                ));
            }
        }
        Ok(all)
    }

    /// The command whose output would settle it; `None` if the input is not what is lacking.
    pub(crate) const fn source(&self) -> Option<Source> {
        match self {
            Assumption::Placement { .. } | Assumption::Unlisted { .. } => Some(Source::Topics),
            Assumption::Unknown(fact) => Some(fact.source()),
            Assumption::Unreproduced(fault) => Some(fault.source()),
            Assumption::Isr { .. }
            | Assumption::Voters { .. }
            | Assumption::Representatives { .. }
            | Assumption::Site(_) => None,
        }
    }

    /// What the reader of advice must know.
    pub(crate) fn caveat(&self) -> Remark {
        match self {
            Assumption::Placement { topic, .. } | Assumption::Unlisted { topic, .. } => {
                remark::unknown_placement(topic)
            }
            Assumption::Isr { partition, .. } => remark::unsimulated_isr(partition),
            Assumption::Voters { brokers, .. } => remark::unsimulated_voters(list(brokers)),
            Assumption::Representatives { .. } => remark::unchecked_partitions(),
            Assumption::Unknown(fact) => fact.remark(),
            Assumption::Site(server) => remark::assumed_sites(server),
            Assumption::Unreproduced(fault) => fault.remark(),
        }
    }

    fn parse(line: &str) -> Option<Assumption> {
        let (format, text) = line.strip_prefix(IMPORT_COMMENT)?.split_once(':')?;
        if !(1..=FORMAT).contains(&format.parse().ok()?) {
            return None;
        }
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
            ["representative", "partitions"] => Assumption::Representatives { down: Vec::new() },
            ["representative", "partitions", "without", down] => {
                Assumption::Representatives { down: numbers(down)? }
            }
            ["unknown", ref fact @ ..] => Assumption::Unknown(Unknown::parse(fact)?),
            // Format 1 has these three.
            ["omitted", "partitions"] => Assumption::Unknown(Unknown::OmittedPartitions),
            ["assumed", "dedicated", "controllers"] => Assumption::Unknown(Unknown::Quorum),
            ["assumed", "min-isr", "of", topic] => Assumption::Unknown(Unknown::Replicas(topic.into())),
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
            Assumption::Representatives { down } if down.is_empty() => {
                f.write_str("representative partitions")
            }
            Assumption::Representatives { down } => {
                write!(f, "representative partitions without {}", list(down))
            }
            Assumption::Unknown(fact) => write!(f, "unknown {fact}"),
            Assumption::Site(server) => write!(f, "assumed site of {server}"),
            Assumption::Unreproduced(fault) => write!(f, "unreproduced {fault}"),
        }
    }
}

/// The comment lines that record these assumptions in a scenario.
pub(crate) fn comments(assumptions: &[Assumption]) -> String {
    let mut text = format!("{}{}\n", count_prefix(), assumptions.len());
    text.extend(assumptions.iter().map(|assumption| format!("{assumption}\n")));
    text
}

fn count_prefix() -> String {
    format!("{IMPORT_COMMENT}{FORMAT}: assumptions ")
}

/// A warning for any output about an imported cluster that has replicas where the input does not put them.
pub fn placement_warning(genesis: &Genesis) -> Option<Remark> {
    let assumptions = genesis.import_comments.lines().filter_map(Assumption::parse);
    let warnings = assumptions.filter_map(|assumption| match assumption {
        Assumption::Placement { topic, .. } => Some(remark::assumed_placement(topic)),
        _ => None,
    });
    remark::grouped(warnings.collect()).pop()
}
