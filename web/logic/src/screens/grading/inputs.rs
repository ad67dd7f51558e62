//! The files that the instructor has supplied. They survive a reload of this tab, if they fit. For privacy, they end
//! with the tab.

use crate::screens::json;
use crate::storage;
use kraftscope_grading::{Target, Task, is_archive};
use kraftscope_messages::files::File;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::rc::Rc;

const KEY: &str = "grading";
/// Earlier releases stored the same fields without a number.
const FORMAT: u64 = 1;
/// The tab's storage also has to hold the run.
const MAX_KEPT_BYTES: usize = 1_000_000;

/// A gradebook, and the instructor's choices for it.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Gradebook {
    pub file: File,
    pub(super) target: Option<Target>,
    /// The grade for full points, as typed.
    pub out_of: String,
    /// Whether new grades may replace higher ones.
    pub may_lower: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Inputs {
    /// Shared with the request to the worker, because an archive may have hundreds of megabytes.
    pub(super) files: Vec<Rc<File>>,
    /// The task that was open when grading began.
    pub(super) task: String,
    pub gradebook: Option<Gradebook>,
    /// The gradebook was chosen as such, not recognised among the files.
    pub(super) is_chosen: bool,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct StoredInputs {
    pieces: Vec<StoredFile>,
    opened: String,
    #[serde(deserialize_with = "json::lenient")]
    gradebook: Option<StoredGradebook>,
    is_chosen: bool,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct StoredGradebook {
    file: StoredFile,
    target: Option<Target>,
    /// A text, or a number from an earlier release.
    out_of: Value,
    may_lower: bool,
}

/// A file's name and its [`letters`].
type StoredFile = (String, String);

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
        let stored: StoredInputs =
            storage::load(KEY).and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default();
        let file = |(name, letters): StoredFile| File { name, bytes: bytes(&letters) };
        let gradebook = |book: StoredGradebook| Gradebook {
            file: file(book.file),
            target: book.target,
            out_of: match book.out_of {
                Value::String(typed) => typed,
                Value::Number(grade) => grade.to_string(),
                _ => String::new(),
            },
            may_lower: book.may_lower,
        };
        Inputs {
            files: stored.pieces.into_iter().map(file).map(Rc::new).collect(),
            task: stored.opened,
            gradebook: stored.gradebook.map(gradebook),
            is_chosen: stored.is_chosen,
        }
    }

    pub(super) fn save(&self) {
        // If the browser refuses the new value, a reload must not bring back a part of the files.
        storage::forget(KEY);
        if self.all_files().map(|file| file.bytes.len()).sum::<usize>() > MAX_KEPT_BYTES {
            return;
        }
        let file = |file: &File| (file.name.clone(), letters(file));
        let gradebook = |book: &Gradebook| StoredGradebook {
            file: file(&book.file),
            target: book.target.clone(),
            out_of: book.out_of.clone().into(),
            may_lower: book.may_lower,
        };
        let stored = StoredInputs {
            pieces: self.files.iter().map(Rc::as_ref).map(file).collect(),
            opened: self.task.clone(),
            gradebook: self.gradebook.as_ref().map(gradebook),
            is_chosen: self.is_chosen,
        };
        storage::save(KEY, &json::write(&stored, FORMAT));
    }

    pub(super) fn has_files(&self) -> bool {
        self.all_files().next().is_some()
    }

    fn all_files(&self) -> impl Iterator<Item = &File> {
        self.files.iter().map(Rc::as_ref).chain(self.gradebook.iter().map(|book| &book.file))
    }
}
