//! The metadata quorum world, which contains only voters running the real [`kraftscope_core::kraft`] code.
//!
//! Each voter is a [`Quorum`]. Besides messages and timers, the search explores crashes (with and without losing the
//! page cache), restarts and appends. The invariants are the checker's K group, implemented independently in `rules`.
//! A clean search is thus a second opinion, and any counterexample is replayed under the checker.
//!
//! Election, fetch and check-quorum timers can fire at any time. A request times out only if it or its response was
//! lost, so a slow response is never mistaken for a lost one.
//!
//! Left out: the active controller, observers, voter changes, snapshots, resignation on demand.

pub(super) mod canonical;
mod replay;
mod rules;
mod voter;

pub use voter::{Act, Voter};

use super::canonical::{Names, Rules};
use super::global_state::GlobalState;
use super::replay::Played;
use super::report::Playable;
use super::walk::{Move, Walk};
use super::world::{
    BUDGETS, Budget, CRASHES, Channel, Choice, EARLY_TIMERS, Facts, Input, LOSSES, LOSSY_CRASHES, MAX_NODES,
    MayFire, NodeIndex, RECORDS, World,
};
use kraftscope_core::check::InvariantId;
use kraftscope_core::config::Settings;
use kraftscope_core::id::{DirectoryId, LeaderEpoch, NodeId, ReplicaKey};
use kraftscope_core::kraft::{Quorum, Role};
use kraftscope_core::node::{Loss, Out, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::time::Span;
use kraftscope_core::voters::VoterSet;
use kraftscope_core::wire::Message;
use rules::Ghost;
use std::sync::Arc;

/// The budget for replacing disks with empty ones.
const DISKS: Budget = 5;

bounds! {
    /// The size of the world.
    pub struct Bounds {
        /// The number of voters.
        voters: u8 = "voters" 1..=MAX_NODES as u32;
        /// The highest epoch that any voter may reach.
        max_epoch: u32 = "max-epoch" 0..=u32::MAX;
        /// The maximum number of lost messages.
        losses: u8 = "losses" 0..=100, LOSSES;
        /// The maximum number of timers that fire while messages are in flight.
        haste: u8 = "haste" 0..=100, EARLY_TIMERS;
        /// The maximum number of crashes that keep the page cache.
        crashes: u8 = "crashes" 0..=100, CRASHES;
        /// The maximum number of crashes that lose unflushed data.
        lossy_crashes: u8 = "lossy-crashes" 0..=100, LOSSY_CRASHES;
        /// The maximum number of voters that restart with an empty disk.
        disks: u8 = "disks" 0..=100, DISKS;
        /// The number of records written, not counting the one that starts each epoch.
        records: u8 = "records" 0..=100, RECORDS;
        /// 1 to merge states that differ only in voter IDs.
        symmetry: bool = "symmetry" 0..=1;
    }
}

impl Default for Bounds {
    fn default() -> Bounds {
        Bounds {
            voters: 3,
            max_epoch: 2,
            losses: 1,
            haste: 0,
            crashes: 1,
            lossy_crashes: 0,
            disks: 0,
            records: 0,
            symmetry: true,
        }
    }
}

/// A world of metadata quorum voters.
#[derive(Clone, Debug)]
pub struct QuorumWorld {
    bounds: Bounds,
    settings: Arc<Settings>,
    keys: VoterSet,
    ids: Vec<NodeId>,
}

impl QuorumWorld {
    /// Creates a quorum that has never run. Regardless of `settings`, records are appended immediately, the voter set
    /// is static (kraft.version 0) and ELR is off; otherwise the first active controller would write records of its
    /// own.
    pub fn new(bounds: Bounds, settings: &Settings) -> QuorumWorld {
        let ids: Vec<NodeId> = (1..=u16::from(bounds.voters)).map(NodeId::controller).collect();
        let key = |&id: &NodeId| ReplicaKey { id, directory: DirectoryId::first_of(id) };
        let mut settings = Settings { controller_quorum_append_linger: Span::ZERO, ..*settings };
        settings.features.kraft_version_1 = false;
        settings.features.elr = false;
        QuorumWorld { bounds, settings: Arc::new(settings), keys: ids.iter().map(key).collect(), ids }
    }

    /// The bounds of this world.
    pub(crate) const fn bounds(&self) -> &Bounds {
        &self.bounds
    }

    /// The settings in effect.
    pub(crate) fn settings(&self) -> &Settings {
        &self.settings
    }

    fn crash(place: NodeIndex, loss: Loss, budget: Budget) -> Choice<Act> {
        let breaks_connections = loss == Loss::Nothing;
        Choice { place, act: Act::Crash(loss), budget: Some(budget), slow: false, breaks_connections }
    }
}

/// What the network needs to know about a running quorum replica.
pub(super) fn facts_of(ids: &[NodeId], quorum: &Quorum) -> Facts {
    let mut facts = Facts { up: true, ..Facts::default() };
    for (place, &id) in ids.iter().enumerate() {
        facts.awaits[0] |= u8::from(quorum.connections().awaits(id)) << place;
    }
    for parked in quorum.parked_fetches() {
        if let Some(place) = ids.iter().position(|&id| id == parked.from) {
            facts.parked[0][place] |= 1 << parked.correlation.0;
        }
    }
    facts
}

/// A leader answers this node's parked fetch once it has something new to send. A deposed leader lets it time out.
pub(super) fn ends_parking(quorum: &Quorum, node: NodeId) -> MayFire {
    let Some(leader) = quorum.role().as_leader() else { return MayFire::Always };
    let parked = leader.parked();
    let known = (quorum.log().end(), quorum.high_watermark());
    let old = parked.iter().find(|parked| parked.from == node);
    let news = old.is_some_and(|old| (old.fetch_offset, old.high_watermark) != known);
    if news { MayFire::Always } else { MayFire::Never }
}

impl World for QuorumWorld {
    type Node = Voter;
    type Act = Act;
    type Ghost = Ghost;

    fn ids(&self) -> &[NodeId] {
        &self.ids
    }

    fn symmetries(&self) -> Vec<Names> {
        if self.bounds.symmetry { Names::all(&self.ids) } else { vec![Names::identity()] }
    }

    fn budgets(&self) -> [u8; BUDGETS] {
        self.bounds.budgets()
    }

    fn nodes(&self) -> Vec<Voter> {
        self.keys.keys().map(|key| Voter::new(key, self.keys, self.settings.clone())).collect()
    }

    fn ghost(&self) -> Ghost {
        Ghost::default()
    }

    fn essence(&self, voter: &Voter, names: &Names) -> u64 {
        canonical::of(voter, &self.ids, names)
    }

    fn ghost_essence(&self, ghost: &Ghost, names: &Names) -> u64 {
        super::canonical::essence(ghost, canonical::rules, names)
    }

    fn message_rules(&self) -> Rules {
        canonical::rules
    }

    fn facts(&self, voter: &Voter) -> Facts {
        let Some(quorum) = voter.quorum() else {
            return Facts { silent: !voter.is_powered(), ..Facts::default() };
        };
        facts_of(&self.ids, quorum)
    }

    /// A request from an epoch older than the receiver's is rejected, and no node is waiting for the rejection.
    fn is_dead(&self, voter: &Voter, request: &Message) -> bool {
        let epoch = match request {
            Message::VoteRequest(request) => request.replica_epoch,
            Message::BeginQuorumEpochRequest(request) => request.leader_epoch,
            Message::EndQuorumEpochRequest(request) => request.leader_epoch,
            Message::MetadataFetchRequest(request) => request.current_leader_epoch,
            _ => return false,
        };
        epoch < voter.disk().election.leader_epoch
    }

    /// A healthy cluster has no timeouts: a leader answers a parked fetch long before the follower's fetch timeout, and
    /// a leader that receives fetches passes its quorum check.
    fn may_fire(&self, voter: &Voter, timer: Timer) -> MayFire {
        let Some(quorum) = voter.quorum() else { return MayFire::Never };
        let parked = quorum.role().as_leader().map_or(&[][..], |leader| leader.parked());
        let others = self.ids.len() - 1;
        match (timer, quorum.role()) {
            (Timer::QuorumRequest(node), _) => MayFire::WhenLost(node, 0),
            (Timer::QuorumFetch, &Role::Follower { leader, succeeds_after: None, .. }) => {
                MayFire::UnlessParked(leader, 0)
            }
            (Timer::CheckQuorum, _) if parked.len() >= self.ids.len() / 2 => MayFire::Hastily,
            (Timer::BeginQuorumEpoch, _) if parked.len() >= others => MayFire::Never,
            (Timer::ParkedFetch(node), _) => ends_parking(quorum, node),
            _ => MayFire::Always,
        }
    }

    fn parking_timer(&self, _voter: &Voter, from: NodeId, _channel: Channel) -> Option<Timer> {
        Some(Timer::ParkedFetch(from))
    }

    fn choices(&self, voters: &[&Voter], _spent: &[u8; BUDGETS], visit: &mut dyn FnMut(Choice<Act>)) {
        for (place, voter) in voters.iter().enumerate() {
            let place = place as NodeIndex;
            let Some(quorum) = voter.quorum() else {
                let breaks_connections = !voter.is_powered();
                visit(Choice { place, act: Act::Start, budget: None, slow: true, breaks_connections });
                let act = Act::ReplaceDisk;
                let budget = Some(DISKS);
                visit(Choice { place, act, budget, slow: true, breaks_connections: false });
                continue;
            };
            visit(QuorumWorld::crash(place, Loss::Nothing, CRASHES));
            visit(QuorumWorld::crash(place, Loss::Unflushed, LOSSY_CRASHES));
            if quorum.is_leader() {
                let budget = Some(RECORDS);
                visit(Choice { place, act: Act::Append, budget, slow: false, breaks_connections: false });
            }
        }
    }

    fn step(&self, voter: &mut Voter, input: Input<Act>, out: &mut Out) -> bool {
        voter.step(input, out);
        voter.disk().election.leader_epoch <= LeaderEpoch(self.bounds.max_epoch)
    }

    fn exit(&self, voter: &mut Voter) {
        voter.crash(Loss::Nothing);
    }

    fn judge_step(&self, before: &Voter, after: &Voter, notes: &[Note]) -> (u64, u64) {
        (rules::of_step(before, after, notes), rules::shown(after, notes))
    }

    fn learn(&self, ghost: &mut Ghost, before: &Voter, after: &Voter) -> u64 {
        ghost.learn(before, after)
    }

    fn judge_pair(&self, one: &Voter, other: &Voter) -> u64 {
        rules::of_pair(one, other)
    }

    fn judge_all(&self, _ghost: &Ghost, voters: &[&Voter]) -> u64 {
        rules::of_all(voters)
    }
}

impl Playable for QuorumWorld {
    const PROMISES: &'static [InvariantId] = rules::PROMISES;
    const WITNESSES: &'static [&'static str] = rules::WITNESSES;

    fn must_show(&self) -> u64 {
        rules::expected(&self.bounds)
    }

    fn play(walk: &Walk<QuorumWorld>, path: &[(Option<Move>, GlobalState)]) -> Option<Played> {
        replay::replay(walk, path)
    }
}
