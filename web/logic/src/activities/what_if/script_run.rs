//! Plays a script on a cluster that may differ from its own.
//!
//! If another controller wins an election there, the script's lines follow its role, but an assumption keeps the numbers
//! that the user has chosen. A line that does not apply is listed as skipped, and such an assumption is an error.

use super::assumption::{Assumption, Change, swap_names, swapped};
use super::offers;
use super::script::{Instruction, Milestone, Script, ScriptLine, kind_of};
use super::variation::Variation;
use crate::model::elections::Election;
use crate::model::split_vote;
use kraftscope_core::beats::{Position, Subject};
use kraftscope_core::history::{History, read};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::node::{Command, Timer};
use kraftscope_core::scenario::Condition;
use kraftscope_core::sim::NotEnabled;
use kraftscope_core::sort::Order;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::adapt::together;
use kraftscope_core::world::message_description::MessageDescription;
use kraftscope_tutorials::Lesson;

/// How much longer than in the original run a condition may take. It covers the longest timeout on offer.
const MAX_EXTRA_WAIT: Span = Span::secs(35);
/// The most events that one wait computes.
pub(super) const MAX_WAIT_EVENTS: u64 = 60_000;
/// The key of the usual reason for refusing an assumption.
pub(super) const IMPOSSIBLE: &str = "what-if.impossible";

/// A run, and its script as it went there.
#[derive(Clone, Debug)]
pub(super) struct ScriptRun {
    pub(super) history: History,
    pub(super) script: Script,
    /// How its cluster differs from the lesson's.
    pub(super) variations: Vec<Variation>,
    /// The lines that did not apply.
    pub(super) skipped: Vec<String>,
    /// The controllers that have exchanged their roles, in order.
    pub(super) swaps: Vec<(NodeId, NodeId)>,
    /// It continues the run in which the assumptions were chosen, so no controller is renamed.
    pub(super) keeps_names: bool,
}

impl ScriptRun {
    pub(super) const fn new(history: History, script: Script, variations: Vec<Variation>) -> ScriptRun {
        ScriptRun { history, script, variations, skipped: Vec::new(), swaps: Vec::new(), keeps_names: false }
    }

