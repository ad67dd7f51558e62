//! The tally on a record that waits for its commit: which replicas have it, as far as its leader knows.

use super::lane::LaneAreas;
use super::ports::TOKEN_WIDTH;

use super::{shows_election, shows_isr};
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::landmarks::Landmark;
use crate::parts::strip::Strip;
use crate::parts::tally;
use crate::picture::layout::{extent, radius, space};
use crate::picture::{Layer, Paint, Shape};
use crate::text::bold_width_of;
use kraftscope_core::beats::{Kind, Subject};
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{Health, PartitionView, ReplicaRole, ReplicaView};
use kraftscope_words::Sign;

pub(super) const HEIGHT: f64 = 22.0;
const CHIP_WIDTH: f64 = 30.0;
/// The tip that points at the record.
const POINTER: &str = "M0-12 14 0H-14Z";

pub(super) struct Confirmations {
    partition: TopicPartition,
    leader: NodeId,
    offset: Offset,
    is_committed: bool,
    /// The replicas that count, and whether each has confirmed the record.
    seats: Vec<(NodeId, bool)>,
    /// How many are needed, unless that is all of them: a Raft majority, or a minimum that the ISR is short of.
    needed: Option<usize>,
}

/// Whether the lesson has introduced what a commit waits for.
pub(super) fn are_taught(scene: &Scene<'_, '_>) -> bool {
    (shows_isr(scene) || shows_election(scene)) && scene.shows(Sign::HighWatermark)
}

impl Confirmations {
    /// A leader's count for the record that the beat commits, or else for the one that it waits for.
    pub(super) fn of(
        scene: &Scene<'_, '_>,
        row: &PartitionView,
        copy: &ReplicaView,
    ) -> Option<Confirmations> {
        let is_leading =
            copy.role == ReplicaRole::Leader && copy.health == Health::Up && !scene.is_peer(copy.broker);
        // Beside the votes, it would look like a second election.
        let is_election = scene.beat.is_some_and(|beat| matches!(beat.kind, Kind::Elected | Kind::Ballot));
        // It would still wait for the replica that leaves the ISR. The Cluster scene says how many are left instead.
        let is_isr_change =
            scene.stage.subject == Subject::Cluster && scene.beat.is_some_and(|beat| beat.kind == Kind::Isr);
        if !is_leading || is_election || is_isr_change || row.replicas.len() < 2 || !are_taught(scene) {
            return None;
        }
        let hw = copy.log.hw?;
        let offset = match committed_in_beat(scene, row, copy.broker) {
            Some(offset) if offset < copy.log.end => offset,
            _ if hw >= copy.log.end => return None,
            // A Raft leader does not commit an older epoch's entry by counting its copies.
            _ if let Some(raft) = &copy.raft => {
                copy.log.cells.iter().find(|cell| cell.offset >= hw && cell.epoch == raft.epoch)?.offset
            }
            _ => hw,
        };
        let mut seats = vec![(copy.broker, true)];
        let needed = if let Some(raft) = &copy.raft {
            let followers = raft.progress.iter().filter(|follower| follower.broker != copy.broker);
            seats.extend(followers.map(|follower| (follower.broker, follower.matched > offset)));
            Some(seats.len() / 2 + 1)
        } else {
            let followers = copy.followers.iter().filter(|follower| follower.counts);
            seats.extend(followers.map(|follower| (follower.broker, follower.leo > Some(offset))));
            let is_stuck = offset >= hw && seats.iter().all(|seat| seat.1);
            Some(row.min_isr as usize).filter(|minimum| is_stuck && seats.len() < *minimum)
        };
        // A seat is not taken before its confirmation has been seen arriving.
        for (follower, has_confirmed) in &mut seats[1..] {
            *has_confirmed &= offset < hw || !is_still_to_confirm(scene, *follower, offset);
        }
        seats.order();
        Some(Confirmations {
            partition: row.partition,
            leader: copy.broker,
            offset,
            is_committed: offset < hw,
            seats,
            needed,
        })
    }

    /// Draws it just below its record, or with that record's offset if the log has scrolled past it.
    pub(super) fn draw_in_lane(&self, canvas: &mut Canvas<'_>, lane: &LaneAreas, strip: Strip) -> Rect {
        let mut line = Rect { y: lane.shelf.bottom() + 1.0, h: HEIGHT, ..lane.records };
        // The leader's slot reaches below its shelf.
        line.cut_left((lane.slot_end() + space::HAIR - line.x).max(0.0));
        self.draw(canvas, line, strip.shows(self.offset).then(|| strip.cell(self.offset, line)))
    }

