//! The path of a write.

use super::{Backlog, Probe, Sample, State, Status};
use kraftscope_protocol::client::Producer;
use kraftscope_protocol::client::batch::Batch;
use kraftscope_protocol::client::sender::{Fate, ProduceInFlight};
use kraftscope_protocol::client::transactional::Phase;
use kraftscope_protocol::config::Acks;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::replication::purgatory::DelayedProduce;
use kraftscope_protocol::wire::ErrorCode;

/// One producer's writes to one partition.
struct Path<'a> {
    probe: &'a Probe<'a>,
    producer: &'a Producer,
    partition: TopicPartition,
    /// The oldest batch that awaits a response, and its request.
    sent: Option<(&'a ProduceInFlight, &'a Batch)>,
    /// The next batch to be sent.
    queued: Option<&'a Batch>,
}

impl Probe<'_> {
    /// Without a client, the write has `acks=all` and goes straight to the leader.
    pub(crate) fn write(&self, client: Option<NodeId>, partition: TopicPartition) -> Sample {
        let Some(id) = client else {
            let at = |node| {
                self.refusal(node, partition, true).unwrap_or_else(|| self.commit(node, partition, true))
            };
            return Sample::idle(self.at_leader(partition, at), None);
        };
        let producer = match self.world.process(id) {
            Some(Process::Producer(producer)) if self.is_up(id) => producer,
            _ => return Sample::idle(State::ClientDown, client),
        };
        let sent = producer.in_flight.iter().find_map(|request| {
            let own = request.batches.iter().find(|sent| sent.partition == partition)?;
            // An expired batch leaves `None` in its request. The application no longer waits for it.
            Some((request, own.batch.as_ref()?))
        });
        let queued = producer.accumulator.queues.get(&partition).and_then(|queue| queue.front());
        let path = Path { probe: self, producer, partition, sent, queued };
        let mut status = path.status();
        // A response that left before the obstacle appeared still arrives, so the writes have not stopped yet.
        if status.is_stopped() && sent.is_some() && self.is_acknowledging(id, partition) {
            status = State::LateAck.into();
        }
        Sample { status, client, backlog: path.backlog() }
    }
}

