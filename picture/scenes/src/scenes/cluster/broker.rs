//! A broker at the head of a row or as a tile: its figure, its session, its name, its status and its limits.

use super::legend::Entry;
use super::phrase::{Phrase, advance, align_right};
use super::state::State;
use super::{Drawing, LINE, NAME, describe, links, slot, squares};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::card::cut_figure;
use crate::parts::facts::Fact;
use crate::parts::figure::{Rank, controller_role};
use crate::parts::slots::Align;
use crate::parts::{self, gauges, ground};
use crate::picture::layout::space;
use crate::picture::{GAUGE_KEY, Hit, Layer, Paint, Shape};
use crate::state::servers;
use kraftscope_core::time::Span;
use kraftscope_core::view::{BrokerPhase, BrokerView, Health};

/// The height that a gauge adds to a header.
const GAUGE: f64 = 2.0 * LINE + space::SNUG;
/// The diameter of the session ring, as a part of the figure's size and at least.
const RING_SHARE: f64 = 0.72;
const MIN_RING: f64 = 17.0;
/// The sizes of the figure in a tile, and in a small one.
const TILE_FIGURE: f64 = 25.0;
const SMALL_TILE_FIGURE: f64 = 22.0;
const MIN_DIAL_WIDTH: f64 = 28.0;
const MAX_DIAL_WIDTH: f64 = 96.0;
const DIAL_HEIGHT: f64 = 12.0;
/// The height of the line with a tile's name, and the same in a small tile.
pub(super) const TILE_TITLE: f64 = 30.0;
const SMALL_TILE_TITLE: f64 = 26.0;
/// A tile that is narrower or lower than this is small.
const USUAL_TILE_WIDTH: f64 = 116.0;
const USUAL_TILE_HEIGHT: f64 = 64.0;
/// The least width of a tile's status.
const MIN_STATUS_WIDTH: f64 = 70.0;

/// What all tiles have in common.
#[derive(Clone, Copy, Debug)]
pub(super) struct TileContent {
    pub(super) squares_height: f64,
    pub(super) slot_height: Option<f64>,
    /// Whether a wire can reach each tile.
    pub(super) has_port: bool,
}

pub(super) fn gauge_height(state: &State<'_>) -> f64 {
    let has_gauges = state.view.brokers.iter().any(|broker| state.scene.has_gauges(broker.id));
    if has_gauges { GAUGE } else { 0.0 }
}

/// The diameter of the ring beside a figure of this size.
pub(super) fn ring_size(figure: f64) -> f64 {
    (figure * RING_SHARE).round().max(MIN_RING)
}

/// A time with a fixed number of decimals, so that its width holds still while it counts.
fn seconds(span: Span) -> String {
    format!("{:.1} s", span.0 as f64 / Span::secs(1).0 as f64)
}

/// What is wrong with a broker, if anything is.
pub(super) fn problem(state: &State<'_>, canvas: &Canvas<'_>, broker: &BrokerView) -> Option<Phrase> {
    let is_recovering = state.scene.machine(broker.id).is_some_and(|machine| machine.task.is_some());
    let cause = match (broker.health, broker.phase) {
        _ if is_recovering => return Some(Phrase::new([canvas.stage.text("recovering")], Paint::Warning)),
        (Health::Down, BrokerPhase::Starting) => {
            return Some(Phrase::new([canvas.stage.text("cluster.starting")], Paint::Warning));
        }
        (Health::Down, _) => Some(canvas.stage.text("down")),
        (Health::Paused, _) => Some(canvas.stage.text("frozen")),
        _ if state.is_isolated(broker.id) => Some(canvas.stage.text("no-network")),
        _ if state.is_cut_from_control(broker.id) => Some(canvas.stage.text("cluster.link.cut")),
        _ => None,
    };
    let effect = match broker.session {
        _ if broker.fenced && state.view.ensemble.is_some() => Some(canvas.stage.text("cluster.no-session")),
        _ if broker.fenced => Some(canvas.stage.text("fenced")),
        Some(session) if cause.is_some() => {
            Some(canvas.stage.count("cluster.silent", seconds(state.scene.time.since(session.last_contact))))
        }
        _ => None,
    };
    let mut texts = match (cause, effect) {
        (Some(cause), Some(effect)) => {
            let both = canvas.stage.fill("cluster.both", &[("a", cause.clone()), ("b", effect.clone())]);
            // "Fenced" can be shown alone, but readers mistake a lone time for the time since the crash.
            let fenced = (broker.fenced && broker.health != Health::Up).then_some(effect);
            [both].into_iter().chain(fenced).chain([cause]).collect()
        }
        (Some(text), None) | (None, Some(text)) => vec![text],
        _ if servers::is_shutting_down(broker) => {
            return Some(Phrase::new(
                [canvas.stage.text("cluster.stopping"), canvas.stage.text("cluster.stopping.short")],
                Paint::Warning,
            ));
        }
        _ if state.stale_leaders.contains(&broker.id) => {
            vec![canvas.stage.text("stale-leader"), canvas.stage.text("row.stale")]
        }
        _ if broker.slowed.0 > 0 => vec![canvas.stage.text("slow")],
        _ => return links::fault_of(state, canvas, broker.id),
    };
    texts.extend(state.is_isolated(broker.id).then(|| canvas.stage.text("row.cut-off")));
    Some(Phrase::new(texts, Paint::Bad))
}

