//! Enforces layering within a crate: each layer may refer only to earlier layers. The module order in `lib.rs` defines
//! the layers. Between crates, the compiler enforces the order.
use super::Findings;
use super::source::{Source, line_of, words};
use crate::shell;
use anyhow::Result;
use std::path::Path;

/// The crates whose layering is checked.
const CRATES: [&str; 4] = ["core/protocol/src/", "core/simulator/src/", "crates/scenes/src/", "web/src/"];

/// A crate's layers in order, each with the modules that it re-exports at the crate root.
#[derive(Debug)]
struct Layers(Vec<(String, Vec<String>)>);

pub(super) fn check(root: &Path, findings: &mut Findings) -> Result<()> {
    for folder in CRATES {
        let layers = Layers::read(&shell::read(&root.join(folder).join("lib.rs"))?);
        for path in shell::files_below(&root.join(folder)) {
            let inside = path.strip_prefix(root)?.to_string_lossy().replace('\\', "/");
            layers.check_file(folder, &Source::new(inside, shell::read(&path)?), findings);
        }
    }
    Ok(())
}

/// The name of the layer of a file path or a module path. The folder of one of the page's activities spans three layers.
fn layer_name(path: &str) -> &str {
    let parts: Vec<&str> = path.split(['/', '.', ':']).filter(|part| !part.is_empty()).collect();
    match parts[..] {
        ["activities", _, "view", ..] => "view",
        ["activities", _, "menu", ..] => "input",
        [first, ..] => first,
        [] => "",
    }
}

/// The path at the start of `text`, or each path of a list in braces.
fn paths(text: &str) -> impl Iterator<Item = &str> {
    let is_separator = |c: char| !c.is_alphanumeric() && c != '_' && c != ':';
    let list = match text.strip_prefix('{') {
        Some(list) => list.split(['{', '}']).next(),
        None => text.split(is_separator).next(),
    };
    list.unwrap_or_default().split(is_separator).filter(|path| !path.is_empty())
}

impl Layers {
    /// Parses `mod layer;` and `pub use layer::{module, …};`.
    fn read(text: &str) -> Self {
        let statements = text.split(';').map(|statement| {
            let last = statement.rsplit("\n\n").next().unwrap_or_default().trim();
            last.lines().skip_while(|line| line.starts_with(['/', '#'])).collect::<Vec<_>>().join(" ")
        });
        let mut layers: Vec<(String, Vec<String>)> = Vec::new();
        for statement in statements {
            let statement = statement.trim_start_matches("pub ").to_string();
            if let Some(layer) = statement.strip_prefix("mod ") {
                layers.push((layer.into(), Vec::new()));
            } else if let Some((layer, modules)) =
                statement.strip_prefix("use ").and_then(|rest| rest.split_once("::"))
                && let Some((_, known)) = layers.iter_mut().find(|(name, _)| name == layer)
            {
                known.extend(paths(modules.rsplit("::").next().unwrap_or_default()).map(String::from));
            }
        }
        Self(layers)
    }

    /// The index of the layer that this name belongs to.
    fn index(&self, name: &str) -> Option<usize> {
        self.0
            .iter()
            .position(|(layer, modules)| layer == name || modules.iter().any(|module| module == name))
    }

    fn check_file(&self, folder: &str, source: &Source, findings: &mut Findings) {
        let inside = source.path.strip_prefix(folder).unwrap_or_default();
        let Some(own) = self.index(layer_name(inside)) else { return };
        let code = source.product();
        for at in words(code, "crate") {
            let Some(rest) = code[at..].strip_prefix("crate::") else { continue };

            // Every layer re-exports its own former names.
            for name in paths(rest).map(layer_name).filter(|name| *name != "deprecated") {
                let Some(index) = self.index(name).filter(|index| *index > own) else { continue };
                let what = format!(
                    "`{name}` is used here, but the layer `{}` comes after `{}` in {folder}lib.rs: move the \
                        shared code to the earlier layer",
                    self.0[index].0, self.0[own].0
                );
                findings.add(&source.path, line_of(code, at), what);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIB: &str = "//! Words.\n\n#![no_std]\n\nmod values;\n\npub mod kraft;\n\npub mod sim;\n\npub use values::{id, time};\n";

    fn found(path: &str, text: &str) -> usize {
        let mut findings = Findings::default();
        Layers::read(LIB).check_file("core/a/src/", &Source::new(path.into(), text.into()), &mut findings);
        findings.0.len()
    }

    #[test]
    fn a_layer_uses_only_earlier_layers() {
        assert_eq!(found("core/a/src/kraft/vote.rs", "use crate::id::NodeId;\nuse crate::kraft::Role;\n"), 0);
        assert_eq!(found("core/a/src/kraft/vote.rs", "fn f() { crate::sim::next(); }\n"), 1);
        assert_eq!(found("core/a/src/values/id.rs", "use crate::{time, kraft, sim};\n"), 2);
        assert_eq!(found("core/a/src/values/id.rs", "use crate::kraft::Role;\n"), 1);
    }

    #[test]
    fn an_activity_has_its_state_menu_and_view_in_different_layers() {
        assert_eq!(layer_name("activities/lesson/state.rs"), "activities");
        assert_eq!(layer_name("activities/lesson/menu.rs"), "input");
        assert_eq!(layer_name("activities::compare::view::Figures"), "view");
    }

    #[test]
    fn the_model_may_not_name_an_activity() {
        let source = Source::new("web/src/model/time.rs".into(), "use crate::activities::lesson;\n".into());
        let mut findings = Findings::default();
        Layers::read("mod model;\n\nmod activities;\n").check_file("web/src/", &source, &mut findings);
        assert_eq!(findings.0.len(), 1);
    }

    #[test]
    fn tests_may_use_every_layer() {
        assert_eq!(found("core/a/src/values/id.rs", "#[cfg(test)]\nmod tests { use crate::sim::Sim; }\n"), 0);
    }
}
