//! The wires between the members of a ring. A follower's wire to the voter that it takes for the leader is darker than
//! the others. In a split network, only the wires within each side remain.

use super::member::Member;
use super::seating::{Seating, Words, between};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::beside::Clearing;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tracks::{Delivery, LabelArea, Route, SIGN, Shipment, Tracks};
use crate::parts::wires::{self, Current};
use crate::parts::{self, split, token};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::script::{Load, Message, Replacement, Track, Trip};
use crate::state::{network, servers};
use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::sort::Order;
use kraftscope_core::view::{Health, QuorumRole};
use kraftscope_words::caption::Sides;
use std::rc::Rc;

/// The tokens, around the origin.
const RECORD: Rect = Rect::new(-18.0, -13.0, 36.0, 26.0);
const DISC: Rect = Rect::new(-SIGN / 2.0, -SIGN / 2.0, SIGN, SIGN);
/// How far opposite messages keep to their right, at most and for each unit of a dial's diameter.
const LANE: f64 = 14.5;
const LANE_SHARE: f64 = 0.25;
/// The side of the squares that make a wire a target.
const TARGET: f64 = 24.0;
/// How far a tear stays from a member and its words.
const TEAR_CLEARANCE: f64 = 6.0;
/// It continues for at most this many steps beyond the ring.
const MAX_TEAR_STEPS: usize = 30;

#[derive(Debug)]
struct Wire {
    ends: [NodeId; 2],
    dials: [Rect; 2],
    /// Whether the beat sends messages both ways that are not a request and its response.
    is_two_way: bool,
    /// Whether its ends are on different sides of a split network.
    is_torn: bool,
    token: Rect,
}

/// The tracks of a ring.
#[derive(Debug)]
pub(crate) struct Wires {
    all: Vec<Wire>,
    clearing: Clearing,
    /// The tracks of everything outside the ring.
    outer: Option<Rc<dyn Tracks>>,
    /// The controllers whose links to brokers are not drawn, because the brokers' wires lead to the active one.
    standbys: Vec<NodeId>,
}

