//! Writes the grades into the sheet, and collects the notes about them.

use super::headings::{self, Role};
use super::numbers::{moodle_maximum, number};
use super::{Filled, Gradebook, Note, Target};
use crate::task::name::fold;
use crate::task::{Mark, one_line, sheet};

/// The values of *Grade can be changed* that lock a row of Moodle's worksheet.
const NO: [&str; 5] = ["no", "否", "não", "non", "nein"];

impl Gradebook {
    /// Writes each student's best grade. `students` is the result of [`Gradebook::identify`]. `max_points` is the
    /// task's maximum, which becomes the grade `out_of`: the column's [maximum](Gradebook::maximum), or else the one
    /// that the instructor supplied.
    pub fn fill(
        &self,
        marks: &[Mark],
        students: &[Option<usize>],
        target: &Target,
        (max_points, out_of): (u32, f64),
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
            let text = ((grade * 100.0).round() / 100.0).to_string();
            if has_decimal_comma { text.replace('.', ",") } else { text }
        };
        let lock = if self.worksheet_column() == Some(column) { self.lock_column() } else { None };
        let scored = scored_questions(marks);
        let most = marks.iter().map(Mark::max_item_points).max().unwrap_or_default();
        // A student who had a shorter version of a lesson could not earn the additional points.
        let share = |mark: &Mark| {
            mark.points() / f64::from(max_points.saturating_sub(most - mark.max_item_points()).max(1))
        };
        let mut cells = Vec::new();
        for (student, own) in self.students.iter().zip(&answers) {
            let own = || own.iter().copied();
            let best = own().max_by(|one, other| share(&marks[*one]).total_cmp(&share(&marks[*other])));
            let Some(best) = best else { continue };
            if lock.is_some_and(|lock| NO.contains(&&*fold(self.table.cell(student.row, lock)))) {
                notes.push(Note::Locked(best));
                continue;
            }
            let grade = write(share(&marks[best]) * out_of);
            let old = self.table.cell(student.row, column);
            let is_replaced =
                !["", "-", "needs grading"].contains(&&*fold(old)) && number(old) != number(&grade);
            notes.extend(own().filter(|index| student.is_foreign(&marks[*index].from)).map(Note::Group));
            notes.extend(own().filter(|index| !marks[*index].typed.is_empty()).map(Note::Differs));
            notes.extend((own().count() > 1).then_some(Note::Best(best)));
            notes.extend(is_replaced.then(|| Note::Replaces(best, old.to_owned())));
            notes.extend(has_unscored_reply(&marks[best], &scored).then_some(Note::Unscored(best)));
            cells.push((student.row, grade));
        }
        notes.extend(uncounted_questions(marks, &scored).map(Note::Uncounted));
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

/// For each question, whether the instructor has scored any reply to it.
fn scored_questions(marks: &[Mark]) -> Vec<bool> {
    let questions = marks.iter().map(|mark| mark.replies.len()).max().unwrap_or_default();
    let replies = |question: usize| marks.iter().filter_map(move |mark| mark.replies.get(question));
    (0..questions).map(|question| replies(question).any(|reply| reply.percent.is_some())).collect()
}

/// The free-text questions that have replies but no scores.
fn uncounted_questions(marks: &[Mark], scored: &[bool]) -> impl Iterator<Item = usize> {
    (0..scored.len()).filter(move |&question| {
        let mut replies = marks.iter().filter_map(|mark| mark.replies.get(question));
        !scored[question] && replies.any(|reply| reply.right.is_none() && !reply.text.is_empty())
    })
}

/// Whether the mark lacks a score for a free-text question that was scored in another answer.
fn has_unscored_reply(mark: &Mark, scored: &[bool]) -> bool {
    let mut replies = mark.replies.iter().zip(scored);
    replies.any(|(reply, is_scored)| *is_scored && !reply.text.is_empty() && reply.percent.is_none())
}
