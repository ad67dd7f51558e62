//! The timers that a cluster is waiting for.

use super::raft::former_session;
use super::{Kind, Part, Subject};
use crate::sim::Sim;
use crate::view::{
    ClusterView, GroupMemberView, GroupView, Health, PartitionView, QuorumRole, RaftRoleView, member_node,
};
use crate::world::net::Link;
use alloc::vec::Vec;
use kraftscope_protocol::config::Settings;
use kraftscope_protocol::id::{NodeId, TopicPartition};
use kraftscope_protocol::kraft::Role;
use kraftscope_protocol::node::Timer;
use kraftscope_protocol::note::{Note, ResignReason};
use kraftscope_protocol::process::Process;
use kraftscope_protocol::sort::Order;
use kraftscope_protocol::time::{Span, Time};
use serde::{Deserialize, Serialize};

/// A follower or request counts as late after this long.
const LATE: Span = Span::millis(700);
/// Retention is shown as a countdown only if it is at most this long.
const WATCHABLE_RETENTION: Span = Span::secs(3600);

macro_rules! timeouts {
    ($($(#[$doc:meta])* $name:ident $word:literal $setting:literal;)+) => {
        /// A kind of timer. When several are running, the first in this list explains the wait.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum Timeout {
            $($(#[$doc])* $name,)+
        }

        impl Timeout {
            /// The name used in language file keys.
            pub const fn name(self) -> &'static str {
                match self {
                    $(Timeout::$name => $word,)+
                }
            }

            /// The setting that controls the timeout.
            pub const fn setting(self) -> &'static str {
                match self {
                    $(Timeout::$name => $setting,)+
                }
            }
        }
    };
}

timeouts! {
    /// A controller has received no response from the quorum leader.
    QuorumFetch "quorum-fetch" "controller.quorum.fetch.timeout.ms";
    /// A controller has no known leader.
    Election "election" "controller.quorum.election.timeout.ms";
    /// The quorum leader has not received a Fetch from a majority.
    CheckQuorum "check-quorum" "controller.quorum.fetch.timeout.ms";
    /// A replica has not heard from the leader of its Raft group.
    RaftElection "raft-election" "kafkaraft.election.timeout.ms";
    /// The controller has received no heartbeat from a broker.
    BrokerSession "broker-session" "broker.session.timeout.ms";
    /// ZooKeeper has not heard from a broker.
    ZooKeeperSession "zookeeper-session" "zookeeper.session.timeout.ms";
    /// A follower has not caught up with its leader.
    ReplicaLag "replica-lag" "replica.lag.time.max.ms";
    /// The coordinator has received no heartbeat from a member of a classic group.
    MemberSession "member-session" "session.timeout.ms";
    /// The coordinator has received no heartbeat from a member that uses the consumer protocol (KIP-848).
    ConsumerSession "member-session" "group.consumer.session.timeout.ms";
    /// A consumer's application has not polled.
    Poll "poll" "max.poll.interval.ms";
    /// A new group is waiting for more members.
    InitialRebalance "initial-rebalance" "group.initial.rebalance.delay.ms";
    /// A producer has received no response.
    Request "request" "request.timeout.ms";
    /// A producer has not been able to deliver a batch.
    Delivery "delivery" "delivery.timeout.ms";
    /// A transaction is still open.
    Transaction "transaction" "transaction.timeout.ms";
    /// The oldest segment of a log is approaching its retention time.
    Retention "retention" "retention.ms";
    /// The cleaner is sleeping.
    Cleaner "cleaner" "log.cleaner.backoff.ms";
    /// Before 2.1, a producer has not been able to send a queued batch.
    QueuedBatch "delivery" "request.timeout.ms";
}

/// A running timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Countdown {
    /// The kind of timer.
    pub timeout: Timeout,
    /// The process that the timer tracks: the silent broker, the lagging follower or the waiting voter.
    pub node: NodeId,
    /// The start time.
    pub since: Time,
    /// The duration. Kafka checks some timers only periodically, so the expiry may take effect later.
    pub limit: Span,
}

impl Countdown {
    /// The expiry time.
    pub fn due(&self) -> Time {
        self.since + self.limit
    }

