//! Fills in the grades in a sheet that was exported from a learning management system (LMS).
//!
//! The sheet may be Moodle's grading worksheet or gradebook export, Canvas's gradebook, Blackboard's Grade Center
//! download, or any table with a column of names. Only the cells with the new grades change; every other byte is kept,
//! including the encoding, the delimiter and the quotation marks. Nothing that a student typed is written to it.

mod headings;
mod roster;
mod table;
#[cfg(test)]
mod tests;

use super::name::fold;
use super::{Mark, Say, sheet};
use headings::{Role, number};
use roster::Student;
use serde::{Deserialize, Serialize};
use table::{Source, Table};

/// The maximum number of rows above the headings.
const MAX_TITLE_ROWS: usize = 10;
/// The first cell of the row in which Canvas lists the points of each assignment, and its value for computed columns.
const POINTS_ROW: &str = "points possible";
const READ_ONLY: &str = "(read only)";
/// What an LMS writes in place of a grade.
const PLACEHOLDERS: [&str; 7] = ["", "-", "ex", "n/a", "needs grading", "in progress", "exempt"];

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
}

impl GradebookError {
    /// The key of the message in the language files.
    pub const fn key(self) -> &'static str {
        match self {
            GradebookError::NotText => "gradebook.not-text",
            GradebookError::NoStudents => "gradebook.no-students",
            GradebookError::Scale => "gradebook.scale",
        }
    }
}

/// A column that can take the grades.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Column {
    /// The zero-based position in the sheet.
    pub index: usize,
    /// The heading.
    pub heading: String,
    /// The highest grade, if the sheet states it.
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

/// Something that the instructor should check before importing the sheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// The answer with this index fits no student or several, so it has no row.
    Unlisted(usize),
    /// The name typed in the answer with this index differs from the graded student's name.
    Differs(usize),
    /// The answer with this index is the best of several by one student.
    Best(usize),
    /// The grade of the answer with this index replaces this one.
    Replaces(usize, String),
    /// The answer with this index has a free-text reply that counts but has no score.
    Unscored(usize),
    /// The free-text question with this index has replies, but does not count because none has a score.
    Uncounted(usize),
}

impl Note {
    /// The note as a sentence.
    pub fn text(&self, marks: &[Mark], say: &Say<'_>) -> String {
        let (key, mark, old) = match self {
            Note::Unlisted(mark) => ("gradebook.unlisted", mark, ""),
            Note::Differs(mark) => ("gradebook.differs", mark, ""),
            Note::Best(mark) => ("gradebook.best", mark, ""),
            Note::Replaces(mark, old) => ("gradebook.replaces", mark, old.as_str()),
            Note::Unscored(mark) => ("gradebook.unscored", mark, ""),
            Note::Uncounted(question) => {
                return say("gradebook.uncounted", &[("n", (question + 1).to_string())]);
            }
        };
        let Mark { who, from, typed, .. } = &marks[*mark];
        let who = if who.is_empty() { from } else { who };
        say(key, &[("old", old.to_owned()), ("who", who.clone()), ("typed", typed.clone())])
    }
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
    /// Reads a sheet with commas, semicolons or tabs.
    pub fn read(bytes: &[u8]) -> Result<Gradebook, GradebookError> {
        let source = Source::decode(bytes).ok_or(GradebookError::NotText)?;
        let books = [b'\t', b';', b','].map(|delimiter| Gradebook::of(Table::split(&source, delimiter)));
        let widest = books.into_iter().flatten().max_by_key(|book| book.roles.len());
        let book = widest.ok_or(GradebookError::NoStudents)?;
        if book.roles.contains(&Some(Role::Scale)) { Err(GradebookError::Scale) } else { Ok(book) }
    }

    fn of(table: Table) -> Option<Gradebook> {
        let roles = |row: usize| table.rows[row].iter().map(|cell| headings::role(&cell.text)).collect();
        let known = |row: &usize| {
            let roles: Vec<Option<Role>> = roles(*row);
            roles.iter().flatten().filter(|role| !matches!(role, Role::Other | Role::MaxGrade)).count()
        };
        let head =
            (0..table.rows.len().min(MAX_TITLE_ROWS)).rev().max_by_key(known).filter(|row| known(row) > 0)?;
        let points_row = (head + 1..table.rows.len()).take(MAX_TITLE_ROWS).find(|row| {
            table.rows[*row].iter().any(|cell| [POINTS_ROW, READ_ONLY].contains(&&*fold(&cell.text)))
        });
        let mut book = Gradebook { roles: roles(head), table, head, points_row, students: Vec::new() };
        let rows = (head + 1..book.table.rows.len()).filter(|row| Some(*row) != points_row);
        book.students = rows.filter_map(|row| book.student(row)).collect();
        (!book.students.is_empty()).then_some(book)
    }

