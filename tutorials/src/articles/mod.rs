//! The texts that were written as articles, and the titles of those that are generated from lessons and claims.
//!
//! An article's file has the format of a lesson, so its statements are checked against its runs in the same way.

mod control;

pub use control::{ArticleText, Control, ControlOption};

use crate::markdown::{self, Syntax};
use crate::prose::{self, Block};
use crate::{Lesson, LessonError};
use kraftscope_words::Lang;

/// A text that is published only as an article.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Article {
    /// The article's directory: `high-watermark`.
    pub name: &'static str,
    /// The name of the lesson on the same subject.
    pub lesson: &'static str,
    /// The English glossary term that it explains, if any.
    pub term: Option<&'static str>,
    files: [&'static str; Lang::WRITTEN.len()],
}

macro_rules! articles {
    ($($name:literal, $lesson:literal, $term:expr;)+) => {
        &[$(Article {
            name: $name,
            lesson: $lesson,
            term: $term,
            files: [
                include_str!(concat!("../../articles/", $name, "/en.md")),
                include_str!(concat!("../../articles/", $name, "/zh.md")),
            ],
        }),+]
    };
}

/// The essay, followed by the pages on single terms and errors, and the page of short answers.
pub const ARTICLES: &[Article] = articles! {
    "how-kafka-keeps-your-data", "01-partition", None;
    "high-watermark", "04-isr", Some("high watermark");
    "in-sync-replicas", "04-isr", Some("ISR");
    "acks-and-min-insync-replicas", "15-acks", Some("min.insync.replicas");
    "leader-epoch", "06-epochs-all-the-way-down", Some("leader epoch");
    "kraft-election", "02-election", Some("KRaft");
    "unclean-leader-election", "08-unclean-election", Some("unclean election");
    "under-replicated-partitions", "04-isr", None;
    "not-enough-replicas", "15-acks", None;
    "not-leader-or-follower", "03-leader-dies", None;
    "offset-out-of-range", "21-when-a-record-goes", None;
    "questions", "03-leader-dies", None;
};

impl Article {
    /// The essay's name.
    pub const ESSAY: &str = "how-kafka-keeps-your-data";

    /// Parses the article. Errors include the line number.
    pub fn read(&self, language: Lang) -> Result<Lesson, LessonError> {
        Ok(self.text(language)?.lesson)
    }

    /// Parses the article with the controls of its figures.
    pub fn text(&self, language: Lang) -> Result<ArticleText, LessonError> {
        ArticleText::read(self.files[language.of_lessons() as usize])
    }
}

/// The text of the page that lists all articles.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ArticleIndex {
    /// Its heading.
    pub title: &'static str,
    /// Its introduction.
    pub intro: Vec<Block>,
    /// The name and the title of each lesson's and each claim's article: `claim-8`, `Are Kafka brokers stateless?`.
    pub titles: Vec<(&'static str, &'static str)>,
}

impl ArticleIndex {
    /// The index in a language.
    pub fn of(language: Lang) -> ArticleIndex {
        let files: [&str; Lang::WRITTEN.len()] =
            [include_str!("../../articles/en.md"), include_str!("../../articles/zh.md")];
        let sections = markdown::sections(files[language.of_lessons() as usize], Syntax::headings(1..=2));
        let intro = sections[1].lines().filter(|line| !prose::is_translation(line.text));
        let titles = sections[2].lines().filter_map(|line| line.text.strip_prefix("- ")?.split_once(": "));
        ArticleIndex {
            title: sections[1].title,
            intro: prose::read(&markdown::join(intro)),
            titles: titles.collect(),
        }
    }
}
