//! `kraftscope check`: runs case files and shows mismatches. With `--bless`, it updates the expected output.

use crate::progress;
use kraftscope_core::scenario::parts::{COMPONENTS, SHOWS};
use kraftscope_core::scenario::{Report, ScenarioError, check};
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

/// The extension of case files found in a directory. A file given explicitly may have any extension.
const EXTENSION: &str = "txt";
/// The maximum directory depth to search, which also stops symlink loops.
const MAX_DEPTH: u32 = 16;

/// Runs case files and compares their output with the expected output
///
/// Prints any differences, followed by 'N passed, N failed'. The exit status is 1 if any file fails.
#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// Case files, or directories to search for *.txt files
    #[arg(required_unless_present = "commands")]
    paths: Vec<PathBuf>,
    /// Replaces the expected output in the files with the actual output
    #[arg(long)]
    bless: bool,
    /// Lists the commands available in case files; see docs/scenario-language.md
    #[arg(long)]
    commands: bool,
}

/// Returns whether every file passed.
pub(crate) fn command(options: &Options) -> Result<bool, String> {
    if options.commands {
        print_commands();
        return Ok(true);
    }
    let mut files = Vec::new();
    for path in &options.paths {
        if path.is_dir() { collect(path, MAX_DEPTH, &mut files)? } else { files.push(path.clone()) }
    }
    if files.is_empty() {
        return Err(format!("no *.{EXTENSION} files found in the given paths"));
    }
    let failed =
        progress::track("checking files", files.iter()).filter(|file| !run(file, options.bless)).count();
    outln!("{} passed, {failed} failed", files.len() - failed);
    Ok(failed == 0)
}

/// Prints every command of every component, in the order of the reference.
fn print_commands() {
    outln!("cluster");
    for verb in SHOWS {
        outln!("  show {}\n      {}", verb.usage, verb.about);
    }
    for component in COMPONENTS {
        outln!("{}: {}", component.name, component.about);
        for verb in component.verbs {
            outln!("  {}\n      {}", verb.usage, verb.about);
        }
    }
}

fn collect(folder: &Path, depth: u32, files: &mut Vec<PathBuf>) -> Result<(), String> {
    let wrong = |error: std::io::Error| format!("{}: {error}", folder.display());
    let entries: Result<Vec<_>, _> = fs::read_dir(folder).map_err(wrong)?.collect();
    let mut entries: Vec<PathBuf> = entries.map_err(wrong)?.into_iter().map(|entry| entry.path()).collect();
    entries.sort();
    for entry in entries {
        if entry.is_dir() && depth > 0 {
            collect(&entry, depth - 1, files)?;
        } else if entry.extension().is_some_and(|ending| ending == EXTENSION) {
            files.push(entry);
        }
    }
    Ok(())
}

/// Checks one file and reports any problems. Returns whether it passed or was blessed.
fn run(file: &Path, bless: bool) -> bool {
    let name = file.display();
    progress::detail(name.to_string());
    let text = match crate::arguments::read(file) {
        Ok(text) => text,
        Err(error) => {
            outln!("{error}");
            return false;
        }
    };
    match guarded(&text) {
        Ok(report) if report.passed() => true,
        Ok(report) if bless => match fs::write(file, report.blessed(&text)) {
            Ok(()) => {
                outln!("{name}: blessed");
                true
            }
            Err(error) => {
                outln!("{name}: {error}");
                false
            }
        },
        Ok(report) => {
            let title = if report.title.is_empty() { String::new() } else { format!(": {}", report.title) };
            outln!("--- {name}{title}\n+++ actual output\n{}", report.diff(&text));
            false
        }
        Err(ScenarioError { line: 0, message }) => {
            outln!("{name}: {message}");
            false
        }
        Err(ScenarioError { line, message }) => {
            outln!("{name}:{line}: {message}");
            false
        }
    }
}

/// Catches panics. A case that drives a component into an invalid state may trip an assertion in the core; that fails
/// this file only, and the remaining files are still checked.
fn guarded(text: &str) -> Result<Report, ScenarioError> {
    let hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(|_| {}));
    let result = catch_unwind(AssertUnwindSafe(|| check(text)));
    std::panic::set_hook(hook);
    result.unwrap_or_else(|panic| {
        let panic_message = panic.downcast_ref::<String>().cloned();
        let panic_message = panic_message
            .or_else(|| panic.downcast_ref::<&str>().map(ToString::to_string))
            .unwrap_or_default();
        Err(ScenarioError { line: 0, message: format!("the simulator hit an assertion: {panic_message}") })
    })
}
