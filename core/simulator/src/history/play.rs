//! Executes script lines on a history incrementally, and prints a history as a script.

use super::migrate::{self, EventDrift};
use super::{History, effective, recording, write};
use crate::scenario::moment::{Moment, ScriptPosition};
use crate::scenario::{Condition, Line, Scenario, ScenarioError, stand_ins, target};
use crate::world::action;
use crate::world::action::Action;
use crate::world::adapt::{administrator, together};
use crate::world::step::NotEnabled;
use crate::world::words::{Names, fold_line, short};
use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;
use kraftscope_protocol::config::Semantics;
use kraftscope_protocol::id::{NodeId, StepId};
use kraftscope_protocol::mode::MetadataPlane;
use kraftscope_protocol::time::{Span, Time};

/// The maximum number of events that one line may simulate, so that a faulty or malicious script cannot hang the page.
pub const MAX_EVENTS_PER_LINE: u64 = 300_000;

/// Where the script lines `run` and `seek` leave the clock, and the newest semantics that a script can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ScriptTiming {
    /// At the time that the line asks for.
    Exact,
    /// Like `Exact`, with the semantics of kraftscope 0.1.
    ExactWithOldSemantics,
    /// At the last event up to that time, as in kraftscope 0.1.0. Lessons, challenges and answers from that release can
    /// depend on it.
    LastEvent,
    /// Like `Exact`, with the cut links of kraftscope 0.1.1.
    ExactWithOldCuts,
    /// Like `LastEvent`, with the cut links of kraftscope 0.1.1.
    LastEventWithOldCuts,
}

impl ScriptTiming {
    /// The timing with exact times and these semantics, and the one that stops at the last event, if there was one.
    pub const fn with_semantics(semantics: Semantics) -> (ScriptTiming, Option<ScriptTiming>) {
        match semantics {
            Semantics::OldCutLinks => {
                (ScriptTiming::ExactWithOldCuts, Some(ScriptTiming::LastEventWithOldCuts))
            }
            Semantics::V0_1 => (ScriptTiming::ExactWithOldSemantics, Some(ScriptTiming::LastEvent)),
            Semantics::Current => (ScriptTiming::Exact, None),
        }
    }

    /// This timing, for a file that was written for these semantics.
    #[must_use]
    pub fn at_most(self, semantics: Semantics) -> ScriptTiming {
        if semantics < self.semantics() { ScriptTiming::with_semantics(semantics).0 } else { self }
    }

    const fn semantics(self) -> Semantics {
        match self {
            ScriptTiming::Exact => Semantics::Current,
            ScriptTiming::ExactWithOldSemantics | ScriptTiming::LastEvent => Semantics::V0_1,
            ScriptTiming::ExactWithOldCuts | ScriptTiming::LastEventWithOldCuts => Semantics::OldCutLinks,
        }
    }
}

impl History {
    /// Parses and runs a scenario, leaving the cursor where the script ends. Recorded actions that are no longer
    /// possible are skipped and reported by [`History::unplayed`].
    pub fn from_text(text: &str) -> Result<History, ScenarioError> {
        History::from_text_with(text, ScriptTiming::Exact)
    }

    /// Like [`History::from_text`], with this timing for the script and for later calls of [`play_line`].
    pub fn from_text_with(text: &str, timing: ScriptTiming) -> Result<History, ScenarioError> {
        let (mut history, mut reading) = ScriptRunner::begin_with(text, timing)?;
        reading.go_on(&mut history, u64::MAX)?;
        Ok(history)
    }

    /// Sets the timing of the script lines that follow, and returns the previous one. A recording does not need it,
    /// because it has the time of every action.
    pub const fn set_script_timing(&mut self, timing: ScriptTiming) -> ScriptTiming {
        core::mem::replace(&mut self.script_timing, timing)
    }

    /// Formats the run, with all interventions and the cursor, for [`History::from_text`].
    pub fn to_text(&self) -> String {
        print(self)
    }

    /// Executes a recorded `@TIME ACTION` line. The cursor must already be at that time.
    ///
    /// # Errors
    /// Fails if the line is invalid or its action is not possible.
    pub fn redo(&mut self, line: &str) -> Result<(), String> {
        match Line::parse(line, &self.names())? {
            Line::At(place, text) => act_at(self, place, &text, &mut EventDrift::default()),
            _ => Err(format!("'{line}': expected @TIME ACTION, such as '@3.02s crash broker-1'")),
        }
    }

