//! The choreography within one log: segments, markers, and records that are truncated, deleted or compacted away.

use super::writer::{Writer, cell, copy};
use super::{Message, Phase, Replacement, Target, Token};
use crate::picture::Paint;
use crate::picture::place::{Place, Records, Replica};
use kraftscope_core::beats::Part;
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::view::CellView;
use kraftscope_core::wire::Api;

impl Writer<'_> {
    pub(super) fn log(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let stage = self.stage;
        let replica = |partition| Replica { partition, broker: node };
        match note {
            Note::LogTruncated { partition, from, to, .. } => {
                let records = replica(partition).records(from.min(to), from.max(to));
                self.remove(records, stage.count("truncates-to", records.from));
                self.find_divergence(part, records);
            }
            Note::SegmentsExpired { partition, from, to, .. } => {
                self.remove(replica(partition).records(from, to), stage.text("expired"));
            }
            Note::SegmentsOverSize { partition, from, to, .. } => {
                self.remove(replica(partition).records(from, to), stage.text("over-size"));
            }
            Note::SegmentInFuture { partition, base, .. } => {
                let offset = self.newest_record(replica(partition), base).unwrap_or(base);
                self.mark_records(replica(partition).record(offset), stage.text("kept.future"), Paint::Bad);
            }
            Note::SegmentRolled { partition, base, .. } => {
                self.mark_records(replica(partition).record(base), stage.text("new-segment"), Paint::Ink);
            }
            Note::TransactionMarkerWritten { partition, commit, offset, .. } => {
                let key = if commit { "transaction.committed" } else { "transaction.aborted" };
                let tone = if commit { Paint::Ok } else { Paint::Bad };
                self.mark_records(replica(partition).record(offset), stage.text(key), tone);
            }
            Note::LogCleaned { partition, .. } => self.clean(replica(partition)),
            _ => return false,
        }
        true
    }

    /// The record that keeps the segment at `base` from expiring.
    fn newest_record(&self, replica: Replica, base: Offset) -> Option<Offset> {
        let log = &copy(self.after, replica)?.log;
        let newest = log.segments.iter().find(|segment| segment.base == base)?.newest;
        let is_newest =
            |cell: &&CellView| cell.offset >= base && cell.record.map(|record| record.timestamp) == newest;
        log.cells.iter().find(is_newest).map(|cell| cell.offset)
    }

    /// The exchange in which a follower learns that it has to discard these records.
    fn find_divergence(&mut self, part: &Part, records: Records) {
        let Some(via) = part.via.filter(|via| !via.request && via.from.kind() == NodeKind::Broker) else {
            return;
        };
        if !via.is(Api::OffsetForLeaderEpoch) && !via.is(Api::Fetch) {
            return;
        }
        let follower = records.replica;
        let leader = Replica { broker: via.from, ..follower };
        self.send(Message::new(follower, leader, Phase::Request, Paint::Blue, via.api).with(Token::Question));
        let last_epoch = cell(self.before, follower, records.last()).map(|cell| cell.epoch);
        // The leader answers with its latest epoch that is not newer than the follower's last one.
        let cells = copy(self.after, leader).into_iter().flat_map(|copy| &copy.log.cells);
        let last_of_epoch = cells.rev().find(|cell| Some(cell.epoch) <= last_epoch);
        let named = last_of_epoch.map(|cell| (cell.epoch, cell.offset.next()));
        let epoch_end = self.beat.divergence(part).or(named.filter(|(_, end)| *end >= records.from));
        let text = match epoch_end {
            Some((epoch, end)) => {
                self.stage.fill("epoch-ends", &[("epoch", epoch.to_string()), ("n", end.to_string())])
            }
            None => self.stage.count("differs-at", records.from),
        };
        let end = epoch_end.map_or(records.from, |(_, end)| end);
        let answer = Message::new(leader, follower, Phase::Response, Paint::Blue, via.api);
        self.announce(answer.with(Token::number(end.0)), text);
    }

    /// Shows these records as removed, and labels their replica.
    pub(super) fn remove(&mut self, records: Records, text: String) {
        let before = self.before;
        if copy(self.after, records.replica).is_some_and(|copy| copy.log.end < records.to) {
            self.script.truncated.push(records.replica);
        }
        for old in records.offsets().filter_map(|offset| cell(before, records.replica, offset)) {
            // A Raft follower truncates and appends in one step, and the new record needs the cell.
            if cell(self.after, records.replica, old.offset).is_none_or(|new| new.epoch == old.epoch) {
                self.highlight(Target::Removed(records.replica, *old), Paint::Bad);
            }
        }
        self.label(records.replica, text, Paint::Bad);
    }

    /// Shows each record that the cleaner removes, and points at the newer one with its key.
    fn clean(&mut self, replica: Replica) {
        self.highlight(Target::Place(Place::Cleaner), Paint::Bad);
        self.label(replica, self.stage.text("cleaned"), Paint::Bad);
        let after = self.after;
        let cells = copy(after, replica).into_iter().flat_map(|copy| &copy.log.cells);
        for gone in cells.filter(|cell| cell.removed) {
            let Some(old) = cell(self.before, replica, gone.offset).filter(|old| !old.removed) else {
                continue;
            };
            self.highlight(Target::Removed(replica, *old), Paint::Bad);
            if old.tombstone && gone.replaced_by.is_none() {
                self.label(replica, self.stage.text("tombstone.expired"), Paint::Bad);
            }
            // The next record with this key may have been removed as well.
            let mut versions =
                std::iter::successors(Some(gone), |old| cell(after, replica, old.replaced_by?));
            if let Some(survivor) = versions.find(|cell| !cell.removed) {
                self.script.replacements.push(Replacement {
                    replica,
                    old: gone.offset,
                    new: survivor.offset,
                });
                self.mark_records(replica.record(survivor.offset), self.stage.text("newer"), Paint::Blue);
            }
        }
    }
}
