//! The worker's functions for tasks: creating a task's link and QR code, describing homework, and grading answers.
//!
//! Requests come from `static/later/window.mjs` as JSON. Answers are replayed one at a time, yielding to the event loop
//! in between so that the page can show progress.

use super::homework::{self, Entry, Outline, StudentState};
use super::report::{Report, SheetRequest, report};
use crate::i18n::{self, Lang};
use gloo_timers::callback::Timeout;
use kraftscope_oncall::Shift;
use kraftscope_tutorials::pack;
use kraftscope_tutorials::task::{Found, Gradebook, GradebookError, Grader, Mark, Submission, Task};
use qrcodegen::{QrCode, QrCodeEcc};
use serde::{Deserialize, Serialize};

/// A grading request.
#[derive(Clone, Debug, PartialEq, Deserialize)]
pub enum GradingRequest {
    /// Create a link to a task.
    Set {
        /// The task's text.
        text: String,
        /// The part of the link before the task.
        base: String,
    },
    /// Check whether the files dropped on the page contain answers.
    Find {
        /// The files, each as a name and contents with one character per byte.
        pieces: Vec<(String, String)>,
    },
    /// List every item that homework can have, in the language with this tag.
    Catalog(String),
    /// Describe the task with this text, in the language with this tag.
    Outline(String, String),
    /// Write the answer to the homework with this text.
    Answer(String, StudentState),
    /// Grade answers by replaying them.
    Grade {
        /// The tasks that this browser knows. The answers identify which one they belong to.
        tasks: Vec<String>,
        /// The files and pasted texts, each as a name and contents with one character per byte.
        pieces: Vec<(String, String)>,
    },
    /// Build the table and fill in the gradebook.
    Report {
        /// The task's text.
        task: String,
        /// The graded answers, with the scores given by hand.
        marks: Vec<Mark>,
        /// The gradebook, if there is one.
        sheet: Option<SheetRequest>,
        /// The page's language.
        lang: String,
        /// The contents of that language's translation file.
        words: String,
    },
}

/// A response to a grading request.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub enum GradingResponse {
    /// The task's link was created.
    Set {
        /// The task's text as it appears in the link.
        text: String,
        /// The text of the same task as homework, unless it has a custom challenge.
        homework: Option<String>,
        /// The link.
        link: String,
        /// The QR code's dark modules as an SVG path. Empty if the link is too long for a QR code.
        code: String,
        /// The width of the QR code.
        size: i32,
    },
    /// The files contain answers.
    Found,
    /// Progress: the number of answers replayed, and the total.
    Played(usize, usize),
    /// Every item that homework can have.
    Catalog(Vec<Entry>),
    /// The contents of the task.
    Outline(Outline),
    /// The fragment of the link to the answer.
    Answer(String),
    /// All answers are graded.
    Graded {
        /// The task's text.
        task: String,
        /// The result for each answer.
        marks: Vec<Mark>,
        /// The index of the file that is a gradebook.
        sheet: Option<usize>,
    },
    /// The table and the gradebook.
    Report(Report),
    /// The input contains no answers.
    Empty,
    /// The answers belong to an unknown task.
    Unknown,
    /// The request is invalid, for this reason.
    Refused(String),
}

/// Handles a request and passes each response to `tell`.
pub fn handle(request: GradingRequest, tell: fn(&GradingResponse)) {
    let response = match request {
        GradingRequest::Set { text, base } => set(&text, &base),
        GradingRequest::Find { pieces } => {
            let has_answer = found(&pieces).0.answers.iter().any(|handed| handed.text != Err(None));
            Ok(if has_answer { GradingResponse::Found } else { GradingResponse::Empty })
        }
        GradingRequest::Catalog(lang) => Ok(GradingResponse::Catalog(homework::catalog(Lang::of_tag(&lang)))),
        GradingRequest::Outline(text, lang) => {
            read(&text).map(|task| GradingResponse::Outline(homework::outline(&task, Lang::of_tag(&lang))))
        }
        GradingRequest::Answer(text, state) => {
            read(&text).map(|task| GradingResponse::Answer(homework::answer(&task, state)))
        }
        GradingRequest::Grade { tasks, pieces } => match begin(&tasks, &pieces) {
            Ok(grading) => return play(grading, Vec::new(), tell),
            Err(response) => Ok(*response),
        },
        GradingRequest::Report { task, marks, sheet, lang, words } => {
            let lang = Lang::of_tag(&lang);
            let task = i18n::learn(lang, &words).and_then(|()| read(&task));
            task.map(|task| GradingResponse::Report(report(&task, marks, sheet, lang)))
        }
    };
    tell(&response.unwrap_or_else(GradingResponse::Refused));
}

fn read(text: &str) -> Result<Task, String> {
    Task::read(text).map_err(|error| error.to_string())
}

fn grader(task: Task) -> Result<Grader, String> {
    Ok(Grader::with_incidents(task, Shift::grade)?.with_labs(kraftscope_labs::passes))
}

fn set(text: &str, base: &str) -> Result<GradingResponse, String> {
    let task = read(text)?;
    grader(task.clone())?;
    let homework = task.as_homework().map(|homework| homework.text());
    let text = task.text();
    let link = format!("{base}#task={}", pack(&text));
    let code = QrCode::encode_text(&link, QrCodeEcc::Low).ok();
    let size = code.as_ref().map_or(0, QrCode::size);
    Ok(GradingResponse::Set {
        code: code.as_ref().map(squares).unwrap_or_default(),
        text,
        homework,
        link,
        size,
    })
}

