//! What the browser keeps of a student's practice.
//!
//! Format 2 is the line `drills 2`, followed by any of `rule NAME POINTS DUE`, `card LESSON:CARD RESULT`,
//! `story NAME RIGHT OF` and `round ROUND`. A text that cannot be read is left as it is until the student discards it.
//! Format 1 has each card's index among the numbered cards instead of its name.

use super::round::{CardId, Round, parse_result, result_name};
use crate::address::round::{Role, RoundKind};
use crate::storage;
pub use crate::storage::ReadError;
use crate::storage::Work;
use kraftscope_tutorials::drill::{Drill, LEVELS, Rule};
use std::fmt;

/// The storage key.
pub(crate) const STORAGE_KEY: &str = "drills";
const FORMAT: u32 = 2;
/// How many rounds are kept besides the unfinished one of each kind. The list of drills says so once they are reached.
pub const MAX_ROUNDS: usize = 24;
pub const MAX_POINTS: u8 = 10;
/// The points that each level can lead to. Reaching them opens the next level in revision.
const LEVEL_POINTS: [u8; LEVELS as usize] = [3, 6, MAX_POINTS];
/// The number of right answers that make up for a wrong one.
const MISS_COST: u8 = 2;
const MAX_DUE: u8 = 4;

/// How well the student knows one rule.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Skill {
    /// From 0 to [`MAX_POINTS`].
    pub points: u8,
    /// The right answers that are still needed to make up for recent mistakes.
    pub due: u8,
}

impl Skill {
    /// The level that revision asks.
    pub fn level(self) -> u8 {
        (1..LEVELS).find(|level| self.points < LEVEL_POINTS[usize::from(level - 1)]).unwrap_or(LEVELS)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    skills: [Skill; Rule::ALL.len()],
    /// Whether the latest answer to each lesson question was right, oldest first.
    cards: Vec<(CardId, bool)>,
    /// The best score in each story, and its number of decisions.
    stories: [Option<(usize, usize)>; Role::ALL.len()],
    /// Oldest first.
    rounds: Vec<Round>,
}

impl Progress {
    pub const fn skill(&self, rule: Rule) -> Skill {
        self.skills[rule as usize]
    }

    pub(super) fn record_rule(&mut self, drill: Drill, is_right: bool) {
        let skill = &mut self.skills[drill.rule as usize];
        if is_right {
            skill.points += u8::from(skill.points < LEVEL_POINTS[usize::from(drill.level - 1)]);
            skill.due = skill.due.saturating_sub(1);
        } else {
            skill.points = skill.points.saturating_sub(MISS_COST);
            skill.due = (skill.due + MISS_COST).min(MAX_DUE);
        }
    }

    pub(super) fn has_card(&self, id: CardId) -> bool {
        self.cards.iter().any(|(known, _)| *known == id)
    }

    pub(super) fn forget_card(&mut self, id: CardId) {
        self.cards.retain(|(known, _)| *known != id);
    }

    pub(super) fn record_card(&mut self, id: CardId, is_right: bool) {
        self.forget_card(id);
        self.cards.push((id, is_right));
    }

    /// The lesson questions to ask again, starting with the one that has waited longest.
    pub fn missed_cards(&self) -> impl Iterator<Item = CardId> {
        self.cards.iter().filter(|(_, is_right)| !is_right).map(|(id, _)| *id)
    }

    pub const fn best_in(&self, role: Role) -> Option<(usize, usize)> {
        self.stories[role as usize]
    }

    pub(super) fn round(&self, kind: RoundKind, seed: u64) -> Option<&Round> {
        self.rounds.iter().find(|round| round.kind == kind && round.seed == seed)
    }

    /// The round of this kind to continue. If a link has begun another, it is the one with more answers, or else the later.
    pub fn unfinished(&self, kind: RoundKind) -> Option<&Round> {
        let begun = self.rounds.iter().filter(|round| round.kind == kind && !round.is_complete());
        begun.max_by_key(|round| round.answers.len())
    }

    /// Stores a round, unless that would undo an answer to the same questions.
    pub(super) fn keep_round(&mut self, round: &Round) {
        if let Some(stored) = self.round(round.kind, round.seed)
            && stored.sources == round.sources
            && !round.answers.starts_with(&stored.answers)
        {
            return;
        }
        self.rounds.retain(|other| other.kind != round.kind || other.seed != round.seed);
        self.rounds.push(round.clone());
        self.drop_oldest_rounds();
        if let RoundKind::Story(role) = round.kind
            && round.is_complete()
        {
            self.stories[role as usize] = self.best_in(role).max(Some((round.score(), round.sources.len())));
        }
    }

    /// The indexes of the rounds that only a link with their seed can open.
    pub fn past_rounds(&self) -> Vec<usize> {
        let is_past = |index: &usize| self.unfinished(self.rounds[*index].kind) != Some(&self.rounds[*index]);
        (0..self.rounds.len()).filter(is_past).collect()
    }

    fn drop_oldest_rounds(&mut self) {
        for index in self.past_rounds().into_iter().rev().skip(MAX_ROUNDS) {
            self.rounds.remove(index);
        }
    }

