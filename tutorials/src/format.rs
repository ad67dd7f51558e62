//! How a lesson or a challenge declares its format. [`crate::migrate`] handles the older ones.

use crate::{Lesson, parse};
use kraftscope_core::world::words::fold_line;

/// The kind of a lesson's block, and the first word of a challenge's line, that declares the timing.
pub(crate) const TIMING_KEYWORD: &str = "timing";
/// The only timing that a file can declare.
pub(crate) const EXACT: &str = "exact";
/// The kind of the block that gives a lesson's format.
pub(crate) const FORMAT_KEYWORD: &str = "format";
/// The format of new lessons and challenges.
pub(crate) const CURRENT_FORMAT: &str = "2";

/// What a lesson or a challenge says about the kraftscope that it was written for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum FileFormat {
    /// Format 1 without a timing, as in kraftscope 0.1.0 and 0.1.1.
    Undeclared,
    /// Format 1 with `timing exact`, as in kraftscope 0.1.2 and 0.1.3.
    ExactTiming,
    /// Format 2.
    #[default]
    Current,
}

/// Checks the value of a lesson's `format` block.
pub(crate) fn check_format(value: &str) -> Result<(), String> {
    match fold_line(value.trim()).trim() {
        CURRENT_FORMAT => Ok(()),
        "" => Err(format!("the format is missing: write '{CURRENT_FORMAT}'")),
        other => Err(format!(
            "unknown lesson format '{other}': write '{CURRENT_FORMAT}', or use a newer kraftscope"
        )),
    }
}

/// Checks the value of a `timing` block or line.
pub(crate) fn check_timing(value: &str) -> Result<(), String> {
    match fold_line(value.trim()).trim() {
        EXACT => Ok(()),
        "" => Err(format!("the timing is missing: write '{EXACT}'")),
        other => Err(format!("unknown timing '{other}': write '{EXACT}'")),
    }
}

impl Lesson {
    /// The block with which a lesson gives its format, before its first card.
    pub const FORMAT_BLOCK: &str = "```format\n2\n```";

    /// The format of a lesson's text.
    pub fn format_of(source: &str) -> FileFormat {
        parse::sections(source).map_or(FileFormat::Undeclared, |sections| parse::format_of(&sections))
    }

    /// The text of a new lesson, with a `format` block before its first block or card if it says nothing about its age.
    pub fn with_format(source: &str) -> String {
        let mut text = source.to_owned();
        let first = ["\n```", "\n## "].into_iter().filter_map(|start| source.find(start)).min();
        if Lesson::format_of(source) == FileFormat::Undeclared
            && let Some(first) = first
        {
            text.insert_str(first, &format!("\n{}\n", Lesson::FORMAT_BLOCK));
        }
        text
    }
}