/// The QR code's dark modules as an SVG path.
pub(super) fn squares(code: &QrCode) -> String {
    let places = (0..code.size()).flat_map(|y| (0..code.size()).map(move |x| (x, y)));
    let dark = places.filter(|(x, y)| code.get_module(*x, *y));
    dark.map(|(x, y)| format!("M{x} {y}h1v1h-1z")).collect()
}

/// Decodes a file that JavaScript passed with one character per byte.
pub fn bytes(letters: &str) -> Vec<u8> {
    letters.chars().map(|letter| letter as u8).collect()
}

/// Extracts the contents of these files, and finds the last gradebook among them. One without answers is preferred,
/// because a table of answers also has names. A gradebook that cannot be filled in counts too, so that the report can
/// explain why.
fn found(pieces: &[(String, String)]) -> (Found, Option<usize>) {
    let (mut found, mut roster, mut worksheet) = (Found::default(), None, None);
    for (index, (name, letters)) in pieces.iter().enumerate() {
        let (bytes, before) = (bytes(letters), found.answers.len());
        let is_table = [".csv", ".tsv", ".xls", ".txt"].iter().any(|end| name.to_lowercase().ends_with(end));
        let book =
            (is_table && !name.contains("_assignsubmission_")).then(|| Gradebook::read(&bytes).map(drop));
        // The page passes only the start of a larger file.
        if bytes.len() <= Gradebook::MAX_BYTES {
            found.search(name, &bytes);
        }
        if matches!(book, None | Some(Err(GradebookError::NotText | GradebookError::NoStudents))) {
            continue;
        }
        if found.answers[before..].iter().all(|handed| handed.text == Err(None)) {
            found.answers.truncate(before);
            roster = Some(index);
        } else {
            worksheet = Some(index);
        }
    }
    found.finish();
    (found, roster.or(worksheet))
}

/// The answers to grade.
struct Grading {
    grader: Grader,
    answers: Vec<Submission>,
    /// The index of the file that is a gradebook.
    sheet: Option<usize>,
}

/// The submitted answers and a grader for their task, or else the response.
fn begin(tasks: &[String], pieces: &[(String, String)]) -> Result<Grading, Box<GradingResponse>> {
    let (found, sheet) = found(pieces);
    if found.answers.is_empty() {
        return Err(GradingResponse::Empty.into());
    }
    let task = found.task(tasks).ok_or(GradingResponse::Unknown)?;
    Ok(Grading { grader: grader(task).map_err(GradingResponse::Refused)?, answers: found.answers, sheet })
}

/// Replays the next answer.
fn play(grading: Grading, mut marks: Vec<Mark>, tell: fn(&GradingResponse)) {
    let Grading { grader, answers, sheet } = &grading;
    let Some(handed) = answers.get(marks.len()) else {
        return tell(&GradingResponse::Graded { task: grader.task().text(), marks, sheet: *sheet });
    };
    marks.push(grader.grade(handed));
    tell(&GradingResponse::Played(marks.len(), answers.len()));
    Timeout::new(0, move || play(grading, marks, tell)).forget();
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_tutorials::task::Answer;
    use kraftscope_tutorials::{Beginning, unpack};

    const TEXT: &str = "task 1\ntitle Failover\nlevel 1\ngoal leader orders-0 = broker-1\nbrokers 1\n\
        topic orders replicas 1\n----\n";

    #[test]
    fn a_task_becomes_a_link_and_a_code() {
        let Ok(GradingResponse::Set { link, code, size, text, .. }) = set(TEXT, "https://kafka.example/")
        else {
            panic!("it can be set")
        };
        let letters = link.strip_prefix("https://kafka.example/#task=").expect("a link to a task");
        assert_eq!(unpack(letters), Ok(text));
        // Every QR code has a finder pattern seven modules wide in its corner.
        assert!(size > 40 && (0..7).all(|x| code.contains(&format!("M{x} 0h"))), "{size}");
        assert!(set("task 1\n", "").is_err_and(|why| why.contains("a task needs a challenge")));
    }

    #[test]
    fn the_answers_say_which_of_the_known_tasks_it_is() {
        let task = Task::read(TEXT).expect("a task");
        let history = task.level.history().expect("a cluster");
        let answer = Answer::of(&task, "张伟", Vec::new(), &Beginning::of(&history), &history).text();
        let letters: String = answer.bytes().map(char::from).collect();
        let other = TEXT.replace("brokers 1", "brokers 3");
        let pieces = [("a.txt".to_owned(), letters), ("b.csv".to_owned(), "Name,Grade\nAnna,\n".to_owned())];
        let Grading { grader, answers, sheet } =
            begin(&[other.clone(), TEXT.to_owned()], &pieces).expect("it is known");
        assert_eq!((grader.task().id(), grader.grade(&answers[0]).who.as_str()), (task.id(), "张伟"));
        assert_eq!((answers.len(), sheet), (1, Some(1)), "a gradebook is not a submission");
        assert_eq!(begin(&[other], &pieces).map(drop), Err(GradingResponse::Unknown.into()));
        assert_eq!(begin(&[], &[]).map(drop), Err(GradingResponse::Empty.into()));
    }
}
