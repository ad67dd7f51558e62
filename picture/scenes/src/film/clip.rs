//! A stretch of a run in one scene, as an article's figure shows it.
//!
//! The build draws the last frame of each beat, and the [keyframes](crate::keyframes) of the motion between them.

use crate::geometry::{Point, Rect};
use crate::keyframes::Footage;
use crate::storyboard::{BeatStep, Storyboard};
use crate::{
    Form, Item, Paint, Picture, RecordLabel, Shape, Snapshot, Stage, Viewer, belief, lag_history,
    motion_millis, svg,
};
use kraftscope_core::beats::{self, Beat, Position, Subject};
use kraftscope_core::history::History;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::time::Time;
use kraftscope_core::world::words::Names;
use kraftscope_words::caption::{self, Caption};
use kraftscope_words::packed::{pack, unpack};
use kraftscope_words::words::Words;
use kraftscope_words::{Lang, Sign};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The time between two frames of a motion, in milliseconds.
pub(crate) const FRAME_MILLIS: f64 = 20.0;
/// In a still figure, a box of this height is drawn at whole pixels.
const MIN_ROUNDED_HEIGHT: f64 = 12.0;

/// Everything that is needed to compute a [`Clip`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClipSource {
    /// The run as in a link, with its cursor at the clip's end.
    pub run: String,
    /// The scene: `partition orders-0`.
    pub scene: String,
    /// The words of the signs that the scene leaves out.
    hidden: Vec<String>,
    /// The event and the microsecond at which the clip starts.
    from: (u64, u64),
    /// The lines of a `beats` block. The clip ends at their key beat.
    #[serde(default)]
    beats: Vec<String>,
    /// The node whose point of view is shown: `broker-1`.
    #[serde(default)]
    viewpoint: Option<String>,
    /// The number that a lesson shows on each record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    record_label: Option<RecordLabel>,
}

impl ClipSource {
    /// The stretch from `from` to the cursor of `history`.
    pub fn new(history: &History, from: Position, subject: Subject, hidden: &[Sign]) -> ClipSource {
        ClipSource {
            run: pack(&history.to_text()),
            scene: subject.show(&history.names()),
            hidden: hidden.iter().map(|sign| sign.word().to_owned()).collect(),
            from: (from.event.0, from.time.0),
            beats: Vec::new(),
            viewpoint: None,
            record_label: None,
        }
    }

    /// The same stretch, folded by the lines of a `beats` block.
    pub fn with_beats(self, beats: Vec<String>) -> ClipSource {
        ClipSource { beats, ..self }
    }

    /// The same stretch from a node's point of view.
    pub fn with_viewpoint(self, node: Option<NodeId>) -> ClipSource {
        ClipSource { viewpoint: node.map(|node| node.to_string()), ..self }
    }

    /// The same stretch with a number on each record.
    pub fn with_record_label(self, record_label: Option<RecordLabel>) -> ClipSource {
        ClipSource { record_label, ..self }
    }

    /// Simulates the run and finds the clip's beats.
    pub fn open(&self) -> Result<Clip, String> {
        let text = unpack(&self.run).map_err(|error| error.to_string())?;
        let history = History::from_text(&text).map_err(|error| error.to_string())?;
        let names = history.names();
        let subject = Subject::parse(&self.scene, &names)?;
        let is_hidden = |sign: &Sign| self.hidden.iter().any(|word| word == sign.word());
        let from = Position { event: StepId(self.from.0), time: Time(self.from.1) };
        let to = Position::of(&history);
        let beats = beats::between(&history, subject, (from, to), false);
        let storyboard = Storyboard::new(&self.beats, &beats, to)?;
        let viewpoint = match &self.viewpoint {
            Some(name) if belief::supports(subject) => {
                Some(NodeId::parse(name).map_err(|_| format!("'{name}' is not a node"))?)
            }
            _ => None,
        };
        Ok(Clip {
            beats: storyboard.played().iter().map(|step| step.beat.clone()).collect(),
            steps: storyboard.played().to_vec(),
            viewpoint,
            lag: if let Subject::Group(group) = subject { lag_history(&history, group) } else { Vec::new() },
            hidden: Sign::ALL.iter().copied().filter(is_hidden).collect(),
            history,
            names,
            subject,
            ends: [from, to],
            record_label: self.record_label,
        })
    }
}

/// A stretch of a run that is ready to be drawn.
#[derive(Debug)]
pub struct Clip {
    /// The run.
    pub history: History,
    /// The beats of the stretch after folding, up to its key beat.
    pub beats: Vec<Beat>,
    /// Its start and its end.
    pub ends: [Position; 2],
    /// The node whose point of view is shown.
    pub viewpoint: Option<NodeId>,
    /// For each beat, its step of the storyboard.
    steps: Vec<BeatStep>,
    names: Names,
    subject: Subject,
    hidden: Vec<Sign>,
    record_label: Option<RecordLabel>,
    lag: Vec<(Time, u64)>,
}

