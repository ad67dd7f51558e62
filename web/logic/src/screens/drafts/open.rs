//! The draft that a screen shows in this tab.

use super::{Drafts, Kind};
use crate::storage;
use serde::{Deserialize, Serialize};

/// Messages for the list of drafts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DraftMsg {
    /// Show the draft with this text.
    Open(String),
    /// Start another draft.
    New,
    /// Delete the open draft, and start another.
    Delete,
    /// Delete the draft with this text, so that the open one can be saved.
    MakeRoom(String),
    /// Bring back the draft that was removed last.
    Restore,
}

/// How the open text relates to the list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
enum Status {
    /// It is a starting point, such as an example or someone's link. An edit adds a draft.
    #[default]
    Template,
    /// An edit replaces it.
    Saved,
    /// The list had no room for it.
    Unsaved,
}

/// It is part of a screen's view state. An empty text stands for a new draft.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct OpenDraft {
    /// `None` until the tab has shown a draft of this kind.
    text: Option<String>,
    status: Status,
    /// The text that was deleted, or left while it was unsaved. It can be restored until the next edit.
    removed: Option<String>,
}

impl OpenDraft {
    pub fn text(&self) -> &str {
        self.text.as_deref().unwrap_or_default()
    }

    pub fn is_unsaved(&self) -> bool {
        self.status == Status::Unsaved
    }

    pub fn removed(&self) -> Option<&str> {
        self.removed.as_deref()
    }

    /// Opens the latest draft, unless this tab has opened something already.
    pub(crate) fn resume(&mut self, kind: Kind) {
        if self.text.is_none() {
            self.open(kind, kind.drafts().into_iter().next().unwrap_or_default());
        }
    }

    /// Shows another text. The list does not change.
    pub(crate) fn open(&mut self, kind: Kind, text: String) {
        if self.text.as_ref() == Some(&text) {
            return;
        }
        if self.is_unsaved() {
            self.removed = self.text.take();
        }
        self.status = if kind.drafts().contains(&text) { Status::Saved } else { Status::Template };
        self.text = Some(text);
    }

    /// Changes the text, and saves it.
    pub(crate) fn edit(&mut self, kind: Kind, text: String) {
        if self.text() != text {
            let replaced = self.text.replace(text);
            let replaced = if self.status == Status::Saved { replaced } else { None };
            self.removed = None;
            self.save(kind, replaced.unwrap_or_default());
        }
    }

    /// Saves a text that has not been edited.
    pub(crate) fn keep(&mut self, kind: Kind) {
        if self.status != Status::Saved {
            self.save(kind, String::new());
        }
    }

    /// Makes the next edit add a draft, so that this one stays as it is.
    pub(crate) fn detach(&mut self) {
        if self.status == Status::Saved {
            self.status = Status::Template;
        }
    }

    pub(crate) fn update(&mut self, kind: Kind, msg: DraftMsg) {
        match msg {
            DraftMsg::Open(text) => self.open(kind, text),
            DraftMsg::New => self.open(kind, String::new()),
            DraftMsg::Delete => {
                self.delete(kind, self.text().to_owned());
                self.open(kind, String::new());
            }
            DraftMsg::MakeRoom(text) => {
                self.delete(kind, text);
                self.keep(kind);
            }
            DraftMsg::Restore => {
                if let Some(text) = self.removed.take() {
                    self.open(kind, text);
                    self.keep(kind);
                }
            }
        }
    }

    fn delete(&mut self, kind: Kind, text: String) {
        if kind.drafts().contains(&text) {
            self.removed = Some(text.clone());
            storage::update(kind.key(), move |drafts: &mut Drafts| drafts.replace(&text, ""));
        }
    }

    fn save(&mut self, kind: Kind, replaced: String) {
        let text = self.text().to_owned();
        // An edit can pass through the text of another draft, which the next edit must not replace.
        let is_own = !text.is_empty() && !kind.drafts().contains(&text);
        let saved = storage::update(kind.key(), move |drafts: &mut Drafts| drafts.replace(&replaced, &text));
        self.status = if !is_own {
            Status::Template
        } else if saved.texts.iter().any(|text| text == self.text()) {
            Status::Saved
        } else {
            Status::Unsaved
        };
    }
}
