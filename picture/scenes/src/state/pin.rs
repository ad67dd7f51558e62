//! The record that stays in view while its log scrolls on.

use crate::Snapshot;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::sim::Sim;
use kraftscope_core::view::CellView;

/// What one replica has at the offset that stays in view.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Pin {
    pub(crate) partition: TopicPartition,
    pub(crate) offset: Offset,
    pub(crate) cell: Option<CellView>,
    /// Whether the leader's log has something else there.
    pub(crate) is_diverged: bool,
}

impl Snapshot {
    /// Keeps an offset in view. `sim` is the cluster of this snapshot.
    pub fn pin(&mut self, sim: &Sim, partition: TopicPartition, offset: Offset) {
        let view = self.view.clone();
        let Some(row) = view.partitions.iter().find(|row| row.partition == partition) else { return };
        for copy in &row.copies {
            let Some(mut log) = sim.log_view_at(row, copy, offset) else { continue };
            let pin =
                Pin { partition, offset, cell: log.cells.pop(), is_diverged: log.diverges_at.is_some() };
            self.insight_mut(copy.broker).pin = Some(Box::new(pin));
        }
    }
}
