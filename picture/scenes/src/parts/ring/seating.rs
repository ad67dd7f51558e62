//! Places the members of a ring, with their words on its outside.

use crate::geometry::{Curve, Point, Rect};
use crate::picture::layout::{Fonts, line_height, space};
use std::f64::consts::{PI, TAU};

/// The diameters of a member's dial, from the largest to the smallest.
const DIALS: [f64; 11] = [104.0, 88.0, 76.0, 66.0, 58.0, 50.0, 44.0, 38.0, 32.0, 26.0, 21.0];
/// A larger dial rather shrinks than leave a wire no room.
const MAX_CRAMPED_DIAL: f64 = 38.0;
/// The width of a status, in small font sizes.
const STATUS_EMS: f64 = 4.3;
/// The least width in which every label fits on two lines, and the greatest width of a member's words.
const SLOT_WIDTH: f64 = 134.0;
const MAX_WORDS_WIDTH: f64 = 240.0;
const TALLY_HEIGHT: f64 = 34.0;
/// The width that a tally needs for each member, and besides.
const SEAT_WIDTH: f64 = 27.0;
const TALLY_PADDING: f64 = 22.0;
/// The distance from a wire to any words, in which a token passes them.
const CLEARANCE: f64 = 15.0;
/// The same for a dial, which has a margin around its figure.
const PASSING: f64 = 9.0;
/// The greatest ratios of a ring's width to its height, and of its height to its width.
const MAX_FLATNESS: f64 = 1.7;
const MAX_STEEPNESS: f64 = 1.1;

/// How much is written beside each member. Each level includes the ones before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Words {
    None,
    Status,
    /// The status has two lines, and gives way to labels.
    Slot,
    /// The member's vote, or its tally.
    Vote,
}

/// What a scene asks of a ring.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Wish {
    pub(crate) count: usize,
    pub(crate) fonts: Fonts,
    pub(crate) words: Words,
    pub(crate) max_dial: f64,
    /// Whether a slot has its member's name above it.
    pub(crate) has_names: bool,
}

/// The areas of one member.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Seat {
    /// A square.
    pub(crate) dial: Rect,
    pub(crate) name: Option<Rect>,
    pub(crate) status: Option<Rect>,
    pub(crate) vote: Option<Rect>,
}

/// The areas of a ring.
#[derive(Clone, Debug)]
pub(crate) struct Seating {
    pub(crate) area: Rect,
    pub(crate) words: Words,
    /// Anticlockwise from the top.
    pub(crate) seats: Vec<Seat>,
}

impl Seat {
    /// The areas that no label of a wire may cover.
    pub(crate) fn areas(&self) -> impl Iterator<Item = Rect> + use<> {
        [Some(self.dial), self.name, self.status, self.vote].into_iter().flatten()
    }
}

/// 0 for an area to the right of a dial, 1 for one to its left, and 0.5 for one above or below it.
pub(crate) fn alignment(dial: Rect, area: Rect) -> f64 {
    if area.x >= dial.right() {
        0.0
    } else if area.right() <= dial.x {
        1.0
    } else {
        0.5
    }
}

impl Seating {
    /// The seating with the most words, and then the largest dials, that fits an area.
    pub(crate) fn fit(area: Rect, wish: Wish) -> Seating {
        let levels = [Words::Vote, Words::Slot, Words::Status, Words::None];
        let levels = levels.into_iter().filter(|words| *words <= wish.words);
        let mut plans = levels.flat_map(|words| {
            let dials =
                DIALS.into_iter().filter(move |dial| (words.min_dial()..=wish.max_dial).contains(dial));
            dials.map(move |dial| Plan { wish: Wish { words, ..wish }, dial, area })
        });
        let found = plans.find_map(|plan| Some(plan.seating()).filter(|seating| plan.admits(seating)));
        found.unwrap_or_else(|| {
            // Neighbours touch.
            let dial = area.w.min(area.h) / (1.0 + wish.count as f64 / PI);
            Plan { wish: Wish { words: Words::None, ..wish }, dial: dial.floor(), area }.seating()
        })
    }

    /// Whether a token between two dials passes all others.
    pub(super) fn is_clear(&self, ends: [Rect; 2]) -> bool {
        let wire = Curve::bends(&between(ends, 0.0));
        let mut others = self.seats.iter().map(|seat| seat.dial).filter(|dial| !ends.contains(dial));
        others.all(|dial| wire.distance_to(Rect::around(dial.middle(), 0.0, 0.0)) >= dial.w / 2.0 + PASSING)
    }

