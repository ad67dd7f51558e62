//! Replays the work on one challenge, lesson, drill, incident or lab.
//!
//! An answer may come from anyone, so every replay is bounded and terminates.

use crate::answer::split_semantics;
use crate::quiz::Quiz;
use crate::rubric::{Rubric, Score};
use crate::work::read_shift;
use crate::{ItemMark, JudgeRule, Replay, Verdict, Work, round};
use kraftscope_core::beats::Position;
use kraftscope_core::config::Semantics;
use kraftscope_core::history::{History, MAX_EVENTS_PER_LINE, ScriptRunner, ScriptTiming};
use kraftscope_core::rule::Point;
use kraftscope_core::scenario::moment::{Moment, ScriptPosition};
use kraftscope_core::scenario::{Condition, Line};
use kraftscope_core::time::{Span, Time};
use kraftscope_tutorials::drill::Drill;
use kraftscope_tutorials::{Beginning, Challenge, Item, ItemKind, Lesson};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

/// The maximum number of lines in the work on one item.
const MAX_WORK_LINES: usize = 2000;
/// Each student gets one of a million seeds. Sharing one is less likely than sharing this many [`ItemMark::moments`].
const SEED_MOMENTS: u32 = 2;
/// How far the start and the goal of a run may have moved since another release recorded it. This covers a different
/// order of election timeouts.
const MAX_DRIFT: Span = Span::millis(5_000);

/// What the work on an item is replayed on.
#[derive(Clone, Debug)]
pub(crate) enum Exercise {
    Challenge(Box<Objective>),
    Lesson(Box<Quiz>),
    Incident(String, Replay),
    Lab(String),
    Drill(Drill),
}

/// A challenge or the goal of a lesson.
#[derive(Clone, Debug)]
pub(crate) struct Objective {
    definition: Challenge,
    /// The lesson and the card that lead to the start, if the challenge's own scenario does not.
    card: Option<(Arc<Lesson>, usize)>,
    current: Start,
    /// The start with the semantics of kraftscope 0.1. It is computed when an answer first needs it.
    with_old_semantics: OnceLock<Result<Start, String>>,
    /// The same with the cut links of kraftscope 0.1.1.
    with_old_cuts: OnceLock<Result<Start, String>>,
}

/// A challenge that has been played up to the student's turn.
#[derive(Clone, Debug)]
struct Start {
    definition: Challenge,
    /// The run at the last event before the student's turn.
    start: History,
    /// The time at which the student's turn begins.
    start_time: Time,
    begins: Beginning,
    /// The same challenge with [the timing of kraftscope 0.1.0](ScriptTiming::LastEvent), if that gives it another start.
    old: Option<Box<Start>>,
}

/// The replay of a recorded attempt.
struct Attempt {
    history: History,
    /// Whether the recording has a moment that this run lacks, so that it was made on another run.
    is_foreign: bool,
}

/// Judges the rules written in labs. Students often write the same rule, so verdicts are cached by lab and rule.
#[derive(Clone, Debug, Default)]
pub(crate) struct Labs {
    pub(crate) judge: Option<JudgeRule>,
    verdicts: Arc<Mutex<RuleVerdicts>>,
}

type RuleVerdicts = BTreeMap<(String, String), Result<bool, String>>;

impl Exercise {
    /// Prepares a built-in item.
    pub(crate) fn of(item: &Item, incidents: Option<Replay>) -> Result<Exercise, String> {
        let name = item.name.clone();
        let unknown = || format!("there is no {} '{}'", item.kind.name(), item.name);
        match item.kind {
            ItemKind::Lesson => {
                Ok(Exercise::Lesson(Box::new(Quiz::new(name, item.lesson().ok_or_else(unknown)?))))
            }
            ItemKind::Challenge => {
                let definition =
                    Challenge::read(kraftscope_tutorials::challenge_source(&name).ok_or_else(unknown)?);
                Exercise::challenge(definition.map_err(|error| error.to_string())?)
            }
            ItemKind::Lab if Point::parse(&name).is_some() => Ok(Exercise::Lab(name)),
            ItemKind::Lab | ItemKind::Drill => item.drill().map(Exercise::Drill).ok_or_else(unknown),
            ItemKind::Incident => {
                let replay = incidents.ok_or_else(|| {
                    format!("the task sets the incident '{name}', which needs Grader::with_incidents")
                })?;
                replay(&name, 0, &[])?;
                Ok(Exercise::Incident(name, replay))
            }
        }
    }

