//! Deadlines for the liveness goals of a healed cluster, and the state needed to track them.
//!
//! A deadline starts at the healing and again at the probe. It also restarts whenever every goal up to its own has been
//! reached, and whenever the number of records left to replicate or read hits a new low since the last write. A
//! follower that fetches one record per intercontinental round trip is slow, not stuck.
//!
//! Invariant: a livelocked cluster still misses a deadline. Writes eventually stop, the backlog can then reach a new
//! low only finitely often, and the deadline of the last stage in the cycle keeps running.

use crate::converge::{Goal, broker, leader_for_clients};
use crate::heal::Core;
use kraftscope_core::id::{NodeId, NodeList, Offset, Text, TopicId, TopicPartition};
use kraftscope_core::note::{ChangeReason, Note};
use kraftscope_core::process::Process;
use kraftscope_core::record::{PartitionRegistration, TopicConfig};
use kraftscope_core::replication::LeaderState;
use kraftscope_core::scenario::truth;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::World;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The number of stages in which goals are reached: quorum, brokers, partitions, clients.
const STAGES: usize = 4;
const PARTITIONS: usize = 2;
const CLIENTS: usize = 3;

const fn stage(goal: Goal) -> usize {
    match goal {
        Goal::V1 | Goal::V3 | Goal::V14 => 0,
        Goal::V5 | Goal::V6 | Goal::V16 => 1,
        Goal::V7 | Goal::V8 | Goal::V9 | Goal::V12 | Goal::V13 | Goal::V15 => PARTITIONS,
        Goal::V10 | Goal::V18 | Goal::C14 => CLIENTS,
    }
}

/// How long committed metadata may take to reach a broker, allowing for intercontinental latency and for the high
/// watermark lagging an append by up to one fetch.
const MAX_METADATA_DELAY: Span = Span::secs(2);

/// The liveness deadlines of one healed cluster.
#[derive(Clone, Debug, Default)]
pub struct LivenessDeadlines {
    /// When the wait for each stage started.
    since: [Time; STAGES],
    /// The backlog of each partition when it last had a leader.
    work: BTreeMap<TopicPartition, PartitionBacklog>,
    isrs: BTreeMap<TopicPartition, ObservedIsr>,
    /// The committed metadata end offset at each recent check.
    ends: VecDeque<(Time, Offset)>,
    /// When each topic's `min.insync.replicas` was last set, and to what.
    min_isr_set: BTreeMap<TopicId, (Time, u32)>,
    /// The partitions whose high watermark froze, since their last ISR change, under a minimum that had been lowered.
    frozen_by_old_minimum: BTreeSet<TopicPartition>,
    /// The groups in which a static member was replaced since their last rebalance.
    pub(crate) groups_with_replacement: BTreeSet<Text>,
}

/// A backlog of records to replicate or read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Backlog {
    /// The highest total seen so far.
    all: u64,
    /// The fewest records remaining since the total last grew.
    left: u64,
}

/// The records that a partition's followers still have to replicate and its consumers still have to read.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct PartitionBacklog {
    copy: Backlog,
    read: Backlog,
}

/// The last observed ISR of a partition.
#[derive(Clone, Debug, Default)]
struct ObservedIsr {
    isr: NodeList,
    /// When this ISR was first observed.
    since: Time,
    /// The replicas that the controller removed, and when, because they were fenced, shutting down or reassigned.
    /// Leaders stop waiting for them until they are unfenced.
    expelled: Vec<(NodeId, Time)>,
}

impl LivenessDeadlines {
    /// Restarts all deadlines.
    pub(crate) fn begin(&mut self, now: Time) {
        self.since = [now; STAGES];
        self.ends.clear();
        self.work.clear();
    }