impl Wires {
    pub(super) fn draw(
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        members: &[Member<'_>],
        seating: &Seating,
        bounds: Rect,
    ) -> Wires {
        let ids: Vec<NodeId> = members.iter().map(|member| member.id).collect();
        let sides = split::among(scene.view, &ids);
        let mut obstacles: Vec<Rect> = seating.seats.iter().flat_map(|seat| seat.areas()).collect();
        let mut all = Vec::new();
        let mut gaps = Vec::new();
        for second in 0..members.len() {
            for first in 0..second {
                let ends = [&members[first], &members[second]];
                let dials = [first, second].map(|index| seating.seats[index].dial);
                let wire = Wire::new(scene, ends.map(|member| member.id), dials, sides.as_ref());
                let are_neighbours = second - first == 1 || second - first == members.len() - 1;
                if !wire.is_torn {
                    let path = wire.path();
                    let is_crowded = members.len() > 3 && sides.is_none();
                    // The diagonals of an even ring cross in their middles.
                    let button =
                        if 2 * (second - first) == members.len() && !are_neighbours { 0.25 } else { 0.5 };
                    let shapes = wire.shapes(scene, canvas, ends, is_crowded);
                    canvas.add(format!("link {first} {second}"), Layer::Wire, None, shapes);
                    if seating.words > Words::None {
                        wire.add_targets(scene, canvas, ends, path.at(button));
                    }
                } else if are_neighbours {
                    gaps.push(wire.path().at(0.5));
                }
                all.push(wire);
            }
        }
        obstacles.extend(tear(canvas, seating, &gaps));
        // In a small ring, a wire may have no room for a message.
        all.retain(|wire| wire.path().length() >= SIGN && seating.is_clear(wire.dials));
        let active = servers::active_controller(scene.view);
        let standbys =
            ids.into_iter().filter(|id| id.kind() == NodeKind::Controller && Some(*id) != active).collect();
        Wires { all, clearing: Clearing { bounds, obstacles }, outer: None, standbys }
    }

    /// Makes them the scene's tracks, in addition to those that it has.
    pub(crate) fn join(self, canvas: &mut Canvas<'_>) {
        canvas.tracks = Rc::new(Wires { outer: Some(Rc::clone(&canvas.tracks)), ..self });
    }

    fn find(&self, trip: Trip) -> Option<&Wire> {
        let from = trip.from.node()?;
        let to = trip.to.node()?;
        self.all.iter().find(|wire| wire.ends == [from, to] || wire.ends == [to, from])
    }

    /// The tracks for a trip that has no wire in the ring.
    fn outer(&self, trip: Trip) -> Option<&dyn Tracks> {
        let is_standby = |end: Place| end.node().is_some_and(|node| self.standbys.contains(&node));
        let is_hidden = trip.track == Track::Link && (is_standby(trip.from) || is_standby(trip.to));
        if self.find(trip).is_none() && !is_hidden { self.outer.as_deref() } else { None }
    }
}

/// Tears the ring at these `gaps` between neighbours: straight through two, and otherwise from its centre. Each tear
/// continues outwards as far as it can. Returns the areas around the gaps.
fn tear(canvas: &mut Canvas<'_>, seating: &Seating, gaps: &[Point]) -> Vec<Rect> {
    let is_free = |at: &Point| {
        let mut taken = seating.seats.iter().flat_map(|seat| seat.areas());
        seating.area.contains(*at) && !taken.any(|area| area.grow(TEAR_CLEARANCE).contains(*at))
    };
    let beyond = |from: Point, gap: Point| {
        let steps = (1..).map(|step| {
            from.towards(gap, 1.0 + f64::from(step) * space::TIGHT / from.distance(gap).max(1.0))
        });
        steps.take(MAX_TEAR_STEPS).take_while(is_free).last().unwrap_or(gap)
    };
    match *gaps {
        [first, second] => {
            split::tear(canvas, beyond(second, first), beyond(first, second), split::NARROW_SWING)
        }
        // Two members have one gap, in the ring's centre.
        [only] => split::tear(
            canvas,
            beyond(only.by(1.0, 0.0), only),
            beyond(only.by(-1.0, 0.0), only),
            split::NARROW_SWING,
        ),
        _ => gaps.iter().for_each(|gap| {
            split::tear(canvas, seating.centre(), beyond(seating.centre(), *gap), split::NARROW_SWING)
        }),
    }
    gaps.iter().map(|gap| Rect::around(*gap, SIGN, SIGN)).collect()
}

/// Whether one of two members follows the other.
fn is_used(a: &Member<'_>, b: &Member<'_>) -> bool {
    let follows = |member: &Member<'_>, leader: &Member<'_>| {
        member.voter.as_ref().is_some_and(|voter| {
            let is_follower = matches!(voter.role, QuorumRole::Follower | QuorumRole::Observer);
            is_follower && voter.health != Health::Down && voter.leader == Some(leader.id)
        })
    };
    follows(a, b) || follows(b, a)
}

impl Wire {
    fn new(scene: &Scene<'_, '_>, [a, b]: [NodeId; 2], dials: [Rect; 2], sides: Option<&Sides>) -> Wire {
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
            dials,
            is_two_way: sent(a, b).any(is_opposed),
            is_torn: sides.is_some_and(|sides| sides.separates(a, b)),
            token: if has_record { RECORD } else { DISC },
        }
    }

    fn path(&self) -> Curve {
        Curve::bends(&between(self.dials, 0.0))
    }

