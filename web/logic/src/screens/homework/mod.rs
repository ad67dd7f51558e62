//! Homework from the student's side: the list of items with the progress in each, the task's questions, and handing in.
//!
//! The points shown here and reported to a course system trust the student's browser. Grading replays the work instead.

mod abridge;
mod attempt;
mod challenge;
#[cfg(test)]
mod course_tests;
#[cfg(test)]
mod drill_tests;
mod drills;
pub mod form;
mod migrate;
mod state;
mod stored;
#[cfg(test)]
mod tests;

pub(super) use attempt::{Attempt, import, names_differ};
pub(super) use challenge::restart as restart_challenge;
pub(super) use form::to_replies;
pub use form::{Form, FormMsg};
pub use state::Progress;

use super::incident::Logbook;
use super::lab::Notebook;
use super::view_state::View;
use super::{Command, Context};
use crate::activities::challenge::task::TaskMsg;
use crate::activities::lesson::resume;
use crate::address::Place;
use crate::browser::HEADING;
use crate::links;
use crate::model::Model;
use challenge::ChallengeTask;
use kraftscope_grading::{Enter, Task};
use kraftscope_tutorials::card_names::CardNames;
use kraftscope_tutorials::{Item, ItemKind};
use serde::{Deserialize, Serialize};
use state::State;
use std::rc::Rc;

/// Messages for homework.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HomeworkMsg {
    /// Open this item.
    Open(Item),
    /// Fill in or hand in the form.
    Form(FormMsg),
    /// Save the answer as a file in one step, because the course system may not have it.
    SaveAnswer,
    /// Ask whether to erase the work, or stop asking.
    Confirm(bool),
    /// The page runs in a course system, which has this student. A later message adds work from another device.
    Connect(Student),
    /// The key of the banner about a course system, and the score that it names. An empty key removes it.
    Banner(String, String),
}

/// What a course system knows about the student.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Student {
    /// In the form `Last, First`.
    pub name: String,
    /// The student's number.
    pub id: String,
    /// The work of earlier visits.
    pub suspend_data: String,
    /// Work from this browser that the course system may have missed: copies in the same format, separated by spaces.
    pub unsent_data: String,
}

/// What a course system is told after every change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CourseReport {
    /// The points and the progress.
    pub progress: Progress,
    /// Whether any work has been done.
    pub is_started: bool,
    /// Whether the attempt can be closed: everything is done, and any written answers are handed in.
    pub is_complete: bool,
    /// The work, abridged if it exceeds SCORM's limit.
    pub suspend_data: String,
    /// The whole work, in the same format.
    pub work: String,
    /// Whether earlier work was abridged, and the rest is in another browser.
    pub is_partial: bool,
    /// Whether the work of earlier visits could be read.
    pub is_restored: bool,
    /// Whether the change is a keystroke, whose commit can wait for a pause.
    pub is_typing: bool,
}

impl CourseReport {
    /// The report as `static/later/scorm/lms.js` reads it.
    pub fn json(self) -> String {
        let Progress { points, max, done, total } = self.progress;
        let report = serde_json::json!({
            "points": points,
            "max": max,
            "done": done,
            "total": total,
            "isStarted": self.is_started,
            "isComplete": self.is_complete,
            "isPartial": self.is_partial,
            "isRestored": self.is_restored,
            "isTyping": self.is_typing,
            "data": self.suspend_data,
            "work": self.work,
        });
        report.to_string()
    }
}

/// The student's side of the open homework.
#[derive(Debug, Default)]
pub struct Homework {
    pub task: Option<Rc<Task>>,
    pub attempt: Attempt,
    challenge: ChallengeTask,
    /// The stored attempt has to be read again.
    is_stale: bool,
    pub answer_link: Option<String>,
    pub is_confirming: bool,
    is_listed: bool,
    /// The item that was opened last, which gets the focus when the student returns.
    last_item: Option<Item>,
    /// The course system's student, until the work is restored.
    connecting: Option<Student>,
    /// In a course system, whether its stored work could be read.
    pub course: Option<bool>,
    /// That work was abridged, and this browser lacks the rest.
    is_partial: bool,
    pub banner: Option<(String, String)>,
}

/// What the list shows besides the work.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct ListView {
    /// The task's id.
    task: String,
    has_answer_link: bool,
    is_confirming: bool,
}

impl View for ListView {
    const KEY: &str = "view.homework";
}

/// The key of the work on an incident or a challenge in this homework.
pub(super) fn attempt_key(task: &Task, item: &str) -> String {
    format!("task-{}-{item}", task.id())
}

fn link_to_answer(task: &Task) -> String {
    links::link(&Place::Answer(Attempt::load(task).state.answer(task).text()).to_string())
}

pub fn has_written_questions(task: &Task) -> bool {
    task.questions.iter().any(|question| question.choices.is_empty())
}

pub fn item_id(item: &Item) -> String {
    format!("item-{}-{}", item.kind.name(), item.name)
}

