//! The card of a controller or a ZooKeeper server.

use super::frame::Frame;
use super::phrase::{Phrase, advance};
use super::replica::BROKEN;
use super::state::State;
use super::{Drawing, LINE, describe, links, slot};
use crate::geometry::{Point, Rect};
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::parts::slots::Align;
use crate::picture::icons::{CROSS, PAUSE};
use crate::picture::layout::{space, stroke};
use crate::picture::{Hit, Layer, Paint, Shape};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Timer;
use kraftscope_core::view::{ClusterView, ControllerView, Health, QuorumRole, TimerView, ZooKeeperView};
use kraftscope_tutorials::Sign;

/// The width of a card that has its full name.
pub(super) const NAME_WIDTH: f64 = 108.0;
/// The width of the sign before the name, and the sizes of its parts.
const SIGN_WIDTH: f64 = 22.0;
const SIGN_SCALE: f64 = 0.65;
const DOT: f64 = 9.0;
const TIMER_RADIUS: f64 = 7.5;
/// The space between a card's edge and its slot.
const PADDING: f64 = space::HAIR;
const TITLE: f64 = LINE + space::HAIR;

/// The height of a card of this width.
pub(super) fn height(frame: Frame, width: f64) -> f64 {
    TITLE + slot::height(frame, width - 2.0 * PADDING).map_or(LINE, |slot| slot + space::HAIR) + 2.0 * PADDING
}

/// A controller or a ZooKeeper server.
struct Server {
    id: NodeId,
    health: Health,
    status: Phrase,
    epoch: String,
    /// Whether it leads its epoch or is a candidate in it.
    claims_epoch: bool,
    /// Whether it is the active controller.
    is_active: bool,
    description: String,
}

fn controller(canvas: &Canvas<'_>, view: &ClusterView, server: &ControllerView) -> Server {
    let role = |key: &str, paint| Phrase::new([canvas.stage.text(key)], paint);
    let voting = canvas.stage.text("cluster.voting");
    let is_stale = view.controllers.iter().any(|other| other.active && other.epoch > server.epoch);
    let status = match server.role {
        _ if server.active && is_stale => role("row.stale", Paint::Bad),
        _ if server.active => role("active", Paint::Heart),
        QuorumRole::Leader => role("cluster.elected", Paint::Heart),
        QuorumRole::Candidate => Phrase::new([canvas.stage.text("candidate"), voting], Paint::Blue),
        QuorumRole::Prospective => Phrase::new([canvas.stage.text("prospective"), voting], Paint::Blue),
        QuorumRole::Observer => Phrase::new([canvas.stage.text("observer")], Paint::Quiet),
        QuorumRole::Halted => Phrase::new([canvas.stage.text("halted")], Paint::Bad),
        _ => Phrase::new([canvas.stage.text("cluster.standby")], Paint::Quiet),
    };
    let description = describe::controller(canvas, server);
    Server {
        id: server.id,
        health: server.health,
        status,
        epoch: canvas.stage.count("epoch", server.epoch),
        claims_epoch: server.active || matches!(server.role, QuorumRole::Leader | QuorumRole::Candidate),
        is_active: server.active && !is_stale,
        description,
    }
}

fn zookeeper(canvas: &Canvas<'_>, server: &ZooKeeperView) -> Server {
    let status = match server.role {
        QuorumRole::Leader => Phrase::new([canvas.stage.text("leader")], Paint::Heart),
        QuorumRole::Follower => Phrase::new([canvas.stage.text("follower")], Paint::Quiet),
        _ => Phrase::new([canvas.stage.text("cluster.voting")], Paint::Blue),
    };
    let description = describe::zookeeper(canvas, server);
    Server {
        id: server.id,
        health: server.health,
        status,
        epoch: canvas.stage.count("epoch", server.epoch),
        claims_epoch: false,
        is_active: false,
        description,
    }
}

/// Reduces a server to what another node knows: whether it is active, and when it was last heard from.
fn as_peer(state: &State<'_>, canvas: &Canvas<'_>, server: &mut Server, has_epoch_line: bool) {
    let mut status = Phrase::contact(state.scene, server.id);
    if server.is_active {
        let role = canvas.stage.text("active");
        let ages = state.scene.last_heard(server.id).into_iter().flatten();
        status.texts =
            ages.map(|age| canvas.stage.fill("cluster.both", &[("a", role.clone()), ("b", age)])).collect();
        status.texts.push(role);
        if has_epoch_line && let Some([_, age]) = state.scene.last_heard(server.id) {
            status.texts = vec![canvas.stage.text("active")];
            server.epoch = age;
        }
    } else {
        server.epoch.clear();
    }
    server.description =
        canvas.stage.fill("named", &[("node", canvas.name(server.id)), ("label", status.whole().to_owned())]);
    server.claims_epoch = false;
    server.status = status;
}

/// The timer that decides what a server does next.
fn timer(view: &ClusterView, node: NodeId) -> Option<&TimerView> {
    let order = [
        Timer::Election,
        Timer::ZooKeeperElection,
        Timer::CandidateBackoff,
        Timer::QuorumFetch,
        Timer::CheckQuorum,
    ];
    order
        .into_iter()
        .find_map(|kind| view.timers.iter().find(|timer| timer.node == node && timer.timer == kind))
}

