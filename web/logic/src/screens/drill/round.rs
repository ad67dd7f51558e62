//! A round: its questions, the answers so far, and its stored form.

use crate::address::round::RoundKind;
use kraftscope_tutorials::Chapter;
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::drill::{Choice, Drill, Question};
use std::fmt;

/// The number of questions in a drill or a revision.
pub(super) const QUESTIONS: u32 = 10;

/// A lesson's card, counted from 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CardId {
    pub chapter: &'static Chapter,
    pub card: usize,
}

/// Where a question comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Source {
    /// The question with this index in the series of the round's seed.
    Drill(Drill, u32),
    Card(CardId),
    /// The next decision of the round's story.
    Story,
}

/// What the student chose.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reply {
    /// A choice in a figure.
    Choice(Choice),
    /// The option at this position in a list.
    Option(usize),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer {
    pub reply: Reply,
    pub is_right: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Round {
    pub kind: RoundKind,
    pub seed: u64,
    pub sources: Vec<Source>,
    /// The answers to all questions before `position`, and possibly to the one at it.
    pub answers: Vec<Answer>,
    /// The index of the open question. After the last one comes the summary.
    pub position: usize,
}

impl Round {
    pub(super) const fn new(kind: RoundKind, seed: u64, sources: Vec<Source>) -> Round {
        Round { kind, seed, sources, answers: Vec::new(), position: 0 }
    }

    pub(super) fn of_drill(drill: Drill, seed: u64, count: u32) -> Round {
        Round::new(
            RoundKind::Drill(drill),
            seed,
            (0..count).map(|index| Source::Drill(drill, index)).collect(),
        )
    }

    pub fn source(&self) -> Option<Source> {
        self.sources.get(self.position).copied()
    }

    /// The answer to the open question.
    pub fn answer(&self) -> Option<Answer> {
        self.answers.get(self.position).copied()
    }

    pub const fn is_complete(&self) -> bool {
        self.answers.len() >= self.sources.len()
    }

    /// The number of right answers.
    pub fn score(&self) -> usize {
        self.answers.iter().filter(|answer| answer.is_right).count()
    }

    /// Reads `KIND SEED POSITION`, followed by `SOURCE` or `SOURCE=REPLY=RESULT` for each question.
    pub(super) fn parse(words: &[&str]) -> Option<Round> {
        let [kind, seed, position, questions @ ..] = words else { return None };
        let mut round = Round::new(RoundKind::parse(kind)?, seed.parse::<u32>().ok()?.into(), Vec::new());
        round.position = position.parse().ok()?;
        for question in questions {
            let parts: Vec<&str> = question.split('=').collect();
            match parts[1..] {
                [] => {}
                [reply, result] if round.is_complete() => {
                    round
                        .answers
                        .push(Answer { reply: Reply::parse(reply)?, is_right: parse_result(result)? });
                }
                _ => return None,
            }
            round.sources.push(Source::parse(parts[0])?);
        }
        (round.answers.len().checked_sub(round.position)? <= 1).then_some(round)
    }
}

impl fmt::Display for Round {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {}", self.kind, self.seed, self.position)?;
        for (position, source) in self.sources.iter().enumerate() {
            match source {
                Source::Drill(drill, index) => write!(f, " {drill}:{index}")?,
                Source::Card(id) => write!(f, " {id}")?,
                Source::Story => f.write_str(" story")?,
            }
            let Some(answer) = self.answers.get(position) else { continue };
            match answer.reply {
                Reply::Choice(choice) => write!(f, "={choice}")?,
                Reply::Option(option) => write!(f, "=option-{option}")?,
            }
            write!(f, "={}", result_name(answer.is_right))?;
        }
        Ok(())
    }
}

impl Answer {
    /// Whether this question offers the reply, and gives it the same result.
    pub(super) fn fits(self, question: &Question) -> bool {
        let Reply::Choice(choice) = self.reply else { return false };
        question.situation.choices().contains(&choice) && (choice == question.key) == self.is_right
    }
}

impl CardId {
    pub(super) fn parse(word: &str) -> Option<CardId> {
        let (name, card) = word.split_once(':')?;
        let chapter = Chapter::named(name)?;
        let names = CardNames::of(name);
        let card = match card.parse() {
            Ok(index) => names.renumber(index),
            Err(_) => names.find(card)?,
        };
        Some(CardId { chapter, card })
    }
}

impl fmt::Display for CardId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match CardNames::of(self.chapter.name).name(self.card) {
            Some(name) => write!(f, "{}:{name}", self.chapter.name),
            None => write!(f, "{}:{}", self.chapter.name, self.card),
        }
    }
}

impl Source {
    fn parse(word: &str) -> Option<Source> {
        if word == "story" {
            return Some(Source::Story);
        }
        if let Some(id) = CardId::parse(word) {
            return Some(Source::Card(id));
        }
        let (drill, index) = word.split_once(':')?;
        Some(Source::Drill(drill.parse().ok()?, index.parse().ok()?))
    }
}

impl Reply {
    fn parse(word: &str) -> Option<Reply> {
        match word.strip_prefix("option-") {
            Some(option) => option.parse().ok().map(Reply::Option),
            None => word.parse().ok().map(Reply::Choice),
        }
    }
}

/// A result's name in storage, keys and attributes.
pub const fn result_name(is_right: bool) -> &'static str {
    if is_right { "right" } else { "wrong" }
}

pub(super) fn parse_result(word: &str) -> Option<bool> {
    [true, false].into_iter().find(|is_right| result_name(*is_right) == word)
}
