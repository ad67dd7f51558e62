//! A plain-text lesson editor next to the stage. It edits a copy of the open lesson, or a draft made from a run, and
//! reports errors by line.

mod draft;
mod histories;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;

use super::drafts::{DraftMsg, Kind, OpenDraft};
use super::view_state::{View, ViewState};
use super::{Command, Context};
use crate::activities::lesson;
use crate::activities::open::OpenMsg;
use crate::model::RunMsg;
use kraftscope_core::digest::Digest;
use kraftscope_tutorials::drawing::without_histories;
use kraftscope_tutorials::rename::{declared_topics, rename_in_lesson, topics};
use kraftscope_tutorials::{CHAPTERS, FileFormat, Lesson};
use serde::{Deserialize, Serialize};
use std::hash::Hasher;
use std::rc::Rc;

pub const FIELD: &str = "editor-text";

/// Messages for the editor.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EditorMsg {
    /// Choose or delete a draft.
    Drafts(DraftMsg),
    /// The text so far.
    Type(String),
    /// Start with a lesson about the drawing that has this text.
    Drawing(String),
    /// Open the text as a lesson.
    Play,
    /// Save it as a file.
    Save,
    /// Preview it and, if it has no error, create a link to it.
    Link,
    /// Close the editor. The text stays among the drafts.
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
    pub panel: ViewState<Panel>,
    /// What the editor starts with, once that has been fetched.
    opening: Option<Opening>,
    /// The draft that the worker is writing.
    pending: Option<draft::Pending>,
    /// The lesson whose drawings the worker is solving.
    solving: Option<String>,
    /// A link is created as soon as the preview has opened.
    is_linking: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Opening {
    /// The text that this tab had last.
    Draft,
    /// A copy of the open lesson.
    Copy,
    /// A copy of the first lesson.
    New,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Panel {
    pub is_open: bool,
    pub draft: OpenDraft,
    /// Whether the text began as a lesson of an earlier release, which keeps its format.
    is_old_lesson: bool,
    /// The [`fingerprint`] of the draft's latest preview.
    previewed: u64,
    pub error: String,
    topic: String,
    pub name: String,
    /// The key of the outcome of renaming.
    pub renamed: Option<String>,
}

impl View for Panel {
    const KEY: &str = "view.editor";
}

/// Identifies a lesson's text, with or without the histories of its drawings.
fn fingerprint(text: &str) -> u64 {
    let mut digest = Digest::default();
    digest.write(without_histories(text).as_bytes());
    digest.finish()
}

/// The open lesson's text, or the first lesson as a starting point. `None` while that is being fetched.
pub(super) fn source(cx: &mut Context<'_>) -> Option<Rc<str>> {
    let open = lesson::lesson_text(cx.model).map(|text| without_histories(&text).into());
    open.or_else(|| cx.text(&CHAPTERS[0].file(cx.model.lang)))
}

impl Editor {
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if let Some(opening) = self.opening {
            self.try_opening(opening, cx);
        }
        self.request_histories(cx);
        if self.is_linking && self.solving.is_none() && cx.model.job.is_none() {
            self.is_linking = false;
            self.link(cx);
        }
        self.panel.save();
    }

    fn try_opening(&mut self, opening: Opening, cx: &mut Context<'_>) {
        let text = match opening {
            Opening::Draft => Some(self.panel.draft.text().into()),
            Opening::Copy => source(cx),
            Opening::New => cx.text(&CHAPTERS[0].file(cx.model.lang)),
        };
        let Some(text) = text else { return };
        self.opening = None;
        self.reopen(text.to_string());
        cx.model.taken(Ok(String::new()));
        if cx.model.page.is_some() || opening != Opening::Copy {
            self.update(EditorMsg::Play, cx);
        }
        if self.panel.error.is_empty() {
            cx.run(Command::Select(FIELD, 0, 0));
        }
    }

    /// Shows this text. The previous one stays among the drafts.
    pub(super) fn reopen(&mut self, text: String) {
        if self.panel.draft.text() != text {
            self.add_format();
            self.panel.draft.open(Kind::Lesson, text);
            self.on_switch();
        }
        self.panel.is_open = true;
    }

    fn on_switch(&mut self) {
        let draft = std::mem::take(&mut self.panel.draft);
        let is_old_lesson = Lesson::format_of(draft.text()) != FileFormat::Current;
        *self.panel = Panel { is_open: self.panel.is_open, draft, is_old_lesson, ..Panel::default() };
    }

    pub(super) fn update(&mut self, msg: EditorMsg, cx: &mut Context<'_>) {
        if matches!(msg, EditorMsg::Play | EditorMsg::Save | EditorMsg::Link | EditorMsg::Close) {
            self.add_format();
        }
        self.is_linking = msg == EditorMsg::Link;
        let text = self.panel.draft.text().to_owned();
        match msg {
            EditorMsg::Drafts(msg) => self.choose(msg),
            EditorMsg::Type(text) => {
                self.panel.is_open = true;
                self.panel.draft.edit(Kind::Lesson, text);
            }
            EditorMsg::Drawing(drawing) => self.draft_drawing(drawing, cx),
            EditorMsg::Link if self.preview(cx).is_some() => {}
            EditorMsg::Play | EditorMsg::Link => self.play(&text, cx),
            EditorMsg::Save => cx.run(Command::Download("lesson.md".into(), text.into_bytes())),
            EditorMsg::Close => self.panel.is_open = false,
            EditorMsg::Topic(topic) => self.panel.topic = topic,
            EditorMsg::Name(name) => self.panel.name = name,
            EditorMsg::Rename => self.panel.renamed = Some(self.rename(&text, cx).to_owned()),
        }
    }

    fn choose(&mut self, msg: DraftMsg) {
        if matches!(msg, DraftMsg::Open(_) | DraftMsg::New) {
            self.add_format();
        }
        let previous = self.panel.draft.text().to_owned();
        self.panel.draft.update(Kind::Lesson, msg);
        if self.panel.draft.text().is_empty() {
            self.opening = Some(Opening::New);
        } else if self.panel.draft.text() != previous {
            self.on_switch();
            self.opening = Some(Opening::Draft);
        }
    }

    /// Gives a new lesson its `format` block, without which it would play by the rules of kraftscope 0.1.
    fn add_format(&mut self) {
        if !self.panel.is_old_lesson {
            let text = Lesson::with_format(self.panel.draft.text());
            self.panel.draft.edit(Kind::Lesson, text);
        }
    }

    /// The open lesson's text, if that is the draft's. It has the histories that the author has checked.
    fn preview(&self, cx: &Context<'_>) -> Option<Rc<str>> {
        lesson::lesson_text(cx.model).filter(|open| fingerprint(open) == fingerprint(self.panel.draft.text()))
    }

    fn link(&self, cx: &mut Context<'_>) {
        let text = self.panel.draft.text();
        match self.preview(cx) {
            Some(preview) => cx.send(RunMsg::LinkTo(preview.to_string())),
            None if self.panel.error.is_empty() && !Lesson::is_lesson(text) => {
                cx.send(RunMsg::LinkTo(text.to_owned()))
            }
            None => {}
        }
    }

    fn play(&mut self, text: &str, cx: &mut Context<'_>) {
        cx.model.dismiss_notice();
        // The author may want to try the other answers, and has no use for those to the previous version.
        let open = lesson::lesson_text(cx.model).map(|open| fingerprint(&open));
        if open.is_some_and(|open| open == self.panel.previewed || open == fingerprint(text)) {
            cx.model.forget_attempt();
        }
        cx.send(OpenMsg::Text(text.to_owned()));
        self.show_error(text, cx);
    }

    /// Shows why the text did not open, if it did not, and selects the line.
    fn show_error(&mut self, text: &str, cx: &mut Context<'_>) {
        self.panel.error = cx.model.refusal().unwrap_or_default();
        if self.preview(cx).is_some() {
            self.panel.previewed = fingerprint(text);
        }
        let number = |rest: &str| rest.split(|it: char| !it.is_ascii_digit()).next()?.parse::<usize>().ok();
        if let Some(line) = self.panel.error.split("line ").skip(1).find_map(number) {
            let mut lines = text.split('\n').map(str::len);
            let start = lines.by_ref().take(line.saturating_sub(1)).map(|length| length + 1).sum();
            cx.run(Command::Select(FIELD, start, start + lines.next().unwrap_or(0)));
        }
    }

    pub fn chosen_topic<'a>(&self, text: &'a str) -> &'a str {
        let all = topics(text);
        all.iter().find(|topic| **topic == self.panel.topic).or(all.first()).copied().unwrap_or_default()
    }

    fn rename(&mut self, text: &str, cx: &mut Context<'_>) -> &'static str {
        let from = self.chosen_topic(text);
        let to = self.panel.name.trim();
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
        self.panel.name.clear();
        "editor.rename.done"
    }
}
