//! The tracks that a layout keeps free for messages and records.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::picture::{Paint, Shape};
use crate::script::{Load, Replacement, Track, Trip};
use kraftscope_core::beats::Countdown;
use std::fmt::Debug;

/// The diameter of the sign that a message carries.
pub(crate) const SIGN: f64 = 20.0;

/// The path of a message. Between the fractions `entry` and `exit` of it, a sign touches no process.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Route {
    pub(crate) path: Curve,
    /// Where a token appears.
    pub(crate) entry: f64,
    /// Where a token ends its journey, and where a lost message stops.
    pub(crate) exit: f64,
}

/// A record's trip. An end that is a log has the area of the record there.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Shipment {
    pub(crate) trip: Trip,
    pub(crate) from_cell: Option<Rect>,
    pub(crate) to_cell: Option<Rect>,
}

/// The path of a record's centre.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Delivery {
    pub(crate) path: Way,
    /// The record's area around the origin, or `None` if the track has room only for an icon.
    pub(crate) size: Option<Rect>,
}

/// A part of a wire, with straight runs into the logs at its ends.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Way {
    pub(crate) start: Point,
    pub(crate) wire: Curve,
    /// The fractions of the wire between which it is used.
    pub(crate) part: (f64, f64),
    pub(crate) end: Point,
}

/// An area beside a wire that has no process and no text in it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LabelArea {
    pub(crate) area: Rect,
    /// A label is as near to this point as the area allows.
    pub(crate) focus: Point,
}

/// The tracks of one scene.
pub(crate) trait Tracks: Debug {
    /// The route of a message, if the scene draws both of its ends.
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route>;

    /// The areas beside a message's wire that the layout keeps free for its words, the best first.
    fn label_areas(&self, _canvas: &Canvas<'_>, _trip: Trip) -> Vec<LabelArea> {
        Vec::new()
    }

    /// Whether the process nearest to a label would be taken for its speaker, because the wire runs between equals.
    fn joins_peers(&self, _canvas: &Canvas<'_>, _trip: Trip) -> bool {
        false
    }

    /// The point on a link at which its fault is drawn, if that is not its middle.
    fn fault_point(&self, _canvas: &Canvas<'_>, _trip: Trip) -> Option<Point> {
        None
    }

    /// The area beside the wire that a timer watches, if the scene draws the timer there.
    fn timer_area(&self, _canvas: &Canvas<'_>, _countdown: Countdown) -> Option<Rect> {
        None
    }

    /// The path of a record, if the scene shows it travelling.
    fn delivery(&self, _canvas: &Canvas<'_>, _shipment: Shipment) -> Option<Delivery> {
        None
    }

    /// What a load looks like in this area, if the scene has a look of its own for it.
    fn load(&self, _canvas: &Canvas<'_>, _load: &Load, _area: Rect, _tone: Paint) -> Option<Vec<Shape>> {
        None
    }

    /// The path from a compacted record to its replacement, if the scene has a track between records.
    fn replacement(&self, _canvas: &Canvas<'_>, _replacement: Replacement) -> Option<Curve> {
        None
    }
}

impl From<Curve> for Way {
    fn from(wire: Curve) -> Way {
        Way { start: wire.at(0.0), wire, part: (0.0, 1.0), end: wire.end() }
    }
}

impl Way {
    /// The lengths of its three pieces.
    fn lengths(&self) -> [f64; 3] {
        let (entry, exit) = self.part;
        [
            self.start.distance(self.wire.at(entry)),
            self.wire.length() * (exit - entry),
            self.wire.at(exit).distance(self.end),
        ]
    }

    /// The point at this fraction of its length.
    pub(crate) fn at(&self, fraction: f64) -> Point {
        let (entry, exit) = self.part;
        let [first, middle, last] = self.lengths();
        let covered = (first + middle + last) * fraction;
        if covered < first {
            self.start.towards(self.wire.at(entry), covered / first)
        } else if covered < first + middle {
            self.wire.at(entry + (exit - entry) * (covered - first) / middle)
        } else {
            self.end.towards(self.wire.at(exit), (first + middle + last - covered) / last.max(f64::EPSILON))
        }
    }

    /// The fraction of it at which its wire is nearest to `point`.
    pub(crate) fn nearest(&self, point: Point) -> f64 {
        let (entry, exit) = self.part;
        let [first, middle, last] = self.lengths();
        // A curve is measured along straight legs, so `at` misses the point by a few pixels. This corrects for that.
        let estimate = self.wire.nearest(point);
        let fraction = 2.0 * estimate - self.wire.nearest(self.wire.at(estimate));
        let along = (fraction.min(exit) - entry).max(0.0);
        (first + self.wire.length() * along) / (first + middle + last).max(1.0)
    }
}

impl Route {
    /// A route whose signs keep their own size away from both ends.
    pub(crate) fn along(path: Curve) -> Route {
        let margin = (SIGN / path.length().max(1.0)).min(0.5);
        Route { path, entry: margin, exit: 1.0 - margin }
    }
}

/// A vertical strip that is free of text, with processes on either side of it.
#[derive(Clone, Debug)]
pub(crate) struct Gutter {
    area: Rect,
    /// The point on each place's edge at which its messages leave and arrive.
    ports: Vec<(Place, Point)>,
}

impl Gutter {
    /// The least width: two tracks, each with a sign.
    pub(crate) const MIN_WIDTH: f64 = SIGN + space::NORMAL;

    pub(crate) const fn new(area: Rect) -> Gutter {
        Gutter { area, ports: Vec::new() }
    }

    /// Connects a place at the middle of the side of `body` that faces the gutter.
    pub(crate) fn connect(&mut self, place: impl Into<Place>, body: Rect) {
        let side = if body.middle().x < self.area.middle().x { 1.0 } else { 0.0 };
        self.ports.push((place.into(), body.at(side, 0.5)));
    }

    fn ends(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<[Point; 2]> {
        let port = |place| canvas.resolve(place, |place| self.ports.iter().find(|port| port.0 == place));
        let from = port(trip.from)?.1;
        let to = port(trip.to)?.1;
        (from != to).then_some([from, to])
    }

    fn path(&self, from: Point, to: Point, offset: f64) -> Curve {
        let x = self.area.middle().x + offset;
        Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to])
    }
}

impl Tracks for Gutter {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let [from, to] = self.ends(canvas, trip)?;
        let side = match trip.track {
            Track::Request => -1.0,
            Track::Link => 0.0,
            Track::Response => 1.0,
        };
        let offset = side * ((self.area.w - SIGN) / 2.0).min(space::NORMAL);
        let path = self.path(from.by(0.0, side * space::NORMAL), to.by(0.0, side * space::NORMAL), offset);
        let to_track = |port: Point| (self.area.middle().x + offset - port.x).abs() / path.length();
        Some(Route { path, entry: to_track(from), exit: 1.0 - to_track(to) })
    }
}
