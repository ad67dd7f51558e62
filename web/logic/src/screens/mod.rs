//! The screens. Each has a folder with its state and its messages. Its view is in the web crate's `view::screens`.
//!
//! A screen reads and updates the shared [`Model`] through a [`Context`], and asks for browser work with [`Command`]s, so
//! it runs natively in tests. `sync` lets it follow the model: it opens when the address names it, and frees its worker
//! when the user leaves.

pub mod alerts;
pub mod assign;
pub mod audience;
pub mod backup;
pub mod bug_search;
pub mod challenge_draft;
pub mod clients;
mod context;
pub mod drafts;
#[cfg(test)]
mod drawing_tests;
pub mod drill;
pub mod editor;
pub mod exam;
pub mod export;
pub mod files;
pub mod grading;
pub mod homework;
pub mod import;
pub mod incident;
pub mod lab;
pub mod learn;
pub mod overrides;
pub mod plan;
pub mod practice;
pub mod records;
#[cfg(test)]
mod sandbox_tests;
#[cfg(test)]
mod saving_tests;
pub mod search;
pub mod setup;
pub mod shelf;
#[cfg(any(test, feature = "testing"))]
pub mod test_page;
pub mod tools;
pub mod view_state;
pub mod whiteboard;

pub use context::{Client, Command, Context, Requests};

use crate::activities::challenge::task::TaskMsg;
use crate::model::{Handover, Model, Msg, PresentMsg};
use crate::storage::{self, json};
use context::Forwarded;
use kraftscope_messages::{Envelope, Response};

macro_rules! messages {
    ($($variant:ident($msg:ty),)*) => {
        /// A message to the model or to a screen.
        #[derive(Clone, Debug, PartialEq)]
        #[allow(missing_docs, reason = "each variant is named after its screen")]
        pub enum AppMsg {
            Model(Msg),
            $($variant($msg),)*
        }

        $(impl From<$msg> for AppMsg {
            fn from(msg: $msg) -> AppMsg {
                AppMsg::$variant(msg)
            }
        })*
    };
}

messages! {
    Alert(alerts::Alert),
    Search(search::SearchMsg),
    Assign(assign::AssignMsg),
    Audience(audience::AudienceMsg),
    Backup(backup::BackupMsg),
    ChallengeDraft(challenge_draft::ChallengeDraftMsg),
    Clients(clients::Signal),
    Drill(drill::DrillMsg),
    Editor(editor::EditorMsg),
    Exam(exam::ExamMsg),
    Export(export::ExportMsg),
    Files(files::FilesMsg),
    Grading(grading::GradingMsg),
    Homework(homework::HomeworkMsg),
    Import(import::ImportMsg),
    Incident(incident::IncidentMsg),
    Lab(lab::LabMsg),
    Plan(plan::PlanEditorMsg),
    BugSearch(bug_search::BugSearchMsg),
    Setup(setup::SetupMsg),
    Tools(tools::ChooseTool),
    Override(overrides::Attempt),
    Whiteboard(whiteboard::BoardMsg),
}

impl<M: Into<Msg>> From<M> for AppMsg {
    fn from(msg: M) -> AppMsg {
        AppMsg::Model(msg.into())
    }
}

/// The state of all screens.
#[derive(Debug, Default)]
#[allow(missing_docs, reason = "each field is named after its screen")]
pub struct Screens {
    pub alerts: alerts::Alerts,
    pub search: search::Search,
    pub assign: assign::Assign,
    pub audience: audience::Audience,
    pub backup: backup::Backup,
    pub challenge_draft: challenge_draft::ChallengeDraft,
    pub clients: clients::Clients,
    pub drill: drill::Drills,
    pub editor: editor::Editor,
    pub exam: exam::Exam,
    pub export: export::Export,
    pub files: files::Files,
    pub grading: grading::Grading,
    pub homework: homework::Homework,
    pub import: import::Import,
    pub incident: Option<incident::Incident>,
    pub lab: Option<lab::Lab>,
    pub learn: learn::Learn,
    pub plan: plan::Plans,
    pub records: records::Records,
    pub bug_search: bug_search::BugSearch,
    pub setup: setup::Setup,
    pub tools: tools::Tools,
    pub overrides: overrides::Overrides,
    pub whiteboard: whiteboard::Whiteboard,
    requests: Requests,
    /// The drafts that an earlier release left in this tab have been moved.
    has_adopted_tab: bool,
}