impl Homework {
    /// Whether the course system may have newer work than this tab, which can therefore no longer save.
    pub fn is_outdated(&self) -> bool {
        self.banner.as_ref().is_some_and(|(key, _)| key == "outdated" || key == "stale")
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        let is_stale = std::mem::take(&mut self.is_stale);
        migrate::continue_unfinished(cx);
        self.challenge.sync(is_stale, cx);
        let Some(homework) = &mut cx.model.coursework.homework else {
            self.task = None;
            return;
        };
        let task = Rc::clone(&homework.task);
        let reports = std::mem::take(&mut homework.reports);
        if !self.task.as_ref().is_some_and(|open| Rc::ptr_eq(open, &task)) {
            self.attempt = Attempt::load(&task);
            self.task = Some(Rc::clone(&task));
            self.load_view(&task);
        }
        cx.load_catalog();
        if is_stale || !reports.is_empty() {
            self.change(cx, move |state| {
                reports.iter().for_each(|(item, work)| state.record(item, work.clone()))
            });
        }
        self.draw_seed(cx);
        if let Some(work) = cx.model.homework_item().map(|item| self.attempt.state.work_on(item)) {
            resume::show_first_choices(cx.model, work);
        }
        if cx.model.coursework.catalog.entries.is_empty() {
            return;
        }
        if let Some(student) = self.connecting.take() {
            self.connect(&task, &student, cx);
        }
        if cx.model.shows_checklist() && !self.is_listed {
            cx.focus(&self.last_item.as_ref().map_or(HEADING.to_owned(), item_id));
        }
        self.is_listed = cx.model.shows_checklist();
    }

    fn load_view(&mut self, task: &Task) {
        let view = Some(ListView::load()).filter(|view| view.task == task.id()).unwrap_or_default();
        // Another tab may have started over.
        let has_work = self.attempt.state != State::default();
        self.answer_link =
            (view.has_answer_link && (has_work || self.attempt.restarts == 0)).then(|| link_to_answer(task));
        self.is_confirming = view.is_confirming;
    }

    fn save_view(&self) {
        let Some(task) = &self.task else { return };
        let has_answer_link = self.answer_link.is_some();
        ListView { task: task.id(), has_answer_link, is_confirming: self.is_confirming }.store();
    }

    fn connect(&mut self, task: &Task, student: &Student, cx: &mut Context<'_>) {
        let data = student.suspend_data.trim();
        let restored = if data.is_empty() { Some(State::default()) } else { State::resume(data, task) };
        self.course = Some(restored.is_some());
        self.is_partial = state::is_abridged(data) && student.unsent_data.is_empty();
        let mut restored = restored.unwrap_or_default();
        for copy in student.unsent_data.split_whitespace() {
            restored.merge(State::resume(copy, task).unwrap_or_default());
        }
        let who = match (task.enter, student.name.split_once(',')) {
            (Enter::Number, _) => student.id.clone(),
            (Enter::Nothing, _) => String::new(),
            // A Chinese name keeps its order.
            (_, Some((last, first))) if last.starts_with(|it| ('\u{3400}'..='\u{9fff}').contains(&it)) => {
                format!("{last}{}", first.trim())
            }
            (_, Some((last, first))) => format!("{} {last}", first.trim()),
            (_, None) => student.name.clone(),
        };
        if !who.trim().is_empty() {
            restored.form.who = who.trim().to_owned();
        }
        self.attempt = self.attempt.change(task, move |state| {
            let early = std::mem::replace(state, restored.clone());
            state.merge(early);
        });
        self.report(task, false, cx);
    }

    /// Makes the next `sync` read the stored work, which another tab or a backup may have changed.
    pub(super) const fn reload(&mut self) {
        self.is_stale = true;
    }

    fn change(&mut self, cx: &mut Context<'_>, change: impl Fn(&mut State) + 'static) {
        let Some(task) = self.task.clone() else { return };
        self.show(&task, self.attempt.change(&task, change), cx);
    }

    /// Shows and reports the stored attempt.
    fn show(&mut self, task: &Task, attempt: Attempt, cx: &mut Context<'_>) {
        if attempt == self.attempt {
            return;
        }
        // The open item still shows the previous student's work.
        if attempt.restarts != self.attempt.restarts && cx.model.homework_item().is_some() {
            cx.send(TaskMsg::List);
        }
        let is_typing = attempt.state.work == self.attempt.state.work
            && !attempt.state.is_handed_in
            && attempt.state.first_answers() == self.attempt.state.first_answers();
        self.attempt = attempt;
        // The link no longer contains the latest work.
        self.answer_link = None;
        self.save_view();
        self.report(task, is_typing, cx);
    }

