//! The tracks among tiles.
//!
//! A message about a partition runs in the gutter above the open row, which a client reaches over a vertical bus. Each of
//! these has one track for requests and one for responses. Any other message uses the lane below the ring.

use super::frame::Frame;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::stranded;
use crate::parts::tracks::{Delivery, Route, SIGN, Shipment, Tracks, Way};
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::script::{Load, Track, Trip};
use kraftscope_core::id::{NodeId, Offset};

/// The least height of the lane.
pub(super) const LANE: f64 = 30.0;
/// From a port to the nearest track, so that a sign on the track touches nothing.
const CLEARANCE: f64 = SIGN / 2.0 + 1.0;
/// From a replica's port for requests to its port for responses.
const PORT_GAP: f64 = SIGN + space::TIGHT;

/// The greatest distance from a client at which a record starts or stops.
const MAX_STOP: f64 = 17.0;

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

impl ClientPort {
    /// Where its wire leaves its disc.
    pub(super) fn port(self) -> Point {
        if self.is_below {
            self.disc.at(0.5, 0.0)
        } else {
            self.disc.nearest(Point::new(self.bus, self.disc.middle().y))
        }
    }
}

/// The ports of everything that is drawn.
#[derive(Clone, Debug)]
pub(super) struct Grid {
    frame: Frame,
    /// The corners from the ring to the lane, if there is one.
    pub(super) trunk: Vec<Point>,
    /// The ports of the tiles on the lane, which are at their session rings.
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

pub(super) fn find<K: PartialEq, V: Copy>(entries: &[(K, V)], key: K) -> Option<V> {
    entries.iter().find(|entry| entry.0 == key).map(|entry| entry.1)
}

const fn response_to(trip: Trip) -> Trip {
    Trip { from: trip.to, to: trip.from, track: Track::Response }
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
            trunk: Vec::new(),
            ports: Vec::new(),
            replicas: Vec::new(),
            clients: Vec::new(),
            loads: loads.chain(stranded::loads(scene.view)).collect(),
        }
    }

    /// The junction of a port on a top edge with the gutter above it.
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
        let own @ ClientPort { bus, is_below, .. } = find(&self.clients, client)?;
        let port = own.port();
        let mut points =
            if is_below { Junction { port, ..self.above(port, track) }.points() } else { vec![port] };
        let start = *points.last()?;
        points.extend([Point::new(bus, start.y), Point::new(bus, y)]);
        Some(points)
    }

    /// The corners from one end of a trip to the horizontal track that it shares with the `other` end.
    fn half(&self, canvas: &Canvas<'_>, end: Place, other: Place, trip: Trip) -> Option<Vec<Point>> {
        let is_client = other.node().is_some_and(|node| node.is_client());
        match (end, other) {
            (Place::Node(client), Place::Replica(replica)) if client.is_client() => {
                self.via_bus(client, self.on_gutter(canvas, replica, trip)?.y, trip.track)
            }
            (Place::Replica(replica), _) if is_client || other.partition().is_some() => {
                self.on_gutter(canvas, replica, trip).map(Junction::points)
            }
            _ => {
                let y = self.trunk.last()?.y;
                canvas.resolve(end, |place| match place {
                    Place::Controllers | Place::ZooKeeper => Some(self.trunk.clone()),
                    _ => Some(Junction { port: find(&self.ports, place.node()?)?, y }.points()),
                })
            }
        }
    }

    fn path(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Curve> {
        let mut points = self.half(canvas, trip.from, trip.to, trip)?;
        let other = self.half(canvas, trip.to, trip.from, trip)?;
        if points[0] == other[0] {
            return None;
        }
        points.extend(other.into_iter().rev());
        Some(Curve::bends(&points))
    }
}

/// The route along a path, on which a token keeps clear of both ends.
pub(super) fn along(path: Curve) -> Route {
    let margin = |path: Curve| {
        let (start, next) = path.legs().next().unwrap_or_default();
        let skipped = if matches!(path, Curve::Smooth(_)) { SIGN } else { start.distance(next).min(SIGN) };
        (skipped / path.length().max(1.0)).min(0.5)
    };
    Route { path, entry: margin(path), exit: 1.0 - margin(path.reversed()) }
}

impl Tracks for Grid {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        // The gutter is left to the record, so the Fetch that it answers has only its label.
        if find(&self.loads, response_to(trip)).is_some() {
            return None;
        }
        self.path(canvas, trip).map(along)
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let Route { path: wire, entry, exit } = along(self.path(canvas, shipment.trip)?);
        // Outside a log, a record stops on the wire, so that it covers no text.
        let stop = MAX_STOP / wire.length().max(1.0);
        let part = (
            if shipment.from_cell.is_some() { 0.0 } else { entry.min(stop) },
            if shipment.to_cell.is_some() { 1.0 } else { exit.max(1.0 - stop) },
        );
        let start = shipment.from_cell.map_or(wire.at(part.0), |cell| cell.middle());
        let end = shipment.to_cell.map_or(wire.at(part.1), |cell| cell.middle());
        let max_width = self.frame.spacing.bus - space::TIGHT;
        let size = |cell: Rect| {
            Rect::around(Point::default(), cell.w.min(max_width), max_width.min(2.0 * CLEARANCE))
        };
        Some(Delivery {
            path: Way { start, wire, part, end },
            size: shipment.to_cell.or(shipment.from_cell).map(size),
        })
    }
}
