//! Fills in the grades in a sheet that was exported from a learning management system (LMS).
//!
//! The sheet may be Moodle's grading worksheet or gradebook export, Canvas's gradebook, Blackboard's Grade Center
//! download, or any table with a column of names. Only the cells with the new grades change; every other byte is kept,
//! including the encoding, the delimiter and the quotation marks. Nothing that a student typed is written to it.

mod fill;
mod headings;
mod maximum;
mod note;
mod numbers;
mod roster;
mod table;
#[cfg(test)]
mod tests;

pub use maximum::UnknownMaximum;
pub use note::Note;

use super::name::fold;
use super::{Mark, Say};
use headings::Role;
use numbers::is_number;
use roster::{Roster, Student};
use serde::{Deserialize, Serialize};
use std::fmt;
use table::{Source, Table};

/// The maximum number of rows below the headings. The message `gradebook.too-large` states this limit and the next.
const MAX_ROWS: usize = 50_000;
/// The maximum number of columns.
const MAX_COLUMNS: usize = 1000;
/// The maximum number of rows above the headings.
const MAX_TITLE_ROWS: usize = 10;
/// The first cell of the row in which Canvas lists the points of each assignment, and its value for computed columns.
const POINTS_ROW: &str = "points possible";
const READ_ONLY: &str = "(read only)";
/// What an LMS writes in place of a grade.
const PLACEHOLDERS: [&str; 6] = ["-", "ex", "n/a", "needs grading", "in progress", "exempt"];

/// A sheet with one row per student.
#[derive(Clone, Debug)]
pub struct Gradebook {
    table: Table,
    /// The index of the row with the headings.
    head: usize,
    /// The index of Canvas's row of points.
    points_row: Option<usize>,
    roles: Vec<Option<Role>>,
    students: Vec<Student>,
}

/// Why a file is not a gradebook.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GradebookError {
    /// The file is not text, but probably a workbook.
    NotText,
    /// No column has the heading of a name or an id, or no row has a student.
    NoStudents,
    /// The sheet is a Moodle worksheet for an assignment that is graded on a scale of words.
    Scale,
    /// The sheet has more than 50,000 rows or 1,000 columns, or its file exceeds [`Gradebook::MAX_BYTES`].
    TooLarge,
}

impl GradebookError {
    /// The key of the message in the language files.
    pub const fn key(self) -> &'static str {
        match self {
            GradebookError::NotText => "gradebook.not-text",
            GradebookError::NoStudents => "gradebook.no-students",
            GradebookError::Scale => "gradebook.scale",
            GradebookError::TooLarge => "gradebook.too-large",
        }
    }
}

impl fmt::Display for GradebookError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            GradebookError::NotText => "the sheet is not a text file",
            GradebookError::NoStudents => "the sheet lists no students",
            GradebookError::Scale => "the assignment is graded on a scale instead of points",
            GradebookError::TooLarge => "the sheet is too large",
        })
    }
}

impl std::error::Error for GradebookError {}

/// A column that can take the grades.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Column {
    /// The zero-based position in the sheet.
    pub index: usize,
    /// The heading.
    pub heading: String,
    /// The highest grade, if the sheet states it beyond doubt; see [`Gradebook::maximum`].
    pub max: Option<f64>,
}

/// Where the grades go.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Target {
    /// The column with this [index](Column::index).
    Column(usize),
    /// A new last column with this heading.
    New(String),
}

/// A sheet with the grades filled in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Filled {
    /// The file.
    pub bytes: Vec<u8>,
    /// The number of students who got a grade. The rows of the others are unchanged.
    pub graded: usize,
    /// What to check.
    pub notes: Vec<Note>,
}

impl Gradebook {
    /// The size limit of a sheet's file.
    pub const MAX_BYTES: usize = 20_000_000;

    /// Reads a sheet with commas, semicolons or tabs.
    pub fn read(bytes: &[u8]) -> Result<Gradebook, GradebookError> {
        if bytes.len() > Gradebook::MAX_BYTES {
            return Err(GradebookError::TooLarge);
        }
        let source = Source::decode(bytes).ok_or(GradebookError::NotText)?;
        let books =
            [b'\t', b';', b','].into_iter().filter_map(|sign| Gradebook::of(Table::split(&source, sign)));
        let book = books.max_by_key(|book| book.roles.len()).ok_or(GradebookError::NoStudents)?;
        if book.table.rows.len() - book.head - 1 > MAX_ROWS || book.width() > MAX_COLUMNS {
            return Err(GradebookError::TooLarge);
        }
        if book.position(Role::Scale).is_some() { Err(GradebookError::Scale) } else { Ok(book) }
    }

    fn of(table: Table) -> Option<Gradebook> {
        let roles = |row: usize| table.rows[row].iter().map(|cell| headings::role(&cell.text)).collect();
        let known = |row: &usize| {
            let roles: Vec<Option<Role>> = roles(*row);
            let is_identity = |role: &&Role| !matches!(role, Role::Other | Role::MaxGrade | Role::Changeable);
            roles.iter().flatten().filter(is_identity).count()
        };
        let head =
            (0..table.rows.len().min(MAX_TITLE_ROWS)).rev().max_by_key(known).filter(|row| known(row) > 0)?;
        let points_row = (head + 1..table.rows.len()).take(MAX_TITLE_ROWS).find(|row| {
            table.rows[*row].iter().any(|cell| [POINTS_ROW, READ_ONLY].contains(&&*fold(&cell.text)))
        });
        let mut book = Gradebook { roles: roles(head), table, head, points_row, students: Vec::new() };
        let rows = (head + 1..book.table.rows.len()).take(MAX_ROWS).filter(|row| Some(*row) != points_row);
        let is_worksheet = book.is_worksheet();
        book.students = rows.filter_map(|row| book.student(row, is_worksheet)).collect();
        (!book.students.is_empty()).then_some(book)
    }

