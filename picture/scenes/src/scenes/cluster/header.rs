//! Where the parts of a column's header are: the session ring, the broker's figure, its name and its status.

use super::LINE;
use super::frame::Flexible;
use crate::geometry::Rect;
use crate::parts::card::cut_figure;
use crate::parts::figure::CROWN_RISE;
use crate::picture::layout::space;

const HEIGHT: Flexible = Flexible { min: 50.0, max: 92.0 };
/// A narrow header grows further, because its words are below its figure.
const NARROW_HEIGHT: Flexible = Flexible { min: HEIGHT.min, max: 116.0 };
/// From this width, both lines are beside the figure.
const WIDE_FROM: f64 = 244.0;
/// Below this width, the name is below the figure if the header has this height.
const NARROW_BELOW: f64 = 170.0;
const STACKED_FROM: f64 = 86.0;
const FIGURE: Flexible = Flexible { min: 22.0, max: 58.0 };
/// The diameter of the ring, as a part of the figure's size and at least.
const RING_SHARE: f64 = 0.56;
const MIN_RING: f64 = 17.0;
/// The width that a name needs beside the figure, with the gaps on both sides of the figure.
const NAME_WIDTH: f64 = 82.0;
/// The same for a usual status.
const STATUS_WIDTH: f64 = 162.0;
/// A smaller figure would have a crown that is too small to see.
const CROWNED_FROM: f64 = 32.0;

/// The parts of a header.
#[derive(Clone, Copy, Debug)]
pub(super) struct Header {
    /// The area of all parts but the crown.
    pub(super) body: Rect,
    pub(super) ring: Rect,
    pub(super) figure: Rect,
    pub(super) name: Rect,
    pub(super) status: Rect,
    pub(super) is_centred: bool,
    /// Whether the figure shows who leads, instead of the replica.
    pub(super) is_crowned: bool,
}

pub(super) fn height(width: f64, stretch: f64) -> f64 {
    if width < NARROW_BELOW { NARROW_HEIGHT.at(stretch) } else { HEIGHT.at(stretch) }
}

/// The diameter of the ring beside a figure of this size.
pub(super) fn ring_size(figure: f64) -> f64 {
    (figure * RING_SHARE).round().max(MIN_RING)
}

impl Header {
    /// A broker can wear the crown only in a cluster with one partition.
    pub(super) fn arrange(area: Rect, has_one_partition: bool) -> Header {
        let is_wide = area.w >= WIDE_FROM;
        let is_centred = area.w < NARROW_BELOW && area.h >= STACKED_FROM;
        let mut rest = area.inset(if is_wide { space::LOOSE } else { space::SNUG }, space::TIGHT);
        let mut status = if is_wide { Rect::default() } else { rest.cut_bottom(LINE) };
        let mut name = if is_centred { rest.cut_bottom(LINE + space::TIGHT) } else { Rect::default() };
        let above = (area.h - HEIGHT.min) * if has_one_partition { CROWN_RISE } else { CROWN_RISE / 2.0 };
        let beside = if is_wide { STATUS_WIDTH } else { NAME_WIDTH };
        let max_width = if is_centred { rest.w / 2.0 } else { (rest.w - beside) / (1.0 + RING_SHARE) };
        let size = (rest.h - above).min(max_width).clamp(FIGURE.min, FIGURE.max).floor();
        let mut line = rest.cut_bottom(size);
        let diameter = ring_size(size);
        if is_centred {
            line.cut_left(((line.w - size) / 2.0 - 1.2 * diameter).max(0.0));
        }
        let ring = cut_figure(&mut line, diameter);
        let figure = cut_figure(&mut line, size);
        if is_wide {
            status = Rect::around(line.middle(), line.w, 2.0 * LINE + space::HAIR);
            name = status.cut_top(LINE + space::HAIR);
        } else if !is_centred {
            name = line;
        }
        let mut body = area;
        body.cut_top(figure.y - space::TIGHT - area.y);
        let is_crowned = has_one_partition && size >= CROWNED_FROM;
        Header { body, ring, figure, name, status, is_centred, is_crowned }
    }
}