    /// Adds a round from a backup. It becomes the one to continue if it is further on than this browser's.
    fn merge_round(&mut self, copy: Round, is_unfinished: bool) {
        if let Some(own) = self.rounds.iter_mut().find(|own| (own.kind, own.seed) == (copy.kind, copy.seed)) {
            if own.sources == copy.sources && copy.answers.len() > own.answers.len() {
                own.answers.extend(&copy.answers[own.answers.len()..]);
                own.position = copy.position;
            }
            return;
        }
        let own = self.unfinished(copy.kind);
        let is_further = is_unfinished && own.is_none_or(|own| own.answers.len() < copy.answers.len());
        self.rounds.insert(if is_further { self.rounds.len() } else { 0 }, copy);
    }

    pub(super) fn parse(text: &str) -> Result<Progress, ReadError> {
        let mut lines = text.lines();
        match lines.next().and_then(|line| line.strip_prefix("drills ")?.parse::<u32>().ok()) {
            Some(1..=FORMAT) => {}
            Some(format) if format > FORMAT => return Err(ReadError::Newer),
            _ => return Err(ReadError::Damaged),
        }
        let mut progress = Progress::default();
        for line in lines {
            progress.read_line(line).ok_or(ReadError::Damaged)?;
        }
        Ok(progress)
    }

    fn read_line(&mut self, line: &str) -> Option<()> {
        let up_to = |word: &str, max: u8| word.parse().ok().filter(|number| *number <= max);
        match line.split(' ').collect::<Vec<_>>().as_slice() {
            ["rule", name, points, due] => {
                let rule = Rule::parse(name)?;
                self.skills[rule as usize] =
                    Skill { points: up_to(points, MAX_POINTS)?, due: up_to(due, MAX_DUE)? };
            }
            ["card", id, result] => self.cards.push((CardId::parse(id)?, parse_result(result)?)),
            ["story", name, right, of] => {
                self.stories[Role::parse(name)? as usize] = Some((right.parse().ok()?, of.parse().ok()?));
            }
            ["round", words @ ..] => self.rounds.push(Round::parse(words)?),
            _ => return None,
        }
        Some(())
    }
}

impl fmt::Display for Progress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "drills {FORMAT}")?;
        for rule in Rule::ALL.into_iter().filter(|rule| self.skill(*rule) != Skill::default()) {
            let Skill { points, due } = self.skill(rule);
            writeln!(f, "rule {} {points} {due}", rule.name())?;
        }
        for (id, is_right) in &self.cards {
            writeln!(f, "card {id} {}", result_name(*is_right))?;
        }
        for role in Role::ALL {
            if let Some((right, of)) = self.best_in(role) {
                writeln!(f, "story {} {right} {of}", role.name())?;
            }
        }
        self.rounds.iter().try_for_each(|round| writeln!(f, "round {round}"))
    }
}

impl Work for Progress {
    fn read(text: &str) -> Result<Progress, ReadError> {
        Progress::parse(text)
    }

    fn write(&self) -> String {
        self.to_string()
    }

    fn merge(&mut self, copy: Progress) {
        // The browser's results go on top of the copy's, so that they count as the latest.
        let own = std::mem::replace(self, copy.clone());
        for (skill, own) in self.skills.iter_mut().zip(own.skills) {
            if own != Skill::default() && own.points >= skill.points {
                *skill = own;
            }
        }
        for (id, is_right) in own.cards {
            self.record_card(id, is_right);
        }
        for (best, own) in self.stories.iter_mut().zip(own.stories) {
            *best = own.max(*best);
        }
        self.rounds = own.rounds;
        for round in copy.rounds.iter().rev() {
            self.merge_round(round.clone(), copy.unfinished(round.kind) == Some(round));
        }
        self.drop_oldest_rounds();
    }

    /// A finished round that has been dropped still counts in the skills, so it is not missed.
    fn lacks(&self, other: &Progress) -> bool {
        other.rounds.iter().any(|round| match self.round(round.kind, round.seed) {
            Some(own) => !own.answers.starts_with(&round.answers),
            None => !round.is_complete(),
        })
    }
}

/// The progress, and its copy in the browser.
#[derive(Debug, Default)]
pub struct ProgressStore {
    pub progress: Progress,
    /// While the stored text cannot be read, `progress` has only this visit's work and is not saved.
    pub error: Option<ReadError>,
}

impl ProgressStore {
    /// Reads the stored text, which another tab may have changed.
    pub(super) fn load(&mut self) {
        self.progress = storage::read(STORAGE_KEY);
        self.error = storage::read_error::<Progress>(STORAGE_KEY);
    }

    pub(super) fn change(&mut self, change: impl Fn(&mut Progress) + 'static) {
        storage::update(STORAGE_KEY, change);
        self.load();
    }

    /// Replaces a stored text that cannot be read with this visit's work.
    pub(super) fn overwrite(&mut self) {
        storage::discard_unreadable::<Progress>(STORAGE_KEY);
        self.load();
    }
}
