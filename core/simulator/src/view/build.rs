//! Builds the view from the simulator's state.

use super::{
    BatchView, BrokerPhase, BrokerView, ClusterView, ConsumerView, ControllerView, EnsembleView, LinkView,
    ProducerView, QuorumRole, SessionView, TimerView, ZooSessionView, logs, partitions,
};
use crate::sim::Sim;
use crate::world::Slot;
use alloc::vec::Vec;
use kraftscope_protocol::client::subscription::Position;
use kraftscope_protocol::client::{Consumer, ExternalClient, Producer};
use kraftscope_protocol::config::Racks;
use kraftscope_protocol::id::{NodeId, NodeKind, NodeList, Offset, ReplicaKey};
use kraftscope_protocol::kraft::{Quorum, Role};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::metadata::lifecycle::BrokerState;
use kraftscope_protocol::process::{Controller, Process};
use kraftscope_protocol::sort::Order;

/// How much of each replica's log a view has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Detail {
    /// Only its start, end and high watermark.
    Offsets,
    /// Everything, with at most this many entries.
    Entries(u32),
}

impl Sim {
    /// A view of the current state, with at most `cells` entries of each log.
    pub fn view(&self, cells: u32) -> ClusterView {
        self.view_in(Detail::Entries(cells))
    }

    /// A view of the current state with this much of each replica's log.
    pub(crate) fn view_in(&self, detail: Detail) -> ClusterView {
        let cells = if let Detail::Entries(cells) = detail { cells } else { 0 };
        let world = self.world();
        let nothing = Image::default();
        let truth = world.truth().unwrap_or(&nothing);
        let ensemble = super::ensemble::ensemble(self);
        let sessions = sessions(self, ensemble.as_ref());
        let slots = |kind| world.of_kind(kind);
        let counts = replica_counts(self, truth);
        let racks = world.genesis.broker_racks();
        ClusterView {
            now: self.now(),
            event: self.event(),
            release: world.genesis.settings.release,
            mode: world.genesis.mode,
            controllers: slots(NodeKind::Controller)
                .map(|slot| controller(self, slot, &sessions, cells))
                .collect(),
            zookeepers: super::ensemble::members(self, cells),
            ensemble,
            brokers: slots(NodeKind::Broker)
                .map(|slot| broker(self, slot, (truth, &racks), &sessions, counts[world.place(slot.id)]))
                .collect(),
            partitions: partitions::all(self, truth, detail),
            producers: slots(NodeKind::Producer).map(|slot| producer(self, slot)).collect(),
            consumers: slots(NodeKind::Consumer).map(|slot| consumer(self, slot)).collect(),
            groups: super::groups::all(self),
            transactions: super::transactions::all(self),
            flights: super::flights::all(self),
            timers: timers(self),
            links: links(self),
            sites: super::sites::all(self),
            object_store: world.remote.as_ref().map(|tier| tier.condition),
        }
    }
}

/// The brokers' sessions with the active controller or the ensemble's leader.
fn sessions(sim: &Sim, ensemble: Option<&EnsembleView>) -> Vec<SessionView> {
    let world = sim.world();
    if let Some(ensemble) = ensemble {
        let view = |session: &ZooSessionView| SessionView {
            broker: session.client,
            last_contact: session.last_heard,
            expires: session.expires,
        };
        return ensemble.sessions.iter().map(view).collect();
    }
    let control = world.active_controller().and_then(|id| world.process(id)?.control());
    let timeout = world.genesis.settings.broker_session_timeout;
    let view = |session: kraftscope_protocol::metadata::heartbeat::Session| SessionView {
        broker: session.broker,
        last_contact: session.last_contact,
        expires: session.last_contact + timeout,
    };
    control.map(|control| control.sessions().into_iter().map(view).collect()).unwrap_or_default()
}

impl QuorumRole {
    /// The role of the process that has this quorum state.
    pub const fn of(quorum: &Quorum) -> QuorumRole {
        if quorum.halted().is_some() {
            return QuorumRole::Halted;
        }
        match quorum.role() {
            Role::Unattached { .. } | Role::Follower { .. } if quorum.is_observer() => QuorumRole::Observer,
            Role::Unattached { .. } => QuorumRole::Unattached,
            Role::Prospective { .. } => QuorumRole::Prospective,
            Role::Candidate { .. } => QuorumRole::Candidate,
            Role::Leader(_) => QuorumRole::Leader,
            Role::Follower { .. } => QuorumRole::Follower,
            Role::Resigned { .. } => QuorumRole::Resigned,
        }
    }
}

