//! A plain-text lesson editor next to the stage. It edits a copy of the open lesson, or a draft made from a run, and
//! reports errors by line.

mod draft;
mod histories;

use super::{Command, Context, Link};
use crate::activities::lesson;
use crate::activities::open::OpenMsg;
use crate::i18n::{Lang, tr};
use crate::model::RunMsg;
use crate::platform::storage;
use crate::widgets::{self, button, message, row};
use kraftscope_tutorials::drawing::without_histories;
use kraftscope_tutorials::rename::{declared_topics, rename_in_lesson, topics};
use kraftscope_tutorials::{CHAPTERS, FileFormat, Lesson};
use std::rc::Rc;
use yew::prelude::*;

/// The storage key of the text, which survives a reload.
pub(crate) const DRAFT: &str = "editing";
const FIELD: &str = "editor-text";

/// Messages for the editor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EditorMsg {
    /// Reopen the text from before a reload.
    Restore,
    /// The text so far.
    Type(String),
    /// Start with a lesson about the drawing that has this text.
    Drawing(String),
    /// Open the text as a lesson.
    Play,
    /// Save it as a file.
    Save,
    /// Create a link to it.
    Link,
    /// Close the editor and discard the text.
    Close,
    /// Choose the topic to rename.
    Topic(String),
    /// The topic's new name so far.
    Name(String),
    /// Rename the topic throughout the text.
    Rename,
}

/// The editor's state.
#[derive(Debug, Default)]
pub struct Editor {
    /// `None` while the editor is closed.
    text: Option<String>,
    is_opening: bool,
    /// Whether the text began as a lesson of an earlier release, which keeps its format.
    is_old_lesson: bool,
    /// The draft that the worker is writing.
    pending: Option<draft::Pending>,
    /// The lesson whose drawings the worker is solving.
    solving: Option<String>,
    error: String,
    topic: String,
    name: String,
    /// The key of the outcome of renaming.
    renamed: Option<&'static str>,
}

/// The open lesson's text, or the first lesson as a starting point. `None` while that is being fetched.
pub(super) fn source(cx: &mut Context<'_>) -> Option<Rc<str>> {
    let open = lesson::lesson_text(cx.model).map(|text| without_histories(&text).into());
    open.or_else(|| cx.text(&CHAPTERS[0].file(cx.model.lang)))
}

impl Editor {
    /// Whether the editor is shown.
    pub(crate) const fn is_open(&self) -> bool {
        self.text.is_some()
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if self.is_opening
            && let Some(text) = self.text.clone().or_else(|| Some(source(cx)?.to_string()))
        {
            self.is_opening = false;
            self.is_old_lesson = Lesson::format_of(&text) != FileFormat::Current;
            self.update(EditorMsg::Type(text), cx);
            cx.model.taken(Ok(String::new()));
            if cx.model.page.is_some() {
                self.update(EditorMsg::Play, cx);
            }
            cx.run(Command::Select(FIELD, 0, 0));
        }
        self.request_histories(cx);
    }

    pub(super) fn update(&mut self, msg: EditorMsg, cx: &mut Context<'_>) {
        if matches!(msg, EditorMsg::Play | EditorMsg::Save | EditorMsg::Link) {
            self.add_format(cx);
        }
        let text = self.text.clone().unwrap_or_default();
        match msg {
            EditorMsg::Restore => {
                self.text = storage::load(DRAFT);
                self.is_old_lesson =
                    self.text.as_deref().is_some_and(|text| Lesson::format_of(text) != FileFormat::Current);
            }
            EditorMsg::Type(text) => storage::save(DRAFT, self.text.insert(text)),
            EditorMsg::Drawing(drawing) => self.draft_drawing(drawing, cx),
            EditorMsg::Play => self.play(&text, cx),
            EditorMsg::Save => cx.run(Command::Download("lesson.md".into(), text.into_bytes())),
            EditorMsg::Link => {
                // The preview has the histories that the author has checked.
                let preview = lesson::lesson_text(cx.model).filter(|open| without_histories(open) == text);
                cx.send(RunMsg::LinkTo(preview.map_or(text, |open| open.to_string())));
            }
            EditorMsg::Close => {
                storage::forget(DRAFT);
                *self = Editor::default();
            }
            EditorMsg::Topic(topic) => self.topic = topic,
            EditorMsg::Name(name) => self.name = name,
            EditorMsg::Rename => self.renamed = Some(self.rename(&text, cx)),
        }
    }

    /// Gives a new lesson its `format` block, without which it would play by the rules of kraftscope 0.1.
    fn add_format(&mut self, cx: &mut Context<'_>) {
        if !self.is_old_lesson
            && let Some(text) = self.text.as_deref()
        {
            self.update(EditorMsg::Type(Lesson::with_format(text)), cx);
        }
    }

