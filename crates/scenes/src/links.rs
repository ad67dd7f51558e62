//! Broken links.

use crate::canvas::{Canvas, Port, TEXT};
use crate::geometry::{Curve, Point, Rect};
use crate::parts::CROSS;
use crate::picture::{Hit, Layer, Paint, Shape};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::ClusterView;

/// A line with a slash through it. A cross between two numbers would read as a product.
const BREAK: &str = "M-11-1.5H-4V1.5H-11ZM4-1.5H11V1.5H4ZM2-9 5-8-2 9-5 8Z";

/// Whether messages from `from` cannot reach `to`.
pub(crate) fn is_cut(view: &ClusterView, from: NodeId, to: NodeId) -> bool {
    view.links.iter().any(|link| link.cut && (link.from, link.to) == (from, to))
}

/// The links between visible processes that are cut or lose every message.
pub(crate) fn draw(canvas: &mut Canvas<'_>, view: &ClusterView) {
    isolation(canvas, view);
    let mut drawn = Vec::new();
    for link in view.links.iter().filter(|link| link.cut || link.loss >= 1_000_000) {
        let (a, b) = (link.from.min(link.to), link.from.max(link.to));
        let Some(way) = way(canvas, a, b).filter(|way| !drawn.contains(way)) else { continue };
        drawn.push(way);
        let middle = Point { x: way.at(0.5).x.min(canvas.picture.width - 30.0), ..way.at(0.5) };
        // The line between two lanes can pass a third, so its sign names both ends.
        let is_lane = |node| canvas.own(node).is_some_and(|it| matches!(it.port, Port::Row(_)));
        let is_named = is_lane(a) && is_lane(b) && a.kind() == b.kind();
        let disc = Rect::around(middle, if is_named { 58.0 } else { 24.0 }, 24.0);
        let mut shapes = vec![
            Shape::curve(way, Paint::Bad, 2.5).dashed(),
            Shape::rect(disc, 12.0, Paint::Bad),
            Shape::icon(if is_named { BREAK } else { CROSS }, middle, 0.8, Paint::Panel),
        ];
        let name = |(node, dx): (NodeId, f64)| {
            Shape::text(middle.by(dx, 0.0), node.number().to_string(), TEXT, Paint::Panel).bold().centred()
        };
        shapes.extend([(a, -17.0), (b, 17.0)].into_iter().filter(|_| is_named).map(name));
        canvas.add(format!("cut {a} {b}"), Layer::Marker, None, shapes);
        let label = canvas.tell("link", &[("a", canvas.name(a)), ("b", canvas.name(b))]);
        canvas.target(Hit::Link(a, b), disc.grow(4.0), label);
    }
}

/// Where the link between two visible processes is drawn.
pub(crate) fn way(canvas: &Canvas<'_>, a: NodeId, b: NodeId) -> Option<Curve> {
    // One card represents all ZooKeeper servers, so it shows a broker's links to any of them.
    let end = |node: NodeId, other: NodeId| match (node.kind(), other.kind()) {
        (NodeKind::ZooKeeper, NodeKind::Broker) => canvas.find(node),
        _ => canvas.own(node),
    };
    let (from, to) = (end(a, b)?, end(b, a)?);
    if canvas.isolated.contains(&a) || canvas.isolated.contains(&b) {
        return None;
    }
    match (from.port, to.port) {
        (Port::Row(_), Port::Row(_)) if !canvas.narrow => {
            let side = if from.area.y < to.area.y { 0.7 } else { 0.3 };
            let (start, end) = (from.area.at(1.0, side), to.area.at(1.0, 1.0 - side));
            Some(Curve::bent(start, end, 4.0 + ((end.y - start.y).abs() * 0.14).min(28.0), 0.0))
        }
        (Port::Circle, Port::Circle) => {
            let (p, q) = (from.area.middle(), to.area.middle());
            let rim = from.area.w / 2.0 / p.distance(q);
            Some(Curve::line(p.towards(q, rim), q.towards(p, rim)))
        }
        _ => canvas.route(a, b),
    }
}

/// A lane that is cut off from everything gets a fence and one sign, because a line for each link would hide the scene.
fn isolation(canvas: &mut Canvas<'_>, view: &ClusterView) {
    for anchor in canvas.anchors.clone().into_iter().filter(|it| matches!(it.port, Port::Row(_))) {
        let node = anchor.node;
        let mut others = canvas.anchors.iter().map(|it| it.node).filter(|other| *other != node);
        let Some(other) = others.clone().nth(2) else { continue };
        if !others.all(|other| is_cut(view, node, other) && is_cut(view, other, node)) {
            continue;
        }
        canvas.isolated.push(node);
        let disc = Rect::around(anchor.area.at(0.0, 0.0).by(-2.0, 2.0), 24.0, 24.0);
        let shapes = vec![
            Shape::rect(anchor.area.grow(5.0), 16.0, Paint::None).edged(Paint::Bad, 3.0).dashed(),
            Shape::rect(disc, 12.0, Paint::Bad),
            Shape::icon(CROSS, disc.middle(), 0.75, Paint::Panel),
        ];
        canvas.add(format!("cut off {node}"), Layer::Marker, Some(node), shapes);
        let text = Shape::text(
            anchor.area.at(1.0, 0.0).by(-8.0, if canvas.narrow { 13.0 } else { -15.0 }),
            canvas.say("no-network"),
            TEXT,
            Paint::Bad,
        );
        canvas.annotate(format!("no network {node}"), Some(node), text.bold().aligned(1.0));
        let label = canvas.tell("link", &[("a", canvas.name(node)), ("b", canvas.name(other))]);
        canvas.target(Hit::Link(node.min(other), node.max(other)), disc.grow(4.0), label);
    }
}
