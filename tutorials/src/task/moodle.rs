//! Extracts student names from the paths in Moodle's bulk submission download.
//!
//! A submission is in the folder `NAME_ID_assignsubmission_TYPE`, or in a file with that prefix.
//! Source: Moodle, `mod/assign/classes/downloader.php`.

use super::Submission;
use std::collections::{BTreeMap, BTreeSet};

/// The name and the participant id in a path. The default group has no id.
pub(super) fn participant(path: &str) -> Option<(&str, &str)> {
    let (prefix, _) = path.split(['/', '\\']).find_map(|part| part.split_once("_assignsubmission_"))?;
    let numbered = prefix.rsplit_once('_').filter(|(_, id)| id.bytes().all(|byte| byte.is_ascii_digit()));
    Some(numbered.unwrap_or((prefix, "")))
}

/// Sets `who` wherever the path has a name. Students who share a name, as all do with anonymous submissions, get their
/// id appended; otherwise a copied answer would look like one student submitting twice.
pub(super) fn fill_in_names(answers: &mut [Submission]) {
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
