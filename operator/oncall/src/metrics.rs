//! The dashboard: metrics under the names that Kafka and its common exporters use, sampled every ten seconds.
//!
//! The less obvious metrics count the following:
//!
//! - `UnderReplicatedPartitions`, `UnderMinIsrPartitionCount`: Only partitions that have a leader. The others are in
//!   `OfflinePartitionsCount`.
//! - `BytesInPerSec`, `MessagesInPerSec`: Records that a leader has appended, so not rejected writes.
//! - `record-send-rate`: Every attempt, so it rises when writes are retried.
//! - `acknowledged-record-rate`: Successful writes, as an application would count them in its send callbacks. Kafka's
//!   producer has no such metric.
//! - `request-latency-avg`: The time from each request to its response, including error responses, but not the time
//!   that a quota makes the client wait.
//! - `produce-throttle-time-max`, `fetch-throttle-time-max`: That wait. The name `throttle-time-max` is accepted for
//!   both.
//! - `RemoteCopyBytesPerSec`, `RemoteCopyErrorsPerSec`: A broker's finished and failed uploads to the remote tier,
//!   averaged over a minute.
//! - `RemoteCopyLagBytes`, `RemoteCopyLagSegments`: The closed segments that a leader has yet to upload. As in Kafka,
//!   they are updated only when an upload ends, so they do not rise while one hangs.
//!
//! `TotalTimeMs` is the mean time that a broker took to acknowledge a produce request. `LocalTimeMs` is the part spent
//! waiting for its own disk, and `RemoteTimeMs` the part spent waiting for its followers. There are no percentiles. As
//! in Kafka, `IsrShrinksPerSec` counts only the changes that a leader requests, not those that the controller makes
//! when it fences a broker.

use crate::damage::group_of;
use crate::incident::{App, Incident};
use crate::latency::LatencyTimer;
use crate::requests::RequestTimer;
use crate::uploads::Uploads;
use kraftscope_core::config::Acks;
use kraftscope_core::id::{NodeId, NodeKind, Offset, Text, TopicPartition};
use kraftscope_core::note::{ChangeReason, Note};
use kraftscope_core::process::Process;
use kraftscope_core::scenario::Count;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::Slot;
use kraftscope_core::world::limits::Limit;
use kraftscope_core::world::words::Names;
use std::collections::{BTreeMap, BTreeSet};

/// The time between two samples.
pub(crate) const INTERVAL: Span = Span::secs(10);

macro_rules! metrics {
    ($($section:literal { $($id:ident $name:literal $unit:literal $source:literal;)+ })+) => {
        /// A metric of the dashboard.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Metric { $($($id,)+)+ }

        pub(crate) const METRICS: &[Definition] =
            &[$($(Definition { metric: Metric::$id, section: $section, name: $name, unit: $unit, source: $source },)+)+];
    };
}

/// The name and unit of a metric, and where a real cluster reports it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Definition {
    pub(crate) metric: Metric,
    pub(crate) section: &'static str,
    pub(crate) name: &'static str,
    pub(crate) unit: &'static str,
    pub(crate) source: &'static str,
}

