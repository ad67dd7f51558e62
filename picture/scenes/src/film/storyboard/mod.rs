//! A card's `beats` block, which names the beat that makes the card's point and folds familiar beats into single steps.
//!
//! A storyboard only changes how a run is shown. A folded step is an ordinary [`Beat`] that starts earlier, and whose
//! picture first catches up with the beats that it skips.

mod migrate;
mod name;

pub use name::BeatName;

use kraftscope_core::beats::{Beat, Kind, Position};
use kraftscope_core::time::Span;
use migrate::names_absent_controller;
use std::ops::RangeInclusive;

/// The longest uneventful end of a script that counts as part of the key beat. Scripts run on for a moment so that
/// every node learns the result.
const MAX_SETTLING: Span = Span::millis(2000);

/// The steps in which a card or a figure shows its beats.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Storyboard {
    /// The steps in order, including those after the key beat.
    pub steps: Vec<BeatStep>,
    /// The index of the step on which the picture rests.
    pub key: Option<usize>,
}

/// One beat, or several that are folded into the last of them.
#[derive(Clone, Debug, PartialEq)]
pub struct BeatStep {
    /// What to draw.
    pub beat: Beat,
    /// The author's caption, which replaces the beat's own.
    pub caption: Option<String>,
    /// The indices of the original beats.
    pub covers: RangeInclusive<usize>,
    /// Where the last of several folded beats starts.
    pub last_start: Option<Position>,
}

impl BeatStep {
    /// One step for all of these beats, which lie between two positions. It shows the last of them that is not a wait.
    pub fn folding(beats: &[Beat], [from, to]: [Position; 2], caption: &str) -> Option<BeatStep> {
        let shown = beats.iter().rfind(|beat| !beat.is_lapse()).or(beats.last())?;
        Some(BeatStep {
            beat: Beat { from, to, ..shown.clone() },
            caption: Some(caption.to_owned()),
            covers: 0..=beats.len() - 1,
            last_start: (shown.from > from).then_some(shown.from),
        })
    }
}

/// A line of a `beats` block.
#[derive(Clone, Copy, Debug)]
pub struct Direction<'a> {
    role: Role,
    /// The beat that is drawn.
    beat: BeatName,
    caption: Option<&'a str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    Key,
    FoldFrom(BeatName),
    Caption,
}

impl Storyboard {
    /// Applies the lines of a `beats` block to the beats of a stretch that ends at `end`. Without lines, each beat is a
    /// step. The error identifies the line.
    pub fn new(lines: &[String], beats: &[Beat], end: Position) -> Result<Storyboard, String> {
        let single = |index: usize| BeatStep {
            beat: beats[index].clone(),
            caption: None,
            covers: index..=index,
            last_start: None,
        };
        let mut storyboard = Storyboard { steps: (0..beats.len()).map(single).collect(), key: None };
        let is_outdated = names_absent_controller(lines, beats);
        // Folding changes the indices of steps, so it comes first.
        for folds in [true, false] {
            for line in lines {
                let mut direction = Direction::parse(line)?;
                if is_outdated && direction.names().iter().any(|name| name.find(beats).is_err()) {
                    if direction.role != Role::Key {
                        continue;
                    }
                    direction.beat = BeatName::of(beats, beats.len() - 1);
                }
                if matches!(direction.role, Role::FoldFrom(_)) == folds {
                    storyboard.apply(direction, beats).map_err(|error| format!("'{line}': {error}"))?;
                }
            }
        }
        storyboard.settle(end);
        Ok(storyboard)
    }

    /// The step on which the picture rests.
    pub fn key_step(&self) -> Option<&BeatStep> {
        self.steps.get(self.key?)
    }

    /// The steps up to and including the key beat, or all steps if there is none.
    pub fn played(&self) -> &[BeatStep] {
        self.key.map_or(&self.steps, |key| &self.steps[..=key])
    }

    fn apply(&mut self, direction: Direction<'_>, beats: &[Beat]) -> Result<(), String> {
        let mut index = self.step_of(direction.beat, beats)?;
        match direction.role {
            Role::Key if self.key.is_some() => return Err("a card has only one key beat".into()),
            Role::Key => self.key = Some(index),
            Role::FoldFrom(first) => {
                let first = self.step_of(first, beats)?;
                self.fold(first, index)?;
                index = first;
            }
            Role::Caption => {}
        }
        if let Some(caption) = direction.caption {
            self.steps[index].caption = Some(caption.to_owned());
        }
        Ok(())
    }

    /// The index of the step that draws this beat.
    fn step_of(&self, name: BeatName, beats: &[Beat]) -> Result<usize, String> {
        let index = name.find(beats)?;
        let step = self.steps.iter().position(|step| *step.covers.end() == index);
        step.ok_or_else(|| format!("'{name}' is inside a fold, which shows only its last beat"))
    }

    fn fold(&mut self, first: usize, last: usize) -> Result<(), String> {
        if first > last {
            return Err("these beats happen in the opposite order".into());
        }
        if self.steps[first..=last].iter().any(|step| step.covers.start() < step.covers.end()) {
            return Err("this fold overlaps another".into());
        }
        self.steps[last].last_start = (first < last).then_some(self.steps[last].beat.from);
        self.steps[last].beat.from = self.steps[first].beat.from;
        self.steps[last].covers = *self.steps[first].covers.start()..=*self.steps[last].covers.end();
        self.steps.drain(first..last);
        Ok(())
    }

    /// Extends the key beat to `end` if nothing else happens in the short time until then.
    fn settle(&mut self, end: Position) {
        let Some(key) = self.key else { return };
        let is_quiet = self.steps[key + 1..].iter().all(|step| step.beat.kind == Kind::Idle);
        let beat = &mut self.steps[key].beat;
        if is_quiet && end.time.since(beat.to.time) <= MAX_SETTLING {
            beat.to = end;
            self.steps.truncate(key + 1);
        }
    }
}

impl<'a> Direction<'a> {
    /// The first and the last beat that it covers.
    const fn names(self) -> [BeatName; 2] {
        match self.role {
            Role::FoldFrom(first) => [first, self.beat],
            Role::Key | Role::Caption => [self.beat; 2],
        }
    }

    /// Parses the line. The error says what was expected.
    pub fn parse(line: &'a str) -> Result<Direction<'a>, String> {
        let (command, caption) = match line.split_once(" :: ") {
            Some((command, caption)) => (command, Some(caption.trim())),
            None => (line, None),
        };
        let (keyword, names) = command.split_once(' ').unwrap_or_default();
        let (role, beat) = match (keyword, names.split_once(" to ")) {
            ("key", None) => (Role::Key, names),
            ("fold", Some((first, last))) => (Role::FoldFrom(BeatName::parse(first)?), last),
            ("caption", None) if caption.is_some() => (Role::Caption, names),
            _ => return Err("expected 'key BEAT', 'fold BEAT to BEAT' or 'caption BEAT :: text'".into()),
        };
        Ok(Direction { role, beat: BeatName::parse(beat)?, caption })
    }
}

/// Whether a line belongs in a `beats` block.
pub fn is_direction(line: &str) -> bool {
    matches!(line.split_once(' '), Some(("key" | "fold" | "caption", _)))
}
