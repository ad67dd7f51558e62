//! A card's `story` block: a wrong option plays out, up to the harm that it does.
//!
//! The picture of that harm can also appear beside the card's conclusion, whatever the answer, to show why Kafka needs
//! its rule.
//!
//! A story departs from the lesson by rules that Kafka does not have, or by settings. Its faults alone must do no harm.

mod parse;
mod run;
#[cfg(test)]
mod tests;

pub use run::StoryRun;

use crate::{Card, Inline};

/// The kind of the block.
pub(crate) const KEYWORD: &str = "story";

/// The story of one wrong option.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AnswerStory {
    /// The index of the option. Without one, the story is never played, and only its end is shown.
    pub option: Option<usize>,
    /// The title of its last picture, if the card shows that beside its own conclusion.
    pub contrast: Option<String>,
    /// Whether it waits for the lesson's ending, because it would give a later answer away.
    pub is_deferred: bool,
    /// The setting that makes Kafka behave like this. Without one, the story departs from Kafka.
    pub setting: Option<String>,
    /// What has gone wrong at its end.
    pub harm: Vec<Inline>,
    /// The condition that holds then.
    pub condition: String,
    /// The description of its own cluster. Without one, it continues from the card's question.
    pub cluster: Option<String>,
    /// The rules and settings that are added to that description.
    pub cluster_departures: String,
    /// Its script.
    pub lines: Vec<StoryLine>,
    /// How many of the lines have run before its first step.
    pub premise: usize,
}

/// One line of a story's script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoryLine {
    /// The line, as scenario text.
    pub script: String,
    /// The caption of the step that it ends. It is empty inside a step.
    pub caption: String,
    /// Whether it is a rule or a setting.
    pub is_departure: bool,
}

impl AnswerStory {
    /// The captions of its steps.
    pub fn captions(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().map(|line| line.caption.as_str()).filter(|caption| !caption.is_empty())
    }
}

impl Card {
    /// The story of this option.
    pub fn story(&self, option: usize) -> Option<&AnswerStory> {
        self.stories.iter().find(|story| story.option == Some(option))
    }

    /// The story whose end is shown beside the card's conclusion.
    pub fn contrast(&self) -> Option<&AnswerStory> {
        self.stories.iter().find(|story| story.contrast.is_some())
    }
}
