//! A claim next to its run: the statement, the verdict, what to look at, and the explanation.

use crate::activities::claim::{ClaimMsg, ClaimState};
use crate::address::Page;
use crate::i18n::{Lang, t, tr};
use crate::model::{Model, PageMsg};
use crate::view::card_header::head;
use crate::view::props::Dispatcher;
use crate::widgets::memo::memo;
use crate::widgets::prose::{blocks, runs};
use kraftscope_tutorials::Example;
use yew::prelude::*;

#[derive(Clone, PartialEq)]
struct CardProps {
    lang: Lang,
    state: ClaimState,
    send: Dispatcher,
}

/// The open claim, for the sidebar.
pub(crate) fn card(model: &Model, send: &Dispatcher) -> Option<Html> {
    let props = CardProps { lang: model.lang, state: model.activity.claim()?.clone(), send: send.clone() };
    Some(memo(|props: &CardProps| claim(props.lang, &props.state, &props.send), props))
}

/// Renders the open claim.
pub(crate) fn claim(lang: Lang, open: &ClaimState, send: &Dispatcher) -> Html {
    let claim = &open.claim;
    let verdict = claim.verdict.name();
    let run = |(i, shown): (usize, &Example)| {
        html! {
            <li key={i}>
                <button class="claim-run" data-testid={format!("claim-run-{}", shown.name)} aria-pressed={(i == open.run).to_string()}
                    onclick={send.on_click(ClaimMsg::Open(shown.name.clone()))}>{ runs(&shown.title) }</button>
            </li>
        }
    };
    html! {
        <article class="lesson claim" data-testid="claim" data-claim={claim.number.to_string()} data-run={open.shown().map(|shown| shown.name.clone())}>
            { head(lang, t(lang, "claims.number", &[("n", claim.number.to_string())]).into(), send) }
            <h2>{ runs(&claim.said) }</h2>
            <p><span class="verdict" data-verdict={verdict} data-testid="verdict">{ tr(lang, &format!("claims.{verdict}")) }</span></p>
            if let Some(shown) = open.shown() {
                <section class="look" aria-live="polite">
                    <h3 class="caps">{ tr(lang, "claims.look") }</h3>
                    <p data-testid="look">{ runs(&shown.look) }</p>
                    <div class="row">
                        <button class="button small" data-testid="claim-again" title={tr(lang, "claims.again.title")}
                            onclick={send.on_click(ClaimMsg::Open(shown.name.clone()))}>{ tr(lang, "claims.again") }</button>
                        { for shown.reproduction().map(|it| crate::widgets::reproduction(lang, it)) }
                    </div>
                </section>
            }
            if claim.runs.len() > 1 { <ul class="claim-runs" aria-label={tr(lang, "claims.runs")}>{ for claim.runs.iter().enumerate().map(run) }</ul> }
            <div class="prose">{ blocks(&claim.why) }</div>
            { turn(lang, open, send) }
        </article>
    }
}

fn turn(lang: Lang, open: &ClaimState, send: &Dispatcher) -> Html {
    let to = |id: &'static str, key: &str, number: Option<u32>| {
        let msg = ClaimMsg::Open(number.map(|number| number.to_string()).unwrap_or_default());
        html! {
            <button class="button" data-testid={id} disabled={number.is_none()} onclick={send.on_click(msg)}>{ tr(lang, key) }</button>
        }
    };
    html! {
        <div class="turn">
            { to("claim-previous", "claims.previous", open.before) }
            { to("claim-next", "claims.next", open.after) }
            <span class="spring" />
            <button class="button primary" data-testid="claim-all" onclick={send.on_click(PageMsg::Show(Page::Claims))}>{ tr(lang, "claims.all") }</button>
        </div>
    }
}
