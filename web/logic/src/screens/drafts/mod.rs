//! What teachers and authors make: for each [`Kind`], one list of texts that all tabs share.
//!
//! A draft is identified by its text, and an edit replaces only the text that it started from. So if two tabs edit one
//! draft, the list gets both results, and a merge is a union. A screen edits the list through its [`OpenDraft`].
//!
//! A full list takes no new draft, and the screen says so. Only the user removes one.
//!
//! Left out: a lecturer's own plans, which have an id that travels in their links (`plan/shelf.rs`).

mod migrate;
mod open;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;

pub(super) use migrate::{adopt_tab, kind_of_old_piece};
pub use open::{DraftMsg, OpenDraft};

use crate::screens::json;
use crate::storage;
use crate::storage::{ReadError, Work};
use serde::{Deserialize, Serialize};

const FORMAT: u64 = 1;
/// A list with this many drafts, or with this many bytes of text, is full.
pub const MAX_DRAFTS: usize = 100;
const MAX_BYTES: usize = 300_000;

/// What a draft is, and so what its text means.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A lesson's Markdown.
    Lesson,
    /// A challenge's title, instructions and goals, one on each line.
    Challenge,
    /// The text of a drawing.
    Drawing,
    /// The homework form, as JSON.
    Homework,
    /// An exam's form, as JSON.
    Exam,
    /// The edits of a built-in plan.
    Plan,
}

impl Kind {
    /// The name of its list in storage and in a backup.
    pub const fn key(self) -> &'static str {
        match self {
            Kind::Lesson => "drafts.lesson",
            Kind::Challenge => "drafts.challenge",
            Kind::Drawing => "drafts.drawing",
            Kind::Homework => "drafts.homework",
            Kind::Exam => "drafts.exam",
            Kind::Plan => "drafts.plan",
        }
    }

    /// The drafts, starting with the one that was changed last.
    pub fn drafts(self) -> Vec<String> {
        storage::read::<Drafts>(self.key()).texts
    }

    /// Adds a draft from an earlier release, even to a full list.
    pub(super) fn import(self, text: &str) -> Result<(), ReadError> {
        storage::import::<Drafts>(self.key(), &Drafts::of(text).write())
    }
}

/// The drafts of one kind.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Drafts {
    /// Distinct and not empty, the latest first.
    #[serde(deserialize_with = "json::lenient_list")]
    texts: Vec<String>,
}

impl Drafts {
    fn of(text: &str) -> Drafts {
        Drafts { texts: vec![text.to_owned()] }
    }

    /// Puts `new` in place of `old`. Without that, `new` is added if there is room.
    fn replace(&mut self, old: &str, new: &str) {
        let is_full =
            self.texts.len() >= MAX_DRAFTS || self.texts.iter().map(String::len).sum::<usize>() >= MAX_BYTES;
        if !is_full || self.texts.iter().any(|text| text == old) {
            self.texts.retain(|text| text != old);
            self.merge(Drafts::of(new));
        }
    }
}

impl Work for Drafts {
    fn read(text: &str) -> Result<Drafts, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        json::write(self, FORMAT)
    }

    fn merge(&mut self, copy: Drafts) {
        for text in copy.texts.into_iter().rev() {
            if !text.is_empty() && !self.texts.contains(&text) {
                self.texts.insert(0, text);
            }
        }
    }
}
