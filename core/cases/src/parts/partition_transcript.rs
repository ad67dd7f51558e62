//! Prints every message that a broker with one partition sends, and each change of the partition's state.
//!
//! The case file acts as the other brokers, the controller and the clients. The partition is `t-0`. Brokers 0 to 9 are
//! registered and unfenced; broker 3 has broker epoch 1003. Timers expire at the end of their range.

use super::data_messages;
use crate::harness::BrokerHarness;
use alloc::format;
use alloc::string::{String, ToString};
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::config::{Rack, Settings};
use kraftscope_protocol::id::{
    BrokerEpoch, Correlation, Incarnation, LeaderEpoch, NodeId, Offset, Text, TopicId, TopicPartition,
};
use kraftscope_protocol::metadata::image::Image;
use kraftscope_protocol::node::{Effect, Out, Timer};
use kraftscope_protocol::record::{Entry, MetadataRecord, PartitionChange, PartitionRegistration, Record};
use kraftscope_protocol::replication::{Ctx, Partition, ReplicaDisk, ReplicaLog, ReplicaManager};
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{Envelope, Message};
use kraftscope_simulator::world::words;

/// The partition under test.
pub(super) const TP: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };
/// The active controller.
pub(super) const CONTROLLER: NodeId = NodeId::controller(1);
/// The sender of Produce requests.
pub(super) const PRODUCER: NodeId = NodeId::producer(1);
/// The sender of consumer Fetch requests.
pub(super) const CONSUMER: NodeId = NodeId::consumer(1);
/// The time at which the case starts.
const START: Time = Time(1_000_000_000);

#[derive(Debug)]
struct SentRequest {
    to: NodeId,
    correlation: Correlation,
    api: &'static str,
}

#[derive(Debug)]
pub(super) struct Transcript {
    pub(super) harness: BrokerHarness,
    me: NodeId,
    settings: Settings,
    asked: Vec<SentRequest>,
    next: u32,
    /// Whether the last request that was delivered has been answered.
    is_answered: bool,
    value: u32,
    started_at: Time,
    lines: Vec<String>,
    state: String,
}

/// The epoch this broker is registered with.
pub(super) const fn epoch_of(broker: NodeId) -> BrokerEpoch {
    BrokerEpoch(1000 + broker.0 as u64)
}

/// Builds the records for these runs, numbered from `value`.
pub(super) fn entries(runs: &[(u32, u64)], value: &mut u32) -> Vec<Entry<Record>> {
    let mut made = Vec::new();
    for &(epoch, count) in runs {
        for _ in 0..count {
            made.push(Entry {
                epoch: LeaderEpoch(epoch),
                body: Record::new(Text::default(), PRODUCER, *value),
            });
            *value = value.wrapping_add(1);
        }
    }
    made
}

fn image_of(registration: PartitionRegistration) -> Image {
    let mut image = Image::default();
    for broker in (0..10).map(NodeId::broker) {
        let incarnation = Incarnation(u32::from(broker.0));
        let broker_epoch = epoch_of(broker);
        image.apply(&MetadataRecord::RegisterBroker {
            broker,
            incarnation,
            broker_epoch,
            fenced: false,
            rack: None,
            directory: Default::default(),
        });
    }
    let name = Text::new("t").expect("a short text");
    image.apply(&MetadataRecord::Topic { topic: TP.topic, name });
    image.apply(&MetadataRecord::Partition { partition: TP, registration });
    image
}

impl Transcript {
    /// Starts broker `me` with this log fully flushed to disk, and replays this registration.
    pub(super) fn start(
        me: NodeId,
        settings: Settings,
        registration: PartitionRegistration,
        log: &[(u32, u64)],
        hw: u64,
    ) -> Transcript {
        let mut replica = ReplicaLog::default();
        let mut value = 0;
        for entry in entries(log, &mut value) {
            replica.append(entry, START);
        }
        replica.log.flush();
        replica.checkpointed_hw = Offset(hw);
        let disk = ReplicaDisk { replicas: [(TP, replica)].into_iter().collect(), ..ReplicaDisk::default() };
        let mut hosted = Transcript {
            harness: BrokerHarness {
                image: image_of(registration),
                ..BrokerHarness::new(me, settings, disk, START)
            },
            me,
            settings,
            asked: Vec::new(),
            next: 1000,
            is_answered: false,
            value,
            started_at: START,
            lines: Vec::new(),
            state: String::new(),
        };
        hosted.boot();
        hosted
    }

    fn boot(&mut self) {
        self.state = data_messages::show_state(None, self.log());
        self.drive(|manager, now, _, _, out| manager.boot(now, out));
        self.publish();
    }

    /// Restarts the broker from its disk. `clean` selects a clean shutdown.
    pub(super) fn restart(&mut self, clean: bool) {
        if clean {
            self.harness.manager.shut_down_cleanly();
        }
        let disk = self.harness.manager.disk.clone();
        self.harness.clock.armed.clear();
        self.harness.manager = ReplicaManager::new(self.me, Arc::new(self.settings), disk);
        self.boot();
    }

    /// Applies the partition's state from the metadata image to the broker.
    fn publish(&mut self) {
        self.drive(|manager, now, image, ctx, out| manager.apply(now, image, &[TP], ctx, out));
    }

