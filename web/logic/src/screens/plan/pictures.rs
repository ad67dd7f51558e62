//! The pictures of a demonstration as the lecturer has edited them: without the deleted ones, and with their questions.

use super::class::material;
use super::own_question::OwnQuestion;
use kraftscope_messages::demonstration::{CaptionPhrase, Demonstration, Frame};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::{Field, PlanStep};

/// One press of a presented demonstration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Press {
    /// The index of its picture, counting the deleted ones.
    pub(super) picture: usize,
    /// If it shows the picture's question, whether the right choice is marked.
    pub(super) is_revealed: Option<bool>,
}

pub fn rehearsed<'a>(open: &'a OpenPlan, step: &PlanStep) -> Option<&'a Demonstration> {
    material(open, step)?.demonstration.as_ref()
}

fn is_deleted(open: &OpenPlan, step: &PlanStep, picture: usize) -> bool {
    !open.annotations.get_at(&step.name, Some(picture), Field::Deleted).is_empty()
}

/// The indexes of the pictures that are left. A demonstration keeps at least one, even if its file deletes all.
pub fn indexes(open: &OpenPlan, step: &PlanStep) -> Vec<usize> {
    let count = rehearsed(open, step).map_or(0, |shown| shown.frames.len());
    let left = Vec::from_iter((0..count).filter(|picture| !is_deleted(open, step, *picture)));
    if left.is_empty() { Vec::from_iter(count.checked_sub(1)) } else { left }
}

/// The step's demonstration, without the deleted pictures.
pub fn kept(open: &OpenPlan, step: &PlanStep) -> Option<Demonstration> {
    let shown = rehearsed(open, step)?;
    Some(with_frames(
        shown,
        indexes(open, step).into_iter().map(|index| shown.frames[index].clone()).collect(),
    ))
}

pub(super) fn presses(open: &OpenPlan, step: &PlanStep) -> Vec<Press> {
    let mut presses = Vec::new();
    for picture in indexes(open, step) {
        presses.push(Press { picture, is_revealed: None });
        let asked = OwnQuestion::of(open, step, Some(picture));
        let stages = asked.iter().flat_map(OwnQuestion::stages);
        presses.extend(stages.map(|is_revealed| Press { picture, is_revealed: Some(*is_revealed) }));
    }
    presses
}

/// The demonstration with a frame for each of its [`presses`]. The picture is still while its question is asked.
pub(super) fn presented(open: &OpenPlan, step: &PlanStep) -> Option<Demonstration> {
    let shown = rehearsed(open, step)?;
    let frame = |Press { picture, is_revealed }| {
        let frame = shown.frames[picture].clone();
        match is_revealed.and(OwnQuestion::of(open, step, Some(picture))) {
            Some(asked) => {
                let phrases = vec![CaptionPhrase::plain(asked.question)];
                Frame { beat: None, phrases, reason: String::new(), ..frame }
            }
            None => frame,
        }
    };
    Some(with_frames(shown, presses(open, step).into_iter().map(frame).collect()))
}

fn with_frames(shown: &Demonstration, frames: Vec<Frame>) -> Demonstration {
    Demonstration { title: shown.title.clone(), runs: shown.runs.clone(), frames }
}
