//! The message card: which message is open, and what can be done to it.

use super::{Context, Effect, Model, Notice};
use kraftscope_core::history::Replay;
use kraftscope_core::id::{PacketId, StepId, TopicPartition};
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use kraftscope_scenes::arrow::ArrowId;
use kraftscope_scenes::packet::{Fate, Packet};
use kraftscope_scenes::{Snapshot, Stage};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;

/// The card's id, by which it gets the focus.
pub const CARD_ID: &str = "message";

/// An open message. It closes when the run moves or changes.
#[derive(Debug)]
pub struct MessageCard {
    /// The message.
    pub packet: Packet,
    /// The partition that it was drawn for.
    pub partition: Option<TopicPartition>,
    /// Whether a search for its request or response has found nothing.
    pub lacks_counterpart: bool,
    /// Whether it was caught in a running cluster, which goes on after an action on it.
    was_caught: bool,
    /// The version of the past and the cursor when it was opened.
    past: u64,
    cursor: StepId,
}

/// An open message, as it is stored.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct SavedMessage {
    id: u64,
    /// The event that sent it.
    cause: u64,
    partition: Option<TopicPartition>,
}

impl MessageCard {
    pub(super) const fn save(&self) -> SavedMessage {
        SavedMessage { id: self.packet.id.0, cause: self.packet.flight.cause.0, partition: self.partition }
    }
}

impl Model {
    /// The open message.
    pub fn message_card(&self) -> Option<&MessageCard> {
        let card = self.message.as_ref()?;
        let is_still = card.past == self.session.past()
            && card.cursor == self.session.event()
            && !self.plays_beats()
            && !self.flows();
        // A live cluster keeps running behind the card.
        (self.may_explain() && (is_still || self.session.follows())).then_some(card)
    }

    /// Pauses, and opens a message in flight or the message of an arrow.
    pub(super) fn open_message(&mut self, id: PacketId) -> Vec<Effect> {
        if !self.may_explain() || self.job.is_some() {
            return Vec::new();
        }
        let was_caught = self.flows();
        self.is_pointing_at_message = false;
        self.freeze();
        let Some((packet, partition)) = self.find_message(id) else {
            self.message = None;
            self.notify(Notice::good("touch.unsent", Vec::new()));
            return Vec::new();
        };
        let effects = self.show_message(packet, partition);
        self.message.iter_mut().for_each(|card| card.was_caught = was_caught);
        effects
    }

    fn find_message(&self, id: PacketId) -> Option<(Packet, Option<TopicPartition>)> {
        let history = self.session.history();
        let Some(id) = ArrowId::of(id) else { return Some((Packet::pending(history.sim(), id)?, None)) };
        let shot = self.reel.shot()?;
        let hidden = self.hidden();
        let mut beat = Cow::Borrowed(&*shot.beat);
        let mut ends = shot.ends.as_deref().cloned();
        // A point of view has fewer arrows, and numbers only those.
        if let Some(node) = self.shown_viewpoint() {
            let seen = |event| Snapshot::seen_by(history, event, node, self.subject());
            match &ends {
                Some((before, after)) => ends = Some((seen(before.view.event)?, seen(after.view.event)?)),
                None => beat = seen(history.event())?.witnessed(&shot.beat),
            }
        }
        let arrow = self.words(|words| {
            let stage = Stage { hidden: &hidden, ..Stage::new(*words, self.subject(), (0.0, 0.0)) };
            stage.arrow(id, &beat, ends.as_ref(), self.player.time())
        })?;
        Some((arrow.packet(history)?, arrow.partition))
    }

    /// The event after which this action on a message takes place: the cursor, if the message is in flight there. `None`
    /// if the action would have no effect, or is not allowed.
    pub fn interception_point(&self, packet: &Packet, action: Action) -> Option<StepId> {
        let history = self.session.history();
        let sim = history.sim();
        let flight = &packet.flight;
        let is_unreachable = sim.world().health(flight.to) != Health::Up
            || sim.net().is_cut(Link { from: flight.from, to: flight.to });
        let event = match (packet.end(history), action) {
            _ if flight.lost => return None,
            (_, Action::Deliver(_)) if is_unreachable => return None,
            (_, Action::Drop(id)) if sim.held().iter().any(|held| held.id == id) => history.event(),
            (Some((_, Fate::Blocked)), _) | (Some((_, Fate::Lost)), Action::Drop(_)) => return None,
            (Some(_), Action::Deliver(_)) => flight.cause,
            (Some((end, _)), _) => StepId(end.event.0 - 1),
            (None, _) => flight.cause.max(history.event()),
        };
        let can_rewind = !self.session.is_fed() && self.permissions().seek_to_act;
        let is_allowed = !self.is_recording()
            && (can_rewind || event == history.event())
            && (self.invites_touch() || self.permissions().floor.is_none_or(|start| event >= start.event));
        is_allowed.then_some(event)
    }

    /// Goes to when the open message is in flight, and acts on it there.
    pub(super) fn intercept(&mut self, action: Action) {
        let Some(event) = self.message_card().and_then(|card| self.interception_point(&card.packet, action))
        else {
            return;
        };
        let cursor = self.session.event();
        let was_caught = self.message.take().is_some_and(|card| card.was_caught);
        if event != cursor {
            self.session.seek(event);
            if self.permissions().limits.is_some_and(|(_, begins)| !begins.is_kept(self.session.history())) {
                self.session.seek(cursor);
                return self.notify(Notice::good("touch.too-early", Vec::new()));
            }
            self.follow();
        }
        if was_caught {
            self.playback.play();
        }
        self.act(&[action]);
    }
}

impl Context {
    /// Opens the card that was open before a reload.
    pub(super) fn reopen_message(&mut self, saved: SavedMessage) {
        let history = self.session.history();
        let id = PacketId(saved.id);
        let sent = || {
            Packet::pending(&Replay::after(history, StepId(saved.cause).min(history.end())).into_sim(), id)
        };
        if let Some(packet) = Packet::pending(history.sim(), id).or_else(sent) {
            self.show_message(packet, saved.partition);
        }
    }

    /// Opens the card of a message that was drawn for this partition.
    pub(super) fn show_message(&mut self, packet: Packet, partition: Option<TopicPartition>) -> Vec<Effect> {
        self.message = Some(MessageCard {
            packet,
            partition: partition.or(self.subject().partition()),
            lacks_counterpart: false,
            was_caught: false,
            past: self.session.past(),
            cursor: self.session.event(),
        });
        self.notice = None;
        self.panels.phone_panel = None;
        vec![Effect::Focus(CARD_ID)]
    }

    /// Turns the card from a request to its response, or back.
    pub(super) fn open_counterpart(&mut self) -> Vec<Effect> {
        let Some(card) = &mut self.stage.message else { return Vec::new() };
        // The future of a live cluster depends on its clients.
        let is_known =
            |packet: &Packet| !self.stage.session.is_fed() || packet.flight.cause <= self.stage.session.end();
        match card.packet.counterpart(self.stage.session.history()).filter(is_known) {
            Some(packet) => card.packet = packet,
            None => card.lacks_counterpart = true,
        }
        vec![Effect::Focus(CARD_ID)]
    }
}
