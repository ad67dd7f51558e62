//! `kafka-topics --describe`.
//!
//! Source: `TopicCommand`, in Java, in Scala, and in the versions that read ZooKeeper directly (before 2.2).

use super::{DescribeError, hash_map, synthetic};
use kraftscope_core::config::Settings;
use kraftscope_core::id::{NodeList, TopicId};
use kraftscope_core::metadata::image::{Image, TopicImage};
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::record::{PartitionRegistration, TopicConfig};
use kraftscope_core::release::Release;
use kraftscope_core::sim::Sim;
use kraftscope_core::sort::Order;
use std::fmt::Write;

/// Selects the partitions to print.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Filter {
    /// `--under-replicated-partitions`: the ISR is smaller than the replica set.
    UnderReplicated,
    /// `--under-min-isr-partitions`: the ISR is smaller than `min.insync.replicas`, or there is no leader.
    UnderMinIsr,
    /// `--at-min-isr-partitions`: the ISR size equals `min.insync.replicas`.
    AtMinIsr,
    /// `--unavailable-partitions`: there is no leader, or it is not visible to clients.
    Unavailable,
}

/// Describes all topics and their partitions, or only the partitions that match one of the filters.
///
/// # Errors
/// If the mode does not exist in Kafka.
pub fn topics(sim: &Sim, filters: &[Filter]) -> Result<String, DescribeError> {
    if sim.world().genesis.mode.replication() == ReplicationPlane::Raft {
        return Err(DescribeError::NoSuchMode);
    }
    let mut text = String::new();
    let Some(image) = sim.world().truth() else { return Ok(text) };
    let settings = &sim.world().genesis.process_settings();
    let mut topics: Vec<(&TopicId, &TopicImage)> = image.topics.iter().collect();
    topics.order_by(|(_, topic)| topic.name.as_str());
    if !asks_zookeeper(settings.release) {
        // Brokers forget a topic as soon as its deletion starts (`ZkMetadataCache.updateMetadata`).
        topics.retain(|(id, _)| !is_marked(sim, **id));
        let size = topics.len();
        hash_map::order(&mut topics, size, |(_, topic)| hash_map::text(topic.name.as_str()));
    }
    for (&id, topic) in topics {
        let asked = Topic { sim, image, settings, id, topic };
        // Writing to a `String` cannot fail.
        let _ = asked.print(filters, &mut text);
    }
    Ok(text)
}

/// Before KIP-377 the tool read ZooKeeper directly instead of querying a broker.
pub(super) fn asks_zookeeper(release: Release) -> bool {
    release.is_before(Release::V2_3)
}

/// Whether the topic is marked for deletion in ZooKeeper.
fn is_marked(sim: &Sim, topic: TopicId) -> bool {
    sim.world().ensemble().is_some_and(|ensemble| ensemble.is_deleting(topic))
}

struct Topic<'a> {
    sim: &'a Sim,
    image: &'a Image,
    settings: &'a Settings,
    id: TopicId,
    topic: &'a TopicImage,
}

