//! The minimal shell for the first screen and lessons: a slim header, the scene, and one strip below it.

use super::caption::{Controls, caption, controls};
use super::homework::homework;
use super::icon::icon;
use super::moment::notice_bar;
use super::props::Dispatcher;
use super::transport::Clock;
use crate::i18n::{t, tr};
use crate::model::{ActMsg, LessonMsg, Model, Overlay, PageMsg};
use kraftscope_core::node::Loss;
use kraftscope_core::sim::action::Action;
use kraftscope_core::view::Health;
use kraftscope_tutorials::CHAPTERS;
use yew::prelude::*;

/// The header. Everything else is behind its last button.
pub fn header(model: &Model, send: &Dispatcher) -> Html {
    let (lang, other) = (model.lang, model.lang.next());
    let lesson = model.activity().lesson().map(|lesson_state| {
        let number = CHAPTERS.iter().position(|chapter| chapter == lesson_state.chapter);
        number.map_or_else(
            || lesson_state.lesson.title.clone(),
            |number| format!("{} · {}", number + 1, lesson_state.lesson.title),
        )
    });
    let exercise = model.activity().exercise();
    let title = lesson
        .or_else(|| exercise.map(|it| tr(lang, if it.is_lab() { "labs.title" } else { "oncall.title" })));
    let title = if model.shows_checklist() { Some(tr(lang, "homework")) } else { title };
    html! {
        <header class="header is-quiet">
            <h1 class="brand"><span class="brand-mark" aria-hidden="true" /><span class="brand-name">{ "kraftscope" }</span></h1>
            <span class="header-title">{ for title }</span>
            if exercise.is_none_or(|it| it.is_lab() && !it.covered) { <Clock send={send.clone()} /> }
            if model.homework_item().is_some() {
                { homework(model, send) }
            } else {
                <button class="button quiet" data-testid="course-open" onclick={send.on_click(PageMsg::Open(Overlay::Course))}>{ tr(lang, "lesson.course") }</button>
            }
            <button class="button quiet" data-testid="language" lang={other.tag()} title={tr(lang, "header.language")}
                onclick={send.on_click(PageMsg::SetLang(other))}>{ other.own_name() }</button>
            <button class="button quiet icon" data-testid="more-open" title={tr(lang, "header.more")} aria-label={tr(lang, "header.more")}
                onclick={send.on_click(PageMsg::Open(Overlay::More))}>{ icon("more") }</button>
        </header>
    }
}

/// The list of a homework, with the open dialog `over` it.
pub fn checklist(model: &Model, over: Html, send: &Dispatcher) -> Html {
    html! {
        <div class="app">
            { header(model, send) }
            <main class="places">{ homework(model, send) }</main>
            if let Some(notice) = model.notice.clone() { <footer class="bottom">{ notice_bar(model.lang, notice, send) }</footer> }
            { over }
        </div>
    }
}

/// The line that introduces the page.
pub fn intro(model: &Model) -> Html {
    html! { <p class="intro"><b>{ tr(model.lang, "welcome.title") }</b>{ " " }{ tr(model.lang, "welcome.text") }</p> }
}

/// The first screen's strip: the caption and three ways to continue.
pub fn welcome(model: &Model, send: &Dispatcher) -> Html {
    let (lang, view) = (model.lang, model.session.view());
    let row = model.subject().partitions(&view).next();
    let down = row
        .and_then(|row| row.copies.iter().find(|copy| copy.health == Health::Down))
        .map(|copy| copy.broker);
    let suggestion = match down {
        Some(broker) => Some((
            t(lang, "welcome.restart", &[("node", model.words(|words| words.node(broker)))]),
            Action::Start(broker),
        )),
        None => row
            .and_then(|row| row.leader)
            .map(|leader| (tr(lang, "welcome.crash"), Action::Crash(leader, Loss::Nothing))),
    };
    html! {
        <section class="teller is-welcome" data-testid="welcome" aria-label={tr(lang, "welcome.label")}>
            { controls(lang, Controls { playing: model.player.playing, enabled: [true; 3] }, send) }
            <div class="teller-words">{ for model.caption().as_ref().map(caption) }</div>
            <div class="turn">
                { for suggestion.map(|(text, action)| html! {
                    <button class="button is-harm" data-testid="welcome-act" onclick={send.on_click(ActMsg::Do(vec![action]))}>{ text }</button>
                }) }
                <button class="button primary" data-testid="welcome-course" onclick={send.on_click(LessonMsg::Open(CHAPTERS[0].name.into()))}>{ tr(lang, "welcome.course") }</button>
                <button class="button" data-testid="welcome-sandbox" onclick={send.on_click(PageMsg::ToggleTools)}>{ tr(lang, "welcome.sandbox") }</button>
            </div>
        </section>
    }
}
