//! The lines that have led to a run, in a form that can be repeated on another cluster.
//!
//! Times would not carry over: a lesson crashes a leader in the millisecond after an append. So a script keeps its
//! `until` lines, and an assumption waits for the event that it followed.

use super::assumption::{Assumption, Change};
use crate::activities::lesson::CardScript;
use kraftscope_core::beats::Position;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_tutorials::Lesson;

/// What a line does.
#[derive(Clone, Debug)]
pub(super) enum Instruction {
    /// A line of scenario text.
    Text(String),
    /// Waits for an event, or else for as long as the line took.
    Wait(Option<Milestone>),
    /// These assumptions happen at once.
    Suppose(Vec<Assumption>),
}

/// An event that another run has too, such as the second append since the previous line.
#[derive(Clone, Copy, Debug)]
pub(super) struct Milestone {
    pub(super) kind: &'static str,
    pub(super) count: usize,
    /// The wait ends just before the event, while its message is in flight.
    pub(super) stops_before: bool,
}

/// An instruction, and what it led to.
#[derive(Clone, Debug)]
pub(super) struct ScriptLine {
    pub(super) instruction: Instruction,
    pub(super) end: Position,
    /// The active controller before the line, if it is known.
    pub(super) controller: Option<NodeId>,
    /// Playback can start before this line, which opens a card or an assumption.
    pub(super) is_entry: bool,
}

/// The lines from a cluster's start.
#[derive(Clone, Debug, Default)]
pub(super) struct Script {
    pub(super) lines: Vec<ScriptLine>,
}

/// The name of an event's first note, or else of its message.
pub(super) fn kind_of(history: &History, event: StepId) -> Option<&'static str> {
    let note = history.notes_of(event).next().map(|note| note.row().key);
    note.or_else(|| Some(history.step_log(event)?.delivered?.api))
}

impl ScriptLine {
    pub(super) const fn new(instruction: Instruction, end: Position) -> ScriptLine {
        ScriptLine { instruction, end, controller: None, is_entry: false }
    }

    pub(super) fn assumptions(&self) -> &[Assumption] {
        if let Instruction::Suppose(assumptions) = &self.instruction { assumptions } else { &[] }
    }

    pub(super) fn starts_with(&self, verb: &str) -> bool {
        matches!(&self.instruction, Instruction::Text(text) if text.starts_with(verb))
    }
}

impl Script {
    /// The lines of these cards. `None` if they do not lead to the run, because the user has acted on it.
    pub(super) fn of_cards(cards: &CardScript<'_>, shown: &History) -> Option<Script> {
        let mut history = History::new(shown.genesis().clone()).ok()?;
        let mut script = Script::default();
        for &(line, is_entry) in &cards.lines {
            let controller = history.sim().world().active_controller();
            let text = line.trim().to_owned();
            let instruction = if text.is_empty() || text.starts_with('#') {
                Instruction::Wait(None)
            } else {
                Lesson::play(&mut history, std::slice::from_ref(&text)).ok()?;
                Instruction::Text(text)
            };
            script.lines.push(ScriptLine { instruction, end: Position::of(&history), controller, is_entry });
        }
        history.interventions().starts_with(shown.interventions()).then_some(script)
    }

    /// A run's actions at their times, up to its cursor.
    pub(super) fn of_history(history: &History) -> Script {
        let mut script = Script::default();
        let actions = history.interventions().iter().take_while(|done| done.event <= history.event());
        for (done, (_, written)) in actions.zip(history.written_since(0)) {
            let end = Position { event: done.event, time: done.time };
            let is_entry = script.end().time < end.time;
            let before = Position { event: StepId(done.event.0 - 1), ..end };
            script.lines.push(ScriptLine::new(Instruction::Wait(None), before));
            let text = written.split_once(' ').map_or("", |(_, action)| action).to_owned();
            script.lines.push(ScriptLine { is_entry, ..ScriptLine::new(Instruction::Text(text), end) });
        }
        script.lines.push(ScriptLine::new(Instruction::Wait(None), Position::of(history)));
        script
    }

    /// The position before the line with this index.
    pub(super) fn start_of(&self, index: usize) -> Position {
        self.lines[..index].last().map(|line| line.end).unwrap_or_default()
    }

    pub(super) fn end(&self) -> Position {
        self.start_of(self.lines.len())
    }

    /// The index of the first line with an assumption.
    pub(super) fn first_assumption(&self) -> Option<usize> {
        self.lines.iter().position(|line| !line.assumptions().is_empty())
    }

    /// Adds assumptions at a position of the script's own run, and returns the index of their line.
    pub(super) fn insert(&mut self, history: &History, at: Position, assumptions: Vec<Assumption>) -> usize {
        let index = self.lines.partition_point(|line| line.end.event <= at.event);
        let stops_before =
            assumptions.iter().any(|assumption| matches!(assumption.change, Change::Message { .. }));
        let wait = Instruction::Wait(milestone(history, self.start_of(index).event, at, stops_before));
        let controller = Replay::after(history, at.event).sim().world().active_controller();
        if let Some(interrupted) = self.lines.get_mut(index).filter(|line| line.starts_with("run ")) {
            interrupted.instruction = Instruction::Wait(None);
        }
        self.lines.insert(index, ScriptLine::new(wait, at));
        let instruction = Instruction::Suppose(assumptions);
        self.lines.insert(index + 1, ScriptLine { instruction, end: at, controller, is_entry: true });
        index + 1
    }

    /// Drops what the card would do after the last assumption.
    pub(super) fn end_with_assumptions(&mut self) {
        if let Some(last) =
            self.lines.iter().rposition(|line| matches!(line.instruction, Instruction::Suppose(_)))
        {
            self.lines.truncate(last + 1);
        }
    }
}

/// The event that marks a position. `None` if only time has passed.
fn milestone(history: &History, since: StepId, at: Position, stops_before: bool) -> Option<Milestone> {
    let event = if stops_before { at.event.next() } else { at.event };
    let is_marked = stops_before || history.notes_of(event).next().is_some();
    if event <= since || !is_marked || history.time_of(event)? != at.time {
        return None;
    }
    let kind = kind_of(history, event)?;
    let count =
        (since.0 + 1..=event.0).filter(|other| kind_of(history, StepId(*other)) == Some(kind)).count();
    Some(Milestone { kind, count, stops_before })
}
