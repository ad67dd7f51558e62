//! The card that compares a node's beliefs with the facts.

use crate::i18n::caption::rounded;
use crate::i18n::{capital, t, tr};
use crate::model::viewpoint::Discovery;
use crate::model::{Model, ViewpointMsg};
use crate::view::props::Dispatcher;
use crate::view::viewpoint::name;
use crate::widgets;
use kraftscope_core::id::NodeId;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::belief::Difference;
use yew::prelude::*;

/// Further differences are only counted.
const MAX_ROWS: usize = 8;

pub(super) fn card(model: &Model, send: &Dispatcher) -> Option<Html> {
    let node = model.shown_viewpoint()?;
    // A card that opened with the answer would shrink the picture in the middle of a lesson's step.
    if model.is_narrated_viewpoint(node) {
        return None;
    }
    let lang = model.lang;
    let differences = model.differences();
    let is_down = model.session.history().sim().world().health(node) == Health::Down;
    let body = html! {
        <>
            if is_down {
                <p>{ t(lang, "belief.down", &[("node", capital(&name(model, node)))]) }</p>
            } else if differences.is_empty() {
                <p class="belief-current" data-testid="belief-current">{ tr(lang, "belief.current") }</p>
            } else {
                { table(model, &differences) }
            }
            if differences.len() > MAX_ROWS {
                <p class="explainer-note">{ widgets::count(lang, "belief.more", differences.len() - MAX_ROWS) }</p>
            }
            <div class="belief-next" id="belief-next" tabindex="-1">
                <p role="status" data-testid="belief-result">{ result(model, node) }</p>
                if !differences.is_empty() && model.may_look_ahead() {
                    <div class="explainer-actions">{ for button(model, node, send) }</div>
                }
            </div>
        </>
    };
    Some(super::frame("belief", lang, &tr(lang, "belief.card"), send.on_click(ViewpointMsg::Set(None)), body))
}

fn table(model: &Model, differences: &[Difference]) -> Html {
    let row = |difference: &Difference| {
        let [name, believed, actual] = model.words(|words| difference.describe(words, model.subject()));
        html! { <tr><th scope="row">{ name }</th><td>{ believed }</td><td>{ actual }</td></tr> }
    };
    html! {
        <table class="belief-table" data-testid="belief-table">
            <thead>
                <tr><td /><th scope="col">{ tr(model.lang, "belief.believes") }</th><th scope="col">{ tr(model.lang, "belief.fact") }</th></tr>
            </thead>
            <tbody>{ for differences.iter().take(MAX_ROWS).map(row) }</tbody>
        </table>
    }
}

/// How the last search ended.
fn result(model: &Model, node: NodeId) -> String {
    model.words(|words| match model.discovery() {
        None => String::new(),
        Some(Discovery::OutOfScript) => words.tell("belief.never.end", &[]),
        Some(Discovery::Never(span)) => {
            let key = if model.remedy(node).is_some() { "belief.never.fault" } else { "belief.never" };
            words.tell(key, &[("span", words.age(span))])
        }
        Some(Discovery::Found(difference, span)) => {
            let [what, ..] = difference.describe(words, model.subject());
            let node = capital(&name(model, node));
            words.tell("belief.found", &[("node", node), ("span", words.span(rounded(span))), ("what", what)])
        }
    })
}

/// The search, or the remedy after a search in vain.
fn button(model: &Model, node: NodeId, send: &Dispatcher) -> Option<Html> {
    let (id, label, msg) = match model.discovery() {
        Some(Discovery::OutOfScript) => return None,
        Some(Discovery::Never(_)) => {
            let action = model.remedy(node)?;
            let (key, target) = match action {
                Action::Start(target) => ("belief.remedy.start", target),
                Action::Resume(target) => ("belief.remedy.resume", target),
                Action::Rejoin(target) => ("belief.remedy.rejoin", target),
                _ => ("belief.remedy.heal", node),
            };
            (
                "belief-remedy",
                t(model.lang, key, &[("node", name(model, target))]),
                ViewpointMsg::Repair(action),
            )
        }
        Some(Discovery::Found(..)) | None => {
            ("belief-find", tr(model.lang, "belief.find"), ViewpointMsg::FindOut)
        }
    };
    Some(html! { <button class="button" data-testid={id} onclick={send.on_click(msg)}>{ label }</button> })
}
