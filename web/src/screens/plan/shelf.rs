//! The lecturer's own plans, which all tabs share. Each is stored under its base plan's name and its id: `blank-7`.
//!
//! Invariant: a save replaces only the version that its edit started from. Otherwise the plan gets a new id.
//!
//! A plan's text does not say how old it is. So the shelf remembers which versions it has replaced: any other version
//! has been edited elsewhere, and must be kept too.

use crate::platform::storage::{ReadError, Work};
use crate::platform::{self, storage};
use crate::screens::json;
use kraftscope_core::digest::Digest;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::Edits;
use serde_json::Value;
use std::collections::BTreeMap;
use std::hash::Hasher;

const KEY: &str = "own-plans";
const FORMAT: u64 = 1;
const MAX_ID: u32 = 100_000_000;
/// The number of replaced versions that a plan remembers. An older one is kept as a copy when it is opened.
const MAX_REPLACED: usize = 200;

/// The plans by their names.
#[derive(Debug, Default)]
struct Shelf(BTreeMap<String, StoredPlan>);

#[derive(Debug, Default)]
struct StoredPlan {
    text: String,
    /// The fingerprints of its earlier versions, oldest first.
    replaced: Vec<String>,
    /// It began as another version of a stored plan, so the two may have the same title.
    is_copy: bool,
}

/// How a plan that is being opened relates to the stored ones.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Version {
    /// Its text is the latest or an earlier version of the stored plan that has this id.
    Known(u32),
    /// A stored plan has its id, but has never had its text.
    Conflicting,
}

impl Shelf {
    fn put(&mut self, name: &str, text: &str) -> &mut StoredPlan {
        let plan = self.0.entry(name.to_owned()).or_default();
        let previous = std::mem::replace(&mut plan.text, text.to_owned());
        if previous != text {
            plan.replaced.extend(fingerprint(&previous));
            plan.replaced.drain(..plan.replaced.len().saturating_sub(MAX_REPLACED));
        }
        plan
    }
}

impl Work for Shelf {
    fn read(text: &str) -> Result<Shelf, ReadError> {
        let entry = storage::json_entry(text, FORMAT)?;
        let mut shelf = Shelf::default();
        for (name, text) in entry["plans"].as_object().into_iter().flatten() {
            let replaced = json::texts(&entry["replaced"][name]).unwrap_or_default();
            let is_copy = entry["copies"][name] == true;
            shelf.0.insert(name.clone(), StoredPlan { text: json::text(text), replaced, is_copy });
        }
        Ok(shelf)
    }

    fn write(&self) -> String {
        let mut entry = Value::Null;
        entry["format"] = FORMAT.into();
        for (name, plan) in &self.0 {
            entry["plans"][name] = plan.text.as_str().into();
            if !plan.replaced.is_empty() {
                entry["replaced"][name] = plan.replaced.clone().into();
            }
            if plan.is_copy {
                entry["copies"][name] = true.into();
            }
        }
        entry.to_string()
    }

    fn merge(&mut self, copy: Shelf) {
        for (name, plan) in copy.0 {
            self.put(&name, &plan.text);
        }
    }
}

/// Identifies a version by its contents, whatever its id and its line endings.
fn fingerprint(text: &str) -> Option<String> {
    if text.is_empty() {
        return None;
    }
    let mut digest = Digest::default();
    digest.write(with_id(text, None)?.as_bytes());
    Some(format!("{:x}", digest.finish()))
}

/// The same plan with another id.
pub(super) fn with_id(text: &str, id: Option<u32>) -> Option<String> {
    let (edits, mut annotations) = Edits::read(text).ok()?;
    annotations.id = id;
    Some(edits.annotated_text(&annotations))
}

/// The text of each plan, including those that the browser has refused to store.
pub(super) fn plans() -> BTreeMap<String, String> {
    storage::read::<Shelf>(KEY).0.into_iter().map(|(name, plan)| (name, plan.text)).collect()
}

/// Whether the browser has stored the latest version of this plan.
pub(super) fn is_stored(name: &str) -> bool {
    let text = |mut shelf: Shelf| shelf.0.remove(name).map(|plan| plan.text);
    text(storage::read_stored(KEY)) == text(storage::read(KEY))
}

pub(super) fn is_copy(name: &str) -> bool {
    storage::read::<Shelf>(KEY).0.get(name).is_some_and(|plan| plan.is_copy)
}

/// The stored text of a plan, if `address` is another version of it.
pub(super) fn other_version(name: &str, address: &str) -> Option<String> {
    plans().remove(name).filter(|stored| stored != address && fingerprint(stored) != fingerprint(address))
}

/// How this text relates to the stored plan with this name, and to its copies. `None` if there is no such plan.
pub(super) fn version_of(name: &str, text: &str) -> Option<Version> {
    let shelf = storage::read::<Shelf>(KEY);
    let original = shelf.0.get_key_value(name)?;
    let version = fingerprint(text)?;
    let copies = shelf.0.iter().filter(|(_, plan)| plan.is_copy);
    let mut candidates = std::iter::once(original).chain(copies);
    let latest = candidates.clone().find(|(_, plan)| fingerprint(&plan.text).as_ref() == Some(&version));
    let found = latest.or_else(|| candidates.find(|(_, plan)| plan.replaced.contains(&version)));
    Some(found.and_then(|(name, _)| id_of(name)).map_or(Version::Conflicting, Version::Known))
}

/// The name under which a plan is stored, here or in its tab.
pub(super) fn name_of(open: &OpenPlan) -> String {
    name(&open.plan.name, open.annotations.id)
}

/// That name, for this base plan and id.
pub(super) fn name(base: &str, id: Option<u32>) -> String {
    id.map_or_else(|| base.to_owned(), |id| format!("{base}-{id}"))
}

fn id_of(name: &str) -> Option<u32> {
    name.rsplit_once('-')?.1.parse().ok()
}

/// Whether a plan with this name belongs here.
pub(super) fn is_own(name: &str) -> bool {
    id_of(name).is_some()
}

/// The title that the lecturer has given to a stored plan.
pub(in crate::screens) fn kept_title(name: &str) -> Option<String> {
    let (_, annotations) = Edits::read(plans().get(name)?).ok()?;
    Some(annotations.title).filter(|title| !title.is_empty())
}

pub(super) fn unused_id(base: &str) -> Option<u32> {
    let plans = plans();
    (platform::random(MAX_ID)..u32::MAX).find(|id| !plans.contains_key(&name(base, Some(*id))))
}

/// Stores a version. A plan that is once marked as a copy stays one.
pub(super) fn store(name: String, text: String, is_copy: bool) {
    storage::update(KEY, move |shelf: &mut Shelf| shelf.put(&name, &text).is_copy |= is_copy);
}

pub(super) fn remove(name: String) {
    storage::update(KEY, move |shelf: &mut Shelf| drop(shelf.0.remove(&name)));
}

/// Stores a plan from a backup.
pub(super) fn import(name: &str, text: &str) -> Result<(), ReadError> {
    let mut copy = Shelf::default();
    copy.put(name, text);
    storage::import::<Shelf>(KEY, &copy.write())
}
