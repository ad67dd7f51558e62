//! Draws the messages and records of a script on their tracks.

use crate::arrow::ArrowId;
use crate::canvas::Canvas;
use crate::geometry::{Curve, Point, Rect};
use crate::handles::Handles;
use crate::icons::{self, ARROW, RECORD};
use crate::layout::{space, stroke};
use crate::parts::{self, Look};
use crate::picture::{Form, Item, Layer, Shape};
use crate::place::Place;
use crate::script::{Badge, Load, Message, Phase, Script, Transfer};
use crate::timing::{ease, within};
use crate::token::{ARROWHEAD, ICON, badge, outlined};
use crate::tracks::{Route, SIGN, Shipment};
use crate::{links, stranded, tier};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind};

/// The length of an arrowhead. It emerges from the sender over this distance.
const ARROWHEAD_LENGTH: f64 = 11.0;
/// The part of a beat between two records on one track.
const HEADWAY: f64 = 0.03;
/// The part of a beat in which a question gives way to the answers.
const HANDOVER: (f64, f64) = (0.55, 0.7);

/// A message on its route.
#[derive(Clone, Debug)]
pub(crate) struct Flight {
    message: Message,
    id: Option<ArrowId>,
    /// Its path before the beat's change, which differs if one of its ends moves.
    initial_path: Curve,
    route: Route,
    /// The fraction of the route that it covers.
    reach: f64,
    /// Whether it is a question that the answers to its sender replace.
    is_answered: bool,
    /// Its sign, around the origin.
    badge: Vec<Shape>,
}

/// A record on its path.
#[derive(Clone, Debug)]
pub(crate) struct Parcel {
    /// The message that carries it.
    id: Option<ArrowId>,
    path: Curve,
    span: (f64, f64),
    /// The distance that its train covers before it leaves, and in all.
    wait: f64,
    journey: f64,
    /// The record, around the origin.
    shapes: Vec<Shape>,
}

/// The messages of a script of which the scene draws both ends. Those that share a route are drawn once.
pub(crate) fn flights(script: &Script, start: &Canvas<'_>, end: &Canvas<'_>) -> Vec<Flight> {
    let mut flights: Vec<Flight> = Vec::new();
    // Where answers share a track, a granted vote is drawn over a refusal.
    let (grants, others): (Vec<Message>, Vec<Message>) =
        script.messages.iter().partition(|message| message.badge == Badge::Yes);
    for mut message in others.into_iter().chain(grants) {
        let Some(route) = end.route(message.trip) else { continue };
        // A candidate's answer to a rival takes the same chord as its own question.
        let is_answer = |message: &Message| message.phase == Phase::Answer;
        if flights
            .iter()
            .any(|other| other.route == route && is_answer(&other.message) == is_answer(&message))
        {
            continue;
        }
        // Answers that leave one port together have one sign there.
        let sign = |route: Route| Rect::around(route.path.at(route.entry), SIGN, SIGN);
        let is_twin = |other: &Flight| {
            other.message.trip.from == message.trip.from
                && !other.badge.is_empty()
                && sign(other.route).contains(sign(route).middle())
        };
        let fits = match message.badge {
            Badge::Icon(_) => route.path.length() >= SIGN + 2.0 * ARROWHEAD_LENGTH,
            _ => !flights.iter().any(is_twin),
        };
        if !fits {
            message.badge = Badge::None;
        }
        let is_sender_isolated = message.trip.from.node().is_some_and(|node| end.isolated.contains(&node));
        let fails_at_sender = is_sender_isolated || message.trip.from == Place::Store;
        let reach = match (message.is_lost, fails_at_sender) {
            (false, _) if message.is_delayed => route.exit,
            (false, _) => 1.0,
            (true, true) => route.entry,
            (true, false) => route.exit,
        };
        let initial_path = start.route(message.trip).unwrap_or(route).path;
        let is_tight = end.narrow
            || (end.stage.subject == Subject::METADATA
                && message.trip.from.node().is_some_and(|node| node.kind() == NodeKind::Controller));
        let is_answered = script.messages.iter().any(|answer| replaces(answer, &message, is_tight));
        flights.push(Flight {
            id: script.arrow_on(message.trip, message.phase),
            message,
            initial_path,
            route,
            reach,
            is_answered,
            badge: badge(end, message.badge, message.tone),
        });
    }
    for &replacement in &script.replacements {
        let Some(path) = end.tracks.replacement(end, replacement) else { continue };
        let message = replacement.arrow();
        flights.push(Flight {
            id: None,
            is_answered: false,
            message,
            initial_path: path,
            route: Route::along(path),
            reach: 1.0,
            badge: Vec::new(),
        });
    }
    flights
}