fn controller(sim: &Sim, slot: &Slot, sessions: &[SessionView], cells: u32) -> ControllerView {
    let controller = match &slot.process {
        Some(Process::Controller(controller)) => Some(controller.as_ref()),
        _ => None,
    };
    let quorum = controller.map(|controller: &Controller| &controller.quorum);
    let disk = quorum.map_or(&slot.disk.quorum, |quorum| &quorum.disk);
    let ballots = quorum.and_then(|quorum| quorum.role().ballots());
    let leader = quorum.and_then(|quorum| quorum.role().as_leader());
    let active = controller.is_some_and(|controller| controller.control.is_active());
    ControllerView {
        id: slot.id,
        health: slot.health,
        role: quorum.map_or(QuorumRole::Unattached, QuorumRole::of),
        epoch: disk.election.leader_epoch,
        leader: disk.election.leader,
        voted: disk.election.voted.map(|key| key.id),
        granted: ballots.map_or(NodeList::EMPTY, |ballots| ballots.granted),
        refused: ballots.map_or(NodeList::EMPTY, |ballots| ballots.refused),
        voter: quorum.map_or_else(
            || sim.world().voters().contains(ReplicaKey { id: slot.id, directory: slot.directory }),
            |quorum| !quorum.is_observer(),
        ),
        active,
        broker: sim.world().genesis.other_role(slot.id),
        log: logs::metadata(sim, slot.id, disk, quorum.and_then(Quorum::high_watermark), cells),
        follower_ends: leader.map_or_else(Vec::new, |leader| {
            let others = leader.voters().iter().filter(|voter| voter.key.id != slot.id);
            others.map(|voter| (voter.key.id, voter.end)).collect()
        }),
        epoch_start: leader.map(|leader| leader.epoch_start),
        sessions: if active { sessions.to_vec() } else { Vec::new() },
    }
}

const fn phase(state: BrokerState) -> BrokerPhase {
    match state {
        BrokerState::NotRunning => BrokerPhase::NotRunning,
        BrokerState::Starting => BrokerPhase::Starting,
        BrokerState::Recovery => BrokerPhase::Recovery,
        BrokerState::Running => BrokerPhase::Running,
        BrokerState::PendingControlledShutdown => BrokerPhase::PendingControlledShutdown,
        BrokerState::ShuttingDown => BrokerPhase::ShuttingDown,
    }
}

fn broker(
    sim: &Sim,
    slot: &Slot,
    (truth, racks): (&Image, &Racks),
    sessions: &[SessionView],
    (replicas, leads): (u32, u32),
) -> BrokerView {
    let process = slot.process.as_ref().and_then(Process::broker);
    let plane = process.and_then(|broker| broker.zookeeper());
    let registration = truth.brokers.get(&slot.id);
    BrokerView {
        id: slot.id,
        health: slot.health,
        phase: match process {
            Some(broker) => phase(broker.state()),
            None if sim.is_starting(slot.id) => BrokerPhase::Starting,
            None => BrokerPhase::NotRunning,
        },
        rack: rack(racks, slot.id),
        rack_name: racks.name_of(slot.id.number()),
        fenced: registration.is_none_or(|registration| registration.fenced),
        in_controlled_shutdown: registration.is_some_and(|registration| registration.in_controlled_shutdown),
        broker_epoch: process.and_then(|broker| broker.broker_epoch()),
        controller: process.and_then(|broker| broker.controller()),
        controller_epoch: plane
            .filter(|plane| plane.controller.is_active())
            .map(|plane| plane.controller.epoch()),
        metadata_offset: process.map_or(Offset(0), |broker| broker.applied()),
        leads: raft_leaderships(slot).unwrap_or(leads),
        replicas,
        session: sessions.iter().find(|session| session.broker == slot.id).copied(),
        slowed: sim.net().slow.get(&slot.id).copied().unwrap_or_default(),
    }
}

/// How many Raft groups a running broker leads, in kafkaraft mode.
fn raft_leaderships(slot: &Slot) -> Option<u32> {
    let rafts = slot.process.as_ref()?.broker()?.replicas.rafts()?;
    Some(rafts.groups().values().filter(|group| group.is_leader()).count() as u32)
}

/// The number of replicas and of leaderships of each node, in the order of the slots.
fn replica_counts(sim: &Sim, truth: &Image) -> Vec<(u32, u32)> {
    let mut counts = alloc::vec![(0, 0); sim.world().slots.len()];
    for partition in truth.partitions.values() {
        for id in partition.replicas.iter() {
            if let Some((replicas, leads)) = counts.get_mut(sim.world().place(id)) {
                *replicas += 1;
                *leads += u32::from(partition.leader == Some(id));
            }
        }
    }
    counts
}

