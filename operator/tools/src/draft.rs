//! Fills the gaps in a cluster description and fits it to the simulator's limits. Every assumption and truncation is
//! reported in a remark.

use crate::assumption::{Assumption, Fault};
use crate::known::{Clues, ClusterDescription, MAX_NODE_ID, Partition, Topic, nearest_release, version};
use crate::lag::{Lag, MAX_LAG_RECORDS};
use crate::read::list;
use crate::remark::{self, Remark};
use kraftscope_core::config::Racks;
use kraftscope_core::id::NODE_LIST_CAPACITY;
use kraftscope_core::release::Release;
use kraftscope_core::sort::Order;
use kraftscope_core::time::Span;
use kraftscope_core::world::genesis::{
    Genesis, MAX_BROKERS, MAX_CLIENTS, MAX_CONTROLLERS, MAX_PARTITIONS, MAX_ZOOKEEPERS,
};
use std::collections::{BTreeMap, BTreeSet};

/// The number of topics that the sample clients write to and read from.
const SAMPLED_TOPICS: usize = 8;
/// The size assumed for the value of a record, in bytes.
const VALUE_BYTES: u32 = 100;
const SAMPLE_INTERVAL: Span = Span::millis(500);
const SAMPLE_KEYS: u32 = 12;
const OFFSETS_TOPIC: &str = "__consumer_offsets";

/// Everything needed to write a scenario.
#[derive(Clone, Debug, Default)]
pub(crate) struct Draft {
    pub(crate) release: Release,
    /// Whether ELR is enabled, if that differs from the release's default.
    pub(crate) elr: Option<bool>,
    pub(crate) brokers: Vec<u16>,
    /// The rack of each broker that has one, as the scenario names it.
    pub(crate) racks: BTreeMap<u16, String>,
    /// Node ids of the voters: the first is controller 1.
    pub(crate) voters: Vec<u16>,
    pub(crate) zookeepers: usize,
    pub(crate) is_combined: bool,
    pub(crate) topics: BTreeMap<String, Topic>,
    /// The topics as the input gives them, with their gaps and before any limit applies.
    pub(crate) stated_topics: BTreeMap<String, Topic>,
    pub(crate) settings: BTreeMap<String, String>,
    pub(crate) clients: Vec<String>,
    /// The servers of each site, as the scenario names them.
    pub(crate) sites: BTreeMap<String, Vec<String>>,
    /// Brokers that are down.
    pub(crate) dead: Vec<u16>,
    /// Dedicated controllers that are down, by their number in the scenario.
    pub(crate) silent: Vec<usize>,
    pub(crate) moves: BTreeMap<(String, u32), Vec<u16>>,
    pub(crate) lag: Lag,
    /// Whether a topic may reject every write, in which case the scenario cannot wait for the first acknowledgment.
    pub(crate) rejects_writes: bool,
    /// Whether the cluster exceeds one of the simulator's limits, so that only part of it is simulated.
    pub(crate) is_cut: bool,
    /// The assumptions that are known before the scenario runs.
    pub(crate) assumptions: Vec<Assumption>,
    /// The faults in the input that no sequence of events will reproduce.
    pub(crate) faults: Vec<Fault>,
    pub(crate) remarks: Vec<Remark>,
}

impl Draft {
    /// Moves the topics, settings and remarks out of the description.
    pub(crate) fn of(known: &mut ClusterDescription, clues: &Clues) -> Draft {
        let mut draft = Draft {
            remarks: std::mem::take(&mut known.remarks),
            settings: std::mem::take(&mut known.settings),
            topics: std::mem::take(&mut known.topics),
            ..Draft::default()
        };
        draft.choose_release(known);
        draft.add_brokers(known);
        if known.is_zookeeper_mode() {
            draft.add_zookeepers(known.zookeepers);
        } else {
            draft.add_controllers(known);
        }
        draft.add_racks(&known.racks);
        draft.inherit_minimums(&clues.evidence);
        draft.complete_elr(clues);
        draft.stated_topics = draft.topics.clone();
        draft.complete_topics(known);
        draft.limit_partitions();
        draft.add_moves(known);
        draft.dead = draft.brokers.iter().copied().filter(|broker| draft.is_dead(*broker, known)).collect();
        draft.add_survivor(known);
        draft.add_clients(known);
        draft.add_lag_producer();
        draft.complete_settings();
        draft.complete_tiering();
        draft.remove_newer_settings();
        draft.check_min_isr();
        draft.add_faults(known, &clues.symptoms);
        draft.assumptions.extend(draft.unknowns(known, clues).into_iter().map(Assumption::Unknown));
        draft.report(known);
        draft
    }

