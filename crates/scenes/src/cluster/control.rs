//! The band at the top: the KRaft controllers, or the ZooKeeper servers and their znodes.

use super::state::State;
use super::{LINE, NAME, Phrase, SMALL, describe, links};
use crate::canvas::{Anchor, Canvas, Outline};
use crate::geometry::{Point, Rect};
use crate::parts::{self, CROSS, PAUSE};
use crate::picture::{Hit, Layer, Paint, Shape};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Timer;
use kraftscope_core::view::{ClusterView, ControllerView, Health, QuorumRole, TimerView, ZooKeeperView};
use kraftscope_core::znode::Path;

const PAD: f64 = 5.0;
/// The greatest width of a server, and the width from which its status fits beside its name.
const WIDEST: f64 = 300.0;
const ONE_LINE: f64 = 236.0;
/// The width that the title needs to be left of the band.
const TITLE: f64 = 120.0;

/// The place of the band.
#[derive(Clone, Copy, Debug)]
pub(super) struct Band {
    pub(super) area: Rect,
    /// The room for the title left of the band.
    title: f64,
    /// The height of the line above the servers, which has the znodes, and the title if it has no other room.
    heading: f64,
    /// The size of a server.
    server: (f64, f64),
}

impl Band {
    pub(super) fn new(state: &State<'_, '_, '_>, corner: Point, width: f64, title: f64) -> Band {
        let count = state.servers().count().max(1) as f64;
        let server = ((width - PAD) / count - PAD).min(WIDEST);
        let server = (server, if server >= ONE_LINE && !state.has_sites() { 34.0 } else { 42.0 });
        let heading = if title < TITLE || state.view.ensemble.is_some() { LINE + 2.0 } else { 0.0 };
        Band {
            area: Rect::new(corner.x, corner.y, width, heading + server.1 + 2.0 * PAD),
            title,
            heading,
            server,
        }
    }
}

/// A controller or a ZooKeeper server.
struct Server {
    id: NodeId,
    health: Health,
    status: Phrase,
    /// Whether it is the active controller.
    is_active: bool,
    description: String,
}

fn controller(canvas: &Canvas<'_>, view: &ClusterView, server: &ControllerView) -> Server {
    let with_epoch = |key: &str, paint| {
        let both = canvas
            .tell("cluster.both", &[("a", canvas.say(key)), ("b", canvas.count("epoch", server.epoch))]);
        Phrase::new([both, canvas.say(key)], paint)
    };
    let voting = canvas.say("cluster.voting");
    let is_stale = view.controllers.iter().any(|other| other.active && other.epoch > server.epoch);
    let status = match server.role {
        _ if server.active && is_stale => with_epoch("row.stale", Paint::Bad),
        _ if server.active => with_epoch("active", Paint::Heart),
        QuorumRole::Leader => with_epoch("cluster.elected", Paint::Heart),
        QuorumRole::Candidate => {
            Phrase::new(with_epoch("candidate", Paint::Blue).texts.into_iter().chain([voting]), Paint::Blue)
        }
        QuorumRole::Prospective => Phrase::new([canvas.say("prospective"), voting], Paint::Blue),
        QuorumRole::Observer => Phrase::new([canvas.say("observer")], Paint::Quiet),
        QuorumRole::Halted => Phrase::new([canvas.say("halted")], Paint::Bad),
        _ => Phrase::new([canvas.say("cluster.standby")], Paint::Quiet),
    };
    let description = describe::controller(canvas, server);
    Server {
        id: server.id,
        health: server.health,
        status,
        is_active: server.active && !is_stale,
        description,
    }
}

fn zookeeper(canvas: &Canvas<'_>, server: &ZooKeeperView) -> Server {
    let status = match server.role {
        QuorumRole::Leader => Phrase::new([canvas.say("leader")], Paint::Heart),
        QuorumRole::Follower => Phrase::new([canvas.say("follower")], Paint::Quiet),
        _ => Phrase::new([canvas.say("cluster.voting")], Paint::Blue),
    };
    let description = describe::zookeeper(canvas, server);
    Server { id: server.id, health: server.health, status, is_active: false, description }
}

