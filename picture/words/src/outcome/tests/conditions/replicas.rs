//! The conditions of the sentences about a partition's leader and followers.

use super::{Truth, crashed, takes_writes};
use kraftscope_core::note::Note;
use kraftscope_core::view::{Health, ReplicaRole};
use test_support::sentences::Sentence;

impl Truth<'_> {
    pub(super) fn replicas(&self, name: &str, said: &Sentence) -> Option<bool> {
        let row = self.row();
        if name == "offline.deserted" {
            let are_down = self.view.producers.iter().all(|it| it.health == Health::Down)
                && self.view.consumers.iter().all(|it| it.health == Health::Down);
            return Some(are_down && self.replicas("offline", said)?);
        }
        if name == "offline" {
            let mut leaders = row.copies.iter().filter(|copy| copy.role == ReplicaRole::Leader);
            return Some(!leaders.any(|copy| self.leads(copy.broker)));
        }
        let leader = self.copy(row.leader?);
        let members = row
            .copies
            .iter()
            .filter(|copy| (copy.in_isr || copy.raft.is_some()) && self.talk(leader.broker, copy.broker));
        let followers = members.clone().map(|copy| copy.broker).filter(|node| *node != leader.broker);
        let survives = |count: u64| {
            takes_writes(crashed(
                self.history.sim().clone(),
                followers.clone().chain([leader.broker]).take(count as usize),
            ))
        };
        let named = || self.copy(said.node("node"));
        Some(match name {
            "stale" => {
                named().is_true_leader
                    && row.copies.iter().filter(|copy| copy.role == ReplicaRole::Leader).count() >= 2
            }
            "stale.why" => {
                let stale = self.copy(said.node("other"));
                stale.followers.iter().any(|it| it.broker == leader.broker && it.counts)
                    && stale.leader_epoch < leader.leader_epoch
            }
            "leader" => named().is_true_leader && self.before.partitions[0].leader_epoch < row.leader_epoch,
            "leader.again" => {
                named().is_true_leader
                    && self.before.partitions[0].leader == row.leader
                    && self.before.partitions[0].leader_epoch < row.leader_epoch
            }
            "leader.several" => {
                named().is_true_leader
                    && u64::from(row.leader_epoch.0 - self.before.partitions[0].leader_epoch.0)
                        >= said.number("n")
            }
            "leader.stays" => named().is_true_leader && self.before.partitions[0].leader == row.leader,
            "leader.handover" => {
                self.logs().any(|log| matches!(log.note, Note::ControlledShutdownBegan { .. }))
            }
            "copies" => {
                let needed = if leader.raft.is_some() { row.replicas.len() / 2 + 1 } else { row.min_isr };
                members.clone().count() as u64 == said.number("n") && said.number("min") == u64::from(needed)
            }
            "no-spare" => !survives(1),
            "spare" => survives(said.number("n")),
            "diverged" => self.logs().any(|log| {
                let Note::LogTruncated { to, .. } = log.note else { return false };
                let cells = self.cells_before(log.event, named().broker);
                let deleted = cells.iter().filter(|cell| cell.offset >= to).count() as u64;
                log.node == Some(named().broker) && named().in_isr && deleted == said.number("n")
            }),
            _ => return None,
        })
    }
}
