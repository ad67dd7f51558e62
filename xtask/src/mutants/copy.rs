//! The copy of the project that contains the mutants, and its builds.

use super::instrument::instrument;
use super::patch::Patch;
use super::program::Program;
use crate::shell;
use crate::tidy::source::Source;
use anyhow::{Context, Result, ensure};
use std::path::{Path, PathBuf};

#[derive(Debug)]
pub(super) struct WorkingCopy {
    tree: PathBuf,
    target: PathBuf,
}

impl WorkingCopy {
    /// Brings the copy up to date. Unchanged files keep their timestamps, so that Cargo reuses the last run's build.
    pub(super) fn new(patches: &[Patch]) -> Result<Self> {
        let home = shell::target_dir()?.join("mutants");
        let tree = home.join("tree");
        let root = shell::root();
        let list = ["ls-files", "--cached", "--others", "--exclude-standard"];
        let list = shell::output(shell::command("git").args(list))?;
        let files: Vec<&str> = list.lines().filter(|file| root.join(file).is_file()).collect();
        let mut sources = Vec::new();
        for &file in files.iter().filter(|file| file.starts_with("core/") && file.ends_with(".rs")) {
            sources.push(Source::new(file.into(), shell::read(&root.join(file))?)?);
        }
        let mut instrumented = instrument(&sources, patches)?;
        for copy in shell::files_below(&tree) {
            if !root.join(copy.strip_prefix(&tree)?).is_file() {
                std::fs::remove_file(&copy).with_context(|| format!("cannot remove {}", copy.display()))?;
            }
        }
        for file in files {
            let bytes = match instrumented.remove(file) {
                Some(text) => text.into_bytes(),
                None => shell::read_bytes(&root.join(file))?,
            };
            if !std::fs::read(tree.join(file)).is_ok_and(|old| old == bytes) {
                shell::write(&tree.join(file), bytes)?;
            }
        }
        Ok(Self { tree, target: home.join("target") })
    }

    /// Runs Cargo with these arguments, without a timeout, and returns the programs that it built.
    pub(super) fn build(&self, arguments: &str) -> Result<Vec<Program>> {
        let mut cargo = shell::cargo();
        cargo.args(arguments.split(' ')).args(["--quiet", "--message-format=json-render-diagnostics"]);
        cargo.current_dir(&self.tree).env("CARGO_TARGET_DIR", &self.target);
        let messages = shell::output(&mut cargo).with_context(|| {
            format!("the source with the mutants does not compile in {}", self.tree.display())
        })?;
        let programs: Vec<Program> = messages.lines().filter_map(built_program).collect();
        ensure!(!programs.is_empty(), "`cargo {arguments}` built no program");
        Ok(programs)
    }
}

/// The program that one of Cargo's JSON messages reports, if any.
fn built_program(message: &str) -> Option<Program> {
    let message: serde_json::Value = serde_json::from_str(message).ok()?;
    let folder = Path::new(message["manifest_path"].as_str()?).parent()?;
    Some(Program { path: message["executable"].as_str()?.into(), folder: folder.into() })
}
