//! The start of a new run: the cluster is up, and a first record is on its way.

use super::{MAX_STEP_EVENTS, Session};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::Text;
use kraftscope_core::node::Command;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use kraftscope_scenes::welcome;

/// The value of the record with which a run without steady writes opens. The user has not sent it.
const FIRST_VALUE: &str = "hello";
/// By this time a cluster is up in every mode, and its groups have committed their first offsets.
const WARM_UP: Span = Span::secs(14);
/// The time between two records that a new run takes over from the previous one.
const RESEND_INTERVAL: Span = Span::millis(100);
/// A group has committed what it has read after this time.
pub(crate) const COMMIT_SPAN: Span = Span::secs(6);

/// Whether the text of a run has an action of the user.
pub fn has_actions(text: &str) -> bool {
    let mut actions = text.lines().filter(|line| line.starts_with('@'));
    actions.next().is_some_and(|first| !first.ends_with(&format!("value {FIRST_VALUE}")))
        || actions.next().is_some()
}

pub(super) fn is_opening_write(done: &Intervention) -> bool {
    matches!(done.action, Action::Call(_, Command::SendValue { value, .. }) if value.as_str() == FIRST_VALUE)
}

impl Session {
    /// Creates a run that is advanced until the cluster is up and has records, or is about to get its first.
    pub(crate) fn opening(genesis: Genesis) -> Result<Session, String> {
        let mut session = Session::new(genesis)?;
        session.until("ready", MAX_STEP_EVENTS)?;
        if session.genesis().producers.iter().any(|producer| producer.interval != Span::ZERO) {
            let is_first = *session.genesis() == welcome::genesis();
            session
                .until(if is_first { welcome::FIRST_OPENING } else { welcome::OPENING }, MAX_STEP_EVENTS)?;
        } else if !session.genesis().producers.is_empty() && !session.is_large() {
            session.run_to(Time::ZERO + WARM_UP);
            if let Some(write) = session.opening_write() {
                session.prepare(session.now(), write)?;
            }
            session.rebuild();
        }
        Ok(session)
    }

    /// Creates a run whose last consumer has yet to start, and whose producers have performed these sends.
    pub(crate) fn before_last_consumer(genesis: Genesis, sends: &[Action]) -> Result<Session, String> {
        let newcomer = genesis.consumer_ids().last().unwrap_or_default();
        let mut session = Session::new(genesis)?;
        session.play(&[
            format!("until running {newcomer}"),
            format!("crash {newcomer}"),
            "until ready".into(),
        ])?;
        let mut time = Time::ZERO + WARM_UP;
        for send in sends {
            session.prepare(time, *send)?;
            time += RESEND_INTERVAL;
        }
        session.prepare(time + COMMIT_SPAN, Action::Baseline)?;
        session.rebuild();
        Ok(session)
    }

    /// Performs an action that is not the user's, no earlier than this time.
    fn prepare(&mut self, time: Time, action: Action) -> Result<(), String> {
        self.run_to(time);
        self.history.act(self.now(), action).map(drop).map_err(|error| error.to_string())
    }

    fn run_to(&mut self, time: Time) {
        self.history.run_to(time.max(self.now()), MAX_STEP_EVENTS);
        self.arrive();
    }

    fn opening_write(&self) -> Option<Action> {
        let view = self.view();
        let row = Subject::Logs.partitions(&view).next()?;
        // A compacted topic rejects a record without a key.
        if row.shown()?.log.clean_until.is_some() {
            return None;
        }
        let value = Text::new(FIRST_VALUE)?;
        let write =
            Command::SendValue { topic: row.partition.topic, partition: Some(0), key: Text::EMPTY, value };
        Some(Action::Call(crate::run::sending::producer(&view)?.id, write))
    }
}
