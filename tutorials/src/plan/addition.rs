//! The lessons and runs that a lecturer adds to a plan.
//!
//! The step's name contains the whole addition, so a plan's link needs nothing else: `lesson:15-acks:cut-off:min-isr`,
//! `custom:TEXT`, `run:TITLE:SCENE:TEXT` or `shown:TEXT`.
//! The parts in capitals are [packed](pack). Format 3 has the
//! [numbers](crate::card_names) of a lesson's first and last cards instead of their names: `lesson:15-acks:3-7`.

use super::{PlanStep, StepKind};
use crate::Chapter;
use crate::card_names::CardNames;
use kraftscope_words::packed::{pack, unpack};
use std::ops::RangeInclusive;

/// A lesson that gained a card just before its summary, and the number that the summary has in earlier plans.
const MOVED_SUMMARY: (&str, usize) = ("12-why-not-raft-per-partition", 8);

/// What an added step presents.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum Addition {
    /// A built-in lesson: these 1-based cards, or else all of them.
    Lesson(String, Option<RangeInclusive<usize>>),
    /// The text of a custom lesson.
    Custom(String),
    /// A saved run.
    Run {
        /// The step's title.
        title: String,
        /// The scene, as in a lesson's `scene` block.
        scene: String,
        /// The run's text.
        text: String,
    },
    /// The text of a demonstration that was rehearsed in the page.
    Shown(String),
}

impl Addition {
    /// Whether a step's name claims to be an addition.
    pub fn is_addition(name: &str) -> bool {
        name.contains(':')
    }

    /// Reads a step's name. `None` if it is not a valid addition.
    pub fn parse(name: &str) -> Option<Addition> {
        let lesson = |name| Chapter::named(name).map(|chapter| chapter.name.to_owned());
        Some(match name.split(':').collect::<Vec<_>>()[..] {
            ["lesson", name] => Addition::Lesson(lesson(name)?, None),
            ["lesson", name, cards] => Addition::Lesson(lesson(name)?, Some(numbered_cards(name, cards)?)),
            ["lesson", name, first, last] => {
                Addition::Lesson(lesson(name)?, Some(CardNames::of(name).span(&[first, last])?))
            }
            ["custom", text] => Addition::Custom(unpack(text).ok()?),
            ["shown", text] => Addition::Shown(unpack(text).ok()?),
            ["run", title, scene, text] => Addition::Run {
                title: unpack(title).ok()?,
                scene: unpack(scene).ok()?,
                text: unpack(text).ok()?,
            },
            _ => return None,
        })
    }

    /// Reads `2-5` or `3`.
    pub fn parse_cards(text: &str) -> Option<RangeInclusive<usize>> {
        let (first, last) = text.split_once(['-', '–']).unwrap_or((text, text));
        let first = first.trim().parse().ok()?;
        let last = last.trim().parse().ok()?;
        (1..=last).contains(&first).then_some(first..=last)
    }

    /// The step. Its title and its last card are unknown until the lesson is read.
    pub fn step(&self, minutes: u32) -> PlanStep {
        let name = match self {
            Addition::Lesson(name, None) => format!("lesson:{name}"),
            Addition::Lesson(name, Some(cards)) => {
                let names = CardNames::of(name);
                let [first, last] = [*cards.start(), names.count().min(*cards.end())]
                    .map(|card| names.label(card.saturating_sub(1)));
                format!("lesson:{name}:{first}:{last}")
            }
            Addition::Shown(text) => format!("shown:{}", pack(text)),
            Addition::Custom(text) => format!("custom:{}", pack(text)),
            Addition::Run { title, scene, text } => {
                format!("run:{}:{}:{}", pack(title), pack(scene), pack(text))
            }
        };
        let all = 1..=usize::MAX;
        let kind = match self {
            Addition::Lesson(name, cards) => StepKind::Lesson(name.clone(), cards.clone().unwrap_or(all)),
            Addition::Custom(_) | Addition::Run { .. } | Addition::Shown(_) => {
                StepKind::Lesson(String::new(), all)
            }
        };
        PlanStep { name, kind, minutes, ..PlanStep::default() }
    }
}

/// The current positions of a range of numbered cards, such as `2-5`.
fn numbered_cards(lesson: &str, range: &str) -> Option<RangeInclusive<usize>> {
    let (first, last) = Addition::parse_cards(range)?.into_inner();
    let last = last + usize::from((lesson, last) == MOVED_SUMMARY);
    let names = CardNames::of(lesson);
    let numbers = (first..=last.min(names.numbered().len())).chain([first, last]);
    names.span(&numbers.map(|number| number.to_string()).collect::<Vec<_>>())
}
