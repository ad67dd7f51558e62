//! Decides who gets the grade for each answer: one student, or every member of a group.

use super::groups::Groups;
use super::roster::Roster;
use super::{FillOptions, Filled, Gradebook, Note, Target};
use crate::{Mark, Say, moodle};
use std::collections::BTreeSet;

/// The students who get the grade for each answer.
#[derive(Clone, Debug)]
pub struct Recipients<'a> {
    book: &'a Gradebook,
    /// A copy of each answer's mark for each of its students, or one copy if it has none.
    marks: Vec<Mark>,
    /// The student of each copy.
    pub(super) students: Vec<Option<usize>>,
    /// The index of each copy's answer, in ascending order.
    answers: Vec<usize>,
    /// For each answer, the name of its group if it has one.
    groups: Vec<Option<String>>,
}

/// Something that the instructor should check, as a sentence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The sentence.
    pub text: String,
    /// The index of the answer, if the remark is about who gets its grade.
    pub answer: Option<usize>,
    /// Whether that answer may belong to more students than were found.
    pub is_uncertain: bool,
}

impl Gradebook {
    /// Finds the [students](Gradebook::students) of each answer, unless `chosen` names them for the answer's index. One
    /// student's mark gets the roster's name, and keeps its [typed](Mark::typed) name only if that differs. A group's
    /// answer goes to all of its members, and its mark keeps the group's name.
    pub fn recipients(&self, marks: &mut [Mark], chosen: &dyn Fn(usize) -> Vec<usize>) -> Recipients<'_> {
        let roster = Roster::new(&self.students);
        let labels = self.students();
        let groups = Groups::new(self, marks);
        let members: Vec<_> = marks.iter().map(|mark| groups.members(mark)).collect();
        let mut all = Recipients {
            book: self,
            marks: Vec::new(),
            students: Vec::new(),
            answers: Vec::new(),
            groups: Vec::new(),
        };
        for (answer, (mark, members)) in marks.iter_mut().zip(members).enumerate() {
            let chosen: BTreeSet<usize> =
                chosen(answer).into_iter().filter(|index| *index < labels.len()).collect();
            if chosen.len() == 1 || chosen.is_empty() && members.is_empty() {
                let student = chosen.first().copied().or_else(|| roster.find(mark));
                if let Some(student) = student {
                    self.students[student].claim(mark, &labels[student]);
                }
                all.push(answer, mark.clone(), student);
                all.groups.push(None);
                continue;
            }
            for student in if chosen.is_empty() { members } else { chosen } {
                let copy = Mark { who: labels[student].clone(), typed: String::new(), ..mark.clone() };
                all.push(answer, copy, Some(student));
                if self.students[student].answers_to(&mark.typed) {
                    mark.typed.clear();
                }
            }
            all.groups.push(Some(group_name(mark).to_owned()));
        }
        all
    }
}

impl Recipients<'_> {
    fn push(&mut self, answer: usize, mark: Mark, student: Option<usize>) {
        self.answers.push(answer);
        self.marks.push(mark);
        self.students.push(student);
    }

    /// The [names](Gradebook::students) of the students of the answer with this index.
    pub fn names(&self, answer: usize) -> Vec<String> {
        let copies = self.first_copy(answer)..self.first_copy(answer + 1);
        copies
            .filter(|copy| self.students[*copy].is_some())
            .map(|copy| self.marks[copy].who.clone())
            .collect()
    }

    fn first_copy(&self, answer: usize) -> usize {
        self.answers.partition_point(|other| *other < answer)
    }

    /// Writes each student's best grade; see `Gradebook::fill`. Also returns its notes as remarks,
    /// followed by the members of each group and the rows that are not students.
    pub fn fill(&self, target: &Target, options: FillOptions, translate: &Say<'_>) -> (Filled, Vec<Remark>) {
        let filled = self.book.fill(&self.marks, &self.students, target, options);
        let mut remarks = Vec::new();
        for note in &filled.notes {
            let (copy, is_uncertain) = match *note {
                Note::Group(copy) if self.groups[self.answers[copy]].is_some() => continue,
                Note::Unlisted(copy) | Note::Group(copy) | Note::Differs(copy) => (Some(copy), true),
                Note::Locked(copy) => (Some(copy), false),
                _ => (None, false),
            };
            let answer = copy.map(|copy| self.answers[copy]);
            remarks.push(Remark { text: note.text(&self.marks, translate), answer, is_uncertain });
        }
        for (answer, group) in self.groups.iter().enumerate() {
            if let Some(group) = group
                && self.marks[self.first_copy(answer)].is_graded()
            {
                let names = self.names(answer).join(&translate("gradebook.separator", &[]));
                let text = translate("gradebook.members", &[("names", names), ("group", group.clone())]);
                remarks.push(Remark { text, answer: Some(answer), is_uncertain: false });
            }
        }
        for label in &self.book.totals {
            let text = translate("gradebook.totals", &[("row", label.clone())]);
            remarks.push(Remark { text, answer: None, is_uncertain: false });
        }
        (filled, remarks)
    }
}

fn group_name(mark: &Mark) -> &str {
    match moodle::participant(&mark.from) {
        Some((folder, _)) => folder,
        None if mark.who.is_empty() => &mark.from,
        None => &mark.who,
    }
}
