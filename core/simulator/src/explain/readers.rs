//! Finds the open transaction that blocks a read_committed consumer, and its producer.

use super::stuck::Stuck;
use crate::world::World;
use alloc::vec::Vec;
use kraftscope_protocol::client::Consumer;
use kraftscope_protocol::id::{NodeKind, Offset, TopicPartition};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::sequence::ProducerId;
use kraftscope_protocol::time::{Span, Time};

/// Shorter waits are not reported.
const MIN_WAIT: Span = Span::secs(3);

/// Adds the transactions that read_committed consumers are waiting for.
pub(super) fn waiting(world: &World, found: &mut Vec<Stuck>) {
    for slot in world.of_kind(NodeKind::Consumer) {
        if let Some(Process::Consumer(consumer)) = &slot.process
            && consumer.reads_committed()
        {
            found.extend(
                consumer
                    .positions
                    .iter()
                    .filter_map(|(&partition, position)| waits(world, consumer, partition, position.offset?)),
            );
        }
    }
}

fn waits(world: &World, consumer: &Consumer, partition: TopicPartition, at: Offset) -> Option<Stuck> {
    let (leader, _) = world.leader_of(partition)?;
    let broker = world.process(leader?)?.broker()?;
    let hw = broker.replicas.partition(partition)?.hw;
    let replica = broker.replicas.disk.replicas.get(&partition)?;
    let transactions = replica.producers.transactions();
    if replica.last_stable_offset(hw) > at || at >= hw {
        return None;
    }
    let (&producer_id, &offset) = transactions.open().iter().min_by_key(|(_, offset)| **offset)?;
    let producer = replica.log.get(offset).map(|entry| entry.body.producer)?;
    let ending = known(world, producer_id, partition);
    if ending.is_some_and(|(started, _)| started.is_some_and(|started| world.now.since(started) < MIN_WAIT)) {
        return None;
    }
    let known = ending.is_some();
    let until = ending.and_then(|(_, until)| until);
    Some(Stuck::ReaderWaitsForTransaction {
        consumer: consumer.id,
        partition,
        offset,
        producer,
        known,
        until,
    })
}

/// The start time and deadline of this producer's transaction, or `None` if no coordinator knows that it includes this
/// partition.
fn known(
    world: &World,
    producer: ProducerId,
    partition: TopicPartition,
) -> Option<(Option<Time>, Option<Time>)> {
    let brokers = world.slots.iter().filter_map(|slot| slot.process.as_ref()?.broker());
    let shards = brokers.flat_map(|broker| broker.transactions.shards.values());
    let mut known = shards.flat_map(|shard| shard.transactions.values()).filter(|known| {
        let metadata = &known.metadata;
        metadata.producer.producer_id == producer && metadata.partitions.contains(&partition)
    });
    known.next().map(|known| (known.metadata.started, known.metadata.times_out_at()))
}
