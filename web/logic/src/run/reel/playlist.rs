//! Prepared steps, which play in the place of the beats that the reel would search for.
//!
//! A playlist is plain data: an activity builds it, and the model plays it. The current step is not stored. It follows
//! from what is on the screen, so any seek keeps it right.

use crate::i18n::caption::{self, Caption};
use kraftscope_core::beats::{Beat, Position, Subject};
use kraftscope_core::history::Intervention;
use kraftscope_core::id::StepId;
use kraftscope_scenes::Hit;
use kraftscope_scenes::storyboard::BeatStep;

/// The steps in which a run is shown.
#[derive(Clone, Debug, Default)]
pub struct Playlist {
    /// Where stepping back ends.
    pub start: Position,
    /// The steps, in the order of the run.
    pub steps: Vec<Step>,
    /// The index of the step on which the picture rests. Later steps do not play.
    pub key: Option<usize>,
    /// The script that the steps describe, if the user can leave it. Elsewhere the reel finds the beats.
    pub script: Option<Script>,
    /// Unfolded beats that play before the next step. Playback pauses after the last of them.
    pub detail: Vec<Step>,
    /// How long the picture before the first step stays, in milliseconds.
    pub opening_hold: Option<f64>,
    /// Even a caption that states a result appears before its motion.
    pub has_captions_first: bool,
    /// Playback goes on after the last step, because the activity then provides another playlist.
    pub is_continued: bool,
}

/// The part of a run to which a playlist applies.
#[derive(Clone, Debug)]
pub struct Script {
    /// Its scene.
    pub subject: Subject,
    /// Its actions.
    pub interventions: Vec<Intervention>,
    /// The last event that plays.
    pub end: StepId,
    /// The user's own attempt follows it, so the playlist applies only until playback has finished.
    pub precedes_attempt: bool,
}

/// What one press shows.
#[derive(Clone, Debug)]
pub struct Step {
    /// Its picture.
    pub content: Content,
    /// It replaces the beat's own caption.
    pub caption: Option<Caption>,
    /// How long its last frame stays, in milliseconds, if that is not up to its beat.
    pub hold: Option<f64>,
    /// What the picture frames.
    pub marks: Vec<Hit>,
}

/// The picture of a step.
#[derive(Clone, Debug)]
pub enum Content {
    /// A motion.
    Beat {
        /// What to draw.
        beat: Box<Beat>,
        /// Where the last of several folded beats starts.
        last_start: Option<Position>,
    },
    /// The run at this position, without a motion.
    Still(Position),
}

impl Playlist {
    /// The steps up to and including the key step.
    pub fn played(&self) -> &[Step] {
        self.key.map_or(&self.steps, |key| &self.steps[..=key])
    }

    /// The step that shows this beat.
    pub fn step_of(&self, beat: &Beat) -> Option<&Step> {
        self.steps.iter().find(|step| step.beat() == Some(beat))
    }
}

impl Step {
    /// A beat with its own caption and hold.
    pub fn of(beat: Beat, last_start: Option<Position>) -> Step {
        let content = Content::Beat { beat: Box::new(beat), last_start };
        Step { content, caption: None, hold: None, marks: Vec::new() }
    }

    /// Its beat, unless it is a still picture.
    pub fn beat(&self) -> Option<&Beat> {
        match &self.content {
            Content::Beat { beat, .. } => Some(beat),
            Content::Still(_) => None,
        }
    }

    /// The position of its last frame.
    pub fn end(&self) -> Position {
        match &self.content {
            Content::Beat { beat, .. } => beat.to,
            Content::Still(at) => *at,
        }
    }

    /// Whether a picture at this position shows it or something later.
    pub(crate) fn has_begun(&self, at: Position) -> bool {
        match &self.content {
            Content::Beat { beat, .. } => beat.from < at,
            Content::Still(own) => *own <= at,
        }
    }
}

impl From<BeatStep> for Step {
    fn from(step: BeatStep) -> Step {
        let caption = step.caption.as_deref().map(caption::authored);
        Step { caption, ..Step::of(step.beat, step.last_start) }
    }
}
