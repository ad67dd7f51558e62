//! Grading: the instructor supplies answers and a gradebook, and the worker replays them. Nothing leaves this machine.
//!
//! Scores for free-text replies and names assigned by hand are stored in this browser under the task's id.

mod decisions;
mod inputs;
mod layout;
pub mod marks;
#[cfg(test)]
mod tests;

pub(super) use decisions::Decisions;

use super::files::refuse;
use super::view_state::View;
use super::{Client, Command, Context, assign};
use crate::activities::open::OpenMsg;
use crate::address::Page;
use crate::browser::ReadError;
use crate::counts::share;
use crate::i18n::{Lang, t, tr};
use inputs::{Gradebook, Inputs};
use kraftscope_core::normalise::fold;
use kraftscope_grading::{MAX_ARCHIVE_BYTES, Mark, Target};
use kraftscope_messages::files::File;
use kraftscope_messages::grading::{Graded, ReportQuery, SheetQuery};
use kraftscope_messages::{Reply, Request, Response};
use layout::{Layout, Trace};
use marks::Marks;
use std::rc::Rc;

/// Messages for grading.
#[derive(Clone, Debug, PartialEq)]
pub enum GradingMsg {
    /// The pasted text so far.
    Type(String),
    /// Grade the pasted text.
    Check,
    /// Grade these files too.
    Add(Vec<File>),
    /// Show why some files were not added.
    Refused(String),
    /// Use the first of these files as the gradebook.
    Gradebook(Vec<File>),
    /// Forget the answers, but not the task.
    Clear,
    /// Show the free-text replies instead of the table, or the reverse.
    ShowReplies(bool),
    /// Hide or show the answers that are solved.
    ToggleUnsolved,
    /// Show or hide this answer's details.
    Expand(usize),
    /// Show a student's run.
    Look(String),
    /// Give an answer's reply to a question this percentage of a point.
    Score(usize, usize, Option<u8>),
    /// Leave the free-text questions out of the grades, or count them again.
    ToggleFreeText,
    /// Allow or forbid new grades to replace higher ones.
    ToggleLowering,
    /// Assign an answer to the named students. Empty names are ignored.
    Assign(usize, Vec<String>),
    /// Offer every student for this answer.
    OfferStudents(usize),
    /// Choose the gradebook's column.
    Column(Option<Target>),
    /// The grade for full points, as typed so far.
    OutOf(String),
    /// Save the table, or with `true` the gradebook.
    Save(bool),
}

/// The page's state.
#[derive(Debug, Default)]
pub struct Grading {
    pub inputs: Inputs,
    /// The stored inputs have been read.
    is_loaded: bool,
    pub layout: Layout,
    /// The stored layout has been read. Every page needs it, for the way back from a student's run.
    has_layout: bool,
    /// The files of an earlier visit were not kept, and none have been added since.
    pub lacks_files: bool,
    /// The user has been on another page, where a task that the answers lack may have been added.
    is_retry_due: bool,
    pub status: String,
    pub marks: Option<Marks>,
    /// The language and the titles of the items in the latest report.
    wording: Option<(Lang, Vec<String>)>,
    /// A newer report is on its way.
    pub is_stale: bool,
    /// The file to save once it has arrived.
    saving: Option<bool>,
}

impl Grading {
    fn load_layout(&mut self) {
        if !std::mem::replace(&mut self.has_layout, true) {
            self.layout = Layout::load();
        }
    }

    /// Grades the stored files, the first time that they are needed.
    fn load(&mut self, cx: &mut Context<'_>) {
        self.load_layout();
        if std::mem::replace(&mut self.is_loaded, true) {
            return;
        }
        self.inputs = Inputs::load();
        self.lacks_files = Trace::load().has_files && !self.inputs.has_files();
        if self.inputs.gradebook.is_some() {
            self.status = tr(cx.model.lang, "gradebook.loaded");
        }
        self.grade(cx);
    }

