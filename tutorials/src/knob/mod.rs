//! A card's `knob` block: a slider that runs a script again with another value, and shows where that run ends.
//!
//! The runs are beside the lesson's own, which the next card continues.

mod gauge;
mod parse;
#[cfg(test)]
mod tests;

pub use gauge::{Gauge, Reading};

use crate::{AnswerStory, Block, Inline, Lesson, Moment, StoryLine};
use kraftscope_core::beats::Position;
use kraftscope_core::history::History;

/// The kind of the block.
pub(crate) const KEYWORD: &str = "knob";
/// What a position's value replaces in the script.
const PLACEHOLDER: char = '$';

/// A slider with a few fixed positions.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Knob {
    /// What it changes.
    pub name: Vec<Inline>,
    /// What the student is asked to find.
    pub task: Vec<Inline>,
    /// The figures that are drawn as bars.
    pub gauges: Vec<Gauge>,
    /// Whether those are periods on one time axis.
    pub is_timeline: bool,
    /// Its positions, from left to right.
    pub positions: Vec<KnobPosition>,
    /// The index of the position at which the card opens.
    pub start: usize,
    /// The index of Kafka's default.
    pub default: Option<usize>,
    /// The index of the position that solves the task.
    pub goal: usize,
    /// The description of its own cluster. Without one, it continues from the previous card.
    pub cluster: Option<String>,
    /// Its script.
    pub lines: Vec<StoryLine>,
    /// How many of the lines run before `{passed}` starts to count.
    pub premise: usize,
}

/// One position of a [`Knob`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct KnobPosition {
    /// The value in the script.
    pub value: String,
    /// The text below the slider.
    pub label: String,
    /// What has happened at the end of its run.
    pub result: Vec<Inline>,
    /// The condition that verifies the result.
    pub condition: String,
}

/// What the run of one position shows.
#[derive(Clone, Debug, PartialEq)]
pub struct KnobResult {
    /// The position's result, with its placeholders filled in.
    pub text: Vec<Inline>,
    /// The value of each gauge.
    pub readings: Vec<Reading>,
}

impl Knob {
    /// The whole run of a position as scenario text.
    pub(crate) fn scenario(&self, lesson: &Lesson, card: usize, position: usize) -> Vec<String> {
        let setup = match &self.cluster {
            Some(cluster) => cluster.lines().map(str::to_owned).collect(),
            None => lesson.scenario_before(card),
        };
        setup.iter().map(|line| self.with_value(line, position)).chain(self.script(position)).collect()
    }

    fn script(&self, position: usize) -> Vec<String> {
        self.lines.iter().map(|line| self.with_value(&line.script, position)).collect()
    }

    fn with_value(&self, text: &str, position: usize) -> String {
        text.replace(PLACEHOLDER, &self.positions[position].value)
    }

    /// Whether its script has captions, so that a run can be watched.
    pub fn has_story(&self) -> bool {
        self.lines.iter().any(|line| !line.caption.is_empty())
    }

    /// The run of a position in steps, which end with this result.
    pub fn story(&self, position: usize, result: Vec<Inline>) -> Option<AnswerStory> {
        if position >= self.positions.len() || !self.has_story() {
            return None;
        }
        let lines = self.lines.iter().zip(self.script(position));
        Some(AnswerStory {
            cluster: self.cluster.as_ref().map(|cluster| self.with_value(cluster, position)),
            lines: lines.map(|(line, script)| StoryLine { script, ..line.clone() }).collect(),
            premise: self.premise,
            harm: result,
            ..AnswerStory::default()
        })
    }

    /// Runs the script of the position with this index, and also returns where its premise ends. The knob is on `card`,
    /// and the error identifies the line.
    pub fn run(&self, lesson: &Lesson, card: usize, position: usize) -> Result<(History, Position), String> {
        let mut history = match &self.cluster {
            Some(cluster) => {
                History::from_text(&self.with_value(cluster, position)).map_err(|error| error.to_string())?
            }
            None => lesson.history(card)?,
        };
        let lines = self.script(position);
        let (premise, timed) = lines.split_at(self.premise);
        Lesson::play(&mut history, premise)?;
        let began = Position::of(&history);
        Lesson::play(&mut history, timed)?;
        Ok((history, began))
    }

    /// What that run shows.
    pub fn result(&self, lesson: &Lesson, card: usize, position: usize) -> Result<KnobResult, String> {
        let (history, began) = self.run(lesson, card, position)?;
        let result = &self.positions[position].result;
        let moment = Moment::of(&history, began.time);
        let figures = moment.figures(&[Block::Paragraph(result.clone())])?;
        let reading = |gauge: &Gauge| {
            let figure = self.with_value(&gauge.figure, position);
            if self.is_timeline {
                Reading::of_period(&figure, &history, began)
            } else {
                Reading::of_figure(&figure, moment)
            }
        };
        let readings = self.gauges.iter().map(reading).collect::<Result<_, String>>()?;
        Ok(KnobResult { text: result.iter().map(|run| run.filled(&figures)).collect(), readings })
    }

    /// Checks that every position runs, and that its condition holds.
    pub(crate) fn check(&self, lesson: &Lesson, card: usize) -> Vec<String> {
        let problem = |(index, KnobPosition { label, condition, .. }): (usize, &KnobPosition)| {
            let story = self.story(index, Vec::new()).map(|story| story.run(lesson, card));
            let problem = match story.transpose().and_then(|_| self.run(lesson, card, index)) {
                Ok((history, _)) if Moment::of(&history, history.now()).holds(condition) => return None,
                Ok(_) => format!("'{condition}' does not hold at the end of the run"),
                Err(error) => error,
            };
            Some(format!("the knob at '{label}': {problem}"))
        };
        self.positions.iter().enumerate().filter_map(problem).collect()
    }

    /// For a reader who cannot turn it: one line for each position, after a line that names the knob.
    pub(crate) fn as_text(&self, lesson: &Lesson, card: usize) -> Result<Vec<Block>, String> {
        let mut items = Vec::new();
        for (index, position) in self.positions.iter().enumerate() {
            let KnobResult { text, readings } = self.result(lesson, card, index)?;
            let gauges =
                self.gauges.iter().zip(readings).map(|(it, value)| format!("{} {}", it.label, value.text));
            let figures = Vec::from_iter(gauges).join(" · ");
            let mut item = vec![Inline::Strong(position.label.clone()), Inline::Text(" ".to_owned())];
            item.extend(text);
            item.extend((!figures.is_empty()).then(|| Inline::Text(format!(" ({figures})"))));
            items.push(item);
        }
        Ok(vec![Block::Paragraph(self.name.clone()), Block::List(items)])
    }

    /// Its prose.
    pub(crate) fn runs(&self) -> impl Iterator<Item = Inline> {
        let results = self.positions.iter().flat_map(|position| &position.result);
        let labels = self.gauges.iter().map(|gauge| Inline::Text(gauge.label.clone()));
        let captions = self.lines.iter().map(|line| Inline::Text(line.caption.clone()));
        self.name.iter().chain(&self.task).chain(results).cloned().chain(labels).chain(captions)
    }
}
