//! The free areas on both sides of a straight wire.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::tracks::LabelArea;
use crate::picture::layout::{Fonts, space};

/// The fractions of a wire at which a label is tried. Answers converge on a candidate, so the sender's half is first.
const STOPS: [f64; 8] = [0.25, 0.1, 0.0, 0.4, 0.5, 0.6, 0.7, 0.85];
const MIN_WIDTH: f64 = 48.0;

/// A part of the stage, and what is drawn in it.
#[derive(Debug)]
pub(crate) struct Clearing {
    pub(crate) bounds: Rect,
    pub(crate) obstacles: Vec<Rect>,
}

impl Clearing {
    /// The areas for one line of words and then for two, past which a token of this size can travel.
    pub(crate) fn beside(&self, wire: Curve, token: Rect, fonts: Fonts) -> Vec<LabelArea> {
        let from = wire.at(0.0);
        let to = wire.end();
        let is_challenge = (to.y - from.y).abs() < 1.0;
        let slope = if is_challenge { 0.0 } else { ((to.x - from.x) * (to.y - from.y)).signum() };
        let mut areas = Vec::new();
        for height in [1, 2].map(|lines| fonts.label_height(lines)) {
            for stop in STOPS {
                for down in [-1.0, 1.0] {
                    let across = -down * slope;
                    let dx = across * (token.w / 2.0 + 1.0);
                    let dy = down * (token.h.midpoint(height) + space::HAIR);
                    areas.extend(self.strip(from.towards(to, stop).by(dx, dy), across, height));
                }
            }
            if !is_challenge {
                // Beyond an end, a label can rest against the process there.
                for (end, other) in [(from, to), (to, from)] {
                    let across = (end.x - other.x).signum();
                    let dy = (other.y - end.y).signum() * (height / 2.0 + 1.0);
                    areas.extend(self.strip(end.by(across * (token.w / 2.0 + 1.0), dy), across, height));
                }
            }
        }
        areas
    }

    /// The free strip from `focus` to the left, to both sides or to the right, as `across` is -1, 0 or 1.
    fn strip(&self, focus: Point, across: f64, height: f64) -> Option<LabelArea> {
        let mut left = if across > 0.0 { focus.x } else { self.bounds.x };
        let mut right = if across < 0.0 { focus.x } else { self.bounds.right() };
        let band = Rect { y: focus.y - height / 2.0, h: height, ..self.bounds };
        let obstacles = self.obstacles.iter().map(|obstacle| obstacle.grow(space::TIGHT));
        for obstacle in obstacles.filter(|obstacle| obstacle.overlaps(&band)) {
            if obstacle.right() <= focus.x {
                left = left.max(obstacle.right());
            } else if obstacle.x >= focus.x {
                right = right.min(obstacle.x);
            } else {
                return None;
            }
        }
        let area = Rect { x: left, w: right - left, ..band };
        (area.w >= MIN_WIDTH && self.bounds.grow(0.5).encloses(&area)).then_some(LabelArea { area, focus })
    }
}
