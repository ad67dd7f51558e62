//! Reads a `story` block. Its script lines are checked when the lesson is rehearsed.

use super::{AnswerStory, StoryLine};
use crate::blocks::fail;
use crate::markdown::Fence;
use crate::normalise::{entry, split_label};
use crate::premise::ASK;
use crate::script::SEPARATOR;
use crate::{Card, LessonError, prose, verb};
use kraftscope_core::world::words::fold_line;

/// The key of the line that shows a story's end beside the card's conclusion.
const BESIDE: &str = "beside";

impl Card {
    pub(crate) fn read_story(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        let mut story = AnswerStory { option: self.read_story_option(fence)?, ..AnswerStory::default() };
        let mut is_cluster = fence.entries().any(|line| fold_line(line.text.trim()) == SEPARATOR);
        let mut has_rule = false;
        for line in fence.entries().skip(story.option.is_some().into()) {
            let text = line.text.trim();
            match entry(text).as_ref().map(|(key, rest)| (key.as_str(), *rest)) {
                _ if text == "later" => story.is_deferred = true,
                Some((BESIDE, _)) if self.contrast().is_some() => {
                    return fail(line.number, "a card has room for one other picture: remove this line");
                }
                Some((BESIDE, title)) => story.contrast = Some(title.trim().to_owned()),
                Some(("rule", rule)) => {
                    has_rule = true;
                    story.add_departure(rule, is_cluster);
                }
                Some(("setting", rest)) if let Some((name, setting)) = split_label(rest) => {
                    story.setting = Some(name.trim().to_owned());
                    story.add_departure(setting, is_cluster);
                }
                _ if is_cluster => {
                    is_cluster = fold_line(text) != SEPARATOR;
                    story.cluster.get_or_insert_default().extend([&*fold_line(text), "\n"]);
                }
                _ if text == ASK => story.premise = story.lines.len(),
                Some(("harm", rest)) if let Some((harm, condition)) = split_label(rest) => {
                    story.harm = prose::line(harm.trim());
                    story.condition = fold_line(condition).trim().to_owned();
                }
                Some(("setting" | "harm", _)) => {
                    let expected = "expected 'setting: name :: LINE' or 'harm: text :: CONDITION'";
                    return fail(line.number, expected);
                }
                _ => {
                    let (script, caption) = split_label(text).unwrap_or((text, ""));
                    story.lines.push(StoryLine::new(script, caption));
                }
            }
        }
        story
            .check_shape(has_rule)
            .map_err(|message| LessonError { line: fence.line, message: message.into() })?;
        self.stories.push(story);
        Ok(())
    }

    /// The index of the option that the block's first line names. A story that starts with its title has none.
    fn read_story_option(&self, fence: &Fence<'_>) -> Result<Option<usize>, LessonError> {
        let first = fence.entries().next().and_then(|line| entry(line.text.trim()));
        if first.as_ref().is_some_and(|(key, _)| key == BESIDE) {
            return Ok(None);
        }
        let number = first.filter(|(key, _)| key == "option").and_then(|(_, it)| fold_line(it).parse().ok());
        let option = number.and_then(|number: usize| number.checked_sub(1));
        let is_wrong = |option: &usize| {
            self.predict.as_ref().and_then(|it| it.answers.get(*option)).is_some_and(|answer| !answer.right)
        };
        match option.filter(is_wrong) {
            Some(option) if self.story(option).is_none() => Ok(Some(option)),
            Some(_) => fail(fence.line, "this option already has a story: remove one of them"),
            None => fail(
                fence.line,
                "start with 'option: N', the number of a wrong option of this card's question, or with 'beside: TITLE'",
            ),
        }
    }
}

impl StoryLine {
    pub(crate) fn new(script: &str, caption: &str) -> StoryLine {
        let script = fold_line(script).trim().to_owned();
        StoryLine { script, caption: caption.trim().to_owned(), is_departure: false }
    }
}

impl AnswerStory {
    fn add_departure(&mut self, line: &str, is_cluster: bool) {
        let line = StoryLine { is_departure: true, ..StoryLine::new(line, "") };
        if is_cluster {
            self.cluster_departures.extend([&line.script, "\n"]);
        } else {
            self.lines.push(line);
        }
    }

    fn check_shape(&self, has_rule: bool) -> Result<(), &'static str> {
        let (unseen, seen) = self.lines.split_at(self.premise);
        let departs = has_rule || self.setting.is_some();
        let has_rule = has_rule || self.lines.iter().any(|line| verb(&line.script) == Some("what-if"));
        if self.condition.is_empty() {
            Err("a story needs its result: add 'harm: text :: CONDITION'")
        } else if !departs || has_rule == self.setting.is_some() {
            Err(
                "a story needs either 'rule:' lines or 'setting:' lines, which say how it departs from the lesson",
            )
        } else if self.is_deferred && self.contrast.is_some() {
            Err("a story cannot both wait and be shown beside its card: remove 'later' or 'beside:'")
        } else if self.option.is_some() && seen.last().is_none_or(|line| line.caption.is_empty()) {
            Err("end the story's last script line with ' :: ' and a caption")
        } else if unseen.iter().any(|line| !line.caption.is_empty()) {
            Err("the lines above 'ask' are not shown: remove their captions")
        } else {
            Ok(())
        }
    }
}
