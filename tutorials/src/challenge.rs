//! A challenge: an initial cluster, and goals to reach in as few actions as possible.
//!
//! A challenge is a single text, so that it fits in a file or a link. The challenge's own lines come first, followed by an
//! ordinary scenario that sets up the cluster:
//!
//! ```text
//! level 2
//! goal leader orders-0 = broker-3
//! without crash pause
//! par 1
//! solution reassign orders-0 3,1,2
//! solution until leader orders-0 = broker-3
//! controllers 3
//! …
//! ```
//!
//! `title`, `task` and `hint` lines hold the text of a custom challenge. The text of the built-in challenges is in
//! `challenges/{en,zh}.md`. A bare `solution` line starts an alternative solution.

use crate::format::{self, CURRENT_FORMAT, FileFormat};
use crate::migrate;
use crate::parse::LessonError;
use kraftscope_core::history::{History, ScriptTiming, seal};
use kraftscope_core::normalise::{fold, split_once};
use kraftscope_core::scenario::{Condition, Scenario};
use kraftscope_core::world::words::fold_line;

/// A challenge.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Challenge {
    /// The title.
    pub title: String,
    /// The instructions, in a sentence or two.
    pub task: String,
    /// Hints, revealed one at a time.
    pub hints: Vec<String>,
    /// The conditions that must all hold at the same time.
    pub goals: Vec<String>,
    /// The forbidden actions, by their first word.
    pub without: Vec<String>,
    /// The number of actions in the shortest solution.
    pub par: u32,
    /// The solutions, as script lines.
    pub solutions: Vec<Vec<String>>,
    /// The scenario that sets up the initial state.
    pub scenario: String,
    /// The format, which decides the semantics of the scenario.
    pub format: FileFormat,
}

/// The format of kraftscope 0.1.
const FIRST_FORMAT: &str = "1";
/// Script verbs that do not count as actions, because they only advance time or inspect the run.
const WAITING: [&str; 5] = ["run", "until", "step", "expect", "seek"];

impl Challenge {
    /// Whether this text starts like a challenge.
    pub fn is_challenge(text: &str) -> bool {
        text.trim_start().lines().next().is_some_and(|line| fold(line).starts_with("level "))
    }

    /// Parses a challenge. Errors include the line number.
    pub fn read(text: &str) -> Result<Challenge, LessonError> {
        let mut challenge = Challenge::default();
        let mut rest = text;
        let mut number = 0;
        let mut declares_timing = false;
        let mut is_current = false;
        while !rest.is_empty() {
            let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
            number += 1;
            let line = line.trim();
            let (key, value) = split_once(line, " ").unwrap_or((line, ""));
            let wrong = |message: String| LessonError { line: number, message };
            match &*fold(key) {
                "level" if fold(value) == FIRST_FORMAT => {}
                "level" if fold(value) == CURRENT_FORMAT => is_current = true,
                "level" => {
                    return Err(wrong(format!(
                        "level format '{value}' needs a newer kraftscope: this version supports format {CURRENT_FORMAT}"
                    )));
                }
                format::TIMING_KEYWORD => {
                    format::check_timing(value).map_err(wrong)?;
                    declares_timing = true;
                }
                "title" => challenge.title = value.to_owned(),
                "task" => challenge.task = value.to_owned(),
                "hint" => challenge.hints.push(value.to_owned()),
                // A goal that is valid as typed keeps its spacing, because it is part of a task's text.
                "goal" if fold_line(value).split_whitespace().eq(value.split_whitespace()) => {
                    challenge.goals.push(value.to_owned())
                }
                "goal" => challenge.goals.push(fold_line(value).into()),
                "without" => challenge.without.extend(value.split_whitespace().map(str::to_owned)),
                "par" => {
                    challenge.par = fold(value).parse().map_err(|_| {
                        wrong(format!("'{value}' is not a number: write, for example, 'par 2'"))
                    })?;
                }
                "solution" if value.is_empty() => challenge.solutions.push(Vec::new()),
                "solution" => match challenge.solutions.last_mut() {
                    Some(last) => last.push(value.to_owned()),
                    None => challenge.solutions.push(vec![value.to_owned()]),
                },
                "" => {}
                _ if line.starts_with(['#', '＃']) => {}
                _ => break,
            }
            rest = after;
        }
        let before = text.len() - rest.len();
        let lines = text[..before].lines().count() as u32;
        challenge.format = match (is_current, declares_timing) {
            (true, _) => FileFormat::Current,
            (false, true) => FileFormat::ExactTiming,
            (false, false) => FileFormat::Undeclared,
        };
        let scenario = Scenario::parse_as(rest, challenge.format.semantics())
            .map_err(|error| LessonError { line: lines + error.line, message: error.message })?;
        let names = kraftscope_core::world::words::Names(
            scenario.genesis.topics.iter().map(|topic| topic.name).collect(),
        );
        if challenge.goals.is_empty() {
            return Err(LessonError {
                line: 1,
                message: "a challenge needs a goal: add a line such as 'goal leader orders-0 = broker-3'"
                    .into(),
            });
        }
        for goal in &challenge.goals {
            Condition::parse(goal, &names).map_err(|message| LessonError { line: 1, message })?;
        }
        challenge.scenario = rest.to_owned();
        Ok(challenge)
    }

