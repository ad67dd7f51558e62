//! The conditions of the sentences about lost, duplicated and unreplicated records.

use super::{PRODUCER, Truth};
use kraftscope_core::config::Acks;
use kraftscope_core::note::Note;
use kraftscope_core::view::ReplicaRole;
use std::collections::BTreeSet;
use test_support::sentences::Sentence;

impl Truth<'_> {
    pub(super) fn records(&self, name: &str, said: &Sentence) -> Option<bool> {
        // Until a crashed leader serves again, the others keep what it has lost.
        let is_vacant = self.row().leader.is_none_or(|node| self.copy(node).role == ReplicaRole::Offline);
        let holders = self.row().copies.iter().filter(|copy| copy.is_true_leader || is_vacant);
        let records = holders.flat_map(|copy| &copy.log.cells).filter_map(|cell| cell.record);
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
            _ => return None,
        })
    }
}
