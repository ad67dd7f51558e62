//! The quantities that conditions can compare: offsets, epochs, record counts and time.

use super::condition::leader_of;
use crate::sim::Sim;
use kraftscope_protocol::id::{NodeId, Text, TopicPartition};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::replication::ReplicaLog;
use serde::Serialize;

/// A numeric quantity of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub enum Count {
    /// High watermark of a partition at its leader.
    HighWatermark(TopicPartition),
    /// Log end offset of a replica.
    LogEnd(TopicPartition, NodeId),
    /// High watermark of a replica.
    ReplicaHw(TopicPartition, NodeId),
    /// Leader epoch of a partition, according to the controller or its Raft group.
    LeaderEpoch(TopicPartition),
    /// Epoch of a controller or broker in the quorum.
    QuorumEpoch(NodeId),
    /// High watermark of the metadata log, as known to a controller or broker.
    MetadataHw(NodeId),
    /// Log end offset of a controller's or broker's metadata log.
    MetadataEnd(NodeId),
    /// Size of a partition's ISR, according to the controller.
    IsrSize(TopicPartition),
    /// Log start offset of a partition on its leader, or on the given broker.
    LogStart(TopicPartition, Option<NodeId>),
    /// Records removed by compaction from the log of the leader, or of the given broker.
    Removed(TopicPartition, Option<NodeId>),
    /// Last stable offset of a partition on its leader.
    LastStable(TopicPartition),
    /// Records whose acknowledgement arrived.
    Acked,
    /// Records reported to the application as failed.
    Failed,
    /// Records that consumers have read.
    Consumed,
    /// Microseconds since the start.
    Time,
    /// Event number.
    Event,
    /// Invariant violations.
    Broken,
    /// Acknowledged records that a later leader lacks. Unknown if the checks are off.
    Lost,
    /// A group's lag, summed over the partitions for which it has committed an offset.
    Lag(Text),
    /// The bytes in a broker's log directories.
    DiskUsed(NodeId),
    /// A broker's offline log directories.
    OfflineDirs(NodeId),
    /// The first offset on the disk of a partition's leader, or of the given broker.
    LocalStart(TopicPartition, Option<NodeId>),
    /// The offset up to which a partition's leader, or the given broker, knows its log to be uploaded.
    Uploaded(TopicPartition, Option<NodeId>),
    /// Acknowledged records that exist in one site only.
    InOneSite,
}

/// A partition's log on its leader or on the given broker, whether or not it is running.
fn log_of(sim: &Sim, partition: TopicPartition, on: Option<NodeId>) -> Option<&ReplicaLog> {
    let on = on.or_else(|| leader_of(sim, partition)?.0)?;
    sim.world().slot(on)?.logs().replicas.get(&partition)
}

impl Count {
    /// The current value, or `None` if there is nothing to count.
    pub fn of(self, sim: &Sim) -> Option<u64> {
        let world = sim.world();
        let broker = |id: NodeId| world.process(id).and_then(Process::broker);
        match self {
            Count::HighWatermark(partition) => world.high_watermark(partition).map(|hw| hw.0),
            Count::Lag(group) => {
                Some(world.lags(world.genesis.declared_name(group))?.iter().map(|lag| lag.records()).sum())
            }
            Count::DiskUsed(id) => {
                Some(world.slot(id)?.logs().replicas.values().map(ReplicaLog::disk_bytes).sum())
            }
            Count::OfflineDirs(id) => {
                Some(world.slot(id)?.logs().dirs.iter().filter(|dir| dir.offline).count() as u64)
            }
            Count::ReplicaHw(partition, id) => {
                broker(id)?.replicas.partition(partition).map(|found| found.hw.0)
            }
            Count::LogEnd(partition, id) => log_of(sim, partition, Some(id)).map(|log| log.leo().0),
            Count::LogStart(partition, on) => log_of(sim, partition, on).map(|log| log.log_start().0),
            Count::LocalStart(partition, on) => log_of(sim, partition, on).map(|log| log.log.start().0),
            Count::Uploaded(partition, on) => log_of(sim, partition, on)
                .map(|log| log.tiering.as_ref().map_or(0, |tiering| tiering.uploaded.0)),
            Count::InOneSite => {
                Some(world.genesis.sites.names().map(|site| sim.promises().only_in_site(world, site)).sum())
            }
            Count::Removed(partition, on) => {
                let log = log_of(sim, partition, on)?;
                let gaps =
                    log.segments.as_deref().map(|segments| segments.gaps().count(log.log.start(), log.leo()));
                Some(gaps.unwrap_or_default())
            }
            Count::LastStable(partition) => {
                let leader = broker(leader_of(sim, partition)?.0?)?;
                let hw = leader.replicas.partition(partition)?.hw;
                Some(leader.replicas.disk.replicas.get(&partition)?.last_stable_offset(hw).0)
            }
            Count::LeaderEpoch(partition) => leader_of(sim, partition).map(|(_, epoch)| u64::from(epoch.0)),
            Count::QuorumEpoch(id) => {
                world.process(id).and_then(Process::quorum).map(|quorum| u64::from(quorum.epoch().0))
            }
            Count::MetadataHw(id) => {
                let quorum = world.process(id).and_then(Process::quorum)?;
                quorum.high_watermark().map(|hw| hw.0)
            }
            Count::MetadataEnd(id) => {
                world.process(id).and_then(Process::quorum).map(|quorum| quorum.log().end().0)
            }
            Count::IsrSize(partition) => {
                sim.world().registration(partition).map(|found| u64::from(found.isr.len()))
            }
            Count::Acked => Some(clients(sim, |process| match process {
                Process::Producer(producer) => u64::from(producer.acknowledged),
                Process::External(client) => u64::from(client.acknowledged),
                _ => 0,
            })),
            Count::Failed => Some(clients(sim, |process| match process {
                Process::Producer(producer) => u64::from(producer.failed),
                _ => 0,
            })),
            Count::Consumed => Some(clients(sim, |process| match process {
                Process::Consumer(consumer) => consumer.consumed,
                _ => 0,
            })),
            Count::Time => Some(sim.now().0),
            Count::Event => Some(sim.event().0),
            Count::Broken => Some(sim.checker().map_or(0, |checker| checker.broken_count())),
            Count::Lost => sim
                .checker()
                .map(|checker| checker.lost().map(|(_, lost)| u64::from(lost.record.count)).sum()),
        }
    }
}

fn clients(sim: &Sim, count: impl Fn(&Process) -> u64) -> u64 {
    sim.world().slots.iter().filter_map(|slot| slot.process.as_ref()).map(count).sum()
}
