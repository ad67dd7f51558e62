//! Records and partitions travel between the two columns. Messages to the coordinator follow arcs on the far side.

use super::partitions::partition_parcel;
use super::record::{Record, Status};
use super::state::Row;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::Look;
use crate::parts::canvas::Canvas;
use crate::parts::token::{ARROWHEAD, outlined};
use crate::parts::tracks::{Delivery, LabelArea, Route, SIGN, Shipment, Tracks, Way};
use crate::parts::wires::{self, Current};
use crate::picture::layout::{space, stroke};
use crate::picture::place::{Place, Replica};
use crate::picture::{Form, Layer, Paint, Shape};
use crate::script::{Load, Track, Trip};
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::view::Health;

/// The number of points at which a curve is searched.
const SAMPLES: u32 = 50;
/// The part of a broken link, next to its member, that has the sign of the cut and the blocked messages.
const CUT_LENGTH: f64 = 2.5 * SIGN;
/// The greatest width of a travelling partition.
const PARTITION_WIDTH: f64 = 112.0;
/// An assignment arrives at its disc as if it came from this far to the left, so that each has its own port.
const APPROACH: f64 = 380.0;

#[derive(Debug, Default)]
pub(super) struct GroupTracks {
    /// The strip with the wires to the coordinator.
    gutter: Rect,
    /// Whether records go without their offsets.
    has_ruler: bool,
    /// The squares of the figures.
    producer: Option<(NodeId, Rect)>,
    coordinator: Option<(NodeId, Rect)>,
    members: Vec<Member>,
    shelves: Vec<Shelf>,
}

#[derive(Debug)]
struct Member {
    id: NodeId,
    disc: Rect,
    ring: Rect,
}

#[derive(Debug)]
struct Shelf {
    partition: TopicPartition,
    area: Rect,
    /// The right edge of its last record.
    filled: f64,
}

impl GroupTracks {
    pub(super) fn new(gutter: Rect, has_ruler: bool) -> GroupTracks {
        GroupTracks { gutter, has_ruler, ..GroupTracks::default() }
    }

    pub(super) const fn connect_producer(&mut self, producer: NodeId, disc: Rect) {
        self.producer = Some((producer, disc));
    }

    pub(super) fn connect_partition(&mut self, canvas: &Canvas<'_>, row: &Row<'_>, area: Rect) {
        let partition = row.view.partition;
        let last = row.view.shown().and_then(|copy| {
            let replica = Replica { partition, broker: copy.broker };
            canvas.cells.iter().rfind(|cell| cell.replica == replica && cell.offset < copy.log.end)
        });
        self.shelves.push(Shelf { partition, area, filled: last.map_or(area.x, |cell| cell.area.right()) });
    }

    pub(super) const fn connect_coordinator(&mut self, broker: NodeId, figure: Rect) {
        self.coordinator = Some((broker, figure));
    }

    pub(super) fn connect_member(&mut self, id: NodeId, disc: Rect, ring: Rect) {
        self.members.push(Member { id, disc, ring });
    }

    /// The wire from a partition to the member that owns it, or else to the one that the coordinator has chosen.
    pub(super) fn draw_assignment(&self, canvas: &mut Canvas<'_>, row: &Row<'_>) {
        let place = Place::Partition(row.view.partition);
        // An expelled consumer's belief matters only while it reads.
        let owner = row.owner.filter(|owner| row.is_read || Some(*owner) == row.assignee);
        let Some(member) = owner.or(row.assignee) else { return };
        let Some((_, path)) = self.data_wire(place, member.into()) else { return };
        canvas.wires.push(path);
        let current = match owner {
            None => Current::Plain,
            Some(_) if row.view.shown().is_some_and(|copy| copy.health != Health::Up) => Current::Dead,
            Some(_) if row.is_read => Current::Directed(Paint::Consumer),
            Some(_) if row.is_owner_running => Current::Slow,
            Some(_) => Current::Dead,
        };
        let mut shapes = wires::shapes(path, current);
        shapes[0].stroke.1 = stroke::MEDIUM;
        if let Form::Icon(_, _, scale, _) = &mut shapes[1].form {
            *scale = ARROWHEAD;
        }
        if owner.is_none() {
            shapes[0] = shapes[0].clone().dashed();
        }
        canvas.add(format!("assignment {place}"), Layer::Wire, Some(member), shapes);
        let key = if owner.is_some() { "say.owner" } else { "say.assignee" };
        canvas.explain(place, |canvas| canvas.stage.count(key, canvas.stage.words.node(member)));
    }

