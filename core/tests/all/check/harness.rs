//! A cluster that is frozen after a short run, so that a test can corrupt its state and run the checker.

use kraftscope_core::check::{Checker, INVARIANTS};
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, Offset, StepId, TopicId, TopicPartition};
use kraftscope_core::kraft::Quorum;
use kraftscope_core::node::{Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::process::{Broker, Controller, Process};
use kraftscope_core::record::{Entry, MetadataRecord, PartitionChange, Record};
use kraftscope_core::replication::{LeaderState, Partition, ReplicaLog, Role};
use kraftscope_core::sim::{Delivered, Sim, Step};
use kraftscope_core::switches::Features;
use kraftscope_core::time::Time;
use kraftscope_core::wire::{Envelope, Message, MetadataFetchRequest};
use kraftscope_core::world::World;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;

/// The partition that tests corrupt: replicas 1, 2, 3, led by broker 1.
pub(crate) const ORDERS: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };

pub(crate) struct Harness {
    pub(crate) world: World,
    pub(crate) checker: Checker,
    event: StepId,
}

pub(crate) fn broker(number: u16) -> NodeId {
    NodeId::broker(number)
}

impl Harness {
    /// The default cluster after ten seconds: all replicas are in sync and every partition has records.
    pub(crate) fn new() -> Harness {
        Harness::of(Genesis::default())
    }

    /// The default cluster without eligible leader replicas.
    pub(crate) fn without_elr() -> Harness {
        Harness::with(|features| features.elr = false)
    }

    /// The default cluster with different feature flags.
    pub(crate) fn with(change: impl FnOnce(&mut Features)) -> Harness {
        let mut genesis = Genesis::default();
        change(&mut genesis.settings.features);
        Harness::of(genesis)
    }

    /// The default cluster with a non-idempotent producer.
    pub(crate) fn with_acks_one() -> Harness {
        let mut genesis = Genesis::default();
        genesis.producers[0].acks = Some(Acks::One);
        Harness::of(genesis)
    }

    /// The end of the metadata log.
    pub(crate) fn checker_end(&mut self) -> u64 {
        let active = self.active();
        self.quorum(active).log().end().0
    }

    pub(crate) fn of(genesis: Genesis) -> Harness {
        let mut sim = Sim::new(genesis).expect("the genesis is valid");
        let mut step = Step::default();
        // Stop between two produce requests, when every write is committed and all nodes know it.
        while sim.now() < Time(10_300_000) && sim.step_into(&mut step) {}
        let checker = sim.checker().expect("checks are on").clone();
        assert_eq!(checker.broken_count(), 0);
        Harness { world: sim.world().clone(), checker, event: sim.event() }
    }

    pub(crate) fn process(&mut self, node: NodeId) -> &mut Process {
        self.world.slot_mut(node).and_then(|slot| slot.process.as_mut()).expect("the node is running")
    }

    pub(crate) fn broker(&mut self, number: u16) -> &mut Broker {
        match self.process(broker(number)) {
            Process::Broker(broker) => broker,
            other => panic!("not a broker: {other:?}"),
        }
    }

    pub(crate) fn controller(&mut self, node: NodeId) -> &mut Controller {
        match self.process(node) {
            Process::Controller(controller) => controller,
            other => panic!("not a controller: {other:?}"),
        }
    }

    /// The leader of the quorum.
    pub(crate) fn active(&self) -> NodeId {
        self.world.active_controller().expect("a controller is active")
    }

    /// One of the two follower controllers, by index.
    pub(crate) fn follower(&self, number: u32) -> NodeId {
        let others = self.world.genesis.controller_ids().filter(|&id| id != self.active());
        others.collect::<Vec<_>>()[number as usize]
    }

    pub(crate) fn quorum(&mut self, node: NodeId) -> &mut Quorum {
        &mut self.controller(node).quorum
    }

    /// A broker's replica of [`ORDERS`].
    pub(crate) fn copy(&mut self, number: u16) -> &mut Partition {
        self.broker(number).replicas.partition_mut(ORDERS).expect("hosted")
    }

    pub(crate) fn log(&mut self, number: u16) -> &mut ReplicaLog {
        self.broker(number).replicas.disk.replicas.get_mut(&ORDERS).expect("hosted")
    }

    pub(crate) fn leader(&mut self) -> &mut LeaderState {
        match &mut self.copy(1).role {
            Role::Leader(leader) => leader,
            Role::Follower(_) => panic!("broker 1 leads"),
        }
    }

