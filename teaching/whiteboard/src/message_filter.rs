//! Keeps replicas from copying more than a plan allows, by delaying or dropping single messages.
//!
//! No link is cut and heartbeats pass, so nothing has to be repaired afterwards.

use crate::logs::shared;
use crate::observe::{broker, log, node, replica, row_of};
use kraftscope_core::id::{Correlation, NodeId};
use kraftscope_core::node::Timer;
use kraftscope_core::raft::width_of;
use kraftscope_core::record::Record;
use kraftscope_core::replication::fetcher::Busy;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Span;
use kraftscope_core::wire::{AppendOutcome, FetchResponse, Fetched, Message, PartitionRaftBody, RaftMessage};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::queue::{InFlight, Parcel};

/// How long a Fetch is delayed. It is delivered or dropped long before that.
const HOLD: Span = Span::secs(60);

/// What may pass between the replicas.
#[derive(Clone, Debug)]
pub(crate) struct MessageFilter {
    /// For each row, the offset at which records for it must end. With 0, it gets none.
    pub(crate) goals: Vec<usize>,
    /// The highest offset that a Raft follower may acknowledge.
    pub(crate) max_acknowledged: usize,
    /// A Raft leader that nobody can reach.
    pub(crate) cut_off: Option<usize>,
}

impl MessageFilter {
    pub(crate) fn closed(rows: usize) -> MessageFilter {
        MessageFilter { goals: vec![0; rows], max_acknowledged: usize::MAX, cut_off: None }
    }

    /// The actions that are needed before the next event.
    pub(crate) fn interventions(&self, sim: &Sim) -> Vec<Action> {
        let mut actions = Vec::new();
        for (due, id, packet) in sim.queue().packets() {
            let Parcel::Message(correlation, message) = &packet.parcel else { continue };
            match message {
                Message::FetchRequest(_) if !awaits(sim, packet.from, packet.to, *correlation) => {
                    actions.push(Action::Drop(id))
                }
                Message::FetchRequest(_) if due < packet.sent_at + HOLD => {
                    actions.push(Action::Delay(id, HOLD))
                }
                Message::FetchResponse(response) if self.stops_response(packet, response) => {
                    actions.push(Action::Drop(id));
                    actions.push(Action::Fire(packet.to, Timer::ReplicaFetchRequest(packet.from)));
                }
                Message::ProduceRequest(_) if self.cut_off.map(node) == Some(packet.to) => {
                    actions.push(Action::Drop(id))
                }
                Message::PartitionRaft(message) if !self.passes(sim, packet, &message.body) => {
                    actions.push(Action::Drop(id))
                }
                _ => {}
            }
        }
        actions
    }

    fn stops_response(&self, packet: &InFlight, response: &FetchResponse) -> bool {
        let mut data = response.partitions.iter().map(|partition| &partition.data);
        data.any(|data| matches!(data, Fetched::Records(records) if !records.is_empty()))
            && self.goals[row_of(packet.to)] == 0
    }

    fn passes(&self, sim: &Sim, packet: &InFlight, body: &PartitionRaftBody) -> bool {
        let sender = row_of(packet.from);
        let receiver = row_of(packet.to);
        match body {
            _ if self.cut_off.is_some_and(|row| row == sender || row == receiver) => false,
            PartitionRaftBody::Raft(RaftMessage::Append(request)) if !request.entries.is_empty() => {
                let start = request.from.0 as usize;
                let end = start + width_of::<Record>(&request.entries) as usize;
                let goal = self.goals[receiver];
                let leader = replica(sim, sender).and_then(|replica| replica.as_leader());
                let is_inherited = leader.is_some_and(|leader| end <= leader.epoch_start.0 as usize);
                // The rejection tells the leader where to go back to.
                let will_be_rejected = || start > shared(&log(sim, sender), &log(sim, receiver));
                end == goal || (is_inherited && end < goal) || will_be_rejected()
            }
            PartitionRaftBody::Raft(RaftMessage::Appended(response)) => match response.outcome {
                AppendOutcome::Matched(end) => end.0 as usize <= self.max_acknowledged,
                _ => true,
            },
            _ => true,
        }
    }
}

/// Whether the follower still waits for the response to this Fetch.
fn awaits(sim: &Sim, follower: NodeId, leader: NodeId, correlation: Correlation) -> bool {
    let fetcher = broker(sim, row_of(follower)).and_then(|broker| broker.replicas.fetchers().get(&leader));
    fetcher.is_some_and(|fetcher| fetcher.in_flight() == Some(Busy::Fetch(correlation)))
}
