//! Turns graded answers into the table and the filled-in gradebook. Nothing is replayed, so the page asks again
//! whenever the instructor scores a reply or chooses a column.

use super::grading::bytes;
use crate::i18n::{self, Lang};
use kraftscope_tutorials::task::{Column, Gradebook, Mark, Note, Say, Target, Task, csv, max_points, table};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;

/// The instructor's gradebook and choices.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub struct SheetRequest {
    /// The file, with one character per byte.
    letters: String,
    /// `None` until the instructor chooses a column.
    target: Option<Target>,
    /// The highest grade, if the sheet does not state it.
    out_of: Option<f64>,
    /// For each answer, the name of the student that the instructor assigned it to.
    assigned: Vec<Option<String>>,
}

/// The state of the gradebook.
#[derive(Clone, Debug, PartialEq, Serialize)]
struct Sheet {
    students: Vec<String>,
    columns: Vec<Column>,
    /// `None` if the instructor has to choose a column.
    target: Option<Target>,
    /// Asks for the grade for full points, until the instructor has given one that the sheet does not state.
    question: Option<String>,
    /// The grade for full points. While it is `None`, the remaining fields are empty, so nothing can be saved.
    out_of: Option<f64>,
    graded: usize,
    /// Each note, with the index of its answer if the instructor can assign that answer to a student.
    notes: Vec<(String, Option<usize>)>,
    /// The filled-in file, with one character per byte.
    letters: String,
}

/// The grades.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Report {
    /// A header row, then one row per answer.
    table: Vec<Vec<String>>,
    /// The same table as CSV.
    csv: String,
    /// The points available.
    max: u32,
    /// The gradebook, or why it cannot be read.
    sheet: Option<Result<Sheet, String>>,
}

/// Builds the report in this language.
pub fn report(task: &Task, mut marks: Vec<Mark>, sheet: Option<SheetRequest>, lang: Lang) -> Report {
    let say = |key: &str, args: &[(&str, String)]| i18n::t(lang, key, args);
    let max = max_points(task, &marks);
    let sheet = sheet.map(|sheet| fill(task, &mut marks, sheet, &say));
    let table = table(task, &marks, &say);
    Report { csv: csv(&table), table, max, sheet }
}

fn fill(task: &Task, marks: &mut [Mark], request: SheetRequest, say: &Say<'_>) -> Result<Sheet, String> {
    let book = Gradebook::read(&bytes(&request.letters)).map_err(|error| say(error.key(), &[]))?;
    let (students, columns) = (book.students(), book.columns());
    let places: HashMap<&String, usize> =
        students.iter().enumerate().rev().map(|(at, name)| (name, at)).collect();
    let assigned = |answer: usize| places.get(request.assigned.get(answer)?.as_ref()?).copied();
    let rows = book.identify(marks, &assigned);
    let target = request.target.or_else(|| Some(Target::Column(book.column_for(&task.title)?.index)));
    let max = max_points(task, marks);
    let given = request.out_of.filter(|grade| *grade > 0.0);
    let out_of = target.as_ref().map(|target| book.maximum(target).or_else(|why| given.ok_or(why)));
    let (out_of, question) = match out_of.transpose() {
        Ok(out_of) => (out_of, None),
        Err(why) => (None, Some(say("gradebook.max-question", &[("why", why.text(say))]))),
    };
    let (mut graded, mut notes, mut letters) = Default::default();
    if let (Some(target), Some(out_of)) = (&target, out_of) {
        let filled = book.fill(marks, &rows, target, (max, out_of));
        let answer = |note: &Note| match *note {
            Note::Unlisted(answer) => Some(answer),
            Note::Differs(answer) | Note::Group(answer) | Note::Locked(answer) => {
                assigned(answer).map(|_| answer)
            }
            _ => None,
        };
        notes = filled.notes.iter().map(|note| (note.text(marks, say), answer(note))).collect();
        (graded, letters) = (filled.graded, filled.bytes.into_iter().map(char::from).collect());
    }
    Ok(Sheet { students, columns, target, question, out_of, graded, notes, letters })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn there_is_nothing_to_save_until_the_maximum_is_known() {
        let task = Task::read("task 3\ntitle Week 1\nitem lab vote\n").expect("a task");
        let sheet = |letters: &str, out_of| {
            let request =
                SheetRequest { letters: letters.into(), target: None, out_of, assigned: Vec::new() };
            let sheet = fill(&task, &mut [], request, &|key, _| key.to_owned()).expect("a gradebook");
            (sheet.question.is_some(), sheet.out_of, sheet.letters.is_empty())
        };
        let (export, worksheet) = ("Name,Week 1\nAnna,\n", "Name,Grade,Maximum grade\nAnna,,20\n");
        assert_eq!(sheet(export, None), (true, None, true));
        assert_eq!(sheet(export, Some(0.0)), (true, None, true));
        assert_eq!(sheet(export, Some(100.0)), (false, Some(100.0), false));
        assert_eq!(sheet(worksheet, Some(100.0)), (false, Some(20.0), false));
    }
}
