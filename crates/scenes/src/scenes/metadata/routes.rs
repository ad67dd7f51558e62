//! The wires between the store and the brokers, between brokers, and between controllers.
//!
//! A broker's wire leaves the middle of its card, with its words above and below it. It then follows a trunk to the row
//! that its message concerns.

use super::Context;
use super::plan::Plan;
use super::ports::Ports;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::tracks::{LabelArea, Route, SIGN, Tracks};
use crate::picture::layout::space;
use crate::picture::place::Place;
use crate::script::{Track, Trip};
use crate::state::metadata::state::Store;
use crate::state::network;
use crate::state::servers::controller_broker;
use kraftscope_core::id::{NodeId, NodeKind};

/// The distance from the store to the trunk, which has room for an arrowhead.
const TRUNK_OFFSET: f64 = 22.0;
/// The distance from a wire to its words, which lets a token pass.
const CLEARANCE: f64 = SIGN / 2.0 + 1.0;
/// How far a wire between brokers reaches into the gutter.
const PUSH_DEPTH: f64 = 156.0;
/// How far below the controllers' bars their messages turn.
const VOTER_DEPTH: f64 = 20.0;

#[derive(Debug)]
pub(super) struct Routes {
    gutter: Rect,
    cards: Vec<(NodeId, Rect)>,
    /// The lower end of each controller's bar.
    voters: Vec<(NodeId, Point)>,
    /// The rows at which the brokers' wires end, and the row for every other broker.
    ends: Vec<(NodeId, Rect)>,
    sessions: Rect,
    /// The controller whose log is drawn, or the broker that is the controller.
    controller: Option<NodeId>,
    has_zookeeper: bool,
    /// The brokers that are cut off from most ZooKeeper servers.
    cut_off: Vec<NodeId>,
}

impl Routes {
    pub(super) fn new(
        context: &Context<'_>,
        plan: &Plan,
        cards: Vec<(NodeId, Rect)>,
        ports: Ports,
    ) -> Routes {
        let view = context.scene.view;
        let is_cut_off = |node: &NodeId| {
            let cut = view.zookeepers.iter().filter(|it| network::is_broken(view, *node, it.id));
            2 * cut.count() > view.zookeepers.len()
        };
        Routes {
            gutter: plan.gutter,
            cut_off: cards.iter().map(|(node, _)| *node).filter(is_cut_off).collect(),
            cards,
            ends: context.focus.ends.iter().map(|(node, row)| (*node, ports.area(row))).collect(),
            sessions: ports.sessions,
            voters: ports.voters,
            controller: match &context.metadata.store {
                Store::Log(log) => Some(log.owner),
                Store::Tree(_) => controller_broker(view),
            },
            has_zookeeper: !view.zookeepers.is_empty(),
        }
    }

    /// Whether cutting this link keeps metadata from one of its ends.
    fn is_vital(&self, ends: [Place; 2]) -> bool {
        let mut nodes = ends.into_iter().filter_map(Place::node);
        if nodes.clone().any(|node| node.kind() == NodeKind::ZooKeeper) {
            nodes.any(|node| self.cut_off.contains(&node))
        } else {
            nodes.any(|node| Some(node) == self.controller)
        }
    }

    fn card(&self, place: Place) -> Option<Rect> {
        self.cards.iter().find(|card| Some(card.0) == place.node()).map(|card| card.1)
    }

    /// The point on the store's edge at which a broker's wire ends.
    fn port(&self, broker: Place) -> Point {
        let own = self.ends.iter().find(|end| Some(end.0) == broker.node());
        Point::new(self.gutter.x, own.map_or(self.sessions, |end| end.1).middle().y)
    }

    fn trunk(&self, trip: Trip) -> f64 {
        let beside_store = self.gutter.x + TRUNK_OFFSET.min(self.gutter.w - CLEARANCE);
        if is_store(trip.from) || is_store(trip.to) {
            beside_store
        } else {
            beside_store.max(self.gutter.right() - PUSH_DEPTH)
        }
    }

    /// A cut link between two brokers joins the corners of their cards, because their wires to the store still work.
    fn broken_link(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<[Point; 4]> {
        if canvas.narrow || trip.track != Track::Link {
            return None;
        }
        let (from, to) = self.card(trip.from).zip(self.card(trip.to))?;
        let corner = |own: Rect, other: Rect| own.inset(0.0, space::LOOSE).nearest(other.at(0.0, 0.5));
        let start = corner(from, to);
        let end = corner(to, from);
        Some([start, start.by(-space::LOOSE, 0.0), end.by(-space::LOOSE, 0.0), end])
    }

    fn between_voters(&self, trip: Trip) -> Option<Route> {
        let foot = |place: Place| {
            self.voters.iter().find(|voter| Some(voter.0) == place.node()).map(|voter| voter.1)
        };
        let (from, to) = foot(trip.from).zip(foot(trip.to))?;
        Some(Route::along(Curve::bends(&[from, from.by(0.0, VOTER_DEPTH), to.by(0.0, VOTER_DEPTH), to])))
    }
}

fn is_store(place: Place) -> bool {
    matches!(place, Place::Controllers | Place::ZooKeeper)
        || place.node().is_some_and(|node| matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper))
}

impl Tracks for Routes {
    fn route(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Route> {
        let ends = [trip.from, trip.to];
        let carries_metadata = self.has_zookeeper || ends.into_iter().any(is_store);
        if !carries_metadata
            || trip.from.node() == trip.to.node()
            || (trip.track == Track::Link && !self.is_vital(ends))
        {
            return None;
        }
        if let Some(corners) = self.broken_link(canvas, trip) {
            return Some(Route::along(Curve::bends(&corners)));
        }
        let side = if canvas.narrow { 1.0 } else { 0.0 };
        let [from, to] = match ends.map(|place| Some(self.card(place)?.at(side, 0.5))) {
            [Some(from), Some(to)] => [from, to],
            [Some(from), None] if is_store(trip.to) => [from, self.port(trip.from)],
            [None, Some(to)] if is_store(trip.from) => [self.port(trip.to), to],
            _ if canvas.narrow => return None,
            _ => return self.between_voters(trip),
        };
        let x = self.trunk(trip);
        Some(Route::along(Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to])))
    }

    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let Some(card) = self.card(trip.to).or_else(|| self.card(trip.from)) else { return Vec::new() };
        if canvas.narrow {
            return Vec::new();
        }
        let corner = Point::new(self.trunk(trip) + CLEARANCE, card.y);
        let mut beside = Rect::spanning(corner, card.at(0.0, 1.0)).inset(space::HAIR, -space::HAIR);
        let focus = beside.middle();
        let height = beside.h / 2.0 - CLEARANCE;
        let area =
            if trip.track == Track::Response { beside.cut_bottom(height) } else { beside.cut_top(height) };
        vec![LabelArea { area, focus }]
    }

    /// The trunk is shared, so a fault is on the leg of the broker that loses its metadata.
    fn fault_point(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Point> {
        if let Some([_, start, end, _]) = self.broken_link(canvas, trip) {
            return Some(if trip.from.node() == self.controller { end } else { start });
        }
        let mut ends = [trip.from, trip.to];
        ends.sort_by_key(|end| end.node() == self.controller);
        let card = ends.into_iter().find_map(|end| self.card(end))?;
        let x = if canvas.narrow { self.trunk(trip) } else { self.gutter.middle().x };
        Some(Point::new(x, card.middle().y))
    }
}
