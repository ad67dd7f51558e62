//! A saved run, and the blocks with which a lesson repeats it event for event.

use kraftscope_core::beats::Position;
use kraftscope_core::history::{History, ScriptRunner};
use kraftscope_core::id::StepId;
use kraftscope_core::scenario::print_genesis;
use kraftscope_core::time::{Span, Time};
use kraftscope_tutorials::drawing;

/// The number of events that are read. It is below the limit of a custom lesson.
pub(super) const MAX_EVENTS: u64 = 90_000;

pub(crate) struct Recording {
    pub(crate) history: History,
    /// The drawn state, or else the event before the first action or, without actions, before the first decision.
    pub(crate) start: StepId,
    pub(crate) end: StepId,
    /// The run is longer than [`MAX_EVENTS`].
    pub(crate) is_cut: bool,
}

impl Recording {
    /// Replays a run to its cursor, and for at least `aftermath` after its last action.
    pub(crate) fn read(text: &str, aftermath: Span) -> Result<Recording, String> {
        let (mut history, mut runner) = ScriptRunner::begin(text).map_err(|error| error.to_string())?;
        let is_cut = !runner.go_on(&mut history, MAX_EVENTS).map_err(|error| error.to_string())?;
        if let Some(error) = history.unplayed().first() {
            return Err(error.to_string());
        }
        let last_action = history.interventions().last().map_or(Time::ZERO, |action| action.time);
        let until = Time(last_action.0.saturating_add(aftermath.0)).max(history.now());
        history.seek_time(until, MAX_EVENTS.saturating_sub(history.end().0));
        let end = history.event();
        let first = match history.interventions().first() {
            Some(action) => action.event,
            None if is_cut => return Err(too_long()),
            None => history.decisions(StepId(1)..end).next().map_or(end, |decision| decision.event),
        };
        let start = drawing::start_of(&history).map_or(before(first), |drawn| drawn.event);
        Ok(Recording { history, start, end, is_cut })
    }

    pub(crate) fn position(&self, event: StepId) -> Position {
        Position { event, time: self.history.time_of(event).unwrap_or_default() }
    }

    /// The event of the first action after this event.
    pub(super) fn next_action(&self, after: StepId) -> Option<StepId> {
        self.history.interventions().iter().map(|action| action.event).find(|event| *event > after)
    }

    /// The `genesis` block of a lesson that begins after this event.
    pub(super) fn genesis(&mut self, event: StepId) -> String {
        let script = self.script(StepId(0), event);
        fence("genesis", &format!("{}----\n{script}", print_genesis(self.history.genesis())))
    }

    /// The `scenario` block that leads from one event to another.
    pub(super) fn scenario(&mut self, from: StepId, to: StepId) -> String {
        fence("scenario", &self.script(from, to))
    }

    fn script(&mut self, from: StepId, to: StepId) -> String {
        // Topics that the run creates have their names only from then on.
        self.history.seek(to);
        let actions = self.history.written_since(0).filter(|(event, _)| (from.next()..=to).contains(event));
        let lines: String = actions.map(|(_, line)| line + "\n").collect();
        format!("{lines}seek {}", self.history.moment())
    }
}

pub(super) const fn before(event: StepId) -> StepId {
    StepId(event.0.saturating_sub(1))
}

pub(super) fn fence(kind: &str, lines: &str) -> String {
    format!("```{kind}\n{lines}\n```")
}

pub(crate) fn too_long() -> String {
    format!("the run has more than {MAX_EVENTS} events: repeat its actions in a new run, with shorter waits")
}
