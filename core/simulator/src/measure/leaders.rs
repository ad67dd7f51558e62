//! Measures how long partitions have no leader.
//!
//! A partition has a leader while the broker that became leader in the highest epoch is running, is not paused and has
//! not stepped down. If a Raft group replicates the partition, a majority of its replicas must also be up, because a
//! leader cannot commit alone. Measurement starts with a partition's first leader.
//!
//! This is based on what brokers know (`BecameLeader`, `BecameFollower`), so the hop between a controller's decision
//! and the first broker to learn of it is not counted.
//!
//! Left out: an unreachable leader still counts as the leader. Its cost shows up as missing acknowledgements.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeList, TopicPartition};
use kraftscope_protocol::time::{Span, Time};

/// The leadership state of one partition.
#[derive(Clone, Debug)]
struct Leadership {
    epoch: LeaderEpoch,
    leader: Option<NodeId>,
    /// All replicas if a majority must be up, otherwise empty.
    group: NodeList,
    /// The time since which there has been no leader.
    missing: Option<Time>,
    /// The total length of earlier leaderless periods.
    past_downtime: Span,
    /// The last fault after which it had no leader.
    fault: u32,
}

/// Tracks partition leaders and leaderless periods.
#[derive(Clone, Debug, Default)]
pub struct Leaders {
    partitions: BTreeMap<TopicPartition, Leadership>,
    down: Vec<NodeId>,
    missing: u32,
    /// The total leaderless time of all partitions up to `at`.
    total: Span,
    at: Time,
    longest: Span,
    affected: u32,
    faults: u32,
    /// Partitions that lost their leader since the last fault.
    affected_since_fault: u32,
}

impl Leaders {
    /// Advances the clock.
    pub(super) fn pass(&mut self, now: Time) {
        self.total = self.total + now.since(self.at) * u64::from(self.missing);
        self.at = now;
    }

    /// Records a new fault and resets the count of affected partitions.
    pub(super) fn fault(&mut self) {
        self.faults += 1;
        self.affected_since_fault = 0;
    }

    /// Records that a replica became leader. `group` lists the replicas of a Raft group, and is empty with ISR
    /// replication.
    pub(super) fn leads(
        &mut self,
        partition: TopicPartition,
        node: NodeId,
        epoch: LeaderEpoch,
        group: NodeList,
    ) {
        let lead = self.partitions.entry(partition).or_insert(Leadership {
            epoch,
            leader: None,
            group,
            missing: None,
            past_downtime: Span::ZERO,
            fault: 0,
        });
        if epoch >= lead.epoch {
            lead.epoch = epoch;
            lead.leader = Some(node);
            lead.group = group;
        }
        self.weigh(partition);
    }

    /// Records that a replica started following `leader` in this epoch. A leader that continues in a later epoch still
    /// counts as the leader, even before it learns of that epoch.
    pub(super) fn follows(
        &mut self,
        partition: TopicPartition,
        node: NodeId,
        epoch: LeaderEpoch,
        leader: Option<NodeId>,
    ) {
        let Some(lead) = self.partitions.get_mut(&partition) else { return };
        if epoch > lead.epoch {
            lead.epoch = epoch;
            lead.leader = lead.leader.filter(|known| leader == Some(*known));
        } else if lead.leader == Some(node) {
            lead.leader = None;
        }
        self.weigh(partition);
    }

    /// Records that a node went down or came up. `died` means that it lost its in-memory state.
    pub(super) fn health(&mut self, node: NodeId, up: bool, died: bool) {
        if up != self.down.contains(&node) && !died {
            return;
        }
        self.down.retain(|other| *other != node);
        if !up {
            self.down.push(node);
        }
        let touched: Vec<TopicPartition> = self
            .partitions
            .iter_mut()
            .filter(|(_, lead)| lead.leader == Some(node) || lead.group.contains(node))
            .map(|(&partition, lead)| {
                if died && lead.leader == Some(node) {
                    lead.leader = None;
                }
                partition
            })
            .collect();
        touched.into_iter().for_each(|partition| self.weigh(partition));
    }

    /// Re-evaluates whether the partition has a leader.
    fn weigh(&mut self, partition: TopicPartition) {
        let down = &self.down;
        let Some(lead) = self.partitions.get_mut(&partition) else { return };
        let up = lead.group.iter().filter(|id| !down.contains(id)).count() as u32;
        let commits = lead.group.is_empty() || up > lead.group.len() / 2;
        let led = commits && lead.leader.is_some_and(|leader| !down.contains(&leader));
        match lead.missing {
            None if !led => {
                lead.missing = Some(self.at);
                self.missing += 1;
                self.affected += u32::from(lead.past_downtime == Span::ZERO);
                if lead.fault != self.faults {
                    lead.fault = self.faults;
                    self.affected_since_fault += 1;
                }
            }
            Some(since) if led => {
                let span = self.at.since(since);
                lead.past_downtime = lead.past_downtime + span;
                self.longest = self.longest.max(span);
                lead.missing = None;
                self.missing -= 1;
            }
            _ => {}
        }
    }

    /// The number of partitions that have had a leader.
    pub fn partitions(&self) -> u32 {
        self.partitions.len() as u32
    }

    /// The number of partitions that currently have no leader.
    pub const fn missing(&self) -> u32 {
        self.missing
    }

    /// The number of partitions that have been leaderless at some point.
    pub(crate) const fn hit(&self) -> u32 {
        self.affected
    }