    /// Whether this cluster has the sample producer and the record size of an import. Up to kraftscope 0.1.3, an import
    /// could have no other mark.
    pub(crate) fn has_written(genesis: &Genesis) -> bool {
        let sample = genesis.producers.first().map(|producer| (producer.interval, producer.keys));
        genesis.settings.record_bytes == VALUE_BYTES && sample == Some((SAMPLE_INTERVAL, SAMPLE_KEYS))
    }

    fn choose_release(&mut self, known: &ClusterDescription) {
        self.release = known.simulated_release();
        match &known.release {
            None => {
                self.remarks.push(remark::release(self.release));
                self.remarks.extend(match known.layout {
                    Some("2.3") if known.is_zookeeper_mode() => Some(remark::release_with_old_layout()),
                    Some("2.6") if known.is_zookeeper_mode() => Some(remark::release_without_topic_id()),
                    Some("3.7") => Some(remark::release_without_elr()),
                    _ => None,
                });
            }
            Some(said) if self.release != nearest_release(said) => {
                self.remarks.push(remark::no_zookeeper_mode(said))
            }
            Some(said) if version(said) != version(self.release.name()) => {
                self.remarks.push(remark::near_release(said, self.release));
            }
            Some(_) => {}
        }
    }

    /// Clamps a count to one of the simulator's limits.
    fn at_most(&mut self, what: &str, count: usize, limit: impl Into<usize>) -> usize {
        let limit = limit.into();
        if count > limit {
            self.is_cut = true;
            self.remarks.push(remark::too_many(what, count, limit));
        }
        count.min(limit)
    }

    fn add_brokers(&mut self, known: &ClusterDescription) {
        let mut brokers: BTreeSet<u16> = known.brokers.union(&known.unreached).copied().collect();
        let quorum = &known.quorum;
        let open: Vec<u16> = quorum
            .voters
            .iter()
            .filter(|id| !brokers.contains(id) && !quorum.dedicated.contains(id))
            .copied()
            .collect();
        if !open.is_empty() {
            let is_combined = brokers.is_empty() || !brokers.is_disjoint(&quorum.voters);
            let roles = if is_combined { "broker,controller" } else { "controller" };
            self.remarks.push(remark::assumed_roles(list(&open), roles));
            if is_combined {
                brokers.extend(&open);
            }
        }
        if !known.lists_all_brokers {
            let keys = [
                "offsets.topic.replication.factor",
                "transaction.state.log.replication.factor",
                "min.insync.replicas",
            ];
            let of_settings = keys.iter().filter_map(|key| self.settings.get(*key)?.parse::<u16>().ok());
            let undescribed = self.topics.values().filter(|topic| topic.partitions.is_empty());
            let factors =
                undescribed.filter_map(|topic| topic.factor).chain(known.default_factor).chain(of_settings);
            let needed = factors.chain(brokers.is_empty().then_some(3)).max().map_or(0, usize::from);
            let first = brokers
                .first()
                .map_or(1, |&first| if usize::from(first) <= needed { first.min(1) } else { first });
            let free = (first..=MAX_NODE_ID)
                .chain(0..first)
                .filter(|id| !brokers.contains(id) && !quorum.voters.contains(id));
            let added: Vec<u16> =
                free.take(needed.min(MAX_BROKERS.into()).saturating_sub(brokers.len())).collect();
            self.remarks.push(match added.is_empty() {
                true => remark::seen_brokers(list(&Vec::from_iter(brokers.clone()))),
                false => remark::added_brokers(list(&added)),
            });
            brokers.extend(added);
        }
        let count = self.at_most("brokers", brokers.len(), MAX_BROKERS);
        self.brokers = brokers.into_iter().take(count).collect();
    }

    fn add_zookeepers(&mut self, count: usize) {
        self.zookeepers = self.at_most("zookeepers", count, MAX_ZOOKEEPERS);
        if count == 0 {
            self.zookeepers = if self.brokers.len() > 1 { 3 } else { 1 };
            self.remarks.push(remark::zookeepers(self.zookeepers));
        }
    }