impl Clip {
    /// The stage that draws this clip.
    pub fn stage(&self, lang: Lang, size: (f64, f64)) -> Stage<'_> {
        Stage {
            words: Words { lang, mode: self.history.genesis().mode, topics: &self.names },
            subject: self.subject,
            room: size,
            hidden: &self.hidden,
            viewer: Viewer { lag: &self.lag, ..Viewer::default() },
            marks: crate::Marks { record_label: self.record_label, ..Default::default() },
        }
    }

    /// The cluster at a position, without the marks of a beat. `cursor` is a copy of the run, which this moves.
    pub fn still(&self, cursor: &mut History, stage: &Stage<'_>, at: Position) -> Picture {
        cursor.seek(at.event);
        stage.still(&self.snapshot(cursor), at.time)
    }

    /// All frames of a beat, `FRAME_MILLIS` apart.
    pub fn motion(&self, stage: &Stage<'_>, beat: &Beat) -> Vec<Picture> {
        let count = (motion_millis(beat) / FRAME_MILLIS) as u32;
        let progress = (1..=count).map(|frame| f64::from(frame) / f64::from(count));
        self.sample(&mut self.history.clone(), stage, beat, progress)
    }

    /// The states of the cluster that the motion of each beat shows.
    pub fn footage(&self) -> Vec<Footage> {
        let mut cursor = self.history.clone();
        let footage = |step| Footage::of_step(&mut cursor, step, |cursor| self.snapshot(cursor));
        self.steps.iter().map(footage).map(|footage| footage.with_record_label(self.record_label)).collect()
    }

    /// The last frame of each beat.
    pub fn last_frames(&self, cursor: &mut History, stage: &Stage<'_>) -> Vec<Picture> {
        let last_frame = |beat| self.sample(cursor, stage, beat, std::iter::once(1.0));
        self.beats.iter().flat_map(last_frame).collect()
    }

    /// The caption of the beat with this index.
    pub fn caption(&self, stage: &Stage<'_>, index: usize) -> Caption {
        match &self.steps[index].caption {
            Some(text) => caption::authored(text),
            None => stage.caption(&self.beats[index]),
        }
    }

    fn sample(
        &self,
        cursor: &mut History,
        stage: &Stage<'_>,
        beat: &Beat,
        progress: impl Iterator<Item = f64>,
    ) -> Vec<Picture> {
        let snapshot = |cursor: &History| self.snapshot(cursor);
        match self.steps.iter().find(|step| step.beat == *beat) {
            Some(step) if !beat.is_lapse() => {
                let animation = Footage::of_step(cursor, step, snapshot).animate(stage);
                progress.map(|progress| animation.frame(progress)).collect()
            }
            _ => stage.sample_with(cursor, beat, progress, snapshot),
        }
    }

    fn snapshot(&self, cursor: &History) -> Snapshot {
        let seen =
            self.viewpoint.and_then(|node| Snapshot::seen_by(cursor, cursor.event(), node, self.subject));
        seen.unwrap_or_else(|| Snapshot::of(cursor.sim(), self.subject))
    }
}

/// The markup of an item in a still figure.
pub fn visible_markup(item: &Item) -> String {
    let mut item = visible(item);
    let whole = |at: Point| Point::new(at.x.round(), at.y.round());
    // Measured from their first shape, all figures and records of a kind have the same markup, which compresses well.
    if item.shapes.iter().filter(|shape| shape.opacity > 0.0).count() > 1 {
        let origin = item.shapes[0].form.origin();
        item.shift = whole(item.shift.by(origin.x, origin.y));
        item.shapes.iter_mut().for_each(|shape| shape.form.place(|at| at.by(-origin.x, -origin.y)));
    }
    // Only the small parts of a figure need fractions of a pixel.
    for shape in &mut item.shapes {
        match &mut shape.form {
            Form::Box(area, _) if area.h >= MIN_ROUNDED_HEIGHT => {
                *area = Rect::new(area.x.round(), area.y.round(), area.w.round(), area.h.round());
            }
            form @ (Form::Curve(_) | Form::Text { .. }) => form.place(whole),
            _ => {}
        }
    }
    svg::markup(&item)
}

/// An item without what a figure does not show: its owner, empty texts and unpainted boxes.
pub(crate) fn visible(item: &Item) -> Item {
    let is_visible = |shape: &Shape| match &shape.form {
        Form::Text { text, .. } => !text.is_empty(),
        _ => shape.fill != Paint::None || shape.stroke.0 != Paint::None,
    };
    let mut item = item.clone();
    item.owner = None;
    item.shapes.retain(is_visible);
    item
}

/// A frame as an SVG `viewBox`, and the numbers of its items in an [`Items`] table.
pub type Frame = (String, Vec<usize>);

/// The markup of the distinct items of some pictures. Consecutive frames share most of them.
#[derive(Debug, Default)]
pub struct Items(BTreeMap<String, usize>);

impl Items {
    /// Adds the items of a picture.
    pub fn frame(&mut self, picture: &Picture) -> Frame {
        let number = |item| self.number(visible_markup(item));
        (svg::view_box(picture), picture.painted().into_iter().map(number).collect())
    }

    /// Adds this markup if it is new, and returns its number.
    pub(crate) fn number(&mut self, markup: String) -> usize {
        let next = self.0.len();
        *self.0.entry(markup).or_insert(next)
    }

    /// The markup of all items, by number.
    pub fn into_list(self) -> Vec<String> {
        let mut list = vec![String::new(); self.0.len()];
        self.0.into_iter().for_each(|(markup, number)| list[number] = markup);
        list
    }
}
