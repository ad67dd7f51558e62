//! One track right of the logs, which all messages of a single column share.

use super::ports::{self, Port, TOKEN_WIDTH};
use crate::geometry::{Curve, Point};
use crate::parts::canvas::Canvas;
use crate::parts::tracks::{Delivery, Route, SIGN, Shipment, Tracks};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::{Replacement, Track, Trip};
use kraftscope_core::id::NodeKind;

#[derive(Debug)]
pub(super) struct SharedTrack {
    pub(super) x: f64,
    pub(super) ports: Vec<Port>,
}

impl SharedTrack {
    /// Heartbeats keep to the outer side, where they do not seem to run into a cut between two brokers.
    fn x_of(&self, trip: Trip) -> f64 {
        let is_control = |place: Place| {
            place.node().is_some_and(|node| matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper))
        };
        match trip.track {
            _ if is_control(trip.from) || is_control(trip.to) => self.x + space::NORMAL,
            Track::Link => self.x - space::SNUG,
            Track::Request | Track::Response => self.x,
        }
    }

    fn ends(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<[Point; 2]> {
        let end = |place| {
            let area = self.ports[ports::find(canvas, &self.ports, place)?].area;
            Some(area.nearest(Point::new(self.x, area.middle().y)))
        };
        Some([end(trip.from)?, end(trip.to)?]).filter(|[from, to]| from != to)
    }
}

impl Tracks for SharedTrack {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let [from, to] = self.ends(canvas, trip)?;
        let x = self.x_of(trip);
        let path = Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to]);
        let margin = |end: Point| (x - end.x).abs().min(TOKEN_WIDTH / 2.0) / path.length();
        Some(Route { path, entry: margin(from), exit: 1.0 - margin(to) })
    }

    /// Just above its lower end, where it is not beside a third process.
    fn fault_point(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Point> {
        let [from, to] = self.ends(canvas, trip)?;
        Some(Point::new(self.x_of(trip), (from.y.max(to.y) - SIGN).max(from.y.midpoint(to.y))))
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        ports::delivery(canvas, &self.ports, self.route(canvas, shipment.trip)?, shipment)
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        ports::replacement(canvas, replacement)
    }
}