    /// Whether the timer indicates a problem or unfinished work, as opposed to routine log ageing.
    pub fn is_trouble(&self) -> bool {
        !matches!(self.timeout, Timeout::Transaction | Timeout::Retention | Timeout::Cleaner)
    }

    /// Whether the timer belongs to one replica of a partition.
    pub const fn is_of_replica(&self) -> bool {
        matches!(self.timeout, Timeout::ReplicaLag | Timeout::RaftElection)
    }

    /// The partition in `view` whose replica this timer belongs to.
    pub(super) fn partition(&self, sim: &Sim, view: &ClusterView) -> Option<TopicPartition> {
        let mut timers = Timers { sim, view, settings: &sim.world().genesis.settings, found: Vec::new() };
        let distances = Subject::Cluster.partitions(view).filter_map(|row| {
            timers.found.clear();
            timers.raft_election(row);
            timers.lag(row);
            let own = timers
                .found
                .iter()
                .find(|candidate| candidate.timeout == self.timeout && candidate.node == self.node)?;
            Some((own.due().0.abs_diff(self.due().0), row.partition))
        });
        distances.min().map(|(_, partition)| partition)
    }

    /// The timer whose expiry this fact reports. `running` holds the timers seen before the fact, and `began` is the
    /// start of the wait.
    pub(super) fn ended_by(
        part: &Part,
        running: &[Countdown],
        began: Time,
        settings: &Settings,
    ) -> Option<Countdown> {
        let at = part.node?;
        let now = part.at.time;
        let after = |timeout, node, elapsed: Span, limit| Countdown {
            timeout,
            node,
            since: Time(now.0.saturating_sub(elapsed.0)),
            limit,
        };
        let seen = |timeouts: &[Timeout], node: Option<NodeId>| {
            running
                .iter()
                .copied()
                .find(|timer| timeouts.contains(&timer.timeout) && node.is_none_or(|node| timer.node == node))
        };
        // The length of an election timeout is random. A voter that changes its role on a timeout arms the timer again
        // with no delay, and that is not the timer that it waited for.
        let drawn = |timeout| {
            let timer = seen(&[timeout], Some(at)).filter(|timer| timer.limit > Span::ZERO);
            let elapsed = now.since(timer.map_or(began, |timer| timer.since));
            after(timeout, at, elapsed, elapsed)
        };
        match part.note()? {
            Note::BrokerFenced { broker, silent, session_timeout } if silent >= session_timeout => {
                Some(after(Timeout::BrokerSession, broker, silent, session_timeout))
            }
            Note::BrokerRegistered { broker, .. } if part.kind == Some(Kind::Fence) => {
                seen(&[Timeout::BrokerSession], Some(broker))
            }
            Note::SessionExpired { client, timeout, .. } => {
                let assumed = after(Timeout::ZooKeeperSession, client, timeout, timeout);
                Some(seen(&[Timeout::ZooKeeperSession], Some(client)).unwrap_or(assumed))
            }
            Note::IsrShrinkProposed { out, silent, limit, .. } => {
                Some(after(Timeout::ReplicaLag, out.first()?, silent, limit))
            }
            Note::FetchTimedOut { timeout, .. } => Some(after(Timeout::QuorumFetch, at, timeout, timeout)),
            Note::ElectionTimedOut { .. } => Some(drawn(Timeout::Election)),
            Note::RaftElectionStarted { .. } if part.via.is_none() => Some(drawn(Timeout::RaftElection)),
            Note::BecameResigned { reason: ResignReason::CheckQuorum, .. } => {
                Some(drawn(Timeout::CheckQuorum))
            }
            Note::GroupMemberExpired { member, .. } => {
                seen(&[Timeout::MemberSession, Timeout::ConsumerSession], member_node(member))
            }
            Note::PollTimedOut { interval, .. } => Some(after(Timeout::Poll, at, interval, interval)),
            Note::DeliveryTimedOut { timeout, .. } if !settings.features.delivery_timeout => {
                Some(after(Timeout::QueuedBatch, at, timeout, timeout))
            }
            Note::DeliveryTimedOut { timeout, .. } => Some(after(Timeout::Delivery, at, timeout, timeout)),
            Note::TransactionTimedOut { .. } => seen(&[Timeout::Transaction], None),
            Note::SegmentsExpired { .. } => seen(&[Timeout::Retention], Some(at)),
            Note::LogCleaned { .. } => {
                let backoff = settings.log_cleaner_backoff;
                Some(after(Timeout::Cleaner, at, backoff, backoff))
            }
            _ => None,
        }
    }
}