    /// Records the notes of a step. This is also called during the storm.
    pub fn hear(&mut self, notes: &[Note], now: Time) {
        for note in notes {
            match *note {
                Note::IsrChanged { partition, old, new, reason, .. } => {
                    self.isrs.entry(partition).or_default().change(old, new, reason, now);
                    self.frozen_by_old_minimum.remove(&partition);
                }
                // An unfenced broker may rejoin, and a leader that missed the fencing still waits for it.
                Note::BrokerUnfenced { broker } => {
                    self.isrs.values_mut().for_each(|seen| seen.expelled.retain(|(id, _)| *id != broker));
                }
                Note::TopicConfigured { topic, key: TopicConfig::MinInsyncReplicas, value } => {
                    self.min_isr_set.insert(topic, (now, value as u32));
                }
                Note::StaticMemberReplaced { group, .. } => {
                    self.groups_with_replacement.insert(group);
                }
                Note::GenerationBegan { group, .. } => {
                    self.groups_with_replacement.remove(&group);
                }
                Note::HighWatermarkFrozen { partition, min_isr, .. } => {
                    let set = self.min_isr_set.get(&partition.topic);
                    if set.is_some_and(|&(_, value)| value < min_isr) {
                        self.frozen_by_old_minimum.insert(partition);
                    } else {
                        self.frozen_by_old_minimum.remove(&partition);
                    }
                }
                _ => {}
            }
        }
    }

    /// Like [`Self::hear`], and also notices a leader that judges its new ISR by a minimum that has been lowered. Its
    /// high watermark was frozen already, so no note says so.
    pub(crate) fn observe(&mut self, sim: &Sim, step: &Step) {
        self.hear(&step.notes, sim.now());
        for note in &step.notes {
            if let Note::IsrChangeAccepted { partition, isr, .. } = *note
                && let Some(&(_, minimum)) = self.min_isr_set.get(&partition.topic)
                && let Some(leader) = step.node.and_then(|node| broker(sim.world(), node))
                && (minimum..sim.world().genesis.effective_min_isr(&leader.image, partition))
                    .contains(&isr.len())
            {
                self.frozen_by_old_minimum.insert(partition);
            }
        }
    }

    /// Observes the cluster's progress. Call this before checking the goals.
    pub(crate) fn look(&mut self, sim: &Sim, core: &Core) {
        let Some(image) = truth(sim) else { return };
        self.hear_end(sim);
        for (&id, found) in &image.partitions {
            let seen = self
                .isrs
                .entry(id)
                .or_insert_with(|| ObservedIsr { isr: found.isr, ..ObservedIsr::default() });
            if seen.isr != found.isr {
                seen.isr = found.isr;
                seen.since = sim.now();
            }
        }
        for (id, found) in &image.partitions {
            // Without a leader the backlog is unknown, which is not the same as empty.
            if let Some(now) = partition_backlog(sim.world(), core, *id, found) {
                let seen = self.work.entry(*id).or_default();
                if seen.copy.record_progress(now.copy) {
                    self.since[PARTITIONS..].fill(sim.now());
                }
                if seen.read.record_progress(now.read) {
                    self.since[CLIENTS] = sim.now();
                }
            }
        }
    }

    fn hear_end(&mut self, sim: &Sim) {
        let controller = sim.world().active_controller().and_then(|id| sim.world().process(id)?.quorum());
        let end = controller.and_then(|quorum| quorum.high_watermark()).unwrap_or_default();
        self.ends.push_back((sim.now(), end));
        while self.ends.get(1).is_some_and(|&(then, _)| then + MAX_METADATA_DELAY <= sim.now()) {
            self.ends.pop_front();
        }
    }

    /// The metadata offset that every broker must have reached by now. If partitions change constantly (a follower that
    /// replicates one record per round trip keeps joining and leaving the ISR), no broker is ever fully caught up.
    pub(crate) fn known_by_now(&self, now: Time) -> Option<Offset> {
        self.ends.front().filter(|&&(then, _)| then + MAX_METADATA_DELAY <= now).map(|&(_, end)| end)
    }

    /// Whether `goal`, the first unreached goal, has missed its deadline.
    pub(crate) fn is_late(&mut self, goal: Goal, sim: &Sim) -> bool {
        self.since[..stage(goal)].fill(sim.now());
        sim.now().since(self.since[stage(goal)]) > goal.limit(sim)
    }

