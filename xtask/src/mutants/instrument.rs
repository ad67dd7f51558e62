//! Writes all mutants into the source at once, so that the core is compiled only once ("mutant schemata").
//!
//! A patched function gets one copy of its body per mutant, and [`SELECTOR`] picks a copy at run time. Without that
//! variable, the original runs.

use super::patch::Patch;
use crate::tidy::outline::Function;
use crate::tidy::source::{Source, words};
use anyhow::{Context, Result};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The environment variable that holds the active mutant's index in the list of patches.
pub(super) const SELECTOR: &str = "KRAFTSCOPE_MUTANT";

/// The new text of each source, by path. Fails if a patch is outside a function body.
pub(super) fn instrument(sources: &[Source], patches: &[Patch]) -> Result<BTreeMap<String, String>> {
    let mut arms = BTreeMap::<(&str, usize), String>::new();
    let mut patched_const = BTreeSet::new();
    for (index, patch) in patches.iter().enumerate() {
        let (source, function) = locate(sources, patch)
            .with_context(|| format!("mutant `{}` must change the body of a function", patch.name))?;
        let body = source.text[function.body.clone()].replacen(&patch.from, &patch.to, 1);
        let arm = format!("Some({index}) => {body}\n");
        arms.entry((&source.path, function.start)).or_default().push_str(&arm);
        if function.is_const {
            patched_const.insert(function.name.as_str());
        }
    }
    let no_longer_const = with_const_callers(sources, patched_const);
    let mut texts = BTreeMap::new();
    for source in sources {
        let mut text = source.text.clone();
        // Editing from the end keeps the earlier offsets valid.
        for function in outer_functions(source).iter().rev() {
            if let Some(arms) = arms.get(&(source.path.as_str(), function.start)) {
                text.replace_range(function.body.clone(), &switch(arms, &source.text[function.body.clone()]));
            }
            if function.is_const && no_longer_const.contains(function.name.as_str()) {
                text.replace_range(function.start - "const ".len()..function.start, "");
            }
        }
        texts.insert(source.path.clone(), text);
    }
    Ok(texts)
}

fn locate<'a>(sources: &'a [Source], patch: &Patch) -> Option<(&'a Source, &'a Function)> {
    let source = sources.iter().find(|source| Path::new(&source.path) == patch.file)?;
    let is_patched = |function: &&Function| source.text[function.body.clone()].contains(&patch.from);
    Some((source, outer_functions(source).into_iter().find(is_patched)?))
}

/// The functions that are not nested in another one.
fn outer_functions(source: &Source) -> Vec<&Function> {
    let mut found = Vec::from_iter(&source.outline.functions);
    found.dedup_by(|inner, outer| outer.body.contains(&inner.start));
    found
}

/// Adds the `const` functions that call one of `names`, directly or not. None of them can read the environment while
/// it is `const`.
fn with_const_callers<'a>(sources: &'a [Source], mut names: BTreeSet<&'a str>) -> BTreeSet<&'a str> {
    loop {
        let count = names.len();
        for source in sources {
            for function in source.outline.functions.iter().filter(|function| function.is_const) {
                let body = &source.product()[function.body.clone()];
                let calls =
                    |name: &&str| words(body, name).any(|at| body[at + name.len()..].starts_with('('));
                if names.iter().any(calls) {
                    names.insert(function.name.as_str());
                }
            }
        }
        if names.len() == count {
            return names;
        }
    }
}

/// A function body that runs the active mutant's arm, or else the original body.
fn switch(arms: &str, original: &str) -> String {
    format!(
        "{{\nstatic MUTANT: std::sync::LazyLock<Option<u32>> = \
         std::sync::LazyLock::new(|| std::env::var({SELECTOR:?}).ok()?.parse().ok());\n\
         match *MUTANT {{\n{arms}_ => {original}\n}}\n}}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    fn apply(text: &str, changes: &[(&str, &str)]) -> Result<String> {
        let patch = |&(from, to): &(&str, &str)| Patch {
            name: "one".into(),
            file: "a.rs".into(),
            from: from.into(),
            to: to.into(),
            survives: None,
        };
        let patches: Vec<Patch> = changes.iter().map(patch).collect();
        Ok(instrument(&[Source::new("a.rs".into(), text.into())?], &patches)?["a.rs"].clone())
    }

    #[test]
    fn each_mutant_gets_a_copy_of_the_body_with_only_its_own_change() {
        let text = apply("fn f() { a < b } fn g() { \"}\" }", &[("a <", "a <="), ("< b", "< c")]).unwrap();
        let body = switch("Some(0) => { a <= b }\nSome(1) => { a < c }\n", "{ a < b }");
        assert_eq!(text, format!("fn f() {body} fn g() {{ \"}}\" }}"));
    }

    #[test]
    fn a_patched_function_and_its_callers_are_no_longer_const() {
        let text = "const fn a() { b() } const fn b() { c() } const fn d() { x.c } const fn c() { 1 }";
        let text = apply(text, &[("1", "2")]).unwrap();
        assert!(text.starts_with("fn a() { b() } fn b() { c() } const fn d() { x.c } fn c() {"), "{text}");
    }

    #[test]
    fn a_patch_outside_a_function_is_rejected() {
        let error = apply("const A: u8 = 1; fn f() {}", &[("1", "2")]).unwrap_err();
        assert_eq!(error.to_string(), "mutant `one` must change the body of a function");
    }
}