    /// Its line. Unless the ring `is_crowded`, no label may cover that.
    fn shapes(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        [a, b]: [&Member<'_>; 2],
        is_crowded: bool,
    ) -> Vec<Shape> {
        let is_used = is_used(a, b);
        let path = self.path();
        let is_cut = network::is_broken(scene.view, a.id, b.id);
        let is_dead = is_cut || a.health == Health::Down || b.health == Health::Down;
        let mut shapes = wires::shapes(path, if is_dead { Current::Dead } else { Current::Plain });
        if !is_used && is_crowded {
            shapes[0].stroke.0 = Paint::Line;
        }
        // During an election, the words of five voters need the room above idle wires.
        if !is_crowded || (is_used && scene.script.messages.is_empty()) {
            canvas.wires.push(path);
        }
        shapes
    }

    /// Makes it clickable from end to end. If a follower uses it, the keyboard reaches its `button` too.
    fn add_targets(
        &self,
        scene: &Scene<'_, '_>,
        canvas: &mut Canvas<'_>,
        [a, b]: [&Member<'_>; 2],
        button: Point,
    ) {
        let has_button = is_used(a, b) && !network::is_broken(scene.view, a.id, b.id);
        let path = self.path();
        let mut ends = self.ends;
        ends.order();
        let [a, b] = ends;
        let square = |along| Rect::around(path.at(along), TARGET, TARGET);
        let label = if has_button {
            canvas.stage.fill("wire", &[("a", canvas.name(a)), ("b", canvas.name(b))])
        } else {
            String::new()
        };
        canvas.target(Hit::Link(a, b), Rect::around(button, TARGET, TARGET), label);
        let pieces = (path.length() / TARGET).ceil();
        for piece in 0..pieces as u32 {
            canvas.target(Hit::Link(a, b), square((f64::from(piece) + 0.5) / pieces), String::new());
        }
    }

    fn route(&self, trip: Trip) -> Option<Route> {
        // The tear shows that the link is cut.
        if self.is_torn && trip.track == Track::Link {
            return None;
        }
        let has_lanes = self.is_two_way && trip.track != Track::Link;
        let lane = if has_lanes { LANE.min(self.dials[0].w * LANE_SHARE) } else { 0.0 };
        // Both directions need exactly the same ends, because that is how a response finds its request's wire.
        let is_forward = trip.from.node() == Some(self.ends[0]);
        let mut ends: [Point; 2] = between(self.dials, if is_forward { lane } else { -lane });
        if !is_forward {
            ends.reverse();
        }
        let path = Curve::bends(&ends);
        // The fraction of the wire in which the token would reach into a dial.
        let margin = (self.token.w / 2.0 / path.length()).min(0.5);
        Some(Route { path, entry: margin, exit: if self.is_torn { 0.5 } else { 1.0 - margin } })
    }
}

impl Tracks for Wires {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        match self.outer(trip) {
            Some(outer) => outer.route(canvas, trip),
            None => self.find(trip)?.route(trip),
        }
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        if let Some(outer) = self.outer(trip) {
            return outer.label_areas(canvas, trip);
        }
        let Some((wire, route)) = self.find(trip).zip(self.route(canvas, trip)) else { return Vec::new() };
        let path = if wire.is_torn { route.path.until(route.exit) } else { route.path };
        self.clearing.beside(path, wire.token, canvas.fonts)
    }

    fn joins_peers(&self, canvas: &Canvas<'_>, trip: Trip) -> bool {
        self.outer(trip).is_none_or(|outer| outer.joins_peers(canvas, trip))
    }

    fn fault_point(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Point> {
        self.outer(trip)?.fault_point(canvas, trip)
    }

    /// The wires of the sessions are too short for a timer.
    fn timer_area(&self, canvas: &Canvas<'_>, countdown: Countdown) -> Option<Rect> {
        if countdown.timeout == Timeout::ReplicaLag {
            self.outer.as_ref()?.timer_area(canvas, countdown)
        } else {
            None
        }
    }

    /// A record travels from dial to dial, because on its way to a shelf it would cover text.
    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        if let Some(outer) = self.outer(shipment.trip) {
            return outer.delivery(canvas, shipment);
        }
        let Route { path, entry, exit } = self.route(canvas, shipment.trip)?;
        Some(Delivery { path: Curve::bends(&[path.at(entry), path.at(exit)]).into(), size: Some(RECORD) })
    }

    /// A record between voters shows its epoch. Beside rows of brokers, only theirs travel.
    fn load(&self, canvas: &Canvas<'_>, load: &Load, area: Rect, tone: Paint) -> Option<Vec<Shape>> {
        let (None, Load::Record { cell, is_committed, .. }) = (&self.outer, load) else { return None };
        let colour = Paint::Record(canvas.palette.colour(cell.epoch.0));
        let mut shapes = Vec::from(parts::record_body(area, colour, *is_committed));
        let name = Shape::text(area.middle(), format!("e{}", cell.epoch), canvas.fonts.small, Paint::Ink);
        shapes.push(name.bold().centred());
        Some(token::outlined(shapes, area, tone))
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        self.outer.as_ref()?.replacement(canvas, replacement)
    }
}
