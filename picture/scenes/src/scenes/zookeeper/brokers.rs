//! One row for each broker, with its session, its figure, its claim to be the controller and its slot.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::figure::{Figure, Kind};
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::parts::{self, card, sites};
use crate::picture::layout::{Viewport, line_height, space};
use crate::picture::{Layer, Paint, Shape};
use crate::state::network;
use crate::text::width_of;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{BrokerView, EnsembleView, Health};
use kraftscope_core::znode::Path;
use std::ops::Range;

/// The sizes of a row.
struct Density {
    heights: Range<f64>,
    figure: f64,
    session_radius: f64,
    slot_width: f64,
}

const WIDE: Density = Density { heights: 48.0..112.0, figure: 60.0, session_radius: 16.0, slot_width: 216.0 };
const NARROW: Density =
    Density { heights: 34.0..60.0, figure: 34.0, session_radius: 10.0, slot_width: 184.0 };
/// A slot has two short lines below `MEDIUM_BELOW`.
const MEDIUM: Density = Density { slot_width: 150.0, ..WIDE };
const MEDIUM_BELOW: f64 = 1100.0;
/// The same in a column below `TIGHT_BELOW`, and on a phone that is tall enough for that.
const TIGHT: Density = Density { heights: 42.0..64.0, slot_width: 128.0, ..NARROW };
const TIGHT_BELOW: f64 = 380.0;
const PHONE_BELOW: f64 = 430.0;
const TALL_FROM: f64 = 270.0;
/// From this height, a wide row has its slot below the status instead of beside it.
const STACKED_FROM: f64 = 96.0;
/// The width of such a row, and of any other wide one without its slot.
const STACKED_WIDTH: f64 = 360.0;
const INLINE_WIDTH: f64 = 304.0;
/// The size of the controller's hexagon, as a part of its broker's figure.
const ROLE_SHARE: f64 = 0.42;

fn density(viewport: Viewport) -> Density {
    match viewport.is_narrow {
        true if viewport.width < TIGHT_BELOW => TIGHT,
        true if viewport.width < PHONE_BELOW && viewport.content_height() >= TALL_FROM => TIGHT,
        true => NARROW,
        false if viewport.width < MEDIUM_BELOW => MEDIUM,
        false => WIDE,
    }
}

pub(super) fn row_heights(scene: &Scene<'_, '_>) -> Range<f64> {
    let heights = density(Viewport::of(scene.stage)).heights;
    heights.start + site_height(scene)..heights.end
}

pub(super) fn wide_row_width(scene: &Scene<'_, '_>, height: f64) -> f64 {
    if is_stacked(scene, height) {
        STACKED_WIDTH
    } else {
        INLINE_WIDTH + density(Viewport::of(scene.stage)).slot_width
    }
}

fn is_stacked(scene: &Scene<'_, '_>, height: f64) -> bool {
    height >= STACKED_FROM && scene.view.sites.is_empty()
}

/// The height of the line below the slot that names a broker's site.
fn site_height(scene: &Scene<'_, '_>) -> f64 {
    if scene.view.sites.is_empty() {
        0.0
    } else {
        line_height(Viewport::of(scene.stage).fonts.small) + space::HAIR
    }
}

/// The brokers that are drawn: the controllers, the beat's main actor, those that do not run, and then the first ones.
pub(super) fn choose<'v>(scene: &Scene<'_, 'v>, count: usize) -> Vec<&'v BrokerView> {
    let owner = scene.framing.ensemble.as_ref().and_then(EnsembleView::controller);
    let mut ranked: Vec<&BrokerView> = scene.framing.brokers.iter().collect();
    ranked.order_by(|broker| {
        let is_controller = Some(broker.id) == owner || broker.controller_epoch.is_some();
        (
            !is_controller,
            scene.script.cast.first() != Some(&broker.id),
            broker.health == Health::Up,
            broker.id,
        )
    });
    let is_chosen =
        |id| scene.view.brokers.len() <= count || ranked.iter().take(count).any(|broker| broker.id == id);
    scene.view.brokers.iter().filter(|broker| is_chosen(broker.id)).collect()
}

