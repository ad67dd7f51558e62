//! The wires between the rings. A follower's wire to the voter that it takes for the leader is darker than the others.

use super::logs;
use super::station::Station;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::beside::Clearing;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::token;
use crate::parts::tracks::{Delivery, LabelArea, Route, SIGN, Shipment, Tracks};
use crate::parts::voter::Voter;
use crate::parts::wires::{self, Current};
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::{Load, Message, Track, Trip};
use crate::state::network;
use kraftscope_core::id::NodeId;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{Health, QuorumRole};
use std::rc::Rc;

/// The tokens, around the origin.
const RECORD: Rect = Rect::new(-18.0, -13.0, 36.0, 26.0);
const DISC: Rect = Rect::new(-SIGN / 2.0, -SIGN / 2.0, SIGN, SIGN);
/// How far opposite messages keep to their right.
const LANE: f64 = 14.5;
/// The side of the squares that make a wire a target.
const TARGET: f64 = 24.0;

#[derive(Debug)]
struct Wire {
    ends: [NodeId; 2],
    rings: [Rect; 2],
    /// Whether the beat sends messages both ways that are not a request and its response.
    is_two_way: bool,
    token: Rect,
}

#[derive(Debug)]
struct Wires {
    all: Vec<Wire>,
    clearing: Clearing,
    /// The y of the tear in a split network, where a message to the other side stops.
    tear: Option<f64>,
}

/// Draws the wires, and makes them the scene's tracks. Labels keep out of the `obstacles`.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    voters: &[Voter<'_>],
    stations: &[Station],
    obstacles: Vec<Rect>,
    tear: Option<f64>,
) {
    let mut all = Vec::new();
    for second in 0..stations.len() {
        for first in 0..second {
            let seats = [first, second];
            let ends = seats.map(|seat| &voters[seat]);
            let wire = Wire::new(scene, ends.map(|voter| voter.id), seats.map(|seat| stations[seat].ring));
            wire.draw(scene, canvas, ends, seats, stations.len() > 3);
            all.push(wire);
        }
    }
    canvas.tracks = Rc::new(Wires { all, clearing: Clearing { bounds: canvas.area, obstacles }, tear });
}

impl Wire {
    fn new(scene: &Scene<'_, '_>, [a, b]: [NodeId; 2], rings: [Rect; 2]) -> Wire {
        let sent = |from, to| {
            let messages = scene.script.messages.iter();
            messages.filter(move |message| {
                message.trip.from.node() == Some(from) && message.trip.to.node() == Some(to)
            })
        };
        let is_opposed =
            |message: &Message| sent(b, a).any(|other| other.phase.is_reply() == message.phase.is_reply());
        let has_record = sent(a, b).chain(sent(b, a)).any(|message| message.load().is_some());
        Wire {
            ends: [a, b],
            rings,
            is_two_way: sent(a, b).any(is_opposed),
            token: if has_record { RECORD } else { DISC },
        }
    }