/// The running timers that are relevant to this subject, starting with the best explanation for a wait. `view` must be
/// the view of `sim`.
pub fn countdowns(sim: &Sim, view: &ClusterView, subject: Subject) -> Vec<Countdown> {
    let mut search = Timers { sim, view, settings: &sim.world().genesis.settings, found: Vec::new() };
    let is = |subjects: &[Subject]| subject == Subject::Cluster || subjects.contains(&subject);
    let has_controller =
        view.controllers.iter().any(|controller| controller.active && controller.health == Health::Up);
    let needs_controller = matches!(subject, Subject::Partition(_)) && !subject.is_raft_group(view.mode);
    if is(&[Subject::Quorum, Subject::Metadata]) || (needs_controller && !has_controller) {
        search.quorum();
    }
    if is(&[Subject::Metadata]) || (subject == Subject::Quorum && view.ensemble.is_some()) {
        view.brokers.iter().for_each(|broker| search.session(broker.id));
    }
    if !matches!(subject, Subject::Group(_)) {
        for row in subject.partitions(view) {
            search.raft_election(row);
            match subject {
                Subject::Cluster | Subject::Metadata => search.lag(row),
                Subject::Partition(_) if needs_controller => {
                    row.replicas.iter().for_each(|broker| search.session(broker));
                    search.lag(row);
                }
                Subject::Partition(_) => {
                    search.found.extend(row.replicas.iter().filter_map(|broker| former_session(view, broker)))
                }
                Subject::Log(_) | Subject::Logs => search.retention(sim, row),
                _ => {}
            }
        }
    }
    view.groups
        .iter()
        .filter(|group| is(&[Subject::Group(group.group)]))
        .for_each(|group| search.group(group));
    if !matches!(subject, Subject::Quorum | Subject::Voters(_) | Subject::Group(_) | Subject::Metadata) {
        search.producers(subject);
    }
    search.found.order_by(|countdown| (countdown.timeout, countdown.due()));
    search.found
}

struct Timers<'a> {
    view: &'a ClusterView,
    sim: &'a Sim,
    settings: &'a Settings,
    found: Vec<Countdown>,
}

