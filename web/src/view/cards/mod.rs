//! The cards that explain the picture. They have a column beside the stage, or a sheet below a narrow one.

mod belief;
mod check;
mod message;
mod source;
pub mod why;

use super::props::Dispatcher;
use crate::i18n::{Lang, tr};
use crate::model::Model;
use crate::model::why::COLUMN;
use crate::widgets::icon::icon;
use yew::prelude::*;

/// A card, or `None` while it is closed.
type Card = fn(&Model, &Dispatcher) -> Option<Html>;

/// The cards from top to bottom.
const CARDS: &[Card] = &[message::card, belief::card, why::card];

/// The stage with the open cards.
pub(crate) fn beside(stage: Html, model: &Model, send: &Dispatcher) -> Html {
    let cards: Vec<Html> = CARDS.iter().filter_map(|card| card(model, send)).collect();
    html! {
        <div class="stage-row">
            { stage }
            if !cards.is_empty() {
                <div class="explainers" id={COLUMN} data-testid="cards">{ for cards }</div>
            }
        </div>
    }
}

/// A card's box, with its title and its close button. `id` is its element id and its test id.
pub(crate) fn frame(
    id: &'static str,
    lang: Lang,
    title: &str,
    close: Callback<MouseEvent>,
    body: Html,
) -> Html {
    html! {
        <section key={id} {id} class="explainer" data-testid={id} aria-label={title.to_owned()} tabindex="-1">
            <header>
                <h2 data-testid={format!("{id}-title")}>{ title }</h2>
                <button class="button quiet icon" data-testid={format!("{id}-close")} aria-label={tr(lang, "close")} onclick={close}>
                    { icon("close") }
                </button>
            </header>
            { body }
        </section>
    }
}
