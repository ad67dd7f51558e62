//! A message in motion. Its token lights the wire as it goes, and leaves an arrowhead.

use super::words::LitWire;
use crate::arrow::ArrowId;
use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::handles::Handles;
use crate::parts::token::{self, ARROWHEAD};
use crate::parts::tracks::{Delivery, Route, SIGN, Shipment, Way};
use crate::parts::{links, stranded, tier};
use crate::picture::icons::ARROW;
use crate::picture::layout::stroke;
use crate::picture::place::Place;
use crate::picture::timing::{ease, within};
use crate::picture::{Form, Item, Layer, Shape};
use crate::script::{Message, Phase, Script, Token};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::sort::Order;

/// The length of an arrowhead. It emerges from the sender over this distance.
const ARROWHEAD_LENGTH: f64 = 11.0;
/// The part of a beat in which a request gives way to its response, before that leaves.
const HANDOVER: f64 = 0.03;

/// A message on its route.
#[derive(Clone, Debug)]
pub(crate) struct Flight {
    pub(super) message: Message,
    id: Option<ArrowId>,
    /// Its path before the beat's change, which differs if one of its ends moves.
    initial_path: Curve,
    route: Route,
    /// The fraction of the route that it covers.
    reach: f64,
    /// The part of the beat in which it travels.
    pub(super) span: (f64, f64),
    /// The phase of the response that takes over its wire.
    until: Option<Phase>,
    /// The token and its area, around the origin.
    token: Vec<Shape>,
    size: Rect,
    /// The path of a record, which continues from the wire into the logs.
    delivery: Option<Way>,
}

/// How far a beat has come.
#[derive(Clone, Copy, Debug)]
pub(super) struct Moment {
    pub(super) progress: f64,
    /// The fraction of the beat's change that is shown, and of the moves within that change.
    pub(super) changed: f64,
    pub(super) moved: f64,
}

/// The messages of a script of which the scene draws both ends. Those that share a route are drawn once.
pub(crate) fn flights(script: &Script, start: &Canvas<'_>, end: &Canvas<'_>) -> Vec<Flight> {
    let mut messages: Vec<(usize, &Message)> = script.messages.iter().enumerate().collect();
    // Where answers share a track, a granted vote is drawn over a refusal.
    messages.order_by(|(_, message)| message.token == Token::Yes);
    let mut flights: Vec<Flight> = Vec::new();
    for (index, message) in messages {
        let Some(route) = end.route(message.trip) else { continue };
        let is_twin = |other: &Flight| other.route == route && other.message.phase == message.phase;
        if flights.iter().any(is_twin) {
            continue;
        }
        let reply = script.messages.iter().find(|reply| replaces(end, reply, message, route));
        let mut flight = Flight {
            id: message.arrow.map(|_| ArrowId::new(index)),
            initial_path: start.route(message.trip).unwrap_or(route).path,
            reach: reach(end, message, route),
            until: reply.map(|reply| reply.phase),
            ..Flight::new(message.clone(), route)
        };
        flight.add_token(start, end);
        flights.push(flight);
    }
    for &replacement in &script.replacements {
        let path = end.tracks.replacement(end, replacement);
        flights.extend(path.map(|path| Flight::new(replacement.arrow(), Route::along(path))));
    }
    flights
}

/// The opacity of something that a response of this phase replaces.
pub(super) fn opacity_until(reply: Option<Phase>, progress: f64) -> f64 {
    reply.map_or(1.0, |phase| 1.0 - within(progress, (phase.span().0 - HANDOVER, phase.span().0)))
}

/// The fraction of its route that a message covers. A lost one stops at the cut.
fn reach(canvas: &Canvas<'_>, message: &Message, route: Route) -> f64 {
    if !message.is_lost {
        return if message.is_delayed { route.exit } else { 1.0 };
    }
    let ends = [message.trip.from, message.trip.to].map(Place::node);
    if let Some((_, cross)) =
        canvas.cuts.iter().find(|cut| cut.0.iter().all(|end| ends.contains(&Some(*end))))
    {
        return route.path.nearest(*cross).max(route.entry).min(route.exit);
    }
    let is_sender_isolated = ends[0].is_some_and(|node| canvas.isolated.contains(&node));
    if is_sender_isolated || message.trip.from == Place::Store { route.entry } else { route.exit }
}

