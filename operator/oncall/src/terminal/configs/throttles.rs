//! Replication throttles. A broker's rate applies only to the replicas that a topic config lists for that broker.
//!
//! Source: KIP-73, `ReplicationQuotaManager.isThrottled`, `TopicConfigHandler.parseThrottledPartitions`,
//! `BrokerConfigHandler`, `ThrottledReplicaListValidator`.

use super::{ConfigStore, put};
use crate::shift::Shift;
use kraftscope_core::id::{NodeId, NodeKind, Text, TopicId};
use kraftscope_core::replication::ThrottledPartitions;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::limits::parse_setting;

/// The broker configs for the leader's and the follower's side.
pub(super) const RATES: [&str; 2] =
    ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];
/// The topic configs for both sides.
pub(super) const REPLICAS: [&str; 2] =
    ["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"];

/// The partition and the broker id of `0:1`.
fn replica(item: &str) -> Option<(u16, u16)> {
    let (partition, broker) = item.trim().split_once(':')?;
    partition.parse().ok().zip(broker.parse().ok())
}

pub(super) fn check_replicas(key: &str, list: &str) -> Result<(), String> {
    if list == "*" || list.split(',').all(|item| item.trim().is_empty() || replica(item).is_some()) {
        return Ok(());
    }
    Err(format!(
        "Invalid value [{}] for configuration {key}: {key} must be the literal '*' or a list of replicas in the \
         following format: [partitionId]:[brokerId],[partitionId]:[brokerId],...",
        list.replace(',', ", ")
    ))
}

impl ConfigStore {
    /// Stores the throttles that the simulator has. A rate without a list applies to all partitions there.
    pub(super) fn read_throttles(&mut self, shift: &Shift) {
        let (configs, Ok(image)) = (&shift.sim().world().machines.configs, shift.metadata()) else { return };
        for broker in shift.history.genesis().broker_ids() {
            let settings = shift.sim().settings_of(broker);
            let rates =
                [settings.leader_replication_throttled_rate, settings.follower_replication_throttled_rate];
            for (side, list) in configs.throttled_partitions(broker).into_iter().enumerate() {
                let rate = rates[side].limit().map(|rate| rate.to_string());
                let covered = image.partitions.keys().filter(|id| {
                    let topic = shift.names.name(id.topic);
                    let fits = |(name, number): (&str, Option<u16>)| {
                        name == topic && number.is_none_or(|number| number == id.partition)
                    };
                    list.map_or(rate.is_some(), |list| list.items().any(fits))
                });
                for id in covered {
                    let items = self.topics.entry((id.topic, REPLICAS[side].to_owned())).or_default();
                    let comma = if items.is_empty() { "" } else { "," };
                    *items += &format!("{comma}{}:{}", id.partition, broker.number());
                }
                put(&mut self.brokers, (Some(broker), RATES[side].to_owned()), rate);
            }
        }
    }

    /// The partitions that a broker throttles on one side, as a [`ThrottledPartitions`] list.
    fn throttled_partitions(&self, shift: &Shift, broker: NodeId, side: usize) -> String {
        let lists = self.topics.iter().filter(|((_, key), _)| key == REPLICAS[side]);
        let topics = lists.filter_map(|((topic, _), list)| {
            let own = list.split(',').filter_map(replica).filter(|&(_, id)| id == broker.number());
            let numbers: Vec<String> = own.map(|(partition, _)| partition.to_string()).collect();
            let numbers = if list == "*" { list.clone() } else { numbers.join(",") };
            (!numbers.is_empty()).then(|| format!("{}:{numbers}", shift.names.name(*topic)))
        });
        match topics.collect::<Vec<_>>().join(",") {
            list if list.is_empty() => ThrottledPartitions::NONE.to_owned(),
            list => list,
        }
    }

    /// A remark if `key` is a rate that applies to no replica of this broker, or of any broker for the default.
    pub(super) fn idle_throttle(&self, shift: &Shift, broker: Option<NodeId>, key: &str) -> Option<String> {
        let side = RATES.iter().position(|rate| *rate == key)?;
        let mut brokers =
            shift.history.genesis().broker_ids().filter(|&id| broker.is_none_or(|broker| broker == id));
        brokers.all(|id| self.throttled_partitions(shift, id, side) == ThrottledPartitions::NONE).then(|| {
            format!(
                "# As in Kafka, this rate applies only to the replicas in a topic's {}. None are listed.\n",
                REPLICAS[side]
            )
        })
    }
}

/// Replaces the store, and gives each broker the rates and partitions that follow from it.
pub(super) fn commit(shift: &mut Shift, store: ConfigStore) -> Result<(), String> {
    let mut actions = Vec::new();
    for broker in shift.history.genesis().broker_ids() {
        for (side, key) in RATES.into_iter().enumerate() {
            let rate = [Some(broker), None]
                .into_iter()
                .find_map(|entity| store.brokers.get(&(entity, key.to_owned())));
            let list = store.throttled_partitions(shift, broker, side);
            if Text::new(&list).is_none() {
                return Err(format!(
                    "{} lists too many replicas for the simulator. Use * instead.",
                    REPLICAS[side]
                ));
            }
            // The empty list also turns off a rate that the scenario has set for the whole cluster.
            let list = if rate.is_some() { list.as_str() } else { ThrottledPartitions::NONE };
            for (key, value) in
                [(ThrottledPartitions::KEYS[side], list), (key, rate.map_or("-", String::as_str))]
            {
                let current = shift.sim().world().machines.configs.setting(broker, key);
                if current.as_ref().map_or("-", Text::as_str) != value {
                    let (key, value) = parse_setting(NodeKind::Broker, key, value)?;
                    actions.push(Action::Configure(Change::Setting(broker, key, value)));
                }
            }
        }
    }
    shift.workstation.configs = store;
    shift.change(actions)
}

/// Sets or removes both lists of these topics, and then both rates of these brokers, as `kafka-reassign-partitions` does.
/// Fails after a minute if one of the brokers is down. The other changes then remain.
pub(in crate::terminal) fn set_for_reassignment(
    shift: &mut Shift,
    lists: &[(TopicId, [Option<String>; 2])],
    brokers: &[NodeId],
    rate: Option<u32>,
) -> Result<(), String> {
    let mut store = shift.workstation.configs.clone();
    let live = shift.live_brokers()?;
    for side in 0..2 {
        for (topic, lists) in lists {
            put(&mut store.topics, (*topic, REPLICAS[side].to_owned()), lists[side].clone());
        }
        for &broker in brokers.iter().filter(|broker| live.contains(broker)) {
            put(
                &mut store.brokers,
                (Some(broker), RATES[side].to_owned()),
                rate.map(|rate| rate.to_string()),
            );
        }
    }
    let old = &shift.workstation.configs;
    if (&store.topics, &store.brokers) != (&old.topics, &old.brokers) {
        commit(shift, store)?;
        shift.workstation.actions += 1;
    }
    shift.reach(brokers, "incrementalAlterConfigs")
}
