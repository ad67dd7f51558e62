//! The what-ifs that fit a moment, derived from its scene, its beat and the state of the cluster.

mod faults;
mod setups;
mod timing;

use super::assumption::Assumption;
use crate::run::sending;
use kraftscope_core::beats::{Beat, Kind, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::{ClusterView, Health, PartitionView};
use kraftscope_core::world::action::Action;

/// How many what-ifs are suggested.
pub(super) const SUGGESTIONS: usize = 3;

/// What the user is looking at.
pub(super) struct Situation<'a> {
    pub(super) history: &'a History,
    pub view: &'a ClusterView,
    pub(super) subject: Subject,
    pub(super) beat: Option<&'a Beat>,
    /// The run can be repeated on another cluster.
    pub(super) is_repeatable: bool,
    pub(super) shows_consumers: bool,
    pub(super) is_what_if: bool,
}

/// The partition that a scene is mainly about.
pub(super) fn partition(view: &ClusterView, subject: Subject) -> Option<&PartitionView> {
    subject.partitions(view).next().or(view.partitions.first())
}

/// The action that writes one record to that partition.
pub(super) fn send(view: &ClusterView, subject: Subject) -> Option<Action> {
    Some(sending::record(sending::producer(view)?, partition(view, subject)?))
}

/// The faults and repairs that any scene offers at the cursor.
pub(super) fn faults_and_repairs(history: &History, subject: Subject) -> Vec<Assumption> {
    let view = &history.sim().view(0);
    let situation = Situation {
        history,
        view,
        subject,
        beat: None,
        is_repeatable: false,
        shows_consumers: false,
        is_what_if: true,
    };
    let mut all = situation.quorum_faults();
    if let Some(row) = partition(view, subject) {
        all.extend(situation.replica_faults(row));
        all.extend(situation.controller_faults(row));
    }
    all.extend(situation.partition_leader_crash());
    all.extend(situation.repairs());
    all
}

impl Situation<'_> {
    /// Every what-if that applies.
    pub(super) fn assumptions(&self) -> Vec<Assumption> {
        let mut all = self.lost_messages();
        if self.is_election() {
            all.extend(self.timeouts());
            all.extend(self.quorum_faults());
            all.extend(self.elections());
            all.extend(self.partition_leader_crash());
        } else if let Some(row) = partition(self.view, self.subject) {
            all.extend(self.replica_faults(row));
            all.extend(self.controller_faults(row));
            all.extend(self.zookeeper_faults());
            all.extend(self.client_events());
        }
        all.extend(self.repairs());
        if self.is_repeatable {
            all.extend(self.setups());
        }
        all
    }

    /// The few of `all` that an audience is most likely to ask about.
    pub(super) fn suggest(&self, all: &[Assumption]) -> Vec<Assumption> {
        let kind = self.beat.map_or(Kind::Idle, |beat| beat.kind);
        let is_stranded = partition(self.view, self.subject).is_some_and(|row| {
            !row.isr.iter().any(|node| self.is_up(node)) && row.replicas.iter().any(|node| self.is_up(node))
        });
        let names: &[&str] = match kind {
            _ if self.is_election() && self.running_voters().len() > 3 => {
                &["crash-two", "crash-three", "isolate-two"]
            }
            _ if self.shows_zookeeper() && !self.is_what_if => {
                &["no-zookeeper", "crash-controller", "crash-leader", "return"]
            }
            Kind::Elected => &["return", "timeout-first", "controllers", "lose-vote"],
            Kind::Candidate | Kind::Ballot => &["lose-vote", "timeout-first", "controllers"],
            _ if self.is_election() => &["timeout-first", "return", "controllers", "crash", "timeout"],
            _ if matches!(self.subject, Subject::Group(_)) => &["crash-consumer", "consumer", "return"],
            _ if is_stranded => &["unclean", "return", "send"],
            _ if self.is_what_if => &["heal", "send", "crash-leader", "return", "crash"],
            Kind::Append | Kind::Send => &["crash-leader", "lose-record", "acks"],
            Kind::Replicate => &["lose", "crash-leader", "replicas"],
            Kind::Commit | Kind::Acknowledge | Kind::Read => &["lose-ack", "crash-leader", "acks"],
            Kind::Propose | Kind::Isr | Kind::Reject => &["min-isr", "crash-leader", "lose"],
            Kind::Crash | Kind::Fence | Kind::Leader => &["return", "crash", "acks"],
            _ => &["crash-leader", "return", "heal", "crash", "acks", "replicas"],
        };
        let preferred =
            names.iter().filter_map(|name| all.iter().find(|assumption| assumption.name == *name));
        let mut chosen: Vec<Assumption> = Vec::new();
        for assumption in preferred.chain(all.iter().filter(|assumption| assumption.at.is_none())) {
            if chosen.len() < SUGGESTIONS && !chosen.contains(assumption) {
                chosen.push(assumption.clone());
            }
        }
        chosen
    }

    fn is_election(&self) -> bool {
        self.subject == Subject::Quorum && !self.view.controllers.is_empty()
    }

    fn shows_zookeeper(&self) -> bool {
        matches!(self.subject, Subject::Quorum | Subject::Metadata) && !self.view.zookeepers.is_empty()
    }

    fn is_up(&self, node: NodeId) -> bool {
        self.history.sim().world().health(node) == Health::Up
    }

    fn running_voters(&self) -> Vec<NodeId> {
        let voters = self.view.controllers.iter().filter(|controller| controller.voter);
        voters.map(|voter| voter.id).filter(|node| self.is_up(*node)).collect()
    }

    fn majority(&self) -> usize {
        self.view.controllers.iter().filter(|controller| controller.voter).count() / 2 + 1
    }
}
