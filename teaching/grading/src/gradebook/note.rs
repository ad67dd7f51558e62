//! What the instructor should check before importing a filled-in sheet.

use crate::{Mark, Say, moodle};

/// Something that the instructor should check before importing the sheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Note {
    /// The answer with this index fits no student or several, so it has no row.
    Unlisted(usize),
    /// The name typed in the answer with this index differs from the graded student's name.
    Differs(usize),
    /// The answer with this index is the best of several by one student.
    Best(usize),
    /// The grade of the answer with this index replaces this one.
    Replaces(usize, String),
    /// The student keeps the grade in the sheet, because the new one would be lower.
    Kept {
        /// The index of the student's best answer.
        answer: usize,
        /// The grade in the sheet.
        old: String,
        /// The grade of the answer.
        new: String,
    },
    /// The student gets no grade, because the answer with this index has a free-text reply without a score.
    Unscored(usize),
    /// The answer with this index gets no grade, because Moodle does not let the worksheet change its student's grade.
    Locked(usize),
    /// The answer with this index is in a Moodle folder that is not named after its student, but probably after a group.
    Group(usize),
    /// The sheet has no place for the maximum of the new column.
    NewColumn,
    /// Blackboard imports the new column as text, which is worth no points.
    TextColumn,
    /// Moodle ignores a new column in a grading worksheet.
    IgnoredColumn,
    /// The new column got this heading, because the end of the requested one would be read as another column's id.
    Renamed(String),
}

impl Note {
    /// The note as a sentence.
    pub fn text(&self, marks: &[Mark], translate: &Say<'_>) -> String {
        let (key, mark, old) = match self {
            Note::Unlisted(mark) => ("gradebook.unlisted", mark, ""),
            Note::Differs(mark) => ("gradebook.differs", mark, ""),
            Note::Best(mark) => ("gradebook.best", mark, ""),
            Note::Replaces(mark, old) => ("gradebook.replaces", mark, old.as_str()),
            Note::Kept { answer, old, .. } => ("gradebook.kept", answer, old.as_str()),
            Note::Unscored(mark) => ("gradebook.unscored", mark, ""),
            Note::Locked(mark) => ("gradebook.locked", mark, ""),
            Note::Group(mark) => ("gradebook.group", mark, ""),
            Note::NewColumn => return translate("gradebook.new-column", &[]),
            Note::TextColumn => return translate("gradebook.text-column", &[]),
            Note::IgnoredColumn => return translate("gradebook.ignored-column", &[]),
            Note::Renamed(heading) => return translate("gradebook.renamed", &[("heading", heading.clone())]),
        };
        let Mark { who, from, typed, .. } = &marks[*mark];
        let who = if who.is_empty() { from } else { who };
        let (folder, _) = moodle::participant(from).unwrap_or_default();
        let new = if let Note::Kept { new, .. } = self { new.as_str() } else { "" };
        let args = [("old", old), ("new", new), ("folder", folder), ("who", who), ("typed", typed)];
        translate(key, &args.map(|(name, value)| (name, value.to_owned())))
    }
}
