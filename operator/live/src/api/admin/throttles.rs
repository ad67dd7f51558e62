//! Applies the replication throttles that clients set. Kafka keeps the rates with the brokers and the throttled
//! replicas with the topics, whereas each simulated broker has both.
//!
//! Source: KIP-73, `TopicConfigHandler.parseThrottledPartitions`.

use super::settings::{BROKER, TOPIC};
use super::topic_configs::items;
use super::{ApiError, Resource, StoredConfigs, tiering};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kraftscope_core::history;
use kraftscope_core::id::NodeId;
use kraftscope_core::replication::ThrottledPartitions;
use kraftscope_core::world::action::Action;
use std::collections::BTreeMap;

/// The brokers' keys, for leaders and for followers.
pub(in crate::api) const RATES: [&str; 2] =
    ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];
/// The topics' keys, in the same order.
pub(in crate::api) const LISTS: [&str; 2] =
    ["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"];

/// The actions that give the brokers the throttles that they have after these changes to a resource.
///
/// # Errors
/// Fails if a simulated broker cannot have such a throttle.
pub(in crate::api) fn actions(
    state: &State,
    resource: Resource<'_>,
    changes: &[tiering::Change<'_>],
) -> Result<Vec<Action>, ApiError> {
    if !changes.iter().any(|(key, _)| RATES.contains(key) || LISTS.contains(key)) {
        return Ok(Vec::new());
    }
    let mut changed = state.stored_configs.clone();
    changes.iter().for_each(|&(key, value)| changed.set(resource, key, value));
    let mut actions = Vec::new();
    for broker in state.history.genesis().broker_ids() {
        let before = settings(&state.stored_configs, broker);
        for (key, value) in settings(&changed, broker) {
            if before.get(key) != Some(&value) {
                let line = format!("set {broker} {key} {}", value.as_deref().unwrap_or("-"));
                let invalid = |why| ApiError::new(ResponseError::InvalidConfig, why);
                actions.extend(history::read(&state.history, &line).map_err(invalid)?);
            }
        }
    }
    Ok(actions)
}

/// A simulated broker's settings for the stored throttles. `None` leaves one to the scenario.
fn settings(stored: &StoredConfigs, broker: NodeId) -> BTreeMap<&'static str, Option<String>> {
    let number = broker.number().to_string();
    let mut settings = BTreeMap::new();
    for ((rate_key, list_key), own_key) in RATES.into_iter().zip(LISTS).zip(ThrottledPartitions::KEYS) {
        let rate = stored.get((BROKER, &number), rate_key).or(stored.get((BROKER, ""), rate_key));
        let lists = stored.with_key(TOPIC, list_key);
        let is_throttled = rate.is_some() || !lists.is_empty();
        settings.insert(rate_key, rate.map(String::from));
        settings.insert(own_key, is_throttled.then(|| partitions(&lists, &number)));
    }
    settings
}

/// The partitions that the topics' lists name for one broker, as [`ThrottledPartitions`].
fn partitions(lists: &[(&str, &str)], broker: &str) -> String {
    let mut topics = Vec::new();
    for (topic, list) in lists {
        let own = items(list).into_iter().filter_map(|item| match item.split_once(':') {
            Some((partition, replica)) => (replica == broker).then_some(partition),
            None => (item == "*").then_some(item),
        });
        let own: Vec<&str> = own.collect();
        if !own.is_empty() {
            topics.push(format!("{topic}:{}", own.join(",")));
        }
    }
    if topics.is_empty() { ThrottledPartitions::NONE.into() } else { topics.join(",") }
}
