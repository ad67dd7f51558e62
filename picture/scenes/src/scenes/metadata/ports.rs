//! The places in the store at which wires end.

use crate::geometry::{Point, Rect};
use kraftscope_core::id::{NodeId, Offset};
use kraftscope_core::znode::Path;
use std::ops::Range;

/// What a row of the store shows, or what a message is about.
#[derive(Clone, Debug)]
pub(super) enum Concern {
    Records(Range<Offset>),
    Znode(Path),
}

#[derive(Debug, Default)]
pub(super) struct Ports {
    pub(super) shelf: Rect,
    /// From top to bottom.
    pub(super) rows: Vec<(Concern, Rect)>,
    /// The line that stands for everything without a row.
    pub(super) remainder: Rect,
    /// The lower end of each controller's bar.
    pub(super) voters: Vec<(NodeId, Point)>,
}

impl Concern {
    /// A snapshot is the line with the first offset.
    pub(super) const SNAPSHOT: Concern = Concern::Records(Offset(0)..Offset(1));

    /// Whether this row shows any of it.
    pub(super) fn is_in(&self, row: &Concern) -> bool {
        match (self, row) {
            (Concern::Records(own), Concern::Records(row)) => own.start.max(row.start) < own.end.min(row.end),
            (Concern::Znode(Path::Broker(_)), Concern::Znode(Path::BrokerIds)) => true,
            (Concern::Znode(own), Concern::Znode(row)) => own == row,
            _ => false,
        }
    }
}

impl Ports {
    /// The height at which a log with this end offset ends. Within a fold, it is proportional.
    pub(super) fn level(&self, end: Offset) -> f64 {
        let within = |(concern, row): &(Concern, Rect)| {
            let Concern::Records(offsets) = concern else { return None };
            let held = end.min(offsets.end).0.checked_sub(offsets.start.0).filter(|held| *held > 0)?;
            Some(row.y + row.h * held as f64 / (offsets.end.0 - offsets.start.0) as f64)
        };
        let top = self.rows.first().map_or(self.remainder.y, |(_, row)| row.y);
        self.rows.iter().rev().find_map(within).unwrap_or(top)
    }

    /// The area of the rows that show something.
    pub(super) fn area(&self, concern: &Concern) -> Rect {
        let rows = self.rows.iter().filter(|(row, _)| concern.is_in(row)).map(|(_, area)| *area);
        rows.reduce(|upper, lower| Rect { h: lower.bottom() - upper.y, ..upper }).unwrap_or(self.remainder)
    }
}
