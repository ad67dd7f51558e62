//! Migrates the assignments of kraftscope 0.1, whose keys have no digest, and which can be one name without a list.

use super::Marks;
use crate::screens::json;
use kraftscope_grading::Mark;
use serde_json::{Value, json};

/// The students that an answer was assigned to under its name. That counts only if no other answer has the name.
pub(super) fn assigned_by_name(marks: &Marks, answer: usize) -> Vec<String> {
    let Mark { who, from, .. } = &marks.all[answer];
    let is_unique = || marks.all.iter().filter(|mark| mark.who == *who && mark.from == *from).count() == 1;
    match &marks.decisions[json!([who, from]).to_string()] {
        Value::String(name) if is_unique() => vec![name.clone()],
        names @ Value::Array(_) if is_unique() => json::texts(names).unwrap_or_default(),
        _ => Vec::new(),
    }
}