    /// The wire of a member's heartbeats, from its session ring to the coordinator.
    pub(super) fn draw_session(&self, canvas: &mut Canvas<'_>, member: NodeId, current: Current) {
        let Some((broker, _)) = self.coordinator else { return };
        let Some(path) = self.session_wire(member.into(), broker.into()) else { return };
        canvas.wires.push(path);
        canvas.add(
            format!("link {member} {broker}"),
            Layer::Wire,
            Some(member),
            wires::shapes(path, current),
        );
        canvas.explain(member, |canvas| {
            let wire = canvas.stage.count("say.heartbeat-wire", canvas.stage.words.node(broker));
            let state = (current == Current::Dead).then(|| canvas.stage.text("say.wire.idle"));
            canvas.stage.listed([wire].into_iter().chain(state))
        });
    }

    /// The arcs are nested: a lower member's reaches farther, and ends higher.
    fn session_wire(&self, member: Place, broker: Place) -> Option<Curve> {
        let (_, figure) = self.coordinator.filter(|coordinator| broker.node() == Some(coordinator.0))?;
        let index = self.members.iter().position(|other| member.node() == Some(other.id))?;
        let depth = (index + 1) as f64 / self.members.len().max(3) as f64;
        let from = self.members[index].ring.at(1.0, 0.5);
        let to = figure.at(1.0, 0.9 - 0.6 * depth);
        let reach = self.gutter.right() - SIGN / 2.0 - from.x.midpoint(to.x);
        Some(Curve::bow(from, to, reach * (0.5 + 0.5 * depth)))
    }

    /// The wire from the open end of a shelf to a client's disc.
    fn data_wire(&self, log: Place, client: Place) -> Option<(&Shelf, Curve)> {
        let shelf = self.shelves.iter().find(|shelf| log.partition() == Some(shelf.partition))?;
        let port = shelf.area.at(1.0, 0.5);
        if let Some((_, disc)) = self.producer.filter(|producer| client.node() == Some(producer.0)) {
            let port = port.by(0.0, -space::TIGHT);
            return Some((shelf, Curve::turn(port, Point::new(disc.middle().x, port.y), disc.at(0.5, 1.0))));
        }
        let disc = self.members.iter().find(|member| client.node() == Some(member.id))?.disc;
        let centre = disc.middle();
        let origin = Point::new(centre.x - APPROACH, port.y);
        let towards = |distance: f64| centre.towards(origin, distance / centre.distance(origin));
        let pull = (disc.x - port.x) * 0.6;
        let curve = [port, port.by(pull, 0.0), towards(disc.w / 2.0 + pull), towards(disc.w / 2.0 + 1.0)];
        Some((shelf, Curve::Smooth(curve)))
    }

    fn data_wire_of(&self, trip: Trip) -> Option<(&Shelf, Curve)> {
        self.data_wire(trip.from, trip.to).or_else(|| self.data_wire(trip.to, trip.from))
    }

    fn coordinator_route(&self, trip: Trip) -> Option<Route> {
        let upwards = self.session_wire(trip.from, trip.to);
        let mut route =
            Route::along(upwards.or_else(|| Some(self.session_wire(trip.to, trip.from)?.reversed()))?);
        if trip.track == Track::Link {
            // Halfway to the coordinator, the sign of a cut would be next to another member.
            let stretch = (CUT_LENGTH / route.path.length()).min(route.exit - route.entry);
            if upwards.is_some() {
                route.exit = route.entry + stretch;
            } else {
                route.entry = route.exit - stretch;
            }
        }
        Some(route)
    }
}

