//! Chooses the events that a sequence shows.
//!
//! A key event is an action, has a mark or changes a value of the table. Each brings the messages that caused it, back
//! to a timer or to another chosen event. Two causes are not messages to the same node, and are looked up instead: the
//! commit of a controller's decision, and the moment when a broker learned what it later tells a client.
//! Then each decision that is shown brings its `evidence`, and each write that a fault holds up is followed to its end.

mod causes;
mod messages;
mod writes;

use super::marks::{DraftMark, MarkKind};
use super::recording::{Event, Recording};
use super::table::Table;
use super::wording::Wording;
use super::{Arrow, Quantity, Transfer, Value, Variable, arrows, evidence, marks, traffic};
use kraftscope_core::beats::Subject;
use kraftscope_core::decision::{Conclusion, Decision};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{Api, Message};
use messages::Signature;

/// A record that has not left its producer after this long gets a mark.
const MAX_LINGER: Span = Span::millis(100);

/// A chosen event in words.
#[derive(Debug)]
pub(super) struct Step {
    /// Its index in the recording.
    pub(super) index: usize,
    pub(super) arrow: Option<Arrow>,
    pub(super) marks: Vec<DraftMark>,
}

#[derive(Clone, Debug, Default)]
struct Choice {
    is_shown: bool,
    /// Whether its causes have been chosen, or need not be.
    is_traced: bool,
    /// Whether the evidence for its decision has been chosen.
    is_justified: bool,
    /// Whether the event has marks of its own.
    is_marked: bool,
    /// Further marks, each of which takes the place of a note in their order.
    note_marks: Vec<(Note, DraftMark)>,
    /// The marks that follow all others.
    marks: Vec<DraftMark>,
    /// The later events that its arrow also stands for.
    repeats: Vec<usize>,
}

struct Selection<'a> {
    wording: Wording<'a>,
    recording: &'a Recording,
    table: &'a Table,
    /// One for each event.
    choices: Vec<Choice>,
    /// The first failure of each kind since the last action.
    failures: Vec<(Signature, usize)>,
    /// The kinds of writes and catch-ups that have been shown since the last action or change of leader or ISR.
    samples: Vec<Signature>,
    /// The last mark that says who cannot be elected.
    passed_over: Option<DraftMark>,
    /// The last mark of a rejected write with `acks=0`.
    rejection: Option<DraftMark>,
}

pub(super) fn steps(wording: Wording<'_>, recording: &Recording, table: &Table) -> Vec<Step> {
    let choices = vec![Choice::default(); recording.events.len()];
    let mut selection = Selection {
        wording,
        recording,
        table,
        choices,
        failures: Vec::new(),
        samples: Vec::new(),
        passed_over: None,
        rejection: None,
    };
    for index in recording.first..recording.events.len() {
        selection.consider_event(index);
        selection.consider_message(index);
    }
    selection.follow_writes();
    for index in recording.first..recording.events.len() {
        selection.consider_decisions(index);
    }
    let mut steps = Vec::new();
    for (index, choice) in selection.choices.iter().enumerate().filter(|(_, choice)| choice.is_shown) {
        let mut arrow = arrows::of(wording, recording, index);
        if let Some(arrow) = &mut arrow {
            if let Some(commit) = selection.hidden_commit(index) {
                arrows::name_holders(wording, arrow, commit);
            }
            arrows::add_repeats(wording, recording, arrow, &choice.repeats);
        }
        let own = if index < recording.first {
            Vec::new()
        } else {
            marks::of(wording, recording, index, &choice.note_marks)
        };
        steps.push(Step { index, arrow, marks: [own, choice.marks.clone()].concat() });
    }
    if let Some(mark) = recording.episode.harms.missing.map(|count| marks::missing(wording, count)) {
        match steps.last_mut() {
            Some(last) => last.marks.push(mark),
            None => steps.push(Step { index: recording.first, arrow: None, marks: vec![mark] }),
        }
    }
    // A write that is still on its way has no arrow yet.
    if steps.is_empty()
        && let Some(event) = recording.events.get(recording.first)
        && let destination = selection.destination(recording.first)
        && (destination.is_some() || recording.scope.is_send(&event.action))
    {
        let mark = marks::send(wording, event, destination);
        steps.push(Step { index: recording.first, arrow: None, marks: vec![mark] });
    }
    steps
}

