//! DeleteTopics: deletes topics by name or by id.
//!
//! Source: `KafkaApis.handleDeleteTopicsRequest`.

use super::admin::{ApiError, deadline, error_fields, outcome, settings};
use super::{Answer, Call, Caller, read, topics, write};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::delete_topics_response::DeletableTopicResult;
use kafka_protocol::messages::{DeleteTopicsRequest, DeleteTopicsResponse};
use kraftscope_core::id::TopicId;
use kraftscope_core::node::Command;
use std::time::Instant;

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: DeleteTopicsRequest = read(&call)?;
    let until = deadline(request.timeout_ms);
    let mut about = Vec::new();
    // Newer clients may identify a topic by id.
    let by_name = request.topic_names.into_iter().map(|name| (Some(name), Default::default()));
    let all: Vec<_> =
        by_name.chain(request.topics.into_iter().map(|topic| (topic.name, topic.topic_id))).collect();
    let results = all.into_iter().map(|(name, id)| {
        let (name, found) = caller.cluster.with(|state| match name {
            Some(name) => (Some(name.clone()), state.topic(caller.broker, name.as_str())),
            None => {
                let found =
                    topics::topic(id).and_then(|id| Some((topics::name(state, caller.broker, id)?, id)));
                found.map_or((None, None), |(name, id)| (Some(name), Some(id)))
            }
        });
        let text = name.as_ref().map(|name| name.as_str());
        let (error, why) = error_fields(delete(caller, text, found, until));
        about.push(format!("{}: {}", text.unwrap_or("?"), outcome(error)));
        let answer = DeletableTopicResult::default().with_name(name).with_error_code(error);
        let id = if call.version >= 6 { found.map_or(id, topics::uuid) } else { id };
        let answer = if call.version < 5 { answer } else { answer.with_error_message(why) };
        answer.with_topic_id(id)
    });
    let answer = DeleteTopicsResponse::default().with_responses(results.collect());
    write(&answer, call.version, about.join(", "))
}

fn delete(
    caller: &Caller<'_>,
    name: Option<&str>,
    found: Option<TopicId>,
    until: Instant,
) -> Result<(), ApiError> {
    let unknown = match name {
        Some(_) => {
            (ResponseError::UnknownTopicOrPartition, "This server does not host this topic-partition.")
        }
        None => (ResponseError::UnknownTopicId, "This server does not host this topic ID."),
    };
    let topic = found.ok_or_else(|| ApiError::new(unknown.0, unknown.1))?;
    let gone = |state: &State| state.topic(caller.broker, name.unwrap_or_default()) != found;
    caller.decide(Command::DeleteTopic(topic), until, gone)?;
    caller.cluster.with(|state| state.stored_configs.clear((settings::TOPIC, name.unwrap_or_default())));
    Ok(())
}
