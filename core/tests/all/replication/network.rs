//! Brokers on a network with no latency, with the test acting as the controller.
//!
//! The test also acts as any broker that is not running; messages to such a broker are collected in `outside`.

use kraftscope_core::config::{Acks, Settings};
use kraftscope_core::id::{
    BrokerEpoch, CallId, Correlation, Incarnation, LeaderEpoch, NodeId, NodeList, Offset, Text, TopicId,
    TopicPartition,
};
use kraftscope_core::metadata::image::{BrokerRegistration, Image, TopicImage};
use kraftscope_core::node::{CommandResult, Effect, Loss, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, PartitionChange, PartitionRegistration, Record};
use kraftscope_core::replication::{
    Ctx, FollowerState, LeaderState, Partition, ReplicaDisk, ReplicaLog, ReplicaManager,
};
use kraftscope_core::scenario::harness::BrokerHarness;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::{
    AlterPartitionRequest, AlterPartitionResponse, Envelope, ErrorCode, FetchPartition, FetchRequest,
    FetchResponse, Fetched, FetchedPartition, Fetcher, IsrAnswer, Message, ProduceBatch, ProduceRequest,
    ProduceResult,
};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

pub(super) const TP: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };
pub(super) const TP1: TopicPartition = TopicPartition { topic: TopicId(0), partition: 1 };
pub(super) const B1: NodeId = NodeId::broker(1);
pub(super) const B2: NodeId = NodeId::broker(2);
pub(super) const B3: NodeId = NodeId::broker(3);
pub(super) const CONTROLLER: NodeId = NodeId::controller(1);
pub(super) const PRODUCER: NodeId = NodeId::producer(1);
pub(super) const CONSUMER: NodeId = NodeId::consumer(1);

pub(super) struct Network {
    pub(super) now: Time,
    pub(super) settings: Settings,
    /// The controller's metadata image.
    pub(super) image: Image,
    pub(super) brokers: BTreeMap<NodeId, BrokerHarness>,
    pub(super) controller: Option<NodeId>,
    pub(super) outside: Vec<Envelope>,
    pub(super) notes: Vec<(NodeId, Note)>,
    /// Brokers that shut themselves down.
    pub(super) exited: Vec<NodeId>,
    /// The outcomes of calls.
    pub(super) replies: Vec<CommandResult>,
    dead: BTreeMap<NodeId, ReplicaDisk>,
    in_flight: VecDeque<Envelope>,
    correlation: u32,
    value: u32,
}

/// Brokers `numbers`, all unfenced; broker `n` has broker epoch `10 + n`.
fn image_of(numbers: &[u16]) -> Image {
    let mut image = Image::default();
    for &n in numbers {
        let registration = BrokerRegistration {
            incarnation: Incarnation(u32::from(n)),
            broker_epoch: BrokerEpoch(10 + u64::from(n)),
            fenced: false,
            in_controlled_shutdown: false,
            ..BrokerRegistration::default()
        };
        image.brokers.insert(NodeId::broker(n), registration);
    }
    let name = Text::new("t").unwrap();
    image.topics.insert(TopicId(0), TopicImage::named(name));
    image
}

impl Network {
    /// Partition 0 on these brokers, all in sync and led by the first. Only the `running` brokers are started.
    pub(super) fn new(replicas: &[u16], running: &[u16]) -> Network {
        Network::with(Settings::default(), replicas, replicas, running)
    }

    /// Like `new`, with these settings and this ISR.
    pub(super) fn with(settings: Settings, replicas: &[u16], isr: &[u16], running: &[u16]) -> Network {
        let mut network = Network::empty(settings, &[1, 2, 3, 4]);
        let registration = PartitionRegistration::new(NodeList::brokers(replicas), NodeList::brokers(isr));
        network.image.partitions.insert(TP, registration);
        for &n in running {
            network.start(NodeId::broker(n), ReplicaDisk::default());
        }
        network.publish();
        network
    }

