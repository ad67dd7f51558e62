//! Admin requests that wait, up to the client's timeout, until a node can handle them.
//!
//! The active controller handles topics and partitions, a leader handles its log, and a coordinator handles its groups.
//! Source: `KafkaAdminClient`, `default.api.timeout.ms`.
//!
//! Left out: the intermediate retries. A request is handled as soon as a node is responsible for it.

use super::Sim;
use crate::world::action::Action;
use crate::world::adapt::coordinator;
use crate::world::step::{NotEnabled, Step};
use kraftscope_protocol::id::{CallId, NodeId};
use kraftscope_protocol::node::{Command, CommandResult};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::ErrorCode;

/// `default.api.timeout.ms`.
const API_TIMEOUT: Span = Span::secs(60);

/// A request that has not been answered yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Request {
    pub(super) deadline: Time,
    pub(super) command: Command,
    /// The call that a node is working on; `None` while no node is responsible.
    call: Option<CallId>,
}

impl Sim {
    /// The number of admin requests that have no answer yet.
    pub const fn open_requests(&self) -> usize {
        self.admin_requests.len()
    }

    /// Starts an admin request, or times out a pending request.
    pub(super) fn ask(&mut self, command: Command, step: &mut Step) -> Result<(), NotEnabled> {
        let now = self.world.now;
        let given_up = self
            .admin_requests
            .iter()
            .position(|request| request.command == command && request.deadline <= now);
        if let Some(at) = given_up {
            self.admin_requests.remove(at);
            step.notes.push(Note::AdminTimedOut { timeout: API_TIMEOUT });
            return Ok(());
        }
        self.admin_requests.push(Request { deadline: now + API_TIMEOUT, command, call: None });
        if self.responsible(&command).is_none() {
            step.notes.push(Note::AdminWaits { timeout: API_TIMEOUT });
        }
        Ok(())
    }

    /// Registers a call that a node is about to handle. The tool waits for DeleteRecords, which followers can delay.
    pub(super) fn await_reply(&mut self, call: CallId, command: Command) {
        if matches!(command, Command::DeleteRecords { .. }) {
            self.admin_requests.push(Request {
                deadline: self.world.now + API_TIMEOUT,
                command,
                call: Some(call),
            });
        }
    }

    /// Handles a node's reply to a call. Returns whether the caller sees it: after a broker-side timeout, the tool
    /// keeps waiting and reports its own timeout.
    pub(super) fn accept_reply(&mut self, call: CallId, outcome: CommandResult) -> bool {
        let Some(index) = self.admin_requests.iter().position(|request| request.call == Some(call)) else {
            return true;
        };
        let is_final = outcome != CommandResult::Refused(ErrorCode::RequestTimedOut);
        if is_final {
            self.admin_requests.remove(index);
        }
        is_final
    }

    /// The node that is currently responsible for this request.
    fn responsible(&self, command: &Command) -> Option<NodeId> {
        match *command {
            Command::DeleteGroup(group) | Command::ResetOffsets { group, .. } => {
                coordinator(&self.world, group)
            }
            Command::AbortTransaction { partition, .. } => {
                self.world.leader_of(partition)?.0.filter(|&leader| self.world.process(leader).is_some())
            }
            // The tool retries until the leader can answer.
            Command::ListOffsets { partition, offset } => {
                let leader = self.world.leader_of(partition)?.0?;
                let broker = self.world.process(leader)?.broker()?;
                broker.replicas.offset_for_client(&broker.image, partition, offset).is_ok().then_some(leader)
            }
            _ => self.world.active_controller(),
        }
    }

    /// Forwards waiting requests to the nodes that have become responsible for them.
    #[inline(always)]
    pub(super) fn pass_on_requests(&mut self) {
        if self.admin_requests.is_empty() {
            return;
        }
        for request in core::mem::take(&mut self.admin_requests) {
            match self.responsible(&request.command) {
                Some(node) if request.call.is_none() => {
                    self.pending.push_back(Action::Call(node, request.command))
                }
                _ => self.admin_requests.push(request),
            }
        }
    }
}
