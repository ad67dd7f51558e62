//! Kafka's metrics over time, using Kafka's names and summed over the cluster.
//!
//! Metrics are derived from the notes, each of which is read once. Rates are counts per second of the run, and
//! latencies are the maximum in each second. Metrics that need detailed notes are unknown where only an outline is
//! kept.

mod transitions;

use crate::history::History;
use crate::history::NoteLog;
use alloc::borrow::ToOwned;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use alloc::{format, vec};
use kraftscope_protocol::id::{NodeId, Offset, PartitionEpoch, TopicId, TopicPartition};
use kraftscope_protocol::mode::{MetadataPlane, Mode, ReplicationPlane};
use kraftscope_protocol::note::{ChangeReason, LeaderChoice, Note};
use kraftscope_protocol::record::TopicConfig;
use kraftscope_protocol::time::Time;
use kraftscope_protocol::transaction::TRANSACTIONS_TOPIC;
use kraftscope_protocol::wire::ErrorCode;
use transitions::{Transition, transition};

/// A time interval.
pub type Stretch = (Time, Time);

/// Adds an interval without details, merging it with the last interval if they touch.
pub(crate) fn add_gap(gaps: &mut Vec<Stretch>, from: Time, to: Time) {
    match gaps.last_mut() {
        Some(last) if last.1 >= from => last.1 = last.1.max(to),
        _ => gaps.push((from, to)),
    }
}

/// A metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Metric {
    /// The last part of the metric's name, by which it is commonly known.
    pub name: &'static str,
    /// The JMX bean name, with `*` in place of the metric name.
    bean: &'static str,
    /// Determines the modes in which the metric exists and whether it needs detailed notes.
    of: Scope,
}

/// The part of the cluster that a metric describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scope {
    Isr,
    Controller,
    Fencing,
    Requests,
}

const fn metric(name: &'static str, bean: &'static str, of: Scope) -> Metric {
    Metric { name, bean, of }
}

const REPLICAS: &str = "kafka.server:type=ReplicaManager,name=*";
const CONTROLLER: &str = "kafka.controller:type=KafkaController,name=*";
const TOPICS: &str = "kafka.server:type=BrokerTopicMetrics,name=*";

/// All metrics, in display order.
pub const METRICS: [Metric; 13] = [
    metric("UnderReplicatedPartitions", REPLICAS, Scope::Isr),
    metric("UnderMinIsrPartitionCount", REPLICAS, Scope::Isr),
    metric("OfflinePartitionsCount", CONTROLLER, Scope::Isr),
    metric("IsrShrinksPerSec", REPLICAS, Scope::Isr),
    metric("IsrExpandsPerSec", REPLICAS, Scope::Isr),
    metric("ActiveControllerCount", CONTROLLER, Scope::Controller),
    metric("FencedBrokerCount", CONTROLLER, Scope::Fencing),
    metric("UncleanLeaderElectionsPerSec", "kafka.controller:type=ControllerStats,name=*", Scope::Isr),
    metric("TotalTimeMs", "kafka.network:type=RequestMetrics,name=*,request=Produce", Scope::Requests),
    metric("FailedProduceRequestsPerSec", TOPICS, Scope::Requests),
    metric("MessagesInPerSec", TOPICS, Scope::Requests),
    metric("records-lag-max", "kafka.consumer:type=consumer-fetch-manager-metrics *", Scope::Requests),
    metric("record-error-rate", "kafka.producer:type=producer-metrics *", Scope::Requests),
];

const UNDER_REPLICATED: usize = 0;
const UNDER_MIN_ISR: usize = 1;
const OFFLINE: usize = 2;
const SHRINKS: usize = 3;
const EXPANDS: usize = 4;
const CONTROLLERS: usize = 5;
const FENCED: usize = 6;
const UNCLEAN: usize = 7;
const PRODUCE_TIME: usize = 8;
const FAILED_PRODUCE: usize = 9;
const MESSAGES_IN: usize = 10;
const LAG: usize = 11;
const ERRORS: usize = 12;

impl Metric {
    /// The full JMX name.
    pub fn bean(&self) -> String {
        self.bean.replace('*', self.name)
    }

    /// Whether the metric exists in this mode.
    pub fn exists(&self, mode: Mode) -> bool {
        match self.of {
            Scope::Isr => mode.replication() == ReplicationPlane::Isr,
            Scope::Fencing => mode.metadata() == MetadataPlane::KRaft,
            Scope::Controller | Scope::Requests => true,
        }
    }

    /// Whether the metric needs more than an outline of the run.
    pub fn needs_details(&self) -> bool {
        self.of == Scope::Requests
    }
}

