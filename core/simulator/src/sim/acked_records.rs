//! Tracks the records acknowledged to producers, so that views can mark them and losses can be counted.

use crate::world::World;
use crate::world::step::Step;
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, Text};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::process::Process;
use kraftscope_protocol::record::Record;
use serde::Serialize;

/// The acknowledged serial numbers of each producer, as ascending ranges.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct AckedRecords(Vec<(NodeId, Vec<(u32, u32)>)>);

impl AckedRecords {
    /// Records the acknowledgement that arrived in this step. The records are looked up in the responding broker's log,
    /// because the serial numbers in a batch are not necessarily consecutive.
    pub(super) fn observe(&mut self, world: &World, step: &Step) {
        for note in &step.notes {
            let Note::ProduceAcknowledged { partition, base, count, .. } = *note else { continue };
            let Some(slot) = step.delivered.and_then(|answer| world.slot(answer.from)) else { continue };
            let alive = slot.process.as_ref().and_then(Process::broker);
            let disk = alive.map_or(&slot.disk.replicas, |broker| &broker.replicas.disk);
            let Some(replica) = disk.replicas.get(&partition) else { continue };
            for (_, entry) in replica.log.series(base, base.plus(u64::from(count))) {
                if Some(entry.body.producer) == step.node {
                    self.add(
                        entry.body.producer,
                        entry.body.value,
                        entry.body.value.saturating_add(entry.body.count),
                    );
                }
            }
        }
    }

    pub(crate) fn add(&mut self, producer: NodeId, first: u32, end: u32) {
        let place = self.0.iter().position(|(id, _)| *id == producer).unwrap_or_else(|| {
            self.0.push((producer, Vec::new()));
            self.0.len() - 1
        });
        let ranges = &mut self.0[place].1;
        let from = ranges.partition_point(|range| range.1 < first);
        let to = ranges.partition_point(|range| range.0 <= end);
        let joined =
            ranges[from..to].iter().fold((first, end), |all, range| (all.0.min(range.0), all.1.max(range.1)));
        if from == to {
            ranges.insert(from, joined);
        } else {
            ranges[from] = joined;
            ranges.drain(from + 1..to);
        }
    }

    /// The number of records.
    pub(crate) fn count(&self) -> u64 {
        self.0.iter().flat_map(|(_, ranges)| ranges).map(|(first, end)| u64::from(end - first)).sum()
    }

    /// How many records of this series have been acknowledged.
    fn count_in(&self, series: &Record) -> u64 {
        let ranges = self.0.iter().filter(|(id, _)| *id == series.producer).flat_map(|(_, ranges)| ranges);
        let from = series.value;
        let to = series.value.saturating_add(series.count);
        ranges.map(|&(first, end)| u64::from(end.min(to).saturating_sub(first.max(from)))).sum()
    }

    /// The number of acknowledged records that only the disks of this site have, whether or not its brokers are running.
    pub(crate) fn only_in_site(&self, world: &World, site: Text) -> u64 {
        let mut count = 0;
        world.each_record_only_in(site, &mut |series| count += self.count_in(series));
        count
    }

    /// Every acknowledged record, as its producer and serial number.
    pub fn all(&self) -> impl Iterator<Item = (NodeId, u32)> + '_ {
        let ranges = self.0.iter().flat_map(|(id, ranges)| ranges.iter().map(move |range| (*id, *range)));
        ranges.flat_map(|(id, (first, end))| (first..end).map(move |value| (id, value)))
    }

    /// Whether this producer's record with this serial number has been acknowledged.
    pub fn holds(&self, producer: NodeId, value: u32) -> bool {
        let Some((_, ranges)) = self.0.iter().find(|(id, _)| *id == producer) else { return false };
        let after = ranges.partition_point(|range| range.0 <= value);
        after > 0 && value < ranges[after - 1].1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_ranges_are_merged() {
        let mut acked_records = AckedRecords::default();
        for (first, end) in [(0, 2), (5, 6), (2, 5), (9, 10), (3, 4)] {
            acked_records.add(NodeId::producer(1), first, end);
        }
        assert_eq!(acked_records.0[0].1, [(0, 6), (9, 10)]);
        let held: Vec<u32> =
            (0..12).filter(|&value| acked_records.holds(NodeId::producer(1), value)).collect();
        assert_eq!(held, [0, 1, 2, 3, 4, 5, 9]);
        assert!(!acked_records.holds(NodeId::producer(2), 0));
    }
}
