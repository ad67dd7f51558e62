//! Feeds each step of a run to the counters in the sibling modules.
//!
//! Traffic is counted from the point when topics exist and clients start, because setup differs too much between modes
//! to compare. [`Action::is_fault`] defines a *fault*. Recovery is measured from the last fault,
//! and simultaneous faults count as one.

use super::controller_downtime::ControllerDowntime;
use super::leaders::Leaders;
use super::producer_stats::ProducerStats;
use super::traffic::Traffic;
use crate::world::Health;
use crate::world::World;
use crate::world::action::Action;
use crate::world::net::Net;
use crate::world::reach::Reach;
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList, TopicPartition};
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{ErrorCode, Message};

/// A fault and the recovery from it.
#[derive(Clone, Copy, Debug)]
pub struct Fault {
    /// The time of the fault.
    pub at: Time,
    /// The time until the first acknowledgement on a partition that lost its leader or, if none did, of a record sent
    /// after the fault.
    pub answered: Option<Span>,
    /// The time until every partition had a leader again, if any lost its leader.
    pub led: Option<Span>,
}

/// Ghost state that measures a run.
#[derive(Clone, Debug, Default)]
pub struct Meter {
    /// Time that partitions spent without a leader.
    pub leaders: Leaders,
    /// Time spent without an active controller.
    pub office: ControllerDowntime,
    /// Producer outcomes.
    pub answers: ProducerStats,
    /// Messages and bytes.
    pub traffic: Traffic,
    fault: Option<Fault>,
    since: Option<Time>,
    health: Vec<(NodeId, Health)>,
}

impl Meter {
    /// Counts a sent message.
    pub(crate) fn sent(&mut self, from: NodeId, to: NodeId, message: &Message) {
        self.traffic.sent(from, to, message);
    }

    /// Measures a step. `ready` is true once topics exist and clients have started.
    pub(crate) fn observe(&mut self, world: &World, net: &Net, step: &Step, ready: bool) {
        self.office.observe(Reach { world, net }, step);
        let now = world.now;
        if ready && self.since.is_none() {
            self.since = Some(now);
            self.traffic.restart();
        }
        self.leaders.pass(now);
        if let Some(action) = step.action {
            self.on_action(now, action);
        }
        for note in &step.notes {
            self.on_note(world, step, note);
        }
        if let Some(node) = step.node {
            self.on_health(node, world.health(node));
        }
        let led = self.leaders.missing() == 0;
        if let Some(fault) = self.fault.as_mut().filter(|fault| led && fault.led.is_none())
            && self.leaders.any_hit()
        {
            fault.led = Some(now.since(fault.at));
        }
    }

    fn on_action(&mut self, now: Time, action: Action) {
        if action.is_fault() && self.fault.is_none_or(|fault| fault.at != now) {
            self.leaders.fault();
            self.fault = Some(Fault { at: now, answered: None, led: None });
        }
    }

    fn on_note(&mut self, world: &World, step: &Step, note: &Note) {
        let (Some(node), now) = (step.node, world.now) else { return };
        match *note {
            Note::BecameLeader { partition, epoch, .. } => {
                self.leaders.leads(partition, node, epoch, group(world, node, partition));
            }
            Note::BecameFollower { partition, epoch, leader, .. } => {
                self.leaders.follows(partition, node, epoch, leader);
            }
            Note::BatchSent { partition, first, count, attempt: 1, acks, .. } => {
                let since = created(world, node, partition, first).unwrap_or(now);
                self.answers.sent(node, partition, (first, count), acks != Acks::Zero, since);
            }
            Note::ProduceAcknowledged { partition, first, count, .. } => {
                let sent = self.answers.acknowledged(node, partition, (first, count), now);
                self.on_answer(now, partition, sent);
            }
            Note::ProduceRetried { error, .. } => self.answers.retried(error),
            Note::ProduceFailed { partition, error, first, count } => {
                self.answers.failed(node, partition, (first, count), error);
            }
            Note::DeliveryTimedOut { partition, first, count, .. } => {
                self.answers.failed(node, partition, (first, count), ErrorCode::RequestTimedOut);
            }
            _ => {}
        }
    }

    fn on_answer(&mut self, now: Time, partition: TopicPartition, sent: Option<Time>) {
        let Some(fault) = self.fault.as_mut().filter(|fault| fault.answered.is_none()) else { return };
        let counts = if self.leaders.any_hit() {
            self.leaders.is_hit(partition) && self.leaders.leader(partition).is_some()
        } else {
            sent.is_some_and(|sent| sent >= fault.at)
        };
        if counts {
            fault.answered = Some(now.since(fault.at));
        }
    }

    fn health_of(&self, node: NodeId) -> Health {
        self.health.iter().find(|(id, _)| *id == node).map_or(Health::Down, |&(_, health)| health)
    }

    fn on_health(&mut self, node: NodeId, health: Health) {
        if self.health_of(node) == health {
            return;
        }
        match self.health.iter_mut().find(|(id, _)| *id == node) {
            Some((_, known)) => *known = health,
            None => self.health.push((node, health)),
        }
        match node.kind() {
            NodeKind::Broker => {
                self.leaders.health(node, health == Health::Up, health == Health::Down);
            }
            NodeKind::Producer if health == Health::Down => self.answers.forget(node),
            _ => {}
        }
    }

    /// The last fault and the recovery from it.
    pub const fn fault(&self) -> Option<Fault> {
        self.fault
    }

    /// The time at which traffic counting started.
    pub(crate) const fn since(&self) -> Option<Time> {
        self.since
    }
}

/// The creation time of the batch that a producer has just sent. A batch may wait for a leader before it is sent.
fn created(world: &World, producer: NodeId, partition: TopicPartition, first: u32) -> Option<Time> {
    let Some(Process::Producer(producer)) = world.process(producer) else { return None };
    let batches = producer.in_flight.iter().flat_map(|request| &request.batches);
    let mut sent = batches.filter_map(|sent| sent.batch.as_ref());
    sent.find(|batch| batch.partition == partition && batch.first() == first).map(|batch| batch.created)
}

/// The replicas of which a majority must be up. Empty unless the partition is a Raft group.
fn group(world: &World, node: NodeId, partition: TopicPartition) -> NodeList {
    if world.genesis.mode.replication() == ReplicationPlane::Isr {
        return NodeList::EMPTY;
    }
    let broker = world.process(node).and_then(Process::broker);
    let registration = broker.and_then(|broker| broker.image.partitions.get(&partition));
    registration.map_or(NodeList::EMPTY, |found| found.replicas)
}
