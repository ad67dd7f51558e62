//! The cluster description extracted from the input.

use crate::evidence::Evidence;
use crate::remark::{self, Remark};
use kraftscope_core::id::LONGEST_NAME;
use kraftscope_core::release::Release;
use std::collections::{BTreeMap, BTreeSet};

/// The largest broker id that the simulator supports.
pub(crate) const MAX_NODE_ID: u16 = 29_999;

/// Everything that is known about a cluster.
#[derive(Clone, Debug, Default)]
pub(crate) struct ClusterDescription {
    /// The release stated in the input, such as `3.9.1`.
    pub release: Option<String>,
    /// The release inferred from the layout of the tool output.
    pub layout: Option<&'static str>,
    /// The size of the ZooKeeper ensemble; 0 in KRaft mode.
    pub zookeepers: usize,
    /// The `node.id` of each broker.
    pub brokers: BTreeSet<u16>,
    /// Brokers that a tool or client could not reach.
    pub unreached: BTreeSet<u16>,
    /// The `broker.rack` of each server that sets it.
    pub racks: BTreeMap<u16, String>,
    /// The metadata quorum.
    pub quorum: Quorum,
    /// The topics, by name.
    pub topics: BTreeMap<String, Topic>,
    /// Kafka's settings, by key.
    pub settings: BTreeMap<String, String>,
    /// Consumer groups, with their members and the topics that each member reads.
    pub groups: BTreeMap<String, BTreeMap<String, BTreeSet<String>>>,
    /// Consumer lag in records, by partition and group.
    pub lags: BTreeMap<(String, u32), BTreeMap<String, u64>>,
    /// The target replicas of planned or ongoing reassignments.
    pub moves: BTreeMap<(String, u32), Vec<u16>>,
    /// Settings that were not imported, by reason.
    pub left: SkippedSettings,
    /// Whether part of the input came from a producer or consumer.
    pub has_client: bool,
    /// Warnings and notes for the user.
    pub remarks: Vec<Remark>,
    /// Whether the cluster uses ZooKeeper, even if the size of the ensemble is unknown.
    pub uses_zookeeper: bool,
    /// Whether the input lists every broker, as a deployment file does. Otherwise there may be more.
    pub lists_all_brokers: bool,
    /// Whether broker settings were given without any node, as in an Amazon MSK configuration.
    pub has_broker_settings: bool,
    /// Brokers that are known to be up.
    pub reached: BTreeSet<u16>,
    /// Node ids that are too large for the simulator, and the ids that replace them in all other fields.
    pub large_ids: BTreeMap<u32, u16>,
    /// `num.partitions`.
    pub default_partitions: Option<u32>,
    /// `default.replication.factor`.
    pub default_factor: Option<u16>,
    /// The member count of each group, which may exceed the number of members listed.
    pub group_sizes: BTreeMap<String, usize>,
    /// Partitions whose replicas are known but whose leader and ISR are not.
    pub assumed_in_sync: BTreeSet<(String, u32)>,
    /// Partitions that are being reassigned; the target may be in `moves`.
    pub unknown_moves: BTreeSet<(String, u32)>,
}

/// What is known about the metadata quorum.
#[derive(Clone, Debug, Default)]
pub struct Quorum {
    /// The `node.id` of each voter.
    pub voters: BTreeSet<u16>,
    /// The minimum number of controllers implied by an address list.
    pub at_least: usize,
    /// The `node.id` of the leader.
    pub leader: Option<u16>,
    /// The leader epoch.
    pub epoch: Option<u32>,
    /// Voters and observers that have not fetched for a long time.
    pub silent: BTreeSet<u16>,
    /// Voters that are known not to be brokers.
    pub dedicated: BTreeSet<u16>,
    /// Whether a voter is far behind; `--status` does not show which one.
    pub has_lagging_voter: bool,
}

/// What is known about a topic.
#[derive(Clone, Debug, Default)]
pub struct Topic {
    /// The partition count given in the input.
    pub count: Option<u32>,
    /// The replication factor.
    pub factor: Option<u16>,
    /// `min.insync.replicas`.
    pub min_isr: Option<u32>,
    /// `unclean.leader.election.enable`.
    pub unclean: Option<bool>,
    /// Log retention settings, by Kafka's key.
    pub logs: BTreeMap<&'static str, String>,
    /// The partitions, by number.
    pub partitions: BTreeMap<u32, Partition>,
}

/// What is known about a partition.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Partition {
    /// The replicas, in assignment order.
    pub replicas: Vec<u16>,
    /// The leader, or `None` if the partition has none.
    pub leader: Option<u16>,
    /// The in-sync replicas.
    pub isr: Vec<u16>,
    /// The eligible leader replicas, if the release reports them.
    pub elr: Option<Vec<u16>>,
}

