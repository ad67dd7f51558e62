//! A run that starts from a prepared state, such as a drawing. The actions that prepare it are not the user's, and are
//! not played.

use super::Session;
use super::opening::is_opening_write;
use crate::run::sending::is_send;
use kraftscope_core::beats::Position;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::StepId;
use kraftscope_core::world::action::Action;
use kraftscope_tutorials::drawing;

impl Session {
    /// The drawn state, if the run has one.
    pub fn drawn_start(&self) -> Option<Position> {
        drawing::start_of(&self.history)
    }

    /// The end of the preparation: a drawn state, or the moment before a client joins late. Every client starts with
    /// the cluster, so such a client is stopped until the `baseline`.
    pub(crate) fn prepared_start(&self) -> Option<Position> {
        if let [stop, rest @ ..] = self.interventions()
            && matches!(stop.action, Action::Crash(node, _) if node.is_client())
            && let Some(end) = rest.iter().find(|done| !is_send(done.action))
            && end.action == Action::Baseline
        {
            return Some(Position { event: end.event, time: end.time });
        }
        self.drawn_start()
    }

    /// The event at which the run starts for the user.
    pub fn first_event(&self) -> StepId {
        self.prepared_start().unwrap_or_default().event
    }

    /// The interventions after any preparation, and after the write that a new run opens with.
    pub fn shown_interventions(&self) -> &[Intervention] {
        let first = self.first_event();
        let all = self.interventions();
        let opening = usize::from(all.first().is_some_and(is_opening_write));
        &all[all.partition_point(|done| done.event <= first).max(opening)..]
    }

    /// Whether the run has a drawn state, and actions after it.
    pub fn has_actions_after_drawing(&self) -> bool {
        self.drawn_start().is_some() && !self.shown_interventions().is_empty()
    }

    /// Moves a cursor that is within the preparation to its end. Returns whether it was.
    pub(crate) fn skip_preparation(&mut self) -> bool {
        let first = self.first_event();
        let is_within = self.event() < first;
        if is_within {
            self.seek(first);
        }
        is_within
    }
}
