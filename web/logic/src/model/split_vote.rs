//! Causes a split vote: the leader crashes, and the other voters time out at the same moment.
//!
//! That is not always enough, because one voter may have a longer log or faster messages. So the actions are rehearsed
//! on a copy of the cluster, a little later each time, until the vote really splits.
//!
//! Two candidates are the clearest tie, so further voters time out earlier and fail, which frees them to support either.

use super::{ActMsg, Model, Notice};
use crate::model::experiment;
use kraftscope_core::beats::Subject;
use kraftscope_core::history::{History, Replay};
use kraftscope_core::id::{NodeId, Offset, StepId};
use kraftscope_core::mode::{MetadataPlane, ReplicationPlane};
use kraftscope_core::node::{Command, Loss, Timer};
use kraftscope_core::note::Note;
use kraftscope_core::sim::{Sim, Step};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::{ClusterView, Health, QuorumRole, RaftRoleView};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::adapt::together;

const MAX_REHEARSALS: u32 = 80;
/// The events of all rehearsals together, so that a large cluster does not freeze the page.
const MAX_REHEARSAL_EVENTS: u64 = 300_000;
/// The time between rehearsals. It does not divide the heartbeat intervals, so each starts in another phase.
const REHEARSAL_INTERVAL: Span = Span::millis(13);
/// All votes have been counted this long after the timeout, even between continents.
const ELECTION_SPAN: Span = Span::secs(1);

/// How much earlier the controllers that only vote time out. Their pre-votes have been refused by then.
const HEAD_START: Span = Span::millis(400);

/// A member of the controller quorum or of a partition's Raft group.
#[derive(Clone, Copy, Default)]
pub(super) struct Voter {
    pub(super) id: NodeId,
    pub(super) is_up: bool,
    pub(super) is_leader: bool,
    /// Its log end offset and its high watermark.
    pub(super) end: Offset,
    pub(super) hw: Option<Offset>,
}

impl Model {
    /// The scene of the election that can be staged. Brokers race for ZooKeeper's `/controller` without voting.
    pub fn election_scene(&self) -> Option<Subject> {
        let view = self.session.view();
        let is_free = !self.is_guided() && self.permissions().seek_to_act && !self.session.is_fed();
        if !is_free || view.mode.metadata() == MetadataPlane::ZooKeeper {
            return None;
        }
        let scene = match self.subject().partitions(&view).next() {
            _ if self.subject().is_raft_group(view.mode) => self.subject(),
            Some(row) if view.mode.replication() == ReplicationPlane::Raft => {
                Subject::Partition(row.partition)
            }
            _ => Subject::Quorum,
        };
        (voters(&view, scene).len() >= 3).then_some(scene)
    }

    pub(super) fn split_vote(&mut self) {
        let Some(scene) = self.election_scene() else { return };
        let withdrawn = experiment::withdraw_follow_up(self);
        let (event, actions) = match plan(self.session.history(), scene) {
            Ok(plan) => plan,
            Err(key) => {
                if let Some(withdrawn) = withdrawn {
                    withdrawn.put_back(self);
                }
                return self.notify(Notice::bad(key, Vec::new()));
            }
        };
        self.show_scene(scene);
        self.session.seek(event);
        self.follow();
        let before = self.session.history().sim().clone();
        self.act(&actions);
        // Replicas time out at once, so their beats would be over before the crash has been shown.
        if scene != Subject::Quorum
            && let Some(shot) = self.context.stage.reel.shot()
        {
            self.context.stage.session.seek(shot.beat.to.event);
            self.follow();
            self.context.stage.reel.show_action(
                &self.context.stage.session,
                &mut self.context.stage.playback,
                before,
            );
        }
        experiment::pause_after_move(self);
        self.notify(Notice::good("touch.split", Vec::new()).with_button("notice.undo", ActMsg::Undo));
    }
}

/// The actions that split the vote and the event that they follow, or the key of the reason why there are none.
pub fn plan(history: &History, scene: Subject) -> Result<(StepId, Vec<Action>), &'static str> {
    let voters = voters(&history.sim().view(0), scene);
    let running = voters.iter().filter(|it| it.is_up && !it.is_leader).count();
    // Without a leader to trust, the others would grant the pre-vote of a controller that times out earlier.
    if scene == Subject::Quorum && !voters.iter().any(|it| it.is_leader) {
        return plan_with(running, history, scene);
    }
    match plan_with(2, history, scene) {
        Err(_) if running > 2 => plan_with(running, history, scene),
        plan => plan,
    }
}

/// The same with at most this many candidates.
fn plan_with(
    candidates: usize,
    history: &History,
    scene: Subject,
) -> Result<(StepId, Vec<Action>), &'static str> {
    let mut replay = Replay::after(history, history.event());
    let mut events_left = MAX_REHEARSAL_EVENTS;
    for rehearsal in 0..MAX_REHEARSALS {
        let sim = replay.sim();
        let (actions, timeout) = match actions(&sim.view(0), scene, candidates) {
            Some(attempt) => attempt,
            None if rehearsal == 0 => return Err("touch.split.too-few"),
            // One of the rivals has won in the meantime.
            None => break,
        };
        if rehearse(sim.clone(), &actions, timeout + ELECTION_SPAN, &mut events_left)
            .is_some_and(|notes| is_split(&notes, scene, candidates))
        {
            return Ok((sim.event(), actions));
        }
        if events_left == 0 {
            break;
        }
        let next = sim.now() + REHEARSAL_INTERVAL;
        while replay.sim().now() < next && replay.advance_or_simulate(history) {}
    }
    Err("touch.split.failed")
}