    /// Registered brokers and one topic, with no partitions and no running brokers.
    pub(super) fn empty(settings: Settings, registered: &[u16]) -> Network {
        Network {
            now: Time(1_000_000_000),
            settings,
            image: image_of(registered),
            brokers: BTreeMap::new(),
            controller: Some(CONTROLLER),
            outside: Vec::new(),
            notes: Vec::new(),
            exited: Vec::new(),
            replies: Vec::new(),
            dead: BTreeMap::new(),
            in_flight: VecDeque::new(),
            correlation: 1000,
            value: 0,
        }
    }

    // Brokers.

    /// Starts a broker from this disk, with no metadata replayed.
    pub(super) fn start(&mut self, broker: NodeId, disk: ReplicaDisk) {
        self.brokers.insert(broker, BrokerHarness::new(broker, self.settings, disk, self.now));
        self.drive(broker, |manager, now, _, _, out| manager.boot(now, out));
    }

    /// Kills a broker and returns the number of lost records.
    pub(super) fn crash(&mut self, broker: NodeId, loss: Loss) -> u64 {
        let mut disk = self.brokers.remove(&broker).unwrap().manager.disk;
        let lost = disk.crash(loss);
        self.dead.insert(broker, disk);
        for other in self.brokers.keys().copied().collect::<Vec<_>>() {
            self.disconnect(other, broker);
        }
        lost
    }

    /// Shuts a broker down cleanly.
    pub(super) fn stop(&mut self, broker: NodeId) {
        self.brokers.get_mut(&broker).unwrap().manager.shut_down_cleanly();
        self.crash(broker, Loss::Unflushed);
    }

    /// Restarts a dead broker a moment later with a new broker epoch, and replays the controller's metadata on it.
    pub(super) fn restart(&mut self, broker: NodeId) {
        self.now += Span::millis(1);
        let disk = self.dead.remove(&broker).unwrap();
        let registration = self.image.brokers.get_mut(&broker).unwrap();
        registration.broker_epoch = BrokerEpoch(registration.broker_epoch.0 + 100);
        self.start(broker, disk);
        self.publish();
    }

    /// `broker` learns that its connection to `other` broke.
    pub(super) fn disconnect(&mut self, broker: NodeId, other: NodeId) {
        self.drive(broker, |manager, now, _, ctx, out| manager.on_disconnected(now, other, ctx, out));
    }

    // Metadata.

    /// The controller changes the partition and every running broker replays it.
    pub(super) fn change(&mut self, change: PartitionChange) {
        self.decide(change);
        self.publish();
    }

    /// The controller changes the partition without notifying any broker.
    pub(super) fn decide(&mut self, change: PartitionChange) {
        let registration = self.image.partitions.get_mut(&TP).unwrap();
        *registration = registration.merge(&change);
    }

    /// Sets the leader and the ISR in one change, which bumps the leader epoch.
    pub(super) fn elect(&mut self, leader: Option<NodeId>, isr: &[u16]) {
        let isr = Some(NodeList::brokers(isr));
        self.change(PartitionChange { leader: Some(leader), isr, ..PartitionChange::default() });
    }

    /// Replays the controller's metadata on every running broker.
    pub(super) fn publish(&mut self) {
        for broker in self.brokers.keys().copied().collect::<Vec<_>>() {
            self.publish_to(broker);
        }
    }

    /// Replays the controller's metadata on this broker.
    pub(super) fn publish_to(&mut self, broker: NodeId) {
        let old = &self.brokers[&broker].image.partitions;
        let new = &self.image.partitions;
        let ids: BTreeSet<TopicPartition> = old.keys().chain(new.keys()).copied().collect();
        let changed: Vec<TopicPartition> = ids.into_iter().filter(|id| old.get(id) != new.get(id)).collect();
        self.brokers.get_mut(&broker).unwrap().image = self.image.clone();
        self.drive(broker, |manager, now, image, ctx, out| manager.apply(now, image, &changed, ctx, out));
    }

