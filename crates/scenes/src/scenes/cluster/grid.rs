//! The tracks of the Cluster scene.
//!
//! A message about a partition runs in the gutter above that row, and any other in the lane below the control plane.
//! A client reaches both over a vertical bus. Each of these has one track for requests and one for responses.
//! In a spacious layout, a request and its response use one wire in turn.

use super::frame::Frame;
use super::words::Riser;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::stranded;
use crate::parts::tracks::{Delivery, LabelArea, Route, SIGN, Shipment, Tracks};
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::script::{Load, Track, Trip};
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use std::ops::Range;

/// The least height of the lane.
pub(super) const LANE: f64 = 30.0;
/// From the edge of a card to the nearest track, so that a sign does not touch the card.
const CLEARANCE: f64 = SIGN / 2.0 + 1.0;
/// From a card's port for requests to its port for responses.
const PORT_GAP: f64 = SIGN + space::TIGHT;

/// The size of a travelling record with its name.
const TOKEN_WIDTH: f64 = 44.0;
const TOKEN_HEIGHT: f64 = 26.0;
/// The greatest distance from a client's card at which a record starts or stops.
const MAX_STOP: f64 = 19.0;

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
    /// From there to the first track.
    pub(super) lane_margin: f64,
    /// Whether the buses extend up to the lane.
    pub(super) has_long_buses: bool,
    /// The height of the gutter above a row.
    pub(super) gutter: f64,
    /// From the left edge of the first column to the right edge of the last.
    pub(super) columns: Range<f64>,
    /// The active controller.
    pub(super) active: Option<NodeId>,
    /// The ports of servers and brokers on the lane.
    pub(super) ports: Vec<(NodeId, Point)>,
    /// The ports of the replicas that show their records.
    pub(super) replicas: Vec<(Replica, Point)>,
    pub(super) clients: Vec<(NodeId, ClientPort)>,
    /// The record that each trip of the beat carries. Its arrow points at that record.
    loads: Vec<(Trip, Offset)>,
    /// The trips of the beat, each with whether its message is lost.
    trips: Vec<(Trip, bool)>,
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

const fn response_to(trip: Trip) -> Trip {
    Trip { from: trip.to, to: trip.from, track: Track::Response }
}

fn is_broker(place: Place) -> bool {
    place.node().is_some_and(|node| node.kind() == NodeKind::Broker)
}

/// How far the track is beside the one for requests.
fn shift(track: Track, distance: f64) -> f64 {
    if track == Track::Response { distance } else { 0.0 }
}

