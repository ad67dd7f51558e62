//! The moment from which a picture of the cluster shows how the run ends.

use super::open_writes::open_writes;
use super::records::{duplicates, lost_records, single_copies};
use super::state::{leader, log_of, producer, working_controller};
use super::{Account, NOTICEABLE};
use crate::history::Replay;
use crate::sim::Sim;
use kraftscope_protocol::id::{NodeKind, NodeList, StepId, TopicPartition};

/// How far the writes to a partition have got.
#[derive(PartialEq)]
struct Writes {
    has_open: bool,
    has_late: bool,
    /// The number of failed records, in any partition.
    failed: u32,
    /// The replicas whose logs end where the leader's does.
    complete: NodeList,
    is_committed: bool,
}

impl Account<'_> {
    /// The first event from `earliest` on at which the cluster has its final controller and running processes. For a
    /// partition, its leader, its ISR and its lost, repeated and failed records must also be final, and a record may be
    /// waiting or uncopied only if one is at the end. Its longest wait must have begun.
    pub fn evidence(&self, partition: Option<TopicPartition>, earliest: StepId) -> StepId {
        let last = self.history.sim();
        let state = |sim: &Sim| {
            let isr = |own| sim.world().registration(own).map(|found| found.isr.sorted());
            let controller = (sim.world().active_controller(), working_controller(sim));
            (controller, partition.map(|own| (leader(sim, own), isr(own), Writes::of(sim, own))))
        };
        let records = |sim: &Sim| {
            partition.map(|own| (lost_records(sim).count(), duplicates(sim, own), single_copies(sim, own)))
        };
        let has_final_health =
            |sim: &Sim| sim.world().slots.iter().all(|slot| slot.health == last.world().health(slot.id));
        let wait = partition.and_then(|own| self.longest_wait(own)).filter(|wait| wait.span() >= NOTICEABLE);
        let has_waited = |sim: &Sim| wait.is_none_or(|wait| sim.now() >= wait.start.time + NOTICEABLE);
        let final_state = state(last);
        let final_records = records(last);
        let mut replay = Replay::after(self.history, earliest);
        // Only an event with a note can change the records.
        let mut is_unchecked = true;
        while replay.event() < self.history.event() {
            if is_unchecked
                && has_waited(replay.sim())
                && state(replay.sim()) == final_state
                && has_final_health(replay.sim())
            {
                if records(replay.sim()) == final_records {
                    break;
                }
                is_unchecked = false;
            }
            if !replay.advance(self.history) {
                break;
            }
            is_unchecked |= !replay.step().notes.is_empty();
        }
        replay.event()
    }
}

impl Writes {
    fn of(sim: &Sim, partition: TopicPartition) -> Writes {
        let world = sim.world();
        let open = open_writes(sim).filter(|write| write.partition.is_none_or(|own| own == partition));
        let oldest = open.map(|write| write.since).min();
        let producers = world.of_kind(NodeKind::Producer).filter_map(|slot| producer(sim, slot.id));
        let leader = leader(sim, partition);
        let end_of = |node| Some(log_of(sim, node, partition)?.end());
        let hw_of = |node| Some(world.process(node)?.broker()?.replicas.partition(partition)?.hw);
        let end = leader.and_then(end_of);
        let replicas = world.registration(partition).map(|found| found.replicas).unwrap_or_default();
        Writes {
            has_open: oldest.is_some(),
            has_late: oldest.is_some_and(|since| sim.now().since(since) >= NOTICEABLE),
            failed: producers.map(|producer| producer.failed).sum(),
            complete: replicas.iter().filter(|node| end_of(*node) == end).collect(),
            is_committed: leader.and_then(hw_of) == end,
        }
    }
}