    /// The interventions starting at index `first`, each with its event and its script line.
    pub fn written_since(&self, first: usize) -> impl Iterator<Item = (StepId, String)> + '_ {
        let done = self.interventions().get(first..).unwrap_or_default();
        done.iter().map(|done| (done.event, recording::one(done, self.script_names())))
    }

    /// The topics that the interventions can refer to, including those that are created after the cursor.
    pub const fn script_names(&self) -> &Names {
        &self.branch.names
    }
}

/// A scenario that is being executed incrementally, so that the caller can stay responsive during a long run.
#[derive(Clone, Debug)]
pub struct ScriptRunner {
    lines: Vec<(u32, Line)>,
    next: usize,
    /// The start of the next line, if it has been partly executed.
    began: Option<LineStart>,
    drift: EventDrift,
    /// The last time that the scenario refers to.
    end: Time,
}

/// The position at which a line started executing.
#[derive(Clone, Copy, Debug)]
struct LineStart {
    event: StepId,
    time: Time,
}

impl ScriptRunner {
    /// Parses a scenario without executing its script.
    pub fn begin(text: &str) -> Result<(History, ScriptRunner), ScenarioError> {
        ScriptRunner::begin_with(text, ScriptTiming::Exact)
    }

    /// Like [`ScriptRunner::begin`], with this timing.
    pub fn begin_with(text: &str, timing: ScriptTiming) -> Result<(History, ScriptRunner), ScenarioError> {
        let scenario = Scenario::parse_as(text, timing.semantics())?;
        let release = scenario.genesis.settings.release;
        let mut history =
            History::new(scenario.genesis).map_err(|error| ScenarioError { line: 0, message: error.0 })?;
        history.script_timing = timing;
        history.stand_in = stand_ins(text).into_iter().rfind(|stand_in| stand_in.release == release);
        let moment = |line: &Line| match line {
            Line::At(place, _) | Line::Seek(place) => place.time(),
            _ => None,
        };
        let end = scenario.lines.iter().filter_map(|(_, line)| moment(line)).max().unwrap_or_default();
        let reading =
            ScriptRunner { lines: scenario.lines, next: 0, began: None, drift: EventDrift::default(), end };
        Ok((history, reading))
    }

    /// Prepares one line for execution on an existing run.
    pub fn of_line(line: Line) -> ScriptRunner {
        ScriptRunner {
            lines: alloc::vec![(0, line)],
            next: 0,
            began: None,
            drift: EventDrift::default(),
            end: Time::ZERO,
        }
    }

    /// The last time in a recorded run, or zero if the length of the script is unknown.
    pub const fn end(&self) -> Time {
        self.end
    }

    /// The time that the current `run` line and those directly after it will reach. `None` during any other line.
    pub fn undisturbed_until(&self) -> Option<Time> {
        let spans = self.lines.get(self.next..)?.iter().map_while(|(_, line)| match line {
            Line::Run(span) => Some(span.0),
            _ => None,
        });
        Some(run_until(self.began?, Span(spans.reduce(u64::saturating_add)?)))
    }

    /// The time at which the script will end at the earliest. Lines that wait for a condition count as nothing.
    pub fn earliest_end(&self, now: Time) -> Time {
        let rest = self.lines.get(self.next..).unwrap_or_default();
        let spans = rest.iter().map(|(_, line)| if let Line::Run(span) = line { span.0 } else { 0 });
        let start = self.began.map_or(now, |began| began.time);
        Time(spans.fold(start.0, u64::saturating_add)).max(self.end)
    }

    /// Whether a line that has not finished [needs the checker](Condition::needs_checker).
    pub fn needs_checker(&self) -> bool {
        self.lines.iter().skip(self.next).any(|(_, line)| match line {
            Line::Until(condition, _) | Line::Expect(condition, _) => condition.needs_checker(),
            _ => false,
        })
    }

    /// Continues the script for about `events` events. Returns whether it has finished.
    pub fn go_on(&mut self, history: &mut History, events: u64) -> Result<bool, ScenarioError> {
        let mut budget = events;
        while let Some((number, line)) = self.lines.get(self.next) {
            let error = |message| ScenarioError { line: *number, message };
            let here = LineStart { event: history.event(), time: history.now() };
            let began = *self.began.get_or_insert(here);
            let done = match line {
                Line::At(place, text) => {
                    // A single line is typed into a run, where an earlier time starts a branch.
                    if *number > 0 && history.script_timing == ScriptTiming::Exact {
                        check_order(history, *place).map_err(error)?;
                    }
                    let there = reach_action(history, *place, &mut budget).map_err(error)?;
                    if there && let Err(message) = act_at(history, *place, text, &mut self.drift) {
                        if *number > 0
                            && let Some(again) = migrate::with_lenient_nodes(history)
                        {
                            *history = again;
                            self.next = 0;
                            self.began = None;
                            self.drift = EventDrift::default();
                            continue;
                        }
                        history.unplayed.push(error(message));
                    }
                    there
                }
                Line::Seek(place) => seek(history, *place, self.drift, &mut budget).map_err(error)?,
                _ => part_of(history, line, began, &mut budget).map_err(error)?,
            };
            if !done {
                return Ok(false);
            }
            self.next += 1;
            self.began = None;
        }
        Ok(true)
    }
}

