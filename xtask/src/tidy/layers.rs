//! Enforces layering within a crate: each layer may refer only to earlier layers. The module order in `lib.rs` defines
//! the layers. Between crates, the compiler enforces the order.
//!
//! A reference is a path, however it is spelled or renamed, or the call of a [method](super::methods).
use super::Findings;
use super::methods::Methods;
use super::outline::{Outline, Path};
use super::source::{Source, line_of};
use std::collections::BTreeSet;

/// The crates whose layering is checked.
const CRATES: [&str; 5] =
    ["core/protocol/src/", "core/simulator/src/", "picture/scenes/src/", "web/logic/src/", "web/src/"];
/// The files that list the page's activities or pass calls to them. No other part of the model names an activity.
const ACTIVITY_LISTS: [&str; 3] = [
    "web/logic/src/model/activity/drive.rs",
    "web/logic/src/model/activity/message.rs",
    "web/logic/src/model/activity/open.rs",
];

/// A crate's layers in order, each with the names that it has at the crate root.
#[derive(Debug)]
struct Layers(Vec<(String, Vec<String>)>);

/// `sources` has all Rust files.
pub(super) fn check(sources: &[Source], findings: &mut Findings) {
    for folder in CRATES {
        check_crate(folder, sources, findings);
    }
}

fn check_crate(folder: &str, sources: &[Source], findings: &mut Findings) {
    let (own, others): (Vec<&Source>, Vec<&Source>) =
        sources.iter().partition(|it| it.path.starts_with(folder));
    let library = format!("{folder}lib.rs");
    let Some(root) = own.iter().find(|source| source.path == library) else {
        return findings.add(
            &library,
            1,
            "this file is missing: update the list in xtask/src/tidy/layers.rs",
        );
    };
    let layers = Layers::read(&root.outline);
    let in_layer = |source| Some((layers.index(layer_name(&module_of(folder, source)))?, source));
    let mut files: Vec<(usize, &Source)> = own.iter().copied().filter_map(in_layer).collect();
    files.sort_by_key(|(layer, _)| *layer);
    let methods = Methods::of(files.iter().map(|(layer, source)| (*layer, &source.outline)));
    let functions = others.iter().flat_map(|source| &source.outline.functions);
    let foreign: BTreeSet<&str> = functions.map(|function| function.name.as_str()).collect();
    for (layer, source) in files {
        let code = source.product();
        let mut references = Vec::new();
        for call in &source.outline.calls {
            references
                .extend(methods.layer(call, &foreign).map(|index| (call.at, call.name.as_str(), index)));
        }
        for path in &source.outline.paths {
            let Some(segments) = from_root(path, module_of(folder, source)) else { continue };
            let at = path.at;
            let name = layer_name(&segments);
            if name == "*" || (name.is_empty() && path.name.is_some()) {
                let what =
                    "an alias or a glob of the crate's root hides its layers: import each name by its path";
                findings.add(&source.path, line_of(code, at), what);
            }
            references.extend(layers.index(name).map(|index| (at, name, index)));
        }
        for (at, name, index) in references {
            let later = &layers.0[index].0;
            let is_listed = later == "activities" && ACTIVITY_LISTS.contains(&source.path.as_str());
            if index > layer && !is_listed {
                let what = format!(
                    "`{name}` is used here, but the layer `{later}` comes after `{}` in {library}: move the shared \
                        code to the earlier layer",
                    layers.0[layer].0
                );
                findings.add(&source.path, line_of(code, at), what);
            }
        }
    }
}

/// The path of a file's module.
fn module_of<'a>(folder: &str, source: &'a Source) -> Vec<&'a str> {
    source.path[folder.len()..].trim_end_matches(".rs").split('/').filter(|part| *part != "mod").collect()
}

/// A path that starts with `crate` or `super` in `module`, as seen from the crate's root.
fn from_root<'a>(path: &'a Path, mut module: Vec<&'a str>) -> Option<Vec<&'a str>> {
    path.segments.first().filter(|first| *first == "crate" || *first == "super")?;
    for segment in &path.segments {
        match segment.as_str() {
            "crate" => module.clear(),
            "super" => drop(module.pop()),
            name => module.push(name),
        }
    }
    Some(module)
}

/// The name of the layer of a module path.
fn layer_name<'a>(path: &[&'a str]) -> &'a str {
    path.first().copied().unwrap_or_default()
}

