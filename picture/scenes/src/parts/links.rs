//! Broken links in a close-up.

use crate::geometry::{Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::tracks::{Route, SIGN};
use crate::picture::icons::GAP;
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Hit, Item, Layer, Paint, Shape};
use crate::script::{Message, Script, Track, Trip};
use crate::state::network::{is_cut, is_isolated, servers};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::ClusterView;
use kraftscope_words::caption::distinct;

/// The loss rate, in parts per million, of a link that delivers nothing.
const TOTAL_LOSS: u32 = 1_000_000;

/// A gap in a line, between two red ends. It has no cross, which is the sign of a crash. `heading` is the direction of
/// the line in degrees.
pub(crate) fn cut_sign(at: Point, heading: f64) -> Vec<Shape> {
    vec![
        Shape::rect(Rect::around(at, SIGN, SIGN), SIGN / 2.0, Paint::Paper),
        Shape::new(Form::Icon(GAP, at, 1.0, heading), Paint::Bad),
    ]
}

/// Where the link between two visible processes is drawn.
pub(crate) fn route(canvas: &Canvas<'_>, a: NodeId, b: NodeId) -> Option<Route> {
    canvas.route(Trip { from: a.into(), to: b.into(), track: Track::Link })
}

/// Draws the links between visible processes that are cut or lose every message. An isolated process has a
/// badge instead, because a line for each of its links would hide the scene.
pub(crate) fn draw(canvas: &mut Canvas<'_>, view: &ClusterView, script: &Script) {
    for node in distinct(canvas.anchors.iter().filter_map(|anchor| anchor.place.node())) {
        if is_isolated(view, node) {
            canvas.isolated.push(node);
            canvas.mention(node, |canvas| canvas.stage.text("say.isolated"));
        }
    }
    for link in view.links.iter().filter(|link| link.cut || link.loss >= TOTAL_LOSS) {
        let a = link.from.min(link.to);
        let b = link.from.max(link.to);
        if canvas
            .sides
            .as_ref()
            .is_some_and(|sides| sides.separates(a, b) || !is_cut_from_card(canvas, view, a, b))
        {
            continue;
        }
        let Some(route) = route(canvas, a, b) else { continue };
        if canvas.cuts.iter().any(|cut| self::route(canvas, cut.0[0], cut.0[1]) == Some(route))
            || is_isolated(view, a)
            || is_isolated(view, b)
        {
            continue;
        }
        // The arrow of a lost message shows the same.
        let is_lost_here = |message: &Message| {
            message.is_lost
                && [message.trip.from, message.trip.to].map(Place::node) == [link.from, link.to].map(Some)
        };
        if !link.cut && script.messages.iter().any(is_lost_here) {
            continue;
        }
        draw_cut(canvas, route, [a, b]);
    }
}

/// Draws a link as cut, in place of its wire. `a` is the smaller of its ends.
pub(crate) fn draw_cut(canvas: &mut Canvas<'_>, route: Route, [a, b]: [NodeId; 2]) {
    let is_whole = |item: &Item| {
        item.key.starts_with("link ")
            && matches!(item.shapes[0].form, Form::Curve(path) if path.has_ends_of(&route.path))
    };
    canvas.picture.items.retain(|item| !is_whole(item));
    let cross = fault_point(canvas, route, [a, b]);
    canvas.cuts.push(([a, b], cross));
    canvas.wires.push(route.path);
    let mut shapes = vec![Shape::curve(route.path, Paint::Bad, stroke::THIN).dashed()];
    shapes.extend(cut_sign(cross, route.path.until(route.path.nearest(cross).max(0.01)).heading()));
    canvas.add(format!("cut {a} {b}"), Layer::Marker, None, shapes);
    let label = canvas.stage.fill("link", &[("a", canvas.name(a)), ("b", canvas.name(b))]);
    canvas.explain(Place::Scene, |_| label.clone());
    canvas.target(Hit::Link(a, b), Rect::around(cross, SIGN, SIGN).grow(space::TIGHT), label);
}

/// One card can stand for all controllers or for the ensemble, and a split cuts every broker off from some of those.
/// A broker has lost that card only if it cannot reach a majority.
fn is_cut_from_card(canvas: &Canvas<'_>, view: &ClusterView, a: NodeId, b: NodeId) -> bool {
    let is_pooled = |node: NodeId| {
        node.kind() == NodeKind::ZooKeeper
            || (node.kind() == NodeKind::Controller && canvas.own(node).is_none())
    };
    let Some((server, other)) = [(a, b), (b, a)].into_iter().find(|ends| is_pooled(ends.0)) else {
        return true;
    };
    let peers = servers(view).filter(|peer| peer.kind() == server.kind());
    2 * peers.clone().filter(|peer| is_cut(view, other, *peer)).count() >= peers.count()
}

/// Where the fault of a link is drawn.
pub(crate) fn fault_point(canvas: &Canvas<'_>, route: Route, [a, b]: [NodeId; 2]) -> Point {
    let own = canvas.tracks.fault_point(canvas, Trip { from: a.into(), to: b.into(), track: Track::Link });
    own.unwrap_or_else(|| route.path.at(f64::midpoint(route.entry, route.exit)))
}
