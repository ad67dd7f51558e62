//! Computes a what-if's run, and the part of it that is worth showing.

use super::choices::{Choices, Plan};
use super::offers;
use super::script::{Instruction, ScriptLine};
use super::script_run::{MAX_WAIT_EVENTS, ScriptRun};
use super::variation::Variation;
use crate::i18n::outcome::{self, Run};
use crate::run::sending;
use kraftscope_core::beats::{self, Beat, Finder, KeyRecords, Kind, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::node::Loss;
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health};
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;
use std::rc::Rc;

/// The most beats that are shown after the script.
const MAX_BEATS: usize = 24;
/// How many fruitless attempts are shown at the end, such as pre-votes without a majority.
const MAX_LAST_ATTEMPTS: usize = 2;

/// How a run came about, and which part of it plays.
#[derive(Debug)]
pub(super) struct Route {
    pub(super) choices: Choices,
    pub(super) plan: Plan,
    /// The run, with its cursor where it has settled.
    pub(super) run: Rc<ScriptRun>,
    /// The index of the line with which playback starts.
    pub(super) first_line: usize,
    pub(super) start: Position,
    /// Where the last beat ends. Playback skips from there to `end`.
    pub(super) story_end: Position,
    /// The event whose picture shows the result.
    pub(super) end: StepId,
    /// Where each beat starts.
    pub(super) beat_starts: Vec<Position>,
    /// No pending timeout can change the result. Otherwise the run has stopped early.
    pub(super) is_final: bool,
}

impl Route {
    /// The error is the key of a text.
    pub(super) fn of(choices: Choices) -> Result<Route, &'static str> {
        let scene = choices.scene();
        let mut plan = choices.plan(false);
        let mut run = choices.perform(&plan, &choices.variations)?;
        let first_line = match plan.first_new {
            Some(index) if choices.shares_cluster(&choices.variations) => index,
            _ => show_variations(&mut run, &mut plan, scene)?,
        };
        let mut start = run.script.start_of(first_line);
        // Aligning the timers of a split vote is not part of its story.
        let actions = run.history.interventions().iter().filter(|done| done.event > start.event);
        if let Some(done) = actions.take_while(|done| matches!(done.action, Action::SetTimer(..))).last() {
            start = Position { event: done.event, time: done.time };
        }
        let script_end = run.history.event();
        let is_final = settle(&mut run.history);
        let (story_end, end) = find_ends(&run.history, scene, start, script_end);
        let beats = finder(&run.history, scene).between(&run.history, (start, story_end), false);
        let beat_starts = beats.iter().map(|beat| beat.from).collect();
        Ok(Route {
            choices,
            plan,
            run: Rc::new(run),
            first_line,
            start,
            story_end,
            end,
            beat_starts,
            is_final,
        })
    }
}

fn finder(history: &History, subject: Subject) -> Finder {
    let finder = Finder::new(subject);
    if sending::is_steady(&history.sim().view(0)) {
        finder.with_key_records(KeyRecords::of(history, history.interventions()))
    } else {
        finder
    }
}

/// Leaves the cluster alone until it has dealt with everything. Returns `false` if the run has to stop early.
pub(super) fn settle(history: &mut History) -> bool {
    beats::settle(history, MAX_WAIT_EVENTS)
}

/// The line from which playback shows what the variations change. If the script has nothing to show, the cluster shows
/// its first election, or a demonstration is added.
fn show_variations(run: &mut ScriptRun, plan: &mut Plan, subject: Subject) -> Result<usize, &'static str> {
    let mut first = run.script.first_assumption().unwrap_or(run.script.lines.len());
    for variation in run.variations.clone() {
        match entry(run, variation, subject) {
            Some(index) => first = first.min(index),
            None if run.script.first_assumption().is_some() => {}
            None if subject == Subject::Quorum => first = 0,
            None if let Some(index) = fault_under_load(run, variation) => first = first.min(index),
            None => {
                let actions = demonstration(&run.history.sim().view(0), variation, subject);
                for (index, action) in actions.iter().enumerate() {
                    let text =
                        Instruction::Text(kraftscope_core::world::action::show(action, &run.history.names()));
                    let line =
                        ScriptLine { is_entry: index == 0, ..ScriptLine::new(text, plan.script.end()) };
                    plan.script.lines.push(line);
                }
                run.complete(&plan.script, subject)?;
            }
        }
    }
    Ok(first)
}

