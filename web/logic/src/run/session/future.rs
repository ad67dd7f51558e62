//! Takes back actions that were planned after the cursor.

use super::Session;

impl Session {
    /// Ends the run at the cursor. Unlike a fork, this keeps no branch.
    pub(crate) fn discard_future(&mut self) {
        let cursor = self.event();
        let mut discarded = self.interventions().iter().filter(|done| done.event > cursor).count() as u32;
        self.history.discard_future();
        let last = self.interventions().last().map(|done| done.event).unwrap_or_default();
        while discarded > 0
            && let Some((_, count)) = self.user_actions.pop()
        {
            if count > discarded {
                self.user_actions.push((last, count - discarded));
            }
            discarded = discarded.saturating_sub(count);
        }
        self.marks.truncate(cursor, self.history.note_count());
        self.past += 1;
        self.same_until = cursor;
        self.refresh();
    }
}