    pub(crate) fn challenge(definition: Challenge) -> Result<Exercise, String> {
        Ok(Exercise::Challenge(Box::new(Objective::new(definition, None)?)))
    }

    /// Grades the work on an item of homework.
    pub(crate) fn grade(&self, work: &Work, labs: &Labs, predates_names: bool) -> ItemMark {
        let mark = match self {
            Exercise::Lesson(quiz) => {
                return ItemMark { item: work.item.to_string(), ..quiz.grade(work, predates_names) };
            }
            _ if work.lines.is_empty() => ItemMark::of(Verdict::Missing, ""),
            Exercise::Lab(name) => labs.grade(name, work),
            Exercise::Drill(drill) => round::grade(*drill, work),
            _ => self.replay(&work.lines),
        };
        let Score { points, max, .. } = match self {
            Exercise::Drill(_) => Score::of_drill(mark.choices.iter().flatten().copied()),
            _ => Rubric::Whole.score(|_| None, |_| false, mark.verdict == Verdict::Solved),
        };
        ItemMark { item: work.item.to_string(), points, max, ..mark }
    }

    /// Replays a shift or the run of a challenge.
    pub(crate) fn replay(&self, lines: &[String]) -> ItemMark {
        match self {
            Exercise::Challenge(challenge) => challenge.grade(lines),
            Exercise::Incident(name, replay) => grade_shift(*replay, name, lines),
            Exercise::Lesson(_) | Exercise::Lab(_) | Exercise::Drill(_) => ItemMark::of(Verdict::Missing, ""),
        }
    }
}

fn grade_shift(replay: Replay, name: &str, lines: &[String]) -> ItemMark {
    if lines.len() > MAX_WORK_LINES {
        return ItemMark::of(Verdict::Long, "");
    }
    let Some((seed, commands)) = read_shift(lines) else {
        return ItemMark::of(Verdict::Unreadable, "expected 'seed NUMBER', then '$ ' before each command");
    };
    let shift = match replay(name, seed, &commands) {
        Ok(shift) => shift,
        Err(why) => return ItemMark::of(Verdict::Impossible, why),
    };
    let is_solved = shift.failure.is_none();
    let verdict = if is_solved { Verdict::Solved } else { Verdict::Open };
    ItemMark {
        actions: shift.decisions,
        reached: vec![is_solved],
        run: shift.run,
        moments: SEED_MOMENTS,
        deeds: lines.to_vec(),
        ..ItemMark::of(verdict, shift.failure.unwrap_or_default())
    }
}

impl Labs {
    fn grade(&self, name: &str, work: &Work) -> ItemMark {
        let Some(rule) = work.rule() else {
            return ItemMark::of(Verdict::Unreadable, "expected 'rule ' before the rule");
        };
        let mark = match self.judge.map(|judge| self.verdict(judge, name, &rule)) {
            None => ItemMark::of(Verdict::Impossible, "this grader cannot judge labs"),
            Some(Ok(true)) => ItemMark::of(Verdict::Solved, ""),
            Some(Ok(false)) => ItemMark::of(Verdict::Open, "the rule has a counterexample"),
            Some(Err(why)) => ItemMark::of(Verdict::Unreadable, why),
        };
        ItemMark { rule, ..mark }
    }

