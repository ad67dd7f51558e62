//! The brokers' part of a path: whether there is a leader, and whether it can commit.

use super::{Probe, Remedy, State, Status};
use crate::world::Health;
use kraftscope_protocol::id::{NODE_LIST_CAPACITY, NodeId, NodeKind, NodeList, TopicPartition};
use kraftscope_protocol::raft::RaftRole;
use kraftscope_protocol::replication::{FetchState, FollowerState, LeaderState};

impl Probe<'_> {
    /// The leader according to the controller. In a Raft group, or if the metadata is gone, it is the broker that leads
    /// the latest epoch.
    pub(crate) fn leader(&self, partition: TopicPartition) -> Option<NodeId> {
        if !self.is_raft()
            && let Some(registration) = self.registration(partition)
        {
            return registration.leader;
        }
        let brokers = self.world.of_kind(NodeKind::Broker).map(|slot| slot.id);
        let leaders = brokers.filter(|node| self.leads(*node, partition));
        leaders.max_by_key(|node| self.replica(*node, partition).map(|replica| replica.leader_epoch))
    }

    /// The status at the true leader, which `at` examines, or else why there is none.
    pub(super) fn at_leader(&self, partition: TopicPartition, at: impl Fn(NodeId) -> Status) -> Status {
        let status = self.leader(partition).map(at);
        let is_deleted = self.truth.is_some_and(|image| image.is_deleted(partition.topic))
            || self.world.ensemble().is_some_and(|ensemble| ensemble.is_deleting(partition.topic));
        match status {
            Some(status) if !status.is_stopped() => status,
            // A deletion counts only once the leader has stopped serving. It precedes the other cases, which would
            // report the stopped replicas as an outage.
            _ if is_deleted => State::Deleted.into(),
            _ if self.is_raft() => self.raft_election(partition, status),
            Some(status) => status,
            None => self.leaderless(partition),
        }
    }

    /// What keeps a broker from acting as the leader for a client. `is_linked` says whether the client's messages pass.
    pub(super) fn refusal(&self, node: NodeId, partition: TopicPartition, is_linked: bool) -> Option<Status> {
        let failure = |state: State| Some(state.until(self.succession(node, partition)));
        // A frozen broker keeps its process and its role, so it would pass the checks of its state below.
        if self.world.health(node) == Health::Paused {
            return failure(State::LeaderFrozen(node));
        }
        let Some(broker) = self.broker(node).filter(|broker| broker.accepts_connections()) else {
            // A restarted broker runs, but refuses connections while it registers. `LeaderDown` would call it stopped.
            let is_restarting = self.broker(node).is_some_and(|broker| broker.broker_epoch().is_none());
            return failure(if is_restarting {
                State::Registering(NodeList::of(&[node]))
            } else {
                State::LeaderDown(node)
            });
        };
        if broker.replicas.disk.is_offline(partition) {
            // The broker keeps its session and reports the directory itself, so no timeout is involved.
            return Some(State::DiskFailed(node).until(self.vacancy()));
        }
        // A leader that is cut off still serves the clients that reach it, so that is tested first. For any other
        // client, being cut off is the better answer, because it leads to a new leader. A broker that only the client
        // cannot reach remains the leader.
        if is_linked && self.leads(node, partition) {
            None
        } else if self.is_cut_off(node, partition) {
            failure(State::LeaderCutOff(node))
        } else if is_linked {
            Some(State::Election(node).until(self.vacancy()))
        } else {
            Some(State::Unreachable(node).into())
        }
    }

    /// What keeps a leader's high watermark from passing a new record. Before 3.7, `min.insync.replicas` only applies
    /// to a write with `acks=all`.
    pub(crate) fn commit(&self, node: NodeId, partition: TopicPartition, is_acks_all: bool) -> Status {
        if self.is_raft() {
            return self.raft_commit(node, partition);
        }
        let leader = self.replica(node, partition).and_then(|replica| replica.as_leader());
        let Some((broker, leader)) = self.broker(node).zip(leader) else {
            return State::Election(node).into();
        };
        let settings = broker.replicas.settings();
        let has_minimum = is_acks_all || settings.features.strict_min_isr;
        let minimum = if has_minimum { broker.image.effective_min_isr(partition, settings) } else { 1 };
        if leader.isr.committed().len() < minimum {
            // A joining follower counts only once a controller has confirmed it. Without such a follower, a missing
            // controller is not what keeps the ISR small.
            let is_growing = leader.isr.maximal().len() >= minimum;
            return State::SmallIsr(minimum).until(if is_growing { self.vacancy() } else { None });
        }
        // A leader also waits for a follower that is about to join the ISR (`is_in_isr_or_about_to_join` in
        // `replication/watermark.rs`). Without the test of eligibility, a fenced or restarted follower would be blamed
        // until its lag limit, although the high watermark no longer waits for it.
        let is_awaited = |follower: &&FollowerState| {
            let limit = follower.last_caught_up.map(|time| time + settings.replica_lag_time_max);
            let features = &settings.features;
            let registration = broker.image.brokers.get(&follower.id);
            let is_restarted =
                follower.broker_epoch.zip(registration).is_some_and(|(known, it)| known != it.broker_epoch);
            let is_refused = (features.ineligible_replicas_refused && !broker.image.is_active(follower.id))
                || (features.broker_epoch_checked && (is_restarted || follower.leo.is_none()));
            let is_eligible = !(features.ineligible_replicas_ignored_by_hw && is_refused);
            leader.isr.maximal_contains(follower.id)
                || (is_eligible && limit >= Some(self.world.time_at(node)))
        };
        let is_slow =
            |it: &&FollowerState| self.is_slow(node, it.id) || self.is_batching(it, node, partition);
        let awaited = || leader.followers.iter().filter(is_awaited);
        let silent =
            NodeList::from_iter(awaited().filter(|it| !self.fetches(it, node, partition)).map(|it| it.id));
        let slow = NodeList::from_iter(awaited().filter(is_slow).map(|it| it.id));
        // Until a slow follower has caught up with the silent ones, the high watermark still moves.
        let hw = self.replica(node, partition).map(|replica| replica.hw);
        let is_blocked = awaited().any(|it| silent.contains(it.id) && (slow.is_empty() || it.leo <= hw));
        let state = match (is_blocked, slow.is_empty()) {
            (true, _) => State::Followers(silent.sorted()),
            (false, false) => self.delay(node, State::SlowFollowers(slow.sorted())),
            (false, true) => return State::Works.into(),
        };
        if is_blocked && self.is_cut_off(node, partition) {
            // It cannot change the ISR either, so only its own replacement helps. It is blamed only if a link to a
            // silent follower is broken; a follower that has failed by itself remains the obstacle.
            let is_isolated =
                silent.iter().any(|other| !self.passes(node, other) || !self.passes(other, node));
            let replacement = self.succession(node, partition);
            return if is_isolated { State::LeaderCutOff(node).until(replacement) } else { state.into() };
        }
        if is_blocked && silent.iter().all(|follower| self.is_backing_off(follower, node, partition)) {
            return state.until(silent.first().map(Remedy::Backoff));
        }
        // A write gets past a slow follower without a controller.
        let remedy = self.shrink(leader, state.nodes().without(node), minimum);
        state.until(remedy.filter(|remedy| is_blocked || !remedy.lacks_controller()))
    }

    /// Whether a follower would copy a new record from this leader.
    fn fetches(&self, follower: &FollowerState, leader: NodeId, partition: TopicPartition) -> bool {
        let following = self.replica(follower.id, partition).and_then(|replica| replica.as_follower());
        let is_following =
            following.is_some_and(|it| it.leader == Some(leader) && it.fetch == FetchState::Fetching);
        // A follower that is behind has a fetch or a response in the network, unless the leader holds its fetch. If it
        // has neither, it is not copying, although its link and its state look healthy.
        let is_idle = follower.leo < self.log_end(leader, partition)
            && self.is_quiet(leader, follower.id)
            && !self.is_batching(follower, leader, partition);
        // A fetch that is already on its way still counts, whatever has become of its sender.
        self.is_arriving(follower.id, leader)
            || (self.connects(leader, follower.id) && is_following && !is_idle)
    }

    /// Whether a follower that reaches its leader only waits to fetch again.
    fn is_backing_off(&self, follower: NodeId, leader: NodeId, partition: TopicPartition) -> bool {
        let following = self.replica(follower, partition).and_then(|replica| replica.as_follower());
        self.connects(leader, follower)
            && following
                .is_some_and(|it| it.leader == Some(leader) && matches!(it.fetch, FetchState::Delayed(_)))
    }

    /// Whether a leader has records for a follower, but holds its fetch because of `replica.fetch.min.bytes`.
    fn is_batching(&self, follower: &FollowerState, leader: NodeId, partition: TopicPartition) -> bool {
        let mut parked =
            self.broker(leader).into_iter().flat_map(|broker| broker.replicas.delayed_fetches().iter());
        follower.leo < self.log_end(leader, partition)
            && parked.any(|(_, fetch)| fetch.from == follower.id && fetch.wants(partition))
    }

    /// The next step towards an ISR without these followers, if that would be large enough.
    fn shrink(&self, leader: &LeaderState, late: NodeList, minimum: u32) -> Option<Remedy> {
        let rest = leader.isr.maximal().iter().filter(|node| !late.contains(*node)).count() as u32;
        // Removing them would only replace this obstacle with `SmallIsr`.
        if rest < minimum {
            return None;
        }
        let follower = late.first()?;
        // The controller removes an ISR member whose session expires, by default well before the lag limit. If the lag
        // limit comes first after all, the timeline's `Expiry` corrects the remedy.
        if !self.keeps_session(follower)
            && leader.isr.maximal_contains(follower)
            && !leader.isr.is_in_flight()
        {
            return self.removal(follower);
        }
        let vacancy = self.vacancy();
        // A change in flight only needs the controller's answer. Without a quorum, the lag limit would only lead to a
        // proposal that cannot be committed.
        if leader.isr.is_in_flight() || vacancy == Some(Remedy::Quorum) {
            vacancy
        } else {
            Some(Remedy::Lag(follower))
        }
    }

    fn is_cut_off(&self, node: NodeId, partition: TopicPartition) -> bool {
        if self.is_raft() {
            !self.electorate(self.members(partition)).contains(node)
        } else {
            !self.keeps_session(node)
        }
    }

    /// The next step towards a successor of this leader, if any replica could be one.
    fn succession(&self, leader: NodeId, partition: TopicPartition) -> Option<Remedy> {
        // Without a successor, the end of the session only leaves the partition leaderless, and is no remedy. A
        // restarted leader needs it anyway, because it cannot register while its old session exists.
        let is_restarted = self.broker(leader).is_some_and(|broker| !broker.accepts_connections());
        let has_successor =
            self.candidates(partition).without(leader).iter().any(|node| self.keeps_session(node));
        if is_restarted || has_successor { self.removal(leader) } else { None }
    }

    /// The replicas that a controller may elect.
    fn candidates(&self, partition: TopicPartition) -> NodeList {
        let Some(registration) = self.registration(partition) else {
            return NodeList::EMPTY;
        };
        let default = self.world.genesis.settings.unclean_leader_election_enable;
        if self.truth.is_some_and(|image| image.unclean_election_enabled(partition.topic, default)) {
            return registration.replicas;
        }
        // A controller elects from the ELR only if the ISR is empty, but fencing the leader can bring that about.
        let is_trusted = |node: &NodeId| registration.isr.contains(*node) || registration.elr.contains(*node);
        let trusted = NodeList::from_iter(registration.replicas.iter().filter(is_trusted));
        if trusted.is_empty() { registration.last_known_elr } else { trusted }
    }

    fn leaderless(&self, partition: TopicPartition) -> Status {
        if !self.members(partition).iter().any(|node| self.is_up(node)) {
            return State::Leaderless(NodeList::EMPTY).into();
        }
        let mut candidates = self.candidates(partition);
        // An empty list would claim that no replica is running.
        if candidates.is_empty() {
            candidates = self.members(partition);
        }
        // While every candidate is down, a controller could not elect one either, so its absence is not the cause.
        let is_electable = candidates.iter().any(|node| self.is_up(node));
        State::Leaderless(candidates.sorted()).until(if is_electable { self.vacancy() } else { None })
    }

    /// The assigned replicas or, if the metadata is gone, the brokers that have a log.
    fn members(&self, partition: TopicPartition) -> NodeList {
        self.registration(partition).map(|registration| registration.replicas).unwrap_or_else(|| {
            let holders =
                self.world.slots.iter().filter(|slot| slot.logs().replicas.contains_key(&partition));
            holders.map(|slot| slot.id).take(NODE_LIST_CAPACITY as usize).collect()
        })
    }

    fn raft_commit(&self, leader: NodeId, partition: TopicPartition) -> Status {
        let members = self.members(partition);
        let epoch = |node: NodeId| self.replica(node, partition).map(|replica| replica.leader_epoch);
        // A replica in a later epoch rejects this leader's entries. A response that is already on its way still counts.
        let follows = |node: &NodeId| {
            let is_ready = self.is_voting(*node, partition) && epoch(*node) <= epoch(leader);
            self.is_arriving(*node, leader) || (is_ready && self.connects(leader, *node))
        };
        let followers = NodeList::from_iter(members.without(leader).iter().filter(follows));
        let slow = NodeList::from_iter(followers.iter().filter(|node| self.is_slow(leader, *node)));
        // The leader itself completes the majority. Slow followers matter only if the others are too few for it.
        let needed = members.len() / 2;
        if followers.len() < needed {
            State::LeaderCutOff(leader).into()
        } else if followers.len() - slow.len() < needed {
            self.delay(leader, State::SlowFollowers(slow.sorted())).into()
        } else {
            State::Works.into()
        }
    }

    /// Whether a replica takes part in its Raft group. A restarted broker has to register first.
    fn is_voting(&self, node: NodeId, partition: TopicPartition) -> bool {
        self.replica(node, partition).is_some()
            && self.broker(node).is_some_and(|it| it.accepts_connections())
    }

    /// How far a Raft group is from a new leader. `status` is that of the old one, if it still believes that it leads.
    fn raft_election(&self, partition: TopicPartition, status: Option<Status>) -> Status {
        let members = self.members(partition);
        let voters = NodeList::from_iter(members.iter().filter(|node| self.is_voting(*node, partition)));
        let reached = |node: NodeId| voters.iter().filter(|other| self.connects(node, *other)).count() as u32;
        let electable = NodeList::from_iter(voters.iter().filter(|node| 2 * reached(*node) > members.len()));
        if electable.is_empty() {
            // If the running replicas would be a majority, the group only lacks those that have yet to register.
            if self.electorate(members).is_empty() {
                return State::NoMajority.into();
            }
            let restarted = members.iter().filter(|node| self.is_up(*node) && !voters.contains(*node));
            return State::Registering(NodeList::from_iter(restarted).sorted()).until(self.vacancy());
        }
        let state = status.map_or(State::Leaderless(electable.sorted()), |status| status.state);
        // This leader has its majority, and only the client cannot reach it. No election will follow.
        if matches!(state, State::Unreachable(_)) {
            return state.into();
        }
        let group = |node: NodeId| self.broker(node)?.replicas.rafts()?.group(partition);
        // A candidate keeps its role after a failed round. With no message in flight, it only waits for its timer like
        // the other replicas, and must not be reported as an election under way.
        let is_campaigning = |node: &NodeId| {
            group(*node)
                .is_some_and(|it| matches!(it.role(), RaftRole::Prospective(_) | RaftRole::Candidate(_)))
                && electable.iter().any(|other| !self.is_quiet(*node, other))
        };
        if let Some(candidate) = electable.iter().find(is_campaigning) {
            let fast = voters
                .without(candidate)
                .iter()
                .filter(|it| self.connects(candidate, *it) && !self.is_slow(candidate, *it))
                .count() as u32;
            let is_slow = fast < members.len() / 2;
            return if is_slow { State::SlowVoters(electable.sorted()) } else { State::Election(candidate) }
                .into();
        }
        let next = electable.iter().min_by_key(|node| group(*node).map(|group| group.deadline()));
        state.until(next.map(Remedy::ElectionTimer))
    }
}
