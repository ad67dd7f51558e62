//! Runs that lead to a controller's vote.
//!
//! A candidate must first win a pre-vote, which compares logs too. An outdated candidate reaches the real vote only if
//! the voter's log grows between the two, so those runs hold the answer to the pre-vote back on a cut link.

use super::run::{Run, Spec, shuffle};
use kraftscope_core::id::NodeId;
use kraftscope_core::rng::Rng;

/// Enough time for a request and its response.
const ROUND_TRIP_MS: u32 = 20;

/// Three controllers.
struct Quorum {
    run: Run,
    leader: NodeId,
    /// The follower that runs for election.
    candidate: NodeId,
    voter: NodeId,
}

impl Quorum {
    /// A quorum whose logs are equal.
    fn new(rng: Rng, spec: Spec) -> Option<Quorum> {
        let mut run = Run::of_quorum(rng, "controllers 3\nbrokers 0")?;
        run.until("controller exists")?;
        let leader = run.history.sim().world().active_controller()?;
        let mut followers: Vec<NodeId> = (1..=3).map(NodeId::controller).filter(|id| *id != leader).collect();
        shuffle(&mut run.rng, &mut followers);
        let mut quorum = Quorum { run, leader, candidate: followers[0], voter: followers[1] };
        for _ in 0..quorum.run.pick(0..=u32::from(spec.level) + 1) {
            quorum.play(&["cut LEADER CANDIDATE", "cut LEADER VOTER"])?;
            quorum.replace_leader()?;
            quorum.play(&["heal all"])?;
            quorum.run.advance(200);
        }
        quorum.append(1, 9)?;
        Some(quorum)
    }

    /// Performs lines of scenario text that name the controllers by role, and delivers the messages after each.
    fn play(&mut self, lines: &[&str]) -> Option<()> {
        for line in lines {
            let mut line = (*line).to_owned();
            for (role, id) in [("LEADER", self.leader), ("CANDIDATE", self.candidate), ("VOTER", self.voter)]
            {
                line = line.replace(role, &id.to_string());
            }
            self.run.act(&line)?;
            self.run.advance(ROUND_TRIP_MS);
        }
        Some(())
    }

    fn append(&mut self, min: u32, max: u32) -> Option<()> {
        let count = self.run.pick(min..=max);
        if count > 0 {
            self.run.act(&format!("append {count}"))?;
        }
        self.run.advance(100);
        Some(())
    }

    /// The candidate changes places with the leader, which is cut off.
    fn replace_leader(&mut self) -> Option<()> {
        self.play(CAMPAIGN)?;
        std::mem::swap(&mut self.leader, &mut self.candidate);
        self.run.until(&format!("controller = {}", self.leader))
    }

    /// The leader appends records that it cannot replicate.
    fn diverge(&mut self) -> Option<()> {
        self.play(&["cut LEADER CANDIDATE", "cut LEADER VOTER"])?;
        self.append(3, 6)
    }

    /// Ends the run with the lines that lead to the question.
    fn ask(mut self, lines: &[&str]) -> Option<Run> {
        self.run.begin_asking();
        self.play(lines)?;
        self.run.advance(100);
        Some(self.run)
    }
}

/// The voter times out first, because it refuses pre-votes while it trusts its leader.
const CAMPAIGN: &[&str] = &["fire VOTER QuorumFetch", "fire CANDIDATE QuorumFetch"];
/// The voter grants the pre-vote, but its answer is delayed.
const DELAYED_CAMPAIGN: &[&str] =
    &["fire VOTER QuorumFetch", "cut VOTER -> CANDIDATE", "fire CANDIDATE QuorumFetch"];

pub(super) fn equal_logs(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    quorum.play(&["crash LEADER"])?;
    quorum.ask(CAMPAIGN)
}

pub(super) fn longer_log(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    quorum.play(&["cut LEADER VOTER"])?;
    quorum.append(1, 4)?;
    quorum.play(&["crash LEADER"])?;
    quorum.ask(CAMPAIGN)
}

/// After granting a pre-vote, the voter finds its leader again, and the two commit more records.
pub(super) fn shorter_log(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    quorum.play(&["cut LEADER CANDIDATE", "cut LEADER VOTER"])?;
    quorum.play(DELAYED_CAMPAIGN)?;
    quorum.play(&["heal LEADER VOTER"])?;
    quorum.append(1, 4)?;
    quorum.ask(&["crash LEADER", "heal VOTER -> CANDIDATE"])
}

/// Both followers win a pre-vote from the other, and then ask the former leader.
pub(super) fn two_candidates(rng: Rng, spec: Spec) -> Option<Run> {
    Quorum::new(rng, spec)?.ask(&[
        "cut CANDIDATE VOTER",
        "fire VOTER QuorumFetch",
        "fire CANDIDATE QuorumFetch",
        "heal CANDIDATE VOTER",
    ])
}

/// A former leader with a long log wins a pre-vote just before its successor writes to the voter's log.
pub(super) fn older_epoch(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    quorum.diverge()?;
    quorum.play(DELAYED_CAMPAIGN)?;
    // The candidate starts a new epoch, and this time the real vote is delayed.
    quorum.play(&["cut CANDIDATE -> VOTER", "heal VOTER -> CANDIDATE"])?;
    quorum.play(&["cut VOTER -> CANDIDATE", "heal CANDIDATE -> VOTER"])?;
    // The former leader learns of that epoch, and asks for a pre-vote.
    quorum.play(&["heal CANDIDATE -> LEADER", "cut CANDIDATE -> LEADER"])?;
    quorum.play(&["fire LEADER Election", "heal LEADER -> VOTER", "heal VOTER -> CANDIDATE"])?;
    quorum.run.until(&format!("controller = {}", quorum.candidate))?;
    quorum.append(0, 1)?;
    quorum.ask(&["crash CANDIDATE", "heal VOTER -> LEADER"])
}

/// A former leader with a long, outdated log is asked for its vote.
pub(super) fn newer_epoch(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    quorum.diverge()?;
    quorum.replace_leader()?;
    quorum.append(0, 1)?;
    std::mem::swap(&mut quorum.candidate, &mut quorum.voter);
    quorum.ask(&["crash LEADER", "fire CANDIDATE QuorumFetch", "heal CANDIDATE VOTER"])
}