impl Path<'_> {
    fn status(&self) -> Status {
        let Path { probe, producer, partition, .. } = *self;
        if producer.transaction.as_ref().is_some_and(|it| it.phase == Phase::FatalError) {
            return State::ClientFailed.into();
        }
        let awaited = self.sent.map(|(request, _)| request.node);
        // A delayed response arrives even if its sender has failed since, so this comes before the broker's state.
        if let Some(node) = awaited.filter(|node| probe.is_arriving(*node, producer.id)) {
            return probe.delay(node, State::SlowLink(node)).into();
        }
        // The producer follows its own metadata, and a replaced leader can still accept its writes or answer an earlier
        // one. Starting at the true leader would report a stop while acknowledgements arrive.
        let target = producer.network.metadata.leader(partition);
        for node in target.into_iter().chain(awaited) {
            let status = self.at(node);
            if !status.is_stopped() {
                return Status::from(self.delivery(node)).or_worse(status);
            }
        }
        // With `acks=0` there is no request to await, but delayed batches still reach the leader's log.
        let is_one_way = producer.acks == Acks::Zero;
        let is_receiving =
            |node: &NodeId| is_one_way && probe.is_up(*node) && probe.is_arriving(producer.id, *node);
        if let Some(node) = probe.leader(partition).filter(is_receiving) {
            return probe.delay(node, State::SlowLink(node)).into();
        }
        let status = probe.at_leader(partition, |node| self.at(node));
        // A request at a replaced leader does not meet the obstacles of its successor. An election is the exception:
        // until the successor knows that it leads, the producer has no better broker to turn to.
        let is_misled = awaited.zip(probe.leader(partition)).is_some_and(|(former, leader)| {
            former != leader && probe.misleads(producer.id, former, partition)
        });
        let is_ahead = !is_misled || matches!(status.state, State::Election(_));
        // `Deleted` is not a stop. Without its own test, the producer would seem to look for a leader.
        if (status.is_stopped() && is_ahead) || status.state == State::Deleted {
            return status;
        }
        // What remains is the producer's outdated metadata. A failed connection makes it ask for an update, so it then
        // no longer waits for the former leader.
        let is_connected =
            |node: NodeId| producer.network.connections.get(&node).is_none_or(|it| it.failures == 0);
        match awaited.or(target.filter(|node| is_connected(*node))) {
            // With `acks=0`, not even a broker that rejects the write sends a response.
            Some(former) if is_one_way || probe.misleads(producer.id, former, partition) => {
                State::OldLeader(former).into()
            }
            _ if awaited.is_some() || self.queued.is_some() => State::Discovery.into(),
            // Outdated metadata holds up nothing while there is nothing to send.
            _ => status,
        }
    }

    /// What a write meets at this broker.
    fn at(&self, node: NodeId) -> Status {
        let Path { probe, producer, partition, .. } = *self;
        // `acks=0` needs no way back, but only once the connection is ready: its handshake needs a response.
        let is_one_way = producer.acks == Acks::Zero
            && producer.network.connections.get(&node).is_some_and(|it| it.can_send(u32::MAX));
        let is_linked = probe.passes(producer.id, node) && (is_one_way || probe.passes(node, producer.id));
        if let Some(refusal) = probe.refusal(node, partition, is_linked) {
            return refusal;
        }
        let is_slow = if is_one_way {
            probe.is_slow_towards(producer.id, node)
        } else {
            probe.is_slow(producer.id, node)
        };
        let mut status =
            Status::from(if is_slow { probe.delay(node, State::SlowLink(node)) } else { State::Works });
        let parked = self.parked(node);
        // `acks` can change during a run, and an earlier request with `acks=all` still holds up the later ones.
        if producer.acks == Acks::All || parked.is_some_and(|request| request.waits_for(partition)) {
            status = status.or_worse(probe.commit(node, partition, true));
        }
        // A broker handles one request of a connection at a time, so a batch that waits in another partition holds up
        // this one too. That partition's own state would blame replicas that this one may not have.
        for batch in
            parked.iter().flat_map(|request| &request.batches).filter(|batch| batch.required.is_some())
        {
            let other = batch.result.partition;
            if other != partition && !status.is_stopped() {
                // That batch is already appended, so it only needs the high watermark to move.
                let commit = probe.commit(node, other, false);
                status = status.or_worse(if commit.is_stopped() {
                    State::OtherPartition(other).into()
                } else {
                    commit
                });
            }
        }
        status
    }

    /// The producer's request with `acks=all` that this broker has not answered yet.
    fn parked(&self, node: NodeId) -> Option<&DelayedProduce> {
        let mut requests =
            self.probe.broker(node)?.replicas.delayed_produces().iter().map(|(_, request)| request);
        requests.find(|request| request.from == self.producer.id)
    }

    /// What holds up the producer, although this broker would accept its writes.
    fn delivery(&self, node: NodeId) -> State {
        let Path { probe, producer, partition, .. } = *self;
        let now = probe.world.time_at(producer.id);
        let is_retrying = self.queued.is_some_and(|batch| batch.attempts > 0);
        if let Some((request, _)) = self.sent.filter(|(request, _)| request.node != node) {
            // With idempotence, the new leader rejects whatever follows a batch that it lacks. Once a later batch is
            // being retried, all writes therefore wait for the former leader, and not only the earlier one.
            let is_ordered = is_retrying && producer.transactions.is_some();
            return if is_ordered {
                State::OldLeader(request.node)
            } else {
                State::EarlierWrite(request.node)
            };
        }
        // Responses come in order, so a lost request also holds up this partition if it was for another one. A request
        // that is not in the network is not lost if the broker has parked it. A transactional one can also wait there
        // for its coordinator, which `parked` does not see.
        let oldest = producer.in_flight.iter().find(|request| request.node == node);
        let is_pending = self.sent.is_some() || self.queued.is_some();
        let is_lost = |request: &ProduceInFlight| {
            self.parked(node).is_none() && !probe.is_travelling(producer.id, request.correlation)
        };
        if is_pending && producer.transaction.is_none() && oldest.is_some_and(is_lost) {
            return State::NoResponse(node);
        }
        // While a batch is in flight, its acknowledgement can arrive during the backoff of another.
        if self.sent.is_none() && self.queued.is_some_and(|batch| batch.backs_off_until(now).is_some()) {
            return State::Retry;
        }
        // An invalid batch fails at once and leaves no backlog, so a workload that gets nothing through would seem to
        // work. Without a workload no further batch follows, and one failure would remain the state indefinitely.
        let latest = producer.history.iter().rfind(|delivery| delivery.partition.topic == partition.topic);
        if producer.next_record.is_some()
            && let Some(Fate::Failed(error)) = latest.map(|delivery| delivery.fate)
            && matches!(
                error,
                ErrorCode::MessageTooLarge | ErrorCode::InvalidTimestamp | ErrorCode::InvalidRecord
            )
        {
            return State::Rejected(error);
        }
        // Until the successor knows that it leads, this broker is still the only one that accepts writes.
        let is_replaced = probe.leader(partition).is_some_and(|it| it != node && probe.leads(it, partition));
        match probe.connection(producer.id, &producer.network, node) {
            State::Works if is_replaced => State::StaleLeader(node),
            state => state,
        }
    }

    fn backlog(&self) -> Option<Backlog> {
        let producer = self.producer;
        let batch = self.sent.map(|(_, batch)| batch).or(self.queued);
        // A transaction's batch can wait for the coordinator to add its partition. The three phases wait for the
        // coordinator even without a batch.
        let is_coordinating = producer.transaction.as_ref().is_some_and(|transaction| {
            batch.is_some()
                || matches!(transaction.phase, Phase::Initializing | Phase::Committing | Phase::Aborting)
        });
        let suspect = match batch {
            _ if is_coordinating => State::Coordinator,
            Some(_) if producer.transactions.as_ref().is_some_and(|it| !it.has_producer_id()) => {
                State::NoProducerId
            }
            Some(_) => State::Wait,
            None if !producer.blocked.is_empty() => State::SendBlocked,
            None => return None,
        };
        Some(Backlog { first: batch.map_or(producer.next_value, Batch::first).into(), suspect })
    }
}
