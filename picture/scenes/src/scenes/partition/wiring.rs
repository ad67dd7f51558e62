//! The paths of the Partition scene's wires: control on the left, and data at the open end of the logs.
//!
//! A path depends only on where its two ends are, so a wire holds still when others come and go. The wires of one
//! leader are nested arcs: the nearer a follower, the farther out is its port, and the smaller its arc.

use super::ports::{self, Port, TOKEN_HEIGHT, TOKEN_WIDTH};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::countdown::HEIGHT_AT_WIRE;
use crate::parts::tracks::{Delivery, LabelArea, Route, SIGN, Shipment, Tracks};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::Track;
use crate::script::{Replacement, Trip};
use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::id::{NodeId, NodeKind};

/// The greatest distance between two ports of a lane.
const PORT_PITCH: f64 = 11.0;
/// How far the arc between two neighbours reaches, unless many others need the room.
const LEAST_REACH: f64 = 58.0;
/// The same for a controller that is on a lane.
const ROLE_REACH: f64 = 32.0;
/// A timer is as wide as its longest title.
const TIMER_WIDTH: f64 = 104.0;

/// The start of a card's wires.
#[derive(Clone, Copy, Debug)]
pub(super) struct Trunk {
    /// Where it leaves the figure.
    pub(super) start: Point,
    /// Where it has passed the other cards in its corner.
    pub(super) free_from: f64,
    /// Whether it leaves sideways, as from a ring.
    pub(super) is_level: bool,
}

#[derive(Debug)]
pub(super) struct Wiring {
    /// The lanes from the top, and then the cards.
    pub(super) ports: Vec<Port>,
    /// One for each card.
    pub(super) trunks: Vec<Trunk>,
    /// The room for labels on both sides of the lanes, between the cards.
    pub(super) control_zone: Rect,
    pub(super) data_zone: Rect,
    /// The leaders and candidates. Their wires are close together, so faults are at the other end.
    pub(super) hubs: Vec<NodeId>,
    /// Each follower with the broker that it fetches from.
    pub(super) leaders: Vec<(NodeId, NodeId)>,
    /// The card that heartbeats go to.
    pub(super) session_keeper: Option<Place>,
}

#[derive(Clone, Copy)]
enum Wire {
    /// From a follower's port to its leader's, in an arc that reaches this far.
    Lanes { spoke: Point, hub: Point, reach: f64 },
    /// From a card to a port of a lane.
    Card { trunk: Trunk, port: Point },
    /// From a card above the lanes to one below them.
    Cards { upper: Trunk, lower: Trunk },
    /// Between the controller's own lane and another, on the side of the control plane.
    Role { from: Point, to: Point },
}

impl Wiring {
    const fn lane_count(&self) -> usize {
        self.ports.len() - self.trunks.len()
    }

