//! The assumptions on offer, and a what-if's banner and caption.

use crate::activities::what_if::{
    Assumption, CAPTION, WhatIfMsg, WhatIfState, what_if_offers, what_if_progress, what_if_text,
    what_if_title,
};
use crate::i18n::{Lang, t, tr};
use crate::model::experiment::PromptButton;
use crate::model::{Model, Msg, PageMsg, TimeMsg};
use crate::view::caption::{Controls, caption, controls, prompt_buttons, sentence};
use crate::view::overlay::dialogue;
use crate::view::props::Dispatcher;
use crate::widgets::{button, share, text};
use yew::prelude::*;

/// The button that lists every what-if.
pub(crate) fn list_button(lang: Lang, send: &Dispatcher) -> Html {
    html! {
        <button class="button what-if-open" data-testid="what-if-open" aria-haspopup="dialog" aria-keyshortcuts="I" title={tr(lang, "what-if.open.title")}
            onclick={send.on_click(WhatIfMsg::List)}>{ tr(lang, "what-if.open") }</button>
    }
}

fn offer(assumption: &Assumption, class: &'static str, model: &Model, send: &Dispatcher) -> Html {
    let onclick = send.on_click(WhatIfMsg::Suppose(Box::new(assumption.clone())));
    html! { <button {class} data-testid={format!("if-{}", assumption.name)} {onclick}>{ model.words(|words| assumption.label(words)) }</button> }
}

/// The suggestions in the speaker's window.
pub(crate) fn suggestions(model: &Model, send: &Dispatcher) -> Html {
    let suggested = what_if_offers(model).suggested;
    html! {
        if !suggested.is_empty() {
            <div class="what-if-offers" data-testid="what-if-offers">
                <b>{ tr(model.lang, "what-if.open") }</b>
                { for suggested.iter().map(|assumption| offer(assumption, "what-if-chip", model, send)) }
            </div>
        }
    }
}

/// The dialog with the suggested what-ifs, and all others folded.
pub(crate) fn list(model: &Model, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let offers = what_if_offers(model);
    let group = |name: &str| {
        let assumptions = offers.all.iter().filter(|assumption| assumption.group() == name);
        let entries: Vec<Html> =
            assumptions.map(|assumption| offer(assumption, "menu-item", model, send)).collect();
        html! {
            if !entries.is_empty() {
                <section><h3 class="caps">{ tr(lang, &format!("what-if.group.{name}")) }</h3>{ for entries }</section>
            }
        }
    };
    let body = html! {
        <>
            <div class="what-if-suggested">{ for offers.suggested.iter().map(|assumption| offer(assumption, "what-if-chip", model, send)) }</div>
            <details class="what-if-all">
                <summary data-testid="what-if-all">{ tr(lang, "what-if.all") }</summary>
                <div class="what-if-groups">{ for ["processes", "network", "setup"].map(group) }</div>
                <p class="note">{ tr(lang, "what-if.touch") }</p>
            </details>
        </>
    };
    dialogue(lang, "what-ifs", tr(lang, "what-if.open"), send, body)
}

/// The stage, below a banner if it shows a what-if.
pub(crate) fn framed(stage: Html, model: &Model, send: &Dispatcher) -> Html {
    let Some(what_if) = model.activity.what_if() else { return stage };
    html! {
        <div class="what-if-frame" data-testid="what-if" data-over={model.shows_ending().to_string()}>
            <div class="what-if-banner">
                <b data-testid="what-if-title" role="status">{ what_if_title(model, what_if) }</b>
                <button class="button" data-testid="what-if-return" aria-keyshortcuts="Backspace" onclick={send.on_click(PageMsg::Return)}>
                    { return_label(model.lang, what_if) }<kbd aria-hidden="true">{ "Backspace" }</kbd>
                </button>
            </div>
            { stage }
        </div>
    }
}

fn return_label(lang: Lang, what_if: &WhatIfState) -> String {
    match what_if.card {
        Some(card) => t(lang, "what-if.return.card", &[("n", card.to_string())]),
        None => tr(lang, "what-if.return"),
    }
}

fn heading(model: &Model) -> String {
    let is_unattended = model.activity.what_if().is_some_and(|it| it.interrupts_demonstration);
    match what_if_progress(model) {
        _ if model.shows_ending() && is_unattended => tr(model.lang, "what-if.outcome.unattended"),
        _ if model.shows_ending() => tr(model.lang, "what-if.outcome"),
        Some((number, total)) => share(model.lang, "what-if.step", number, total),
        None => tr(model.lang, "what-if.heading"),
    }
}

/// The verdict and its reason. While the form has them, they are only announced.
fn outcome(model: &Model, what_if: &WhatIfState) -> Html {
    let report = &what_if.comparison(model).report;
    html! {
        <div class="outcome" data-testid="what-if-outcome">
            <div class={classes!(model.shows_form().then_some("hidden-words"))}>
                <p class="outcome-headline" data-testid="sentence">{ &report.verdict }</p>
                { text("p", "outcome-reason", &report.reason) }
                { for report.remarks.iter().map(|remark| text("p", "outcome-remark", remark)) }
            </div>
            if model.shows_form() { { text("p", "outcome-remark", tr(model.lang, "result.hint")) } }
        </div>
    }
}

/// The title and the text of a presentation's strip during a what-if.
pub(crate) fn projected(model: &Model) -> Option<(String, Html)> {
    let what_if = model.activity.what_if()?;
    if model.shows_ending() {
        return Some((heading(model), outcome(model, what_if)));
    }
    let text = what_if_text(model);
    let words = html! {
        <p class="strip-moment" id={CAPTION} tabindex="-1" data-testid="sentence">{ sentence(&text) }<span class="strip-why">{ " " }{ &text.why }</span></p>
    };
    Some((heading(model), words))
}

/// The switch between the form and the scene, at the end of a what-if.
pub(crate) fn buttons(model: &Model) -> Vec<PromptButton> {
    let has_form = model.activity.what_if().is_some() && model.shows_ending() && !model.shows_sequence();
    Vec::from_iter(has_form.then(|| model.form_button()))
}

/// What takes the place of a lesson's card during a what-if.
pub(crate) fn card(model: &Model, send: &Dispatcher) -> Option<Html> {
    let what_if = model.activity.what_if()?;
    let lang = model.lang;
    let words = if model.shows_ending() { outcome(model, what_if) } else { caption(&what_if_text(model)) };
    let enabled = [!model.is_at_start(), true, !model.shows_ending()];
    let (label, msg): (String, Msg) = if model.shows_ending() {
        (tr(lang, "what-if.return"), PageMsg::Return.into())
    } else {
        (tr(lang, "what-if.next"), TimeMsg::Forward.into())
    };
    Some(html! {
        <section class="narration lesson" data-testid="what-if-card" aria-label={heading(model)}>
            { controls(lang, Controls { playing: model.playback.is_playing(), enabled }, send) }
            <div class="narration-words" id={CAPTION} tabindex="0" role="group" aria-label={tr(lang, "stage.caption")}>
                <h2 class="caps">{ heading(model) }</h2>
                <div class="narration-text">{ words }</div>
                { prompt_buttons(&buttons(model), send) }
            </div>
            <div class="turn">{ list_button(lang, send) }{ button("what-if-next", "primary", label, send.on_click(msg)) }</div>
        </section>
    })
}
