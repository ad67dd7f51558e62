//! The queues in front of each broker's limited resources, and client quotas.
//!
//! A network direction, the disks and the request handlers are each one first-in, first-out queue. A message joins all
//! the queues that it needs when it is sent, and travels once the slowest has served it. Only produce and fetch traffic
//! counts. To the protocol, a limit is therefore nothing but delay.
//!
//! - The network serves a message in its record bytes divided by the bandwidth, on both brokers.
//! - The disks write every record that arrives, and read those that have left the page cache. A broker's produce and
//!   fetch messages wait until the disks are idle.
//! - The page cache holds the broker's most recent writes. A record's timestamp tells whether it is among them.
//! - A message that would wait for more than `MAX_WAIT` is lost, as its connection would have timed out. A throttle
//!   counts towards that only with `acks=0`, where nothing else limits the requests in flight.

use crate::world::limits::{Limit, NodeConfigs};
use crate::world::quota::Quota;
use alloc::vec::Vec;
use kraftscope_protocol::config::{Acks, Settings};
use kraftscope_protocol::id::{NodeId, NodeKind, Text};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::record::{Entry, Record, RecordAttributes};
use kraftscope_protocol::release::Release;
use kraftscope_protocol::short::ShortMap;
use kraftscope_protocol::time::{Span, Time, Timestamp};
use kraftscope_protocol::wire::{Fetched, Message, PartitionRaftBody, RaftMessage};

/// The longest time that a message waits in queues. It is twice Kafka's default request timeout.
pub(crate) const MAX_WAIT: Span = Span::secs(60);
/// A wait of this length is reported, unless there was one in the last [`REPORT_PAUSE`].
const LONG_WAIT: Span = Span::millis(250);
const REPORT_PAUSE: Span = Span::secs(30);
/// The page cache is evicted in this many steps.
const CACHE_STEPS: u64 = 16;

/// A resource that serves work in order of arrival.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Resource {
    free_at: Time,
    /// The service time of all work so far.
    accepted: Span,
    last_long_wait: Option<Time>,
}

impl Resource {
    /// The time that new work would wait.
    pub fn backlog(&self, now: Time) -> Span {
        self.free_at.max(now).since(now)
    }

    /// The time that the resource has been busy since the start of the run.
    pub fn busy(&self, now: Time) -> Span {
        Span(self.accepted.0 - self.backlog(now).0)
    }

    /// Adds work. Returns the wait before it if that is the first long one in a while.
    fn accept(&mut self, now: Time, work: Span) -> Option<Span> {
        let wait = self.backlog(now);
        let work = work.min(Span(MAX_WAIT.0.saturating_sub(wait.0)));
        self.free_at = now + wait + work;
        self.accepted = self.accepted + work;
        let last = (wait >= LONG_WAIT).then(|| self.last_long_wait.replace(now))?;
        last.is_none_or(|last| now.since(last) > REPORT_PAUSE).then_some(wait)
    }

    fn clear(&mut self, now: Time) {
        self.accepted = self.busy(now);
        self.free_at = now;
    }
}

/// Record bytes that a broker has moved since the start of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Traffic {
    /// Received from producers.
    pub produced: u64,
    /// Sent to consumers.
    pub consumed: u64,
    /// Received from other brokers.
    pub replicated_in: u64,
    /// Sent to other brokers.
    pub replicated_out: u64,
    /// Read from disk because they had left the page cache.
    pub read_from_disk: u64,
}

/// The load on one broker's machine.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Load {
    /// The network, towards the broker.
    pub inbound: Resource,
    /// The network, away from the broker.
    pub outbound: Resource,
    /// The disks.
    pub disk: Resource,
    /// The request handlers.
    pub requests: Resource,
    /// The bytes moved so far.
    pub traffic: Traffic,
    /// The cached writes, oldest first: the time of the last write of each step, and its bytes.
    cached: Vec<(Time, u64)>,
    /// Records up to this time have left the page cache.
    evicted: Option<Time>,
    /// The usage of each client's produce (`true`) or fetch quota.
    quotas: ShortMap<(NodeId, bool), Quota>,
}

impl Load {
    /// Drops the queued work of a process that has ended. The page cache survives unless the power was cut.
    pub(crate) fn restart(&mut self, now: Time, lost_power: bool) {
        for resource in [&mut self.inbound, &mut self.outbound, &mut self.disk, &mut self.requests] {
            resource.clear(now);
        }
        self.quotas.clear();
        if lost_power {
            self.cached.clear();
            self.evicted = Some(now);
        }
    }