/// Whether an answer takes the place of a question. A narrow gutter does not have space for a request and its response.
fn replaces(answer: &Message, question: &Message, is_narrow: bool) -> bool {
    let phases = (question.phase, answer.phase);
    let is_pair = phases == (Phase::Question, Phase::Answer)
        || (is_narrow && phases == (Phase::Request, Phase::Response));
    is_pair && answer.trip.to == question.trip.from
}

impl Flight {
    /// Its items at `progress` of the beat, when its ends have made the fraction `moved` of their own moves.
    pub(crate) fn items(&self, index: usize, progress: f64, moved: f64, handles: &mut Handles) -> Vec<Item> {
        let Message { tone, phase, .. } = self.message;
        let travelled = ease(within(progress, phase.span()));
        if travelled <= 0.0 && !self.message.has_left {
            return Vec::new();
        }
        let path = self.initial_path.towards(self.route.path, moved);
        let head_start =
            if self.message.has_left { stranded::resting_point(self.route).min(self.reach) } else { 0.0 };
        let along = head_start + travelled * (self.reach - head_start);
        let trail = path.until(along);
        let line = Shape::curve(trail, tone, stroke::MEDIUM);
        // A solid line to a partition that was given up would look like an assignment.
        let is_dashed = self.message.is_lost
            || self.message.is_delayed
            || matches!(self.message.trip.to, Place::Partition(_));
        let mut shapes = vec![if is_dashed { line.dashed() } else { line }];
        let is_stopped = self.message.is_lost && travelled >= 1.0;
        if is_stopped {
            shapes.extend(links::cut_sign(trail.end()));
        } else {
            let scale = ARROWHEAD * (trail.length() / ARROWHEAD_LENGTH).min(1.0);
            shapes.push(Shape::new(Form::Icon(ARROW, trail.end(), scale, trail.heading()), tone));
        }
        let item = |part: &str, layer, shapes| Item {
            title: self.message.api,
            opacity: if self.is_answered { 1.0 - within(progress, HANDOVER) } else { 1.0 },
            ..Item::new(format!("flight {index} {part}"), layer, None, shapes)
        };
        let mut items = vec![item("trail", Layer::Trail, shapes)];
        let Route { entry, exit, .. } = self.route;
        let position = match self.message.badge {
            // A crown halfway would seem to belong to whichever broker it is passing.
            Badge::Icon(icons::CROWN) => entry + travelled * (exit - entry - SIGN / path.length()).max(0.0),
            Badge::Icon(_) if self.message.has_left => head_start,
            // Any other icon stays halfway, where it hides neither the arrowhead nor the sign of a loss.
            Badge::Icon(_) => entry + travelled * (exit - entry) / 2.0,
            _ => entry,
        };
        if !self.badge.is_empty() && along > entry {
            items.push(Item { shift: path.at(position), ..item("token", Layer::Front, self.badge.clone()) });
        }
        if let Some(id) = self.id
            && items[0].opacity > 0.0
        {
            handles.line(id, trail);
            handles.sign(id, if items.len() > 1 { path.at(position) } else { trail.at(0.5) });
        }
        items
    }
}