    fn save_inputs(&mut self) {
        self.inputs.save();
        self.lacks_files &= !self.inputs.has_files();
        Trace { has_files: self.inputs.has_files() || self.lacks_files }.store();
    }

    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        self.load_layout();
        if self.layout.is_looking && (cx.model.page.is_some() || cx.model.is_guided()) {
            self.layout.is_looking = false;
            self.layout.store();
        }
        if cx.model.page == Some(Page::Grading) {
            cx.load_catalog();
            self.load(cx);
            if std::mem::take(&mut self.is_retry_due) && self.marks.is_none() {
                self.grade(cx);
            }
            if self.wording != self.current_wording(cx) {
                self.request_report(cx);
            }
        } else {
            self.is_retry_due = !self.inputs.files.is_empty();
        }
    }

    fn current_wording(&self, cx: &Context<'_>) -> Option<(Lang, Vec<String>)> {
        let items = self.marks.as_ref()?.task.items.iter();
        Some((cx.model.lang, items.map(|item| cx.model.coursework.catalog.title(item)).collect()))
    }

    /// Applies manual scores that were loaded from a file.
    pub(super) fn reload_decisions(&mut self, cx: &mut Context<'_>) {
        if let Some(marks) = &mut self.marks {
            marks.load_decisions();
            self.request_report(cx);
        }
    }

    /// Grades the answer from a link, if any. `task` is the open task, if any.
    pub(super) fn open(&mut self, answer: String, task: String, cx: &mut Context<'_>) {
        self.load(cx);
        let is_news = !answer.is_empty() || self.marks.is_none();
        if !task.is_empty() {
            self.inputs.task = task;
        }
        if is_news {
            self.add(pasted(&answer, cx), cx);
        }
    }

    pub(super) fn update(&mut self, msg: GradingMsg, cx: &mut Context<'_>) {
        self.load(cx);
        match msg {
            GradingMsg::Type(text) => self.layout.pasted = text,
            GradingMsg::Check => {
                let files = pasted(&std::mem::take(&mut self.layout.pasted), cx);
                self.add(files, cx);
            }
            GradingMsg::Add(files) => self.add(files, cx),
            GradingMsg::Refused(why) => self.layout.refusal = why,
            GradingMsg::Gradebook(files) => {
                files.into_iter().take(1).for_each(|file| self.use_gradebook(file, cx))
            }
            GradingMsg::Clear => {
                let files: Vec<_> =
                    self.inputs.files.iter().filter_map(|file| inputs::task_in(file)).map(Rc::new).collect();
                let status =
                    if files.is_empty() { String::new() } else { tr(cx.model.lang, "answers.known") };
                let inputs = Inputs { files, task: self.inputs.task.clone(), ..Inputs::default() };
                *self = Grading { inputs, status, is_loaded: true, has_layout: true, ..Grading::default() };
                self.save_inputs();
                for client in [Client::Grade, Client::Report] {
                    cx.cancel(client);
                }
            }
            GradingMsg::ShowReplies(shows) => self.layout.shows_replies = shows,
            GradingMsg::ToggleUnsolved => self.layout.hides_solved = !self.layout.hides_solved,
            GradingMsg::Expand(answer) if self.layout.expanded.contains(&answer) => {
                self.layout.expanded.retain(|it| *it != answer)
            }
            GradingMsg::Expand(answer) => self.layout.expanded.push(answer),
            GradingMsg::OfferStudents(answer) => self.layout.offered.push(answer),
            GradingMsg::Look(run) => {
                cx.send(OpenMsg::Text(run));
                self.layout.is_looking = true;
            }
            GradingMsg::Score(answer, question, percent) => {
                self.decide(|marks| marks.score(answer, question, percent), cx)
            }
            GradingMsg::ToggleFreeText => self.decide(Marks::toggle_free_text, cx),
            GradingMsg::Assign(answer, names) => self.decide(|marks| marks.assign(answer, names), cx),
            GradingMsg::ToggleLowering => self.choose(&|book| book.may_lower = !book.may_lower, cx),
            // Another column may have another maximum.
            GradingMsg::Column(target) => self.choose(
                &|book| {
                    book.target = target.clone();
                    book.out_of = String::new();
                    book.may_lower = false;
                },
                cx,
            ),
            GradingMsg::OutOf(text) => self.choose(&|book| book.out_of.clone_from(&text), cx),
            GradingMsg::Save(is_gradebook) => {
                self.saving = Some(is_gradebook);
                self.save(cx);
            }
        }
        self.layout.store();
    }

    fn decide(&mut self, decision: impl FnOnce(&mut Marks), cx: &mut Context<'_>) {
        if let Some(marks) = &mut self.marks {
            decision(marks);
            self.request_report(cx);
        }
    }

    fn choose(&mut self, change: &dyn Fn(&mut Gradebook), cx: &mut Context<'_>) {
        self.inputs.gradebook.iter_mut().for_each(change);
        self.save_inputs();
        self.request_report(cx);
    }

    fn use_gradebook(&mut self, file: File, cx: &mut Context<'_>) {
        self.inputs.gradebook = Some(Gradebook { file: file.clone(), ..Gradebook::default() });
        self.inputs.is_chosen = true;
        self.layout.refusal.clear();
        if inputs::has_answer(&file) {
            return self.add(vec![file], cx);
        }
        self.choose(&|_| (), cx);
        if self.marks.is_none() {
            self.status = tr(cx.model.lang, "gradebook.loaded");
        }
    }

    fn add(&mut self, files: Vec<File>, cx: &mut Context<'_>) {
        let files: Vec<_> =
            files.into_iter().map(Rc::new).filter(|file| !self.inputs.files.contains(file)).collect();
        let total: usize = self.inputs.files.iter().chain(&files).map(|file| file.bytes.len()).sum();
        if total > MAX_ARCHIVE_BYTES {
            return refuse(ReadError::TotalTooLarge(total as u64), cx);
        }
        self.layout.refusal.clear();
        if !files.is_empty() {
            // The rows may move.
            self.layout.expanded.clear();
            self.layout.shows_replies = false;
        }
        self.layout.store();
        self.inputs.files.extend(files);
        self.save_inputs();
        self.grade(cx);
    }

    fn grade(&mut self, cx: &mut Context<'_>) {
        if self.inputs.files.is_empty() {
            return;
        }
        self.status = tr(cx.model.lang, "answers.reading");
        let open = Some(self.inputs.task.clone()).filter(|task| !task.is_empty());
        cx.cancel(Client::Grade);
        cx.ask(
            Client::Grade,
            Request::Grade {
                tasks: open.into_iter().chain(assign::remembered()).collect(),
                files: self.inputs.files.clone(),
            },
        );
    }

    fn request_report(&mut self, cx: &mut Context<'_>) {
        self.wording = self.current_wording(cx);
        let Some((marks, (_, titles))) = self.marks.as_ref().zip(self.wording.clone()) else { return };
        let sheet = self.inputs.gradebook.as_ref().map(|book| SheetQuery {
            bytes: book.file.bytes.clone(),
            target: book.target.clone(),
            out_of: fold(book.out_of.trim()).parse().ok().filter(|grade: &f64| grade.is_finite()),
            may_lower: book.may_lower,
            assigned: (0..marks.all.len()).map(|answer| marks.assigned(answer)).collect(),
        });
        let mut brief = marks.all.clone();
        // The runs are long, and the report does not need them.
        for mark in &mut brief {
            mark.run.clear();
            mark.items.iter_mut().for_each(|item| item.run.clear());
        }
        if marks.omits_free_text() {
            brief.iter_mut().for_each(Mark::omit_free_text);
        }
        self.is_stale = true;
        cx.ask(
            Client::Report,
            Request::Report(Box::new(ReportQuery {
                task: marks.text.clone(),
                marks: brief,
                answers: marks.answers.clone(),
                titles,
                sheet,
                texts: cx.texts(),
            })),
        );
    }

    pub(super) fn receive(&mut self, response: Response, cx: &mut Context<'_>) {
        let lang = cx.model.lang;
        if let Ok(Reply::Graded(_)) = response {
            cx.cancel(Client::Grade);
        }
        match response {
            Ok(Reply::Replayed(done, of)) => self.status = share(lang, "answers.played", done, of),
            Ok(Reply::Graded(Graded::Marks { task, marks, answers, gradebook })) => {
                self.show(task, marks, answers, gradebook, cx)
            }
            Ok(Reply::Graded(Graded::TooLarge(name))) => {
                self.status.clear();
                refuse(ReadError::FileTooLarge(name), cx);
            }
            Ok(Reply::Graded(Graded::Damaged(name))) => {
                self.status = t(lang, "answers.damaged", &[("name", name)])
            }
            Ok(Reply::Graded(Graded::UnknownTask)) => self.status = tr(lang, "answers.unknown"),
            Ok(Reply::Graded(Graded::NoAnswers)) => {
                let has_task = self.inputs.files.iter().any(|file| inputs::task_in(file).is_some());
                self.status = tr(lang, if has_task { "answers.known" } else { "answers.none" });
            }
            Ok(Reply::Report(report)) => {
                if let Some(marks) = &mut self.marks {
                    marks.report = Some(report);
                }
                self.is_stale = false;
                self.save(cx);
            }
            other => self.status = other.err().unwrap_or_default(),
        }
    }

    fn show(
        &mut self,
        text: String,
        all: Vec<Mark>,
        answers: Vec<String>,
        gradebook: Option<usize>,
        cx: &mut Context<'_>,
    ) {
        let inputs = &mut self.inputs;
        if !inputs.is_chosen
            && let Some(file) = gradebook.and_then(|index| inputs.files.get(index))
            && inputs.gradebook.as_ref().is_none_or(|book| book.file.bytes != file.bytes)
        {
            inputs.gradebook = Some(Gradebook { file: File::clone(file), ..Gradebook::default() });
        }
        let marks = self.marks.insert(Marks::new(text, all, answers));
        let solved = share(cx.model.lang, "answers.solved", marks.solved(), marks.all.len());
        self.status =
            if marks.task.title.is_empty() { solved } else { format!("{}: {solved}", marks.task.title) };
        self.request_report(cx);
    }

    /// Saves the file that was asked for, once the report has every decision.
    fn save(&mut self, cx: &mut Context<'_>) {
        let Some((marks, report)) =
            self.marks.as_ref().and_then(|marks| Some((marks, marks.report.as_ref()?)))
        else {
            return;
        };
        let saving = if self.is_stale { None } else { self.saving.take() };
        match (saving, &report.sheet, &self.inputs.gradebook) {
            (Some(false), ..) => {
                let name: String = marks
                    .task
                    .title
                    .chars()
                    .filter(|it| it.is_alphanumeric() || " -".contains(*it))
                    .collect();
                cx.run(Command::Download(
                    format!("{}.csv", if name.is_empty() { "answers" } else { &name }),
                    report.csv.clone().into_bytes(),
                ));
            }
            (Some(true), Some(Ok(sheet)), Some(book)) if !sheet.bytes.is_empty() => {
                let name = book.file.name.rsplit(['/', '\\']).next().unwrap_or_default();
                let (stem, extension) = name.split_at(name.rfind('.').unwrap_or(name.len()));
                cx.run(Command::Download(format!("{stem}-graded{extension}"), sheet.bytes.clone()));
            }
            _ => {}
        }
    }
}

/// Pasted text as a file, unless it is empty.
fn pasted(text: &str, cx: &Context<'_>) -> Vec<File> {
    let file = File { name: tr(cx.model.lang, "answers.pasted"), bytes: text.trim().into() };
    Vec::from_iter((!file.bytes.is_empty()).then_some(file))
}