/// Whether the controllers' vote is likely to split. Unlike [`plan`], this simulates nothing.
pub fn is_likely(view: &ClusterView) -> bool {
    let running = || view.controllers.iter().filter(|it| it.voter && it.health == Health::Up);
    // A leader that shuts down tells its successors in which order to stand.
    let is_handing_over = view.timers.iter().any(|it| {
        it.timer == Timer::ControlledShutdown && running().any(|controller| controller.id == it.node)
    });
    // A voter with a shorter log fails the pre-vote, and only a leader could let it catch up.
    let longest = running().map(|it| it.log.end).max();
    let can_tie = running().any(|it| it.role == QuorumRole::Leader)
        || running().filter(|it| Some(it.log.end) == longest).count() >= 2;
    can_tie && !is_handing_over && actions(view, Subject::Quorum, 2).is_some()
}

pub(super) fn voters(view: &ClusterView, scene: Subject) -> Vec<Voter> {
    if scene == Subject::Quorum {
        let controllers = view.controllers.iter().filter(|it| it.voter);
        return controllers
            .map(|it| Voter {
                id: it.id,
                is_up: it.health == Health::Up,
                is_leader: it.role == QuorumRole::Leader,
                end: it.log.end,
                hw: it.log.hw,
            })
            .collect();
    }
    let replicas = scene.partitions(view).flat_map(|row| &row.copies);
    replicas
        .map(|it| Voter {
            id: it.broker,
            is_up: it.health == Health::Up,
            is_leader: it.raft.as_ref().is_some_and(|raft| raft.role == RaftRoleView::Leader),
            end: it.log.end,
            hw: it.log.hw,
        })
        .collect()
}

/// The actions to try now, and when the voters then time out. `None` if too few would be left for an election.
fn actions(view: &ClusterView, scene: Subject, candidates: usize) -> Option<(Vec<Action>, Time)> {
    let voters = voters(view, scene);
    let (leaders, rivals): (Vec<&Voter>, Vec<&Voter>) =
        voters.iter().filter(|voter| voter.is_up).partition(|voter| voter.is_leader);
    if 2 * rivals.len() <= voters.len() {
        return None;
    }
    let mut actions: Vec<Action> =
        leaders.iter().map(|leader| Action::Crash(leader.id, Loss::Nothing)).collect();
    if let Some(partition) = scene.partition() {
        let campaign = Command::ElectLeader { partition, unclean: false };
        actions.extend(rivals.iter().take(candidates).map(|rival| Action::Call(rival.id, campaign)));
        return Some((actions, view.now));
    }
    let timers = view.timers.iter().filter(|it| {
        matches!(it.timer, Timer::Election | Timer::QuorumFetch)
            && rivals.iter().any(|rival| rival.id == it.node)
    });
    let due = timers.clone().map(|it| it.due).max()?;
    let wait = due.since(view.now);
    for timer in timers {
        let is_candidate = rivals.iter().take(candidates).any(|rival| rival.id == timer.node);
        let wait = if is_candidate { wait } else { Span(wait.0.saturating_sub(HEAD_START.0)) };
        actions.push(Action::SetTimer(timer.node, timer.timer, wait));
    }
    Some((actions, due))
}

/// The notes that these actions lead to, up to `end`.
fn rehearse(mut sim: Sim, actions: &[Action], end: Time, events_left: &mut u64) -> Option<Vec<Note>> {
    let mut notes = Vec::new();
    for action in together(actions.to_vec(), sim.world()) {
        notes.extend(sim.apply(action).ok()?.notes);
    }
    let mut step = Step::default();
    while sim.now() < end && sim.step_into(&mut step) {
        *events_left = events_left.checked_sub(1)?;
        notes.append(&mut step.notes);
    }
    Some(notes)
}

/// Whether the first election has from two to `candidates` candidates that reach other voters, and no winner.
fn is_split(notes: &[Note], scene: Subject, candidates: usize) -> bool {
    let mut candidacies = Vec::new();
    let mut refusals = Vec::new();
    let mut victories = Vec::new();
    for note in notes {
        match (*note, scene.partition()) {
            (Note::BecameCandidate { epoch }, None) => candidacies.push(epoch),
            (Note::VoteRefused { epoch, pre_vote: false, .. }, None) => refusals.push(epoch),
            (Note::BecameQuorumLeader { epoch, .. }, None) => victories.push(epoch),
            (Note::RaftElectionStarted { partition, epoch, pre_vote: false }, Some(own))
                if partition == own =>
            {
                candidacies.push(epoch)
            }
            (Note::RaftVoteRefused { partition, epoch, .. }, Some(own)) if partition == own => {
                refusals.push(epoch)
            }
            (Note::RaftLeaderElected { partition, epoch, .. }, Some(own)) if partition == own => {
                victories.push(epoch)
            }
            _ => {}
        }
    }
    let [first, second, ..] = candidacies[..] else { return false };
    first == second
        && candidacies.get(candidates) != Some(&first)
        && refusals.contains(&first)
        && !victories.contains(&first)
}