    fn add_controllers(&mut self, known: &ClusterDescription) {
        let quorum = &known.quorum;
        if quorum.voters.is_empty() {
            let assumed = if self.brokers.len() > 1 { 3 } else { 1 };
            let count = if quorum.at_least == 0 { assumed } else { quorum.at_least };
            let count = self.at_most("controllers", count, MAX_CONTROLLERS);
            self.remarks.push(remark::controllers(count));
            self.voters = (MAX_NODE_ID + 1..).take(count).collect();
            return;
        }
        let count = self.at_most("controllers", quorum.voters.len(), MAX_CONTROLLERS);
        self.voters = quorum.voters.iter().copied().take(count).collect();
        let combined: Vec<u16> =
            self.voters.iter().copied().filter(|voter| self.brokers.contains(voter)).collect();
        // The simulator pairs controller 1 with the first broker, and so on.
        self.is_combined = self.brokers.starts_with(&self.voters);
        if !self.is_combined && !combined.is_empty() {
            self.remarks.push(remark::split_roles(list(&combined)));
        }
        if !self.is_combined {
            let numbered = || self.voters.iter().zip(1..);
            self.silent =
                numbered().filter(|(voter, _)| quorum.silent.contains(voter)).map(|(_, at)| at).collect();
            if numbered().any(|(voter, at)| usize::from(*voter) != at) {
                self.remarks.push(remark::controller_numbers(list(&self.voters)));
            }
        }
    }

    /// Keeps the racks' names, or replaces them by letters if the simulator cannot hold them.
    pub(crate) fn add_racks(&mut self, racks: &BTreeMap<u16, String>) {
        let names: BTreeSet<&str> =
            self.brokers.iter().filter_map(|broker| racks.get(broker)).map(String::as_str).collect();
        let all = names.iter().copied().collect::<Vec<_>>().join(",");
        let fits = names.iter().all(|name| Racks::is_name(name)) && Racks::parse(&all).is_some();
        let letters = ('a'..='z').chain('A'..='Z').chain('0'..='9').cycle();
        let short: BTreeMap<&str, String> = names
            .iter()
            .zip(letters)
            .map(|(name, letter)| (*name, if fits { (*name).into() } else { letter.into() }))
            .collect();
        if !fits {
            self.remarks
                .extend(short.iter().map(|(name, letter)| remark::rack_names(format!("{name}={letter}"))));
        }
        let rack = |broker: &u16| Some((*broker, short[racks.get(broker)?.as_str()].clone()));
        self.racks = self.brokers.iter().filter_map(rack).collect();
        if !names.is_empty() {
            let of = |broker| self.racks.get(broker).map_or("-", String::as_str);
            self.settings
                .insert("broker.rack".into(), self.brokers.iter().map(of).collect::<Vec<_>>().join(","));
        }
    }

    /// Gives each topic a partition count and a replication factor that fits the number of brokers.
    fn complete_topics(&mut self, known: &ClusterDescription) {
        let brokers = self.brokers.len() as u16;
        let default_factor = known.default_factor.unwrap_or(brokers.min(3));
        if self.topics.is_empty() {
            let count = known.default_partitions.unwrap_or(u32::from(brokers.min(6)));
            self.remarks.push(remark::no_topics(count, default_factor.min(brokers)));
            self.topics.insert(
                "orders".into(),
                Topic { count: Some(count), factor: Some(default_factor), ..Topic::default() },
            );
        } else if known.default_partitions.is_some() || known.default_factor.is_some() {
            self.remarks.push(remark::topic_defaults());
        }
        for (name, topic) in &mut self.topics {
            let shown = topic.partitions.len() as u32;
            let highest = topic.partitions.last_key_value().map_or(0, |(last, _)| last.saturating_add(1));
            let default = if shown == 0 { known.default_partitions } else { None };
            let count = topic.count.or(default).unwrap_or(0).max(highest).max(1);
            if shown > 0 && (count > shown || topic.count.is_none()) {
                self.remarks.push(remark::missing_partitions(name));
            }
            let widest = topic.partitions.values().map(|partition| partition.replicas.len() as u16).max();
            let factor = widest.or(topic.factor).unwrap_or(default_factor);
            if widest.is_none() && (topic.factor.is_none() || topic.count.is_none()) {
                self.remarks
                    .push(remark::assumed_layout(format!("{name} ({count} × {})", factor.min(brokers))));
            }
            topic.partitions.retain(|_, partition| {
                partition.replicas.iter().all(|replica| self.brokers.contains(replica))
            });
            if topic.partitions.len() < shown as usize {
                self.remarks.push(remark::cut_replicas(name));
            }
            if factor > brokers {
                self.remarks.push(remark::too_few_brokers(name, factor, brokers));
            }
            let fitting = factor.clamp(1, brokers);
            if u32::from(fitting) > NODE_LIST_CAPACITY {
                self.remarks.push(remark::too_many(
                    format!("replicas ({name})"),
                    fitting,
                    NODE_LIST_CAPACITY,
                ));
            }
            topic.count = Some(count);
            topic.factor = Some(fitting.min(NODE_LIST_CAPACITY as u16));
        }
    }