impl Selection<'_> {
    fn consider_event(&mut self, index: usize) {
        let recording = self.recording;
        let event = &recording.events[index];
        let mut marks = Vec::new();
        if recording.scope.is_send(&event.action) && !self.is_sent_soon(index) {
            marks.push(marks::send(self.wording, event, self.destination(index)));
        }
        if self.table.follows_records && !self.wording.shows_watermark() {
            marks.extend(marks::record_commit(self.wording, event));
        }
        if event.is_action {
            self.failures.clear();
        }
        let is_elected = event.notes.iter().any(|note| matches!(note, Note::BecameLeader { .. }));
        if event.is_action || is_elected || event.changes.iter().any(|change| change.0.node.is_none()) {
            self.samples.clear();
        }
        if recording.scope.is_send(&event.action) {
            self.samples.retain(|sample| sample.api != Api::Produce.name());
        }
        // A controller repeats a hopeless election whenever it hears from a broker.
        if let Some(mark) =
            marks::passed_over(self.wording, event).filter(|mark| self.passed_over.as_ref() != Some(mark))
        {
            self.passed_over = Some(mark.clone());
            marks.push(mark);
        }
        if let Some(mark) =
            marks::silent_rejection(self.wording, event).filter(|mark| self.rejection.as_ref() != Some(mark))
        {
            self.rejection = Some(mark.clone());
            marks.push(mark);
        }
        let has_marks = !marks.is_empty() || !marks::of(self.wording, recording, index, &[]).is_empty();
        self.choices[index].is_marked = has_marks;
        self.choices[index].marks.extend(marks);
        if has_marks || is_elected || event.is_action || self.changes_something(event) {
            self.choices[index].is_shown = true;
            self.trace(self.state_write(index).unwrap_or(index));
            self.add_commit(index);
            self.add_source(index);
        }
    }

    /// The request whose partition state ZooKeeper applies in this event. The servers' own messages can lead back to
    /// another write, because they replicate several together.
    fn state_write(&self, index: usize) -> Option<usize> {
        let Recording { events, scope, .. } = self.recording;
        let event = Some(&events[index]).filter(|event| !event.is_action && event.notes.is_empty())?;
        event.node.filter(|node| node.kind() == NodeKind::ZooKeeper)?;
        let is_written = |other: &Event| {
            other.message().and_then(|message| traffic::written_state(scope, message)).is_some_and(|state| {
                let values = [Value::Node(state.leader), Value::Nodes(state.isr.sorted())];
                event.changes.iter().all(|change| values.contains(&change.1))
            })
        };
        events[..=index].iter().rposition(is_written)
    }

    fn changes_something(&self, event: &Event) -> bool {
        let is_followed = |(variable, _): &(Variable, Value)| {
            let is_taught = variable.quantity != Quantity::HighWatermark || self.wording.shows_watermark();
            self.table.variables.contains(variable)
                || (self.recording.episode.is_write() && variable.is_offset() && is_taught)
        };
        let is_progress =
            |note: &Note| matches!(note, Note::RecordsConsumed { .. } | Note::RecordsReplicated { .. });
        event.changes.iter().any(is_followed)
            || (self.table.follows_records && event.notes.iter().any(is_progress))
    }

    fn is_sent_soon(&self, index: usize) -> bool {
        let events = &self.recording.events[index..];
        let deadline = events[0].at.time + MAX_LINGER;
        let next = events.iter().find(|event| {
            event.at.time > deadline || matches!(event.message(), Some(Message::ProduceRequest(_)))
        });
        next.is_none_or(|next| next.at.time <= deadline)
    }

    /// The broker to which a producer sends the record of this event without delay.
    fn destination(&self, index: usize) -> Option<NodeId> {
        let events = &self.recording.events[index..];
        let soon = events.iter().take_while(|event| event.at.time <= events[0].at.time + MAX_LINGER);
        let mut notes = soon.filter(|event| event.node == events[0].node).flat_map(|event| &event.notes);
        notes.find_map(|note| {
            if let Note::BatchSent { leader, attempt: 1, .. } = note { Some(*leader) } else { None }
        })
    }

    /// Shows the evidence for the decisions whose results appear in the row of this event.
    fn consider_decisions(&mut self, index: usize) {
        let recording = self.recording;
        let event = &recording.events[index];
        if !self.choices[index].is_shown {
            return;
        }
        // A group's state changes when its record is committed.
        let shows_commits =
            self.table.follows_records || matches!(recording.scope.subject, Subject::Group(_));
        for decision in &event.decisions {
            let is_commit = decision.partition.is_some() && event.commit() == Some(decision);
            if (shows_commits && is_commit) || decision.conclusion == Conclusion::Joins {
                self.justify(index, decision);
            }
        }
        let needs_commit =
            |note: &Note| matches!(note, Note::ControllerActivated { .. } | Note::VotersCommitted { .. });
        let is_commit = |other: &Event| other.node == event.node && other.commit().is_some();
        if recording.scope.subject == Subject::Quorum
            && event.notes.iter().any(needs_commit)
            && let Some(commit) = recording.events[..=index].iter().rposition(is_commit)
        {
            self.justify_commit(commit);
        }
    }

    fn justify_commit(&mut self, index: usize) {
        self.choices[index].is_shown = true;
        if let Some(decision) = self.recording.events[index].commit() {
            self.justify(index, decision);
        }
    }

    fn justify(&mut self, index: usize, decision: &Decision) {
        self.choices[index].is_justified = true;
        for source in evidence::sources(self.recording, index, decision) {
            self.choices[source].is_shown = true;
            // No note reports the copy of a metadata record, but it is the cause of the confirmation.
            if decision.partition.is_none() {
                self.trace(source);
            }
        }
    }

    /// The commit that an acknowledgement reports, if its confirmations have no rows.
    fn hidden_commit(&self, index: usize) -> Option<&Decision> {
        let event = &self.recording.events[index];
        let is_acknowledged = event.notes.iter().any(|note| matches!(note, Note::ProduceAcknowledged { .. }));
        let cause = event.cause.filter(|&cause| is_acknowledged && !self.choices[cause].is_justified)?;
        self.recording.events[cause].commit()
    }

    /// Shows the commit of the record in which a KRaft controller changes the subject's partition.
    fn add_commit(&mut self, index: usize) {
        let events = &self.recording.events;
        let decision = &events[index];
        let is_change = |note: &Note| {
            matches!(
                note,
                Note::LeaderElected { .. } | Note::PartitionLeaderless { .. } | Note::IsrChanged { .. }
            )
        };
        if !decision.notes.iter().any(is_change) {
            return;
        }
        let Some(offset) = decision.metadata_end else { return };
        let commits = |note: &Note| matches!(note, Note::MetadataCommitted { to, .. } if *to > offset);
        let is_commit = |event: &Event| event.node == decision.node && event.notes.iter().any(commits);
        // A later leader may commit other records at these offsets.
        let is_same_epoch = |event: &&Event| {
            event.at == decision.at
                || !event.notes.iter().any(|note| matches!(note, Note::ControllerActivated { .. }))
        };
        let Some(distance) = events[index..].iter().take_while(is_same_epoch).position(is_commit) else {
            let label = self.wording.text("mark.uncommitted");
            self.choices[index].marks.push(DraftMark::plain(decision.node, label, MarkKind::Uncommitted));
            return;
        };
        let commit = index + distance;
        if !self.choices[commit].is_justified {
            self.choices[commit].marks.push(marks::commit(self.wording, &events[commit]));
            self.trace(commit);
            self.justify_commit(commit);
        }
    }

    /// Shows how the broker that tells a client about a new leader came to know it.
    fn add_source(&mut self, index: usize) {
        let events = &self.recording.events;
        let Some([broker, client]) = events[index].transfer.as_ref().map(Transfer::route) else { return };
        let advertised = Variable::of(broker, Quantity::AdvertisedLeader);
        if client.is_client()
            && events[index].changes(Variable::of(client, Quantity::Leader))
            && let Some(source) = events[..index].iter().rposition(|event| event.changes(advertised))
        {
            self.trace(source);
        }
    }
}