    /// The controller elects `leader` and notifies only the brokers in `hear`.
    pub(super) fn elect_for(&mut self, leader: u16, isr: &[u16], hear: &[u16]) {
        let isr = Some(NodeList::brokers(isr));
        let leader = Some(Some(NodeId::broker(leader)));
        self.decide(PartitionChange { leader, isr, ..PartitionChange::default() });
        for &n in hear {
            self.publish_to(NodeId::broker(n));
        }
    }

    // Time and messages.

    /// Delivers all messages between brokers, including any that they trigger, without advancing the clock.
    pub(super) fn settle(&mut self) {
        for _ in 0..1000 {
            let Some(envelope) = self.in_flight.pop_front() else { return };
            self.deliver(envelope);
        }
        panic!("the messages never stop: {:#?}", self.in_flight);
    }

    /// Advances the clock, firing timers in deadline order and delivering messages immediately.
    pub(super) fn advance(&mut self, span: Span) {
        self.settle();
        self.pass(span, Network::settle);
    }

    /// Advances the clock without delivering any messages.
    pub(super) fn wait(&mut self, span: Span) {
        self.pass(span, |_| ());
    }

    fn pass(&mut self, span: Span, after_a_timer: fn(&mut Network)) {
        let end = self.now + span;
        while let Some((at, node, timer)) = self.first_deadline()
            && at <= end
        {
            self.now = at;
            self.brokers.get_mut(&node).unwrap().clock.armed.remove(&timer);
            self.drive(node, |manager, now, image, ctx, out| manager.on_timer(now, image, ctx, timer, out));
            after_a_timer(self);
        }
        self.now = end;
    }

    fn first_deadline(&self) -> Option<(Time, NodeId, Timer)> {
        let brokers = self.brokers.iter();
        brokers
            .flat_map(|(node, broker)| broker.clock.armed.iter().map(|(timer, at)| (*at, *node, *timer)))
            .min()
    }

    /// The brokers that are down.
    pub(super) fn down(&self) -> Vec<NodeId> {
        self.dead.keys().copied().collect()
    }

    /// The number of messages in flight between brokers.
    pub(super) fn in_flight_count(&self) -> usize {
        self.in_flight.len()
    }

    /// Removes the in-flight message at `index` from the network.
    pub(super) fn pick_up(&mut self, index: usize) -> Option<Envelope> {
        self.in_flight.remove(index)
    }

    /// The time until this timer expires.
    pub(super) fn timer(&self, broker: NodeId, timer: Timer) -> Option<Span> {
        self.brokers.get(&broker)?.clock.armed.get(&timer).map(|at| at.since(self.now))
    }

    /// Delivers one message to a broker if it is running. Messages from or for an earlier incarnation may arrive late.
    pub(super) fn deliver(&mut self, envelope: Envelope) {
        if !self.brokers.contains_key(&envelope.to) {
            return;
        }
        let to = envelope.to;
        self.drive(to, |manager, now, image, ctx, out| manager.on_message(now, image, ctx, envelope, out));
    }

    /// Delivers a message from any node to a broker and returns its correlation id.
    pub(super) fn send(&mut self, from: NodeId, to: NodeId, message: Message) -> Correlation {
        self.correlation += 1;
        let correlation = Correlation(self.correlation);
        self.deliver(Envelope { from, to, correlation, message });
        correlation
    }

    /// Runs one input on a broker and applies its effects.
    pub(super) fn drive(
        &mut self,
        broker: NodeId,
        f: impl FnOnce(&mut ReplicaManager, Time, &Image, Ctx, &mut Out),
    ) {
        let broker_epoch = self.image.brokers.get(&broker).map(|b| b.broker_epoch);
        let ctx = Ctx { controller: self.controller, broker_epoch };
        let harness = self.brokers.get_mut(&broker).unwrap();
        harness.clock.now = self.now;
        for effect in harness.input(ctx, f) {
            match effect {
                Effect::Send { to, correlation, message } => {
                    let envelope = Envelope { from: broker, to, correlation, message };
                    self.post(envelope);
                }
                Effect::Arm(..) | Effect::Disarm(_) => {}
                Effect::Note(note) => self.notes.push((broker, note)),
                Effect::Exit { .. } => self.exited.push(broker),
                Effect::Reply(_, outcome) => self.replies.push(outcome),
            }
        }
        if self.exited.contains(&broker) && self.brokers.contains_key(&broker) {
            self.crash(broker, Loss::Nothing);
        }
    }

