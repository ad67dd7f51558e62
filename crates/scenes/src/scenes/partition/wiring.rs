//! The paths of the Partition scene's wires: control on the left, and data at the open end of the logs.
//!
//! A path depends only on where its two ends are, so a wire holds still when others come and go. The wires of one
//! leader do not cross: the nearer a follower, the farther out is its port, and the farther in its vertical leg.

use super::ports::{self, Port, TOKEN_HEIGHT, TOKEN_WIDTH};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::countdown::{ABOVE_WIRE, BELOW_WIRE};
use crate::parts::tracks::{Delivery, LabelArea, Route, SIGN, Shipment, Tracks};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::Track;
use crate::script::{Replacement, Trip};
use kraftscope_core::beats::{Countdown, Timeout};
use kraftscope_core::id::{NodeId, NodeKind};

/// The greatest distance between two ports of a lane.
const PORT_PITCH: f64 = 9.0;
/// The width of the longest title of a timer.
const MIN_TIMER_WIDTH: f64 = 110.0;

/// The vertical leg of a card's wires.
#[derive(Clone, Copy, Debug)]
pub(super) struct Trunk {
    /// Where it leaves the card.
    pub(super) start: Point,
    /// Where it has passed the other cards in its corner.
    pub(super) free_from: f64,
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
    /// The distance between the vertical legs of wires between lanes.
    pub(super) pitch: f64,
    /// The leaders and candidates. Their wires are close together, so faults are at the other end.
    pub(super) hubs: Vec<NodeId>,
    /// Each follower with the broker that it fetches from.
    pub(super) leaders: Vec<(NodeId, NodeId)>,
    /// The card that heartbeats go to.
    pub(super) session_keeper: Option<Place>,
}

#[derive(Clone, Copy)]
enum Wire {
    /// From a follower's port to its leader's, with the vertical leg at `x`.
    Lanes { spoke: Point, hub: Point, x: f64 },
    /// From a card to a port of a lane.
    Card { trunk: Trunk, port: Point },
    /// From a card above the lanes to one below them.
    Cards { upper: Trunk, lower: Trunk },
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
            (Some(trunk), None) => Some((self.to_card(to, trunk), false)),
            (None, Some(trunk)) => Some((self.to_card(from, trunk), true)),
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
        let x = self.data_zone.right() + TOKEN_WIDTH / 2.0 + 1.0 + (distance - 1) as f64 * self.pitch;
        Wire::Lanes { spoke: self.port(spoke, 1.0, towards_hub), hub: self.port(hub, 1.0, -towards_hub), x }
    }

    fn to_card(&self, lane: usize, trunk: Trunk) -> Wire {
        let side = if self.is_control(trunk) { 0.0 } else { 1.0 };
        let steps = if trunk.start.y < self.ports[lane].area.y { -0.5 } else { 0.5 };
        Wire::Card { trunk, port: self.port(lane, side, steps) }
    }

    /// The point on a lane's left (0) or right (1) edge that is this many ports below its middle.
    fn port(&self, lane: usize, side: f64, steps: f64) -> Point {
        let area = self.ports[lane].area;
        let pitch = (area.h / (2 * self.lane_count()) as f64).min(PORT_PITCH);
        area.at(side, 0.5).by(0.0, steps * pitch)
    }

    fn is_control(&self, trunk: Trunk) -> bool {
        trunk.start.x < self.data_zone.x
    }

    /// The piece of a wire that belongs to it alone, and on which it can be clicked.
    pub(super) fn handle(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Rect> {
        let piece = match self.wire(canvas, trip)?.0 {
            Wire::Lanes { spoke, x, .. } => {
                Rect::spanning(spoke.by(SIGN, 0.0), Point::new(x - SIGN, spoke.y))
            }
            Wire::Card { trunk, port } if self.is_control(trunk) => {
                Rect::spanning(port.by(-SIGN, 0.0), self.fault_point(canvas, trip)?)
            }
            _ => Rect::around(self.fault_point(canvas, trip)?, 0.0, space::LOOSE),
        };
        Some(piece.grow(space::LOOSE))
    }

    /// The room for a client's words just outside its corner, beside its trunk.
    fn at_corner(&self, trunk: Trunk) -> LabelArea {
        let area = Rect { w: trunk.start.x - TOKEN_WIDTH / 2.0 - 1.0 - self.data_zone.x, ..self.data_zone };
        LabelArea { area, focus: trunk.start }
    }
}