metrics! {
    "cluster" {
        UnderReplicated "UnderReplicatedPartitions" "" "kafka.server:type=ReplicaManager";
        UnderMinIsr "UnderMinIsrPartitionCount" "" "kafka.server:type=ReplicaManager";
        IsrShrinks "IsrShrinksPerSec" "" "kafka.server:type=ReplicaManager";
        IsrExpands "IsrExpandsPerSec" "" "kafka.server:type=ReplicaManager";
        Offline "OfflinePartitionsCount" "" "kafka.controller:type=KafkaController";
        ActiveBrokers "ActiveBrokerCount" "" "kafka.controller:type=KafkaController";
        Leaders "LeaderCount" "" "kafka.server:type=ReplicaManager";
        OfflineDirs "OfflineLogDirectoryCount" "" "kafka.log:type=LogManager";
        StableLag "LastStableOffsetLag" "records" "kafka.cluster:type=Partition";
    }
    "traffic" {
        TotalTime "TotalTimeMs" "ms" "kafka.network:type=RequestMetrics,request=Produce";
        LocalTime "LocalTimeMs" "ms" "kafka.network:type=RequestMetrics,request=Produce";
        RemoteTime "RemoteTimeMs" "ms" "kafka.network:type=RequestMetrics,request=Produce";
        MessagesIn "MessagesInPerSec" "records/s" "kafka.server:type=BrokerTopicMetrics";
        BytesIn "BytesInPerSec" "B/s" "kafka.server:type=BrokerTopicMetrics";
        BytesOut "BytesOutPerSec" "B/s" "kafka.server:type=BrokerTopicMetrics";
        ReplicationIn "ReplicationBytesInPerSec" "B/s" "kafka.server:type=BrokerTopicMetrics";
        ReplicationOut "ReplicationBytesOutPerSec" "B/s" "kafka.server:type=BrokerTopicMetrics";
        RemoteCopyBytes "RemoteCopyBytesPerSec" "B/s" "kafka.server:type=BrokerTopicMetrics";
        RemoteCopyErrors "RemoteCopyErrorsPerSec" "" "kafka.server:type=BrokerTopicMetrics";
        RemoteLagBytes "RemoteCopyLagBytes" "" "kafka.server:type=BrokerTopicMetrics";
        RemoteLagSegments "RemoteCopyLagSegments" "" "kafka.server:type=BrokerTopicMetrics";
        RequestQueue "RequestQueueSize" "" "kafka.network:type=RequestChannel";
    }
    "machines" {
        DiskUsed "disk-used" "%" "df";
        DiskBusy "disk-utilization" "%" "iostat";
        DiskRead "disk-read" "B/s" "iostat";
        NetworkOut "network-out-utilization" "%" "sar -n DEV";
    }
    "producers" {
        Latency "request-latency-avg" "ms" "kafka.producer:type=producer-metrics";
        SendRate "record-send-rate" "records/s" "kafka.producer:type=producer-metrics";
        ErrorRate "record-error-rate" "records/s" "kafka.producer:type=producer-metrics";
        RetryRate "record-retry-rate" "records/s" "kafka.producer:type=producer-metrics";
        AckRate "acknowledged-record-rate" "records/s" "the application's send callbacks";
        ProduceThrottle "produce-throttle-time-max" "ms" "kafka.producer:type=producer-metrics";
        Throttled "throttle-time-max" "ms" "produce-throttle-time-max, fetch-throttle-time-max";
    }
    "consumers" {
        GroupLag "kafka_consumergroup_lag_sum" "records" "kafka_exporter";
        PartitionLag "kafka_consumergroup_lag" "records" "kafka_exporter";
        ConsumeRate "records-consumed-rate" "records/s" "kafka.consumer:type=consumer-fetch-manager-metrics";
        FetchThrottle "fetch-throttle-time-max" "ms" "kafka.consumer:type=consumer-fetch-manager-metrics";
        PollGap "time-between-poll-max" "ms" "kafka.consumer:type=consumer-metrics";
        Rebalances "rebalance-total" "" "kafka.consumer:type=consumer-coordinator-metrics";
    }
}

impl Metric {
    /// Whether it is offered to the player. `throttle-time-max` is not Kafka's, and remains for existing incidents and
    /// stored commands.
    pub(crate) fn is_listed(self) -> bool {
        self != Metric::Throttled
    }

    pub(crate) fn listed() -> impl Iterator<Item = &'static Definition> {
        METRICS.iter().filter(|definition| definition.metric.is_listed())
    }

    pub(crate) fn parse(name: &str) -> Result<Metric, String> {
        METRICS
            .iter()
            .find(|definition| definition.name.eq_ignore_ascii_case(name))
            .map(|definition| definition.metric)
            .ok_or_else(|| {
                let known: Vec<&str> = Metric::listed().map(|definition| definition.name).collect();
                format!("'{name}' is not a metric; expected one of {}", known.join(", "))
            })
    }

    pub(crate) fn definition(self) -> &'static Definition {
        &METRICS[self as usize]
    }
}