impl Partition {
    /// The leader or, if the partition is offline, a replica that may have led it last.
    pub(crate) fn last_leader(&self) -> Option<u16> {
        self.leader.or(self.isr.iter().chain(self.elr.iter().flatten()).next().copied())
    }

    /// The replicas outside the ISR.
    pub(crate) fn out_of_sync(&self) -> impl Iterator<Item = u16> {
        self.replicas.iter().copied().filter(|broker| !self.isr.contains(broker))
    }

    /// Whether this description has a fault that the other lacks.
    pub(crate) fn is_worse_than(&self, other: &Partition) -> bool {
        (self.leader.is_none() && other.leader.is_some())
            || self.out_of_sync().any(|broker| other.isr.contains(&broker))
    }

    /// Whether the broker is known to be in the ELR.
    pub(crate) fn is_eligible(&self, broker: u16) -> bool {
        self.elr.as_ref().is_some_and(|elr| elr.contains(&broker))
    }
}

/// Settings that were not imported.
#[derive(Clone, Debug, Default)]
pub(crate) struct SkippedSettings {
    /// Passwords and keys.
    pub secrets: BTreeSet<String>,
    /// Sizes in bytes, which were converted to records.
    pub sizes: BTreeSet<String>,
    /// Kafka settings that are not simulated.
    pub unplayed: BTreeSet<String>,
    /// Keys that are not Kafka settings.
    pub unknown: BTreeSet<String>,
    /// Keys whose value is an unresolved placeholder, such as `${PASSWORD}`.
    pub unfilled: BTreeSet<String>,
    /// The number of unrecognized lines, and the first such line with its line number.
    pub lines: (usize, String),
    /// The number of the first line that was not imported, and may have said something about the cluster.
    pub first_dropped_line: Option<usize>,
}

impl SkippedSettings {
    pub(crate) fn drop_line(&mut self, number: usize) {
        self.first_dropped_line.get_or_insert(number);
    }
}

/// Details of the input that help to fill the gaps in a [`ClusterDescription`].
#[derive(Debug, Default)]
pub(crate) struct Clues {
    pub(crate) origins: Origins,
    /// The Kafka versions in paths and commands.
    pub(crate) installations: BTreeSet<String>,
    /// Whether the output of `kafka-topics` lacks labels that every release prints.
    pub(crate) is_shortened: bool,
    /// Whether ELR is enabled, according to `kafka-features`.
    pub(crate) elr: Option<bool>,
    /// The size of each topic's largest ISR in the output of `--under-min-isr-partitions`.
    pub(crate) isr_below_min: BTreeMap<String, usize>,
    pub(crate) symptoms: Symptoms,
    pub(crate) evidence: Evidence,
}

/// Signs of a fault that are too vague to simulate it.
#[derive(Debug, Default)]
pub(crate) struct Symptoms {
    /// Nodes that are fenced, or that a server could not reach at some time.
    pub(crate) troubled: BTreeSet<u16>,
    /// Nodes that have not been caught up with the metadata log for a long time.
    pub(crate) behind: BTreeSet<u16>,
    /// Whether [`ClusterDescription::reached`] has every running broker.
    pub(crate) lists_running_brokers: bool,
    /// Whether the quorum's status names no leader.
    pub(crate) is_leaderless: bool,
    /// Whether the status of a Kubernetes resource says that servers are not ready.
    pub(crate) has_unready_servers: bool,
    /// The partitions that had a fault before the import corrected them, or took a later description.
    pub(crate) repaired_partitions: BTreeSet<String>,
    /// The number of the first line that is an error message about the cluster.
    pub(crate) first_error: Option<usize>,
}

/// What the input says about the servers that helps to place them in sites.
#[derive(Debug, Default)]
pub(crate) struct Origins {
    /// The service or file of each server that has its own, by node id.
    pub(crate) servers: BTreeMap<u16, String>,
    /// The services of the ZooKeeper servers, if each has its own.
    pub(crate) zookeepers: Vec<String>,
    /// Whether a broker gets its rack only when it is deployed, for example from a Kubernetes zone.
    pub(crate) has_unresolved_racks: bool,
}

impl ClusterDescription {
    /// Whether there is anything to simulate.
    pub(crate) fn has_cluster(&self) -> bool {
        let has_nodes = !self.brokers.is_empty() || !self.quorum.voters.is_empty();
        has_nodes || self.has_broker_settings || !self.topics.is_empty() || !self.groups.is_empty()
    }

    /// Whether the scenario uses ZooKeeper. Without any sign of it, KRaft is assumed.
    pub(crate) fn is_zookeeper_mode(&self) -> bool {
        let is_too_old = self.release.as_deref().or(self.layout).is_some_and(|said| version(said) < (2, 8));
        !self.has_quorum() && (self.names_zookeeper() || is_too_old)
    }