impl Tracks for Wiring {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let (wire, is_reversed) = self.wire(canvas, trip)?;
        let hidden = |trunk: Trunk| (trunk.free_from - trunk.start.y).abs();
        let (mut points, mut margins) = match wire {
            Wire::Lanes { spoke, hub, x } => {
                (vec![spoke, Point::new(x, spoke.y), Point::new(x, hub.y), hub], [0.0; 2])
            }
            Wire::Card { trunk, port } => {
                (vec![trunk.start, Point::new(trunk.start.x, port.y), port], [hidden(trunk), 0.0])
            }
            Wire::Cards { upper, lower } => {
                (vec![upper.start, Point::new(upper.start.x, lower.start.y)], [hidden(upper), 0.0])
            }
        };
        if is_reversed {
            points.reverse();
            margins.reverse();
        }
        let path = Curve::bends(&points);
        let [entry, exit] = margins.map(|margin| (margin + TOKEN_HEIGHT / 2.0) / path.length());
        Some(Route { path, entry, exit: 1.0 - exit })
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let around = |zone, port: Point, towards: f64| {
            let side = (towards - port.y).signum();
            vec![ports::beside(zone, port, side), ports::beside(zone, port, -side)]
        };
        match self.wire(canvas, trip).map(|found| found.0) {
            None => Vec::new(),
            Some(Wire::Lanes { spoke, hub, .. }) => {
                let mut areas = around(self.data_zone, spoke, hub.y);
                // The side that faces the leader is nearer to the other wires.
                areas.reverse();
                // At the leader, the clients' wires may be in the way.
                let side = (hub.y - spoke.y).signum();
                areas.extend([0.0, 1.0, 2.0].map(|ports| {
                    ports::beside(self.data_zone, hub.by(0.0, side * ports * PORT_PITCH), side)
                }));
                areas.push(ports::beside(self.data_zone, hub, -side));
                areas
            }
            Some(Wire::Card { trunk, port }) if self.is_control(trunk) => {
                around(self.control_zone, port, f64::MIN)
            }
            Some(Wire::Card { trunk, port }) => {
                let corner = self.at_corner(trunk);
                let mut areas = around(corner.area, port, trunk.start.y);
                // An acknowledgement is written at the broker that gives it.
                let is_acknowledgement = trip.to.node().is_some_and(|node| node.kind() == NodeKind::Producer);
                areas.insert(if is_acknowledgement { areas.len() } else { 0 }, corner);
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
        match self.wire(canvas, trip)?.0 {
            Wire::Lanes { spoke, .. } => Some(Point::new(self.data_zone.right(), spoke.y)),
            Wire::Card { trunk, port } if self.is_control(trunk) => {
                Some(Point::new((self.control_zone.x + SIGN).min(self.control_zone.right()), port.y))
            }
            Wire::Card { trunk, port } => {
                let reach = (port.y - trunk.free_from).clamp(-1.5 * SIGN, 1.5 * SIGN);
                Some(Point::new(trunk.start.x, trunk.free_from + reach))
            }
            Wire::Cards { .. } => None,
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
        let y =
            self.route(canvas, Trip { from: countdown.node.into(), to, track: Track::Link })?.path.at(0.0).y;
        Some(Rect { y: y - ABOVE_WIRE, h: ABOVE_WIRE + BELOW_WIRE, ..zone })
            .filter(|area| area.w >= MIN_TIMER_WIDTH && zone.grow(1.0).encloses(area))
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        ports::delivery(canvas, &self.ports, self.route(canvas, shipment.trip)?, shipment)
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        ports::replacement(canvas, replacement)
    }
}
