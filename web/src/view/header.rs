//! The header, which is the same everywhere: the logo, the four sections, search, the language and the page's menu.

use super::overlay::popup_button;
use super::props::Dispatcher;
use super::transport::Clock;
use crate::address::Place;
use crate::i18n::{Lang, tr};
use crate::model::navigation::Section;
use crate::model::{Model, Overlay, PageMsg, Popup};
use crate::screens::Screens;
use crate::view::screens::{grading, homework};
use crate::widgets::icon::icon;
use crate::widgets::memo::memo;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq)]
struct HeaderProps {
    lang: Lang,
    section: Option<Section>,
    /// The title of the open lesson.
    title: String,
    /// The clock is here if there is no playback bar for it.
    has_clock: bool,
    /// The way back to homework or grading.
    back_link: Html,
    send: Dispatcher,
}

/// The header.
pub(crate) fn header(model: &Model, screens: &Screens, send: &Dispatcher) -> Html {
    let is_staged = model.page.is_none();
    let card = if is_staged { model.profile().card } else { None };
    let back_link = [
        homework::list_button(&screens.homework, model, send),
        grading::back_button(&screens.grading, model.lang, send),
    ];
    let props = HeaderProps {
        lang: model.lang,
        section: model.section(),
        title: card.map(|(lesson, _)| lesson.title.clone()).unwrap_or_default(),
        has_clock: is_staged
            && (model.is_quiet() || model.profile().has_header_clock)
            && !model.hidden().contains(&kraftscope_words::Sign::Internals),
        back_link: back_link.into_iter().collect(),
        send: send.clone(),
    };
    memo(bar, props)
}

fn bar(HeaderProps { lang, section, title, has_clock, back_link, send }: &HeaderProps) -> Html {
    let lang = *lang;
    let brand = html! { <><span class="brand-mark" aria-hidden="true" /><span class="brand-name">{ "kraftscope" }</span></> };
    let link = |(of, name, place): (Section, &str, Place)| {
        send.to(
            place,
            &format!("nav-{name}"),
            "nav-link",
            Some(of) == *section,
            tr(lang, &format!("nav.{name}")).into(),
        )
    };
    html! {
        <header class="header">
            <h1 title={tr(lang, "nav.home")}>{ send.to(Place::Home, "home", "brand", false, brand) }</h1>
            <nav class="nav" aria-label={tr(lang, "nav.label")}>{ for Section::ALL.map(link) }</nav>
            <span class="header-title">{ title }</span>
            if *has_clock { <Clock send={send.clone()} /> }
            { back_link.clone() }
            <button class="button search" data-testid="open-search" aria-label={tr(lang, "nav.search")} onclick={send.on_click(PageMsg::Open(Overlay::Search))}>
                { icon("search") }<span class="wide">{ tr(lang, "nav.search") }</span><kbd class="wide" aria-hidden="true">{ "/" }</kbd>
            </button>
            { popup_button(Popup::Lang, "language-menu", "quiet", format!("{}: {}", tr(lang, "header.language"), lang.own_name()), html! { <>{ icon("language") }<span class="wide">{ lang.own_name() }</span></> }, send) }
            { popup_button(Popup::More, "more-open", "quiet icon", tr(lang, "header.more"), icon("more"), send) }
        </header>
    }
}
