//! How a partition's leadership has changed, and what keeps it from having a leader.

use super::{Account, notes_back_from};
use kraftscope_protocol::id::{LeaderEpoch, NodeId, TopicPartition};
use kraftscope_protocol::note::{ChangeReason, LeaderChoice, Note};

/// The elections and ISR changes of one partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Leadership {
    /// Whether a leader has been elected, even the same one again.
    pub has_election: bool,
    /// How often another broker has taken over.
    pub changes: u32,
    /// How and why a controller last chose the leader.
    pub appointment: Option<(LeaderChoice, ChangeReason)>,
    /// Whether the last leader was frozen, and has resumed.
    pub has_woken: bool,
    /// Whether the ISR has changed.
    pub has_isr_change: bool,
}

impl Account<'_> {
    /// What has happened to a partition's leader and ISR.
    pub fn leadership(&self, own: TopicPartition) -> Leadership {
        let mut found = Leadership::default();
        let mut leader = self.before().world().leader_of(own).and_then(|(leader, _)| leader);
        for log in self.notes() {
            match log.note {
                Note::LeaderElected { partition, choice, reason, .. } if partition == own => {
                    found.has_election = true;
                    found.appointment = Some((choice, reason));
                }
                Note::RaftLeaderElected { partition, .. } if partition == own => found.has_election = true,
                Note::BecameLeader { partition, .. } if partition == own && log.node != leader => {
                    leader = log.node;
                    found.changes += 1;
                    found.has_woken = false;
                }
                Note::Resumed { node } if Some(node) == leader => found.has_woken = true,
                Note::IsrChanged { partition, .. } if partition == own => found.has_isr_change = true,
                _ => {}
            }
        }
        found
    }

    /// The last candidate whose epoch ended a Raft leader's term before any successor was elected, and that leader.
    pub fn disruption(&self, own: TopicPartition) -> Option<(NodeId, NodeId)> {
        let (mut leader, mut term) = self.before().world().leader_of(own)?;
        let mut found = None;
        for log in self.notes() {
            match log.note {
                Note::RaftLeaderElected { partition, epoch, .. } if partition == own => {
                    leader = log.node;
                    term = epoch;
                }
                Note::BecameFollower { partition, epoch, leader: None, .. }
                    if partition == own && log.node == leader =>
                {
                    let message = self.history.step_log(log.event).and_then(|step| step.delivered);
                    let candidate = message
                        .map(|it| it.from)
                        .filter(|node| epoch > term && self.has_run(*node, own, epoch));
                    found = candidate.zip(leader.take()).or(found);
                }
                _ => {}
            }
        }
        found
    }

    /// Whether this replica has been a candidate in this epoch, even before the start.
    fn has_run(&self, node: NodeId, partition: TopicPartition, epoch: LeaderEpoch) -> bool {
        let candidacy = Note::RaftElectionStarted { partition, epoch, pre_vote: false };
        notes_back_from(self.history, self.history.event())
            .any(|log| log.node == Some(node) && log.note == candidacy)
    }
}