    /// Unhealthy topics are kept first. The topic that crosses the limit keeps its first partitions.
    fn limit_partitions(&mut self) {
        let all: u64 = self.topics.values().filter_map(|topic| topic.count).map(u64::from).sum();
        let mut remaining =
            self.at_most("partitions", usize::try_from(all).unwrap_or(usize::MAX), MAX_PARTITIONS as usize)
                as u32;
        let mut topics: Vec<(String, Topic)> = std::mem::take(&mut self.topics).into_iter().collect();
        topics.order_by(|(_, topic)| !topic.partitions.values().any(is_troubled));
        for (name, mut topic) in topics {
            let count = topic.count.unwrap_or(1).min(remaining);
            remaining -= count;
            if topic.count != Some(count) {
                self.remarks.push(remark::cut_topics(&name));
            }
            topic.count = Some(count);
            topic.partitions.retain(|number, _| *number < count);
            self.topics.extend((count > 0).then_some((name, topic)));
        }
    }

    fn add_moves(&mut self, known: &ClusterDescription) {
        let name = |(topic, number): &(String, u32)| format!("{topic}-{number}");
        self.remarks.extend(known.assumed_in_sync.iter().map(name).map(remark::assumed_in_sync));
        let aimless = known.unknown_moves.iter().filter(|partition| !known.moves.contains_key(partition));
        self.remarks.extend(aimless.map(name).map(remark::skipped_moves));
        for (partition, target) in &known.moves {
            let topic = self.topics.get(&partition.0).filter(|topic| topic.count > Some(partition.1));
            let is_valid = !target.is_empty() && target.iter().all(|broker| self.brokers.contains(broker));
            if is_valid && let Some(topic) = topic {
                if !topic.partitions.contains_key(&partition.1) {
                    self.remarks.push(remark::assumed_origin(name(partition)));
                }
                self.remarks.push(remark::plan(name(partition)));
                self.moves.insert(partition.clone(), target.clone());
            } else {
                self.remarks.push(remark::skipped_moves(name(partition)));
            }
        }
    }

    /// A broker is down if it has replicas or could not be reached, leads no partition, and is not in the ISR of any
    /// partition that has a leader.
    fn is_dead(&self, broker: u16, known: &ClusterDescription) -> bool {
        let partitions = || self.topics.values().flat_map(|topic| topic.partitions.values());
        let has_replicas = partitions().any(|partition| partition.replicas.contains(&broker));
        let is_unreached = known.unreached.contains(&broker) || known.quorum.silent.contains(&broker);
        let is_in_sync =
            partitions().any(|partition| partition.leader.is_some() && partition.isr.contains(&broker));
        (has_replicas || is_unreached) && !is_in_sync && !known.reached.contains(&broker)
    }

    /// In ZooKeeper mode the controller is a broker. If every known broker is down, another broker must have recorded
    /// that.
    fn add_survivor(&mut self, known: &ClusterDescription) {
        let is_needed = self.zookeepers > 0 && self.dead == self.brokers && !known.lists_all_brokers;
        let next = self.brokers.last().map(|last| last + 1).filter(|next| *next <= MAX_NODE_ID);
        if is_needed
            && self.brokers.len() < MAX_BROKERS.into()
            && let Some(next) = next
        {
            self.brokers.push(next);
            self.remarks.push(remark::added_survivor(next));
        }
    }

