//! Measures a run: how long its writes waited, and what becomes of a write that is tried on a copy of the cluster.

use super::Run;
use super::finding::NOTICEABLE;
use super::losses::Losses;
use crate::cluster::{log_of, voters};
use crate::decision::are_connected;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::client::Producer;
use kraftscope_core::config::Acks;
use kraftscope_core::history::{History, Intervention, NoteLog, Replay};
use kraftscope_core::id::{NodeId, NodeKind, NodeList, StepId, Text, TopicPartition};
use kraftscope_core::log::Log;
use kraftscope_core::node::Command;
use kraftscope_core::note::Note;
use kraftscope_core::process::Process;
use kraftscope_core::record::Record;
use kraftscope_core::sim::action::{Action, Change};
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::{ClusterView, Health, PartitionView, ProducerView, ReplicaRole};

/// How long a trial write may take. A producer needs 30 s to give up on a silent leader, and a leader 45 s to give up
/// on a follower.
const WRITE_LIMIT: Span = Span::secs(70);
/// A trial that needs more events has no result.
const MAX_TRIAL_EVENTS: u32 = 30_000;

pub(super) struct Observation<'a> {
    pub(super) history: &'a History,
    pub(super) start: Position,
    /// The cluster at the end.
    pub(super) view: ClusterView,
    partition: Option<TopicPartition>,
    /// The setting of the producer that asks for the most.
    pub(super) acks: Option<Acks>,
    /// The longest time for which that producer waited for one of the run's own writes.
    pub(super) waited: Option<Span>,
    /// That wait if it was long, and otherwise the wait of a write that is tried just after the last fault.
    pub(super) delay: Option<Wait>,
    /// Whether a write at the end is acknowledged.
    pub(super) accepts_writes: Option<bool>,
    /// The total time without a working controller.
    pub(super) vacancy: Span,
    /// The records that are gone; `None` for a run without a checker.
    pub(super) losses: Option<Losses>,
}

/// The time from a write to its acknowledgement.
pub(super) struct Wait {
    pub(super) span: Span,
    /// What happened meanwhile, and how long after the write.
    pub(super) notes: Vec<(Span, Note)>,
}

enum Trial {
    Acknowledged(Wait),
    Unanswered,
}

/// The partition of the scene that has lost records or changed its leader, or else its first one.
pub(super) fn main_partition(run: Run<'_>, subject: Subject) -> Option<TopicPartition> {
    let view = run.history.sim().view(0);
    let scene = if subject == Subject::Quorum { Subject::Logs } else { subject };
    let shown = scene.partitions(&view).map(|row| row.partition);
    let losses = run.history.sim().checker().into_iter().flat_map(|checker| checker.lost());
    let changes = notes_after(run.history, run.start.event).filter_map(|log| match log.note {
        Note::BecameLeader { partition, .. } | Note::PartitionLeaderless { partition, .. } => Some(partition),
        _ => None,
    });
    let mut affected = losses.map(|(partition, _)| partition).chain(changes);
    affected.find(|partition| shown.clone().any(|own| own == *partition)).or(shown.clone().next())
}

pub(super) fn notes_after(history: &History, event: StepId) -> impl DoubleEndedIterator<Item = &NoteLog> {
    history.notes(history.first_note(event.next())..history.first_note(history.event().next()))
}

/// Those of `nodes` that a node reaches, which may include itself.
pub(super) fn reached(sim: &Sim, node: NodeId, nodes: NodeList) -> NodeList {
    nodes.iter().filter(|other| are_connected(sim, node, *other)).collect()
}

/// The active controller, if it can change the metadata.
pub(super) fn working_controller(sim: &Sim) -> Option<NodeId> {
    let active = sim.world().active_controller()?;
    let voters = voters(sim);
    let has_majority = |node: NodeId| 2 * reached(sim, node, voters).len() > voters.len();
    let works = match active.kind() {
        NodeKind::Broker => reached(sim, active, voters).iter().any(has_majority),
        _ => has_majority(active),
    };
    works.then_some(active)
}

impl<'a> Observation<'a> {
    pub(super) fn of(Run { history, start }: Run<'a>, partition: Option<TopicPartition>) -> Observation<'a> {
        let view = history.sim().view(0);
        let writer = writer(&view).cloned();
        let mut run = Observation {
            history,
            start,
            view,
            partition,
            acks: writer.as_ref().map(|writer| writer.acks),
            waited: None,
            delay: None,
            accepts_writes: None,
            vacancy: Span::ZERO,
            losses: None,
        };
        run.losses = Losses::of(&run);
        let sender = writer.as_ref().filter(|writer| writer.interval == Span::ZERO);
        run.replay(sender.map(|sender| sender.id));
        if let (Some(writer), Some(partition)) = (writer, partition) {
            run.try_writes(&writer, partition);
        }
        run
    }

    pub(super) fn sim(&self) -> &'a Sim {
        self.history.sim()
    }

    /// The partition that the outcome is about.
    pub(super) fn row(&self) -> Option<&PartitionView> {
        self.view.partitions.iter().find(|row| Some(row.partition) == self.partition)
    }

    /// Its leader, if that runs and knows that it leads.
    pub(super) fn leader(&self) -> Option<NodeId> {
        let leader = self.row()?.copies.iter().find(|copy| copy.is_true_leader)?;
        (leader.health == Health::Up && leader.role == ReplicaRole::Leader).then_some(leader.broker)
    }