/// Draws the band. `sites` has the span of each site, if there are any.
pub(super) fn draw(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, band: Band, sites: &[Rect]) {
    let (view, area) = (state.view, band.area);
    canvas.add("band", Layer::Ground, None, vec![Shape::rect(area, 14.0, Paint::Heart).faded(0.11)]);
    canvas.grid_mut().band = area;
    if view.ensemble.is_some() {
    } else {
    }
    let controllers = view.controllers.iter().map(|it| controller(canvas, view, it));
    let servers: Vec<Server> =
        controllers.chain(view.zookeepers.iter().map(|it| zookeeper(canvas, it))).collect();
    let free = title(state, canvas, band);
    znodes(state, canvas, Rect::new(free, area.y + 3.0, area.right() - 10.0 - free, LINE));
    let height = band.server.1;
    for one in servers {
        let site = view.sites.iter().zip(sites).find(|(site, _)| site.nodes.contains(&one.id));
        let peers = state.servers().filter(|id| site.is_none_or(|(site, _)| site.nodes.contains(id)));
        let (count, place) = (peers.clone().count() as f64, peers.take_while(|id| *id != one.id).count());
        let width = site.map_or(band.server.0, |(_, span)| ((span.w + PAD) / count - PAD).min(ONE_LINE));
        let left = site.map_or(area, |(_, span)| *span).middle().x - (count * (width + PAD) - PAD) / 2.0;
        let area = Rect::new(left + place as f64 * (width + PAD), area.y + band.heading + PAD, width, height);
        server(state, canvas, one, area);
    }
}

/// Draws the title and whether a majority is left. Returns the x from which the heading is free.
fn title(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, band: Band) -> f64 {
    let view = state.view;
    let voters = view.controllers.iter().filter(|it| it.voter).map(|it| (it.id, it.health));
    let voters = voters.chain(view.zookeepers.iter().map(|it| (it.id, it.health)));
    let count = voters.clone().count();
    let running = voters.filter(|(id, health)| *health == Health::Up && !state.is_isolated(*id)).count();
    let args = [("n", running.to_string()), ("of", count.to_string())];
    let majority = match running {
        _ if running == count => Phrase::new([], Paint::Ok),
        _ if 2 * running > count => Phrase::new([canvas.tell("cluster.majority", &args)], Paint::Ok),
        _ => Phrase::new([canvas.say("no-majority")], Paint::Bad),
    };
    let name = if view.ensemble.is_some() { "ZooKeeper".to_owned() } else { canvas.say("controllers") };
    let name = |at: Point| Shape::text(at, name.clone(), NAME, Paint::Heart).bold();
    let (shapes, free) = if band.title >= TITLE {
        let at = Point::new(band.area.x - band.title + 2.0, band.area.middle().y);
        let up = if majority.texts.is_empty() { 0.0 } else { 10.0 };
        (vec![name(at.by(0.0, -up)), majority.small(at.by(0.0, up), band.title - 4.0)], band.area.x + 12.0)
    } else {
        let name = name(band.area.at(0.0, 0.0).by(10.0, 13.0));
        let end = name.text_area().unwrap_or_default().at(1.0, 0.5).by(10.0, 0.0);
        let majority = majority.small(end, band.area.right() - end.x);
        let free = majority.text_area().map_or(end.x, |area| area.right() + 12.0);
        (vec![name, majority], free)
    };
    canvas.add("band title", Layer::Body, None, shapes);
    free
}

/// As many znodes as fit on this line: the controller's, the brokers', and with details those that ask for work.
fn znodes(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, line: Rect) {
    let Some(ensemble) = &state.view.ensemble else { return };
    let is_registration = |path: Path| matches!(path, Path::Broker(_));
    let registered = ensemble.znodes.iter().filter(|it| is_registration(it.path)).count();
    let count = state.view.brokers.len();
    let is_unaware = |owner: NodeId| {
        state.view.brokers.iter().any(|it| {
            it.id == owner && it.health == Health::Up && !it.fenced && it.controller_epoch.is_none()
        })
    };
    let owner = match ensemble.controller() {
        // The race for the znode is shown when its winner learns of it.
        Some(owner) if is_unaware(owner) => (canvas.say("cluster.contested"), Paint::Lead),
        Some(owner) => (canvas.stage.words.node(owner), Paint::Heart),
        None => (canvas.say("vacant"), Paint::Bad),
    };
    let brokers = (
        canvas.tell("cluster.n-of", &[("n", registered.to_string()), ("of", count.to_string())]),
        if registered < count { Paint::Bad } else { Paint::Quiet },
    );
    let is_request =
        |path: &Path| matches!(path, Path::IsrChange(_) | Path::Reassignment | Path::PreferredElection);
    let requests =
        ensemble.znodes.iter().map(|it| it.path).filter(|it| state.has_details() && is_request(it));
    let requests = requests.map(|path| (path, (String::new(), Paint::Quiet)));
    let mut x = line.x;
    for (path, (value, paint)) in
        [(Path::Controller, owner), (Path::BrokerIds, brokers)].into_iter().chain(requests)
    {
        let named = canvas.tell("named", &[("node", path.to_string()), ("label", value.clone())]);
        let text = if value.is_empty() { path.to_string() } else { named };
        let shape = Shape::text(Point::new(x, line.middle().y), text, SMALL, paint);
        let area = shape.text_area().unwrap_or_default();
        if area.right() > line.right() {
            return;
        }
        // The place is part of the key, so that a znode does not slide over the title.
        canvas.add(format!("znode {path} {}", line.x), Layer::Body, None, vec![shape]);
        canvas.target(Hit::Znode(path), area.grow(2.0), describe::znode(canvas, ensemble, path, &value));
        x = area.right() + 22.0;
    }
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
    order.into_iter().find_map(|kind| view.timers.iter().find(|it| it.node == node && it.timer == kind))
}

