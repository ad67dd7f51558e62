//! Turns graded answers into the table and the filled-in gradebook. Nothing is replayed, so the page asks again
//! whenever the instructor scores a reply or chooses a column.

use kraftscope_grading::{
    FillOptions, Gradebook, Mark, Note, Say, Target, Task, csv, max_points, missed, table_with_titles,
    with_maximum,
};
use kraftscope_messages::grading::{GradebookState, Report, ReportQuery, SheetQuery};
use std::collections::{HashMap, HashSet};

pub(crate) fn report(
    ReportQuery { task, mut marks, answers, titles, sheet, texts }: ReportQuery,
) -> Result<Report, String> {
    let lang = crate::learn(&texts)?;
    let task = &crate::grading::read(&task)?;
    let translate = |key: &str, args: &[(&str, String)]| kraftscope_words::t(lang, key, args);
    let max = max_points(&marks);
    let sheet = sheet.map(|sheet| fill(task, &mut marks, sheet, &translate));
    let table = table_with_titles(task, &marks, &titles, &translate);
    let csv = csv(&with_maximum(&table, &marks, &translate));
    let missed = missed(task, &marks, &answers, lang, &translate);
    Ok(Report { csv, table, missed, max, sheet })
}

fn fill(
    task: &Task,
    marks: &mut [Mark],
    request: SheetQuery,
    translate: &Say<'_>,
) -> Result<GradebookState, String> {
    let book = Gradebook::read(&request.bytes).map_err(|error| translate(error.key(), &[]))?;
    let students = book.students();
    let columns = book.columns();
    let places: HashMap<&String, usize> =
        students.iter().enumerate().rev().map(|(at, name)| (name, at)).collect();
    let assigned = |answer: usize| -> Vec<usize> {
        let names = request.assigned.get(answer).into_iter().flatten();
        names.filter_map(|name| places.get(name).copied()).collect()
    };
    let recipients = book.recipients(marks, &assigned);
    let mut sheet = GradebookState {
        students: students.clone(),
        columns: columns
            .into_iter()
            .map(|column| (column.index, column.heading, column.max.is_some()))
            .collect(),
        recipients: (0..marks.len()).map(|answer| recipients.names(answer)).collect(),
        ..GradebookState::default()
    };
    let target = match (request.target, book.column_by_title(&task.title)) {
        (Some(target), _) => target,
        (None, Ok(column)) => Target::Column(column.index),
        (None, Err(why)) => {
            sheet.question = Some(translate("gradebook.column-question", &[("why", why.text(translate))]));
            return Ok(sheet);
        }
    };
    sheet.destination = Some(book.describe(&target, translate));
    sheet.target = Some(target.clone());
    let given = request.out_of.filter(|grade| *grade > 0.0);
    let out_of = match book.maximum(&target).or_else(|why| given.ok_or(why)) {
        Ok(out_of) => out_of,
        Err(why) => {
            sheet.question = Some(translate("gradebook.max-question", &[("why", why.text(translate))]));
            return Ok(sheet);
        }
    };
    let (filled, remarks) =
        recipients.fill(&target, FillOptions { out_of, may_lower: request.may_lower }, translate);
    sheet.keeps_grades = filled.notes.iter().any(|note| matches!(note, Note::Kept { .. }));
    let mut offered = HashSet::new();
    for remark in remarks {
        let answer = remark.answer.filter(|answer| remark.is_uncertain || !assigned(*answer).is_empty());
        sheet.notes.push((remark.text, answer.filter(|answer| offered.insert(*answer))));
    }
    Ok(GradebookState { out_of: Some(out_of), graded: filled.graded, bytes: filled.bytes, ..sheet })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn there_is_nothing_to_save_until_the_maximum_is_known() {
        let task = Task::read("task 3\ntitle Week 1\nitem lab vote\n").expect("a task");
        let sheet = |letters: &str, out_of| {
            let request = SheetQuery {
                bytes: letters.into(),
                target: None,
                out_of,
                may_lower: false,
                assigned: Vec::new(),
            };
            let sheet = fill(&task, &mut [], request, &|key, _| key.to_owned()).expect("a gradebook");
            (sheet.question.is_some(), sheet.out_of, sheet.bytes.is_empty())
        };
        let export = "Name,Week 1\nAnna,\n";
        let worksheet = "Name,Grade,Maximum grade\nAnna,,20\n";
        assert_eq!(sheet(export, None), (true, None, true));
        assert_eq!(sheet(export, Some(0.0)), (true, None, true));
        assert_eq!(sheet(export, Some(100.0)), (false, Some(100.0), false));
        assert_eq!(sheet(worksheet, Some(100.0)), (false, Some(20.0), false));
    }
}
