//! The conditions of the sentences about the controllers.

use super::{Truth, crashed};
use kraftscope_core::history::Replay;
use kraftscope_core::id::NodeId;
use kraftscope_core::node::Command;
use kraftscope_core::note::{Note, VoteRefusal};
use kraftscope_core::view::{Health, QuorumRole};
use kraftscope_core::world::action::Action;
use test_support::sentences::Sentence;

impl Truth<'_> {
    pub(super) fn controllers(&self, name: &str, said: &Sentence) -> Option<bool> {
        let all = &self.view.controllers;
        let is_removed = |node: &NodeId| {
            self.history.interventions().iter().any(
                |done| matches!(done.action, Action::Call(_, Command::RemoveVoter(voter)) if voter == *node),
            )
        };
        let voters = all.iter().map(|it| it.id).filter(|node| !is_removed(node));
        let ids: Vec<NodeId> = voters.chain(self.view.zookeepers.iter().map(|it| it.id)).collect();
        let total = ids.len() as u64;
        let active = self.history.sim().world().active_controller();
        let side = ids.iter().copied().filter(|node| active.is_some_and(|active| self.talk(active, *node)));
        let named = || all.iter().find(|it| it.id == said.node("node"));
        let is_majority = || said.number("of") == total && said.number("min") == total / 2 + 1;
        let was_refused = |why: &[VoteRefusal]| {
            self.since(|_, note| match note {
                Note::VoteRefused { candidate, reason, .. } => {
                    candidate == said.node("node") && why.contains(&reason)
                }
                _ => false,
            })
        };
        let survives = |count: u64| {
            let doomed = active.into_iter().chain(side.clone().filter(|node| Some(*node) != active));
            let sim = crashed(self.history.sim().clone(), doomed.take(count as usize));
            sim.view(0).controllers.iter().any(|it| {
                it.active
                    && it.health == Health::Up
                    && all.iter().all(|old| old.role != QuorumRole::Leader || old.epoch < it.epoch)
            })
        };
        let is_active = || self.has_controller() && active == Some(said.node("node"));
        Some(match name {
            "down" => said.nodes("nodes").iter().all(|node| !self.talk(*node, *node)),
            "no-controller" | "no-controller.kafkaraft" => !self.has_controller(),
            "no-controller.why" | "no-controller.why.zookeeper" => {
                is_majority() && said.number("n") == self.largest_group(&ids) && 2 * said.number("n") <= total
            }
            "sides" => {
                is_active()
                    && 2 * side.clone().count() as u64 > total
                    && all.iter().any(|it| it.health == Health::Up && side.clone().all(|node| node != it.id))
            }
            "split.why" | "size.why" | "vacancy.why" | "vacancy.why.zookeeper" => is_majority(),
            "size" => is_majority() && said.number("n") == (total - 1) / 2,
            "inflated" => {
                u64::from(named()?.epoch.0) == said.number("n")
                    && !self.history.genesis().settings.features.pre_vote
            }
            "stays" | "stays.back" => {
                is_active()
                    && Replay::after(self.history, self.start.event).sim().world().active_controller()
                        == active
            }
            "no-controller.new-disk" => self
                .logs()
                .any(|log| matches!(log.note, Note::DiskReplaced { node, .. } if node == said.node("node"))),
            "stays.refused" => was_refused(&[VoteRefusal::LeaderAlive, VoteRefusal::IsLeader]),
            "elected.late" | "elected.late.another" => {
                is_active()
                    && self.since(|node, note| {
                        node == active
                            && matches!(
                                note,
                                Note::ControllerActivated { .. } | Note::ControllerElected { .. }
                            )
                    })
            }
            "elected.votes" => {
                let has_voted = |node: &NodeId| {
                    let has_epoch =
                        all.iter().any(|it| it.id == *node && u64::from(it.epoch.0) == said.number("n"));
                    let has_voted = self.logs().any(|log| match log.note {
                        Note::VoteGranted { candidate, pre_vote: false, .. } => {
                            log.node == Some(*node) && Some(candidate) == active
                        }
                        _ => false,
                    });
                    has_epoch && (Some(*node) == active || has_voted)
                };
                2 * said.nodes("nodes").len() as u64 > total && said.nodes("nodes").iter().all(has_voted)
            }
            "elected.split" => {
                let candidates = self.logs().filter(|log| match log.note {
                    Note::BecameCandidate { epoch } => u64::from(epoch.0) == said.number("n"),
                    _ => false,
                });
                candidates.count() > 1
                    && !self.logs().any(|log| match log.note {
                        Note::BecameQuorumLeader { epoch, .. } => u64::from(epoch.0) == said.number("n"),
                        _ => false,
                    })
            }
            "elected.behind" => was_refused(&[VoteRefusal::LogBehind]),
            "support" => is_active() && is_majority() && side.clone().count() as u64 == said.number("n"),
            "no-spare-controller" => !survives(1),
            "spare-controllers" => survives(said.number("n")),
            "no-controller.erased" => {
                self.since(|_, note| matches!(note, Note::ClientDeclined { behind: true, .. }))
            }
            "vacancy" | "vacancy.another" => {
                self.has_controller() && self.start.time + said.span("span") <= self.view.now
            }
            _ => return None,
        })
    }
}
