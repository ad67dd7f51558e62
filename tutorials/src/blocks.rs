//! Finds the fenced blocks of a card.

use crate::LessonError;
use crate::markdown::{Element, Fence, Section};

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
