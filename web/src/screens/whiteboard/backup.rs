//! The drawing as a piece of a backup.

use super::{Contents, STORED, Whiteboard};
use crate::platform::storage::{self, ReadError};
use crate::screens::Context;
use kraftscope_whiteboard::FORMAT;

impl Whiteboard {
    /// This tab's latest drawing, unless that is an example or the one that the whiteboard starts with.
    pub(in crate::screens) fn own_drawing() -> Option<String> {
        storage::load(STORED)
            .filter(|address| address.contains('\n') && *address != Contents::default().address())
    }

    /// Replaces the drawing, unless a later release has written either of the two.
    pub(in crate::screens) fn import(&mut self, text: &str, cx: &mut Context<'_>) -> Result<(), ReadError> {
        if is_newer(text) || storage::load(STORED).is_some_and(|own| is_newer(&own)) {
            return Err(ReadError::Newer);
        }
        self.load(text, cx);
        Ok(())
    }
}

fn is_newer(text: &str) -> bool {
    text.lines()
        .filter_map(|line| line.strip_prefix("drawing ")?.parse().ok())
        .any(|format: u32| format > FORMAT)
}
