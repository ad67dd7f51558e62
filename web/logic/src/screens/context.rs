//! What a screen can do while it updates.

use super::AppMsg;
use super::homework::CourseReport;
use crate::model::coursework::catalog::Catalog;
use crate::model::{Effect, Handover, Model, Msg};
use kraftscope_messages::{Envelope, NO_REQUEST, Request, Texts};
use std::rc::Rc;

/// A source of requests. Each gets responses only to its latest request, so no screen sees an outdated one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant is named after its request")]
pub enum Client {
    Catalog,
    Passages,
    Brief,
    Preview,
    RuleWords,
    Judge,
    Override,
    Shift,
    CommandWords,
    Publish,
    Questions,
    Grade,
    Report,
    Plans,
    Plan,
    Topic,
    Codes,
    PlanStep,
    Invitation,
    Draft,
    Drawings,
    Solve,
    Classify,
    Import,
    Tools,
    Export,
    BugSearch,
}

impl Client {
    /// The client whose worker handles this one's requests. Slow work has its own worker, which is ended to cancel it.
    pub const fn worker(self) -> Client {
        match self {
            Client::Shift | Client::CommandWords => Client::Shift,
            Client::Judge
            | Client::Passages
            | Client::Override
            | Client::Draft
            | Client::Drawings
            | Client::Grade
            | Client::Solve
            | Client::Import
            | Client::Tools
            | Client::Export
            | Client::BugSearch => self,
            _ => Client::Catalog,
        }
    }
}

/// The id of each client's latest request.
#[derive(Debug, Default)]
pub struct Requests {
    last_id: u32,
    latest: [u32; Client::BugSearch as usize + 1],
}

/// Work for the browser.
#[derive(Clone, Debug, PartialEq)]
pub enum Command {
    /// An effect of the model.
    Effect(Effect),
    /// Send a request to the client's worker.
    Ask(Client, Envelope<Request>),
    /// End the client's worker.
    Stop(Client),
    /// Dispatch a message after this many milliseconds.
    After(u32, AppMsg),
    /// Like `After`, but cancels the previous command of this kind.
    Debounce(u32, AppMsg),
    /// Render the page, although no message has arrived.
    Render,
    /// Move the focus to the element with this id.
    Focus(String),
    /// Focus a text area, and select the text between two byte offsets.
    Select(&'static str, usize, usize),
    /// Scroll an element to its top, or with `true` to its end.
    Scroll(&'static str, bool),
    /// Scroll the element with this id into view.
    Reveal(String),
    /// Save a file.
    Download(String, Vec<u8>),
    /// Dispatch an event with this name and JSON on `window`.
    Announce(&'static str, String),
    /// Run an export that draws pictures, such as `picture.png`. A handout comes with its HTML.
    Draw(&'static str, String),
    /// Open the browser's print dialog.
    Print,
    /// Fetch the single-file build.
    FetchPage,
    /// Report the student's work to the course system.
    ReportToCourse(CourseReport),
    /// Subscribe to the live cluster.
    Subscribe,
    /// Post this text to the live cluster.
    Post(String),
}

/// Work for another screen.
#[derive(Debug)]
pub(super) enum Forwarded {
    /// From a screen.
    Message(AppMsg),
    /// From the model.
    Handover(Handover),
}

/// A screen's access to the rest of the page.
#[derive(Debug)]
pub struct Context<'a> {
    /// The state that screens share.
    pub model: &'a mut Model,
    requests: &'a mut Requests,
    pub(super) commands: Vec<Command>,
    /// What another screen has to handle after this one.
    pub(super) forwarded: Vec<Forwarded>,
}

impl<'a> Context<'a> {
    pub(super) const fn new(model: &'a mut Model, requests: &'a mut Requests) -> Context<'a> {
        Context { model, requests, commands: Vec::new(), forwarded: Vec::new() }
    }

    /// Updates the model now.
    pub(super) fn send(&mut self, msg: impl Into<Msg>) {
        let effects = self.model.update(msg.into());
        self.perform(effects);
    }

    pub(super) fn perform(&mut self, effects: Vec<Effect>) {
        for effect in effects {
            match effect {
                Effect::Handover(handover) => self.forwarded.insert(0, Forwarded::Handover(handover)),
                effect => self.run(Command::Effect(effect)),
            }
        }
        self.run(Command::Render);
    }

    /// Sends a message to another screen.
    pub(super) fn forward(&mut self, msg: impl Into<AppMsg>) {
        self.forwarded.insert(0, Forwarded::Message(msg.into()));
    }

    pub(super) fn run(&mut self, command: Command) {
        self.commands.push(command);
    }

    /// Sends a request, which replaces the client's previous one.
    pub(super) fn ask(&mut self, client: Client, body: Request) {
        self.requests.last_id += 1;
        self.requests.latest[client as usize] = self.requests.last_id;
        self.run(Command::Ask(client, Envelope { id: self.requests.last_id, body }));
    }

    /// Ignores the client's request, and ends its worker if it has its own.
    pub(super) fn cancel(&mut self, client: Client) {
        let was_used =
            std::mem::replace(&mut self.requests.latest[client as usize], NO_REQUEST) != NO_REQUEST;
        if was_used && client.worker() == client {
            self.run(Command::Stop(client));
        }
    }

    pub(super) const fn is_awaited(&self, client: Client, id: u32) -> bool {
        self.requests.latest[client as usize] == id
    }

    /// Moves the focus, unless a dialog has it.
    pub(super) fn focus(&mut self, id: &str) {
        if self.model.overlay.is_none() {
            self.run(Command::Focus(id.to_owned()));
        }
    }

    pub(super) fn copy(&mut self, text: String) {
        self.run(Command::Effect(Effect::Copy(text)));
    }

    /// Loads the catalog in the page's language, unless that has been tried.
    pub(super) fn load_catalog(&mut self) {
        let lang = self.model.lang;
        if self.model.coursework.catalog.lang != Some(lang) {
            self.model.coursework.catalog = Catalog {
                lang: Some(lang),
                error: None,
                ..std::mem::take(&mut self.model.coursework.catalog)
            };
            self.ask(Client::Catalog, Request::Catalog(lang));
        }
    }

    /// A text asset. If it is missing, it is fetched, and the screen syncs again when it arrives.
    pub(super) fn text(&mut self, file: &str) -> Option<Rc<str>> {
        if let Some(effect) = self.model.assets.request(file) {
            self.run(Command::Effect(effect));
        }
        self.model.assets.text(file)
    }

    /// The page's translations, for the worker.
    pub(super) fn texts(&self) -> Texts {
        let lang = self.model.lang;
        Texts {
            lang,
            json: self.model.assets.text(&crate::i18n::file(lang)).as_deref().unwrap_or_default().to_owned(),
        }
    }
}
