//! The states of the cluster that the frames of a beat show.

use super::{Motion, SAMPLE_MILLIS};
use crate::clip::Items;
use crate::storyboard::BeatStep;
use crate::{Animation, RecordLabel, Snapshot, Stage, motion_millis, time_at};
use kraftscope_core::beats::Beat;
use kraftscope_core::history::History;

/// A beat that has been simulated, and can be drawn in any size and language.
#[derive(Clone, Debug)]
pub struct Footage {
    /// The beat.
    pub beat: Beat,
    /// The cluster before and after the beat or, if only time passes, at every sample.
    snapshots: Vec<Snapshot>,
    /// The cluster at the start of a folded step, whose snapshots belong to its last beat.
    origin: Option<Snapshot>,
    /// The number that the keyframes show on each record.
    record_label: Option<RecordLabel>,
}

impl Footage {
    /// Replays a beat of `history`, and leaves the cursor at its end. `snapshot` decides how the cluster is seen.
    pub(crate) fn of(history: &mut History, beat: Beat, snapshot: impl Fn(&History) -> Snapshot) -> Footage {
        history.seek(beat.from.event);
        let mut snapshots = vec![snapshot(history)];
        if beat.is_lapse() {
            for progress in samples(&beat).skip(1) {
                let before = history.event();
                let time = time_at(&beat, progress);
                while history.event() < beat.to.event && history.next_due().is_some_and(|due| due <= time) {
                    history.step();
                }
                let is_unchanged = history.event() == before;
                snapshots.push(if is_unchanged {
                    snapshots[snapshots.len() - 1].clone()
                } else {
                    snapshot(history)
                });
            }
        }
        history.seek(beat.to.event);
        if !beat.is_lapse() {
            snapshots.push(snapshot(history));
        }
        Footage { beat, snapshots, origin: None, record_label: None }
    }

    /// The same for a step of a storyboard, which may be several folded beats.
    pub(crate) fn of_step(
        history: &mut History,
        step: &BeatStep,
        snapshot: impl Fn(&History) -> Snapshot,
    ) -> Footage {
        let mut footage = Footage::of(history, step.beat.clone(), &snapshot);
        if let Some(last_start) = step.last_start
            && !step.beat.is_lapse()
        {
            history.seek(last_start.event);
            footage.origin = Some(std::mem::replace(&mut footage.snapshots[0], snapshot(history)));
            history.seek(step.beat.to.event);
        }
        footage
    }

    /// Shows this number on each record of the keyframes.
    pub(crate) fn with_record_label(self, record_label: Option<RecordLabel>) -> Footage {
        Footage { record_label, ..self }
    }

    /// The animation of a beat in which something happens.
    pub(crate) fn animate(&self, stage: &Stage<'_>) -> Animation {
        match &self.origin {
            Some(origin) => stage.animate_folded(&self.beat, origin, &self.snapshots[0], self.end()),
            None => stage.animate(&self.beat, &self.snapshots[0], self.end()),
        }
    }

    /// The cluster at the beat's end.
    pub fn end(&self) -> &Snapshot {
        &self.snapshots[self.snapshots.len() - 1]
    }

    /// The beat's keyframes on this stage. Their markup is added to `items`.
    pub fn motion(&self, stage: &Stage<'_>, items: &mut Items) -> Motion {
        let stage =
            &Stage { marks: crate::Marks { record_label: self.record_label, ..stage.marks }, ..*stage };
        let beat = &self.beat;
        if beat.is_lapse() {
            let frames = samples(beat).zip(&self.snapshots);
            return Motion::of(frames.map(|(progress, now)| stage.lapse(beat, now, progress)), items);
        }
        let animation = self.animate(stage);
        Motion::of(samples(beat).map(|progress| animation.frame(progress)), items)
    }
}

/// The progress at each sample of a beat, from 0 to 1.
fn samples(beat: &Beat) -> impl Iterator<Item = f64> + use<> {
    let last = (motion_millis(beat) / SAMPLE_MILLIS).round() as u32;
    (0..=last).map(move |sample| f64::from(sample) / f64::from(last))
}
