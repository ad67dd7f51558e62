//! The facts that a verdict needs, and that the [`Evidence`] does not have.
//!
//! | Fact | Read from |
//! |---|---|
//! | The list of topics, with the internal ones | Unfiltered output of `kafka-topics --describe` |
//! | Replicas and ISRs | A row for each partition that its topic's header counts |
//! | `min.insync.replicas` | The topic's header, or else the configuration of each broker |
//! | The voters, and each broker's role | `kafka-metadata-quorum describe --status` |
//! | Which voters are caught up | The same, or `--replication` if one is not |
//! | A working ZooKeeper ensemble instead | Its address. Without it, `kafka-topics` cannot read a topic's configs. |
//!
//! Each of them has a value that makes a restart unsafe: a topic with one replica, a minimum as large as the ISR, or a
//! quorum that needs this broker. So one unknown fact is enough to call no restart safe.

use super::Source;
use crate::draft::Draft;
use crate::evidence::Evidence;
use crate::known::{Clues, ClusterDescription};
use crate::remark::{self, Remark};
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use std::fmt;

/// The most topics that are recorded for each fact. One is enough for the verdict, and the scenario must still fit into
/// a link.
const MAX_TOPICS: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Unknown {
    /// The input names no topic, and the simulated one is a sample.
    Topics,
    /// There may be more topics than the input names.
    TopicList,
    /// This topic lacks its header or a row, or is described in two ways.
    Replicas(String),
    /// This topic's `min.insync.replicas`.
    MinIsr(String),
    /// The voters and their leader.
    Quorum,
    /// Which voters are caught up.
    Progress,
    /// Whether this broker is a voter.
    Role(u16),
    /// Whether the cluster uses ZooKeeper, as the simulation does.
    Mode,
    /// The line with this number was not understood, or changes the cluster.
    Line(usize),
    /// Too many partitions are omitted from the simulation to record them.
    OmittedPartitions,
    /// The import is too old to have recorded its unknown facts.
    Unrecorded,
}

impl Unknown {
    /// Whether the fact bears on a restart of this broker.
    pub(crate) fn concerns(&self, broker: u16) -> bool {
        !matches!(self, Unknown::Role(other) if *other != broker)
    }

    pub(super) fn remark(&self) -> Remark {
        match self {
            Unknown::Topics => remark::unknown_topics(),
            Unknown::TopicList => remark::unknown_topic_list(),
            Unknown::Replicas(topic) => remark::unknown_replicas(topic),
            Unknown::MinIsr(topic) => remark::unknown_min_isr(topic),
            Unknown::Quorum => remark::unknown_voters(),
            Unknown::Progress => remark::unknown_progress(),
            Unknown::Role(broker) => remark::unknown_roles(broker),
            Unknown::Mode => remark::unknown_mode(),
            Unknown::Line(number) => remark::unknown_line(number),
            Unknown::OmittedPartitions => remark::unchecked_partitions(),
            Unknown::Unrecorded => remark::old_import(),
        }
    }

    pub(super) const fn source(&self) -> Source {
        match self {
            Unknown::Topics
            | Unknown::TopicList
            | Unknown::Replicas(_)
            | Unknown::Line(_)
            | Unknown::OmittedPartitions
            | Unknown::Unrecorded => Source::Topics,
            Unknown::MinIsr(_) | Unknown::Mode => Source::BrokerConfigs,
            Unknown::Quorum | Unknown::Role(_) => Source::QuorumStatus,
            Unknown::Progress => Source::QuorumReplication,
        }
    }

    pub(super) fn parse(words: &[&str]) -> Option<Unknown> {
        Some(match *words {
            ["topics"] => Unknown::Topics,
            ["topic", "list"] => Unknown::TopicList,
            ["replicas", "of", topic] => Unknown::Replicas(topic.into()),
            ["min-isr", "of", topic] => Unknown::MinIsr(topic.into()),
            ["quorum"] => Unknown::Quorum,
            ["progress", "of", "voters"] => Unknown::Progress,
            ["role", "of", broker] => Unknown::Role(broker.parse().ok()?),
            ["mode"] => Unknown::Mode,
            ["line", number] => Unknown::Line(number.parse().ok()?),
            ["omitted", "partitions"] => Unknown::OmittedPartitions,
            ["facts"] => Unknown::Unrecorded,
            _ => return None,
        })
    }
}

