//! The editor's list of a demonstration's pictures.

use super::step::{fields, section};
use crate::i18n::{Lang, tr};
use crate::screens::plan::controls::element_id;
use crate::screens::plan::own_question::OwnQuestion;
use crate::screens::plan::pictures::{indexes, rehearsed};
use crate::screens::plan::{PlanEditorMsg, Plans};
use crate::view::screens::Link;
use crate::widgets::{button, parent, text};
use kraftscope_messages::demonstration::Frame;
use kraftscope_messages::plan::OpenPlan;
use yew::prelude::*;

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
