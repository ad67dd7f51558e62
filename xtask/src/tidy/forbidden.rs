//! Forbidden dependencies: browser APIs outside the platform module, scenes in motion, and `std` and unordered
//! collections in the core.
use super::Findings;
use super::source::{Source, line_of, words};

pub(super) fn check(source: &Source, findings: &mut Findings) {
    let path = source.path.as_str();
    if path.starts_with("core/") && path.contains("/src/") {
        only_plain_collections(source, findings);
        no_std(source, findings);
    }
    if path.starts_with("web/src/view/") {
        forbid(source, "web_sys", "only web/src/platform may access the browser", findings);
    }
    if path.starts_with("web/src/") || path.starts_with("web/logic/src/") {
        no_colours(source, findings);
    }
    if path.starts_with("picture/scenes/src/motion/") {
        forbid(source, "Subject", "motion knows no scene, only its `Conventions`", findings);
    }
}

/// Reports every path that goes through the module `name`: `name::x`, `crate::name`, `use super::{a, name}`.
fn forbid(source: &Source, name: &str, why: &str, findings: &mut Findings) {
    for path in &source.outline.paths {
        if path.segments.iter().any(|segment| segment == name) {
            let what = format!("`{name}` is used here, but {why}: pass plain data, or move this code");
            findings.add(&source.path, line_of(&source.text, path.at), what);
        }
    }
}

/// Hash maps have no defined iteration order, which would make runs nondeterministic.
fn only_plain_collections(source: &Source, findings: &mut Findings) {
    for (number, line) in source.product_lines() {
        for name in ["HashMap", "HashSet"] {
            if words(line, name).next().is_some() {
                let what = format!(
                    "`{name}` has no fixed order, so a replay would differ: use `BTree{}`",
                    &name[4..]
                );
                findings.add(&source.path, number, what);
            }
        }
    }
}

/// `std::sync` is allowed, because a lock protects the shared table of long names. Only the collector of decisions may
/// be thread-local, because no node reads it.
fn no_std(source: &Source, findings: &mut Findings) {
    let is_collector = source.path == "core/protocol/src/decision/collector.rs";
    let allowed = if is_collector { "::thread_local!" } else { "::sync::" };
    for (number, line) in source.product_lines() {
        let forbidden = |rest: &str| rest.starts_with("::") && !rest.starts_with(allowed);
        if words(line, "std").any(|at| forbidden(&line[at + 3..])) {
            findings.add(
                &source.path,
                number,
                "`std` in the core: use `core` or `alloc`, and no clocks, randomness or I/O",
            );
        }
    }
}

/// A hard-coded colour would not follow the theme.
fn no_colours(source: &Source, findings: &mut Findings) {
    for (number, line) in source.text.lines().enumerate() {
        let is_colour = line.split("\"#").skip(1).any(|rest| {
            let digits = rest.bytes().take_while(u8::is_ascii_hexdigit).count();
            [3, 4, 6, 8].contains(&digits) && rest[digits..].starts_with('"')
        });
        if is_colour {
            findings.add(
                &source.path,
                number + 1,
                "hard-coded colour: use a CSS variable instead, so that themes apply",
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::found;
    use super::*;

    #[test]
    fn the_core_uses_no_std_and_no_hash_map_outside_its_tests() {
        let text = "use std::fmt;\ntype A = HashMap<u8, u8>;\n#[cfg(test)]\nmod tests { use std::fmt; }\n";
        assert_eq!(found(check, "core/protocol/src/a.rs", text).len(), 2);
    }

    #[test]
    fn only_the_collector_of_decisions_is_thread_local() {
        let text = "std::thread_local! {}\n";
        assert_eq!(found(check, "core/protocol/src/a.rs", text).len(), 1);
        assert!(found(check, "core/protocol/src/decision/collector.rs", text).is_empty());
    }

    #[test]
    fn components_never_name_web_sys() {
        assert_eq!(found(check, "web/src/view/stage.rs", "use web_sys::Element;\n").len(), 1);
        assert!(found(check, "web/src/platform/dom.rs", "use web_sys::Element;\n").is_empty());
    }

    #[test]
    fn motion_never_asks_which_scene_it_animates() {
        let text = "fn is_dense() -> bool { stage.subject == Subject::Cluster }\n";
        assert_eq!(found(check, "picture/scenes/src/motion/travel.rs", text).len(), 1);
        assert!(found(check, "picture/scenes/src/scenes/mod.rs", text).is_empty());
    }

    #[test]
    fn a_colour_in_the_pages_code_is_found() {
        assert_eq!(
            found(check, "web/src/scene/dots.rs", "fn f() { set(\"#a0b1c2\"); set(\"#main\"); }").len(),
            1
        );
    }
}
