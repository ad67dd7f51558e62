//! The line below a Raft group's lanes, which counts the majority that the group is waiting for.

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::election::Step;
use crate::parts::tally::{self, Question, Tally};
use crate::parts::voter::Voter;
use crate::picture::layout::Viewport;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::{NodeList, Offset};
use kraftscope_core::note::Note;
use kraftscope_core::sort::Order;
use kraftscope_core::view::{Health, PartitionView, QuorumRole};

/// The width that a narrow stage needs for one line: for its margins and the title, and for each replica.
const TITLE_WIDTH: f64 = 260.0;
const REPLICA_WIDTH: f64 = 38.0;

/// The height of the tally of this many replicas.
pub(super) fn height(viewport: Viewport, count: usize) -> f64 {
    let line = viewport.fonts.label_height(1);
    let needs_two_lines = viewport.is_narrow && TITLE_WIDTH + count as f64 * REPLICA_WIDTH > viewport.width;
    if needs_two_lines { 2.0 * line } else { line }
}

/// Draws the tally of each candidate, or else the leader's.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    row: &PartitionView,
    voters: &[Voter<'_>],
    area: Rect,
    has_tally_on_record: bool,
) {
    let mut tallies = tallies(scene, row, voters, has_tally_on_record);
    tallies.order_by(|tally| tally.candidate);
    tally::draw_side_by_side(scene, canvas, &tallies, area);
}

/// The tallies of this moment.
fn tallies(
    scene: &Scene<'_, '_>,
    row: &PartitionView,
    voters: &[Voter<'_>],
    has_tally_on_record: bool,
) -> Vec<Tally> {
    let kind = scene.beat.map_or(Kind::Idle, |beat| beat.kind);
    let candidates = voters
        .iter()
        .filter_map(|voter| Tally::of_candidate(scene, voters, voter))
        .filter(|tally| tally.step < Step::Leader);
    if !kind.is_traffic() && Tally::of(scene, voters).is_some_and(|tally| tally.step < Step::Leader) {
        return candidates.collect();
    }
    let leaders =
        voters.iter().filter(|voter| voter.role == QuorumRole::Leader && voter.health == Health::Up);
    let Some(leader) = leaders.max_by_key(|voter| (scene.script.cast.contains(&voter.id), voter.epoch))
    else {
        return Vec::new();
    };
    let votes = Tally::of_voter(scene, voters, leader).filter(|tally| tally.granted() >= tally.majority());
    // The votes of a leader that has lost its majority would mislead.
    let followers = voters
        .iter()
        .filter(|voter| voter.id != leader.id && voter.health == Health::Up && voter.has_working_leader);
    let has_majority = 2 * (followers.count() + 1) > voters.len();
    Vec::from_iter(match kind {
        Kind::Elected | Kind::Ballot => return candidates.chain(votes).collect(),
        _ if has_tally_on_record && kind != Kind::ReadCheck => None,
        // In any other beat, old votes would look like a new election.
        Kind::Idle if has_majority => {
            confirmations(scene, row, voters, leader).or(votes.map(Tally::in_retrospect))
        }
        _ => confirmations(scene, row, voters, leader),
    })
}

/// The followers that have confirmed the beat's read or commit, or else the leader's last uncommitted entry.
fn confirmations(
    scene: &Scene<'_, '_>,
    row: &PartitionView,
    voters: &[Voter<'_>],
    leader: &Voter<'_>,
) -> Option<Tally> {
    let copy = row.copies.iter().find(|copy| copy.broker == leader.id)?;
    let followers = &copy.raft.as_ref().filter(|raft| !raft.progress.is_empty())?.progress;
    let fact = scene.beat.and_then(|beat| beat.main().filter(|part| part.node == Some(leader.id)).last());
    let end = match fact.and_then(|part| part.note()) {
        Some(Note::ReadConfirmed { .. }) => {
            let confirmed = if scene.is_after { scene.script.confirmers } else { NodeList::EMPTY };
            return Some(Tally::of_leader(leader.id, Question::Read, voters, confirmed));
        }
        Some(Note::RaftCommitted { to, .. }) => to,
        _ if copy.log.hw < Some(copy.log.end) => copy.log.end,
        _ => return None,
    };
    let holders = followers.iter().filter(|follower| follower.matched >= end).map(|follower| follower.broker);
    Some(Tally::of_leader(
        leader.id,
        Question::Entry(Offset(end.0.checked_sub(1)?)),
        voters,
        holders.collect(),
    ))
}
