//! Where a run has had its main effect. Its result and its default sequence are both about that.

use super::{Account, Lane, NOTICEABLE, Reader};
use crate::explain::states::{Flow, State};
use crate::view::{ClusterView, PartitionView};
use alloc::vec::Vec;
use core::cmp::Reverse;
use kraftscope_protocol::id::{Text, TopicPartition};
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::Span;

/// A shorter wait is no effect at all.
pub const SHORT_WAIT: Span = Span::millis(200);
/// The most partitions that are listed as affected.
const MAX_PARTITIONS: usize = 3;

/// A part of a cluster that has been affected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus {
    /// A partition.
    Partition(TopicPartition),
    /// The active controller.
    Controller,
    /// A consumer group.
    Group(Text),
}

/// How much a partition has suffered, in the order of a verdict: harm, then obstacles, then changes.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Impact {
    /// The place of its first harm in the ledger.
    harm: Option<Reverse<usize>>,
    /// Whether a write has met an obstacle.
    has_waiting_write: bool,
    /// The most time that one client had obstacles, in whole seconds.
    seconds: u64,
    has_new_leader: bool,
    has_new_members: bool,
}

impl Account<'_> {
    /// The one of `rows` that has suffered most, if any has.
    pub fn main_partition(&self, _: &ClusterView, rows: &[&PartitionView]) -> Option<TopicPartition> {
        Some(self.impacts(rows).first()?.1)
    }

    /// A few of `rows`, the groups and the controller, as far as they are affected, and the worst first.
    /// `view` is the cluster at the cursor.
    pub fn affected(&self, view: &ClusterView, rows: &[&PartitionView]) -> Vec<Focus> {
        let mut affected = Vec::new();
        for group in &view.groups {
            let membership = self.membership(group);
            if membership.stopped.is_some() || !membership.departures.is_empty() {
                affected.push(Focus::Group(group.group));
            }
        }
        // If only a group's reads have suffered, its own story comes first.
        let mut place = 0;
        for (impact, partition) in self.impacts(rows).into_iter().take(MAX_PARTITIONS) {
            if !impact.has_waiting_write && !impact.has_new_leader && !impact.has_new_members {
                place = affected.len();
            }
            affected.insert(place, Focus::Partition(partition));
            place += 1;
        }
        if self.timeline().controller.iter().any(|tenure| tenure.nodes.is_empty()) {
            affected.push(Focus::Controller);
        }
        // Harm comes before any wait.
        if let Some(Reader::Group(group)) = self.ledger().harms.first().and_then(|harm| harm.reader) {
            affected.order_by(|focus| *focus != Focus::Group(group));
        }
        affected
    }

    /// The affected partitions, the worst first.
    fn impacts(&self, rows: &[&PartitionView]) -> Vec<(Impact, TopicPartition)> {
        let mut impacts =
            Vec::from_iter(rows.iter().filter_map(|row| Some((self.impact(row.partition)?, row.partition))));
        impacts.order_by(|(impact, _)| Reverse(*impact));
        impacts
    }

    fn impact(&self, partition: TopicPartition) -> Option<Impact> {
        let own = self.timeline().partitions.get(&partition)?;
        let obstacles = |lane: &Lane| {
            let outline = lane.outline().into_iter();
            outline
                .filter(|it| it.state.flow() > Flow::Normal && !matches!(it.state, State::OtherPartition(_)))
        };
        let writes = || own.writes.iter().map(|(_, lane)| lane);
        let lanes = writes().chain(own.reads.iter().map(|(_, lane)| lane));
        let micros = lanes.map(|lane| obstacles(lane).map(|it| it.span().0).sum::<u64>()).max()?;
        let impact = Impact {
            harm: self.ledger().harms.iter().position(|harm| harm.partition == Some(partition)).map(Reverse),
            has_waiting_write: writes()
                .flat_map(obstacles)
                .any(|it| it.records_since.is_some() && it.span() >= NOTICEABLE),
            seconds: micros / Span::secs(1).0,
            has_new_leader: own.leader.len() > 1,
            has_new_members: own.isr.len() > 1 || own.replicas.len() > 1,
        };
        (impact > Impact::default()).then_some(impact)
    }
}
