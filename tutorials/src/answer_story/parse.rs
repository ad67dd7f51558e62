//! Reads a `story` block. Its script lines are checked when the lesson is rehearsed.

use super::KEYWORD;
use crate::entries::fail;
use crate::keyboard::{entry, split_label};
use crate::markdown::Fence;
use crate::premise::ASK;
use crate::script::SEPARATOR;
use crate::{LessonError, Step, verb};
use kraftscope_core::world::words::fold_line;

impl Step {
    pub(crate) fn read_story(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        let option = self.read_story_option(fence)?;
        self.push_entry(KEYWORD, &format!("option {option}"), "");
        let mut is_cluster = fence.entries().any(|line| fold_line(line.text.trim()) == SEPARATOR);
        for line in fence.entries().skip(1) {
            let text = line.text.trim();
            let (key, code, words) = match entry(text).as_ref().map(|(key, rest)| (key.as_str(), *rest)) {
                _ if text == "later" => ("later", "", ""),
                _ if is_cluster => {
                    is_cluster = fold_line(text) != SEPARATOR;
                    ("cluster", text, "")
                }
                _ if text == ASK => (ASK, "", ""),
                Some(("rule", action)) if verb(&fold_line(action)) == Some("what-if") => ("rule", action, ""),
                Some(("setting", rest)) if let Some((name, action)) = split_label(rest) => {
                    ("setting", action, name)
                }
                Some(("harm", rest)) if let Some((harm, condition)) = split_label(rest) => {
                    ("harm", condition, harm)
                }
                Some(("rule" | "setting" | "harm", _)) => {
                    let expected =
                        "expected 'rule: what-if …', 'setting: name :: LINE' or 'harm: text :: CONDITION'";
                    return fail(line.number, expected);
                }
                _ => {
                    let (script, caption) = split_label(text).unwrap_or((text, ""));
                    ("line", script, caption)
                }
            };
            self.push_entry(KEYWORD, &format!("{key} {}", fold_line(code)), words);
        }
        self.check_story(option).map_err(|message| LessonError { line: fence.line, message: message.into() })
    }

    /// The index of the option that the block's first line names.
    fn read_story_option(&self, fence: &Fence<'_>) -> Result<usize, LessonError> {
        let first = fence.entries().next().and_then(|line| entry(line.text.trim()));
        let number = first.filter(|(key, _)| key == "option").and_then(|(_, it)| fold_line(it).parse().ok());
        let option = number.and_then(|number: usize| number.checked_sub(1));
        let is_wrong = |option: &usize| {
            self.predict.as_ref().and_then(|it| it.answers.get(*option)).is_some_and(|answer| !answer.right)
        };
        match option.filter(is_wrong) {
            Some(option) if self.story(option).is_none() => Ok(option),
            Some(_) => fail(fence.line, "this option already has a story: remove one of them"),
            None => fail(
                fence.line,
                "start with 'option: N', the number of a wrong option of this card's question",
            ),
        }
    }

    fn check_story(&self, option: usize) -> Result<(), &'static str> {
        let story = self.story(option).unwrap_or_default();
        let (unseen, seen) = story.lines.split_at(story.premise);
        let has_rule = story.lines.iter().any(|line| verb(&line.script) == Some("what-if"));
        if story.condition.is_empty() {
            Err("a story needs its result: add 'harm: text :: CONDITION'")
        } else if !story.lines.iter().any(|line| line.is_departure) || has_rule == story.setting.is_some() {
            Err(
                "a story needs either 'rule:' lines or 'setting:' lines, which say how it departs from the lesson",
            )
        } else if seen.last().is_none_or(|line| line.caption.is_empty()) {
            Err("end the story's last script line with ' :: ' and a caption")
        } else if unseen.iter().any(|line| !line.caption.is_empty()) {
            Err("the lines above 'ask' are not shown: remove their captions")
        } else {
            Ok(())
        }
    }
}
