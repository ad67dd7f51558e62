//! The one thing that an observer of the whole run should add to a decision.

use crate::capital;
use crate::words::{Word, Words};
use kraftscope_core::account::log_of;
use kraftscope_core::decision::{Conclusion, Decision, Origin, Procedure, RuleKind, Value};
use kraftscope_core::explain::{Clue, partition_of};
use kraftscope_core::history::{History, NoteLog, Replay};
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::record::TopicConfig;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use std::ops::Range;

/// How many notes before a decision are searched.
const MAX_SCANNED_NOTES: usize = 2000;
/// A message that has taken this long is worth mentioning.
const LATE: Span = Span::millis(500);

/// The most useful remark on a decision. `sim` is the cluster that the reader sees, at or after the decision.
pub fn remark(words: &Words<'_>, history: &History, sim: &Sim, decision: &Decision) -> Option<String> {
    use Conclusion::*;
    let context = Context { words, history, sim, decision };
    let own = match decision.conclusion {
        _ if decision.by_student || decision.rule_override.is_some() => None,
        ElectionWon => context.not_active(),
        CommitWaits => context.not_active().or_else(|| context.earlier_commit()),
        Committed => context.activation().or_else(|| context.empty_entry()),
        WatermarkHeld => context.earlier_commit().or_else(|| context.unreported_progress()),
        WatermarkAdvanced => context.earlier_commit().or_else(|| context.smaller_isr()),
        Fenced | StaysUnfenced => context.earlier_shutdown().or_else(|| context.restarted_session()),
        ElectedUnclean => context.periodic_election().or_else(|| context.missing_records()),
        ElectedFromIsr | ElectedFromElr | ElectedLastKnown | MovedToElr | KeptAsLast => {
            context.missing_records()
        }
        Truncated => context.removed_records(),
        _ if matches!(decision.rule, RuleKind::Write | RuleKind::Acknowledgement) => {
            context.later_removal().or_else(|| context.retry())
        }
        _ => None,
    };
    own.or_else(|| context.late_message())
}

/// How long the message that a decision answers has taken, if it is late.
pub fn delay(history: &History, decision: &Decision) -> Option<Span> {
    let step = history.step_log(decision.event)?;
    let age = step.time.since(history.time_of(step.cause?)?);
    (step.delivered.is_some() && age >= LATE && !decision.is_review).then_some(age)
}

struct Context<'a> {
    words: &'a Words<'a>,
    history: &'a History,
    sim: &'a Sim,
    decision: &'a Decision,
}

