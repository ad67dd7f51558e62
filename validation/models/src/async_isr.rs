//! A model of asynchronous ISR changes: the leader proposes, the controller decides, and the leader learns the result
//! later.
//!
//! Replica 0 is always the leader, and versions take the place of epochs. Until the leader learns the result, its high
//! watermark must wait for both the ISR it knows and every member of the ISR it proposed (KIP-497's maximal ISR).
//! [`AsyncIsr::without_pending`] is a mutant that counts only the known ISR.
//!
//! Requests form a set, so they can be lost, delayed or answered twice. The bounds work like a TLC state constraint:
//! states outside them are not counted.
//!
//! Source: AsyncIsr.tla.

use crate::explore::Model;
use crate::replicas::{Replica, ReplicaSet, contains, members};
use crate::seen::fold;
use alloc::format;
use alloc::string::String;

/// The leader, which never changes.
pub(crate) const LEADER: Replica = 0;
/// The maximum number of replicas in a state.
pub(crate) const MAX_REPLICAS: u32 = 6;
/// The maximum number of versions in a state. Versions start at 0.
pub(crate) const MAX_VERSIONS: u32 = 8;

/// The bit for `ValidHighWatermark`: every member of the controller's ISR has all records below the high watermark.
pub(crate) const VALID_HIGH_WATERMARK: u32 = 0;

/// The model and its bounds.
#[derive(Clone, Copy, Debug)]
pub struct AsyncIsr {
    replicas: u32,
    max_offset: u8,
    max_version: u8,
    pending_counts: bool,
}

impl AsyncIsr {
    /// Creates a model with `replicas` replicas, offsets up to `max_offset` and versions up to `max_version`. The error
    /// names the bound that is out of range.
    pub fn new(replicas: u32, max_offset: u32, max_version: u32) -> Result<Self, String> {
        if !(1..=MAX_REPLICAS).contains(&replicas) {
            return Err(format!("async-isr: replicas must be between 1 and {MAX_REPLICAS}, got {replicas}"));
        }
        if max_version >= MAX_VERSIONS {
            let max = MAX_VERSIONS - 1;
            return Err(format!("async-isr: versions must be between 0 and {max}, got {max_version}"));
        }
        let Ok(offset) = u8::try_from(max_offset) else {
            return Err(format!("async-isr: offsets must be between 0 and 255, got {max_offset}"));
        };
        Ok(Self { replicas, max_offset: offset, max_version: max_version as u8, pending_counts: true })
    }

    /// Returns the mutant in which the high watermark does not wait for pending ISR members.
    pub const fn without_pending(self) -> Self {
        Self { pending_counts: false, ..self }
    }

    /// The lowest log end offset among the replicas that the leader waits for.
    fn high_watermark(&self, state: &State) -> u8 {
        let pending = if self.pending_counts { state.pending_isr } else { 0 };
        let ends = members(u32::from(state.leader_isr | pending));
        ends.map(|member| state.offsets[usize::from(member)]).min().unwrap_or(0)
    }

    fn controller_steps(&self, state: &State, visit: &mut impl FnMut(Action, State)) {
        if state.version >= self.max_version {
            return;
        }
        let decided = |isr: u8| {
            let mut next = *state;
            next.version += 1;
            next.isr = isr;
            next.updates[usize::from(next.version)] = isr + 1;
            next
        };
        for replica in members(u32::from(state.isr)).filter(|&replica| replica != LEADER) {
            visit(Action::ControllerShrinkIsr { replica }, decided(state.isr & !(1 << replica)));
        }
        for isr in state.asked_for(state.version) {
            visit(Action::ControllerHandleRequest { isr: u32::from(isr) }, decided(isr));
        }
    }

    fn leader_steps(&self, state: &State, visit: &mut impl FnMut(Action, State)) {
        let high_watermark = self.high_watermark(state);
        for replica in 0..self.replicas as Replica {
            if contains(u32::from(state.leader_isr), replica) {
                if replica != LEADER {
                    let next = state.ask_for(state.leader_isr & !(1 << replica));
                    visit(Action::LeaderRequestShrinkIsr { replica }, next);
                }
            } else if state.offsets[usize::from(replica)] >= high_watermark {
                let next = state.ask_for(state.leader_isr | 1 << replica);
                visit(Action::LeaderRequestExpandIsr { replica }, next);
            }
        }
        for version in state.leader_version + 1..=state.version {
            let mut next = *state;
            next.leader_isr = state.updates[usize::from(version)] - 1;
            next.leader_version = version;
            next.pending_isr = 0;
            next.pending_version = 0;
            visit(Action::LeaderHandleUpdate { version: u32::from(version) }, next);
        }
    }

