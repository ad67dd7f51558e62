//! Records and partitions travel between the two columns. Messages to the coordinator have a gutter of their own.

use super::partitions::{partition_parcel, unread_record};
use super::state::Row;
use crate::canvas::Canvas;
use crate::geometry::{Curve, Point, Rect};
use crate::layout::{space, stroke};
use crate::picture::{Layer, Paint, Shape};
use crate::place::Place;
use crate::script::{Load, Track, Trip};
use crate::token::outlined;
use crate::tracks::{Delivery, Gutter, Route, SIGN, Shipment, Tracks};
use kraftscope_core::id::{NodeId, TopicPartition};

/// The points of an assignment's curve that a record passes through.
const WAYPOINTS: [f64; 5] = [0.0, 0.2, 0.5, 0.8, 1.0];
/// The part of a broken link, next to its member, that has the sign of the cut and the blocked messages.
const CUT_LENGTH: f64 = 2.5 * SIGN;

#[derive(Debug)]
pub(super) struct GroupTracks {
    /// The strip between the partitions and the members.
    strip: Rect,
    producer: Option<(NodeId, Point)>,
    partitions: Vec<(TopicPartition, Point)>,
    members: Vec<(NodeId, Point)>,
    gutters: Vec<Gutter>,
}

/// A client's connection to a partition's row.
enum Connection {
    Producer { client: Point, row: Point },
    Member { client: Point, row: Point },
}

fn port<K: PartialEq>(ports: &[(K, Point)], key: &K) -> Option<Point> {
    ports.iter().find(|port| port.0 == *key).map(|port| port.1)
}

impl GroupTracks {
    pub(super) fn new(strip: Rect, gutter: Rect) -> GroupTracks {
        GroupTracks {
            strip,
            producer: None,
            partitions: Vec::new(),
            members: Vec::new(),
            gutters: vec![Gutter::new(gutter)],
        }
    }

    pub(super) fn connect_producer(&mut self, producer: NodeId, body: Rect) {
        self.producer = Some((producer, body.at(1.0, 0.5)));
    }

    pub(super) fn connect_partition(&mut self, partition: TopicPartition, port: Point) {
        self.partitions.push((partition, port));
    }

    pub(super) fn connect_coordinator(&mut self, broker: NodeId, body: Rect) {
        self.gutters[0].connect(broker, body);
    }

    pub(super) fn connect_member(&mut self, consumer: NodeId, body: Rect) {
        self.members.push((consumer, body.at(0.0, 0.5)));
        self.gutters[0].connect(consumer, body);
    }

    /// The line from a partition to the member that owns it, or else to the one that the coordinator has chosen.
    pub(super) fn draw_assignment(&self, canvas: &mut Canvas<'_>, row: &Row<'_>) {
        let place = Place::Partition(row.view.partition);
        // An expelled consumer's belief matters only while it reads.
        let owner = row.owner.filter(|owner| row.is_read || Some(*owner) == row.assignee);
        let Some(member) = owner.or(row.assignee) else { return };
        let Some(connection) = self.connection(place, member.into()) else { return };
        let path = self.path(&connection);
        let line = match owner {
            Some(_) => {
                Shape::curve(path, if row.is_read { Paint::Consumer } else { Paint::Bad }, stroke::THICK)
            }
            None => Shape::curve(path, Paint::Faint, stroke::MEDIUM).dashed(),
        };
        canvas.add(format!("assignment {place}"), Layer::Wire, Some(member), vec![line]);
    }

    fn connection(&self, log: Place, client: Place) -> Option<Connection> {
        let row = port(&self.partitions, &log.partition()?)?;
        let node = client.node()?;
        match port(self.producer.as_slice(), &node) {
            Some(client) => Some(Connection::Producer { client, row }),
            None => Some(Connection::Member { client: port(&self.members, &node)?, row }),
        }
    }

    fn connection_of(&self, trip: Trip) -> Option<Connection> {
        self.connection(trip.from, trip.to).or_else(|| self.connection(trip.to, trip.from))
    }

    /// A route in the gutter. Messages take its outer track, which leaves space for their arrowheads.
    fn coordinator_route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        if trip.track != Track::Link {
            return self.gutters.route(canvas, Trip { track: Track::Response, ..trip });
        }
        let mut route = self.gutters.route(canvas, Trip { track: Track::Request, ..trip })?;
        // Halfway to the coordinator, the sign of a cut would be next to another member.
        let stretch = (CUT_LENGTH / route.path.length()).min(route.exit - route.entry);
        if trip.from.node().is_some_and(NodeId::is_client) {
            route.exit = route.entry + stretch;
        } else {
            route.entry = route.exit - stretch;
        }
        Some(route)
    }

    /// The path from the row to the client.
    fn path(&self, connection: &Connection) -> Curve {
        match *connection {
            // It arrives above the assignment's line.
            Connection::Producer { client, row } => self.detour(row.by(0.0, -space::LOOSE), client),
            Connection::Member { client, row } => Curve::level(row, client),
        }
    }

    /// The path through the strip between two points on its left.
    fn detour(&self, from: Point, to: Point) -> Curve {
        let x = self.strip.middle().x;
        Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to])
    }
}

/// Turns a path that starts at a row into the direction of a trip.
fn directed(path: Curve, trip: Trip) -> Curve {
    if trip.from.partition().is_some() { path } else { path.reversed() }
}

impl Tracks for GroupTracks {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        if trip.from.partition().is_none() && trip.to.partition().is_none() {
            return self.coordinator_route(canvas, trip);
        }
        Some(Route::along(directed(self.path(&self.connection_of(trip)?), trip)))
    }

    fn load(&self, canvas: &Canvas<'_>, load: &Load, area: Rect, tone: Paint) -> Option<Vec<Shape>> {
        match load {
            Load::Partition(partition) => Some(partition_parcel(canvas, area, *partition, tone)),
            Load::Record { cell, .. } => Some(outlined(unread_record(canvas, area, cell.offset), area, tone)),
            Load::Segment(_) => None,
        }
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let trip = shipment.trip;
        let connection = self.connection_of(trip)?;
        let track = self.path(&connection);
        let Some(cell) = shipment.from_cell.or(shipment.to_cell) else {
            let is_handover = [trip.from, trip.to].iter().any(|end| matches!(end, Place::Partition(_)));
            let size = Rect::around(Point::default(), self.strip.w, canvas.fonts.label_height(1));
            return Some(Delivery { path: directed(track, trip), size: is_handover.then_some(size) });
        };
        let path = match connection {
            Connection::Producer { client, .. } => self.detour(cell.middle(), client),
            Connection::Member { .. } => {
                let mut points = vec![cell.middle()];
                points.extend(WAYPOINTS.map(|along| track.at(along)));
                Curve::bends(&points)
            }
        };
        Some(Delivery {
            path: directed(path, trip),
            size: Some(Rect::around(Point::default(), cell.w, cell.h)),
        })
    }
}
