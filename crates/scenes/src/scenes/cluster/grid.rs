//! The tracks of the Cluster scene.
//!
//! A message about a partition runs in the gutter above that row, and any other in the lane below the control plane.
//! A client reaches both over a vertical bus. Each of these has one track for requests and one for responses.

use super::frame::Frame;
use crate::canvas::Canvas;
use crate::geometry::{Curve, Point, Rect};
use crate::layout::space;
use crate::place::{Place, Replica};
use crate::script::{Load, Script, Track, Trip};
use crate::tracks::{Delivery, Route, SIGN, Shipment, Tracks};
use kraftscope_core::id::{NodeId, NodeKind, Offset};

/// The least height of the lane.
pub(super) const LANE: f64 = 30.0;
/// From the edge of a card to the nearest track, so that a sign does not touch the card.
const CLEARANCE: f64 = SIGN / 2.0 + 1.0;
/// From a card's port for requests to its port for responses.
const PORT_GAP: f64 = SIGN + space::TIGHT;

/// Where a faulty link leaves a broker's top edge for the right and for the left, as fractions of its width. A link that
/// passes other brokers encloses those between neighbours.
const NEAR_LINK_PORTS: [f64; 2] = [0.92, 0.56];
const FAR_LINK_PORTS: [f64; 2] = [0.84, 0.72];

/// How a client is connected.
#[derive(Clone, Copy, Debug)]
pub(super) struct ClientPort {
    pub(super) card: Rect,
    /// The x of its bus.
    pub(super) bus: f64,
    /// Whether it is below the rows, and reaches its bus over a gutter of its own.
    pub(super) is_below: bool,
}

/// The ports of everything that is drawn.
#[derive(Debug)]
pub(super) struct Grid {
    frame: Frame,
    /// The bottom edge of the control plane, if there is a lane below it.
    pub(super) lane_top: Option<f64>,
    /// Whether the buses extend up to the lane.
    pub(super) has_long_buses: bool,
    /// The active controller.
    pub(super) active: Option<NodeId>,
    /// The ports of servers and brokers on the lane.
    pub(super) ports: Vec<(NodeId, Point)>,
    /// The ports of the replicas that show their records.
    pub(super) replicas: Vec<(Replica, Point)>,
    pub(super) clients: Vec<(NodeId, ClientPort)>,
    /// The record that each trip of the beat carries. Its arrow points at that record.
    loads: Vec<(Trip, Offset)>,
}

/// A port, and the y of the horizontal track that it is connected to.
#[derive(Clone, Copy)]
struct Junction {
    port: Point,
    y: f64,
}

impl Junction {
    fn points(self) -> Vec<Point> {
        vec![self.port, Point::new(self.port.x, self.y)]
    }
}

fn find<K: PartialEq, V: Copy>(entries: &[(K, V)], key: K) -> Option<V> {
    entries.iter().find(|entry| entry.0 == key).map(|entry| entry.1)
}

/// How far the track is beside the one for requests.
fn shift(track: Track, distance: f64) -> f64 {
    if track == Track::Response { distance } else { 0.0 }
}

impl Grid {
    /// `resting` has the records that rest on the wire.
    pub(super) fn new(frame: Frame, script: &Script, resting: Vec<(Trip, Offset)>) -> Grid {
        let loads = script.messages.iter().filter_map(|message| {
            let Load::Record { cell, .. } = message.load()? else { return None };
            Some((message.trip, cell.offset))
        });
        Grid {
            frame,
            lane_top: None,
            has_long_buses: false,
            active: None,
            ports: Vec::new(),
            replicas: Vec::new(),
            clients: Vec::new(),
            loads: loads.chain(resting).collect(),
        }
    }

    /// The line from a port to the lane or, if there is no active controller, on to the control plane.
    pub(super) fn riser(&self, node: NodeId) -> Option<Curve> {
        let Junction { port, y } = self.on_lane(node, Track::Request)?;
        let top = if self.active.is_some() { y } else { self.lane_top? };
        Some(Curve::bends(&[port, Point::new(port.x, top)]))
    }

    fn on_lane(&self, node: NodeId, track: Track) -> Option<Junction> {
        let port = find(&self.ports, node)?.by(shift(track, PORT_GAP), 0.0);
        Some(Junction { port, y: self.lane_top? + space::NORMAL + shift(track, space::NORMAL) })
    }

    /// Where a broker's link to a peer or a client is drawn: below the heartbeats, which it does not affect.
    fn below_lane(&self, canvas: &Canvas<'_>, broker: NodeId, other: NodeId) -> Option<Junction> {
        let highest = self.on_lane(broker, Track::Response)?;
        let card = canvas.own(broker)?.area;
        let distance = canvas.own(other)?.area.x - card.x;
        let is_far = other.is_client() || distance.abs() > 2.0 * card.w;
        let (ports, height) = if is_far {
            (FAR_LINK_PORTS, CLEARANCE + space::WIDE)
        } else {
            (NEAR_LINK_PORTS, CLEARANCE + space::TIGHT)
        };
        let port = Point::new(card.x + card.w * ports[usize::from(distance < 0.0)], highest.port.y);
        Some(Junction { port, y: highest.y.max(port.y - height) })
    }

