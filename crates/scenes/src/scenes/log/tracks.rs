//! The tracks between the log and the rest, and those between its records.

use super::grid::Grid;
use super::layout::{AISLE, Areas};
use crate::canvas::{Canvas, Scene};
use crate::geometry::{Curve, Point, Rect};
use crate::layout::space;
use crate::place::{Place, Replica};
use crate::script::{Replacement, Track, Trip};
use crate::tracks::{Delivery, Gutter, Route, Shipment, Tracks};
use kraftscope_core::id::Offset;

/// The size of a record on the bus.
const PARCEL_WIDTH: f64 = 68.0;
const PARCEL_HEIGHT: f64 = 42.0;

#[derive(Debug)]
pub(super) struct LogTracks {
    replica: Replica,
    grid: Grid,
    body: Rect,
    /// The bus below the log, or the gutter next to it.
    strip: Rect,
    /// The clients and the remote tier, with their bodies.
    peers: Vec<(Place, Rect)>,
    /// The offsets that this beat's messages carry.
    loads: Vec<(Trip, Offset)>,
}

impl LogTracks {
    pub(super) fn new(scene: &Scene<'_, '_>, replica: Replica, grid: Grid, areas: &Areas) -> LogTracks {
        let loads = scene
            .script
            .messages
            .iter()
            .filter_map(|message| Some((message.trip, message.load()?.offset()?)));
        LogTracks {
            replica,
            grid,
            body: areas.log.body,
            strip: areas.track,
            peers: Vec::new(),
            loads: loads.collect(),
        }
    }

    pub(super) fn connect(&mut self, place: Place, body: Rect) {
        self.peers.push((place, body));
    }

    fn is_log(&self, place: Place) -> bool {
        place.node() == Some(self.replica.broker)
    }

    /// The other end of a trip to or from the log.
    fn peer(&self, trip: Trip) -> Option<(Place, Rect)> {
        let is_other_end = |place| {
            (self.is_log(trip.from) && trip.to == place) || (self.is_log(trip.to) && trip.from == place)
        };
        self.peers.iter().copied().find(|peer| is_other_end(peer.0))
    }

    /// The cell of the first record that travels with a message.
    fn cell(&self, trip: Trip) -> Option<Rect> {
        let load = self.loads.iter().find(|load| load.0 == trip && self.grid.contains(load.1))?;
        Some(self.grid.cell(load.1))
    }

    /// The gutter of the narrow layout, with the log's port on the line that a trip concerns.
    fn gutter(&self, trip: Trip) -> Option<Vec<Gutter>> {
        let (place, body) = self.peer(trip)?;
        let cell = self.cell(trip).unwrap_or_else(|| self.grid.cell(self.grid.first));
        let mut gutter = Gutter::new(self.strip);
        gutter.connect(place, body);
        gutter.connect(self.replica.broker, Rect { y: cell.y, h: cell.h, ..self.body });
        Some(vec![gutter])
    }

    /// The path in the direction of a trip between a point in the log and `below`, which starts below the bus.
    fn over_bus(&self, trip: Trip, in_log: Point, below: &[Point]) -> Curve {
        let y = self.strip.middle().y;
        let mut points = vec![in_log, Point::new(in_log.x, y), Point::new(below[0].x, y)];
        points.extend(below);
        if self.is_log(trip.to) {
            points.reverse();
        }
        Curve::bends(&points)
    }
}

/// Where a track meets the top of a body.
fn port(body: Rect, track: Track) -> Point {
    let shift = match track {
        Track::Request => -space::WIDE,
        Track::Link => 0.0,
        Track::Response => space::WIDE,
    };
    body.at(0.5, 0.0).by(shift, 0.0)
}

/// Segments enter and leave the tier at its side, below its name.
fn through_aisle(tier: Rect, end: Point) -> Vec<Point> {
    vec![Point::new(tier.x - AISLE + space::NORMAL, end.y), end]
}

impl Tracks for LogTracks {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        if canvas.narrow {
            // A message with records follows them, in the middle of the gutter.
            let track = if self.cell(trip).is_some() { Track::Link } else { trip.track };
            return self.gutter(trip)?.route(canvas, Trip { track, ..trip });
        }
        let (place, body) = self.peer(trip)?;
        let below = match place {
            Place::Store => {
                through_aisle(body, body.at(0.0, 1.0).by(0.0, -PARCEL_HEIGHT / 2.0 - space::SNUG))
            }
            _ => vec![port(body, trip.track)],
        };
        let in_log = self.cell(trip).map_or_else(|| self.body.nearest(below[0]), |cell| cell.at(0.5, 1.0));
        Some(Route::along(self.over_bus(trip, in_log, &below)))
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let trip = shipment.trip;
        if canvas.narrow {
            return self.gutter(trip)?.delivery(canvas, shipment);
        }
        let (_, body) = self.peer(trip)?;
        let cell = if self.is_log(trip.to) { shipment.to_cell } else { shipment.from_cell };
        let segment = if self.is_log(trip.to) { shipment.from_cell } else { shipment.to_cell };
        let below = match segment {
            Some(segment) => through_aisle(body, segment.middle()),
            None => vec![port(body, trip.track).by(0.0, PARCEL_HEIGHT / 2.0)],
        };
        let in_log = cell.map_or_else(|| self.body.nearest(below[0]), |cell| cell.middle());
        let size = Rect::around(Point::default(), PARCEL_WIDTH, PARCEL_HEIGHT);
        Some(Delivery { path: self.over_bus(trip, in_log, &below), size: Some(size) })
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        let Replacement { replica, old, new } = replacement;
        let from = canvas.cell(replica, old)?.at(0.5, 1.0);
        let to = canvas.cell(replica, new)?.at(0.5, 1.0);
        let depth = self.grid.lines.padding + self.grid.lines.below;
        if !canvas.narrow {
            return Some(Curve::Smooth([
                from,
                from.by(0.0, depth),
                to.by(-space::LOOSE, depth + space::LOOSE),
                to,
            ]));
        }
        // Arrows to neighbouring records run side by side.
        let lane = space::HAIR + (new.0 % 2) as f64 * space::TIGHT;
        let below_from = from.by(0.0, depth - lane);
        let below_to = to.by(0.0, depth - lane);
        if self.grid.line(old) == self.grid.line(new) {
            return Some(Curve::bends(&[from, below_from, below_to, to]));
        }
        let x = self.strip.middle().x + lane;
        Some(Curve::bends(&[
            from,
            below_from,
            Point::new(x, below_from.y),
            Point::new(x, below_to.y),
            below_to,
            to,
        ]))
    }
}