    /// How long this client's next request has to wait because of a quota.
    pub fn throttle(&self, client: NodeId, now: Time) -> Span {
        let of_client = self.quotas.iter().filter(|((id, _), _)| *id == client);
        of_client.map(|(_, quota)| quota.muted_for(now)).max().unwrap_or_default()
    }

    /// The time up to which records have left the page cache, if any have.
    pub const fn evicted_until(&self) -> Option<Time> {
        self.evicted
    }

    fn cache(&mut self, now: Time, bytes: u64, size: u64) {
        match self.cached.last_mut() {
            Some(last) if last.1 < size / CACHE_STEPS => *last = (now, last.1 + bytes),
            _ => self.cached.push((now, bytes)),
        }
        while self.cached.len() > 1 && self.cached.iter().map(|step| step.1).sum::<u64>() > size {
            self.evicted = Some(self.cached.remove(0).0);
        }
    }
}

/// The limits of all nodes, and the load on each broker.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Machines {
    /// The current limits and per-node settings.
    pub configs: NodeConfigs,
    /// The load on each broker. It is tracked only in runs that have a limit.
    pub loads: ShortMap<NodeId, Load>,
}

/// The time that `bytes` take at `speed` bytes per second.
pub(crate) fn time_for(bytes: u64, speed: u64) -> Span {
    Span(bytes.saturating_mul(1_000_000).div_ceil(speed.max(1)).min(u64::MAX >> 8))
}

/// The bytes of the records in a produce or fetch message for which `counts` holds; `None` for other messages.
fn record_bytes(message: &Message, counts: impl Fn(&Record) -> bool) -> Option<u64> {
    let bytes = |record: &Record| {
        if counts(record) && !record.marks.has(RecordAttributes::REMOVED) { record.bytes() } else { 0 }
    };
    let of_entries = |entries: &[Entry<Record>]| entries.iter().map(|entry| bytes(&entry.body)).sum::<u64>();
    Some(match message {
        Message::ProduceRequest(request) => {
            request.batches.iter().flat_map(|batch| &batch.records).map(bytes).sum()
        }
        Message::FetchResponse(response) => {
            let of_data =
                |data: &Fetched<Record>| if let Fetched::Records(all) = data { of_entries(all) } else { 0 };
            response.partitions.iter().map(|answer| of_data(&answer.data)).sum()
        }
        Message::PartitionRaft(message) => match &message.body {
            PartitionRaftBody::Raft(RaftMessage::Append(append)) => of_entries(&append.entries),
            PartitionRaftBody::Raft(RaftMessage::Appended(_)) => 0,
            _ => return None,
        },
        Message::ProduceResponse(_) | Message::FetchRequest(_) => 0,
        _ => return None,
    })
}

/// Selects one of a broker's resources.
type Select = fn(&mut Load) -> &mut Resource;

impl Machines {
    /// Queues a message that is sent now. Returns how long it waits, or `None` if it is lost.
    pub(crate) fn carry(
        &mut self,
        now: Time,
        (from, to): (NodeId, NodeId),
        message: &Message,
        release: Release,
        notes: &mut Vec<Note>,
    ) -> Option<Span> {
        let Some(bytes) = record_bytes(message, |_| true) else { return Some(Span::ZERO) };
        let evicted = self.loads.get(&from).and_then(|load| load.evicted).map(Timestamp::of);
        let is_cached = self.configs.limit(from, Limit::PageCache).is_none();
        let cold = match evicted {
            Some(at) if !is_cached => record_bytes(message, |record| record.timestamp <= at),
            _ => None,
        };
        let is_request = matches!(message, Message::ProduceRequest(_) | Message::FetchRequest(_));
        let needs: [(NodeId, Limit, Select, Option<u64>); 4] = [
            (from, Limit::DiskSpeed, |load| &mut load.disk, Some(cold.unwrap_or(0))),
            (from, Limit::Bandwidth, |load| &mut load.outbound, (bytes > 0).then_some(bytes)),
            (to, Limit::Bandwidth, |load| &mut load.inbound, (bytes > 0).then_some(bytes)),
            (to, Limit::RequestTime, |load| &mut load.requests, is_request.then_some(1)),
        ];
        let work = needs.map(|(node, limit, select, amount)| {
            let amount = amount?;
            let value = self.configs.limit(node, limit)?;
            let work = if limit == Limit::RequestTime { Span(value) } else { time_for(amount, value) };
            Some((node, limit, select, work))
        });
        let muted = if is_request { self.loads.get(&to).map(|load| load.throttle(from, now)) } else { None };
        let mut queued = Span::ZERO;
        for &(node, _, select, work) in work.iter().flatten() {
            queued = queued.max(select(self.loads.entry(node).or_default()).backlog(now) + work);
        }
        let wait = queued.max(muted.unwrap_or_default());
        let is_one_way = matches!(message, Message::ProduceRequest(request) if request.acks == Acks::Zero);
        if queued > MAX_WAIT || (is_one_way && wait > MAX_WAIT) {
            return None;
        }
        for &(node, limit, select, work) in work.iter().flatten() {
            self.occupy(now, (node, limit, select), work, notes);
        }
        if from.kind() == NodeKind::Broker {
            let traffic = &mut self.loads.entry(from).or_default().traffic;
            traffic.read_from_disk += cold.unwrap_or(0);
            *if to.kind() == NodeKind::Broker {
                &mut traffic.replicated_out
            } else {
                &mut traffic.consumed
            } += bytes;
        }
        if bytes > 0 {
            let (client, broker, at) = if is_request { (from, to, now + wait) } else { (to, from, now) };
            self.charge_quota(at, (client, broker, is_request), bytes, release, notes);
        }
        Some(wait)
    }

