//! The messages of a continuous frame. They use the routes and the tokens of beats.

use super::lapse;
use super::travel::{Flight, Moment};
use crate::geometry::{Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::handles::Handles;
use crate::parts::stranded;
use crate::parts::tracks::{Route, SIGN};
use crate::picture::icons::{self, CROWN, RECORD};
use crate::picture::place::Place;
use crate::picture::timing::within;
use crate::picture::{Hit, Item, Layer, Paint};
use crate::script::{Callout, Load, Message, Phase, Token, Track, Trip};
use crate::wire;
use kraftscope_core::beats::{Cargo, Content, Hop, Meaning, Pulse, Sign};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::view::ClusterView;
use std::rc::Rc;

/// The start of the key of everything that travels.
pub(super) const TRANSIT_KEY: &str = "transit ";
/// The part of its way on which a pulse fades in, and on which it fades out.
const PULSE_FADE: f64 = 0.12;
/// How far a message has come when it leaves.
const HEAD_START: f64 = 0.01;
/// How far a heart has come when its ring begins to glow.
const GLOW_START: f64 = 0.5;

/// A message on its way.
#[derive(Clone, Debug, PartialEq)]
pub struct Transit {
    /// The message.
    pub hop: Rc<Hop>,
    /// The fraction of its way that it has covered.
    pub along: f64,
    /// Whether it is a small sign that moves at its own speed, because the clock does not wait for it.
    pub is_pulse: bool,
}

/// The ends and the token of one sign of a message.
fn message(canvas: &Canvas<'_>, hop: &Hop, sign: Sign) -> Message {
    let sender = hop.message.from;
    let is_about_records = wire::is_about_records(hop.message.api);
    let place = |node: NodeId, other: NodeId| match sign.partition {
        _ if node.kind() == NodeKind::ZooKeeper && other.kind() != NodeKind::ZooKeeper => Place::ZooKeeper,
        _ if node == sender && sign.meaning == Meaning::Leadership && !is_about_records => {
            Place::controller(node)
        }
        Some(partition) if node.kind() == NodeKind::Broker => Place::replica(partition, node),
        _ => Place::Node(node),
    };
    let (token, tone) = match sign.meaning {
        Meaning::Records(cell, count) => {
            let is_committed = hop.to.is_client() || cell.ever_committed && !sender.is_client();
            let tone = match (sender.kind(), hop.to.kind()) {
                (NodeKind::Producer, _) => Paint::Producer,
                (_, NodeKind::Broker) => Paint::Blue,
                _ => Paint::Consumer,
            };
            (Token::Load(Load::Record { cell, count, is_committed }), tone)
        }
        Meaning::Position(offset) if hop.message.request => (Token::number(offset.0), Paint::Blue),
        Meaning::Position(_) => (Token::Yes, Paint::Blue),
        Meaning::Question => (Token::Question, Paint::Blue),
        Meaning::Yes => (Token::Yes, Paint::Ok),
        Meaning::No => (Token::No, Paint::Bad),
        Meaning::Leadership => (Token::Icon(CROWN), Paint::Lead),
        Meaning::Other => {
            let (icon, tone, _) = icons::payload(hop.message.api, hop.message.request);
            (Token::Icon(icon), tone)
        }
    };
    let mut message =
        Message::new(place(sender, hop.to), place(hop.to, sender), Phase::Incoming, tone, hop.message.api);
    if !hop.message.request {
        message.trip.track = Track::Response;
    }
    if canvas.route(message.trip).is_none() {
        message.trip = Trip { from: sender.into(), to: hop.to.into(), ..message.trip };
    }
    Message { token, ..message }
}

/// Draws the messages. `routes_of` gives the routes of a routine one.
pub(crate) fn draw(
    canvas: &mut Canvas<'_>,
    view: &ClusterView,
    transits: &[Transit],
    routes_of: impl Fn(&Canvas<'_>, &Pulse) -> Vec<Route>,
) {
    let mut tokens = Vec::new();
    for transit in transits {
        let first_item = canvas.picture.items.len();
        match &transit.hop.content {
            Content::Routine(cargo) => {
                let pulse = transit.hop.pulse(*cargo);
                for route in routes_of(canvas, &pulse) {
                    draw_routine(canvas, pulse, route, transit.along);
                }
            }
            Content::News(_, signs) if transit.is_pulse => draw_brief(canvas, transit, signs),
            Content::News(_, signs) => {
                draw_news(canvas, view, transit, signs, &mut tokens);
                continue;
            }
        }
        rename(&mut canvas.picture.items[first_item..], &transit.hop);
    }
}

/// The names of the messages that are drawn, for a paused run.
pub(crate) fn names(canvas: &Canvas<'_>, view: &ClusterView, transits: &[Transit]) -> Vec<Callout> {
    let callout = |Transit { hop, .. }: &Transit| {
        let Content::News(_, signs) = &hop.content else { return None };
        let Message { trip, tone, .. } = message(canvas, hop, *signs.first()?);
        canvas.route(trip)?;
        let packet = view.flights.iter().find(|flight| flight.id == hop.id)?;
        Some(Callout::new(trip.from, stranded::flight_name(canvas, packet), tone).outlined())
    };
    transits.iter().filter_map(callout).collect()
}

/// Gives each item a key that stays the same while its message travels.
fn rename(items: &mut [Item], hop: &Hop) {
    for (index, item) in items.iter_mut().enumerate() {
        item.key = format!("{TRANSIT_KEY}{} {index} {}", hop.id, item.key);
    }
}

fn draw_routine(canvas: &mut Canvas<'_>, pulse: Pulse, route: Route, along: f64) {
    if pulse.cargo == Cargo::Blocked && canvas.isolated.contains(&pulse.from) {
        return;
    }
    if route.path.length() > 0.0 {
        let at = route.path.at(route.entry + along * lapse::reach(canvas, pulse, route));
        add_pulse(canvas, lapse::look(pulse), at, along);
    }
    let glow = within(along, (GLOW_START, 1.0));
    lapse::draw_effect(canvas, pulse, Some(along), (glow > 0.0).then_some(glow));
}

/// News for which the clock has no time.
fn draw_brief(canvas: &mut Canvas<'_>, Transit { hop, along, .. }: &Transit, signs: &[Sign]) {
    for &sign in signs {
        let Message { trip, tone, .. } = message(canvas, hop, sign);
        let icon = match sign.meaning {
            Meaning::Records(..) => RECORD,
            // The records' colours show what was confirmed.
            Meaning::Position(_) => continue,
            _ => icons::payload(hop.message.api, hop.message.request).0,
        };
        if let Some(Route { path, entry, exit }) = canvas.route(trip) {
            add_pulse(canvas, (icon, tone), path.at(entry + along * (exit - entry)), *along);
        }
    }
}

fn add_pulse(canvas: &mut Canvas<'_>, look: (&'static str, Paint), at: Point, along: f64) {
    let opacity = (along.min(1.0 - along) / PULSE_FADE).min(1.0);
    canvas.add("pulse", Layer::Cargo, None, vec![lapse::icon(look, at, along).faded(opacity)]);
}

fn draw_news(
    canvas: &mut Canvas<'_>,
    view: &ClusterView,
    Transit { hop, along, .. }: &Transit,
    signs: &[Sign],
    tokens: &mut Vec<Rect>,
) {
    // A beat hides a message until it moves.
    let along = along.max(HEAD_START);
    let packet = view.flights.iter().find(|flight| flight.id == hop.id);
    let is_lost = packet.is_some_and(|it| it.lost || it.blocked) || wire::has_failed(view, hop.to);
    let mut items = Vec::new();
    let mut routes = Vec::new();
    for &sign in signs {
        let message = Message { is_lost, ..message(canvas, hop, sign) };
        let Some(route) = canvas.route(message.trip).filter(|route| !routes.contains(route)) else {
            continue;
        };
        routes.push(route);
        let flight = Flight::alone(canvas, message, route);
        let moment = Moment { progress: along, changed: 0.0, moved: 0.0 };
        items.extend(flight.items(0, moment, tokens, &mut Handles::default()));
        if let Some((packet, area)) = packet.zip(flight.token_area(along)) {
            let area = area.union(Rect::around(area.middle(), SIGN, SIGN)).grow(SIGN / 4.0);
            canvas.target(Hit::Flight(hop.id), area, stranded::describe(canvas, packet));
        }
    }
    if !items.is_empty() {
        stranded::remove(canvas, hop.id);
    }
    rename(&mut items, hop);
    canvas.picture.items.append(&mut items);
}
