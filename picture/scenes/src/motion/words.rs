//! Puts the words of each message beside its wire.
//!
//! A scene reserves areas along its wires. A label takes the first in which it is clear of all wires and tokens, and
//! nearer to its own wire than to any other that is lit. Between peers, it is also at its sender's end. Without such
//! an area, it shares an equal message's label, or else goes to its subject's slot.

use crate::geometry::{Curve, Point, Rect};
use crate::parts::canvas::Canvas;
use crate::parts::slots::{Label, Pill};
use crate::parts::tracks::LabelArea;
use crate::picture::layout::space;
use crate::picture::{Item, Layer};
use crate::script::{Callout, Phase, Trip};
use kraftscope_core::sort::Order;

/// A wire that a message uses.
pub(crate) struct LitWire<'l> {
    /// The number in the keys of the message's items.
    pub(crate) index: usize,
    pub(crate) trip: Trip,
    pub(crate) path: Curve,
    /// The token's area around the origin.
    pub(crate) token: Rect,
    pub(crate) label: Option<&'l Callout>,
    /// Whether the label has the sender's words, rather than describing the wire.
    pub(crate) is_speech: bool,
    pub(crate) is_lost: bool,
}

/// The labels beside the wires, each with the callout that it shows.
pub(crate) struct WireLabels<'l>(pub(crate) Vec<(&'l Callout, Label)>);

impl LitWire<'_> {
    /// Whether its token stays out of an area.
    pub(crate) fn avoids(&self, area: Rect) -> bool {
        self.path.distance_to(area.inset(-self.token.w / 2.0, -self.token.h / 2.0)) > 0.0
    }
}

impl<'l> WireLabels<'l> {
    /// `taken` is the area of a timer on a wire.
    pub(crate) fn place(canvas: &Canvas<'_>, wires: &[LitWire<'l>], taken: Option<Rect>) -> WireLabels<'l> {
        let mut labelled: Vec<_> = wires.iter().filter_map(|wire| Some((wire, wire.label?))).collect();
        // A response stays until the end, so it chooses first. A shared label belongs to a message that arrives.
        labelled.order_by(|(wire, callout)| (!callout.phase.is_reply(), wire.is_lost));
        let mut labels = WireLabels(Vec::new());
        for (wire, callout) in labelled {
            let needs_sender = wire.is_speech && canvas.tracks.joins_peers(canvas, wire.trip);
            if needs_sender && labels.shows(callout) {
                continue;
            }
            let mut best: Option<Label> = None;
            let mut rooms = canvas.tracks.label_areas(canvas, wire.trip);
            if needs_sender && let Some(sender) = canvas.find(wire.trip.from) {
                rooms.order_by(|room| sender.area.nearest(room.focus).distance(room.focus) as u32);
            }
            for room in rooms {
                let pill = Pill::measure(canvas, callout, &callout.text, room.area.w);
                let Some(area) = position(&pill, room) else { continue };
                if taken.is_some_and(|taken| taken.overlaps(&area)) || !is_clear(canvas, wires, wire, area) {
                    continue;
                }
                if needs_sender && !is_nearest_to_sender(canvas, wire.trip, area) {
                    continue;
                }
                let mut rivals = labels.phases_at(area);
                let until = rivals.clone().next();
                let takes_turns =
                    rivals.all(|later| later.is_reply() && callout.phase.span().1 <= later.span().0);
                if !takes_turns || (best.is_some() && until.is_some()) {
                    continue;
                }
                let key = format!("wire {} label", wire.index);
                let item = Item::new(
                    key,
                    Layer::Label,
                    callout.subject.node(),
                    pill.shapes(area, canvas.fonts.small),
                );
                best = Some(Label {
                    place: None,
                    phase: callout.phase,
                    until,
                    area,
                    item,
                    arrow: callout.arrow,
                });
                if until.is_none() {
                    break;
                }
            }
            labels.0.extend(best.map(|label| (callout, label)));
        }
        labels.give_way_together();
        labels
    }

    /// If a response replaces one of several equal requests, the others go too, or they would look unanswered.
    fn give_way_together(&mut self) {
        let replaced: Vec<_> =
            self.0.iter().filter_map(|(callout, label)| Some((*callout, label.until?))).collect();
        for (callout, label) in &mut self.0 {
            let twin =
                replaced.iter().find(|(other, _)| other.text == callout.text && other.phase == callout.phase);
            label.until = label.until.or(twin.map(|(_, until)| *until));
        }
    }

    /// Whether one of them has these words of the same process.
    pub(crate) fn shows(&self, callout: &Callout) -> bool {
        self.0.iter().any(|(shown, _)| shown.text == callout.text && shown.subject == callout.subject)
    }

    /// Whether a response takes the place of every label with this text.
    pub(crate) fn is_replaced(&self, text: &str) -> bool {
        let mut own = self.0.iter().filter(|(callout, _)| callout.text == text).peekable();
        own.peek().is_some() && own.all(|(_, label)| label.until.is_some())
    }

    fn phases_at(&self, area: Rect) -> impl Iterator<Item = Phase> + Clone {
        self.0
            .iter()
            .filter(move |(_, label)| label.area.grow(1.0).overlaps(&area))
            .map(|(_, label)| label.phase)
    }
}

fn position(pill: &Pill<'_>, room: LabelArea) -> Option<Rect> {
    let centres = room.area.inset(pill.width / 2.0, pill.height / 2.0);
    (centres.w > -0.01 && centres.h > -0.01)
        .then(|| Rect::around(centres.nearest(room.focus), pill.width, pill.height))
}

/// Whether an area is no nearer to a peer than to the sender, by its edge and by its middle.
fn is_nearest_to_sender(canvas: &Canvas<'_>, trip: Trip, area: Rect) -> bool {
    let Some(sender) = trip.from.node() else { return true };
    let Some(own) = canvas.own(sender) else { return true };
    let gap = |body: Rect, label: Rect| {
        let edge = body.nearest(label.middle());
        label.nearest(edge).distance(edge)
    };
    let middle = Rect::around(area.middle(), 0.0, 0.0);
    let mut peers = canvas
        .anchors
        .iter()
        .filter(|anchor| anchor.place.node().is_some_and(|node| node.kind() == sender.kind()));
    peers.all(|peer| [area, middle].into_iter().all(|label| gap(own.area, label) <= gap(peer.area, label)))
}

fn is_clear(canvas: &Canvas<'_>, wires: &[LitWire<'_>], own: &LitWire<'_>, area: Rect) -> bool {
    let distance = own.path.distance_to(area);
    let is_apart = |other: &LitWire<'_>| {
        let is_farther = other.path.has_ends_of(&own.path) || other.path.distance_to(area) > distance + 0.5;
        is_farther && other.avoids(area)
    };
    let is_uncovered = |cross: Point| !area.grow(space::NORMAL).contains(cross);
    wires.iter().all(is_apart)
        && canvas.wires.iter().all(|wire| wire.distance_to(area) > space::HAIR)
        && canvas.cuts.iter().all(|cut| is_uncovered(cut.1))
}
