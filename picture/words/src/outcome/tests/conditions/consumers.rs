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
            "commits" | "commits.why" => {
                let last = |is_meant: fn(&Note) -> bool| {
                    self.logs().filter(|log| is_meant(&log.note)).last().map(|log| log.time)
                };
                last(|note| matches!(note, Note::RecordsConsumed { .. }))
                    > last(|note| matches!(note, Note::OffsetCommitted { .. }))
            }
            "commits.unreachable" => running.clone().any(|it| !self.talk(it.id, said.node("node"))),
            "commits.partition" => self.view.partitions[1..]
                .iter()
                .any(|row| row.copies.iter().any(|it| it.health != Health::Up)),
            "coordinator" => self.view.groups.iter().any(|it| it.coordinator == said.node("node")),
            "takeover" => self.since(|node, note| {
                node == Some(said.node("node")) && matches!(note, Note::PartitionAssigned { .. })
            }),
            "rebalancing" => running.clone().any(|it| it.positions.is_empty()),
            "members.stopped" => {
                running.clone().all(|it| it.id != said.node("node"))
                    && self.view.groups[0].members.len() > running.count()
            }
            "group" => {
                let members = running.filter(|it| self.talk(it.id, self.view.groups[0].coordinator));
                members.count() as u64 == said.number("n") && idle == said.number("idle")
            }
            _ => return None,
        })
    }
}