pub(super) fn draw(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, broker: &BrokerView, area: Rect) {
    let id = broker.id;
    let fonts = canvas.fonts;
    let density = density(Viewport::of(scene.stage));
    let (wordings, paint) = status(scene, canvas, broker);
    canvas.anchor(id, area, &[&wordings[0]]);
    let mut inner = area.inset(0.0, space::HAIR);
    let heart = inner.cut_left(2.0 * density.session_radius + space::TIGHT).middle();
    inner.cut_left(space::HAIR);
    let square = card::cut_figure(&mut inner, density.figure.min(area.h - space::SNUG));
    // The badge and the hexagon reach beyond the figure.
    inner.cut_left(square.w / 10.0);
    Figure::of(scene, id, broker.health).draw(canvas, id, square);
    let mut slot = if is_stacked(scene, area.h) {
        let y = inner.middle().y + line_height(fonts.name) + space::HAIR;
        Rect { y, h: fonts.label_height(1), ..inner }
    } else {
        inner.cut_right(density.slot_width)
    };
    sites::tag(canvas, scene.view, id, &mut slot.cut_bottom(site_height(scene)));
    canvas.reserve_slot(id, slot, Align::Left);
    if let Some(age) = scene.age(id) {
        let text = Shape::text(slot.at(0.0, 0.5), age.wording(slot.w, fonts.small), fonts.small, age.paint);
        canvas.add_idle(id, vec![text]);
    }
    let line = line_height(fonts.name).min(inner.h / 2.0);
    let mut lines = Rect::around(inner.middle(), inner.w, 2.0 * line);
    let title = lines.cut_top(line);
    let status = wordings.into_iter().find(|text| width_of(text, fonts.small) <= lines.w).unwrap_or_default();
    let ink = if broker.health == Health::Up { Paint::Ink } else { Paint::Quiet };
    let mut shapes = vec![
        Shape::text(title.at(0.0, 0.5), canvas.name(id), fonts.name, ink).bold(),
        Shape::text(lines.at(0.0, 0.5), status, fonts.small, paint),
        // The wire ends at this ring, so it stays without a session.
        Shape::arc(heart, density.session_radius, 1.0, Paint::Line, 1.0),
    ];
    let is_registered = scene.view.ensemble.iter().any(|ensemble| ensemble.znode(Path::Broker(id)).is_some());
    let session = if is_registered { parts::session_left(scene, id) } else { None };
    shapes.extend(parts::vitals(canvas, id, broker.health, heart, density.session_radius, session));
    canvas.add(format!("broker {id}"), Layer::Body, Some(id), shapes);
    if broker.controller_epoch.is_some() {
        draw_role(scene, canvas, broker, square);
    }
}

/// A small hexagon on the corner of the controller's figure. A crown would say that it leads a log.
fn draw_role(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, broker: &BrokerView, square: Rect) {
    let size = square.w * ROLE_SHARE;
    let sign = Rect::around(square.at(0.94, 0.9), size, size);
    let is_idle = broker.health != Health::Up || is_stale(scene, broker);
    let mut shapes = Figure { is_idle, ..Figure::new(Kind::Controller) }.shapes(sign, canvas.fonts.small);
    if !is_idle {
        shapes[0].stroke.0 = Paint::Paper;
    }
    canvas.landmark(Landmark::Crown(None, broker.id), sign);
    canvas.add(format!("controller sign {}", broker.id), Layer::Front, Some(broker.id), shapes);
}

/// Whether it acts as the controller although it has lost `/controller`.
fn is_stale(scene: &Scene<'_, '_>, broker: &BrokerView) -> bool {
    let is_replaced = |ensemble: &EnsembleView| {
        ensemble.controller() != Some(broker.id) || broker.controller_epoch < ensemble.controller_epoch()
    };
    broker.controller_epoch.is_some() && scene.view.ensemble.as_ref().is_some_and(is_replaced)
}

/// What ails it and what its role is, from the longest wording to the shortest.
fn status(scene: &Scene<'_, '_>, canvas: &Canvas<'_>, broker: &BrokerView) -> (Vec<String>, Paint) {
    let isolation =
        network::is_isolated(scene.view, broker.id).then(|| (canvas.stage.text("no-network"), Paint::Bad));
    let fault = parts::broker_label(canvas, broker.id, broker.health).or(isolation);
    let Some(epoch) = broker.controller_epoch else {
        let znode = |path| scene.view.ensemble.as_ref()?.znode(path);
        return match fault {
            Some((text, paint)) => (vec![text], paint),
            None if scene.is_peer(broker.id) => {
                let key = if broker.fenced { "cluster.no-session" } else { "registered" };
                let is_known = broker.fenced || znode(Path::Broker(broker.id)).is_some();
                (vec![canvas.stage.text(if is_known { key } else { "belief.unknown" })], Paint::Quiet)
            }
            None if znode(Path::Controller).is_some_and(|znode| znode.watchers.contains(&broker.id)) => {
                (vec![canvas.stage.text("zookeeper.watches"), canvas.stage.text("watching")], Paint::Quiet)
            }
            None => (vec![canvas.stage.text("zookeeper.running")], Paint::Quiet),
        };
    };
    let is_stale = is_stale(scene, broker);
    let role = canvas.stage.text(if is_stale { "stale-controller" } else { "controller" });
    let mut wordings =
        vec![canvas.stage.fill("owned", &[("node", role.clone()), ("n", epoch.to_string())]), role];
    if is_stale {
        wordings.push(canvas.stage.text("stale"));
    }
    let mut paint = Paint::Heart;
    if let Some((fault, fault_paint)) = fault {
        wordings = wordings.iter().map(|role| format!("{fault} · {role}")).collect();
        wordings.push(fault);
        paint = fault_paint;
    }
    (wordings, if is_stale { Paint::Bad } else { paint })
}