/// Whether a reply takes the place of a request, because they have one wire or too little room for two.
fn replaces(canvas: &Canvas<'_>, reply: &Message, request: &Message, route: Route) -> bool {
    if reply.trip.to != request.trip.from {
        return false;
    }
    let has_one_track = !canvas.conventions.has_two_tracks_from_controllers
        && request.trip.from.node().is_some_and(|node| node.kind() == NodeKind::Controller);
    let shares_wire = || canvas.route(reply.trip).is_some_and(|back| back.path.has_ends_of(&route.path));
    match (request.phase, reply.phase) {
        (Phase::Question, Phase::Answer) => true,
        (Phase::Request, Phase::Response) => canvas.narrow || has_one_track || shares_wire(),
        _ => false,
    }
}

impl Flight {
    /// An arrow without a token.
    fn new(message: Message, route: Route) -> Flight {
        Flight {
            span: message.phase.span(),
            message,
            id: None,
            initial_path: route.path,
            route,
            reach: 1.0,
            until: None,
            token: Vec::new(),
            size: Rect::around(Point::default(), SIGN, SIGN),
            delivery: None,
        }
    }

    /// A message that has the whole motion to itself, in a picture that does not change meanwhile.
    pub(super) fn alone(canvas: &Canvas<'_>, message: Message, route: Route) -> Flight {
        let reach = reach(canvas, &message, route);
        let mut flight = Flight { span: (0.0, 1.0), reach, ..Flight::new(message, route) };
        flight.add_token(canvas, canvas);
        flight.delivery.take_if(|_| flight.message.is_lost);
        flight
    }

    fn add_token(&mut self, start: &Canvas<'_>, end: &Canvas<'_>) {
        let Message { token, tone, .. } = self.message;
        let delivery = self.find_delivery(start, end);
        self.delivery = delivery.map(|delivery| delivery.path);
        if let Some((load, size)) = self.message.load().zip(delivery.and_then(|delivery| delivery.size)) {
            self.size = size;
            self.token = token::load(end, load, size, tone);
        } else if delivery.is_some() || self.route.path.length() >= SIGN + ARROWHEAD_LENGTH {
            self.token = token::sign(end, token, tone);
        }
        if let Some(&Shape { form: Form::Box(area, _), .. }) = self.token.first() {
            self.size = Rect::around(Point::default(), area.w, self.size.h);
        }
    }

    fn find_delivery(&self, start: &Canvas<'_>, end: &Canvas<'_>) -> Option<Delivery> {
        let offset = self.message.load()?.offset();
        let cell_at = |place| match place {
            Place::Replica(replica) => start.cell(replica, offset?),
            Place::Store => tier::segment_area(end, offset?),
            _ => None,
        };
        let trip = self.message.trip;
        start
            .tracks
            .delivery(start, Shipment { trip, from_cell: cell_at(trip.from), to_cell: cell_at(trip.to) })
    }

