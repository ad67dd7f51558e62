//! Estimates and reduces a cluster's memory use, which determines how many snapshots can be kept.

use super::Sim;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::id::TopicPartition;
use kraftscope_protocol::log::Log;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::Record;

/// Approximate sizes in bytes of a process, a replica, a broker's metadata for a partition, and the checker's state for
/// it. They assume snapshots 1,000 events apart that share unchanged data.
const PROCESS: u64 = 16_000;
const REPLICA: u64 = 4_000;
const KNOWN: u64 = 8;
const CHECKED: u64 = 8_000;
/// A message at a cut link, with a few records.
const HELD: u64 = 400;

/// The number of events after which the copies of the metadata log share their new records.
const SHARING_INTERVAL: u64 = 1024;

impl Sim {
    /// From time to time, shares the storage of identical metadata records between all nodes. Each takes about 250
    /// bytes, so a busy quorum would otherwise spend a quarter of its time on getting memory from the system.
    #[inline]
    pub(super) fn maybe_share_metadata(&mut self) {
        if self.event.0.is_multiple_of(SHARING_INTERVAL) {
            self.share_metadata();
        }
    }

    fn share_metadata(&mut self) {
        let processes = self.world.slots.iter_mut().filter_map(|slot| slot.process.as_mut());
        let mut logs: Vec<_> = processes.filter_map(Process::metadata_log_mut).collect();
        let Some(longest) = (0..logs.len()).max_by_key(|place| logs[*place].end()) else { return };
        let longest = logs.swap_remove(longest);
        for log in logs {
            log.share_full_chunks_with(longest);
        }
    }

    /// Shares the storage of identical records between each partition's replicas and the checker.
    pub(crate) fn share_records(&mut self) {
        let mut known: BTreeMap<TopicPartition, Log<Record>> = BTreeMap::new();
        for slot in &mut self.world.slots {
            let disk = match &mut slot.process {
                Some(Process::Broker(broker)) => &mut broker.replicas.disk,
                _ => &mut slot.disk.replicas,
            };
            for (&id, replica) in disk.replicas.iter_mut() {
                match known.get(&id) {
                    Some(log) => replica.log.share_with(log),
                    None => drop(known.insert(id, replica.log.clone())),
                }
            }
        }
        if let Some(checker) = &mut self.checker {
            checker.share_records(&known);
        }
    }

    /// A lower bound on the memory that the partitions' records take. Followers can share it with their leader.
    pub fn record_bytes(&self) -> u64 {
        let brokers = self.world.slots.iter().filter_map(|slot| slot.process.as_ref()?.broker());
        let led = brokers.flat_map(|broker| {
            let leaders = broker.replicas.partitions().iter().filter(|(_, partition)| partition.is_leader());
            leaders.filter_map(|(id, _)| broker.replicas.disk.replicas.get(id))
        });
        led.map(|replica| replica.log.entry_bytes()).sum()
    }

    /// The approximate size of a snapshot of this cluster, in bytes.
    pub fn weight(&self) -> u64 {
        let of = |process: &Process| match process.broker() {
            Some(broker) => {
                broker.replicas.partitions().len() as u64 * REPLICA
                    + broker.image.partitions.len() as u64 * KNOWN
            }
            None => 0,
        };
        let processes: u64 =
            self.world.slots.iter().map(|slot| PROCESS + slot.process.as_ref().map_or(0, of)).sum();
        let partitions = self.world.truth().map_or(0, |image| image.partitions.len() as u64);
        let held = self.held.len() as u64 * HELD;
        processes + held + if self.checker.is_some() { partitions * CHECKED } else { 0 }
    }
}
