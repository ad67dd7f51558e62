//! Which interventions of a branch form one user action, and which faults were chosen by role. A run's text has neither.

use super::Session;
use super::plan::FaultByRole;
use crate::run::roles::Roles;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::{NodeId, StepId, TopicId, TopicPartition};
use serde::{Deserialize, Serialize};

/// It refers to interventions by index, because a later release may number the events differently.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Grouping {
    /// The number of interventions in the branch that it describes.
    count: usize,
    /// For each user action, its last intervention and its number of interventions.
    actions: Vec<(usize, u32)>,
    by_role: Vec<StoredFault>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct StoredFault {
    /// Its first intervention.
    first: usize,
    /// The topic id and the index of the partition whose replicas had the roles. `None` for the controller.
    partition: Option<(u16, u16)>,
    /// The names of the nodes that had the roles.
    cast: (Vec<String>, Vec<String>),
}

impl StoredFault {
    fn of(fault: &FaultByRole, script: &[Intervention]) -> Option<StoredFault> {
        let first = script.iter().position(|done| (done.event, done.action) == fault.first)?;
        let partition = match fault.roles {
            Roles::Controller => None,
            Roles::Replicas(partition) => Some((partition.topic.0, partition.partition)),
        };
        let names = |nodes: &[NodeId]| nodes.iter().map(NodeId::to_string).collect();
        Some(StoredFault { first, partition, cast: (names(&fault.cast[0]), names(&fault.cast[1])) })
    }

    fn read(&self, script: &[Intervention]) -> Option<FaultByRole> {
        let first = script.get(self.first)?;
        let roles = self.partition.map_or(Roles::Controller, |(topic, partition)| {
            Roles::Replicas(TopicPartition { topic: TopicId(topic), partition })
        });
        let nodes =
            |names: &[String]| names.iter().map(|name| NodeId::parse(name).ok()).collect::<Option<_>>();
        let cast = [nodes(&self.cast.0)?, nodes(&self.cast.1)?];
        Some(FaultByRole { first: (first.event, first.action), roles, cast })
    }
}

impl Session {
    /// The grouping of these interventions, which are or have just been those of the current branch.
    pub(super) fn grouping(&self, script: &[Intervention]) -> Grouping {
        let index = |event: &StepId| script.binary_search_by_key(event, |done| done.event).ok();
        Grouping {
            count: script.len(),
            actions: self
                .user_actions
                .iter()
                .filter_map(|(end, count)| Some((index(end)?, *count)))
                .collect(),
            by_role: self.by_role.iter().filter_map(|fault| StoredFault::of(fault, script)).collect(),
        }
    }

    /// Groups the interventions of the current branch. If it describes others, they are grouped by time.
    pub(super) fn set_grouping(&mut self, grouping: &Grouping) {
        let script = self.history.interventions();
        if grouping.count != script.len() {
            self.by_role.clear();
            return self.adopt();
        }
        let action = |&(last, count): &(usize, u32)| {
            let end = script.get(last)?.event;
            (count as usize <= last + 1).then_some((end, count))
        };
        self.user_actions = grouping.actions.iter().filter_map(action).collect();
        self.by_role = grouping.by_role.iter().filter_map(|fault| fault.read(script)).collect();
    }

    /// Forgets the user actions that end after this event, where the run has changed.
    pub(super) fn forget_actions_after(&mut self, event: StepId) {
        self.user_actions.retain(|(end, _)| *end <= event);
        self.by_role.retain(|fault| fault.first.0 <= event);
    }
}
