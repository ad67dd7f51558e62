//! Normalises the text that students and instructors type.

/// Whether the text starts with this word and a space of any kind.
pub(crate) fn starts_with_word(text: &str, word: &str) -> bool {
    text.trim_start().strip_prefix(word).is_some_and(|rest| rest.starts_with(is_space))
}

fn is_space(sign: char) -> bool {
    sign.is_whitespace() && !['\n', '\r'].contains(&sign)
}

/// Replaces the no-break, wide and other spaces that web pages, word processors and input methods insert.
pub(crate) fn plain_spaces(text: &str) -> String {
    text.replace(is_space, " ")
}

/// Shortens a message that quotes a very long input, so that it fits a cell of the grading table.
pub(crate) fn abridge(message: &str) -> String {
    const MAX_MESSAGE_CHARS: usize = 600;
    kraftscope_core::scenario::abridge(message, MAX_MESSAGE_CHARS)
}

/// Collapses the text to one line.
pub(crate) fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The text without its checksum.
pub(crate) fn unsealed(text: &str) -> &str {
    match text.rsplit_once("\nend ") {
        Some((before, _)) => &text[..=before.len()],
        None => text,
    }
}