    /// The non-empty cells of a row in the columns with this role.
    fn cells(&self, row: usize, role: Role) -> impl Iterator<Item = &str> {
        let columns = (0..self.roles.len()).filter(move |column| self.roles[*column] == Some(role));
        columns.map(move |column| self.table.cell(row, column)).filter(|text| !text.is_empty())
    }

    fn student(&self, row: usize) -> Option<Student> {
        let first = |role| self.cells(row, role).next();
        let parts = match (first(Role::GivenName), first(Role::FamilyName), first(Role::Name)) {
            (Some(given), Some(family), _) => [Some(given), Some(family)],
            (given, family, name) => [given, name.or(family)],
        };
        let name = parts.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let ids: Vec<String> =
            self.cells(row, Role::Participant).chain(self.cells(row, Role::Id)).map(fold).collect();
        // In German, the participant's heading is "ID".
        let participant = ids.first().filter(|_| self.is_worksheet() || first(Role::Participant).is_some());
        let participant = participant.map(|cell| cell.chars().filter(char::is_ascii_digit).collect());
        (!name.is_empty() || !ids.is_empty()).then(|| Student {
            row,
            name,
            participant: participant.unwrap_or_default(),
            ids,
        })
    }

    fn is_worksheet(&self) -> bool {
        self.roles.contains(&Some(Role::MaxGrade))
    }

    /// The students' names, in the order of the sheet. Students who share a name have an id appended.
    pub fn students(&self) -> Vec<String> {
        (0..self.students.len()).map(|index| self.label(index)).collect()
    }

    fn label(&self, index: usize) -> String {
        let student = &self.students[index];
        student.label(self.students.iter().filter(|other| other.name == student.name).count() > 1)
    }

    fn values(&self, column: usize) -> impl Iterator<Item = &str> {
        self.students.iter().map(move |student| self.table.cell(student.row, column))
    }

    /// The columns that can take the grades.
    pub fn columns(&self) -> Vec<Column> {
        let column = |index: usize, max: Option<f64>| {
            let heading = self.table.cell(self.head, index).to_owned();
            Column {
                index,
                max: max.or_else(|| headings::points(&heading)).filter(|max| *max > 0.0),
                heading,
            }
        };
        if let Some(max) = self.roles.iter().position(|role| *role == Some(Role::MaxGrade))
            && max > 0
            && self.roles[max - 1].is_none()
        {
            return vec![column(max - 1, self.values(max).find_map(number))];
        }
        let points = |index: usize| self.points_row.map_or("", |row| self.table.cell(row, index));
        let is_grade = |text: &str| number(text).is_some() || PLACEHOLDERS.contains(&&*fold(text));
        let free = (0..self.roles.len()).filter(|index| self.roles[*index].is_none());
        // Canvas has a remark in place of the points of a computed column.
        let writable = free.filter(|index| !points(*index).starts_with('('));
        let columns = writable.map(|index| column(index, number(points(index))));
        columns
            .filter(|it| !it.heading.is_empty() && (it.max.is_some() || self.values(it.index).all(is_grade)))
            .collect()
    }

    /// The column for the task with this title; `None` if the instructor has to choose. A sheet's only column is not
    /// assumed to be the right one if it already has grades, except in Moodle's worksheet, which is for one assignment.
    pub fn column_for(&self, title: &str) -> Option<Column> {
        let (mut columns, title) = (self.columns(), fold(title));
        let is_unused = |column: &Column| self.values(column.index).all(|text| number(text).is_none());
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
        let identify = |(index, mark): (usize, &mut Mark)| {
            let found = chosen(index).filter(|student| *student < self.students.len());
            let found = found.or_else(|| roster::find(&self.students, mark))?;
            mark.who = self.label(found);
            if self.students[found].answers_to(&mark.typed) {
                mark.typed.clear();
            }
            Some(found)
        };
        marks.iter_mut().enumerate().map(identify).collect()
    }

