//! What a tab remembers of the plan that it had open last, and where the edits of the built-in plans are found.

use super::picker::Picker;
use super::shelf;
use crate::screens::drafts::{Kind, OpenDraft};
use crate::screens::view_state::View;
use crate::storage::ReadError;
use kraftscope_tutorials::plan::Edits;
use serde::{Deserialize, Serialize};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Memory {
    /// Its text is the plan's address. A lecturer's own plan is on the shelf instead of among the drafts.
    pub draft: OpenDraft,
    /// The address that the URL still had when the page was left, although the lecturer had typed on.
    pub(super) outdated_url: Option<String>,
    pub fields: Fields,
    pub picker: Picker,
    /// The lecturer has left the editor to rehearse.
    pub is_rehearsing: bool,
    /// Whether the last class used the speaker window, which then reopens.
    pub(super) had_notes: bool,
    /// The seed of the last class.
    pub(super) seed: u32,
    /// That class has left its title, so the bookmark belongs to it.
    pub(super) has_begun: bool,
}

impl View for Memory {
    const KEY: &str = "view.plan";
}

/// What the editor shows besides the plan. It is cleared when another plan opens.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Fields {
    /// The topic's name as it has been typed, until the plan has it.
    pub(super) topic: Option<String>,
    /// The key of what is wrong with that name.
    pub topic_error: Option<String>,
    pub minutes: Option<TypedMinutes>,
    /// The test ids of the sections that are open.
    pub sections: Vec<String>,
    /// The latest edit, if it has removed a step.
    pub removal: Option<Removal>,
}

/// A duration that is being typed.
#[derive(Debug, Serialize, Deserialize)]
pub struct TypedMinutes {
    /// The name of its step.
    pub step: String,
    pub text: String,
    /// The duration that applies while the text is not a number.
    pub(super) before: u32,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Removal {
    pub title: String,
    /// The plan's address with the step.
    pub(super) address: String,
}

/// The name of the built-in plan that this address adapts.
pub fn base_of(address: &str) -> String {
    Edits::read(address).map(|(edits, _)| edits.plan).unwrap_or_default()
}

/// The address of a built-in plan as it was last edited, or else its name.
pub(super) fn address(plan: &str) -> String {
    Kind::Plan
        .drafts()
        .into_iter()
        .find(|address| base_of(address) == plan)
        .unwrap_or_else(|| plan.to_owned())
}

/// Adds a plan from a backup. Before format 5, that could also be an edited built-in plan.
pub(in crate::screens) fn import(name: &str, address: &str) -> Result<(), ReadError> {
    if shelf::is_own(name) { shelf::import(name, address) } else { Kind::Plan.import(address) }
}

/// Whether importing it would change nothing.
pub(in crate::screens) fn is_imported(name: &str, address: &str) -> bool {
    if shelf::is_own(name) {
        shelf::has_text(address)
    } else {
        Kind::Plan.drafts().iter().any(|own| own == address)
    }
}
