//! The choreography within one log: segments, markers, and records that are truncated, deleted or compacted away.

use super::records::{REQUEST, RESPONSE};
use super::{Flight, INCOMING, Mark, Writer, cell};
use crate::geometry::{Curve, Rect};
use crate::parts::{self, Look};
use crate::picture::{Paint, Shape};
use kraftscope_core::beats::Part;
use kraftscope_core::id::{NodeId, NodeKind, Offset, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::view::CellView;
use kraftscope_core::wire::Api;

impl Writer<'_> {
    pub(super) fn log(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        match note {
            Note::LogTruncated { partition, from, to, .. } => {
                self.compare(part, (partition, node), (from.min(to), from.max(to)));
                self.remove((partition, node), (from.min(to), from.max(to)), "truncated");
            }
            Note::SegmentsExpired { partition, from, to, .. } => {
                self.remove((partition, node), (from, to), "expired")
            }
            Note::SegmentsOverSize { partition, from, to, .. } => {
                self.remove((partition, node), (from, to), "over-size")
            }
            Note::SegmentInFuture { partition, base, .. } => self.keep((partition, node), base),
            Note::MetadataLogTruncated { .. } => self.mark(node, &self.say("truncated"), Paint::Bad),
            Note::SegmentRolled { partition, base, .. } => {
                self.mark_records(
                    (partition, node),
                    (base, base.next()),
                    self.say("new-segment"),
                    Paint::Ink,
                    false,
                );
            }
            Note::TransactionMarkerWritten { partition, commit, offset, .. } => {
                let (key, tone) = if commit {
                    ("transaction.committed", Paint::Ok)
                } else {
                    ("transaction.aborted", Paint::Bad)
                };
                let is_said = self.script.marks.iter().any(|mark| mark.label == self.say(key));
                let label = if is_said { String::new() } else { self.say(key) };
                if !self.mark_records((partition, node), (offset, offset.next()), label, tone, false) {
                    self.mark_partition(partition, node, &self.say(key), tone);
                }
            }
            Note::LogCleaned { partition, .. } => self.clean((partition, node)),
            _ => return false,
        }
        true
    }

    /// Points at the record that keeps the segment at `base` from expiring.
    fn keep(&mut self, log: (TopicPartition, NodeId), base: Offset) {
        let copy = self.row(log.0).and_then(|row| row.copies.iter().find(|copy| copy.broker == log.1));
        let newest =
            copy.and_then(|copy| copy.log.segments.iter().find(|segment| segment.base == base)?.newest);
        let is_newest =
            |cell: &&CellView| cell.offset >= base && cell.record.map(|it| it.timestamp) == newest;
        let offset =
            copy.and_then(|copy| copy.log.cells.iter().find(is_newest)).map_or(base, |cell| cell.offset);
        if !self.mark_records(log, (offset, offset.next()), self.say("kept.future"), Paint::Bad, false) {
            self.mark(log.1, &self.say("kept.future"), Paint::Bad);
        }
    }

    /// The exchange in which a follower learns that it has to discard the offsets `from..to`.
    fn compare(&mut self, part: &Part, log: (TopicPartition, NodeId), (from, to): (Offset, Offset)) {
        let Some(via) = part.via.filter(|via| !via.request && via.from.kind() == NodeKind::Broker) else {
            return;
        };
        let last = cell(self.before, log.0, log.1, Offset(to.0.saturating_sub(1)));
        let (question, answer) = match (Api::from_name(via.api), last) {
            (Some(Api::OffsetForLeaderEpoch), Some(last)) => {
                (self.end.count("ask.epoch", last.epoch), "ends-at")
            }
            (Some(Api::Fetch), Some(last)) => (self.end.count("fetch.epoch", last.epoch), "differs-at"),
            _ => return,
        };
        self.message((log.1, via.from), REQUEST, question, (Paint::Blue, false), via.api);
        if !self.start.has_direct_way(log.1, via.from) {
            let label = self.end.count(answer, from);
            return self.tell(
                (via.from, log.1),
                (RESPONSE.0, INCOMING.1),
                label,
                (Paint::Blue, true),
                via.api,
            );
        }
        let slots = self.start.slot(log.0, log.1, from).zip(self.start.slot(log.0, via.from, from));
        if let Some((own, leader)) = slots.filter(|(own, leader)| own.area != leader.area) {
            let side = if leader.area.y < own.area.y { 0.0 } else { 1.0 };
            let way = Curve::line(leader.area.at(0.0, 1.0 - side), own.area.at(0.0, side));
            let label = self.end.count(answer, from);
            self.fly(Flight {
                way,
                label,
                ..self.flight("copy", Paint::Blue, (RESPONSE.0, INCOMING.1), via.api)
            });
        }
    }

    /// Keeps a crossed-out image of records that are gone.
    fn ghost(&mut self, log: (TopicPartition, NodeId), cell: &CellView) -> Option<Rect> {
        let area = self.end.slot(log.0, log.1, cell.offset)?.area;
        if self.script.covered.contains(&area) {
            return Some(area);
        }
        self.script.covered.push(area);
        let mut shapes = vec![Shape::rect(area, 7.0, Paint::Panel)];
        shapes.extend(
            parts::record(self.end, area, cell, Look { committed: true, ..Look::default() }).into_iter().map(
                |shape| {
                    let opacity = shape.opacity * 0.7;
                    shape.faded(opacity)
                },
            ),
        );
        self.script.marks.push(Mark {
            near: area,
            label: String::new(),
            tone: Paint::Bad,
            shapes,
            follows: None,
        });
        Some(area)
    }

    pub(super) fn remove(&mut self, log: (TopicPartition, NodeId), (from, to): (Offset, Offset), key: &str) {
        let before = self.before;
        for offset in from.0.max(to.0.saturating_sub(u64::from(crate::CELLS)))..to.0 {
            cell(before, log.0, log.1, Offset(offset)).and_then(|cell| self.ghost(log, cell));
        }
        if !self.mark_records(log, (from, to), self.say(key), Paint::Bad, true) {
            self.mark(log.1, &self.say(key), Paint::Bad);
        }
    }

    /// Each record that the cleaner removes points at the newer one with its key.
    fn clean(&mut self, log: (TopicPartition, NodeId)) {
        let copy = self.row(log.0).and_then(|row| row.copies.iter().find(|copy| copy.broker == log.1));
        let (mut label, mut newer_label) = (self.say("cleaned"), self.say("newer"));
        if let Some(cleaner) = self.end.cleaner {
            self.mark_area(cleaner, String::new(), Paint::Bad);
        }
        for gone in copy.iter().flat_map(|copy| &copy.log.cells).filter(|cell| cell.removed) {
            let Some(old) = cell(self.before, log.0, log.1, gone.offset).filter(|old| !old.removed) else {
                continue;
            };
            let Some(area) = self.ghost(log, old) else { continue };
            let has_expired = old.tombstone && gone.replaced_by.is_none();
            let text = if has_expired { self.say("tombstone.expired") } else { std::mem::take(&mut label) };
            self.mark_records(log, (gone.offset, gone.offset.next()), text, Paint::Bad, true);
            // The next record with this key may have been removed as well.
            let next =
                |old: &&CellView| copy?.log.cells.iter().find(|cell| Some(cell.offset) == old.replaced_by);
            let survivor = std::iter::successors(Some(gone), next).find(|cell| !cell.removed);
            if let Some(newer) = survivor.and_then(|cell| self.start.slot(log.0, log.1, cell.offset)) {
                let (from, to) = (area.at(0.8, 0.0), newer.area.at(0.2, 0.0));
                let way = Curve::bent(
                    from,
                    to,
                    0.0,
                    if area.h < 70.0 { -30.0 } else { -60.0 - (to.x - from.x) * 0.04 },
                );
                let label = std::mem::take(&mut newer_label);
                self.fly(Flight { way, label, ..self.flight("newer", Paint::Blue, INCOMING, "") });
            }
        }
        if self.script.covered.is_empty() {
            self.mark(log.1, &label, Paint::Bad);
        }
    }
}
