//! Keeps the lines of a card's `act`, `story` and `ending` blocks, and its `given:` line, in [`Step::staging`].
//!
//! An entry has the block's kind, the part of a line that is the same in every language, and then its text.

use crate::markdown::{Element, Fence, Section};
use crate::{LessonError, Step};

/// The blocks of one kind on a card.
pub(crate) fn blocks<'a>(section: &'a Section<'a>, kind: &'a str) -> impl Iterator<Item = &'a Fence<'a>> {
    section.elements.iter().filter_map(move |element| match element {
        Element::Fence(fence) if fence.kind() == kind => Some(fence),
        _ => None,
    })
}

pub(crate) fn fail<T>(line: u32, message: &str) -> Result<T, LessonError> {
    Err(LessonError { line, message: message.to_owned() })
}

impl Step {
    /// Adds an entry, after all of the card's blocks have been read and before its premise is set.
    pub(crate) fn push_entry(&mut self, kind: &str, code: &str, text: &str) {
        self.staging.push(format!("```{kind} {} :: {}", code.trim(), text.trim()));
    }

    /// The entries of one kind, each as the first word of its code, the rest of its code, and its text.
    pub(crate) fn entries<'a>(&'a self, kind: &'a str) -> impl Iterator<Item = [&'a str; 3]> {
        self.staging.iter().filter_map(move |line| {
            let entry = line.strip_prefix("```")?.strip_prefix(kind)?.strip_prefix(' ')?;
            let (code, text) = entry.split_once(" :: ")?;
            let (key, rest) = code.split_once(' ').unwrap_or((code, ""));
            Some([key, rest, text])
        })
    }
}
