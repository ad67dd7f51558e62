//! Cards outside a lesson's main path, which have an `optional` block.
//!
//! They keep their place in the lesson, so links, ranges of cards and points do not depend on that block.

use crate::Step;

/// The kind of the block.
pub(crate) const KEYWORD: &str = "optional";
/// The entry of [`Step::staging`] on such a card.
const MARK: &str = "```optional";

impl Step {
    /// Whether a student passes this card unless they ask for it.
    #[doc(hidden)]
    pub fn is_optional(&self) -> bool {
        self.staging.iter().any(|line| line == MARK)
    }

    /// Makes the card optional, after all of its blocks have been read and before its premise is set.
    pub(crate) fn set_optional(&mut self, is_first_or_last: bool) -> Result<(), &'static str> {
        if is_first_or_last || self.goal.is_some() {
            return Err("the first card, the last card and a task cannot be optional: remove this block");
        }
        self.staging.push(MARK.to_owned());
        Ok(())
    }
}
