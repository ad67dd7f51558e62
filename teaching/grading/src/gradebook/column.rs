//! Finds the column for the grades. If the sheet leaves any doubt, the instructor has to choose.
//!
//! The column is chosen automatically in three cases:
//!
//! - The sheet is Moodle's worksheet.
//! - One heading is the task's title, or only one contains it.
//! - The sheet's only possible column is empty and has a general heading, such as *Grade* or *Points*.
//!
//! If the matching column has text or a formula in a student's row, the message names that cell; no other column is
//! used in its place. A new column in Canvas gets its *Points Possible*, and `Kafka (2)` becomes `Kafka #2`, because
//! Canvas would read the number as an assignment's id.

use super::numbers::is_number;
use super::roster::Student;
use super::{Column, Gradebook, Say, Target};
use crate::headings;
use crate::name::fold;
use crate::text::abridge;

/// What an LMS writes in place of a grade.
const PLACEHOLDERS: [&str; 6] = ["-", "ex", "n/a", "needs grading", "in progress", "exempt"];

/// Why a title or a part of a heading does not determine the column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UnknownColumn {
    /// No grade column has this text in its heading. It is empty for a task without a title.
    Missing(String),
    /// Several columns have this text in their headings.
    Several(String),
    /// The column has a cell that is not a grade, such as a formula or a comment.
    NotGrades {
        /// The column's heading.
        heading: String,
        /// The name or id in the cell's row.
        row: String,
        /// The cell's content.
        value: String,
    },
}

impl UnknownColumn {
    /// The reason as a sentence.
    pub fn text(&self, translate: &Say<'_>) -> String {
        match self {
            UnknownColumn::Missing(text) if text.is_empty() => translate("gradebook.column-untitled", &[]),
            UnknownColumn::Missing(text) => translate("gradebook.column-missing", &[("text", abridge(text))]),
            UnknownColumn::Several(text) => translate("gradebook.column-several", &[("text", abridge(text))]),
            UnknownColumn::NotGrades { heading, row, value } => translate(
                "gradebook.column-not-grades",
                &[("heading", abridge(heading)), ("row", abridge(row)), ("value", abridge(value))],
            ),
        }
    }
}

impl Gradebook {
    /// The columns that can take the grades.
    pub fn columns(&self) -> Vec<Column> {
        self.candidates().into_iter().filter(|column| self.first_non_grade(column).is_none()).collect()
    }

    /// The column whose heading has the task's title. The title is not needed in Moodle's worksheet, which is for one
    /// assignment, or if the only column is unused and has a heading such as "Grade".
    ///
    /// # Errors
    /// If the instructor has to choose.
    pub fn column_by_title(&self, title: &str) -> Result<Column, UnknownColumn> {
        if let [only] = &self.candidates()[..] {
            let is_unused = self.values(only.index).all(|text| !text.contains(char::is_numeric));
            if self.worksheet_column().is_some() || is_unused && headings::is_generic(&only.heading) {
                return self.check_column(only);
            }
        }
        self.find_column(title, has_phrase)
    }

    /// The column with this heading, or else the only one whose heading contains the text.
    ///
    /// # Errors
    /// If there is no such column, or it cannot take the grades.
    pub fn column_by_heading(&self, text: &str) -> Result<Column, UnknownColumn> {
        self.find_column(text, |heading, text| heading.contains(text))
    }

    /// The sentence that tells the instructor where the grades go.
    pub fn describe(&self, target: &Target, translate: &Say<'_>) -> String {
        let (key, heading) = match target {
            Target::Column(index) => ("gradebook.target", self.table.cell(self.head, *index).to_owned()),
            Target::New(heading) => ("gradebook.target-new", self.new_heading(heading, &mut Vec::new())),
        };
        translate(key, &[("heading", heading)])
    }

    /// Only the headings decide. Otherwise one odd cell in the intended column would send the grades to another.
    fn find_column(&self, text: &str, matches: fn(&str, &str) -> bool) -> Result<Column, UnknownColumn> {
        let wanted = headings::normalize(text);
        let mut columns = self.candidates();
        columns
            .retain(|column| !wanted.is_empty() && matches(&headings::normalize(&column.heading), &wanted));
        if columns.iter().any(|column| column.heading == text) {
            columns.retain(|column| column.heading == text);
        }
        match &columns[..] {
            [] => Err(UnknownColumn::Missing(text.to_owned())),
            [only] => self.check_column(only),
            _ => Err(UnknownColumn::Several(text.to_owned())),
        }
    }

    /// The columns that may be meant for grades, whatever the students' rows contain.
    fn candidates(&self) -> Vec<Column> {
        let column = |index: usize| Column {
            index,
            heading: self.table.cell(self.head, index).to_owned(),
            max: self.maximum(&Target::Column(index)).ok(),
        };
        if let Some(index) = self.worksheet_column() {
            return vec![column(index)];
        }
        let points = |index: usize| self.points_row.map_or("", |row| self.table.cell(row, index));
        let free = (0..self.roles.len()).filter(|index| self.roles[*index].is_none());
        // Canvas has a remark in place of the points of a computed column.
        let writable = free.filter(|index| !points(*index).starts_with('('));
        writable.map(column).filter(|column| !column.heading.is_empty()).collect()
    }

    fn check_column(&self, column: &Column) -> Result<Column, UnknownColumn> {
        let Some(student) = self.first_non_grade(column) else { return Ok(column.clone()) };
        Err(UnknownColumn::NotGrades {
            heading: column.heading.clone(),
            row: student.label(false),
            value: self.table.cell(student.row, column.index).to_owned(),
        })
    }

    /// The first student whose cell is not a grade, unless the LMS has marked the column as one for grades.
    fn first_non_grade(&self, column: &Column) -> Option<&Student> {
        let is_blackboards = headings::blackboard_points(&column.heading).is_some();
        if column.max.is_some() || is_blackboards || self.worksheet_column().is_some() {
            return None;
        }
        let is_grade =
            |text: &str| text.is_empty() || is_number(text) || PLACEHOLDERS.contains(&&*fold(text));
        self.students.iter().find(|student| !is_grade(self.table.cell(student.row, column.index)))
    }
}

/// Whether `phrase` occurs in `text` as whole words, so that "week 1" is not found in "week 12" or "week 1.2".
fn has_phrase(text: &str, phrase: &str) -> bool {
    let is_letter = |letter: char| letter.is_ascii_alphanumeric();
    text.match_indices(phrase).any(|(at, _)| {
        let after = text[at + phrase.len()..].trim_start_matches('.');
        !text[..at].ends_with(is_letter) && !after.starts_with(is_letter)
    })
}
