//! `wait`, `run` and `expect`: commands that block the caller while the cluster and its clients keep running.
//!
//! A condition is checked after every event, so a wait also sees a state that lasts only for a moment. Timeouts are
//! measured on the wall clock, so that a paused cluster cannot block a test forever.

use crate::cluster::{Cluster, State};
use crate::reply::{Failure, FailureKind, Output, Reply};
use kraftscope_core::id::Text;
use kraftscope_core::scenario::Condition;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::words::{Names, show_span};
use std::sync::{Arc, OnceLock};
use std::thread::{self, Thread};
use std::time::{Duration, Instant};

/// The maximum time that a blocked command sleeps before it checks whether the session has ended.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// A thread that is waiting for a condition.
#[derive(Debug)]
pub(crate) struct Wait {
    /// The condition is parsed for each check, because topics may be created and deleted meanwhile.
    condition: String,
    /// The simulated time at which the condition became true.
    reached: Arc<OnceLock<Time>>,
    thread: Thread,
}

/// Blocks until the condition is true. It may name a topic that does not exist yet.
pub(crate) fn for_condition(cluster: &Cluster, text: &str, timeout: Span) -> Result<Reply, Failure> {
    let begun = Instant::now();
    let reached = Arc::new(OnceLock::new());
    Condition::parse(text, &possible_topics(text))?;
    cluster.with(|state| {
        let wait = Wait { condition: text.into(), reached: Arc::clone(&reached), thread: thread::current() };
        state.control.waits.push(wait);
        state.check_waits();
    });
    while reached.get().is_none() && !cluster.is_over() {
        let Some(left) = Duration::from_micros(timeout.0).checked_sub(begun.elapsed()) else { break };
        thread::park_timeout(left.min(POLL_INTERVAL));
    }
    cluster.with(|state| {
        state.control.waits.retain(|wait| !Arc::ptr_eq(&wait.reached, &reached));
        match reached.get() {
            Some(&time) => Ok(Reply { time, ..state.reply(Output::Reached) }),
            None if state.over => Err(Failure::ended()),
            None => Err(state.timed_out(text, timeout)),
        }
    })
}

/// Checks an expectation as soon as it is decided. It fails if the cluster is paused, or if that takes too long.
pub(crate) fn for_decision(cluster: &Cluster, text: &str, timeout: Span) -> Result<Reply, Failure> {
    let deadline = Instant::now() + Duration::from_micros(timeout.0);
    loop {
        let result = cluster.with(|state| {
            let condition = Condition::parse(text, &state.history.names());
            let can_wait = !state.over && !state.clock.is_held() && Instant::now() < deadline;
            if can_wait && condition.as_ref().is_ok_and(|condition| state.undecided(condition).is_some()) {
                return None;
            }
            state.control.undecided_expectations -= 1;
            Some(state.expect(condition, text).map(|()| state.reply(Output::None)))
        });
        match result {
            Some(result) => return result,
            None => thread::sleep(POLL_INTERVAL),
        }
    }
}

/// Blocks until this much simulated time has passed.
pub(crate) fn for_span(cluster: &Cluster, span: Span) -> Result<Reply, Failure> {
    let end = Time(cluster.look(State::time).0.saturating_add(span.0));
    loop {
        let left = cluster.with(|state| match end.since(state.time()) {
            _ if state.over => Err(Failure::ended()),
            Span::ZERO => Ok(None),
            _ if state.clock.is_held() => {
                Err(String::from("no time passes while the cluster is paused; resume it with 'go'").into())
            }
            left => Ok(Some(state.clock.wall_duration(left, POLL_INTERVAL))),
        })?;
        match left {
            Some(left) => thread::sleep(left),
            None => return Ok(cluster.look(|state| state.reply(Output::None))),
        }
    }
}

/// Every word of a condition that could be a partition, as a topic, so that only the syntax is checked.
fn possible_topics(condition: &str) -> Names {
    let topics = condition.split_whitespace().filter_map(|word| Text::new(word.rsplit_once('-')?.0));
    Names(topics.collect())
}

impl State {
    /// Wakes the threads whose conditions are true.
    pub(crate) fn check_waits(&mut self) {
        if self.control.waits.is_empty() {
            return;
        }
        let names = self.history.names();
        let now = self.time();
        let mut waits = std::mem::take(&mut self.control.waits);
        waits.retain(|wait| {
            let holds = Condition::parse(&wait.condition, &names).is_ok_and(|parsed| self.holds(&parsed));
            if holds {
                wait.reached.get_or_init(|| now);
                wait.thread.unpark();
            }
            !holds
        });
        self.control.waits = waits;
    }

    fn timed_out(&self, text: &str, timeout: Span) -> Failure {
        let detail = match Condition::parse(text, &self.history.names()) {
            Ok(condition) if let Some(why) = self.undecided(&condition) => format!(": {why}"),
            Ok(_) => self.actual_values(text),
            Err(error) => format!(": {error}"),
        };
        let remedy = if self.clock.is_held() { "; the cluster is paused: resume it with 'go'" } else { "" };
        let message = format!("'{text}' did not become true within {}{detail}{remedy}", show_span(timeout));
        Failure { kind: FailureKind::Timeout, message }
    }
}
