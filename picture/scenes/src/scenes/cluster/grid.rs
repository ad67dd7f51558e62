//! The tracks of the Cluster scene.
//!
//! A message about a partition runs in the gutter above that row, and any other in the lane below the control plane.
//! A client reaches both over a vertical bus. Each of these has one track for requests and one for responses.
//! In a spacious layout, a request and its response use one wire in turn.

use super::curves;
use super::frame::Frame;
use super::words::Landing;
use crate::geometry::{Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::stranded;
use crate::parts::tracks::{Delivery, LabelArea, Route, SIGN, Shipment, Tracks, Way};
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::script::{Load, Track, Trip};
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use std::ops::Range;

/// The least height of the lane.
pub(super) const LANE: f64 = 30.0;
/// From a port to the nearest track, so that a sign on the track touches nothing.
const CLEARANCE: f64 = SIGN / 2.0 + 1.0;
/// From a replica's port for requests to its port for responses.
const PORT_GAP: f64 = SIGN + space::TIGHT;

/// The size of a travelling record with its name.
const TOKEN_WIDTH: f64 = 44.0;
const TOKEN_HEIGHT: f64 = 26.0;
/// The greatest distance from a client at which a record starts or stops.
const MAX_STOP: f64 = 17.0;

/// Where a wire leaves the top of a broker's figure for the right and for the left, as fractions of its width. The
/// crown is between them.
const SHOULDERS: [f64; 2] = [0.84, 0.16];
/// The heights of a faulty link above a neighbour's figure, and above one that is farther away.
const NEAR_LINK: f64 = 19.0;
const FAR_LINK: f64 = 30.0;
/// The least height of an arc with words under it.
const MIN_ARC: f64 = 50.0;
/// The height of an arc that another one encloses, as a part of that one's.
const INNER_ARC: f64 = 0.6;

/// How a client is connected.
#[derive(Clone, Copy, Debug)]
pub(super) struct ClientPort {
    /// The square of its figure.
    pub(super) disc: Rect,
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
    /// The top edge of the columns.
    pub(super) lane_bottom: f64,
    /// From the control plane to the first track.
    pub(super) lane_margin: f64,
    /// Whether the buses extend up to the lane.
    pub(super) has_long_buses: bool,
    /// The height of the gutter above a row.
    pub(super) gutter: f64,
    /// The left and the right end of the space for labels beside wires.
    pub(super) columns: Range<f64>,
    /// The ends of the straight part of the control plane's bottom edge.
    pub(super) band: Range<f64>,
    /// The active controller.
    pub(super) active: Option<NodeId>,
    /// The ports of servers and brokers on the lane. A broker's is at its session ring.
    pub(super) ports: Vec<(NodeId, Point)>,
    /// The ports of the replicas that show their records.
    pub(super) replicas: Vec<(Replica, Point)>,
    /// The leaders among them, in a spacious layout.
    pub(super) leaders: Vec<Replica>,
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
            lane_bottom: 0.0,
            lane_margin: space::NORMAL,
            has_long_buses: false,
            gutter: frame.spacing.gutter,
            columns: 0.0..0.0,
            band: 0.0..0.0,
            active: None,
            ports: Vec::new(),
            replicas: Vec::new(),
            leaders: Vec::new(),
            clients: Vec::new(),
            loads: loads.chain(stranded::loads(scene.view)).collect(),
            trips: script.messages.iter().map(|message| (message.trip, message.is_lost)).collect(),
        }
    }

    /// The y of the track in a spacious gutter above a replica with this top edge.
    pub(super) fn track_above(&self, top: f64) -> f64 {
        top - self.gutter + TOKEN_HEIGHT / 2.0 + 1.0
    }

    /// Heartbeats end at a broker's ring, and the other track at the side of its figure that faces `other`.
    fn on_lane(&self, canvas: &Canvas<'_>, node: NodeId, other: Place, track: Track) -> Option<Junction> {
        let port = find(&self.ports, node)?;
        let y = self.lane_top? + self.lane_margin;
        if track == Track::Request {
            return Some(Junction { port, y });
        }
        let y = y + space::NORMAL;
        if node.kind() != NodeKind::Broker {
            return Some(Junction { port, y });
        }
        let figure = canvas.figure(node.into())?;
        let peer = canvas.figure(other.node().map_or(other, Place::Node));
        let distance = peer.map_or(0.0, |peer| peer.x - figure.x);
        let port = figure.at(SHOULDERS[usize::from(distance < 0.0)], 0.0);
        if track == Track::Response {
            return Some(Junction { port, y });
        }
        // A link to a peer or a client stays below the heartbeats, which it does not affect.
        let is_far = !is_broker(other) || distance.abs() > 1.5 * canvas.own(node)?.area.w;
        Some(Junction { port, y: y.max(port.y - if is_far { FAR_LINK } else { NEAR_LINK }) })
    }

    /// The junction of a port on a top edge with the gutter above it.
    fn above(&self, port: Point, track: Track) -> Junction {
        let y = port.y - CLEARANCE - shift(track, self.frame.spacing.gutter - 2.0 * CLEARANCE);
        Junction { port: port.by(shift(track, PORT_GAP), 0.0), y }
    }

    fn on_gutter(&self, canvas: &Canvas<'_>, replica: Replica, trip: Trip) -> Option<Junction> {
        let port = find(&self.replicas, replica)?;
        if self.frame.is_spacious {
            let cell = self.load_on_wire(trip).and_then(|offset| canvas.cell(replica, offset));
            let x = cell.map_or(port.x, |cell| cell.middle().x);
            return Some(Junction { port: Point::new(x, port.y), y: port.y - self.height_of(trip) });
        }
        let Some(offset) = find(&self.loads, trip) else { return Some(self.above(port, trip.track)) };
        // A record is larger than a sign, so it always takes the outer track.
        let mut junction = self.above(port, Track::Response);
        if let Some(cell) = canvas.cell(replica, offset) {
            junction.port.x = cell.middle().x;
        }
        Some(junction)
    }

    /// How far a wire rises in a spacious gutter. Those of clients are the highest, and the arcs of followers nest.
    fn height_of(&self, trip: Trip) -> f64 {
        let highest = -self.track_above(0.0);
        let (Place::Replica(from), Place::Replica(to)) = (trip.from, trip.to) else { return highest };
        let (leader, follower) = if self.leaders.contains(&to) { (to, from) } else { (from, to) };
        let x = |replica| find(&self.replicas, replica).unwrap_or_default().x;
        let is_enclosed = self.replicas.iter().any(|(other, port)| {
            other.partition == leader.partition && (port.x - x(follower)) * (x(follower) - x(leader)) > 0.0
        });
        (highest - space::WIDE).max(MIN_ARC) * if is_enclosed { INNER_ARC } else { 1.0 }
    }

    /// The record that travels between the ends of a trip, in either direction.
    fn load_on_wire(&self, trip: Trip) -> Option<Offset> {
        let is_same =
            |other: Trip| [(other.from, other.to), (other.to, other.from)].contains(&(trip.from, trip.to));
        self.loads.iter().find(|load| is_same(load.0)).map(|load| load.1)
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
        let ClientPort { disc, bus, is_below } = find(&self.clients, client)?;
        let mut points = if is_below {
            let port = disc.at(0.5, 0.0);
            Junction { port, ..self.above(port, track) }.points()
        } else {
            vec![disc.nearest(Point::new(bus, disc.middle().y))]
        };
        let start = *points.last()?;
        points.extend([Point::new(bus, start.y), Point::new(bus, y)]);
        Some(points)
    }

    /// The corners from one end of a trip to the horizontal track that it shares with the `other` end.
    fn half(&self, canvas: &Canvas<'_>, end: Place, other: Place, trip: Trip) -> Option<Vec<Point>> {
        let track = self.track(trip);
        let on_lane =
            |place: Place| self.on_lane(canvas, place.node()?, if place == end { other } else { end }, track);
        let is_client = |place: Place| place.node().is_some_and(|node| node.is_client());
        let to_band = || {
            let Junction { port, y } = on_lane(other)?;
            let x = port.x.max(self.band.start).min(self.band.end);
            Some(Junction { port: Point::new(x, self.lane_top?), y })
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
        Some(curves::route(curves::through(&self.corners(canvas, trip)?)))
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        // A lost message may not get as far as its words would be.
        if !self.frame.is_spacious || self.trips.contains(&(trip, true)) {
            return Vec::new();
        }
        let Some(Route { path, .. }) = self.route(canvas, trip) else { return Vec::new() };
        // Wires part only at the brokers that they do not share.
        let uses =
            |end: Place| self.trips.iter().filter(|(other, _)| other.from == end || other.to == end).count();
        let ends = if trip.track == Track::Response { [trip.to, trip.from] } else { [trip.from, trip.to] };
        let Some(end) = ends.into_iter().filter(|end| is_broker(*end)).min_by_key(|end| uses(*end)) else {
            return Vec::new();
        };
        let wire = if end == trip.to { path.reversed() } else { path };
        let is_in_gutter =
            ends.iter().all(|end| end.partition().is_some() || end.node().is_some_and(NodeId::is_client));
        let port = wire.at(0.0);
        let (top, bottom) = match self.lane_top {
            Some(top) if !is_in_gutter => (top, self.lane_bottom),
            _ => (port.y - self.gutter, port.y),
        };
        let strip = Rect::spanning(Point::new(self.columns.start, top), Point::new(self.columns.end, bottom));
        let token = match self.load_on_wire(trip) {
            Some(_) => Rect::around(Point::default(), TOKEN_WIDTH, TOKEN_HEIGHT),
            None => Rect::around(Point::default(), SIGN + space::TIGHT, SIGN),
        };
        Landing { wire, strip, token }.label_areas(canvas.fonts.label_height(1))
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let Route { path: wire, entry, exit } =
            curves::route(curves::through(&self.corners(canvas, shipment.trip)?));
        // Outside a log, a record stops on the wire, so that it covers no text.
        let stop = MAX_STOP / wire.length().max(1.0);
        let part = (
            if shipment.from_cell.is_some() { 0.0 } else { entry.min(stop) },
            if shipment.to_cell.is_some() { 1.0 } else { exit.max(1.0 - stop) },
        );
        let start = shipment.from_cell.map_or(wire.at(part.0), |cell| cell.middle());
        let end = shipment.to_cell.map_or(wire.at(part.1), |cell| cell.middle());
        let max_width = self.frame.spacing.bus - space::TIGHT;
        let max_height = if self.frame.is_spacious { TOKEN_HEIGHT } else { 2.0 * CLEARANCE };
        let size =
            |cell: Rect| Rect::around(Point::default(), cell.w.min(max_width), max_width.min(max_height));
        Some(Delivery {
            path: Way { start, wire, part, end },
            size: shipment.to_cell.or(shipment.from_cell).map(size),
        })
    }
}
