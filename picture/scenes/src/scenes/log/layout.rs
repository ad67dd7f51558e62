//! The sizes of the scene's parts, and their areas.
//!
//! The wide layout has the clients below the log, with the remote tier or the reader's table between them. The narrow
//! one is a column next to a gutter. In both, all small print is above the records, so wires reach them from below.

use super::grid::Lines;
use super::{Log, table};
use crate::geometry::Rect;
use crate::parts::canvas::Scene;
use crate::parts::card::{self, CardForm};
use crate::parts::{figure, gauges, portrait, tier};
use crate::picture::layout::{Viewport, fitting_or_last, line_height, space};
use crate::state::partitions;
use kraftscope_words::Sign;

/// How a client is arranged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClientForm {
    /// A large disc above its words.
    Portrait,
    /// A disc next to its name, this many lines of facts, and a slot that shows further facts while it is empty.
    Beside(usize),
    Row(CardForm),
}

#[derive(Clone, Copy, Debug)]
struct Density {
    /// The most lines of records.
    lines: u64,
    /// The least height of a record. Records grow into the height that is left.
    record: f64,
    clients: ClientForm,
    gap: f64,
    has_table: bool,
}

const WIDE: [Density; 4] = [
    Density { lines: 1, record: 112.0, clients: ClientForm::Portrait, gap: space::LOOSE, has_table: true },
    Density { lines: 1, record: 100.0, clients: ClientForm::Beside(2), gap: space::NORMAL, has_table: true },
    Density { lines: 1, record: 96.0, clients: ClientForm::Beside(2), gap: space::HAIR, has_table: true },
    Density { lines: 1, record: 48.0, clients: ClientForm::Beside(1), gap: space::HAIR, has_table: true },
];
const ONE_LINE: ClientForm = ClientForm::Row(CardForm::OneLine);
const NARROW: [Density; 5] = [
    Density {
        lines: 2,
        record: 44.0,
        clients: ClientForm::Row(CardForm::TwoLines),
        gap: space::TIGHT,
        has_table: true,
    },
    Density { lines: 2, record: 36.0, clients: ONE_LINE, gap: space::TIGHT, has_table: true },
    Density { lines: 2, record: 34.0, clients: ONE_LINE, gap: 1.0, has_table: false },
    Density { lines: 1, record: 36.0, clients: ONE_LINE, gap: space::HAIR, has_table: true },
    Density { lines: 1, record: 34.0, clients: ONE_LINE, gap: space::HAIR, has_table: false },
];

/// The sizes that depend only on whether the layout is wide or narrow.
struct Sizes {
    min_pitch: f64,
    max_record: f64,
    /// Between a record and the edge of its shelf.
    padding: f64,
    /// The track below each line of a compacted log.
    arrows: f64,
}

const WIDE_SIZES: Sizes = Sizes { min_pitch: 68.0, max_record: 132.0, padding: space::SNUG, arrows: 28.0 };
const NARROW_SIZES: Sizes = Sizes { min_pitch: 48.0, max_record: 76.0, padding: space::HAIR, arrows: 12.0 };

/// The slot's share of the title's line in the wide layout. The cleaner can have three labels.
const SLOT_SHARE: f64 = 0.54;
/// The least and the greatest height of the wires between the log and the clients.
const MIN_TRACK_HEIGHT: f64 = 44.0;
const MAX_TRACK_HEIGHT: f64 = 130.0;
/// The least and the greatest diameter of a client's disc next to its words.
const MIN_DISC: f64 = 28.0;
const MAX_DISC: f64 = 52.0;
/// How far a disc rises above the name next to it. A record that arrives at the disc stays clear of the name.
const DISC_RISE: f64 = 16.0;
/// The width of a client's words.
const WORDS_WIDTH: f64 = 170.0;
/// The width that the tier or the table should have.
const MIDDLE_WIDTH: f64 = 440.0;
/// The width of the narrow layout's gutter, through which a record travels with its name.
const GUTTER_WIDTH: f64 = 36.0;
/// The space between the clients and what is between them.
const AISLE: f64 = 16.0;
/// The least width at which the tier or the table has two clients on either side.
const FOUR_CLIENTS_WIDTH: f64 = 1300.0;
/// From this width, a narrow layout has all records on one line.
const ONE_LINE_WIDTH: f64 = 620.0;

#[derive(Clone, Copy, Debug)]
pub(super) struct Layout {
    viewport: Viewport,
    density: Density,
    producers: usize,
    consumers: usize,
    pub(super) has_segments: bool,
    is_compacted: bool,
    is_tiered: bool,
    has_gauges: bool,
    has_flags: bool,
    track_height: f64,
}

pub(super) struct Areas {
    pub(super) log: LogAreas,
    /// The strip below the log, or the gutter next to it.
    pub(super) track: Rect,
    pub(super) producers: Vec<Rect>,
    pub(super) consumers: Vec<Rect>,
    pub(super) tier: Option<Rect>,
    pub(super) table: Option<Rect>,
}