    fn post(&mut self, envelope: Envelope) {
        let from = envelope.from;
        let to = envelope.to;
        if self.brokers.contains_key(&to) {
            self.in_flight.push_back(envelope);
        } else if self.dead.contains_key(&to) {
            self.disconnect(from, to);
        } else {
            self.outside.push(envelope);
        }
    }

    // Clients.

    /// Produces `count` records to partition 0 and returns the correlation id.
    pub(super) fn produce(&mut self, to: NodeId, acks: Acks, count: u32) -> Correlation {
        let batch = self.batch(TP, count);
        let timeout = Span::millis(30_000);
        let request = ProduceRequest {
            acks,
            timeout,
            batches: vec![batch],
            transactional_id: Default::default(),
            from_many: Default::default(),
        };
        self.send(PRODUCER, to, Message::ProduceRequest(request))
    }

    /// Asks a broker to delete records from partition 0 and returns the outcomes so far.
    pub(super) fn delete_records(&mut self, at: NodeId, offset: Option<u64>) -> Vec<CommandResult> {
        let offset = offset.map(Offset);
        self.drive(at, |manager, _, image, _, out| {
            manager.delete_records(image, CallId(1), TP, offset, out);
        });
        std::mem::take(&mut self.replies)
    }

    /// A broker's log start offset.
    pub(super) fn start_of(&self, broker: NodeId) -> u64 {
        self.disk(broker).log.start().0
    }

    /// A batch of new records.
    pub(super) fn batch(&mut self, partition: TopicPartition, count: u32) -> ProduceBatch {
        let records = (0..count).map(|_| self.record()).collect();
        ProduceBatch { partition, records }
    }

    fn record(&mut self) -> Record {
        self.value += 1;
        Record::new(Text::default(), PRODUCER, self.value - 1)
    }

    /// The error and base offset of each batch in the produce responses since the last call.
    pub(super) fn acks(&mut self) -> Vec<(ErrorCode, Option<u64>)> {
        self.results().into_iter().map(|result| (result.error, result.base_offset.map(|o| o.0))).collect()
    }

    /// The produce results since the last call.
    pub(super) fn results(&mut self) -> Vec<ProduceResult> {
        let mut results = Vec::new();
        self.outside.retain(|envelope| match &envelope.message {
            Message::ProduceResponse(response) => {
                results.extend(response.results.iter().copied());
                false
            }
            _ => true,
        });
        results
    }

    /// Fetches partition 0 at `offset` as a mock follower whose log ends in `last_epoch`.
    pub(super) fn fetch_as(&mut self, follower: NodeId, to: NodeId, offset: u64, last_epoch: Option<u32>) {
        let asked = self.ask(TP, offset, last_epoch);
        self.fetch_with(follower, to, asked);
    }

    /// The fetch of a follower that knows the partition's current leader epoch.
    pub(super) fn ask(
        &self,
        partition: TopicPartition,
        offset: u64,
        last_epoch: Option<u32>,
    ) -> FetchPartition {
        FetchPartition {
            partition,
            current_leader_epoch: self.image.partitions.get(&partition).map(|p| p.leader_epoch),
            fetch_offset: Offset(offset),
            last_fetched_epoch: last_epoch.map(LeaderEpoch),
            log_start_offset: Offset(0),
            max_records: 100,
        }
    }

    /// Fetches as a mock follower, with the broker epoch known to the controller.
    pub(super) fn fetch_with(&mut self, follower: NodeId, to: NodeId, asked: FetchPartition) {
        let broker_epoch = self.image.brokers.get(&follower).map(|b| b.broker_epoch);
        self.fetch_from(Fetcher::Replica(follower, broker_epoch), follower, to, vec![asked]);
    }

