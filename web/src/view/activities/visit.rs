//! The form of a result on the stage, and the strip below a visit.

use crate::activities::visit::{CAPTION, Visit, VisitState};
use crate::i18n::tr;
use crate::model::result::FORM;
use crate::model::{Model, PageMsg};
use crate::run::report::Form;
use crate::run::variant::bars::GrowingChart;
use crate::view::caption::{Controls, caption, controls};
use crate::view::chart::ChartView;
use crate::view::journey::journey;
use crate::view::props::Dispatcher;
use crate::widgets::button;
use kraftscope_scenes::chart::Part;
use yew::prelude::*;

/// A form that fills the stage. A click on one of its parts visits it.
pub(crate) fn form(Form { chart, destinations, .. }: Form, model: &Model, send: &Dispatcher) -> Html {
    let frames = send.store().frames.clone();
    let clickable = Some(Vec::from_iter(destinations.keys().copied()));
    let send = send.clone();
    let on = Callback::from(move |part: Part| {
        if let Some(destination) = destinations.get(&part) {
            send.now(Visit(destination.clone()));
        }
    });
    let chart = GrowingChart { chart, periods: Vec::new() };
    html! {
        <section key={FORM} class="stage cmp-result" id={FORM} data-testid={FORM} tabindex="-1" aria-label={tr(model.lang, "compare.result")}>
            <ChartView {chart} time={model.player.time()} {frames} is_projected={model.presentation.is_on}
                {on} {clickable} />
        </section>
    }
}

/// The record's journey, the playback buttons, the caption and the way back.
pub(crate) fn strip(model: &Model, state: &VisitState, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let enabled = [!model.is_at_start(), true, !model.is_at_end()];
    html! {
        <>
            { journey(model, send) }
            <div class="narration override-strip visit-strip" data-testid="visit">
                { controls(lang, Controls { playing: model.playback.is_playing(), enabled }, send) }
                <div class="narration-words" id={CAPTION} tabindex="0" role="group" aria-label={tr(lang, "stage.caption")}>
                    if let Some(name) = &state.variant { <b class="visit-variant">{ name }</b> }
                    { caption(&crate::activities::visit::caption(model, state)) }
                </div>
                <div class="turn">{ button("visit-return", "primary", tr(lang, "result.return"), send.on_click(PageMsg::Return)) }</div>
            </div>
        </>
    }
}
