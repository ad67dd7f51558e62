//! Messages that have outlived their sender.
//!
//! A leader answers waiting fetches in the same event as its append. If it then crashes, the record is in only one log
//! but survives all the same. So every scene draws such messages on their tracks until they arrive.

use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind, Offset, PacketId};
use kraftscope_core::view::{CellView, ClusterView, FlightView, Health};
use kraftscope_core::wire::{Api, Family};
use kraftscope_words::caption::{self, Caption, distinct};
use kraftscope_words::words::Words;

/// What a message carries, the most decisive first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Payload {
    /// Records for a follower.
    Copy,
    /// An acknowledgement for a producer.
    Acknowledgement,
    /// A request for a vote, or its answer.
    Ballot,
    /// A controller's records or commands.
    Metadata,
    /// Anything else that is not routine.
    Other,
}

/// The most decisive messages that a failed process has left on the wire.
#[derive(Clone, Debug, PartialEq)]
pub struct Wire {
    /// What they carry.
    pub payload: Payload,
    /// The messages. There is at least one.
    pub packets: Vec<PacketId>,
    sender: NodeId,
    is_frozen: bool,
    receivers: Vec<NodeId>,
    /// The record, if all are copies of the same one.
    record: Option<CellView>,
}

impl Payload {
    pub(crate) fn of(flight: &FlightView) -> Payload {
        let is_from_controller = flight.from.kind() == NodeKind::Controller;
        // A summary counts records as `+2`. A Fetch response can report a divergence instead.
        let has_records = !flight.partitions.is_empty() && flight.summary.contains('+');
        match Api::from_name(flight.api) {
            _ if !flight.error.is_none() => Payload::Other,
            Some(Api::Fetch | Api::AppendEntries) if has_records && !flight.to.is_client() => Payload::Copy,
            Some(Api::Produce) if !flight.request => Payload::Acknowledgement,
            Some(Api::Vote | Api::RequestVote) => Payload::Ballot,
            Some(Api::Fetch | Api::FetchSnapshot) if is_from_controller && !flight.request => {
                Payload::Metadata
            }
            Some(Api::LeaderAndIsr | Api::UpdateMetadata) if flight.request => Payload::Metadata,
            _ => Payload::Other,
        }
    }

    /// The name used in text keys and test ids.
    pub const fn name(self) -> &'static str {
        match self {
            Payload::Copy => "copies",
            Payload::Acknowledgement => "acks",
            Payload::Ballot => "ballots",
            Payload::Metadata => "metadata",
            Payload::Other => "messages",
        }
    }
}

impl Wire {
    /// `None` if no such message concerns this scene.
    pub fn of(view: &ClusterView, subject: Subject) -> Option<Wire> {
        let mut flights = flights(view, subject);
        let (payload, sender) = flights.iter().map(|flight| (Payload::of(flight), flight.from)).min()?;
        flights.retain(|flight| Payload::of(flight) == payload && flight.from == sender);
        let record = copied_record(view, flights[0]);
        Some(Wire {
            payload,
            packets: flights.iter().map(|flight| flight.id).collect(),
            sender,
            is_frozen: health(view, sender) == Health::Paused,
            receivers: distinct(flights.iter().map(|flight| flight.to)),
            record: record
                .filter(|&first| flights.iter().all(|it| copied_record(view, it) == Some(first)))
                .copied(),
        })
    }

    /// The caption of the sender's failure.
    pub fn caption(&self, words: &Words<'_>) -> Caption {
        let failure = if self.is_frozen { "wire.frozen" } else { "wire.down" };
        let mut args = vec![
            ("failure", words.tell(failure, &[("node", words.node(self.sender))])),
            ("who", words.list(&self.receivers)),
            ("n", self.packets.len().to_string()),
        ];
        let key = format!("wire.{}", self.payload.name());
        let why = if self.payload == Payload::Copy { "wire.copies.why" } else { "wire.why" };
        let record = self.record.map(|cell| words.offsets(cell.offset, cell.offset.next()));
        args.push(("records", record.unwrap_or_else(|| words.tell("wire.records", &[]))));
        Caption { why: words.tell(why, &args), ..caption::from_key(words, &key, &args, &[self.sender]) }
    }
}

