//! OffsetForLeaderEpoch: a consumer asks a new leader for the end offset of its last record's epoch, to detect that the
//! log was truncated below its position.
//!
//! Source: `KafkaApis.handleOffsetForLeaderEpochRequest`, `OffsetsForLeaderEpochClient`; KIP-320.

use super::{Answer, Call, Caller, code, partition, read, write};
use kafka_protocol::error::ResponseError;
use kafka_protocol::messages::offset_for_leader_epoch_response::{
    EpochEndOffset, OffsetForLeaderTopicResult,
};
use kafka_protocol::messages::{OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse};
use kraftscope_core::id::LeaderEpoch;
use kraftscope_core::wire::{self, Fetcher, Message, OffsetForLeaderPartition};

pub(super) fn handle(caller: &Caller<'_>, call: Call) -> Answer {
    let request: OffsetForLeaderEpochRequest = read(&call)?;
    let epoch = |epoch: i32| u32::try_from(epoch).ok().map(LeaderEpoch);
    let mut known = Vec::new();
    let answers = caller.ask(call.guest, |state| {
        let mut requests = Vec::new();
        for (topic, asked) in
            request.topics.iter().flat_map(|topic| topic.partitions.iter().map(move |asked| (topic, asked)))
        {
            let at = partition(state, caller.broker, topic.topic.as_str(), asked.partition);
            let asks = at.zip(epoch(asked.leader_epoch));
            known.push(asks.is_some());
            let current_leader_epoch = epoch(asked.current_leader_epoch);
            requests.extend(asks.map(|(partition, leader_epoch)| {
                let partitions =
                    vec![OffsetForLeaderPartition { partition, current_leader_epoch, leader_epoch }];
                let request = wire::OffsetForLeaderEpochRequest { fetcher: Fetcher::Consumer, partitions };
                Message::OffsetForLeaderEpochRequest(request)
            }));
        }
        requests
    })?;
    let mut known = known.into_iter();
    let mut answers = answers.into_iter();
    let mut about = Vec::new();
    let topics = request.topics.iter().map(|topic| {
        let partitions = topic.partitions.iter().map(|asked| {
            let mut end = EpochEndOffset::default().with_partition(asked.partition);
            // Responses arrive in request order.
            let told = if known.next() == Some(true) { answers.next() } else { None };
            match told {
                Some(Message::OffsetForLeaderEpochResponse(told)) => {
                    for told in &told.partitions {
                        end.error_code = code(told.error);
                        end.leader_epoch = told.leader_epoch.map_or(-1, |epoch| epoch.0 as i32);
                        end.end_offset = told.end_offset.map_or(-1, |offset| offset.0 as i64);
                    }
                }
                _ => end.error_code = ResponseError::UnknownTopicOrPartition.code(),
            }
            let name = topic.topic.as_str();
            let index = asked.partition;
            let offset = end.end_offset;
            about.push(format!("{name}-{index}: epoch {} ends at {offset}", asked.leader_epoch));
            end
        });
        OffsetForLeaderTopicResult::default()
            .with_topic(topic.topic.clone())
            .with_partitions(partitions.collect())
    });
    let answer = OffsetForLeaderEpochResponse::default().with_topics(topics.collect());
    write(&answer, call.version, about.join(", "))
}
