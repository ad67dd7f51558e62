//! The conditions of the sentences about lost, duplicated and unreplicated records.

use super::{PRODUCER, Truth};
use kraftscope_core::config::Acks;
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::note::Note;
use kraftscope_core::view::ReplicaRole;
use std::collections::BTreeSet;
use test_support::sentences::Sentence;

impl Truth<'_> {
    /// The brokers whose log was shorter after a crash than before it.
    fn shortened_by_crash(&self) -> Vec<NodeId> {
        let crashes =
            self.logs().filter(|log| log.event > self.start.event).filter_map(|log| match log.note {
                Note::Crashed { node, .. } => Some((log.event, node)),
                _ => None,
            });
        let is_shorter = |&(event, node): &(StepId, NodeId)| {
            self.cells_before(event.next(), node).len() < self.cells_before(event, node).len()
        };
        crashes.filter(is_shorter).map(|(_, node)| node).collect()
    }

    pub(super) fn records(&self, name: &str, said: &Sentence) -> Option<bool> {
        // Until a crashed leader serves again, the others keep what it has lost.
        let is_vacant = self.row().leader.is_none_or(|node| self.copy(node).role == ReplicaRole::Offline);
        let is_broken = |node| {
            let slot = self.history.sim().world().slot(node);
            slot.is_some_and(|slot| slot.logs().dirs.iter().any(|dir| dir.broken))
        };
        let holders = self
            .row()
            .copies
            .iter()
            .filter(|copy| (copy.is_true_leader || is_vacant) && !is_broken(copy.broker));
        let records = holders.flat_map(|copy| &copy.log.cells).filter_map(|cell| cell.record);
        let has_typed = records.clone().any(|record| !record.payload.is_empty());
        let stored: Vec<u32> =
            records.filter(|record| record.producer == PRODUCER).map(|record| record.value).collect();
        let repeats = (stored.len() - BTreeSet::from_iter(&stored).len()) as u64;
        let sim = self.history.sim();
        // In the runs that delete records on purpose, a record's serial number is its offset.
        let log_start = self.row().leader.map_or(0, |leader| self.copy(leader).log.start.0);
        let lost: Vec<u32> = sim
            .promises()
            .all()
            .filter(|(producer, _)| *producer == PRODUCER)
            .map(|(_, serial)| serial)
            .filter(|serial| !stored.contains(serial) && u64::from(*serial) >= log_start)
            .collect();
        let acks = self.view.producers[0].acks;
        Some(match name {
            "harm.lost" => said.number("n") == lost.len() as u64,
            "typed.kept" => has_typed,
            "typed.lost" => !has_typed,
            "single" => {
                let holders = |record| {
                    self.row()
                        .copies
                        .iter()
                        .filter(|copy| copy.log.cells.iter().any(|cell| cell.record == record))
                        .count()
                };
                let cells = self.copy(said.node("node")).log.cells.iter();
                cells.filter(|cell| cell.acknowledged && holders(cell.record) == 1).count() as u64
                    == said.number("n")
            }
            "risk" => {
                lost.is_empty()
                    && (acks != Acks::All || self.since(|_, note| matches!(note, Note::Crashed { .. })))
            }
            "harm.twice" => said.number("n") == repeats,
            "once" => {
                repeats == 0 && self.since(|_, note| matches!(note, Note::BatchSent { attempt: 2.., .. }))
            }
            "intact" | "intact.open" => lost.is_empty(),
            "saved.flushed" => lost.is_empty() && self.shortened_by_crash().is_empty(),
            "saved.copied" => lost.is_empty() && self.shortened_by_crash().contains(&said.node("node")),
            "saved.in-sync" => {
                let election = self.logs().filter(|log| matches!(log.note, Note::LeaderElected { partition, .. } if partition == self.row().partition)).last()?;
                let before = Replay::before(self.history, election.event).sim().view(0);
                lost.is_empty()
                    && self.leads(said.node("node"))
                    && before.partitions[0].isr.contains(said.node("node"))
            }
            _ => return None,
        })
    }
}
