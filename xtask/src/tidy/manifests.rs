//! Rules for the Cargo manifests.
use super::Findings;
use crate::shell;
use anyhow::Result;
use std::path::Path;

/// The crates of the core.
const CORE: [&str; 4] =
    ["core/Cargo.toml", "core/protocol/Cargo.toml", "core/simulator/Cargo.toml", "core/cases/Cargo.toml"];

pub(super) fn check(root: &Path, findings: &mut Findings) -> Result<()> {
    bindgen_versions(&shell::read(&root.join("Cargo.lock"))?, findings);
    versions_of_own(&shell::read(&root.join("Cargo.toml"))?, findings);
    for manifest in CORE {
        for (name, _) in dependencies(&shell::read(&root.join(manifest))?) {
            if name != "serde" && !name.starts_with("kraftscope-") {
                let what = format!("the core depends on `{name}`: it may depend on serde and nothing else");
                findings.add(manifest, 1, what);
            }
        }
    }
    for (name, value) in dependencies(&shell::read(&root.join("xtask/Cargo.toml"))?) {
        if name.starts_with("kraftscope") || value.contains("path") {
            findings.add(
                "xtask/Cargo.toml",
                1,
                format!("xtask links `{name}`: build tooling must not depend on the project's crates"),
            );
        }
    }
    Ok(())
}

/// The bindings generator rejects modules built with a different version of wasm-bindgen.
fn bindgen_versions(lock: &str, findings: &mut Findings) {
    let version = |name: &str| {
        let (_, entry) = lock.split_once(&format!("name = \"{name}\"\nversion = \""))?;
        entry.split('"').next()
    };
    let page = version("wasm-bindgen");
    let tool = version("wasm-bindgen-cli-support");
    if page != tool {
        let page = page.unwrap_or("none");
        let tool = tool.unwrap_or("none");
        let what = format!(
            "wasm-bindgen is {page} and wasm-bindgen-cli-support is {tool}, but they must be equal: \
             set `wasm-bindgen-cli-support = \"={page}\"` in xtask/Cargo.toml"
        );
        findings.add("Cargo.lock", 1, what);
    }
}

/// Packaging strips path dependencies, so each one also needs a version, unless only tests use it.
fn versions_of_own(manifest: &str, findings: &mut Findings) {
    for (number, line) in manifest.lines().enumerate() {
        if line.contains("path = \"") && !line.contains("version = \"") && !line.starts_with("test-support ")
        {
            let what = "a path dependency without a version breaks `cargo package`: add `version = \"…\"`";
            findings.add("Cargo.toml", number + 1, what);
        }
    }
}

/// The entries of `[dependencies]`, as (name, text after `=`).
fn dependencies(manifest: &str) -> impl Iterator<Item = (&str, &str)> {
    let section = manifest.split_once("[dependencies]").map_or("", |(_, rest)| rest);
    let section = section.split("\n[").next().unwrap_or_default();
    section
        .lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_once('='))
        .map(|(name, value)| (name.trim().split('.').next().unwrap_or_default(), value.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wasm_bindgen_and_its_tool_must_have_the_same_version() {
        let lock = |tool| {
            format!(
                "[[package]]\nname = \"wasm-bindgen\"\nversion = \"0.2.130\"\n\n\
                 [[package]]\nname = \"wasm-bindgen-cli-support\"\nversion = \"{tool}\"\n"
            )
        };
        let mut findings = Findings::default();
        bindgen_versions(&lock("0.2.130"), &mut findings);
        assert!(findings.0.is_empty());
        bindgen_versions(&lock("0.2.131"), &mut findings);
        assert_eq!(findings.0.len(), 1);
    }

    #[test]
    fn a_path_dependency_needs_a_version() {
        let manifest = "a = { version = \"0.1.0\", path = \"a\" }\nb = { path = \"b\" }\n";
        let mut findings = Findings::default();
        versions_of_own(manifest, &mut findings);
        assert_eq!(findings.0.iter().map(|finding| finding.line).collect::<Vec<_>>(), [2]);
    }

    #[test]
    fn dependencies_end_where_the_next_section_begins() {
        let manifest = "[package]\nname = \"x\"\n\n[dependencies]\n# a comment = 1\nserde = { workspace = true }\n\n[dev-dependencies]\nb = \"1\"\n";
        assert_eq!(dependencies(manifest).collect::<Vec<_>>(), [("serde", "{ workspace = true }")]);
    }
}
