//! Records and partitions travel between the two columns. Messages to the coordinator have a gutter of their own.

use super::partitions::partition_parcel;
use super::record::{Record, Status};
use super::state::Row;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::Look;
use crate::parts::canvas::Canvas;
use crate::parts::token::outlined;
use crate::parts::tracks::{Delivery, Gutter, LabelArea, Route, SIGN, Shipment, Tracks};
use crate::picture::layout::{space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Layer, Paint, Shape};
use crate::script::{Load, Track, Trip};
use kraftscope_core::id::{NodeId, TopicPartition};

/// The points of an assignment's curve that a record passes through.
const WAYPOINTS: [f64; 5] = [0.04, 0.18, 0.4, 0.78, 1.0];
/// The number of points at which a curve is searched.
const SAMPLES: u32 = 100;
/// The part of a broken link, next to its member, that has the sign of the cut and the blocked messages.
const CUT_LENGTH: f64 = 2.5 * SIGN;
/// The greatest width of a travelling partition.
const PARTITION_WIDTH: f64 = 112.0;

#[derive(Debug)]
pub(super) struct GroupTracks {
    /// The strip between the partitions and the members.
    strip: Rect,
    producer: Option<(NodeId, Point)>,
    partitions: Vec<(TopicPartition, Point)>,
    /// The centre of each row's last record.
    last_records: Vec<(TopicPartition, Point)>,
    members: Vec<(NodeId, Point)>,
    gutter: Gutter,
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
            last_records: Vec::new(),
            members: Vec::new(),
            gutter: Gutter::new(gutter),
        }
    }

    pub(super) fn connect_producer(&mut self, producer: NodeId, body: Rect) {
        self.producer = Some((producer, body.at(1.0, 0.5)));
    }

    pub(super) fn connect_partition(&mut self, canvas: &Canvas<'_>, row: &Row<'_>, port: Point) {
        let partition = row.view.partition;
        self.partitions.push((partition, port));
        let Some(copy) = row.view.shown() else { return };
        let replica = Replica { partition, broker: copy.broker };
        let last = canvas.cells.iter().rfind(|cell| cell.replica == replica && cell.offset < copy.log.end);
        self.last_records.extend(last.map(|cell| (partition, cell.area.middle())));
    }

    pub(super) fn connect_coordinator(&mut self, broker: NodeId, body: Rect) {
        self.gutter.connect(broker, body);
    }

    pub(super) fn connect_member(&mut self, consumer: NodeId, body: Rect) {
        self.members.push((consumer, body.at(0.0, 0.5)));
        self.gutter.connect(consumer, body);
    }

    /// The line from a partition to the member that owns it, or else to the one that the coordinator has chosen.
    pub(super) fn draw_assignment(&self, canvas: &mut Canvas<'_>, row: &Row<'_>) {
        let place = Place::Partition(row.view.partition);
        // An expelled consumer's belief matters only while it reads.
        let owner = row.owner.filter(|owner| row.is_read || Some(*owner) == row.assignee);
        let Some(member) = owner.or(row.assignee) else { return };
        let Some(connection) = self.connection(place, member.into()) else { return };
        let path = self.path(&connection);
        canvas.wires.push(path);
        let line = match owner {
            Some(_) => {
                Shape::curve(path, if row.is_read { Paint::Consumer } else { Paint::Bad }, stroke::THICK)
            }
            None => Shape::curve(path, Paint::Faint, stroke::MEDIUM).dashed(),
        };
        canvas.add(format!("assignment {place}"), Layer::Wire, Some(member), vec![line]);
        let key = if owner.is_some() { "say.owner" } else { "say.assignee" };
        canvas.explain(place, |canvas| canvas.stage.count(key, canvas.stage.words.node(member)));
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
            return self.gutter.route(canvas, Trip { track: Track::Response, ..trip });
        }
        let mut route = self.gutter.route(canvas, Trip { track: Track::Request, ..trip })?;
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
            Connection::Producer { client, row } => self.detour(row, client),
            Connection::Member { client, row } => Curve::level(row, client),
        }
    }

    /// The path through the strip between two points on its left.
    fn detour(&self, from: Point, to: Point) -> Curve {
        let x = self.strip.middle().x;
        Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to])
    }
}

