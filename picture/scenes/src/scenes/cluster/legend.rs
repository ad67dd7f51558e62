//! The line below the picture that explains its signs.

use super::{SMALL, replica, squares};
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, NARROW_BELOW};
use crate::parts::figure::{Figure, Kind, Rank};
use crate::picture::icons::{CROWN, DOT, HEART};
use crate::picture::layout::{space, stroke};
use crate::picture::{Form, Layer, Paint, Shape};
use crate::text::width_of;
use crate::{Stage, parts};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::sort::Order;
use kraftscope_core::view::CellView;
use kraftscope_words::Sign;

/// The height of the line.
pub(super) const HEIGHT: f64 = 28.0;
/// The width of a sign with the space around it.
const SIGN_WIDTH: f64 = 28.0;
/// The sizes of a record, a square and an icon.
const RECORD: f64 = 17.0;
const SQUARE: f64 = 12.0;
const ICON_SCALE: f64 = 0.65;
/// The space after an entry.
const GAP: f64 = 16.0;

/// A sign that the picture uses.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Entry {
    /// An icon, its colour and the key of its meaning.
    Icon(&'static str, Paint, &'static str),
    /// A record in this colour.
    Record(Paint),
    Uncommitted(Paint),
    /// A record that the leader's log does not have.
    Diverged(Paint),
    /// The shelf of a follower that has no room for a sign, and the key of its meaning.
    InSync(&'static str),
    /// The shelf of a replica outside the ISR.
    OutOfSync,
    Watermark,
    /// The records that have scrolled out of view.
    Earlier,
    NoOp,
    /// The hollow figure of a broker that the control plane has excluded, and the key of its meaning.
    Fenced(&'static str),
    /// A record in another colour than the first.
    Epoch(Paint),
    /// The square of a leader or a follower in a tile.
    Square {
        leads: bool,
    },
    /// The square of a partition with a problem: its colour and the key of its meaning.
    Problem(Paint, &'static str),
}

impl Entry {
    const fn key(self) -> &'static str {
        match self {
            Entry::Icon(.., key) | Entry::InSync(key) | Entry::Fenced(key) | Entry::Problem(_, key) => key,
            Entry::Record(_) => "legend.record",
            Entry::Uncommitted(_) => "uncommitted",
            Entry::Diverged(_) => "legend.diverged",
            Entry::OutOfSync => "legend.out-of-sync",
            Entry::Watermark => "hw.name",
            Entry::Earlier => "legend.earlier",
            Entry::NoOp => "legend.no-op",
            Entry::Epoch(_) => "legend.epoch",
            Entry::Square { leads: true } => "legend.leader-square",
            Entry::Square { leads: false } => "legend.follower-square",
        }
    }

    /// Its place on the line, and how readily it is left out where the line is too short.
    fn rank(self) -> (u8, u8) {
        match self {
            Entry::Icon(HEART, ..) => (0, 3),
            Entry::Square { .. } => (1, 0),
            Entry::Icon(CROWN, Paint::Lead, _) => (2, 1),
            Entry::Icon(DOT, ..) | Entry::InSync(_) => (3, 1),
            Entry::Record(_) => (4, 2),
            Entry::Uncommitted(_) => (5, 4),
            Entry::Watermark => (6, 1),
            Entry::Epoch(_) => (6, 1),
            Entry::Earlier => (6, 2),
            Entry::NoOp => (7, 0),
            Entry::Icon(..) | Entry::Fenced(_) | Entry::Diverged(_) | Entry::Problem(..) => (8, 0),
            Entry::OutOfSync => (8, 1),
        }
    }

    fn sign(self, at: Point) -> Vec<Shape> {
        let cell = |paint| Shape::rect(Rect::around(at, RECORD, RECORD), space::TIGHT, paint);
        let letter = |text: &str| Shape::text(at, text, SMALL, Paint::Quiet).centred();
        let square = |paint, leads| {
            let corner = Rect::around(at, SQUARE, SQUARE).at(0.0, 0.0);
            let form = Form::Squares { corner, pitch: SQUARE + space::HAIR, columns: 1, first: 0, count: 1 };
            vec![squares::shape(form, paint, leads)]
        };
        match self {
            Entry::Icon(icon, paint, _) => vec![replica::sign(icon, paint, at, ICON_SCALE)],
            Entry::Record(colour) => vec![cell(colour), letter("n")],
            Entry::Watermark => vec![Shape::rect(Rect::around(at, stroke::MEDIUM, RECORD), 0.0, Paint::Ink)],
            Entry::Uncommitted(colour) => {
                vec![cell(colour), cell(Paint::Hatch).edged(Paint::Blue, stroke::THIN)]
            }
            Entry::Fenced(_) => Figure::new(Kind::Broker)
                .ranked(Rank::Standby)
                .shapes(Rect::around(at, RECORD, RECORD), SMALL),
            Entry::Diverged(colour) => {
                vec![cell(colour).edged(Paint::Bad, stroke::MEDIUM), letter("n")]
            }
            Entry::InSync(_) => {
                let shelf = Rect::around(at, RECORD + space::TIGHT, SQUARE);
                vec![Shape::rect(shelf, space::TIGHT, Paint::OkBed).edged(Paint::Ok, 1.0)]
            }
            Entry::OutOfSync => {
                let shelf = Rect::around(at, RECORD + space::TIGHT, SQUARE);
                vec![parts::ground::outside_isr(Shape::rect(shelf, space::TIGHT, Paint::None))]
            }
            Entry::Earlier => parts::strip::ellipsis(at),
            Entry::NoOp => vec![cell(Paint::Bed), letter("–")],
            Entry::Epoch(colour) => {
                vec![cell(colour), super::log::epoch_corner(Rect::around(at, RECORD, RECORD))]
            }
            Entry::Square { leads } => square(Paint::Ok, leads),
            Entry::Problem(paint, _) => square(paint, true),
        }
    }

    fn width(self, canvas: &Canvas<'_>) -> f64 {
        SIGN_WIDTH + width_of(&canvas.stage.text(self.key()), SMALL) + GAP
    }
}

/// Whether this kind of stage has a legend. A lesson that hides any of its signs introduces them itself.
pub(super) fn suits(stage: &Stage<'_>) -> bool {
    let is_complete = stage.hidden.iter().all(|sign| matches!(sign, Sign::Elr | Sign::Epochs));
    stage.room.0 >= NARROW_BELOW && !stage.viewer.is_pane && is_complete
}

/// The signs that the picture uses.
#[derive(Debug, Default)]
pub(super) struct Legend {
    entries: Vec<Entry>,
    /// Whether a record is uncommitted. That sign is listed in any case, but only then kept on a short line.
    has_uncommitted: bool,
}

impl Legend {
    pub(super) fn note(&mut self, entry: Entry) {
        if self.entries.iter().all(|known| known.key() != entry.key()) {
            self.entries.push(entry);
        }
    }

    pub(super) fn note_record(&mut self, cell: &CellView, colour: Paint) {
        if cell.record.is_some_and(|record| record.is_no_op()) {
            return self.note(Entry::NoOp);
        }
        self.has_uncommitted |= !cell.committed && !cell.ever_committed;
        self.note(Entry::Record(colour));
        self.note(Entry::Uncommitted(colour));
        if !self.entries.contains(&Entry::Record(colour)) {
            self.note(Entry::Epoch(colour));
        }
    }

    /// Explains as many signs as fit. The line starts at the left, so that a new entry at its end moves no other.
    pub(super) fn draw(mut self, canvas: &mut Canvas<'_>, mut line: Rect) {
        if canvas.belief.as_ref().is_none_or(|belief| belief.has_sessions) {
            self.note(Entry::Icon(HEART, Paint::Heart, "legend.session"));
        }
        if canvas.belief.is_some() {
            self.note(Entry::Icon(crate::picture::icons::QUESTION, Paint::Heart, "belief.unknown"));
        }
        let is_raft = canvas.stage.words.mode.replication() == ReplicationPlane::Raft;
        self.note(Entry::Icon(CROWN, Paint::Lead, if is_raft { "legend.raft-leader" } else { "leader" }));
        let mut entries = self.entries;
        // The order does not depend on where a sign was first seen.
        entries.order_by(|entry| (entry.rank().0, entry.key()));
        let dispensability = |entry: Entry| match entry {
            Entry::Uncommitted(_) if self.has_uncommitted => 0,
            _ => entry.rank().1,
        };
        while entries.iter().map(|entry| entry.width(canvas)).sum::<f64>() > line.w + GAP {
            entries
                .remove((0..entries.len()).max_by_key(|index| dispensability(entries[*index])).unwrap_or(0));
        }
        for entry in entries {
            let mut area = line.cut_left(entry.width(canvas));
            let mut shapes = entry.sign(area.cut_left(SIGN_WIDTH).middle());
            shapes.push(Shape::text(area.at(0.0, 0.5), canvas.stage.text(entry.key()), SMALL, Paint::Quiet));
            // An entry that changes its place fades, because it would pass its neighbours.
            canvas.add(format!("legend {} {:.0}", entry.key(), area.x), Layer::Body, None, shapes);
            canvas.omit();
        }
    }
}