    pub(super) fn leader_log(&self, partition: TopicPartition) -> Option<&'a Log<Record>> {
        log_of(self.sim(), self.sim().world().leader_of(partition)?.0?, partition)
    }

    /// Whether it is certain that no record is lost.
    pub(super) fn is_intact(&self) -> bool {
        self.leader().is_some() && self.losses.as_ref().is_some_and(Losses::is_empty)
    }

    pub(super) fn is_up(&self, node: NodeId) -> bool {
        self.sim().world().health(node) == Health::Up
    }

    /// The notes since the start.
    pub(super) fn notes(&self) -> impl DoubleEndedIterator<Item = &'a NoteLog> + use<'a> {
        notes_after(self.history, self.start.event)
    }

    fn replay(&mut self, sender: Option<NodeId>) {
        let mut replay = Replay::after(self.history, self.start.event);
        let mut now = self.start.time;
        let mut waiting_since: Option<Time> = None;
        while replay.event() < self.history.event() {
            let is_vacant = working_controller(replay.sim()).is_none();
            let is_waiting = sender.and_then(|id| producer(replay.sim(), id)).is_some_and(has_open_writes);
            waiting_since = is_waiting.then(|| waiting_since.unwrap_or(now));
            if !replay.advance(self.history) {
                break;
            }
            let next = replay.sim().now().max(now);
            if is_vacant {
                self.vacancy = self.vacancy + next.since(now);
            }
            now = next;
            let Step { node, notes, .. } = replay.step();
            if *node == sender
                && notes.iter().any(|note| matches!(note, Note::ProduceAcknowledged { .. }))
                && let Some(since) = waiting_since.take()
                && self.waited < Some(now.since(since))
            {
                let meanwhile = self.notes().filter(|log| (since..=now).contains(&log.time));
                let notes = meanwhile.map(|log| (log.time.since(since), log.note)).collect();
                self.waited = Some(now.since(since));
                self.delay = Some(Wait { span: now.since(since), notes });
            }
        }
    }

    fn try_writes(&mut self, writer: &ProducerView, partition: TopicPartition) {
        let last = try_write(self.sim().clone(), writer.id, partition, &[]);
        self.accepts_writes = last.map(|trial| matches!(trial, Trial::Acknowledged(_)));
        if self.accepts_writes == Some(false) || writer.acks == Acks::Zero {
            self.delay = None;
        } else if self.waited < Some(NOTICEABLE) {
            let actions = self.history.interventions();
            let fault = actions.iter().rfind(|done| is_fault(done.action));
            let event = fault.map_or(self.start.event, |done| done.event.max(self.start.event));
            let mut sim = Replay::after(self.history, event).into_sim();
            sim.wait(self.start.time);
            let later = &actions[actions.partition_point(|done| done.event <= event)..];
            self.delay = match try_write(sim, writer.id, partition, later) {
                Some(Trial::Acknowledged(wait)) => Some(wait),
                Some(Trial::Unanswered) | None => None,
            };
        }
    }
}

/// The running producer that asks for the most, unless it needs a transaction to write.
pub(super) fn writer(view: &ClusterView) -> Option<&ProducerView> {
    let plain = view.producers.iter().filter(|it| it.health == Health::Up && it.transaction.is_none());
    [Acks::All, Acks::One, Acks::Zero].into_iter().find_map(|acks| plain.clone().find(|it| it.acks == acks))
}

fn producer(sim: &Sim, id: NodeId) -> Option<&Producer> {
    match sim.world().process(id)? {
        Process::Producer(producer) => Some(producer),
        _ => None,
    }
}

fn has_open_writes(producer: &Producer) -> bool {
    !producer.blocked.is_empty() || !producer.batches().is_empty()
}

const fn is_fault(action: Action) -> bool {
    use Action::*;
    matches!(
        action,
        Crash(..)
            | ReplaceDisk(_)
            | Pause(_)
            | PauseFor(..)
            | Cut(_)
            | Isolate(_)
            | Drop(_)
            | Delay(..)
            | Configure(Change::Slow(..))
            | Call(_, Command::ShutDown)
    )
}

/// Sends a record, and repeats the run's `later` actions while it waits. `None` if the trial cannot be completed.
fn try_write(mut sim: Sim, id: NodeId, target: TopicPartition, mut later: &[Intervention]) -> Option<Trial> {
    if producer(&sim, id)?.acks == Acks::Zero {
        sim.apply(Action::Call(id, Command::SetAcks(Acks::One))).ok()?;
    }
    let serial = producer(&sim, id)?.next_value;
    let send = Command::Send {
        topic: target.topic,
        partition: Some(target.partition),
        key: Text::default(),
        count: 1,
    };
    let mut step = sim.apply(Action::Call(id, send)).ok()?;
    let began = sim.now();
    let deadline = later.last().map_or(began, |done| done.time) + WRITE_LIMIT;
    let mut notes = Vec::new();
    for _ in 0..MAX_TRIAL_EVENTS {
        let span = sim.now().since(began);
        // The record itself is at fault, for example because a compacted topic needs a key.
        if span < NOTICEABLE
            && step
                .notes
                .iter()
                .any(|note| matches!(note, Note::ProduceFailed { .. } | Note::RecordTooLarge { .. }))
        {
            return None;
        }
        notes.extend(step.notes.iter().map(|note| (span, *note)));
        if sim.promises().holds(id, serial) {
            return Some(Trial::Acknowledged(Wait { span, notes }));
        }
        if let [next, rest @ ..] = later
            && sim.next_due().is_none_or(|due| due >= next.time)
        {
            step = sim.apply_at(next.time.max(sim.now()), next.action).ok()?;
            later = rest;
        } else if sim.now() > deadline || !sim.step_into(&mut step) {
            return Some(Trial::Unanswered);
        }
    }
    None
}