/// What a screen reacts to.
#[derive(Debug)]
pub enum Input {
    /// A message.
    Message(AppMsg),
    /// A response from a worker.
    Response(Client, Envelope<Response>),
    /// A frame, at this many milliseconds since the page was opened.
    Frame(f64),
    /// Another tab has written to storage.
    Storage,
    /// The page is hidden or unloading, and may never get another input. Its URL can no longer be changed.
    Leave,
}

impl Screens {
    /// Handles an input, and returns the work for the browser.
    pub fn update(&mut self, model: &mut Model, input: Input) -> Vec<Command> {
        let mut requests = std::mem::take(&mut self.requests);
        let cx = &mut Context::new(model, &mut requests);
        if !std::mem::replace(&mut self.has_adopted_tab, true) {
            drafts::adopt_tab(self, cx);
            shelf::store(cx.model);
            shelf::load(cx.model);
        }
        let may_change_work = !matches!(input, Input::Frame(_) | Input::Storage);
        if may_change_work {
            // Playback may have changed the attempt since, and this input may leave it.
            shelf::keep_attempt(cx);
        }
        match input {
            Input::Message(msg) => {
                cx.model.remember_place();
                // The user has moved on before a screen has fetched the run of a stored stage.
                if !matches!(msg, AppMsg::Alert(_) | AppMsg::Model(Msg::Text(_) | Msg::Page(_))) {
                    cx.model.take_awaited_stage();
                }
                self.handle(msg, cx);
                // A tab that the browser had frozen has missed its storage events.
                self.homework.reload();
            }
            Input::Response(client, Envelope { id, body }) if cx.is_awaited(client, id) => {
                self.receive(client, body, cx)
            }
            Input::Response(..) => {}
            Input::Storage => {
                storage::flush();
                self.records.load(cx.model);
                shelf::load(cx.model);
                self.homework.reload();
                self.drill.reload();
            }
            Input::Leave => self.plan.leave(cx),
            Input::Frame(wall) => {
                self.tools.tick(wall, cx);
                self.plan.tick(cx);
            }
        }
        if may_change_work {
            shelf::keep_attempt(cx);
        }
        self.sync(cx);
        cx.model.continue_restoring();
        shelf::store(cx.model);
        let commands = std::mem::take(&mut cx.commands);
        self.requests = requests;
        commands
    }

    fn handle(&mut self, msg: AppMsg, cx: &mut Context<'_>) {
        if matches!(msg, AppMsg::Drill(msg) if !matches!(msg, drill::DrillMsg::Toggle(_))) {
            self.overrides.dismiss(cx);
        }
        if matches!(msg, AppMsg::Plan(plan::PlanEditorMsg::Present(plan::Entry::Title(_)))) {
            self.audience.reset();
        }
        self.plan.reopen_notes(&msg, cx);
        self.plan.note_message(&msg);
        match msg {
            AppMsg::Model(Msg::Present(msg)) if cx.model.shows_whiteboard() => {
                self.whiteboard.present(msg, cx)
            }
            AppMsg::Model(Msg::Present(PresentMsg::Advance(_))) | AppMsg::Override(_)
                if let Some(answer) = self.plan.claim_answer(cx.model) =>
            {
                self.handle(answer, cx)
            }
            AppMsg::Model(msg) if msg == TaskMsg::Restart.into() => homework::restart_challenge(cx),
            AppMsg::Model(Msg::Present(PresentMsg::Vote(digit))) if self.plan.type_vote(digit, cx.model) => {}
            AppMsg::Model(msg) if self.plan.maybe_return(&msg, cx) => {}
            AppMsg::Model(msg) => cx.send(msg),
            AppMsg::Alert(alert) => self.alerts.update(alert),
            AppMsg::Search(msg) => self.search.update(msg, cx),
            AppMsg::Assign(msg) => self.assign.update(msg, cx),
            AppMsg::Audience(msg) => audience::update(self, msg, cx),
            AppMsg::Backup(msg) => backup::update(self, msg, cx),
            AppMsg::ChallengeDraft(msg) => self.challenge_draft.update(msg),
            AppMsg::Clients(signal) => self.clients.update(signal, cx),
            AppMsg::Drill(msg) => {
                if let Some(answer) = self.drill.update(msg, cx) {
                    self.homework.record_answer(&answer, cx);
                }
            }
            AppMsg::Editor(msg) => self.editor.update(msg, cx),
            AppMsg::Exam(msg) => self.exam.update(msg, cx),
            AppMsg::Export(msg) => self.export.update(msg, cx),
            AppMsg::Files(msg) => self.files.update(msg, cx),
            AppMsg::Grading(msg) => self.grading.update(msg, cx),
            AppMsg::Homework(msg) => self.homework.update(msg, cx),
            AppMsg::Import(msg) => self.import.update(msg, cx),
            AppMsg::Incident(msg) => incident::update(&mut self.incident, msg, cx),
            AppMsg::Lab(msg) => {
                if let Some(lab) = &mut self.lab {
                    lab.update(msg, cx);
                }
            }
            AppMsg::Plan(msg) => self.plan.update(msg, cx),
            AppMsg::BugSearch(msg) => self.bug_search.update(msg, cx),
            AppMsg::Setup(msg) => self.setup.update(msg, cx),
            AppMsg::Tools(tools::ChooseTool(tool)) => self.tools.choose(tool),
            AppMsg::Whiteboard(msg) => self.whiteboard.update(msg, cx),
            AppMsg::Override(attempt) => self.overrides.update(attempt, cx),
        }
    }

