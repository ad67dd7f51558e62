//! Turns the corners of a route along the tracks into a curve.

use crate::geometry::{Curve, Point};
use crate::parts::tracks::{Route, SIGN};

/// How far a wire from the control plane is pulled downwards at its start, as a part of its height.
const DROP: f64 = 0.7;
/// A wire that spans less than this becomes an even S, because it would otherwise have a kink.
const WIDE_SPAN: f64 = 240.0;
/// How long a client's wire stays level, as a part of its width.
const LEVEL_PART: f64 = 0.75;
/// The greatest part of a curve that is hidden from a token at either end.
const MAX_MARGIN: f64 = 0.25;

/// One smooth curve if the route is on a single track. A route over a bus has to keep its corners, because a curve
/// would cut across the columns.
pub(super) fn through(corners: &[Point]) -> Curve {
    match *corners {
        [from, first, _, to] if (from.y < first.y) == (to.y < first.y) => arc(from, to, first.y),
        [from, _, _, to] if from.y < to.y => descent(from, to),
        [from, _, _, to] => descent(to, from).reversed(),
        [from, _, bus, corner, to] if (from.y - bus.y).abs() < 1.0 => turn(from, corner, to),
        [from, corner, bus, _, to] if (to.y - bus.y).abs() < 1.0 => turn(to, corner, from).reversed(),
        _ => Curve::bends(corners),
    }
}

/// An arc between two ports that face the same way, with its middle at `y`.
fn arc(from: Point, to: Point, y: f64) -> Curve {
    let pull = (8.0 * y - from.y - to.y) / 6.0;
    Curve::Smooth([from, Point::new(from.x, pull), Point::new(to.x, pull), to])
}

/// An S whose level part is high, which leaves room for words below it.
fn descent(top: Point, bottom: Point) -> Curve {
    let height = bottom.y - top.y;
    let evenness = 1.0 - ((bottom.x - top.x).abs() / WIDE_SPAN).min(1.0);
    let first = top.by(0.0, height * (DROP + (0.5 - DROP) * evenness));
    Curve::Smooth([top, first, Point::new(bottom.x, top.y + height * 0.5 * evenness), bottom])
}

/// A curve from the side of a client down into a port.
fn turn(client: Point, corner: Point, port: Point) -> Curve {
    Curve::Smooth([client, client.towards(corner, LEVEL_PART), corner, port])
}

/// The route along a path, on which a token keeps clear of both ends.
pub(super) fn route(path: Curve) -> Route {
    Route { path, entry: margin(path), exit: 1.0 - margin(path.reversed()) }
}

/// The part of a path that a token skips at its start. A flat curve runs along the words beside its figure at first.
fn margin(path: Curve) -> f64 {
    let length = path.length().max(1.0);
    let (start, next) = path.legs().next().unwrap_or_default();
    let Curve::Smooth([_, pull, ..]) = path else { return start.distance(next).min(SIGN) / length };
    let low = path.legs().take_while(|leg| pull.x == start.x && (leg.0.y - start.y).abs() < SIGN / 2.0);
    let skipped = low.map(|(from, to)| from.distance(to)).sum::<f64>();
    (skipped / length).min(MAX_MARGIN).max(SIGN / length).min(0.5)
}