/// Formats a value. Times are shown in fractional milliseconds, and a missing value as a dash.
pub fn show(metric: usize, value: Option<u32>) -> String {
    match value {
        None => "–".to_owned(),
        Some(micros) if metric == PRODUCE_TIME => format!("{}.{}", micros / 1000, micros / 100 % 10),
        Some(value) => value.to_string(),
    }
}

/// A metric's values, each with the time at which it took effect.
pub type Series = Vec<(Time, Option<u32>)>;

/// The partition state that the metrics need.
#[derive(Clone, Copy, Debug)]
struct PartitionGauge {
    id: TopicPartition,
    replicas: u32,
    isr: u32,
    min_isr: u32,
    epoch: PartitionEpoch,
    led: bool,
}

/// The metrics for the part of a run that has been read.
#[derive(Clone, Debug, Default)]
pub struct Metrics {
    series: Vec<Series>,
    /// The intervals for which only an outline is kept.
    pub gaps: Vec<Stretch>,
    seen: u64,
    latest: Time,
    parts: Vec<PartitionGauge>,
    acting: Vec<NodeId>,
    fenced: Vec<NodeId>,
    /// The end offsets of appended batches and the arrival times of their requests.
    arrived: Vec<(TopicPartition, Offset, Time)>,
    committed: Vec<(TopicPartition, Offset)>,
    positions: Vec<(NodeId, TopicPartition, Offset)>,
}

/// The number of notes processed per call.
const NOTES_PER_CALL: u64 = 6_000;
/// The maximum number of pending requests to track. Requests with acks=0 never get a response.
const MAX_PENDING_REQUESTS: usize = 500;

impl Metrics {
    /// Processes more notes and returns whether there were any. Start with new `Metrics` after the run's past has
    /// changed.
    pub fn read(&mut self, history: &History) -> bool {
        if self.series.is_empty() {
            let unknown = |at| matches!(at, PRODUCE_TIME | LAG);
            let series = (0..METRICS.len()).map(|at| vec![(Time::ZERO, (!unknown(at)).then_some(0))]);
            *self = Metrics { series: series.collect(), ..Metrics::default() };
        }
        let from = self.seen;
        let end = history.note_count().min(self.seen + NOTES_PER_CALL);
        let mut expected = from;
        for (number, log) in history.numbered_notes(from..end) {
            if number > expected {
                add_gap(&mut self.gaps, self.latest, log.time);
            }
            expected = number + 1;
            self.latest = log.time;
            self.hear(history, log);
        }
        self.seen = end.max(from);
        end > from
    }

    /// The metric's values over time.
    pub fn series(&self, metric: usize) -> &[(Time, Option<u32>)] {
        self.series.get(metric).map_or(&[], Vec::as_slice)
    }

    /// The metric's value at this time.
    pub fn value(&self, metric: usize, time: Time) -> Option<u32> {
        let series = self.series(metric);
        series.get(series.partition_point(|(from, _)| *from <= time).checked_sub(1)?)?.1
    }

    /// The time of the metric's next change after `time`, or of its last change before it.
    pub fn turn(&self, metric: usize, time: Time, forward: bool) -> Option<Time> {
        let series = self.series(metric);
        let at = if forward {
            series.partition_point(|(from, _)| *from <= time)
        } else {
            series.partition_point(|(from, _)| *from < time).checked_sub(1)?
        };
        series.get(at).map(|(from, _)| *from)
    }

    fn hear(&mut self, history: &History, log: &NoteLog) {
        let time = log.time;
        match transition(log) {
            Some((node, Transition::Active(is_active))) => put(&mut self.acting, node, is_active),
            Some((node, Transition::Reset)) => {
                put(&mut self.acting, node, false);
                self.positions.retain(|(consumer, ..)| *consumer != node);
            }
            Some((node, Transition::Fenced(fenced))) => put(&mut self.fenced, node, fenced),
            _ => {}
        }
        match log.note {
            Note::BrokerRegistered { broker, .. } => put(&mut self.fenced, broker, true),
            Note::BrokerUnregistered { broker } => put(&mut self.fenced, broker, false),
            _ => {}
        }
        self.set(CONTROLLERS, time, Some(self.acting.len() as u32));
        self.set(FENCED, time, Some(self.fenced.len() as u32));
        if history.genesis().mode.replication() == ReplicationPlane::Isr
            && self.on_partition_note(history, log)
        {
            let count =
                |wanted: fn(&&PartitionGauge) -> bool| Some(self.parts.iter().filter(wanted).count() as u32);
            let under_replicated = count(|part| part.led && part.isr < part.replicas);
            let under_min = count(|part| part.led && part.isr < part.min_isr);
            let offline = count(|part| !part.led);
            self.set(UNDER_REPLICATED, time, under_replicated);
            self.set(UNDER_MIN_ISR, time, under_min);
            self.set(OFFLINE, time, offline);
        }
        self.on_request_note(history, log);
    }

