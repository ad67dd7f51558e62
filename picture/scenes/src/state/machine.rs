//! What a scene knows of a process beyond the cluster's view: its limits, and an [`Insight`].

use crate::state::insight::{self, Insight};
use crate::state::metadata::MetadataTail;
use kraftscope_core::beats::Subject;
use kraftscope_core::client::Consumer;
use kraftscope_core::id::{NodeId, Offset, TopicPartition};
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::limits::Limit;
use kraftscope_core::world::{Slot, World};

/// A log directory.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Directory {
    /// The bytes in use.
    pub(crate) used: u64,
    pub(crate) is_broken: bool,
    pub(crate) is_offline: bool,
    /// The partitions whose logs it holds.
    pub(crate) partitions: Vec<TopicPartition>,
}

/// The limits of one process, and how close it is to them.
///
/// Waits are stored as the times at which they end, so that they run down between two events.
#[derive(Clone, Debug, PartialEq)]
pub struct Machine {
    pub(crate) node: NodeId,
    pub(crate) insight: Insight,
    /// Whether it has a limit, a disk fault or a record that it cannot read.
    pub(crate) is_limited: bool,
    pub(crate) metadata: MetadataTail,
    limits: Vec<(Limit, u64)>,
    pub(crate) directories: Vec<Directory>,
    /// When a broker's network, disks and request handlers will have worked off their queues.
    pub(crate) idle_at: [Time; 3],
    /// When the last broker stops throttling a client.
    pub(crate) throttled_until: Time,
    /// The start and end of a broker's log recovery, or of the batch that a consumer is processing.
    pub(crate) task: Option<(Time, Time)>,
    /// The record that a consumer cannot deserialize.
    pub(crate) stuck_at: Option<(TopicPartition, Offset)>,
}

impl Machine {
    /// The machines that are limited or have an insight, if this scene shows them.
    pub(crate) fn all(sim: &Sim, subject: Subject) -> Vec<Machine> {
        if subject == Subject::Quorum {
            return sim.world().slots.iter().filter_map(Machine::of_controller).collect();
        }
        if !Machine::are_shown(subject) {
            return Vec::new();
        }
        sim.world().slots.iter().filter_map(|slot| Machine::of(sim, slot, subject)).collect()
    }

    /// Whether the snapshots of this scene have the limits of machines.
    pub(crate) const fn are_shown(subject: Subject) -> bool {
        !matches!(subject, Subject::Quorum | Subject::Voters(_) | Subject::Metadata)
    }

    fn of(sim: &Sim, slot: &Slot, subject: Subject) -> Option<Machine> {
        let world = sim.world();
        let node = slot.id;
        let now = sim.now();
        let disk = slot.logs();
        let consumer =
            if let Some(Process::Consumer(consumer)) = &slot.process { Some(&**consumer) } else { None };
        let limits: Vec<(Limit, u64)> = world.machines.configs.limits_of(node).collect();
        let can_fail = consumer.is_some_and(|consumer| consumer.spec.fails_on.is_some());
        let is_limited = !limits.is_empty() || !disk.dirs.is_empty() || can_fail;
        let insight = Insight::of(sim, slot, subject);
        if !is_limited && insight == Insight::default() {
            return None;
        }
        let directories = (0..).zip(&disk.dirs).map(|(index, dir)| Directory {
            used: disk.used(index),
            is_broken: dir.broken,
            is_offline: dir.offline,
            partitions: disk.logs_in(index).map(|(partition, _)| partition).collect(),
        });
        let loads = &world.machines.loads;
        let waits = loads.get(&node).map_or([Span::ZERO; 3], |load| {
            let network = load.inbound.backlog(now).max(load.outbound.backlog(now));
            [network, load.disk.backlog(now), load.requests.backlog(now)]
        });
        let throttle = loads.iter().map(|(_, load)| load.throttle(node, now)).max().unwrap_or_default();
        let recovery = sim.starts_at(node).and_then(|end| {
            let (takes, _) = sim.recovery(node)?;
            Some((Time(end.0.saturating_sub(takes.0)), end))
        });
        let batch =
            consumer.filter(|consumer| consumer.pace.record_time > Span::ZERO && consumer.work.until > now);
        // A picture can be drawn for an earlier time, at which an end of `now` would look like a wait.
        let end = |wait: Span| if wait == Span::ZERO { Time::ZERO } else { now + wait };
        Some(Machine {
            node,
            insight,
            is_limited,
            metadata: MetadataTail::default(),
            limits,
            directories: directories.collect(),
            idle_at: waits.map(end),
            throttled_until: end(throttle),
            task: recovery.or(batch.map(|consumer| (consumer.work.since, consumer.work.until))),
            stuck_at: consumer.and_then(|consumer| unreadable_record(world, consumer)),
        })
    }

    /// A controller with its metadata records, and without limits.
    fn of_controller(slot: &Slot) -> Option<Machine> {
        Some(Machine { metadata: MetadataTail::of(slot)?, ..Machine::unlimited(slot.id) })
    }

    /// The process from whose point of view a scene is drawn.
    pub(crate) fn of_witness(slot: &Slot, subject: Subject) -> Machine {
        let mut machine = Machine::of_controller(slot).unwrap_or_else(|| Machine::unlimited(slot.id));
        if let Some((process, partition)) = slot.process.as_ref().zip(insight::partition_of(subject)) {
            machine.insight.leadership = insight::leadership(process, partition);
        }
        machine
    }

    pub(crate) fn unlimited(node: NodeId) -> Machine {
        Machine {
            node,
            metadata: MetadataTail::default(),
            insight: Insight::default(),
            is_limited: false,
            limits: Vec::new(),
            directories: Vec::new(),
            idle_at: [Time::ZERO; 3],
            throttled_until: Time::ZERO,
            task: None,
            stuck_at: None,
        }
    }

    pub(crate) fn limit(&self, limit: Limit) -> Option<u64> {
        self.limits.iter().find(|own| own.0 == limit).map(|own| own.1)
    }

    /// Whether a broker has a limit that a gauge shows.
    pub(crate) fn has_gauges(&self) -> bool {
        let shown = [Limit::Bandwidth, Limit::DiskSpeed, Limit::RequestTime, Limit::RecoverySpeed];
        !self.directories.is_empty() || self.limits.iter().any(|own| shown.contains(&own.0))
    }

    /// Whether a broker's replica of this partition is in an offline directory.
    pub(crate) fn is_offline(&self, partition: TopicPartition) -> bool {
        self.directories.iter().any(|dir| dir.is_offline && dir.partitions.contains(&partition))
    }
}

/// The record on which the consumer's last poll failed.
fn unreadable_record(world: &World, consumer: &Consumer) -> Option<(TopicPartition, Offset)> {
    if !consumer.pace.is_stuck() {
        return None;
    }
    let poison = consumer.spec.fails_on?;
    consumer.positions.iter().find_map(|(&partition, position)| {
        if !consumer.pace.has_buffered(partition) {
            return None;
        }
        let offset = position.offset?;
        let mut entries =
            world.slots.iter().filter_map(|slot| slot.logs().replicas.get(&partition)?.log.get(offset));
        entries.any(|entry| entry.body.payload == poison).then_some((partition, offset))
    })
}
