//! The time from each produce request to its response, as the producer measures it.
//!
//! Every attempt is a request of its own, and an error is a response too. A throttled client waits before it sends
//! (KIP-219), so that wait is not included. A request that was sent before the client knew is held back instead, which
//! is why the clock of a request starts when the throttle ends.
//!
//! Source: `Sender.handleProduceResponse`, `SenderMetrics.recordLatency`.

use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, TopicPartition};
use kraftscope_core::note::Note;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use std::collections::BTreeMap;

/// Follows the requests of all producers.
#[derive(Debug, Default)]
pub(crate) struct LatencyTimer {
    /// The first record and the send time of each unanswered batch, oldest first, by producer and partition.
    in_flight: BTreeMap<(NodeId, TopicPartition), Vec<(u32, Time)>>,
    /// When the throttle ends, by producer and broker.
    throttled_until: BTreeMap<(NodeId, NodeId), Time>,
}

impl LatencyTimer {
    /// Records the notes of one event on a producer. Returns the age of the first batch that they settle.
    pub(crate) fn observe<'a>(
        &mut self,
        sim: &Sim,
        producer: NodeId,
        notes: impl Iterator<Item = &'a Note>,
    ) -> Option<Span> {
        let now = sim.now();
        let mut oldest = None;
        for note in notes {
            let sent = match *note {
                Note::BatchSent { partition, first, leader, acks, .. } if acks != Acks::Zero => {
                    let sent =
                        self.throttled_until.get(&(producer, leader)).map_or(now, |&until| until.max(now));
                    self.settle((producer, partition), Some(first));
                    self.in_flight.entry((producer, partition)).or_default().push((first, sent));
                    None
                }
                Note::ProduceAcknowledged { partition, first, .. }
                | Note::ProduceFailed { partition, first, .. }
                | Note::DeliveryTimedOut { partition, first, .. } => {
                    self.settle((producer, partition), Some(first))
                }
                Note::ProduceRetried { partition, .. } | Note::BatchSplit { partition, .. } => {
                    self.settle((producer, partition), None)
                }
                // The next request of the same event waits behind this one.
                Note::ClientThrottled { broker, time, .. } => {
                    let until = self.throttled_until.entry((producer, broker)).or_insert(now);
                    *until = now.max(*until) + time;
                    None
                }
                Note::Started { .. } => {
                    self.in_flight.retain(|(id, _), _| *id != producer);
                    None
                }
                _ => None,
            };
            oldest = oldest.or(sent);
        }
        for (&broker, load) in sim.world().machines.loads.iter() {
            self.throttled_until.insert((producer, broker), now + load.throttle(producer, now));
        }
        oldest.map(|sent| now.since(sent.min(now)))
    }

    /// Removes the batch that starts with this record, or else the oldest one, and returns its send time.
    fn settle(&mut self, key: (NodeId, TopicPartition), first: Option<u32>) -> Option<Time> {
        let batches = self.in_flight.get_mut(&key)?;
        let index = batches.iter().position(|batch| first.is_none_or(|first| first == batch.0))?;
        Some(batches.remove(index).1)
    }
}
