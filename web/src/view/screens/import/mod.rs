//! The dialog: the form, and then what the import has found.

mod advice;

use super::Link;
use super::files::{Accept, chooser};
use crate::i18n::{Lang, tr};
use crate::model::PageMsg;
use crate::screens::import::{Import, ImportMsg};
use crate::widgets::{self, Fold, button, message, note, parent, row, tagged, text};
use yew::prelude::*;

/// The dialog.
pub(crate) fn view(import: &Import, lang: Lang, link: &Link) -> Html {
    let error = message("alert", "error", "own-wrong", import.error.clone());
    let body = match &import.remarks {
        Some(remarks) => result(import, remarks, error, lang, link),
        None => {
            let label = tr(lang, "own.paste");
            let paste = html! {
                <textarea class="field mono" rows="9" id="own-paste" data-testid="own-paste" spellcheck="false" aria-label={label.clone()} placeholder={label}
                    value={import.pasted.clone()} oninput={link.on_input(ImportMsg::Type)} />
            };
            let files =
                chooser("own-choose", "own-files", tr(lang, "own.files"), Accept::Many, link, |files| {
                    ImportMsg::Read(files).into()
                });
            let toggle = link.on_click(ImportMsg::ToggleSites);
            let sites = widgets::toggle("own-sites", "", tr(lang, "own.sites"), import.with_sites, toggle);
            let buttons =
                row(vec![widgets::submit("own-show", "primary", tr(lang, "own.show")), files, sites]);
            let limit = (!import.fits()).then(|| note(tr(lang, "own.not-kept")));
            widgets::form(
                "own-form",
                "stack",
                link.on(ImportMsg::Submit.into()),
                vec![note(tr(lang, "own.what")), paste, limit.unwrap_or_default(), error, buttons],
            )
        }
    };
    widgets::dialog(lang, "own", tr(lang, "own"), link.on_click(PageMsg::Close), body)
}

fn result(import: &Import, remarks: &[(String, String)], error: Html, lang: Lang, link: &Link) -> Html {
    let has = |kind: &str| remarks.iter().any(|(of, _)| of == kind);
    let list = |kind: &'static str| {
        let lines = remarks.iter().filter(|(of, _)| of == kind).map(|(_, line)| text("li", "", line));
        let is_open = (kind != "left") != import.toggled.iter().any(|toggled| toggled == kind);
        let fold = Fold { is_open, on_toggle: link.on(ImportMsg::ToggleRemarks(kind).into()) };
        let name = tr(lang, &format!("own.{kind}"));
        fold.view("", &format!("own-{kind}"), name, parent("ul", "bullets", lines.collect()))
    };
    let advice = match &import.advice {
        Some(advice) => advice::view(advice, lang),
        None if import.error.is_empty() => note(tr(lang, "own.playing")),
        None => error,
    };
    let parts = [
        text("p", "", tr(lang, if has("wrong") || has("differs") { "own.nearly" } else { "own.exact" })),
        row(vec![button("own-look", "primary", tr(lang, "own.look"), link.on_click(PageMsg::Close))]),
        text("h3", "", tr(lang, "own.next")),
        tagged("div", "stack", "own-advice", advice),
    ];
    let lists = ["wrong", "differs", "assumed", "left"].into_iter().filter(|kind| has(kind)).map(list);
    tagged("div", "stack", "own-found", parts.into_iter().chain(lists).collect())
}
