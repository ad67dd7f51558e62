//! Places the cards of three to five voters, and the ends of the wires between them.

use super::logs;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::picture::layout::{Viewport, line_height, space};
use kraftscope_tutorials::Sign;

/// The parts of a card. Four or five cards without a ruler fit a lower stage.
#[derive(Clone, Copy)]
pub(super) struct CardSize {
    pub(super) padding: f64,
    pub(super) dial: f64,
    /// The width and the height of the three lines beside the dial.
    text: f64,
    pub(super) head: f64,
    pub(super) ruler: f64,
    pub(super) log: f64,
}

const WIDE: CardSize = CardSize { padding: 6.0, dial: 54.0, text: 232.0, head: 66.0, ruler: 20.0, log: 24.0 };
const NARROW: CardSize =
    CardSize { padding: 5.0, dial: 44.0, text: 184.0, head: 62.0, ruler: 18.0, log: 22.0 };
/// How much a card grows on a large stage, and the part of the height and of the width that it may then take.
const MAX_GROWTH: f64 = 1.4;
const TRIANGLE_SHARE: Point = Point::new(0.4, 0.35);
const PENTAGON_SHARE: Point = Point::new(0.34, 0.27);
/// The greatest height of the scene, and of three cards without logs.
const MAX_HEIGHT: f64 = 580.0;
const MAX_BARE_HEIGHT: f64 = 460.0;
/// The cards take no more width than this many heights, or else than `AMPLE_WIDTH`, so that no wire is nearly level.
const MAX_ASPECT: f64 = 2.5;
const AMPLE_WIDTH: f64 = 1040.0;
/// The least distance between a card and one below it.
const MIN_DROP: f64 = 56.0;
/// The least distance between the outer cards, in small font sizes.
const TRIANGLE_GAP: f64 = 8.5;
const PENTAGON_GAP: f64 = 19.0;
/// The part of that distance that is between the lowest two of five cards.
const BASE_GAP: f64 = 0.58;
/// The least height above the outer cards of five: the notes and a label.
const MIN_SHOULDER: f64 = 100.0;
/// Beside a narrower corner, the top card is below the phase strip.
const PHASES_WIDTH: f64 = 320.0;

/// A seat, and a point on the edge of its card in fractions of the width and the height.
type End = (usize, f64, f64);

/// Seats are numbered in reading order.
const TRIANGLE: [[End; 2]; 3] =
    [[(0, 0.25, 1.0), (1, 0.75, 0.0)], [(0, 0.75, 1.0), (2, 0.25, 0.0)], [(1, 1.0, 0.36), (2, 0.0, 0.36)]];
const PENTAGON: [[End; 2]; 10] = [
    [(0, 0.0, 0.68), (1, 0.75, 0.0)],
    [(0, 1.0, 0.68), (2, 0.25, 0.0)],
    [(0, 0.38, 1.0), (3, 0.84, 0.0)],
    [(0, 0.62, 1.0), (4, 0.16, 0.0)],
    [(1, 1.0, 0.55), (2, 0.0, 0.55)],
    [(1, 0.7, 1.0), (3, 0.5, 0.0)],
    [(1, 1.0, 0.85), (4, 0.0, 0.12)],
    [(2, 0.0, 0.85), (3, 1.0, 0.12)],
    [(2, 0.3, 1.0), (4, 0.5, 0.0)],
    [(3, 1.0, 0.58), (4, 0.0, 0.58)],
];

/// The end of a wire.
#[derive(Clone, Copy, Debug)]
pub(super) struct Port {
    pub(super) seat: usize,
    pub(super) card: Rect,
    pub(super) at: Point,
    /// Whether it is on the left or the right edge.
    pub(super) is_lateral: bool,
}

pub(super) struct Seating {
    pub(super) size: CardSize,
    /// In reading order. The last two are the lowest.
    pub(super) cards: Vec<Rect>,
    /// The texts in the top left corner.
    pub(super) phases: Rect,
    pub(super) note: Rect,
    /// The texts in the top right corner.
    pub(super) majority: Rect,
    pub(super) legend: Rect,
}

impl CardSize {
    fn width(self) -> f64 {
        3.0 * self.padding + self.dial + self.text + space::TIGHT
    }

    fn height(self) -> f64 {
        2.0 * self.padding + self.head + self.ruler + self.log
    }

    /// The same, grown towards this width and height.
    fn grown(self, width: f64, height: f64) -> CardSize {
        let taller = (height / self.height()).clamp(1.0, MAX_GROWTH);
        let wider = (width / self.width()).clamp(1.0, taller);
        CardSize {
            padding: (self.padding * wider).floor(),
            dial: (self.dial * wider).floor(),
            text: self.text,
            head: (self.head * taller).floor(),
            ruler: (self.ruler * taller).floor(),
            log: (self.log * taller).floor(),
        }
    }
}

