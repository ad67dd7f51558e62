//! The editor's panel.

#[cfg(test)]
mod tests;

use super::Link;
use super::drafts::Chooser;
use crate::i18n::{Lang, tr};
use crate::screens::drafts::Kind;
use crate::screens::editor::{Editor, EditorMsg, FIELD};
use crate::widgets::{self, button, message, row};
use kraftscope_tutorials::rename::topics;
use yew::prelude::*;

/// The panel, if it is open.
pub(crate) fn view(editor: &Editor, lang: Lang, link: &Link) -> Html {
    let panel = &*editor.panel;
    if !panel.is_open {
        return Html::default();
    }
    let text = panel.draft.text();
    let own = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Enter" && (event.ctrl_key() || event.meta_key()) {
            own.now(EditorMsg::Play);
        }
        // The page's shortcuts do not apply here.
        event.stop_propagation();
    };
    let chooser = Chooser {
        kind: Kind::Lesson,
        open: &panel.draft,
        title: &title,
        wrap: |msg| EditorMsg::Drafts(msg).into(),
        lang,
        link,
    };
    let options = topics(text).iter().map(|it| (it.to_string(), it.to_string())).collect();
    let label = tr(lang, "editor.rename.name");
    let rename = vec![
        widgets::select(
            "editor-topic",
            tr(lang, "editor.rename.topic"),
            options,
            editor.chosen_topic(text),
            link.on_change(EditorMsg::Topic),
        ),
        html! { <input class="field" data-testid="editor-name" required=true spellcheck="false" aria-label={label.clone()} placeholder={label} value={panel.name.clone()} oninput={link.on_input(EditorMsg::Name)} /> },
        widgets::submit("editor-rename", "", tr(lang, "editor.rename")),
        message(
            "status",
            "note",
            "editor-renamed",
            panel.renamed.as_ref().map(|key| tr(lang, key)).unwrap_or_default(),
        ),
    ];
    let buttons = [
        ("editor-play", "primary", "editor.play", EditorMsg::Play),
        ("editor-save", "", "editor.save", EditorMsg::Save),
        ("editor-link", "", "editor.link", EditorMsg::Link),
        ("editor-close", "", "close", EditorMsg::Close),
    ];
    html! {
        <section class="editor" id="lesson-editor" aria-label={tr(lang, "export.lesson.edit")} {onkeydown}>
            { chooser.view() }
            <textarea class="field mono" id={FIELD} data-testid={FIELD} spellcheck="false" aria-label={tr(lang, "export.lesson")} value={text.to_owned()} oninput={link.on_input(EditorMsg::Type)} />
            <button type="button" class="link-like error" data-testid="editor-wrong" hidden={panel.error.is_empty()} onclick={link.on_click(EditorMsg::Play)}>{ &panel.error }</button>
            { widgets::form("editor-renaming", "row", link.on(EditorMsg::Rename.into()), rename) }
            { row(buttons.map(|(id, look, key, msg)| button(id, look, tr(lang, key), link.on_click(msg))).into()) }
        </section>
    }
}

/// A lesson's title, even if the rest of its text has an error.
fn title(text: &str) -> String {
    text.trim_start_matches(['#', ' ', '\n']).lines().next().unwrap_or_default().to_owned()
}
