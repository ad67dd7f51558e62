//! The lessons, with one Markdown file per chapter and language.
//!
//! Start with [`Chapter`], which finds a built-in lesson, and [`Lesson`], which parses and runs one:
//!
//! ```
//! use kraftscope_tutorials::Chapter;
//! use kraftscope_words::Lang;
//!
//! let chapter = Chapter::named("01-partition").unwrap();
//! let lesson = chapter.lesson(Lang::English).unwrap();
//! assert_eq!(lesson.title, chapter.title(Lang::English));
//! ```
//!
//! A chapter consists of prose, executable scenario blocks, Predict cards and goals; a test runs every chapter in both
//! languages. docs/authoring.md explains how to write one.
//!
//! The crate also contains the claims: common statements about Kafka, each with a verdict and runs that demonstrate it.
//!
//! A [`plan`] arranges the material as a whole class. [`labs`] and [`incidents`] hold the files that other crates play.
//!
//! Chapter names and titles are always compiled in. The files are included only in programs that use the `files`
//! module, such as the command line and the tests; the web app fetches the files that it needs and parses them with
//! this crate.

mod act;
mod answer_story;
mod articles;
mod beginning;
mod blocks;
mod captions;
pub mod card_names;
mod cards;
mod challenge;
mod challenge_texts;
mod claims;
pub mod compared;
pub mod drawing;
pub mod drill;
mod ending;
mod extras;
mod files;
mod focus;
mod format;
mod glossary;
mod goal;
mod html;
pub mod incidents;
mod item;
mod knob;
pub mod labs;
mod lesson;
pub mod markdown;
mod migrate;
mod moment;
pub mod normalise;
mod parse;
pub mod passage;
pub mod plan;
mod premise;
mod prose;
pub mod rename;
mod reproduction;
mod review;
mod script;
mod spot;
mod storyboard;
mod syllabus;
mod title;
mod track;

pub use act::{CardAct, Target};
pub use answer_story::{AnswerStory, StoryLine, StoryRun};
pub use articles::{ARTICLES, Article, ArticleIndex};
pub use articles::{ArticleText, Control, ControlOption};
pub use beginning::Beginning;
pub use captions::{on_card, review_captions};
pub use cards::{CardRun, CardText};
pub use challenge::{Challenge, verb};
pub use challenge_texts::{ChallengeText, Group, read_challenges};
pub use claims::{Claim, Example, MARK, Verdict, open_run, read_claims};
pub use ending::Ending;
pub use extras::CardChart;
pub use files::set_lesson_loader;
pub use files::{CLAIMS, ClaimRun, challenge_source, challenges, claims, glossary};
pub(crate) use focus::Thing;
pub use format::FileFormat;
pub use glossary::{Term, TermMatch, places, read_glossary};
pub use goal::{Clickable, actions_since};
pub use html::{html, html_line};
pub use item::{Item, ItemKind};
pub use knob::{Gauge, Knob, KnobPosition, KnobResult, Reading};
pub use lesson::{Answer, Card, CardContent, Goal, Lesson, Mistake, Part, Predict, Trigger};
pub use migrate::OldTiming;
pub use moment::{Figure, Moment};
pub use parse::{LessonError, MAX_LESSON_BYTES};
pub use prose::{Block, Inline, first_sentence, read as read_prose};
pub use prose::{PageLink, without_links};
pub use reproduction::Reproduction;
pub use review::count_words;
pub use syllabus::{Syllabus, action_kind};
pub use track::{TRACKS, Track, TrackKind, course};

use kraftscope_words::Lang;

/// One chapter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Chapter {
    /// The chapter's directory: `01-partition`.
    pub name: &'static str,
    titles: [&'static str; Lang::WRITTEN.len()],
}

/// Defines the list of chapters with their titles, and the list of their files.
macro_rules! chapters {
    ($($name:literal),+ $(,)?) => {
        /// All chapters, by number. [`course`] lists them in the recommended order.
        pub const CHAPTERS: &[Chapter] = &[$(Chapter {
            name: $name,
            titles: [
                title::title!(concat!("../chapters/", $name, "/en.md")),
                title::title!(concat!("../chapters/", $name, "/zh.md")),
            ],
        }),+];

        /// The chapters' files, indexed by chapter and then by language.
        const CHAPTER_FILES: &[[&str; Lang::WRITTEN.len()]] = &[$([
            include_str!(concat!("../chapters/", $name, "/en.md")),
            include_str!(concat!("../chapters/", $name, "/zh.md")),
        ]),+];
    };
}

chapters![
    "01-partition",
    "02-election",
    "03-leader-dies",
    "04-isr",
    "05-acknowledged-and-lost",
    "06-epochs-all-the-way-down",
    "07-last-replica-standing",
    "08-unclean-election",
    "09-zombie-leader",
    "10-zookeeper",
    "11-zookeeper-to-kraft",
    "12-why-not-raft-per-partition",
    "13-zombie-controllers",
    "14-claims-checked",
    "15-acks",
    "16-retries",
    "17-which-partition",
    "18-rebalance",
    "19-where-the-offset-is-committed",
    "20-scaling-out",
    "21-when-a-record-goes",
    "22-compaction",
    "23-exactly-once",
    "24-consumer-lag",
    "25-poll-interval",
    "26-where-a-new-group-starts",
    "27-more-consumers-than-partitions",
    "28-batching",
    "29-disks",
    "30-racks",
    "31-rolling-restart",
    "32-two-sites",
    "33-min-isr-across-sites",
    "34-broken-link",
    "35-tiered-storage",
    "36-stalled-uploads",
    "37-metadata-log",
];

impl Chapter {
    /// The placeholder chapter for a custom lesson.
    pub const OWN: &'static Chapter = &Chapter { name: "own", titles: [""; Lang::WRITTEN.len()] };

    /// Looks up a chapter by name.
    pub fn named(name: &str) -> Option<&'static Chapter> {
        CHAPTERS.iter().find(|chapter| chapter.name == name)
    }

    /// The path of the chapter's file: `chapters/01-partition/en.md`.
    pub fn file(&self, language: Lang) -> String {
        format!("chapters/{}/{}.md", self.name, language.of_lessons().tag())
    }

    /// The chapter's title.
    pub const fn title(&self, language: Lang) -> &'static str {
        self.titles[language.of_lessons() as usize]
    }
}
