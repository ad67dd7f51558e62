//! Snapshots of the cluster, so that any point in a run can be reached by replaying a few events.
//!
//! Snapshots are dense around the cursor and the end of the run, and increasingly sparse elsewhere. Their total size is
//! limited to [`MAX_TOTAL_BYTES`], or to [`MAX_UNCHECKED_BYTES`] while checks are deferred.

use crate::sim::Sim;
use alloc::sync::Arc;
use alloc::vec::Vec;
use kraftscope_protocol::id::StepId;

/// The minimum number of events between snapshots. It is lower for large clusters, whose events take longer.
const SPACING: u64 = 1000;
const LARGE_SPACING: u64 = 250;
/// How much the spacing of new events grows once the snapshots have reached their size limit. Most of these snapshots
/// would soon be discarded, and seeking back fills in the missing ones.
const SPARSE_FACTOR: u64 = 4;
/// The same for events that are long before the target of a seek. Hardly any of their snapshots would be kept.
const FAR_FACTOR: u64 = 16;
/// The snapshot size in bytes at which a cluster counts as large.
const LARGE_BYTES: u64 = 2_000_000;
/// The approximate limit on the total size of all snapshots, in bytes.
pub(super) const MAX_TOTAL_BYTES: u64 = 96_000_000;
/// The same while checks are deferred. These snapshots are soon replaced, and until then both kinds are in memory.
pub(super) const MAX_UNCHECKED_BYTES: u64 = 24_000_000;

/// How far an event is from where the cursor will stop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Distance {
    Near,
    Far,
}

/// The stages of taking a snapshot. In a large cluster each takes milliseconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SnapshotStage {
    ShareRecords,
    Copy,
    Trim,
}

/// Snapshots in event order. The first is the initial state, which is always kept.
#[derive(Clone, Debug)]
pub(super) struct Snapshots(Vec<(u64, Arc<Sim>)>);

impl Snapshots {
    /// Creates the list with the initial state of a run.
    pub(super) fn of(sim: &Sim) -> Snapshots {
        Snapshots(alloc::vec![(sim.weight(), Arc::new(sim.clone()))])
    }

    /// The last snapshot at or before this event.
    pub(super) fn nearest(&self, event: StepId) -> &Sim {
        self.last(|sim| sim.event() <= event)
    }

    /// The last snapshot for which `early` holds, or else the first. Once `early` is false, it must stay false.
    pub(super) fn last(&self, early: impl Fn(&Sim) -> bool) -> &Sim {
        let after = self.0.partition_point(|(_, sim)| early(sim));
        &self.0[after.saturating_sub(1)].1
    }

    /// Whether a snapshot of `sim` is due. `end` is the last event of the run.
    pub(super) fn is_due(&self, sim: &Sim, end: StepId, distance: Distance, max_bytes: u64) -> bool {
        let event = sim.event();
        event.0.is_multiple_of(LARGE_SPACING)
            && event.0.is_multiple_of(self.spacing(sim.weight(), event == end, distance, max_bytes))
    }

    /// The number of events between snapshots of this size. `is_new` is false while known events are replayed.
    fn spacing(&self, weight: u64, is_new: bool, distance: Distance, max_bytes: u64) -> u64 {
        let dense = if weight < LARGE_BYTES { SPACING } else { LARGE_SPACING };
        let factor = if distance == Distance::Far { FAR_FACTOR } else { SPARSE_FACTOR };
        if is_new && self.total_bytes() + weight > max_bytes { dense * factor } else { dense }
    }

    fn total_bytes(&self) -> u64 {
        self.0.iter().map(|(weight, _)| weight).sum()
    }

    /// Adds a snapshot of `sim`, unless there is one for its event.
    pub(super) fn keep(&mut self, sim: &Sim, weight: u64) {
        if let Err(place) = self.0.binary_search_by_key(&sim.event(), |(_, sim)| sim.event()) {
            self.0.insert(place, (weight, Arc::new(sim.at_last_event())));
        }
    }

    /// Discards the least useful snapshots until the rest fit into `max_bytes`.
    pub(super) fn trim(&mut self, cursor: StepId, end: StepId, max_bytes: u64) {
        let mut all = self.total_bytes();
        while all > max_bytes
            && let Some(place) = self.least_useful(cursor, end)
        {
            all -= self.0.remove(place).0;
        }
    }

    /// The least useful snapshot: its removal leaves the smallest gap relative to its distance from the cursor and the
    /// end. Never the first or last.
    fn least_useful(&self, cursor: StepId, end: StepId) -> Option<usize> {
        let event = |place: usize| self.0[place].1.event().0;
        let loss = |place: &usize| {
            let distance = event(*place).abs_diff(cursor.0).min(end.0.abs_diff(event(*place)));
            (event(place + 1) - event(place - 1)) * 1000 / (SPACING + distance)
        };
        (1..self.0.len().saturating_sub(1)).min_by_key(loss)
    }

    /// Discards the snapshots after this event.
    pub(super) fn truncate(&mut self, event: StepId) {
        self.0.retain(|(_, sim)| sim.event() <= event);
    }

    /// Keeps at most `max` evenly spaced snapshots after this event.
    pub(super) fn thin(&mut self, after: StepId, max: usize) {
        let first = self.0.partition_point(|(_, sim)| sim.event() <= after);
        let every = (self.0.len() - first).div_ceil(max.max(1)).max(1);
        let mut place = 0;
        self.0.retain(|_| {
            place += 1;
            place <= first || (place - first).is_multiple_of(every)
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::world::genesis::Genesis;

    #[test]
    fn only_new_events_get_fewer_snapshots_at_the_size_limit() {
        let mut sim = Sim::new(Genesis::default()).expect("the default genesis is valid");
        let mut all = Snapshots::of(&sim);
        let weight = sim.weight();
        assert_eq!(all.spacing(weight, true, Distance::Far, MAX_TOTAL_BYTES), SPACING);
        sim.step();
        all.keep(&sim, MAX_TOTAL_BYTES - weight);
        assert_eq!(
            (
                all.spacing(weight, true, Distance::Near, MAX_TOTAL_BYTES),
                all.spacing(weight, false, Distance::Far, MAX_TOTAL_BYTES)
            ),
            (SPACING * SPARSE_FACTOR, SPACING)
        );
        assert_eq!(all.spacing(weight, true, Distance::Far, MAX_TOTAL_BYTES), SPACING * FAR_FACTOR);
    }

    #[test]
    fn snapshots_are_densest_near_the_cursor_and_the_end_and_stay_within_the_size_limit() {
        let mut sim = Sim::new(Genesis::default()).expect("the default genesis is valid");
        let mut all = Snapshots::of(&sim);
        let weight = MAX_TOTAL_BYTES / 20;
        for _ in 0..60 {
            (0..SPACING).for_each(|_| drop(sim.step()));
            all.keep(&sim, weight);
            all.trim(sim.event(), sim.event(), MAX_TOTAL_BYTES);
        }
        let events: Vec<u64> = all.0.iter().map(|(_, sim)| sim.event().0 / SPACING).collect();
        assert!(events.len() <= 21 && events[0] == 0, "{events:?}");
        assert!(events.ends_with(&[57, 58, 59, 60]), "{events:?}");
        let gaps: Vec<u64> = events.windows(2).map(|pair| pair[1] - pair[0]).collect();
        assert!(gaps[1] > *gaps.last().expect("a gap"), "{events:?}");
    }
}