    fn draw(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        [a, b]: [&Voter<'_>; 2],
        seats: [usize; 2],
        is_crowded: bool,
    ) {
        let follows = |voter: &Voter<'_>, leader: &Voter<'_>| {
            let is_follower = matches!(voter.role, QuorumRole::Follower | QuorumRole::Observer);
            is_follower && voter.health != Health::Down && voter.leader == Some(leader.id)
        };
        let is_used = follows(a, b) || follows(b, a);
        let path = Curve::bends(&between(self.rings, 0.0));
        let is_cut = network::is_broken(scene.view, a.id, b.id);
        let is_dead = is_cut || a.health == Health::Down || b.health == Health::Down;
        let mut shapes = wires::shapes(path, if is_dead { Current::Dead } else { Current::Plain });
        if !is_used && (is_crowded || !is_dead) {
            shapes[0].stroke.0 = Paint::Line;
        }
        // It stays in place when the voters change their seats.
        canvas.add(format!("link {} {}", seats[0], seats[1]), Layer::Wire, None, shapes);
        // During an election, the words of five voters need the room above idle wires.
        if !is_crowded || (is_used && scene.script.messages.is_empty()) {
            canvas.wires.push(path);
        }
        self.add_targets(canvas, path, is_used && !is_cut);
    }

    /// Makes it clickable from end to end. If it `has_button`, the keyboard reaches it too.
    fn add_targets(&self, canvas: &mut Canvas<'_>, path: Curve, has_button: bool) {
        let mut ends = self.ends;
        ends.order();
        let [a, b] = ends;
        let square = |along| Rect::around(path.at(along), TARGET, TARGET);
        let label = if has_button {
            canvas.stage.fill("wire", &[("a", canvas.name(a)), ("b", canvas.name(b))])
        } else {
            String::new()
        };
        canvas.target(Hit::Link(a, b), square(0.5), label);
        let pieces = (path.length() / TARGET).ceil();
        for piece in 0..pieces as u32 {
            canvas.target(Hit::Link(a, b), square((f64::from(piece) + 0.5) / pieces), String::new());
        }
    }
}

impl Wires {
    fn find(&self, trip: Trip) -> Option<&Wire> {
        let from = trip.from.node()?;
        let to = trip.to.node()?;
        self.all.iter().find(|wire| wire.ends == [from, to] || wire.ends == [to, from])
    }
}

impl Tracks for Wires {
    fn route(&self, _: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let wire = self.find(trip)?;
        let lane = if wire.is_two_way && trip.track != Track::Link { LANE } else { 0.0 };
        // Both directions need exactly the same ends, because that is how a response finds its request's wire.
        let is_forward = trip.from.node() == Some(wire.ends[0]);
        let mut ends = between(wire.rings, if is_forward { lane } else { -lane });
        if !is_forward {
            ends.reverse();
        }
        let path = Curve::bends(&ends);
        // The fraction of the wire in which the token would reach into a ring.
        let margin = (wire.token.w / 2.0 / path.length()).min(0.4);
        let start = path.at(0.0).y;
        let tear = self.tear.map(|y| (y - start) / (path.end().y - start));
        let exit = tear.filter(|along| (0.0..1.0).contains(along)).unwrap_or(1.0 - margin);
        Some(Route { path, entry: margin.min(exit), exit })
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let Some((wire, route)) = self.find(trip).zip(self.route(canvas, trip)) else { return Vec::new() };
        let is_torn = canvas.sides.as_ref().is_some_and(|sides| sides.separates(wire.ends[0], wire.ends[1]));
        let path = if is_torn { route.path.until(route.exit) } else { route.path };
        self.clearing.beside(path, wire.token, canvas.fonts)
    }

    fn joins_peers(&self, _: &Canvas<'_>, _: Trip) -> bool {
        true
    }

    /// A record travels from ring to ring, because on its way to a shelf it would cover text.
    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let Route { path, entry, exit } = self.route(canvas, shipment.trip)?;
        Some(Delivery { path: Curve::bends(&[path.at(entry), path.at(exit)]).into(), size: Some(RECORD) })
    }

    fn load(&self, canvas: &Canvas<'_>, load: &Load, area: Rect, tone: Paint) -> Option<Vec<Shape>> {
        let Load::Record { cell, is_committed, .. } = load else { return None };
        let mut shapes = logs::record_box(area, canvas.palette.colour(cell.epoch.0), *is_committed);
        shapes.push(
            Shape::text(area.middle(), format!("e{}", cell.epoch), canvas.fonts.small, Paint::Ink)
                .bold()
                .centred(),
        );
        Some(token::outlined(shapes, area, tone))
    }
}

/// The ends of a line from the edge of one ring to the edge of another, this far to the right of their centres.
fn between([from, to]: [Rect; 2], lane: f64) -> [Point; 2] {
    let distance = from.middle().distance(to.middle());
    let heading = to.middle().by(-from.middle().x, -from.middle().y);
    let inset = ((from.w / 2.0).powi(2) - lane * lane).sqrt() / distance;
    let at = |along| {
        from.middle()
            .towards(to.middle(), along)
            .by(-heading.y * lane / distance, heading.x * lane / distance)
    };
    [at(inset), at(1.0 - inset)]
}
