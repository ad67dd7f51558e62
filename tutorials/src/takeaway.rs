//! The takeaway of a task: what it showed, from the `takeaway:` line of its `goal` block.
//!
//! It gives away the solution, so it is kept apart from the card's prose, which articles and handouts print.

use crate::{Run, Step, prose};

/// The key of the line in a `goal` block.
pub(crate) const KEY: &str = "takeaway";
/// Starts the entry of [`Step::staging`] that has the takeaway's text.
const MARK: &str = "```takeaway :: ";

impl Step {
    /// What the card's task showed. The student must not see it before the goal is reached.
    #[doc(hidden)]
    pub fn takeaway(&self) -> Option<Vec<Run>> {
        self.staging.iter().find_map(|line| line.strip_prefix(MARK)).map(prose::line)
    }

    /// Sets the takeaway, after all of the card's blocks have been read and before its premise is set.
    pub(crate) fn set_takeaway(&mut self, text: &str) {
        self.staging.push(format!("{MARK}{text}"));
    }
}
