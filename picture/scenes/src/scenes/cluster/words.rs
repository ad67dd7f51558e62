//! Where a message has its words: on either side of the place where its wire comes down to a broker.

use crate::geometry::{Curve, Rect};
use crate::parts::tracks::LabelArea;
use crate::picture::layout::space;
use std::ops::Range;

/// A narrower area would break a label after every word.
const MIN_WIDTH: f64 = 84.0;
/// Farther from the port, a label under a flat wire would seem to belong to a neighbour.
const NEAR: f64 = 90.0;

/// The end of a wire at a broker or a replica.
#[derive(Clone, Copy, Debug)]
pub(super) struct Landing {
    /// The wire, from that end.
    pub(super) wire: Curve,
    /// The free strip that the wire crosses.
    pub(super) strip: Rect,
    /// The area of the largest token on the wire, around the origin.
    pub(super) token: Rect,
}

impl Landing {
    /// The area under the wire, if that rises high enough, and the one on its other side. Both are for a label of
    /// this height.
    pub(super) fn label_areas(self, height: f64) -> Vec<LabelArea> {
        let port = self.wire.at(0.0);
        let bottom = self.strip.bottom() - space::HAIR;
        let side = (self.wire.end().x - port.x).signum();
        let from = |x: f64, side: f64| {
            let start = x + side * (self.token.w / 2.0 + 1.0);
            let Range { start: left, end: right } =
                if side < 0.0 { self.strip.x..start } else { start..self.strip.right() };
            let area = Rect::new(left, self.strip.y, right - left, bottom - self.strip.y);
            LabelArea { area, focus: area.at(if side < 0.0 { 1.0 } else { 0.0 }, 1.0) }
        };
        let top = bottom - height - self.token.h / 2.0 - 0.5;
        let inner = self
            .wire
            .legs()
            .find(|leg| leg.1.y < top)
            .map(|(low, high)| from(low.towards(high, (low.y - top) / (low.y - high.y)).x, side));
        let mut areas: Vec<LabelArea> = inner.into_iter().chain([from(port.x, -side)]).collect();
        if (areas[0].focus.x - port.x).abs() > NEAR {
            areas.reverse();
        }
        areas.retain(|room| room.area.w >= MIN_WIDTH);
        areas
    }
}
