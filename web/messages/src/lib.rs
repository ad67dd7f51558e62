//! The protocol between the page and its web worker.
//!
//! The page sends a [`Request`] in an [`Envelope`], and the worker sends back [`Response`]s with the same id: any number
//! of progress reports, then a final [`Reply`] or an error. Both sides come from one build, so the encoding has no
//! version.
//!
//! ```
//! use kraftscope_messages::{Envelope, Request};
//!
//! let sent = Envelope { id: 7, body: Request::Advise("brokers 3".into(), kraftscope_words::Lang::English) };
//! assert_eq!(Envelope::decode(&sent.encode()), Ok(sent));
//! ```
#![allow(missing_docs, reason = "most fields repeat documented fields of the crates that the worker calls")]

mod buffer;
pub mod bug_search;
pub mod catalog;
pub mod demonstration;
pub mod files;
pub mod grading;
pub mod incident;
pub mod lab;
pub mod plan;

use kraftscope_words::Lang;
use serde::{Deserialize, Serialize};
use std::rc::Rc;

/// A request or a response, with the number that ties them together.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Envelope<Body> {
    /// Chosen by the page, from 1. [`NO_REQUEST`] marks the worker's first message.
    pub id: u32,
    pub body: Body,
}

/// The id of the worker's [`Reply::Ready`], and of its error for a message that has no readable id.
pub const NO_REQUEST: u32 = 0;

/// A reply, or a message that says why there is none.
pub type Response = Result<Reply, String>;

/// Everything that the page can ask for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Request {
    /// List all lessons, challenges, labs and incidents.
    Catalog(Lang),
    /// List the passages that search ranks.
    Passages(Lang),
    /// List the questions of the named lesson that make sense without its run.
    Questions(String, Lang),
    /// Describe the named lab.
    Brief(String, Lang),
    /// Evaluate a rule on its lab's example.
    Preview(lab::Rule),
    /// Complete the identifier at the end of a rule.
    CompleteRule(lab::Rule),
    /// Search for a counterexample to a rule.
    Judge(lab::Rule),
    /// Search for the harm that another answer at this event of a run can do.
    Override { run: String, event: u64, rule_override: kraftscope_core::rule::Override },
    /// Play an attempt at an incident.
    Play(incident::Attempt),
    /// Complete the last word of this command line.
    CompleteCommand(incident::Attempt, String),
    /// List the commands that lead to this many seconds after the alert.
    Branch(incident::Attempt, u64),
    /// Check a task, and create its link, which starts with the URL `base`. It may correct an earlier task.
    Publish { task: String, corrects: Option<String>, base: String },
    /// Grade the answers in these files. They identify which of the tasks they belong to.
    Grade { tasks: Vec<String>, files: Vec<Rc<files::File>> },
    /// Build the table of grades, and fill in the gradebook.
    Report(Box<grading::ReportQuery>),
    /// List the built-in teaching plans.
    Plans(Lang),
    /// Open a plan's name or edited text. With `rehearse`, also check that its material runs.
    Plan { address: String, texts: Texts, rehearse: bool },
    /// Check a lesson or a run that is added to a plan with this topic.
    PlanStep { addition: kraftscope_tutorials::plan::Addition, topic: Option<String>, texts: Texts },
    /// Make a step of a plan from what the lecturer has rehearsed.
    RehearsedStep(demonstration::Demonstration),
    /// Write a lesson about this run.
    Draft(String, Texts),
    /// Write a lesson that starts from the drawing with this text. The title may be empty.
    DraftDrawing { drawing: String, title: String, texts: Texts },
    /// Add a history to each drawing in this lesson.
    Drawings(String),
    /// Search for a history that leads to the drawing with this text.
    Solve(String),
    /// Simulate the answers about the drawing with this history.
    DrawingAnswers(Box<kraftscope_whiteboard::Solution>),
    /// Encode these links as QR codes.
    Codes(Vec<String>),
    /// Recognise what these files contain.
    Classify(Vec<files::File>),
    /// Convert the output of Kafka's tools to a run.
    Import(Vec<files::File>, Lang),
    /// The same, with each rack as a site.
    ImportSites(Vec<files::File>, Lang),
    /// Simulate what stops if one more broker fails at the end of this run.
    Advise(String, Lang),
    /// Run one of Kafka's tools at this event of a run.
    Describe { run: String, event: u64, tool: files::Tool },
    /// Generate a file.
    Export(files::Export),
    /// Search for a run that violates an invariant.
    BugSearch(bug_search::SearchQuery),
}