/// Rejects a timed action that would rewind the run past an earlier line's action, and so discard it.
fn check_order(history: &History, place: ScriptPosition) -> Result<(), String> {
    let latest = history.interventions().iter().rfind(|done| done.event <= history.event());
    match (place, latest) {
        (ScriptPosition::Moment(moment), Some(done)) if moment.time < done.time => Err(format!(
            "@{moment} is before the earlier action '{}'; put the lines in the order of their times",
            recording::one(done, &history.names())
        )),
        _ => Ok(()),
    }
}

/// Moves to the position of a recorded action, and returns whether it was reached. It stays after an action of the same
/// instant, which going back would discard.
fn reach_action(history: &mut History, place: ScriptPosition, budget: &mut u64) -> Result<bool, String> {
    let last = history.interventions().last().filter(|done| done.event == history.event());
    match place {
        ScriptPosition::Moment(at) if last.is_some_and(|done| done.time == at.time && done.nth >= at.nth) => {
            Ok(true)
        }
        ScriptPosition::Moment(moment) => Ok(reach_moment(history, moment, budget)),
        ScriptPosition::Event(event, Some(time)) => {
            let there = reach_moment(history, Moment { time, nth: 0 }, budget);
            if there {
                migrate::pass_earlier_events(history, event, time);
            }
            Ok(there)
        }
        ScriptPosition::Event(event, None) => reach(history, event, budget),
    }
}

/// Performs a recorded action.
fn act_at(
    history: &mut History,
    place: ScriptPosition,
    text: &str,
    drift: &mut EventDrift,
) -> Result<(), String> {
    let time = place.time().unwrap_or(history.now());
    drift.measure(history, place);
    for line in target::resolve(text, history.sim(), &history.names()).map_err(|nobody| nobody.to_string())? {
        for action in action::parse(&line, &history.names(), NodeId::controller(1))? {
            drift.check(action).map_err(|why| format!("'{text}': {why}"))?;
            let done = history.act(time.max(history.now()), action);
            done.map_err(|refusal| format!("'{text}': {refusal}"))?;
        }
    }
    Ok(())
}

/// Moves to the recorded cursor position.
fn seek(
    history: &mut History,
    place: ScriptPosition,
    drift: EventDrift,
    budget: &mut u64,
) -> Result<bool, String> {
    match place {
        ScriptPosition::Event(event, _) => reach(history, drift.renumber(event), budget),
        ScriptPosition::Moment(moment) => {
            let there = reach_moment(history, moment, budget);
            if there {
                end_line_at(history, moment.time);
            }
            Ok(there)
        }
    }
}

/// Ends a `run` or a `seek` whose events have happened.
fn end_line_at(history: &mut History, time: Time) {
    match history.script_timing {
        ScriptTiming::Exact | ScriptTiming::ExactWithOldSemantics | ScriptTiming::ExactWithOldCuts => {
            history.wait(time)
        }
        ScriptTiming::LastEvent | ScriptTiming::LastEventWithOldCuts => {}
    }
}

/// Runs the events up to this time, simulating at most `budget` new events. Returns whether it was reached.
fn travel(history: &mut History, time: Time, budget: &mut u64) -> bool {
    let before = history.end().0;
    let there = history.seek_time(time, *budget);
    *budget = budget.saturating_sub(history.end().0 - before);
    there
}

/// Moves past the first `nth` events at this time, or all of them if there are fewer.
fn reach_moment(history: &mut History, Moment { time, nth }: Moment, budget: &mut u64) -> bool {
    match time.0.checked_sub(1) {
        Some(before) if !travel(history, Time(before), budget) => return false,
        Some(_) => {}
        None => history.seek(StepId(0)),
    }
    for _ in 0..nth {
        if history.next_due().is_none_or(|due| due > time) || history.step().is_none() {
            break;
        }
    }
    true
}

