//! Code shared by the admin APIs, which any broker accepts and forwards to the controller.
//!
//! Invariant: a broker responds only after its own metadata reflects the change.

mod api_error;
mod calls;
pub(super) mod settings;
mod stored_configs;
pub(super) mod support;
pub(super) mod throttles;
pub(super) mod tiering;
pub(super) mod topic_configs;
mod validation;

pub(super) use api_error::{ApiError, error_fields};
pub(crate) use calls::AdminCalls;
pub(super) use calls::Ticket;
pub(super) use stored_configs::Resource;
pub(crate) use stored_configs::StoredConfigs;
pub(super) use validation::{check_assignment, check_collision, check_name};

use super::{Caller, response_error};
use crate::cluster::State;
use kafka_protocol::error::ResponseError;
use kraftscope_core::id::{NodeId, NodeList, TopicId, TopicPartition};
use kraftscope_core::node::{Command, CommandResult};
use kraftscope_core::world::action::Action;
use std::time::{Duration, Instant};

/// The upper bound on a request's timeout, in milliseconds.
const MAX_TIMEOUT_MS: i32 = 60_000;

impl State {
    pub(super) fn topic(&self, broker: NodeId, name: &str) -> Option<TopicId> {
        self.broker(broker)?.image.topic_named(name)
    }
}

impl Caller<'_> {
    /// Sends a command to the controller and waits until this broker sees the result.
    pub(super) fn decide(
        &self,
        command: Command,
        until: Instant,
        done: impl Fn(&State) -> bool,
    ) -> Result<(), ResponseError> {
        let (ticket, asked) =
            self.cluster.with(|state| (state.admin_calls.open(command), state.act(Action::Ask(command))));
        let outcome = asked.ok().and_then(|()| {
            self.cluster.wait(until, |state| match state.admin_calls.outcome(ticket) {
                Some(CommandResult::Refused(error)) => Some(Err(response_error(error))),
                Some(_) => done(state).then_some(Ok(())),
                // The broker may already see the result of another client's identical request.
                None => None,
            })
        });
        self.cluster.with(|state| state.admin_calls.close(ticket));
        outcome.unwrap_or(Err(ResponseError::RequestTimedOut))
    }
}

pub(super) fn deadline(timeout: i32) -> Instant {
    Instant::now() + Duration::from_millis(timeout.clamp(0, MAX_TIMEOUT_MS) as u64)
}

pub(super) fn outcome(error: i16) -> String {
    if error == 0 { "done".into() } else { format!("error {error}") }
}

/// The leader and replicas of a partition, according to this broker's metadata.
pub(super) fn leader_and_replicas(
    state: &State,
    broker: NodeId,
    id: TopicPartition,
) -> Option<(Option<NodeId>, NodeList)> {
    let registered = state.broker(broker)?.image.partitions.get(&id)?;
    Some((registered.leader, registered.replicas))
}
