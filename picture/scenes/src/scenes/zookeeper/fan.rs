//! The wires of a wide stage: curves that fan out from the ensemble to the brokers' sessions on its right.

use crate::geometry::{Curve, Rect};
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tracks::{LabelArea, Route, SIGN, Tracks};
use crate::parts::wires::{self, Current};
use crate::picture::Layer;
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::{Track, Trip};
use crate::state::{network, servers};
use kraftscope_core::view::{BrokerView, Health};

#[derive(Debug)]
pub(super) struct Fan {
    pub(super) area: Rect,
    /// The brokers' rows, and the part of the ensemble's area from which the wires start.
    pub(super) ports: Vec<(Place, Rect)>,
}

impl Fan {
    /// Draws a broker's connection to the ensemble.
    pub(super) fn draw_wire(&self, scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, broker: &BrokerView) {
        let trip = Trip { from: Place::ZooKeeper, to: broker.id.into(), track: Track::Link };
        let Some(Route { path, .. }) = self.route(canvas, trip) else { return };
        let is_connected = broker.health != Health::Down
            && !network::is_isolated(scene.view, broker.id)
            && servers::has_majority(scene.view);
        let shapes = wires::shapes(path, if is_connected { Current::Plain } else { Current::Dead });
        canvas.add(format!("link {}", broker.id), Layer::Wire, None, shapes);
        canvas.wires.push(path);
    }
}

impl Tracks for Fan {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let port = |place| canvas.resolve(place, |place| self.ports.iter().find(|port| port.0 == place));
        let &(sender, from) = port(trip.from)?;
        let &(receiver, to) = port(trip.to)?;
        // Each broker has a point of its own on the ensemble, so that arrowheads stay apart.
        let spoke = |ensemble: Rect, row: Rect| {
            let level = (row.middle().y - self.area.y) / self.area.h;
            Curve::level(ensemble.at(1.0, level), row.at(0.0, 0.5))
        };
        let path = match (sender, receiver) {
            _ if sender == receiver => return None,
            (Place::ZooKeeper, _) => spoke(from, to),
            (_, Place::ZooKeeper) => spoke(to, from).reversed(),
            _ => {
                let drop = if trip.track == Track::Response { space::NORMAL } else { 0.0 };
                let edge = |row: Rect| row.at(0.0, 0.5).by(0.0, drop);
                Curve::bow(edge(from), edge(to), -self.area.w / 3.0 - drop)
            }
        };
        Some(Route::along(path))
    }

    /// Above and below the broker's end of a wire, where the wires are farthest apart.
    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let Some(Route { path, .. }) = self.route(canvas, trip) else { return Vec::new() };
        let start = path.at(0.0);
        // A message between two brokers takes a bow, and its words stay with its sender.
        if (start.x - path.end().x).abs() < SIGN {
            return Vec::new();
        }
        let end = if start.x > path.end().x { start } else { path.end() };
        let mut areas = Vec::new();
        for height in [1, 2].map(|lines| canvas.fonts.label_height(lines)) {
            for side in [-1.0, 1.0] {
                let focus = end.by(0.0, side * (SIGN.midpoint(height) + space::TIGHT));
                let band = Rect { y: focus.y - height / 2.0, h: height, ..self.area }.inset(space::SNUG, 0.0);
                areas.extend(self.area.encloses(&band).then_some(LabelArea { area: band, focus }));
            }
        }
        areas
    }
}
