//! A student's round of a drill in homework, and its grading.
//!
//! ```text
//! item drill vote-2
//! seed 48151623
//! decided yes SITUATION
//! ```
//!
//! The seed determines the questions and their edition ([`Series::of_homework`]), but a later release may simulate their
//! runs differently. Each line therefore also has the [`Situation`] that the student saw, whose solution never changes.
//! It is missing only if a course system had no room to store it.
//!
//! An answer that the replay does not confirm earns nothing if its situation belongs to another rule or repeats an
//! earlier one. Answers after the fifth are ignored.

use crate::text::abridge;
use crate::{ITEM_POINTS, ItemMark, Verdict, Work};
use kraftscope_tutorials::drill::{Choice, Drill, MIN_HOMEWORK_SEED, Question, Series, Situation};

/// The number of questions of a drill in homework. Each is worth a point.
pub const DRILL_QUESTIONS: u32 = ITEM_POINTS;
/// Each student draws one of this many seeds.
pub const DRILL_SEEDS: u32 = 1_000_000_000;
/// Sharing one of the [`DRILL_SEEDS`] is less likely than sharing this many [`ItemMark::moments`].
const SEED_MOMENTS: u32 = 3;
/// The number of seeds that [`seed_without_repeats`] tries.
const MAX_SEED_ATTEMPTS: usize = 20;

/// Turns a random number into the seed of a new round whose questions all differ. A repeated question would lose its
/// point in a release that cannot replay it.
pub fn seed_without_repeats(drill: Drill, first: u32) -> u64 {
    let has_no_repeats = |seed: &u64| {
        let mut series = Series::new(*seed);
        let mut seen = Vec::new();
        for index in 0..DRILL_QUESTIONS {
            match series.question(drill, index) {
                Ok(question) if !seen.contains(&question.situation) => seen.push(question.situation),
                _ => return false,
            }
        }
        true
    };
    let first = MIN_HOMEWORK_SEED + u64::from(first);
    (first..).take(MAX_SEED_ATTEMPTS).find(has_no_repeats).unwrap_or(first)
}

impl Work {
    /// Adds the seed of a drill's questions.
    pub fn begin_drill(&mut self, seed: u64) {
        self.lines.push(format!("seed {seed}"));
    }

    /// Adds the answer to a drill's next question. `situation` is the text of its [`Situation`], or empty if that is lost.
    pub fn decide(&mut self, choice: Choice, situation: &str) {
        self.lines.push(format!("decided {choice} {situation}").trim_end().to_owned());
    }
}

/// The parsed work on a drill.
pub(crate) struct Round {
    seed: u64,
    pub(crate) answers: Vec<(Choice, Option<Situation>)>,
}

impl Round {
    /// Lines after the last question are ignored.
    pub(crate) fn read(lines: &[String]) -> Result<Round, String> {
        let seed = lines.first().and_then(|line| line.strip_prefix("seed ")?.parse().ok());
        let seed = seed.ok_or("expected 'seed NUMBER' before the answers to a drill")?;
        let answers = lines[1..].iter().take(DRILL_QUESTIONS as usize).map(|line| {
            read_answer(line).ok_or_else(|| format!("expected 'decided CHOICE SITUATION', found '{line}'"))
        });
        Ok(Round { seed, answers: answers.collect::<Result<_, _>>()? })
    }
}

fn read_answer(line: &str) -> Option<(Choice, Option<Situation>)> {
    let rest = line.strip_prefix("decided ")?;
    match rest.split_once(' ') {
        Some((choice, situation)) => Some((choice.parse().ok()?, Some(situation.parse().ok()?))),
        None => Some((rest.parse().ok()?, None)),
    }
}

/// A drill is solved once every question is answered, correctly or not.
pub(crate) fn grade(drill: Drill, work: &Work) -> ItemMark {
    let round = match Round::read(&work.lines) {
        Ok(round) => round,
        Err(why) => return ItemMark::of(Verdict::Unreadable, abridge(&why)),
    };
    let mut mark = ItemMark { moments: SEED_MOMENTS, ..ItemMark::of(Verdict::Solved, "") };
    let mut counted = Work::new(work.item.clone());
    counted.begin_drill(round.seed);
    let mut seen = Vec::new();
    let mut series = Series::of_homework(round.seed);
    for (index, (choice, stored)) in (0..).zip(round.answers) {
        let is_stored =
            |question: &Question| stored.as_ref().is_none_or(|stored| *stored == question.situation);
        let replayed = series.question(drill, index).ok().filter(is_stored);
        mark.reached.push(replayed.is_some() && stored.is_some());
        let (key, situation) = match (replayed, stored) {
            (Some(question), _) => (question.key, question.situation),
            (None, Some(stored)) if stored.rule() == drill.rule && !seen.contains(&stored) => {
                (stored.solution(), stored)
            }
            (None, _) => {
                mark.choices.push(None);
                continue;
            }
        };
        mark.choices.push(Some(choice == key));
        counted.decide(choice, &situation.to_string());
        seen.push(situation);
    }
    mark.choices.resize(DRILL_QUESTIONS as usize, None);
    if mark.choices.contains(&None) {
        mark.verdict = Verdict::Open;
    }
    ItemMark { deeds: counted.lines, ..mark }
}

impl ItemMark {
    fn is_drill(&self) -> bool {
        self.item.starts_with("drill ")
    }

    /// The number of a drill's answers whose question the replay did not confirm; 0 for any other item.
    pub fn unconfirmed(&self) -> usize {
        if self.is_drill() { self.reached.iter().filter(|is_confirmed| !**is_confirmed).count() } else { 0 }
    }

    /// The line with the seed, if this is a drill that the student has opened.
    pub(crate) fn drill_seed(&self) -> Option<&String> {
        if self.is_drill() { self.deeds.first() } else { None }
    }
}