    /// Plays the lines of `plan` that have not been played. The error is the key of a text.
    pub(super) fn complete(&mut self, plan: &Script, subject: Subject) -> Result<(), &'static str> {
        while self.play_next(plan, subject)? {}
        Ok(())
    }

    /// Plays the first of those lines, and returns whether there was one.
    pub(super) fn play_next(&mut self, plan: &Script, subject: Subject) -> Result<bool, &'static str> {
        let index = self.script.lines.len();
        let Some(line) = plan.lines.get(index) else { return Ok(false) };
        let controller = self.history.sim().world().active_controller();
        // A frozen controller counts as active until it has a successor, whose part it must not take.
        let running = controller.filter(|node| self.history.sim().world().health(*node) == Health::Up);
        if let Some((expected, actual)) = line.controller.zip(running) {
            self.swap(self.swaps.iter().fold(expected, |node, &(a, b)| swapped(node, a, b)), actual);
        }
        let began = plan.start_of(index).time;
        self.history.wait(self.script.end().time);
        let usual_end = self.history.now() + line.end.time.max(began).since(began);
        let mut instruction = line.instruction.clone();
        match &mut instruction {
            Instruction::Text(text) => *text = self.play(text, usual_end),
            Instruction::Wait(milestone) => self.wait(*milestone, usual_end),
            Instruction::Suppose(assumptions) => self.suppose(assumptions, subject)?,
        }
        let end = Position::of(&self.history);
        self.script.lines.push(ScriptLine { instruction, end, controller, is_entry: line.is_entry });
        Ok(true)
    }

    pub(super) fn lacks(&self, node: NodeId) -> bool {
        self.history.sim().world().slot(node).is_none()
    }

    fn swap(&mut self, first: NodeId, second: NodeId) {
        // With ZooKeeper the controller is a broker, which a script names for its replicas.
        if !self.keeps_names && first != second && first.kind() == NodeKind::Controller {
            self.swaps.push((first, second));
        }
    }

    fn renamed(&self, text: &str) -> String {
        self.swaps.iter().fold(text.to_owned(), |text, &(first, second)| swap_names(&text, first, second))
    }

    /// Plays a line of text, and returns it with this cluster's names.
    fn play(&mut self, original: &str, usual_end: Time) -> String {
        let text = self.renamed(original);
        let applies = match text.strip_prefix("until ") {
            Some(condition) => self.until(condition, usual_end),
            None => self.act(&text),
        };
        if !applies {
            self.skipped.push(text);
        }
        self.renamed(original)
    }

    /// Plays a line unless a variation takes its place, and returns whether it applies.
    fn act(&mut self, text: &str) -> bool {
        let actions = read(&self.history, text).unwrap_or_default();
        if self.variations.iter().any(|variation| variation.overrides(&actions)) {
            // Another replication factor does not move the replicas as the line would.
            return !actions.iter().any(|it| matches!(it, Action::Call(_, Command::Reassign { .. })));
        }
        !self.variations.iter().any(|variation| variation.is_bypassed_by(&actions))
            && Lesson::play(&mut self.history, &[text.to_owned()]).is_ok()
    }

    /// Waits for a condition. If another controller meets it first, that one takes over the part of the named one.
    fn until(&mut self, text: &str, usual_end: Time) -> bool {
        let history = &self.history;
        let names = history.names();
        let controllers = (1..=history.genesis().controllers).map(|number| NodeId::controller(number.into()));
        let running = controllers.filter(|node| history.sim().world().health(*node) == Health::Up);
        let named = running.clone().find(|node| text.contains(&format!("role {node} ")));
        let mut conditions = Vec::from_iter(Condition::parse(text, &names).ok().map(|own| (own, None)));
        for (named, other) in running.filter_map(|other| Some((named?, other))) {
            let condition = Condition::parse(&swap_names(text, named, other), &names).ok();
            let open = condition.filter(|condition| !history.holds(condition));
            conditions.extend(open.map(|condition| (condition, Some((named, other)))));
        }
        let met =
            |history: &History| conditions.iter().find(|(it, _)| history.holds(it)).map(|(_, swap)| *swap);
        let is_met = met(history).is_some() || self.advance(usual_end, &mut |history| met(history).is_some());
        if let Some((named, other)) = met(&self.history).flatten() {
            self.swap(named, other);
        }
        is_met
    }

    /// Waits for the milestone, or without one until `usual_end`.
    fn wait(&mut self, milestone: Option<Milestone>, usual_end: Time) {
        let Some(Milestone { kind, mut count, stops_before }) = milestone else {
            if usual_end > self.history.now() {
                self.history.run_to(usual_end, MAX_WAIT_EVENTS);
            }
            return;
        };
        let is_reached = self.advance(usual_end, &mut |history| {
            count -= usize::from(kind_of(history, history.event()) == Some(kind));
            count == 0
        });
        let time = self.history.now();
        if !is_reached {
            self.skipped.push(format!("until {kind}"));
        } else if stops_before {
            self.history.back();
            self.history.wait(time);
        }
    }

    /// Steps until `is_done` holds, and returns whether it does. Otherwise the run goes back to `usual_end`.
    fn advance(&mut self, usual_end: Time, is_done: &mut dyn FnMut(&History) -> bool) -> bool {
        for _ in 0..MAX_WAIT_EVENTS {
            if self.history.now() > usual_end + MAX_EXTRA_WAIT || self.history.step().is_none() {
                break;
            }
            if is_done(&self.history) {
                return true;
            }
        }
        self.history.run_to(usual_end, MAX_WAIT_EVENTS);
        false
    }

    /// Applies assumptions in an order that does not depend on the order in which they were chosen.
    fn suppose(&mut self, assumptions: &mut Vec<Assumption>, subject: Subject) -> Result<(), &'static str> {
        assumptions.retain(|assumption| !assumption.undoes(&self.variations));
        let current = offers::faults_and_repairs(&self.history, subject);
        for assumption in assumptions.iter_mut() {
            // In a smaller quorum, the controller with the same role replaces a missing one.
            if assumption.nodes.iter().any(|node| self.lacks(*node)) {
                self.swaps.iter().for_each(|&(first, second)| assumption.swap(first, second));
            }
            assumption.follow_roles(&current);
        }
        assumptions
            .order_by(|assumption| (assumption.phase(&current), assumption.name, assumption.nodes.clone()));
        let mut done = Vec::new();
        for assumption in assumptions {
            if let Change::Lines(lines) = &assumption.change {
                Lesson::play(&mut self.history, lines).map_err(|_| IMPOSSIBLE)?;
                continue;
            }
            if let Change::Election(election) = assumption.change {
                self.stage(election)?;
                continue;
            }
            let actions = together(self.actions(assumption)?, self.history.sim().world());
            for &action in &actions {
                match self.history.act(self.history.now(), action) {
                    Ok(_) => done.push(action),
                    // One of several actions may already be in effect.
                    Err(
                        NotEnabled::NotRunning
                        | NotEnabled::AlreadyRunning
                        | NotEnabled::IsPaused
                        | NotEnabled::NotPaused,
                    ) => {}
                    Err(_) => return Err(IMPOSSIBLE),
                }
            }
            if !actions.iter().any(|action| done.contains(action)) {
                return Err(IMPOSSIBLE);
            }
        }
        Ok(())
    }

    fn stage(&mut self, election: Election) -> Result<(), &'static str> {
        for (at, actions) in election.plan(&self.history, Subject::Quorum)? {
            self.history.seek_position(Position { time: at.time.max(self.history.now()), ..at });
            for action in together(actions, self.history.sim().world()) {
                self.history.act(self.history.now(), action).map_err(|_| IMPOSSIBLE)?;
            }
        }
        Ok(())
    }

    fn actions(&mut self, assumption: &mut Assumption) -> Result<Vec<Action>, &'static str> {
        Ok(match &assumption.change {
            Change::Actions(actions) => actions.clone(),
            Change::Message { .. } => Vec::from_iter(on_message(&self.history, assumption)),
            Change::Timeout(node) => Vec::from_iter(timeout(&self.history, *node)),
            Change::SplitVote => {
                let (event, actions) = split_vote::plan(&self.history, Subject::Quorum)?;
                self.history.seek_position(Position { event, time: self.history.now() });
                actions
            }
            Change::Election(_) | Change::Lines(_) | Change::Setup(_) => Vec::new(),
        })
    }
}