    /// Applies a partition change from the controller and has the broker replay it.
    pub(super) fn change(&mut self, change: PartitionChange) {
        self.harness.image.apply(&MetadataRecord::PartitionChange { partition: TP, change });
        self.publish();
    }

    /// The consumer's rack.
    pub(super) fn client_rack(&self) -> Option<Rack> {
        self.settings.rack_of_client(CONSUMER.number())
    }

    /// The partition's registration.
    pub(super) fn registration(&self) -> Option<&PartitionRegistration> {
        self.harness.image.partitions.get(&TP)
    }

    /// The broker's local state for the partition.
    pub(super) fn partition(&self) -> Option<&Partition> {
        self.harness.manager.partition(TP)
    }

    /// The broker's log.
    pub(super) fn log(&self) -> Option<&ReplicaLog> {
        self.harness.manager.disk.replicas.get(&TP)
    }

    /// Builds the records for these runs, using the next serial numbers.
    pub(super) fn values(&mut self, runs: &[(u32, u64)]) -> Vec<Entry<Record>> {
        entries(runs, &mut self.value)
    }

    /// Returns the output since the last call.
    pub(super) fn take_output(&mut self) -> String {
        self.started_at = self.harness.clock.now;
        core::mem::take(&mut self.lines).join("\n")
    }

    fn emit(&mut self, line: &str) {
        let after = self.harness.clock.now.since(self.started_at);
        let when = if after == Span::ZERO { String::new() } else { format!("+{} ", words::show_span(after)) };
        self.lines.push(format!("{when}{line}"));
    }

    /// Runs one input, then prints the messages the broker sent and the partition's new state.
    pub(super) fn drive(&mut self, input: impl FnOnce(&mut ReplicaManager, Time, &Image, Ctx, &mut Out)) {
        let ctx = Ctx { controller: Some(CONTROLLER), broker_epoch: Some(epoch_of(self.me)) };
        for effect in self.harness.input(ctx, input) {
            match effect {
                Effect::Send { to, correlation, message } => self.sent(to, correlation, &message),
                Effect::Exit { .. } => self.emit("the broker stops"),
                _ => {}
            }
        }
        let state = data_messages::show_state(self.partition(), self.log());
        if state != self.state {
            self.emit(&state);
            self.state = state;
        }
    }

    fn sent(&mut self, to: NodeId, correlation: Correlation, message: &Message) {
        let text = data_messages::show(message);
        let to_text = data_messages::show_node(to);
        if message.is_request() {
            self.asked.push(SentRequest { to, correlation, api: message.api() });
            let number = self.asked.len();
            self.emit(&format!("-> {to_text} #{number} {text}"));
        } else {
            self.is_answered |= correlation == Correlation(self.next);
            self.emit(&format!("-> {to_text} {text}"));
        }
    }

    /// Delivers a message. If a response is `awaited` but not sent immediately, prints that too.
    pub(super) fn deliver(&mut self, from: NodeId, message: Message, awaited: bool) {
        self.next += 1;
        let correlation = Correlation(self.next);
        self.is_answered = false;
        let envelope = Envelope { from, to: self.me, correlation, message };
        self.drive(|manager, now, image, ctx, out| manager.on_message(now, image, ctx, envelope, out));
        if awaited && !self.is_answered {
            self.emit("no answer yet");
        }
    }

    /// Delivers the response to request `number` or, by default, to the last request of this API sent to that node.
    pub(super) fn answer(
        &mut self,
        from: NodeId,
        number: Option<u64>,
        message: Message,
    ) -> Result<(), String> {
        let asked = match number {
            Some(number) => {
                self.asked.get((number as usize).wrapping_sub(1)).filter(|asked| asked.to == from)
            }
            None => self.asked.iter().rev().find(|asked| asked.to == from && asked.api == message.api()),
        };
        let wrong = || format!("no matching request was sent to {}", data_messages::show_node(from));
        let asked = asked.filter(|asked| asked.api == message.api()).ok_or_else(wrong)?;
        let envelope = Envelope { from, to: self.me, correlation: asked.correlation, message };
        self.drive(|manager, now, image, ctx, out| manager.on_message(now, image, ctx, envelope, out));
        Ok(())
    }

    /// Advances the clock and fires the timers that expire.
    pub(super) fn advance(&mut self, span: Span) -> Result<(), String> {
        let mut passing = self.harness.clock.pass(span);
        while let Some(timer) = self.harness.clock.next(&mut passing)? {
            self.fire(timer);
        }
        Ok(())
    }

    /// Fires a timer immediately, whether or not it is armed.
    pub(super) fn fire(&mut self, timer: Timer) {
        self.harness.clock.disarm(timer);
        self.drive(|manager, now, image, ctx, out| manager.on_timer(now, image, ctx, timer, out));
    }

    /// Lists the armed timers and the time left on each.
    pub(super) fn show_timers(&self) -> String {
        self.harness.clock.show()
    }

    /// Formats a time relative to the start of the case.
    pub(super) fn show_time(time: Option<Time>) -> String {
        time.map_or(String::from("none"), |time| words::show_span(time.since(START)))
    }

    /// Formats the broker's state, whether or not it has changed.
    pub(super) fn show(&self) -> String {
        self.state.to_string()
    }
}
