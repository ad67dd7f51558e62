//! Rows, columns, spacings and font sizes.
//!
//! A scene measures its parts, chooses a density at which they fit the [`Viewport`], and then cuts its area into
//! pieces. Text is never scaled down: a scene that does not fit at its lowest density is taller than the stage, which
//! then scrolls.
//!
//! A density is one of a scene's increasingly compact arrangements. Layout knows the width of text without a browser,
//! because the page bundles its typeface (`static/font/subset.py`).

use crate::geometry::Rect;

/// The distances between things, from the smallest to the largest.
pub(crate) mod space {
    pub(crate) const HAIR: f64 = 2.0;
    pub(crate) const TIGHT: f64 = 4.0;
    pub(crate) const SNUG: f64 = 6.0;
    pub(crate) const NORMAL: f64 = 8.0;
    pub(crate) const LOOSE: f64 = 12.0;
    pub(crate) const WIDE: f64 = 20.0;
}

/// The widths of lines.
pub(crate) mod stroke {
    pub(crate) const THIN: f64 = 1.5;
    pub(crate) const MEDIUM: f64 = 2.5;
    pub(crate) const THICK: f64 = 3.0;
}

/// The radii of corners.
pub(crate) mod radius {
    pub(crate) const RECORD: f64 = 8.0;
    pub(crate) const SHELF: f64 = 13.0;
}

/// The space between a wide scene and the sides of its stage.
pub(crate) const MARGIN: f64 = space::LOOSE;
/// From this width in CSS pixels, a close-up puts its parts side by side.
pub const SIDE_BY_SIDE: f64 = 850.0;
/// From this width, a wide layout has space for cards on both sides of the logs.
pub const THREE_COLUMNS: f64 = 900.0;
/// Below this height, a wide layout is compact unless it has the usual width.
const COMPACT_HEIGHT: f64 = 480.0;
/// The least width of a layout, and the width of a usual phone.
const MIN_WIDTH: f64 = 320.0;
const PHONE_WIDTH: f64 = 390.0;
/// The size that a close-up is designed for.
pub(crate) const USUAL_WIDTH: f64 = 1200.0;
const USUAL_HEIGHT: f64 = 560.0;
/// The greatest width that a close-up uses.
const MAX_WIDTH: f64 = 1600.0;
/// The width of an exported slide. Up to it, a close-up keeps its usual size and is enlarged to fill the stage.
const SLIDE_WIDTH: f64 = 1280.0;
/// Up to this width, a wider stage only shows more. Beyond it, text grows too.
const ENLARGED_FROM: f64 = 1500.0;
/// Text stops growing at this factor, until a layout would be wider than [`MAX_LAYOUT_WIDTH`].
const MAX_ENLARGEMENT: f64 = 1.3;
const MAX_LAYOUT_WIDTH: f64 = 1920.0;

/// The greatest factor by which text grows on a stage of this width, outside a presentation. Captions follow the same
/// rule (`--caption-rem` in `static/css/transport.css`).
pub fn enlargement(width: f64) -> f64 {
    (width / ENLARGED_FROM).clamp(1.0, MAX_ENLARGEMENT).max(width / MAX_LAYOUT_WIDTH)
}

/// The least width and height that a finger can hit (WCAG 2.5.8).
pub(crate) const MIN_TARGET: f64 = 24.0;

/// The font sizes of a layout.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Fonts {
    /// The names of processes.
    pub(crate) name: f64,
    pub(crate) text: f64,
    /// Labels and small print. No text is smaller.
    pub(crate) small: f64,
}

impl Fonts {
    pub(crate) const NARROW: Fonts = Fonts { name: 15.0, text: 14.0, small: 13.0 };
    pub(crate) const WIDE: Fonts = Fonts { name: 18.0, text: 16.0, small: 15.0 };

    /// The height of a label with this many lines.
    pub(crate) fn label_height(self, lines: usize) -> f64 {
        lines as f64 * line_height(self.small) + space::SNUG
    }
}

/// The distance between two lines of text of this size.
pub(crate) fn line_height(size: f64) -> f64 {
    (size * 1.2).round()
}

/// The stage of a close-up, in the picture's units.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Viewport {
    pub(crate) width: f64,
    pub(crate) height: f64,
    /// CSS pixels per unit.
    pub(crate) scale: f64,
    /// Whether the scene is a single column.
    pub(crate) is_narrow: bool,
    /// Whether it is wide but small, as on a projector. It then has less detail and less empty space.
    pub(crate) is_compact: bool,
    pub(crate) fonts: Fonts,
    pub(crate) margin: f64,
}

