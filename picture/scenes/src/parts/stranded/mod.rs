//! Draws the messages of a failed sender at rest on their tracks.

mod strip;

use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::token::{self, ARROWHEAD};
use crate::parts::tracks::{Route, SIGN};
use crate::parts::{self, Look};
use crate::picture::icons::{self, ARROW, RECORD};
use crate::picture::layout::{radius, space, stroke};
use crate::picture::place::Place;
use crate::picture::{Form, Hit, Item, Layer, Paint, Shape};
use crate::script::{Message, Script, Token, Track, Trip};
use crate::state::partitions::record_value;
use crate::text::bold_width_of;
use crate::wire::{self, Payload, copied_record, flights, verdict};
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind, Offset, PacketId};
use kraftscope_core::sort::Order;
use kraftscope_core::view::{CellView, ClusterView, FlightView};
use kraftscope_words::Sign;

/// The most messages that are drawn.
const MAX_MESSAGES: usize = 12;
/// How far before the end of its track a message rests. Messages that share a track differ only in their ends.
const DISTANCE_TO_EXIT: f64 = 30.0;

/// The fraction of its route at which a message rests.
pub(crate) fn resting_point(route: Route) -> f64 {
    (route.exit - DISTANCE_TO_EXIT / route.path.length().max(1.0)).max(route.entry.midpoint(route.exit))
}

/// The trip and the offset of each copy of a single record.
pub(crate) fn loads(view: &ClusterView) -> Vec<(Trip, Offset)> {
    let load = |flight: &FlightView| {
        let offset = copied_record(view, flight)?.offset;
        let [from, to] = [flight.from, flight.to].map(|broker| Place::replica(flight.partitions[0], broker));
        let track = if flight.request { Track::Request } else { Track::Response };
        Some((Trip { from, to, track }, offset))
    };
    flights(view, Subject::Cluster).into_iter().filter_map(load).collect()
}

/// Draws the messages that the script does not move itself.
pub(crate) fn draw(canvas: &mut Canvas<'_>, view: &ClusterView, script: &Script, is_footer_free: bool) {
    let mut flights = flights(view, canvas.stage.subject);
    flights.retain(|flight| !script.messages.iter().any(|message| is_same(message, flight)));
    flights.order_by(|flight| Payload::of(flight));
    let mut unrouted = Vec::new();
    let mut taken: Vec<Rect> = Vec::new();
    for flight in flights.into_iter().take(MAX_MESSAGES) {
        let Some((_, route)) = flight_route(canvas, flight) else {
            unrouted.extend((Payload::of(flight) == Payload::Copy).then_some(flight));
            continue;
        };
        let (sign, tone) = match Payload::of(flight) {
            Payload::Copy => (Token::Icon(RECORD), Paint::Blue),
            Payload::Metadata if !flight.request => (Token::Icon(RECORD), Paint::Blue),
            Payload::Acknowledgement => (Token::Yes, Paint::Ok),
            _ if verdict(flight) == Some(true) => (Token::Yes, Paint::Ok),
            _ if verdict(flight) == Some(false) => (Token::No, Paint::Bad),
            _ => (Token::Icon(icons::payload(flight.api, flight.request).0), Paint::Blue),
        };
        let path = route.path;
        canvas.add(format!("message {} wire trail", flight.id), Layer::Trail, None, trail(path, tone));
        let record = copied_record(view, flight).and_then(|cell| record(canvas, cell, route));
        let (width, shapes) = record.unwrap_or_else(|| (SIGN, token::sign(canvas, sign, tone)));
        let shift =
            path.at(if matches!(sign, Token::Yes | Token::No) { route.entry } else { resting_point(route) });
        let area = Rect::around(shift, width, SIGN).grow(space::HAIR);
        if taken.iter().all(|other| !other.overlaps(&area)) {
            taken.push(area);
            add_token(canvas, flight, area, shapes);
        }
    }
    let hides_followers = matches!(
        canvas.stage.subject,
        Subject::Log(_) | Subject::Logs | Subject::Group(_) | Subject::Metadata
    );
    if hides_followers && is_footer_free && !canvas.stage.hidden.contains(&Sign::Brokers) {
        strip::draw(canvas, unrouted);
    }
}

