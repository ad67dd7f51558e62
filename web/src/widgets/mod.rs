//! Small pieces of markup that all screens use. An `id` here is both the element's id and its test id.

pub mod choice;
mod dialog;
pub mod emblem;
mod fold;
pub mod icon;
pub mod memo;
pub mod prose;
mod qr;
mod reproduction;
pub(crate) mod slider;
mod values;

pub(crate) use dialog::{DialogError, DialogMessages, dialog, live_region};
pub(crate) use fold::Fold;
pub(crate) use qr::qr_code;
pub(crate) use reproduction::reproduction;
pub(crate) use values::values;

pub(crate) use crate::counts::{count, share};

use crate::browser::HEADING;
use crate::i18n::{Lang, tr};
use yew::prelude::*;

/// Mail and chat programs truncate links longer than this many characters.
const LONG_LINK_CHARS: usize = 8000;

/// The warning for a link with this many characters, if it needs one.
pub(crate) fn long_link_warning(lang: Lang, length: usize) -> Option<String> {
    (length > LONG_LINK_CHARS).then(|| count(lang, "share.long", length))
}

/// An element with a class and a test id, either of which may be empty.
pub(crate) fn tagged(tag: &'static str, class: &'static str, id: &str, content: Html) -> Html {
    let class = Some(class).filter(|it| !it.is_empty());
    let id = Some(id.to_owned()).filter(|it| !it.is_empty());
    html! { <@{tag} {class} data-testid={id}>{ content }</@> }
}

/// An element with a class, which may be empty, and a text.
pub fn text(tag: &'static str, class: &'static str, text: impl Into<String>) -> Html {
    tagged(tag, class, "", text.into().into())
}

/// An element with a class, which may be empty, and children.
pub(crate) fn parent(tag: &'static str, class: &'static str, children: Vec<Html>) -> Html {
    tagged(tag, class, "", children.into_iter().collect())
}

/// A paragraph of small print.
pub(crate) fn note(words: String) -> Html {
    text("p", "note", words)
}

/// Controls side by side.
pub(crate) fn row(children: Vec<Html>) -> Html {
    parent("div", "row", children)
}

/// Markup from the worker, which has escaped all text in it.
pub(crate) fn markup(class: &'static str, markup: &str) -> Html {
    tagged("div", class, "", Html::from_html_unchecked(markup.to_owned().into()))
}

/// A message that screen readers announce when it changes. `role` is `status` or `alert`.
pub(crate) fn message(role: &'static str, class: &'static str, id: &'static str, words: String) -> Html {
    html! { <p {role} {class} data-testid={id}>{ words }</p> }
}

/// A button. `look` holds further classes, such as `primary`.
pub(crate) fn button(id: &str, look: &'static str, label: String, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" class={classes!("button", look)} data-testid={id.to_owned()} {onclick}>{ label }</button> }
}

/// A button that is either on or off.
pub(crate) fn toggle(
    id: &str,
    look: &'static str,
    label: String,
    is_on: bool,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button type="button" class={classes!("button", look)} id={id.to_owned()} data-testid={id.to_owned()} aria-pressed={is_on.to_string()} {onclick}>{ label }</button>
    }
}

/// A button that shows only a sign. It stays focusable without `onclick`, but does nothing.
pub(crate) fn sign_button(
    id: &str,
    sign: &'static str,
    label: String,
    onclick: Option<Callback<MouseEvent>>,
) -> Html {
    html! {
        <button type="button" class="button quiet icon" id={id.to_owned()} data-testid={id.to_owned()} title={label.clone()} aria-label={label}
            aria-disabled={onclick.is_none().to_string()} {onclick}>{ sign }</button>
    }
}

/// A checkbox with its label.
pub(crate) fn checkbox(id: String, label: String, checked: bool, onchange: Callback<Event>) -> Html {
    html! { <label><input type="checkbox" data-testid={id} {checked} {onchange} />{ label }</label> }
}

/// A list to choose from. Each option has a value and a label.
pub(crate) fn select(
    id: &str,
    label: String,
    options: Vec<(String, String)>,
    chosen: &str,
    onchange: Callback<Event>,
) -> Html {
    let option = |(value, label): (String, String)| {
        html! {
            <option selected={value == chosen} value={value.clone()}>{ label }</option>
        }
    };
    html! {
        <select class="field" id={id.to_owned()} data-testid={id.to_owned()} aria-label={label} {onchange}>{ for options.into_iter().map(option) }</select>
    }
}

/// A field for several lines. Without `oninput`, it holds a link to copy.
pub(crate) fn text_area(
    id: &'static str,
    label: String,
    value: &str,
    oninput: Option<Callback<InputEvent>>,
) -> Html {
    html! {
        <textarea class={classes!("field", oninput.is_none().then_some("link"))} data-testid={id} rows="3" aria-label={label.clone()} placeholder={label}
            readonly={oninput.is_none()} value={value.to_owned()} {oninput} />
    }
}

/// A form that does not leave the page when it is submitted.
pub(crate) fn form(id: &'static str, class: &'static str, submit: Callback<()>, children: Vec<Html>) -> Html {
    html! { <form {class} data-testid={id} onsubmit={on_submit(submit)}>{ for children }</form> }
}

/// Handles a form's submission in place of the browser.
pub(crate) fn on_submit(submit: Callback<()>) -> Callback<SubmitEvent> {
    submit.reform(|event: SubmitEvent| event.prevent_default())
}

/// The button that submits a form.
pub(crate) fn submit(id: &'static str, look: &'static str, label: String) -> Html {
    html! { <button class={classes!("button", look)} data-testid={id}>{ label }</button> }
}

/// A screen's heading.
pub(crate) fn heading(title: String) -> Html {
    html! { <h2 id={HEADING} tabindex="-1">{ title }</h2> }
}

/// A page without a stage. `look` holds further classes.
pub(crate) fn page(id: &'static str, look: &'static str, children: Vec<Html>) -> Html {
    html! { <div key={id} class={classes!("page", look)} data-testid={id}>{ for children }</div> }
}

/// A field with its label above it.
pub(crate) fn labelled(label: String, field: Html) -> Html {
    parent("label", "", vec![label.into(), field])
}

/// A table with these cells in its head, and these rows.
pub(crate) fn table(id: &str, head: Vec<Html>, rows: Vec<Html>) -> Html {
    let parts = [parent("thead", "", vec![parent("tr", "", head)]), parent("tbody", "", rows)];
    tagged("table", "data", id, parts.into_iter().collect())
}

/// The width of a text in Latin letters. A Chinese character takes two.
pub(crate) fn columns(text: &str) -> usize {
    text.chars().map(|letter| if letter < '\u{2e80}' { 1 } else { 2 }).sum()
}

/// A number with a thin space between thousands.
pub(crate) fn grouped(number: u64) -> String {
    let digits = number.to_string();
    let mut out = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            out.push('\u{202f}');
        }
        out.push(digit);
    }
    out
}

/// A part of a screen with a title.
pub(crate) fn section(class: &'static str, title: String, children: Vec<Html>) -> Html {
    html! { <section {class}><h3>{ title }</h3>{ for children }</section> }
}

/// The message that the worker is busy.
pub(crate) fn busy(words: String) -> Html {
    message("status", "oc-message is-busy", "loading", words)
}

/// The message that the worker has failed, with ways to continue.
pub(crate) fn failure(lang: Lang, id: &str, why: &str, buttons: Vec<Html>) -> Html {
    let parts = [heading(tr(lang, "oncall.failed")), note(why.to_owned()), row(buttons)];
    tagged("div", "oc-message", id, parts.into_iter().collect())
}