/// Moves to this event. Returns whether it was reached.
fn reach(history: &mut History, event: StepId, budget: &mut u64) -> Result<bool, String> {
    let before = history.end();
    let target = StepId(event.0.min(before.0.saturating_add(*budget)));
    history.seek(target);
    *budget = budget.saturating_sub(history.end().0 - before.0);
    if history.event() != target {
        return Err(format!("the run ends before event {event}"));
    }
    Ok(target == event)
}

/// Executes one line at the cursor. The error describes why the line failed.
pub fn play_line(history: &mut History, line: &Line) -> Result<(), String> {
    let mut budget = u64::MAX;
    match line {
        Line::Seek(place) => seek(history, *place, EventDrift::default(), &mut budget).map(drop),
        Line::At(place, text) => {
            reach_action(history, *place, &mut budget)?;
            act_at(history, *place, text, &mut EventDrift::default())
        }
        _ => {
            let began = LineStart { event: history.event(), time: history.now() };
            part_of(history, line, began, &mut budget).map(drop)
        }
    }
}

/// Continues a line that started at `began`, within `budget`. Returns whether the line has finished.
fn part_of(history: &mut History, line: &Line, began: LineStart, budget: &mut u64) -> Result<bool, String> {
    let mut left =
        MAX_EVENTS_PER_LINE.saturating_sub(history.event().0.saturating_sub(began.event.0)).min(*budget);
    let before = left;
    let is_over = |history: &History| history.event().0 >= began.event.0.saturating_add(MAX_EVENTS_PER_LINE);
    let done = match line {
        Line::Run(span) => {
            let end = run_until(began, *span);
            let there = travel(history, end, &mut left);
            if there {
                end_line_at(history, end);
            } else if is_over(history) {
                return Err(too_far(MAX_EVENTS_PER_LINE));
            }
            there
        }
        Line::Step(0) => true,
        Line::Step(events) if *events > MAX_EVENTS_PER_LINE => return Err(too_far(MAX_EVENTS_PER_LINE)),
        Line::Step(events) => reach(history, StepId(began.event.0.saturating_add(*events)), &mut left)?,
        Line::Until(condition, text) => {
            let came = wait(history, &as_of_now(history, condition, text), text, &mut left)?;
            if !came && is_over(history) {
                let found = history.mismatch(text);
                return Err(format!(
                    "'{text}' did not become true within {MAX_EVENTS_PER_LINE} events{found}"
                ));
            }
            came
        }
        Line::Expect(condition, text) => {
            let condition = &as_of_now(history, condition, text);
            if !history.holds(condition) {
                return Err(format!("'{text}' does not hold{}", history.mismatch(text)));
            }
            true
        }
        Line::Act(text) => {
            act(history, text)?;
            true
        }
        Line::Show | Line::End | Line::At(..) | Line::Seek(_) => true,
    };
    *budget = budget.saturating_sub(before - left);
    Ok(done)
}

fn run_until(began: LineStart, span: Span) -> Time {
    Time(began.time.0.saturating_add(span.0))
}

/// Steps until the condition holds. Returns whether it does.
fn wait(history: &mut History, condition: &Condition, text: &str, left: &mut u64) -> Result<bool, String> {
    if history.holds(condition) {
        return Ok(true);
    }
    if let Some(nobody) = condition.waits_for_nobody(history.genesis()) {
        return Err(format!("'{text}' can never become true: {nobody}"));
    }
    let before = history.event();
    let came = history.until(condition, *left);
    *left = left.saturating_sub(history.event().0 - before.0);
    if !came && *left > 0 {
        return Err(format!("'{text}' did not become true: there are no more events to simulate"));
    }
    Ok(came)
}

fn act(history: &mut History, text: &str) -> Result<(), String> {
    let has_controller = history.sim().world().active_controller().is_some();
    for action in read(history, text)? {
        while must_wait(history, action) && history.step().is_some() {}
        let now = history.now();
        history.act(now, action).map_err(|refusal| {
            let reason = reason(history, action, refusal, has_controller);
            format!("'{text}': {reason}")
        })?;
    }
    Ok(())
}

/// Whether more events have to happen before this action. With an older timing, a shutdown does not wait.
fn must_wait(history: &History, action: Action) -> bool {
    match history.script_timing {
        ScriptTiming::Exact | ScriptTiming::ExactWithOldSemantics => history.sim().must_wait(action),
        ScriptTiming::LastEvent | ScriptTiming::ExactWithOldCuts | ScriptTiming::LastEventWithOldCuts => {
            history.sim().must_wait_for_client(action)
        }
    }
}