    /// Returns whether the note was about a partition's leader or ISR.
    fn on_partition_note(&mut self, history: &History, log: &NoteLog) -> bool {
        match log.note {
            Note::TopicCreated { topic, partitions, .. } | Note::PartitionsAdded { topic, partitions } => {
                for partition in 0..partitions as u16 {
                    self.part(history, TopicPartition { topic, partition });
                }
            }
            Note::TopicDeleted { topic, .. } => self.parts.retain(|part| part.id.topic != topic),
            Note::TopicConfigured { topic, key: key @ TopicConfig::MinInsyncReplicas, value } => {
                let default = history.genesis().settings.min_insync_replicas;
                let value = if key.is_unset(value) { default } else { value as u32 };
                for part in self.parts.iter_mut().filter(|part| part.id.topic == topic) {
                    part.min_isr = effective(history, value, part.replicas);
                }
            }
            Note::LeaderElected { partition, replicas, isr, choice, .. } => {
                let part = self.part(history, partition);
                part.replicas = replicas.len();
                part.isr = isr.len();
                part.led = true;
                if matches!(choice, LeaderChoice::Unclean | LeaderChoice::LastKnown) {
                    self.count(UNCLEAN, log.time, 1);
                }
            }
            Note::PartitionLeaderless { partition, isr, .. } => {
                let part = self.part(history, partition);
                part.isr = isr.len();
                part.led = false;
            }
            Note::IsrChanged { partition, new, partition_epoch, reason, .. } => {
                let by_leader = reason == ChangeReason::AlterPartition;
                self.change_isr(history, log.time, (partition, partition_epoch, new.len(), by_leader));
            }
            // Before 2.7, leaders write the ISR themselves, so no controller reports the change.
            Note::IsrChangeAccepted { partition, isr, partition_epoch } => {
                self.change_isr(history, log.time, (partition, partition_epoch, isr.len(), true));
            }
            Note::ReassignmentBegan { partition, replicas, adding, .. } => {
                self.part(history, partition).replicas = replicas.len() - adding.len();
            }
            Note::ReassignmentCompleted { partition, replicas, .. }
            | Note::ReassignmentCancelled { partition, replicas } => {
                self.part(history, partition).replicas = replicas.len();
            }
            _ => return false,
        }
        true
    }

    /// Records the ISR size as of this partition epoch. Leaders count only the changes that they requested.
    fn change_isr(
        &mut self,
        history: &History,
        time: Time,
        (partition, epoch, isr, by_leader): (TopicPartition, PartitionEpoch, u32, bool),
    ) {
        let part = self.part(history, partition);
        if epoch <= part.epoch && epoch > PartitionEpoch(0) {
            return;
        }
        let before = part.isr;
        part.epoch = epoch;
        part.isr = isr;
        if by_leader && isr != before {
            self.count(if isr < before { SHRINKS } else { EXPANDS }, time, 1);
        }
    }

    /// The partition's state. Its initial ISR consists of the unfenced replicas.
    fn part(&mut self, history: &History, id: TopicPartition) -> &mut PartitionGauge {
        let at = self.parts.iter().position(|part| part.id == id).unwrap_or_else(|| {
            let known = history.sim().world().truth().and_then(|image| image.partitions.get(&id));
            let replicas = known.map(|known| known.replicas).unwrap_or_default();
            let isr = replicas.iter().filter(|replica| !self.fenced.contains(replica)).count() as u32;
            let sibling = self.parts.iter().find(|part| part.id.topic == id.topic).map(|part| part.min_isr);
            let min_isr =
                sibling.unwrap_or_else(|| effective(history, configured(history, id.topic), replicas.len()));
            let epoch = PartitionEpoch(0);
            self.parts.push(PartitionGauge { id, replicas: replicas.len(), isr, min_isr, epoch, led: true });
            self.parts.len() - 1
        });
        &mut self.parts[at]
    }

