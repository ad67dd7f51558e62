//! Evaluates the scenario language's conditions on a real cluster.

use super::report::{Registration, Replica, Report};
use super::state::State;
use kraftscope_core::id::{NodeId, NodeKind, NodeList, TopicPartition};
use kraftscope_core::scenario::{Clause, Condition, Count};
use kraftscope_core::world::words::Names;

/// Whether [`State::holds`] can evaluate a condition. Notes and events exist only in the simulator, a candidate lasts
/// too short to be seen, and the quorum's epochs and offsets depend on how long the JVMs took to start.
pub(crate) fn is_observable(condition: &Condition, names: &Names) -> bool {
    condition.clauses().iter().all(|clause| match *clause {
        Clause::Role(node, ref role) => role != "candidate" && node.kind() == NodeKind::Controller,
        Clause::Leader(partition, ..)
        | Clause::IsrIs(partition, ..)
        | Clause::IsrHas(partition, ..)
        | Clause::ElrIs(partition, ..)
        | Clause::ElrHas(partition, ..)
        | Clause::Leads(_, partition) => !is_internal(partition, names),
        Clause::Counted(count, ..) => is_countable(count, names),
        Clause::Controller(..)
        | Clause::Fenced(..)
        | Clause::Up(..)
        | Clause::Ready
        | Clause::Transaction(..) => true,
        _ => false,
    })
}

fn is_countable(count: Count, names: &Names) -> bool {
    match count {
        Count::HighWatermark(partition)
        | Count::LogEnd(partition, _)
        | Count::ReplicaHw(partition, _)
        | Count::LeaderEpoch(partition)
        | Count::IsrSize(partition)
        | Count::LogStart(partition, _)
        | Count::LastStable(partition)
        | Count::LocalStart(partition, _)
        | Count::Uploaded(partition, _) => !is_internal(partition, names),
        Count::Acked
        | Count::Failed
        | Count::Consumed
        | Count::Time
        | Count::Lost
        | Count::Lag(_)
        | Count::InOneSite => true,
        _ => false,
    }
}

fn is_internal(partition: TopicPartition, names: &Names) -> bool {
    names.show(partition).starts_with("__")
}

/// Whether any clause of a condition compares the time.
pub(crate) fn is_about_time(condition: &Condition) -> bool {
    condition.clauses().iter().any(|clause| matches!(clause, Clause::Counted(Count::Time, ..)))
}

impl State {
    /// Whether a condition holds. It must be valid, and pass [`is_observable`].
    pub(crate) fn holds(&self, condition: &str) -> bool {
        Condition::parse(condition, &self.names)
            .is_ok_and(|parsed| parsed.clauses().iter().all(|clause| self.evaluate(clause) == Some(true)))
    }

    /// The value of the left-hand side of a numeric condition, such as `hw orders-0`.
    pub(crate) fn number(&self, left: &str) -> Option<u64> {
        match Condition::parse(&format!("{left} = 0"), &self.names).ok()?.clauses() {
            [Clause::Counted(count, ..)] => self.count(*count),
            _ => None,
        }
    }

    /// `None` if the clause is about something that does not exist at the moment.
    fn evaluate(&self, clause: &Clause) -> Option<bool> {
        let brokers = |ids: &[u16]| ids.iter().copied().map(NodeId::broker).collect::<NodeList>();
        let isr = |partition| Some(brokers(&self.registration(partition)?.isr));
        let elr = |partition| Some(brokers(&self.registration(partition)?.elr));
        Some(match *clause {
            Clause::Ready => true,
            Clause::Leader(partition, compare, node) => {
                compare.holds(&self.registration(partition)?.leader().map(NodeId::broker), &node)
            }
            Clause::Controller(compare, node) => compare.holds(&self.controller(), &node),
            Clause::IsrIs(partition, compare, list) => {
                compare.holds(&isr(partition)?.same_members(&list), &true)
            }
            Clause::ElrIs(partition, compare, list) => {
                compare.holds(&elr(partition)?.same_members(&list), &true)
            }
            Clause::IsrHas(partition, node, has) => isr(partition)?.contains(node) == has,
            Clause::ElrHas(partition, node, has) => elr(partition)?.contains(node) == has,
            Clause::Leads(node, partition) => self.replica(&self.names.show(partition), node)?.leads,
            Clause::Role(node, ref role) => {
                self.running.get(&node)?.control.as_ref()?.role.eq_ignore_ascii_case(role)
            }
            Clause::Fenced(node, is_fenced) => self.metadata.unfenced.contains(&node.number()) != is_fenced,
            Clause::Up(node, is_up) => self.running.contains_key(&node) == is_up,
            Clause::Transaction(id, state) => self.admin.transactions.get(id.as_str())? == state.name(),
            Clause::Counted(count, compare, number) => compare.holds(&self.count(count)?, &number),
            _ => return None,
        })
    }

    fn count(&self, count: Count) -> Option<u64> {
        let total = |count: fn(&Report) -> u64| self.running.values().map(count).sum();
        Some(match count {
            Count::Time => self.time.0,
            Count::IsrSize(partition) => self.registration(partition)?.isr.len() as u64,
            Count::LeaderEpoch(partition) => self.registration(partition)?.leader_epoch.into(),
            Count::HighWatermark(partition) => self.log(partition, None)?.hw,
            Count::ReplicaHw(partition, node) => self.replica(&self.names.show(partition), node)?.hw,
            Count::LogEnd(partition, node) => self.log(partition, Some(node))?.end,
            Count::LogStart(partition, node) => self.log(partition, node)?.start,
            Count::LocalStart(partition, node) => self.log(partition, node)?.local_start(),
            Count::Uploaded(partition, node) => self.log(partition, node)?.uploaded(),
            Count::LastStable(partition) => self.log(partition, None)?.stable,
            Count::InOneSite => {
                self.acknowledged().filter(|record| self.is_in_one_site(record)).count() as u64
            }
            Count::Acked => total(|report| report.acknowledged.len() as u64),
            Count::Failed => total(|report| report.failed),
            Count::Consumed => total(|report| report.consumed),
            Count::Lost => self.missing().count() as u64,
            Count::Lag(group) => self.lag(group.as_str())?,
            _ => return None,
        })
    }

    fn lag(&self, group: &str) -> Option<u64> {
        let offsets = self.admin.committed.get(group).filter(|offsets| !offsets.is_empty())?;
        offsets
            .iter()
            .map(|(partition, offset)| Some(self.leading(partition)?.hw.saturating_sub(*offset)))
            .sum()
    }

    fn registration(&self, partition: TopicPartition) -> Option<&Registration> {
        self.metadata.partitions.get(&self.names.show(partition))
    }

    /// The replica on this broker's disk, or else on the leader.
    fn log(&self, partition: TopicPartition, broker: Option<NodeId>) -> Option<&Replica> {
        let name = self.names.show(partition);
        match broker {
            Some(broker) => self.on_disk(&name, broker),
            None => self.leading(&name),
        }
    }
}
