//! The final state of a run: the logs, the remaining consumers, and the partitions whose guarantees are void.

use super::WrittenRecord;
use crate::converge::leader_for_clients;
use crate::heal::Core;
use kraftscope_core::group::coordinator::OFFSETS_TOPIC;
use kraftscope_core::id::{NodeId, Offset, StepId, TopicPartition};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::process::Process;
use kraftscope_core::record::{Entry, Record};
use kraftscope_core::scenario::truth;
use kraftscope_core::sim::Sim;
use kraftscope_core::transaction::TRANSACTIONS_TOPIC;
use kraftscope_core::world::Slot;

/// A leader's log once the cluster has converged. It includes records above the high watermark, because a leader with
/// fewer than `min.insync.replicas` replicas cannot advance its high watermark but still has every committed record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct FinalLog {
    /// The log start offset.
    pub start: Offset,
    /// The records, starting at `start`.
    pub records: Vec<WrittenRecord>,
    /// The high watermark. Consumers can read the records below it.
    pub hw: Offset,
}

impl FinalLog {
    /// The log end offset.
    pub fn end(&self) -> Offset {
        self.start.plus(self.records.len() as u64)
    }

    /// Whether a producer's record is at this offset. Consumers never receive control records.
    pub(super) fn has_data_at(&self, offset: Offset) -> bool {
        self.get(offset).is_some_and(|record| record.producer != NodeId(0))
    }

    /// The record at this offset.
    pub(crate) fn get(&self, offset: Offset) -> Option<WrittenRecord> {
        let place = offset.0.checked_sub(self.start.0)?;
        self.records.get(place as usize).copied()
    }
}

/// The final state of a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionEnd {
    /// The partition.
    pub id: TopicPartition,
    /// The event at which its guarantees became void. No invariant applies after that.
    pub void: Option<StepId>,
    /// The final log, or `None` if the partition has no leader or the run ended during the storm.
    pub log: Option<FinalLog>,
}

/// A consumer that is still present at the end, and a partition that it reads.
pub type Reader = (NodeId, TopicPartition);

/// The final state of every partition. `core` is the set of healed nodes, if the cluster has converged.
pub fn ends(sim: &Sim, core: Option<&Core>) -> Vec<PartitionEnd> {
    let void = |id| sim.checker()?.void().find(|(void, _)| *void == id).map(|(_, why)| why.event());
    let nothing = Image::default();
    let image = truth(sim).unwrap_or(&nothing);
    image
        .partitions
        .iter()
        .filter(|(id, _)| !is_internal(image, **id))
        .map(|(&id, found)| PartitionEnd {
            id,
            void: void(id).map(|event| event.unwrap_or_default()),
            log: core.and_then(|core| final_log(sim, id, leader_for_clients(sim.world(), core, id, found)?)),
        })
        .chain(forgotten(sim, image))
        .collect()
}

/// Void partitions that no running node knows about. Without an active controller only brokers have metadata, and a
/// broker that has just started has none.
fn forgotten<'a>(sim: &'a Sim, image: &'a Image) -> impl Iterator<Item = PartitionEnd> + 'a {
    let void = sim.checker().into_iter().flat_map(|checker| checker.void());
    void.filter(|(id, _)| !image.partitions.contains_key(id)).map(|(id, why)| PartitionEnd {
        id,
        void: Some(why.event().unwrap_or_default()),
        log: None,
    })
}

/// Whether this is an internal partition that brokers write to. Client guarantees do not apply to it.
pub(crate) fn is_internal(image: &Image, id: TopicPartition) -> bool {
    image
        .topics
        .get(&id.topic)
        .is_some_and(|topic| matches!(topic.name.as_str(), OFFSETS_TOPIC | TRANSACTIONS_TOPIC))
}

/// The consumers at the end of the run, and the partitions they read. A consumer that is still waiting for its starting
/// offset, or has paused a partition to revoke it, is excluded; a healed cluster only converges in those states if no
/// broker can answer it ([`crate::converge`]).
pub fn readers(sim: &Sim) -> Vec<Reader> {
    let Some(image) = truth(sim) else { return Vec::new() };
    let reads = |slot: &Slot| match &slot.process {
        Some(Process::Consumer(consumer)) => {
            let wanted = image.topics.iter().filter(|(_, topic)| consumer.spec.topics.contains(&topic.name));
            let topics: Vec<_> = wanted.map(|(&id, _)| id).collect();
            // In a group, a partition is read by the member that owns it at the end.
            let has = |id: &TopicPartition| {
                consumer.membership.as_ref().is_none_or(|group| group.owned.contains(id))
                    && !consumer.is_revoking(*id)
            };
            let begun = |id: &TopicPartition| {
                consumer.positions.get(id).is_none_or(|position| !position.awaits_reset())
            };
            // A read_committed consumer is finished once it reaches the first open transaction.
            let waits = |id: &TopicPartition| {
                let at = consumer.positions.get(id).and_then(|position| position.offset);
                consumer.reads_committed()
                    && at.is_none_or(|at| last_stable(sim, *id).is_none_or(|end| at >= end))
            };
            let reads =
                |id: &TopicPartition| topics.contains(&id.topic) && has(id) && begun(id) && !waits(id);
            let partitions = image.partitions.keys().filter(|id| reads(id));
            partitions.map(|&id| (slot.id, id)).collect()
        }
        _ => Vec::new(),
    };
    sim.world().slots.iter().flat_map(reads).collect()
}

