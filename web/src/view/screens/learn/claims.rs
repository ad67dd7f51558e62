//! All claims, each with its statement, verdict, explanation and links to its runs.

use crate::activities::claim::ClaimMsg;
use crate::address::{Page, Place};
use crate::i18n::{Lang, t, tr};
use crate::model::{Model, coursework};
use crate::view::screens::{Link, practice};
use crate::widgets::prose::{blocks, runs};
use crate::widgets::{heading, page, parent, tagged};
use kraftscope_tutorials::{Claim, Example, read_claims};
use yew::prelude::*;

/// The page with the list of claims.
pub(crate) fn claims(model: &Model, link: &Link) -> Html {
    let lang = model.lang;
    let file = coursework::claims_file(model.lang);
    let back = link.to(
        Place::Page(Page::LEARN),
        "to-learn",
        "page-up",
        false,
        format!("‹ {}", tr(lang, "nav.learn")).into(),
    );
    let list = match model.assets.text(&file).and_then(|text| read_claims(&text).ok()) {
        Some((intro, all)) => {
            let entries = parent("ol", "", all.iter().map(|claim| entry(lang, claim, link)).collect());
            tagged(
                "div",
                "claims",
                "claims",
                [tagged("div", "prose lead", "", blocks(&intro)), entries].into_iter().collect(),
            )
        }
        None => practice::waiting_for(&file, model, link),
    };
    page(
        "claims-page",
        "",
        vec![parent("div", "page-head", vec![back, heading(tr(lang, "claims.title"))]), list],
    )
}

fn entry(lang: Lang, claim: &Claim, send: &Link) -> Html {
    let verdict = claim.verdict.name();
    let run = |shown: &Example| {
        html! {
            <button key={shown.name.clone()} class="button" data-testid={format!("run-{}", shown.name)} title={tr(lang, "claims.open.title")}
                onclick={send.on_click(ClaimMsg::Open(shown.name.clone()))}>{ runs(&shown.title) }</button>
        }
    };
    html! {
        <li key={claim.number} class="claims-entry" data-testid={format!("claim-{}", claim.number)} aria-label={t(lang, "claims.number", &[("n", claim.number.to_string())])}>
            <span class="claims-number" aria-hidden="true">{ claim.number }</span>
            <h3>{ runs(&claim.said) }</h3>
            <span class="verdict" data-verdict={verdict}>{ tr(lang, &format!("claims.{verdict}")) }</span>
            <div class="prose">{ blocks(&claim.why) }</div>
            <div class="row">{ for claim.runs.iter().map(run) }</div>
        </li>
    }
}
