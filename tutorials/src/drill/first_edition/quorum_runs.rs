//! Runs that lead to a controller's vote.
//!
//! They use Kafka 3.9, the last release without pre-vote. Later releases apply the same rule, but a candidate whose
//! log is behind rarely gets as far as the real vote.

use crate::drill::run::{Run, Spec, pick, shuffle};
use kraftscope_core::id::NodeId;
use kraftscope_core::rng::Rng;

/// A quorum whose logs are equal.
struct Quorum {
    run: Run,
    leader: NodeId,
    /// In random order.
    followers: Vec<NodeId>,
}

impl Quorum {
    fn new(mut rng: Rng, spec: Spec) -> Option<Quorum> {
        let size = if pick(&mut rng, 0..=2) == 0 { 5 } else { 3 };
        let mut run = Run::of_quorum(rng, &format!("release 3.9\ncontrollers {size}\nbrokers 0"))?;
        run.until("controller exists")?;
        let leader = run.history.sim().world().active_controller()?;
        let mut followers: Vec<NodeId> =
            (1..=size).map(NodeId::controller).filter(|id| *id != leader).collect();
        shuffle(&mut run.rng, &mut followers);
        let mut quorum = Quorum { run, leader, followers };
        for _ in 0..quorum.run.pick(0..=u32::from(spec.level) + 1) {
            quorum.replace_leader()?;
        }
        quorum.append(1, 6)?;
        Some(quorum)
    }

    /// The first follower changes places with the leader.
    fn replace_leader(&mut self) -> Option<()> {
        self.time_out(self.followers[0])?;
        std::mem::swap(&mut self.leader, &mut self.followers[0]);
        self.run.until(&format!("controller = {}", self.leader))
    }

    fn append(&mut self, min: u32, max: u32) -> Option<()> {
        let count = self.run.pick(min..=max);
        if count > 0 {
            self.run.act(&format!("append {count}"))?;
        }
        self.run.advance(100);
        Some(())
    }

    fn time_out(&mut self, follower: NodeId) -> Option<()> {
        self.run.act(&format!("fire {follower} QuorumFetch"))
    }

    /// The leader crashes, and these followers become candidates.
    fn fail_over(mut self, candidates: &[NodeId]) -> Option<Run> {
        self.run.act(&format!("crash {}", self.leader))?;
        self.campaign(candidates)
    }

    fn campaign(mut self, candidates: &[NodeId]) -> Option<Run> {
        self.run.begin_asking();
        for &candidate in candidates {
            self.time_out(candidate)?;
        }
        self.run.advance(100);
        Some(self.run)
    }

    /// The first follower misses some records.
    fn leave_behind(&mut self) -> Option<()> {
        self.run.act(&format!("cut {} {}", self.leader, self.followers[0]))?;
        self.append(1, 4)
    }

    /// The leader appends records that it cannot replicate, and is replaced. Returns the former leader.
    fn diverge(&mut self) -> Option<NodeId> {
        let former = self.leader;
        self.run.act(&format!("isolate {former}"))?;
        self.append(3, 6)?;
        self.replace_leader()?;
        self.append(0, 1)?;
        Some(former)
    }
}

pub(super) fn equal_logs(rng: Rng, spec: Spec) -> Option<Run> {
    let quorum = Quorum::new(rng, spec)?;
    let candidate = quorum.followers[0];
    quorum.fail_over(&[candidate])
}

pub(super) fn shorter_log(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    quorum.leave_behind()?;
    let candidate = quorum.followers[0];
    quorum.fail_over(&[candidate])
}

pub(super) fn longer_log(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    quorum.leave_behind()?;
    let candidate = quorum.followers[1];
    quorum.fail_over(&[candidate])
}

/// Two followers time out together. In a quorum of five, a third is behind both.
pub(super) fn two_candidates(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    if quorum.followers.len() > 2 {
        quorum.leave_behind()?;
    }
    let candidates: [NodeId; 2] = *quorum.followers.last_chunk()?;
    quorum.campaign(&candidates)
}

/// A former leader with a long, outdated log returns as a candidate.
pub(super) fn older_epoch(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    let former = quorum.diverge()?;
    quorum.run.advance(9_000);
    quorum.run.act(&format!("crash {}", quorum.leader))?;
    quorum.run.begin_asking();
    quorum.run.act(&format!("rejoin {former}"))?;
    quorum.run.advance(1_500);
    Some(quorum.run)
}

/// A former leader with a long, outdated log is asked for its vote.
pub(super) fn newer_epoch(rng: Rng, spec: Spec) -> Option<Run> {
    let mut quorum = Quorum::new(rng, spec)?;
    let former = quorum.diverge()?;
    let candidate = quorum.followers[1];
    quorum.run.act(&format!("rejoin {former}"))?;
    quorum.fail_over(&[candidate])
}
