//! Reads a `knob` block. Its script lines are checked when the lesson is rehearsed.

use super::{Gauge, Knob, KnobPosition, PLACEHOLDER};
use crate::blocks::fail;
use crate::markdown::Fence;
use crate::normalise::{entry, split_label};
use crate::premise::ASK;
use crate::script::SEPARATOR;
use crate::{Card, LessonError, StoryLine, prose};
use kraftscope_core::short::ShortMap;
use kraftscope_core::world::words::fold_line;

/// A presentation has a number key for each position.
const MAX_POSITIONS: usize = 9;
/// A phone has room for this many gauges.
const MAX_GAUGES: usize = 2;
/// Or for this many lines of a timeline.
const MAX_SPANS: usize = 3;

impl Card {
    pub(crate) fn read_knob(&mut self, fence: &Fence<'_>) -> Result<(), LessonError> {
        let has_own_run = self.predict.is_some() || self.goal.is_some() || !self.script.is_empty();
        if has_own_run || self.act.is_some() || self.knob.is_some() {
            return fail(
                fence.line,
                "a knob needs a card of its own: move this block below a new '## ' heading",
            );
        }
        let mut knob = Knob::default();
        // The position that each of the keys `start`, `default` and `goal` marks.
        let mut marks = ShortMap::new();
        for line in fence.entries() {
            let text = line.text.trim();
            match entry(text).as_ref().map(|(key, rest)| (key.as_str(), rest.trim())) {
                Some(("name", name)) => knob.name = prose::line(name),
                Some(("find", task)) => knob.task = prose::line(task),
                Some((key @ ("gauge" | "span"), rest)) if let Some((label, figure)) = split_label(rest) => {
                    if !knob.gauges.is_empty() && knob.is_timeline != (key == "span") {
                        return fail(line.number, "a knob has room for gauges or for spans: remove one kind");
                    }
                    knob.is_timeline = key == "span";
                    let figure = fold_line(figure).trim().to_owned();
                    knob.gauges.push(Gauge { label: label.trim().to_owned(), figure });
                }
                Some(("gauge", _)) => return fail(line.number, "expected 'gauge: label :: FIGURE'"),
                Some(("span", _)) => return fail(line.number, "expected 'span: label :: CONDITION'"),
                Some((key @ ("position" | "start" | "default" | "goal"), rest)) => {
                    let Some(position) = KnobPosition::parse(rest) else {
                        return fail(
                            line.number,
                            "expected 'position: VALUE :: label :: result :: CONDITION'",
                        );
                    };
                    marks.insert(key.to_owned(), knob.positions.len());
                    knob.positions.push(position);
                }
                _ => {
                    let (script, caption) = split_label(text).unwrap_or((text, ""));
                    knob.add_line(StoryLine::new(script, caption));
                }
            }
        }
        let mark = |key: &str| marks.get(key).copied();
        let Some(goal) = mark("goal") else {
            return fail(fence.line, "write 'goal:' instead of 'position:' for the position to find");
        };
        knob.goal = goal;
        knob.default = mark("default");
        knob.start = mark("start").or(knob.default).unwrap_or(0);
        knob.check_shape().map_err(|message| LessonError { line: fence.line, message: message.into() })?;
        self.knob = Some(knob);
        Ok(())
    }
}

impl KnobPosition {
    fn parse(text: &str) -> Option<KnobPosition> {
        let (value, rest) = split_label(text)?;
        let (label, rest) = split_label(rest)?;
        let (result, condition) = split_label(rest)?;
        Some(KnobPosition {
            value: fold_line(value).trim().to_owned(),
            label: label.trim().to_owned(),
            result: prose::line(result.trim()),
            condition: fold_line(condition).trim().to_owned(),
        })
    }
}

impl Knob {
    fn add_line(&mut self, line: StoryLine) {
        match line.script.as_str() {
            ASK => self.premise = self.lines.len(),
            SEPARATOR => {
                let cluster = self.lines.drain(..).map(|line| line.script + "\n").collect::<String>();
                self.cluster = Some(format!("{cluster}{SEPARATOR}\n"));
                self.premise = 0;
            }
            _ => self.lines.push(line),
        }
    }

    fn check_shape(&self) -> Result<(), &'static str> {
        let mut texts = self.cluster.iter().chain(self.lines.iter().map(|line| &line.script));
        let is_captioned = |line: &StoryLine| !line.caption.is_empty();
        if self.name.is_empty() || self.task.is_empty() {
            Err("a knob needs a 'name:' line and a 'find:' line")
        } else if !(2..=MAX_POSITIONS).contains(&self.positions.len()) {
            Err("a knob needs 2 to 9 positions")
        } else if self.gauges.len() > if self.is_timeline { MAX_SPANS } else { MAX_GAUGES } {
            Err("a knob has room for two gauges or three spans: remove the others")
        } else if !texts.any(|text| text.contains(PLACEHOLDER)) {
            Err("write '$' in the knob's cluster or script, where a position's value belongs")
        } else if self.lines[..self.premise].iter().any(is_captioned) {
            Err("the lines above 'ask' are not shown: remove their captions")
        } else if self.has_story() && !self.lines.last().is_some_and(is_captioned) {
            Err("end the knob's last script line with ' :: ' and a caption, or remove the other captions")
        } else if self.start == self.goal {
            Err("the knob opens at the position to find: mark another one with 'start:'")
        } else {
            Ok(())
        }
    }
}