/// The part of a path that runs from left to right which lies between these two positions.
fn clipped(path: Curve, left: f64, right: f64) -> Curve {
    let fractions = || (0..=SAMPLES).map(|sample| f64::from(sample) / f64::from(SAMPLES));
    let backwards = path.until(fractions().rfind(|t| path.at(*t).x <= right).unwrap_or(1.0)).reversed();
    backwards.until(fractions().rfind(|t| backwards.at(*t).x >= left).unwrap_or(0.0)).reversed()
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

    /// In front of a member, above or below its assignments. Other wires start at their sender's slot.
    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let Some(Connection::Member { client, .. }) = self.connection_of(trip) else { return Vec::new() };
        let token_height = canvas.cells.first().map_or(SIGN, |cell| cell.area.h);
        let height = canvas.fonts.label_height(1);
        let distance = token_height.midpoint(height) + space::HAIR;
        let beside = |dy: f64| {
            let centre = Point::new(self.strip.middle().x, client.y + dy);
            LabelArea { area: Rect::around(centre, self.strip.w - space::TIGHT, height), focus: client }
        };
        if canvas.narrow { Vec::new() } else { vec![beside(-distance), beside(distance)] }
    }

    fn load(&self, canvas: &Canvas<'_>, load: &Load, area: Rect, tone: Paint) -> Option<Vec<Shape>> {
        match load {
            Load::Partition(partition) => Some(partition_parcel(canvas, area, *partition, tone)),
            Load::Record { cell, is_committed, .. } => {
                let look = Look { committed: *is_committed, ..Look::default() };
                let record = Record { offset: cell.offset, cell: Some(cell), look, status: Status::Unread };
                Some(outlined(record.shapes(canvas, area), area, tone))
            }
            Load::Segment(_) => None,
        }
    }

    /// A token stays clear of the cards' texts, and of every record but its own.
    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let trip = shipment.trip;
        let connection = self.connection_of(trip)?;
        let track = self.path(&connection);
        let cell = shipment.from_cell.or(shipment.to_cell);
        let is_handover = [trip.from, trip.to].iter().any(|end| matches!(end, Place::Partition(_)));
        let size = match cell {
            Some(cell) if canvas.narrow => {
                Some(Rect::around(Point::default(), cell.w.min(self.strip.w), SIGN + space::HAIR))
            }
            Some(cell) => Some(Rect::around(Point::default(), cell.w, cell.h)),
            None => is_handover.then(|| {
                Rect::around(
                    Point::default(),
                    self.strip.w.min(PARTITION_WIDTH),
                    canvas.fonts.label_height(1),
                )
            }),
        };
        let half = size.map_or(SIGN, |size| size.w) / 2.0;
        let left = self.strip.x + half - space::TIGHT;
        // A wide card starts with its session ring.
        let right = self.strip.right() - if canvas.narrow { half - space::TIGHT } else { 0.0 };
        let path = match (connection, cell) {
            (Connection::Producer { client, row }, _) => {
                self.detour(cell.map_or(Point::new(left, row.y), |cell| cell.middle()), client.by(half, 0.0))
            }
            (Connection::Member { .. }, None) => clipped(track, left, right),
            (Connection::Member { .. }, Some(cell)) => {
                let mut points = vec![cell.middle()];
                points.extend(WAYPOINTS.map(|along| track.at(along)));
                let last =
                    port(&self.last_records, &trip.from.partition()?).filter(|last| last.x > cell.right());
                clipped(
                    Curve::bends(&points),
                    last.map_or(cell.x, |last| last.x + cell.w / 2.0 + half),
                    right,
                )
            }
        };
        Some(Delivery { path: directed(path, trip).into(), size })
    }
}
