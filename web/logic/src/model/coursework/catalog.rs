//! The list of all lessons, drills, challenges, labs and incidents, which the worker builds.

use crate::address::round::RoundKind;
use crate::i18n::{Lang, tr};
use kraftscope_messages::catalog::Entry;
use kraftscope_messages::{Reply, Response};
use kraftscope_tutorials::{Item, ItemKind};

/// The built-in material.
#[derive(Debug, Default)]
pub struct Catalog {
    /// The language that was last requested.
    pub lang: Option<Lang>,
    /// Why the last request failed.
    pub error: Option<String>,
    /// Everything, in the recommended order. Empty until it has loaded.
    pub entries: Vec<Entry>,
}

impl Catalog {
    /// Takes the worker's response.
    pub fn receive(&mut self, response: Response) {
        match (response, self.lang) {
            (Ok(Reply::Catalog(mut entries)), Some(lang)) => {
                for entry in entries
                    .iter_mut()
                    .filter(|entry| matches!(entry.item.kind, ItemKind::Lab | ItemKind::Drill))
                {
                    entry.title = match entry.item.drill() {
                        Some(drill) => RoundKind::Drill(drill).title(lang),
                        None => tr(lang, &format!("lab.title.{}", entry.item.name)),
                    };
                }
                self.entries = entries;
            }
            (other, _) => self.error = other.err(),
        }
    }

    /// The entry of an item, unless this version does not have it.
    pub fn entry(&self, item: &Item) -> Option<&Entry> {
        self.entries.iter().find(|entry| entry.item == *item)
    }

    /// An item's title, or else its name.
    pub fn title(&self, item: &Item) -> String {
        self.entry(item).map_or(&item.name, |entry| &entry.title).clone()
    }
}

/// The number and name of a level of the drills.
pub fn level_title(lang: Lang, level: impl std::fmt::Display) -> String {
    format!("{level} · {}", tr(lang, &format!("drill.level.{level}")))
}