/// The records of a script that the scene shows travelling.
pub(crate) fn parcels(script: &Script, start: &Canvas<'_>, end: &Canvas<'_>) -> Vec<Parcel> {
    let mut parcels = Vec::new();
    for transfers in script.transfers.chunk_by(|a, b| a.trip == b.trip && a.followers > b.followers) {
        let mut train: Vec<Parcel> =
            transfers.iter().filter_map(|transfer| parcel(script, transfer, start, end)).collect();
        let is_client = |place: Place| place.node().is_some_and(NodeId::is_client);
        let Transfer { trip, phase, .. } = transfers[0];
        if is_client(trip.to) {
            // A consumer gets the oldest record first, wherever that is in its row.
            let pitch = train.iter().map(Parcel::width).fold(0.0, f64::max) + space::TIGHT;
            couple(&mut train, pitch, phase);
        } else if is_client(trip.from) {
            // A batch keeps the distances that its records will have in the log.
            couple(&mut train, 0.0, phase);
        }
        parcels.append(&mut train);
    }
    parcels
}

/// Gives the records on one track the same speed, so that none covers another. They arrive `pitch` apart.
fn couple(train: &mut [Parcel], pitch: f64, phase: Phase) {
    let lead = |index: usize, parcel: &Parcel| parcel.path.length() - index as f64 * pitch;
    let longest = train.iter().enumerate().map(|(index, parcel)| lead(index, parcel)).fold(0.0, f64::max);
    let journey = longest + train.len().saturating_sub(1) as f64 * pitch;
    for (index, parcel) in train.iter_mut().enumerate() {
        parcel.wait = longest - lead(index, parcel);
        parcel.journey = journey;
        parcel.span = phase.span();
    }
}

fn parcel(script: &Script, transfer: &Transfer, start: &Canvas<'_>, end: &Canvas<'_>) -> Option<Parcel> {
    let offset = transfer.load.offset();
    let cell_at = |place| match place {
        Place::Replica(replica) => start.cell(replica, offset?),
        Place::Store => tier::segment_area(end, offset?),
        _ => None,
    };
    let trip = transfer.trip;
    let shipment = Shipment { trip, from_cell: cell_at(trip.from), to_cell: cell_at(trip.to) };
    let mut delivery = start.tracks.delivery(start, shipment)?;
    let has_left = script.messages.iter().any(|message| message.trip == trip && message.has_left);
    let route = start.route(trip).filter(|_| has_left && shipment.to_cell.is_some());
    if let Some(route) = route {
        let corners =
            [route.path.at(stranded::resting_point(route)), route.path.at(route.exit), delivery.path.end()];
        delivery.path = Curve::bends(&corners);
    }
    let shapes = match (delivery.size, &transfer.load) {
        (None, _) => vec![Shape::icon(RECORD, Point::default(), ICON, transfer.tone)],
        (Some(area), load) if let Some(own) = start.tracks.load(start, load, area, transfer.tone) => own,
        (Some(_), Load::Partition(_)) => return None,
        (Some(area), Load::Record { cell, is_committed }) => {
            let look = Look { committed: *is_committed, ..Look::default() };
            outlined(parts::record(start, area, cell, look), area, transfer.tone)
        }
        (Some(area), Load::Segment(records)) => tier::parcel(end, *records, area),
    };
    let (departure, arrival) = transfer.phase.span();
    let span = (if route.is_some() { 0.0 } else { departure }, arrival - transfer.followers as f64 * HEADWAY);
    let id = script.arrow_on(trip, transfer.phase);
    Some(Parcel { id, path: delivery.path, span, wait: 0.0, journey: delivery.path.length(), shapes })
}

impl Parcel {
    fn width(&self) -> f64 {
        match self.shapes[0].form {
            Form::Box(area, _) => area.w,
            _ => SIGN,
        }
    }

    pub(crate) fn item(&self, index: usize, progress: f64, handles: &mut Handles) -> Option<Item> {
        let travelled = ease(within(progress, self.span)) * self.journey - self.wait;
        if progress <= self.span.0 || travelled < 0.0 {
            return None;
        }
        let shift = self.path.at((travelled / self.path.length().max(1.0)).min(1.0));
        if let Some(id) = self.id
            && progress < self.span.1
        {
            handles.sign(id, shift);
        }
        Some(Item { shift, ..Item::new(format!("parcel {index}"), Layer::Cargo, None, self.shapes.clone()) })
    }
}