    /// Sends any fetch, with a maximum wait of 500 ms.
    pub(super) fn fetch_from(
        &mut self,
        fetcher: Fetcher,
        from: NodeId,
        to: NodeId,
        partitions: Vec<FetchPartition>,
    ) {
        let request = FetchRequest {
            fetcher,
            max_wait: Span::millis(500),
            min_records: 1,
            max_bytes: u32::MAX,
            rack: None,
            partitions,
        };
        self.send(from, to, Message::FetchRequest(request));
    }

    /// The per-partition responses to fetches from clients and mock followers since the last call.
    pub(super) fn fetched(&mut self) -> Vec<FetchedPartition> {
        let mut answers = Vec::new();
        self.outside.retain(|envelope| match &envelope.message {
            Message::FetchResponse(FetchResponse { partitions }) => {
                answers.extend(partitions.iter().cloned());
                false
            }
            _ => true,
        });
        answers
    }

    /// Like `fetched`, summarized.
    pub(super) fn answers(&mut self) -> Vec<Answer> {
        self.fetched().into_iter().map(Answer::of).collect()
    }

    /// Sends a fetch that must fail immediately and returns the error.
    pub(super) fn refusal(&mut self, follower: NodeId, to: NodeId, asked: FetchPartition) -> ErrorCode {
        self.fetch_with(follower, to, asked);
        self.fetched().first().expect("an immediate response").error
    }

    // The controller.

    /// The AlterPartition requests since the last call.
    pub(super) fn proposals(&mut self) -> Vec<(Correlation, AlterPartitionRequest)> {
        let mut requests = Vec::new();
        self.outside.retain(|envelope| match &envelope.message {
            Message::AlterPartitionRequest(request) => {
                requests.push((envelope.correlation, request.clone()));
                false
            }
            _ => true,
        });
        requests
    }

    /// The recipients of the AlterPartition requests since the last call to [`Network::proposals`].
    pub(super) fn asked_controllers(&self) -> Vec<NodeId> {
        let asks = |envelope: &&Envelope| matches!(envelope.message, Message::AlterPartitionRequest(_));
        self.outside.iter().filter(asks).map(|envelope| envelope.to).collect()
    }

    /// The ISRs proposed for partition 0 since the last call, as the controller received them.
    pub(super) fn proposed(&mut self) -> Vec<Vec<u16>> {
        self.proposals()
            .into_iter()
            .map(|(_, request)| request.partitions[0].new_isr.iter().map(|(id, _)| id.0).collect())
            .collect()
    }

    /// The controller accepts the proposal for partition 0, with this ISR and partition epoch.
    pub(super) fn accept(
        &mut self,
        leader: NodeId,
        correlation: Correlation,
        isr: &[u16],
        partition_epoch: u32,
    ) {
        let answer = self.isr_answer(ErrorCode::None, isr, partition_epoch);
        self.answer_isr(leader, correlation, ErrorCode::None, vec![answer]);
    }

    /// The controller rejects the proposal for partition 0.
    pub(super) fn refuse(&mut self, leader: NodeId, correlation: Correlation, error: ErrorCode) {
        let answer = self.isr_answer(error, &[], 0);
        self.answer_isr(leader, correlation, ErrorCode::None, vec![answer]);
    }

    pub(super) fn isr_answer(&self, error: ErrorCode, isr: &[u16], partition_epoch: u32) -> IsrAnswer {
        let registration = self.image.partitions[&TP];
        IsrAnswer {
            partition: TP,
            error,
            leader: registration.leader,
            leader_epoch: registration.leader_epoch,
            isr: NodeList::brokers(isr),
            leader_recovery_state: registration.recovery,
            partition_epoch: kraftscope_core::id::PartitionEpoch(partition_epoch),
        }
    }

    pub(super) fn answer_isr(
        &mut self,
        leader: NodeId,
        correlation: Correlation,
        error: ErrorCode,
        partitions: Vec<IsrAnswer>,
    ) {
        let message = Message::AlterPartitionResponse(AlterPartitionResponse { error, partitions });
        self.deliver(Envelope { from: CONTROLLER, to: leader, correlation, message });
        self.settle();
    }