impl Grid {
    pub(super) fn new(frame: Frame, scene: &Scene<'_, '_>) -> Grid {
        let script = scene.script;
        let loads = script.messages.iter().filter_map(|message| {
            let Load::Record { cell, .. } = message.load()? else { return None };
            Some((message.trip, cell.offset))
        });
        Grid {
            frame,
            lane_top: None,
            lane_margin: space::NORMAL,
            has_long_buses: false,
            gutter: frame.spacing.gutter,
            columns: 0.0..0.0,
            active: None,
            ports: Vec::new(),
            replicas: Vec::new(),
            clients: Vec::new(),
            loads: loads.chain(stranded::loads(scene.view)).collect(),
            trips: script.messages.iter().map(|message| (message.trip, message.is_lost)).collect(),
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
        Some(Junction { port, y: self.lane_top? + self.lane_margin + shift(track, space::NORMAL) })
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
        if self.frame.is_spacious {
            let cell = self.load_on_wire(trip).and_then(|offset| canvas.cell(replica, offset));
            let x = cell.map_or(port.x, |cell| cell.middle().x);
            return Some(Junction {
                port: Point::new(x, port.y),
                y: port.y - self.gutter + TOKEN_HEIGHT / 2.0 + 1.0,
            });
        }
        let Some(offset) = find(&self.loads, trip) else { return Some(self.above(port, trip.track)) };
        // A record is larger than a sign, so it always takes the outer track.
        let mut junction = self.above(port, Track::Response);
        if let Some(cell) = canvas.cell(replica, offset) {
            junction.port.x = cell.middle().x;
        }
        Some(junction)
    }

    /// The record that a trip carries, or that answers it.
    fn load_on_wire(&self, trip: Trip) -> Option<Offset> {
        find(&self.loads, trip).or_else(|| find(&self.loads, response_to(trip)))
    }

    /// The track of a trip in the lane and at a client. A spacious layout has one wire between two places.
    fn track(&self, trip: Trip) -> Track {
        if !self.frame.is_spacious || trip.track == Track::Link {
            return trip.track;
        }
        let ends = [trip.from, trip.to];
        let keeps_sessions = |end: &Place| {
            end.node().is_none_or(|node| Some(node) == self.active || node.kind() == NodeKind::ZooKeeper)
        };
        if ends.iter().any(|end| is_broker(*end)) && ends.iter().any(keeps_sessions) {
            Track::Request
        } else {
            Track::Response
        }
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
        let track = self.track(trip);
        let on_lane = |place: Place| match track {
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
                return self.via_bus(client, self.on_gutter(canvas, replica, trip)?.y, track);
            }
            (Place::Node(client), _) if client.is_client() && self.has_long_buses => {
                return self.via_bus(client, on_lane(other)?.y, track);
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
        // A dense layout leaves the gutter to the record, so the Fetch that it answers has only its label.
        if !self.frame.is_spacious && find(&self.loads, response_to(trip)).is_some() {
            return None;
        }
        let path = Curve::bends(&self.corners(canvas, trip)?);
        let share = |leg: (Point, Point)| leg.0.distance(leg.1).min(SIGN) / path.length();
        Some(Route { path, entry: share(path.legs().next()?), exit: 1.0 - share(path.legs().last()?) })
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        // A lost message may not get as far as its words would be.
        if !self.frame.is_spacious || self.trips.contains(&(trip, true)) {
            return Vec::new();
        }
        let Some(mut corners) = self.corners(canvas, trip) else { return Vec::new() };
        // Wires part only at the brokers that they do not share.
        let uses =
            |end: Place| self.trips.iter().filter(|(other, _)| other.from == end || other.to == end).count();
        let ends = if trip.track == Track::Response { [trip.to, trip.from] } else { [trip.from, trip.to] };
        let Some(end) = ends.into_iter().filter(|end| is_broker(*end)).min_by_key(|end| uses(*end)) else {
            return Vec::new();
        };
        if end == trip.to {
            corners.reverse();
        }
        let width = if self.load_on_wire(trip).is_some() { TOKEN_WIDTH } else { SIGN + space::TIGHT };
        let riser =
            Riser { port: corners[0], corner: corners[1], turns_left: corners[2].x < corners[1].x, width };
        let [inner, outer] = riser.label_areas(&self.columns);
        // The outer side of one replica's wire is the inner side of the next one's.
        if ends.iter().all(|end| end.partition().is_some()) { vec![inner] } else { vec![inner, outer] }
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let mut points = self.corners(canvas, shipment.trip)?;
        // Outside a log, a record stops on the track, so that it does not cover a card's text.
        let last = points.len() - 1;
        let stop =
            |port: Point, corner: Point| port.towards(corner, (MAX_STOP / port.distance(corner)).min(1.0));
        points[0] = shipment.from_cell.map_or(stop(points[0], points[1]), |cell| cell.middle());
        points[last] = shipment.to_cell.map_or(stop(points[last], points[last - 1]), |cell| cell.middle());
        let max_width = self.frame.spacing.bus - space::TIGHT;
        let max_height = if self.frame.is_spacious { TOKEN_HEIGHT } else { 2.0 * CLEARANCE };
        let size =
            |cell: Rect| Rect::around(Point::default(), cell.w.min(max_width), max_width.min(max_height));
        Some(Delivery {
            path: Curve::bends(&points).into(),
            size: shipment.to_cell.or(shipment.from_cell).map(size),
        })
    }
}
