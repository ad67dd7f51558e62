//! What a cluster is visibly waiting for at one moment.

use super::{Countdown, Subject, Timeout, countdowns};
use crate::account::{self, HORIZON, are_connected, working_controller};
use crate::sim::Sim;
use crate::view::{BrokerPhase, ClusterView, ConsumerView, GroupMemberView, Health, PartitionView};
use kraftscope_protocol::decision::Conclusion;
use kraftscope_protocol::id::{NodeKind, Offset, TopicPartition};
use kraftscope_protocol::mode::ReplicationPlane;
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::time::{Span, Time};

/// Elections that have had no winner for this long lack a majority.
const FRUITLESS: Span = Span::secs(6);

pub(super) struct Pending<'a> {
    pub(super) sim: &'a Sim,
    pub(super) view: &'a ClusterView,
    /// The time since the last change.
    pub(super) quiet: Span,
}

impl Pending<'_> {
    /// Whether a process is starting, or a timeout that began by this time is about to detect a failure.
    pub(super) fn has_timeout(&self, began_by: Time) -> bool {
        self.timeout(began_by).is_some() || self.has_starting_process()
    }

    /// A timeout that began by this time, and is about to detect a failure.
    pub(super) fn timeout(&self, began_by: Time) -> Option<Countdown> {
        let Pending { sim, view, quiet } = *self;
        let timers = countdowns(sim, view, Subject::Cluster);
        timers.into_iter().filter(|timer| timer.since <= began_by).find(|timer| match timer.timeout {
            Timeout::QuorumFetch | Timeout::Election | Timeout::RaftElection => {
                quiet < FRUITLESS.max(timer.limit * 2)
            }
            Timeout::BrokerSession if view.mode.replication() == ReplicationPlane::Raft => false,
            Timeout::Request | Timeout::Delivery | Timeout::QueuedBatch => false,
            // Kafka checks these timers only periodically.
            _ => timer.is_trouble() && sim.now() < timer.due() + timer.limit / 2,
        })
    }

    pub(super) fn has_starting_process(&self) -> bool {
        self.sim.world().slots.iter().any(|slot| self.sim.is_starting(slot.id))
    }

    /// Whether a message, a transaction or an application's work that began by this time has yet to end.
    pub(super) fn has_unfinished_work(&self, began_by: Time) -> bool {
        let Pending { sim, view, .. } = *self;
        let is_old = |since: Option<Time>| since.is_some_and(|since| since <= began_by);
        // The coordinator checks only periodically, and may be unable to write the abort.
        let may_time_out = |due: Option<Time>| due.is_some_and(|due| sim.now() < due + HORIZON);
        sim.queue().packets().any(|(due, _, packet)| packet.sent_at <= began_by && due > sim.now())
            || view.transactions.iter().any(|it| is_old(it.started) && may_time_out(it.times_out))
            || view.consumers.iter().any(|it| it.health == Health::Up && is_old(it.busy_since))
    }

    /// Whether a broker will exit if it cannot register or shut down in time.
    pub(super) fn has_exit_deadline(&self) -> bool {
        self.view.brokers.iter().filter(|broker| broker.health == Health::Up).any(|broker| {
            self.sim.queue().armed(broker.id).iter().any(|armed| {
                armed.timer == Timer::ControlledShutdown
                    || (armed.timer == Timer::RegistrationTimeout && broker.phase == BrokerPhase::Starting)
            })
        })
    }

    /// Whether the controller's next periodic check will elect a replica that is out of sync.
    pub(super) fn has_unclean_election(&self) -> bool {
        let controller = working_controller(self.sim).filter(|node| node.kind() == NodeKind::Controller);
        let Some(controller) = controller else { return false };
        let offline = self.view.partitions.iter().filter(|row| row.leader.is_none() && row.unclean_election);
        let mut decisions = offline.flat_map(|row| self.sim.review(controller, Some(row.partition)));
        self.view.mode.replication() == ReplicationPlane::Isr
            && decisions.any(|decision| decision.conclusion == Conclusion::ElectedUnclean)
    }

    /// Whether a group is rebalancing, or a running member has yet to learn of a partition.
    pub(super) fn is_rebalancing(&self) -> bool {
        let is_uninformed = |member: &GroupMemberView| {
            let consumer = self.running_consumers().find(|consumer| Some(consumer.id) == member.node());
            let own = consumer.and_then(|consumer| consumer.membership.as_ref());
            own.is_some_and(|own| member.target.iter().any(|partition| !own.owned.contains(partition)))
        };
        self.view.groups.iter().any(|group| {
            !["Stable", "Empty", "Dead"].contains(&group.state) || group.members.iter().any(is_uninformed)
        })
    }

    /// Whether a member of a group has yet to find its position in a partition, or to read up to the end.
    pub(super) fn is_group_catching_up(&self) -> bool {
        self.running_consumers().any(|consumer| {
            consumer.membership.iter().flat_map(|own| &own.owned).any(|owned| {
                let position = consumer.positions.iter().find(|(partition, _)| partition == owned);
                position.map(|(_, offset)| *offset) < self.readable_end(consumer, *owned)
            })
        })
    }

    /// Whether a consumer misses records because it still fetches from another broker than the leader.
    pub(super) fn has_stale_reader(&self) -> bool {
        self.running_consumers().any(|consumer| {
            consumer.positions.iter().any(|&(partition, offset)| {
                let leader = account::leader(self.sim, partition);
                leader.is_some_and(|leader| !consumer.read_replicas.contains(&(partition, leader)))
                    && Some(offset) < self.readable_end(consumer, partition)
            })
        })
    }

    /// Whether a replica is about to lead, or to rejoin an ISR.
    pub(super) fn has_returning_replica(&self) -> bool {
        Subject::Cluster.partitions(self.view).any(|row| self.is_recovering(row))
    }

    fn running_consumers(&self) -> impl Iterator<Item = &ConsumerView> {
        self.view.consumers.iter().filter(|consumer| consumer.health == Health::Up)
    }

    /// The high watermark, if the consumer reaches the leader.
    fn readable_end(&self, consumer: &ConsumerView, partition: TopicPartition) -> Option<Offset> {
        let leader = account::leader(self.sim, partition)?;
        let replica = self.sim.world().process(leader)?.broker()?.replicas.partition(partition)?;
        are_connected(self.sim, consumer.id, leader).then_some(replica.hw)
    }

    fn is_recovering(&self, row: &PartitionView) -> bool {
        let Pending { sim, view, .. } = *self;
        let is_admitted =
            |node| working_controller(sim).is_some_and(|controller| are_connected(sim, node, controller));
        let Some(leader) = account::leader(sim, row.partition) else {
            let mut fenced =
                view.brokers.iter().filter(|broker| broker.fenced && row.replicas.contains(broker.id));
            return row.leader.is_some_and(is_admitted) || fenced.any(|broker| is_admitted(broker.id));
        };
        let max_lag = sim.world().genesis.settings.replica_lag_time_max;
        let is_too_slow = |node| {
            view.links.iter().any(|link| (link.from, link.to) == (node, leader) && link.delay > max_lag)
        };
        let is_returning = |node| {
            !row.isr.contains(node)
                && are_connected(sim, node, leader)
                && is_admitted(node)
                && !is_too_slow(node)
        };

        view.mode.replication() == ReplicationPlane::Isr && row.replicas.iter().any(is_returning)
    }
}
