//! The paths by which a file refers to other parts of its own crate.

use super::source::words;

/// One path of a `use` tree or an expression.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Import<'a> {
    pub(super) segments: Vec<&'a str>,
    /// The name after `as`.
    pub(super) alias: Option<&'a str>,
}

/// The paths of the tree at the start of `text`, such as `a::{b, c::{d as e}}`.
pub(super) fn expand(text: &str) -> Vec<Import<'_>> {
    let mut found = Vec::new();
    read_tree(text, Vec::new(), &mut found);
    found
}

/// Every path that starts with `crate` or `super`, as seen from the crate's root, with its offset in `code`. `module` is
/// the path of the file's own module.
pub(super) fn from_root<'a>(code: &'a str, module: &[&'a str]) -> Vec<(usize, Import<'a>)> {
    let starts = words(code, "crate").chain(words(code, "super"));
    // `pub(crate)` and the second `super` of a path begin none.
    let starts = starts.filter(|&at| !code[..at].ends_with("pub(") && !code[..at].ends_with("::"));
    let resolve = |import: Import<'a>| {
        let mut segments = module.to_vec();
        for segment in import.segments {
            match segment {
                "crate" => segments.clear(),
                "super" => drop(segments.pop()),
                "self" => {}
                name => segments.push(name),
            }
        }
        Import { segments, ..import }
    };
    starts.flat_map(|at| expand(&code[at..]).into_iter().map(move |import| (at, resolve(import)))).collect()
}

/// Returns the text after the tree.
fn read_tree<'a>(text: &'a str, mut segments: Vec<&'a str>, found: &mut Vec<Import<'a>>) -> &'a str {
    let mut rest = text.trim_start();
    if let Some(list) = rest.strip_prefix('{') {
        rest = read_tree(list, segments.clone(), found).trim_start();
        while let Some(next) = rest.strip_prefix(',') {
            rest = read_tree(next, segments.clone(), found).trim_start();
        }
        return rest.strip_prefix('}').unwrap_or(rest);
    }
    let (name, rest) = split_name(rest);
    // A list can end with a comma.
    if name.is_empty() && rest.starts_with('}') {
        return rest;
    }
    segments.push(name);
    if let Some(tail) = rest.strip_prefix("::") {
        return read_tree(tail, segments, found);
    }
    let renamed = rest.strip_prefix(" as ").map(split_name);
    found.push(Import { segments, alias: renamed.map(|(alias, _)| alias) });
    renamed.map_or(rest, |(_, rest)| rest)
}

/// The identifier or `*` at the start of `text`, and the rest.
pub(super) fn split_name(text: &str) -> (&str, &str) {
    let name = text.find(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or(text.len());
    text.split_at(if text.starts_with('*') { 1 } else { name })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn paths(code: &str) -> Vec<String> {
        from_root(code, &["kraft", "vote"]).iter().map(|(_, import)| import.segments.join("::")).collect()
    }

    #[test]
    fn nested_lists_are_expanded() {
        assert_eq!(paths("use crate::{a::{self, B as C,\n}, d::*};"), ["a", "a::B", "d::*"]);
    }

    #[test]
    fn super_is_resolved_and_a_visibility_is_no_path() {
        assert_eq!(paths("pub(super) fn f() { super::g(super::super::sim::H) }"), ["kraft::g", "sim::H"]);
    }
}