/// `None` if the voters need rows.
pub(super) fn arrange<'a>(scene: &Scene<'a, '_>, count: usize) -> Option<(Canvas<'a>, Seating)> {
    let viewport = Viewport::of(scene.stage);
    let has_log = scene.shows(Sign::MetadataLog) || !scene.view.sites.is_empty();
    let most = if viewport.is_narrow { 3 } else { 5 };
    if !(3..=most).contains(&count) || logs::is_drawn(scene) {
        return None;
    }
    let max_height = if has_log || count > 3 { MAX_HEIGHT } else { MAX_BARE_HEIGHT };
    let canvas = Canvas::new(scene, viewport.content_height().min(max_height));
    let mut size = if viewport.is_narrow { NARROW } else { WIDE };
    if !has_log {
        size = CardSize { ruler: 0.0, log: 0.0, ..size };
    }
    let share = if count == 3 { TRIANGLE_SHARE } else { PENTAGON_SHARE };
    let mut sizes = vec![size.grown(canvas.area.w * share.x, canvas.area.h * share.y), size];
    if count > 3 && has_log {
        sizes.push(CardSize { ruler: space::SNUG, ..size });
    }
    let seating = sizes.into_iter().find_map(|size| Seating::of(&canvas, count, size))?;
    Some((canvas, seating))
}

impl Seating {
    fn of(canvas: &Canvas<'_>, count: usize, size: CardSize) -> Option<Seating> {
        let area = canvas.area;
        let line = canvas.fonts.label_height(1);
        let corner = (area.w - size.width()) / 2.0 - space::NORMAL;
        let is_cramped = corner < PHASES_WIDTH;
        let mut field = Rect::around(area.middle(), area.w.min(AMPLE_WIDTH.max(area.h * MAX_ASPECT)), area.h);
        if is_cramped {
            field.cut_top(line + space::TIGHT);
        }
        let cards = place_cards(field, count, size, canvas.fonts.small)?;
        let mut rest = area;
        let mut header = rest.cut_top(line + space::HAIR).cut_top(line);
        let lines = if is_cramped && count == 3 { 4.0 } else { 2.0 };
        let mut notes = rest.cut_top(lines * (line_height(canvas.fonts.small) + 1.0));
        let phases = header.cut_left(corner.clamp(PHASES_WIDTH, PHASES_WIDTH + 3.0 * space::WIDE));
        let majority = header.cut_right(corner);
        // The outer wires of five cards pass the inner ends of the notes.
        let width = if count == 3 { corner } else { corner - space::WIDE };
        Some(Seating {
            size,
            cards,
            phases,
            majority,
            note: notes.cut_left(width),
            legend: notes.cut_right(width),
        })
    }

    /// The ends of the wire between each two cards.
    pub(super) fn wires(&self) -> impl Iterator<Item = [Port; 2]> {
        let ends: &[[End; 2]] = if self.cards.len() == 3 { &TRIANGLE } else { &PENTAGON };
        let vacant = usize::from(self.cards.len() == 4);
        let port = move |(seat, across, down): End| {
            let seat = seat.checked_sub(vacant)?;
            let card = self.cards[seat];
            Some(Port {
                seat,
                card,
                at: card.grow(space::TIGHT).at(across, down),
                is_lateral: across.fract() == 0.0,
            })
        };
        ends.iter().filter_map(move |&[from, to]| Some([port(from)?, port(to)?]))
    }
}

/// A triangle or a pentagon, if it leaves room for the wires. Four voters leave the top seat empty.
fn place_cards(field: Rect, count: usize, size: CardSize, em: f64) -> Option<Vec<Rect>> {
    let width = size.width();
    let height = size.height();
    let pair = |y, indent| {
        [field.x + indent, field.right() - indent - width].map(|x| Rect::new(x, y, width, height))
    };
    let gap = field.w - 2.0 * width;
    let drop = field.h - 2.0 * height;
    let mut cards = Vec::new();
    if count != 4 {
        cards.push(Rect::new(field.middle().x - width / 2.0, field.y, width, height));
    }
    if count == 3 {
        cards.extend(pair(field.bottom() - height, 0.0));
        return (gap >= TRIANGLE_GAP * em && drop >= MIN_DROP).then_some(cards);
    }
    let least = if gap < width + 2.0 * space::WIDE { height + space::NORMAL } else { height - space::LOOSE };
    let shoulder = if count == 4 {
        MIN_SHOULDER
    } else {
        drop.midpoint(height / 2.0).min(drop - MIN_DROP).floor().max(least).max(MIN_SHOULDER)
    };
    cards.extend(pair(field.y + shoulder, 0.0));
    cards.extend(pair(field.bottom() - height, gap * (1.0 - BASE_GAP) / 2.0));
    (gap >= PENTAGON_GAP * em && drop - shoulder >= MIN_DROP).then_some(cards)
}