fn last_stable(sim: &Sim, id: TopicPartition) -> Option<Offset> {
    let (leader, _) = sim.world().leader_of(id)?;
    let replicas = &sim.world().process(leader?).and_then(Process::broker)?.replicas;
    Some(replicas.disk.replicas.get(&id)?.last_stable_offset(replicas.partition(id)?.hw))
}

fn final_log(sim: &Sim, id: TopicPartition, leader: NodeId) -> Option<FinalLog> {
    let replicas = &sim.world().process(leader).and_then(Process::broker)?.replicas;
    let hw = replicas.partition(id).filter(|partition| partition.is_leader())?.hw;
    let log = &replicas.disk.replicas.get(&id)?.log;
    let written = |entry: &Entry<Record>| WrittenRecord {
        epoch: entry.epoch,
        // A transaction marker has no producer, like a Raft leader's first entry.
        producer: if entry.body.is_control() { NodeId(0) } else { entry.body.producer },
        value: entry.body.value,
    };
    let records = log.singles(log.start(), log.end()).map(|(_, entry)| written(&entry)).collect();
    Some(FinalLog { start: log.start(), records, hw })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::{act, aged, pass};
    use kraftscope_core::mode::Mode;
    use kraftscope_core::node::Loss;
    use kraftscope_core::time::Span;
    use kraftscope_core::world::action::Action;
    use kraftscope_core::world::genesis::Genesis;

    #[test]
    fn a_partition_stays_void_when_no_running_node_knows_it() {
        let mut genesis = Genesis { controllers: 1, ..Genesis::default() };
        genesis.settings.features.elr = false;
        let mut sim = aged(genesis, Span::secs(10));
        for number in 1..=3 {
            act(&mut sim, Action::ReplaceDisk(NodeId::broker(number)));
        }
        for number in 1..=3 {
            act(&mut sim, Action::Start(NodeId::broker(number)));
        }
        pass(&mut sim, Span::secs(60));
        let voided = |sim: &Sim| ends(sim, None).iter().filter(|end| end.void.is_some()).count();
        let before = voided(&sim);
        assert!(before > 0);
        for node in [NodeId::broker(1), NodeId::broker(2), NodeId::broker(3), NodeId::controller(1)] {
            act(&mut sim, Action::Crash(node, Loss::Nothing));
        }
        assert!(truth(&sim).is_none());
        assert_eq!(voided(&sim), before);
    }

    /// Source: Raft paper, section 8: a leader without a majority stays leader but serves no reads.
    #[test]
    fn a_group_has_a_final_log_if_its_majority_is_healed() {
        let sim = aged(Genesis::default().in_mode(Mode::KafkaRaft), Span::secs(10));
        let brokers = |numbers: &[u16]| Core {
            members: numbers.iter().map(|&number| NodeId::broker(number)).collect(),
            dead: Vec::new(),
        };
        let id = *truth(&sim).expect("a controller is active").partitions.keys().next().expect("a partition");
        let (leader, _) = sim.world().raft_leader(id).expect("a leader was elected");
        let logs = |core: &Core| ends(&sim, Some(core)).iter().filter(|end| end.log.is_some()).count();
        let all = ends(&sim, None).len();
        assert_eq!(logs(&brokers(&[1, 2, 3])), all);
        assert_eq!(logs(&brokers(&[leader.number()])), 0);
    }

    /// Source: `OffsetFetcher.resetPositionsIfNeeded`, KIP-207: the leader may return `OFFSET_NOT_AVAILABLE`
    /// indefinitely.
    #[test]
    fn a_consumer_counts_as_reading_once_it_has_a_position() {
        let mut sim = Sim::new(Genesis::default()).expect("the genesis is valid");
        let asking = |sim: &Sim| {
            let asks = |slot: &Slot| match &slot.process {
                Some(Process::Consumer(consumer)) => consumer.positions.values().any(|at| at.awaits_reset()),
                _ => false,
            };
            sim.world().slots.iter().find(|slot| asks(slot)).map(|slot| slot.id)
        };
        while asking(&sim).is_none() && sim.step().is_some() {}
        let consumer = asking(&sim).expect("the consumer is still looking up its position");
        assert!(readers(&sim).iter().all(|(reader, _)| *reader != consumer));
        pass(&mut sim, Span::secs(10));
        assert!(readers(&sim).iter().any(|(reader, _)| *reader == consumer));
    }
}
