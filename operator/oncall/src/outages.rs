//! Tells a service that is down from one that is only degraded.
//!
//! The service is down while some records cannot be written or read at all. If they are merely slow or late, or have
//! fewer replicas than they should, it is degraded.

use crate::damage::group_of;
use crate::shift::Shift;
use kraftscope_core::account::{Flow, TimelineTracker};
use kraftscope_core::time::Span;
use std::collections::BTreeSet;

/// A group that is behind and has not committed in a partition for this long is stuck, not slow.
const MIN_STALL: Span = Span::secs(60);

impl Shift {
    /// The topics, consumer groups and applications that are down at the latest sample.
    pub(crate) fn down(&self) -> BTreeSet<String> {
        let states = TimelineTracker::new(self.sim(), self.now).finish(self.sim(), self.now);
        let names = self.sim().world().names();
        let mut down = BTreeSet::new();
        for (partition, lanes) in &states.partitions {
            let mut writes = lanes.writes.iter().flat_map(|(_, lane)| &lane.intervals);
            if writes.any(|interval| interval.state.flow() == Flow::Stopped) {
                down.extend(names.0.get(usize::from(partition.topic.0)).map(ToString::to_string));
            }
        }
        let needed = self.incident.apps.iter().filter(|app| self.workstation.needed.contains(&app.name));
        for app in needed {
            if self.workstation.stopped.contains(&app.name) {
                down.insert(app.name.clone());
            } else if let Some(group) = group_of(self.sim(), app.nodes[0])
                && self.dashboard.stalled_since(group).is_some_and(|since| self.now.since(since) >= MIN_STALL)
            {
                down.insert(group.to_string());
            }
        }
        down
    }
}