    // Inspection.

    pub(super) fn partition(&self, broker: NodeId) -> &Partition {
        self.brokers[&broker].manager.partition(TP).unwrap()
    }

    pub(super) fn leader(&self, broker: NodeId) -> &LeaderState {
        self.partition(broker).as_leader().expect("leads")
    }

    pub(super) fn follower(&self, leader: NodeId, follower: NodeId) -> &FollowerState {
        self.leader(leader).follower(follower).expect("the broker is a replica")
    }

    pub(super) fn isr(&self, leader: NodeId) -> NodeList {
        self.partition(leader).isr()
    }

    pub(super) fn maximal_isr(&self, leader: NodeId) -> NodeList {
        self.partition(leader).maximal_isr()
    }

    pub(super) fn hw(&self, broker: NodeId) -> u64 {
        self.partition(broker).hw.0
    }

    pub(super) fn leo(&self, broker: NodeId) -> u64 {
        self.disk(broker).leo().0
    }

    pub(super) fn disk(&self, broker: NodeId) -> &ReplicaLog {
        let disk = self.brokers.get(&broker).map(|broker| &broker.manager.disk);
        &disk.or_else(|| self.dead.get(&broker)).unwrap().replicas[&TP]
    }

    /// The epoch and value of every record.
    pub(super) fn log(&self, broker: NodeId) -> Vec<(u32, u32)> {
        let log = &self.disk(broker).log;
        log.iter(Offset(0), log.end()).map(|(_, entry)| (entry.epoch.0, entry.body.value)).collect()
    }

    /// The entries of the leader epoch cache.
    pub(super) fn cache(&self, broker: NodeId) -> Vec<(u32, u64)> {
        self.disk(broker).epochs.entries().iter().map(|line| (line.epoch.0, line.start.0)).collect()
    }

    /// Asserts that this broker emitted exactly this note.
    #[track_caller]
    pub(super) fn assert_note(&self, broker: NodeId, note: Note) {
        assert!(
            self.notes.contains(&(broker, note)),
            "{broker} did not emit {note:?}; it emitted {:#?}",
            self.notes
        );
    }

    /// The number of matching notes that a broker has emitted.
    pub(super) fn count_notes(&self, broker: NodeId, is_it: impl Fn(&Note) -> bool) -> usize {
        self.notes.iter().filter(|(node, note)| *node == broker && is_it(note)).count()
    }
}

/// A summary of a fetched partition.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Answer {
    /// The record values and the high watermark.
    Records(Vec<u32>, u64),
    /// The diverging epoch and its end offset.
    Diverging(u32, u64),
    Error(ErrorCode),
}

impl Answer {
    fn of(partition: FetchedPartition) -> Answer {
        match partition.data {
            _ if partition.error != ErrorCode::None => Answer::Error(partition.error),
            Fetched::Diverging(end) => Answer::Diverging(end.epoch.0, end.end.0),
            Fetched::Records(records) => {
                let values = records.iter().map(|entry| entry.body.value).collect();
                Answer::Records(values, partition.high_watermark.0)
            }
        }
    }
}

/// A disk that holds partition 0 with runs of `(epoch, record count)`, all flushed, and high watermark `hw`.
pub(super) fn disk_with(epochs: &[(u32, u32)], hw: u64) -> ReplicaDisk {
    let mut replica = ReplicaLog::default();
    let mut value = 0;
    for &(epoch, count) in epochs {
        for _ in 0..count {
            let body = Record::new(Text::default(), PRODUCER, value);
            replica.append(Entry { epoch: LeaderEpoch(epoch), body }, Time::ZERO);
            value += 1;
        }
    }
    replica.log.flush();
    replica.checkpointed_hw = Offset(hw);
    ReplicaDisk { replicas: [(TP, replica)].into_iter().collect(), ..ReplicaDisk::default() }
}