impl Topic<'_> {
    fn print(&self, filters: &[Filter], text: &mut String) -> std::fmt::Result {
        let partitions = self.image.partitions.iter().filter(|(partition, _)| partition.topic == self.id);
        let partitions: Vec<(u16, &PartitionRegistration)> =
            partitions.map(|(partition, found)| (partition.partition, found)).collect();
        let Some((_, first)) = partitions.first() else { return Ok(()) };
        if filters.is_empty() {
            self.print_head(partitions.len(), self.factor(first), text)?;
        }
        for (number, partition) in partitions {
            if filters.is_empty() || filters.iter().any(|filter| self.is_wanted(*filter, partition)) {
                self.print_partition(number, partition, text)?;
            }
        }
        Ok(())
    }

    fn print_head(&self, partitions: usize, factor: u32, text: &mut String) -> std::fmt::Result {
        let name = self.topic.name;
        let release = self.settings.release;
        let configs: Vec<String> =
            self.configs().into_iter().map(|(key, value)| format!("{key}={value}")).collect();
        let configs = configs.join(",");
        if release.is_before(Release::V2_4) {
            let mark = if is_marked(self.sim, self.id) { "\tMarkedForDeletion:true" } else { "" };
            return writeln!(
                text,
                "Topic:{name}\tPartitionCount:{partitions}\tReplicationFactor:{factor}\tConfigs:{configs}{mark}"
            );
        }
        write!(text, "Topic: {name}")?;
        if !release.is_before(Release::V2_8) {
            let seed = self.sim.world().genesis.seed;
            write!(text, "\tTopicId: {}", synthetic::id(seed, &("topic", self.id.0)))?;
        }
        writeln!(text, "\tPartitionCount: {partitions}\tReplicationFactor: {factor}\tConfigs: {configs}")
    }

    fn print_partition(
        &self,
        number: u16,
        partition: &PartitionRegistration,
        text: &mut String,
    ) -> std::fmt::Result {
        let release = self.settings.release;
        let leader = match self.leader(partition) {
            Some(leader) => leader.to_string(),
            None if asks_zookeeper(release) => String::from("-1"),
            None => String::from("none"),
        };
        let replicas = ids(partition.replicas);
        let isr = ids(partition.isr);
        let name = self.topic.name;
        write!(
            text,
            "\tTopic: {name}\tPartition: {number}\tLeader: {leader}\tReplicas: {replicas}\tIsr: {isr}"
        )?;
        if is_marked(self.sim, self.id) {
            write!(text, "\tMarkedForDeletion: true")?;
        }
        // KAFKA-9688.
        if !release.is_before(Release::V2_6) && is_moving(partition) {
            let adding = ids(partition.adding);
            let removing = ids(partition.removing);
            write!(text, "\tAdding Replicas: {adding}\tRemoving Replicas: {removing}")?;
        }
        // Since 3.8 (KAFKA-15585). Brokers in ZooKeeper mode do not support the request.
        if !release.is_before(Release::V3_9) {
            let knows = self.sim.world().genesis.mode.metadata() == MetadataPlane::KRaft;
            let show = |list| if knows { ids(list) } else { String::from("N/A") };
            let elr = show(partition.elr);
            let last = show(partition.last_known_elr);
            write!(text, "\tElr: {elr}\tLastKnownElr: {last}")?;
        }
        writeln!(text)
    }

    /// The leader as reported to clients; `None` if that broker is not registered.
    fn leader(&self, partition: &PartitionRegistration) -> Option<u16> {
        let leader = partition.leader?;
        self.image.brokers.contains_key(&leader).then(|| leader.number())
    }

    /// The number of replicas, excluding those being added by a reassignment (KIP-352).
    fn factor(&self, partition: &PartitionRegistration) -> u32 {
        let coming = if self.settings.release.is_before(Release::V2_5) { 0 } else { partition.adding.len() };
        partition.replicas.len().saturating_sub(coming)
    }

    fn is_wanted(&self, filter: Filter, partition: &PartitionRegistration) -> bool {
        let leader = self.leader(partition);
        let in_sync = partition.isr.len();
        match filter {
            Filter::UnderReplicated => in_sync < self.factor(partition),
            Filter::UnderMinIsr => leader.is_none() || in_sync < self.min_isr(),
            Filter::AtMinIsr => in_sync == self.min_isr(),
            Filter::Unavailable => {
                let is_alive = |broker| self.image.brokers.get(&broker).is_some_and(|found| !found.fenced);
                !partition.leader.is_some_and(is_alive)
            }
        }
    }

    /// The topic-level `min.insync.replicas` and `unclean.leader.election.enable`. Kafka creates a topic together with
    /// its settings, but the simulator applies the settings of the initial topics slightly later.
    fn own(&self) -> (Option<u32>, Option<bool>) {
        let genesis = &self.sim.world().genesis;
        let first = if self.sim.is_set_up_for_good() {
            None
        } else {
            genesis.topics.iter().find(|spec| spec.name == self.topic.name)
        };
        let (min_isr, unclean) = first
            .map_or((None, None), |spec| (spec.min_insync_replicas, spec.unclean_leader_election_enable));
        let own_unclean = self.config(TopicConfig::UncleanLeaderElectionEnable).map(|value| value != 0);
        (
            self.config(TopicConfig::MinInsyncReplicas).map(|own| own as u32).or(min_isr),
            own_unclean.or(unclean),
        )
    }

    fn config(&self, key: TopicConfig) -> Option<u64> {
        self.image.topic_config(self.id, key, self.settings)
    }

    /// The configured `min.insync.replicas`, not capped by the number of replicas.
    fn min_isr(&self) -> u32 {
        let set = self.own().0.or(self.image.min_insync_replicas);
        set.unwrap_or(self.settings.min_insync_replicas)
    }

    /// The settings overridden for the topic, the cluster or its brokers, in the order of the tool's hash map.
    /// ZooKeeper holds only the topic-level overrides.
    fn configs(&self) -> Vec<(&'static str, String)> {
        let topic = self.topic;
        let image = self.image;
        let settings = self.settings;
        let usual = Settings::of(settings.release);
        let of_topic_only = asks_zookeeper(settings.release);
        let (min_isr, unclean) = self.own();
        let min_isr = min_isr.or_else(|| {
            let set = settings.min_insync_replicas;
            let set = image.min_insync_replicas.or((set != usual.min_insync_replicas).then_some(set));
            if of_topic_only { None } else { set }
        });
        let unclean = unclean.or_else(|| {
            let set = settings.unclean_leader_election_enable;
            let is_set = set != usual.unclean_leader_election_enable;
            let set = image.unclean_leader_election_enable.or(is_set.then_some(set));
            if of_topic_only { None } else { set }
        });
        // Settings of internal topics that the simulator does not model.
        let fixed = |value: &str| topic.is_internal().then(|| value.to_owned());
        let own = |key: TopicConfig| self.config(key).map(|set| key.show(set));
        let log = |key: TopicConfig| (key.names().0, own(key));
        let all = [
            ("compression.type", fixed(if topic.is_transaction_log() { "uncompressed" } else { "producer" })),
            log(TopicConfig::RemoteStorageEnable),
            ("min.insync.replicas", min_isr.map(|set| set.to_string())),
            log(TopicConfig::LocalRetentionMs),
            log(TopicConfig::CleanupPolicy),
            ("segment.bytes", own(TopicConfig::SegmentBytes).or_else(|| fixed("104857600"))),
            log(TopicConfig::RetentionMs),
            log(TopicConfig::MaxCompactionLagMs),
            log(TopicConfig::MaxMessageBytes),
            log(TopicConfig::MinCompactionLagMs),
            log(TopicConfig::MessageTimestampType),
            log(TopicConfig::LocalRetentionBytes),
            log(TopicConfig::MinCleanableDirtyRatio),
            ("unclean.leader.election.enable", unclean.map(|set| set.to_string())),
            log(TopicConfig::RetentionBytes),
            log(TopicConfig::DeleteRetentionMs),
            log(TopicConfig::MessageTimestampAfterMaxMs),
            log(TopicConfig::MessageTimestampBeforeMaxMs),
            log(TopicConfig::SegmentMs),
        ];
        all.into_iter().filter_map(|(key, value)| Some((key, value?))).collect()
    }
}

fn is_moving(partition: &PartitionRegistration) -> bool {
    partition.adding.len() + partition.removing.len() > 0
}

/// `1,2,3`.
fn ids(list: NodeList) -> String {
    list.iter().map(|id| id.number().to_string()).collect::<Vec<_>>().join(",")
}
