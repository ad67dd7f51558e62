//! Finds the student who submitted an answer.
//!
//! What the learning management system recorded comes first: the row that contained the answer, or the id in the name
//! of a downloaded file. The typed name is used only if there is no such record, and only if it fits exactly one student.

use super::super::name::{fold, is_same_name};
use super::super::{Mark, moodle};

/// A row that belongs to a student.
#[derive(Clone, Debug)]
pub(super) struct Student {
    /// The index of the row in the table.
    pub(super) row: usize,
    pub(super) name: String,
    /// Moodle's participant number; may be empty.
    pub(super) participant: String,
    /// The participant cell, numbers, user names and email addresses, [folded](fold).
    pub(super) ids: Vec<String>,
}

impl Student {
    /// Whether this is the student's name or one of the ids.
    pub(super) fn answers_to(&self, text: &str) -> bool {
        !text.is_empty() && (is_same_name(&self.name, text) || self.ids.contains(&fold(text)))
    }

    /// The name, with an id if `is_shared`, or only the id if the roster is anonymous.
    pub(super) fn label(&self, is_shared: bool) -> String {
        let id = self.ids.first().filter(|_| is_shared || self.name.is_empty());
        match id {
            Some(id) if self.name.is_empty() => id.clone(),
            Some(id) => format!("{} ({id})", self.name),
            None => self.name.clone(),
        }
    }
}

/// The index of the student who submitted this answer; `None` unless there is exactly one.
pub(super) fn find(students: &[Student], mark: &Mark) -> Option<usize> {
    let only = |fits: &dyn Fn(&Student) -> bool| {
        let mut found = (0..students.len()).filter(|index| fits(&students[*index]));
        found.next().filter(|_| found.next().is_none())
    };
    if let Some((_, number)) = moodle::participant(&mark.from).filter(|(_, number)| !number.is_empty())
        && students.iter().any(|student| !student.participant.is_empty())
    {
        return only(&|student| student.participant == number);
    }
    let from = fold(&mark.from);
    let file = from.rsplit(['/', '\\']).next().unwrap_or_default();
    let is_named_in = |id: &String| {
        from == *id || file.contains(&format!("_{id}_attempt_")) || canvas_user(file) == Some(id.as_str())
    };
    only(&|student| student.ids.iter().any(is_named_in))
        .or_else(|| only(&|student| student.answers_to(&mark.who)))
}

/// The user id in the name of a file from Canvas: `doejane_LATE_1234_5678_answer.txt` or `doejane_1234_text.html`.
fn canvas_user(file: &str) -> Option<&str> {
    let mut parts = file.split('_').skip(1).skip_while(|part| *part == "late");
    let is_number = |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let (user, next) = (parts.next().filter(is_number)?, parts.next()?);
    (is_number(&next) || next.starts_with("text.html") || next.starts_with("link.html")).then_some(user)
}
