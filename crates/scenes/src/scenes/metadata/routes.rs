//! The tracks between the store and the brokers, between brokers, and between controllers.

use super::Context;
use super::plan::Plan;
use crate::canvas::Canvas;
use crate::geometry::{Curve, Point, Rect};
use crate::metadata::state::Store;
use crate::network;
use crate::place::Place;
use crate::script::{Track, Trip};
use crate::servers::controller_broker;
use crate::tracks::{Gutter, Route, Tracks};
use kraftscope_core::id::{NodeId, NodeKind};

/// The distance of a request and of a response from the middle of a card.
pub(super) const TRACK_OFFSET: f64 = 7.0;
/// How far below the controllers' bars their messages turn.
const VOTER_DEPTH: f64 = 20.0;

#[derive(Debug)]
pub(super) struct Routes {
    gutter: Rect,
    cards: Vec<(NodeId, Rect)>,
    /// The lower end of each controller's bar.
    voters: Vec<(NodeId, Point)>,
    /// On a phone, the gutter beside the store and the cards.
    stacked: Vec<Gutter>,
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
        voters: Vec<(NodeId, Point)>,
    ) -> Routes {
        let view = context.scene.view;
        let mut stacked = Gutter::new(plan.gutter);
        stacked.connect(Place::Controllers, plan.store);
        stacked.connect(Place::ZooKeeper, plan.store);
        for (node, card) in &cards {
            stacked.connect(*node, *card);
        }
        let is_cut_off = |node: &NodeId| {
            let cut = view
                .zookeepers
                .iter()
                .filter(|it| network::is_cut(view, *node, it.id) || network::is_cut(view, it.id, *node));
            2 * cut.count() > view.zookeepers.len()
        };
        Routes {
            gutter: plan.gutter,
            cut_off: cards.iter().map(|(node, _)| *node).filter(is_cut_off).collect(),
            cards,
            voters,
            stacked: vec![stacked],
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

    /// A request and its response are nested, so that they do not cross.
    fn between_voters(&self, trip: Trip, offset: f64) -> Option<Curve> {
        let foot = |place: Place| {
            self.voters.iter().find(|voter| Some(voter.0) == place.node()).map(|voter| voter.1)
        };
        let (from, to) = foot(trip.from).zip(foot(trip.to))?;
        let outwards = (from.x - to.x).signum() * offset;
        let depth = VOTER_DEPTH + offset;
        Some(Curve::bends(&[
            from.by(outwards, 0.0),
            from.by(outwards, depth),
            to.by(-outwards, depth),
            to.by(-outwards, 0.0),
        ]))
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
        if canvas.narrow {
            return self.stacked.route(canvas, trip);
        }
        let offset = match trip.track {
            Track::Request => -TRACK_OFFSET,
            Track::Link => 0.0,
            Track::Response => TRACK_OFFSET,
        };
        let port = |place: Place| {
            self.cards
                .iter()
                .find(|card| Some(card.0) == place.node())
                .map(|card| card.1.at(0.0, 0.5).by(0.0, offset))
        };
        let path = match ends.map(port) {
            [Some(from), Some(to)] => {
                // A push has no response beside it, so it takes the middle track.
                let [from, to] = [from, to].map(|port| port.by(0.0, TRACK_OFFSET));
                let x = self.gutter.middle().x + offset + TRACK_OFFSET;
                let path = Curve::bends(&[from, Point::new(x, from.y), Point::new(x, to.y), to]);
                // A sign stays on the last leg, because labels lie on the way there.
                let corner = 1.0 - (to.x - x) / path.length();
                return Some(Route { entry: corner, ..Route::along(path) });
            }
            [Some(from), None] if is_store(trip.to) => {
                Curve::bends(&[from, Point::new(self.gutter.x, from.y)])
            }
            [None, Some(to)] if is_store(trip.from) => Curve::bends(&[Point::new(self.gutter.x, to.y), to]),
            _ => self.between_voters(trip, offset * 0.7)?,
        };
        Some(Route::along(path))
    }
}
