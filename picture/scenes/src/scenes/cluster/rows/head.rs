//! The start of a broker's row: its session ring, its figure, its name and its status.

use super::plan::Rows;
use crate::geometry::{Point, Rect};
use crate::parts::card::cut_figure;
use crate::parts::sites;
use crate::parts::slots::Align;
use crate::picture::layout::{Fonts, space};
use crate::picture::{Layer, Paint, idle_key};
use crate::scenes::cluster::frame::{Frame, Slots};
use crate::scenes::cluster::phrase::{Phrase, advance, align_right};
use crate::scenes::cluster::state::State;
use crate::scenes::cluster::{Drawing, FONTS, LINE, NAME, broker, slot};
use kraftscope_core::view::BrokerView;

/// The sizes of the figure: beside large shelves, usually, and where width is short.
const LARGE_FIGURE: f64 = 52.0;
const FIGURE: f64 = 38.0;
const SMALL_FIGURE: f64 = 28.0;
/// The width of the words, with and without room for labels.
const WORDS: f64 = slot::TWO_LINES + space::TIGHT;
const FEW_WORDS: f64 = 74.0;

fn figure_size(frame: Frame) -> f64 {
    match frame.slots {
        _ if frame.is_spacious => LARGE_FIGURE,
        _ if frame.is_narrow => SMALL_FIGURE,
        Slots::Replicas | Slots::Processes => FIGURE,
        Slots::None => SMALL_FIGURE,
    }
}

pub(super) fn width(frame: Frame) -> f64 {
    let figure = figure_size(frame);
    let words = match frame.slots {
        _ if frame.is_narrow => 0.0,
        Slots::Replicas | Slots::Processes => WORDS,
        Slots::None => FEW_WORDS,
    };
    (1.2 * (broker::ring_size(figure) + figure)).ceil() + words + space::SNUG
}

pub(super) fn min_height(frame: Frame) -> f64 {
    if frame.slots == Slots::None { 2.0 * LINE - space::HAIR } else { FONTS.label_height(2) }
}

/// Returns the point at which its heartbeats leave.
pub(super) fn draw(
    rows: &Rows,
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    broker: &BrokerView,
    row: Rect,
) -> Point {
    let id = broker.id;
    let frame = rows.frame;
    let mut area = Rect { w: rows.head_width - space::HAIR, ..row };
    let body = area;
    let gauge = area.cut_bottom(if frame.is_narrow { 0.0 } else { broker::gauge_height(state) });
    let mut line = if frame.is_narrow { Rect { w: area.w, ..rows.shelf_line(row) } } else { area };
    line.cut_left(space::HAIR);
    let size = figure_size(frame);
    let ring = cut_figure(&mut line, broker::ring_size(size));
    let square = cut_figure(&mut line, size);
    let status = if frame.is_narrow {
        broker::brief_status(state, &drawing.canvas, broker)
    } else {
        broker::status(state, &drawing.canvas, broker)
    };
    broker::figure(state, drawing, broker, &status, [body, square]);
    let canvas = &mut drawing.canvas;
    let shapes = broker::ring(state, canvas, broker, ring);
    canvas.add(format!("broker {id}"), Layer::Body, Some(id), shapes);
    if gauge.h > 0.0 {
        broker::gauge(state, canvas, broker, gauge.inset(space::TIGHT, 0.0));
    }

    let name = broker::name(canvas, broker);
    let (slot, texts) = if frame.is_narrow {
        // Further right, the line is crossed by the gutters.
        let slot = Rect { y: line.bottom(), h: FONTS.label_height(1), ..row };
        let free = Rect { w: rows.column(0, slot).right() - slot.x, ..slot }.inset(space::HAIR, 0.0);
        (slot, vec![status.optional().status(free)])
    } else {
        let mut lines = Rect::around(line.middle(), line.w, 2.0 * LINE);
        let mut title = lines.cut_top(LINE);
        let name = name.heading(title, if frame.is_spacious { Fonts::WIDE.name } else { NAME });
        advance(&mut title, &name, space::TIGHT);
        let rack = sites::other_rack(state.view, id).map(|rack| {
            let texts = [rack.to_string(), sites::short(state.view, rack)]
                .map(|it| canvas.stage.count("site.rack", it));
            align_right(Phrase::new(texts, Paint::Warning).optional().regular(title), title)
        });
        // In a high row, a label of one line leaves the name in view.
        let below = (line.bottom() - lines.y).min(slot::double_height());
        let slot = if below >= FONTS.label_height(2) {
            Rect { h: below, ..lines }
        } else {
            Rect::around(line.middle(), line.w, line.h.min(slot::double_height()))
        };
        (slot, [name, status.optional().status(lines)].into_iter().chain(rack).collect())
    };
    for (index, text) in texts.into_iter().enumerate() {
        canvas.add(format!("{} {index}", idle_key(id.into())), Layer::Front, Some(id), vec![text]);
        canvas.attribute(id);
    }
    if frame.slots != Slots::None {
        canvas.reserve_slot(id, slot, Align::Left);
    }
    ring.at(0.0, 0.5)
}
