//! Finds calls of methods that a later layer has added to a type. They need no path, so no import reveals them.
//!
//! A call on `self` is looked up in the `impl` blocks of its type. The type of any other receiver is unknown, so such a
//! call counts only if no other function has its name, in an earlier layer or in another crate.

use super::outline::{MethodCall, Outline};
use std::collections::{BTreeMap, BTreeSet};

/// The index of the first layer that has each thing.
#[derive(Debug, Default)]
pub(super) struct Methods<'a> {
    functions: BTreeMap<&'a str, usize>,
    /// By type and name.
    methods: BTreeMap<(&'a str, &'a str), usize>,
    /// The names of the methods that are in a later layer than their type.
    added: BTreeSet<&'a str>,
}

impl<'a> Methods<'a> {
    /// Reads a crate's files, which are in the order of their layers.
    pub(super) fn of(files: impl Iterator<Item = (usize, &'a Outline)>) -> Methods<'a> {
        let mut all = Methods::default();
        let mut types = BTreeMap::new();
        for (layer, outline) in files {
            for name in &outline.types {
                types.entry(name).or_insert(layer);
            }
            for function in &outline.functions {
                all.functions.entry(&function.name).or_insert(layer);
                let Some(owner) = &function.owner else { continue };
                all.methods.entry((owner, &function.name)).or_insert(layer);
                if types.get(owner).is_some_and(|declared| *declared < layer) {
                    all.added.insert(&function.name);
                }
            }
        }
        all
    }

    /// The layer that has added the called method, if it is known. `foreign` has the functions of other crates.
    pub(super) fn layer(&self, call: &MethodCall, foreign: &BTreeSet<&str>) -> Option<usize> {
        let name = *self.added.get(call.name.as_str())?;
        match &call.owner {
            Some(owner) => self.methods.get(&(owner.as_str(), name)).copied(),
            None if foreign.contains(name) => None,
            None => self.functions.get(name).copied(),
        }
    }
}