impl Context<'_> {
    fn text(&self, key: &str, args: &[(&str, String)]) -> String {
        let args = [args, &[("node", self.words.node(self.decision.node))]].concat();
        capital(&self.words.tell(&format!("why-card.context.{key}"), &args))
    }

    fn other(&self, node: NodeId) -> (&'static str, String) {
        ("other", self.words.node(node))
    }

    fn time(&self, log: &NoteLog) -> (&'static str, String) {
        ("time", self.words.time(log.time))
    }

    /// The notes up to the decision's event, the latest first.
    fn all_notes(&self) -> impl Iterator<Item = &NoteLog> {
        self.history
            .notes(0..self.history.first_note(self.decision.event.next()))
            .rev()
            .take(MAX_SCANNED_NOTES)
    }

    /// Those of the decision's partition.
    fn notes(&self) -> impl Iterator<Item = &NoteLog> {
        self.all_notes().filter(|log| partition_of(&log.note) == self.decision.partition)
    }

    /// The offsets that both a note and the decision are about.
    fn shared_offsets(&self, note: &Note) -> Option<Range<Offset>> {
        let own = self.decision.offsets.as_ref()?;
        let other = Clue::of(note)?.offsets?;
        let shared = own.start.max(other.start)..own.end.min(other.end);
        (!shared.is_empty()).then_some(shared)
    }

    fn operand(&self, origin: Origin) -> Option<Value> {
        let mut operands = self.decision.checks.iter().flat_map(|check| &check.operands);
        operands.find(|it| it.origin == origin).map(|it| it.value)
    }

    fn not_active(&self) -> Option<String> {
        let process = self.sim.world().process(self.decision.node)?;
        (!process.control()?.is_active() && process.quorum()?.is_leader())
            .then(|| self.text("not-active", &[]))
    }

    fn activation(&self) -> Option<String> {
        let mut notes = self.history.notes_of(self.decision.event);
        notes
            .any(|note| matches!(note, Note::ControllerActivated { .. }))
            .then(|| self.text("activated", &[]))
    }

    /// The record that the leader of a partition's Raft group writes when it is elected.
    fn empty_entry(&self) -> Option<String> {
        let Value::Offset(start) = self.operand(Origin::EpochStart)? else { return None };
        (self.decision.node.kind() == NodeKind::Broker && self.decision.offsets.as_ref()?.contains(&start))
            .then(|| self.text("empty-entry", &[("offset", start.to_string())]))
    }

    fn earlier_shutdown(&self) -> Option<String> {
        let subject = self.decision.subject?;
        let latest = self.all_notes().find(|log| match log.note {
            Note::ShutdownAllowed { broker } | Note::BrokerRegistered { broker, .. } => broker == subject,
            _ => false,
        })?;
        (self.decision.conclusion == Conclusion::Fenced
            && matches!(latest.note, Note::ShutdownAllowed { .. }))
        .then(|| self.text("stopped-before", &[self.other(subject)]))
    }

    /// A session that counts from the controller's activation, and not from a heartbeat.
    fn restarted_session(&self) -> Option<String> {
        let Value::Span(silence) = self.operand(Origin::LastContact)? else { return None };
        let activation = self.all_notes().find(|log| matches!(log.note, Note::ControllerActivated { .. }))?;
        let args = [self.other(self.decision.subject?), self.time(activation)];
        (self.decision.time.since(activation.time) == silence).then(|| self.text("new-session", &args))
    }

    /// Unclean election was enabled while the partition was offline.
    fn periodic_election(&self) -> Option<String> {
        if self.decision.procedure != Procedure::Leader {
            return None;
        }
        let partition = self.decision.partition?;
        let enables = |note: Note| match note {
            Note::TopicConfigured { topic, key: TopicConfig::UncleanLeaderElectionEnable, .. } => {
                topic == partition.topic
            }
            _ => false,
        };
        let mut since = self
            .all_notes()
            .filter(|log| log.event < self.decision.event)
            .skip_while(|log| !enables(log.note) && !is_change_of_leader(&log.note, self.decision));
        let was_offline = since.next().is_some_and(|log| matches!(log.note, Note::TopicConfigured { .. }))
            && since
                .find(|log| is_change_of_leader(&log.note, self.decision))
                .is_some_and(|log| matches!(log.note, Note::PartitionLeaderless { .. }));
        let settings = &self.history.genesis().settings;
        let interval = ("interval", self.words.span(settings.unclean_leader_election_interval));
        ((was_offline || self.decision.is_review) && settings.features.unclean_election_by_config)
            .then(|| self.text("unclean-check", &[interval]))
    }

    /// A replica that the controller trusts although it lacks a record that the last leader acknowledged.
    fn missing_records(&self) -> Option<String> {
        let decision = self.decision;
        let replica = decision.subject?;
        let term = self.notes().take_while(|log| !matches!(log.note, Note::BecameLeader { .. }));
        let ends = term.filter_map(|log| match log.note {
            Note::ProduceAcknowledged { base, count, .. } => Some(base.plus(count.into())),
            _ => None,
        });
        let acknowledged = ends.max()?;
        let end_in = |sim: &Sim| Some(log_of(sim, replica, decision.partition?)?.end());
        let end = if self.sim.event() == decision.event {
            end_in(self.sim)
        } else {
            end_in(Replay::after(self.history, decision.event).sim())
        };
        let end = end.unwrap_or_default();
        let args = [self.other(replica), ("end", end.to_string())];
        (end < acknowledged).then(|| self.text("incomplete", &args))
    }

    fn late_message(&self) -> Option<String> {
        let age = self.words.span(delay(self.history, self.decision)?);
        let sender = self.history.step_log(self.decision.event)?.delivered?.from;
        Some(self.text("late", &[self.other(sender), ("age", age)]))
    }

    /// A write that its leader has truncated by now.
    fn later_removal(&self) -> Option<String> {
        let Context { history, decision, .. } = *self;
        let offsets = decision.offsets.as_ref()?;
        let later =
            history.notes(history.first_note(decision.event)..history.first_note(self.sim.event().next()));
        let removal = later.take(MAX_SCANNED_NOTES).find(|log| {
            let Note::LogTruncated { partition, to, .. } = log.note else { return false };
            log.node == Some(decision.node) && Some(partition) == decision.partition && to <= offsets.start
        })?;
        Some(self.text("removed-since", &[self.time(removal)]))
    }

    /// Followers that have the record which their leader is waiting for.
    fn unreported_progress(&self) -> Option<String> {
        let decision = self.decision;
        if self.sim.event() != decision.event {
            return None;
        }
        let offset = decision.offsets.as_ref()?.start;
        let epoch_in = |node| Some(log_of(self.sim, node, decision.partition?)?.get(offset)?.epoch);
        let epoch = epoch_in(decision.node)?;
        let mut followers = super::slowest(decision);
        followers.retain(|&it| epoch_in(it) == Some(epoch));
        let args = [("other", self.words.list(&followers)), ("n", followers.len().to_string())];
        (!followers.is_empty()).then(|| self.text("unreported", &args))
    }

    /// The notes since offset `first` was last written. After a loss, other records take the same offsets.
    fn notes_since_append(&self, first: Offset) -> impl Iterator<Item = &NoteLog> {
        self.notes()
            .take_while(move |log| !matches!(log.note, Note::RecordsAppended { base, .. } if base <= first))
    }

    fn earlier_commit(&self) -> Option<String> {
        let Decision { offsets: Some(offsets), partition: Some(_), .. } = self.decision else { return None };
        let first = offsets.start;
        let mut since = self.notes_since_append(first);
        let is_own = |log: &NoteLog| log.node == Some(self.decision.node);
        since.find(|log| is_own(log) && matches!(log.note, Note::BecameLeader { .. }))?;
        let commit = since.find(|log| {
            matches!(log.note, Note::HighWatermarkAdvanced { .. } | Note::RaftCommitted { .. })
                && self.shared_offsets(&log.note).is_some_and(|shared| shared.start == first)
        })?;
        let args = [self.other(commit.node?), ("offsets", self.words.offsets(first, first.next()))];
        (!is_own(commit)).then(|| self.text("committed-before", &args))
    }

    /// A commit that became possible because a replica left the ISR after the records were appended.
    fn smaller_isr(&self) -> Option<String> {
        let first = self.decision.offsets.as_ref()?.start;
        let mut since = self.notes_since_append(first);
        since.find_map(|log| {
            let Note::IsrChanged { old, new, .. } = log.note else { return None };
            let is_counted = |node| {
                node == self.decision.node || self.decision.checks.iter().any(|it| it.node == Some(node))
            };
            let gone = old.iter().find(|node| !new.contains(*node) && !is_counted(*node))?;
            Some(self.text("smaller-isr", &[self.other(gone), self.time(log)]))
        })
    }

    /// Where the records of a truncation came from.
    fn removed_records(&self) -> Option<String> {
        let arrival = self
            .notes()
            .filter(|log| log.node == Some(self.decision.node))
            .find(|log| matches!(log.note, Note::RecordsAppended { .. } | Note::RecordsReplicated { .. }))?;
        if !matches!(arrival.note, Note::RecordsAppended { .. })
            || self.shared_offsets(&arrival.note).is_none()
        {
            return None;
        }
        let mut writes = self.history.decisions(arrival.event..arrival.event.next());
        let was_acknowledged = writes.any(|it| it.conclusion == Conclusion::AppendedAndAcknowledged);
        Some(
            self.text(
                if was_acknowledged { "removed.acknowledged" } else { "removed" },
                &[self.time(arrival)],
            ),
        )
    }

    fn retry(&self) -> Option<String> {
        if self.decision.rule != RuleKind::Write {
            return None;
        }
        let sent = self.history.step_log(self.decision.event)?.cause?;
        let producer = self.decision.subject?;
        let is_retry = |note: &Note| match *note {
            Note::BatchSent { partition, attempt: 2.., .. } => Some(partition) == self.decision.partition,
            _ => false,
        };
        self.history.notes_of(sent).find(|note| is_retry(note))?;
        self.notes().filter(|log| log.node == Some(producer) && log.event <= sent).find_map(|log| {
            let Note::ProduceRetried { error, .. } = log.note else { return None };
            Some(self.text("retry", &[self.other(producer), ("error", error.word(self.words))]))
        })
    }
}

fn is_change_of_leader(note: &Note, decision: &Decision) -> bool {
    matches!(note, Note::LeaderElected { .. } | Note::PartitionLeaderless { .. })
        && partition_of(note) == decision.partition
}
