//! Where wires meet lanes and cards, and how a record gets from its wire into a log.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::tracks::{Delivery, LabelArea, Route, Shipment, Way};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::Replacement;

/// The greatest size of a travelling record.
pub(super) const TOKEN_WIDTH: f64 = 56.0;
pub(super) const NARROW_TOKEN_WIDTH: f64 = 38.0;
pub(super) const TOKEN_HEIGHT: f64 = 24.0;
/// The distance between a horizontal wire and its label, and the height of a label with three lines.
const LABEL_DISTANCE: f64 = TOKEN_HEIGHT / 2.0 + 1.0;
const MAX_LABEL_HEIGHT: f64 = 60.0;

/// Something that wires are attached to.
#[derive(Clone, Copy, Debug)]
pub(super) struct Port {
    pub(super) place: Place,
    /// Its whole width, and the height over which its wires can spread.
    pub(super) area: Rect,
    /// The point on its left edge that is level with its figure.
    pub(super) left: Point,
    /// The first free cell of its log. From there, a record reaches the wire without passing over another.
    pub(super) open_end: Option<Rect>,
}

impl Port {
    pub(super) fn of_card(place: Place, area: Rect) -> Port {
        Port { place, area, left: area.at(0.0, 0.5), open_end: None }
    }

    /// The cell in which a record starts or ends its journey: its own, unless others are in the way.
    fn terminus(self, cell: Option<Rect>) -> Option<Rect> {
        let Some(open) = self.open_end else { return cell };
        let terminus = cell.filter(|cell| cell.right() + space::LOOSE > open.x).unwrap_or(open);
        // A log that fills its lane has no free cell, so the record stays on the wire.
        (terminus.right() <= self.area.right()).then_some(terminus)
    }
}

/// The index of the port that represents a place.
pub(super) fn find(canvas: &Canvas<'_>, ports: &[Port], place: Place) -> Option<usize> {
    canvas.resolve(place, |place| ports.iter().position(|port| port.place == place))
}

/// The path of a record that takes this route. It enters a log, but stops in front of a card.
pub(super) fn delivery(
    canvas: &Canvas<'_>,
    ports: &[Port],
    route: Route,
    shipment: Shipment,
) -> Option<Delivery> {
    let from = ports[find(canvas, ports, shipment.trip.from)?].terminus(shipment.from_cell);
    let receiver = ports[find(canvas, ports, shipment.trip.to)?];
    let to = receiver.terminus(shipment.to_cell);
    let height = from.into_iter().chain(to).map(|cell| cell.h).fold(TOKEN_HEIGHT, f64::min);
    let length = route.path.length();
    // A flat record goes nearer to a card than the route allows for.
    let slack = if canvas.narrow { 0.0 } else { (TOKEN_HEIGHT - height) / 2.0 / length };
    let entry = if from.is_some() { 0.0 } else { route.entry - slack };
    let exit = match to {
        Some(_) => 1.0,
        None if receiver.open_end.is_some() && !canvas.narrow => 1.0 - TOKEN_WIDTH / 2.0 / length,
        None => route.exit + slack,
    };
    let [start, end] = [(from, entry), (to, exit)]
        .map(|(cell, along)| cell.map_or(route.path.at(along), |cell| cell.middle()));
    let path = Way { start, wire: route.path, part: (entry, exit), end };
    let limit = if canvas.narrow { NARROW_TOKEN_WIDTH } else { TOKEN_WIDTH };
    let width = from.into_iter().chain(to).map(|cell| cell.w + space::SNUG).fold(limit, f64::min);
    Some(Delivery { path, size: Some(Rect::around(Point::default(), width, height)) })
}

/// The part of `zone` just above (`side` is -1) or below (1) a horizontal wire through `focus`.
pub(super) fn beside(zone: Rect, focus: Point, side: f64) -> LabelArea {
    let edge = |distance: f64| zone.nearest(focus.by(0.0, side * distance)).y;
    let area = Rect::spanning(
        Point::new(zone.x, edge(LABEL_DISTANCE)),
        Point::new(zone.right(), edge(LABEL_DISTANCE + MAX_LABEL_HEIGHT)),
    );
    LabelArea { area, focus }
}

/// The arrow below a log from a compacted record to its replacement.
pub(super) fn replacement(canvas: &Canvas<'_>, replacement: Replacement) -> Option<Curve> {
    let from = canvas.cell(replacement.replica, replacement.old)?.at(0.5, 1.0);
    let to = canvas.cell(replacement.replica, replacement.new)?.at(0.5, 1.0);
    let depth = if canvas.narrow { space::SNUG } else { space::LOOSE };
    Some(Curve::bends(&[from, from.by(0.0, depth), to.by(0.0, depth), to]))
}