    fn verdict(&self, judge: JudgeRule, name: &str, rule: &str) -> Result<bool, String> {
        let key = (name.to_owned(), rule.to_owned());
        let verdicts = || self.verdicts.lock().unwrap_or_else(PoisonError::into_inner);
        let cached = verdicts().get(&key).cloned();
        // The lock is not held while judging, so that other threads can judge other rules.
        let verdict = cached.unwrap_or_else(|| judge(name, rule));
        verdicts().insert(key, verdict.clone());
        verdict
    }
}

impl Objective {
    pub(crate) fn new(
        definition: Challenge,
        card: Option<(Arc<Lesson>, usize)>,
    ) -> Result<Objective, String> {
        let current = Start::of(&definition, card.as_ref(), Semantics::Current)?;
        Ok(Objective {
            definition,
            card,
            current,
            with_old_semantics: OnceLock::new(),
            with_old_cuts: OnceLock::new(),
        })
    }

    /// Grades a recording by the rules of its format.
    pub(crate) fn grade(&self, script: &[String]) -> ItemMark {
        let (semantics, script) = split_semantics(script, &self.current.start);
        let old = match semantics {
            Semantics::Current => return self.current.grade(script),
            Semantics::V0_1 => &self.with_old_semantics,
            Semantics::OldCutLinks => &self.with_old_cuts,
        };
        let old = old.get_or_init(|| Start::of(&self.definition, self.card.as_ref(), semantics));
        old.as_ref().unwrap_or(&self.current).grade(script)
    }
}

impl Start {
    fn of(
        definition: &Challenge,
        card: Option<&(Arc<Lesson>, usize)>,
        semantics: Semantics,
    ) -> Result<Start, String> {
        let (exact, last_event) = ScriptTiming::with_semantics(semantics);
        let (start, old_start) = match card {
            Some((lesson, card)) => (
                lesson.goal_start_with(*card, exact)?,
                last_event.map(|old| lesson.goal_start_with(*card, old)),
            ),
            None => {
                (definition.history_preferring(exact)?, last_event.map(|old| definition.history_with(old)))
            }
        };
        Ok(Start::new(definition.clone(), start, old_start.and_then(Result::ok)))
    }

    fn new(definition: Challenge, mut start: History, old_start: Option<History>) -> Start {
        let begins = Beginning::of(&start);
        let old_start = old_start.filter(|old| Beginning::of(old) != begins);
        let old = old_start.map(|old| Box::new(Start::new(definition.clone(), old, None)));
        let start_time = start.now();
        let needs_checker =
            |goal: &String| Condition::parse(goal, &start.names()).is_ok_and(|it| it.needs_checker());
        if !definition.goals.iter().any(needs_checker) {
            start.defer_checks();
        }
        // A student may rewind to the last event, and act before the setup's final wait is over.
        start.seek(start.event());
        start.set_script_timing(ScriptTiming::Exact);
        Start { definition, start, start_time, begins, old }
    }

    /// Grades a recording on the start that it was made on. If its moments leave that open, the better result counts.
    fn grade(&self, script: &[String]) -> ItemMark {
        let rank = |(mark, is_foreign): &(ItemMark, bool)| (!is_foreign, mark.verdict == Verdict::Solved);
        let current = self.grade_from_start(script);
        if rank(&current) == (true, true) {
            return current.0;
        }
        let old = self.old.as_ref().map(|old| old.grade_from_start(script));
        old.filter(|old| rank(old) > rank(&current)).unwrap_or(current).0
    }

    /// The mark, and whether the recording [was made on another run](Attempt::is_foreign).
    fn grade_from_start(&self, script: &[String]) -> (ItemMark, bool) {
        let mut attempt = Attempt { history: self.start.clone(), is_foreign: false };
        let played = self.play(script, &mut attempt);
        let Attempt { history, is_foreign } = attempt;
        let reached = self.definition.reached(&history);
        let (verdict, detail) = match played {
            Err(refused) => refused,
            Ok(()) => self.judge(&history, &reached),
        };
        let mark = ItemMark {
            actions: self.begins.actions(&history),
            reached,
            run: history.to_text(),
            moments: super::moments::count(&history, &self.start, self.start_time, self.begins.own(&history)),
            deeds: script.iter().filter(|line| line.starts_with('@')).cloned().collect(),
            ..ItemMark::of(verdict, detail)
        };
        (mark, is_foreign || matches!(verdict, Verdict::Early | Verdict::Impossible))
    }

