//! Keeps the rehearsal through a reload while the lecturer rehearses, or chooses its pictures in the editor.
//!
//! The sandbox records pictures for everyone, so at other times nothing is stored.

use super::Plans;
use crate::activities::demonstration::Rehearsal;
use crate::storage;
use kraftscope_messages::Envelope;

const KEY: &str = "view.rehearsal";
/// It is stored in the worker's encoding, which the page has anyway, but which is not stable between releases.
const HEADER: &str = concat!(env!("CARGO_PKG_VERSION"), "\n");

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Status {
    #[default]
    Unread,
    /// The rehearsal has no stored copy.
    Absent,
    Stored,
}

impl Plans {
    pub(super) fn restore_rehearsal(&mut self) {
        if self.rehearsal_status != Status::Unread {
            return;
        }
        self.rehearsal_status = Status::Absent;
        let Some(text) = storage::load(KEY) else { return };
        self.rehearsal_status = Status::Stored;
        let stored = text.strip_prefix(HEADER).and_then(|text| Envelope::from_text(text).ok());
        self.rehearsal = stored.and_then(|stored| Rehearsal::restore(stored.body)).unwrap_or_default();
    }

    pub(super) fn store_rehearsal(&mut self, is_wanted: bool) {
        if self.rehearsal.take_change() && self.rehearsal_status == Status::Stored {
            storage::forget(KEY);
            self.rehearsal_status = Status::Absent;
        }
        if is_wanted
            && self.rehearsal_status == Status::Absent
            && let Some(body) = self.rehearsal.stored()
        {
            storage::save(KEY, &format!("{HEADER}{}", Envelope { id: 0, body }.to_text()));
            self.rehearsal_status = Status::Stored;
        }
    }
}
