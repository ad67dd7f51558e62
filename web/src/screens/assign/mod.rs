//! Setting homework: the form, and then the task's link and QR code.

mod draft;
mod question;
mod tasks;
#[cfg(test)]
mod tests;
mod view;

pub(super) use draft::KEY as DRAFT;
pub(super) use tasks::{remember, remembered};
pub(crate) use view::view;

use super::{Client, Context};
use crate::address::Page;
use crate::i18n::tr;
use crate::model::Model;
use crate::model::coursework::homework::Start;
use crate::platform::files;
use draft::{Draft, Relation};
use kraftscope_grading::{Enter, Task};
use kraftscope_messages::grading::Published;
use kraftscope_messages::{Reply, Request, Response};
use kraftscope_tutorials::{Item, ItemKind};
use question::DraftQuestion;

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
    draft: Draft,
    is_loaded: bool,
    kind: Option<ItemKind>,
    /// The lesson whose questions are offered, and those questions with their answers.
    offers: (String, Vec<(String, Vec<String>)>),
    error: String,
    published: Option<Box<Published>>,
    is_enlarged: bool,
}

fn enter_named(name: &str) -> Enter {
    Enter::ALL.into_iter().find(|enter| enter.name() == name).unwrap_or(Enter::Name)
}

impl Assign {
    fn load(&mut self) {
        if !std::mem::replace(&mut self.is_loaded, true) {
            self.draft = Draft::load();
        }
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        if cx.model.page == Some(Page::Assign) {
            self.load();
            cx.load_catalog();
        } else {
            self.published = None;
            self.is_enlarged = false;
        }
    }

    /// Adds what was open to the draft, unless the draft was already based on it.
    pub(super) fn open(&mut self, start: Start) {
        self.load();
        let from = match &start {
            Start::Item(item) => item.to_string(),
            Start::Own(text) | Start::Task(text) => text.clone(),
        };
        let draft = &mut self.draft;
        match start {
            _ if from == draft.from => {}
            Start::Task(text) => *draft = Draft::of(&Task::read(&text).unwrap_or_default()),
            Start::Own(own) => {
                draft.own = own;
                draft.items = Vec::new();
                draft.title = None;
            }
            Start::Item(item) if draft.items.len() > 1 => {
                draft.items.extend((!draft.items.contains(&item)).then_some(item))
            }
            Start::Item(item) => {
                draft.own = String::new();
                draft.items = vec![item];
                draft.title = None;
            }
        }
        draft.from = from;
        self.kind = draft.items.first().map(|item| item.kind);
        draft.save();
    }

    fn title(&self, model: &Model) -> String {
        let first = || {
            self.draft
                .items
                .first()
                .map_or_else(|| self.draft.own_title(), |item| model.coursework.catalog.title(item))
        };
        self.draft.title.clone().unwrap_or_else(first)
    }

    pub(super) fn update(&mut self, msg: AssignMsg, cx: &mut Context<'_>) {
        let draft = &mut self.draft;
        let mut edit_question = |index: usize, edit: &dyn Fn(&mut DraftQuestion)| {
            draft.questions.get_mut(index).into_iter().for_each(edit)
        };
        match msg {
            AssignMsg::Asked(index, text) => edit_question(index, &|it| it.asked.clone_from(&text)),
            AssignMsg::Answers(index, text) => edit_question(index, &|it| it.answers.clone_from(&text)),
            AssignMsg::Kind(kind) => self.kind = Some(kind),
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
            AssignMsg::Lesson(name) if name.is_empty() => self.offers = Default::default(),
            AssignMsg::Lesson(name) => {
                cx.ask(Client::Questions, Request::Questions(name.clone(), cx.model.lang));
                self.offers = (name, Vec::new());
            }
            AssignMsg::Clear => {
                *draft = Draft::new();
                cx.focus("set-kind-lesson");
            }
            AssignMsg::Publish => self.publish(cx),
            AssignMsg::Change => {
                self.published = None;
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
                self.is_enlarged = is_enlarged;
                cx.focus(if is_enlarged { "set-code-large" } else { "set-code" });
            }
        }
        self.draft.save();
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
            self.error = tr(cx.model.lang, "task.set.no-items");
            return;
        }
        self.error.clear();
        let base = files::shared_link("").trim_end_matches('#').to_owned();
        let title = self.title(cx.model);
        let is_correction = self.draft.relation(&title) == Relation::Correction;
        let corrects = if is_correction { self.draft.earlier.as_ref().map(Task::text) } else { None };
        cx.ask(
            Client::Publish,
            Request::Publish { task: self.draft.text_with_new_origin(&title), corrects, base },
        );
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        match response {
            Ok(Reply::Questions(questions)) => self.offers.1 = questions,
            Ok(Reply::Published(published)) => {
                remember(&published.text);
                self.draft.on_published(Task::read(&published.text).unwrap_or_default());
                self.draft.save();
                self.published = Some(published);
                cx.run(super::Command::Scroll("main", false));
                cx.focus("set-copy");
            }
            other => self.error = other.err().unwrap_or_default(),
        }
    }
}
