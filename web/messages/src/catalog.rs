//! The built-in material.

use kraftscope_grading::Rubric;
use kraftscope_tutorials::Item;
use serde::{Deserialize, Serialize};

/// A lesson, a drill, a challenge, a lab or an incident.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    pub item: Item,
    pub title: String,
    /// A lesson's track, the title of a challenge's group, or the level of a drill or an incident.
    pub group: String,
    /// A lesson's estimated duration, or an incident's time limit.
    pub minutes: u32,
    /// A lesson's number of cards.
    pub cards: usize,
    pub rubric: Rubric,
}

/// A text that search can give as an answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Passage {
    /// Its name in `tutorials/search/questions.txt`: `04-isr high-watermark` or `claim-5`.
    pub key: String,
    pub kind: PassageKind,
    /// The title of its lesson or article.
    pub source: String,
    pub title: String,
    /// They are searched, but not shown.
    pub other_titles: Vec<String>,
    /// Each paragraph in Markdown, and how well it answers on its own, from 0 to 1.
    pub paragraphs: Vec<(String, f32)>,
    pub run: PassageRun,
    /// Whether the run has a script that plays up to the answer.
    pub plays: bool,
}

/// Where a passage comes from.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PassageKind {
    Lesson,
    Article,
    Term,
    /// With the name of its verdict.
    Claim(String),
}

/// The run that shows what a passage says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum PassageRun {
    /// A lesson or an article, and its [card](kraftscope_tutorials::passage).
    Card(String, usize),
    /// The name of a claim's run.
    Claim(String),
}
