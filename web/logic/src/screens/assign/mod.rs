//! Setting homework: the form, and then the task's link and QR code.

pub mod draft;
pub mod question;
mod tasks;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;

pub(super) use tasks::import_task;
pub use tasks::{remember, remembered};

use super::drafts::{DraftMsg, Kind, OpenDraft};
use super::view_state::{View, ViewState};
use super::{Client, Context};
use crate::address::Page;
use crate::i18n::tr;
use crate::links;
use crate::model::coursework::homework::Start;
use draft::{Draft, Relation};
use kraftscope_grading::{Enter, Task};
use kraftscope_messages::grading::Published;
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::{Item, ItemKind};
use question::DraftQuestion;
use serde::{Deserialize, Serialize};

/// Messages for the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AssignMsg {
    /// List the items of this kind.
    Kind(ItemKind),
    /// Add or remove an item.
    Toggle(Item),
    /// Move the item at the first index to the second, or remove it.
    Move(usize, Option<usize>),
    /// The title so far.
    Title(String),
    /// The text for the students so far.
    Instructions(String),
    /// What students enter to identify themselves.
    Enter(Enter),
    /// Add a question with these answers, one per line.
    AddQuestion(String, String),
    /// The text of this question so far.
    Asked(usize, String),
    /// The answers to this question so far.
    Answers(usize, String),
    /// Remove this question.
    DropQuestion(usize),
    /// Offer the questions of the named lesson.
    Lesson(String),
    /// Whether the new link accepts the answers to the earlier one.
    KeepAnswers(bool),
    /// Choose or delete a draft.
    Drafts(DraftMsg),
    /// Empty the form.
    Clear,
    /// Create the link.
    Publish,
    /// Return from the link to the form.
    Change,
    /// Copy the link.
    Copy,
    /// Save the task as a file.
    Save,
    /// Show the QR code across the window, or stop.
    Enlarge(bool),
}

/// The page's state.
#[derive(Debug, Default)]
pub struct Assign {
    pub page: ViewState<AssignPage>,
    /// What the open draft says.
    pub draft: Draft,
    is_loaded: bool,
    /// The questions of the chosen lesson, with their answers.
    pub offers: Vec<(String, Vec<String>)>,
    pub published: Option<Box<Published>>,
}

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct AssignPage {
    pub draft: OpenDraft,
    pub kind: Option<ItemKind>,
    /// The name of the lesson whose questions are offered, if any.
    pub lesson: String,
    pub error: String,
    /// The link to the draft's latest task takes the place of the form.
    pub shows_link: bool,
    pub is_enlarged: bool,
}

impl View for AssignPage {
    const KEY: &str = "view.assign";
}

pub fn enter_named(name: &str) -> Enter {
    Enter::ALL.into_iter().find(|enter| enter.name() == name).unwrap_or(Enter::Name)
}

impl Assign {
    /// Reads the open draft, and requests again what the worker had given for it.
    fn load(&mut self, cx: &mut Context<'_>) {
        if std::mem::replace(&mut self.is_loaded, true) {
            return;
        }
        self.page.draft.resume(Kind::Homework);
        self.draft = Draft::read(self.page.draft.text());
        self.request_offers(cx);
        match &self.draft.earlier {
            Some(task) if self.page.shows_link => request_link(task.text(), None, cx),
            _ => self.page.shows_link = false,
        }
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if cx.model.page == Some(Page::Assign) {
            self.load(cx);
            cx.load_catalog();
        }
        self.page.save();
    }

    /// Adds what was open to the draft, unless the draft was already based on it. If that takes anything out of the
    /// form, the result is another draft.
    pub(super) fn open(&mut self, start: Start, cx: &mut Context<'_>) {
        self.load(cx);
        self.show_form(cx);
        let from = match &start {
            Start::Item(item) => item.to_string(),
            Start::Own(text) | Start::Task(text) => text.clone(),
        };
        let draft = &mut self.draft;
        let is_same_draft = from == draft.from || (matches!(start, Start::Item(_)) && draft.items.len() > 1);
        let is_authored = matches!(start, Start::Own(_));
        match start {
            _ if from == draft.from => {}
            Start::Task(text) => *draft = Draft::of(&Task::read(&text).unwrap_or_default()),
            Start::Own(own) => {
                draft.own = own;
                draft.items = Vec::new();
                draft.title = None;
            }
            Start::Item(item) if is_same_draft => {
                draft.items.extend((!draft.items.contains(&item)).then_some(item))
            }
            Start::Item(item) => {
                draft.own = String::new();
                draft.items = vec![item];
                draft.title = None;
            }
        }
        draft.from = from;
        self.page.kind = draft.items.first().map(|item| item.kind);
        if is_same_draft {
            self.save();
        } else {
            self.page.draft.open(Kind::Homework, self.draft.stored_text());
        }
        if is_authored {
            self.page.draft.keep(Kind::Homework);
        }
    }

    fn save(&mut self) {
        self.page.draft.edit(Kind::Homework, self.draft.stored_text());
    }

    fn show_form(&mut self, cx: &mut Context<'_>) {
        cx.cancel(Client::Publish);
        self.published = None;
        self.page.shows_link = false;
        self.page.is_enlarged = false;
        self.page.error.clear();
    }