    /// Whether this leader's high watermark may stay below its log end offset indefinitely. Kafka only recomputes it on
    /// an append, when a follower makes progress, or when the ISR changes (`Partition.maybeIncrementLeaderHW`). Two
    /// conditions that hold it back can end without any of those, so that it stays put until the next write:
    ///
    /// - The leader was waiting for a recently caught-up replica outside the ISR, and that replica died. This is
    ///   assumed if such a replica was within the lag limit when the ISR last changed and the controller has not
    ///   removed it since; leaders do not wait for fenced replicas. A proposal to remove a lagging replica may be
    ///   accepted after it has caught up again.
    /// - The ISR was too small (KIP-966), and `min.insync.replicas` was then lowered. A leader that learns of both at
    ///   once applies them in this order, whichever came first (`BrokerMetadataPublisher.onMetadataUpdate`).
    pub(crate) fn stands_still(
        &self,
        id: TopicPartition,
        leader: &LeaderState,
        end: Offset,
        max_lag: Span,
    ) -> bool {
        let Some(seen) = self.isrs.get(&id) else { return false };
        let eased = self.min_isr_set.get(&id.topic).is_some_and(|&(when, _)| when >= seen.since)
            || self.frozen_by_old_minimum.contains(&id);
        let waits = leader.followers.iter().any(|follower| {
            let in_time = |then: Time| then + max_lag >= seen.since && then >= seen.expelled_at(follower.id);
            !leader.isr.maximal_contains(follower.id)
                && follower.leo.is_some_and(|leo| leo < end)
                && follower.last_caught_up.is_some_and(in_time)
        });
        waits || (leader.frozen && eased)
    }
}

impl ObservedIsr {
    fn change(&mut self, old: NodeList, new: NodeList, reason: ChangeReason, now: Time) {
        if reason != ChangeReason::AlterPartition {
            self.expelled.extend(old.iter().filter(|&id| !new.contains(id)).map(|id| (id, now)));
        }
        self.isr = new;
        self.since = now;
    }

    /// When the controller last removed this broker from the ISR, or time zero if it never did.
    fn expelled_at(&self, broker: NodeId) -> Time {
        self.expelled.iter().rev().find(|(id, _)| *id == broker).map_or(Time::ZERO, |&(_, when)| when)
    }
}

impl Backlog {
    /// Updates the backlog. Returns whether the total reached a new high or the remainder decreased.
    fn record_progress(&mut self, now: Backlog) -> bool {
        let better = now.all > self.all || now.left < self.left;
        if better {
            *self = Backlog { all: self.all.max(now.all), left: now.left };
        }
        better
    }
}

