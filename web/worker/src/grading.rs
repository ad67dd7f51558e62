//! Creates a task's link, and grades answers by replaying them.

use crate::SLICE_MS;
use kraftscope_grading::{Found, Gradebook, GradebookError, Grader, Mark, Submission, Task};
use kraftscope_messages::Reply;
use kraftscope_messages::files::File;
use kraftscope_messages::grading::{Graded, Published};
use kraftscope_oncall::Shift;
use kraftscope_tutorials::{Challenge, ItemKind, challenge_source};
use kraftscope_words::packed::pack;
use std::rc::Rc;

pub(crate) fn read(text: &str) -> Result<Task, String> {
    Task::read(text).map_err(|error| error.to_string())
}

fn grader(task: Task) -> Result<Grader, String> {
    Ok(Grader::with_incidents(task, Shift::grade)?.with_labs(kraftscope_labs::passes))
}

pub(crate) fn publish(text: &str, corrects: Option<&str>, base: &str) -> Result<Published, String> {
    // The text comes from a form, so its line numbers would mean nothing.
    let task = Task::read(text).map_err(|error| error.message)?;
    let task = match corrects.map(read).transpose()? {
        Some(earlier) if !earlier.items.is_empty() => task.as_correction_of(&earlier),
        Some(earlier) => single_form(task)?.as_correction_of(&earlier),
        None => single_form(task)?,
    };
    grader(task.clone())?;
    let text = task.text();
    let homework = task.as_homework().map(|homework| homework.text());
    let link = format!("{base}#task={}", pack(&text));
    Ok(Published { code: crate::qr_code(&link), text, homework, link })
}

/// A single challenge or incident opens at once, without the list of items.
fn single_form(mut task: Task) -> Result<Task, String> {
    let [item] = &task.items[..] else { return Ok(task) };
    match (item.kind, challenge_source(&item.name)) {
        (ItemKind::Challenge, Some(text)) => {
            task.definition = Challenge {
                solutions: Vec::new(),
                ..Challenge::read(text).map_err(|error| error.to_string())?
            };
        }
        (ItemKind::Incident, _) => {}
        _ => return Ok(task),
    }
    task.challenge = task.items.remove(0).name;
    Ok(task)
}

pub(crate) fn has_answers(files: &[File]) -> bool {
    found(files.iter()).0.answers.iter().any(|handed| handed.text != Err(None))
}

/// Extracts the contents of these files, and finds the last gradebook among them. One without answers is preferred,
/// because a table of answers also has names. A gradebook that cannot be filled in counts too, so that the report can
/// explain why.
fn found<'a>(files: impl Iterator<Item = &'a File>) -> (Found, Option<usize>) {
    let mut found = Found::default();
    let mut roster = None;
    let mut worksheet = None;
    for (index, file @ File { name, bytes }) in files.enumerate() {
        let before = found.answers.len();
        let is_table = [".csv", ".tsv", ".xls", ".txt"].iter().any(|end| name.to_lowercase().ends_with(end));
        let book =
            (is_table && !name.contains("_assignsubmission_")).then(|| Gradebook::read(bytes).map(drop));
        if file.is_partial() {
            found.add_too_large(name);
        } else {
            found.search(name, bytes);
        }
        if matches!(book, None | Some(Err(GradebookError::NotText | GradebookError::NoStudents))) {
            continue;
        }
        if file.is_partial() {
            // It may be a table of answers, so it also stays in the list.
            worksheet = worksheet.or(Some(index));
        } else if found.answers[before..].iter().all(|handed| handed.text == Err(None)) {
            found.answers.truncate(before);
            roster = Some(index);
        } else {
            worksheet = Some(index);
        }
    }
    found.finish();
    (found, roster.or(worksheet))
}

/// Grading in progress.
#[derive(Debug)]
pub(crate) struct Grading {
    grader: Grader,
    answers: Vec<Submission>,
    marks: Vec<Mark>,
    /// The index of the file that is a gradebook.
    gradebook: Option<usize>,
}

impl Grading {
    /// Finds the answers and their task. The inner error says why there is nothing to grade.
    pub(crate) fn begin(tasks: &[String], files: &[Rc<File>]) -> Result<Result<Grading, Graded>, String> {
        let (found, gradebook) = found(files.iter().map(Rc::as_ref));
        if found.answers.iter().all(|handed| handed.text.is_err()) {
            return Ok(Err(match found.answers.into_iter().rfind(|handed| handed.text != Err(None)) {
                Some(handed) if handed.is_too_large() => Graded::TooLarge(handed.from),
                Some(handed) => Graded::Damaged(handed.from),
                None => Graded::NoAnswers,
            }));
        }
        let Some(task) = found.task(tasks) else { return Ok(Err(Graded::UnknownTask)) };
        Ok(Ok(Grading { grader: grader(task)?, answers: found.answers, marks: Vec::new(), gradebook }))
    }

    /// Replays the next answers, for one slice of time. `clock` returns milliseconds.
    pub(crate) fn advance(&mut self, clock: &dyn Fn() -> f64) -> Reply {
        if self.marks.len() == self.answers.len() {
            let task = self.grader.task().text();
            let marks = std::mem::take(&mut self.marks);
            let answers = self.answers.drain(..).map(|handed| handed.text.unwrap_or_default()).collect();
            return Reply::Graded(Graded::Marks { task, marks, answers, gradebook: self.gradebook });
        }
        let began = clock();
        for handed in &self.answers[self.marks.len()..] {
            self.marks.push(self.grader.grade(handed));
            if clock() - began >= SLICE_MS {
                break;
            }
        }
        Reply::Replayed(self.marks.len(), self.answers.len())
    }
}
