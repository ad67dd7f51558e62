//! Sharing and export: a link to the open content or to this moment of the run, the run as a file, pictures, tables and
//! questions.

use super::dialogue;
use crate::activities::challenge::task::TaskMsg;
use crate::i18n::{Lang, tr};
use crate::links::is_local;
use crate::model::{LinkMsg, Msg, RunMsg};
use crate::platform::dom;
use crate::screens::view_state::{FieldValue, View};
use crate::view::props::Dispatcher;
use crate::widgets::long_link_warning;
use yew::prelude::*;

/// The export options and their values. The first value is the default.
const CHOICES: &[(&str, &str, &[&str])] = &[
    ("picture", "size", &["own", "slide", "square", "phone"]),
    ("picture", "theme", &["own", "light", "dark", "mono"]),
    ("picture", "caption", &["with", "without"]),
    ("picture", "width", &["1920", "960", "3840", "7680"]),
    ("print", "ink", &["colour", "mono"]),
    ("events", "events", &["all", "shown"]),
];

/// The link to copy, or the reason why there is none.
pub(crate) fn share(lang: Lang, link: Option<String>, is_copied: bool, send: &Dispatcher) -> Html {
    let is_run = link.as_ref().is_none_or(|link| link.contains("#run="));
    let long = link.as_ref().and_then(|link| long_link_warning(lang, link.len()));
    // Lessons, claims and challenges have their own link, in addition to the link to their run.
    let has_two_links = link.is_some() && send.store().model().place_to_share().is_some();
    let choice = has_two_links.then(|| {
        let segment = |id: &'static str, pressed: bool, msg: Msg| {
            let onclick = send.on_click(msg);
            html! {
                <button class="button" data-testid={id} aria-pressed={pressed.to_string()} {onclick}>
                    { tr(lang, &id.replace('-', ".")) }
                </button>
            }
        };
        html! {
            <div class="segments" role="group" aria-label={tr(lang, "share.link")}>
                { segment("share-card", !is_run, LinkMsg::Share.into()) }
                { segment("share-run", is_run, RunMsg::Share.into()) }
            </div>
        }
    });
    let what = match &link {
        None => "share.nowhere",
        Some(_) if is_run => "share.what",
        Some(_) => "share.what-card",
    };
    let status = if is_copied { "copy.done" } else { "share.select" };
    let body = html! {
        <>
            { for choice }
            <p class="note" data-testid="share-what">{ tr(lang, what) }</p>
            if let Some(long) = long { <p class="warning" data-testid="share-long">{ long }</p> }
            if link.as_deref().is_some_and(is_local) {
                <p class="warning" data-testid="share-loopback">{ tr(lang, "share.loopback") }</p>
            }
            if let Some(link) = link.clone() {
                <textarea class="field link" readonly=true rows="3" data-testid="share-link" aria-label={tr(lang, "share.link")} value={link} />
            }
            <div class="row">
                if link.is_some() { <span class="note" role="status" data-testid="share-copied">{ tr(lang, status) }</span> }
                <span class="spring" />
                <button class="button" data-testid="export" onclick={send.on_click(RunMsg::Export)}>{ tr(lang, "share.export") }</button>
                <button class="button" data-testid="import" onclick={send.on_click(RunMsg::Import)}>{ tr(lang, "share.import") }</button>
            </div>
            <div class="row">
                <span class="note">{ tr(lang, "share.class") }</span>
                <span class="spring" />
                <button class="button" data-testid="share-task" onclick={send.on_click(TaskMsg::Set)}>{ tr(lang, "task.set") }</button>
                <button class="button" data-testid="share-answers" onclick={send.on_click(TaskMsg::Check(String::new()))}>{ tr(lang, "answers") }</button>
            </div>
            <form class="exports" data-testid="export-choices" onsubmit={|event: SubmitEvent| event.prevent_default()}>
                { for send.store().model().exports().iter().map(|(kind, forms)| export_row(lang, kind, forms, send)) }
            </form>
        </>
    };
    dialogue(lang, "share-dialogue", tr(lang, "header.share"), send, body)
}

/// One kind of export, with its options.
fn export_row(lang: Lang, kind: &'static str, forms: &[&'static str], send: &Dispatcher) -> Html {
    let model = send.store().model();
    let mut choices = Vec::new();
    if kind == "picture" && model.offers_sequence() {
        let contents = if model.shows_sequence() { ["sequence", "cluster"] } else { ["cluster", "sequence"] };
        choices.push(choice(lang, "picture", &contents));
    }
    let own = CHOICES.iter().filter(|(of, ..)| *of == kind);
    choices.extend(own.map(|(_, name, values)| choice(lang, name, values)));
    let prints_key = forms.iter().any(|form| ["print.lesson", "print.worksheet"].contains(form));
    html! {
        <section key={kind} class="export">
            <div>
                <h3>{ tr(lang, &format!("export.{kind}")) }</h3>
                <p class="note">{ tr(lang, &format!("export.{kind}.what")) }</p>
                if prints_key { <p class="note" data-testid={format!("duplex-{kind}")}>{ tr(lang, "export.duplex") }</p> }
            </div>
            <div class="row">
                { for forms.iter().map(|form| html! {
                    <button key={*form} type="button" class="button" data-testid={*form} onclick={send.on_click(RunMsg::ExportAs(form))}>
                        { tr(lang, &format!("export.{form}")) }
                    </button>
                }) }
            </div>
            if !choices.is_empty() { <div class="row export-choices">{ choices }</div> }
        </section>
    }
}

fn choice(lang: Lang, name: &'static str, values: &[&'static str]) -> Html {
    let id = format!("export-{name}");
    // The contents follow the screen, so only the other options are kept.
    let stored = FieldValue::load_of(&id).0;
    let chosen = values.iter().find(|value| **value == stored && name != "picture").or(values.first());
    let onchange = {
        let id = id.clone();
        Callback::from(move |event: Event| FieldValue(dom::changed(&event)).store_of(&id))
    };
    let option = |value: &&'static str| {
        let words = match name {
            "width" => format!("{value} px"),
            _ => tr(lang, &format!("export.{name}.{value}")),
        };
        html! { <option key={*value} value={*value} selected={chosen == Some(value)}>{ words }</option> }
    };
    let title = tr(lang, &format!("export.{name}.title"));
    html! {
        <select class="field" {name} id={id.clone()} data-testid={id} {onchange} title={title.clone()} aria-label={title}>{ for values.iter().map(option) }</select>
    }
}

#[cfg(test)]
mod tests {
    use super::is_local;

    #[test]
    fn links_to_this_computer_are_recognised() {
        for host in ["127.0.0.1:8391", "127.8.0.2", "localhost", "kafka.localhost:80", "[::1]", "[::1]:80"] {
            assert!(is_local(&format!("http://{host}/#run=abc")), "{host}");
        }
        for host in ["example.org", "127.example.org", "localhost.example.org:8080", "192.168.1.2"] {
            assert!(!is_local(&format!("https://{host}/localhost/#run=abc")), "{host}");
        }
    }
}
