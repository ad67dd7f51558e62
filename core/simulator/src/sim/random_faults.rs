//! Random faults: draws which processes and links fail or recover, at the rates that the run sets.

use super::Sim;
use crate::world::Health;
use crate::world::action::{Action, Change, Rate};
use crate::world::net::Link;
use crate::world::step::{NotEnabled, Step};
use alloc::vec::Vec;
use kraftscope_protocol::id::{NodeId, NodeKind};
use kraftscope_protocol::node::{Command, Loss};
use kraftscope_protocol::time::Span;

/// The interval between draws of random faults while rates are set.
const ROLL_INTERVAL: Span = Span::millis(100);

impl Sim {
    /// Schedules the next roll if any fault rates are set.
    pub(super) fn schedule_roll(&mut self) {
        self.next_roll = if self.rates.is_empty() { None } else { Some(self.world.now + ROLL_INTERVAL) };
    }

    /// Decides randomly, for every process and link, whether it fails or recovers in this 100 ms interval.
    pub(super) fn roll(&mut self, _step: &mut Step) -> Result<(), NotEnabled> {
        let servers: Vec<(NodeId, Health)> = self
            .world
            .slots
            .iter()
            .filter(|slot| !slot.id.is_client())
            .map(|slot| (slot.id, slot.health))
            .collect();
        for &(node, health) in &servers {
            self.roll_node(node, health);
        }
        for &(from, _) in &servers {
            for &(to, _) in &servers {
                if from != to {
                    self.roll_link(Link { from, to });
                }
            }
        }
        self.schedule_roll();
        Ok(())
    }

    fn in_a_roll(&mut self, rate: Rate) -> bool {
        let per_second = self.rates.get(&rate).copied().unwrap_or(0);
        self.streams.faults.chance(per_second / 10)
    }

    fn roll_node(&mut self, node: NodeId, health: Health) {
        match health {
            Health::Down => {
                if self.in_a_roll(Rate::Recover) {
                    self.pending.push_back(Action::Start(node));
                }
            }
            Health::Paused => {
                if self.in_a_roll(Rate::Recover) {
                    self.pending.push_back(Action::Resume(node));
                }
            }
            Health::Up if self.in_a_roll(Rate::Crash) => {
                self.pending.push_back(Action::Crash(node, Loss::Nothing));
            }
            Health::Up if self.in_a_roll(Rate::LossyCrash) => {
                self.pending.push_back(Action::Crash(node, Loss::Unflushed));
            }
            Health::Up if self.in_a_roll(Rate::Pause) => self.pending.push_back(Action::Pause(node)),
            Health::Up if node.kind() == NodeKind::Broker && self.in_a_roll(Rate::Fence) => {
                if let Some(controller) = self.world.active_controller() {
                    self.pending.push_back(Action::Call(controller, Command::FenceBroker(node)));
                }
            }
            Health::Up => self.roll_slow(node),
        }
    }

    fn roll_slow(&mut self, node: NodeId) {
        if self.net.slow.contains_key(&node) {
            if self.in_a_roll(Rate::Recover) {
                self.pending.push_back(Action::Configure(Change::Slow(node, Span::ZERO)));
            }
        } else if self.in_a_roll(Rate::Slow) {
            let by = self.streams.faults.within(&(Span::millis(10)..=Span::secs(2)));
            self.pending.push_back(Action::Configure(Change::Slow(node, by)));
        }
    }

    fn roll_link(&mut self, link: Link) {
        if self.net.is_cut(link) {
            if self.in_a_roll(Rate::Recover) {
                self.pending.push_back(Action::Heal(link));
            }
        } else if self.in_a_roll(Rate::Cut) {
            self.pending.push_back(Action::Cut(link));
        }
    }
}
