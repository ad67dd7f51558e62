//! Places three to five voters in a circle, with their texts on its outside.
//!
//! A log keeps its room while it is not drawn, so that no voter moves when the logs drift apart.

use super::logs;
use super::station::Station;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card;
use crate::picture::layout::{Fonts, Viewport, line_height, space};
use kraftscope_words::Sign;

/// The sizes of a voter's parts.
#[derive(Clone, Copy)]
struct Size {
    ring: f64,
    /// The font sizes of the name and of the status.
    name: f64,
    status: f64,
    /// The heights of the tally and of the shelf.
    vote: f64,
    shelf: f64,
}

/// From the largest to the smallest.
const SIZES: [Size; 3] = [
    Size { ring: 112.0, name: 22.0, status: 18.0, vote: 42.0, shelf: 40.0 },
    Size { ring: 84.0, name: 20.0, status: 18.0, vote: 38.0, shelf: 30.0 },
    Size { ring: 68.0, name: 18.0, status: 16.0, vote: 30.0, shelf: 28.0 },
];
/// The rings of three voters whose texts are below them.
const STACKED_RINGS: [f64; 3] = [68.0, 58.0, 48.0];
const MAX_STACKED_WIDTH: f64 = 540.0;
/// The least width beside the top one of those rings, in small font sizes, and with the tag of a site.
const MIN_FLANK: f64 = 11.0;
const MIN_TAGGED_FLANK: f64 = 16.0;
/// The greatest height of the scene, and of three voters without logs.
const MAX_HEIGHT: f64 = 560.0;
const MAX_BARE_HEIGHT: f64 = 490.0;
/// The width of a voter's texts: its part of the stage, and its limits.
const TEXT_SHARE: f64 = 0.235;
const MIN_TEXT_WIDTH: f64 = 232.0;
const MAX_TEXT_WIDTH: f64 = 290.0;
const TIMER_WIDTH: f64 = 116.0;
/// The least width of a top corner, which has the steps or the legend, and its greatest height.
const MIN_CORNER_WIDTH: f64 = 146.0;
const MAX_CORNER_HEIGHT: f64 = 136.0;
/// The height that the tear of a split network takes.
const TEAR: f64 = 22.0;
/// The distance between the lowest two of five voters, as a part of that between the outer two.
const BASE_SHARE: f64 = 0.66;
/// How far the outer two of five are on the way from the top to the lowest, in a regular pentagon.
const SHOULDER_SHARE: f64 = 0.4;
/// The least slope of a wire from the top voter, which has to pass below that voter's texts.
const TRIANGLE_SLOPE: f64 = 0.95;
const PENTAGON_SLOPE: f64 = 0.4;
/// The distance from such a wire to the top voter's offsets, in which a record passes them.
const RECORD_CLEARANCE: f64 = 32.0;

pub(super) struct Seating {
    /// In reading order. The last two are the lowest.
    pub(super) stations: Vec<Station>,
    pub(super) phases: Rect,
    pub(super) majority: Rect,
    pub(super) legend: Rect,
    /// Without an area of its own, a note takes the place of the legend.
    pub(super) note: Option<Rect>,
    /// How the majority and the legend are aligned.
    pub(super) align: f64,
}

/// What all stations of a seating have in common.
#[derive(Clone, Copy)]
struct Plan {
    size: Size,
    fonts: Fonts,
    has_log: bool,
}

/// `None` if the voters need rows.
pub(super) fn arrange<'a>(scene: &Scene<'a, '_>, count: usize) -> Option<(Canvas<'a>, Seating)> {
    if !(3..=5).contains(&count) || logs::is_drawn(scene) {
        return None;
    }
    let has_sites = !scene.view.sites.is_empty();
    let has_log = scene.shows(Sign::MetadataLog) || has_sites;
    let max_height = if has_log || count > 3 { MAX_HEIGHT } else { MAX_BARE_HEIGHT };
    let canvas = Canvas::new(scene, Viewport::of(scene.stage).content_height().min(max_height));
    let fonts = canvas.fonts;
    let plan = |size| Plan { size, fonts, has_log };
    let sizes: &[Size] = if canvas.narrow { &[] } else { &SIZES };
    let min_flank = fonts.small * if has_sites { MIN_TAGGED_FLANK } else { MIN_FLANK };
    let seating = sizes.iter().find_map(|size| plan(*size).circle(canvas.area, count)).or_else(|| {
        let size = |ring| Size { ring, name: fonts.name, status: fonts.text, ..SIZES[2] };
        let rings: &[f64] = if count == 3 { &STACKED_RINGS } else { &[] };
        rings.iter().find_map(|ring| plan(size(*ring)).stacked_triangle(canvas.area, min_flank))
    })?;
    Some((canvas, seating))
}