    fn choose(&mut self, msg: DraftMsg, cx: &mut Context<'_>) {
        self.page.draft.update(Kind::Homework, msg);
        self.draft = Draft::read(self.page.draft.text());
        self.show_form(cx);
    }

    fn request_offers(&mut self, cx: &mut Context<'_>) {
        self.offers.clear();
        cx.cancel(Client::Questions);
        if !self.page.lesson.is_empty() {
            cx.ask(Client::Questions, Request::Questions(self.page.lesson.clone(), cx.model.lang));
        }
    }

    pub(super) fn update(&mut self, msg: AssignMsg, cx: &mut Context<'_>) {
        self.load(cx);
        let draft = &mut self.draft;
        let mut edit_question = |index: usize, edit: &dyn Fn(&mut DraftQuestion)| {
            draft.questions.get_mut(index).into_iter().for_each(edit)
        };
        match msg {
            AssignMsg::Asked(index, text) => edit_question(index, &|it| it.asked.clone_from(&text)),
            AssignMsg::Answers(index, text) => edit_question(index, &|it| it.answers.clone_from(&text)),
            AssignMsg::Kind(kind) => self.page.kind = Some(kind),
            AssignMsg::Toggle(item) if draft.items.contains(&item) => {
                draft.items.retain(|other| *other != item)
            }
            AssignMsg::Toggle(item) => draft.items.push(item),
            AssignMsg::Move(from, to) => self.move_item(from, to, cx),
            AssignMsg::Title(title) => draft.title = Some(title),
            AssignMsg::Instructions(instructions) => draft.instructions = instructions,
            AssignMsg::Enter(enter) => draft.enter = enter,
            AssignMsg::AddQuestion(asked, answers) => {
                if asked.is_empty() {
                    cx.focus(&format!("set-asked-{}", draft.questions.len()));
                }
                draft.questions.push(DraftQuestion { asked, answers, source: String::new() });
            }
            AssignMsg::DropQuestion(index) => draft.remove_question(index),
            AssignMsg::KeepAnswers(keeps) => draft.keeps_answers = Some(keeps),
            AssignMsg::Lesson(name) => {
                self.page.lesson = name;
                self.request_offers(cx);
            }
            AssignMsg::Drafts(msg) => return self.choose(msg, cx),
            AssignMsg::Clear => {
                self.choose(DraftMsg::Delete, cx);
                cx.focus("set-kind-lesson");
            }
            AssignMsg::Publish => self.publish(cx),
            AssignMsg::Change => {
                self.show_form(cx);
                cx.focus("set-title");
            }
            AssignMsg::Copy => {
                if let Some(published) = &self.published {
                    cx.copy(published.link.clone());
                }
            }
            AssignMsg::Save => cx.commands.extend(
                self.published
                    .iter()
                    .map(|it| super::Command::Download("task.txt".into(), it.text.clone().into_bytes())),
            ),
            AssignMsg::Enlarge(is_enlarged) => {
                self.page.is_enlarged = is_enlarged;
                cx.focus(if is_enlarged { "set-code-large" } else { "set-code" });
            }
        }
        self.save();
    }

    fn move_item(&mut self, from: usize, to: Option<usize>, cx: &mut Context<'_>) {
        let items = &mut self.draft.items;
        match to {
            Some(to) if from.max(to) < items.len() => {
                items.swap(from, to);
                cx.focus(&format!("set-{}-{to}", if to < from { "up" } else { "down" }));
            }
            Some(_) => {}
            None => {
                self.draft.own.clear();
                items.drain(from.min(items.len())..items.len().min(from + 1));
                cx.focus(
                    &items.len().checked_sub(1).map_or("set-kind-lesson".to_owned(), |last| {
                        format!("set-remove-{}", from.min(last))
                    }),
                );
            }
        }
    }

    fn publish(&mut self, cx: &mut Context<'_>) {
        if self.draft.items.is_empty() && self.draft.own.is_empty() {
            self.page.error = tr(cx.model.lang, "task.set.no-items");
            return;
        }
        self.show_form(cx);
        let title = self.draft.title(cx.model);
        let is_correction = self.draft.relation(&title) == Relation::Correction;
        let corrects = if is_correction { self.draft.earlier.as_ref().map(Task::text) } else { None };
        request_link(self.draft.text_with_new_origin(&title), corrects, cx);
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        match response {
            Ok(Reply::Questions(questions)) => self.offers = questions,
            Ok(Reply::Published(published)) if self.page.shows_link => self.published = Some(published),
            Ok(Reply::Published(published)) => {
                remember(&published.text);
                self.draft.on_published(Task::read(&published.text).unwrap_or_default());
                self.save();
                self.page.shows_link = true;
                self.published = Some(published);
                cx.run(super::Command::Scroll("main", false));
                cx.focus("set-copy");
            }
            other => {
                self.page.shows_link = self.published.is_some();
                self.page.error = other.err().unwrap_or_default();
            }
        }
    }
}

fn request_link(task: String, corrects: Option<String>, cx: &mut Context<'_>) {
    let base = links::shared_link("").trim_end_matches('#').to_owned();
    cx.ask(Client::Publish, Request::Publish { task, corrects, base });
}