/// The messages of this scene that will still arrive although their sender has failed.
pub(crate) fn flights(view: &ClusterView, subject: Subject) -> Vec<&FlightView> {
    view.flights
        .iter()
        .filter(|flight| has_outlived_sender(view, flight) && concerns(subject, flight))
        .filter(|flight| !subject.is_raft_group(view.mode) || flight.from.kind() != NodeKind::Controller)
        .collect()
}

pub(crate) fn has_outlived_sender(view: &ClusterView, flight: &FlightView) -> bool {
    flight.api != Api::Disconnect.name()
        && !flight.blocked
        && !flight.lost
        && has_failed(view, flight.from)
        && !has_failed(view, flight.to)
        && (!flight.routine || confirms_entries(view, flight))
}

/// Whether a Raft follower tells its leader of entries that are not committed yet.
fn confirms_entries(view: &ClusterView, flight: &FlightView) -> bool {
    let Some(end) = matched_end(flight) else {
        return false;
    };
    let rows = view.partitions.iter().filter(|row| flight.partitions.contains(&row.partition));
    rows.flat_map(|row| &row.copies)
        .any(|copy| copy.broker == flight.to && copy.log.hw.is_some_and(|hw| hw < end))
}

/// The end of the entries that a Raft follower acknowledges in this message.
pub(crate) fn matched_end(flight: &FlightView) -> Option<Offset> {
    flight.summary.strip_prefix("match ")?.parse().ok().map(Offset)
}

/// Whether a voter's answer grants the vote. Its summary then starts with `+`.
pub(crate) fn verdict(flight: &FlightView) -> Option<bool> {
    (Payload::of(flight) == Payload::Ballot && !flight.request).then(|| flight.summary.starts_with('+'))
}

/// Whether a process is down or frozen.
pub(crate) fn has_failed(view: &ClusterView, node: NodeId) -> bool {
    health(view, node) != Health::Up
}

fn health(view: &ClusterView, node: NodeId) -> Health {
    let found = match node.kind() {
        NodeKind::Broker => view.brokers.iter().find(|it| it.id == node).map(|it| it.health),
        NodeKind::Controller => view.controllers.iter().find(|it| it.id == node).map(|it| it.health),
        NodeKind::ZooKeeper => view.zookeepers.iter().find(|it| it.id == node).map(|it| it.health),
        NodeKind::Producer => view.producers.iter().find(|it| it.id == node).map(|it| it.health),
        NodeKind::Consumer => view.consumers.iter().find(|it| it.id == node).map(|it| it.health),
    };
    found.unwrap_or(Health::Up)
}

fn concerns(subject: Subject, flight: &FlightView) -> bool {
    let is_data = is_about_records(flight.api) && !flight.partitions.is_empty();
    let has_client = flight.from.is_client() || flight.to.is_client();
    match subject {
        Subject::Cluster => true,
        Subject::Quorum | Subject::Metadata => !is_data && !has_client,
        Subject::Partition(own) if is_data => flight.partitions.contains(&own),
        Subject::Partition(_) => {
            flight.to.kind() == NodeKind::Broker && Payload::of(flight) == Payload::Metadata
        }
        Subject::Voters(own) => is_data && !has_client && flight.partitions.contains(&own),
        Subject::Log(own) => is_data && flight.partitions.contains(&own),
        Subject::Logs => is_data,
        Subject::Group(_) => is_data || flight.family == Family::Consume,
    }
}

/// The record in a copy, if its receiver lacks only one.
pub(crate) fn copied_record<'v>(view: &'v ClusterView, flight: &FlightView) -> Option<&'v CellView> {
    let (Payload::Copy, [partition]) = (Payload::of(flight), &flight.partitions[..]) else { return None };
    let row = view.partitions.iter().find(|row| row.partition == *partition)?;
    let log = |broker| row.copies.iter().find(|copy| copy.broker == broker).map(|copy| &copy.log);
    let last = log(flight.from)?.cells.last()?;
    (last.offset == log(flight.to)?.end).then_some(last)
}

/// Whether a message of this API passes between the replicas and clients of one partition.
pub(crate) fn is_about_records(api: &str) -> bool {
    use Api::{AppendEntries, AskRecord, Fetch, OffsetForLeaderEpoch, Produce, RequestVote, Vote};
    matches!(
        Api::from_name(api),
        Some(Produce | Fetch | AppendEntries | AskRecord | OffsetForLeaderEpoch | Vote | RequestVote)
    )
}