pub(super) struct LogAreas {
    pub(super) body: Rect,
    pub(super) figure: Rect,
    pub(super) title: Rect,
    pub(super) slot: Rect,
    pub(super) gauges: Rect,
    /// The line for the cleaner and the last stable offset, in the wide layout.
    pub(super) flags: Rect,
    pub(super) records: Rect,
}

impl Layout {
    /// The most spacious layout that fits the stage.
    pub(super) fn choose(scene: &Scene<'_, '_>, log: Log<'_>) -> Layout {
        let viewport = Viewport::of(scene.stage);
        let densities: &[Density] = if viewport.is_narrow { &NARROW } else { &WIDE };
        let copies = &log.row.copies;
        // A log can get its first segment with a record, whose destination must not move while it travels.
        let framed = &partitions::framed(scene.framing, log.row).copies;
        let is_compacted = copies.iter().any(|copy| copy.log.clean_until.is_some());
        let is_tiered = log.row.remote.is_some();
        let is_crowded = (is_compacted || is_tiered) && viewport.content_width() < FOUR_CLIENTS_WIDTH;
        let max_clients = if viewport.is_narrow || is_crowded { 1 } else { 2 };
        let has_transactions = log.last_stable().is_some()
            || scene.view.producers.iter().any(|producer| producer.transaction.is_some());
        let layout = Layout {
            viewport,
            density: densities[0],
            producers: scene.view.producers.len().min(max_clients),
            consumers: scene.consumers().count().min(max_clients),
            has_segments: scene.shows(Sign::Segments)
                && copies.iter().chain(framed).any(|copy| !copy.log.segments.is_empty()),
            is_compacted,
            is_tiered,
            has_gauges: copies.iter().any(|copy| scene.has_gauges(copy.broker)),
            has_flags: !viewport.is_narrow && (is_compacted || has_transactions),
            track_height: MIN_TRACK_HEIGHT,
        };
        let layouts = densities.iter().map(|&density| Layout { density, ..layout });
        let mut layout = fitting_or_last(layouts, viewport.content_height(), Layout::height);
        if layout.height() <= viewport.content_height() {
            layout.fill(viewport.content_height() - layout.height());
        }
        layout
    }

    /// Gives spare height to the records, and what they do not need to the wires.
    fn fill(&mut self, spare: f64) {
        let is_shared = !self.viewport.is_narrow && self.density.record >= WIDE[2].record;
        let share = if is_shared { 3.0 } else { self.lines().count as f64 };
        self.density.record = (self.density.record + (spare / share).floor()).min(self.sizes().max_record);
        let rest = (self.viewport.content_height() - self.height()).floor();
        self.track_height = (self.track_height + rest).min(MAX_TRACK_HEIGHT);
    }

    const fn sizes(&self) -> Sizes {
        if self.viewport.is_narrow { NARROW_SIZES } else { WIDE_SIZES }
    }

    pub(super) const fn clients(&self) -> ClientForm {
        self.density.clients
    }

    pub(super) fn lines(&self) -> Lines {
        let sizes = self.sizes();
        let text = line_height(self.viewport.fonts.small) + sizes.padding - space::HAIR;
        Lines {
            count: if self.viewport.content_width() >= ONE_LINE_WIDTH { 1 } else { self.density.lines },
            min_pitch: sizes.min_pitch,
            name: if self.has_segments { text } else { 0.0 },
            offsets: if self.has_segments { text } else { text + sizes.padding },
            record: self.density.record,
            padding: sizes.padding,
            below: if self.is_compacted { sizes.arrows } else { self.density.gap },
        }
    }

    fn title_height(&self) -> f64 {
        let fonts = self.viewport.fonts;
        let rest = if self.viewport.is_narrow {
            line_height(fonts.name)
        } else {
            space::NORMAL + 3.0 * self.density.gap
        };
        fonts.label_height(1) + rest
    }

    fn gauges_height(&self) -> f64 {
        if self.has_gauges { gauges::height(self.viewport.fonts) + self.density.gap } else { 0.0 }
    }

    fn flags_height(&self) -> f64 {
        if self.has_flags {
            self.viewport.fonts.label_height(1) + space::TIGHT + self.density.gap
        } else {
            0.0
        }
    }

    fn log_height(&self) -> f64 {
        let lines = self.lines();
        let heading = self.title_height() + self.gauges_height() + self.flags_height();
        heading + lines.count as f64 * lines.height() + self.density.gap
    }

    fn tier_height(&self) -> Option<f64> {
        self.is_tiered.then(|| tier::height(self.viewport.is_narrow))
    }

    fn table_height(&self) -> Option<f64> {
        (self.is_compacted && self.density.has_table).then(|| table::height(self.viewport))
    }