impl Timers<'_> {
    fn add(&mut self, timeout: Timeout, node: NodeId, since: Time, due: Time) {
        self.found.push(Countdown { timeout, node, since, limit: due.since(since) });
    }

    fn is_cut(&self, a: NodeId, b: NodeId) -> bool {
        self.view.links.iter().any(|link| link.cut && [(a, b), (b, a)].contains(&(link.from, link.to)))
    }

    fn quorum(&mut self) {
        let controllers = &self.view.controllers;
        let reaches = |from: NodeId, to: NodeId| {
            controllers.iter().any(|controller| controller.id == to && controller.health == Health::Up)
                && !self.is_cut(from, to)
        };
        let mut found = Vec::new();
        for voter in
            controllers.iter().filter(|controller| controller.health == Health::Up && controller.voter)
        {
            let others = controllers.iter().filter(|other| other.voter);
            let (timeout, timer) = match voter.role {
                QuorumRole::Follower if voter.leader.is_some_and(|leader| reaches(voter.id, leader)) => {
                    continue;
                }
                QuorumRole::Follower if self.is_successor(voter.id) => continue,
                QuorumRole::Follower => (Timeout::QuorumFetch, Timer::QuorumFetch),
                QuorumRole::Leader
                    if 2 * others.clone().filter(|other| reaches(voter.id, other.id)).count()
                        > others.count() =>
                {
                    continue;
                }
                QuorumRole::Leader => (Timeout::CheckQuorum, Timer::CheckQuorum),
                _ => (Timeout::Election, Timer::Election),
            };
            let armed = self
                .view
                .timers
                .iter()
                .find(|candidate| candidate.node == voter.id && candidate.timer == timer);
            found.extend(armed.map(|timer| Countdown {
                timeout,
                node: voter.id,
                since: timer.armed_at,
                limit: timer.due.since(timer.armed_at),
            }));
        }
        self.found.extend(found);
    }

    /// Whether the voter knows that its leader has resigned. Its fetch timer then counts a backoff, not a silence.
    fn is_successor(&self, voter: NodeId) -> bool {
        let quorum = self.sim.world().process(voter).and_then(|process| process.quorum());
        quorum.is_some_and(|quorum| matches!(quorum.role(), Role::Follower { succeeds_after: Some(_), .. }))
    }

    fn session(&mut self, id: NodeId) {
        let Some(broker) = self.view.brokers.iter().find(|broker| broker.id == id) else { return };
        if broker.fenced {
            return;
        }
        let Some(session) = broker.session else { return };
        let (timeout, is_cut) = if self.view.ensemble.is_some() {
            (Timeout::ZooKeeperSession, self.view.zookeepers.iter().all(|server| self.is_cut(id, server.id)))
        } else {
            (
                Timeout::BrokerSession,
                self.view
                    .controllers
                    .iter()
                    .any(|controller| controller.active && self.is_cut(id, controller.id)),
            )
        };
        let is_overdue =
            self.view.now.since(session.last_contact).0 > session.expires.since(session.last_contact).0 / 2;
        if broker.health != Health::Up || is_cut || is_overdue {
            // ZooKeeper rounds an expiry up to its next tick, which is not part of the setting.
            let due = match timeout {
                Timeout::ZooKeeperSession => {
                    session.expires.min(session.last_contact + self.settings.zookeeper_session_timeout)
                }
                _ => session.expires,
            };
            self.add(timeout, id, session.last_contact, due);
        }
    }

    fn lag(&mut self, row: &PartitionView) {
        let Some(leader) = row.copies.iter().find(|copy| copy.is_true_leader && copy.health == Health::Up)
        else {
            return;
        };
        for follower in leader
            .followers
            .iter()
            .filter(|follower| row.isr.contains(follower.broker) && follower.leo != Some(leader.log.end))
        {
            let is_down =
                row.copies.iter().any(|copy| copy.broker == follower.broker && copy.health != Health::Up);
            let since = follower.last_caught_up;
            if is_down || self.is_cut(leader.broker, follower.broker) || self.view.now.since(since) > LATE {
                self.add(
                    Timeout::ReplicaLag,
                    follower.broker,
                    since,
                    since + self.settings.replica_lag_time_max,
                );
            }
        }
    }

    fn raft_election(&mut self, row: &PartitionView) {
        for copy in row.copies.iter().filter(|copy| copy.health == Health::Up) {
            let Some(raft) = copy.raft.as_ref().filter(|raft| raft.role != RaftRoleView::Leader) else {
                continue;
            };
            let hears = row.copies.iter().any(|leader| {
                Some(leader.broker) == copy.leader
                    && leader.health == Health::Up
                    && leader.raft.as_ref().is_some_and(|raft| raft.role == RaftRoleView::Leader)
                    && !self.sim.net().is_cut(Link { from: leader.broker, to: copy.broker })
            });
            if !hears {
                let armed = self.view.timers.iter().find(|timer| {
                    timer.node == copy.broker && timer.timer == Timer::Rafts && timer.due == raft.deadline
                });
                // A broker's groups share that timer, so another group may have armed it since.
                let armed = armed.filter(|timer| 2 * timer.due.since(timer.armed_at).0 >= raft.wait_max.0);
                let earliest = Time(raft.deadline.0.saturating_sub(raft.wait_max.0));
                self.add(
                    Timeout::RaftElection,
                    copy.broker,
                    armed.map_or(earliest, |timer| timer.armed_at),
                    raft.deadline,
                );
            }
        }
    }

    fn retention(&mut self, sim: &Sim, row: &PartitionView) {
        let (Some(truth), Some(copy)) = (sim.world().truth(), row.shown()) else { return };
        let config = truth.log_config(row.partition.topic, self.settings);
        // A timestamp before the start of the run or in the future has no place on the countdown.
        let newest = copy.log.segments.first().and_then(|segment| u64::try_from(segment.newest?.0).ok());
        if let Some(since) =
            newest.map(|millis| Time::ZERO + Span::millis(millis)).filter(|&since| since <= sim.now())
            && config.policy.deletes()
            // In a tiered log, `retention.ms` applies to the remote segments.
            && config.local.is_none()
            && config.retention <= WATCHABLE_RETENTION
        {
            self.add(Timeout::Retention, copy.broker, since, since + config.retention);
        }
    }

    fn group(&mut self, group: &GroupView) {
        let timeout =
            if group.target_epoch.is_some() { Timeout::ConsumerSession } else { Timeout::MemberSession };
        // A frozen coordinator checks no session.
        let is_running = self.sim.world().health(group.coordinator) == Health::Up;
        for member in if is_running { &group.members[..] } else { &[] } {
            let (Some(node), Some(expires)) = (member.node(), member.expires) else { continue };
            let consumer = self.view.consumers.iter().find(|consumer| consumer.id == node);
            let is_alive = consumer.is_some_and(|consumer| {
                consumer.health == Health::Up
                    && consumer.membership.as_ref().is_some_and(|own| own.member == member.member)
            });
            if consumer.is_some() && (!is_alive || self.is_cut(node, group.coordinator)) {
                self.add(timeout, node, Time(expires.0.saturating_sub(member.session_timeout.0)), expires);
            }
        }
        let is_uninformed = |member: &GroupMemberView| {
            let consumer = self.view.consumers.iter().find(|consumer| Some(consumer.id) == member.node());
            let own = consumer.and_then(|consumer| consumer.membership.as_ref());
            own.is_some_and(|own| own.owned.len() < member.assigned.len())
        };
        let is_handing_over = group.target_epoch.is_some()
            && (group.state == "Reconciling" || group.members.iter().any(is_uninformed));
        for consumer in self.view.consumers.iter().filter(|consumer| consumer.group == Some(group.group)) {
            // With the consumer protocol, a handover does not wait for a member that keeps its partitions.
            let is_bystander = is_handing_over
                && group
                    .members
                    .iter()
                    .any(|member| member.node() == Some(consumer.id) && member.revoking.is_empty());
            let interval = self.sim.settings_of(consumer.id).max_poll_interval;
            // An application that fails on a record pauses, and then polls again.
            let process = self.sim.world().process(consumer.id);
            let is_polling = matches!(process, Some(Process::Consumer(it)) if it.pace.is_stuck());
            let is_timed = |since: &Time| {
                consumer.health == Health::Up
                    && !is_bystander
                    && !is_polling
                    && self.view.now.since(*since) <= interval
            };
            if let Some(since) = consumer.busy_since.filter(is_timed) {
                self.add(Timeout::Poll, consumer.id, since, since + interval);
            }
        }
        if let Some(until) = group.gathers_until {
            let since = Time(until.0.saturating_sub(self.settings.group_initial_rebalance_delay.0));
            self.add(Timeout::InitialRebalance, group.coordinator, since, until);
        }
    }

    fn producers(&mut self, subject: Subject) {
        for producer in self.view.producers.iter().filter(|producer| producer.health == Health::Up) {
            let mut batches = producer
                .in_flight
                .iter()
                .filter(|request| subject.partition().is_none_or(|own| own == request.partition));
            let timer = batches.find_map(|batch| batch.leader).map(Timer::ClientRequest);
            let armed = self
                .view
                .timers
                .iter()
                .find(|candidate| candidate.node == producer.id && Some(candidate.timer) == timer);
            if let Some(armed) = armed.filter(|timer| self.view.now.since(timer.armed_at) > LATE) {
                self.add(Timeout::Request, producer.id, armed.armed_at, armed.due);
            }
        }
        for transaction in &self.view.transactions {
            let owner =
                self.view.producers.iter().find(|producer| {
                    producer.transaction.as_ref().is_some_and(|own| own.id == transaction.id)
                });
            let is_running = owner.is_some_and(|owner| owner.health == Health::Up);
            if let (Some(since), Some(due), false) = (transaction.started, transaction.times_out, is_running)
            {
                self.add(Timeout::Transaction, transaction.coordinator, since, due);
            }
        }
    }
}
