//! A card's `story` block: a wrong option plays out, up to the harm that it does.
//!
//! A story departs from the lesson by overrides or by settings. Its faults alone must do no harm.

mod parse;
mod run;
#[cfg(test)]
mod tests;

pub use run::StoryRun;

use crate::{Run, Step, prose};

/// The kind of the block.
pub(crate) const KEYWORD: &str = "story";

/// The story of one wrong option.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct AnswerStory {
    /// The index of the option.
    pub option: usize,
    /// Whether it waits for the lesson's ending, because it would give a later answer away.
    pub is_deferred: bool,
    /// The setting that makes Kafka behave like this. Without one, the story departs from Kafka.
    pub setting: Option<String>,
    /// What has gone wrong at its end.
    pub harm: Vec<Run>,
    condition: String,
    /// The description of its own cluster. Without one, it continues from the card's question.
    cluster: Option<String>,
    lines: Vec<StoryLine>,
    /// How many of the lines have run before its first step.
    premise: usize,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct StoryLine {
    script: String,
    /// The caption of the step that it ends. It is empty inside a step.
    caption: String,
    /// Whether it is an override or a setting.
    is_departure: bool,
}

impl AnswerStory {
    /// The captions of its steps.
    pub fn captions(&self) -> impl Iterator<Item = &str> {
        self.lines.iter().map(|line| line.caption.as_str()).filter(|caption| !caption.is_empty())
    }
}

impl Step {
    /// The stories of this card's wrong options.
    #[doc(hidden)]
    pub fn stories(&self) -> Vec<AnswerStory> {
        let mut stories: Vec<AnswerStory> = Vec::new();
        for [key, code, text] in self.entries(KEYWORD) {
            if key == "option" {
                stories
                    .push(AnswerStory { option: code.parse().unwrap_or_default(), ..AnswerStory::default() });
            }
            let Some(story) = stories.last_mut() else { continue };
            let line = |caption: &str, is_departure| StoryLine {
                script: code.to_owned(),
                caption: caption.to_owned(),
                is_departure,
            };
            match key {
                "later" => story.is_deferred = true,
                "cluster" => story.cluster.get_or_insert_default().extend([code, "\n"]),
                "ask" => story.premise = story.lines.len(),
                "line" => story.lines.push(line(text, false)),
                "rule" => story.lines.push(line("", true)),
                "setting" => {
                    story.setting = Some(text.to_owned());
                    story.lines.push(line("", true));
                }
                "harm" => {
                    story.harm = prose::line(text);
                    story.condition = code.to_owned();
                }
                _ => {}
            }
        }
        stories
    }

    /// The story of this option.
    #[doc(hidden)]
    pub fn story(&self, option: usize) -> Option<AnswerStory> {
        self.stories().into_iter().find(|story| story.option == option)
    }
}