impl Layers {
    /// The modules of a crate's root, and the names that `use` and `type` give to their contents.
    fn read(root: &Outline) -> Self {
        let mut layers = Self(root.modules.iter().map(|layer| (layer.clone(), Vec::new())).collect());
        for path in &root.paths {
            let segments = path.segments.iter().map(String::as_str).skip_while(|segment| *segment == "crate");
            if let Some(index) = layers.index(layer_name(&Vec::from_iter(segments))) {
                layers.0[index].1.extend(path.name.clone());
            }
        }
        layers
    }

    /// The index of the layer that this name belongs to.
    fn index(&self, name: &str) -> Option<usize> {
        let layer = self.0.iter().position(|(layer, _)| layer == name);
        layer.or_else(|| self.0.iter().position(|(_, names)| names.iter().any(|known| known == name)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIB: &str = "//! Words.\n\n#![no_std]\n\nmod values;\n\npub mod kraft;\n\npub mod sim;\n\n\
        pub use values::{id, time};\nuse sim::{clock::Clock as Watch, queue::{self, Queue}};\npub type Engine = sim::Sim;\n";
    const SIM: &str = "impl<'a> Vote<'a> {\n    fn replay(&self) {}\n    fn count(&self) {}\n}\n";

    /// The findings in a crate that has this file, and whose last layer adds two methods to `Vote`.
    fn found(path: &str, text: &str) -> usize {
        let files = [
            ("core/a/src/lib.rs", LIB),
            ("core/a/src/values/vote.rs", "pub struct Vote;\n"),
            ("core/a/src/sim/mod.rs", SIM),
            ("core/b/src/lib.rs", "fn count() {}\n"),
            (path, text),
        ];
        let mut findings = Findings::default();
        check_crate(
            "core/a/src/",
            &files.map(|(path, text)| Source::new(path.into(), text.into()).unwrap()),
            &mut findings,
        );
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
    fn no_spelling_hides_a_later_layer() {
        for code in [
            "use crate::{id::{NodeId, Offset}, sim};",
            "use super::super::sim::Sim;",
            "use crate::sim as engine;",
            "use crate::Watch;",
            "use crate::queue;",
            "fn f(engine: crate::Engine) {}",
            "use crate as root;",
            "use crate::*;",
        ] {
            assert_eq!(found("core/a/src/kraft/vote.rs", code), 1, "{code}");
        }
    }

    #[test]
    fn a_method_that_a_later_layer_adds_is_not_called() {
        let found = |code| found("core/a/src/kraft/vote.rs", code);
        assert_eq!(found("impl Vote {\n    fn f(&self) { self.count(); }\n}\n"), 1);
        assert_eq!(found("fn f(state: &State) { state.vote.replay(); }\n"), 1);
        assert_eq!(found("fn f(votes: &Votes) { votes.count(); }\n"), 0);
        assert_eq!(found("impl Log {\n    fn replay(&self) {}\n    fn f(&self) { self.replay(); }\n}\n"), 0);
    }

    #[test]
    fn only_the_lists_of_the_model_name_an_activity() {
        let files = [
            ("web/logic/src/lib.rs", "mod model;\n\nmod activities;\n"),
            ("web/logic/src/model/activity/open.rs", "use crate::activities::lesson;\n"),
            ("web/logic/src/model/time.rs", "use crate::activities::lesson;\n"),
        ];
        let mut findings = Findings::default();
        check_crate(
            "web/logic/src/",
            &files.map(|(path, text)| Source::new(path.into(), text.into()).unwrap()),
            &mut findings,
        );
        assert_eq!(findings.0.len(), 1);
    }

    #[test]
    fn an_activity_may_not_name_a_screen() {
        let files = [
            ("web/src/lib.rs", "mod activities;\n\nmod screens;\n"),
            ("web/src/activities/open.rs", "use crate::screens::plan;\n"),
        ];
        let mut findings = Findings::default();
        check_crate(
            "web/src/",
            &files.map(|(path, text)| Source::new(path.into(), text.into()).unwrap()),
            &mut findings,
        );
        assert_eq!(findings.0.len(), 1);
    }

    #[test]
    fn tests_may_use_every_layer() {
        assert_eq!(found("core/a/src/values/id.rs", "#[cfg(test)]\nmod tests { use crate::sim::Sim; }\n"), 0);
    }
}
