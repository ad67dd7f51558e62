//! The wires between the store and the brokers, between brokers, and between controllers.
//!
//! A broker's wire leaves its figure nearly level, with its words above and below it. Close to the store, it curves to
//! the row that its message concerns. On a phone, the wires share a trunk to the right of everything.

use super::Context;
use super::plan::Plan;
use super::ports::{Concern, Ports};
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
use kraftscope_core::znode::Path;

/// The distance from a wire to its words, which lets a token pass.
const CLEARANCE: f64 = SIGN / 2.0 + 1.0;
/// The further distances that words try if a curve is in their way: the near ones first, even if they have to wrap.
const DETOURS: [[f64; 3]; 2] = [[0.0, 8.0, 18.0], [30.0, 44.0, 60.0]];
/// The part of the gutter that words may take, and the part for a second attempt on more lines.
const LABEL_SHARES: [f64; 2] = [0.86, 0.5];
/// How far an arc between brokers reaches into the gutter, as a part of the distance between them.
const PUSH_REACH: f64 = 0.62;
/// How far below the controllers' bars their messages turn at most.
const VOTER_DEPTH: f64 = 24.0;

#[derive(Debug)]
pub(super) struct Routes {
    gutter: Rect,
    /// Each broker that is drawn, with the ends of its wire at itself and at the store.
    brokers: Vec<(NodeId, [Point; 2])>,
    /// The brokers whose message in this beat is for a controller itself, and concerns no row.
    requesters: Vec<NodeId>,
    /// The lower end of each controller's bar.
    voters: Vec<(NodeId, Point)>,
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
        sockets: &[(NodeId, Point)],
        ports: Ports,
    ) -> Routes {
        let view = context.scene.view;
        let is_cut_off = |node: &NodeId| {
            let cut = view.zookeepers.iter().filter(|it| network::is_broken(view, *node, it.id));
            2 * cut.count() > view.zookeepers.len()
        };
        // Without a message about a row, a wire shows where the broker's log ends, or leads to its registration.
        let port = |broker: NodeId| {
            let concern = context.focus.ends.iter().find(|end| end.0 == broker).map(|end| &end.1);
            let y = match (concern, &context.metadata.store, context.metadata.copy(broker)) {
                (None, Store::Log(_), Some(copy)) => ports.level(copy.fetched),
                _ => ports.area(concern.unwrap_or(&Concern::Znode(Path::BrokerIds))).middle().y,
            };
            Point::new(plan.gutter.x, y)
        };
        let is_requester = |broker: &NodeId| {
            let mut trips = context.scene.script.messages.iter().map(|message| message.trip);
            context.focus.ends.iter().all(|end| end.0 != *broker)
                && trips.any(|trip| trip.from.node() == Some(*broker) && is_store(trip.to))
        };
        Routes {
            gutter: plan.gutter,
            cut_off: sockets.iter().map(|(node, _)| *node).filter(is_cut_off).collect(),
            brokers: sockets.iter().map(|&(node, socket)| (node, [socket, port(node)])).collect(),
            requesters: sockets.iter().map(|(node, _)| *node).filter(is_requester).collect(),
            voters: ports.voters,
            controller: match &context.metadata.store {
                Store::Log(log) => Some(log.owner),
                Store::Tree(_) => controller_broker(view),
            },
            has_zookeeper: !view.zookeepers.is_empty(),
        }
    }

    /// The wire from each broker to the store.
    pub(super) fn standing_wires(&self) -> impl Iterator<Item = (NodeId, Curve)> {
        self.brokers.iter().map(|&(node, ends)| (node, self.to_store(ends)))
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

    fn ends(&self, place: Place) -> Option<[Point; 2]> {
        self.brokers.iter().find(|broker| Some(broker.0) == place.node()).map(|broker| broker.1)
    }

    /// The steeper a wire is, the closer to the store it turns, which leaves the brokers' side of the gutter to words.
    fn to_store(&self, [socket, port]: [Point; 2]) -> Curve {
        let width = self.gutter.w;
        let steepness = ((socket.y - port.y).abs() / width).min(1.7);
        let turn = Point::new(port.x + width * (0.12 - 0.22 * steepness), socket.y);
        Curve::Smooth([socket, turn, port.by(width * 0.4, 0.0), port])
    }

    /// A broker's wire to the store, or to the figure of the controller that it asks. That passes above the others.
    fn path_of_broker(&self, canvas: &Canvas<'_>, trip: Trip, ends: [Point; 2]) -> Curve {
        let is_request =
            trip.track != Track::Link && trip.from.node().is_some_and(|node| self.requesters.contains(&node));
        let Some(figure) = canvas.figure(trip.to).filter(|figure| is_request && figure.x < self.gutter.x)
        else {
            return self.to_store(ends);
        };
        let socket = ends[0];
        if self.voters.last().is_some_and(|last| Some(last.0) == trip.to.node()) {
            return self.to_store([socket, figure.at(1.0, 0.5)]);
        }
        let turn = Point::new(self.gutter.x + space::WIDE, figure.y - space::LOOSE);
        let end = figure.at(0.9, 0.15);
        Curve::bends(&[
            socket,
            Point::new(turn.x, socket.y),
            turn,
            Point::new(end.x + space::WIDE, turn.y),
            end,
        ])
    }

    /// The position of the phone's trunk.
    fn trunk(&self) -> f64 {
        self.gutter.right() - CLEARANCE
    }

    fn between_voters(&self, trip: Trip) -> Option<Route> {
        let foot = |place: Place| {
            self.voters.iter().find(|voter| Some(voter.0) == place.node()).map(|voter| voter.1)
        };
        let (from, to) = foot(trip.from).zip(foot(trip.to))?;
        let pull = (space::LOOSE + (from.x - to.x).abs() / 6.0).min(VOTER_DEPTH) * 4.0 / 3.0;
        Some(Route::along(Curve::Smooth([from, from.by(0.0, pull), to.by(0.0, pull), to])))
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
        let (path, [from, to]) = match ends.map(|place| self.ends(place)) {
            [Some([from, _]), Some([to, _])] => {
                let reach = ((from.y - to.y).abs() * PUSH_REACH).min(self.gutter.w - SIGN);
                (Curve::bow(from, to, -reach), [from, to])
            }
            [Some(ends), None] if is_store(trip.to) => (self.path_of_broker(canvas, trip, ends), ends),
            [None, Some(ends)] if is_store(trip.from) => {
                let request = Trip { from: trip.to, to: trip.from, ..trip };
                (self.path_of_broker(canvas, request, ends).reversed(), [ends[1], ends[0]])
            }
            _ if canvas.narrow => return None,
            _ => return self.between_voters(trip),
        };
        let [first, second] = [from, to].map(|end| Point::new(self.trunk(), end.y));
        Some(Route::along(if canvas.narrow { Curve::bends(&[from, first, second, to]) } else { path }))
    }

    /// A request's words are above its wire and a response's below it, unless a curve leaves no room there.
    fn label_areas(&self, canvas: &Canvas<'_>, trip: Trip) -> Vec<LabelArea> {
        let mut areas = Vec::new();
        let Some([socket, _]) = self.ends(trip.to).or_else(|| self.ends(trip.from)) else { return areas };
        if canvas.narrow {
            return areas;
        }
        let is_push_from_above = self.ends(trip.from).is_some_and(|[sender, _]| sender.y < socket.y);
        let side = if trip.track == Track::Response || is_push_from_above { 1.0 } else { -1.0 };
        for (detours, share) in DETOURS.iter().flat_map(|detours| LABEL_SHARES.map(|share| (detours, share)))
        {
            // A response chooses first, so it takes its request's side only as a last resort.
            let may_cross = trip.track != Track::Response || (detours[0] > 0.0 && share < LABEL_SHARES[0]);
            let offsets = detours.map(|detour| side * (CLEARANCE + detour));
            for offset in offsets.into_iter().chain(may_cross.then_some(-side * CLEARANCE)) {
                let focus = socket.by(-space::LOOSE, offset);
                let height = canvas.fonts.label_height(3).copysign(offset);
                let corner =
                    self.gutter.nearest(socket.by(-share * self.gutter.w - space::LOOSE, offset + height));
                areas.push(LabelArea { area: Rect::spanning(focus, corner), focus });
            }
        }
        areas
    }

    /// Wires converge near the store and share a trunk on a phone, so a fault is at the broker that loses its metadata.
    fn fault_point(&self, canvas: &Canvas<'_>, trip: Trip) -> Option<Point> {
        let mut places = [trip.from, trip.to];
        if trip.from.node() == self.controller {
            places.reverse();
        }
        let ends = places.into_iter().find_map(|place| self.ends(place))?;
        if canvas.narrow {
            return Some(Point::new(self.trunk(), ends[0].y));
        }
        let path = self.to_store(ends);
        places.into_iter().any(is_store).then(|| path.at(self.gutter.w * 0.4 / path.length()))
    }
}
