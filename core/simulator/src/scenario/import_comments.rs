//! The comments in which an import records what it had to guess about a real cluster.
//!
//! They have no effect on a run, and only `kraftscope-tools` interprets them. Unlike other comments, they are part of
//! the genesis, so a run that is saved, shared or restarted never presents a guess as a fact.

use super::file::BOM;
use crate::world::genesis::Genesis;
use alloc::string::String;

/// The start of an import's comment. The number of its format follows.
pub const IMPORT_COMMENT: &str = "# kraftscope-import ";

impl Genesis {
    /// Keeps the import's comments from the text of a scenario.
    pub(super) fn with_import_comments(mut self, text: &str) -> Genesis {
        let lines = text.trim_start_matches(BOM).lines().map(str::trim);
        let comments: String =
            lines.filter(|line| line.starts_with(IMPORT_COMMENT)).flat_map(|line| [line, "\n"]).collect();
        self.import_comments = comments.into();
        self
    }
}
