//! How the active controller was elected, and how much of its quorum is left.

use super::Account;
use super::state::{is_up, reached, voters, working_controller};
use crate::history::NoteLog;
use crate::sim::Sim;
use kraftscope_protocol::id::{LeaderEpoch, NodeId, NodeKind, NodeList};
use kraftscope_protocol::note::{Note, ResignReason, VoteRefusal};
use kraftscope_protocol::quorum::majority;

/// The latest election of a controller. With ZooKeeper, it has none of these details.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ControllerElection {
    /// The winner's epoch, and who voted for it.
    pub votes: Option<(LeaderEpoch, NodeList)>,
    /// An epoch before it in which the vote was split.
    pub split_epoch: Option<LeaderEpoch>,
    /// Another candidate, which was refused because its log was behind.
    pub behind: Option<NodeId>,
    /// The last controller that gave up its role.
    pub predecessor: Option<NodeId>,
    /// Whether that one stepped down for lack of a majority.
    pub has_resigned: bool,
}

/// The leader of a KRaft quorum, and its surroundings at the cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Majority {
    /// The active controller.
    pub leader: NodeId,
    /// The voters that it reaches, including itself.
    pub side: NodeList,
    /// A running voter that none of them reaches.
    pub apart: Option<NodeId>,
    /// A voter outside that side which has stepped down for lack of a majority.
    pub resigned: Option<NodeId>,
    /// How many more voters may fail. `None` if that depends on which ones.
    pub spare: Option<u32>,
}

impl Account<'_> {
    /// `None` if the working controller was elected before the start, or there is none.
    pub fn controller_election(&self) -> Option<ControllerElection> {
        let winner = working_controller(self.history.sim())?;
        let votes = self.notes().rev().find_map(|log| match log.note {
            Note::BecameQuorumLeader { epoch, granting, .. } => Some(Some((epoch, granting))),
            Note::ControllerElected { .. } => Some(None),
            _ => None,
        })?;
        let is_open = |log: &&NoteLog| !matches!(log.note, Note::BecameQuorumLeader { .. });
        let campaign = || self.notes().rev().skip_while(is_open).skip(1).take_while(is_open);
        let renunciation = self.notes().rfind(|log| matches!(log.note, Note::ControllerRenounced { .. }));
        let predecessor = renunciation.and_then(|log| log.node).filter(|node| *node != winner);
        Some(ControllerElection {
            votes,
            split_epoch: campaign().filter_map(contested_epoch).find(|epoch| !self.is_won(*epoch)),
            behind: refused(campaign(), &[VoteRefusal::LogBehind]).filter(|node| *node != winner),
            predecessor,
            has_resigned: self.notes().filter_map(resignation).any(|node| Some(node) == predecessor),
        })
    }

    /// The first voter that asked for votes in vain, because the others still had a leader.
    pub fn challenger(&self) -> Option<NodeId> {
        refused(self.notes(), &[VoteRefusal::LeaderAlive, VoteRefusal::IsLeader])
    }

    /// `None` with ZooKeeper, or without a working controller.
    pub fn majority(&self) -> Option<Majority> {
        let sim = self.history.sim();
        let leader = working_controller(sim).filter(|node| node.kind() == NodeKind::Controller)?;
        let voters = voters(sim);
        let side = reached(sim, leader, voters);
        let is_uniform =
            side.iter().all(|node| reached(sim, node, voters) == side) && !is_degraded(sim, side);
        Some(Majority {
            leader,
            side,
            apart: voters.iter().find(|node| is_up(sim, *node) && reached(sim, *node, side).is_empty()),
            resigned: self.notes().find_map(resignation).filter(|node| !side.contains(*node)),
            spare: if is_uniform { side.len().checked_sub(majority(voters.len())) } else { None },
        })
    }

    fn is_won(&self, round: LeaderEpoch) -> bool {
        self.notes().any(|log| matches!(log.note, Note::BecameQuorumLeader { epoch, .. } if epoch == round))
    }
}

const fn contested_epoch(log: &NoteLog) -> Option<LeaderEpoch> {
    match log.note {
        Note::VoteRefused {
            epoch,
            pre_vote: false,
            reason: VoteRefusal::OwnCandidacy | VoteRefusal::VotedForOther,
            ..
        } => Some(epoch),
        _ => None,
    }
}

fn resignation(log: &NoteLog) -> Option<NodeId> {
    match log.note {
        Note::BecameResigned { reason: ResignReason::CheckQuorum, .. } => log.node,
        _ => None,
    }
}

/// The first candidate that was refused for one of these reasons.
fn refused<'a>(mut notes: impl Iterator<Item = &'a NoteLog>, reasons: &[VoteRefusal]) -> Option<NodeId> {
    notes.find_map(|log| match log.note {
        Note::VoteRefused { candidate, reason, .. } if reasons.contains(&reason) => Some(candidate),
        _ => None,
    })
}

/// Whether one of these nodes is slow, or a link between them has a fault.
fn is_degraded(sim: &Sim, nodes: NodeList) -> bool {
    nodes.iter().any(|node| sim.net().slow.contains_key(&node))
        || sim.net().links.iter().any(|(link, _)| nodes.contains(link.from) && nodes.contains(link.to))
}