impl Seating {
    /// The line between the lowest two voters and the others.
    pub(super) fn divide(&self) -> Rect {
        let count = self.stations.len() - 2;
        let above = self.stations[count - 1].bounds();
        let y = above.bottom().midpoint(self.stations[count].bounds().y);
        Rect { y: y - TEAR / 2.0, h: TEAR, ..above }
    }
}

impl Plan {
    /// The height of the name, the status and the vote.
    fn head(self) -> f64 {
        line_height(self.size.name) + self.fonts.label_height(1) + self.size.vote
    }

    /// The height of the shelf with its offsets.
    fn log(self) -> f64 {
        if self.has_log { self.size.shelf + self.line() + space::HAIR } else { 0.0 }
    }

    fn line(self) -> f64 {
        line_height(self.fonts.small)
    }

    fn ring(self, centre: Point) -> Rect {
        Rect::around(centre, self.size.ring, self.size.ring)
    }

    /// A line above a ring if `side` is -1, or below it if that is 1.
    fn timer(self, centre: Point, side: f64) -> Rect {
        let distance = self.size.ring.midpoint(self.line()) + 1.0;
        Rect::around(centre.by(0.0, side * distance), TIMER_WIDTH, self.line())
    }

    /// A station whose texts start at the top of `head`, and whose shelf is at the top of `log`.
    fn station(self, centre: Point, timer: Rect, mut head: Rect, mut log: Rect) -> Station {
        log.cut_top(space::HAIR);
        Station {
            ring: self.ring(centre),
            timer,
            title: head.cut_top(line_height(self.size.name)),
            epoch: None,
            status: head.cut_top(self.fonts.label_height(1)),
            vote: Some(head.cut_top(self.size.vote)),
            log: self.has_log.then(|| log.cut_top(self.size.shelf)),
            ruler: self.has_log.then(|| log.cut_top(self.line())),
            name_size: self.size.name,
            status_size: self.size.status,
        }
    }

    /// A triangle or a pentagon, if it leaves room for the wires. Four voters leave the top seat empty.
    fn circle(self, area: Rect, count: usize) -> Option<Seating> {
        let radius = self.size.ring / 2.0;
        let half = self.head() / 2.0;
        let width = (area.w * TEXT_SHARE).clamp(MIN_TEXT_WIDTH, MAX_TEXT_WIDTH).floor();
        let indent = radius + space::LOOSE;
        // How far a station reaches above and below the centre of its ring.
        let above = half.max(radius);
        let below = radius.max(half + self.log());
        let note_height = if self.has_log { 2.0 * self.line() } else { 0.0 };
        let base = area.bottom() - below.max(radius + self.line() + 1.0 + note_height);
        let overhang = if count == 3 { half - space::LOOSE } else { space::NORMAL };
        let apex = area.y + (radius + self.line() + 1.0).max(self.head() - overhang);
        let shoulder = (apex + (base - apex) * SHOULDER_SHARE)
            .max(area.y + MAX_CORNER_HEIGHT + self.line() + radius)
            .min(base - above - TEAR - below);
        let (limit, corner_bottom, min_reach) = if count == 3 {
            let divide = (apex + radius).midpoint(base - above);
            ((base - apex) / TRIANGLE_SLOPE, divide - TEAR / 2.0, 1.6 * self.size.ring)
        } else {
            ((shoulder - apex) / PENTAGON_SLOPE, shoulder - radius - self.line() - 1.0, 2.1 * self.size.ring)
        };
        let reach = limit.min(area.w / 2.0 - width - indent - space::TIGHT).floor();
        let apex_indent = (radius + space::WIDE).max(TIMER_WIDTH / 2.0 + space::NORMAL);
        let mut corner = Point::new(
            area.w / 2.0 - apex_indent - width - space::HAIR,
            (corner_bottom - area.y).min(MAX_CORNER_HEIGHT),
        );
        // Below the corners is a timer, which must also clear the texts of the top voter.
        if reach < min_reach || corner.x < MIN_CORNER_WIDTH || corner.y < self.head() + space::NORMAL {
            return None;
        }

        let middle = area.middle().x;
        let beside = |centre: Point, side: f64, indent: f64, y: f64| {
            Rect::new(centre.x + side * (indent + width / 2.0) - width / 2.0, y, width, 0.0)
        };
        let outer = |centre: Point, side: f64, timer: Rect| {
            let head = beside(centre, side, indent, centre.y - half);
            // A shelf reaches under its own ring if it can, so that it is not taken for the next voter's shelf.
            let is_tucked = count > 3 && centre.y < base && half >= radius;
            let log = beside(centre, side, if is_tucked { radius / 2.0 } else { indent }, centre.y + half);
            self.station(centre, timer, head, log)
        };
        let mut stations = Vec::new();
        if count != 4 {
            let centre = Point::new(middle, apex);
            // With its log below its name, the whole station has to keep clear of a wire, and of the legend.
            let clearance = (overhang + self.log()) / TRIANGLE_SLOPE + RECORD_CLEARANCE;
            let is_below =
                self.has_log && count == 3 && corner.x - (clearance - apex_indent) >= MIN_CORNER_WIDTH;
            let head = beside(
                centre,
                1.0,
                if is_below { clearance } else { apex_indent },
                apex + overhang - self.head(),
            );
            let log = if is_below {
                corner.x -= clearance - apex_indent;
                Rect { y: apex + overhang, ..head }
            } else {
                beside(centre, -1.0, apex_indent, apex + overhang - self.log())
            };
            stations.push(self.station(centre, self.timer(centre, -1.0), head, log));
        }
        if count > 3 {
            stations.extend([-1.0, 1.0].map(|side| {
                let centre = Point::new(middle + side * reach, shoulder);
                // The wire from the top arrives on the inner side.
                outer(centre, side, self.timer(centre.by(side * (TIMER_WIDTH - radius) / 2.0, 0.0), -1.0))
            }));
        }
        let base_reach = if count == 3 { reach } else { (reach * BASE_SHARE).floor() };
        stations.extend([-1.0, 1.0].map(|side| {
            let centre = Point::new(middle + side * base_reach, base);
            // Close together, the two have room only for the seconds.
            let margin = if count == 3 { (TIMER_WIDTH / 2.0 - indent).max(0.0) } else { space::WIDE };
            outer(centre, side, self.timer(centre, 1.0).inset(margin, 0.0))
        }));

        let mut top = Rect { h: corner.y, ..area };
        let mut legend = top.cut_right(corner.x).inset(space::TIGHT, 0.0);
        let note = Rect::new(
            middle - base_reach - radius,
            area.bottom() - note_height,
            2.0 * (base_reach + radius),
            note_height,
        );
        Some(Seating {
            stations,
            phases: top.cut_left(MIN_CORNER_WIDTH),
            majority: legend.cut_top(self.fonts.label_height(1)),
            legend,
            note: Some(note),
            align: 1.0,
        })
    }