    fn card_height(&self) -> f64 {
        let fonts = self.viewport.fonts;
        let words = |lines: usize| line_height(fonts.name) + fonts.label_height(lines + 2) + space::HAIR;
        match self.clients() {
            ClientForm::Portrait => portrait::height(fonts, 2),
            ClientForm::Beside(lines) => DISC_RISE + words(lines),
            ClientForm::Row(form) => form.height(fonts),
        }
    }

    fn client_width(&self) -> f64 {
        if self.clients() == ClientForm::Portrait {
            return WORDS_WIDTH + space::LOOSE;
        }
        let middle = if self.is_tiered || self.is_compacted { MIDDLE_WIDTH } else { 0.0 };
        let share =
            (self.viewport.content_width() - middle) / (self.producers + self.consumers).max(1) as f64;
        WORDS_WIDTH + (share - WORDS_WIDTH - space::LOOSE).clamp(MIN_DISC, MAX_DISC) + space::NORMAL
    }

    /// The areas of a client in the wide layout.
    pub(super) fn client(&self, mut body: Rect) -> card::Areas {
        let fonts = self.viewport.fonts;
        if self.clients() == ClientForm::Portrait {
            return portrait::areas(fonts, body);
        }
        let left = body.cut_left(body.w - WORDS_WIDTH);
        body.cut_top(DISC_RISE);
        let figure = Rect { w: left.w - space::NORMAL, h: left.w - space::NORMAL, ..left };
        let title = body.cut_top(line_height(fonts.name));
        card::Areas { figure, title, facts: body, slot: { body }.cut_bottom(fonts.label_height(2)) }
    }

    pub(super) fn height(&self) -> f64 {
        let gap = self.density.gap;
        let extras: f64 =
            self.tier_height().into_iter().chain(self.table_height()).map(|height| height + gap).sum();
        if self.viewport.is_narrow {
            self.log_height() + extras + (self.producers + self.consumers) as f64 * (self.card_height() + gap)
        } else {
            self.log_height() + self.track_height + self.card_height().max(extras - gap)
        }
    }

    pub(super) fn arrange(&self, area: Rect) -> Areas {
        if self.viewport.is_narrow { self.arrange_column(area) } else { self.arrange_wide(area) }
    }

    fn arrange_column(&self, mut area: Rect) -> Areas {
        let track = area.cut_right(GUTTER_WIDTH);
        let mut next = |height: f64| area.cut_top(height + self.density.gap).cut_top(height);
        let producers = (0..self.producers).map(|_| next(self.card_height())).collect();
        let log = self.arrange_log(next(self.log_height()));
        let tier = self.tier_height().map(&mut next);
        let consumers = (0..self.consumers).map(|_| next(self.card_height())).collect();
        Areas { log, track, producers, consumers, tier, table: self.table_height().map(next) }
    }

    fn arrange_wide(&self, mut area: Rect) -> Areas {
        let log = self.arrange_log(area.cut_top(self.log_height()));
        let track = area.cut_top(self.track_height);
        area.h = self.card_height();
        let width = self.client_width();
        let pitch = (width + space::LOOSE).min(area.w / (self.producers + self.consumers).max(1) as f64);
        let producers = (0..self.producers).map(|_| area.cut_left(pitch).cut_left(width)).collect();
        let mut right = area.cut_right(self.consumers as f64 * pitch);
        let consumers = (0..self.consumers).map(|_| right.cut_left(pitch).cut_right(width)).collect();
        let mut middle = area.inset(AISLE, 0.0);
        let mut next = |height: f64| middle.cut_top(height + self.density.gap).cut_top(height);
        let tier = self.tier_height().map(&mut next);
        Areas { log, track, producers, consumers, tier, table: self.table_height().map(next) }
    }

    fn arrange_log(&self, body: Rect) -> LogAreas {
        let fonts = self.viewport.fonts;
        let mut inner = body;
        let mut title = inner.cut_top(self.title_height()).inset(space::HAIR, 0.0);
        inner.cut_top(self.density.gap);
        let figure = figure::below_crown(title.cut_left((title.h * 0.75).round()));
        title.cut_left(if self.viewport.is_narrow { space::TIGHT } else { space::LOOSE });
        if !self.viewport.is_narrow {
            let height = fonts.label_height(1) + space::TIGHT;
            title = Rect { y: figure.middle().y - height / 2.0, h: height, ..title };
        }
        let slot = if self.viewport.is_narrow {
            title.cut_bottom(fonts.label_height(1))
        } else {
            title.cut_right(title.w * SLOT_SHARE)
        };
        let gauges = inner.cut_top(self.gauges_height()).cut_top(gauges::height(fonts));
        let flags = inner.cut_top(self.flags_height());
        LogAreas { body, figure, title, slot, gauges, flags, records: inner }
    }
}
