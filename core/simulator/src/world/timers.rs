//! The armed timers of all nodes, with the nodes ordered by their earliest timer.
//!
//! Nearly every input postpones or cancels a timeout that is far from due. The order therefore holds only a lower bound
//! for each node, and the node's earliest timer is looked for again when that bound comes near. Compared with
//! keeping it exact, this saves about 3 % of a quorum's work.

use super::queue::Armed;
use alloc::vec::Vec;
use core::cmp::Ordering;
use core::hash::{Hash, Hasher};
use kraftscope_protocol::id::NodeId;
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::time::Time;

/// Nodes with an id below this are found in a table, and the others by binary search.
const TABLE_IDS: usize = 256;
/// The bound of a node without timers.
const NEVER: Time = Time(u64::MAX);

#[derive(Clone, Debug)]
pub(super) struct Timers {
    /// Every node that has ever armed a timer, ordered by id.
    nodes: Vec<NodeTimers>,
    /// The index in `nodes` of each small id. It is meaningless for a node that is not there.
    table: [u8; TABLE_IDS],
    /// The `bound` of each node, in ascending order.
    order: Vec<(Time, NodeId)>,
}

#[derive(Clone, Debug)]
struct NodeTimers {
    node: NodeId,
    armed: Vec<Armed>,
    /// No timer is due before this time.
    bound: Time,
    /// The earliest timer, if it is known to be due at `bound`.
    first: Option<Timer>,
}

impl Default for Timers {
    fn default() -> Timers {
        Timers { nodes: Vec::new(), table: [0; TABLE_IDS], order: Vec::new() }
    }
}

impl PartialEq for Timers {
    fn eq(&self, other: &Timers) -> bool {
        self.state().eq(other.state())
    }
}

impl Eq for Timers {}

impl Hash for Timers {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.nodes.len().hash(state);
        self.state().for_each(|timers| timers.hash(state));
    }
}

impl NodeTimers {
    /// Ties are broken by the kind of timer.
    fn search(&self) -> Option<(Time, Timer)> {
        let sooner = |one: &Armed, other: &Armed| {
            one.due < other.due || (one.due == other.due && one.timer < other.timer)
        };
        let first =
            self.armed.iter().reduce(|first, armed| if sooner(armed, first) { armed } else { first })?;
        Some((first.due, first.timer))
    }

    fn forget_if_first(&mut self, timer: Timer) {
        self.first.take_if(|first| first.is(timer));
    }
}

impl Timers {
    /// The state without the indexes that are derived from it.
    fn state(&self) -> impl Iterator<Item = (NodeId, &Vec<Armed>)> {
        self.nodes.iter().map(|timers| (timers.node, &timers.armed))
    }

    #[inline]
    fn place(&self, node: NodeId) -> Result<usize, usize> {
        match self.table.get(usize::from(node.0)).map(|&place| usize::from(place)) {
            Some(place) if self.nodes.get(place).is_some_and(|timers| timers.node == node) => Ok(place),
            _ => self.nodes.binary_search_by_key(&node, |timers| timers.node),
        }
    }

    #[cold]
    fn add(&mut self, place: usize, node: NodeId) -> usize {
        self.nodes.insert(place, NodeTimers { node, armed: Vec::new(), bound: NEVER, first: None });
        self.order.insert(self.order.partition_point(|&entry| entry < (NEVER, node)), (NEVER, node));
        for (place, timers) in self.nodes.iter().enumerate().skip(place) {
            if let Some(entry) = self.table.get_mut(usize::from(timers.node.0)) {
                *entry = place as u8;
            }
        }
        place
    }

    pub(super) fn of(&self, node: NodeId) -> &[Armed] {
        self.place(node).map_or(&[], |place| &self.nodes[place].armed)
    }

    #[inline]
    pub(super) fn arm(&mut self, node: NodeId, armed: Armed) {
        let place = self.place(node).unwrap_or_else(|place| self.add(place, node));
        let timers = &mut self.nodes[place];
        match timers.armed.iter_mut().find(|other| other.timer.is(armed.timer)) {
            Some(other) => *other = armed,
            None => timers.armed.push(armed),
        }
        match armed.due.cmp(&timers.bound) {
            Ordering::Greater => timers.forget_if_first(armed.timer),
            Ordering::Equal => timers.first = None,
            Ordering::Less => self.set_first(place, Some((armed.due, armed.timer))),
        }
    }

    #[inline]
    pub(super) fn disarm(&mut self, node: NodeId, timer: Timer) -> Option<Armed> {
        let place = self.place(node).ok()?;
        let timers = &mut self.nodes[place];
        let at = timers.armed.iter().position(|armed| armed.timer.is(timer))?;
        timers.forget_if_first(timer);
        Some(timers.armed.swap_remove(at))
    }