    fn play(&mut self, text: &str, cx: &mut Context<'_>) {
        cx.model.dismiss_notice();
        cx.send(OpenMsg::Text(text.to_owned()));
        self.show_error(text, cx);
    }

    /// Shows why the text did not open, if it did not, and selects the line.
    fn show_error(&mut self, text: &str, cx: &mut Context<'_>) {
        self.error = cx.model.refusal().unwrap_or_default();
        let number = |rest: &str| rest.split(|it: char| !it.is_ascii_digit()).next()?.parse::<usize>().ok();
        if let Some(line) = self.error.split("line ").skip(1).find_map(number) {
            let mut lines = text.split('\n').map(str::len);
            let start = lines.by_ref().take(line.saturating_sub(1)).map(|length| length + 1).sum();
            cx.run(Command::Select(FIELD, start, start + lines.next().unwrap_or(0)));
        }
    }

    fn chosen_topic<'a>(&self, text: &'a str) -> &'a str {
        let all = topics(text);
        all.iter().find(|topic| **topic == self.topic).or(all.first()).copied().unwrap_or_default()
    }

    fn rename(&mut self, text: &str, cx: &mut Context<'_>) -> &'static str {
        let from = self.chosen_topic(text);
        let to = self.name.trim();
        if from.is_empty()
            || to.is_empty()
            || !to.bytes().all(|it| it.is_ascii_alphanumeric() || b"._-".contains(&it))
        {
            return "editor.rename.invalid";
        }
        // Names clash only within one cluster. If just a declaration has been edited, renaming completes that edit.
        let mut blocks = text.split("```").map(declared_topics);
        if blocks.any(|declared| declared.contains(&from) && declared.contains(&to)) {
            return "editor.rename.taken";
        }
        self.update(EditorMsg::Type(rename_in_lesson(text, from, to)), cx);
        self.update(EditorMsg::Play, cx);
        self.name.clear();
        "editor.rename.done"
    }
}

/// The panel, if it is open.
pub(crate) fn view(editor: &Editor, lang: Lang, link: &Link) -> Html {
    let Some(text) = &editor.text else { return Html::default() };
    let own = link.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if event.key() == "Enter" && (event.ctrl_key() || event.meta_key()) {
            own.now(EditorMsg::Play);
        }
        // The page's shortcuts do not apply here.
        event.stop_propagation();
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
        html! { <input class="field" data-testid="editor-name" required=true spellcheck="false" aria-label={label.clone()} placeholder={label} value={editor.name.clone()} oninput={link.on_input(EditorMsg::Name)} /> },
        widgets::submit("editor-rename", "", tr(lang, "editor.rename")),
        message(
            "status",
            "note",
            "editor-renamed",
            editor.renamed.map(|key| tr(lang, key)).unwrap_or_default(),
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
            <textarea class="field mono" id={FIELD} data-testid={FIELD} spellcheck="false" aria-label={tr(lang, "export.lesson")} value={text.clone()} oninput={link.on_input(EditorMsg::Type)} />
            <button type="button" class="link-like error" data-testid="editor-wrong" hidden={editor.error.is_empty()} onclick={link.on_click(EditorMsg::Play)}>{ &editor.error }</button>
            { widgets::form("editor-renaming", "row", link.on(EditorMsg::Rename.into()), rename) }
            { row(buttons.map(|(id, look, key, msg)| button(id, look, tr(lang, key), link.on_click(msg))).into()) }
        </section>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::screens::test_page::TestPage;

    fn editing() -> TestPage {
        let mut page = TestPage::open("lesson=04-isr");
        page.send(RunMsg::ExportAs("lesson.edit"));
        page
    }

    #[test]
    fn a_renamed_topic_reaches_the_run_and_the_text_survives_a_reload() {
        let mut page = editing();
        page.send(EditorMsg::Name("grades".into()));
        page.send(EditorMsg::Rename);
        assert_eq!(
            (page.model.session.genesis().topics[0].name.as_str(), &*page.screens.editor.error),
            ("grades", "")
        );
        let mut reloaded = TestPage::open("sandbox");
        reloaded.send(EditorMsg::Restore);
        assert_eq!(reloaded.screens.editor.text, page.screens.editor.text);
    }

    #[test]
    fn an_error_selects_its_line() {
        let mut page = editing();
        let text =
            page.screens.editor.text.clone().expect("the lesson").replacen("\nbrokers ", "\nbrokerz ", 1);
        page.send(EditorMsg::Type(text.clone()));
        page.send(EditorMsg::Play);
        let selected =
            page.commands.iter().rev().find_map(|it| {
                if let Command::Select(_, from, to) = it { text.get(*from..*to) } else { None }
            });
        assert!(
            selected.is_some_and(|line| line.starts_with("brokerz")),
            "{selected:?}: {}",
            page.screens.editor.error
        );
    }
}
