//! A test harness for one client. Metadata requests are answered immediately from `cluster`, requests to dead brokers
//! fail the connection immediately, and all other requests wait in the outbox for the test to answer. Everything that
//! happens is logged.

use expect_test::Expect;
use kraftscope_core::client::{Consumer, Producer};
use kraftscope_core::config::{EnableIdempotence, Settings};
use kraftscope_core::id::{
    CallId, Correlation, LeaderEpoch, NodeId, NodeList, Offset, Text, TopicId, TopicPartition,
};
use kraftscope_core::node::{Command, Effect, Input, Out, Timer};
use kraftscope_core::record::{Entry, Record};
use kraftscope_core::sequence::{ProducerEpoch, ProducerId, ProducerIdAndEpoch};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::wire::{
    Envelope, EpochEndAnswer, ErrorCode, FetchResponse, Fetched, FetchedPartition, InitProducerIdResponse,
    LeaderHint, ListOffsetsRequest, ListOffsetsResponse, Message, MetadataResponse,
    OffsetForLeaderEpochResponse, OffsetForLeaderPartition, PartitionMetadata, ProduceResponse,
    ProduceResult,
};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt::Write;

/// The maximum number of inputs that a client may process at one instant before the harness reports a loop.
const MAX_INPUTS_PER_INSTANT: u32 = 500;

pub(crate) trait Client {
    fn take(&mut self, now: Time, input: Input, out: &mut Out);
}

impl Client for Producer {
    fn take(&mut self, now: Time, input: Input, out: &mut Out) {
        self.on(now, input, out);
    }
}

impl Client for Consumer {
    fn take(&mut self, now: Time, input: Input, out: &mut Out) {
        self.on(now, input, out);
    }
}

/// A request that the test has not answered yet.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Waiting {
    pub(crate) to: NodeId,
    pub(crate) correlation: Correlation,
    pub(crate) message: Message,
}

pub(crate) struct Harness<C> {
    pub(crate) client: C,
    pub(crate) now: Time,
    pub(crate) cluster: MetadataResponse,
    pub(crate) outbox: VecDeque<Waiting>,
    /// Nodes that refuse connections.
    pub(crate) dead: BTreeSet<NodeId>,
    /// Nodes that silently drop requests.
    pub(crate) cut: BTreeSet<NodeId>,
    pub(crate) timers: BTreeMap<Timer, Time>,
    /// Whether producer id requests are answered immediately, with ids 1, 2 and so on.
    pub(crate) gives_ids: bool,
    /// The preferred read replica to include in subsequent fetch responses.
    pub(crate) preferred: Option<NodeId>,
    next_id: u32,
    log: String,
    out: Out,
    inputs: VecDeque<Input>,
    at_this_instant: u32,
    calls: u64,
}

pub(crate) const ORDERS: TopicId = TopicId(0);

pub(crate) fn orders(partition: u16) -> TopicPartition {
    TopicPartition { topic: ORDERS, partition }
}

pub(crate) fn text(text: &str) -> Text {
    Text::new(text).expect("short")
}

/// This producer id with epoch 0.
pub(crate) fn producer_id(id: u32) -> ProducerIdAndEpoch {
    ProducerIdAndEpoch { producer_id: ProducerId(id), epoch: ProducerEpoch(0) }
}

pub(crate) fn broker(number: u16) -> NodeId {
    NodeId::broker(number)
}

/// Metadata for three brokers and one topic, given each partition's leader (0 for none) and leader epoch.
pub(crate) fn cluster(leaders: &[(u16, u32)]) -> MetadataResponse {
    let partitions = leaders.iter().zip(0..).map(|(&(leader, epoch), partition)| PartitionMetadata {
        partition: orders(partition),
        leader: (leader > 0).then_some(broker(leader)),
        leader_epoch: Some(LeaderEpoch(epoch)),
    });
    MetadataResponse {
        brokers: NodeList::brokers(&[1, 2, 3]).into(),
        topics: vec![(ORDERS, text("orders"))],
        partitions: partitions.collect(),
    }
}

