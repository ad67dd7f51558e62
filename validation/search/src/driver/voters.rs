//! Adds and removes metadata quorum voters, and replaces their disks (F21, F7).
//!
//! To keep a majority alive, a voter's disk is replaced, or a voter that may hold the only copy of a record is removed,
//! only if the voter set is stable and every other voter has the disk that the set lists and knows that it is a voter.
//! A new voter that does not know this yet rejects every pre-vote while it has a leader that it has fetched from, and
//! as an observer it never gives up on that leader (`FollowerState.canGrantVote`).
//!
//! A voter is never removed from a set of two. If a leader's own removal is in no other log, it stops running for
//! election and permanently denies its vote to the other voter, whose log is shorter (`KafkaRaftClient`,
//! `QuorumState.isVoter`; section 4.2.2 of the Raft thesis would let it run).

use super::Driver;
use crate::script::Act;
use kraftscope_core::id::{NodeId, NodeKind, ReplicaKey};
use kraftscope_core::node::Command;
use kraftscope_core::process::Process;
use kraftscope_core::sim::Sim;
use kraftscope_core::world::action::Action;

impl Driver {
    pub(super) fn voter_fault(&mut self, sim: &Sim, acts: &mut Vec<Act>) {
        // Actions chosen in this step have not been applied yet, so a second decision would not see them.
        if !sim.world().genesis.settings.features.kraft_version_1 || acts.iter().any(changes_voters) {
            return;
        }
        let all: Vec<NodeId> = sim.world().of_kind(NodeKind::Controller).map(|slot| slot.id).collect();
        let Some(id) = self.rng.pick(&all) else { return };
        match self.rng.below(6) {
            // Directory 0 means the node's current disk.
            0..=2 => {
                acts.push(Act::Controller(Command::AddVoter(ReplicaKey { id, ..ReplicaKey::default() })))
            }
            3 | 4 if other_voters_are_intact(sim, id) && sim.world().voters().len() > 2 => {
                acts.push(Act::Controller(Command::RemoveVoter(id)))
            }
            5 if other_voters_are_intact(sim, id)
                && sim.world().voters().len() > 2
                && self.tolerance.allows_outage(sim) =>
            {
                acts.push(Act::Do(Action::ReplaceDisk(id)));
                self.recover(sim, Act::Do(Action::Start(id)));
            }
            _ => {}
        }
    }
}

/// Whether `act` changes the voter set or replaces a disk.
const fn changes_voters(act: &Act) -> bool {
    matches!(
        act,
        Act::Controller(Command::AddVoter(_) | Command::RemoveVoter(_)) | Act::Do(Action::ReplaceDisk(_))
    )
}

/// Whether the leader's voter set is committed, and every voter except `id` is up, knows that set and has the disk that
/// it lists.
fn other_voters_are_intact(sim: &Sim, id: NodeId) -> bool {
    let world = sim.world();
    let leader = world.active_controller().and_then(|leader| world.process(leader)?.quorum());
    let is_settled = leader.is_some_and(|leader| {
        leader.voters_offset() < leader.high_watermark() && *leader.voters() == world.voters()
    });
    let has_its_disk =
        |key: ReplicaKey| world.slot(key.id).is_some_and(|slot| slot.directory == key.directory);
    let knows = |key: ReplicaKey| {
        world
            .process(key.id)
            .and_then(Process::quorum)
            .is_some_and(|quorum| *quorum.voters() == world.voters())
    };
    is_settled && world.voters().keys().all(|key| key.id == id || (has_its_disk(key) && knows(key)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::plan::FaultPlan;
    use crate::preset::Preset;
    use crate::support::aged;
    use crate::swarm::draw;
    use kraftscope_core::time::Span;
    use kraftscope_core::world::genesis::Genesis;

    fn settled() -> (Sim, FaultPlan) {
        let sim = aged(Genesis { spare_controllers: 1, ..Genesis::default() }, Span::secs(5));
        let preset = Preset::find("quorum").expect("a preset");
        (sim, draw(1, preset).1)
    }

    /// Replacing a disk just after requesting a removal could destroy the majority that the removal needs.
    #[test]
    fn at_most_one_voter_change_is_made_at_a_time() {
        let (sim, plan) = settled();
        let mut driver = Driver::new(plan);
        let removal = Act::Controller(Command::RemoveVoter(NodeId::controller(1)));
        let mut acts = vec![removal];
        (0..200).for_each(|_| driver.voter_fault(&sim, &mut acts));
        assert_eq!(acts.len(), 1);
        acts.clear();
        (0..200).for_each(|_| driver.voter_fault(&sim, &mut acts));
        assert_eq!(acts.len(), 1, "another change is allowed later");
    }
}
