//! Labs. Fields that end in `html` are markup with all text escaped.

use kraftscope_words::Lang;
use serde::{Deserialize, Serialize};

/// A student's rule for a lab.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rule {
    pub lab: String,
    pub text: String,
    pub lang: Lang,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Brief {
    pub title: String,
    pub task_html: String,
    pub inputs: Vec<Input>,
    /// The naive rule that the editor starts with.
    pub start: String,
    pub hints_html: Vec<String>,
    pub solution: String,
    pub explanation_html: String,
    pub syntax_html: String,
    /// An example run, and its scene.
    pub run: String,
    pub scene: String,
}

/// A name that a rule can use.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Input {
    pub name: String,
    pub about: String,
    pub example: String,
    /// Each field's name and meaning.
    pub fields: Vec<(String, String)>,
}

/// An error in a rule, between two UTF-16 offsets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    pub from: usize,
    pub to: usize,
    pub message: String,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Verdict {
    pub passed: bool,
    pub summary: String,
    pub counterexample: Option<Counterexample>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    pub run: String,
    pub scene: String,
    pub end_event: u64,
    pub call: Option<Call>,
    /// The title and the HTML of a well-known mistake.
    pub mistake: Option<(String, String)>,
}

/// The call of the rule that did the damage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Call {
    pub event: u64,
    pub heading: String,
    pub inputs: Vec<(String, String)>,
    pub answer: String,
}
