//! Turns graded answers into the table and the filled-in gradebook. Nothing is replayed, so the page asks again
//! whenever the instructor scores a reply or chooses a column.

use kraftscope_messages::grading::{Report, ReportQuery, Sheet, SheetQuery};
use kraftscope_tutorials::task::{Gradebook, Mark, Note, Say, Target, Task, csv, max_points, table};
use std::collections::HashMap;

pub(crate) fn report(ReportQuery { task, mut marks, sheet, texts }: ReportQuery) -> Result<Report, String> {
    let (lang, task) = (crate::learn(&texts)?, &crate::grading::read(&task)?);
    let say = |key: &str, args: &[(&str, String)]| kraftscope_words::t(lang, key, args);
    let max = max_points(task, &marks);
    let sheet = sheet.map(|sheet| fill(task, &mut marks, sheet, &say));
    let table = table(task, &marks, &say);
    Ok(Report { csv: csv(&table), table, max, sheet })
}

fn fill(task: &Task, marks: &mut [Mark], request: SheetQuery, say: &Say<'_>) -> Result<Sheet, String> {
    let book = Gradebook::read(&request.bytes).map_err(|error| say(error.key(), &[]))?;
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
    let (mut graded, mut notes, mut bytes) = Default::default();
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
        (graded, bytes) = (filled.graded, filled.bytes);
    }
    let columns = columns.into_iter().map(|it| (it.index, it.heading, it.max.is_some())).collect();
    Ok(Sheet { students, columns, target, question, out_of, graded, notes, bytes })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn there_is_nothing_to_save_until_the_maximum_is_known() {
        let task = Task::read("task 3\ntitle Week 1\nitem lab vote\n").expect("a task");
        let sheet = |letters: &str, out_of| {
            let request = SheetQuery { bytes: letters.into(), target: None, out_of, assigned: Vec::new() };
            let sheet = fill(&task, &mut [], request, &|key, _| key.to_owned()).expect("a gradebook");
            (sheet.question.is_some(), sheet.out_of, sheet.bytes.is_empty())
        };
        let (export, worksheet) = ("Name,Week 1\nAnna,\n", "Name,Grade,Maximum grade\nAnna,,20\n");
        assert_eq!(sheet(export, None), (true, None, true));
        assert_eq!(sheet(export, Some(0.0)), (true, None, true));
        assert_eq!(sheet(export, Some(100.0)), (false, Some(100.0), false));
        assert_eq!(sheet(worksheet, Some(100.0)), (false, Some(20.0), false));
    }
}
