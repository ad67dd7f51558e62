//! The producers and consumers, and their wires to the log.

use super::Log;
use super::layout::{Areas, ClientForm, Layout};
use super::tracks::LogTracks;
use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::card::Card;
use crate::parts::slots::Align;
use crate::parts::wires::Current;
use crate::parts::{self, clients, portrait};
use crate::state::network;
use kraftscope_core::id::Offset;
use kraftscope_core::view::Health;

pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    log: Log<'_>,
    layout: &Layout,
    areas: &Areas,
    tracks: &mut LogTracks,
) {
    let partition = log.row.partition;
    let mut client = |canvas: &mut Canvas<'_>, card: Card, body: Rect, next: Option<Offset>| {
        let Some(id) = card.place.node() else { return };
        let is_live = [card.health, log.copy.health] == [Health::Up; 2]
            && !network::is_isolated(scene.view, id)
            && !network::is_isolated(scene.view, log.copy.broker);
        let end = figure(scene, canvas, layout, card, body);
        tracks.connect(id, end, next.unwrap_or(log.copy.log.end));
        // A message takes the place of the wire, which has moved on by the end of the beat.
        let is_used = scene.is_after
            && scene
                .script
                .messages
                .iter()
                .any(|message| [message.trip.from, message.trip.to].contains(&id.into()));
        if next.is_some() && !is_used && !canvas.narrow {
            tracks.draw_wire(
                canvas,
                id,
                if is_live { Current::Directed(parts::tone(id)) } else { Current::Dead },
            );
        }
    };
    let producers = scene.pick(scene.view.producers.iter(), |producer| producer.id, areas.producers.len());
    for (producer, body) in producers.into_iter().zip(&areas.producers) {
        let is_wired = clients::cached_leader(scene, producer.id) == Some(log.copy.broker);
        let card = clients::producer(scene, canvas, producer);
        client(canvas, card, *body, is_wired.then_some(log.copy.log.end));
    }
    let consumers = scene.pick(scene.consumers(), |consumer| consumer.id, areas.consumers.len());
    for (consumer, body) in consumers.into_iter().zip(&areas.consumers) {
        let position = consumer.positions.iter().find(|position| position.0 == partition);
        let card = clients::consumer(scene, canvas, consumer, Some(partition));
        client(canvas, card, *body, position.map(|position| position.1));
    }
}

/// Draws a client, and returns the area at which its wire ends.
fn figure(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, layout: &Layout, card: Card, body: Rect) -> Rect {
    let form = layout.clients();
    if let ClientForm::Row(form) = form {
        card.draw(scene, canvas, body, form);
        return body;
    }
    let areas = layout.client(body);
    let disc = areas.figure;
    if form == ClientForm::Portrait {
        portrait::draw(scene, canvas, card, body, areas, Align::Bottom);
    } else {
        card.draw_in(scene, canvas, body, areas);
        canvas.align_last_slot(Align::BottomLeft);
    }
    disc
}
