//! The lecturer's own plans, which all tabs share. Each is stored under its base plan's name and its id: `blank-7`.
//!
//! Invariant: a save replaces only the version that its edit started from. Otherwise the plan gets a new id.

use crate::platform::storage::{ReadError, Work};
use crate::platform::{self, storage};
use crate::screens::json;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::Edits;
use serde_json::Value;
use std::collections::BTreeMap;

const KEY: &str = "own-plans";
const FORMAT: u64 = 1;
const MAX_ID: u32 = 100_000_000;

/// The text of each plan.
#[derive(Debug, Default)]
struct Shelf(BTreeMap<String, String>);

impl Work for Shelf {
    fn read(text: &str) -> Result<Shelf, ReadError> {
        let entry = storage::json_entry(text, FORMAT)?;
        let mut shelf = Shelf::default();
        for (name, text) in entry["plans"].as_object().into_iter().flatten() {
            shelf.0.insert(name.clone(), json::text(text));
        }
        Ok(shelf)
    }

    fn write(&self) -> String {
        let mut entry = Value::Null;
        entry["format"] = FORMAT.into();
        for (name, text) in &self.0 {
            entry["plans"][name] = text.as_str().into();
        }
        entry.to_string()
    }

    fn merge(&mut self, copy: Shelf) {
        self.0.extend(copy.0);
    }
}

pub(super) fn plans() -> BTreeMap<String, String> {
    storage::read::<Shelf>(KEY).0
}

/// The name under which a plan is stored, here or in its tab.
pub(super) fn name_of(open: &OpenPlan) -> String {
    let base = &open.plan.name;
    open.annotations.id.map_or_else(|| base.clone(), |id| format!("{base}-{id}"))
}

/// Whether a plan with this name belongs here.
pub(super) fn is_own(name: &str) -> bool {
    name.rsplit_once('-').is_some_and(|(_, id)| id.parse::<u32>().is_ok())
}

/// The title that the lecturer has given to a stored plan.
pub(in crate::screens) fn kept_title(name: &str) -> Option<String> {
    let (_, annotations) = Edits::read_annotated(plans().get(name)?).ok()?;
    Some(annotations.title).filter(|title| !title.is_empty())
}

pub(super) fn unused_id(base: &str) -> Option<u32> {
    let plans = plans();
    (platform::random(MAX_ID)..u32::MAX).find(|id| !plans.contains_key(&format!("{base}-{id}")))
}

pub(super) fn store(name: String, text: String) {
    storage::update(KEY, move |shelf: &mut Shelf| drop(shelf.0.insert(name.clone(), text.clone())));
}

pub(super) fn remove(name: String) {
    storage::update(KEY, move |shelf: &mut Shelf| drop(shelf.0.remove(&name)));
}

/// Stores a plan from a backup.
pub(super) fn import(name: &str, text: &str) -> Result<(), ReadError> {
    let mut copy = Shelf::default();
    copy.0.insert(name.to_owned(), text.to_owned());
    storage::import::<Shelf>(KEY, &copy.write())
}
