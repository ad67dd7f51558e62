//! Overlays: menus, search, conditions, shortcuts and sharing. Escape or a click outside closes them.

mod branches;
mod copy;
mod help;
mod menu;
mod own_record;
mod popup;
mod share;
mod stored_field;
mod until;

pub(crate) use branches::{branch_button, branch_label};
pub(crate) use popup::popup_button;

use super::props::Dispatcher;
use crate::i18n::Lang;
use crate::model::{Model, Overlay, PageMsg};
use crate::screens::Screens;
use crate::view::activities::challenge::authoring;
use crate::view::screens::{audience, backup, import, search, whiteboard};
use crate::widgets::dialog;
use crate::widgets::memo::memo;
use yew::prelude::*;

/// The open overlay.
pub(crate) fn over(model: &Model, screens: &Screens, send: &Dispatcher) -> Html {
    let (Some(overlay), lang, send) = (model.overlay.clone(), model.lang, send.clone()) else {
        return Html::default();
    };
    match overlay {
        Overlay::Menu(target, at) => {
            html! { <menu::Menu {lang} {at} menu={crate::input::menu::of(target, model)} {send} /> }
        }
        Overlay::Card(at) => {
            html! { <menu::Menu {lang} {at} menu={crate::input::menu::of_card(model)} {send} /> }
        }
        Overlay::Popup(which, at) => popup::popup(which, at, model, screens, &send),
        Overlay::Search => search::dialog(&screens.search, lang, &send),
        Overlay::Until => html! { <until::Until {lang} {send} /> },
        Overlay::OwnRecord(producer) => html! { <own_record::OwnRecord {lang} {producer} {send} /> },
        Overlay::Import => import::view(&screens.import, lang, &send),
        Overlay::Backup => backup::view(&screens.backup, model, &send),
        Overlay::Code => audience::code_view(&screens.audience, lang, &send),
        Overlay::Hands => audience::hands_view(&screens.audience, lang, &send),
        Overlay::Make => authoring::view(&screens.challenge_draft, model, &send),
        Overlay::WhatIfs => crate::view::activities::what_if::list(model, &send),
        Overlay::Help => help::help(lang, &send),
        Overlay::Copy(text) => copy::by_hand(lang, text, &send),
        Overlay::Share(link) if model.shows_whiteboard() => {
            whiteboard::share_view(&screens.whiteboard, link.as_deref(), model, &send)
        }
        // Rendering it again would reset its options.
        Overlay::Share(link) => memo(
            |(lang, link, is_copied, send)| share::share(*lang, link.clone(), *is_copied, send),
            (lang, link, model.is_link_copied, send),
        ),
    }
}

/// A dialog in the centre of the page.
pub(crate) fn dialogue(lang: Lang, id: &'static str, title: String, send: &Dispatcher, body: Html) -> Html {
    dialog(lang, id, title, send.on_click(PageMsg::Close), body)
}