    /// The junction of a port on a card's top edge with the gutter above it.
    fn above(&self, port: Point, track: Track) -> Junction {
        let y = port.y - CLEARANCE - shift(track, self.frame.spacing.gutter - 2.0 * CLEARANCE);
        Junction { port: port.by(shift(track, PORT_GAP), 0.0), y }
    }

    fn on_gutter(&self, canvas: &Canvas<'_>, replica: Replica, trip: Trip) -> Option<Junction> {
        let port = find(&self.replicas, replica)?;
        let Some(offset) = find(&self.loads, trip) else { return Some(self.above(port, trip.track)) };
        // A record is larger than a sign, so it always takes the outer track.
        let mut junction = self.above(port, Track::Response);
        if let Some(cell) = canvas.cell(replica, offset) {
            junction.port.x = cell.middle().x;
        }
        Some(junction)
    }

    /// The corners from a client to the horizontal track at `y`.
    fn via_bus(&self, client: NodeId, y: f64, track: Track) -> Option<Vec<Point>> {
        let ClientPort { card, bus, is_below } = find(&self.clients, client)?;
        let mut points = if is_below {
            self.above(card.at(0.5, 0.0), track).points()
        } else {
            vec![card.nearest(Point::new(bus, card.middle().y + shift(track, space::LOOSE)))]
        };
        let start = *points.last()?;
        points.extend([Point::new(bus, start.y), Point::new(bus, y)]);
        Some(points)
    }

    /// The corners from one end of a trip to the horizontal track that it shares with the `other` end.
    fn half(&self, canvas: &Canvas<'_>, end: Place, other: Place, trip: Trip) -> Option<Vec<Point>> {
        let on_lane = |place: Place| match trip.track {
            Track::Link => {
                self.below_lane(canvas, place.node()?, if place == end { other } else { end }.node()?)
            }
            track => self.on_lane(place.node()?, track),
        };
        let is_client = |place: Place| place.node().is_some_and(|node| node.is_client());
        let to_band = || {
            let Junction { port, y } = on_lane(other)?;
            Some(Junction { port: Point::new(port.x, self.lane_top?), y })
        };
        let junction = match (end, other) {
            (Place::Node(client), Place::Replica(replica)) if client.is_client() => {
                return self.via_bus(client, self.on_gutter(canvas, replica, trip)?.y, trip.track);
            }
            (Place::Node(client), _) if client.is_client() && self.has_long_buses => {
                return self.via_bus(client, on_lane(other)?.y, trip.track);
            }
            (Place::Replica(replica), _) if is_client(other) || other.partition().is_some() => {
                self.on_gutter(canvas, replica, trip)
            }
            (Place::Controllers, _) => self.active.map_or_else(to_band, |active| on_lane(active.into())),
            (Place::ZooKeeper, _) => to_band(),
            // The scene does not say which server a broker's ZooKeeper session is with.
            (Place::Node(node), _)
                if node.kind() == NodeKind::ZooKeeper && other.parent() != end.parent() =>
            {
                to_band()
            }
            _ => on_lane(end),
        };
        junction.map(Junction::points)
    }

    /// The corners of a trip, of which there are at least four.
    fn corners(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Vec<Point>> {
        if trip.from.node() == trip.to.node() {
            return None;
        }
        let mut points = self.half(canvas, trip.from, trip.to, trip)?;
        points.extend(self.half(canvas, trip.to, trip.from, trip)?.into_iter().rev());
        Some(points)
    }
}

impl Tracks for Grid {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        // A gutter is too low for both a Fetch and the record that answers it, so that Fetch has only its label.
        if find(&self.loads, Trip { from: trip.to, to: trip.from, track: Track::Response }).is_some() {
            return None;
        }
        let path = Curve::bends(&self.corners(canvas, trip)?);
        let share = |leg: (Point, Point)| leg.0.distance(leg.1).min(SIGN) / path.length();
        Some(Route { path, entry: share(path.legs().next()?), exit: 1.0 - share(path.legs().last()?) })
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let mut points = self.corners(canvas, shipment.trip)?;
        // Outside a log, a record stops on the track, so that it does not cover a card's text.
        let last = points.len() - 1;
        points[0] = shipment.from_cell.map_or(points[1], |cell| cell.middle());
        points[last] = shipment.to_cell.map_or(points[last - 1], |cell| cell.middle());
        let max_width = self.frame.spacing.bus - space::TIGHT;
        let size = |cell: Rect| {
            Rect::around(Point::default(), cell.w.min(max_width), max_width.min(2.0 * CLEARANCE))
        };
        Some(Delivery {
            path: Curve::bends(&points),
            size: shipment.to_cell.or(shipment.from_cell).map(size),
        })
    }
}