/// Kafka's defaults with idempotence off.
pub(crate) fn plain() -> Settings {
    Settings { enable_idempotence: EnableIdempotence::Explicit(false), ..Settings::default() }
}

/// Like `plain`, with fixed backoffs and no jitter: 100 ms to retry, 50 ms to reconnect.
pub(crate) fn steady() -> Settings {
    Settings {
        retry_backoff_max: Span::millis(100),
        reconnect_backoff_max: Span::millis(50),
        socket_connection_setup_timeout_max: Span::millis(10_000),
        ..plain()
    }
}

pub(crate) fn hint(leader: u16, epoch: u32) -> Option<LeaderHint> {
    Some(LeaderHint { leader: broker(leader), leader_epoch: LeaderEpoch(epoch) })
}

pub(crate) fn entry(epoch: u32, value: u32) -> Entry<Record> {
    let record = Record::new(Text::default(), NodeId::producer(1), value);
    Entry { epoch: LeaderEpoch(epoch), body: record }
}

impl<C: Client> Harness<C> {
    pub(crate) fn new(client: C, cluster: MetadataResponse) -> Harness<C> {
        Harness {
            client,
            now: Time::ZERO,
            cluster,
            outbox: VecDeque::new(),
            dead: BTreeSet::new(),
            cut: BTreeSet::new(),
            timers: BTreeMap::new(),
            gives_ids: true,
            preferred: None,
            next_id: 0,
            log: String::new(),
            out: Out::new(7),
            inputs: VecDeque::new(),
            at_this_instant: 0,
            calls: 0,
        }
    }

    /// Feeds the client one input, then any inputs that it causes at the same instant.
    pub(crate) fn input(&mut self, input: Input) -> &mut Self {
        self.inputs.push_back(input);
        while let Some(input) = self.inputs.pop_front() {
            self.at_this_instant += 1;
            assert!(
                self.at_this_instant < MAX_INPUTS_PER_INSTANT,
                "an infinite loop at {}:\n{}",
                self.now,
                self.log
            );
            self.client.take(self.now, input, &mut self.out);
            for effect in std::mem::take(&mut self.out.effects) {
                self.effect(effect);
            }
        }
        self
    }