pub(super) fn status(state: &State<'_>, canvas: &Canvas<'_>, broker: &BrokerView) -> Phrase {
    let mut phrase = problem(state, canvas, broker).unwrap_or_else(|| {
        if state.scene.is_peer(broker.id) {
            return Phrase::contact(state.scene, broker.id);
        }
        let leads = state.leaderships(broker.id);
        Phrase::new(
            [canvas.stage.count("cluster.leads.long", leads), canvas.stage.count("cluster.leads", leads)],
            Paint::Quiet,
        )
    });
    if let Some(Fact { text: role, paint, .. }) = controller_role(state.scene, broker.id) {
        let both =
            |text: &String| canvas.stage.fill("cluster.both", &[("a", role.clone()), ("b", text.clone())]);
        // "Controller, leads 0" would read as a partition's number.
        let kept = if phrase.paint == Paint::Quiet { 1 } else { usize::MAX };
        let mut texts: Vec<String> = phrase.texts.iter().take(kept).map(both).collect();
        if phrase.paint == Paint::Quiet || paint == Paint::Bad {
            texts.push(role.clone());
            phrase.paint = paint;
        }
        phrase.texts.splice(0..0, texts);
    }
    phrase
}

/// Draws the broker's figure in `square`, and makes `area` its target.
pub(super) fn figure(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    broker: &BrokerView,
    status: &Phrase,
    [area, square]: [Rect; 2],
) {
    let mut rank = Rank::Plain;
    // A dense layout may have no room to say that a running broker is fenced.
    if broker.fenced && broker.health == Health::Up && !drawing.frame.is_spacious {
        rank = Rank::Standby;
        drawing.legend.note(Entry::Fenced(match state.view.ensemble {
            Some(_) => "legend.no-session",
            // A Raft group elects its leader whatever the controller thinks.
            None if state.is_raft() => "fenced",
            None => "legend.fenced",
        }));
    }
    let gauges = gauges::describe(state.scene, &drawing.canvas, None, broker.id);
    let description = describe::broker(&drawing.canvas, broker, &[status.whole(), &gauges]);
    drawing.anchor(broker.id, area);
    drawing.canvas.target(Hit::Node(broker.id), area, description);
    state.figure(broker.id, broker.health).ranked(rank).draw(&mut drawing.canvas, broker.id, square);
}

pub(super) fn ring(
    state: &State<'_>,
    canvas: &mut Canvas<'_>,
    broker: &BrokerView,
    square: Rect,
) -> Vec<Shape> {
    // While no controller keeps the sessions, a ring is empty although its session has not expired.
    let without_session = if broker.fenced { 0.0 } else { f64::EPSILON };
    let left = parts::session_left(state.scene, broker.id).unwrap_or(without_session);
    parts::vitals(canvas, broker.id, broker.health, square.middle(), square.w / 2.0 - 1.0, Some(left))
}

pub(super) fn name(canvas: &Canvas<'_>, broker: &BrokerView) -> Phrase {
    let ink = if broker.health == Health::Down { Paint::Quiet } else { Paint::Ink };
    // Its figure has its number too.
    let name = canvas.name(broker.id);
    let kind = name.trim_end_matches(char::is_numeric).trim_end().to_owned();
    Phrase::new([name, kind], ink).optional()
}

