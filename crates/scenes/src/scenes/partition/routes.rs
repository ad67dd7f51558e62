//! The tracks of the lanes: a gutter on the left, and on a wide stage another for the consumers.

use crate::canvas::Canvas;
use crate::geometry::{Curve, Point, Rect};
use crate::layout::space;
use crate::place::Place;
use crate::script::{Replacement, Track, Trip};
use crate::tracks::{Delivery, Gutter, Route, SIGN, Shipment, Tracks};

#[derive(Debug)]
pub(super) struct Routes {
    /// From left to right. There is at least one.
    gutters: Vec<Gutter>,
    gutter_width: f64,
    /// The track of a link between two lanes. Heartbeats fill the left gutter, and would seem to run into a cut there.
    links: Vec<Gutter>,
}

impl Routes {
    /// `width` is the picture's width. It ends before the right gutter if there are no consumers on that side.
    pub(super) fn new(left: Rect, right: Option<Rect>, width: f64) -> Routes {
        let beside_lanes = Rect { x: left.right() - SIGN - space::TIGHT, w: SIGN, ..left };
        let links = right.map(|right| if right.right() <= width { right } else { beside_lanes });
        Routes {
            links: links.into_iter().map(Gutter::new).collect(),
            gutters: std::iter::once(left).chain(right).map(Gutter::new).collect(),
            gutter_width: left.w,
        }
    }

    pub(super) fn for_writers(&mut self) -> &mut Gutter {
        &mut self.gutters[0]
    }

    pub(super) fn for_readers(&mut self) -> &mut Gutter {
        self.gutters.last_mut().expect("there is a left gutter")
    }

    /// Connects a lane on both sides.
    pub(super) fn connect(&mut self, place: Place, body: Rect) {
        for gutter in self.gutters.iter_mut().chain(&mut self.links) {
            gutter.connect(place, body);
        }
    }
}

impl Tracks for Routes {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        if trip.track == Track::Link
            && let Some(route) = self.links.route(canvas, trip)
        {
            return Some(route);
        }
        self.gutters.route(canvas, trip)
    }

    fn replacement(&self, canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
        let from = canvas.cell(replacement.replica, replacement.old)?.at(0.5, 1.0);
        let to = canvas.cell(replacement.replica, replacement.new)?.at(0.5, 1.0);
        let depth = if canvas.narrow { space::SNUG } else { space::LOOSE };
        Some(Curve::bends(&[from, from.by(0.0, depth), to.by(0.0, depth), to]))
    }

    fn delivery(&self, canvas: &Canvas<'_>, shipment: Shipment) -> Option<Delivery> {
        // A copy keeps its offset, so it moves straight up or down.
        if let Trip { from: Place::Replica(_), to: Place::Replica(_), .. } = shipment.trip
            && let Some((from, to)) = shipment.from_cell.zip(shipment.to_cell)
        {
            let size = Some(Rect::around(Point::default(), to.w, to.h));
            return Some(Delivery { path: Curve::line(from.middle(), to.middle()), size });
        }
        let mut delivery = self.gutters.delivery(canvas, shipment)?;
        if !canvas.narrow {
            let cell = shipment.to_cell.or(shipment.from_cell);
            delivery.size =
                cell.map(|cell| Rect::around(Point::default(), cell.w.min(self.gutter_width), cell.h));
        }
        Some(delivery)
    }
}
