//! Groups the chosen events into rows.
//!
//! A row consists of consecutive chosen events, so its values are those of a real moment. Within a row, messages that
//! say the same thing share an arrow, unless that would draw one above its cause.

use super::marks::{DraftMark, MarkKind};
use super::recording::Recording;
use super::scope::party;
use super::selection::Step;
use super::table::Table;
use super::wording::Wording;
use super::{Arrow, Line, Row, Transfer, Variable, captions};
use kraftscope_core::beats::Position;
use kraftscope_core::time::Span;
use kraftscope_core::wire::Message;
use kraftscope_core::world::action::Action;
use kraftscope_words::caption::rounded;

/// The longest pause within a row.
const MAX_PAUSE: Span = Span::millis(100);
/// The most arrows, or simultaneous actions, of one row.
const MAX_ARROWS: usize = 3;
const MAX_ACTIONS: usize = 4;

#[derive(Debug, Default)]
struct Draft {
    /// The indexes of its events in the recording.
    events: Vec<usize>,
    lines: Vec<Line>,
    changed: Vec<Variable>,
}

pub(super) fn group(
    wording: Wording<'_>,
    recording: &Recording,
    table: &Table,
    steps: Vec<Step>,
) -> Vec<Row> {
    let mut drafts: Vec<Draft> = Vec::new();
    for mut step in steps {
        let changed = table.changed_by(&recording.events[step.index]);
        let is_silent = step.arrow.is_none() && step.marks.is_empty();
        if is_silent && changed.is_empty() {
            // The second direction of a link shares the mark of the first.
            if let Some(draft) = drafts.last_mut().filter(|draft| draft.last() + 1 == step.index)
                && recording.events[step.index].is_action
            {
                draft.events.push(step.index);
            }
            continue;
        }
        if !drafts.last().is_some_and(|draft| draft.accepts(recording, table, &step, &changed)) {
            drafts.push(Draft::default());
            if is_silent {
                step.marks.push(silent_mark(wording, recording, step.index));
            }
        }
        drafts.last_mut().expect("a row has begun").add(step, changed);
    }
    let mut values = recording.initial.clone();
    let mut applied = 0;
    let mut rows = Vec::new();
    for draft in drafts {
        // Fetches that were already waiting are shown at the last moment before the episode.
        let last = draft.last().max(recording.first.saturating_sub(1));
        for event in &recording.events[applied..=last] {
            values.apply(&event.changes);
        }
        applied = last + 1;
        rows.push(Row {
            at: recording.events[last].at,
            time: String::new(),
            caption: captions::of(wording, recording, &draft.events, &draft.lines),
            lines: draft.lines,
            cells: Vec::new(),
            values: values.clone(),
            is_fold: false,
        });
    }
    rows
}

/// The mark of an event that changes a value without a message or a decision.
fn silent_mark(wording: Wording<'_>, recording: &Recording, index: usize) -> DraftMark {
    let event = &recording.events[index];
    let label = match (&event.transfer, event.message()) {
        (Some(_), Some(_)) => wording.stage.text("commit"),
        (Some(_), None) => wording.text("mark.disconnected"),
        (None, _) if matches!(event.action, Action::Start(_)) => wording.stage.text("started"),
        (None, _) => wording.text("mark.timer"),
    };
    DraftMark::plain(event.node, label, MarkKind::Work)
}

impl Draft {
    fn last(&self) -> usize {
        self.events[self.events.len() - 1]
    }

