//! The `consumer` line of a genesis. A printed line parses back to the same consumer.

use super::genesis::{field, known, push_topics, topics};
use crate::world::words;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::client::ConsumerSpec;
use kraftscope_protocol::config::{IsolationLevel, Strategy};
use kraftscope_protocol::wire::ServerAssignor;

const ISOLATION: &str = "isolation.level";
const INSTANCE: &str = "group.instance.id";
const STRATEGY: &str = "partition.assignment.strategy";
const REMOTE_ASSIGNOR: &str = "group.remote.assignor";
const FAILS_ON: &str = "fails-on";

/// Parses the words after `consumer`.
pub(super) fn parse(pairs: &[&str]) -> Result<ConsumerSpec, String> {
    known(pairs, &["topics", "group", ISOLATION, INSTANCE, STRATEGY, REMOTE_ASSIGNOR, FAILS_ON])?;
    let isolation = |name| choose(ISOLATION, name, IsolationLevel::ALL);
    let strategy = |name| choose(STRATEGY, name, &Strategy::ALL.map(|strategy| (strategy.name(), strategy)));
    let assignor = |name| {
        choose(REMOTE_ASSIGNOR, name, &ServerAssignor::ALL.map(|assignor| (assignor.name(), assignor)))
    };
    let strategies = field(pairs, STRATEGY).into_iter().flat_map(|list| list.split(','));
    Ok(ConsumerSpec {
        topics: topics(field(pairs, "topics"))?,
        group: field(pairs, "group").map(words::short).transpose()?,
        isolation: field(pairs, ISOLATION).map(isolation).transpose()?,
        instance: field(pairs, INSTANCE).map(words::short).transpose()?,
        strategies: strategies.map(strategy).collect::<Result<_, _>>()?,
        remote_assignor: field(pairs, REMOTE_ASSIGNOR).map(assignor).transpose()?,
        fails_on: field(pairs, FAILS_ON).map(words::short).transpose()?,
    })
}

fn choose<T: Copy>(key: &str, name: &str, choices: &[(&str, T)]) -> Result<T, String> {
    choices.iter().find(|(known, _)| *known == name).map(|&(_, choice)| choice).ok_or_else(|| {
        let names: Vec<&str> = choices.iter().map(|&(name, _)| name).collect();
        format!("{key} '{name}': expected {}", names.join(" or "))
    })
}

/// Appends the consumer's line to `text`.
pub(super) fn print(text: &mut String, consumer: &ConsumerSpec) {
    text.push_str("consumer");
    push_topics(text, &consumer.topics);
    let mut pair = |key: &str, value: Option<&str>| text.extend(value.map(|value| format!(" {key} {value}")));
    let strategies = consumer.strategies.iter().map(|strategy| strategy.name()).collect::<Vec<_>>().join(",");
    pair("group", consumer.group.as_ref().map(|group| group.as_str()));
    pair(ISOLATION, consumer.isolation.map(IsolationLevel::name));
    pair(INSTANCE, consumer.instance.as_ref().map(|instance| instance.as_str()));
    pair(STRATEGY, Some(strategies.as_str()).filter(|list| !list.is_empty()));
    pair(REMOTE_ASSIGNOR, consumer.remote_assignor.map(ServerAssignor::name));
    pair(FAILS_ON, consumer.fails_on.as_ref().map(|value| value.as_str()));
    text.push('\n');
}
