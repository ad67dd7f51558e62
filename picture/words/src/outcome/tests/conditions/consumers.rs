//! The conditions of the sentences about consumers.

use super::{Truth, span};
use kraftscope_core::note::Note;
use kraftscope_core::view::Health;
use test_support::sentences::Sentence;

impl Truth<'_> {
    pub(super) fn consumers(&self, name: &str, said: &Sentence) -> Option<bool> {
        let running = self.view.consumers.iter().filter(|consumer| consumer.health == Health::Up);
        let idle = running
            .clone()
            .filter(|it| it.membership.as_ref().is_some_and(|member| member.owned.is_empty()))
            .count() as u64;
        Some(match name {
            "absent.poll" => self.since(|node, note| {
                node == Some(said.node("node"))
                    && matches!(note, Note::ApplicationBusy { takes } if takes > span(said))
            }),
            "rebalancing" => running.clone().any(|it| it.positions.is_empty()),
            "members.stopped" => {
                running.clone().all(|it| it.id != said.node("node"))
                    && self.view.groups[0].members.len() > running.count()
            }
            "group" => running.count() as u64 == said.number("n") && idle == said.number("idle"),
            _ => return None,
        })
    }
}