    fn accepts(&self, recording: &Recording, table: &Table, step: &Step, changed: &[Variable]) -> bool {
        let previous = &recording.events[self.last()];
        let event = &recording.events[step.index];
        if self.last() < recording.first {
            return step.index < recording.first;
        }
        let is_soon = event.at.time <= previous.at.time + MAX_PAUSE;
        if step.arrow.is_none() && step.marks.is_empty() {
            let has_node =
                |line: &Line| line.nodes().into_iter().any(|node| Some(party(node)) == event.node.map(party));
            return is_soon && self.lines.iter().any(has_node);
        }
        if event.is_action || previous.is_action {
            let is_simultaneous = event.is_action && previous.is_action && event.at.time == previous.at.time;
            return is_simultaneous && self.lines.len() < MAX_ACTIONS;
        }
        if changed.iter().any(|variable| self.changed.contains(variable)) {
            return false;
        }
        let Some(arrow) = &step.arrow else {
            let is_same = |line: &Line| matches!(line, Line::Mark(mark) if mark.label == step.marks[0].label);
            return is_soon && (event.node == previous.node || self.lines.iter().all(is_same));
        };
        let message = &arrow.messages[0];
        let has_failed =
            |line: &Line| line.messages().first().is_some_and(|first| first.delivery().is_none());
        if message.delivery().is_none() {
            return self.lines.iter().all(has_failed)
                && (self.lines.len() < MAX_ARROWS || self.twin(arrow).is_some());
        }
        if !is_soon || self.lines.iter().any(has_failed) {
            return false;
        }
        // Each step of replication has its own row, as in a textbook's table.
        let is_replication = matches!(
            event.message(),
            Some(Message::FetchRequest(_) | Message::FetchResponse(_) | Message::PartitionRaft(_))
        );
        self.twin(arrow).is_some()
            || (!(table.follows_records && is_replication) && self.is_continued_by(message))
    }

    /// Whether a message is the other half of this row's exchange, or the same half with another node.
    fn is_continued_by(&self, message: &Transfer) -> bool {
        let Some(first) = self.lines[0].messages().first() else { return false };
        let [from, to] = message.route().map(party);
        let is_answer = self.lines[0].messages().iter().any(|other| other.route().map(party) == [to, from]);
        let is_fetch = matches!(message.packet.message(), Some(Message::MetadataFetchRequest(_)));
        let has_room = self.lines.iter().filter(|line| matches!(line, Line::Arrow(_))).count() < MAX_ARROWS;
        let is_parallel =
            self.lines.len() == 1 && (party(first.route()[0]) == from) != (party(first.route()[1]) == to);
        let is_related = is_parallel || (is_answer && (is_fetch || !message.packet.is_request()));
        has_room && is_related && first.packet.api() == message.packet.api()
    }

    /// The line that can also stand for this arrow.
    fn twin(&self, arrow: &Arrow) -> Option<usize> {
        let message = &arrow.messages[0];
        let route = message.route().map(party);
        let is_twin = |line: &Line| {
            let Line::Arrow(other) = line else { return false };
            let shares =
                |end: usize| other.messages.iter().all(|known| party(known.route()[end]) == route[end]);
            other.text == arrow.text && other.paint == arrow.paint && (shares(0) || shares(1))
        };
        let index = self.lines.iter().rposition(is_twin)?;
        let mut below = self.lines[index..].iter().flat_map(Line::messages);
        // Whatever the sender had received by then may be the cause.
        let is_cause = |other: &Transfer| {
            party(other.route()[1]) == route[0]
                && other.delivery().is_some_and(|event| event <= message.packet.flight.cause)
        };
        (!below.any(is_cause)).then_some(index)
    }

    fn add(&mut self, step: Step, changed: Vec<Variable>) {
        self.events.push(step.index);
        self.changed.extend(changed);
        if let Some(arrow) = step.arrow {
            match self.twin(&arrow).map(|index| &mut self.lines[index]) {
                Some(Line::Arrow(twin)) => twin.messages.extend(arrow.messages),
                _ => self.lines.push(Line::Arrow(arrow)),
            }
        }
        self.lines.extend(step.marks.into_iter().map(DraftMark::into_line));
    }
}

/// Gives each row its time: since the first row, or since the previous one where rounding would hide the difference.
pub(super) fn label_times(wording: Wording<'_>, rows: &mut [Row], start: Position) {
    let show = |span: Span| match rounded(span) {
        Span::ZERO => "0 ms".to_owned(),
        span => wording.stage.words.span(span),
    };
    let mut origin = None;
    let mut previous = start.time;
    for row in rows.iter_mut().filter(|row| row.at.event >= start.event) {
        let elapsed = row.at.time.since(*origin.get_or_insert(row.at.time));
        let pause = row.at.time.since(previous);
        let is_relative = elapsed >= Span::secs(1) && pause < Span::millis(500);
        row.time = if is_relative { format!("+{}", show(pause)) } else { show(elapsed) };
        previous = row.at.time;
    }
}