/// The backlog of the followers and consumers in the core, or `None` if there is no running leader.
fn partition_backlog(
    world: &World,
    core: &Core,
    id: TopicPartition,
    found: &PartitionRegistration,
) -> Option<PartitionBacklog> {
    let mut todo = PartitionBacklog::default();
    let leader = leader_for_clients(world, core, id, found)?;
    let replicas = &broker(world, leader)?.replicas;
    let hw = replicas.partition(id)?.hw;
    let end = replicas.disk.replicas.get(&id).map_or(Offset(0), |replica| replica.leo());
    for follower in found.replicas.iter().filter(|&id| id != leader && core.has(id)) {
        let its = broker(world, follower).and_then(|broker| broker.replicas.disk.replicas.get(&id));
        todo.copy.all += end.0;
        todo.copy.left += end.0.saturating_sub(its.map_or(0, |replica| replica.leo().0));
    }
    for slot in &world.slots {
        let Some(Process::Consumer(consumer)) = &slot.process else { continue };
        if consumer.membership.as_ref().is_some_and(|group| !group.owned.contains(&id)) {
            continue;
        }
        let position = consumer.positions.get(&id).and_then(|position| position.offset);
        todo.read.all += hw.0;
        todo.read.left += hw.0.saturating_sub(position.unwrap_or_default().0);
    }
    Some(todo)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::support::{act, aged, pass};
    use kraftscope_core::node::Loss;
    use kraftscope_core::replication::FollowerState;
    use kraftscope_core::world::action::Action;
    use kraftscope_core::world::genesis::Genesis;

    /// A stable, ten-second-old default cluster whose first partition had brokers 1 to 3 in its ISR.
    fn settled() -> (Sim, TopicPartition, LivenessDeadlines) {
        let sim = aged(Genesis::default(), Span::secs(10));
        let mut deadlines = LivenessDeadlines::default();
        deadlines.begin(sim.now());
        deadlines.look(&sim, &Core::default());
        let id = *truth(&sim).expect("a controller is active").partitions.keys().next().expect("a partition");
        (sim, id, deadlines)
    }

    fn everybody(sim: &Sim) -> Core {
        Core { members: sim.world().genesis.broker_ids().collect(), dead: Vec::new() }
    }

    #[test]
    fn a_goal_is_late_when_its_deadline_passes_without_progress() {
        let (sim, id, mut deadlines) = settled();
        assert!(!deadlines.is_late(Goal::V8, &sim));
        deadlines.since[PARTITIONS] = Time::ZERO;
        assert!(!deadlines.is_late(Goal::V8, &sim), "ten seconds is within the deadline");
        let mut later = sim.clone();
        pass(&mut later, Span::secs(390));
        assert!(deadlines.clone().is_late(Goal::V8, &later));
        assert!(deadlines.clone().is_late(Goal::V1, &later));
        deadlines.work.entry(id).or_default().copy = Backlog { all: u64::MAX, left: u64::MAX };
        deadlines.look(&later, &everybody(&later));
        assert!(!deadlines.is_late(Goal::V8, &later), "the backlog has shrunk");
    }

    /// With a very slow follower, the backlog seen while there is no leader says nothing about the backlog once the
    /// leader returns.
    #[test]
    fn a_leaderless_partition_does_not_count_as_replicated() {
        let (sim, id, mut deadlines) = settled();
        let core = everybody(&sim);
        let leader =
            truth(&sim).and_then(|image| image.partitions[&id].leader).expect("the partition has a leader");
        let slow = Backlog { all: u64::MAX, left: 5 };
        deadlines.work.entry(id).or_default().copy = slow;
        let mut away = sim.clone();
        act(&mut away, Action::Crash(leader, Loss::Nothing));
        deadlines.look(&away, &core);
        assert_eq!(deadlines.work[&id].copy, slow, "the partition's leader is down");
        deadlines.look(&sim, &core);
        assert_eq!(deadlines.work[&id].copy, Backlog { left: 0, ..slow }, "the followers are caught up");
    }

    #[test]
    fn a_broker_must_know_what_was_committed_two_seconds_ago() {
        let (sim, _, mut deadlines) = settled();
        let end = deadlines.ends[0].1;
        assert_eq!(deadlines.known_by_now(sim.now()), None, "the record was only just committed");
        let mut later = sim.clone();
        pass(&mut later, MAX_METADATA_DELAY);
        deadlines.look(&later, &Core::default());
        assert_eq!(deadlines.known_by_now(later.now()), Some(end));
        deadlines.begin(later.now());
        assert_eq!(deadlines.known_by_now(later.now()), None);
    }

    #[test]
    fn reaching_a_goal_restarts_its_deadline() {
        let (sim, _, mut deadlines) = settled();
        deadlines.since = [Time::ZERO; STAGES];
        let _ = deadlines.is_late(Goal::C14, &sim);
        assert_eq!(deadlines.since, [sim.now(), sim.now(), sim.now(), Time::ZERO]);
    }

    /// Source: `Partition.maybeIncrementLeaderHW`, KAFKA-13091.
    #[test]
    fn a_high_watermark_may_wait_for_a_dead_replica_only_outside_the_isr() {
        let (sim, id, mut deadlines) = settled();
        let leader =
            truth(&sim).and_then(|image| image.partitions[&id].leader).expect("the partition has a leader");
        let found = broker(sim.world(), leader).and_then(|broker| broker.replicas.partition(id));
        let mut state =
            found.and_then(|partition| partition.as_leader()).expect("the node is the leader").clone();
        let end = Offset(u64::MAX);
        let lag = Span::secs(30);
        assert!(!deadlines.stands_still(id, &state, end, lag), "all replicas are in the ISR");
        let alone: NodeList = [leader].into_iter().collect();
        state.isr = kraftscope_core::replication::IsrState::Committed { isr: alone };
        assert!(
            deadlines.stands_still(id, &state, end, lag),
            "the replica left the ISR before the first observation"
        );
        let before = state.followers.iter().map(|follower| follower.id).chain([leader]).collect();
        let seen = deadlines.isrs.get_mut(&id).expect("the ISR was observed");
        let mut fenced = seen.clone();
        seen.change(before, alone, ChangeReason::AlterPartition, Time(11_000_000));
        fenced.change(before, alone, ChangeReason::Fenced, Time(11_000_000));
        assert!(
            deadlines.stands_still(id, &state, end, lag),
            "the replica was within the lag limit when it was removed"
        );
        assert!(
            !deadlines.stands_still(id, &state, end, Span::millis(100)),
            "the replica exceeded the lag limit"
        );
        deadlines.isrs.insert(id, fenced);
        assert!(!deadlines.stands_still(id, &state, end, lag), "a leader does not wait for a fenced replica");
        let unfenced = |follower: &FollowerState| Note::BrokerUnfenced { broker: follower.id };
        let back: Vec<Note> = state.followers.iter().map(unfenced).collect();
        deadlines.hear(&back, Time(12_000_000));
        assert!(
            deadlines.stands_still(id, &state, end, lag),
            "the replica is back and was recently caught up"
        );
    }

    /// Source: `Partition.maybeIncrementLeaderHW` (KIP-966) is not called when a topic is reconfigured.
    #[test]
    fn a_high_watermark_may_stay_frozen_only_when_the_minimum_was_lowered() {
        let (sim, id, mut deadlines) = settled();
        let leader =
            truth(&sim).and_then(|image| image.partitions[&id].leader).expect("the partition has a leader");
        let found = broker(sim.world(), leader).and_then(|broker| broker.replicas.partition(id));
        let mut state =
            found.and_then(|partition| partition.as_leader()).expect("the node is the leader").clone();
        state.frozen = true;
        let end = Offset(u64::MAX);
        let lag = Span::secs(30);
        let isr = deadlines.isrs[&id].isr;
        let seen = deadlines.isrs.get_mut(&id).expect("the ISR was observed");
        seen.change(isr, isr, ChangeReason::AlterPartition, Time(11_000_000));
        assert!(!deadlines.stands_still(id, &state, end, lag), "the ISR has changed since");
        let key = TopicConfig::MinInsyncReplicas;
        deadlines.hear(&[Note::TopicConfigured { topic: id.topic, key, value: 1 }], Time(12_000_000));
        assert!(deadlines.stands_still(id, &state, end, lag));
        state.frozen = false;
        assert!(!deadlines.stands_still(id, &state, end, lag), "nothing blocks the high watermark");
    }

    /// Source: `TopicConfigHandler.processConfigChanges` does not recompute the high watermark.
    #[test]
    fn a_high_watermark_may_stay_frozen_if_its_leader_learns_of_the_minimum_after_the_isr_grew() {
        let text = include_str!("../tests/runs/minimum-learned-late.txt");
        let history = kraftscope_core::history::History::from_text(text).expect("a scenario");
        let id = history.names().partition("orders-0").expect("a partition");
        let mut sim = history.sim().clone();
        let mut deadlines = LivenessDeadlines::default();
        for logged in history.notes(0..u64::MAX) {
            deadlines.hear(&[logged.note], logged.time);
        }
        let mut step = Step::default();
        while sim.now() < history.now() + Span::secs(3) && sim.step_into(&mut step) {
            deadlines.observe(&sim, &step);
        }
        let found = broker(sim.world(), NodeId::broker(1)).and_then(|broker| broker.replicas.partition(id));
        let state = found.and_then(|partition| partition.as_leader()).expect("broker 1 leads");
        assert_eq!(state.isr.committed().len(), 2);
        assert!(deadlines.stands_still(id, state, Offset(1), Span::ZERO));
    }

    /// Source: `BrokerMetadataPublisher.onMetadataUpdate` applies partition changes before topic configurations.
    #[test]
    fn a_high_watermark_may_freeze_under_a_minimum_that_was_just_lowered() {
        let (sim, id, mut deadlines) = settled();
        let leader =
            truth(&sim).and_then(|image| image.partitions[&id].leader).expect("the partition has a leader");
        let found = broker(sim.world(), leader).and_then(|broker| broker.replicas.partition(id));
        let mut state =
            found.and_then(|partition| partition.as_leader()).expect("the node is the leader").clone();
        state.frozen = true;
        let key = TopicConfig::MinInsyncReplicas;
        deadlines.hear(&[Note::TopicConfigured { topic: id.topic, key, value: 2 }], Time(11_000_000));
        let isr = deadlines.isrs[&id].isr;
        let changed = || Note::IsrChanged {
            partition: id,
            old: isr,
            new: isr,
            partition_epoch: Default::default(),
            reason: ChangeReason::Fenced,
        };
        let frozen = |min_isr| Note::HighWatermarkFrozen { partition: id, isr, min_isr };
        let mut stands_after = |note: Note| {
            deadlines.hear(&[note], Time(12_000_000));
            deadlines.stands_still(id, &state, Offset(u64::MAX), Span::secs(30))
        };
        assert!(!stands_after(changed()));
        assert!(!stands_after(frozen(2)), "the leader used the current minimum");
        assert!(stands_after(frozen(3)));
        assert!(!stands_after(changed()), "the ISR has changed since");
    }
}
