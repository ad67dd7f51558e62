//! A result as the page shows it, for an experiment, a what-if or a comparison. `form` arranges it as a chart.

mod form;

pub use form::{Destination, Form, Sight};

use crate::i18n::outcome::{LaneKind, Outcome, RunReport};
use crate::i18n::{Lang, t, tr};
use kraftscope_core::beats::Position;
use kraftscope_core::time::Time;
use kraftscope_scenes::chart::Segment;
use kraftscope_tutorials::Syllabus;

/// The result of one run, or of several variants of it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Report {
    /// Never empty.
    pub verdict: String,
    /// At most one sentence.
    pub reason: String,
    /// Empty for a cluster that is too large to replay.
    pub runs: Vec<ReportedRun>,
    /// The sentences that qualify the whole result.
    pub remarks: Vec<String>,
}

/// One run of a result.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ReportedRun {
    /// The variant. It is shown only if there are several.
    pub name: String,
    /// Its timeline and its ledger.
    pub sheet: RunReport,
    /// Consecutive finer steps, which replace a part of the lane of this kind.
    pub details: Vec<(LaneKind, Vec<Period>)>,
}

/// A segment at its place in a run.
#[derive(Clone, Debug, PartialEq)]
pub struct Period {
    /// Its start.
    pub start: Time,
    /// Where the picture shows its state.
    pub shown: Position,
    /// Its length, colour and labels.
    pub segment: Segment,
}

impl Report {
    /// An outcome, with a name for each of its sheets.
    pub fn of(outcome: Outcome, names: &[String]) -> Report {
        let run = |(sheet, name): (RunReport, &String)| ReportedRun {
            name: name.clone(),
            sheet,
            details: Vec::new(),
        };
        Report {
            verdict: outcome.headline,
            reason: outcome.reasons.concat(),
            runs: outcome.sheets.into_iter().zip(names).map(run).collect(),
            remarks: Vec::new(),
        }
    }

    /// Removes the sentences, lanes and labels with a term that a lesson has not taught.
    pub fn restrict(&mut self, lang: Lang, syllabus: &Syllabus) {
        let is_taught = |text: &String| syllabus.untaught(text).is_none();
        for text in [&mut self.verdict, &mut self.reason] {
            *text = paragraph(lang, sentences(text).into_iter().filter(is_taught));
        }
        if self.verdict.is_empty() {
            self.verdict = tr(lang, "result.settled");
        }
        for ReportedRun { sheet, .. } in &mut self.runs {
            sheet.notes.retain(is_taught);
            sheet.lanes.retain(|lane| is_taught(&lane.name));
            for segment in sheet.lanes.iter_mut().flat_map(|lane| &mut lane.segments) {
                segment.labels.retain(is_taught);
            }
        }
    }
}

/// The sentences of a verdict.
pub fn sentences(text: &str) -> Vec<String> {
    text.split_inclusive(". ")
        .flat_map(|part| part.split_inclusive('。'))
        .map(|it| it.trim().to_owned())
        .collect()
}

/// Sentences as one text.
pub fn paragraph(lang: Lang, sentences: impl IntoIterator<Item = String>) -> String {
    Vec::from_iter(sentences).join(if lang == Lang::Chinese { "" } else { " " })
}

/// "With acks=all, no record was lost."
pub fn attributed(lang: Lang, name: &str, sentence: &str) -> String {
    t(lang, "result.with", &[("name", name.to_owned()), ("text", as_clause(sentence))])
}

/// A sentence without its capital, unless it starts with a name such as ZooKeeper or Orders-0.
pub fn as_clause(sentence: &str) -> String {
    let (word, rest) = sentence.split_at(sentence.find(' ').unwrap_or(0));
    let is_name =
        word.chars().skip(1).any(|letter| !letter.is_lowercase()) || ["Kafka", "Raft"].contains(&word);
    if is_name { sentence.to_owned() } else { word.to_lowercase() + rest }
}
