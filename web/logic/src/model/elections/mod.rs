//! Stages the elections that a lecture on Raft shows, among the controllers or in a partition's Raft group.
//!
//! Each is an ordinary run with a few faults at the right moments. The moments are found in a rehearsal on a copy of the
//! cluster, which starts a little later each time until the election goes as it should.

mod rehearsal;
#[cfg(test)]
mod tests;

use super::split_vote::{Voter, voters};
use super::{ActMsg, Model, Notice, experiment};
use crate::run::sending;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::NodeId;
use kraftscope_core::node::{Command, Loss, Timer};
use kraftscope_core::note::{Note, VoteRefusal};
use kraftscope_core::time::Span;
use kraftscope_core::view::ClusterView;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use rehearsal::Rehearsal;

const MAX_REHEARSALS: u32 = 12;
/// The events of all rehearsals together, so that a large cluster does not freeze the page.
const MAX_REHEARSAL_EVENTS: u64 = 300_000;
/// The time between rehearsals. It does not divide the heartbeat intervals, so each starts in another phase.
const REHEARSAL_INTERVAL: Span = Span::millis(137);
/// A leader has appended a record within this time, and the voters have elected one within that.
const APPEND_SPAN: Span = Span::millis(1200);
const ELECTION_SPAN: Span = Span::secs(12);
/// The time between one controller's timeout and the next, so that each has its own beat.
const STAGGER: Span = Span::millis(300);

/// An election that needs staging.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Election {
    /// A voter that has missed a record asks for votes, and is refused.
    StaleCandidate,
    /// A leader that was cut off meets its successor's epoch, and truncates its log.
    OldLeader,
    /// A majority has a record that commits only with the next leader's first one. Source: Raft paper, section 5.4.2.
    EarlierEpoch,
}

/// Actions, each after the event and at the time of its position.
pub type Plan = Vec<(Position, Vec<Action>)>;

impl Election {
    /// All of them, in the order of a lecture.
    pub const ALL: [Election; 3] = [Election::StaleCandidate, Election::OldLeader, Election::EarlierEpoch];

    /// The name of its menu item and its what-if.
    pub const fn name(self) -> &'static str {
        match self {
            Election::StaleCandidate => "stale-candidate",
            Election::OldLeader => "old-leader",
            Election::EarlierEpoch => "earlier-epoch",
        }
    }

    /// The actions that bring it about after the cursor, or the key of the reason why there are none.
    pub fn plan(self, history: &History, scene: Subject) -> Result<Plan, &'static str> {
        let mut replay = Replay::after(history, history.event());
        let mut events_left = MAX_REHEARSAL_EVENTS;
        for _ in 0..MAX_REHEARSALS {
            let cast = Cast::of(&replay.sim().view(0), scene).ok_or("touch.election.unhealthy")?;
            let mut rehearsal = Rehearsal::new(replay.sim().clone(), scene, &mut events_left);
            let outcome = match self {
                Election::StaleCandidate => cast.stale_candidate(&mut rehearsal),
                Election::OldLeader => cast.old_leader(&mut rehearsal),
                Election::EarlierEpoch => cast.earlier_epoch(&mut rehearsal),
            };
            if outcome.is_some() {
                return Ok(rehearsal.into_plan());
            }
            let next = replay.sim().now() + REHEARSAL_INTERVAL;
            while replay.sim().now() < next && replay.advance_or_simulate(history) {}
        }
        Err("touch.election.failed")
    }
}

/// Whether this scene's election can be staged. Unlike [`Election::plan`], this simulates nothing.
pub fn can_stage(view: &ClusterView, scene: Subject) -> bool {
    Cast::of(view, scene).is_some()
}

impl Model {
    /// Takes the first step of an election, and leaves the others to playback.
    pub(super) fn stage_election(&mut self, election: Election) {
        let Some(scene) = self.election_scene() else { return };
        let withdrawn = experiment::withdraw_follow_up(self);
        let mut plan = match election.plan(self.session.history(), scene) {
            Ok(plan) => plan,
            Err(key) => {
                if let Some(withdrawn) = withdrawn {
                    withdrawn.put_back(self);
                }
                return self.notify(Notice::bad(key, Vec::new()));
            }
        };
        let (first, actions) = plan.remove(0);
        self.show_scene(scene);
        self.playback.pause();
        self.session.seek(first.event);
        self.follow();
        self.act(&actions);
        experiment::follow_with_plan(self, &plan);
        experiment::pause_after_move(self);
        self.notify(Notice::good("notice.election", Vec::new()).with_button("notice.undo", ActMsg::Undo));
    }
}

/// The voters of a healthy group, by their parts.
struct Cast {
    scene: Subject,
    leader: NodeId,
    followers: Vec<NodeId>,
    /// The action that sends a record. A Raft group needs one; beside the controllers, it shows that writes go on.
    write: Option<Action>,
}

