//! The tracks between the log and the rest, and those between its records.

use super::grid::Grid;
use super::layout::{Areas, BUS_HEIGHT};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tracks::{Delivery, LabelArea, Route, Shipment, Tracks};
use crate::parts::{tier, token};
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::picture::{Paint, Shape};
use crate::script::{Load, Replacement, Token, Trip};
use crate::state::partitions::record_name;
use crate::text::bold_width_of;
use kraftscope_core::id::Offset;

/// The size of a record on the bus.
const PARCEL_WIDTH: f64 = 68.0;
const PARCEL_HEIGHT: f64 = 42.0;
/// Its height in the gutter.
const NARROW_PARCEL_HEIGHT: f64 = 24.0;

#[derive(Debug)]
pub(super) struct LogTracks {
    /// The free space between the tier and the lower edge of the clients.
    below_tier: Option<Rect>,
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
            below_tier: below_tier(areas),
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

    /// The cell of the record that travels with a message.
    fn cell(&self, trip: Trip) -> Option<Rect> {
        let load = self.loads.iter().find(|load| load.0 == trip && self.grid.contains(load.1))?;
        Some(self.grid.cell(load.1))
    }

    /// The corners of a trip's wire, from the log to the other end. The tier is entered at its segments' open end.
    fn corners(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Vec<Point>> {
        let (place, mut peer) = self.peer(trip)?;
        if place == Place::Store {
            peer = tier::segment_row(canvas, peer);
        }
        let side = peer.at(1.0, 0.5);
        if canvas.narrow {
            let y = self.cell(trip).unwrap_or_else(|| self.grid.cell(self.grid.first)).middle().y;
            let x = self.strip.middle().x;
            return Some(vec![
                Point::new(self.body.right(), y),
                Point::new(x, y),
                Point::new(x, side.y),
                side,
            ]);
        }
        let below = match place {
            Place::Store => vec![side.by(PARCEL_WIDTH / 2.0 + space::HAIR, 0.0), side],
            _ => vec![peer.at(0.5, 0.0)],
        };
        let in_log = self.cell(trip).map_or_else(|| self.body.nearest(below[0]), |cell| cell.at(0.5, 1.0));
        let y = self.strip.y + BUS_HEIGHT / 2.0;
        let mut corners = vec![in_log, Point::new(in_log.x, y), Point::new(below[0].x, y)];
        corners.extend(below);
        Some(corners)
    }

    fn directed(&self, trip: Trip, mut corners: Vec<Point>) -> Curve {
        if self.is_log(trip.to) {
            corners.reverse();
        }
        Curve::bends(&corners)
    }
}

fn below_tier(areas: &Areas) -> Option<Rect> {
    let tier = areas.tier?;
    let client = areas.producers.first().or(areas.consumers.first())?;
    let y = tier.bottom() + space::TIGHT;
    areas.table.is_none().then_some(Rect { y, h: client.bottom() - y, ..tier })
}

/// The ends of a strip that a record leaves free when its centre moves from `left` to `right`.
fn beside(mut strip: Rect, left: f64, right: f64) -> [Rect; 2] {
    let clearance = PARCEL_WIDTH / 2.0 + space::TIGHT;
    let before = strip.cut_left((left - clearance - strip.x).max(0.0));
    strip.cut_left(right + clearance - strip.x);
    [before, strip]
}

impl Tracks for LogTracks {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        Some(Route::along(self.directed(trip, self.corners(canvas, trip)?)))
    }

    /// Below the bus, on either side of the leg that leads to the client, or else on the bus beyond the wire.
    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let Some(&[in_log, _, focus, ..]) = self.corners(canvas, trip).as_deref() else { return Vec::new() };
        if canvas.narrow {
            return Vec::new();
        }
        let mut below = self.strip;
        let bus = below.cut_top(BUS_HEIGHT);
        let [left, right] = beside(below, focus.x, focus.x);
        let [before, after] = beside(bus, in_log.x.min(focus.x), in_log.x.max(focus.x));
        let mut areas = if in_log.x < focus.x {
            vec![left, right, after, before]
        } else {
            vec![right, left, before, after]
        };
        if [trip.from, trip.to].contains(&Place::Store) {
            areas.extend(self.below_tier);
        }
        areas.into_iter().map(|area| LabelArea { area, focus }).collect()
    }

    /// A record or a segment enters its cell if no other is in the way. It stays outside everything else.
    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        let trip = shipment.trip;
        let mut corners = self.corners(canvas, trip)?;
        let mut size = Rect::around(Point::default(), PARCEL_WIDTH, PARCEL_HEIGHT);
        if canvas.narrow {
            size = Rect::around(Point::default(), self.strip.w, NARROW_PARCEL_HEIGHT);
            corners[0] = corners[1];
            corners.pop();
        } else {
            corners[0].y += PARCEL_HEIGHT / 2.0;
            if self.peer(trip)?.0 == Place::Store {
                corners.pop();
            } else {
                corners[3].y -= PARCEL_HEIGHT / 2.0;
            }
        }
        let segment = if self.is_log(trip.to) { shipment.from_cell } else { shipment.to_cell };
        if let Some(segment) = segment
            && canvas.remote.iter().all(|other| other.area.x <= segment.x)
        {
            corners.push(segment.middle());
        }
        let is_blocked = canvas.narrow && trip.from == Place::Store;
        if let Some(cell) = shipment.to_cell
            && self.is_log(trip.to)
            && !is_blocked
        {
            corners[0] = cell.middle();
        }
        Some(Delivery { path: self.directed(trip, corners).into(), size: Some(size) })
    }

    /// A load whose name is too long for the gutter travels as an icon.
    fn load(&self, canvas: &Canvas<'_>, load: &Load, area: Rect, tone: Paint) -> Option<Vec<Shape>> {
        let name = match load {
            Load::Record { cell, .. } => record_name(canvas.stage, cell),
            Load::Segment(records) => format!("{}–{}", records.from, records.last()),
            Load::Partition(_) => return None,
        };
        let is_too_long = canvas.narrow && bold_width_of(&name, canvas.fonts.small) > area.w;
        is_too_long.then(|| token::sign(canvas, Token::Load(*load), tone))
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