    fn log_steps(&self, state: &State, visit: &mut impl FnMut(Action, State)) {
        for replica in 0..self.replicas as Replica {
            let end = state.offsets[usize::from(replica)];
            let mut next = *state;
            next.offsets[usize::from(replica)] = end.wrapping_add(1);
            if replica == LEADER {
                if end < self.max_offset {
                    visit(Action::LeaderWrite, next);
                }
            } else if end < state.offsets[usize::from(LEADER)] {
                visit(Action::FollowerReplicate { replica }, next);
            }
        }
    }
}

/// A state of the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct State {
    /// The controller's ISR.
    isr: u8,
    /// The controller's version.
    version: u8,
    /// The ISR that the controller published for each version, plus one; 0 means none.
    updates: [u8; MAX_VERSIONS as usize],
    /// The ISRs that the leader proposed in each version. The bit index is `isr / 2`, since the leader is always a
    /// member.
    requests: [u32; MAX_VERSIONS as usize],
    leader_isr: u8,
    leader_version: u8,
    /// The union of the ISRs that the leader has proposed since its last update.
    pending_isr: u8,
    /// The version of `pending_isr`, plus one; 0 means none.
    pending_version: u8,
    /// The log end offset of each replica.
    offsets: [u8; MAX_REPLICAS as usize],
}

impl State {
    fn asked_for(&self, version: u8) -> impl Iterator<Item = u8> + use<> {
        let asked = self.requests[usize::from(version)];
        (0..32u8).filter(move |bit| asked & (1 << bit) != 0).map(|bit| bit << 1 | 1)
    }

    fn ask_for(&self, isr: u8) -> Self {
        let mut next = *self;
        next.requests[usize::from(self.leader_version)] |= 1 << (isr >> 1);
        next.pending_isr |= isr;
        next.pending_version = self.leader_version + 1;
        next
    }

    /// The controller's ISR and version.
    pub(crate) fn controller(&self) -> (ReplicaSet, u32) {
        (u32::from(self.isr), u32::from(self.version))
    }

    /// The leader's ISR, version and pending ISR.
    pub(crate) fn leader(&self) -> (ReplicaSet, u32, ReplicaSet) {
        (u32::from(self.leader_isr), u32::from(self.leader_version), u32::from(self.pending_isr))
    }

    /// The log end offset of `replica`.
    pub(crate) fn end(&self, replica: Replica) -> u32 {
        u32::from(self.offsets[usize::from(replica)])
    }
}

/// A transition of the model.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// The controller removes a failed replica from the ISR.
    ControllerShrinkIsr {
        /// The replica to remove.
        replica: Replica,
    },
    /// The controller accepts a request that matches its current version.
    ControllerHandleRequest {
        /// The proposed ISR.
        isr: ReplicaSet,
    },
    /// The leader proposes to remove an ISR member.
    LeaderRequestShrinkIsr {
        /// The replica to remove.
        replica: Replica,
    },
    /// The leader proposes to add a replica that has reached the high watermark.
    LeaderRequestExpandIsr {
        /// The replica to add.
        replica: Replica,
    },
    /// The leader receives a newer version.
    LeaderHandleUpdate {
        /// The version received.
        version: u32,
    },
    /// The leader appends a record.
    LeaderWrite,
    /// A follower replicates a record.
    FollowerReplicate {
        /// The follower.
        replica: Replica,
    },
}

impl Model for AsyncIsr {
    type State = State;
    type Action = Action;

    fn initial(&self) -> State {
        let everyone = ((1u32 << self.replicas) - 1) as u8;
        State {
            isr: everyone,
            version: 0,
            updates: [0; MAX_VERSIONS as usize],
            requests: [0; MAX_VERSIONS as usize],
            leader_isr: everyone,
            leader_version: 0,
            pending_isr: 0,
            pending_version: 0,
            offsets: [0; MAX_REPLICAS as usize],
        }
    }

    fn fingerprint(&self, state: &State) -> u64 {
        let hash = [
            [state.isr, state.version, state.leader_isr, state.leader_version],
            [state.pending_isr, state.pending_version, state.offsets[0], state.offsets[1]],
            [state.offsets[2], state.offsets[3], state.offsets[4], state.offsets[5]],
        ]
        .into_iter()
        .fold(0, |hash, word| fold(hash, u64::from(u32::from_le_bytes(word))));
        let hash = fold(hash, u64::from_le_bytes(state.updates));
        let words = state.requests.chunks(2).map(|two| u64::from(two[0]) << 32 | u64::from(two[1]));
        words.fold(hash, fold)
    }

    fn successors(&self, state: &State, mut visit: impl FnMut(Action, State)) {
        self.controller_steps(state, &mut visit);
        self.leader_steps(state, &mut visit);
        self.log_steps(state, &mut visit);
    }

    fn broken(&self, state: &State) -> u64 {
        let high_watermark = self.high_watermark(state);
        let holds =
            members(u32::from(state.isr)).all(|member| state.offsets[usize::from(member)] >= high_watermark);
        u64::from(!holds) << VALID_HIGH_WATERMARK
    }
}
