//! The pictures of a demonstration as the lecturer has edited them: without the deleted ones, and with their questions.

use super::class::material;
use super::own_question::OwnQuestion;
use super::step::{element_id, fields, section};
use super::{PlanEditorMsg, Plans};
use crate::i18n::{Lang, tr};
use crate::screens::Link;
use crate::widgets::{button, parent, text};
use kraftscope_messages::demonstration::{CaptionPhrase, Demonstration, Frame};
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::{Field, PlanStep};
use yew::prelude::*;

/// One press of a presented demonstration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Press {
    /// The index of its picture, counting the deleted ones.
    pub(super) picture: usize,
    /// If it shows the picture's question, whether the right choice is marked.
    pub(super) is_revealed: Option<bool>,
}

fn rehearsed<'a>(open: &'a OpenPlan, step: &PlanStep) -> Option<&'a Demonstration> {
    material(open, step)?.demonstration.as_ref()
}

fn is_deleted(open: &OpenPlan, step: &PlanStep, picture: usize) -> bool {
    !open.annotations.get_at(&step.name, Some(picture), Field::Deleted).is_empty()
}

/// The indexes of the pictures that are left. A demonstration keeps at least one, even if its file deletes all.
pub(super) fn indexes(open: &OpenPlan, step: &PlanStep) -> Vec<usize> {
    let count = rehearsed(open, step).map_or(0, |shown| shown.frames.len());
    let left = Vec::from_iter((0..count).filter(|picture| !is_deleted(open, step, *picture)));
    if left.is_empty() { Vec::from_iter(count.checked_sub(1)) } else { left }
}

/// The step's demonstration, without the deleted pictures.
pub(super) fn kept(open: &OpenPlan, step: &PlanStep) -> Option<Demonstration> {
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

/// The editor's list of the pictures of the step with this index.
pub(super) fn view(plans: &Plans, open: &OpenPlan, index: usize, lang: Lang, link: &Link) -> Html {
    let step = &open.plan.steps[index];
    let Some(shown) = rehearsed(open, step) else { return Html::default() };
    let left = indexes(open, step);
    let item = |(picture, frame): (usize, &Frame)| {
        let is_kept = left.contains(&picture);
        let id = |what: &str| element_id(&format!("{what}-{}", picture + 1), step);
        let label = tr(lang, if is_kept { "plan.picture.delete" } else { "plan.picture.restore" });
        let toggle = link.on_click(PlanEditorMsg::TogglePicture(index, picture));
        let asked = OwnQuestion::of(open, step, Some(picture)).map(|asked| asked.question);
        let question = [
            text("summary", "", asked.unwrap_or_else(|| tr(lang, "plan.picture.ask"))),
            fields(open, index, Some(picture), lang, link),
        ];
        html! {
            <li data-skipped={(!is_kept).to_string()}>
                { text("span", "", frame.sentence()) }
                if left != [picture] { { button(&id("delete"), "small quiet", label, toggle) } }
                { section(plans, id("ask"), !is_kept, question.into_iter().collect(), link) }
            </li>
        }
    };
    let list = parent("ol", "plan-pictures", shown.frames.iter().enumerate().map(item).collect());
    [text("p", "caps", tr(lang, "plan.pictures")), list].into_iter().collect()
}
