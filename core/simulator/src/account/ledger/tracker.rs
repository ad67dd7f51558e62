//! Builds a ledger from the events of a run.

use super::partition::Partitions;
use super::reading::Readers;
use super::sending::Sender;
use super::status::Origin;
use super::totals::Totals;
use super::transit::Transit;
use super::{HarmCause, Ledger};
use crate::account::state::producer;
use crate::history::{History, Position, Replay};
use crate::sim::Sim;
use crate::world::action::Action;
use crate::world::step::Step;
use kraftscope_protocol::id::{NodeId, NodeKind, StepId, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::Time;

/// A ledger covers the whole run if at most this many events precede its start.
const MAX_EARLIER_EVENTS: u64 = 40_000;
/// Otherwise it begins at least this many events earlier, to know the causes of what happens soon after the start.
const LEAD_IN_EVENTS: u64 = 10_000;

/// Follows every record through a run. It must observe each event, in order.
#[derive(Clone, Debug)]
pub struct LedgerTracker {
    since: Option<Time>,
    partitions: Partitions,
    /// For each broker, the number of its logs and the last of them. No note reports that a replica is deleted.
    hosted: ShortMap<NodeId, (usize, Option<TopicPartition>)>,
    senders: ShortMap<NodeId, Sender>,
    transit: Transit,
    readers: Readers,
}

impl Ledger {
    /// Replays a run up to its cursor. The harms are those after `start`.
    pub fn of(history: &History, start: Position) -> Ledger {
        let (mut tracker, mut replay) = LedgerTracker::until(history, start.event.min(history.event()));
        while replay.event() < history.event() && replay.advance(history) {
            tracker.observe(replay.sim(), replay.step());
        }
        tracker.finish(replay.sim(), start)
    }
}

impl LedgerTracker {
    /// A tracker that has followed a run up to this event, and its replay.
    pub(in crate::account) fn until(history: &History, event: StepId) -> (LedgerTracker, Replay) {
        let first = if event.0 > MAX_EARLIER_EVENTS { event.0 - LEAD_IN_EVENTS } else { 0 };
        let mut sim = Replay::near(history, StepId(first)).into_sim();
        sim.stop_checking();
        let mut replay = Replay::new(sim);
        // The result must not depend on which snapshots the history has kept.
        while replay.event().0 < first && replay.advance_or_simulate(history) {}
        let mut tracker = LedgerTracker::new(replay.sim());
        while replay.event() < event && replay.advance_or_simulate(history) {
            tracker.observe(replay.sim(), replay.step());
        }
        (tracker, replay)
    }

    /// Starts at any point of a run, with the records that the logs and the clients have there.
    pub fn new(sim: &Sim) -> LedgerTracker {
        let at = Position { event: sim.event(), time: sim.now() };
        let mut partitions = Partitions::default();
        let producers = || sim.world().of_kind(NodeKind::Producer);
        let running = producers().filter_map(|slot| producer(sim, slot.id));
        let senders = running.map(|producer| (producer.id, Sender::new(producer, &mut partitions))).collect();
        let mut transit = Transit::new(sim, &mut partitions);
        partitions.seed(sim, at);
        transit.give_up_stranded(sim, &mut partitions);
        let readers = Readers::new(sim, at, &mut partitions);
        let since = producers().any(|slot| slot.incarnation.0 > 0).then_some(at.time);
        LedgerTracker { since, partitions, hosted: ShortMap::new(), senders, transit, readers }
    }

    /// Applies an event. `sim` is the cluster just after it.
    pub fn observe(&mut self, sim: &Sim, step: &Step) {
        let at = Position { event: step.event, time: step.time };
        if let Some(Action::FailDisk(broker, _)) = step.action {
            self.partitions.check_disk(sim, broker, Origin::new(at, HarmCause::BrokenDisk { broker }));
        }
        if let Some(node) = step.node {
            if node.kind() == NodeKind::Broker {
                self.check_disk(sim, node, &step.notes, at);
            }
            let partitions = &mut self.partitions;
            for note in &step.notes {
                partitions.observe(sim, node, note, at);
                self.readers.on_note(node, note, at, partitions);
            }
            if node.kind() == NodeKind::Producer {
                self.senders.entry(node).or_default().observe(sim, step, partitions, &mut self.transit);
            }
            if node.is_client() {
                self.readers.observe(sim, node, &step.notes, at, partitions);
            }
        }
        self.transit.observe(sim, step, &mut self.partitions);
    }

    fn check_disk(&mut self, sim: &Sim, broker: NodeId, notes: &[Note], at: Position) {
        let Some(logs) = sim.world().slot(broker).map(|slot| &slot.logs().replicas) else { return };
        let hosted = (logs.len(), logs.keys().next_back().copied());
        let has_other_logs = self.hosted.insert(broker, hosted) != Some(hosted);
        let cause = notes.iter().find_map(|note| match note {
            Note::Crashed { lost: 1.., .. } => Some(HarmCause::PowerFailure { broker }),
            Note::DiskReplaced { .. } | Note::LogDirReplaced { .. } => Some(HarmCause::EmptyDisk { broker }),
            _ => None,
        });
        // At a start, recovery drops whatever follows a torn write.
        if cause.is_some() || has_other_logs || notes.iter().any(|note| matches!(note, Note::Started { .. }))
        {
            self.partitions.check_disk(sim, broker, Origin { at, cause });
        }
    }

    /// The ledger after the last event, with the harms that came about after `start`. The tracker can then continue.
    /// This visits every range of records, so do not call it after each event.
    pub fn finish(&self, sim: &Sim, start: Position) -> Ledger {
        let mut totals = Totals::new(self.since, start);
        self.senders.values().for_each(|sender| totals.add_unbatched(sender));
        self.partitions.0.iter().for_each(|partition| totals.add_records(partition));
        let names = sim.world().names();
        for (&reader, subscription) in self.readers.subscriptions.iter() {
            totals.add_reader(reader, subscription, &self.partitions, &names);
        }
        totals.finish()
    }
}
