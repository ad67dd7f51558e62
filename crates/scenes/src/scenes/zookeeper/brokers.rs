//! One row for each broker, with its session, its claim to be the controller and its slot.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::landmarks::Landmark;
use crate::parts::slots::Align;
use crate::parts::{self, sites};
use crate::picture::icons::DOT;
use crate::picture::layout::{Viewport, line_height, space, stroke};
use crate::picture::{Layer, Paint, Shape};
use crate::state::network;
use crate::text::{bold_width_of, width_of};
use kraftscope_core::view::{BrokerView, EnsembleView, Health};
use kraftscope_core::znode::Path;
use std::ops::Range;

/// The sizes of a row.
struct Density {
    heights: Range<f64>,
    padding: f64,
    session_radius: f64,
    slot_width: f64,
    sign_scale: f64,
}

const WIDE: Density = Density {
    heights: 48.0..84.0,
    padding: space::LOOSE,
    session_radius: 16.0,
    slot_width: 216.0,
    sign_scale: 0.9,
};
const NARROW: Density = Density {
    heights: 34.0..60.0,
    padding: space::SNUG,
    session_radius: 11.0,
    slot_width: 184.0,
    sign_scale: 0.65,
};
/// Below `TIGHT_BELOW`, a slot has two short lines.
const TIGHT: Density = Density { heights: 42.0..64.0, slot_width: 128.0, ..NARROW };
const TIGHT_BELOW: f64 = 380.0;
const SIGN_WIDTH: f64 = 28.0;

fn density(viewport: Viewport) -> Density {
    match viewport.is_narrow {
        true if viewport.width < TIGHT_BELOW => TIGHT,
        true => NARROW,
        false => WIDE,
    }
}

pub(super) fn row_heights(scene: &Scene<'_, '_>) -> Range<f64> {
    let heights = density(Viewport::of(scene.stage)).heights;
    heights.start + site_height(scene)..heights.end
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
    ranked.sort_by_key(|broker| {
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
    let mut inner = area.inset(density.padding, space::HAIR);
    let mut slot = inner.cut_right(density.slot_width);
    sites::tag(canvas, scene.view, id, &mut slot.cut_bottom(site_height(scene)));
    canvas.reserve_slot(id, slot, Align::Right);
    if let Some(age) = scene.age(id) {
        let text = Shape::text(slot.at(1.0, 0.5), age.wording(slot.w, fonts.small), fonts.small, age.paint);
        canvas.add_idle(id, vec![text.aligned(1.0)]);
    }
    let heart = inner.cut_left(2.0 * density.session_radius + space::TIGHT).middle();
    inner.cut_left(density.padding);
    let line = line_height(fonts.name).min(inner.h / 2.0);
    let mut lines = Rect::around(inner.middle(), inner.w, 2.0 * line);
    let mut title = lines.cut_top(line);
    let name = canvas.name(id);
    let name_area = title.cut_left(bold_width_of(&name, fonts.name) + space::HAIR);
    let status = wordings.into_iter().find(|text| width_of(text, fonts.small) <= lines.w).unwrap_or_default();
    let is_up = broker.health == Health::Up;
    let mut body = parts::body(area, broker.health);
    if is_up && broker.controller_epoch.is_some() && !is_stale(scene, broker) {
        body = body.edged(Paint::Heart, stroke::MEDIUM);
    }
    let mut shapes = vec![
        body,
        Shape::text(name_area.at(0.0, 0.5), name, fonts.name, if is_up { Paint::Ink } else { Paint::Quiet })
            .bold(),
        Shape::text(lines.at(0.0, 0.5), status, fonts.small, paint),
        Shape::arc(heart, density.session_radius, 1.0, Paint::Line, stroke::THICK),
    ];
    let is_registered = scene.view.ensemble.iter().any(|ensemble| ensemble.znode(Path::Broker(id)).is_some());
    let session = if is_registered { parts::session_left(scene, id) } else { None };
    shapes.extend(parts::vitals(canvas, id, broker.health, heart, density.session_radius, session));
    canvas.add(format!("broker {id}"), Layer::Body, Some(id), shapes);
    // The controller has the Cluster scene's dot. A crown would say that it leads a log.
    let sign = title.cut_left(SIGN_WIDTH * density.sign_scale);
    if broker.controller_epoch.is_some() {
        let paint = if is_up && !is_stale(scene, broker) { Paint::Heart } else { Paint::Faint };
        canvas.landmark(Landmark::Crown(None, id), sign);
        let dot = Shape::icon(DOT, sign.middle(), density.sign_scale, paint);
        canvas.add(format!("controller sign {id}"), Layer::Marker, Some(id), vec![dot]);
    }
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
