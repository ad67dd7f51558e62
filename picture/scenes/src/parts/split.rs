//! A network that has split in two: one tear between its sides, instead of a gap in every link.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::picture::layout::{space, stroke};
use crate::picture::{Form, Item, Layer, Paint, Shape};
use crate::state::network;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::ClusterView;
use kraftscope_words::caption::Sides;

/// How far a tear swings in the narrow gap between two rows.
pub(crate) const NARROW_SWING: f64 = 3.0;
/// The length of one stroke of a tear, in swings.
const STROKE_LENGTH: f64 = 4.0;

/// The sides among these processes. A process that is cut off from everything has its badge instead.
pub(crate) fn among(view: &ClusterView, nodes: &[NodeId]) -> Option<Sides> {
    let cuts = view.links.iter().filter(|link| link.cut).map(|link| (link.from, link.to));
    let sides = Sides::of(nodes, cuts)?;
    let is_isolated = |side: &[NodeId]| matches!(side, [only] if network::is_isolated(view, *only));
    (!is_isolated(&sides.smaller) && !is_isolated(&sides.larger)).then_some(sides)
}

/// The sides among all servers.
pub(crate) fn of_cluster(view: &ClusterView) -> Option<Sides> {
    if view.links.is_empty() {
        return None;
    }
    among(view, &network::servers(view).collect::<Vec<_>>())
}

/// Draws a zigzag line that swings this far to either side.
pub(crate) fn tear(canvas: &mut Canvas<'_>, from: Point, to: Point, swing: f64) {
    if from.distance(to) >= swing {
        add_tear(canvas, from, Layer::Marker, zigzag(from, to, swing, stroke::MEDIUM));
    }
}

/// Adds the strokes of a tear. With its start in its key, it fades instead of sliding over a process.
pub(crate) fn add_tear(canvas: &mut Canvas<'_>, start: Point, layer: Layer, strokes: Vec<Shape>) {
    canvas.add(format!("tear {:.0} {:.0} {}", start.x, start.y, strokes.len()), layer, None, strokes);
}

/// The strokes of a tear between two different points.
pub(crate) fn zigzag(from: Point, to: Point, swing: f64, width: f64) -> Vec<Shape> {
    let length = from.distance(to);
    let strokes = (length / (swing * STROKE_LENGTH)).ceil() as usize;
    let corner = |index: usize| {
        let side = match index {
            _ if index == 0 || index == strokes => 0.0,
            _ if index.is_multiple_of(2) => swing / length,
            _ => -swing / length,
        };
        from.towards(to, index as f64 / strokes as f64).by((from.y - to.y) * side, (to.x - from.x) * side)
    };
    let corners: Vec<Point> = (0..=strokes).map(corner).collect();
    // The bends of a single curve would be rounded.
    corners.windows(2).map(|ends| Shape::curve(Curve::bends(ends), Paint::Bad, width)).collect()
}

/// Whether the picture has a tear.
pub(crate) fn is_drawn(canvas: &Canvas<'_>) -> bool {
    canvas.picture.items.iter().any(|item| item.key.starts_with("tear "))
}

/// Tears a stack of brokers wherever two neighbours are on different sides. `gap` is the distance between them.
pub(crate) fn tear_stack(canvas: &mut Canvas<'_>, view: &ClusterView, rows: &[(NodeId, Rect)], gap: f64) {
    let Some(mut sides) = of_cluster(view) else { return };
    for pair in rows.windows(2).filter(|pair| sides.separates(pair[0].0, pair[1].0)) {
        let upper = pair[0].1.inset(-space::TIGHT, -gap / 2.0);
        tear(canvas, upper.at(0.0, 1.0), upper.at(1.0, 1.0), NARROW_SWING);
    }
    for side in [&mut sides.smaller, &mut sides.larger] {
        side.retain(|node| rows.iter().any(|row| row.0 == *node));
    }
    canvas.sides = Some(sides);
}

/// Joins the tear below a ring's first member to the only tear between the rows, if both have the same side above them.
pub(crate) fn join_tears(canvas: &mut Canvas<'_>, view: &ClusterView) {
    let ends = |item: &Item| match (&item.shapes.first()?.form, &item.shapes.last()?.form) {
        (Form::Curve(first), Form::Curve(last)) => Some([first.at(0.0), last.end()]),
        _ => None,
    };
    let tears: Vec<_> =
        canvas.picture.items.iter().filter(|it| it.key.starts_with("tear ")).filter_map(ends).collect();
    let tops = view.controllers.first().zip(view.brokers.first()).zip(of_cluster(view));
    if let ([[left, right], [row, _]], Some(((member, broker), sides))) = (&tears[..], tops)
        && (left.y - right.y).abs() < 1.0
        && !sides.separates(member.id, broker.id)
    {
        tear(canvas, if left.x < right.x { *right } else { *left }, *row, NARROW_SWING);
    }
}

/// Names the sides of the picture's tear, if it has one.
pub(crate) fn mention(canvas: &mut Canvas<'_>, view: &ClusterView) {
    canvas.mention(crate::picture::place::Place::Scene, |canvas| {
        let sides = if is_drawn(canvas) { canvas.sides.clone().or_else(|| of_cluster(view)) } else { None };
        let Some(sides) = sides else { return String::new() };
        let stage = canvas.stage;
        stage
            .fill("say.split", &[("a", stage.node_list(sides.smaller)), ("b", stage.node_list(sides.larger))])
    });
}
