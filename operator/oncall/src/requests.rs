//! How long each broker takes to answer produce requests, and where that time goes.
//!
//! A simulated leader appends at once, and its disk then delays what it sends. So the local time of a request is its
//! wait for the leader's disk, after the append and again before the response. The remote time is the rest of its wait
//! for the followers. Time in the network between the producer and the broker is not included, as in Kafka.
//!
//! Source: `RequestChannel.Request.updateRequestMetrics`.
//! Left out: percentiles, the time in the request and response queues, and requests that fail or get no response. Each
//! batch counts as one request.

use kraftscope_core::id::{NodeId, Offset, StepId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use std::collections::{BTreeMap, VecDeque};

/// An unanswered request is forgotten after this time, which is longer than any queue or request timeout.
const MAX_AGE: Span = Span::secs(120);

/// An event on a broker.
#[derive(Clone, Copy, Debug)]
struct BrokerEvent {
    broker: NodeId,
    id: StepId,
    time: Time,
    /// The work that was waiting for the broker's disks.
    disk_backlog: Span,
}

/// The summed times of the requests that one broker has answered.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct RequestTimes {
    pub(crate) count: u64,
    pub(crate) local: Span,
    pub(crate) remote: Span,
}

/// Matches each acknowledgement with the events in which its batch was appended and answered.
#[derive(Debug, Default)]
pub(crate) struct RequestTimer {
    /// The recent events on brokers in order, any of which may have sent a response.
    events: VecDeque<BrokerEvent>,
    appends: BTreeMap<(TopicPartition, Offset), BrokerEvent>,
    times: BTreeMap<NodeId, RequestTimes>,
}

impl RequestTimer {
    /// Records the event that a broker has just handled.
    pub(crate) fn on_broker<'a>(
        &mut self,
        sim: &Sim,
        (broker, id): (NodeId, StepId),
        notes: impl Iterator<Item = &'a Note>,
    ) {
        let time = sim.now();
        let load = sim.world().machines.loads.get(&broker);
        let disk_backlog = load.map(|load| load.disk.backlog(time)).unwrap_or_default();
        let event = BrokerEvent { broker, id, time, disk_backlog };
        self.events.push_back(event);
        for note in notes {
            if let Note::RecordsAppended { partition, base, .. } = *note {
                self.appends.insert((partition, base), event);
            }
        }
    }

    /// Records the notes of a producer that has received what the event `cause` sent.
    pub(crate) fn on_response<'a>(&mut self, cause: StepId, notes: impl Iterator<Item = &'a Note>) {
        let Ok(index) = self.events.binary_search_by_key(&cause, |event| event.id) else { return };
        let answer = self.events[index];
        for note in notes {
            let Note::ProduceAcknowledged { partition, base, .. } = *note else { continue };
            let append = self.appends.remove(&(partition, base));
            let Some(append) =
                append.filter(|append| append.broker == answer.broker && append.id <= answer.id)
            else {
                continue;
            };
            let waited = answer.time.since(append.time);
            let writing = append.disk_backlog.min(waited);
            let times = self.times.entry(answer.broker).or_default();
            times.count += 1;
            times.local = times.local + writing + answer.disk_backlog;
            times.remote = times.remote + Span(waited.0 - writing.0);
        }
    }

    /// The times since the last call, for each broker that has answered a request.
    pub(crate) fn take(&mut self, now: Time) -> BTreeMap<NodeId, RequestTimes> {
        while self.events.front().is_some_and(|event| now.since(event.time) >= MAX_AGE) {
            self.events.pop_front();
        }
        self.appends.retain(|_, event| now.since(event.time) < MAX_AGE);
        std::mem::take(&mut self.times)
    }
}