/// Everything that the worker can reply.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Reply {
    /// The worker has loaded and accepts requests.
    Ready,
    Catalog(Vec<catalog::Entry>),
    Passages(Vec<catalog::Passage>),
    /// Each question with its answers, the correct one first.
    Questions(Vec<(String, Vec<String>)>),
    Brief(Box<lab::Brief>),
    /// The rule's value, or its error.
    Preview(Result<String, lab::Problem>),
    Verdict(Result<Box<lab::Verdict>, lab::Problem>),
    /// The text of the harmful run, if one was found.
    Consequence(Option<String>),
    /// The words that could replace the last one.
    Completions(Vec<String>),
    /// The screen, and the debrief if the incident is over.
    Shift(Box<incident::Screen>, Option<Box<incident::Debrief>>),
    Commands(Vec<String>),
    Published(Box<grading::Published>),
    /// Progress: the number of answers replayed, and the total.
    Replayed(usize, usize),
    Graded(grading::Graded),
    Report(Box<grading::Report>),
    Plans(Vec<kraftscope_tutorials::plan::Plan>),
    Plan(Box<plan::OpenPlan>),
    PlanStep(Box<kraftscope_tutorials::plan::PlanStep>, Box<plan::Material>),
    /// The text of a lesson.
    Draft(String),
    /// The verdict on a drawing.
    Solved(Box<kraftscope_whiteboard::Verdict>),
    DrawingAnswers(Box<kraftscope_whiteboard::Answers>),
    /// `None` for a link that is too long.
    Codes(Vec<Option<QrCode>>),
    Classified(files::Contents),
    Imported(files::Imported),
    Advice(Box<files::Advice>),
    Described(Box<files::ToolOutput>),
    File(#[serde(with = "serde_bytes")] Vec<u8>),
    /// Progress, or the search's result.
    BugSearch(bug_search::SearchReport),
}

impl Request {
    /// The file among the texts of a hosted page that holds the reply, if the build knows it in advance.
    pub fn file(&self) -> Option<String> {
        match self {
            Request::Catalog(lang) => Some(format!("catalog/material-{}.txt", lang.tag())),
            Request::Plans(lang) => Some(format!("catalog/plans-{}.txt", lang.tag())),
            Request::Passages(lang) => Some(format!("catalog/passages-{}.txt", lang.of_lessons().tag())),
            _ => None,
        }
    }
}

impl Reply {
    /// Whether no further response to the same request follows.
    pub const fn is_final(&self) -> bool {
        use bug_search::SearchReport::{Searching, Shrinking};
        !matches!(self, Reply::Replayed(..) | Reply::BugSearch(Searching(_) | Shrinking(_)))
    }
}

/// A QR code.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QrCode {
    /// The width and height in modules.
    pub size: usize,
    /// Whether each module is dark, row by row.
    pub modules: Vec<bool>,
}

/// A language and its translation file, for requests whose reply contains the page's own texts.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Texts {
    pub lang: Lang,
    pub json: String,
}

impl<Body: Serialize> Envelope<Body> {
    /// The bytes to post.
    pub fn encode(&self) -> Vec<u8> {
        postcard::serialize_with_flavor(self, buffer::Buffer::default()).unwrap_or_default()
    }

    /// The same bytes as one character each, so that they can be served and cached like the page's other texts.
    pub fn to_text(&self) -> String {
        self.encode().into_iter().map(char::from).collect()
    }
}

impl<Body: for<'a> Deserialize<'a>> Envelope<Body> {
    /// Reads the result of [`Envelope::to_text`].
    ///
    /// # Errors
    /// See [`Envelope::decode`].
    pub fn from_text(text: &str) -> Result<Envelope<Body>, Envelope<String>> {
        Self::decode(&text.chars().map(|letter| letter as u8).collect::<Vec<_>>())
    }

    /// Reads posted bytes.
    ///
    /// # Errors
    /// Returns the message's id, or [`NO_REQUEST`], and a description, unless the bytes are exactly one envelope.
    pub fn decode(bytes: &[u8]) -> Result<Envelope<Body>, Envelope<String>> {
        postcard::from_bytes_exact(bytes).map_err(|_| Envelope {
            id: postcard::from_bytes(bytes).unwrap_or(NO_REQUEST),
            body: "the page and its worker could not understand each other: reload the page".to_owned(),
        })
    }
}