    pub(super) fn wire(&self, index: usize) -> LitWire<'_> {
        LitWire {
            index,
            trip: self.message.trip,
            path: self.route.path,
            token: self.size,
            label: self.message.label.as_ref(),
            is_speech: true,
            is_lost: self.message.is_lost,
        }
    }

    /// Where its token ends its journey.
    pub(super) fn arrival(&self) -> Point {
        self.route.path.at(self.route.exit)
    }

    /// Its wire before the beat's change.
    pub(super) fn initial_wire(&self, index: usize) -> LitWire<'_> {
        LitWire { path: self.initial_path, ..self.wire(index) }
    }

    /// Whether the beat's change moves one of its ends.
    pub(super) fn has_moving_wire(&self) -> bool {
        self.initial_path != self.route.path
    }

    /// The fraction of `path` that is lit, and the centre of the token while it can be seen.
    fn advance(&self, path: Curve, progress: f64) -> (f64, Option<Point>) {
        let travelled = ease(within(progress, self.span));
        let has_left = self.message.has_left;
        let head_start = if has_left { stranded::resting_point(self.route).min(self.reach) } else { 0.0 };
        if travelled <= 0.0 && !has_left {
            return (0.0, None);
        }
        if let Some(delivery) = self.delivery {
            let first = if has_left { delivery.nearest(self.initial_path.at(head_start)) } else { 0.0 };
            let along = first + travelled * (1.0 - first);
            let at = delivery.at(along);
            // Inside a node, a record can be nearer to the middle of its wire than to the end that it uses.
            let lit = if travelled >= 1.0 || along > delivery.nearest(self.initial_path.end()) {
                1.0
            } else if along < delivery.nearest(self.initial_path.at(0.0)) {
                0.0
            } else {
                self.initial_path.nearest(at)
            };
            return (lit, Some(at));
        }
        let along = head_start + travelled * (self.reach - head_start);
        let is_visible =
            !self.token.is_empty() && (travelled < 1.0 || (self.message.is_delayed && !self.message.is_lost));
        if !is_visible {
            return (along, None);
        }
        let lit = along.max(self.route.entry);
        (lit, Some(path.at(lit.min(self.route.exit))))
    }

    /// The area of its token, while that travels.
    pub(super) fn token_area(&self, progress: f64) -> Option<Rect> {
        if progress > self.span.1 {
            return None;
        }
        Some(Rect::around(self.advance(self.route.path, progress).1?, self.size.w, self.size.h))
    }

    /// Its lit wire and its token. `tokens` has the areas of those that are drawn already.
    pub(super) fn items(
        &self,
        index: usize,
        moment: Moment,
        tokens: &mut Vec<Rect>,
        handles: &mut Handles,
    ) -> Vec<Item> {
        let Moment { progress, changed, moved } = moment;
        if progress <= self.span.0 && !self.message.has_left {
            return Vec::new();
        }
        let path = self.initial_path.towards(self.route.path, moved);
        let (along, position) = self.advance(path, progress);
        let trail = path.until(along);
        let opacity = opacity_until(self.until, progress);
        let item = |key, layer, shapes| Item {
            title: self.message.api,
            opacity,
            ..Item::new(key, layer, None, shapes)
        };
        let mut items =
            vec![item(format!("flight {index} trail"), Layer::Trail, self.trail(trail, progress))];
        if let Some(shift) = position {
            let is_handed_over =
                progress >= self.span.1 && self.message.trip.to.node().is_some_and(NodeId::is_client);
            let token = match self.delivery {
                Some(_) if is_handed_over => {
                    item(format!("parcel {index}"), Layer::Front, self.token.clone()).faded(0.0)
                }
                // The stored record appears under it.
                Some(_) => item(format!("parcel {index}"), Layer::Front, self.token.clone())
                    .faded(1.0 - within(changed, (0.8, 1.0))),
                None => item(format!("flight {index} token"), Layer::Front, self.token.clone()),
            };
            // Where too many messages share a wire to take turns, one token stands for those that touch it.
            let area = Rect::around(shift, self.size.w, self.size.h);
            if token.opacity == 0.0 {
                items.push(Item { shift, ..token });
            } else if tokens.iter().all(|other| !other.overlaps(&area)) {
                tokens.push(area);
                items.push(Item { shift, ..token });
            }
        }
        if let Some(id) = self.id
            && opacity > 0.0
        {
            handles.line(id, trail);
            handles.sign(
                id,
                match position {
                    Some(at) if progress < self.span.1 || self.message.is_delayed => at,
                    _ => trail.at(0.5),
                },
            );
        }
        items
    }

    fn trail(&self, trail: Curve, progress: f64) -> Vec<Shape> {
        let Message { tone, trip, is_lost, is_delayed, .. } = self.message;
        let line = Shape::curve(trail, tone, stroke::THICK);
        // A solid line to a partition that was given up would look like an assignment.
        let is_dashed = is_lost || is_delayed || matches!(trip.to, Place::Partition(_));
        let mut shapes = vec![if is_dashed { line.dashed() } else { line }];
        if is_lost && progress >= self.span.1 {
            shapes.extend(links::cut_sign(trail.end(), trail.heading()));
        } else {
            let scale = ARROWHEAD * (trail.length() / ARROWHEAD_LENGTH).min(1.0);
            shapes.push(Shape::new(Form::Icon(ARROW, trail.end(), scale, trail.heading()), tone));
        }
        shapes
    }
}
