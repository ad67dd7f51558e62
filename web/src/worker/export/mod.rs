//! Exports generated in the worker: event tables and lesson questions.
//!
//! The worker replays the run from its text, so even a long run is exported in full and the page never blocks. Requests
//! come from `static/later/worker.mjs` as JSON.

mod events;
mod handout;
mod tools;

use crate::i18n::{self, Lang};
use kraftscope_core::history::History;
use kraftscope_core::id::StepId;
use kraftscope_tools::commands::commands;
use kraftscope_tutorials::{Format, Lesson, scorm};
use serde::Deserialize;

/// An export request.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ExportRequest {
    /// The events of a run.
    Events {
        /// The run as scenario text.
        run: String,
        /// The run's last event.
        end: u64,
        /// The page's language.
        lang: String,
        /// The contents of that language's translation file.
        words: String,
        /// `csv` or `json`.
        table: Table,
        /// The rows to export, each as an event followed by its note's number or -1. `None` exports all rows.
        shown: Option<Vec<i64>>,
    },
    /// A printable lesson, as HTML with placeholders for pictures.
    Handout {
        /// The lesson's source text.
        lesson: String,
        /// The page's language.
        lang: String,
        /// The contents of that language's translation file.
        words: String,
    },
    /// The output of one of Kafka's tools for the cluster, as JSON.
    Describe {
        /// The run as scenario text.
        run: String,
        /// The event at which to run the tool.
        event: u64,
        /// The tool and its options.
        tool: tools::Tool,
    },
    /// A run's actions as commands for Kafka's tools.
    Commands {
        /// The run as scenario text.
        run: String,
        /// The run's last event.
        end: u64,
    },
    /// The questions of a lesson.
    Questions {
        /// The lesson's source text.
        lesson: String,
        /// `markdown`, `gift` or `qti`.
        format: String,
    },
    /// Homework as a SCORM 1.2 package.
    Scorm {
        /// The homework's title.
        title: String,
        /// The single-file build with the task in it.
        page: String,
    },
}

/// The format of a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Table {
    /// For spreadsheets.
    Csv,
    /// For programs.
    Json,
}

/// Generates the requested file.
///
/// # Errors
/// Returns a message if the run or the lesson is invalid.
pub fn make(request: ExportRequest) -> Result<Vec<u8>, String> {
    match request {
        ExportRequest::Events { run, end, lang, words, table, shown } => {
            let lang = Lang::of_tag(&lang);
            i18n::learn(lang, &words)?;
            events::table(&run, end, lang, table, shown.as_deref()).map(String::into_bytes)
        }
        ExportRequest::Handout { lesson, lang, words } => {
            let lang = Lang::of_tag(&lang);
            i18n::learn(lang, &words)?;
            handout::write(&read(&lesson)?, lang).map(String::into_bytes)
        }
        ExportRequest::Describe { run, event, tool } => tools::ask(&run, event, tool),
        ExportRequest::Commands { run, end } => Ok(commands(&at(&run, end)?).into_bytes()),
        ExportRequest::Scorm { title, page } => Ok(scorm::package(&title, page)),
        ExportRequest::Questions { lesson, format } => {
            let format = Format::named(&format).ok_or_else(|| format!("unknown export format '{format}'"))?;
            Ok(format.write(&[read(&lesson)?.quiz()?]))
        }
    }
}

/// The run at this event.
fn at(run: &str, event: u64) -> Result<History, String> {
    let mut history = History::from_text(run).map_err(|error| error.to_string())?;
    history.seek(StepId(event));
    Ok(history)
}

fn read(lesson: &str) -> Result<Lesson, String> {
    Lesson::read(lesson).map_err(|error| error.to_string())
}
