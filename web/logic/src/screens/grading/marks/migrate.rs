//! Migrates the assignments of kraftscope 0.1, whose keys have no digest, and which can be one name without a list.

use super::Marks;
use kraftscope_grading::Mark;
use serde_json::json;

/// The students that an answer was assigned to under its name. That counts only if no other answer has the name.
pub(super) fn assigned_by_name(marks: &Marks, answer: usize) -> Vec<String> {
    let Mark { who, from, .. } = &marks.all[answer];
    let is_unique = || marks.all.iter().filter(|mark| mark.who == *who && mark.from == *from).count() == 1;
    let key = json!([who, from]).to_string();
    let names = marks.decisions.get(&key).or_else(|| Some(vec![marks.decisions.get(&key)?]));
    match names {
        Some(names) if is_unique() => names,
        _ => Vec::new(),
    }
}