    /// Adds a producer and the members of each group, or a single consumer if there are none.
    fn add_clients(&mut self, known: &ClusterDescription) {
        self.lag.of = known.lags.clone();
        self.remarks.extend(self.lag.limit(&self.topics).iter().map(remark::skipped_lags));
        let mut sample: Vec<&String> = self.topics.keys().filter(|name| !name.starts_with("__")).collect();
        if sample.is_empty() {
            self.remarks.extend(known.groups.keys().map(remark::skipped_groups));
            self.lag.of.clear();
            return;
        }
        sample.order_by(|name| !self.topics[*name].partitions.values().any(is_troubled));
        let sample = sample.into_iter().take(SAMPLED_TOPICS).cloned().collect::<Vec<_>>().join(",");
        let acks = if self.settings.contains_key("acks") { "" } else { " acks all" };
        self.clients.push(format!(
            "producer topics {sample} interval {}ms keys {SAMPLE_KEYS}{acks}",
            SAMPLE_INTERVAL.as_millis()
        ));
        let mut members = Vec::new();
        let mut total = 0;
        for (group, listed) in &known.groups {
            let lagging =
                self.lag.of.iter().filter(|(_, lags)| lags.contains_key(group)).map(|((topic, _), _)| topic);
            let all: BTreeSet<&String> = listed.values().flatten().chain(lagging).collect();
            let unlisted = known.group_sizes.get(group).map_or(0, |size| size.saturating_sub(listed.len()));
            let none = BTreeSet::new();
            total += listed.len() + unlisted;
            let remaining = usize::from(MAX_CLIENTS) - members.len();
            for own in listed.values().chain(std::iter::repeat_n(&none, unlisted)).take(remaining) {
                let topics = all.iter().filter(|topic| {
                    (own.is_empty() || own.contains(**topic)) && self.topics.contains_key(**topic)
                });
                let topics = topics.map(|topic| topic.as_str()).collect::<Vec<_>>().join(",");
                if topics.is_empty() {
                    self.remarks.push(remark::assumed_subscriptions(group));
                }
                members.push((group, if topics.is_empty() { sample.clone() } else { topics }));
            }
            if all.is_empty() && listed.len() + unlisted == 0 {
                self.remarks.push(remark::skipped_groups(group));
            }
        }
        if !self.lag.of.is_empty() {
            self.remarks.push(remark::offsets(MAX_LAG_RECORDS));
        }
        let count = self.at_most("consumers", total, MAX_CLIENTS);
        for (group, topics) in members {
            self.clients.push(format!("consumer topics {topics} group {group}"));
            self.lag.readers.push(group.clone());
        }
        self.remarks.push(if count == 0 { remark::added_clients() } else { remark::added_producer() });
        if count == 0 {
            // The simulator creates the offsets topic only for a consumer in a group, and an idle group needs that
            // topic too.
            let group = if self.lag.of.is_empty() { "" } else { " group kraftscope-sample" };
            self.clients.push(format!("consumer topics {sample}{group}"));
        }
    }

    fn complete_settings(&mut self) {
        // Kafka's default; the `production` line would set it to 2.
        self.settings.entry("min.insync.replicas".into()).or_insert("1".into());
        if let Some(count) = self.topics.get(OFFSETS_TOPIC).and_then(|topic| topic.count) {
            self.settings.insert("offsets.topic.num.partitions".into(), count.to_string());
        }
        self.settings.insert(kraftscope_core::config::RECORD_BYTES.into(), VALUE_BYTES.to_string());
        for key in ["offsets.topic.replication.factor", "transaction.state.log.replication.factor"] {
            let factor = self.settings.get(key).and_then(|factor| factor.parse::<usize>().ok());
            if let Some(factor) = factor.filter(|factor| *factor > self.brokers.len()) {
                self.remarks.push(remark::internal_factor(key, factor, self.brokers.len()));
            }
        }
    }

    /// Older releases reject every write with `acks=all` to such a topic; newer ones cap the setting.
    fn check_min_isr(&mut self) {
        let default = self.settings.get("min.insync.replicas").and_then(|min| min.parse().ok());
        let is_above = |topic: &Topic| topic.min_isr.or(default) > topic.factor.map(u32::from);
        let above: Vec<&String> =
            self.topics.iter().filter(|(_, topic)| is_above(topic)).map(|(name, _)| name).collect();
        self.rejects_writes = !above.is_empty();
        self.remarks.extend(above.iter().map(remark::min_isr_above));
    }

    fn report(&mut self, known: &ClusterDescription) {
        let left = &known.left;
        self.remarks.extend(left.secrets.iter().map(remark::secrets));
        self.remarks.extend(left.sizes.iter().map(remark::sizes));
        self.remarks.extend(left.unplayed.iter().map(remark::unplayed));
        self.remarks.extend(left.unknown.iter().map(remark::unknown));
        self.remarks.extend(left.unfilled.iter().map(remark::unfilled));
        self.remarks
            .extend(known.large_ids.iter().map(|(old, new)| remark::renumbered(format!("{old}→{new}"))));
        let (count, first) = &left.lines;
        if *count > 0 {
            self.remarks.push(remark::lines(count, first));
        }
    }
}

fn is_troubled(partition: &Partition) -> bool {
    partition.leader.is_none() || partition.isr.len() < partition.replicas.len()
}
