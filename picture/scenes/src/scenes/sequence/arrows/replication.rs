//! The labels of writes, and of their replication.

use super::{Labeller, records};
use crate::sequence::recording::LONG_WAIT;
use crate::sequence::{Quantity, Value, Variable, traffic};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::Acks;
use kraftscope_core::epochs::EpochEnd;
use kraftscope_core::id::Offset;
use kraftscope_core::note::Note;
use kraftscope_core::record::{Entry, Record};
use kraftscope_core::wire::{Api, AppendOutcome, Fetched, Message, PartitionRaftBody, RaftMessage};
use kraftscope_words::caption::rounded;
use kraftscope_words::words::Word;

impl Labeller<'_> {
    pub(super) fn of_records(&self, message: &Message) -> Option<String> {
        let wording = self.wording;
        Some(match message {
            Message::ProduceRequest(request) => {
                let batch = request.batches.iter().find(|it| self.is_own(it.partition))?;
                let acks = request.acks.word(&wording.stage.words);
                let label = format!("Produce {}, acks={acks}", self.records(&batch.records));
                if request.acks == Acks::All && self.is_held() {
                    wording.with("arrow.waits", label)
                } else {
                    label
                }
            }
            Message::ProduceResponse(_) if self.is_ignored() => wording.text("arrow.ignored"),
            Message::ProduceResponse(response) => {
                let offset = response.results.iter().find(|it| self.is_own(it.partition))?.base_offset?;
                let detail = self.long_wait().unwrap_or_else(|| wording.stage.count("offset-n", offset));
                format!("{} · {detail}", wording.stage.text("ack"))
            }
            Message::FetchRequest(_) if matches!(self.recording.scope.subject, Subject::Group(_)) => {
                wording.text("arrow.group-stored")
            }
            Message::FetchRequest(request) => {
                let offset = request.partitions.iter().find(|it| self.is_own(it.partition))?.fetch_offset;
                let label = wording.with("arrow.fetch", wording.value(offset));
                if self.index < self.recording.first {
                    wording.with("arrow.waits", label)
                } else if self.is_confirmed(offset) {
                    wording.with("arrow.again", label)
                } else {
                    label
                }
            }
            Message::FetchResponse(response) => {
                let own = response.partitions.iter().find(|it| self.is_own(it.partition))?;
                match &own.data {
                    Fetched::Records(entries) => self.entries(entries, own.high_watermark),
                    Fetched::Diverging(end) => self.divergence(*end),
                }
            }
            Message::MetadataRequest => wording.text("arrow.who-leads"),
            Message::MetadataResponse(response) => {
                wording.leader(response.partitions.iter().find(|it| self.is_own(it.partition))?.leader)
            }
            Message::PartitionRaft(message) => {
                let PartitionRaftBody::Raft(message) = &message.body else { return None };
                self.of_raft(message)
            }
            _ => return None,
        })
    }

    /// Whether this Fetch only repeats what its follower confirmed before the episode, for a commit that was pending.
    fn is_confirmed(&self, offset: Offset) -> bool {
        let Some(transfer) = &self.recording.events[self.index].transfer else { return false };
        let [follower, leader] = transfer.route();
        let known = |quantity| self.recording.initial.get(Variable::of(leader, quantity));
        *known(Quantity::FollowerEnd(follower)) == Value::Number(offset.0)
            && matches!(known(Quantity::HighWatermark), Value::Number(committed) if *committed < offset.0)
    }

    /// Whether the producer no longer waits for this acknowledgement of the subject's records.
    fn is_ignored(&self) -> bool {
        let event = &self.recording.events[self.index];
        let is_own = |transfer| traffic::classify(&self.recording.scope, transfer).is_some();
        event.transfer.as_ref().is_some_and(is_own)
            && !event.notes.iter().any(|note| matches!(note, Note::ProduceAcknowledged { .. }))
    }

    /// Whether this write stays unanswered for long.
    fn is_held(&self) -> bool {
        let events = &self.recording.events;
        let deadline = events[self.index].at.time + LONG_WAIT;
        let end = events.partition_point(|event| event.at.time <= deadline);
        let is_answer = |index: usize| {
            matches!(events[index].message(), Some(Message::ProduceResponse(_)))
                && self.recording.request_of(index) == Some(self.index)
        };
        end < events.len() && !(self.index..end).any(is_answer)
    }

    /// `tea, after 19 s`, if the write that this response answers has waited for long.
    fn long_wait(&self) -> Option<String> {
        let events = &self.recording.events;
        let write = &events[self.recording.request_of(self.index)?];
        let Message::ProduceRequest(request) = write.message()? else { return None };
        let batch = request.batches.iter().find(|it| self.is_own(it.partition))?;
        let response = &events[self.index];
        if response.at.time <= write.at.time + LONG_WAIT {
            return None;
        }
        let serial = batch.records.first()?.value;
        let first_send =
            events[..self.index].iter().filter(|event| event.node == response.node).find_map(|event| {
                event.notes.iter().find_map(|note| match *note {
                    Note::BatchSent { first, attempt, .. } if first == serial => Some((event, attempt)),
                    _ => None,
                })
            });
        // The wait counts from the first attempt, and is not known if that precedes the episode.
        let (sent, 1) = first_send.unwrap_or((write, 1)) else { return None };
        let wait = response.at.time.since(sent.at.time);
        let args =
            [("n", self.records(&batch.records)), ("span", self.wording.stage.words.span(rounded(wait)))];
        Some(self.wording.fill("arrow.waited", &args))
    }

    fn records(&self, batch: &[Record]) -> String {
        records(self.wording, self.recording, batch)
    }

    fn entries(&self, entries: &[Entry<Record>], high_watermark: Offset) -> String {
        let records: Vec<Record> = entries.iter().map(|entry| entry.body).collect();
        if !self.wording.shows_watermark() {
            return self.records(&records);
        }
        format!("{} · HW {}", self.records(&records), self.wording.value(high_watermark))
    }

    pub(super) fn divergence(&self, end: EpochEnd) -> String {
        self.wording
            .stage
            .fill("epoch-ends", &[("epoch", end.epoch.to_string()), ("n", self.wording.value(end.end))])
    }

    fn of_raft(&self, message: &RaftMessage<Record>) -> String {
        let wording = self.wording;
        match message {
            RaftMessage::RequestVote { epoch, pre_vote, .. } => self.vote_request(*epoch, *pre_vote),
            RaftMessage::Vote { granted, pre_vote, .. } => self.vote(*granted, *pre_vote),
            RaftMessage::Append(request) => wording
                .named(Api::AppendEntries.name(), self.entries(&request.entries, request.high_watermark)),
            RaftMessage::Appended(response) => match response.outcome {
                AppendOutcome::Matched(end) => wording.with("arrow.matched", wording.value(end)),
                AppendOutcome::Stale => wording.stage.text("refusal.OldEpoch"),
                AppendOutcome::Conflict { .. } => wording.text("arrow.conflict"),
            },
        }
    }
}
