//! Finds the student who submitted an answer.
//!
//! What the learning management system recorded comes first: the row that contained the answer, or the id in the name
//! of a downloaded file. The typed name is used only if there is no such record, and only if it fits exactly one student.

use crate::name::{fold, is_same_name, spellings};
use crate::{Mark, moodle};
use std::collections::HashMap;

/// The maximum length of a user name in the name of a file from Blackboard.
const MAX_USER_NAME_BYTES: usize = 256;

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

    /// Gives the mark the student's label, and keeps its typed name only if that differs.
    pub(super) fn claim(&self, mark: &mut Mark, label: &str) {
        label.clone_into(&mut mark.who);
        if self.answers_to(&mark.typed) {
            mark.typed.clear();
        }
    }

    /// Whether a Moodle folder with this name can be the student's own. With anonymous submissions, it is named after the
    /// word in the participant cell.
    fn owns(&self, folder: &str) -> bool {
        let is_anonymous = |cell: &String| moodle::is_anonymous(folder, cell);
        is_same_name(&self.name, folder) || !self.participant.is_empty() && self.ids.iter().any(is_anonymous)
    }

    /// Whether this path is in a Moodle folder that is named after a group or another student.
    pub(super) fn is_foreign(&self, path: &str) -> bool {
        moodle::participant(path).is_some_and(|(folder, _)| !self.owns(folder))
    }

    /// The name, with an id if `is_shared`, or only the id if the roster is anonymous.
    pub(super) fn label(&self, is_shared: bool) -> String {
        match self.ids.first() {
            Some(id) if self.name.is_empty() => id.clone(),
            Some(id) if is_shared => format!("{} ({id})", self.name),
            _ => self.name.clone(),
        }
    }
}

/// The name under which each student is listed.
pub(super) fn labels(students: &[Student]) -> Vec<String> {
    let mut counts: HashMap<&str, usize> = HashMap::new();
    students.iter().for_each(|student| *counts.entry(&student.name).or_default() += 1);
    students.iter().map(|student| student.label(counts[student.name.as_str()] > 1)).collect()
}

/// The students who fit a name or an id.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Match {
    #[default]
    Nobody,
    One(usize),
    Several,
}

impl Match {
    fn union(self, other: Match) -> Match {
        match (self, other) {
            (Match::Nobody, only) | (only, Match::Nobody) => only,
            _ if self == other => self,
            _ => Match::Several,
        }
    }

    fn only(self) -> Option<usize> {
        if let Match::One(student) = self { Some(student) } else { None }
    }
}

/// The students for each key.
#[derive(Debug, Default)]
struct Index(HashMap<String, Match>);

impl Index {
    fn add(&mut self, keys: impl IntoIterator<Item = String>, student: usize) {
        for key in keys.into_iter().filter(|key| !key.is_empty()) {
            let entry = self.0.entry(key).or_default();
            *entry = entry.union(Match::One(student));
        }
    }

    fn get(&self, keys: impl IntoIterator<Item = impl AsRef<str>>) -> Match {
        keys.into_iter().filter_map(|key| self.0.get(key.as_ref()).copied()).fold(Match::Nobody, Match::union)
    }
}

/// The students, indexed so that the time to find one does not depend on their number.
#[derive(Debug, Default)]
pub(super) struct Roster<'a> {
    students: &'a [Student],
    participants: Index,
    ids: Index,
    /// By the first of each name's [`spellings`].
    names: Index,
    /// By all of them.
    spellings: Index,
}

impl<'a> Roster<'a> {
    pub(super) fn new(students: &'a [Student]) -> Roster<'a> {
        let mut roster = Roster { students, ..Roster::default() };
        for (index, student) in students.iter().enumerate() {
            let spellings = spellings(&student.name);
            roster.participants.add([student.participant.clone()], index);
            roster.ids.add(student.ids.clone(), index);
            roster.names.add(spellings.first().cloned(), index);
            roster.spellings.add(spellings, index);
        }
        roster
    }

    /// The students who [answer to](Student::answers_to) this text.
    fn named(&self, text: &str) -> Match {
        let spellings = spellings(text);
        self.spellings
            .get(spellings.first())
            .union(self.names.get(&spellings))
            .union(self.ids.get([fold(text)]))
    }

    /// Whether any student has this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.names.get(spellings(name)) != Match::Nobody
    }

    /// The index of the student who submitted this answer; `None` unless there is exactly one.
    pub(super) fn find(&self, mark: &Mark) -> Option<usize> {
        if let Some((folder, number)) = moodle::participant(&mark.from) {
            return self.find_by_folder(folder, number, &mark.typed);
        }
        let from = fold(&mark.from);
        let file = from.rsplit(['/', '\\']).next().unwrap_or_default();
        let ids = blackboard_users(file).chain(canvas_user(file)).chain([from.as_str()]);
        self.ids.get(ids).only().or_else(|| self.named(&mark.who).only())
    }

    /// The number in the name of a Moodle folder may also be a group's id, or a participant number in another
    /// assignment, so it counts only if the name fits too.
    fn find_by_folder(&self, folder: &str, number: &str, typed: &str) -> Option<usize> {
        let numbered = self.participants.get([number]).only();
        numbered.filter(|student| self.students[*student].owns(folder)).or_else(|| match self.named(folder) {
            Match::Nobody => self.named(typed).only(),
            named => named.only(),
        })
    }
}

/// The possible user names in the name of a file from Blackboard, `Week_1_jane_doe_attempt_2026-01-01_answer.txt`. Both
/// the title and the user name may contain underscores.
fn blackboard_users(file: &str) -> impl Iterator<Item = &str> {
    file.match_indices("_attempt_").flat_map(move |(end, _)| {
        let users = file[..end].rmatch_indices('_').map(move |(start, _)| &file[start + 1..end]);
        users.take_while(|user| user.len() <= MAX_USER_NAME_BYTES)
    })
}

/// The user id in the name of a file from Canvas: `doejane_LATE_1234_5678_answer.txt` or `doejane_1234_text.html`.
fn canvas_user(file: &str) -> Option<&str> {
    let mut parts = file.split('_').skip(1).skip_while(|part| *part == "late");
    let is_number = |part: &&str| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit());
    let user = parts.next().filter(is_number)?;
    let next = parts.next()?;
    (is_number(&next) || next.starts_with("text.html") || next.starts_with("link.html")).then_some(user)
}
