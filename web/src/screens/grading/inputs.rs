//! The files that the instructor has supplied. They survive a reload of this tab, if they fit.

use crate::platform::storage;
use crate::screens::json::{self, object};
use kraftscope_grading::{Target, Task, is_archive};
use kraftscope_messages::files::File;
use serde_json::Value;
use std::rc::Rc;

const KEY: &str = "grading";
/// The tab's storage also has to hold the run.
const MAX_KEPT_BYTES: usize = 1_000_000;

/// A gradebook, and the instructor's choices for it.
#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Gradebook {
    pub(super) file: File,
    pub(super) target: Option<Target>,
    /// The grade for full points, as typed.
    pub(super) out_of: String,
    /// Whether new grades may replace higher ones. It is not stored, so a reload returns to the safe choice.
    pub(super) may_lower: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub(super) struct Inputs {
    /// Shared with the request to the worker, because an archive may have hundreds of megabytes.
    pub(super) files: Vec<Rc<File>>,
    /// The task that was open when grading began.
    pub(super) task: String,
    pub(super) gradebook: Option<Gradebook>,
    /// The gradebook was chosen as such, not recognised among the files.
    pub(super) is_chosen: bool,
}

/// A file's bytes as characters.
fn letters(file: &File) -> String {
    file.bytes.iter().map(|byte| char::from(*byte)).collect()
}

fn bytes(letters: &str) -> Vec<u8> {
    letters.chars().map(|letter| letter as u8).collect()
}

/// The first position of one of these lower-case texts.
fn find(text: &str, any: &[&str]) -> Option<usize> {
    let text = text.to_ascii_lowercase();
    any.iter().filter_map(|wanted| text.find(wanted)).min()
}

const ANSWER: [&str; 2] = ["answer=", "answer%3d"];

/// Whether the file has a link to an answer, as Moodle's worksheet may.
pub(super) fn has_answer(file: &File) -> bool {
    find(&letters(file).replace('\0', ""), &ANSWER).is_some()
}

/// The part of a file that defines a task: all of a task's file, or its link without the answers after it.
pub(super) fn task_in(file: &File) -> Option<File> {
    if is_archive(&file.bytes) || file.is_partial() {
        return None;
    }
    let text = letters(file);
    if Task::is_task(text.trim_start_matches(|it: char| !it.is_ascii_alphanumeric())) {
        return Some(file.clone());
    }
    let link = &text[find(&text, &["#task=", "#task%3d", "%23task=", "%23task%3d"])?..];
    Some(File { name: file.name.clone(), bytes: bytes(&link[..find(link, &ANSWER).unwrap_or(link.len())]) })
}

impl Inputs {
    pub(super) fn load() -> Inputs {
        let stored = json::parse(storage::load(KEY));
        let file = |pair: &Value| File { name: json::text(&pair[0]), bytes: bytes(&json::text(&pair[1])) };
        let book = &stored["gradebook"];
        let new = || Some(Target::New(book["target"]["New"].as_str()?.to_owned()));
        let target = json::index(&book["target"]["Column"]).map(Target::Column).or_else(new);
        let out_of =
            if book["outOf"].is_number() { book["outOf"].to_string() } else { json::text(&book["outOf"]) };
        Inputs {
            files: json::items(&stored["pieces"]).iter().map(file).map(Rc::new).collect(),
            task: json::text(&stored["opened"]),
            gradebook: book.is_object().then(|| Gradebook {
                file: file(&book["file"]),
                target,
                out_of,
                may_lower: false,
            }),
            is_chosen: stored["isChosen"] == true,
        }
    }

    pub(super) fn save(&self) {
        let all = self.files.iter().map(Rc::as_ref).chain(self.gradebook.iter().map(|book| &book.file));
        if all.map(|file| file.bytes.len()).sum::<usize>() > MAX_KEPT_BYTES {
            return storage::forget(KEY);
        }
        let file = |file: &File| Value::Array(vec![file.name.clone().into(), letters(file).into()]);
        let target = |target: &Target| match target {
            Target::Column(index) => object(vec![("Column", (*index).into())]),
            Target::New(name) => object(vec![("New", name.clone().into())]),
        };
        let book = |book: &Gradebook| {
            object(vec![
                ("file", file(&book.file)),
                ("target", book.target.as_ref().map(target).into()),
                ("outOf", book.out_of.clone().into()),
            ])
        };
        let fields = vec![
            ("pieces", self.files.iter().map(Rc::as_ref).map(file).collect()),
            ("opened", self.task.clone().into()),
            ("gradebook", self.gradebook.as_ref().map(book).into()),
            ("isChosen", self.is_chosen.into()),
        ];
        storage::save(KEY, &object(fields).to_string());
    }
}
