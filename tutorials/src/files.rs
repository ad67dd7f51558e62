//! The lesson, challenge and claim files, embedded for the command line, the grader and the tests.
//!
//! A program that uses nothing from this module does not include them.

use crate::challenge_texts::{Group, read_challenges};
use crate::claims::{Claim, open_run, read_claims};
use crate::glossary::{Term, read_glossary};
use crate::lesson::Lesson;
use crate::parse::LessonError;
use crate::prose::Block;
use crate::{CHAPTER_FILES, CHAPTERS, Chapter};
use kraftscope_core::history::History;
use kraftscope_core::scenario::check;
use kraftscope_words::Lang;
use std::sync::OnceLock;

/// The case file for one of a claim's runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClaimRun {
    /// The run's name: `05-stale-reads`.
    pub name: &'static str,
    /// The text of the case.
    pub text: &'static str,
}

macro_rules! runs {
    ($($name:literal),+ $(,)?) => {
        &[$(ClaimRun { name: $name, text: include_str!(concat!("../claims/", $name, ".txt")) }),+]
    };
}

/// The runs of all claims.
pub const CLAIMS: &[ClaimRun] = runs![
    "01-kraft",
    "01-zookeeper",
    "02-kraft",
    "02-zookeeper",
    "03-join-and-reassign",
    "04-followers-pull",
    "05-below-the-high-watermark",
    "05-stale-reads",
    "06-replicas-stay",
    "07-new-broker",
    "08-brokers-hold-the-logs",
    "08-groups-live-on-brokers",
    "09-the-leader-waits",
    "10-every-member-of-the-isr",
    "10-majority-of-the-quorum",
    "10-raft-partition",
    "10-record-of-an-older-epoch",
    "11-read-twice",
    "12-sticky",
    "13-one-more-partition",
    "13-same-key",
    "14-isr-of-one",
    "14-isr-of-two",
    "15-kafkaraft",
    "15-kraft",
    "16-ask-followers",
    "17-follower-in-the-rack",
    "18-one-controller-decides",
    "19-idempotence",
    "19-retries-0",
    "20-retention",
    "20-truncated",
];

macro_rules! challenges {
    ($($name:literal),+ $(,)?) => {
        &[$(($name, include_str!(concat!("../challenges/", $name, ".txt")))),+]
    };
}

/// The name and the challenge file of each built-in challenge.
const CHALLENGES: &[(&str, &str)] = challenges![
    "01-first-record",
    "02-another-leader",
    "03-bring-it-back",
    "04-back-to-the-first",
    "05-third-in-line",
    "06-no-leader",
    "07-out-of-sync",
    "08-back-in-sync",
    "09-no-more-writes",
    "10-let-them-through",
    "11-alone-at-the-top",
    "12-written-not-committed",
    "13-who-may-lead",
    "14-save-the-rest",
    "15-lose-none",
    "16-acknowledged-and-lost",
    "17-before-the-scissors",
    "18-even-with-acks-all",
    "19-stuck-reader",
    "20-once-more",
    "21-too-late",
    "22-read-twice",
    "23-failed-and-written",
    "24-written-twice",
    "25-new-broker",
    "26-one-partition-more",
    "27-nobody-stops",
    "28-empty-a-broker",
    "29-forgotten",
    "30-in-another-order",
    "31-two-is-not-three",
    "32-two-controllers",
    "33-ghost-town",
    "34-two-leaders",
    "35-zombie-controller",
    "36-successor",
    "37-past-its-time",
    "38-never-read",
    "39-for-good",
    "40-nobody-gets-past",
    "41-old-producer",
    "42-for-ever",
    "43-the-long-way-round",
    "44-moving-out",
    "45-nothing-leaves-the-disk",
    "46-without-the-store",
];

/// The challenge file of a built-in challenge.
pub fn challenge_source(name: &str) -> Option<&'static str> {
    CHALLENGES.iter().find(|(known, _)| *known == name).map(|(_, text)| *text)
}

/// A chapter's English source. Unlike [`Chapter::source`], it does not add the translations to a program.
pub(crate) fn english_source(chapter: &Chapter) -> Option<&'static str> {
    const FILES: [&str; CHAPTERS.len()] = {
        let mut files = [""; CHAPTERS.len()];
        let mut number = 0;
        while number < files.len() {
            files[number] = CHAPTER_FILES[number][Lang::English as usize];
            number += 1;
        }
        files
    };
    let number = chapter.number()?;
    Some(if ARE_LESSONS_FETCHED { chapter.source(Lang::English) } else { FILES[number - 1] })
}

/// Whether this is the page's worker. Native programs of its workspace get the feature too, and keep their lessons.
pub(crate) const ARE_LESSONS_FETCHED: bool =
    cfg!(target_arch = "wasm32") && cfg!(feature = "fetched-lessons");

static LESSON_LOADER: OnceLock<fn(&str) -> &'static str> = OnceLock::new();

/// Sets the function that returns the text of a [`Chapter::file`] if lessons are not compiled in.
pub fn set_lesson_loader(load: fn(&str) -> &'static str) {
    LESSON_LOADER.get_or_init(|| load);
}

/// The text of a lesson or an article that is not compiled in.
pub(crate) fn fetch(file: &str) -> &'static str {
    LESSON_LOADER.get().expect("a program without lessons sets their loader")(file)
}

/// The built-in challenges in a language. Errors include the line number.
pub fn challenges(language: Lang) -> Result<Vec<Group>, LessonError> {
    let files: [&str; Lang::WRITTEN.len()] =
        [include_str!("../challenges/en.md"), include_str!("../challenges/zh.md")];
    read_challenges(files[language.of_lessons() as usize])
}

/// The introduction and the claims in a language. Errors include the line number.
pub fn claims(language: Lang) -> Result<(Vec<Block>, Vec<Claim>), LessonError> {
    let files: [&str; Lang::WRITTEN.len()] =
        [include_str!("../claims/en.md"), include_str!("../claims/zh.md")];
    read_claims(files[language.of_lessons() as usize])
}

/// The glossary in a language. Errors include the line number.
pub fn glossary(language: Lang) -> Result<Vec<Term>, LessonError> {
    let files: [&str; Lang::WRITTEN.len()] =
        [include_str!("../glossary/en.md"), include_str!("../glossary/zh.md")];
    read_glossary(files[language.of_lessons() as usize])
}

impl Chapter {
    /// The chapter's Markdown source.
    pub fn source(&self, language: Lang) -> &'static str {
        let number = CHAPTERS.iter().position(|chapter| chapter.name == self.name);
        if ARE_LESSONS_FETCHED {
            return number.map_or("", |_| fetch(&self.file(language)));
        }
        let files = number.and_then(|number| CHAPTER_FILES.get(number));
        files.map_or("", |files| files[language.of_lessons() as usize])
    }

    /// Parses the chapter. Errors include the line number.
    pub fn lesson(&self, language: Lang) -> Result<Lesson, LessonError> {
        Lesson::read(self.source(language))
    }
}

impl ClaimRun {
    /// Looks up a run by name.
    pub fn named(name: &str) -> Option<&'static ClaimRun> {
        CLAIMS.iter().find(|run| run.name == name)
    }

    /// Checks the run against the expectations in its file. The error is a diff.
    pub fn check(&self) -> Result<(), String> {
        let report = check(self.text).map_err(|error| error.to_string())?;
        if report.passed() { Ok(()) } else { Err(report.diff(self.text)) }
    }

    /// The whole run, with the cursor at the point of interest.
    pub fn history(&self) -> Result<History, String> {
        open_run(self.text)
    }
}
