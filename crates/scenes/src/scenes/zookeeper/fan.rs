//! The tracks of a wide stage: straight lines that fan out from `/controller` to the brokers on its right.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::beside::Clearing;
use crate::parts::canvas::Canvas;
use crate::parts::tracks::{LabelArea, Route, SIGN, Tracks};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::{Track, Trip};

#[derive(Debug)]
pub(super) struct Fan {
    pub(super) area: Rect,
    /// The brokers' rows, and the part of ZooKeeper's panel that is level with the znode.
    pub(super) ports: Vec<(Place, Rect)>,
}

impl Tracks for Fan {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let port = |place| canvas.resolve(place, |place| self.ports.iter().find(|port| port.0 == place));
        let &(sender, from) = port(trip.from)?;
        let &(receiver, to) = port(trip.to)?;
        let drop = if trip.track == Track::Response { space::NORMAL } else { 0.0 };
        let edge = |row: Rect| row.at(0.0, 0.5).by(-space::TIGHT, drop);
        // Each broker has a point of its own beside the znode, so that arrowheads stay apart.
        let spoke = |znode: Rect, row: Rect| {
            let level = (row.middle().y - self.area.y) / self.area.h;
            Curve::line(znode.at(1.0, level).by(space::TIGHT, drop), edge(row))
        };
        let path = match (sender, receiver) {
            _ if sender == receiver => return None,
            (Place::ZooKeeper, _) => spoke(from, to),
            (_, Place::ZooKeeper) => spoke(to, from).reversed(),
            _ => {
                let outside = |row| edge(row).by(-self.area.w / 2.0 - drop, 0.0);
                Curve::Smooth([edge(from), outside(from), outside(to), edge(to)])
            }
        };
        Some(Route::along(path))
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let Some(Route { path, .. }) = self.route(canvas, trip) else { return Vec::new() };
        // A message between two brokers takes a bow, and its words stay with its sender.
        if (path.at(0.0).x - path.end().x).abs() < SIGN {
            return Vec::new();
        }
        let clearing = Clearing { bounds: self.area.inset(space::TIGHT, 0.0), obstacles: Vec::new() };
        clearing.beside(path, Rect::around(Point::default(), SIGN, SIGN), canvas.fonts)
    }
}