    /// Whether the input mentions KRaft controllers.
    pub(crate) fn has_quorum(&self) -> bool {
        !self.quorum.voters.is_empty() || self.quorum.at_least > 0
    }

    /// Whether a server or a command in the input uses ZooKeeper.
    pub(crate) const fn names_zookeeper(&self) -> bool {
        self.zookeepers > 0 || self.uses_zookeeper
    }

    /// The release that the scenario runs.
    pub(crate) fn simulated_release(&self) -> Release {
        let uses_zookeeper = self.is_zookeeper_mode();
        // An old tool can describe a KRaft cluster.
        let layout = self
            .layout
            .map(|layout| if uses_zookeeper || version(layout) >= (3, 0) { layout } else { "3.7" });
        let wanted = self.release.as_deref().or(layout).map_or(Release::default(), nearest_release);
        if uses_zookeeper { wanted.min(Release::V3_9) } else { wanted }
    }

    /// Records a partition. A later description replaces an earlier one.
    pub(crate) fn describe(&mut self, topic: &str, number: u32, partition: Partition) {
        self.brokers.extend(&partition.replicas);
        let was_assumed = self.assumed_in_sync.remove(&(topic.to_owned(), number));
        let partitions = &mut self.topics.entry(topic.to_owned()).or_default().partitions;
        if partitions.insert(number, partition.clone()).is_some_and(|before| before != partition)
            && !was_assumed
        {
            self.remarks.push(remark::two_answers(format!("{topic}-{number}")));
        }
    }

    /// Records that a partition exists.
    pub(crate) fn mention(&mut self, topic: &str, number: u32) {
        let topic = self.topics.entry(topic.to_owned()).or_default();
        topic.count = topic.count.max(Some(number.saturating_add(1)));
    }

    /// The name of a topic or group in the scenario. Characters that Kafka does not allow in topic names become `_`.
    pub(crate) fn legal_name(&mut self, name: &str) -> String {
        let legal = |c: char| if is_name_char(c) { c } else { '_' };
        let mut legal: String = name.chars().take(LONGEST_NAME as usize).map(legal).collect();
        if ["", ".", ".."].contains(&legal.as_str()) {
            legal.push('_');
        }
        if legal != name {
            self.remarks.push(remark::renamed(&legal));
        }
        legal
    }

    /// The simulator's id for a node id in the input; `None` if the text is not an id.
    pub(crate) fn node(&mut self, text: &str) -> Option<u16> {
        let id: u32 = text.trim().parse().ok()?;
        let small = u16::try_from(id).ok().filter(|id| *id <= MAX_NODE_ID);
        Some(small.unwrap_or_else(|| *self.large_ids.entry(id).or_insert(u16::MAX)))
    }

    /// The nodes in a list such as `1,2,3`.
    pub(crate) fn nodes(&mut self, list: &str) -> Vec<u16> {
        list.split([',', ' ', '[', ']']).filter_map(|id| self.node(id)).collect()
    }

    /// The id of this node in the input.
    pub(crate) fn original_id(&self, node: u16) -> u32 {
        self.large_ids.iter().find(|(_, new)| **new == node).map_or(u32::from(node), |(old, _)| *old)
    }

    /// Maps the large ids, in order, to the lowest free ids; `None` if they are all mapped already.
    pub(crate) fn renumbering(&self) -> Option<BTreeMap<u32, u16>> {
        let is_free = |id: &u16| {
            [&self.brokers, &self.unreached, &self.quorum.voters].iter().all(|ids| !ids.contains(id))
        };
        let pending = self.large_ids.iter().filter(|(_, new)| **new == u16::MAX).map(|(old, _)| *old);
        let chosen: Vec<(u32, u16)> =
            pending.zip((1..=MAX_NODE_ID).filter(is_free).chain(std::iter::repeat(MAX_NODE_ID))).collect();
        (!chosen.is_empty()).then(|| self.large_ids.clone().into_iter().chain(chosen).collect())
    }
}

/// Major and minor version. `3` alone is the newest 3.x, as it is in an image tag.
pub(crate) fn version(text: &str) -> (u32, u32) {
    let mut parts = text.split('.').map(|part| part.parse::<u32>().unwrap_or(0));
    (parts.next().unwrap_or(0), parts.next().unwrap_or(u32::MAX))
}

/// The release that simulates a Kafka version.
pub(crate) fn nearest_release(text: &str) -> Release {
    let (major, minor) = version(text);
    Release::nearest(major, minor)
}

/// Whether `c` may appear in a topic name or a configuration key.
pub(crate) fn is_name_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || "._-".contains(c)
}