    fn effect(&mut self, effect: Effect) {
        match effect {
            Effect::Send { to, correlation, message } => self.send(Waiting { to, correlation, message }),
            Effect::Arm(timer, range) => {
                self.timers.insert(timer, self.now + *range.start());
            }
            Effect::Disarm(timer) => {
                self.timers.remove(&timer);
            }
            Effect::Reply(call, outcome) => self.log_line(&format!("reply {call}: {outcome:?}")),
            Effect::Note(note) => {
                let note = serde_json::to_string(&note).expect("a note serializes");
                let note = note.replace(r#"{"topic":0,"partition":0}"#, "orders-0");
                let note = note.replace(r#"{"topic":0,"partition":1}"#, "orders-1");
                self.log_line(&note.replace(['"', '{', '}'], "").replace("note:", "  ").replace(',', ", "));
            }
            Effect::Exit { .. } => self.log_line("exit"),
        }
    }

    fn send(&mut self, waiting: Waiting) {
        self.log_line(&format!("{} to {}", summary(&waiting.message), waiting.to));
        if self.cut.contains(&waiting.to) {
            return;
        }
        if self.dead.contains(&waiting.to) {
            self.inputs.push_back(Input::Disconnected(waiting.to));
        } else if waiting.message == Message::MetadataRequest {
            let message = Message::MetadataResponse(self.cluster.clone());
            self.inputs.push_back(self.answer_of(&waiting, message));
        } else if waiting.message == Message::InitProducerIdRequest && self.gives_ids {
            self.next_id += 1;
            let producer = producer_id(self.next_id);
            let response = InitProducerIdResponse { error: ErrorCode::None, producer };
            self.inputs.push_back(self.answer_of(&waiting, Message::InitProducerIdResponse(response)));
        } else {
            self.outbox.push_back(waiting);
        }
    }

    fn answer_of(&self, waiting: &Waiting, message: Message) -> Input {
        let from = waiting.to;
        let correlation = waiting.correlation;
        Input::Deliver(Envelope { from, to: NodeId::producer(1), correlation, message })
    }

    fn log_line(&mut self, line: &str) {
        writeln!(self.log, "{} {line}", self.now).expect("writing to a string cannot fail");
    }

    pub(crate) fn boot(&mut self) -> &mut Self {
        self.input(Input::Boot)
    }

    pub(crate) fn call(&mut self, command: Command) -> &mut Self {
        self.calls += 1;
        self.input(Input::Call(CallId(self.calls), command))
    }

    /// Advances the clock, firing timers in deadline order.
    pub(crate) fn wait(&mut self, span: Span) -> &mut Self {
        let end = self.now + span;
        while let Some((&timer, &due)) = self.timers.iter().min_by_key(|&(_, &due)| due)
            && due <= end
        {
            self.pass(due);
            self.timers.remove(&timer);
            self.input(Input::Fire(timer));
        }
        self.pass(end);
        self
    }

    fn pass(&mut self, time: Time) {
        if time > self.now {
            self.now = time;
            self.at_this_instant = 0;
        }
    }

    pub(crate) fn wait_ms(&mut self, millis: u64) -> &mut Self {
        self.wait(Span::millis(millis))
    }

    /// Answers the oldest pending request.
    pub(crate) fn answer(&mut self, message: Message) -> &mut Self {
        let waiting = self.outbox.pop_front().expect("a request is pending");
        let input = self.answer_of(&waiting, message);
        self.input(input)
    }

    /// Acknowledges every batch of the oldest request with base offset `base`.
    pub(crate) fn acknowledge(&mut self, base: u64) -> &mut Self {
        self.answer_produce(ErrorCode::None, Some(base), None)
    }

    /// Rejects every batch of the oldest request.
    pub(crate) fn refuse(&mut self, error: ErrorCode, hint: Option<LeaderHint>) -> &mut Self {
        self.answer_produce(error, None, hint)
    }

    fn answer_produce(&mut self, error: ErrorCode, base: Option<u64>, hint: Option<LeaderHint>) -> &mut Self {
        let Some(Waiting { message: Message::ProduceRequest(request), .. }) = self.outbox.front() else {
            panic!("no pending produce request: {:?}", self.outbox)
        };
        let result = |partition| ProduceResult {
            partition,
            error,
            base_offset: base.map(Offset),
            current_leader: hint,
            log_start: None,
        };
        let results = request.batches.iter().map(|batch| result(batch.partition)).collect();
        self.answer(Message::ProduceResponse(ProduceResponse { results }))
    }

    /// Answers the oldest request, which must be a fetch, with the same response for every partition.
    pub(crate) fn fetched(
        &mut self,
        error: ErrorCode,
        hint: Option<LeaderHint>,
        records: &[Entry<Record>],
    ) -> &mut Self {
        let Some(Waiting { message: Message::FetchRequest(request), .. }) = self.outbox.front() else {
            panic!("no pending fetch: {:?}", self.outbox)
        };
        let answer = |asked: &kraftscope_core::wire::FetchPartition| FetchedPartition {
            partition: asked.partition,
            error,
            high_watermark: asked.fetch_offset.plus(records.len() as u64),
            log_start_offset: Offset(0),
            current_leader: hint,
            preferred_read_replica: self.preferred,
            data: Fetched::Records(records.to_vec()),
            stable: Default::default(),
        };
        let partitions = request.partitions.iter().map(answer).collect();
        self.answer(Message::FetchResponse(FetchResponse { partitions }))
    }

    /// Answers the oldest request, which must be ListOffsets.
    pub(crate) fn looked_up(&mut self, error: ErrorCode, offset: u64) -> &mut Self {
        let Some(Waiting { message: Message::ListOffsetsRequest(request), .. }) = self.outbox.front() else {
            panic!("no pending offset lookup: {:?}", self.outbox)
        };
        let ListOffsetsRequest { partition, offset: which, .. } = *request;
        self.answer(Message::ListOffsetsResponse(ListOffsetsResponse {
            leader_epoch: None,
            partition,
            error,
            offset: Offset(offset),
            which,
            timestamp: Default::default(),
        }))
    }

    /// Answers the oldest request, which must be OffsetForLeaderEpoch. `end` is the leader epoch and end offset, or
    /// `None` if undefined.
    pub(crate) fn epoch_ends(&mut self, error: ErrorCode, end: Option<(u32, u64)>) -> &mut Self {
        let Some(Waiting { message: Message::OffsetForLeaderEpochRequest(request), .. }) =
            self.outbox.front()
        else {
            panic!("no pending validation: {:?}", self.outbox)
        };
        let answer = |asked: &OffsetForLeaderPartition| EpochEndAnswer {
            partition: asked.partition,
            error,
            leader_epoch: end.map(|(epoch, _)| LeaderEpoch(epoch)),
            end_offset: end.map(|(_, end)| Offset(end)),
        };
        let partitions = request.partitions.iter().map(answer).collect();
        self.answer(Message::OffsetForLeaderEpochResponse(OffsetForLeaderEpochResponse { partitions }))
    }

    /// Kills the broker: open connections break and new ones are refused.
    pub(crate) fn crash(&mut self, number: u16) -> &mut Self {
        self.dead.insert(broker(number));
        self.outbox.retain(|waiting| waiting.to != broker(number));
        self.input(Input::Disconnected(broker(number)))
    }

    /// Takes the log of everything that happened since the last call.
    pub(crate) fn log(&mut self) -> String {
        std::mem::take(&mut self.log)
    }

    /// Asserts that the log since the last call equals `expected`.
    pub(crate) fn check(&mut self, expected: Expect) {
        expected.assert_eq(&self.log());
    }

    /// Clears the log.
    pub(crate) fn quiet(&mut self) -> &mut Self {
        self.log.clear();
        self
    }
}

fn summary(message: &Message) -> String {
    match message {
        Message::ProduceRequest(request) => {
            let batches = request.batches.iter().map(|batch| {
                let values: Vec<_> = batch.records.iter().map(|record| record.value.to_string()).collect();
                let stamp = batch.records[0].stamp;
                let number = match stamp.has_producer_id() {
                    true => format!("#{}:{}:{}", stamp.producer_id, stamp.epoch, stamp.sequence),
                    false => String::new(),
                };
                format!(" orders-{}=[{}]{number}", batch.partition.partition, values.join(" "))
            });
            format!("Produce acks={:?}{}", request.acks, batches.collect::<String>())
        }
        Message::FetchRequest(request) => {
            let asked = request.partitions.iter().map(|asked| {
                let epoch = asked.current_leader_epoch.map_or(-1, |epoch| i64::from(epoch.0));
                format!(" orders-{}@{} epoch {epoch}", asked.partition.partition, asked.fetch_offset)
            });
            format!("Fetch{}", asked.collect::<String>())
        }
        Message::ListOffsetsRequest(request) => {
            format!("ListOffsets {:?} orders-{}", request.offset, request.partition.partition)
        }
        Message::OffsetForLeaderEpochRequest(request) => {
            let epoch = |epoch: Option<LeaderEpoch>| epoch.map_or(-1, |epoch| i64::from(epoch.0));
            let asked = request.partitions.iter().map(|asked| {
                let of = asked.leader_epoch;
                let current = epoch(asked.current_leader_epoch);
                format!(" orders-{} end of epoch {of}, current {current}", asked.partition.partition)
            });
            format!("OffsetForLeaderEpoch{}", asked.collect::<String>())
        }
        other => other.api().to_string(),
    }
}