    /// Serializes the challenge in the format that [`Challenge::read`] parses.
    pub fn text(&self) -> String {
        let version = if self.format == FileFormat::Current { CURRENT_FORMAT } else { FIRST_FORMAT };
        let mut text = format!("level {version}\n");
        let mut line = |key: &str, value: &str| {
            if !value.is_empty() {
                text += &format!("{key} {}\n", value.replace('\n', " "));
            }
        };
        if self.format == FileFormat::ExactTiming {
            line(format::TIMING_KEYWORD, format::EXACT);
        }
        line("title", &self.title);
        line("task", &self.task);
        self.hints.iter().for_each(|hint| line("hint", hint));
        self.goals.iter().for_each(|goal| line("goal", goal));
        line("without", &self.without.join(" "));
        line("par", &if self.par > 0 { self.par.to_string() } else { String::new() });
        for (number, solution) in self.solutions.iter().enumerate() {
            if number > 0 {
                text += "solution\n";
            }
            solution.iter().for_each(|step| text += &format!("solution {step}\n"));
        }
        // A recorded run ends with a checksum; replace it with one that covers the whole text.
        match self.scenario.trim_end().rsplit_once("\nend ") {
            Some((run, _)) => seal(format!("{text}{run}\n")),
            None => text + &self.scenario,
        }
    }

    /// The run at the start of the challenge. In format 1 without `timing exact`, it has the timing of an older release if exact
    /// times make the setup fail or reach the goals. The error includes the line number.
    pub fn history(&self) -> Result<History, String> {
        self.history_preferring(ScriptTiming::Exact)
    }

    /// Like [`Challenge::history`], but tries this timing first.
    pub fn history_preferring(&self, timing: ScriptTiming) -> Result<History, String> {
        let is_open = |start: &History| self.reached(start).contains(&false);
        let exact = self.history_with(timing);
        if self.format != FileFormat::Undeclared || exact.as_ref().is_ok_and(is_open) {
            return exact;
        }
        let mut older = migrate::older(&self.scenario).iter().filter_map(|&old| self.history_with(old).ok());
        older.find(is_open).map_or(exact, Ok)
    }

    /// The run at the start of the challenge, with this timing.
    pub fn history_with(&self, timing: ScriptTiming) -> Result<History, String> {
        History::from_text_with(&self.scenario, timing.at_most(self.format.semantics()))
            .map_err(|error| error.to_string())
    }

    /// Whether each goal is reached at the cursor.
    pub fn reached(&self, history: &History) -> Vec<bool> {
        let names = history.names();
        let holds =
            |goal: &String| Condition::parse(goal, &names).is_ok_and(|condition| history.holds(&condition));
        self.goals.iter().map(holds).collect()
    }