    /// Kills a broker, which loses the last `records` records of its replica of [`ORDERS`]. Returns the violated
    /// invariants.
    pub(crate) fn power_loss(&mut self, number: u16, records: u64) -> Vec<&'static str> {
        let slot = self.world.slot_mut(broker(number)).expect("a broker");
        let mut disk = slot.process.take().expect("the node is running").into_disk(false);
        let replica = disk.replicas.replicas.get_mut(&ORDERS).expect("hosted");
        replica.truncate_to(Offset(replica.leo().0 - records));
        slot.disk = disk;
        self.look(broker(number), Vec::new())
    }

    /// A record that no producer has sent.
    pub(crate) fn record(value: u32) -> Record {
        Record::new(Default::default(), NodeId::producer(7), value)
    }

    /// Appends a record to a broker's replica in its current leader epoch.
    pub(crate) fn append(&mut self, number: u16, value: u32) -> Offset {
        let epoch = self.copy(number).leader_epoch;
        self.log(number).append(Entry { epoch, body: Harness::record(value) }, Time::ZERO)
    }

    /// Runs the checker on a node and returns the ids of the violated invariants.
    pub(crate) fn look(&mut self, node: NodeId, notes: Vec<Note>) -> Vec<&'static str> {
        self.look_at(node, notes, None)
    }

    pub(crate) fn look_at(
        &mut self,
        node: NodeId,
        notes: Vec<Note>,
        delivered: Option<Delivered>,
    ) -> Vec<&'static str> {
        self.event = self.event.next();
        let mut step = Step {
            event: self.event,
            time: self.world.now,
            node: Some(node),
            notes,
            delivered,
            ..Step::default()
        };
        self.checker.observe(&self.world, &mut step);
        let broken = step.notes.iter().filter_map(|note| match *note {
            Note::InvariantBroken { invariant, .. } => Some(INVARIANTS[usize::from(invariant)].id),
            _ => None,
        });
        let mut ids: Vec<_> = broken.collect();
        ids.dedup();
        ids
    }

    /// Duplicates a message, which TCP never does.
    pub(crate) fn double_a_message(&mut self) {
        self.event = self.event.next();
        let action = Some(Action::Duplicate(Default::default()));
        let mut step = Step { event: self.event, time: self.world.now, action, ..Step::default() };
        self.checker.observe(&self.world, &mut step);
    }

    /// Commits a metadata record through the real quorum and runs the checker on the leader.
    pub(crate) fn commit(&mut self, record: MetadataRecord) -> Vec<&'static str> {
        let active = self.active();
        let now = self.world.now;
        let mut out = Out::default();
        let follower = self.follower(0);
        let quorum = self.quorum(active);
        quorum.append(now, &[record], &mut out).expect("the node is the leader");
        quorum.on_timer(now, Timer::AppendLinger, &mut out);
        let entries: Vec<_> =
            quorum.log().iter(Offset(0), quorum.log().end()).map(|(_, entry)| *entry).collect();
        let copy = &mut self.quorum(follower).disk;
        for entry in &entries[copy.log.end().0 as usize..] {
            copy.epochs.assign(entry.epoch, copy.log.end());
            copy.log.append(*entry);
        }
        copy.log.flush();
        self.fake_fetch(follower);
        self.look(active, Vec::new())
    }

    /// Fakes a fetch in which a follower claims to have the quorum leader's entire log.
    pub(crate) fn fake_fetch(&mut self, follower: NodeId) {
        let active = self.active();
        let now = self.world.now;
        let mut out = Out::default();
        let replica = self.quorum(follower).me();
        let quorum = self.quorum(active);
        let request = MetadataFetchRequest {
            replica,
            current_leader_epoch: quorum.epoch(),
            fetch_offset: quorum.log().end(),
            last_fetched_epoch: quorum.log().last_epoch(),
            max_wait: Default::default(),
            high_watermark: None,
        };
        let message = Message::MetadataFetchRequest(request);
        let envelope = Envelope { from: follower, to: active, correlation: Default::default(), message };
        quorum.on_message(now, envelope, &mut out);
    }

    /// Commits a partition change for [`ORDERS`].
    pub(crate) fn change(&mut self, change: PartitionChange) -> Vec<&'static str> {
        self.commit(MetadataRecord::PartitionChange { partition: ORDERS, change })
    }
}
