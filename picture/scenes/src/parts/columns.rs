//! The offsets that the logs of a partition show: consecutive ones, after an older one that may be pinned.

use crate::parts::canvas::{Canvas, Scene};
use crate::parts::{self, Look};
use crate::picture::Layer;
use crate::picture::layout::space;
use crate::picture::place::{Place, Replica};
use crate::state::pin::Pin;
use kraftscope_core::id::{Offset, TopicPartition};
use kraftscope_core::view::{CellView, LogView, PartitionView, ReplicaView};

/// The fewest columns of which one can be pinned.
const MIN_COUNT: u64 = 3;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Columns {
    pinned: Option<Offset>,
    /// The first of the consecutive offsets, and the one after the last.
    pub(crate) first: u64,
    pub(crate) end: u64,
}

impl Columns {
    pub(crate) const fn new(first: u64, count: u64) -> Columns {
        Columns { pinned: None, first, end: first + count }
    }

    /// Gives the first column to the partition's pinned record, if that has scrolled out of view.
    pub(crate) fn with_pin(self, scene: &Scene<'_, '_>, partition: TopicPartition) -> Columns {
        let mut pins = scene.machines.iter().filter_map(|machine| machine.insight.pin.as_deref());
        match pins.find(|pin| pin.partition == partition && pin.cell.is_some()) {
            Some(pin) if pin.offset.0 < self.first && self.count() >= MIN_COUNT => {
                Columns { pinned: Some(pin.offset), first: self.first + 1, ..self }
            }
            _ => self,
        }
    }

    pub(crate) fn count(self) -> u64 {
        self.index(Offset(self.end))
    }

    /// The number of columns before an offset.
    pub(crate) fn index(self, offset: Offset) -> u64 {
        offset.0.clamp(self.first, self.end) - self.first
            + u64::from(self.pinned.is_some_and(|pinned| pinned < offset))
    }

    /// How far left of its column an offset is drawn. A pinned record makes room for the dots that follow it.
    pub(crate) fn outdent(self, offset: Offset) -> f64 {
        if self.pinned.is_some_and(|pinned| offset <= pinned) { space::TIGHT } else { 0.0 }
    }

    pub(crate) fn shows(self, offset: Offset) -> bool {
        self.pinned == Some(offset) || (self.first..self.end).contains(&offset.0)
    }

    /// Whether a log that ends here has records that are left out before the consecutive ones.
    pub(crate) fn skips_before(self, end: Offset) -> bool {
        self.pinned.is_none_or(|pinned| pinned.next() < end)
    }

    /// Marks the records of a log that come before the pinned one. A phone has no room for that.
    pub(crate) fn mark_start(self, canvas: &mut Canvas<'_>, replica: Replica, log: &LogView) {
        let pinned = self.pinned.filter(|pinned| log.start < log.end.min(*pinned));
        if !canvas.narrow
            && let Some(area) = pinned.and_then(|pinned| canvas.cell(replica, pinned))
        {
            let dots = parts::ellipsis(area.at(0.0, 0.5).by(-space::HAIR, 0.0));
            canvas.add(
                format!("earliest {}", Place::from(replica)),
                Layer::Record,
                Some(replica.broker),
                dots,
            );
        }
    }

    pub(crate) fn offsets(self) -> impl Iterator<Item = Offset> {
        self.pinned.into_iter().chain((self.first..self.end).map(Offset))
    }
}

/// A replica's record at this offset and its look, if the snapshot has it.
pub(crate) fn record<'s>(
    scene: &'s Scene<'_, '_>,
    row: &PartitionView,
    copy: &'s ReplicaView,
    offset: Offset,
) -> Option<(&'s CellView, Look)> {
    if let Some(cell) = copy.log.cells.iter().find(|cell| cell.offset == offset) {
        return Some((cell, parts::look(scene, row, copy, cell)));
    }
    let machine = scene.machines.iter().find(|machine| machine.node == copy.broker)?;
    let is_here = |pin: &&Pin| pin.partition == row.partition && pin.offset == offset;
    let pin = machine.insight.pin.as_deref().filter(is_here)?;
    let cell = pin.cell.as_ref()?;
    let look = parts::look(scene, row, copy, cell);
    Some((cell, Look { committed: look.committed || cell.ever_committed, diverged: pin.is_diverged, ..look }))
}