    /// The point from which a line to any member passes no other.
    pub(crate) fn centre(&self) -> Point {
        let share = 1.0 / self.seats.len().max(1) as f64;
        let centres = self.seats.iter().map(|seat| seat.dial.middle());
        centres.fold(Point::default(), |sum, centre| sum.by(centre.x * share, centre.y * share))
    }

    /// The point between two neighbours at which wires enter from the right (`side` is 1) or from the left (0).
    pub(crate) fn gate(&self, side: f64) -> Point {
        let centre = self.centre();
        let next = self.seats.iter().cycle().skip(1);
        let gaps = self.seats.iter().zip(next).map(|(a, b)| a.dial.middle().towards(b.dial.middle(), 0.5));
        let edge = Point::new(self.area.at(side, 0.0).x, centre.y);
        gaps.min_by_key(|gap| gap.distance(edge) as u32).unwrap_or(centre)
    }
}

impl Words {
    const fn min_dial(self) -> f64 {
        match self {
            Words::None => 0.0,
            Words::Status => 32.0,
            Words::Slot | Words::Vote => 44.0,
        }
    }

    /// The least distance between two neighbours, in diameters.
    const fn min_pitch(self) -> f64 {
        match self {
            Words::None => 1.1,
            Words::Status => 1.9,
            Words::Slot | Words::Vote => 2.3,
        }
    }
}

/// One choice of sizes.
#[derive(Clone, Copy)]
struct Plan {
    wish: Wish,
    dial: f64,
    area: Rect,
}

impl Plan {
    /// The heights of the name, the status and the vote.
    fn heights(self) -> [f64; 3] {
        let Wish { fonts, words, has_names, .. } = self.wish;
        let name = if has_names && words >= Words::Slot { line_height(fonts.name) } else { 0.0 };
        let status = match words {
            Words::None => 0.0,
            Words::Status => line_height(fonts.small),
            Words::Slot | Words::Vote => fonts.label_height(2),
        };
        [name, status, if words == Words::Vote { TALLY_HEIGHT } else { 0.0 }]
    }

    fn min_width(self) -> f64 {
        match self.wish.words {
            Words::None => 0.0,
            Words::Status => STATUS_EMS * self.wish.fonts.small,
            Words::Slot => SLOT_WIDTH,
            Words::Vote => SLOT_WIDTH.max(self.wish.count as f64 * SEAT_WIDTH + TALLY_PADDING),
        }
    }

    /// Whether the lowest members have their words below them.
    const fn is_stacked(self) -> bool {
        self.wish.count <= 3
    }

    /// The rectangle that the centres of the members span.
    fn field(self) -> Rect {
        let radius = self.dial / 2.0;
        let [name, status, vote] = self.heights();
        let block = name + status + vote;
        let has_words = self.wish.words > Words::None;
        let side = match self.is_stacked() {
            _ if !has_words => radius,
            true => radius.max(self.min_width() / 2.0).max((self.area.w / 5.0).min(MAX_WORDS_WIDTH / 2.0)),
            false if self.wish.has_names => {
                radius + space::SNUG + self.min_width().max((self.area.w / 3.7).min(MAX_WORDS_WIDTH))
            }
            false => radius + space::SNUG + self.min_width(),
        };
        // A crown rises a little above its dial.
        let crown = if has_words { 0.1 * self.dial } else { 0.0 };
        let upper = if self.wish.count % 2 == 1 { name + status } else { block };
        let mut field = self.area.inset(side, 0.0);
        field.cut_top(upper.max(radius + crown));
        field.cut_bottom(if self.is_stacked() { radius + block } else { radius.max(block) });
        let width = field.w.min(field.h * MAX_FLATNESS);
        let steepness = if has_words { MAX_STEEPNESS } else { 0.9 };
        Rect::around(field.middle(), width, field.h.min(width * steepness))
    }

    /// The members' positions as fractions of the field.
    fn positions(self) -> Vec<Point> {
        let count = self.wish.count;
        let start = if count > 2 && count.is_multiple_of(2) { PI / count as f64 } else { 0.0 };
        let angles = (0..count).map(|index| start + TAU * index as f64 / count as f64);
        let points: Vec<Point> = angles.map(|angle| Point::new(-angle.sin(), -angle.cos())).collect();
        let bounds = points.iter().map(|point| Rect::around(*point, 0.0, 0.0)).reduce(Rect::union);
        let bounds = bounds.unwrap_or_default();
        let share = |from: f64, length: f64| if length < 0.01 { 0.5 } else { from / length };
        let place =
            |at: &Point| Point::new(share(at.x - bounds.x, bounds.w), share(at.y - bounds.y, bounds.h));
        points.iter().map(place).collect()
    }

