//! The sidebar: the current challenge, the open claim, or the cluster configuration.

use super::props::Dispatcher;
use crate::i18n::tr;
use crate::model::{Model, PageMsg};
use crate::screens::setup::Setup;
use crate::view::activities;
use crate::view::screens::setup;
use crate::widgets::icon::icon;
use yew::prelude::*;

/// The panel, if it is open.
pub(crate) fn sidebar(model: &Model, setup: &Setup, send: &Dispatcher) -> Html {
    if !model.shows_left() {
        return Html::default();
    }
    let lang = model.lang;
    let card = activities::challenge::card(model, send).or_else(|| activities::claim::card(model, send));
    let content = card.unwrap_or_else(|| setup::view(setup, model, send));
    html! {
        <aside class="side left" data-testid="left" aria-label={tr(lang, "left.label")}>
            <button class="button quiet icon side-close" aria-label={tr(lang, "close")} onclick={send.on_click(PageMsg::ToggleLeft)}>{ icon("close") }</button>
            { content }
        </aside>
    }
}
