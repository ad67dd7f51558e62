//! The controls that are hidden in the minimal shell and on phones.

use super::super::header::{compare, depth, looks, modes, releases};
use super::super::picker::{PickerProps, picker};
use super::super::props::Dispatcher;
use super::super::transport::{paces, steps, until};
use super::dialogue;
use crate::i18n::{Lang, tr};
use crate::model::{ExerciseMsg, LessonMsg, LinkMsg, Msg, Overlay, PageMsg, RunMsg};
use yew::prelude::*;

/// The remaining buttons.
pub(super) fn more(lang: Lang, send: &Dispatcher) -> Html {
    let store = send.store();
    let model = store.model();
    let (mode, release) = (model.session.genesis().mode, model.session.genesis().settings.release);
    let group = |name: &str, controls: Html| {
        let title = tr(lang, &format!("more.{name}"));
        html! { <div class="more-group" role="group" aria-label={title.clone()}><span class="caps" aria-hidden="true">{ title }</span><div class="row">{ controls }</div></div> }
    };
    let button = |id: &'static str, key: &str, msg: Msg| {
        html! { <button class="button" data-testid={id} onclick={send.on_click(msg)}>{ tr(lang, key) }</button> }
    };
    let is_comparing = model.activity().comparison().is_some();
    let exercise = model.activity().exercise();
    let body = html! {
        <div class="more">
            if model.activity().lesson().is_some() {
                { group("lesson", html! { <>
                    { button("lesson-again", "lesson.again.title", LessonMsg::Again.into()) }
                    { button("more-leave", "lesson.leave", LessonMsg::Open(String::new()).into()) }
                </> }) }
            }
            if !exercise.is_some_and(|exercise| exercise.covered) {
                { group("view", html! { <>
                    if model.is_quiet() { { button("more-tools", "header.tools", PageMsg::ToggleTools.into()) } }
                    if !is_comparing { { picker(&PickerProps::of(&model, send)) } }
                    { depth(lang, model.plain, send) }
                </> }) }
                { group("time", html! { <>
                    { steps(lang, model.step, send) }{ paces(lang, model.player.pace, model.session.follows(), send) }{ until(lang, send) }
                </> }) }
            }
            if exercise.is_none() {
                { group("cluster", html! { <>
                    { modes(lang, mode, false, send) }{ releases(lang, mode, release, send) }{ compare(lang, is_comparing, send) }
                    { button("more-healthy", "lesson.fresh", RunMsg::Fresh.into()) }
                </> }) }
            }
            { group("page", html! { <>
                if exercise.is_some() { { button("more-leave", "oncall.leave", ExerciseMsg::Leave.into()) } }
                { button("more-share", "header.share", LinkMsg::Share.into()) }
                { button("more-commands", "header.commands", PageMsg::Open(Overlay::Palette).into()) }
                { button("more-help", "help.title", PageMsg::Open(Overlay::Help).into()) }
                { looks(lang, model.theme, model.present, send) }
            </> }) }
        </div>
    };
    dialogue(lang, "more", tr(lang, "header.more"), send, body)
}
