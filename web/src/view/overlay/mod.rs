//! Overlays: the menu, palette, conditions, claims, shortcuts and share link. Escape or a click outside closes them.

mod claims;
mod course;
mod help;
mod menu;
mod more;
mod new_challenge;
mod palette;
mod share;
mod until;

pub use palette::{Entry, entries};

use super::props::Dispatcher;
use crate::i18n::{Lang, tr};
use crate::menu::Item;
use crate::model::{Overlay, PageMsg};
use crate::view::icon::icon;
use std::rc::Rc;
use yew::prelude::*;

/// Props of [`over`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub struct OverProps {
    pub lang: Lang,
    pub overlay: Overlay,
    /// The menu's items.
    pub items: Rc<Vec<Item>>,
    /// The name of the menu's target.
    pub subject: String,
    /// The menu starts with only its first few items.
    pub brief: bool,
    pub send: Dispatcher,
}

/// The open overlay.
pub fn over(props: &OverProps) -> Html {
    let OverProps { lang, overlay, items, subject, brief, send } = props.clone();
    match overlay {
        Overlay::Menu(_, at) | Overlay::Card(at) => {
            html! { <menu::Menu {lang} {at} {items} {subject} {brief} {send} /> }
        }
        Overlay::Palette => html! { <palette::Palette {lang} {send} /> },
        Overlay::Until => html! { <until::Until {lang} {send} /> },
        Overlay::More => more::more(lang, &send),
        Overlay::Claims => claims::claims(lang, &send),
        Overlay::Course => course::course(lang, &send),
        Overlay::Make => html! { <new_challenge::Make {lang} {send} /> },
        Overlay::Help => help::help(lang, &send),
        Overlay::Share(link) => share::share(lang, link, &send),
    }
}

/// A dialog in the centre of the page.
fn dialogue(lang: Lang, id: &'static str, title: String, send: &Dispatcher, body: Html) -> Html {
    html! {
        <div class="veil" onclick={send.on_click(PageMsg::Close)}>
            <section class="dialogue" role="dialog" aria-modal="true" aria-label={title.clone()} data-testid={id}
                onclick={|event: MouseEvent| event.stop_propagation()}>
                <div class="dialogue-head">
                    <h2>{ title }</h2>
                    <button class="button quiet icon" id="overlay-close" data-testid="overlay-close" aria-label={tr(lang, "close")}
                        onclick={send.on_click(PageMsg::Close)}>{ icon("close") }</button>
                </div>
                { body }
            </section>
        </div>
    }
}
