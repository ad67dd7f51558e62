//! The facts that the input reads from a running cluster, which alone can prove that a restart is safe.
//!
//! A [`ClusterDescription`](crate::known::ClusterDescription) mixes such facts with plans, defaults and guesses, because
//! a simulation needs a value for everything. Nothing here is ever filled in, so a line that is missing or was not
//! understood leaves its fact unknown.

use crate::known::Topic;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(crate) struct Evidence {
    /// Whether some output of `kafka-topics --describe` is unfiltered, and so has the internal topics too.
    pub(crate) lists_all_topics: bool,
    /// The topics in the output of `kafka-topics --describe`.
    pub(crate) topics: BTreeMap<String, DescribedTopic>,
    pub(crate) minimums: BrokerMinimums,
    pub(crate) quorum: DescribedQuorum,
    /// Whether a broker's configuration or a command names the ZooKeeper ensemble.
    pub(crate) names_zookeeper: bool,
}

#[derive(Debug, Default)]
pub(crate) struct DescribedTopic {
    /// The partition count of each header.
    pub(crate) counts: BTreeSet<u32>,
    /// What each header says about `min.insync.replicas`.
    pub(crate) minimums: BTreeSet<Minimum>,
    /// The replicas in each row, by partition.
    pub(crate) rows: BTreeMap<u32, BTreeSet<BTreeSet<u16>>>,
}

/// `min.insync.replicas` in a topic's header.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Minimum {
    /// The topic's own value, or that of the broker that answered.
    Stated(u32),
    /// The topic has no value of its own.
    Inherited,
    /// The configs are missing or cut off.
    Unreadable,
}

/// The brokers' `min.insync.replicas`, as far as it is written out.
#[derive(Debug, Default)]
pub(crate) struct BrokerMinimums {
    pub(crate) by_broker: BTreeMap<u16, u32>,
    /// The highest value, including those that name no broker.
    pub(crate) highest: Option<u32>,
}

/// The output of `kafka-metadata-quorum describe`.
#[derive(Debug, Default)]
pub(crate) struct DescribedQuorum {
    /// Each complete list of voters. The table of `--replication` gives none, because a missing row does not show.
    pub(crate) voter_lists: BTreeSet<BTreeSet<u16>>,
    pub(crate) observers: BTreeSet<u16>,
    /// Whether every status shows that no voter lags; `None` without a status that has these figures.
    pub(crate) is_caught_up: Option<bool>,
    /// The voters whose progress a table compares with the leader's.
    pub(crate) measured: BTreeSet<u16>,
}

impl Evidence {
    /// Whether the topic has a header, and one set of replicas for each of its partitions.
    pub(crate) fn describes(&self, name: &str) -> bool {
        self.topics.get(name).is_some_and(|topic| {
            only(&topic.counts).is_some_and(|count| topic.rows.keys().copied().eq(0..*count))
                && topic.rows.values().all(|replicas| replicas.len() == 1)
        })
    }

    /// The topic's `min.insync.replicas`, whichever of its in-sync replicas leads.
    pub(crate) fn min_isr(&self, name: &str, topic: &Topic) -> Option<u32> {
        let BrokerMinimums { by_broker, highest } = &self.minimums;
        let led = topic.partitions.values().filter(|partition| partition.leader.is_some());
        let mut leaders = led.flat_map(|partition| &partition.isr);
        let common = highest.filter(|value| leaders.all(|broker| by_broker.get(broker) == Some(value)));
        match *only(&self.topics.get(name)?.minimums)? {
            // If the brokers differ, a lower value may be only that of the broker that answered.
            Minimum::Stated(value) => (*highest <= Some(value) || common.is_some()).then_some(value),
            Minimum::Inherited => common,
            Minimum::Unreadable => None,
        }
    }
}

impl DescribedQuorum {
    pub(crate) fn voters(&self) -> Option<&BTreeSet<u16>> {
        only(&self.voter_lists)
    }
}

/// The value on which all sources agree.
fn only<T: Ord>(values: &BTreeSet<T>) -> Option<&T> {
    if values.len() == 1 { values.first() } else { None }
}