    /// Whether this script line is an action that the challenge forbids.
    pub fn forbids(&self, line: &str) -> bool {
        let line = fold_line(line);
        self.without.iter().any(|word| Some(&*fold(word)) == verb(&line))
    }

    /// Lists the challenge's problems, such as goals that are already met, a solution that fails, or a par that no solution
    /// matches.
    pub fn review(&self) -> Vec<String> {
        self.history_with(self.timing()).map_or_else(|what| vec![what], |start| self.problems(&start))
    }

    /// The problems of [`Challenge::review`] if the challenge has this start.
    pub(crate) fn problems(&self, start: &History) -> Vec<String> {
        let mut found = Vec::new();
        if self.reached(start).iter().all(|reached| *reached) {
            found.push("the challenge is already solved at the start".to_owned());
        }
        let mut min = None;
        for (number, solution) in self.solutions.iter().enumerate() {
            let label = format!("solution {}", number + 1);
            let mut history = start.clone();
            let played = crate::Lesson::play(&mut history, solution).map(|()| self.reached(&history));
            match played {
                Err(what) => found.push(format!("{label}: {what}")),
                Ok(reached) => {
                    let missed = self.goals.iter().zip(reached).filter(|(_, reached)| !reached);
                    found.extend(missed.map(|(goal, _)| format!("{label} does not reach '{goal}'")));
                }
            }
            found.extend(
                solution
                    .iter()
                    .filter(|line| self.forbids(line))
                    .map(|line| format!("{label}: '{line}' is not allowed")),
            );
            let actions = solution.iter().filter(|line| !is_waiting(line)).count() as u32;
            min = Some(min.map_or(actions, |min: u32| min.min(actions)));
        }
        match min {
            None => found.push("the challenge has no solution".to_owned()),
            Some(min) if min != self.par => {
                found.push(format!("par is {}, but the shortest solution takes {min}", self.par));
            }
            Some(_) => {}
        }
        found
    }
}

/// Whether this line only advances time.
pub(crate) fn is_waiting(line: &str) -> bool {
    verb(&fold_line(line)).is_none_or(|verb| WAITING.contains(&verb))
}

/// The verb of a script line. A click is recorded as a request to a node: `call controller-1 fence broker-1`.
pub fn verb(line: &str) -> Option<&str> {
    let mut words = line.split_whitespace();
    match words.next() {
        Some("call") => words.nth(1),
        Some("ask") => words.next(),
        verb => verb,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "level 1\ntitle Another leader\ngoal leader orders-0 = broker-2\nwithout pause\npar 1\nsolution crash broker-1\nsolution until leader orders-0 = broker-2\ncontrollers 1\nbrokers 3\ntopic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";

    #[test]
    fn a_level_is_read_from_one_text_and_its_solution_reaches_its_goal() {
        let challenge = Challenge::read(TEXT).expect("a challenge");
        assert_eq!(Challenge::read(&challenge.text()), Ok(challenge.clone()));
        assert_eq!(challenge.review(), Vec::<String>::new());
        assert!(challenge.forbids("pause broker-1") && !challenge.forbids("crash broker-1"));
        assert!(challenge.forbids("call consumer-1 pause") && !challenge.forbids("call broker-1 shutdown"));
    }

    #[test]
    fn review_reports_a_trivial_goal_a_failing_solution_and_a_wrong_par() {
        let solved = TEXT.replace("= broker-2\nwithout", "= broker-1\nwithout").replace("par 1", "par 2");
        let found = Challenge::read(&solved).expect("a challenge").review().join("; ");
        assert!(
            found.contains("already solved at the start")
                && found.contains("does not reach")
                && found.contains("par is 2"),
            "{found}"
        );
    }

    #[test]
    fn errors_give_the_line_number_in_the_whole_file() {
        let line = |text: &str| Challenge::read(text).expect_err("the input is invalid").line;
        assert_eq!(line(&TEXT.replace("brokers 3", "brokers many")), 9);
        assert_eq!(line(&TEXT.replace("level 1", "level 7")), 1);
    }
}