    fn on_request_note(&mut self, history: &History, log: &NoteLog) {
        let time = log.time;
        let node = log.node;
        match log.note {
            Note::RecordsAppended { partition, base, count, .. } => {
                self.count(MESSAGES_IN, time, count);
                self.arrive(partition, Offset(base.0 + u64::from(count)), time);
            }
            Note::DuplicateBatch { partition, base, count, .. } => {
                self.arrive(partition, Offset(base.0 + u64::from(count)), time);
            }
            Note::ProduceAcknowledged { partition, base, count, .. } => {
                let answered = history.step_log(log.event).and_then(|step| history.time_of(step.cause?));
                self.answer(partition, Offset(base.0 + u64::from(count)), answered.unwrap_or(time), time);
            }
            Note::ProduceTimedOut { partition, waiting_for, .. } => {
                self.answer(partition, waiting_for, time, time);
            }
            Note::ProduceRefused { error, .. } if error != ErrorCode::NotLeaderOrFollower => {
                self.count(FAILED_PRODUCE, time, 1);
            }
            Note::ProduceFailed { count, .. }
            | Note::DeliveryTimedOut { count, .. }
            | Note::RecordTooLarge { count, .. }
            | Note::BufferExhausted { count, .. } => {
                self.count(ERRORS, time, count);
            }
            Note::HighWatermarkAdvanced { partition, to, .. } | Note::RaftCommitted { partition, to, .. } => {
                self.committed.retain(|(id, _)| *id != partition);
                self.committed.push((partition, to));
                self.update_lag(time);
            }
            Note::RecordsConsumed { partition, to, .. } | Note::PositionReset { partition, to, .. } => {
                let Some(node) = node else { return };
                self.positions.retain(|(id, of, _)| (*id, *of) != (node, partition));
                self.positions.push((node, partition, to));
                self.update_lag(time);
            }
            Note::PartitionRevoked { partition, .. } => {
                self.positions.retain(|(id, of, _)| (Some(*id), *of) != (node, partition));
            }
            _ => {}
        }
    }

    fn arrive(&mut self, partition: TopicPartition, end: Offset, time: Time) {
        self.arrived.retain(|(id, at, _)| (*id, *at) != (partition, end));
        if self.arrived.len() >= MAX_PENDING_REQUESTS {
            self.arrived.remove(0);
        }
        self.arrived.push((partition, end, time));
    }

    /// Records the response to the request whose batch ends at `end`.
    fn answer(&mut self, partition: TopicPartition, end: Offset, answered: Time, now: Time) {
        let Some(at) = self.arrived.iter().position(|(id, at, _)| (*id, *at) == (partition, end)) else {
            return;
        };
        let took = answered.since(self.arrived.remove(at).2).0 as u32;
        self.in_second(PRODUCE_TIME, now, None, |longest| longest.max(took));
    }

    /// Updates the lag of the slowest consumer behind the committed offset.
    fn update_lag(&mut self, time: Time) {
        let lag = |&(_, partition, position): &(NodeId, TopicPartition, Offset)| {
            let (_, committed) = self.committed.iter().find(|(id, _)| *id == partition)?;
            Some(committed.saturating_sub(position) as u32)
        };
        let max_lag = self.positions.iter().filter_map(lag).max();
        self.set(LAG, time, max_lag);
    }

    fn set(&mut self, metric: usize, time: Time, value: Option<u32>) {
        let series = &mut self.series[metric];
        match series.last_mut() {
            Some(last) if last.1 == value => {}
            Some(last) if last.0 == time => last.1 = value,
            _ => series.push((time, value)),
        }
    }

    fn count(&mut self, metric: usize, time: Time, more: u32) {
        self.in_second(metric, time, Some(0), |count| count + more);
    }

    /// Changes the value for one second. It returns to `idle` in the next second.
    fn in_second(&mut self, metric: usize, time: Time, idle: Option<u32>, change: impl Fn(u32) -> u32) {
        let second = Time(time.0 / SECOND * SECOND);
        let next = Time((time.0 / SECOND + 1) * SECOND);
        let series = &mut self.series[metric];
        match series.iter_mut().rev().nth(1) {
            Some(last) if last.0 == second => last.1 = Some(change(last.1.unwrap_or(0))),
            _ => {
                let value = Some(change(0));
                match series.last_mut() {
                    Some(last) if last.0 == second => last.1 = value,
                    _ => series.push((second, value)),
                }
                series.push((next, idle));
            }
        }
    }
}

const SECOND: u64 = 1_000_000;

fn put(list: &mut Vec<NodeId>, node: NodeId, there: bool) {
    list.retain(|other| *other != node);
    if there {
        list.push(node);
    }
}

/// A topic's `min.insync.replicas` at creation.
fn configured(history: &History, topic: TopicId) -> u32 {
    let genesis = history.genesis();
    let name = history.names().0.get(usize::from(topic.0)).copied();
    let own =
        genesis.topics.iter().find(|spec| Some(spec.name) == name).and_then(|spec| spec.min_insync_replicas);
    own.unwrap_or_else(|| match name {
        Some(name) if name.as_str() == TRANSACTIONS_TOPIC => {
            genesis.process_settings().transaction_state_log_min_isr
        }
        _ => genesis.settings.min_insync_replicas,
    })
}

/// The effective minimum for a partition with this many replicas.
fn effective(history: &History, min_isr: u32, replicas: u32) -> u32 {
    if history.genesis().settings.features.effective_min_isr { min_isr.min(replicas).max(1) } else { min_isr }
}

#[cfg(test)]
mod tests;
