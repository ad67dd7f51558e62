//! Parses `patches.txt` and matches its patches against the source.

use crate::shell;
use anyhow::{Context, Result, ensure};
use std::path::{Path, PathBuf};

/// The list of patches, which also documents their format.
const LIST: &str = "xtask/src/mutants/patches.txt";

/// A single source change that removes a rule.
#[derive(Debug)]
pub(super) struct Patch {
    /// A description of the rule that is removed.
    pub(super) name: String,
    /// The file, relative to the project root.
    pub(super) file: PathBuf,
    /// The original text, which must occur exactly once.
    pub(super) from: String,
    /// The replacement text.
    pub(super) to: String,
    /// The reason that no test catches this mutant, if that is expected.
    pub(super) survives: Option<String>,
}

/// Reads all patches. Errors include the line number in the list.
pub(super) fn all(root: &Path) -> Result<Vec<Patch>> {
    let files = shell::files_below(&root.join("core"));
    let inside = files.iter().filter_map(|file| file.strip_prefix(root).ok());
    let sources: Vec<&Path> = inside.filter(|file| file.iter().any(|part| part == "src")).collect();
    parse(&shell::read(&root.join(LIST))?, &sources, |file| shell::read(&root.join(file)))
}

fn parse(text: &str, sources: &[&Path], read: impl Fn(&Path) -> Result<String>) -> Result<Vec<Patch>> {
    let mut patches = Vec::<Patch>::new();
    let mut name = None;
    let mut file = PathBuf::new();
    let mut source = String::new();
    for (number, line) in (1..).zip(text.lines()) {
        let at = || format!("{LIST}:{number}");
        let said = line.trim_start();
        if said.is_empty() || said.starts_with('#') {
            continue;
        }
        if said == line {
            ensure!(name.is_none(), "{}: the previous name has no change below it", at());
            if line.ends_with(".rs") {
                file = only(sources, line).with_context(at)?;
                source = read(&file)?;
            } else {
                name = Some(line.to_string());
            }
        } else if let Some(reason) = said.strip_prefix("survives: ") {
            patches.last_mut().with_context(at)?.survives = Some(reason.into());
        } else {
            let name = name.take().with_context(|| format!("{}: this change has no name above it", at()))?;
            let from = without(said, "{+", "+}").replace("[-", "").replace("-]", "");
            let to = without(said, "[-", "-]").replace("{+", "").replace("+}", "");
            let found = source.matches(&from).count();
            ensure!(
                found == 1,
                "{}: `{from}` occurs {found} times in {}, but must occur once",
                at(),
                file.display()
            );
            ensure!(from != to, "{}: no change is marked: use [-removed text-] or {{+added text+}}", at());
            patches.push(Patch { name, file: file.clone(), from, to, survives: None });
        }
    }
    Ok(patches)
}

/// The only file whose path ends with `end`.
fn only(sources: &[&Path], end: &str) -> Result<PathBuf> {
    let found: Vec<&&Path> = sources.iter().filter(|file| file.ends_with(end)).collect();
    let name = Path::new(end).file_name();
    let alike = sources.iter().filter(|file| file.file_name() == name).map(|file| file.display().to_string());
    ensure!(
        found.len() == 1,
        "{} files in the core end in `{end}`, but exactly one must; files with that name: {}",
        found.len(),
        alike.collect::<Vec<_>>().join(", ")
    );
    Ok(found[0].to_path_buf())
}

/// Removes the text between these markers.
fn without(text: &str, open: &str, close: &str) -> String {
    let mut parts = text.split(open);
    let first = parts.next().unwrap_or_default().to_string();
    parts.fold(first, |kept, part| kept + part.split_once(close).map_or("", |(_, rest)| rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses a list against a fake core of three files that each contain `if a <= b {`.
    fn read(text: &str) -> Result<Vec<Patch>, String> {
        let sources = ["core/src/log.rs", "core/src/kraft/vote.rs", "core/src/raft/vote.rs"].map(Path::new);
        parse(text, &sources, |_| Ok("if a <= b {".into())).map_err(|error| format!("{error:#}"))
    }

    #[test]
    fn every_mutant_applies_to_the_source_and_has_a_unique_name() {
        let patches = all(&shell::root()).unwrap();
        let names: std::collections::BTreeSet<&String> = patches.iter().map(|patch| &patch.name).collect();
        assert_eq!(names.len(), patches.len());
    }

    #[test]
    fn a_patch_replaces_part_of_a_line() {
        let list = "raft/vote.rs\n\none\n    a [-<=-]{+==+} b\n    survives: so it is\ntwo\n    if {+!+}a\n";
        let [one, two] = &read(list).unwrap()[..] else { panic!("there are two") };
        assert_eq!(
            (&one.from[..], &one.to[..], one.survives.as_deref()),
            ("a <= b", "a == b", Some("so it is"))
        );
        assert_eq!((&two.from[..], &two.to[..], &two.file), ("if a", "if !a", &one.file));
    }

    #[test]
    fn errors_in_the_patch_list_name_their_line() {
        let wrong = |text: &str| read(text).unwrap_err().replace(LIST, "");
        assert!(wrong("vote.rs").starts_with(":1: 2 files in the core end in `vote.rs`"));
        assert!(
            wrong("\nstored/log.rs").ends_with("exactly one must; files with that name: core/src/log.rs")
        );
        assert!(
            wrong("log.rs\none\n  a [-<-] b").starts_with(":3: `a < b` occurs 0 times in core/src/log.rs")
        );
        assert!(wrong("log.rs\none\n  a <= b").starts_with(":3: no change is marked"));
        assert!(wrong("log.rs\n  a [-<=-] b").starts_with(":2: this change has no name"));
        assert!(wrong("log.rs\none\ntwo").starts_with(":3: the previous name has no change"));
    }
}
