//! The periods in which a run's producers could not write.

use super::{Flow, Interval, Position, Timeline};
use crate::history::History;
use alloc::vec::Vec;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::Time;

/// A period in which writes to some partition were stopped or held up.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outage {
    /// Its start.
    pub from: Time,
    /// Its end, or `None` if it still lasts.
    pub to: Option<Time>,
}

/// The periods up to `now` in which the run's [`Timeline`] has an obstacle to writes, in order, without the start of
/// each partition. It replays the run. Empty if the run is not measured.
pub fn outages(history: &History, now: Time) -> Vec<Outage> {
    if history.sim().meter().is_none() {
        return Vec::new();
    }
    let end = Position { event: history.event(), time: now.max(history.sim().now()) };
    let timeline = Timeline::between(history, Position::default(), end);
    let has_obstacle = |interval: &&Interval| interval.state.flow() > Flow::Normal;
    let mut all = Vec::new();
    for partition in timeline.partitions.values() {
        let intervals = partition.writes.iter().flat_map(|(_, lane)| &lane.intervals);
        let stops = intervals.skip_while(has_obstacle).filter(has_obstacle);
        all.extend(stops.map(|it| Outage { from: it.start.time, to: (it.end < end.time).then_some(it.end) }));
    }
    all.order_by(|outage| outage.from);
    all.dedup_by(|next, known| {
        let overlaps = known.to.is_none_or(|to| next.from <= to);
        if overlaps {
            known.to = known.to.zip(next.to).map(|(a, b)| a.max(b));
        }
        overlaps
    });
    all
}
