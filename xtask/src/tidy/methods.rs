//! Finds calls of methods that a later layer has added to a type. They need no path, so no import reveals them.
//!
//! A call on `self` is looked up in the `impl` blocks of its type. The type of any other receiver is unknown, so such a
//! call counts only if no other function has its name, in an earlier layer or in another crate.

use super::paths::split_name;
use super::source::{closing_brace, words};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The index of the first layer that has each thing.
#[derive(Debug, Default)]
pub(super) struct Methods<'a> {
    types: BTreeMap<&'a str, usize>,
    functions: BTreeMap<&'a str, usize>,
    /// By type and name.
    methods: BTreeMap<(&'a str, &'a str), usize>,
}

/// A call of a method that belongs to a later layer.
#[derive(Debug)]
pub(super) struct Call<'c> {
    /// Its offset in the code.
    pub(super) at: usize,
    pub(super) name: &'c str,
    pub(super) layer: usize,
}

impl<'a> Methods<'a> {
    /// Reads the code of a crate's files, each with the index of its layer.
    pub(super) fn of(files: impl Iterator<Item = (usize, &'a str)>) -> Methods<'a> {
        let mut all = Methods::default();
        for (layer, code) in files {
            for name in ["struct", "enum", "type"].into_iter().flat_map(|keyword| names_after(code, keyword))
            {
                keep_first(&mut all.types, name, layer);
            }
            for name in names_after(code, "fn") {
                keep_first(&mut all.functions, name, layer);
            }
            for (owner, body) in impl_blocks(code) {
                for name in names_after(&code[body], "fn") {
                    keep_first(&mut all.methods, (owner, name), layer);
                }
            }
        }
        all
    }

    /// The calls in a file of layer `own` that reach a later one. `foreign` has the functions of other crates.
    pub(super) fn later_calls<'c>(
        &self,
        code: &'c str,
        own: usize,
        foreign: &BTreeSet<&str>,
    ) -> Vec<Call<'c>> {
        let blocks = impl_blocks(code);
        let is_added_later = |&(&(owner, _), layer): &(&(&str, &str), &usize)| {
            *layer > own && self.types.get(owner).is_some_and(|declared| declared < layer)
        };
        let added: BTreeSet<&str> =
            self.methods.iter().filter(is_added_later).map(|((_, name), _)| *name).collect();
        let call = |(at, _): (usize, &str)| {
            let (name, rest) = split_name(&code[at + 1..]);
            if !rest.starts_with('(') || !added.contains(name) {
                return None;
            }
            let is_on_self = code[..at].trim_end().ends_with("self");
            let block = blocks.iter().find(|(_, body)| is_on_self && body.contains(&at));
            let layer = match block.map(|(owner, _)| *owner) {
                Some(owner) => *self.methods.get(&(owner, name))?,
                None if foreign.contains(name) => return None,
                None => *self.functions.get(name)?,
            };
            (layer > own).then_some(Call { at, name, layer })
        };
        code.match_indices('.').filter_map(call).collect()
    }
}

/// The name that follows each occurrence of a keyword.
pub(super) fn names_after<'c>(code: &'c str, keyword: &'c str) -> impl Iterator<Item = &'c str> {
    words(code, keyword).map(|at| split_name(code[at + keyword.len()..].trim_start()).0)
}

fn keep_first<K: Ord>(map: &mut BTreeMap<K, usize>, key: K, layer: usize) {
    let first = map.entry(key).or_insert(layer);
    *first = layer.min(*first);
}

/// The type and the body of each `impl` block at the top level.
fn impl_blocks(code: &str) -> Vec<(&str, Range<usize>)> {
    let starts = words(code, "impl").filter(|&at| at == 0 || code[..at].ends_with('\n'));
    let block = |at: usize| {
        let open = at + code[at..].find('{')?;
        let head = &code[at + "impl".len()..open];
        let name = head.split_once(" for ").map_or_else(|| after_generics(head), |(_, name)| name);
        Some((split_name(name.trim_start()).0, open..closing_brace(code, open)))
    };
    starts.filter_map(block).collect()
}

fn after_generics(head: &str) -> &str {
    let mut depth = 0;
    let end = head.find(|c| {
        depth += i32::from(c == '<') - i32::from(c == '>');
        depth == 0 && c == ' '
    });
    &head[end.unwrap_or(0)..]
}
