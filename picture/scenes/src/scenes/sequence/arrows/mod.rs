//! The labels of messages: what each one says about the subject.

mod control;
mod group;
mod replication;
mod zookeeper;

use super::recording::Recording;
use super::scope::party;
use super::wording::Wording;
use super::{Arrow, Transfer, evidence, traffic};
use crate::packet::Fate;
use crate::{Paint, parts};
use kraftscope_core::beats::Subject;
use kraftscope_core::decision::Decision;
use kraftscope_core::id::{NodeKind, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::record::Record;
use kraftscope_core::wire::{Api, ErrorCode, Message};
use kraftscope_core::world::action::Action;
use kraftscope_words::message;

/// The most records that a label names, and the most characters of each.
const MAX_NAMED_RECORDS: u32 = 2;
const MAX_VALUE_CHARS: usize = 16;

/// The arrow of an event, unless its message is still in flight or stays within ZooKeeper.
pub(super) fn of(wording: Wording<'_>, recording: &Recording, index: usize) -> Option<Arrow> {
    let event = &recording.events[index];
    let transfer = event.transfer.as_ref().filter(|transfer| transfer.fate != Fate::InFlight)?;
    let message = transfer.packet.message()?;
    let [from, to] = transfer.route();
    let is_other_election = recording.scope.is_controlled()
        && event.notes.iter().any(|note| matches!(note, Note::ControllerActivated { .. }));
    if !event.is_action && (is_other_election || (from != to && party(from) == party(to))) {
        return None;
    }
    let [text, masked] = [wording, wording.masked()].map(|wording| {
        let label = Labeller { wording, recording, index }.label(transfer, message);
        if is_from_before_fault(recording, index, transfer) {
            wording.with("arrow.earlier", label)
        } else {
            label
        }
    });
    let is_control = |kind| matches!(kind, NodeKind::Controller | NodeKind::ZooKeeper);
    let paint = match message {
        _ if text.starts_with('✕') => Paint::Bad,
        _ if text.starts_with('✓') => Paint::Ok,
        Message::BeginQuorumEpochRequest(_) => Paint::Lead,
        Message::Control(_) => Paint::Heart,
        _ if recording.scope.subject == Subject::Quorum => Paint::Blue,
        _ => parts::tone(if to.is_client() || is_control(to.kind()) { to } else { from }),
    };
    Some(Arrow { messages: vec![transfer.clone()], paint, text, masked })
}

/// Whether a message arrives although its sender has stopped since, or only after a repair.
fn is_from_before_fault(recording: &Recording, index: usize, transfer: &Transfer) -> bool {
    let flight = &transfer.packet.flight;
    let mut meanwhile =
        recording.events[..index].iter().rev().take_while(|event| event.at.event > flight.cause);
    transfer.fate == Fate::Delivered
        && meanwhile.any(|event| match event.action {
            Action::Crash(node, _) | Action::Pause(node) => node == flight.from,
            Action::Rejoin(node) | Action::Resume(node) => transfer.route().contains(&node),
            Action::Heal(link) => transfer.route() == [link.from, link.to],
            Action::HealAll => true,
            _ => false,
        })
}

/// Adds the later messages that an arrow also stands for. It names no records if theirs differ.
pub(super) fn add_repeats(wording: Wording<'_>, recording: &Recording, arrow: &mut Arrow, repeats: &[usize]) {
    arrow.messages.extend(repeats.iter().filter_map(|&repeat| recording.events[repeat].transfer.clone()));
    let batch = |transfer: &Transfer| {
        let Message::ProduceRequest(request) = transfer.packet.message()? else { return None };
        let own = request.batches.iter().find(|it| recording.scope.is(it.partition))?;
        Some(own.records.first()?.value)
    };
    let first = &arrow.messages[0];
    if first.delivery().is_some() && arrow.messages.iter().any(|other| batch(other) != batch(first)) {
        arrow.text = wording.text("arrow.batches");
        arrow.masked.clone_from(&arrow.text);
    }
}

/// Adds the replicas that have the records to an acknowledgement.
pub(super) fn name_holders(wording: Wording<'_>, arrow: &mut Arrow, commit: &Decision) {
    let (holders, _) = evidence::holders(commit);
    if !holders.is_empty() {
        arrow.text += &format!(" · {}", wording.with("arrow.holders", wording.stage.words.list(&holders)));
    }
}

/// The values of a few records, or else their number.
pub(super) fn records(wording: Wording<'_>, recording: &Recording, records: &[Record]) -> String {
    let count: u32 = records.iter().map(|record| record.count).sum();
    let singles = records.iter().flat_map(|record| record.each()).take(MAX_NAMED_RECORDS as usize);
    let names: Vec<String> = singles.map(|record| record_name(wording, recording, &record)).collect();
    match count {
        0 => wording.text("arrow.nothing"),
        ..=MAX_NAMED_RECORDS if names.iter().all(|name| !name.is_empty()) => names.join(" + "),
        _ => wording.with("arrow.records", count),
    }
}

/// Empty if the record has no value that fits a label.
fn record_name(wording: Wording<'_>, recording: &Recording, record: &Record) -> String {
    if record.is_no_op() {
        return wording.stage.text("no-op");
    }
    if record.is_control() {
        return wording.text("arrow.marker");
    }
    let simulated = recording.sim.value_of(record.producer, record.value);
    let value = if record.payload.is_empty() || record.payload == simulated {
        wording.stage.words.record(simulated)
    } else {
        record.payload.to_string()
    };
    let fits = !record.is_tombstone() && value.chars().count() <= MAX_VALUE_CHARS;
    if fits { value } else { String::new() }
}

struct Labeller<'a> {
    wording: Wording<'a>,
    recording: &'a Recording,
    index: usize,
}

impl Labeller<'_> {
    fn label(&self, transfer: &Transfer, message: &Message) -> String {
        let name = match message {
            _ if message.api() == Api::ZkPing.name() => self.wording.stage.text("heartbeat"),
            _ if message.is_request() && !matches!(message, Message::ZooKeeper(_)) => {
                message.api().to_owned()
            }
            _ => message::title(&self.wording.stage.words, message.api(), message.is_request()),
        };
        match (transfer.fate, traffic::error(&self.recording.scope, message), message) {
            (Fate::Lost, ..) => self.wording.with("arrow.lost", name),
            (Fate::Blocked, ..) => self.wording.with("arrow.blocked", name),
            (Fate::Refused, ..) if self.recording.events[self.index].is_up && message.is_request() => {
                self.wording.with("arrow.not-serving", name)
            }
            (Fate::Refused, ..) => self.wording.with("arrow.refused", name),
            (_, Some(error), _) => self.refusal(error),
            (.., Message::Group(message)) => self.of_group(message).unwrap_or(name),
            _ if let Some(state) = traffic::written_state(&self.recording.scope, message) => {
                self.wording.with("arrow.store", self.state(state))
            }
            (.., Message::ZooKeeper(message)) => self.of_zookeeper(message).unwrap_or(name),
            _ => self.of_records(message).or_else(|| self.of_control(message)).unwrap_or(name),
        }
    }

    fn refusal(&self, error: ErrorCode) -> String {
        let events = &self.recording.events;
        let decisions = events[self.index].cause.into_iter().flat_map(|cause| &events[cause].decisions);
        match decisions.filter(|decision| decision.error == Some(error)).find_map(evidence::shortfall) {
            Some(sizes) => self.wording.shortfall(format!("✕ {error}"), sizes),
            None => format!("✕ {error}"),
        }
    }

    fn is_own(&self, partition: TopicPartition) -> bool {
        self.recording.scope.partition == Some(partition)
    }
}