/// A server's problem, or else its role.
fn status(state: &State<'_>, canvas: &Canvas<'_>, server: &Server, has_epoch_line: bool) -> Phrase {
    if let Some((text, _)) = parts::fault_label(canvas, server.health) {
        return Phrase::new([text, "✕".to_owned()], Paint::Bad);
    }
    if state.is_isolated(server.id) {
        return Phrase::new(
            [canvas.stage.text("no-network"), canvas.stage.text("row.cut-off"), "✕".to_owned()],
            Paint::Bad,
        );
    }
    match links::fault_of(state, canvas, server.id) {
        Some(fault) if server.status.paint == Paint::Quiet => fault,
        _ if server.claims_epoch && !has_epoch_line && state.scene.shows(Sign::Epochs) => {
            let both = canvas.stage.fill(
                "cluster.both",
                &[("a", server.status.whole().to_owned()), ("b", server.epoch.clone())],
            );
            Phrase::new([both].into_iter().chain(server.status.texts.clone()), server.status.paint)
        }
        _ => server.status.clone(),
    }
}

pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>, id: NodeId, area: Rect) {
    let view = state.view;
    let canvas = &drawing.canvas;
    let controller =
        view.controllers.iter().find(|server| server.id == id).map(|server| controller(canvas, view, server));
    let zookeeper =
        view.zookeepers.iter().find(|server| server.id == id).map(|server| zookeeper(canvas, server));
    let Some(mut server) = controller.or(zookeeper) else { return };
    let has_epoch_line = area.h >= TITLE + 2.0 * LINE;
    if state.scene.is_peer(id) {
        as_peer(state, canvas, &mut server, has_epoch_line);
    }

    let status = status(state, canvas, &server, has_epoch_line).optional();
    drawing.target(id, Hit::Node(id), area, server.description.clone());
    drawing.grid.ports.push((id, area.at(0.5, 1.0).by(-space::LOOSE, 0.0)));
    if server.is_active {
        drawing.grid.active = Some(id);
    }
    let mut shapes = vec![body(state, &server, area)];
    let mut inside = area.grow(-PADDING);
    let mut title = inside.cut_top(TITLE).inset(space::TIGHT, 0.0).cut_bottom(LINE);
    if area.w >= NAME_WIDTH + SIGN_WIDTH {
        let centre = title.cut_left(SIGN_WIDTH).middle().by(-space::HAIR, 0.0);
        shapes.extend(sign(state, &mut drawing.canvas, &server, centre));
    }
    let mut lines = Rect { y: inside.y, h: inside.h, ..title };
    let line = lines.cut_top(lines.h.min(TITLE));
    let ink = if server.health == Health::Up { Paint::Ink } else { Paint::Quiet };
    let name = Phrase::new([drawing.canvas.name(id), id.number().to_string()], ink).bold(title);
    advance(&mut title, &name, space::NORMAL);
    shapes.push(name);
    let is_bold = status.paint != Paint::Quiet && area.w >= NAME_WIDTH;
    let mut texts = vec![if is_bold { status.bold(line) } else { status.regular(line) }];
    if has_epoch_line && state.scene.shows(Sign::Epochs) {
        texts.push(Phrase::new([server.epoch], Paint::Quiet).optional().regular(lines.cut_top(LINE)));
    }
    if slot::height(drawing.frame, inside.w).is_some() {
        drawing.canvas.reserve_slot(id, inside, Align::Centre);
        drawing.canvas.add_idle(id, texts);
        slot::keep_problem(state, drawing, id, &status, title);
    } else {
        shapes.extend(texts);
    }
    drawing.canvas.add(format!("server {id}"), Layer::Body, Some(id), shapes);
}

fn body(state: &State<'_>, server: &Server, area: Rect) -> Shape {
    let body = parts::body(area, server.health);
    if state.is_isolated(server.id) {
        body.edged(Paint::Bad, stroke::THIN)
    } else if server.is_active && server.health == Health::Up {
        body.edged(Paint::Heart, stroke::MEDIUM)
    } else {
        body
    }
}

/// The sign of a server's health and, with details, its timer.
fn sign(state: &State<'_>, canvas: &mut Canvas<'_>, server: &Server, centre: Point) -> [Shape; 2] {
    let mut left = 0.0;
    if server.health == Health::Up
        && state.has_details()
        && let Some(timer) = timer(state.view, server.id)
    {
        left = parts::remaining(timer.armed_at, timer.due, state.scene.time);
        let area = Rect::around(centre, SIGN_WIDTH, SIGN_WIDTH).grow(space::HAIR);
        canvas.target(Hit::Timer(server.id, timer.timer), area, describe::timer(canvas, timer));
    }
    let dot = |paint| Shape::rect(Rect::around(centre, DOT, DOT), DOT / 2.0, paint);
    let sign = match server.health {
        Health::Up if state.is_isolated(server.id) => Shape::icon(BROKEN, centre, SIGN_SCALE, Paint::Bad),
        Health::Up if server.is_active => dot(Paint::Heart),
        Health::Up => dot(Paint::Faint),
        Health::Paused => Shape::icon(PAUSE, centre, SIGN_SCALE, Paint::Quiet),
        Health::Down => Shape::icon(CROSS, centre, SIGN_SCALE, Paint::Bad),
    };
    [Shape::arc(centre, TIMER_RADIUS, left, Paint::Blue, stroke::MEDIUM), sign]
}
