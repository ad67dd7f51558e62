//! Turns graded answers into the table and the filled-in gradebook. Nothing is replayed, so the page asks again
//! whenever the instructor scores a reply or chooses a column.

use super::grading::bytes;
use crate::i18n::{self, Lang};
use kraftscope_tutorials::task::{Column, Gradebook, Mark, Note, Say, Target, Task, csv, max_points, table};
use serde::{Deserialize, Serialize};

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
    /// `None` if the instructor has to choose a column. The remaining fields are then empty.
    target: Option<Target>,
    out_of: f64,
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
    let assigned = |answer: usize| {
        let name = request.assigned.get(answer)?.as_ref()?;
        students.iter().position(|student| student == name)
    };
    let rows = book.identify(marks, &assigned);
    let target = request.target.or_else(|| Some(Target::Column(book.column_for(&task.title)?.index)));
    let max = max_points(task, marks);
    let column = columns.iter().find(|column| target == Some(Target::Column(column.index)));
    let out_of = column.and_then(|column| column.max).or(request.out_of).unwrap_or(max.into());
    let (mut graded, mut notes, mut letters) = Default::default();
    if let Some(target) = &target {
        let filled = book.fill(marks, &rows, target, (max, out_of));
        let answer = |note: &Note| match *note {
            Note::Unlisted(answer) => Some(answer),
            Note::Differs(answer) => assigned(answer).map(|_| answer),
            _ => None,
        };
        notes = filled.notes.iter().map(|note| (note.text(marks, say), answer(note))).collect();
        (graded, letters) = (filled.graded, filled.bytes.into_iter().map(char::from).collect());
    }
    Ok(Sheet { students, columns, target, out_of, graded, notes, letters })
}