impl Cast {
    /// `None` unless there is a leader, and at least three voters that all run and reach each other.
    fn of(view: &ClusterView, scene: Subject) -> Option<Cast> {
        let all = voters(view, scene);
        let is_voter = |node| all.iter().any(|voter| voter.id == node);
        let is_linked = !view.links.iter().any(|link| link.cut && is_voter(link.from) && is_voter(link.to));
        if all.len() < 3 || !is_linked || !all.iter().all(|voter| voter.is_up) {
            return None;
        }
        let leader = all.iter().find(|voter| voter.is_leader)?.id;
        let write = match scene.partition() {
            Some(_) => Some(sending::record(sending::producer(view)?, scene.partitions(view).next()?)),
            None if sending::is_steady(view) => None,
            None => {
                sending::producer(view).zip(view.partitions.first()).map(|(it, row)| sending::record(it, row))
            }
        };
        let followers = all.iter().map(|voter| voter.id).filter(|node| *node != leader).collect();
        Some(Cast { scene, leader, followers, write })
    }

    fn stale_candidate(&self, rehearsal: &mut Rehearsal<'_>) -> Option<()> {
        let (&stale, others) = self.followers.split_last()?;
        rehearsal.act(self.links(&[stale], Action::Cut).into_iter().chain(self.write).collect())?;
        rehearsal.until_voters(APPEND_SPAN, |all| {
            let end = of(all, stale).end;
            of(all, self.leader).hw > Some(end) && others.iter().all(|other| of(all, *other).end > end)
        })?;
        let mut actions = vec![self.crash()];
        match self.scene.partition() {
            Some(partition) => {
                rehearsal
                    .until_note(APPEND_SPAN, |_, note| matches!(note, Note::ProduceAcknowledged { .. }))?;
                actions.push(Action::Call(stale, Command::ElectLeader { partition, unclean: false }));
            }
            None => actions.extend(self.timers(&rehearsal.view(), stale, others)?),
        }
        rehearsal.act(actions)?;
        rehearsal.until_note(ELECTION_SPAN, |_, note| match note {
            Note::VoteRefused { candidate, reason, .. } | Note::RaftVoteRefused { candidate, reason, .. } => {
                (candidate, reason) == (stale, VoteRefusal::LogBehind)
            }
            _ => false,
        })?;
        self.await_successor(rehearsal)
    }

    /// A controller that still trusts its leader refuses without comparing logs. So the stale one times out after as many
    /// of the others as cannot win by themselves, and before the rest.
    fn timers(&self, view: &ClusterView, stale: NodeId, others: &[NodeId]) -> Option<Vec<Action>> {
        let (early, late) = others.split_at_checked(self.majority() - 1)?;
        let timers =
            view.timers.iter().filter(|it| it.timer == Timer::QuorumFetch && early.contains(&it.node));
        let wait = timers.map(|it| it.due).max()?.since(view.now);
        let set =
            |node, turn: u64| Action::SetTimer(node, Timer::QuorumFetch, Span(wait.0 + turn * STAGGER.0));
        Some([set(stale, 1)].into_iter().chain(late.iter().map(|node| set(*node, 2))).collect())
    }

    fn old_leader(&self, rehearsal: &mut Rehearsal<'_>) -> Option<()> {
        rehearsal.act(self.links(&self.followers, Action::Cut).into_iter().chain(self.write).collect())?;
        self.await_successor(rehearsal)?;
        of(&rehearsal.voters(), self.leader).is_leader.then_some(())?;
        rehearsal.act(self.links(&self.followers, Action::Heal))?;
        rehearsal.until_note(ELECTION_SPAN, |node, note| {
            node == self.leader
                && matches!(note, Note::MetadataLogTruncated { .. } | Note::LogTruncated { .. })
        })
    }

    fn earlier_epoch(&self, rehearsal: &mut Rehearsal<'_>) -> Option<()> {
        if let Some(write) = self.write {
            rehearsal.act(vec![write])?;
        }
        rehearsal.until_voters(APPEND_SPAN, |all| {
            let committed = of(all, self.leader).hw;
            committed.is_some() && all.iter().filter(|it| Some(it.end) > committed).count() >= self.majority()
        })?;
        rehearsal.act(vec![self.crash()])?;
        self.await_successor(rehearsal)
    }

    /// Waits until another leader has committed a record of its own epoch.
    fn await_successor(&self, rehearsal: &mut Rehearsal<'_>) -> Option<()> {
        rehearsal.until_note(ELECTION_SPAN, |node, note| match note {
            Note::ControllerActivated { .. } => self.scene.partition().is_none(),
            Note::RaftLeaderElected { .. } => node != self.leader && self.scene.partition().is_some(),
            _ => false,
        })?;
        if self.scene.partition().is_none() {
            return Some(());
        }
        rehearsal.until_voters(APPEND_SPAN, |all| {
            all.iter().any(|it| it.id != self.leader && it.is_leader && it.hw == Some(it.end))
        })
    }

    /// The number of votes that a winner needs.
    fn majority(&self) -> usize {
        self.followers.len().div_ceil(2) + 1
    }

    const fn crash(&self) -> Action {
        Action::Crash(self.leader, Loss::Nothing)
    }

    /// An action on both directions of the leader's links to these voters.
    fn links(&self, voters: &[NodeId], action: fn(Link) -> Action) -> Vec<Action> {
        let both =
            |&voter: &NodeId| [Link { from: self.leader, to: voter }, Link { from: voter, to: self.leader }];
        voters.iter().flat_map(both).map(action).collect()
    }
}

fn of(voters: &[Voter], node: NodeId) -> Voter {
    voters.iter().copied().find(|voter| voter.id == node).unwrap_or_default()
}
