//! Fills in the grades in a sheet that was exported from a learning management system (LMS).
//!
//! The sheet may be Moodle's grading worksheet or gradebook export, Canvas's gradebook, Blackboard's Grade Center
//! download, or any table with a column of names. Only the cells with the new grades change; every other byte is kept,
//! including the encoding, the delimiter and the quotation marks. Nothing that a student typed is written to it.
//!
//! Layouts other than Moodle 4.5.6's were checked against public sample exports, including those of
//! manly-man/moodle-destroyer-tools and nbeaver/offline-grades-upload on GitHub.

mod column;
mod fill;
mod groups;
mod maximum;
mod note;
mod numbers;
mod recipients;
mod roster;
mod table;
#[cfg(test)]
mod tests;
mod totals;

pub use column::UnknownColumn;
pub use fill::FillOptions;
pub use maximum::UnknownMaximum;
pub use note::Note;
pub use recipients::{Recipients, Remark};

use crate::Say;
use crate::encoding::decode;
use crate::headings::{self, Role};
use crate::name::fold;
use roster::Student;
use serde::{Deserialize, Serialize};
use std::fmt;
use table::Table;

/// The maximum number of rows below the headings. The message `gradebook.too-large` states this limit and the next.
const MAX_ROWS: usize = 50_000;
/// The maximum number of columns.
const MAX_COLUMNS: usize = 1000;
/// The maximum number of rows above the headings.
const MAX_TITLE_ROWS: usize = 10;
/// The first cell of the row in which Canvas lists the points of each assignment, and its value for computed columns.
const POINTS_ROW: &str = "points possible";
const READ_ONLY: &str = "(read only)";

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
    /// The labels of the rows with totals and averages, which are not students.
    totals: Vec<String>,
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
        let source = decode(bytes);
        // Only a file that can be written back byte for byte is filled in.
        if source.text.contains('\0') || source.encode(&source.text) != bytes {
            return Err(GradebookError::NotText);
        }
        let books = b"\t;,".iter().copied().filter_map(|sign| Gradebook::of(Table::split(&source, sign)));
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
            let is_identity =
                |role: &&Role| !matches!(role, Role::Other | Role::Group | Role::MaxGrade | Role::Changeable);
            roles.iter().flatten().filter(is_identity).count()
        };
        let head =
            (0..table.rows.len().min(MAX_TITLE_ROWS)).rev().max_by_key(known).filter(|row| known(row) > 0)?;
        let points_row = (head + 1..table.rows.len()).take(MAX_TITLE_ROWS).find(|row| {
            table.rows[*row].iter().any(|cell| [POINTS_ROW, READ_ONLY].contains(&&*fold(&cell.text)))
        });
        let mut book = Gradebook {
            roles: roles(head),
            table,
            head,
            points_row,
            students: Vec::new(),
            totals: Vec::new(),
        };
        book.read_rows();
        (!book.students.is_empty()).then_some(book)
    }

    /// Sorts the rows below the headings into students and totals.
    fn read_rows(&mut self) {
        let is_worksheet = self.is_worksheet();
        let mut follows_totals = false;
        for row in (self.head + 1..self.table.rows.len()).take(MAX_ROWS) {
            if Some(row) == self.points_row {
                continue;
            }
            let Some(student) = self.student(row, is_worksheet) else { continue };
            let first = self.students.first().map_or(row, |first| first.row);
            let is_formula = |row, column| totals::is_formula(self.table.cell(row, column));
            let has_own_formula = (0..self.table.rows[row].len())
                .any(|column| is_formula(row, column) && !is_formula(first, column));
            follows_totals = totals::is_totals_row(&student, follows_totals || has_own_formula);
            if follows_totals {
                let label =
                    self.table.rows[row].iter().find(|cell| cell.text.starts_with(char::is_alphabetic));
                self.totals.extend(label.map(|cell| cell.text.clone()));
            } else {
                self.students.push(student);
            }
        }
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
        let name = headings::full_name(first);
        let ids: Vec<String> =
            self.cells(row, Role::Participant).chain(self.cells(row, Role::Id)).map(fold).collect();
        // In German, the participant's heading is "ID".
        let participant = if is_worksheet || first(Role::Participant).is_some() { ids.first() } else { None };
        let participant = participant.map(|cell| cell.chars().filter(char::is_ascii_digit).collect());
        // A row may also be a rule, such as `-----`.
        let has_identity = ids.iter().chain([&name]).any(|text| text.contains(char::is_alphanumeric));
        has_identity.then(|| Student { row, name, participant: participant.unwrap_or_default(), ids })
    }

    fn is_worksheet(&self) -> bool {
        self.position(Role::MaxGrade).is_some()
    }

    /// The column that Moodle imports from its worksheet. In a language whose heading is not known, it precedes the
    /// maximum. An instructor's own sheet may also have a maximum, but has no participant numbers.
    fn worksheet_column(&self) -> Option<usize> {
        let before =
            self.position(Role::MaxGrade)?.checked_sub(1).filter(|index| self.roles[*index].is_none());
        let named = self.table.rows[self.head].iter().position(|cell| headings::is_grade(&cell.text));
        let is_only = self.roles.iter().filter(|role| role.is_none()).count() == 1;
        if is_only || self.position(Role::Participant).is_some() { named.or(before) } else { named }
    }

    /// The students' names, in the order of the sheet. Students who share a name have an id appended.
    pub fn students(&self) -> Vec<String> {
        roster::labels(&self.students)
    }

    fn values(&self, column: usize) -> impl Iterator<Item = &str> {
        self.students.iter().map(move |student| self.table.cell(student.row, column))
    }
}