impl Viewport {
    pub(crate) fn new(room: (f64, f64)) -> Viewport {
        let width = room.0.max(1.0);
        let height = room.1;
        let is_narrow = width < SIDE_BY_SIDE;
        let scale = if is_narrow {
            // A column that is wider than a phone grows until its text is as large as in the wide layout.
            let enlarged = (width / PHONE_WIDTH).clamp(1.0, Fonts::WIDE.small / Fonts::NARROW.small);
            enlarged.min(width / MIN_WIDTH)
        } else {
            let limit = if width <= SLIDE_WIDTH { width / USUAL_WIDTH } else { enlargement(width) };
            limit.min(height / USUAL_HEIGHT).max(1.0)
        };
        let is_small = width < THREE_COLUMNS || (width < USUAL_WIDTH && height < COMPACT_HEIGHT);
        Viewport {
            width: width / scale,
            height: height / scale,
            scale,
            is_narrow,
            is_compact: is_small && !is_narrow,
            fonts: if is_narrow { Fonts::NARROW } else { Fonts::WIDE },
            margin: if is_narrow { space::TIGHT } else { MARGIN },
        }
    }

    /// The height of the footer, which holds a countdown or two lines of labels.
    pub(crate) fn footer_height(self) -> f64 {
        2.0 * self.fonts.label_height(1) + space::HAIR
    }

    pub(crate) fn content_width(self) -> f64 {
        self.width.min(MAX_WIDTH) - 2.0 * self.margin
    }

    /// The height that a scene can have without scrolling.
    pub(crate) fn content_height(self) -> f64 {
        let margin = if self.is_compact { space::TIGHT } else { self.margin };
        self.height - 2.0 * margin - self.footer_height() - space::HAIR
    }
}

impl Rect {
    /// Removes a piece of this height from the top, and returns it.
    pub(crate) fn cut_top(&mut self, height: f64) -> Rect {
        let piece = Rect { h: height, ..*self };
        self.y += height;
        self.h -= height;
        piece
    }

    pub(crate) fn cut_bottom(&mut self, height: f64) -> Rect {
        self.h -= height;
        Rect { y: self.bottom(), h: height, ..*self }
    }

    pub(crate) fn cut_left(&mut self, width: f64) -> Rect {
        let piece = Rect { w: width, ..*self };
        self.x += width;
        self.w -= width;
        piece
    }

    pub(crate) fn cut_right(&mut self, width: f64) -> Rect {
        self.w -= width;
        Rect { x: self.right(), w: width, ..*self }
    }

    /// The same, enlarged around its middle to this least width and height.
    pub(crate) fn at_least(self, side: f64) -> Rect {
        Rect::around(self.middle(), self.w.max(side), self.h.max(side))
    }

    /// What is left inside this padding.
    pub(crate) fn inset(self, horizontal: f64, vertical: f64) -> Rect {
        Rect::around(self.middle(), self.w - 2.0 * horizontal, self.h - 2.0 * vertical)
    }

    /// `count` rows of this height, centred in it.
    pub(crate) fn rows(self, count: usize, height: f64, gap: f64) -> impl Iterator<Item = Rect> {
        let top = self.middle().y - extent(count, height, gap) / 2.0;
        (0..count).map(move |index| Rect { y: top + index as f64 * (height + gap), h: height, ..self })
    }

    /// `count` columns that share its width.
    pub(crate) fn columns(self, count: usize, gap: f64) -> impl Iterator<Item = Rect> {
        let width = (self.w + gap) / count.max(1) as f64 - gap;
        (0..count).map(move |index| Rect { x: self.x + index as f64 * (width + gap), w: width, ..self })
    }
}

/// The first of a scene's densities whose height fits this room, or else the last, with which the scene scrolls.
pub(crate) fn fitting_or_last<T>(
    densities: impl IntoIterator<Item = T>,
    room: f64,
    height: impl Fn(&T) -> f64,
) -> T {
    let mut densities = densities.into_iter().peekable();
    loop {
        let density = densities.next().expect("a scene has a density");
        if densities.peek().is_none() || height(&density) <= room {
            return density;
        }
    }
}

/// Parts of known heights, one below the other. It measures and places them from one list.
#[derive(Clone, Debug)]
pub(crate) struct Stack<T> {
    parts: Vec<(T, f64)>,
    gap: f64,
}

impl<T: Copy> Stack<T> {
    pub(crate) fn new(parts: impl IntoIterator<Item = (T, f64)>, gap: f64) -> Stack<T> {
        Stack { parts: parts.into_iter().collect(), gap }
    }

    pub(crate) const fn len(&self) -> usize {
        self.parts.len()
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.parts.is_empty()
    }

    /// Its height with a gap after the last part.
    pub(crate) fn outer_height(&self) -> f64 {
        self.parts.iter().map(|(_, height)| height + self.gap).sum()
    }

    pub(crate) fn height(&self) -> f64 {
        (self.outer_height() - self.gap).max(0.0)
    }

    /// Cuts the parts and their gaps from the top of `area`.
    pub(crate) fn cut_from(&self, area: &mut Rect) -> Vec<(T, Rect)> {
        let place = |&(part, height): &(T, f64)| (part, area.cut_top(height + self.gap).cut_top(height));
        self.parts.iter().map(place).collect()
    }
}

/// The length of `count` things of this size, with gaps between them.
pub(crate) fn extent(count: usize, size: f64, gap: f64) -> f64 {
    (count as f64 * (size + gap) - gap).max(0.0)
}