    /// The wire of a trip, and whether the trip runs against its direction.
    fn wire(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<(Wire, bool)> {
        let from = ports::find(canvas, &self.ports, trip.from)?;
        let to = ports::find(canvas, &self.ports, trip.to).filter(|to| *to != from)?;
        let trunk = |index: usize| Some(self.trunks[index.checked_sub(self.lane_count())?]);
        match (trunk(from), trunk(to)) {
            (None, None)
                if [trip.from, trip.to].iter().any(|end| matches!(end, Place::ControllerRole(_))) =>
            {
                let [upper, lower] = [from.min(to), from.max(to)].map(|lane| self.ports[lane].left);
                Some((Wire::Role { from: upper, to: lower }, from > to))
            }
            (None, None) => {
                let rank = |index: usize| {
                    let hub = self.hubs.iter().position(|hub| self.ports[index].place.node() == Some(*hub));
                    (hub.unwrap_or(usize::MAX), index)
                };
                let is_from_hub = rank(from) < rank(to);
                Some((
                    if is_from_hub { self.between_lanes(to, from) } else { self.between_lanes(from, to) },
                    is_from_hub,
                ))
            }
            (Some(trunk), None) => Some((self.to_card(to, trunk, from), false)),
            (None, Some(trunk)) => Some((self.to_card(from, trunk, to), true)),
            (Some(a), Some(b))
                if !self.is_control(a) || !self.is_control(b) || a.free_from == b.free_from =>
            {
                None
            }
            (Some(upper), Some(lower)) if upper.start.y < lower.start.y => {
                Some((Wire::Cards { upper, lower }, false))
            }
            (Some(lower), Some(upper)) => Some((Wire::Cards { upper, lower }, true)),
        }
    }

    fn between_lanes(&self, spoke: usize, hub: usize) -> Wire {
        let distance = spoke.abs_diff(hub);
        let steps = (self.lane_count() - distance) as f64 + 0.5;
        let towards_hub = if hub < spoke { -steps } else { steps };
        let widest = self.data_zone.w - space::LOOSE;
        let least = LEAST_REACH.min(2.0 * widest / self.lane_count() as f64);
        let share = (distance - 1) as f64 / self.lane_count().saturating_sub(2).max(1) as f64;
        let reach = least + (widest - least) * share;
        Wire::Lanes { spoke: self.port(spoke, 0.0), hub: self.port(hub, -towards_hub), reach }
    }

    /// Heartbeats leave from the middle of a lane's ring.
    fn to_card(&self, lane: usize, trunk: Trunk, card: usize) -> Wire {
        let towards_card = if trunk.start.y < self.ports[lane].area.y { -1.0 } else { 1.0 };
        let ring = self.ports[lane].left;
        let port = match self.session_keeper {
            _ if !self.is_control(trunk) => self.port(lane, towards_card / 2.0),
            Some(keeper) if keeper != self.ports[card].place => ring.by(0.0, towards_card * space::NORMAL),
            _ => ring,
        };
        Wire::Card { trunk, port }
    }

    /// The point on a lane's right edge that is this many ports below its middle.
    fn port(&self, lane: usize, steps: f64) -> Point {
        let area = self.ports[lane].area;
        let pitch = (area.h / (3 * self.lane_count()) as f64).min(PORT_PITCH);
        area.at(1.0, 0.5).by(0.0, steps * pitch)
    }

    fn is_control(&self, trunk: Trunk) -> bool {
        trunk.start.x < self.data_zone.x
    }

    /// The piece of a wire that belongs to it alone, and on which it can be clicked.
    pub(super) fn handle(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Rect> {
        Some(Rect::around(self.fault_point(canvas, trip)?, 0.0, 0.0).grow(space::LOOSE + space::HAIR))
    }

    /// The areas for the words on an arc: beyond either end, also in two lines, and then beside its apex.
    fn beside_arc(&self, spoke: Point, hub: Point, reach: f64) -> Vec<LabelArea> {
        let away = (spoke.y - hub.y).signum();
        let narrow = Rect { w: self.data_zone.w * 0.6, ..self.data_zone };
        let mut areas = Vec::new();
        for zone in [self.data_zone, narrow] {
            areas.push(ports::beside(zone, spoke, away));
            areas.extend(
                [0.0, 1.0, 2.0, 3.0, 4.0]
                    .map(|steps| ports::beside(zone, hub.by(0.0, -away * steps * PORT_PITCH), -away)),
            );
        }
        let mut outside = self.data_zone;
        outside.cut_left(reach + TOKEN_WIDTH / 2.0 - space::SNUG);
        outside.w += TOKEN_WIDTH / 2.0;
        areas.extend([0.25, 0.75].map(|share| LabelArea { area: outside, focus: spoke.towards(hub, share) }));
        // A large arc has room inside.
        let inside = Rect { w: reach - TOKEN_WIDTH, ..self.data_zone };
        areas.extend(
            [(spoke, -away), (hub, away)]
                .map(|(end, side)| ports::beside(inside, end.by(0.0, side * space::WIDE), side)),
        );
        areas
    }

    /// The room for a client's words just outside its corner, beside its trunk.
    fn at_corner(&self, trunk: Trunk) -> LabelArea {
        let area =
            Rect { w: trunk.start.x - TOKEN_WIDTH / 2.0 - space::SNUG - self.data_zone.x, ..self.data_zone };
        LabelArea { area, focus: trunk.start }
    }
}

impl Tracks for Wiring {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let (wire, is_reversed) = self.wire(canvas, trip)?;
        let hidden = |trunk: Trunk| (trunk.free_from - trunk.start.y).abs();
        let (mut path, mut margins) = match wire {
            Wire::Lanes { spoke, hub, reach } => (Curve::bow(spoke, hub, reach), [space::TIGHT; 2]),
            Wire::Role { from, to } => (Curve::bow(from, to, -ROLE_REACH), [space::TIGHT; 2]),
            Wire::Card { trunk, port } if trunk.is_level => (Curve::level(trunk.start, port), [0.0; 2]),
            Wire::Card { trunk, port } => {
                let corner = Point::new(trunk.start.x, port.y);
                // A wide turn would cut through the other cards of its corner.
                let has_room = hidden(trunk) < 0.4 * (port.y - trunk.start.y).abs();
                let path = if has_room {
                    Curve::turn(trunk.start, corner, port)
                } else {
                    Curve::bends(&[trunk.start, corner, port])
                };
                (path, [hidden(trunk) - 1.0, 0.0])
            }
            Wire::Cards { upper, lower } => {
                (Curve::upright(upper.start, lower.start), [hidden(upper), hidden(lower)])
            }
        };
        if is_reversed {
            path = path.reversed();
            margins.reverse();
        }
        let length = path.length();
        let [entry, exit] = margins.map(|margin| (margin + TOKEN_HEIGHT / 2.0) / length);
        Some(Route { path, entry, exit: 1.0 - exit })
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        // A wire bends towards its other end, so the far side has more room.
        let around = |zone, port: Point, towards: f64| {
            let side = (towards - port.y).signum();
            vec![ports::beside(zone, port, -side), ports::beside(zone, port, side)]
        };
        match self.wire(canvas, trip).map(|found| found.0) {
            None | Some(Wire::Role { .. }) => Vec::new(),
            Some(Wire::Lanes { spoke, hub, reach }) => self.beside_arc(spoke, hub, reach),
            Some(Wire::Card { trunk, port }) if self.is_control(trunk) => {
                let mut areas = around(self.control_zone, port, trunk.start.y);
                let side = (trunk.start.y - port.y).signum();
                areas.push(ports::beside(self.control_zone, port.by(0.0, side * space::WIDE), side));
                // In two lines, a label fits inside the turn.
                let mut zone = self.control_zone;
                let inner = zone.cut_right(zone.w * 0.7);
                areas.extend(
                    [0.0, space::NORMAL].map(|lift| ports::beside(inner, port.by(0.0, side * lift), side)),
                );
                areas
            }
            Some(Wire::Card { trunk, port }) => {
                let corner = self.at_corner(trunk);
                let side = (trunk.start.y - port.y).signum();
                let mut areas: Vec<LabelArea> = [0.0, space::NORMAL, space::WIDE]
                    .map(|lift| ports::beside(corner.area, port.by(0.0, side * lift), side))
                    .into();
                areas.push(ports::beside(corner.area, port, -side));
                // An acknowledgement is written at the broker that gives it.
                let is_acknowledgement = trip.to.node().is_some_and(|node| node.kind() == NodeKind::Producer);
                areas.insert(if is_acknowledgement { areas.len() } else { 0 }, corner);
                // A label can also be outside the arcs, next to the consumer.
                let edge = Rect { w: self.data_zone.w + TOKEN_WIDTH, ..self.data_zone };
                areas.push(ports::beside(edge, port, -side));
                areas
            }
            Some(Wire::Cards { upper, lower }) => {
                [upper, lower].map(|trunk| LabelArea { area: self.control_zone, focus: trunk.start }).into()
            }
        }
    }

    fn joins_peers(&self, canvas: &Canvas<'_>, trip: Trip) -> bool {
        matches!(self.wire(canvas, trip), Some((Wire::Lanes { .. }, _)))
    }

    fn fault_point(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Point> {
        let (wire, is_reversed) = self.wire(canvas, trip)?;
        let route = self.route(canvas, trip)?.path;
        let path = if is_reversed { route.reversed() } else { route };
        let length = path.length();
        match wire {
            Wire::Lanes { .. } => Some(path.at(0.26)),
            Wire::Card { trunk, .. } if self.is_control(trunk) => {
                Some(path.at(1.0 - (2.5 * SIGN / length).min(0.4)))
            }
            Wire::Card { trunk, .. } => {
                Some(path.at(((trunk.free_from - trunk.start.y).abs() + 1.5 * SIGN) / length))
            }
            Wire::Cards { .. } | Wire::Role { .. } => None,
        }
    }

    fn timer_area(&self, canvas: &Canvas<'_>, countdown: Countdown) -> Option<Rect> {
        let (to, zone) = match countdown.timeout {
            Timeout::BrokerSession | Timeout::ZooKeeperSession => (self.session_keeper?, self.control_zone),
            Timeout::ReplicaLag => {
                let own = self.leaders.iter().find(|(follower, _)| *follower == countdown.node)?;
                (own.1.into(), self.data_zone)
            }
            _ => return None,
        };
        ports::find(canvas, &self.ports, countdown.node.into()).filter(|index| *index < self.lane_count())?;
        let path = self.route(canvas, Trip { from: countdown.node.into(), to, track: Track::Link })?.path;
        let port = path.at(0.0);
        // The wire bends towards its other end, so the far side has more room.
        let away = (port.y - path.end().y).signum();
        let width = TIMER_WIDTH;
        let x = if port.x < zone.middle().x {
            zone.x + space::NORMAL
        } else {
            // The outline of the ISR reaches into this side of the zone.
            zone.right() - width - space::LOOSE
        };
        let middles = [away * space::LOOSE, -away * space::WIDE]
            .map(|gap| port.y + gap + gap.signum() * HEIGHT_AT_WIRE / 2.0);
        let is_free = |area: &Rect| {
            let is_inside = zone.y <= area.y && area.bottom() <= zone.bottom() + space::SNUG;
            is_inside && canvas.wires.iter().all(|wire| wire.distance_to(*area) > SIGN / 2.0)
        };
        let areas = middles.map(|y| Rect::new(x, y - HEIGHT_AT_WIRE / 2.0, width, HEIGHT_AT_WIRE));
        areas.into_iter().find(|area| width <= zone.w && is_free(area))
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        ports::delivery(canvas, &self.ports, self.route(canvas, shipment.trip)?, shipment)
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        ports::replacement(canvas, replacement)
    }
}