impl fmt::Display for Unknown {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unknown::Topics => f.write_str("topics"),
            Unknown::TopicList => f.write_str("topic list"),
            Unknown::Replicas(topic) => write!(f, "replicas of {topic}"),
            Unknown::MinIsr(topic) => write!(f, "min-isr of {topic}"),
            Unknown::Quorum => f.write_str("quorum"),
            Unknown::Progress => f.write_str("progress of voters"),
            Unknown::Role(broker) => write!(f, "role of {broker}"),
            Unknown::Mode => f.write_str("mode"),
            Unknown::Line(number) => write!(f, "line {number}"),
            Unknown::OmittedPartitions => f.write_str("omitted partitions"),
            Unknown::Unrecorded => f.write_str("facts"),
        }
    }
}

impl Draft {
    /// Gives the topics that inherit their minimum the value that their brokers report.
    pub(crate) fn inherit_minimums(&mut self, evidence: &Evidence) {
        let default = self.default_min_isr();
        for (name, topic) in self.topics.iter_mut().filter(|(_, topic)| topic.min_isr.is_none()) {
            topic.min_isr = evidence.min_isr(name, topic).filter(|minimum| *minimum != default);
        }
    }

    /// Every fact that the input leaves open.
    pub(crate) fn unknowns(&self, known: &ClusterDescription, clues: &Clues) -> Vec<Unknown> {
        let mut unknowns = Vec::from_iter(self.unknown_topic_list(known, clues));
        unknowns.extend(self.unknowns_of_topics(&clues.evidence));
        unknowns.extend(self.unknowns_of_quorum(known, &clues.evidence));
        unknowns.extend(known.left.first_dropped_line.map(Unknown::Line));
        unknowns
    }

    fn unknown_topic_list(&self, known: &ClusterDescription, clues: &Clues) -> Option<Unknown> {
        if self.stated_topics.is_empty() {
            return Some(Unknown::Topics);
        }
        let lacks_offsets = !known.groups.is_empty() && !clues.evidence.describes(OFFSETS_TOPIC);
        // Rows without their topic's name would hide a missing header.
        let is_complete = clues.evidence.lists_all_topics && !clues.is_shortened && !lacks_offsets;
        (!is_complete).then_some(Unknown::TopicList)
    }

    fn unknowns_of_topics(&self, evidence: &Evidence) -> Vec<Unknown> {
        let (described, others): (Vec<_>, Vec<_>) =
            self.stated_topics.iter().partition(|(name, _)| evidence.describes(name));
        let without_minimum = described.into_iter().filter(|(name, topic)| {
            evidence.min_isr(name, topic) != Some(topic.min_isr.unwrap_or(self.default_min_isr()))
        });
        let replicas = others.into_iter().map(|(name, _)| Unknown::Replicas(name.clone()));
        let minimums = without_minimum.map(|(name, _)| Unknown::MinIsr(name.clone()));
        replicas.take(MAX_TOPICS).chain(minimums.take(MAX_TOPICS)).collect()
    }

    fn unknowns_of_quorum(&self, known: &ClusterDescription, evidence: &Evidence) -> Vec<Unknown> {
        if self.zookeepers > 0 {
            return Vec::from_iter((!evidence.names_zookeeper).then_some(Unknown::Mode));
        }
        let quorum = &evidence.quorum;
        let voters = quorum.voters().filter(|voters| voters.iter().eq(&self.voters));
        let Some(voters) = voters.filter(|voters| known.quorum.leader.is_some_and(|id| voters.contains(&id)))
        else {
            return vec![Unknown::Quorum];
        };
        let has_progress = quorum.is_caught_up == Some(true) || voters.is_subset(&quorum.measured);
        let has_role = |broker: &u16| voters.contains(broker) || quorum.observers.contains(broker);
        let running = self.brokers.iter().copied().filter(|broker| !self.dead.contains(broker));
        let roles = running.filter(|broker| !has_role(broker)).map(Unknown::Role);
        roles.chain((!has_progress).then_some(Unknown::Progress)).collect()
    }
}
