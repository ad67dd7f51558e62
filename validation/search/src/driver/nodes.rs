//! Process and disk faults: crashes, power losses, replaced and failing disks, controlled shutdowns and pauses (F1 to
//! F9).

use super::Driver;
use crate::fault::Fault;
use crate::script::Act;
use kraftscope_core::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::process::Process;
use kraftscope_core::scenario::{leader_of, truth};
use kraftscope_core::sim::Sim;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::{Action, Change};
use kraftscope_core::world::limits::Limit;

/// The servers that are up.
pub(super) fn servers(sim: &Sim, kind: Option<NodeKind>) -> Vec<NodeId> {
    let wanted = |id: NodeId| kind.map_or(!id.is_client(), |kind| id.kind() == kind);
    let up = sim.world().slots.iter().filter(|slot| slot.health == Health::Up && wanted(slot.id));
    up.map(|slot| slot.id).collect()
}

fn has_several_dirs(node: NodeId, sim: &Sim) -> bool {
    sim.world().slot(node).is_some_and(|slot| slot.logs().dirs.len() > 1)
}

/// The number of servers that are down or paused.
fn broken(sim: &Sim) -> u32 {
    sim.world().slots.iter().filter(|slot| !slot.id.is_client() && slot.health != Health::Up).count() as u32
}

impl Driver {
    /// Picks a server: preferably `near`, otherwise a leader, an ISR member, the active controller or any running
    /// server.
    pub(super) fn choose_server(&mut self, near: Option<NodeId>, sim: &Sim) -> Option<NodeId> {
        let up = |id: &NodeId| sim.world().health(*id) == Health::Up;
        if let Some(node) = near.filter(|id| !id.is_client()).filter(up)
            && self.rng.percent(60)
        {
            return Some(node);
        }
        let chosen = match self.rng.below(4) {
            0 => self.choose_leader(sim),
            1 => self.choose_in_sync(sim),
            2 => sim.world().active_controller(),
            _ => None,
        };
        chosen.filter(up).or_else(|| self.rng.pick(&servers(sim, None)))
    }

    /// The leader of a random partition.
    pub(super) fn choose_leader(&mut self, sim: &Sim) -> Option<NodeId> {
        let ids = truth(sim)?.partitions.keys();
        let leaders: Vec<NodeId> = ids.filter_map(|&id| leader_of(sim, id)?.0).collect();
        self.rng.pick(&leaders)
    }

    /// Picks a member of an ISR, or of a Raft group, which has no ISR.
    fn choose_in_sync(&mut self, sim: &Sim) -> Option<NodeId> {
        let groups = sim.world().genesis.mode.replication() == ReplicationPlane::Raft;
        let partitions = truth(sim)?.partitions.values();
        let members: Vec<_> = partitions.map(|p| if groups { p.replicas } else { p.isr }).collect();
        let members = self.rng.pick(&members)?;
        self.rng.pick(members.as_slice())
    }

    /// Schedules a start for every process that is down and has none scheduled.
    pub(super) fn revive(&mut self, sim: &Sim) {
        for slot in &sim.world().slots {
            let start = Act::Do(Action::Start(slot.id));
            let down = slot.health == Health::Down && sim.is_set_up();
            if down && !self.recoveries.iter().any(|(_, act)| *act == start) {
                self.recover(sim, start);
            }
        }
    }

    fn loss(&mut self) -> Loss {
        if self.rng.percent(60) { Loss::Unflushed } else { Loss::AtMost(self.rng.between(1, 4)) }
    }

    pub(super) fn node_fault(&mut self, fault: Fault, near: Option<NodeId>, sim: &Sim, acts: &mut Vec<Act>) {
        if broken(sim) >= self.plan.most_broken || !self.tolerance.allows_outage(sim) {
            return;
        }
        let Some(node) = self.choose_server(near, sim) else { return };
        match fault {
            Fault::PowerLoss if self.tolerance.allows_loss(sim, &[node]) => {
                let loss = self.loss();
                self.crash(node, loss, sim, acts);
            }
            Fault::Blackout => {
                let mut all = Vec::new();
                for server in servers(sim, None) {
                    if self.rng.percent(50) {
                        all.push(server);
                    }
                }
                if self.tolerance.allows_loss(sim, &all) {
                    for node in all {
                        self.crash(node, Loss::Unflushed, sim, acts);
                    }
                }
            }
            Fault::ReplaceDisk if node.kind() == NodeKind::Broker => {
                if self.tolerance.allows_loss(sim, &[node]) {
                    let only_one = has_several_dirs(node, sim) && self.rng.percent(50);
                    acts.push(Act::Do(if only_one {
                        Action::ReplaceDir(node, 1)
                    } else {
                        Action::ReplaceDisk(node)
                    }));
                    self.recover(sim, Act::Do(Action::Start(node)));
                }
            }
            Fault::DiskError if node.kind() == NodeKind::Broker => self.disk_error(node, sim, acts),
            Fault::ReplaceDisk | Fault::DiskError => {}
            Fault::Shutdown => {
                acts.push(Act::Do(Action::Call(node, Command::ShutDown)));
            }
            Fault::Pause => {
                acts.push(Act::Do(Action::Pause(node)));
                self.recover(sim, Act::Do(Action::Resume(node)));
            }
            _ => self.crash(node, Loss::Nothing, sim, acts),
        }
    }

    /// Makes the next append to one of the node's logs fail. With several directories, the disks may fill instead, and a broker that
    /// survives is restarted later.
    fn disk_error(&mut self, node: NodeId, sim: &Sim, acts: &mut Vec<Act>) {
        if has_several_dirs(node, sim) {
            self.recover(sim, Act::Do(Action::Call(node, Command::ShutDown)));
            if self.rng.percent(50) {
                let size = |bytes| Act::Do(Action::Configure(Change::Limit(node, Limit::DiskSize, bytes)));
                let used = sim.world().slot(node).map_or(0, |slot| slot.logs().used(0));
                acts.push(size(used + u64::from(self.rng.between(1, 20))));
                return self.recover(sim, size(0));
            }
        }
        let broker = sim.world().process(node).and_then(Process::broker);
        let hosted: Vec<TopicPartition> =
            broker.map(|broker| broker.replicas.partitions().keys().copied().collect()).unwrap_or_default();
        let failing = self.rng.pick(&hosted).map(|id| Action::Call(node, Command::FailAppend(id)));
        acts.extend(failing.map(Act::Do));
    }

    pub(super) fn crash(&mut self, node: NodeId, loss: Loss, sim: &Sim, acts: &mut Vec<Act>) {
        acts.push(Act::Do(Action::Crash(node, loss)));
        self.recover(sim, Act::Do(Action::Start(node)));
    }
}
