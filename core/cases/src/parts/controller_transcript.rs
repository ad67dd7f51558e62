//! Prints the records that an active controller writes, and its responses. Its decisions commit immediately.

use super::partition_change::{show_change, show_registration};
use crate::harness::ControllerHarness;
use crate::plain;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::node::{Command, CommandResult, Effect, Timer};
use kraftscope_protocol::record::MetadataRecord;
use kraftscope_protocol::time::{Span, Time};
use kraftscope_protocol::wire::{IsrAnswer, Message};
use kraftscope_simulator::world::words::Names;

#[derive(Debug)]
pub(super) struct Transcript {
    pub(super) harness: ControllerHarness,
    replies: Vec<String>,
}

impl Transcript {
    /// Creates an active controller whose log already contains these records.
    pub(super) fn new(settings: Settings, found: &[MetadataRecord]) -> Transcript {
        let harness = ControllerHarness::standby(settings, found, Time(1_000_000));
        let mut active = Transcript { harness, replies: Vec::new() };
        active.settle(&Names::default());
        active.harness.take_records();
        active
    }

    fn settle(&mut self, names: &Names) {
        loop {
            self.harness.progress();
            if self.harness.effects.is_empty() {
                return;
            }
            self.replies.extend(self.harness.effects.drain(..).filter_map(|effect| match effect {
                Effect::Send { message, .. } => Some(show_reply(&message, names)),
                Effect::Reply(_, CommandResult::Done) => Some(String::from("NONE")),
                Effect::Reply(_, CommandResult::Refused(error)) => Some(String::from(error.name())),
                _ => None,
            }));
        }
    }

    /// Delivers a message from a broker.
    pub(super) fn deliver(&mut self, names: &Names, from: NodeId, message: Message) {
        self.harness.deliver(from, message);
        self.settle(names);
    }

    /// Submits an admin command.
    pub(super) fn call(&mut self, names: &Names, command: Command) {
        self.harness.submit(command);
        self.settle(names);
    }

    /// Advances the clock and fires the timers that expire.
    pub(super) fn advance(&mut self, names: &Names, span: Span) -> Result<(), String> {
        let mut passing = self.harness.clock.pass(span);
        while let Some(timer) = self.harness.clock.next(&mut passing)? {
            self.fire(names, timer);
        }
        Ok(())
    }

    /// Fires a timer immediately, whether or not it is armed.
    pub(super) fn fire(&mut self, names: &Names, timer: Timer) {
        self.harness.expire(timer);
        self.settle(names);
    }

    /// Returns the records written since the last call, except NoOps, followed by the replies.
    pub(super) fn take_output(&mut self, names: &Names) -> String {
        let mut written = self.harness.take_records();
        written.retain(|record| !matches!(record, MetadataRecord::NoOp));
        let mut lines = Vec::from_iter(written.iter().map(|record| show_record(record, names)));
        lines.append(&mut self.replies);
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
