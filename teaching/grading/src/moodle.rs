//! Extracts student names from the paths in Moodle's bulk submission download.
//!
//! A submission is in the folder `NAME_ID_assignsubmission_TYPE`, or in a file with that prefix.
//! Source: Moodle, `mod/assign/classes/downloader.php`.

use crate::Submission;
use crate::gather::comparable;
use crate::name::{is_same_name, spellings};
use kraftscope_core::sort::Order;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The name and the participant id in a path. The default group has no id.
pub(crate) fn participant(path: &str) -> Option<(&str, &str)> {
    let (prefix, _) = path.split(['/', '\\']).find_map(|part| part.split_once("_assignsubmission_"))?;
    let numbered = prefix.rsplit_once('_').filter(|(_, id)| id.bytes().all(|byte| byte.is_ascii_digit()));
    Some(numbered.unwrap_or((prefix, "")))
}

/// Whether a folder's name is the placeholder for a hidden name. `cell` is the participant cell of a worksheet: "Participant 42".
pub(crate) fn is_anonymous(folder: &str, cell: &str) -> bool {
    folder == "Participant" || is_same_name(folder, cell.trim_end_matches(|sign: char| sign.is_ascii_digit()))
}

/// Removes what Moodle lists twice for one participant: online text is both in the download and in the worksheet, and
/// a student who uploaded a file also has a row in the worksheet, and perhaps online text without a link.
pub(crate) fn remove_repeats(answers: &mut Vec<Submission>) {
    let key = |name: &str, id: &str| (spellings(name).swap_remove(0), id.to_owned());
    let folders: Vec<_> =
        answers.iter().map(|answer| participant(&answer.from).map(|(name, id)| key(name, id))).collect();
    let known: HashSet<_> = folders.iter().flatten().collect();
    let row_owner = |row: &Submission| {
        let word = row.from.trim_end_matches(|sign: char| sign.is_ascii_digit());
        let keys = [&row.who, word].map(|name| key(name, &row.from[word.len()..]));
        keys.iter().find_map(|key| known.get(key).copied()).filter(|(_, id)| !id.is_empty())
    };
    // Uploaded files and readable answers come first, because only later entries are removed.
    let is_upload = |index: usize| folders[index].is_some() && !answers[index].from.contains("_onlinetext");
    let is_placeholder = |index: usize| answers[index].text == Err(None) && !is_upload(index);
    let mut order: Vec<usize> = (0..answers.len()).collect();
    order.order_by(|index| (is_placeholder(*index), folders[*index].is_none()));
    let mut owners = HashSet::new();
    let mut texts = HashSet::new();
    let mut is_repeat = vec![false; answers.len()];
    for index in order {
        let Some(owner) = folders[index].as_ref().or_else(|| row_owner(&answers[index])) else { continue };
        let is_listed = !owners.insert(owner);
        let text = &answers[index].text;
        is_repeat[index] = match text {
            Err(None) => is_listed && is_placeholder(index),
            _ => !texts.insert((owner, comparable(text))) && folders[index].is_none(),
        };
    }
    let mut is_repeat = is_repeat.into_iter();
    answers.retain(|_| is_repeat.next() == Some(false));
}

/// Sets `who` wherever the path has a name. Students who share a name, as all do with anonymous submissions, get their
/// id appended; otherwise a copied answer would look like one student submitting twice.
pub(crate) fn fill_in_names(answers: &mut [Submission]) {
    let mut ids: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (name, id) in answers.iter().filter_map(|handed| participant(&handed.from)) {
        ids.entry(name.to_owned()).or_default().insert(id.to_owned());
    }
    for handed in answers {
        let Some((name, id)) = participant(&handed.from) else { continue };
        if handed.who.is_empty() || handed.who == name {
            handed.who = if ids[name].len() > 1 { format!("{name} {id}") } else { name.to_owned() };
        }
    }
}