fn rack(racks: &Racks, id: NodeId) -> Option<char> {
    racks.get(id.number()).map(|rack| char::from(rack.0))
}

fn producer(sim: &Sim, slot: &Slot) -> ProducerView {
    let (producer, external) = match slot.process.as_ref().or(slot.disk.client.as_deref()) {
        Some(Process::Producer(producer)) => (Some(&**producer), None),
        Some(Process::External(client)) => (None, Some(&**client)),
        _ => (None, None),
    };
    let protocol = sim.world().genesis.settings.group_protocol;
    let results = producer.map(|producer| (producer.acknowledged, producer.last_error));
    let (acknowledged, last_error) =
        results.or(external.map(|client| (client.acknowledged, client.last_error))).unwrap_or_default();
    let mut batches = producer.map(Producer::batches).unwrap_or_default();
    batches.extend(external.into_iter().flat_map(ExternalClient::batches));
    let queued = batches.iter().filter(|batch| batch.leader.is_none() && batch.sent == 0);
    ProducerView {
        id: slot.id,
        outside: external.map(|client| client.name),
        health: slot.health,
        acks: producer.map_or(sim.world().genesis.settings.acks, |producer| producer.acks),
        interval: producer.map(|producer| producer.spec.interval).unwrap_or_default(),
        queued: queued.map(|batch| batch.count).sum(),
        in_flight: batches
            .iter()
            .filter(|batch| batch.leader.is_some() || batch.sent > 0)
            .map(|batch| BatchView {
                partition: batch.partition,
                first: batch.first,
                count: batch.count,
                attempts: batch.sent,
                leader: batch.leader,
                deadline: batch.deadline,
            })
            .collect(),
        acknowledged,
        failed: producer.map_or(0, |producer| producer.failed),
        last_error,
        transaction: producer.and_then(|producer| super::transactions::of_producer(producer, protocol)),
    }
}

fn consumer(sim: &Sim, slot: &Slot) -> ConsumerView {
    let consumer: Option<&Consumer> = match &slot.process {
        Some(Process::Consumer(consumer)) => Some(consumer),
        _ => None,
    };
    let positions = consumer.map(|consumer| {
        consumer
            .positions
            .iter()
            .filter_map(|(&partition, position)| Some((partition, position.offset?)))
            .collect()
    });
    let read_replicas = consumer.map(|consumer| {
        let replica = |position: &Position| position.offset.and_then(|_| position.read_replica(sim.now()));
        let positions = consumer.positions.iter();
        positions.filter_map(|(&partition, position)| Some((partition, replica(position)?))).collect()
    });
    let protocol = sim.world().genesis.settings.group_protocol;
    let number = usize::from(slot.id.number().saturating_sub(1));
    ConsumerView {
        id: slot.id,
        health: slot.health,
        rack: rack(&sim.world().genesis.settings.client_rack, slot.id),
        rack_name: sim.world().genesis.rack_name(slot.id),
        read_replicas: read_replicas.unwrap_or_default(),
        positions: positions.unwrap_or_default(),
        consumed: consumer.map_or(0, |consumer| consumer.consumed),
        group: sim.world().genesis.consumers.get(number).and_then(|spec| spec.group),
        membership: consumer.and_then(|consumer| super::groups::membership(consumer, protocol)),
        reads_committed: consumer.is_some_and(Consumer::reads_committed),
        busy_since: consumer
            .map(|consumer| consumer.work)
            .filter(|work| work.until > sim.now())
            .map(|work| work.since),
    }
}

fn timers(sim: &Sim) -> Vec<TimerView> {
    let mut all = Vec::new();
    for slot in &sim.world().slots {
        all.extend(sim.queue().armed(slot.id).iter().map(|armed| TimerView {
            node: slot.id,
            timer: armed.timer,
            armed_at: armed.armed_at,
            due: armed.due,
            earliest: armed.earliest,
            latest: armed.latest,
        }));
    }
    all.order_by(|timer: &TimerView| (timer.node, timer.timer));
    all
}

fn links(sim: &Sim) -> Vec<LinkView> {
    let all = sim.net().links.iter().map(|(link, state)| LinkView {
        from: link.from,
        to: link.to,
        cut: state.cut,
        delay: state.delay,
        loss: state.loss,
    });
    all.collect()
}