    /// The number of cells in the longest row, from the headings on.
    fn width(&self) -> usize {
        self.table.rows[self.head..].iter().map(Vec::len).max().unwrap_or_default()
    }

    /// The first column with this role.
    fn position(&self, role: Role) -> Option<usize> {
        self.roles.iter().position(|known| *known == Some(role))
    }

    /// The non-empty cells of a row in the columns with this role.
    fn cells(&self, row: usize, role: Role) -> impl Iterator<Item = &str> {
        let cells =
            self.table.rows[row].iter().zip(&self.roles).filter(move |(_, known)| **known == Some(role));
        cells.map(|(cell, _)| cell.text.as_str()).filter(|text| !text.is_empty())
    }

    fn student(&self, row: usize, is_worksheet: bool) -> Option<Student> {
        let first = |role| self.cells(row, role).next();
        let parts = match (first(Role::GivenName), first(Role::FamilyName), first(Role::Name)) {
            (Some(given), Some(family), _) => [Some(given), Some(family)],
            (given, family, name) => [given, name.or(family)],
        };
        let name = parts.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let ids: Vec<String> =
            self.cells(row, Role::Participant).chain(self.cells(row, Role::Id)).map(fold).collect();
        // In German, the participant's heading is "ID".
        let participant = ids.first().filter(|_| is_worksheet || first(Role::Participant).is_some());
        let participant = participant.map(|cell| cell.chars().filter(char::is_ascii_digit).collect());
        (!name.is_empty() || !ids.is_empty()).then(|| Student {
            row,
            name,
            participant: participant.unwrap_or_default(),
            ids,
        })
    }

    fn is_worksheet(&self) -> bool {
        self.position(Role::MaxGrade).is_some()
    }

    /// The column that Moodle imports from its worksheet. In a language whose heading is not known, it precedes the
    /// maximum.
    fn worksheet_column(&self) -> Option<usize> {
        let before =
            self.position(Role::MaxGrade)?.checked_sub(1).filter(|index| self.roles[*index].is_none());
        self.table.rows[self.head].iter().position(|cell| headings::is_grade(&cell.text)).or(before)
    }

    /// The students' names, in the order of the sheet. Students who share a name have an id appended.
    pub fn students(&self) -> Vec<String> {
        roster::labels(&self.students)
    }

    fn values(&self, column: usize) -> impl Iterator<Item = &str> {
        self.students.iter().map(move |student| self.table.cell(student.row, column))
    }

    /// The columns that can take the grades.
    pub fn columns(&self) -> Vec<Column> {
        let column = |index: usize| Column {
            index,
            heading: self.table.cell(self.head, index).to_owned(),
            max: self.maximum(&Target::Column(index)).ok(),
        };
        if let Some(index) = self.worksheet_column() {
            return vec![column(index)];
        }
        let points = |index: usize| self.points_row.map_or("", |row| self.table.cell(row, index));
        let is_grade =
            |text: &str| text.is_empty() || is_number(text) || PLACEHOLDERS.contains(&&*fold(text));
        let takes_grades = |it: &Column| {
            it.max.is_some()
                || headings::blackboard_points(&it.heading).is_some()
                || self.values(it.index).all(is_grade)
        };
        let free = (0..self.roles.len()).filter(|index| self.roles[*index].is_none());
        // Canvas has a remark in place of the points of a computed column.
        let writable = free.filter(|index| !points(*index).starts_with('('));
        writable.map(column).filter(|it| !it.heading.is_empty() && takes_grades(it)).collect()
    }

    /// The column for the task with this title; `None` if the instructor has to choose. A sheet's only column is not
    /// assumed to be the right one if it already has grades, except in Moodle's worksheet, which is for one assignment.
    pub fn column_for(&self, title: &str) -> Option<Column> {
        let (mut columns, title) = (self.columns(), fold(title));
        let is_unused =
            |column: &Column| self.values(column.index).all(|text| !text.contains(char::is_numeric));
        if !matches!(&columns[..], [only] if self.is_worksheet() || is_unused(only)) {
            columns.retain(|column| !title.is_empty() && has_phrase(&fold(&column.heading), &title));
        }
        columns.pop().filter(|_| columns.is_empty())
    }

    /// Finds the [student](Gradebook::students) of each answer, unless `chosen` names one for the answer's index. Each
    /// mark gets the roster's name, and keeps its [typed](Mark::typed) name only if that differs.
    pub fn identify(
        &self,
        marks: &mut [Mark],
        chosen: &dyn Fn(usize) -> Option<usize>,
    ) -> Vec<Option<usize>> {
        let (roster, labels) = (Roster::new(&self.students), self.students());
        let identify = |(index, mark): (usize, &mut Mark)| {
            let found = chosen(index).filter(|student| *student < self.students.len());
            let found = found.or_else(|| roster.find(mark))?;
            mark.who.clone_from(&labels[found]);
            if self.students[found].answers_to(&mark.typed) {
                mark.typed.clear();
            }
            Some(found)
        };
        marks.iter_mut().enumerate().map(identify).collect()
    }
}

/// Whether `phrase` occurs in `text` as whole words, so that "week 1" is not found in "week 12".
fn has_phrase(text: &str, phrase: &str) -> bool {
    let is_letter = |letter: char| letter.is_ascii_alphanumeric();
    text.match_indices(phrase)
        .any(|(at, _)| !text[..at].ends_with(is_letter) && !text[at + phrase.len()..].starts_with(is_letter))
}
