//! The line at the bottom that explains the signs in the picture.

use super::SMALL;
use crate::canvas::Canvas;
use crate::geometry::{Point, Rect};
use crate::parts::{CROWN, HEART, TICK};
use crate::picture::{Layer, Paint, Shape};
use crate::text::width_of;

/// The height of the line.
pub(super) const HEIGHT: f64 = 24.0;
/// The width of a sign, and the space after its text.
const SIGN: f64 = 24.0;
const GAP: f64 = 20.0;

/// A sign that the picture uses.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Entry {
    /// An icon, its colour and the key of its meaning.
    Icon(&'static str, Paint, &'static str),
    /// A record in the colour of this leader epoch.
    Record(u8),
    Uncommitted(u8),
    Watermark,
    NoOp,
    /// The frame of a broker that the control plane has excluded, and the key of its meaning.
    Dashed(&'static str),
    /// A record in another colour than the first.
    Epoch(u8),
    /// The square of a leader or a follower in a tile.
    Square {
        leads: bool,
    },
}

impl Entry {
    const fn key(self) -> &'static str {
        match self {
            Entry::Icon(.., key) | Entry::Dashed(key) => key,
            Entry::Record(_) => "legend.record",
            Entry::Uncommitted(_) => "uncommitted",
            Entry::Watermark => "hw.name",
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
            Entry::Icon(TICK, ..) => (3, 1),
            Entry::Record(_) => (4, 2),
            Entry::Uncommitted(_) => (5, 4),
            Entry::Watermark => (6, 1),
            Entry::Epoch(_) => (6, 4),
            Entry::NoOp => (7, 0),
            Entry::Icon(..) | Entry::Dashed(_) => (8, 0),
        }
    }

    fn sign(self, at: Point) -> Vec<Shape> {
        let cell = |paint| Shape::rect(Rect::around(at, 17.0, 17.0), 4.0, paint);
        let letter = |text: &str| Shape::text(at, text, SMALL, Paint::Quiet).centred();
        match self {
            Entry::Icon(icon, paint, _) => vec![Shape::icon(icon, at, 0.65, paint)],
            Entry::Record(epoch) => vec![cell(Paint::Record(epoch)), letter("n")],
            Entry::Watermark => vec![Shape::rect(Rect::around(at, 2.5, 17.0), 0.0, Paint::Ink)],
            Entry::Uncommitted(epoch) => {
                vec![cell(Paint::Record(epoch)), cell(Paint::Hatch).edged(Paint::Blue, 1.2)]
            }
            Entry::Dashed(_) => vec![cell(Paint::None).edged(Paint::Bad, 1.5).dashed()],
            Entry::NoOp => vec![cell(Paint::Bed), letter("–")],
            Entry::Epoch(epoch) => vec![cell(Paint::Record(epoch))],
            Entry::Square { leads } => {
                vec![Shape::rect(Rect::around(at, 12.0, 12.0), 2.0, Paint::Ok).faded(if leads {
                    1.0
                } else {
                    0.3
                })]
            }
        }
    }
}

/// Notes that the picture uses this sign.
pub(super) fn note(canvas: &mut Canvas<'_>, entry: Entry) {
    let signs = &mut canvas.grid_mut().signs;
    if signs.iter().all(|known| known.key() != entry.key()) {
        signs.push(entry);
    }
}

/// Notes that the picture has a record of this leader epoch.
pub(super) fn note_record(canvas: &mut Canvas<'_>, epoch: u8) {
    note(canvas, Entry::Record(epoch));
    note(canvas, Entry::Uncommitted(epoch));
    if !canvas.grid_mut().signs.contains(&Entry::Record(epoch)) {
        note(canvas, Entry::Epoch(epoch));
    }
}

/// Explains as many of the noted signs as fit, if the layout has a line for them.
pub(super) fn draw(canvas: &mut Canvas<'_>) {
    let Some(line) = canvas.grid_mut().legend else { return };
    note(canvas, Entry::Icon(HEART, Paint::Heart, "legend.session"));
    note(canvas, Entry::Icon(CROWN, Paint::Lead, "leader"));
    let mut entries = std::mem::take(&mut canvas.grid_mut().signs);
    // The order does not depend on where a sign was first seen.
    kraftscope_core::sort::by_key(&mut entries, |it| (it.rank().0, it.key()));
    let width = |entry: &Entry| SIGN + width_of(&canvas.say(entry.key()), SMALL) + GAP;
    while entries.iter().map(width).sum::<f64>() > line.w + GAP {
        entries.remove((0..entries.len()).max_by_key(|place| entries[*place].rank().1).unwrap_or(0));
    }
    let widths: Vec<f64> = entries.iter().map(width).collect();
    // The line starts at a fixed place, so that a new entry at its end moves no other.
    let mut at = line.at(0.0, 0.5);
    for (entry, width) in entries.into_iter().zip(widths) {
        let mut shapes = entry.sign(at.by(9.0, 0.0));
        shapes.push(Shape::text(at.by(SIGN, 0.0), canvas.say(entry.key()), SMALL, Paint::Quiet));
        // An entry that changes its place fades, because it would pass its neighbours.
        canvas.add(format!("legend {} {:.0}", entry.key(), at.x), Layer::Body, None, shapes);
        at.x += width;
    }
}
