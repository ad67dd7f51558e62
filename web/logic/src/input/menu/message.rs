//! The buttons of the message card.

use super::{Item, harm, item, task};
use crate::model::{ActMsg, Model};
use crate::run::select::Selection;
use kraftscope_core::time::Span;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::packet::Packet;

/// Longer than the quorum's timeouts, and shorter than a broker's session.
const DELAY: Span = Span::secs(5);

/// The actions that would change this message's fate, as far as the activity allows them.
pub fn of_message(packet: &Packet, model: &Model) -> Vec<Item> {
    let id = packet.id;
    let mut items = vec![
        harm("drop", vec![Action::Drop(id)]),
        item("delay", vec![Action::Delay(id, DELAY)]).with("by", model.words(|words| words.span(DELAY))),
        item("deliver", vec![Action::Deliver(id)]),
        item("duplicate", vec![Action::Duplicate(id)]),
    ];
    items.retain_mut(|item| {
        let action = item.actions[0];
        item.msg = Some(ActMsg::Intercept(action).into());
        model.interception_point(packet, action).is_some()
    });
    // A narrow close-up draws an intact link only as the arrows on it.
    if model.invites_touch() {
        let link = model.words(|words| {
            super::links::between(packet.flight.from, packet.flight.to, &model.session.view(), words)
        });
        let place = items.len().min(1);
        items.splice(place..place, link.into_iter().take(1));
    }
    task::offered(items, Selection::Flight(id), model)
}