    fn receive(&mut self, client: Client, response: Response, cx: &mut Context<'_>) {
        use Client::*;
        match (client, &mut self.lab, &mut self.incident) {
            (Catalog, ..) => cx.model.coursework.catalog.receive(response),
            (Brief | Preview | RuleWords | Judge, Some(lab), _) => lab.receive(client, response, cx),
            (Shift | CommandWords, _, Some(incident)) => incident.receive(client, response, cx),
            (Brief | Preview | RuleWords | Judge | Shift | CommandWords, ..) => {}
            (Publish | Questions, ..) => self.assign.receive(response, cx),
            (Grade | Report, ..) => self.grading.receive(response, cx),
            (Plans | Plan | Topic | Codes, ..) => self.plan.receive(client, response, cx),
            (Passages, ..) => self.search.receive(response, cx),
            (PlanStep, ..) => self.plan.receive_step(response, cx),
            (Invitation, ..) => self.audience.invitation.receive(response),
            (Draft, ..) => self.editor.receive(response, cx),
            (Solve, ..) => self.whiteboard.receive(response),
            (Drawings, ..) => self.editor.receive_histories(response, cx),
            (Classify, ..) => self.files.receive(response, cx),
            (Import, ..) => self.import.receive(response, cx),
            (Tools, ..) => self.tools.receive(response),
            (Export, ..) => self.export.receive(response, cx),
            (Override, ..) => self.overrides.receive(response, cx),
            (BugSearch, ..) => self.bug_search.receive(response, cx),
        }
    }

    fn sync(&mut self, cx: &mut Context<'_>) {
        while let Some(next) = cx.forwarded.pop() {
            match next {
                Forwarded::Message(msg) => self.handle(msg, cx),
                Forwarded::Handover(Handover::Assign(start)) => self.assign.open(start, cx),
                Forwarded::Handover(Handover::Grade { answer, task }) => self.grading.open(answer, task, cx),
                Forwarded::Handover(Handover::Export("lesson.edit")) => self.editor.open(cx),
                Forwarded::Handover(Handover::Export("lesson.draft")) => self.editor.draft(cx),
                Forwarded::Handover(Handover::Export(format)) => self.export.start(format, cx),
                Forwarded::Handover(Handover::Continuation(continuation)) => self
                    .whiteboard
                    .update(whiteboard::BoardMsg::Request(whiteboard::Errand::Run(continuation)), cx),
                Forwarded::Handover(Handover::Listen) => self.clients.listen(cx),
                Forwarded::Handover(Handover::SendToCluster(command)) => self.clients.send(&command, cx),
            }
        }
        self.whiteboard.sync(cx);
        self.backup.sync(cx);
        lab::sync(&mut self.lab, cx);
        incident::sync(&mut self.incident, cx);
        self.homework.sync(cx);
        self.drill.sync(|model| self.homework.assignment(model), cx);
        self.assign.sync(cx);
        self.grading.sync(cx);
        self.plan.sync(cx);
        audience::sync(self, cx);
        self.challenge_draft.sync(cx);
        self.learn.sync(cx);
        self.search.sync(cx);
        self.editor.sync(cx);
        self.exam.sync(cx);
        self.export.sync(cx);
        self.import.sync(cx);
        self.bug_search.sync(cx);
        self.setup.sync(cx);
        self.overrides.sync(cx);
        self.tools.sync();
        practice::sync(cx);
        self.records.sync(cx);
        self.backup.warn_if_unsaved(cx);
    }
}
