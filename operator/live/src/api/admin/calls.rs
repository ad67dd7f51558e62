//! Matches the replies of simulated nodes to the admin commands that clients are waiting for.
//!
//! A command for the controller may wait until one is elected, so its call id is known only once a node receives it.

use kraftscope_core::history::History;
use kraftscope_core::id::CallId;
use kraftscope_core::node::{Command, CommandResult};
use kraftscope_core::world::action::Action;
use std::collections::BTreeMap;

/// Identifies a command in [`AdminCalls`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::api) struct Ticket(u64);

#[derive(Debug)]
struct Pending {
    command: Command,
    call: Option<CallId>,
    outcome: Option<CommandResult>,
}

/// The admin commands in progress, oldest first.
#[derive(Debug, Default)]
pub(crate) struct AdminCalls {
    issued: u64,
    pending: BTreeMap<Ticket, Pending>,
}

impl AdminCalls {
    /// Starts tracking a command that is about to be sent. The caller must [`close`](AdminCalls::close) the ticket.
    pub(in crate::api) fn open(&mut self, command: Command) -> Ticket {
        self.issued += 1;
        self.pending.insert(Ticket(self.issued), Pending { command, call: None, outcome: None });
        Ticket(self.issued)
    }

    /// The node's reply, if it has replied.
    pub(in crate::api) fn outcome(&self, ticket: Ticket) -> Option<CommandResult> {
        self.pending.get(&ticket)?.outcome
    }

    /// Stops tracking a command, and returns its reply if there was one.
    pub(in crate::api) fn close(&mut self, ticket: Ticket) -> Option<CommandResult> {
        self.pending.remove(&ticket)?.outcome
    }

    /// Records the call and the replies of the event that has just run.
    pub(crate) fn observe(&mut self, history: &History) {
        if self.pending.is_empty() {
            return;
        }
        if let Some(Action::Call(_, command)) = history.step_log(history.event()).map(|step| &step.action) {
            let mut unsent = self.pending.values_mut().filter(|pending| pending.call.is_none());
            if let Some(pending) = unsent.find(|pending| pending.command == *command) {
                pending.call = Some(CallId(history.sim().next_call().0 - 1));
            }
        }
        for &(call, outcome) in history.replies() {
            if let Some(pending) = self.pending.values_mut().find(|pending| pending.call == Some(call)) {
                pending.outcome = Some(outcome);
            }
        }
    }
}
