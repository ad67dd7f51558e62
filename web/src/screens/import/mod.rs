//! Imports a cluster: turns the output of Kafka's tools into a run with the same state, and shows what one more failure
//! would stop.

mod advice;

use super::files::{Accept, chooser};
use super::{Client, Context, Link};
use crate::activities::open::OpenMsg;
use crate::i18n::{Lang, tr};
use crate::model::{Overlay, PageMsg};
use crate::widgets::{self, button, message, note, parent, row, tagged, text};
use kraftscope_messages::files::{Advice, File};
use kraftscope_messages::{Reply, Request, Response};
use yew::prelude::*;

/// Messages for the dialog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ImportMsg {
    /// The pasted text so far.
    Type(String),
    /// Switch between importing racks as sites and as racks only.
    ToggleSites,
    /// Import the pasted text.
    Submit,
    /// Import these files.
    Read(Vec<File>),
}

/// The dialog's state.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Import {
    pasted: String,
    /// Whether each rack becomes a site.
    with_sites: bool,
    error: String,
    /// The kind and text of each remark, once a cluster is imported.
    remarks: Option<Vec<(String, String)>>,
    advice: Option<Advice>,
}

impl Import {
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if cx.model.overlay != Some(Overlay::Import) {
            *self = Import::default();
            cx.cancel(Client::Import);
        }
    }

    pub(super) fn update(&mut self, msg: ImportMsg, cx: &mut Context<'_>) {
        let files = match msg {
            ImportMsg::Type(pasted) => {
                self.pasted = pasted;
                return;
            }
            ImportMsg::ToggleSites => {
                self.with_sites = !self.with_sites;
                return;
            }
            ImportMsg::Submit => vec![File { name: String::new(), bytes: self.pasted.clone().into_bytes() }],
            ImportMsg::Read(files) => files,
        };
        let pasted = std::mem::take(&mut self.pasted);
        let with_sites = self.with_sites;
        *self = Import { pasted, with_sites, ..Import::default() };
        let request = if with_sites { Request::ImportSites } else { Request::Import };
        cx.ask(Client::Import, request(files, cx.model.lang));
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        match response {
            Ok(Reply::Imported(imported)) => {
                cx.model.dismiss_notice();
                cx.send(OpenMsg::Text(imported.text.clone()));
                cx.model.overlay = Some(Overlay::Import);
                match cx.model.refusal() {
                    Some(why) => self.error = why,
                    None => {
                        self.remarks = Some(imported.remarks);
                        cx.ask(Client::Import, Request::Advise(imported.text, cx.model.lang));
                        cx.run(super::Command::Focus("overlay-close".into()));
                    }
                }
            }
            Ok(Reply::Advice(advice)) => self.advice = Some(*advice),
            other => self.error = other.err().unwrap_or_default(),
        }
    }
}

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
            widgets::form(
                "own-form",
                "stack",
                link.on(ImportMsg::Submit.into()),
                vec![note(tr(lang, "own.what")), paste, error, buttons],
            )
        }
    };
    widgets::dialog(lang, "own", tr(lang, "own"), link.on_click(PageMsg::Close), body)
}

fn result(import: &Import, remarks: &[(String, String)], error: Html, lang: Lang, link: &Link) -> Html {
    let has = |kind: &str| remarks.iter().any(|(of, _)| of == kind);
    let list = |kind: &'static str| {
        let lines = remarks.iter().filter(|(of, _)| of == kind).map(|(_, line)| text("li", "", line));
        html! {
            <details open={kind != "left"} data-testid={format!("own-{kind}")}>
                { text("summary", "", tr(lang, &format!("own.{kind}"))) }{ parent("ul", "bullets", lines.collect()) }
            </details>
        }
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