    fn play(&self, script: &[String], attempt: &mut Attempt) -> Result<(), (Verdict, String)> {
        let history = &mut attempt.history;
        let mut left = MAX_EVENTS_PER_LINE;
        let start = self.start.moment();
        let mut latest = None;
        if script.len() > MAX_WORK_LINES {
            return Err((Verdict::Long, String::new()));
        }
        for text in script {
            let unreadable = |why: String| (Verdict::Unreadable, why);
            let mut line = Line::parse(text, &history.names()).map_err(unreadable)?;
            let (Line::At(ScriptPosition::Moment(moment), _) | Line::Seek(ScriptPosition::Moment(moment))) =
                &mut line
            else {
                return Err(unreadable(format!("'{text}' is not a valid line in a recorded run")));
            };
            if latest.map_or_else(|| self.is_early(*moment), |latest| *moment < latest) {
                return Err((Verdict::Early, text.clone()));
            }
            let recorded = *latest.insert(*moment);
            if moment.time < start.time {
                *moment = history.moment();
            }
            // An action is one more event at its instant.
            let expected =
                Moment { nth: recorded.nth.saturating_add(matches!(line, Line::At(..)).into()), ..recorded };
            let before = history.end().0;
            let unplayed = history.unplayed().len();
            let there = ScriptRunner::of_line(line)
                .go_on(history, left)
                .map_err(|error| unreadable(error.message))?;
            left = left.saturating_sub(history.end().0 - before);
            if !there {
                return Err((Verdict::Long, String::new()));
            }
            if let Some(error) = history.unplayed().get(unplayed) {
                return Err((Verdict::Impossible, error.message.clone()));
            }
            attempt.is_foreign |= history.moment() != expected;
        }
        if latest.is_some_and(|end| is_from_another_release(end, history)) {
            self.run_to_goal(history, left);
        }
        Ok(())
    }

    /// Whether a run that begins at this moment changes what happened before the start.
    fn is_early(&self, first: Moment) -> bool {
        if first >= self.start.moment() {
            return false;
        }
        let mut past = self.start.clone();
        past.seek_time(first.time, 0);
        first.time + MAX_DRIFT < self.start.now() || !is_from_another_release(first, &past)
    }

    /// Continues without actions until every goal holds. The cursor stays if that takes longer than [`MAX_DRIFT`].
    fn run_to_goal(&self, history: &mut History, max_events: u64) {
        let cursor = Position::of(history);
        let deadline = history.now() + MAX_DRIFT;
        for _ in 0..max_events {
            if !self.definition.reached(history).contains(&false) {
                return;
            }
            if history.step().is_none() || history.now() > deadline {
                break;
            }
        }
        history.seek_position(cursor);
    }

    fn judge(&self, history: &History, reached: &[bool]) -> (Verdict, String) {
        let definition = &self.definition;
        let names = history.names();
        let show = |action| kraftscope_core::world::action::show(action, &names);
        let mut lines = self.begins.own(history).iter().map(|done| show(&done.action));
        if let Some(line) = lines.find(|line| definition.forbids(line)) {
            return (Verdict::Forbidden, line);
        }
        let Some((goal, _)) = definition.goals.iter().zip(reached).find(|(_, reached)| !**reached) else {
            return (Verdict::Solved, String::new());
        };
        let found = Condition::parse(goal, &names).map(|goal| goal.found(history.sim())).unwrap_or_default();
        (Verdict::Open, if found.is_empty() { goal.clone() } else { format!("{goal}: {found}") })
    }
}

/// Whether a recorded moment follows an event that does not exist in `history`, which has run up to that moment.
fn is_from_another_release(moment: Moment, history: &History) -> bool {
    moment.nth > 0 && history.time_of(history.event()) != Some(moment.time)
}