/// The name that an operator sees for a node: a broker's own, or a client's application and instance.
pub(crate) fn name_of(apps: &[App], node: NodeId) -> String {
    let instance = |app: &App| {
        let index = app.nodes.iter().position(|id| *id == node)?;
        Some(if app.nodes.len() == 1 { app.name.clone() } else { format!("{}-{}", app.name, index + 1) })
    };
    apps.iter().find_map(instance).unwrap_or_else(|| node.to_string())
}

/// What one client has done since the last sample.
#[derive(Clone, Copy, Debug, Default)]
struct Activity {
    /// The records that were acknowledged or consumed.
    records: u64,
    /// The records in requests, counted once for each attempt.
    sent: u64,
    failed: u64,
    retried: u64,
    responses: u64,
    waited: Span,
    throttled: Span,
}

/// The samples so far, and the counters for the next one.
#[derive(Debug, Default)]
pub(crate) struct Dashboard {
    pub(crate) times: Vec<Time>,
    /// One value per sample; `None` where the series was not reported.
    pub(crate) series: BTreeMap<(Metric, String), Vec<Option<f64>>>,
    pub(crate) requests: RequestTimer,
    /// The leader that has requested each pending ISR change.
    isr_proposers: BTreeMap<TopicPartition, NodeId>,
    /// The shrinks and expansions that each leader has completed since the last sample.
    isr_changes: BTreeMap<(NodeId, Metric), u64>,
    /// The clients that report no metrics.
    unmonitored: BTreeSet<NodeId>,
    clients: BTreeMap<NodeId, Activity>,
    latencies: LatencyTimer,
    uploads: Uploads,
    /// The bytes that each broker has appended as a leader since the last sample.
    bytes_in: BTreeMap<NodeId, u64>,
    /// The records that leaders have appended since the last sample.
    messages_in: BTreeMap<TopicPartition, u64>,
    rebalances: BTreeMap<String, u64>,
    /// For each partition in which a group is behind, its committed offset and the first sample that had it.
    commits: BTreeMap<(Text, TopicPartition), (Offset, Time)>,
    /// The previous value of each cumulative counter.
    counters: BTreeMap<(Metric, String), u64>,
}

