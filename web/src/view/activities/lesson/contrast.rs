//! The second picture of a concluded card.

use crate::activities::lesson::contrast::shown;
use crate::i18n::tr;
use crate::model::Model;
use crate::view::caption::sentence;
use crate::view::props::Dispatcher;
use crate::view::scene::{Scene, SceneProps};
use crate::view::staging::scene;
use crate::widgets::prose::runs;
use yew::prelude::*;

/// The title of the card's own picture, and the other picture.
pub(crate) fn pane(model: &Model, send: &Dispatcher) -> Option<Html> {
    let contrast = shown(model)?;
    let other = SceneProps {
        names: contrast.names.clone(),
        is_inert: true,
        selected: None,
        decision: None,
        causes: Vec::new(),
        withholds_losses: false,
        hides_routine: true,
        hides_countdowns: true,
        ..scene(model, &model.session, send.store().beside_frames.clone(), Callback::noop())
    };
    let own_title = if contrast.is_setting { "lesson.contrast.settings" } else { "lesson.contrast.kafka" };
    let title = contrast.title.clone().unwrap_or_else(|| tr(model.lang, "lesson.contrast.chosen"));
    // The card keeps this caption for a phone and for a screen reader.
    let own_result = if model.rests_on_key_beat() { model.shown_caption() } else { None };
    Some(html! {
        <>
            <p class="contrast-own">{ tr(model.lang, own_title) }</p>
            if let Some(caption) = own_result { <p class="contrast-result is-own" aria-hidden="true">{ sentence(&caption) }</p> }
            <aside class="contrast" data-testid="contrast" aria-label={title.clone()}>
                <p class="contrast-title">{ title }</p>
                <div class="cmp-stage"><Scene ..other /></div>
                <p class="contrast-result">{ runs(&contrast.result) }</p>
            </aside>
        </>
    })
}
