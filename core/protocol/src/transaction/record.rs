//! The records that a coordinator writes to `__transaction_state`, stored in an ordinary log.
//!
//! The state of one transactional id is one batch, which replication never splits. Its first record resets the earlier
//! state. The keys are designed to be human-readable:
//!
//! | key | value | meaning |
//! |---|---|---|
//! | `tx:p` | producer id | starts a state |
//! | `tx:e`, `tx:l` | epoch | the producer's current and previous epoch |
//! | `tx:t` | milliseconds | `transaction.timeout.ms` |
//! | `tx:b` | milliseconds | when the transaction began |
//! | `tx:k` | | the producer keeps its epoch across transactions, although the coordinator supports version 2 |
//! | `tx:w1.0` | | partition 0 of topic 1 is in the transaction |
//! | `tx:s` | state | the index of the [`TransactionState`]; ends the batch |
//! | `tx:x` | | the transactional id has expired; a separate batch |
//!
//! Source: `TransactionLog`, `TransactionLogKey.json`, `TransactionLogValue.json`; one Kafka record maps to several
//! here.

use super::metadata::{TransactionMetadata, TransactionState};
use crate::id::{NodeId, Text, TopicId, TopicPartition};
use crate::log::Log;
use crate::record::Record;
use crate::sequence::{ProducerEpoch, ProducerId};
use crate::short::ShortMap;
use crate::time::{Span, Time};
use alloc::format;
use alloc::vec::Vec;

fn fact(id: Text, name: &str, value: u32, coordinator: NodeId) -> Record {
    let key = Text::new(&format!("{id}:{name}")).expect("a name has at most 249 characters");
    Record::new(key, coordinator, value)
}

/// Encodes the expiration of this id. Kafka writes a tombstone.
pub(crate) fn encode_expiry(id: Text, coordinator: NodeId) -> Vec<Record> {
    Vec::from([fact(id, "x", 0, coordinator)])
}

/// Encodes this state as records.
pub(crate) fn encode(id: Text, metadata: &TransactionMetadata, coordinator: NodeId) -> Vec<Record> {
    let record = |name: &str, value: u32| fact(id, name, value, coordinator);
    let millis = |micros: u64| u32::try_from(micros / 1000).unwrap_or(u32::MAX);
    let mut records = Vec::from([
        record("p", metadata.producer.producer_id.0),
        record("e", u32::from(metadata.producer.epoch.0)),
        record("l", u32::from(metadata.last_epoch.0)),
        record("t", millis(metadata.timeout.0)),
    ]);
    records.extend(metadata.started.map(|started| record("b", millis(started.0))));
    records.extend(metadata.same_epoch.then(|| record("k", 0)));
    let partition = |at: &TopicPartition| record(&format!("w{}.{}", at.topic.0, at.partition), 0);
    records.extend(metadata.partitions.iter().map(partition));
    records.push(record("s", metadata.state as u32));
    records
}

/// Replays one record. Returns its transactional id if the record completes a state.
pub fn apply(states: &mut ShortMap<Text, TransactionMetadata>, record: &Record) -> Option<Text> {
    let (id, fact) = record.key.as_str().rsplit_once(':')?;
    let id = Text::new(id)?;
    let millis = || u64::from(record.value) * 1000;
    if fact == "p" {
        states.insert(id, TransactionMetadata::new(ProducerId(record.value)));
        return None;
    }
    if fact == "x" {
        states.remove(&id);
    }
    let state = states.get_mut(&id)?;
    match fact {
        "e" => state.producer.epoch = ProducerEpoch(record.value as u16),
        "l" => state.last_epoch = ProducerEpoch(record.value as u16),
        "t" => state.timeout = Span(millis()),
        "b" => state.started = Some(Time(millis())),
        "k" => state.same_epoch = true,
        "s" => {
            state.state = TransactionState::ALL.get(record.value as usize).copied().unwrap_or_default();
            return Some(id);
        }
        _ => {
            let (topic, partition) = fact.strip_prefix('w')?.split_once('.')?;
            let topic = TopicId(topic.parse().ok()?);
            state.partitions.insert(TopicPartition { topic, partition: partition.parse().ok()? });
        }
    }
    None
}

/// Replays the whole log into the state of each id.
pub(crate) fn read(log: &Log<Record>) -> ShortMap<Text, TransactionMetadata> {
    let mut states = ShortMap::new();
    for (_, entry) in log.iter(log.start(), log.end()) {
        apply(&mut states, &entry.body);
    }
    states
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::id::LeaderEpoch;
    use crate::record::Entry;
    use crate::sequence::ProducerIdAndEpoch;

    /// Source: TransactionLogTest.shouldReadWriteMessages.
    #[test]
    fn transaction_state_round_trips_through_its_records() {
        let id = Text::new("billing").expect("short");
        let metadata = TransactionMetadata {
            producer: ProducerIdAndEpoch { producer_id: ProducerId(1000), epoch: ProducerEpoch(3) },
            last_epoch: ProducerEpoch::NONE,
            timeout: Span::secs(60),
            state: TransactionState::PrepareAbort,
            partitions: [TopicPartition { topic: TopicId(2), partition: 11 }].into_iter().collect(),
            started: Some(Time(7_000_000)),
            same_epoch: true,
        };
        let mut log = Log::new();
        let earlier = TransactionMetadata {
            partitions: [TopicPartition::default()].into_iter().collect(),
            ..metadata.clone()
        };
        for body in encode(id, &earlier, NodeId::broker(1)).into_iter().chain(encode(
            id,
            &metadata,
            NodeId::broker(1),
        )) {
            log.append(Entry { epoch: LeaderEpoch(0), body });
        }
        assert_eq!(read(&log), ShortMap::from([(id, metadata)]));
    }
}
