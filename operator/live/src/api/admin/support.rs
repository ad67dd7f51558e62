//! Which valid configs take effect here. Any other is refused, because a test would rely on it in vain.

use super::settings::{self, ConfigEntry};
use super::{ApiError, throttles, topic_configs};
use kafka_protocol::error::ResponseError;
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::world::action;
use kraftscope_core::world::words::Names;

/// The topic config that chooses the codec of the stored batches.
pub(in crate::api) const COMPRESSION_TYPE: &str = "compression.type";

/// Checks that a topic behaves as this value says. A config that is not simulated can only have its default.
pub(in crate::api) fn check_topic(key: &str, value: &str) -> Result<(), ApiError> {
    let usual = topic_configs::usual(key).unwrap_or_default();
    if settings::simulated(key).is_some() {
        let names = Names(Vec::from_iter(Text::new("topic")));
        let line = script_line("topic", key, Some(value));
        let parsed = action::parse(&line, &names, NodeId::controller(1));
        return parsed.map(drop).map_err(|_| refusal(&format!("{key}={value}"), "Use another value."));
    }
    if key == COMPRESSION_TYPE || throttles::LISTS.contains(&key) || value.trim().eq_ignore_ascii_case(&usual)
    {
        return Ok(());
    }
    Err(refusal(&format!("{key}={value}"), &format!("Leave it out, or use its default, {usual}.")))
}

/// Checks that a change to a broker's config takes effect, or changes nothing. `present` is that config now, and
/// `is_removable` says whether removing it leaves the simulated metadata as it is.
pub(in crate::api) fn check_broker(
    (key, value): (&str, Option<&str>),
    present: Option<&ConfigEntry>,
    is_removable: bool,
) -> Result<(), ApiError> {
    let is_unchanged = match value {
        Some(value) => present.is_some_and(|entry| entry.value.as_deref() == Some(value.trim())),
        None => {
            is_removable || present.is_none_or(|entry| entry.source != settings::ConfigSource::AllBrokers)
        }
    };
    if is_unchanged || throttles::RATES.contains(&key) {
        return Ok(());
    }
    let remedy =
        match (present, topic_configs::of_broker_default(key).filter(|it| settings::simulated(it).is_some()))
        {
            (None, _) => String::from("Leave it out."),
            (_, Some(own)) => format!("Set {own} on the topic, or add 'set {key} VALUE' to the scenario."),
            (_, None) => format!("Add 'set {key} VALUE' to the scenario."),
        };
    Err(refusal(&format!("changing {key} on a running broker"), &remedy))
}

/// The error for something that Kafka would accept.
pub(in crate::api) fn refusal(what: &str, remedy: &str) -> ApiError {
    ApiError::new(ResponseError::InvalidConfig, format!("kraftscope does not simulate {what}. {remedy}"))
}

/// The script line that sets or removes a simulated topic config.
pub(in crate::api) fn script_line(topic: &str, key: &str, value: Option<&str>) -> String {
    let value = value.map_or_else(|| String::from("-"), |value| settings::to_simulated_value(key, value));
    match (key, value.as_str()) {
        ("min.insync.replicas", value) => format!("min-isr {topic} {value}"),
        ("unclean.leader.election.enable", value) if value.eq_ignore_ascii_case("true") => {
            format!("unclean {topic} on")
        }
        ("unclean.leader.election.enable", _) => format!("unclean {topic} off"),
        (key, value) => format!("config {topic} {key} {value}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_topic_config_accepts_its_default() {
        for config in &topic_configs::TOPIC_CONFIGS {
            assert!(check_topic(config.0, config.3).is_ok(), "{}", config.0);
        }
    }
}