/// The start of the latest card or assumption that shows the difference.
fn entry(run: &ScriptRun, variation: Variation, subject: Subject) -> Option<usize> {
    let lines = &run.script.lines;
    let shows_difference = |index: &usize| {
        let from = run.script.start_of(*index);
        if let Some(verb) = variation.trigger() {
            return run
                .history
                .written_since(0)
                .any(|(event, line)| event > from.event && line.contains(verb));
        }
        let beats = beats::between(&run.history, subject, (from, Position::of(&run.history)), false);
        beats.iter().any(|beat| !beat.is_lapse())
    };
    let count = run.script.first_assumption().map_or(lines.len(), |index| index + 1);
    (0..count).filter(|index| lines[*index].is_entry).rfind(shows_difference)
}

/// The start of the latest fault, if the variation shows in writes and a producer writes without being asked.
fn fault_under_load(run: &ScriptRun, variation: Variation) -> Option<usize> {
    let is_steady = run.history.genesis().producers.iter().any(|producer| producer.interval != Span::ZERO);
    if !is_steady || variation.trigger() != Some("send ") {
        return None;
    }
    let fault = run.history.interventions().iter().rfind(|done| done.action.is_fault())?;
    let lines = &run.script.lines;
    (0..lines.len()).rfind(|index| lines[*index].is_entry && run.script.start_of(*index).event < fault.event)
}

/// The actions that make a variation matter.
fn demonstration(view: &ClusterView, variation: Variation, subject: Subject) -> Vec<Action> {
    let fault = offers::partition(view, subject).and_then(|row| {
        let leader = row
            .copies
            .iter()
            .find(|copy| Some(copy.broker) == row.leader && copy.health == Health::Up)?
            .broker;
        let is_linked = |node: NodeId| !view.links.iter().any(|link| link.cut && link.from == node);
        match variation {
            Variation::SessionTimeout(_) => Some(Action::Crash(leader, Loss::Nothing)),
            Variation::LagLimit(_) => {
                let follower = row.isr.iter().find(|node| *node != leader && is_linked(*node))?;
                Some(Action::Cut(Link { from: follower, to: leader }))
            }
            _ => None,
        }
    });
    fault.into_iter().chain(offers::send(view, subject)).collect()
}

/// The end of the beats that are worth showing, and the event whose picture shows the result of the settled run.
fn find_ends(history: &History, subject: Subject, start: Position, script_end: StepId) -> (Position, StepId) {
    let last_action = history.interventions().last().map_or(start.event, |done| done.event.max(start.event));
    let end_of = |beats: &[Beat]| last_news(beats).unwrap_or(script_end).max(last_action);
    let beats = finder(history, subject).between(history, (start, Position::of(history)), false);
    // Most records of a steady workload have no beats, but the outcome can be about one of them.
    let end = outcome::evidence(subject, Run::new(history, start), end_of(&beats));
    let limit = beats.partition_point(|beat| beat.to.event <= script_end) + MAX_BEATS;
    let told = end_of(&beats[..limit.min(beats.len())]);
    let omits_beats = beats.iter().any(|beat| !beat.is_lapse() && (told..end).contains(&beat.from.event));
    let event = if omits_beats { told } else { end };
    (Position { event, time: history.time_of(event).unwrap_or_default() }, end)
}

/// The event after which these beats only wait or try in vain.
fn last_news(beats: &[Beat]) -> Option<StepId> {
    let is_attempt = |kind| {
        matches!(
            kind,
            Kind::PreVote
                | Kind::Candidate
                | Kind::Ballot
                | Kind::Follow
                | Kind::Reject
                | Kind::Retry
                | Kind::GiveUp
        )
    };
    let mut backwards = beats.iter().rev().filter(|beat| !beat.is_lapse());
    let attempts = backwards.clone().take_while(|beat| is_attempt(beat.kind)).count();
    backwards.nth(attempts.saturating_sub(MAX_LAST_ATTEMPTS)).map(|beat| beat.to.event)
}
