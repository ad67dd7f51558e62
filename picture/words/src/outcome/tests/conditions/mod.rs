//! The condition of each sentence. A claim about what would happen is tried on a copy of the cluster.

mod cluster;
mod consumers;
mod controllers;
mod records;
mod replicas;

use kraftscope_core::beats::Position;
use kraftscope_core::config::Acks;
use kraftscope_core::history::{History, NoteLog, Replay};
use kraftscope_core::id::{NodeId, StepId, Text, TopicPartition};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::note::{LeaderChoice, Note};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::view::{CellView, ClusterView, Health, PartitionView, ReplicaView};
use kraftscope_core::world::action::{self, Action};
use test_support::sentences::{Sentence, can_talk};

const PRODUCER: NodeId = NodeId::producer(1);

pub(super) struct Truth<'a> {
    history: &'a History,
    start: Position,
    before: ClusterView,
    view: ClusterView,
}

fn span(sentence: &Sentence) -> Span {
    sentence.span("span")
}

fn crashed(mut sim: Sim, nodes: impl IntoIterator<Item = NodeId>) -> Sim {
    for node in nodes {
        sim.apply(Action::Crash(node, Loss::Nothing)).expect("a running node");
    }
    let end = sim.now() + Span::secs(25);
    while sim.now() < end && sim.step().is_some() {}
    sim
}

/// Whether a new record with `acks=all` is acknowledged within 70 s.
fn takes_writes(mut sim: Sim) -> bool {
    sim.apply(Action::Call(PRODUCER, Command::SetAcks(Acks::All))).expect("a producer");
    // The sentence is about the partition, so the producer starts without its earlier failures. It needs no producer
    // ID, for which it might ask a broker that is cut off from the controller.
    let setting = action::parse("set producer-1 enable.idempotence false", &sim.world().names(), PRODUCER);
    sim.apply(setting.expect("a setting")[0]).expect("a producer");
    sim.apply(Action::Crash(PRODUCER, Loss::Nothing)).expect("a producer");
    sim.apply(Action::Start(PRODUCER)).expect("a producer");
    let send = Command::Send {
        topic: TopicPartition::default().topic,
        partition: Some(0),
        key: Text::default(),
        count: 1,
    };
    sim.apply(Action::Call(PRODUCER, send)).expect("a producer");
    let end = sim.now() + Span::secs(70);
    let mut notes =
        std::iter::from_fn(|| sim.step()).take_while(|step| step.time < end).flat_map(|step| step.notes);
    notes.any(|note| matches!(note, Note::ProduceAcknowledged { .. }))
}

impl<'a> Truth<'a> {
    pub(super) fn of(history: &'a History, start: Position) -> Truth<'a> {
        Truth {
            history,
            start,
            before: Replay::after(history, start.event).sim().view(0),
            view: history.sim().view(1000),
        }
    }

    pub(super) fn holds(&self, sentence: &Sentence) -> Option<bool> {
        let name = sentence.key.strip_prefix("outcome.")?;
        let families =
            [Truth::controllers, Truth::consumers, Truth::records, Truth::cluster, Truth::replicas];
        families.into_iter().find_map(|family| family(self, name, sentence))
    }

    fn row(&self) -> &PartitionView {
        &self.view.partitions[0]
    }

    fn copy(&self, node: NodeId) -> &ReplicaView {
        self.row().copies.iter().find(|copy| copy.broker == node).expect("a replica")
    }

    fn cells_before(&self, event: StepId, node: NodeId) -> Vec<CellView> {
        let copies = Replay::before(self.history, event).sim().view(1000).partitions.remove(0).copies;
        copies.into_iter().filter(|copy| copy.broker == node).flat_map(|copy| copy.log.cells).collect()
    }

    fn leads(&self, node: NodeId) -> bool {
        self.copy(node).is_true_leader && self.copy(node).health == Health::Up
    }

    fn talk(&self, first: NodeId, second: NodeId) -> bool {
        can_talk(self.history.sim(), first, second)
    }

    /// The size of the largest group around one of these nodes.
    fn largest_group(&self, nodes: &[NodeId]) -> u64 {
        nodes
            .iter()
            .map(|node| nodes.iter().filter(|other| self.talk(*node, **other)).count() as u64)
            .max()
            .unwrap_or(0)
    }

    fn logs(&self) -> impl Iterator<Item = &NoteLog> {
        self.history.notes(0..self.history.note_count())
    }

    fn since(&self, is_meant: impl Fn(Option<NodeId>, Note) -> bool) -> bool {
        self.logs().any(|log| log.event > self.start.event && is_meant(log.node, log.note))
    }

    fn was_elected_uncleanly(&self) -> bool {
        self.logs().any(|log| match log.note {
            Note::LeaderElected { leader, choice: LeaderChoice::Unclean, .. } => self.leads(leader),
            _ => false,
        })
    }

    fn has_controller(&self) -> bool {
        let servers: Vec<NodeId> = self
            .view
            .zookeepers
            .iter()
            .map(|it| it.id)
            .chain(self.view.controllers.iter().map(|it| it.id))
            .collect();
        let active = self.history.sim().world().active_controller();
        !self.since(|_, note| matches!(note, Note::ClientDeclined { behind: true, .. }))
            && active.is_some_and(|node| servers.iter().any(|server| self.talk(node, *server)))
            && 2 * self.largest_group(&servers) > servers.len() as u64
    }
}
