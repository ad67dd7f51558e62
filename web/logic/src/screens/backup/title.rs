//! What the user calls a piece of work.

use super::work;
use crate::i18n::tr;
use crate::model::Model;
use crate::screens::assign;
use kraftscope_grading::Task;

/// The label of a piece's kind, and the title of its subject if it has one.
pub fn describe(piece: &str, model: &Model) -> (String, Option<String>) {
    let (kind, subject) = work::split(piece);
    (tr(model.lang, &format!("backup.kind.{kind}")), (!subject.is_empty()).then(|| title(subject, model)))
}

/// The pieces, as a list within a sentence.
pub(super) fn list(pieces: &[String], model: &Model) -> String {
    let entry = |piece: &String| match describe(piece, model) {
        (kind, Some(title)) => format!("{title} ({kind})"),
        (kind, None) => kind,
    };
    pieces.iter().map(entry).collect::<Vec<_>>().join(" · ")
}

/// The title of the material or the task that a piece is about.
fn title(subject: &str, model: &Model) -> String {
    if let Some(title) = crate::screens::plan::kept_title(subject) {
        return title;
    }
    // An item of homework is named `task-ID-ITEM`. A task that sets one incident or challenge may omit it.
    let name = subject.strip_prefix("task-").map_or(subject, |rest| {
        let rest = rest.trim_end_matches('-');
        rest.split_once('-').map_or(rest, |(_, item)| item)
    });
    if let Some(entry) = model.coursework.catalog.entries.iter().find(|entry| entry.item.name == name) {
        return entry.title.clone();
    }
    let open = model.coursework.homework.iter().map(|homework| homework.text.to_string());
    let mut tasks = open.chain(assign::remembered()).filter_map(|text| Task::read(&text).ok());
    tasks
        .find(|task| task.id() == name && !task.title.is_empty())
        .map_or_else(|| name.to_owned(), |task| task.title)
}
