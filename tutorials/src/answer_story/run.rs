//! Runs a story, and the same faults under the lesson's own rules.

use super::AnswerStory;
use crate::Lesson;
use crate::script::SEPARATOR;
use kraftscope_core::beats::{self, Position, Subject};
use kraftscope_core::history::{History, Intervention, MAX_EVENTS_PER_LINE};
use kraftscope_core::scenario::Condition;
use kraftscope_scenes::storyboard::BeatStep;
use kraftscope_words::Sign;

/// A story, computed to its end.
#[derive(Clone, Debug)]
pub struct StoryRun {
    /// The run.
    pub history: History,
    /// The card's scene.
    pub subject: Subject,
    /// What the card leaves out of it.
    pub hidden: Vec<Sign>,
    /// One step for each caption.
    pub steps: Vec<BeatStep>,
    /// The actions of the story that are neither rules nor settings.
    faults: Vec<Intervention>,
}

/// The description of a cluster, with further lines above its separator.
fn with_lines(cluster: &str, lines: &str) -> String {
    cluster.replacen(SEPARATOR, &[lines, SEPARATOR].concat(), 1)
}

impl AnswerStory {
    /// The whole story as scenario text.
    pub(crate) fn scenario(&self, lesson: &Lesson, card: usize) -> String {
        let mut lines = match &self.cluster {
            Some(cluster) => vec![with_lines(cluster, &self.cluster_departures)],
            None => [&lesson.scenario_before(card), lesson.cards[card].premise()].concat(),
        };
        lines.extend(self.lines.iter().map(|line| line.script.clone()));
        lines.join("\n") + "\n"
    }

    /// The run before its script, with these additional lines in its own cluster.
    fn start(&self, lesson: &Lesson, card: usize, departures: &str) -> Result<History, String> {
        match &self.cluster {
            Some(cluster) => {
                History::from_text(&with_lines(cluster, departures)).map_err(|error| error.to_string())
            }
            None => lesson.after_premise(card, lesson.history(card)?),
        }
    }

    /// Runs the story, which is on this card. The error identifies the script line.
    pub fn run(&self, lesson: &Lesson, card: usize) -> Result<StoryRun, String> {
        let mut history = self.start(lesson, card, &self.cluster_departures)?;
        let (subject, hidden) = lesson.scene(card, &history.names())?;
        let mut steps = Vec::new();
        let mut faults = Vec::new();
        let mut from = Position::of(&history);
        for (index, line) in self.lines.iter().enumerate() {
            let known = history.interventions().len();
            Lesson::play(&mut history, std::slice::from_ref(&line.script))?;
            if !line.is_departure {
                faults.extend_from_slice(&history.interventions()[known..]);
            }
            let to = Position::of(&history);
            if !line.caption.is_empty() {
                let beats = beats::between(&history, subject, (from, to), false);
                let step = BeatStep::folding(&beats, [from, to], &line.caption);
                steps.push(step.ok_or_else(|| format!("'{}': this step shows nothing", line.script))?);
            }
            if !line.caption.is_empty() || index < self.premise {
                from = to;
            }
        }
        Ok(StoryRun { history, subject, hidden, steps, faults })
    }

    /// Checks that the harm occurs, and that the story's faults alone do not cause it.
    pub(crate) fn check(&self, lesson: &Lesson, card: usize) -> Result<(), String> {
        let run = self.run(lesson, card)?;
        let harm = Condition::parse(&self.condition, &run.history.names())?;
        if !run.history.holds(&harm) {
            return Err(format!("'{}' does not hold at the end of the story", self.condition));
        }
        let mut control = self.start(lesson, card, "")?;
        for fault in run.faults {
            control.run_to(fault.time, MAX_EVENTS_PER_LINE);
            control.act(fault.time.max(control.now()), fault.action).map_err(|error| error.to_string())?;
        }
        control.run_to(run.history.now(), MAX_EVENTS_PER_LINE);
        if control.holds(&harm) {
            return Err(format!("'{}' also holds without the story's rules and settings", self.condition));
        }
        Ok(())
    }
}
