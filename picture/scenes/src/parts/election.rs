//! The steps of a Raft election.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::landmarks::Landmark;
use crate::parts::voter::Voter;
use crate::parts::{phases, tally};
use crate::state::network;
use kraftscope_core::beats::Timeout;
use kraftscope_core::decision::RuleKind;
use kraftscope_core::view::{Health, QuorumRole};

/// The steps of an election, in the order of [`STEP_KEYS`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Step {
    Timeout,
    PreVote,
    Vote,
    Leader,
    Active,
}

const STEP_KEYS: [&str; 5] = ["timeout", "pre-vote", "vote", "leader", "commit"];
const STEP_RULES: [RuleKind; 5] =
    [RuleKind::Timeout, RuleKind::PreVote, RuleKind::Vote, RuleKind::Leader, RuleKind::Commit];

/// Draws the steps of an election, and marks the current one.
pub(crate) fn draw_steps(scene: &Scene<'_, '_>, canvas: &mut Canvas<'_>, voters: &[Voter<'_>], area: Rect) {
    let partition = scene.partition;
    let current = match tally::Tally::of(scene, voters) {
        Some(tally) => tally.step,
        None if scene
            .beat
            .and_then(|beat| beat.countdown)
            .is_some_and(|timer| timer.timeout <= Timeout::RaftElection) =>
        {
            Step::Timeout
        }
        None => leader_step(scene, voters),
    };
    // A partition's leader has no further step, and its pre-vote is optional.
    let steps: &[Step] = match (partition, current) {
        (None, _) => &[Step::Timeout, Step::PreVote, Step::Vote, Step::Leader, Step::Active],
        (Some(_), Step::PreVote) => &[Step::Timeout, Step::PreVote, Step::Leader],
        (Some(_), _) => &[Step::Timeout, Step::Vote, Step::Leader],
    };
    let keys: Vec<&str> = steps.iter().map(|step| STEP_KEYS[*step as usize]).collect();
    let areas = phases::draw(canvas, area, &keys, steps.partition_point(|step| *step <= current) - 1);
    let landmarks = steps.iter().map(|step| Landmark::Phase(partition, STEP_RULES[*step as usize]));
    canvas.landmarks.extend(landmarks.zip(areas));
}

/// The step while nobody is counting votes.
fn leader_step(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Step {
    let is_in_office = |voter: &Voter<'_>| {
        let is_cut_off = voters.len() > 1 && network::is_isolated(scene.view, voter.id);
        voter.health == Health::Up && !is_cut_off && voter.role == QuorumRole::Leader && !voter.is_outdated
    };
    match voters.iter().find(|voter| is_in_office(voter)) {
        Some(leader) if leader.is_active => Step::Active,
        Some(_) => Step::Leader,
        None if voters.iter().any(|voter| scene.is_peer(voter.id) && voter.role == QuorumRole::Candidate) => {
            Step::Vote
        }
        None => Step::Timeout,
    }
}