fn server(state: &State<'_, '_, '_>, canvas: &mut Canvas<'_>, server: Server, area: Rect) {
    let (id, is_up) = (server.id, server.health == Health::Up);
    let status = match parts::ailment(canvas, server.health) {
        Some((text, _)) => Phrase::new([text], Paint::Bad),
        None if state.is_isolated(id) => {
            Phrase::new([canvas.say("no-network"), canvas.say("row.cut-off"), "✕".to_owned()], Paint::Bad)
        }
        None => links::fault_of(state, canvas, id)
            .filter(|_| server.status.paint == Paint::Quiet)
            .unwrap_or(server.status),
    };
    let body = Shape::rect(
        area,
        if area.h < 40.0 { area.h / 2.0 } else { 12.0 },
        if is_up { Paint::Panel } else { Paint::Bed },
    );
    let mut shapes = vec![match status.paint {
        Paint::Bad if !is_up || state.is_isolated(id) => body.edged(Paint::Bad, 1.5).dashed(),
        _ if server.is_active => body.edged(Paint::Heart, 2.5),
        _ => body.edged(Paint::Line, 1.5),
    }];
    canvas.anchors.push(Anchor { place: id.into(), area, outline: Outline::Card });
    canvas.grid_mut().servers.push((id, area));
    if server.is_active {
        canvas.grid_mut().active = Some(area.at(0.5, 1.0));
    }
    canvas.target(Hit::Node(id), area, server.description);
    let has_sign = area.w >= 136.0;
    let (centre, x) = (area.at(0.0, 0.5).by(19.0, 0.0), if has_sign { 36.0 } else { 7.0 });
    if has_sign {
        let timer = timer(state.view, id).filter(|_| is_up && state.has_details());
        let left = timer.map_or(0.0, |it| parts::remaining(it.armed_at, it.due, state.scene.time));
        let sign = match server.health {
            Health::Up => Shape::rect(
                Rect::around(centre, 10.0, 10.0),
                5.0,
                if server.is_active { Paint::Heart } else { Paint::Faint },
            ),
            Health::Paused => Shape::icon(PAUSE, centre, 0.7, Paint::Quiet),
            Health::Down => Shape::icon(CROSS, centre, 0.7, Paint::Bad),
        };
        shapes.extend([Shape::arc(centre, 10.0, left, Paint::Blue, 2.5), sign]);
        if let Some(timer) = timer {
            canvas.target(
                Hit::Timer(id, timer.timer),
                Rect::around(centre, 26.0, 26.0),
                describe::timer(canvas, timer),
            );
        }
    }
    let name = Phrase::new(
        [canvas.name(id), id.number().to_string()],
        if is_up { Paint::Ink } else { Paint::Quiet },
    );
    let is_bold = status.paint != Paint::Quiet;
    if area.h < 40.0 {
        let name = name.shape(area.at(0.0, 0.5).by(x, 0.0), area.w - x, NAME, true);
        let room = area.right() - 22.0 - name.text_area().unwrap_or_default().right();
        shapes.extend([
            name,
            status.shape(area.at(1.0, 0.5).by(-14.0, 0.0), room, SMALL, is_bold).aligned(1.0),
        ]);
    } else {
        let (corner, room) = (area.at(0.0, 0.0), area.w - x - 3.0);
        shapes.push(name.shape(corner.by(x, 12.5), room, SMALL, true));
        shapes.push(status.shape(corner.by(x, 30.5), room, SMALL, is_bold && area.w > 90.0));
    }
    canvas.add(format!("server {id}"), Layer::Body, Some(id), shapes);
}
