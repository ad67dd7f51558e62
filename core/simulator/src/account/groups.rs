//! Who has left a consumer group and why, and what the group has come to.

use super::Account;
use super::state::is_up;
use crate::explain::states::member_process;
use crate::history::NoteLog;
use crate::sim::Sim;
use crate::view::{GroupView, member_node};
use alloc::vec::Vec;
use kraftscope_protocol::group::coordinator::partition_of;
use kraftscope_protocol::id::{NodeId, Text, TopicPartition};
use kraftscope_protocol::note::Note;
use kraftscope_protocol::time::Span;

/// A group at the cursor, and how it got there.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Membership {
    /// The number of members, according to the coordinator.
    pub members: u32,
    /// Those of them without a partition.
    pub idle: u32,
    /// A member whose process is not running.
    pub stopped: Option<NodeId>,
    /// Whether a rebalance is under way.
    pub is_rebalancing: bool,
    /// The consumers that have left or were removed, in order.
    pub departures: Vec<Departure>,
}

/// The end of a consumer's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Departure {
    /// The consumer.
    pub consumer: NodeId,
    /// The poll interval that it had exceeded.
    pub missed_poll: Option<Span>,
    /// The time from its last fault until the coordinator gave up on it.
    pub silence: Option<Span>,
    /// Whether it has joined again, and is a member at the cursor.
    pub has_returned: bool,
}

impl Membership {
    /// Whether all members are running, and have their final partitions.
    pub const fn is_settled(&self) -> bool {
        !self.is_rebalancing && self.stopped.is_none()
    }
}

impl Account<'_> {
    /// `group` is the coordinator's view at the cursor.
    pub fn membership(&self, group: &GroupView) -> Membership {
        let mut nodes = group
            .members
            .iter()
            .filter_map(|it| member_process(self.history.sim().world(), group.group, it.member));
        Membership {
            members: group.members.len() as u32,
            idle: group.members.iter().filter(|member| member.assigned.is_empty()).count() as u32,
            stopped: nodes.find(|node| !is_up(self.history.sim(), *node)),
            is_rebalancing: !["Stable", "Empty"].contains(&group.state),
            departures: self.notes().filter_map(|log| self.departure(group, log)).collect(),
        }
    }

    fn departure(&self, view: &GroupView, log: &NoteLog) -> Option<Departure> {
        let (Note::GroupMemberExpired { group, member } | Note::GroupMemberLeft { group, member }) = log.note
        else {
            return None;
        };
        if group != view.group {
            return None;
        }
        let consumer = member_node(member)?;
        let mut own =
            self.notes().take_while(|it| it.event <= log.event).filter(|it| it.node == Some(consumer));
        let missed_poll = own.find_map(|it| match it.note {
            Note::PollTimedOut { interval, .. } | Note::StaticPollTimedOut { interval, .. } => Some(interval),
            _ => None,
        });
        let fault = self.faults().into_iter().rfind(|fault| {
            fault.at.event < log.event
                && fault.actions.iter().any(|(_, action)| action.nodes().contains(&consumer))
        });
        let is_expiry = matches!(log.note, Note::GroupMemberExpired { .. });
        // A new coordinator can still list a member that has left, so the join itself has to be found.
        let is_current =
            |id: Text| member_node(id) == Some(consumer) && view.members.iter().any(|it| it.member == id);
        Some(Departure {
            consumer,
            missed_poll,
            silence: if is_expiry { fault.map(|fault| log.time.since(fault.at.time)) } else { None },
            has_returned: self.notes().any(|it| match it.note {
                Note::GroupMemberJoined { member: id, .. } => {
                    is_current(id) && (id != member || it.event > log.event)
                }
                _ => false,
            }),
        })
    }
}

/// The partition of `__consumer_offsets` whose leader coordinates a group.
pub fn coordinator_partition(sim: &Sim, group: Text) -> Option<TopicPartition> {
    partition_of(sim.world().truth()?, group)
}
