//! The choreography of records: on their way into a log, between logs and to a consumer.

use super::writer::{Writer, cell, copy, row};
use super::{Callout, Load, Message, Phase, Target, Token};
use crate::Machine;
use crate::picture::Paint;
use crate::picture::icons::{self, RECORD};
use crate::picture::place::{Records, Replica};
use kraftscope_core::beats::{Kind, Part, Subject};
use kraftscope_core::id::{NodeId, NodeList, Offset, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::sequence::{ProducerId, Sequence};
use kraftscope_core::time::Span;
use kraftscope_core::view::{CellView, ClusterView, ConsumerView, ReplicaView, TransactionFate};
use kraftscope_core::wire::{Api, ErrorCode};
use kraftscope_words::Sign;

const PRODUCE: &str = Api::Produce.name();
const FETCH: &str = Api::Fetch.name();
/// The requests of healthy followers for one record arrive within this time.
const ONE_ROUND: Span = Span::millis(5);

fn stored(view: &ClusterView, records: Records) -> Vec<&CellView> {
    let cells = records.offsets().filter_map(|offset| cell(view, records.replica, offset));
    cells.filter(|cell| !cell.removed).collect()
}

/// How far a follower's log is known to its leader to reach.
fn known_end(leader: &ReplicaView, follower: NodeId) -> Option<Offset> {
    match leader.raft.iter().flat_map(|raft| &raft.progress).find(|known| known.broker == follower) {
        Some(known) => Some(known.matched),
        None => leader.followers.iter().find(|known| known.broker == follower)?.leo,
    }
}

impl Writer<'_> {
    pub(super) fn records(&mut self, part: &Part, node: NodeId, note: Note) -> bool {
        let stage = self.stage;
        let sender = part.via.map_or(node, |via| via.from);
        let batch = |partition, base: Offset, count: u32| {
            Replica { partition, broker: node }.records(base, Offset(base.0.saturating_add(count.into())))
        };
        match note {
            Note::RecordsAppended { partition, base, count, .. } => {
                self.append(sender, batch(partition, base, count))
            }
            Note::RecordsReplicated { partition, base, count, leader } => {
                self.replicate(part, leader, batch(partition, base, count));
            }
            Note::HighWatermarkAdvanced { to, .. } if part.is_follower_watermark() => {
                self.pass_watermark(part, node, to);
            }
            Note::HighWatermarkAdvanced { partition, from, to, isr: holders }
            | Note::RaftCommitted { partition, from, to, holders } => {
                self.commit(part, Replica { partition, broker: node }.records(from, to), holders);
            }
            Note::ProduceAcknowledged { partition, base, count, .. } => {
                let replica = Replica { partition, broker: sender };
                let records = Records { replica, ..batch(partition, base, count) };
                self.highlight(Target::Records(records), Paint::Ok);
                let ack = Message::new(self.place(sender), node, Phase::Incoming, Paint::Ok, PRODUCE);
                let text = match copy(self.after, replica) {
                    _ if self.has_failed(sender.into()) => stage.text("sent-earlier"),
                    Some(copy) if copy.log.end > records.to => self.naming("ack.offset", records),
                    _ => stage.text("ack"),
                };
                self.announce(ack.responding().with(Token::Yes), text);
            }
            Note::RecordsConsumed { partition, from, to } => {
                self.read(node, Replica { partition, broker: sender }.records(from, to));
            }
            Note::ProduceRefused { producer, error, .. } => self.refuse(producer, node, error),
            Note::DuplicateBatch { partition, base, count, sequence, .. } => {
                let retry = Message::new(sender, self.place(node), Phase::Incoming, Paint::Producer, PRODUCE);
                self.announce(retry.with(Token::Icon(RECORD)), stage.count("again", sequence));
                self.mark_records(
                    batch(partition, base, count),
                    stage.count("duplicate", sequence),
                    Paint::Ok,
                );
            }
            Note::MessageDropped { from, to } => {
                let api = part.via.map_or("", |via| via.api);
                let (icon, _, name) = icons::payload(api, part.via.is_none_or(|via| via.request));
                let message =
                    Message::new(from, to, Phase::Incoming, Paint::Bad, api).with(Token::Icon(icon));
                self.announce(Message { is_lost: true, ..message }, stage.count("lost", stage.text(name)));
            }
            Note::ProduceRetried { partition, .. } if self.beat.kind == Kind::Retry => {
                let text = match self.stored_sequence(node, partition) {
                    Some(sequence) => stage.count("retry.sequence", sequence),
                    None => stage.text("retry"),
                };
                self.mark(node, text, Paint::Producer);
            }
            Note::ProduceRetried { .. } => {}
            Note::RecordTooLarge { .. } => self.mark(node, stage.text("too-large"), Paint::Bad),
            Note::BufferExhausted { .. } => self.mark(node, stage.text("buffer-full"), Paint::Bad),
            Note::BatchSplit { .. } => self.mark(node, stage.text("split"), Paint::Producer),
            Note::ProduceFailed { .. } | Note::DeliveryTimedOut { .. } => {
                self.mark(node, stage.text("gave-up"), Paint::Bad);
            }
            _ => return false,
        }
        true
    }

    /// Says why a producer's wire moves to another broker. `machines` are those after the beat.
    pub(super) fn announce_metadata(&mut self, machines: &[Machine]) {
        if !matches!(self.stage.subject, Subject::Partition(_)) {
            return;
        }
        for machine in machines {
            let old = self
                .machines
                .iter()
                .find(|old| old.node == machine.node)
                .and_then(|old| old.insight.cached_leader);
            let Some(new) = machine.insight.cached_leader.filter(|new| old.is_some_and(|old| old != *new))
            else {
                continue;
            };
            let is_used = self.script.messages.iter().any(|message| {
                message.trip.from == machine.node.into() && message.trip.to.node() == Some(new)
            });
            let phase = if is_used { Phase::Request } else { Phase::Result };
            let label =
                Callout::new(machine.node, self.stage.count("learns-leader", new.number()), Paint::Producer);
            self.add(Callout { phase, ..label.outlined() });
        }
    }

    /// The sequence number of an idempotent producer's oldest open batch, if the leader has committed it already.
    fn stored_sequence(&self, producer: NodeId, partition: TopicPartition) -> Option<Sequence> {
        let batches = &self.after.producers.iter().find(|client| client.id == producer)?.in_flight;
        let first = batches.iter().find(|batch| batch.partition == partition)?.first;
        let cells = row(self.after, partition)?.shown()?.log.cells.iter().filter(|cell| cell.committed);
        let mut records = cells.filter_map(|cell| cell.record);
        let stamp = records.find(|record| record.producer == producer && record.value == first)?.stamp;
        (stamp.producer_id != ProducerId::NONE).then_some(stamp.sequence)
    }

    /// The token of a message that carries these records.
    fn pile(&self, cells: &[&CellView], is_read: bool) -> Token {
        let Some(&&cell) = cells.last() else { return Token::Icon(RECORD) };
        let is_committed = (cell.ever_committed || is_read) && self.beat.kind != Kind::Append;
        Token::Load(Load::Record { cell, count: cells.len(), is_committed })
    }

    /// The text under `key` with the offsets of these records.
    fn naming(&self, key: &str, records: Records) -> String {
        if records.from >= records.last() {
            return self.stage.count(key, records.last());
        }
        self.stage.count(&format!("{key}.several"), format!("{}–{}", records.from, records.last()))
    }

    fn append(&mut self, sender: NodeId, records: Records) {
        // A transactional write is appended when its coordinator answers, so the sender may be a broker.
        let written = cell(self.after, records.replica, records.from).and_then(|cell| cell.record);
        let producer = written.map_or(sender, |record| record.producer);
        let write = Message::new(producer, records.replica, Phase::Incoming, Paint::Producer, PRODUCE);
        let count = records.to.0 - records.from.0;
        let key = match count {
            _ if self.beat.parts.iter().any(Part::is_resend) => "resent",
            0 | 1 => "write",
            _ => "write.several",
        };
        self.announce(
            write.with(self.pile(&stored(self.after, records), false)),
            self.stage.count(key, count),
        );
        // In the Group scene, a label would take the place of the high watermark, from which the lag is counted.
        let is_read_here = |consumer: &ConsumerView| {
            consumer.group.map(Subject::Group) == Some(self.stage.subject)
                && consumer.positions.iter().any(|position| position.0 == records.replica.partition)
        };
        let shown = row(self.after, records.replica.partition).and_then(|row| row.shown());
        let is_shown = shown.is_some_and(|copy| copy.broker == records.replica.broker);
        if is_shown && self.after.consumers.iter().any(is_read_here) {
            self.highlight(Target::Records(records), Paint::Producer);
        } else {
            self.mark_records(records, self.stage.text("appended"), Paint::Producer);
        }
    }

    fn refuse(&mut self, producer: NodeId, broker: NodeId, error: ErrorCode) {
        let key = match error {
            ErrorCode::NotEnoughReplicas => "rejected.min-isr",
            ErrorCode::NotLeaderOrFollower => "rejected.not-leader",
            ErrorCode::MessageTooLarge => "rejected.too-large",
            ErrorCode::InvalidTimestamp => "rejected.timestamp",
            ErrorCode::KafkaStorageError => "rejected.storage",
            _ => "rejected",
        };
        let replica = self.place(broker);
        let write = Message::new(producer, replica, Phase::Request, Paint::Producer, PRODUCE);
        self.announce(write.with(Token::Icon(RECORD)), self.stage.text("write"));
        let refusal = Message::new(replica, producer, Phase::Response, Paint::Bad, PRODUCE);
        self.announce(refusal.with(Token::No), self.stage.text(key));
    }

    pub(super) fn fetch(&mut self, follower: Replica, leader: Replica, offset: Offset, phase: Phase) {
        let fetch = Message::new(follower, leader, phase, Paint::Blue, FETCH);
        // A request can outlive its sender.
        let key = if self.is_down(follower.broker) { "fetch.earlier" } else { "fetch" };
        self.ask(fetch.with(Token::number(offset.0)), self.stage.count(key, offset));
    }

    fn replicate(&mut self, part: &Part, leader: NodeId, records: Records) {
        let follower = records.replica;
        let leader = Replica { broker: leader, ..follower };
        let is_pushed = part.via.is_some_and(|via| via.request);
        // In the Cluster scene, a blue edge is the sign of an uncommitted record.
        let tone = if self.stage.subject == Subject::Cluster { Paint::Ink } else { Paint::Blue };
        self.highlight(Target::Records(records), tone);
        let message = if is_pushed {
            Message::new(leader, follower, Phase::Incoming, Paint::Blue, Api::AppendEntries.name())
        } else if self.has_failed(leader.into()) {
            Message::new(leader, follower, Phase::Incoming, Paint::Blue, FETCH).responding()
        } else {
            self.fetch(follower, leader, records.from, Phase::Request);
            Message::new(leader, follower, Phase::Response, Paint::Blue, FETCH)
        };
        let token = self.pile(&stored(self.after, records), false);
        // The message that announces a Raft leader carries its empty entry.
        if is_pushed && self.beat.kind == Kind::Follow {
            let claim = self.script.messages.iter_mut().find(|claim| claim.trip == message.trip);
            if let Some(claim) = claim
                && self.stage.is_raft_group()
            {
                claim.token = token;
            }
            return;
        }
        let text = match is_pushed {
            _ if self.has_failed(leader.into()) => self.stage.text("sent-earlier"),
            true => self.naming("push", records),
            false => self.naming("here", records),
        };
        self.announce(message.with(token), text);
    }

    /// A message without records tells a follower the high watermark.
    fn pass_watermark(&mut self, part: &Part, follower: NodeId, watermark: Offset) {
        let Some(via) = part.via else { return };
        let follower = self.place(follower);
        let message = Message::new(self.place(via.from), follower, Phase::Incoming, Paint::Blue, via.api)
            .with(Token::number(watermark.0));
        if via.request {
            self.announce(message, via.api.to_owned());
        } else {
            self.announce(message.responding(), self.stage.count("cluster.response", via.api));
        }
        self.label(follower, self.stage.count("own-hw.brief", watermark), Paint::Blue);
    }

    fn commit(&mut self, part: &Part, records: Records, holders: NodeList) {
        let is_main = self.beat.kind == Kind::Commit;
        let shows_isr = matches!(self.beat.subject, Subject::Partition(_)) && !self.hides(Sign::Isr);
        if !is_main && holders.len() <= 1 && !shows_isr {
            return;
        }
        // A new leader learns only now what its predecessor had committed.
        let was_committed =
            cell(self.before, records.replica, records.last()).is_some_and(|cell| cell.ever_committed);
        // Beside newer records, a label without offsets would seem to be about those.
        let has_newer = copy(self.after, records.replica).is_some_and(|copy| copy.log.end > records.to);
        let text = match part.note() {
            _ if has_newer => self.naming("commit.offset", records),
            _ if was_committed => self.stage.text("commit.again"),
            Some(Note::RaftCommitted { .. }) => self.stage.text("commit.majority"),
            _ => self.stage.text("commit"),
        };
        self.mark_records(records, text, Paint::Ok);
        let has_followers =
            matches!(self.beat.subject, Subject::Partition(_) | Subject::Cluster | Subject::Voters(_));
        if is_main && has_followers {
            self.report_positions(part, records, holders);
        }
    }

    /// The messages from which a leader learns in this beat that its followers have these records.
    fn report_positions(&mut self, part: &Part, records: Records, holders: NodeList) {
        let Some(via) = part.via.filter(|via| holders.contains(via.from)) else { return };
        let leader = records.replica;
        for broker in holders.iter().filter(|holder| *holder != leader.broker) {
            let known_end = |view| known_end(copy(view, leader)?, broker);
            if broker != via.from
                && known_end(self.before) == known_end(self.after)
                && !self.has_just_fetched(leader, broker)
            {
                continue;
            }
            let follower = Replica { broker, ..leader };
            if via.is(Api::Fetch) {
                self.fetch(follower, leader, known_end(self.after).unwrap_or(records.to), Phase::Incoming);
            } else if via.is(Api::AppendEntries) {
                let answer = Message::new(follower, leader, Phase::Incoming, Paint::Blue, via.api);
                let token = if self.stage.is_raft_group() { Token::Yes } else { Token::Plain };
                self.ask(answer.responding().with(token), self.stage.count("have", records.last()));
            }
        }
    }

    /// Whether a follower's Fetch arrived while the previous beat was still showing the copy for another one.
    fn has_just_fetched(&self, leader: Replica, follower: NodeId) -> bool {
        let mut known = copy(self.before, leader).into_iter().flat_map(|copy| &copy.followers);
        known.any(|known| {
            known.broker == follower && self.beat.to.time.since(known.last_caught_up) < ONE_ROUND
        })
    }

    /// Only what the application receives travels: no markers, and with `read_committed` no aborted records.
    fn read(&mut self, consumer: NodeId, records: Records) {
        let response =
            Message::new(records.replica, consumer, Phase::Incoming, Paint::Consumer, FETCH).responding();
        let reads_committed =
            self.after.consumers.iter().any(|client| client.id == consumer && client.reads_committed);
        let mut received = Vec::new();
        for cell in stored(self.after, records).into_iter().filter(|cell| cell.marker.is_none()) {
            let record = records.replica.record(cell.offset);
            if reads_committed && cell.transaction == Some(TransactionFate::Aborted) {
                self.mark_records(record, self.stage.text("skipped"), Paint::Bad);
            } else {
                self.highlight(Target::Records(record), Paint::Consumer);
                received.push(cell);
            }
        }
        let local_start = copy(self.after, records.replica).map_or(records.from, |copy| copy.log.start);
        let mut token = self.pile(&received, true);
        if records.from < local_start {
            let remote = Records { to: records.to.min(local_start), ..records };
            self.highlight(Target::Records(remote), Paint::Consumer);
            token = Token::Load(Load::Segment(remote));
        }
        // A snapshot has only the last records of a long batch.
        let is_whole = cell(self.after, records.replica, records.from).is_some();
        let key = if received.len() > 1 && is_whole { "read.several" } else { "read" };
        let label = Callout::new(consumer, self.stage.count(key, received.len()), Paint::Consumer);
        if self.is_down(records.replica.broker) {
            self.announce(response.with(token), self.stage.text("sent-earlier"));
            self.add(label);
        } else {
            self.say(response.with(token), label);
        }
    }
}
