//! The id by which an answer refers to its task, and what a correction of the task leaves unchanged.
//!
//! An answer records its replies by position, and its work by item. It therefore fits every task with the same
//! *structure*: the number of choices in each question, and the items or the challenge. The id combines the structure
//! with the task's [`Origin`], so a correction keeps it, while a resit or a task with another structure gets a new one.

use crate::Task;
use crate::text::{plain_spaces, unsealed};
use kraftscope_core::digest::Digest;
use std::fmt;
use std::hash::Hasher;
use std::str::FromStr;

/// Identifies a task across its corrections.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Origin {
    /// Drawn at random when the task is first set.
    pub number: u32,
    /// How often the task has been corrected.
    pub revision: u32,
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:08x} {}", self.number, self.revision)
    }
}

impl FromStr for Origin {
    type Err = String;

    fn from_str(text: &str) -> Result<Origin, String> {
        let parse = || {
            let (number, revision) = text.split_once(' ')?;
            Some(Origin {
                number: u32::from_str_radix(number, 16).ok()?,
                revision: revision.trim().parse().ok()?,
            })
        };
        parse().ok_or_else(|| {
            format!("invalid origin '{text}': expected eight hexadecimal digits and a revision, as in '5f2c91ab 0'")
        })
    }
}

impl Task {
    /// The id by which an answer refers to the task.
    pub fn id(&self) -> String {
        format!("{:08x}", self.origin_number() ^ self.structure())
    }

    /// The number of the task's origin. Without an origin, it makes the id the digest of the wording, as in formats 1 to 4.
    fn origin_number(&self) -> u32 {
        if let Some(origin) = self.origin {
            return origin.number;
        }
        let wording = self.questions.iter().flat_map(|question| {
            [&question.text].into_iter().chain(question.choices.iter().map(|choice| &choice.text))
        });
        self.digest(wording.map(String::as_str).chain(self.work())) ^ self.structure()
    }

    pub(crate) fn revision(&self) -> u32 {
        self.origin.map_or(0, |origin| origin.revision)
    }

    /// This task as the next revision of `earlier`, or `earlier` itself if nothing has changed. It keeps the id if it
    /// [has the same structure](Task::has_structure_of).
    #[must_use]
    pub fn as_correction_of(self, earlier: &Task) -> Task {
        let task = Task { origin: earlier.origin, ..self };
        if task.text() == earlier.text() {
            return task;
        }
        let origin =
            Origin { number: earlier.origin_number(), revision: earlier.revision().saturating_add(1) };
        Task { origin: Some(origin), ..task }
    }

    /// The origin with which this task would accept answers that name this id.
    pub fn origin_for(&self, id: &str) -> Option<Origin> {
        let number = u32::from_str_radix(id, 16).ok()? ^ self.structure();
        Some(Origin { number, revision: self.revision().saturating_add(1) })
    }

    /// Whether both tasks set the same work, and questions with the same numbers of choices.
    pub fn has_structure_of(&self, other: &Task) -> bool {
        let structure = |task: &Task| task.as_homework().as_ref().unwrap_or(task).structure();
        structure(self) == structure(other)
    }

    fn structure(&self) -> u32 {
        let choices = self.questions.iter().map(|question| question.choices.len().to_string());
        self.digest(choices.chain(self.work().map(plain_spaces)))
    }

    /// The lines that define the task's incident or challenge.
    fn work(&self) -> impl Iterator<Item = &str> {
        let rules = self.definition.goals.iter().chain(&self.definition.without).map(String::as_str);
        self.incident().into_iter().chain(rules).chain(unsealed(&self.definition.scenario).lines())
    }

    /// A digest of these lines and of the items.
    fn digest(&self, lines: impl Iterator<Item = impl AsRef<str>>) -> u32 {
        let mut digest = Digest::default();
        for line in lines {
            digest.write(line.as_ref().trim().as_bytes());
            digest.write_u8(b'\n');
        }
        // Answers name their items, so the order does not matter.
        let items = self.items.iter().fold(0, |sum, item| {
            let mut digest = Digest::default();
            digest.write(item.to_string().as_bytes());
            digest.finish().wrapping_add(sum)
        });
        digest.finish().wrapping_add(items) as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TEXT;
    use crate::{Answer, Found};

    fn read(text: &str) -> Task {
        Task::read(text).expect("a task")
    }

    #[test]
    fn corrections_keep_the_id_of_a_task_with_or_without_an_origin() {
        for text in [TEXT.to_owned(), TEXT.replace("enter name", "origin 5f2c91ab 0")] {
            let first = read(&text);
            let second = read(&text.replace("Who chooses", "Who picks")).as_correction_of(&first);
            let third = read(&text.replace("The other brokers", "The brokers")).as_correction_of(&second);
            let stored = read(&third.text());
            assert_eq!((stored.id(), stored.revision()), (first.id(), 2));
            assert_eq!(first.clone().as_correction_of(&first), first);
        }
    }

    #[test]
    fn a_no_break_space_in_the_setup_does_not_change_the_id() {
        let text = TEXT.replace("enter name", "origin 5f2c91ab 0");
        assert_eq!(read(&text.replace("replicas 3", "replicas\u{a0}3")).id(), read(&text).id());
    }

    #[test]
    fn another_origin_or_structure_is_another_task() {
        let text = TEXT.replace("enter name", "origin 5f2c91ab 0");
        for (from, to) in [
            ("5f2c91ab", "5f2c91ac"),
            ("- [ ] The other brokers", "- [ ] Nobody\n- [ ] The other brokers"),
            ("? What does the producer notice?\n", ""),
            ("= broker-2", "= broker-3"),
        ] {
            assert_ne!(read(&text.replace(from, to)).id(), read(&text).id(), "{to}");
        }
    }

    #[test]
    fn answers_are_graded_with_the_instructors_latest_revision() {
        let first = read(TEXT);
        let second = read(&TEXT.replace("Who chooses", "Who picks")).as_correction_of(&first);
        let forged = read(&TEXT.replace("- [ ]", "- [x]")).as_correction_of(&second);
        let answer = Answer::of_work(&first, "Anna", Vec::new(), Vec::new()).text();
        let mut found = Found::default();
        found.search("answer.txt", answer.as_bytes());
        found.search("Anna_1_assignsubmission_file/task.txt", forged.text().as_bytes());
        found.search("task.txt", second.text().as_bytes());
        assert_eq!(found.task(&[first.text()]).map(|task| task.text()), Some(second.text()));
    }
}