/// Removes a message that is drawn in motion instead.
pub(crate) fn remove(canvas: &mut Canvas<'_>, id: PacketId) {
    let keys = [format!("wire {id}"), format!("message {id} wire trail")];
    canvas.picture.items.retain(|item| !keys.contains(&item.key));
}

/// The dotted arrow on which messages rest.
pub(super) fn trail(path: Curve, tone: Paint) -> Vec<Shape> {
    let head = Shape::new(Form::Icon(ARROW, path.end(), ARROWHEAD, path.heading()), tone);
    vec![Shape::curve(path, tone, stroke::MEDIUM).dotted(), head]
}

/// Adds a message that can be picked. Its shapes are around the origin.
pub(super) fn add_token(canvas: &mut Canvas<'_>, flight: &FlightView, area: Rect, shapes: Vec<Shape>) {
    let token = Item::new(format!("wire {}", flight.id), Layer::Front, None, shapes);
    canvas.picture.items.push(Item { shift: area.middle(), ..token });
    canvas.target(Hit::Flight(flight.id), area, describe(canvas, flight));
}

fn is_same(message: &Message, flight: &FlightView) -> bool {
    message.trip.from.node() == Some(flight.from) && message.trip.to.node() == Some(flight.to)
}

/// The width and the shapes of a record around the origin, if its track has room for it.
fn record(canvas: &Canvas<'_>, cell: &CellView, route: Route) -> Option<(f64, Vec<Shape>)> {
    let centre = Point::default();
    let size = canvas.fonts.small;
    let area = |text: &str| {
        Rect::around(centre, SIGN.max(bold_width_of(text, size) + space::SNUG), SIGN + space::TIGHT)
    };
    match canvas.stage.subject {
        _ if canvas.narrow || canvas.cells.is_empty() => None,
        Subject::Cluster if canvas.partition.is_none() => {
            let text = if canvas.has_small_records {
                cell.offset.to_string()
            } else {
                record_value(canvas.stage, cell)
            };
            let area = Rect::around(centre, area(&text).w, SIGN);
            Some((area.w, parts::record(canvas, area, cell, Look::default())))
        }
        Subject::Cluster | Subject::Partition(_) if !cell.value.is_empty() => {
            let value = record_value(canvas.stage, cell);
            let area = area(&value);
            let room = 2.0 * ((1.0 - route.exit) * route.path.length());
            let shapes = vec![
                Shape::rect(area, radius::RECORD, Paint::Panel).edged(Paint::Blue, stroke::MEDIUM),
                Shape::text(centre, value, size, Paint::Ink).bold().centred(),
            ];
            (area.w <= room).then_some((area.w, shapes))
        }
        _ => None,
    }
}

/// The sender and the route of a message: in the gutter of the first open row that it is about, or else in the lane.
pub(crate) fn flight_route(canvas: &Canvas<'_>, flight: &FlightView) -> Option<(Place, Route)> {
    let track = if flight.request { Track::Request } else { Track::Response };
    let partitions = if wire::is_about_records(flight.api) { &flight.partitions[..] } else { &[] };
    partitions.iter().map(Some).chain([None]).find_map(|partition| {
        let place = |node: NodeId| match partition {
            Some(partition) if node.kind() == NodeKind::Broker => Place::replica(*partition, node),
            _ => Place::Node(node),
        };
        let from = place(flight.from);
        Some((from, canvas.route(Trip { from, to: place(flight.to), track })?))
    })
}

pub(crate) fn flight_name(canvas: &Canvas<'_>, flight: &FlightView) -> String {
    if flight.request { flight.api.to_owned() } else { canvas.stage.count("cluster.response", flight.api) }
}

pub(crate) fn describe(canvas: &Canvas<'_>, flight: &FlightView) -> String {
    let words = canvas.stage.words;
    let name = flight_name(canvas, flight);
    let route = canvas.stage.fill(
        "cluster.message",
        &[("name", name), ("a", words.node(flight.from)), ("b", words.node(flight.to))],
    );
    if flight.summary.is_empty() { route } else { format!("{route}; {}", flight.summary) }
}