pub(super) fn gauge(state: &State<'_>, canvas: &mut Canvas<'_>, broker: &BrokerView, mut area: Rect) {
    if let Some(disks) = gauges::two_disks(state.scene, canvas, broker.id) {
        let shapes = disks.map(|disk| {
            let paint = if disk.paint == Paint::Bad { Paint::Bad } else { Paint::Quiet };
            Phrase::new(disk.texts, paint).status(area.cut_top(LINE))
        });
        return canvas.add(
            format!("{GAUGE_KEY} {} disks", broker.id),
            Layer::Record,
            Some(broker.id),
            shapes.into(),
        );
    }
    let Some(gauge) = gauges::most_urgent(state.scene, canvas, broker.id) else { return };
    let mut line = area.cut_top(LINE);
    let name = Phrase::new([gauge.key.clone()], Paint::Quiet).regular(line);
    advance(&mut line, &name, space::SNUG);
    let dial = Rect { w: line.w.min(MAX_DIAL_WIDTH), ..Rect::around(line.middle(), line.w, DIAL_HEIGHT) };
    let paint = if gauge.paint == Paint::Bad { Paint::Bad } else { Paint::Ink };
    let mut shapes = if dial.w >= MIN_DIAL_WIDTH { gauge.dial(dial) } else { Vec::new() };
    shapes.extend([name, Phrase::new(gauge.values.clone(), paint).status(area.cut_top(LINE))]);
    canvas.add(format!("{GAUGE_KEY} {} {}", broker.id, gauge.key), Layer::Record, Some(broker.id), shapes);
}

/// Where a broker has no gauge, its status reports a limit that it is close to.
pub(super) fn brief_status(state: &State<'_>, canvas: &Canvas<'_>, broker: &BrokerView) -> Phrase {
    let status = status(state, canvas, broker);
    match gauges::most_urgent(state.scene, canvas, broker.id) {
        Some(gauge) if status.paint != Paint::Bad && matches!(gauge.paint, Paint::Bad | Paint::Warning) => {
            Phrase::new(gauge.texts, gauge.paint)
        }
        _ => status,
    }
}

/// A tile with as much of the name and the status as fits. Returns the area that is left for its replicas.
pub(super) fn tile(
    state: &State<'_>,
    drawing: &mut Drawing<'_>,
    broker: &BrokerView,
    area: Rect,
    content: TileContent,
) -> Rect {
    let status = brief_status(state, &drawing.canvas, broker).optional();
    let is_small = area.w < USUAL_TILE_WIDTH || area.h < USUAL_TILE_HEIGHT;
    let size = if is_small { SMALL_TILE_FIGURE } else { TILE_FIGURE };
    let mut rest = area.inset(if is_small { space::TIGHT } else { space::NORMAL }, 0.0);
    let mut title = rest.cut_top(if is_small { SMALL_TILE_TITLE.min(area.h) } else { TILE_TITLE });
    let mut shapes = Vec::new();
    let diameter = MIN_RING;
    let mut port = title.at(0.0, 0.5).by(size / 2.0, -size / 2.0);
    if title.w >= diameter + size {
        let square = cut_figure(&mut title, diameter);
        shapes = ring(state, &mut drawing.canvas, broker, square);
        port = square.at(0.5, 0.0);
    }
    drawing.grid.ports.extend(content.has_port.then_some((broker.id, port)));
    figure(state, drawing, broker, &status, [area, cut_figure(&mut title, size)]);
    let shelf = ground::shelf(area, broker.health);
    drawing.canvas.add(format!("tile {}", broker.id), Layer::Ground, Some(broker.id), vec![shelf]);
    // A name without its number would only take the room of the status.
    let mut name = name(&drawing.canvas, broker);
    name.texts.remove(1);
    let name = name.title(title);
    advance(&mut title, &name, space::NORMAL);
    shapes.push(name);
    rest.cut_bottom(space::TIGHT);
    let slot = content.slot_height.map(|height| rest.cut_bottom(height));
    if let Some(slot) = slot {
        drawing.canvas.reserve_slot(
            broker.id,
            Rect::around(slot.middle(), area.w - space::TIGHT, slot.h),
            Align::Centre,
        );
    }
    if rest.w >= MIN_STATUS_WIDTH && rest.h >= LINE + content.squares_height {
        shapes.push(status.status(rest.cut_top(LINE).cut_top(NAME)));
    } else if let Some(mut slot) = slot {
        drawing.canvas.add_idle(broker.id, vec![status.status(slot.cut_top(LINE + space::TIGHT))]);
        let beside = squares::free_end(state, rest);
        slot::keep_problem(
            state,
            drawing,
            broker.id,
            &status,
            if beside.w > title.w { beside } else { title },
        );
    } else if title.w >= MIN_STATUS_WIDTH || status.paint == Paint::Bad {
        shapes.push(align_right(status.status(title), title));
    }
    drawing.canvas.add(format!("broker {}", broker.id), Layer::Body, Some(broker.id), shapes);
    rest
}
