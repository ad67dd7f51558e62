//! Writes the grades into the sheet, and collects the notes about them.

use super::numbers::{moodle_maximum, number, number_up_to};
use super::{Filled, Gradebook, Note, Target};
use crate::headings::{self, Role};
use crate::name::fold;
use crate::text::one_line;
use crate::{Mark, sheet};

/// The values of *Grade can be changed* that lock a row of Moodle's worksheet.
const NO: [&str; 5] = ["no", "否", "não", "non", "nein"];

/// How grades are written.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct FillOptions {
    /// The grade for full points: the column's [maximum](Gradebook::maximum), or else the one that the instructor
    /// supplied.
    pub out_of: f64,
    /// Whether the instructor allows a new grade to replace a higher one, or a remark such as `EX`.
    pub may_lower: bool,
}

impl Gradebook {
    /// Writes each student's best grade, unless one of their answers awaits a score. `students` is the result of
    /// [`Gradebook::recipients`].
    pub(crate) fn fill(
        &self,
        marks: &[Mark],
        students: &[Option<usize>],
        target: &Target,
        FillOptions { out_of, may_lower }: FillOptions,
    ) -> Filled {
        let mut notes = Vec::new();
        let mut answers = vec![Vec::new(); self.students.len()];
        for index in (0..marks.len()).filter(|index| marks[*index].is_graded()) {
            match students[index].and_then(|student| answers.get_mut(student)) {
                Some(own) => own.push(index),
                None => notes.push(Note::Unlisted(index)),
            }
        }
        let width = self.width();
        let column = if let Target::Column(index) = target { width.min(*index) } else { width };
        let has_decimal_comma = self.has_decimal_comma();
        let write = |grade: f64| {
            let text = round(grade).to_string();
            if has_decimal_comma { text.replace('.', ",") } else { text }
        };
        let lock = if self.worksheet_column() == Some(column) { self.lock_column() } else { None };
        let share = |mark: &Mark| mark.points() / f64::from(mark.max_points());
        let mut cells = Vec::new();
        for (student, own) in self.students.iter().zip(&answers) {
            let own = || own.iter().copied();
            let best = own().max_by(|one, other| share(&marks[*one]).total_cmp(&share(&marks[*other])));
            let Some(best) = best else { continue };
            if lock.is_some_and(|lock| NO.contains(&&*fold(self.table.cell(student.row, lock)))) {
                notes.push(Note::Locked(best));
                continue;
            }
            notes.extend(own().filter(|index| student.is_foreign(&marks[*index].from)).map(Note::Group));
            notes.extend(own().filter(|index| !marks[*index].typed.is_empty()).map(Note::Differs));
            if let Some(unscored) = own().find(|index| marks[*index].awaits_score()) {
                notes.push(Note::Unscored(unscored));
                continue;
            }
            notes.extend((own().count() > 1).then_some(Note::Best(best)));
            let grade = round(share(&marks[best]) * out_of);
            let old = self.table.cell(student.row, column);
            if !may_lower && !is_no_loss(old, grade, out_of) {
                notes.push(Note::Kept { answer: best, old: old.to_owned(), new: write(grade) });
                continue;
            }
            if !is_ungraded(old) && number_up_to(old, out_of) != Some(grade) {
                notes.push(Note::Replaces(best, old.to_owned()));
            }
            cells.push((student.row, write(grade)));
        }
        let graded = cells.len();
        if let Target::New(heading) = target {
            let mut column = vec![String::new(); self.table.rows.len()];
            column[self.head] = self.new_heading(heading, &mut notes);
            let points = self.points_row.map(|row| (row, write(out_of)));
            cells.into_iter().chain(points).for_each(|(row, text)| column[row] = text);
            cells = column.into_iter().enumerate().skip(self.head).collect();
        }
        Filled { bytes: self.table.write(column, &cells), graded, notes }
    }

    /// The column *Grade can be changed*. In a language whose heading is not known, it follows the maximum.
    fn lock_column(&self) -> Option<usize> {
        let next = || Some(self.position(Role::Participant).and(self.position(Role::MaxGrade))? + 1);
        self.position(Role::Changeable).or_else(next)
    }

    /// The heading of a new column. Adds notes on what the LMS will do with that column.
    pub(super) fn new_heading(&self, requested: &str, notes: &mut Vec<Note>) -> String {
        let headings = || self.table.rows[self.head].iter().map(|cell| cell.text.as_str());
        let is_blackboard = headings().any(headings::is_blackboards);
        let is_canvas = self.points_row.is_some() || headings().any(|text| fold(text).starts_with("sis "));
        notes.extend(match self.points_row {
            _ if self.is_worksheet() => Some(Note::IgnoredColumn),
            _ if is_blackboard => Some(Note::TextColumn),
            Some(_) => None,
            None => Some(Note::NewColumn),
        });
        // Canvas reads `Kafka (2)` as the column with the id 2, and Blackboard reads `Kafka |2` in the same way.
        let requested = one_line(requested);
        let canvas_id = requested.strip_suffix(')').and_then(|rest| rest.rsplit_once('('));
        let id = match canvas_id {
            Some(id) if is_canvas => Some(id),
            _ if is_blackboard => requested.rsplit_once('|'),
            _ => None,
        };
        match id.filter(|(_, id)| headings::is_id(id)) {
            Some((title, id)) => {
                let heading = format!("{title}#{}", id.trim());
                notes.push(Note::Renamed(heading.clone()));
                sheet::escape_formulas(&heading)
            }
            None => sheet::escape_formulas(&requested),
        }
    }

    /// Whether the sheet's numbers have a decimal comma. Without any decimals, semicolons between cells imply it.
    fn has_decimal_comma(&self) -> bool {
        let cells = self.table.rows[self.head + 1..].iter().flat_map(|row| row.iter().zip(&self.roles));
        let numbers = cells.filter(|(cell, role)| match role {
            Some(Role::Id) => false,
            Some(Role::MaxGrade) => moodle_maximum(&cell.text).is_some(),
            _ => number(&cell.text).is_some(),
        });
        let mut separators =
            numbers.filter_map(|(cell, _)| cell.text.chars().rfind(|sign| !sign.is_ascii_digit()));
        separators.next().map_or(self.table.delimiter == b';', |separator| separator == ',')
    }
}

/// Whether writing `grade` takes nothing from a student whose cell has `old`. Any text that is not clearly a grade, such
/// as Canvas's `EX` for an excused student, may be worth more.
fn is_no_loss(old: &str, grade: f64, out_of: f64) -> bool {
    is_ungraded(old) || number_up_to(old, out_of).is_some_and(|old| old <= grade)
}

fn is_ungraded(cell: &str) -> bool {
    ["", "-", "needs grading", "in progress"].contains(&&*fold(cell))
}

/// Rounds to two decimals.
fn round(grade: f64) -> f64 {
    (grade * 100.0).round() / 100.0
}
