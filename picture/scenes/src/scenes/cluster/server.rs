//! A controller or a ZooKeeper server: its figure, and beside that its name and its status, or else its label.

use super::frame::{Frame, Slots};
use super::phrase::Phrase;
use super::state::State;
use super::{Drawing, FONTS, LINE, describe, links, slot};
use crate::geometry::Rect;
use crate::parts;
use crate::parts::canvas::Canvas;
use crate::parts::card::cut_figure;
use crate::parts::figure::Rank;
use crate::parts::slots::Align;
use crate::picture::layout::{space, stroke};
use crate::picture::{Hit, Layer, Paint, Shape, idle_key};
use crate::scenes::control;
use crate::state::servers;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Timer;
use kraftscope_core::view::{ClusterView, ControllerView, Health, QuorumRole, TimerView, ZooKeeperView};
use kraftscope_words::Sign;

/// The width of a server that has its full name.
pub(super) const NAME_WIDTH: f64 = 108.0;
/// The sizes of a figure. Each is used from this width of its server.
const FIGURES: [(f64, f64); 4] = [(200.0, 44.0), (148.0, 36.0), (100.0, 27.0), (0.0, 22.0)];
/// The radius of the timer on a figure's lower right corner.
const TIMER_RADIUS: f64 = 6.0;
const PADDING: f64 = space::HAIR;
/// The height of a server with two lines of words.
const HEIGHT: f64 = 2.0 * LINE + space::SNUG;

pub(super) fn figure_size(width: f64) -> f64 {
    FIGURES.iter().find(|(from, _)| width >= *from).map_or(0.0, |(_, size)| *size)
}

/// Whether a label needs three lines, because the figure leaves it so little of this width.
fn is_tall(frame: Frame, width: f64) -> bool {
    let inside = width - 2.0 * PADDING;
    slot::height(frame, inside).is_some() && inside - 1.2 * figure_size(width) < slot::TWO_LINES
}

/// The height of a server of this width.
pub(super) fn height(frame: Frame, width: f64) -> f64 {
    if is_tall(frame, width) {
        FONTS.label_height(3) + 2.0 * PADDING
    } else if frame.slots == Slots::None {
        HEIGHT
    } else {
        FONTS.label_height(2) + 2.0 * PADDING
    }
}

/// A controller or a ZooKeeper server.
struct Server {
    id: NodeId,
    health: Health,
    status: Phrase,
    epoch: String,
    /// Whether its epoch matters: it leads that epoch, is a candidate in it, or is behind another server.
    names_epoch: bool,
    /// Whether it is the active controller.
    is_active: bool,
    /// Whether its figure is solid, as for the active controller or ZooKeeper's leader.
    is_solid: bool,
    description: String,
}

fn role(canvas: &Canvas<'_>, view: &ClusterView, id: NodeId) -> Phrase {
    let (key, paint) = control::role(view, id);
    let brief = (paint == Paint::Blue).then_some("cluster.voting");
    Phrase::new([key].into_iter().chain(brief).map(|key| canvas.stage.text(key)), paint)
}

fn controller(canvas: &Canvas<'_>, view: &ClusterView, server: &ControllerView) -> Server {
    let description = describe::controller(canvas, server);
    Server {
        id: server.id,
        health: server.health,
        status: role(canvas, view, server.id),
        epoch: canvas.stage.count("epoch", server.epoch),
        names_epoch: server.active
            || matches!(server.role, QuorumRole::Leader | QuorumRole::Candidate)
            || view.controllers.iter().any(|other| other.epoch > server.epoch),
        is_active: servers::active_controller(view) == Some(server.id),
        is_solid: server.active,
        description,
    }
}

fn zookeeper(canvas: &Canvas<'_>, view: &ClusterView, server: &ZooKeeperView) -> Server {
    let description = describe::zookeeper(canvas, server);
    Server {
        id: server.id,
        health: server.health,
        status: role(canvas, view, server.id),
        epoch: canvas.stage.count("epoch", server.epoch),
        names_epoch: false,
        is_active: false,
        is_solid: server.role == QuorumRole::Leader,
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
    server.names_epoch = false;
    server.is_solid = server.is_active;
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
        return Phrase::new([text], Paint::Bad);
    }
    if state.is_isolated(server.id) {
        return Phrase::new([canvas.stage.text("no-network"), canvas.stage.text("row.cut-off")], Paint::Bad);
    }
    match links::fault_of(state, canvas, server.id) {
        Some(fault) if server.status.paint == Paint::Quiet => fault,
        _ if server.names_epoch && !has_epoch_line && state.scene.shows(Sign::Epochs) => {
            let both = canvas.stage.fill(
                "cluster.both",
                &[("a", server.status.whole().to_owned()), ("b", server.epoch.clone())],
            );
            Phrase::new([both].into_iter().chain(server.status.texts.clone()), server.status.paint)
        }
        _ => server.status.clone(),
    }
}

pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>, id: NodeId, area: Rect, figure_size: f64) {
    let view = state.view;
    let canvas = &drawing.canvas;
    let controller =
        view.controllers.iter().find(|server| server.id == id).map(|server| controller(canvas, view, server));
    let zookeeper =
        view.zookeepers.iter().find(|server| server.id == id).map(|server| zookeeper(canvas, view, server));
    let Some(mut server) = controller.or(zookeeper) else { return };
    let has_epoch_line = area.h >= 3.0 * LINE;
    if state.scene.is_peer(id) {
        as_peer(state, canvas, &mut server, has_epoch_line);
    }

    let status = status(state, canvas, &server, has_epoch_line).optional();
    drawing.target(id, Hit::Node(id), area, server.description.clone());
    if server.is_active {
        drawing.grid.active = Some(id);
    }
    let canvas = &mut drawing.canvas;
    let inside = area.grow(-PADDING);
    let mut beside = inside;
    let mut square = cut_figure(&mut beside, figure_size.min(inside.h));
    let count = if has_epoch_line { 3.0 } else { 2.0 };
    let mut lines = Rect::around(beside.middle(), beside.w, count * LINE);
    let mut title = lines.cut_top(LINE);
    // A wire from a small figure would cross the words if they reached below it.
    square.y = square.y.max(lines.bottom() - square.h);
    if square.y >= title.bottom() {
        title = Rect { y: title.y, h: LINE, ..inside.inset(space::TIGHT, 0.0) };
    }
    let rank = if server.is_solid { Rank::Plain } else { Rank::Standby };
    state.figure(id, server.health).ranked(rank).draw(canvas, id, square);
    drawing.grid.ports.push((id, square.at(0.5, 1.0)));
    draw_timer(state, canvas, &server, square);

    let ink = if server.health == Health::Up { Paint::Ink } else { Paint::Quiet };
    let is_bold = status.paint != Paint::Quiet && area.w >= NAME_WIDTH;
    let line = lines.cut_top(LINE);
    let mut texts = vec![if is_bold { status.bold(line) } else { status.regular(line) }];
    if has_epoch_line && state.scene.shows(Sign::Epochs) {
        texts.push(Phrase::new([server.epoch], Paint::Quiet).optional().regular(lines));
    }
    if slot::height(drawing.frame, inside.w).is_some() {
        canvas.reserve_slot(id, beside, Align::Left);
        canvas.add_idle(id, texts);
    } else {
        canvas.add(format!("server {id}"), Layer::Body, Some(id), texts);
    }
    // The name gives way only to a label that touches it.
    let name = Phrase::server(canvas.name(id), ink).bold(title);
    canvas.add(format!("{} name", idle_key(id.into())), Layer::Front, Some(id), vec![name]);
    canvas.omit();
}

/// With details, a server's timer is a small ring on its figure.
fn draw_timer(state: &State<'_>, canvas: &mut Canvas<'_>, server: &Server, figure: Rect) {
    if server.health == Health::Up
        && state.has_details()
        && let Some(timer) = timer(state.view, server.id)
    {
        let left = parts::remaining(timer.armed_at, timer.due, state.scene.time);
        let centre = figure.at(0.92, 0.86);
        let area = Rect::around(centre, 2.0 * TIMER_RADIUS, 2.0 * TIMER_RADIUS);
        canvas.target(Hit::Timer(server.id, timer.timer), area, describe::timer(canvas, timer));
        let shapes = vec![
            Shape {
                fill: Paint::Paper,
                ..Shape::arc(centre, TIMER_RADIUS, 1.0, Paint::Line, stroke::MEDIUM)
            },
            Shape::arc(centre, TIMER_RADIUS, left, Paint::Blue, stroke::MEDIUM),
        ];
        canvas.add(format!("timer {}", server.id), Layer::Front, Some(server.id), shapes);
    }
}
