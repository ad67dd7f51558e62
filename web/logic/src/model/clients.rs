//! The experiments with clients that need the right moment.

use super::experiment::{self, Scope};
use super::{Model, Notice};
use crate::run::sending;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::Replay;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Loss;
use kraftscope_core::note::Note;
use kraftscope_core::sim::action::Action;
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::wire::{Api, ErrorCode};

/// How many events ahead that moment is searched for: several seconds of a small cluster.
const MAX_EVENTS_AHEAD: u32 = 1500;
/// A healthy cluster answers a write within this time.
const MAX_WRITE_SPAN: Span = Span::millis(100);

/// A fault that has to wait for a record.
#[derive(Clone, Copy, Debug)]
pub(super) enum TimedFault {
    /// The next acknowledgement to this producer is lost.
    LostAcknowledgement(NodeId),
    /// This consumer crashes after its next read.
    CrashAfterRead(NodeId),
}

impl TimedFault {
    /// Its action, if the latest event is the right moment.
    fn action(self, future: &Replay) -> Option<Action> {
        match self {
            TimedFault::LostAcknowledgement(producer) => {
                let flights = future.sim().view(0).flights;
                let mut responses =
                    flights.iter().filter(|it| it.to == producer && it.api == Api::Produce.name());
                let response = responses.find(|it| it.error == ErrorCode::None && !it.lost && !it.blocked)?;
                Some(Action::Drop(response.id))
            }
            TimedFault::CrashAfterRead(consumer) => {
                let step = future.step();
                let has_read = step.notes.iter().any(|note| matches!(note, Note::RecordsConsumed { .. }));
                (has_read && step.node == Some(consumer)).then_some(Action::Crash(consumer, Loss::Nothing))
            }
        }
    }
}

impl Model {
    /// Skips to the answer to a write that is about to be acknowledged. It would keep its old `acks`, and the user would
    /// take it for the first write with the new value.
    pub(super) fn finish_open_write(&mut self, producer: NodeId) {
        let is_waiting = |view: &ClusterView| {
            view.producers.iter().any(|it| it.id == producer && !it.in_flight.is_empty())
        };
        if experiment::scope(self) != Some(Scope::Free)
            || self.session.is_large()
            || !is_waiting(&self.session.view())
        {
            return;
        }
        let limit = self.session.now() + MAX_WRITE_SPAN;
        let mut future = Replay::new(self.session.history().sim().clone());
        while future.advance_or_simulate(self.session.history()) && future.step().time <= limit {
            if future.step().node == Some(producer) && !is_waiting(&future.sim().view(0)) {
                self.session.seek(future.event());
                return self.follow();
            }
        }
    }

    pub(super) fn lose_acknowledgement(&mut self, producer: NodeId) {
        let view = self.session.view();
        let sender = view.producers.iter().find(|it| it.id == producer && it.transaction.is_none());
        let row = self.subject().partitions(&view).chain(Subject::Logs.partitions(&view)).next();
        let record = sender.zip(row).map(|(sender, row)| sending::record(sender, row));
        if !self.inject_when(record, TimedFault::LostAcknowledgement(producer)) {
            self.notify(Notice::good(
                "notice.no-acknowledgement",
                vec![("node", self.words(|words| words.node(producer)))],
            ));
        }
    }

    pub(super) fn crash_before_commit(&mut self, consumer: NodeId) {
        let view = self.session.view();
        let Some(own) = view.consumers.iter().find(|it| it.id == consumer) else { return };
        let row = view.partitions.iter().find(|row| own.positions.iter().any(|it| it.0 == row.partition));
        let record = sending::producer(&view).zip(row).map(|(sender, row)| sending::record(sender, row));
        if let Some(group) = own.group {
            self.show_scene(Subject::Group(group));
        }
        if !self.inject_when(record, TimedFault::CrashAfterRead(consumer)) {
            self.notify(Notice::good(
                "notice.no-read",
                vec![("node", self.words(|words| words.node(consumer)))],
            ));
        }
    }

    /// Injects a fault at its next moment, if necessary after sending `record`. Returns whether there is such a moment.
    fn inject_when(&mut self, record: Option<Action>, fault: TimedFault) -> bool {
        self.close_menu();
        experiment::cancel_follow_up(self);
        if let Some((at, action)) = self.rehearse(fault) {
            self.session.seek(at.event);
            self.follow();
            self.act(&[action]);
            return true;
        }
        let Some(record) = record else { return false };
        self.act(&[record]);
        experiment::plan_fault(self, fault)
    }

    /// The next moment for a fault, and its action.
    pub(super) fn rehearse(&self, fault: TimedFault) -> Option<(Position, Action)> {
        let mut future = Replay::new(self.session.history().sim().clone());
        for _ in 0..MAX_EVENTS_AHEAD {
            if let Some(action) = fault.action(&future) {
                return Some((Position { event: future.event(), time: future.sim().now() }, action));
            }
            if !future.advance_or_simulate(self.session.history()) {
                break;
            }
        }
        None
    }
}