    /// Applies a consumer's quota to a fetch: limits the size that a request asks for, and removes the records from a
    /// response that exceeds the quota.
    pub(crate) fn limit_fetch(
        &mut self,
        now: Time,
        (from, to): (NodeId, NodeId),
        message: &mut Message,
        settings: &Settings,
        notes: &mut Vec<Note>,
    ) {
        let client = if message.is_request() { from } else { to };
        let Some(rate) = self.configs.limit(client, Limit::ConsumerByteRate) else { return };
        let bytes = record_bytes(message, |_| true).unwrap_or(0);
        match message {
            Message::FetchRequest(request) if settings.features.fetch_capped_by_quota => {
                request.max_bytes = request.max_bytes.min(Quota::max_bytes(rate));
            }
            Message::FetchResponse(response) if settings.features.throttled_fetch_is_empty && bytes > 0 => {
                let quota = self.loads.entry(from).or_default().quotas.entry((client, false)).or_default();
                let time = quota.probe(now, bytes, rate, settings.release);
                if time > Span::ZERO {
                    notes.push(Note::ClientThrottled { client, broker: from, time });
                    response
                        .partitions
                        .iter_mut()
                        .for_each(|partition| partition.data = Fetched::Records(Vec::new()));
                }
            }
            _ => {}
        }
    }

    /// Writes the records of a message that a broker has just received.
    pub(crate) fn store(
        &mut self,
        now: Time,
        (from, to): (NodeId, NodeId),
        message: &Message,
        notes: &mut Vec<Note>,
    ) {
        let bytes =
            record_bytes(message, |_| true).filter(|&bytes| bytes > 0 && to.kind() == NodeKind::Broker);
        let Some(bytes) = bytes else { return };
        let load = self.loads.entry(to).or_default();
        let traffic = &mut load.traffic;
        *if from.kind() == NodeKind::Broker { &mut traffic.replicated_in } else { &mut traffic.produced } +=
            bytes;
        if let Some(size) = self.configs.limit(to, Limit::PageCache) {
            load.cache(now, bytes, size);
        }
        if let Some(speed) = self.configs.limit(to, Limit::DiskSpeed) {
            self.occupy(now, (to, Limit::DiskSpeed, |load| &mut load.disk), time_for(bytes, speed), notes);
        }
    }

    fn occupy(
        &mut self,
        now: Time,
        (node, limit, select): (NodeId, Limit, Select),
        work: Span,
        notes: &mut Vec<Note>,
    ) {
        if let Some(wait) = select(self.loads.entry(node).or_default()).accept(now, work) {
            notes.push(Note::QueueBuiltUp {
                node,
                limit: Text::new(limit.name()).expect("a short text"),
                wait,
            });
        }
    }

    fn charge_quota(
        &mut self,
        at: Time,
        (client, broker, produces): (NodeId, NodeId, bool),
        bytes: u64,
        release: Release,
        notes: &mut Vec<Note>,
    ) {
        let limit = if produces { Limit::ProducerByteRate } else { Limit::ConsumerByteRate };
        let Some(rate) = self.configs.limit(client, limit) else { return };
        // Clients with the same id share their usage, but the broker mutes each connection on its own.
        for other in self.configs.namesakes(client) {
            self.loads
                .entry(broker)
                .or_default()
                .quotas
                .entry((other, produces))
                .or_default()
                .count(at, bytes, release);
        }
        let quota = self.loads.entry(broker).or_default().quotas.entry((client, produces)).or_default();
        let time = quota.record(at, bytes, rate, release);
        if time > Span::ZERO {
            notes.push(Note::ClientThrottled { client, broker, time });
        }
    }
}