    fn seating(self) -> Seating {
        let field = self.field();
        let seats = self.positions().into_iter().map(|position| {
            let centre = field.at(position.x, position.y);
            self.seat(Point::new(centre.x.round(), centre.y.round()), position)
        });
        Seating { area: self.area, words: self.wish.words, seats: seats.collect() }
    }

    fn seat(self, centre: Point, position: Point) -> Seat {
        let dial = Rect::around(centre, self.dial, self.dial);
        let [name, status, vote] = self.heights();
        let height = name + status + vote;
        let beside = |is_right: bool, y: f64, h: f64| {
            let edge = if is_right { dial.right() + space::SNUG } else { dial.x - space::SNUG };
            let w =
                (if is_right { self.area.right() - edge } else { edge - self.area.x }).min(MAX_WORDS_WIDTH);
            Rect::new(if is_right { edge } else { edge - w }, y, w, h)
        };
        let is_apex = position.y < 0.01 && (position.x - 0.5).abs() < 0.01;
        let is_outermost = (position.x - 0.5).abs() > 0.49;
        let mut block = if is_apex {
            beside(true, centre.y - name - status, height)
        } else if self.is_stacked() {
            let to_edge = (centre.x - self.area.x).min(self.area.right() - centre.x);
            let to_middle =
                if is_outermost { (centre.x - self.area.middle().x).abs() - 1.0 } else { to_edge };
            let width = (2.0 * to_edge.min(to_middle)).min(MAX_WORDS_WIDTH);
            Rect::new(centre.x - width / 2.0, dial.bottom(), width, height)
        } else {
            let above = match position.y {
                _ if is_outermost => height / 2.0,
                ..0.5 => height,
                _ => 0.0,
            };
            beside(position.x > 0.5, centre.y - above, height)
        };
        let mut line = |height: f64| (height > 0.0).then(|| block.cut_top(height));
        let mut seat = Seat { dial, name: line(name), status: line(status), vote: line(vote) };
        if is_apex {
            seat.vote = seat.vote.map(|_| beside(false, centre.y - vote, vote));
        }
        seat
    }

    /// Whether all words have their room, away from each other and from the wires.
    fn admits(self, seating: &Seating) -> bool {
        let seats = &seating.seats;
        let pairs =
            |step| seats.iter().zip(seats.iter().cycle().skip(step)).filter(|(a, b)| !std::ptr::eq(*a, *b));
        let neighbours = || pairs(1);
        let pitch = self.wish.words.min_pitch() * self.dial;
        let areas: Vec<Rect> = seats.iter().flat_map(Seat::areas).collect();
        // In a large ring, the words are beside the ends of the wires, where opposite messages keep to their right.
        let clearance = if seats.len() > 5 { CLEARANCE + self.dial / 8.0 } else { CLEARANCE };
        let is_free = |words: Rect| {
            let overlapping = areas.iter().filter(|area| area.overlaps(&words.grow(-0.5))).count();
            let mut wires = neighbours().map(|(a, b)| Curve::bends(&between([a.dial, b.dial], 0.0)));
            overlapping == 1 && wires.all(|wire| wire.distance_to(words) >= clearance)
        };
        let mut words = seats.iter().flat_map(|seat| seat.areas().skip(1));
        let needs_room = self.wish.words > Words::None || self.dial > MAX_CRAMPED_DIAL;
        (!needs_room || seats.len() <= 3 || pairs(2).all(|(a, b)| seating.is_clear([a.dial, b.dial])))
            && areas.iter().all(|area| self.area.grow(1.0).encloses(area))
            && neighbours().all(|(a, b)| a.dial.middle().distance(b.dial.middle()) >= pitch)
            && words.all(|words| words.w + 2.0 >= self.min_width() && is_free(words))
    }
}

/// The ends of a line from the edge of one dial to the edge of another, this far to the right of their centres.
pub(super) fn between([from, to]: [Rect; 2], lane: f64) -> [Point; 2] {
    let distance = from.middle().distance(to.middle());
    let heading = to.middle().by(-from.middle().x, -from.middle().y);
    let inset = ((from.w / 2.0).powi(2) - lane * lane).max(0.0).sqrt() / distance;
    let at = |along| {
        from.middle()
            .towards(to.middle(), along)
            .by(-heading.y * lane / distance, heading.x * lane / distance)
    };
    [at(inset), at(1.0 - inset)]
}
