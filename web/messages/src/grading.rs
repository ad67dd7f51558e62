//! Setting homework and grading it.

use crate::{QrCode, Texts};
use kraftscope_grading::{Mark, Target};
use serde::{Deserialize, Serialize};

/// A task that is ready to hand out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Published {
    /// The task's text as it appears in the link.
    pub text: String,
    /// The same task as a list of items, unless it has a custom challenge.
    pub homework: Option<String>,
    pub link: String,
    /// `None` if the link is too long.
    pub code: Option<QrCode>,
}

/// The result of grading.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Graded {
    /// The task's text, the mark and the text of each answer, and the index of the file that is a gradebook.
    Marks {
        task: String,
        marks: Vec<Mark>,
        answers: Vec<String>,
        gradebook: Option<usize>,
    },
    NoAnswers,
    /// No answer is readable, and the file with this name is too large.
    TooLarge(String),
    /// No answer is readable, and the file with this name was truncated or altered.
    Damaged(String),
    UnknownTask,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ReportQuery {
    pub task: String,
    /// The graded answers, with the instructor's scores.
    pub marks: Vec<Mark>,
    /// The text of each answer.
    pub answers: Vec<String>,
    /// The title of each of the task's items.
    pub titles: Vec<String>,
    pub sheet: Option<SheetQuery>,
    pub texts: Texts,
}

/// The instructor's gradebook and choices.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct SheetQuery {
    #[serde(with = "serde_bytes")]
    pub bytes: Vec<u8>,
    /// `None` until the instructor chooses a column.
    pub target: Option<Target>,
    /// The highest grade, if the sheet does not state it.
    pub out_of: Option<f64>,
    /// Whether a new grade may replace a higher one.
    pub may_lower: bool,
    /// For each answer, the names of the students that the instructor assigned it to.
    pub assigned: Vec<Vec<String>>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Report {
    /// A header row, then one row per answer.
    pub table: Vec<Vec<String>>,
    pub csv: String,
    /// A header row, then one row per question or rule that the class got wrong.
    pub missed: Vec<Vec<String>>,
    /// The points available.
    pub max: u32,
    /// The gradebook, or why it cannot be read.
    pub sheet: Option<Result<GradebookState, String>>,
}

/// The state of the gradebook.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct GradebookState {
    pub students: Vec<String>,
    /// Each column's index and heading, and whether it states its maximum.
    pub columns: Vec<(usize, String, bool)>,
    /// `None` if the instructor has to choose a column.
    pub target: Option<Target>,
    /// The sentence that names that column.
    pub destination: Option<String>,
    /// Asks for the column or the grade for full points, if neither the sheet nor the instructor has determined it.
    pub question: Option<String>,
    /// The grade for full points. While it is `None`, there are no notes and no file, so nothing can be saved.
    pub out_of: Option<f64>,
    pub graded: usize,
    /// Whether a student keeps a grade because the new one is lower.
    pub keeps_grades: bool,
    /// Each note, with the index of its answer if the instructor can assign that answer to a student.
    pub notes: Vec<(String, Option<usize>)>,
    /// For each answer, the names of the students who get its grade.
    pub recipients: Vec<Vec<String>>,
    /// The filled-in file.
    #[serde(with = "serde_bytes")]
    pub bytes: Vec<u8>,
}