impl Dashboard {
    /// Records the notes of one event on a producer. `is_response` tells whether it handled a produce response.
    pub(crate) fn time_requests<'a>(
        &mut self,
        sim: &Sim,
        (producer, is_response): (NodeId, bool),
        notes: impl Iterator<Item = &'a Note>,
    ) {
        let latency = self.latencies.observe(sim, producer, notes);
        if is_response && let Some(latency) = latency {
            let activity = self.clients.entry(producer).or_default();
            activity.responses += 1;
            activity.waited = activity.waited + latency;
        }
    }

    pub(crate) fn observe(&mut self, sim: &Sim, node: NodeId, note: &Note) {
        self.uploads.observe(sim, node, note);
        let client = if let Note::ClientThrottled { client, .. } = *note { client } else { node };
        let activity = self.clients.entry(client).or_default();
        match *note {
            // Source: `SenderMetrics.updateProduceRequestMetrics` counts the records of every request.
            Note::BatchSent { count, attempt, acks, .. } => {
                activity.sent += u64::from(count);
                activity.retried += if attempt > 1 { u64::from(count) } else { 0 };
                activity.records += if acks == Acks::Zero { u64::from(count) } else { 0 };
            }
            Note::ProduceAcknowledged { count, .. } => activity.records += u64::from(count),
            Note::ProduceFailed { count, .. }
            | Note::DeliveryTimedOut { count, .. }
            | Note::BufferExhausted { count, .. }
            | Note::RecordTooLarge { count, .. } => activity.failed += u64::from(count),
            Note::RecordsConsumed { from, to, .. } => activity.records += to.saturating_sub(from),
            Note::ClientThrottled { time, .. } => activity.throttled = activity.throttled.max(time),
            Note::RebalanceBegan { group, .. } => *self.rebalances.entry(group.to_string()).or_default() += 1,
            Note::IsrShrinkProposed { partition, .. } | Note::IsrExpandProposed { partition, .. } => {
                self.isr_proposers.insert(partition, node);
            }
            // A leader often learns the result from the metadata log first, and then ignores the response.
            Note::IsrChanged { partition, old, new, reason: ChangeReason::AlterPartition, .. } => {
                let metric = if new.len() < old.len() { Metric::IsrShrinks } else { Metric::IsrExpands };
                if let Some(leader) = self.isr_proposers.remove(&partition) {
                    *self.isr_changes.entry((leader, metric)).or_default() += 1;
                }
            }
            // Source: `ReplicaManager.appendToLocalLog` marks both rates only after a successful append.
            Note::RecordsAppended { partition, base, count, .. } => {
                let log = sim.world().slot(node).and_then(|slot| slot.logs().replicas.get(&partition));
                let series =
                    log.into_iter().flat_map(|log| log.log.series(base, base.plus(u64::from(count))));
                *self.bytes_in.entry(node).or_default() +=
                    series.map(|(_, entry)| entry.body.bytes()).sum::<u64>();
                *self.messages_in.entry(partition).or_default() += u64::from(count);
            }
            _ => {}
        }
    }

    /// Forgets what has happened so far, so that the first sample covers one interval.
    pub(crate) fn begin(&mut self, sim: &Sim, incident: &Incident) {
        let apps = &incident.apps;
        let unmonitored = apps.iter().filter(|app| incident.unmonitored.contains(&app.name));
        self.unmonitored = unmonitored.flat_map(|app| app.nodes.iter().copied()).collect();
        self.rebalances.clear();
        self.sample(sim, apps, sim.now());
        self.times.clear();
        self.series.clear();
        self.uploads.restart_averages();
    }

    /// The latest value of each series of a metric.
    pub(crate) fn latest(&self, metric: Metric) -> impl Iterator<Item = (&str, Option<f64>)> {
        self.all(metric).map(|(name, values)| (name, values.last().copied().flatten()))
    }

    pub(crate) fn all(&self, metric: Metric) -> impl Iterator<Item = (&str, &[Option<f64>])> {
        let found = self.series.iter().filter(move |((of, _), _)| *of == metric);
        found.map(|((_, name), values)| (name.as_str(), values.as_slice()))
    }

    /// The earliest time since which this group has been behind in a partition without committing.
    pub(crate) fn stalled_since(&self, group: Text) -> Option<Time> {
        self.commits.iter().filter(|((of, _), _)| *of == group).map(|(_, &(_, since))| since).min()
    }

    pub(crate) fn sample(&mut self, sim: &Sim, apps: &[App], now: Time) {
        self.times.push(now);
        let names = sim.world().names();
        self.sample_partitions(sim, &names);
        self.sample_groups(sim, &names, now);
        for slot in sim.world().slots.iter().filter(|slot| slot.process.is_some()) {
            match slot.id.kind() {
                _ if self.unmonitored.contains(&slot.id) => {}
                NodeKind::Broker => self.sample_broker(sim, slot, now),
                NodeKind::Producer | NodeKind::Consumer => self.sample_client(slot, &name_of(apps, slot.id)),
                NodeKind::Controller | NodeKind::ZooKeeper => {}
            }
        }
        for slot in sim.world().of_kind(NodeKind::Broker) {
            for (index, dir) in (0..).zip(&slot.logs().dirs).filter(|(_, dir)| !dir.broken) {
                let used = dir.size.map(|size| 100.0 * slot.logs().used(index) as f64 / size as f64);
                used.into_iter().for_each(|used| {
                    self.set(Metric::DiskUsed, format!("{}:/data{}", slot.id, index + 1), used)
                });
            }
        }
        for (broker, times) in self.requests.take(now) {
            for (metric, sum) in [
                (Metric::TotalTime, times.local + times.remote),
                (Metric::LocalTime, times.local),
                (Metric::RemoteTime, times.remote),
            ] {
                self.set(metric, broker.to_string(), sum.0 as f64 / times.count as f64 / 1000.0);
            }
        }
        self.clients.clear();
        self.bytes_in.clear();
        self.messages_in.clear();
        self.isr_changes.clear();
        self.series.values_mut().for_each(|values| values.resize(self.times.len(), None));
    }

    fn set(&mut self, metric: Metric, series: impl Into<String>, value: f64) {
        let values = self.series.entry((metric, series.into())).or_default();
        values.resize(self.times.len() - 1, None);
        values.push(Some((value * 10.0).round() / 10.0));
    }

    /// Sets a series to the growth of a counter per second, times `scale`.
    fn set_rate(&mut self, metric: Metric, series: String, total: u64, scale: f64) {
        let before = self.counters.insert((metric, series.clone()), total).unwrap_or(total);
        self.set(metric, series, per_second(total.saturating_sub(before)) * scale);
    }

    fn sample_partitions(&mut self, sim: &Sim, names: &Names) {
        let Some(image) = sim.world().truth() else { return };
        self.set(Metric::ActiveBrokers, "cluster", f64::from(image.alive_brokers().len()));
        for (&topic, found) in &image.topics {
            let ids = image.partitions_of(topic);
            let count = |is: &dyn Fn(TopicPartition) -> bool| ids.iter().filter(|&&id| is(id)).count() as f64;
            let of = |id| image.partitions[&id];
            let min_isr = |id| sim.world().genesis.effective_min_isr(image, id);
            let is_short = |id| of(id).isr.len() < of(id).replicas.len() - of(id).adding.len();
            // Source: `Partition.isUnderReplicated` and `isUnderMinIsr` hold only on the leader.
            let is_led = |id| sim.world().high_watermark(id).is_some();
            let name = found.name.as_str();
            self.set(Metric::UnderReplicated, name, count(&|id| is_led(id) && is_short(id)));
            self.set(Metric::UnderMinIsr, name, count(&|id| is_led(id) && of(id).isr.len() < min_isr(id)));
            self.set(Metric::Offline, name, count(&|id| !is_led(id)));
            if found.is_internal() {
                continue;
            }
            let ends = ids.iter().filter_map(|&id| Some((id, sim.world().high_watermark(id)?.0)));
            let mut unstable = 0;
            for (id, end) in ends {
                self.set(
                    Metric::MessagesIn,
                    names.show(id),
                    per_second(self.messages_in.get(&id).copied().unwrap_or(0)),
                );
                unstable += end.saturating_sub(Count::LastStable(id).of(sim).unwrap_or(end));
            }
            self.set(Metric::StableLag, found.name.as_str(), unstable as f64);
        }
    }

    fn sample_groups(&mut self, sim: &Sim, names: &Names, now: Time) {
        let groups: BTreeSet<_> =
            sim.world().genesis.consumer_ids().filter_map(|id| group_of(sim, id)).collect();
        for group in groups {
            let rebalances = self.rebalances.get(group.as_str()).copied().unwrap_or(0);
            self.set(Metric::Rebalances, group.as_str(), rebalances as f64);
            let Some(lags) = sim.world().lags(group).filter(|lags| !lags.is_empty()) else { continue };
            self.set(
                Metric::GroupLag,
                group.as_str(),
                lags.iter().map(|lag| lag.records()).sum::<u64>() as f64,
            );
            for lag in lags {
                let key = (group, lag.partition);
                let unchanged = self.commits.remove(&key).filter(|(offset, _)| *offset == lag.committed);
                if lag.records() > 0 {
                    self.commits.insert(key, unchanged.unwrap_or((lag.committed, now)));
                }
                self.set(
                    Metric::PartitionLag,
                    format!("{group}:{}", names.show(lag.partition)),
                    lag.records() as f64,
                );
            }
        }
    }

    fn sample_broker(&mut self, sim: &Sim, slot: &Slot, now: Time) {
        let name = || slot.id.to_string();
        let machines = &sim.world().machines;
        let partitions = slot
            .process
            .iter()
            .filter_map(Process::broker)
            .flat_map(|broker| broker.replicas.partitions().values());
        self.set(
            Metric::Leaders,
            name(),
            partitions.filter(|partition| partition.is_leader()).count() as f64,
        );
        self.set(
            Metric::OfflineDirs,
            name(),
            slot.logs().dirs.iter().filter(|dir| dir.offline).count() as f64,
        );
        for metric in [Metric::IsrShrinks, Metric::IsrExpands] {
            self.set(
                metric,
                name(),
                per_second(self.isr_changes.get(&(slot.id, metric)).copied().unwrap_or(0)),
            );
        }
        self.set(Metric::BytesIn, name(), per_second(self.bytes_in.get(&slot.id).copied().unwrap_or(0)));
        let load = machines.loads.get(&slot.id).cloned().unwrap_or_default();
        for (metric, total, scale) in [
            (Metric::BytesOut, load.traffic.consumed, 1.0),
            (Metric::ReplicationIn, load.traffic.replicated_in, 1.0),
            (Metric::ReplicationOut, load.traffic.replicated_out, 1.0),
            (Metric::DiskRead, load.traffic.read_from_disk, 1.0),
            (Metric::DiskBusy, load.disk.busy(now).0, 1e-4),
            (Metric::NetworkOut, load.outbound.busy(now).0, 1e-4),
        ] {
            self.set_rate(metric, name(), total, scale);
        }
        if sim.world().genesis.settings.has_tiered_storage() {
            self.uploads
                .take(sim, slot.id)
                .into_iter()
                .for_each(|(metric, value)| self.set(metric, name(), value));
        }
        if let Some(each) = machines.configs.limit(slot.id, Limit::RequestTime) {
            self.set(Metric::RequestQueue, name(), (load.requests.backlog(now).0 / each) as f64);
        }
    }

    fn sample_client(&mut self, slot: &Slot, name: &str) {
        let activity = self.clients.get(&slot.id).copied().unwrap_or_default();
        let own = if slot.id.kind() == NodeKind::Consumer {
            Metric::FetchThrottle
        } else {
            Metric::ProduceThrottle
        };
        for metric in [own, Metric::Throttled] {
            self.set(metric, name, activity.throttled.as_millis() as f64);
        }
        if let Some(Process::Consumer(consumer)) = &slot.process {
            // A poll that is processed over several intervals counts in each of them.
            let gap = consumer.work.until.since(consumer.work.since);
            let steady = (gap > INTERVAL).then(|| 1e6 / consumer.pace.record_time.0.max(1) as f64);
            self.set(Metric::ConsumeRate, name, steady.unwrap_or(per_second(activity.records)));
            self.set(Metric::PollGap, name, gap.as_millis() as f64);
            return;
        }
        self.set(Metric::SendRate, name, per_second(activity.sent));
        self.set(Metric::AckRate, name, per_second(activity.records));
        self.set(Metric::ErrorRate, name, per_second(activity.failed));
        self.set(Metric::RetryRate, name, per_second(activity.retried));
        if let Some(micros) = activity.waited.0.checked_div(activity.responses) {
            self.set(Metric::Latency, name, micros as f64 / 1000.0);
        }
    }
}

pub(crate) fn per_second(count: u64) -> f64 {
    count as f64 * 1e6 / INTERVAL.0 as f64
}