/// The fraction at which a path from left to right reaches this position.
fn fraction_at(path: Curve, x: f64) -> f64 {
    let mut fractions = (0..=SAMPLES).map(|sample| f64::from(sample) / f64::from(SAMPLES));
    fractions.find(|t| path.at(*t).x >= x).unwrap_or(1.0)
}

impl Tracks for GroupTracks {
    fn route(&self, _: &Canvas<'_>, trip: Trip) -> Option<Route> {
        if trip.from.partition().is_none() && trip.to.partition().is_none() {
            return self.coordinator_route(trip);
        }
        let (_, path) = self.data_wire_of(trip)?;
        Some(Route::along(if trip.from.partition().is_some() { path } else { path.reversed() }))
    }

    /// To the right of the producer's wire, below its disc. Members have their words in their slots.
    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        if canvas.narrow {
            return Vec::new();
        }
        let Some((producer, disc)) = self.producer else { return Vec::new() };
        let Some(member) = self.members.first() else { return Vec::new() };
        if ![trip.from, trip.to].contains(&producer.into()) {
            return Vec::new();
        }
        let corner = Point::new(member.disc.x - space::WIDE, disc.bottom() + disc.h);
        vec![LabelArea {
            area: Rect::spanning(disc.at(1.0, 0.0).by(space::LOOSE, 0.0), corner),
            focus: disc.middle(),
        }]
    }

    fn load(&self, canvas: &Canvas<'_>, load: &Load, area: Rect, tone: Paint) -> Option<Vec<Shape>> {
        match load {
            Load::Partition(partition) => Some(partition_parcel(canvas, area, *partition, tone)),
            Load::Record { cell, is_committed, .. } => {
                let look = Look { committed: *is_committed, ..Look::default() };
                let record = Record { offset: cell.offset, cell: Some(cell), look, status: Status::Unread };
                Some(outlined(record.shapes(canvas, area, self.has_ruler), area, tone))
            }
            Load::Segment(_) => None,
        }
    }

    /// A token stays clear of the clients' texts, and of every record but its own.
    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let trip = shipment.trip;
        let (shelf, wire) = self.data_wire_of(trip)?;
        let port = shelf.area.at(1.0, 0.5);
        let is_write =
            self.producer.is_some_and(|producer| [trip.from, trip.to].contains(&producer.0.into()));
        let room = (wire.end().x - port.x) * if is_write { 2.0 } else { 1.0 };
        let cell = shipment.from_cell.or(shipment.to_cell);
        let is_handover = [trip.from, trip.to].iter().any(|end| matches!(end, Place::Partition(_)));
        let sized = |width: f64, height| Rect::around(Point::default(), width.min(room), height);
        let size = match cell {
            Some(cell) => Some(sized(cell.w, if canvas.narrow { SIGN + space::HAIR } else { cell.h })),
            None => is_handover.then(|| sized(PARTITION_WIDTH, canvas.fonts.label_height(1))),
        };
        let half = size.map_or(SIGN, |size| size.w) / 2.0;
        let left = match cell {
            Some(cell) if is_write || shelf.filled <= cell.right() => cell.middle().x,
            Some(_) => shelf.filled + half,
            None => port.x + half - space::TIGHT,
        };
        let entry = fraction_at(wire, left);
        // A partition is narrower than its area.
        let clearance = if is_handover { (half - space::HAIR).min(SIGN) } else { half };
        let exit = if is_write { 1.0 } else { fraction_at(wire, wire.end().x - clearance).max(entry) };
        let inner = if left < port.x { Point::new(left, port.y) } else { wire.at(entry) };
        let outer = wire.at(exit);
        let path = if trip.from.partition().is_some() {
            Way { start: inner, wire, part: (entry, exit), end: outer }
        } else {
            Way { start: outer, wire: wire.reversed(), part: (1.0 - exit, 1.0 - entry), end: inner }
        };
        Some(Delivery { path, size })
    }
}