    fn report(&self, task: &Task, is_typing: bool, cx: &mut Context<'_>) {
        cx.run(Command::Render);
        let Some(is_restored) = self.course else { return };
        let progress = self.progress(cx.model);
        let is_started = progress.done > 0 || !self.attempt.state.work.is_empty();
        let awaits_hand_in = has_written_questions(task) && !self.attempt.state.is_handed_in;
        cx.run(Command::ReportToCourse(CourseReport {
            progress,
            is_started,
            is_complete: progress.done == progress.total && !awaits_hand_in,
            suspend_data: self.attempt.state.suspend(task),
            work: self.attempt.state.pack(task),
            is_partial: self.is_partial,
            is_restored,
            is_typing,
        }));
    }

    pub(super) const fn form(&self) -> &Form {
        &self.attempt.state.form
    }

    pub fn progress(&self, model: &Model) -> Progress {
        self.task
            .as_ref()
            .map(|task| self.attempt.state.progress(task, &model.coursework.catalog.entries))
            .unwrap_or_default()
    }

    pub(super) fn update(&mut self, msg: HomeworkMsg, cx: &mut Context<'_>) {
        match msg {
            HomeworkMsg::Open(item) => {
                let address = self.address(&item, cx.model);
                self.last_item = Some(item);
                cx.send(TaskMsg::Item(address));
            }
            HomeworkMsg::Form(msg) => self.fill_in(msg, cx),
            HomeworkMsg::SaveAnswer => {
                cx.commands.extend(self.task.iter().map(|task| self.form().file(&link_to_answer(task))))
            }
            HomeworkMsg::Confirm(is_open) => {
                self.is_confirming = is_open;
                cx.focus(if is_open { "homework-keep" } else { "task-erase" });
            }
            HomeworkMsg::Connect(student) => {
                cx.model.coursework.is_in_course_system = true;
                self.connecting = Some(student);
            }
            HomeworkMsg::Banner(key, score) => self.banner = (!key.is_empty()).then_some((key, score)),
        }
        self.save_view();
    }

    fn fill_in(&mut self, msg: FormMsg, cx: &mut Context<'_>) {
        let Some(task) = self.task.clone() else { return };
        match msg {
            FormMsg::HandIn => {
                let progress = self.progress(cx.model);
                if self.course.is_some() && progress.done == progress.total {
                    self.change(cx, |state| state.is_handed_in = true);
                }
                let link = link_to_answer(&task);
                cx.copy(self.answer_link.insert(link).clone());
                cx.run(Command::Scroll("homework", true));
            }
            FormMsg::Save => cx.commands.extend(self.answer_link.iter().map(|link| self.form().file(link))),
            FormMsg::Erase => {
                for item in &task.items {
                    match item.kind {
                        ItemKind::Incident => Logbook::erase(&attempt_key(&task, &item.name)),
                        // Practice shares the lab's notebook, which may have nothing from this homework.
                        ItemKind::Lab if self.attempt.state.work_on(item).is_some() => {
                            Notebook::erase(&item.name)
                        }
                        ItemKind::Lab | ItemKind::Challenge | ItemKind::Lesson | ItemKind::Drill => {}
                    }
                }
                cx.model.erase_attempts(&task);
                self.show(&task, Attempt::start_over(&task), cx);
                self.update(HomeworkMsg::Confirm(false), cx);
            }
            // A chosen option is final.
            FormMsg::Choose(question, _) if self.form().reply(question).0.is_some() => {}
            edit => {
                let known = self.form().clone();
                let mut edited = known.clone();
                edited.edit(edit, task.questions.len());
                self.change(cx, move |state| {
                    state.form.apply(&known, &edited);
                    state.is_handed_in &= known.replies == edited.replies;
                });
            }
        }
    }

    /// The cards of a lesson that earn points, and whether each is finished.
    pub fn cards(&self, item: &Item, model: &Model) -> Vec<(usize, bool)> {
        let Some(entry) = model.coursework.catalog.entry(item) else { return Vec::new() };
        let work = self.attempt.state.work_on(item).cloned().unwrap_or_default();
        work.assess(&item.name, &entry.rubric).cards()
    }

    /// The 0-based card at which a lesson resumes: after the last finished card before the first unfinished one.
    pub fn next_card(&self, item: &Item, model: &Model) -> usize {
        let cards = self.cards(item, model);
        let first_open = cards.iter().filter(|(_, is_finished)| !is_finished).map(|(card, _)| *card).min();
        let following = cards.iter().map(|(card, _)| card + 1);
        following.filter(|next| first_open.is_some_and(|open| *next <= open)).max().unwrap_or(0)
    }

    /// What opens an item.
    fn address(&self, item: &Item, model: &Model) -> String {
        if item.kind != ItemKind::Lesson {
            return item.to_string();
        }
        let Some(entry) = model.coursework.catalog.entry(item) else {
            return item.to_string();
        };
        let card = self.next_card(item, model);
        let names = CardNames::of(&item.name);
        let choice = |card| {
            self.attempt
                .state
                .work_on(item)
                .and_then(|work| work.choice(&names, card))
                .map_or("-".to_owned(), |it| it.to_string())
        };
        format!("{item} {card} {}", (0..entry.cards).map(choice).collect::<Vec<_>>().join(","))
    }
}
