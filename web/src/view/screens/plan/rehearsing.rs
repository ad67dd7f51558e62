//! The controls that the sandbox and its presentation get while the lecturer rehearses a step.

use crate::address::Page;
use crate::i18n::tr;
use crate::model::{Model, PageMsg};
use crate::screens::plan::{PlanEditorMsg, Plans};
use crate::view::screens::Link;
use crate::widgets::{button, count, tagged, text};
use yew::prelude::*;

/// The bar above the sandbox.
pub(crate) fn rehearsal_bar(plans: &Plans, model: &Model, link: &Link) -> Html {
    if !plans.memory.is_rehearsing || model.is_guided() {
        return Html::default();
    }
    let lang = model.lang;
    let mut parts = Vec::new();
    if !model.is_comparing() {
        parts.push(text("span", "", count(lang, "plan.rehearse.status", plans.rehearsal.frames().len())));
        parts.push(button(
            "rehearsal-again",
            "small",
            tr(lang, "plan.rehearse.again"),
            link.on_click(PlanEditorMsg::Rehearse),
        ));
    }
    let back = PageMsg::Show(Page::Plan(plans.latest_address()));
    parts.push(button("rehearsal-back", "small", tr(lang, "plan.rehearse.back"), link.on_click(back)));
    parts.push(rehearsal_button(plans, model, link));
    tagged("div", "row plan-rehearsal", "rehearsal", parts.into_iter().collect())
}

/// The button that ends the rehearsal.
pub(crate) fn rehearsal_button(plans: &Plans, model: &Model, link: &Link) -> Html {
    if !plans.memory.is_rehearsing {
        return Html::default();
    }
    let look = if model.presentation.is_on { "" } else { "small primary" };
    button("rehearsal-add", look, tr(model.lang, "plan.add.shown"), link.on_click(PlanEditorMsg::AddShown))
}
