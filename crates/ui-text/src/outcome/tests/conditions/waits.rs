//! The conditions of the sentences about how long a write waits, and for what.

use super::{PRODUCER, Truth, span, takes_writes};
use kraftscope_core::history::Replay;
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::sim::action::Action;
use kraftscope_core::time::Span;
use test_support::sentences::Sentence;

impl Truth<'_> {
    /// The longest time without an acknowledgement, if the producer writes steadily from the start on.
    fn longest_gap(&self) -> Span {
        let mut sim = Replay::after(self.history, self.start.event).into_sim();
        let mut actions =
            self.history.interventions().iter().filter(|done| done.event > self.start.event).peekable();
        sim.apply(Action::Call(PRODUCER, Command::SetRate { interval: Span::millis(500) }))
            .expect("a producer");
        let mut last = sim.now();
        let mut longest = Span::ZERO;
        while sim.now() < self.view.now + Span::secs(15) {
            let step = match actions.next_if(|done| sim.next_due() >= Some(done.time)) {
                Some(done) => sim.apply(done.action).ok(),
                None => sim.step(),
            };
            if step.is_some_and(|step| {
                step.notes.iter().any(|note| matches!(note, Note::ProduceAcknowledged { .. }))
            }) {
                longest = longest.max(sim.now().since(last));
                last = sim.now();
            }
        }
        longest
    }

    pub(super) fn waits(&self, name: &str, said: &Sentence) -> Option<bool> {
        let has_won = || {
            self.since(|node, note| {
                node == Some(said.node("node")) && matches!(note, Note::BecameLeader { .. })
            })
        };
        let has_expired = |id| {
            self.since(|_, note| matches!(note, Note::BrokerFenced { broker, .. } | Note::BrokerFailed { broker } if Some(broker) == id))
        };
        let old = &self.before.partitions[0];
        let is_dropped = self.since(|_, note| matches!(note, Note::MessageDropped { .. }));
        Some(match name {
            "quick" => {
                let sent = self
                    .logs()
                    .filter(|log| log.event > self.start.event && matches!(log.note, Note::BatchSent { .. }));
                span(said) < Span::secs(1)
                    && (sent.count() > 0
                        || takes_writes(Replay::after(self.history, self.start.event).into_sim()))
            }
            "watermark" => {
                let end = old.copies.iter().map(|copy| copy.log.end.0).max()?;
                let known = old.copies.iter().filter_map(|copy| copy.log.hw).max()?;
                (known.0..=end).contains(&said.number("n"))
            }
            "delayed" if is_dropped => span(said) >= self.history.genesis().settings.request_timeout,
            // Another workload shifts the timers and the back-offs.
            "stopped" | "delayed" => {
                span(said).0.abs_diff(self.longest_gap().0) < Span::secs(3).0 + span(said).0 / 4
            }
            "stopped.session" => has_won() && has_expired(old.leader),
            "stopped.controller" => {
                has_won()
                    && has_expired(old.leader)
                    && self.since(|_, note| matches!(note, Note::BecameQuorumLeader { .. }))
            }
            "stopped.producer" => has_won() && self.longest_gap() > span(said),
            "stopped.election" => has_won(),
            "delayed.lag" => old.isr.contains(said.node("node")) && !self.copy(said.node("node")).in_isr,
            "delayed.session" => old.isr.contains(said.node("node")) && has_expired(Some(said.node("node"))),
            "delayed.min-isr" => self.copy(said.node("node")).in_isr
                && self.logs().any(
                    |log| matches!(log.note, Note::IsrExpandProposed { isr, .. } if isr.len() <= old.min_isr),
                ),
            "delayed.slow" => {
                self.copy(said.node("node")).in_isr
                    && self.history.sim().net().slow.contains_key(&said.node("node"))
            }
            "delayed.message" => self.since(|_, note| {
                note == Note::MessageDropped { from: said.node("node"), to: said.node("other") }
            }),
            _ => return None,
        })
    }
}
