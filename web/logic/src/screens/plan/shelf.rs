//! The lecturer's own plans, which all tabs share. Each is stored under its base plan's name and its id: `blank-7`.
//!
//! Invariant: a save replaces only the version that its edit started from. Otherwise the plan gets a new id.
//!
//! A plan's text does not say how old it is. So the shelf remembers which versions it has replaced: any other version
//! has been edited elsewhere, and must be kept too.

use crate::screens::json;
use crate::storage::{ReadError, Work};
use crate::{browser, storage};
use kraftscope_core::digest::Digest;
use kraftscope_core::short::ShortMap;
use kraftscope_messages::plan::OpenPlan;
use kraftscope_tutorials::plan::Edits;
use serde::{Deserialize, Serialize};
use std::hash::Hasher;

const KEY: &str = "own-plans";
const FORMAT: u64 = 1;
const MAX_ID: u32 = 100_000_000;
/// The number of replaced versions that a plan remembers. An older one is kept as a copy when it is opened.
const MAX_REPLACED: usize = 200;

/// Each map's keys are the plans' names.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct Shelf {
    /// Each plan's text.
    #[serde(deserialize_with = "json::lenient_map")]
    plans: ShortMap<String, String>,
    /// The fingerprints of its earlier versions, oldest first.
    #[serde(deserialize_with = "json::lenient_map")]
    replaced: ShortMap<String, Vec<String>>,
    /// Whether it began as another version of a stored plan, so that the two may have the same title.
    #[serde(deserialize_with = "json::lenient_map")]
    copies: ShortMap<String, bool>,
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
    /// A plan that is once marked as a copy stays one.
    fn put(&mut self, name: &str, text: &str, is_copy: bool) {
        let previous =
            self.plans.insert(name.to_owned(), text.to_owned()).filter(|previous| previous != text);
        if let Some(version) = previous.as_deref().and_then(fingerprint) {
            let replaced = self.replaced.entry(name.to_owned()).or_default();
            replaced.push(version);
            replaced.drain(..replaced.len().saturating_sub(MAX_REPLACED));
        }
        if is_copy {
            self.copies.insert(name.to_owned(), true);
        }
    }

    fn is_copy(&self, name: &str) -> bool {
        self.copies.get(name) == Some(&true)
    }

    /// Whether a plan has this text, under any id.
    fn has_text(&self, text: &str) -> bool {
        let version = fingerprint(text);
        self.plans.values().any(|own| own == text || (version.is_some() && fingerprint(own) == version))
    }

    /// Adds another version of a stored plan under the next free id.
    fn put_copy(&mut self, original: &str, text: &str) {
        let base = original.rsplit_once('-').map_or(original, |(base, _)| base);
        let mut ids = (id_of(original).unwrap_or(0).min(MAX_ID)..u32::MAX).map(Some);
        let id = ids.find(|id| !self.plans.contains_key(&name(base, *id))).flatten();
        self.put(&name(base, id), &with_id(text, id).unwrap_or_else(|| text.to_owned()), true);
    }
}

impl Work for Shelf {
    fn read(text: &str) -> Result<Shelf, ReadError> {
        json::read(text, FORMAT)
    }

    fn write(&self) -> String {
        json::write(self, FORMAT)
    }

    fn merge(&mut self, copy: Shelf) {
        for (name, text) in &copy.plans {
            if !self.plans.contains_key(name) {
                self.put(name, text, copy.is_copy(name));
            } else if !self.has_text(text) {
                self.put_copy(name, text);
            }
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
pub fn plans() -> ShortMap<String, String> {
    storage::read::<Shelf>(KEY).plans
}

/// Whether the browser has stored the latest version of this plan.
pub fn is_stored(name: &str) -> bool {
    storage::read_stored::<Shelf>(KEY).plans.get(name) == plans().get(name)
}

pub fn is_copy(name: &str) -> bool {
    storage::read::<Shelf>(KEY).is_copy(name)
}

/// Whether a stored plan has this text, under any id.
pub(super) fn has_text(text: &str) -> bool {
    storage::read::<Shelf>(KEY).has_text(text)
}

/// The stored text of a plan, if `address` is another version of it.
pub(super) fn other_version(name: &str, address: &str) -> Option<String> {
    plans().remove(name).filter(|stored| stored != address && fingerprint(stored) != fingerprint(address))
}

/// How this text relates to the stored plan with this name, and to its copies. `None` if there is no such plan.
pub(super) fn version_of(name: &str, text: &str) -> Option<Version> {
    let shelf = storage::read::<Shelf>(KEY);
    let original = shelf.plans.iter().find(|(other, _)| *other == name)?;
    let version = fingerprint(text)?;
    let copies = shelf.plans.iter().filter(|(name, _)| shelf.is_copy(name));
    let mut candidates = std::iter::once(original).chain(copies);
    let latest = candidates.clone().find(|(_, text)| fingerprint(text).as_ref() == Some(&version));
    let has_had = |name: &str| shelf.replaced.get(name).is_some_and(|versions| versions.contains(&version));
    let found = latest.or_else(|| candidates.find(|(name, _)| has_had(name)));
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
pub fn is_own(name: &str) -> bool {
    id_of(name).is_some()
}

/// The title that the lecturer has given to a stored plan.
pub fn kept_title(name: &str) -> Option<String> {
    let (_, annotations) = Edits::read(plans().get(name)?).ok()?;
    Some(annotations.title).filter(|title| !title.is_empty())
}

pub(super) fn unused_id(base: &str) -> Option<u32> {
    let plans = plans();
    (browser::random(MAX_ID)..u32::MAX).find(|id| !plans.contains_key(&name(base, Some(*id))))
}

/// Stores a version.
pub(super) fn store(name: String, text: String, is_copy: bool) {
    storage::update(KEY, move |shelf: &mut Shelf| shelf.put(&name, &text, is_copy));
}

pub(in crate::screens) fn mark_as_copy(name: String) {
    storage::update(KEY, move |shelf: &mut Shelf| {
        shelf.copies.insert(name.clone(), true);
    });
}

pub(super) fn remove(name: String) {
    storage::update(KEY, move |shelf: &mut Shelf| {
        shelf.plans.remove(&name);
        shelf.replaced.remove(&name);
        shelf.copies.remove(&name);
    });
}

/// Adds a plan from a backup. If the stored one differs, both are kept.
pub(super) fn import(name: &str, text: &str) -> Result<(), ReadError> {
    let mut copy = Shelf::default();
    copy.put(name, text, false);
    storage::import::<Shelf>(KEY, &copy.write())
}