    pub(super) fn disarm_all(&mut self, node: NodeId) {
        if let Ok(place) = self.place(node) {
            self.nodes[place].armed.clear();
            self.set_first(place, None);
        }
    }

    /// Records a node's earliest timer, and moves the node to its place in the order.
    fn set_first(&mut self, place: usize, first: Option<(Time, Timer)>) {
        let timers = &mut self.nodes[place];
        (timers.bound, timers.first) = first.map_or((NEVER, None), |(due, timer)| (due, Some(timer)));
        let entry = (timers.bound, timers.node);
        let order = self.order.as_mut_slice();
        let Some(mut at) = order.iter().position(|other| other.1 == entry.1) else { return };
        while at > 0 && entry < order[at - 1] {
            order[at] = order[at - 1];
            at -= 1;
        }
        while at + 1 < order.len() && order[at + 1] < entry {
            order[at] = order[at + 1];
            at += 1;
        }
        order[at] = entry;
    }

    /// Makes the bounds before `limit` exact, up to the first timer that is not overdue. This only speeds up
    /// [`Timers::earliest`]. The timers of a paused node stay overdue.
    #[inline]
    pub(super) fn refresh(&mut self, now: Time, limit: Option<Time>) {
        let mut at = 0;
        while let Some(&(bound, node)) = self.order.get(at).filter(|entry| entry.0 < limit.unwrap_or(NEVER))
            && let Ok(place) = self.place(node)
        {
            match self.nodes[place].first {
                None => self.set_first(place, self.nodes[place].search()),
                Some(_) if bound < now => at += 1,
                Some(_) => return,
            }
        }
    }

    /// No timer is due before this time.
    pub(super) fn bound(&self) -> Time {
        self.order.first().map_or(NEVER, |entry| entry.0)
    }

    /// The earliest timer of a node that `runs`, if it is due before `limit`. Ties go to the lower node id.
    #[inline]
    pub(super) fn earliest(
        &self,
        limit: Option<Time>,
        runs: impl Fn(NodeId) -> bool,
    ) -> Option<(Time, NodeId, Timer)> {
        let mut earliest: Option<(Time, NodeId, Timer)> = None;
        let may_win = |entry: (Time, NodeId), earliest: Option<(Time, NodeId, Timer)>| match earliest {
            Some((due, node, _)) => entry < (due, node),
            None => limit.is_none_or(|limit| entry.0 < limit),
        };
        for &(bound, node) in &self.order {
            if !may_win((bound, node), earliest) {
                break;
            }
            if runs(node)
                && let Ok(place) = self.place(node)
                && let timers = &self.nodes[place]
                && let Some((due, timer)) =
                    timers.first.map(|first| (bound, first)).or_else(|| timers.search())
                && may_win((due, node), earliest)
            {
                earliest = Some((due, node, timer));
            }
        }
        earliest
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use alloc::collections::BTreeMap;
    use kraftscope_protocol::id::StepId;
    use kraftscope_protocol::rng::Rng;

    #[test]
    fn the_earliest_timer_is_the_one_that_a_full_search_finds() {
        let mut rng = Rng::new(3);
        let mut timers = Timers::default();
        let mut plain = BTreeMap::new();
        for _ in 0..20_000 {
            let node = NodeId([0, 7, 101, 255, 256, 10_100][rng.below(6) as usize]);
            let timer = [Timer::Election, Timer::DelayedFetch(rng.below(3))][rng.below(2) as usize];
            let due = Time(u64::from(rng.below(8)));
            match rng.below(20) {
                0 => {
                    timers.disarm_all(node);
                    plain.retain(|&(other, _), _| other != node);
                }
                1..9 => assert_eq!(
                    timers.disarm(node, timer).map(|timer| timer.due),
                    plain.remove(&(node, timer))
                ),
                _ => {
                    let cause = StepId(0);
                    timers.arm(node, Armed { timer, due, armed_at: due, earliest: due, latest: due, cause });
                    plain.insert((node, timer), due);
                }
            }
            if rng.below(3) == 0 {
                timers.refresh(Time(u64::from(rng.below(8))), Some(due));
            }
            let running = plain.iter().filter(|((other, _), _)| *other != node);
            let expected = running.map(|(&(node, timer), &due)| (due, node, timer)).min();
            assert_eq!(timers.earliest(None, |other| other != node), expected);
            assert_eq!(
                timers.earliest(Some(due), |other| other != node),
                expected.filter(|expected| expected.0 < due)
            );
        }
    }
}
