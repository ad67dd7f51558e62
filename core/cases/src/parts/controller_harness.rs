//! A test harness for an active controller: a clock and a single-voter quorum, so that decisions commit immediately.
//!
//! The case file acts as the brokers.

use super::clock::Clock;
use super::partition_change::{show_change, show_registration};
use crate::plain;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{CallId, Correlation, DirectoryId, NodeId, Offset, ReplicaKey};
use kraftscope_protocol::kraft::{Quorum, QuorumDisk};
use kraftscope_protocol::metadata::controller::QuorumController;
use kraftscope_protocol::node::{Command, CommandResult, Effect, Out, Timer};
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::voters::VoterSet;
use kraftscope_protocol::wire::{Envelope, IsrAnswer, Message};
use kraftscope_simulator::world::words::Names;

const ME: NodeId = NodeId::controller(1);

#[derive(Debug)]
pub(super) struct ControllerHarness {
    pub(super) clock: Clock,
    pub(super) controller: QuorumController,
    quorum: Quorum,
    out: Out,
    correlation: u32,
    /// Records below this offset have already been printed.
    printed_up_to: Offset,
    replies: Vec<String>,
}

impl ControllerHarness {
    /// Creates an active controller whose log already contains these records.
    pub(super) fn new(mut settings: Settings, found: &[MetadataRecord]) -> ControllerHarness {
        // The only voter is statically configured, so it writes no record about itself.
        settings.features.kraft_version_1 = false;
        let settings = Arc::new(settings);
        let me = ReplicaKey { id: ME, directory: DirectoryId(1) };
        let mut active = ControllerHarness {
            clock: Clock::new(Time(1_000_000)),
            quorum: Quorum::new(me, VoterSet::of(&[me]), Arc::clone(&settings), QuorumDisk::default()),
            controller: QuorumController::new(settings),
            out: Out::new(1),
            correlation: 0,
            printed_up_to: Offset(0),
            replies: Vec::new(),
        };
        let now = active.clock.now;
        active.quorum.boot(now, &mut active.out);
        active.quorum.append(now, found, &mut active.out);
        active.settle(&Names::default());
        active.printed_up_to = active.quorum.log().end();
        active
    }

    /// Runs one input, then processes the records it wrote.
    pub(super) fn input(
        &mut self,
        names: &Names,
        input: impl FnOnce(&mut QuorumController, Time, &mut Quorum, &mut Out),
    ) {
        input(&mut self.controller, self.clock.now, &mut self.quorum, &mut self.out);
        self.settle(names);
    }

    fn settle(&mut self, names: &Names) {
        loop {
            self.controller.on_progress(self.clock.now, &mut self.quorum, &mut self.out);
            let effects = core::mem::take(&mut self.out.effects);
            if effects.is_empty() {
                return;
            }
            for effect in effects {
                match effect {
                    Effect::Send { message, .. } => self.replies.push(show_reply(&message, names)),
                    Effect::Reply(_, CommandResult::Done) => self.replies.push(String::from("NONE")),
                    Effect::Reply(_, CommandResult::Refused(error)) => {
                        self.replies.push(String::from(error.name()))
                    }
                    Effect::Arm(timer, range) => {
                        self.clock.arm(timer, *range.start());
                    }
                    Effect::Disarm(timer) => {
                        self.clock.disarm(timer);
                    }
                    Effect::Note(_) | Effect::Exit { .. } => {}
                }
            }
        }
    }

    /// Delivers a message from a broker.
    pub(super) fn deliver(&mut self, names: &Names, from: NodeId, message: Message) {
        self.correlation += 1;
        let envelope = Envelope { from, to: ME, correlation: Correlation(self.correlation), message };
        self.input(names, |controller, now, quorum, out| controller.on_message(now, quorum, envelope, out));
    }

    /// Submits an admin command.
    pub(super) fn call(&mut self, names: &Names, command: Command) {
        self.input(names, |controller, now, quorum, out| {
            controller.on_command(now, quorum, CallId(1), command, out);
        });
    }

    /// Advances the clock and fires the timers that expire.
    pub(super) fn advance(&mut self, names: &Names, span: Span) -> Result<(), String> {
        let mut passing = self.clock.pass(span);
        while let Some(timer) = self.clock.next(&mut passing)? {
            self.fire(names, timer);
        }
        Ok(())
    }

    /// Fires a timer immediately, whether or not it is armed.
    pub(super) fn fire(&mut self, names: &Names, timer: Timer) {
        self.clock.disarm(timer);
        if Quorum::handles(timer) {
            self.quorum.on_timer(self.clock.now, timer, &mut self.out);
            self.settle(names);
        } else {
            self.input(names, |controller, now, quorum, out| controller.on_timer(now, quorum, timer, out));
        }
    }

    /// Returns the records written since the last call, except NoOps, followed by the replies.
    pub(super) fn take_output(&mut self, names: &Names) -> String {
        let end = self.quorum.log().end();
        let log = self.quorum.log();
        let written = log.iter(self.printed_up_to, end).map(|(_, entry)| entry.body);
        let mut lines: Vec<String> = written
            .filter(|record| !matches!(record, MetadataRecord::NoOp))
            .map(|record| show_record(&record, names))
            .collect();
        lines.append(&mut self.replies);
        self.printed_up_to = end;
        lines.join("\n")
    }
}

fn show_record(record: &MetadataRecord, names: &Names) -> String {
    match record {
        MetadataRecord::Partition { partition, registration } => {
            let fields = show_registration(registration);
            format!("record Partition {} {}", names.show(*partition), fields.trim_start_matches("partition "))
        }
        MetadataRecord::PartitionChange { partition, change } => {
            format!("record PartitionChange {}{}", names.show(*partition), show_change(change))
        }
        other => format!("record {}", plain::record(other, names)),
    }
}

const fn yes(truth: bool) -> &'static str {
    if truth { "yes" } else { "no" }
}

fn show_reply(message: &Message, names: &Names) -> String {
    match message {
        Message::BrokerHeartbeatResponse(response) => format!(
            "BrokerHeartbeat {} caught-up={} fenced={} shut-down={}",
            response.error.name(),
            yes(response.is_caught_up),
            yes(response.is_fenced),
            yes(response.should_shut_down)
        ),
        Message::BrokerRegistrationResponse(response) if response.error.is_none() => {
            format!("BrokerRegistration NONE broker-epoch={}", response.broker_epoch)
        }
        Message::BrokerRegistrationResponse(response) => {
            format!("BrokerRegistration {}", response.error.name())
        }
        Message::AlterPartitionResponse(response) if response.error.is_none() => {
            let answers: Vec<String> =
                response.partitions.iter().map(|answer| show_answer(answer, names)).collect();
            answers.join("\n")
        }
        Message::AlterPartitionResponse(response) => format!("AlterPartition {}", response.error.name()),
        other => String::from(other.api()),
    }
}

fn show_answer(answer: &IsrAnswer, names: &Names) -> String {
    let partition = match names.0.get(usize::from(answer.partition.topic.0)) {
        Some(_) => names.show(answer.partition),
        None => format!("unknown-{}", answer.partition.partition),
    };
    if !answer.error.is_none() {
        return format!("AlterPartition {partition} {}", answer.error.name());
    }
    format!(
        "AlterPartition {partition} NONE leader={} leader-epoch={} isr={} partition-epoch={}",
        crate::command::show_broker(answer.leader),
        answer.leader_epoch,
        answer.isr,
        answer.partition_epoch
    )
}