    /// Whether this partition lost its leader since the last fault.
    pub(super) fn is_hit(&self, partition: TopicPartition) -> bool {
        self.faults > 0 && self.partitions.get(&partition).is_some_and(|lead| lead.fault == self.faults)
    }

    /// Whether any partition lost its leader since the last fault.
    pub(super) const fn any_hit(&self) -> bool {
        self.affected_since_fault > 0
    }

    /// The total leaderless time of all partitions up to `now`.
    pub(crate) fn total(&self, now: Time) -> Span {
        self.total + now.since(self.at) * u64::from(self.missing)
    }

    /// The longest continuous leaderless period up to `now`.
    pub fn longest(&self, now: Time) -> Span {
        let open = self.partitions.values().filter_map(|lead| lead.missing).min();
        self.longest.max(open.map_or(Span::ZERO, |since| now.since(since)))
    }

    /// The partition's leader, if any.
    pub fn leader(&self, partition: TopicPartition) -> Option<NodeId> {
        let lead = self.partitions.get(&partition)?;
        if lead.missing.is_none() { lead.leader } else { None }
    }

    /// Each partition's leaderless time up to `now`, ordered by partition.
    pub fn each(&self, now: Time) -> impl Iterator<Item = (TopicPartition, Span)> + '_ {
        self.partitions.iter().map(move |(&partition, lead)| {
            let open = lead.missing.map_or(Span::ZERO, |since| now.since(since));
            (partition, lead.past_downtime + open)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_protocol::id::TopicId;

    const ONE: TopicPartition = TopicPartition { topic: TopicId(0), partition: 0 };
    const TWO: TopicPartition = TopicPartition { topic: TopicId(0), partition: 1 };
    const NONE: NodeList = NodeList::EMPTY;

    fn second(n: u64) -> Time {
        Time(n * 1_000_000)
    }

    fn broker(n: u16) -> NodeId {
        NodeId::broker(n)
    }

    /// Broker 1 leads partition 0 and broker 2 leads partition 1. Broker 1 dies after 2 s, and broker 2 takes over
    /// after 9 s.
    #[test]
    fn a_partition_is_leaderless_from_the_leaders_crash_until_its_successor_is_notified() {
        let mut leaders = Leaders::default();
        leaders.leads(ONE, broker(1), LeaderEpoch(0), NONE);
        leaders.leads(TWO, broker(2), LeaderEpoch(0), NONE);
        leaders.pass(second(2));
        leaders.health(broker(1), false, true);
        assert_eq!((leaders.missing(), leaders.leader(ONE)), (1, None));
        assert_eq!(leaders.longest(second(5)), Span::secs(3), "an ongoing outage counts");
        leaders.pass(second(9));
        leaders.leads(ONE, broker(2), LeaderEpoch(1), NONE);
        assert_eq!(leaders.total(second(20)), Span::secs(7));
        assert_eq!((leaders.hit(), leaders.missing(), leaders.leader(ONE)), (1, 0, Some(broker(2))));
        let each: Vec<Span> = leaders.each(second(20)).map(|(_, span)| span).collect();
        assert_eq!(each, [Span::secs(7), Span::ZERO]);
    }

    #[test]
    fn a_paused_leader_leads_again_on_resume_but_a_crashed_one_does_not() {
        let mut leaders = Leaders::default();
        leaders.leads(ONE, broker(1), LeaderEpoch(0), NONE);
        leaders.health(broker(1), false, false);
        leaders.pass(second(1));
        leaders.health(broker(1), true, false);
        assert_eq!((leaders.missing(), leaders.total(second(1))), (0, Span::secs(1)));
        leaders.health(broker(1), false, true);
        leaders.pass(second(2));
        leaders.health(broker(1), true, false);
        assert_eq!(leaders.missing(), 1);
    }

    #[test]
    fn a_leader_with_a_stale_epoch_does_not_count() {
        let mut leaders = Leaders::default();
        leaders.leads(ONE, broker(1), LeaderEpoch(0), NONE);
        leaders.follows(ONE, broker(3), LeaderEpoch(1), Some(broker(2)));
        assert_eq!(leaders.leader(ONE), None, "a follower knows of a later epoch");
        leaders.leads(ONE, broker(2), LeaderEpoch(1), NONE);
        leaders.leads(ONE, broker(1), LeaderEpoch(0), NONE);
        assert_eq!(leaders.leader(ONE), Some(broker(2)));
    }

    /// Source: in ZooKeeper mode the controller takes a dead follower out of the ISR in a new leader epoch
    /// (`ReplicaStateMachine`, `removeReplicasFromIsr`).
    #[test]
    fn an_epoch_bump_for_the_same_leader_causes_no_downtime() {
        let mut leaders = Leaders::default();
        leaders.leads(ONE, broker(1), LeaderEpoch(0), NONE);
        leaders.follows(ONE, broker(3), LeaderEpoch(1), Some(broker(1)));
        leaders.leads(ONE, broker(1), LeaderEpoch(1), NONE);
        assert_eq!((leaders.leader(ONE), leaders.hit()), (Some(broker(1)), 0));
    }

    #[test]
    fn a_raft_group_leader_needs_a_majority() {
        let mut leaders = Leaders::default();
        leaders.leads(ONE, broker(1), LeaderEpoch(1), NodeList::brokers(&[1, 2, 3]));
        leaders.health(broker(2), false, true);
        assert_eq!(leaders.leader(ONE), Some(broker(1)));
        leaders.health(broker(3), false, true);
        assert_eq!(leaders.leader(ONE), None);
        leaders.health(broker(3), true, false);
        assert_eq!(leaders.leader(ONE), Some(broker(1)));
    }
}