    /// Writes each student's best grade. `students` is the result of [`Gradebook::identify`]. `max_points` is the
    /// task's maximum, which becomes the grade `out_of`.
    pub fn fill(
        &self,
        marks: &[Mark],
        students: &[Option<usize>],
        target: &Target,
        (max_points, out_of): (u32, f64),
    ) -> Filled {
        let graded = || (0..marks.len()).filter(|index| marks[*index].is_graded());
        let mut notes: Vec<Note> =
            graded().filter(|index| students[*index].is_none()).map(Note::Unlisted).collect();
        let width = self.table.rows[self.head..].iter().map(Vec::len).max().unwrap_or_default();
        let column = if let Target::Column(index) = target { width.min(*index) } else { width };
        let has_decimal_comma = self.has_decimal_comma();
        let write = |grade: f64| {
            let text = ((grade * 100.0).round() / 100.0).to_string();
            if has_decimal_comma { text.replace('.', ",") } else { text }
        };
        let mut cells = Vec::new();
        for (place, student) in self.students.iter().enumerate() {
            let own = || graded().filter(move |index| students[*index] == Some(place));
            let best = own().max_by(|one, other| marks[*one].points().total_cmp(&marks[*other].points()));
            let Some(best) = best else { continue };
            let grade = write(marks[best].points() / f64::from(max_points.max(1)) * out_of);
            let old = self.table.cell(student.row, column);
            let is_replaced =
                !["", "-", "needs grading"].contains(&&*fold(old)) && number(old) != number(&grade);
            notes.extend(own().filter(|index| !marks[*index].typed.is_empty()).map(Note::Differs));
            notes.extend((own().count() > 1).then_some(Note::Best(best)));
            notes.extend(is_replaced.then(|| Note::Replaces(best, old.to_owned())));
            notes.extend(has_unscored_reply(&marks[best], marks).then_some(Note::Unscored(best)));
            cells.push((student.row, grade));
        }
        notes.extend(uncounted_questions(marks).map(Note::Uncounted));
        let graded = cells.len();
        if let Target::New(heading) = target {
            let content = |row: usize| match cells.iter().find(|(graded, _)| *graded == row) {
                Some((_, grade)) => grade.clone(),
                None if row == self.head => sheet::escape_formulas(&super::one_line(heading)),
                None if Some(row) == self.points_row => write(out_of),
                None => String::new(),
            };
            cells = (self.head..self.table.rows.len()).map(|row| (row, content(row))).collect();
        }
        Filled { bytes: self.table.write(column, &cells), graded, notes }
    }

    /// Whether the sheet's numbers have a decimal comma. Without any decimals, semicolons between cells imply it.
    fn has_decimal_comma(&self) -> bool {
        let cells = self.table.rows[self.head + 1..].iter().flat_map(|row| row.iter().zip(&self.roles));
        let numbers = cells.filter(|(cell, role)| **role != Some(Role::Id) && number(&cell.text).is_some());
        let mut separators =
            numbers.filter_map(|(cell, _)| cell.text.chars().rfind(|sign| !sign.is_ascii_digit()));
        separators.next().map_or(self.table.delimiter == b';', |separator| separator == ',')
    }
}

/// Whether `phrase` occurs in `text` as whole words, so that "week 1" is not found in "week 12".
fn has_phrase(text: &str, phrase: &str) -> bool {
    let is_letter = |letter: char| letter.is_ascii_alphanumeric();
    text.match_indices(phrase)
        .any(|(at, _)| !text[..at].ends_with(is_letter) && !text[at + phrase.len()..].starts_with(is_letter))
}

/// The free-text questions that have replies but no scores.
fn uncounted_questions(marks: &[Mark]) -> impl Iterator<Item = usize> {
    let questions = marks.iter().map(|mark| mark.replies.len()).max().unwrap_or_default();
    (0..questions).filter(|&question| {
        let replies = || marks.iter().filter_map(|mark| mark.replies.get(question));
        replies().any(|reply| reply.right.is_none() && !reply.text.is_empty())
            && replies().all(|reply| reply.percent.is_none())
    })
}

/// Whether the mark lacks a score for a free-text question that was scored in another answer.
fn has_unscored_reply(mark: &Mark, marks: &[Mark]) -> bool {
    mark.replies.iter().enumerate().any(|(place, reply)| {
        let is_scored = |other: &Mark| other.replies.get(place).is_some_and(|reply| reply.percent.is_some());
        !reply.text.is_empty() && !is_scored(mark) && marks.iter().any(is_scored)
    })
}
