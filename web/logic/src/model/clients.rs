//! The experiments with clients that need the right moment.

use super::experiment::{self, Scope};
use super::{Context, Model, Notice};
use crate::run::sending;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::config::Acks;
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::Note;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::ClusterView;
use kraftscope_core::wire::{Api, ErrorCode};
use kraftscope_core::world::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use serde::{Deserialize, Serialize};

/// How many events ahead that moment is searched for: several seconds of a small cluster.
const MAX_EVENTS_AHEAD: u32 = 1500;
/// The same for a moment that follows a failover.
const MAX_FAILOVER_EVENTS: u32 = 20_000;
/// A healthy cluster answers a write within this time.
const MAX_WRITE_SPAN: Span = Span::millis(100);

/// A fault that has to wait for a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum TimedFault {
    /// The next acknowledgement to this producer is lost.
    LostAcknowledgement(NodeId),
    /// This consumer crashes after its next read.
    CrashAfterRead(NodeId),
    /// This leader of a partition crashes after this time, once no write is open.
    CrashAfterWrite(NodeId, TopicPartition, Time),
    /// The links of this former leader are restored once its successor leads every running replica. Any earlier, they
    /// would deliver the copies that they hold.
    HealAfterFailover(NodeId, TopicPartition),
}

impl TimedFault {
    /// Its actions, if the latest event is the right moment.
    fn actions(self, future: &Replay) -> Option<Vec<Action>> {
        match self {
            TimedFault::LostAcknowledgement(producer) => {
                let flights = future.sim().view(0).flights;
                let mut responses =
                    flights.iter().filter(|it| it.to == producer && it.api == Api::Produce.name());
                let response = responses.find(|it| it.error == ErrorCode::None && !it.lost && !it.blocked)?;
                Some(vec![Action::Drop(response.id)])
            }
            TimedFault::CrashAfterRead(consumer) => {
                let step = future.step();
                let has_read = step.notes.iter().any(|note| matches!(note, Note::RecordsConsumed { .. }));
                (has_read && step.node == Some(consumer))
                    .then(|| vec![Action::Crash(consumer, Loss::Nothing)])
            }
            TimedFault::CrashAfterWrite(leader, _, earliest) => {
                let view = (future.sim().now() >= earliest).then(|| future.sim().view(0))?;
                let is_answered = sending::producer(&view)?.in_flight.is_empty();
                is_answered.then(|| vec![Action::Crash(leader, Loss::Nothing)])
            }
            TimedFault::HealAfterFailover(former, partition) => {
                let view = (!future.step().notes.is_empty()).then(|| future.sim().view(0))?;
                let row = view.partitions.iter().find(|row| row.partition == partition)?;
                let successor = row.leader.filter(|&leader| leader != former)?;
                let mut running = row.copies.iter().filter(|copy| copy.health == Health::Up);
                let cut = view.links.iter().filter(|it| it.cut && (it.from == former || it.to == former));
                let heals = cut.map(|it| Action::Heal(Link { from: it.from, to: it.to }));
                running.all(|copy| copy.leader == Some(successor)).then(|| heals.collect())
            }
        }
    }

    /// The fault that is planned once this one has happened.
    pub(super) const fn sequel(self) -> Option<TimedFault> {
        match self {
            TimedFault::CrashAfterWrite(leader, partition, _) => {
                Some(TimedFault::HealAfterFailover(leader, partition))
            }
            _ => None,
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
            self.context.notify(Notice::good(
                "notice.no-acknowledgement",
                vec![("node", self.words(|words| words.node(producer)))],
            ));
        }
    }

    /// Cuts the leader off from its followers, and sends a record with `acks=1`. The crash follows in playback.
    pub(super) fn lose_write(&mut self, partition: TopicPartition) -> Option<()> {
        let view = self.session.view();
        let row = view.partitions.iter().find(|row| row.partition == partition)?;
        let leader = row.leader?;
        let producer = sending::producer(&view)?;
        let mut actions = Vec::new();
        for follower in row.replicas.without(leader).iter() {
            actions.extend(
                [Link { from: leader, to: follower }, Link { from: follower, to: leader }].map(Action::Cut),
            );
        }
        if producer.acks != Acks::One {
            actions.push(Action::Call(producer.id, Command::SetAcks(Acks::One)));
        }
        actions.push(sending::record(producer, row));
        experiment::withdraw_follow_up(self);
        self.finish_open_write(producer.id);
        self.act(&actions);
        // By then, the copies that were on their way have been held up.
        let fault = TimedFault::CrashAfterWrite(leader, partition, self.session.now() + MAX_WRITE_SPAN);
        experiment::plan_fault(self, fault).then_some(())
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
            self.context.notify(Notice::good(
                "notice.no-read",
                vec![("node", self.words(|words| words.node(consumer)))],
            ));
        }
    }

    /// Injects a fault at its next moment, if necessary after sending `record`. Returns whether there is such a moment.
    fn inject_when(&mut self, record: Option<Action>, fault: TimedFault) -> bool {
        self.close_menu();
        experiment::withdraw_follow_up(self);
        if let Some((at, actions)) = self.rehearse(fault) {
            self.session.seek(at.event);
            self.follow();
            self.act(&actions);
            return true;
        }
        let Some(record) = record else { return false };
        self.act(&[record]);
        experiment::plan_fault(self, fault)
    }
}

impl Context {
    /// The next moment for a fault, and its actions.
    pub(super) fn rehearse(&self, fault: TimedFault) -> Option<(Position, Vec<Action>)> {
        let mut future = Replay::new(self.session.history().sim().clone());
        let follows_failover = matches!(fault, TimedFault::HealAfterFailover(..));
        for _ in 0..if follows_failover { MAX_FAILOVER_EVENTS } else { MAX_EVENTS_AHEAD } {
            if let Some(actions) = fault.actions(&future) {
                return Some((Position { event: future.event(), time: future.sim().now() }, actions));
            }
            if !future.advance_or_simulate(self.session.history()) {
                break;
            }
        }
        None
    }
}