    /// A triangle for a narrow stage. The lower voters have their texts below them, and the top one on both sides.
    fn stacked_triangle(self, mut area: Rect, min_flank: f64) -> Option<Seating> {
        let radius = self.size.ring / 2.0;
        let phases =
            area.cut_top(self.fonts.label_height(1) + space::TIGHT).cut_top(self.fonts.label_height(1));
        let legend = area.cut_bottom(if self.has_log { self.line() + space::HAIR } else { 0.0 });
        let majority = area.cut_bottom(self.line() + space::SNUG).cut_bottom(self.line());
        let field = Rect::around(area.middle(), area.w.min(MAX_STACKED_WIDTH), area.h);
        let width = field.w / 2.0 - space::HAIR;
        let flank = field.w / 2.0 - radius - space::SNUG;
        let right_height = line_height(self.size.name) + self.fonts.label_height(2);
        let flank_height = right_height.max(self.log() + self.size.vote);
        let apex = field.y + (radius + self.line() + 1.0).max(flank_height - space::LOOSE);
        let base = field.bottom() - self.log() - self.head() - space::HAIR - radius;
        if base - apex < 2.0 * self.size.ring || flank < min_flank || width < card::slot_width(self.fonts) {
            return None;
        }

        let centre = Point::new(field.middle().x, apex);
        let bottom = apex + space::LOOSE;
        let vote = Rect::new(field.x, bottom - self.size.vote, flank, self.size.vote);
        let head = Rect::new(field.right() - flank, bottom - right_height, flank, 0.0);
        let timer = self.timer(centre, -1.0).inset(TIMER_WIDTH / 2.0 - radius, 0.0);
        let mut top = self.station(centre, timer, head, Rect { y: vote.y - self.log(), ..vote });
        // A label needs two lines there.
        top.status.h = self.fonts.label_height(2);
        top.vote = Some(vote);
        let mut stations = vec![top];
        stations.extend([-1.0, 1.0].map(|side| {
            let centre = Point::new(field.middle().x + side * (field.w - width) / 2.0, base);
            let timer = Rect::around(
                centre.by(side * (radius + width / 2.0) / 2.0, 0.0),
                width / 2.0 - radius - space::NORMAL,
                self.line(),
            );
            let head = Rect::around(centre.by(0.0, radius + space::HAIR), width, 0.0);
            self.station(
                centre,
                timer,
                head,
                Rect::around(head.middle().by(0.0, self.head()), flank.min(width), 0.0),
            )
        }));
        Some(Seating { stations, phases, majority, legend, note: None, align: 0.5 })
    }
}