/// An assumption's action on the message of this run that corresponds to its own.
fn on_message(history: &History, assumption: &mut Assumption) -> Option<Action> {
    let Change::Message { action, api, is_request } = assumption.change else { return None };
    let sim = history.sim();
    let next = sim.next().and_then(|next| next.message());
    let alike = sim.packets().filter(|(id, packet)| {
        let sent = MessageDescription::of(packet);
        sent.api == api
            && sent.request == is_request
            && (assumption.nodes == [sent.from, sent.to] || Some(*id) == next)
    });
    let (id, packet) = alike.min_by_key(|(id, _)| Some(*id) != action.message())?;
    assumption.nodes = vec![packet.from, packet.to];
    Some(match action {
        Action::Drop(_) => Action::Drop(id),
        Action::Delay(_, span) => Action::Delay(id, span),
        Action::Duplicate(_) => Action::Duplicate(id),
        _ => Action::Deliver(id),
    })
}

fn timeout(history: &History, node: NodeId) -> Option<Action> {
    history.sim().world().slot(node)?;
    let armed = history.sim().queue().armed(node);
    let mut timers = [Timer::CandidateBackoff, Timer::Election, Timer::QuorumFetch].into_iter();
    let timer = timers.find(|timer| armed.iter().any(|armed| armed.timer == *timer))?;
    Some(Action::Fire(node, timer))
}
