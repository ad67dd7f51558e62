//! Conditions whose answer a failover is about to change.
//!
//! A record counts as `lost` once a later leader lacks it. While a partition is changing its leader, `lost = 0`
//! therefore says nothing, unless every replica has every acknowledged record.

use crate::cluster::State;
use kraftscope_core::account::{are_connected, leader, log_of, lost_records, voters, working_controller};
use kraftscope_core::id::{NodeId, NodeList, TopicId, TopicPartition};
use kraftscope_core::metadata::lifecycle::BrokerState;
use kraftscope_core::mode::ReplicationPlane;
use kraftscope_core::scenario::{Clause, Condition, Count};
use kraftscope_core::sim::Sim;

impl State {
    /// Whether a condition is decided, and true.
    pub(crate) fn holds(&self, condition: &Condition) -> bool {
        self.history.holds(condition) && self.undecided(condition).is_none()
    }

    /// The reason why a condition has no answer yet, if it has none.
    pub(crate) fn undecided(&self, condition: &Condition) -> Option<String> {
        let is_about_loss = |clause: &Clause| matches!(clause, Clause::Counted(Count::Lost, ..));
        condition.clauses().iter().any(is_about_loss).then(|| self.undecided_loss())?
    }

    /// The reason why the number of lost records is not known yet, if it is not.
    pub(crate) fn undecided_loss(&self) -> Option<String> {
        let sim = self.history.sim();
        sim.checker()?;
        let names = self.history.names();
        let mut all = (0..names.0.len()).flat_map(|topic| partitions(sim, TopicId(topic as u16)));
        let (partition, _) = all.find(|&(partition, replicas)| {
            !has_settled_leader(sim, partition, replicas) && can_lose(sim, partition, replicas)
        })?;
        let partition = names.show(partition);
        Some(format!("{partition} is waiting for a new leader, which may lack acknowledged records"))
    }
}

/// The partitions of a topic, each with its replicas.
fn partitions(sim: &Sim, topic: TopicId) -> impl Iterator<Item = (TopicPartition, NodeList)> + '_ {
    let all = (0..=u16::MAX).map(move |partition| TopicPartition { topic, partition });
    all.map_while(|partition| Some((partition, sim.world().registration(partition)?.replicas)))
}

/// Whether a broker leads the partition, and is not about to be replaced.
fn has_settled_leader(sim: &Sim, partition: TopicPartition, replicas: NodeList) -> bool {
    let Some(leader) = leader(sim, partition) else { return false };
    let world = sim.world();
    let reaches = |node: NodeId| node == leader || are_connected(sim, leader, node);
    if world.genesis.mode.replication() == ReplicationPlane::Raft {
        return 2 * replicas.iter().filter(|node| reaches(*node)).count() > replicas.len() as usize;
    }
    let lifecycle = world.process(leader).and_then(|process| process.broker()?.lifecycle());
    let is_leaving = lifecycle.is_some_and(|it| it.state() == BrokerState::PendingControlledShutdown);
    let keeps_session = match working_controller(sim) {
        Some(controller) if world.genesis.zookeepers == 0 => reaches(controller),
        _ => voters(sim).iter().any(reaches),
    };
    keeps_session && !is_leaving
}

/// Whether a replica lacks an acknowledged record that has not been counted as lost.
fn can_lose(sim: &Sim, partition: TopicPartition, replicas: NodeList) -> bool {
    let counted: Vec<_> = sim.checker().into_iter().flat_map(|checker| checker.lost()).collect();
    let counted = || counted.iter().filter(|(own, _)| *own == partition).map(|(_, lost)| *lost);
    let is_destroyed = lost_records(sim)
        .any(|(own, gone)| own == partition && !counted().any(|lost| lost.record == gone.record));
    let logs = || replicas.iter().map(|node| log_of(sim, node, partition));
    let has_uncopied = logs().flatten().any(|log| {
        let lacking = logs().filter_map(|other| match other {
            Some(other) => log.parts_at(other, log.start(), log.end()),
            None => Some(log.start()),
        });
        let mut uncopied = log.series(lacking.min().unwrap_or(log.end()), log.end()).map(|(_, it)| it.body);
        uncopied.any(|record| {
            sim.promises().holds(record.producer, record.value)
                && !counted().any(|lost| lost.record == record)
        })
    });
    is_destroyed || has_uncopied
}