/// A placeholder for the controller while there is none.
const NO_CONTROLLER: NodeId = NodeId(u16::MAX);

/// Resolves a line, such as `crash controller` or `delete-records orders-0 5`, to actions at the cursor.
///
/// # Errors
/// Fails if the line is invalid or no node matches its target.
pub fn read(history: &History, text: &str) -> Result<Vec<Action>, String> {
    let text = &*fold_line(text);
    let world = history.sim().world();
    // In KRaft mode a client's request waits for a controller. In ZooKeeper mode any broker can write it.
    let waits = world.genesis.mode.metadata() == MetadataPlane::KRaft && world.active_controller().is_none();
    let controller =
        if waits { NO_CONTROLLER } else { administrator(world).unwrap_or(NodeId::controller(1)) };
    let names = history.names();
    let texts = target::resolve(&addressed(history, text)?, history.sim(), &names);
    let mut actions = Vec::new();
    for text in texts.map_err(|nobody| nobody.to_string())? {
        let parsed = action::parse(&text, &names, controller)?.into_iter();
        actions.extend(parsed.map(|action| match action {
            Action::Call(NO_CONTROLLER, command) => Action::Ask(command),
            action => action,
        }));
    }
    if !text.starts_with("call ") {
        effective::check(&actions, &world.genesis).map_err(|why| format!("'{text}': {why}"))?;
    }
    if let Some(gap) = actions.iter().find_map(|&action| history.refusal(action)) {
        return Err(format!("'{text}': {gap}"));
    }
    for action in &actions {
        if let Action::Override(rule_override) = *action {
            world.check_override(rule_override).map_err(|why| format!("'{text}': {why}"))?;
        }
    }
    Ok(together(actions, world))
}

/// Reparses the condition with the current topics, or keeps the original if a topic does not exist yet.
fn as_of_now(history: &History, condition: &Condition, text: &str) -> Condition {
    Condition::parse(text, &history.names()).unwrap_or_else(|_| condition.clone())
}

/// The reason why an action was rejected, with a suggested fix if there is one.
fn reason(history: &History, action: Action, refusal: NotEnabled, has_controller: bool) -> String {
    let Action::Call(node, _) = action else { return refusal.to_string() };
    let never_ran = history.sim().world().slot(node).is_some_and(|slot| slot.incarnation.0 == 0);
    match refusal {
        NotEnabled::NotRunning if !has_controller && node == NodeId::controller(1) => {
            String::from("no controller is active; add 'until controller exists' before this line")
        }
        NotEnabled::NotRunning if never_ran => {
            format!("{node} has not started yet; add 'until running {node}' before this line")
        }
        _ => refusal.to_string(),
    }
}

/// Routes `delete-records` to the partition leader, and group requests to the coordinator, waiting for one if
/// necessary. Like the offset reset tool, it first asks the leader to resolve `latest`.
fn addressed(history: &History, text: &str) -> Result<String, String> {
    let world = history.sim().world();
    let leader = |partition: &str| {
        let partition = history.names().partition(partition)?;
        let leader = world.leader_of(partition).and_then(|(leader, _)| leader);
        let leader = leader.ok_or_else(|| format!("'{text}': the partition has no leader"))?;
        Ok::<_, String>((leader, partition))
    };
    let declared = |group: &str| short(group).map(|group| world.genesis.declared_name(group));
    let words: Vec<&str> = text.split_whitespace().collect();
    Ok(match words.as_slice() {
        ["delete-records", partition, ..] => format!("call {} {text}", leader(partition)?.0),
        ["reset-offsets", group, partition, "latest"] => {
            let (leader, id) = leader(partition)?;
            let hw = world.process(leader).and_then(|process| process.broker()?.replicas.partition(id));
            let hw = hw.map(|partition| partition.hw).unwrap_or_default();
            format!("ask reset-offsets {} {partition} {hw}", declared(group)?)
        }
        [verb @ ("delete-group" | "reset-offsets"), group, rest @ ..] => {
            format!("ask {verb} {} {}", declared(group)?, rest.join(" "))
        }
        ["list-offsets", _, _] => format!("ask {text}"),
        _ => String::from(text),
    })
}

fn too_far(max: u64) -> String {
    format!("this would need more than {max} events; use a shorter time")
}

/// Formats the run as a scenario.
pub(crate) fn print(history: &History) -> String {
    write(history.genesis(), history.script_names(), history.interventions(), history.moment())
}
