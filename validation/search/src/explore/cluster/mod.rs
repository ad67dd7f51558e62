//! A world of complete processes: the simulator's own brokers and controllers, with one partition.
//!
//! The *partition* world has a single controller, so metadata commits immediately and only its propagation to brokers
//! takes time. The *cluster* world has a quorum of controllers. The search starts once the topic exists and all brokers
//! are in sync ([`World::prelude`]). Bugs that exist in every Kafka release are disabled unless requested
//! (`KNOWN_BUGS`).
//!
//! Routine timers and messages are not explored (`policy`): registrations and heartbeats arrive immediately, brokers
//! are fenced explicitly rather than by timeout, and the controller's periodic tasks do not run on their own. `rules`
//! implements the invariants independently of the simulator's checker, which verifies each counterexample when it is
//! replayed (`replay`).
//!
//! Producers write to any broker that considers itself the leader, so a deposed leader that has not found out yet
//! receives records too. Brokers are elected in assignment order, so they are not symmetric.
//!
//! Left out: more than one partition, consumers, idempotence, controlled shutdown, unclean elections, reassignment,
//! voter changes.

mod canonical;
mod member;
mod policy;
mod replay;
mod rules;

pub use member::{Act, Member};

use super::canonical::{Names, Rules};
use super::global_state::GlobalState;
use super::replay::Played;
use super::report::Playable;
use super::walk::{Move, Walk};
use super::world::{
    BUDGETS, Budget, CRASHES, Channel, Choice, EARLY_TIMERS, Facts, Input, LOSSES, LOSSY_CRASHES, MayFire,
    Prelude, RECORDS, World,
};
use kraftscope_core::check::InvariantId;
use kraftscope_core::config::{Acks, EnableIdempotence, Semantics, Settings};
use kraftscope_core::id::{DirectoryId, LeaderEpoch, NodeId, PartitionEpoch, ReplicaKey};
use kraftscope_core::metadata::image::Image;
use kraftscope_core::node::{Loss, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::wire::Message;
use member::SharedConfig;
use rules::Ghost;
use std::sync::Arc;

/// The budget for fencing live brokers.
const FENCES: Budget = 5;
/// The budget for preferred leader elections.
const ELECTIONS: Budget = 6;
/// The budget for checks for lagging followers.
const LAGS: Budget = 7;

/// Switches for bugs that exist in every release and violate invariants within a few steps. They are off unless
/// requested, because a search would otherwise find nothing else.
pub(crate) const KNOWN_BUGS: [&str; 2] =
    ["repeated_metadata_ends_proposal", "leader_across_epochs_keeps_log_ends"];

bounds! {
    /// The size of the world, which has at most [`MAX_NODES`](super::world::MAX_NODES) nodes.
    pub struct Bounds {
        /// The number of brokers, each with a replica.
        brokers: u8 = "brokers" 1..=4;
        /// The number of controllers (at most 5 nodes in total, including brokers).
        controllers: u8 = "controllers" 1..=3;
        /// `min.insync.replicas`.
        min_isr: u32 = "min-isr" 1..=4;
        /// The highest leader epoch of the partition.
        max_leader_epoch: u32 = "max-leader-epoch" 0..=u32::MAX;
        /// The highest partition epoch.
        max_partition_epoch: u32 = "max-partition-epoch" 0..=u32::MAX;
        /// The highest epoch of the metadata quorum.
        max_epoch: u32 = "max-epoch" 0..=u32::MAX;
        /// The maximum number of lost messages.
        losses: u8 = "losses" 0..=100, LOSSES;
        /// The maximum number of timers that fire while messages are in flight.
        haste: u8 = "haste" 0..=100, EARLY_TIMERS;
        /// The maximum number of crashes that keep the page cache.
        crashes: u8 = "crashes" 0..=100, CRASHES;
        /// The maximum number of crashes that lose unflushed data.
        lossy_crashes: u8 = "lossy-crashes" 0..=100, LOSSY_CRASHES;
        /// The number of records written.
        records: u8 = "records" 0..=8, RECORDS;
        /// The maximum number of times a live broker is fenced.
        fences: u8 = "fences" 0..=100, FENCES;
        /// The maximum number of preferred leader elections.
        elections: u8 = "elections" 0..=100, ELECTIONS;
        /// The maximum number of ISR checks that find a lagging follower.
        lags: u8 = "lags" 0..=100, LAGS;
        /// 1 to produce with acks=all, 0 for acks=1.
        acks_all: bool = "acks-all" 0..=1;
        /// 1 to delay brokers' requests as well as the responses.
        slow_requests: bool = "slow-requests" 0..=1;
        /// 1 to keep the known bugs that exist in every Kafka release.
        known_holes: bool = "known-holes" 0..=1;
    }
}

impl Bounds {
    /// One partition with three replicas, two records, leader epochs 0 to 2 and no crashes: the size used for the
    /// published abstract models.
    pub const PARTITION: Bounds = Bounds {
        brokers: 3,
        controllers: 1,
        min_isr: 1,
        max_leader_epoch: 2,
        max_partition_epoch: 3,
        max_epoch: 1,
        losses: 0,
        haste: 0,
        crashes: 0,
        lossy_crashes: 0,
        records: 2,
        fences: 1,
        elections: 1,
        lags: 1,
        acks_all: false,
        slow_requests: false,
        known_holes: false,
    };
    /// Three brokers that can crash, two of which must have a record before it is acknowledged.
    pub const CLUSTER: Bounds = Bounds {
        min_isr: 2,
        max_partition_epoch: 5,
        lossy_crashes: 1,
        records: 1,
        elections: 0,
        lags: 0,
        acks_all: true,
        ..Bounds::PARTITION
    };
}

/// A world of brokers and controllers with one partition.
#[derive(Clone, Debug)]
pub struct ClusterWorld {
    bounds: Bounds,
    common: SharedConfig,
    ids: Vec<NodeId>,
}

impl ClusterWorld {
    /// Creates a cluster that has never run. Regardless of `settings`, metadata is appended immediately, the voter set
    /// is static, and failed fetches are retried without backoff.
    pub fn new(bounds: Bounds, settings: &Settings) -> ClusterWorld {
        let mut settings = Settings {
            controller_quorum_append_linger: Span::ZERO,
            replica_fetch_backoff: Span::ZERO,
            linger: Span::ZERO,
            enable_idempotence: EnableIdempotence::Explicit(false),
            min_insync_replicas: bounds.min_isr,
            unclean_leader_election_enable: false,
            ..*settings
        };
        settings.features.kraft_version_1 = false;
        // A path has no real times, so no record may reach the disk merely by ageing while it is replayed.
        settings.set_semantics(Semantics::V0_1);
        if !bounds.known_holes {
            for name in KNOWN_BUGS {
                let known = settings.features.set(name, "off");
                debug_assert_eq!(known, Ok(()), "{name}");
            }
        }
        let controllers: Vec<NodeId> = (1..=u16::from(bounds.controllers)).map(NodeId::controller).collect();
        let key = |&id: &NodeId| ReplicaKey { id, directory: DirectoryId::first_of(id) };
        let common = SharedConfig {
            settings: Arc::new(settings),
            acks: if bounds.acks_all { Acks::All } else { Acks::One },
            voters: controllers.iter().map(key).collect(),
            controllers: controllers.iter().copied().collect(),
        };
        let brokers = (1..=u16::from(bounds.brokers)).map(NodeId::broker);
        ClusterWorld { bounds, common, ids: controllers.into_iter().chain(brokers).collect() }
    }

    /// The bounds of this world.
    pub(crate) const fn bounds(&self) -> &Bounds {
        &self.bounds
    }

    /// The settings in effect.
    pub(crate) fn settings(&self) -> &Settings {
        &self.common.settings
    }

    fn is_inside(&self, member: &Member) -> bool {
        let Some(controller) = member.controller() else { return true };
        let small = |image: &Image| {
            image.partitions.values().all(|partition| {
                partition.leader_epoch <= LeaderEpoch(self.bounds.max_leader_epoch)
                    && partition.partition_epoch <= PartitionEpoch(self.bounds.max_partition_epoch)
            })
        };
        controller.quorum.epoch() <= LeaderEpoch(self.bounds.max_epoch) && small(controller.control.image())
    }
}

impl World for ClusterWorld {
    type Node = Member;
    type Act = Act;
    type Ghost = Ghost;

    fn ids(&self) -> &[NodeId] {
        &self.ids
    }

    /// Replicas are elected in assignment order, so brokers are not symmetric.
    fn symmetries(&self) -> Vec<Names> {
        vec![Names::identity()]
    }

    fn budgets(&self) -> [u8; BUDGETS] {
        self.bounds.budgets()
    }

    fn nodes(&self) -> Vec<Member> {
        self.ids.iter().map(|&id| Member::new(id)).collect()
    }

    fn ghost(&self) -> Ghost {
        Ghost::default()
    }

    fn essence(&self, member: &Member, names: &Names) -> u64 {
        // With several voters, or a crash that loses data, a node can revert to earlier metadata.
        let bounds = &self.bounds;
        let history = bounds.controllers > 1
            || (bounds.lossy_crashes > 0 && !self.settings().features.flush_before_ack);
        canonical::of(member, names, history)
    }

    fn ghost_essence(&self, ghost: &Ghost, names: &Names) -> u64 {
        super::canonical::essence(ghost, canonical::rules, names)
    }

    fn message_rules(&self) -> Rules {
        canonical::rules
    }

    fn channel(&self, message: &Message) -> Channel {
        policy::channel(message)
    }

    fn is_eager(&self, message: &Message) -> bool {
        policy::is_eager(message, self.bounds.slow_requests)
    }

    fn facts(&self, member: &Member) -> Facts {
        policy::facts(&self.ids, member)
    }

    fn is_dead(&self, member: &Member, request: &Message) -> bool {
        self.settings().features.fetch_checks_leader_epoch && policy::is_dead(member, request)
    }

    fn may_fire(&self, member: &Member, timer: Timer) -> MayFire {
        policy::may_fire(&self.common.controllers, member, timer)
    }

    fn parking_timer(&self, member: &Member, from: NodeId, channel: Channel) -> Option<Timer> {
        policy::parking_timer(member, from, channel)
    }

    fn has_news(&self, member: &Member, peer: &Member) -> bool {
        policy::has_news(member, peer)
    }

    fn choices(&self, members: &[&Member], spent: &[u8; BUDGETS], visit: &mut dyn FnMut(Choice<Act>)) {
        policy::choices(members, spent, visit);
    }

    fn prelude(&self, members: &[&Member]) -> Option<Prelude<Act>> {
        policy::prelude(&self.bounds, members)
    }

    fn step(&self, member: &mut Member, input: Input<Act>, out: &mut Out) -> bool {
        member.step(input, &self.common, out);
        self.is_inside(member)
    }

    fn exit(&self, member: &mut Member) {
        member.crash(Loss::Nothing, false);
    }

    fn judge_step(&self, before: &Member, after: &Member, notes: &[Note]) -> (u64, u64) {
        (rules::of_step(before, after, notes, self.settings()), rules::shown(after, notes))
    }

    fn learn(&self, ghost: &mut Ghost, before: &Member, after: &Member) -> u64 {
        ghost.learn(before, after, self.settings(), &self.bounds)
    }

    fn judge_pair(&self, one: &Member, other: &Member) -> u64 {
        rules::of_pair(one, other)
    }

    fn judge_all(&self, ghost: &Ghost, members: &[&Member]) -> u64 {
        rules::of_all(ghost, members, self.settings(), &self.bounds)
    }
}

impl Playable for ClusterWorld {
    const PROMISES: &'static [InvariantId] = rules::PROMISES;
    const WITNESSES: &'static [&'static str] = rules::WITNESSES;

    fn must_show(&self) -> u64 {
        rules::expected(&self.bounds, self.settings())
    }

    fn play(walk: &Walk<ClusterWorld>, path: &[(Option<Move>, GlobalState)]) -> Option<Played> {
        replay::replay(walk, path)
    }
}
