//! The size of the picture, and the spacings that every density shares.

use super::{FONTS, SMALL, legend};
use crate::Stage;
use crate::geometry::Rect;
use crate::parts::canvas::NARROW_BELOW;
use crate::picture::layout::{Fonts, MARGIN, enlargement, space};

/// The scene is enlarged only on a stage that is taller than this.
const USUAL_HEIGHT: f64 = 640.0;
/// The least width of a layout, which is narrower than any phone or pane.
const MIN_WIDTH: f64 = 330.0;
/// The sizes of small print, in CSS pixels, at which a density is tried before the next one.
const TEXT_SIZES: [f64; 3] = [SMALL, 14.0, Fonts::NARROW.small];
/// From this width, a countdown fits on one line.
const ONE_LINE_FOOTER: f64 = 920.0;

/// What has a slot for its labels. Everything else glows, and is named in the footer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Slots {
    /// The processes, and the replicas that show their records.
    Replicas,
    Processes,
    None,
}

/// The distances that differ between a phone and a wider stage.
#[derive(Debug)]
pub(super) struct Spacing {
    pub(super) margin: f64,
    /// The width of the track between the clients and the rows.
    pub(super) bus: f64,
    /// The least height of the tracks above a row or above the clients.
    pub(super) gutter: f64,
    /// The gaps between two replicas, two racks and the contents of two sites.
    pub(super) column_gap: f64,
    pub(super) rack_gap: f64,
    pub(super) site_gap: f64,
    /// How far a site extends beyond its contents.
    pub(super) site_padding: f64,
    /// The width of a site without brokers.
    pub(super) small_site: f64,
}

const WIDE: Spacing = Spacing {
    margin: MARGIN,
    bus: 36.0,
    gutter: 30.0,
    column_gap: 12.0,
    rack_gap: 24.0,
    site_gap: 40.0,
    site_padding: 14.0,
    small_site: 150.0,
};
/// Its bus is wide enough for a record with its name.
const SPACIOUS: Spacing = Spacing { bus: 48.0, ..WIDE };
const NARROW: Spacing = Spacing {
    margin: 3.0,
    bus: 18.0,
    gutter: 26.0,
    column_gap: 5.0,
    rack_gap: 9.0,
    site_gap: 11.0,
    site_padding: 3.0,
    small_site: 80.0,
};

/// A length that grows if there is space to spare.
#[derive(Clone, Copy, Debug)]
pub(super) struct Flexible {
    pub(super) min: f64,
    pub(super) max: f64,
}

impl Flexible {
    /// `stretch` runs from 0 for the least length to 1 for the greatest.
    pub(super) fn at(self, stretch: f64) -> f64 {
        (self.min + (self.max - self.min) * stretch).floor()
    }
}

/// The stage in the picture's units.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame {
    pub(super) width: f64,
    pub(super) height: f64,
    /// CSS pixels per unit.
    pub(super) scale: f64,
    pub(super) is_narrow: bool,
    /// Whether records have names, and words take the place of the legend.
    pub(super) is_spacious: bool,
    pub(super) has_legend: bool,
    pub(super) slots: Slots,
    pub(super) spacing: &'static Spacing,
}

impl Frame {
    /// The number of text sizes.
    pub(super) const SIZES: usize = TEXT_SIZES.len();

    /// The frame with the text size of this index.
    pub(super) fn of(stage: &Stage<'_>, size: usize, slots: Slots, wants_legend: bool) -> Frame {
        let width = stage.room.0.max(1.0);
        let height = stage.room.1;
        let enlargement = enlargement(width).min(height / USUAL_HEIGHT).max(1.0);
        let scale = (enlargement * TEXT_SIZES[size] / SMALL).min(width / MIN_WIDTH);
        let is_narrow = width / scale < NARROW_BELOW;
        Frame {
            width: width / scale,
            height: height / scale,
            scale,
            is_narrow,
            is_spacious: false,
            has_legend: wants_legend && legend::suits(stage),
            slots,
            spacing: if is_narrow { &NARROW } else { &WIDE },
        }
    }

    /// The same for a spacious layout, which a phone has no room for.
    pub(super) fn spacious(stage: &Stage<'_>, size: usize) -> Option<Frame> {
        let frame = Frame::of(stage, size, Slots::Replicas, false);
        (!frame.is_narrow).then_some(Frame { is_spacious: true, spacing: &SPACIOUS, ..frame })
    }

    pub(super) fn has_smallest_text(self) -> bool {
        self.scale * SMALL < TEXT_SIZES[Frame::SIZES - 1] + 0.5
    }

    /// The footer is last, so that it covers nothing if it has to grow.
    pub(super) fn footer(self) -> Rect {
        let line = FONTS.label_height(1) + space::HAIR;
        let height = if self.width < ONE_LINE_FOOTER { 2.0 * line } else { line };
        self.inside_margins().cut_bottom(height)
    }

    pub(super) fn legend(self) -> Option<Rect> {
        let content = self.content();
        self.has_legend.then_some(Rect { y: content.bottom(), h: legend::HEIGHT, ..content })
    }

    /// The area above the legend and the footer.
    pub(super) fn content(self) -> Rect {
        let mut area = self.inside_margins();
        area.cut_top(self.spacing.margin / 2.0);
        area.cut_bottom(self.footer().h);
        if self.has_legend {
            area.cut_bottom(legend::HEIGHT);
        }
        area
    }

    fn inside_margins(self) -> Rect {
        Rect::new(0.0, 0.0, self.width, self.height).inset(self.spacing.margin, 0.0)
    }
}
