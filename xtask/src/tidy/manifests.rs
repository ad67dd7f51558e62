//! Rules for the Cargo manifests.
use super::Findings;
use crate::shell;
use anyhow::Result;
use serde_json::Value;
use std::path::Path;

/// The top-level folders. A crate may depend only on its own folder and on earlier ones, except in its tests.
const FOLDERS: [&str; 9] =
    ["core", "picture", "tutorials", "operator", "validation", "teaching", "xtask", "web", "cli"];

pub(super) fn check(root: &Path, findings: &mut Findings) -> Result<()> {
    bindgen_versions(&shell::read(&root.join("Cargo.lock"))?, findings);
    let relative = |path: &Value| {
        let path = Path::new(path.as_str()?).strip_prefix(root).ok()?;
        Some(path.to_string_lossy().replace('\\', "/"))
    };
    for package in shell::metadata()?["packages"].as_array().into_iter().flatten() {
        let manifest = relative(&package["manifest_path"]).unwrap_or_default();
        let dependencies = package["dependencies"].as_array().into_iter().flatten();
        for dependency in dependencies.filter(|dependency| dependency["kind"] != "dev") {
            let name = dependency["name"].as_str().unwrap_or_default();
            if let Some(rule) = broken_rule(&manifest, name, relative(&dependency["path"]).as_deref()) {
                findings.add(&manifest, 1, format!("it depends on `{name}`, but {rule}"));
            }
        }
    }
    Ok(())
}

/// Why a package may not have this dependency. `folder` is where the dependency is, if it is one of ours.
fn broken_rule(manifest: &str, name: &str, folder: Option<&str>) -> Option<&'static str> {
    let rank = |path: &str| FOLDERS.iter().position(|top| path.split('/').next() == Some(top));
    match folder {
        _ if rank(manifest).is_none() => Some("its own folder is missing from xtask/src/tidy/manifests.rs"),
        None if manifest.starts_with("core/") && name != "serde" => Some("the core depends only on serde"),
        Some(folder) if rank(folder) > rank(manifest) => Some("that folder comes later in the architecture"),
        Some(_) if manifest == "xtask/Cargo.toml" && name.starts_with("kraftscope") => {
            Some("the build tool must compile without the engine")
        }
        _ => None,
    }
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
    fn dependencies_point_towards_the_core() {
        for (manifest, name, folder, is_allowed) in [
            ("tutorials/Cargo.toml", "kraftscope-scenes", Some("picture/scenes"), true),
            ("picture/scenes/Cargo.toml", "kraftscope-words", Some("picture/words"), true),
            ("picture/scenes/Cargo.toml", "kraftscope-tutorials", Some("tutorials"), false),
            ("core/protocol/Cargo.toml", "serde", None, true),
            ("core/protocol/Cargo.toml", "rand", None, false),
            ("xtask/Cargo.toml", "kraftscope-core", Some("core"), false),
        ] {
            assert_eq!(broken_rule(manifest, name, folder).is_none(), is_allowed, "{manifest}: {name}");
        }
    }
}
