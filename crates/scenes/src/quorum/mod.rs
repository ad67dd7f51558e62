//! The Quorum scene: a Raft election among the KRaft controllers, or in kafkaraft mode among a partition's replicas.
//!
//! The ring has the timers, the epochs and the messages. The table has the logs, aligned by offset, and the slots.
//! `plan` decides which of the two a stage gets.

mod columns;
mod logs;
mod notes;
mod plan;
mod ring;
mod table;
mod tally;
pub(crate) mod voter;

use crate::canvas::{Canvas, Scene};
use crate::{links, phases};
use kraftscope_core::view::{Health, QuorumRole};
use voter::Voter;

/// The steps of an election, in the order of [`STEP_KEYS`].
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Step {
    Timeout,
    PreVote,
    Vote,
    Leader,
    Active,
}

const STEP_KEYS: [&str; 5] = ["timeout", "pre-vote", "vote", "leader", "commit"];

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let voters = voter::all(scene.view, scene.stage.subject.partition());
    let (mut canvas, plan) = plan::arrange(scene, voters.len());
    if let Some(area) = plan.ring {
        ring::draw(scene, &mut canvas, &voters, area, plan.table.is_none());
    }
    if let Some(table) = &plan.table {
        table::draw(scene, &mut canvas, &voters, table);
    }
    let tally = tally::Tally::of(scene, &voters);
    if let Some(tally) = &tally {
        tally.draw(&mut canvas, plan.tally);
    }
    if let Some(area) = plan.phases {
        let step = match tally {
            Some(tally) => tally.step,
            None if scene.beat.is_some_and(|beat| beat.countdown.is_some()) => Step::Timeout,
            None => leader_step(scene, &voters),
        };
        phases::draw(&mut canvas, area, &STEP_KEYS, step as usize);
    }
    canvas
}

/// The step while nobody is counting votes.
fn leader_step(scene: &Scene<'_, '_>, voters: &[Voter<'_>]) -> Step {
    let is_in_office = |voter: &Voter<'_>| {
        let is_cut_off = voters.len() > 1 && links::is_isolated(scene.view, voter.id);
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