    /// The long title if it fits, because bare numbers below a log could be read as offsets, or as confirmations.
    fn title(&self, canvas: &Canvas<'_>, width: f64) -> String {
        // A number would seem to contradict the minimum in the title of the ISR.
        let long = match self.needed {
            Some(needed) => canvas.stage.count("confirmed-by.needed.long", needed),
            None => canvas.stage.text("confirmed-by.all"),
        };
        match self.needed {
            _ if bold_width_of(&long, canvas.fonts.small) <= width => long,
            Some(needed) => canvas.stage.count("confirmed-by.needed", needed),
            None => canvas.stage.text("confirmed-by"),
        }
    }

    fn describe(&self, canvas: &Canvas<'_>) -> String {
        let title = canvas.stage.fill(
            "say.confirmations",
            &[("label", self.title(canvas, f64::MAX)), ("n", self.offset.to_string())],
        );
        canvas.stage.answers(
            title,
            self.seats.iter().map(|&(broker, has_confirmed)| (broker, has_confirmed.then_some(true))),
        )
    }

    /// Draws it on a line, where it points at `record`, and returns its area.
    pub(super) fn draw(&self, canvas: &mut Canvas<'_>, line: Rect, record: Option<Rect>) -> Rect {
        let size = canvas.fonts.small;
        let chips_width = extent(self.seats.len(), CHIP_WIDTH, space::HAIR);
        let mut title = match record {
            Some(_) => self.title(canvas, line.w - space::WIDE - chips_width - TOKEN_WIDTH / 2.0),
            None => canvas.stage.count("confirmed-by.offset", self.offset),
        };
        let mut width = bold_width_of(&title, size) + space::WIDE + chips_width;
        if width > line.w {
            title.clear();
            width = chips_width + space::TIGHT;
        }
        // With a title of another length, it fades, or its seats would slide over the words.
        let key = format!("tally {} of offset {} {}", self.leader, self.offset, title.len());
        let x = record.map_or(line.x, |cell| (cell.right() - width).max(line.x));
        let area = Rect { x, w: width, ..line };
        let tone = if self.is_committed { Paint::Ok } else { Paint::Blue };
        let mut shapes = vec![
            Shape::rect(area, radius::RECORD, Paint::Panel).edged(tone, 1.0),
            Shape::text(area.at(0.0, 0.5).by(space::NORMAL, 0.0), title, size, tone).bold(),
        ];
        shapes.extend(record.map(|cell| Shape::icon(POINTER, cell.at(0.5, 0.0), 0.4, tone)));
        canvas.landmark(Landmark::HighWatermark(self.partition), area);
        canvas.add(key.clone(), Layer::Front, Some(self.leader), shapes);
        canvas.explain(self.leader, |canvas| self.describe(canvas));
        let chips = area.inset(space::HAIR, space::HAIR).cut_right(chips_width);
        // Each seat is an item, so that the others stay when the ISR shrinks.
        for (&(broker, has_confirmed), chip) in
            self.seats.iter().zip(chips.columns(self.seats.len(), space::HAIR))
        {
            let shapes = tally::chip(canvas, chip, broker, has_confirmed.then_some(true), true);
            canvas.add(format!("{key} seat {broker}"), Layer::Front, Some(self.leader), shapes.into());
            canvas.explain(self.leader, |canvas| self.describe(canvas));
        }
        area
    }
}

/// The last record that a leader commits in a beat about a commit or its cause.
fn committed_in_beat(scene: &Scene<'_, '_>, row: &PartitionView, leader: NodeId) -> Option<Offset> {
    let beat = scene.beat.filter(|beat| matches!(beat.kind, Kind::Commit | Kind::Isr | Kind::Fence))?;
    let ends = beat.notes().filter_map(|(node, note)| match note {
        Note::HighWatermarkAdvanced { partition, to, .. } | Note::RaftCommitted { partition, to, .. }
            if node == leader && partition == row.partition =>
        {
            Some(to.0)
        }
        _ => None,
    });
    ends.max()?.checked_sub(1).map(Offset)
}

/// Whether the beat has only just given a follower this record, or is about to show its confirmation.
fn is_still_to_confirm(scene: &Scene<'_, '_>, follower: NodeId, offset: Offset) -> bool {
    let Some(beat) = scene.beat else { return false };
    let is_copy = |(node, note)| {
        node == follower && matches!(note, Note::RecordsReplicated { base, .. } if base <= offset)
    };
    match beat.kind {
        Kind::Replicate => beat.notes().any(is_copy),
        Kind::Commit => {
            scene.script.messages.iter().any(|message| message.trip.from.node() == Some(follower))
        }
        _ => false,
    }
}
