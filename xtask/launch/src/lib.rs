//! What the jobs of `cargo xtask test` share with their runner.
//!
//! A job uses [`sample`] and [`sample_seeds`] to decide how much to test, and [`Prerequisite`] to see what this machine
//! can run. To report a skipped check or a browser's crash, it prints a line that begins with [`SKIPPED`] or [`FLAKY`],
//! and the runner repeats the line in its summary.
pub mod apt;
pub mod browsers;
mod prerequisites;
mod programs;

pub use prerequisites::Prerequisite;
pub use programs::{PYTHON, find_program, python_in};

use std::ffi::OsStr;

/// The prefix of a line that names a skipped check and the reason.
pub const SKIPPED: &str = "skipped: ";
/// The prefix of a line that names a case that passed after its browser had crashed.
pub const FLAKY: &str = "flaky: ";

/// The environment variable that `--full` sets.
pub const FULL_VAR: &str = "KRAFTSCOPE_FULL";

/// The page's compilation target.
pub const WASM_TARGET: &str = "wasm32-unknown-unknown";
/// The packages of the page and its worker. Each has a binary of the same name.
pub const PAGE_PACKAGES: [&str; 2] = ["kraftscope-web", "kraftscope-worker"];

/// Cargo's arguments to compile some of the page's binaries. They select both packages, so that the features of shared
/// dependencies are the same and nothing is compiled twice.
pub fn page_build_args<'a>(binaries: &[&'a str], profile: &'a str) -> Vec<&'a str> {
    let mut args = vec!["build", "--target", WASM_TARGET, "--profile", profile];
    args.extend(PAGE_PACKAGES.into_iter().flat_map(|package| ["--package", package]));
    args.extend(binaries.iter().flat_map(|binary| ["--bin", binary]));
    args
}

/// Whether this run has `--full`, and samples nothing.
pub fn is_full() -> bool {
    is_on(std::env::var_os(FULL_VAR).as_deref())
}

/// Whether this is a default run: neither a full one nor CI.
pub fn is_quick() -> bool {
    !is_full() && !is_ci()
}

/// `count` items of a sweep in a default run, evenly spaced and starting with the first. Other runs get all of them.
pub fn sample<T>(items: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let items: Vec<T> = items.into_iter().collect();
    if is_quick() { evenly_spaced(items, count) } else { items }
}

/// Like [`sample`], for random inputs. CI gets twice as many as a default run, and only a full run gets all.
pub fn sample_seeds<T>(seeds: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let seeds: Vec<T> = seeds.into_iter().collect();
    let count = if is_ci() { 2 * count } else { count };
    if is_full() { seeds } else { evenly_spaced(seeds, count) }
}

fn evenly_spaced<T>(items: Vec<T>, count: usize) -> Vec<T> {
    let total = items.len();
    let picked = items.into_iter().enumerate().filter(|(index, _)| index * count % total < count);
    picked.map(|(_, item)| item).collect()
}

/// Whether this is a CI run, in which no check may be skipped.
pub fn is_ci() -> bool {
    is_on(std::env::var_os("CI").as_deref())
}

fn is_on(value: Option<&OsStr>) -> bool {
    value.is_some_and(|value| !["", "0", "false"].iter().any(|off| value.eq_ignore_ascii_case(off)))
}

/// Reports that `check` cannot run because a program is missing.
///
/// # Errors
/// Fails in CI, where nothing may be skipped.
pub fn skip(check: &str, reason: &str) -> Result<(), String> {
    println!("{}", skip_line(is_ci(), check, reason)?);
    Ok(())
}

fn skip_line(is_ci: bool, check: &str, reason: &str) -> Result<String, String> {
    if is_ci {
        return Err(format!("cannot run {check}, and CI=true or --strict allows no skipping: {reason}"));
    }
    // The summary repeats only one line, and an installer's error may span several.
    Ok(format!("{SKIPPED}{check}: {}", reason.split_whitespace().collect::<Vec<_>>().join(" ")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_program_is_an_error_in_ci_and_one_line_elsewhere() {
        let reason = "npm failed:\n  no network\n";
        assert_eq!(skip_line(false, "tsc", reason).unwrap(), "skipped: tsc: npm failed: no network");
        let error = skip_line(true, "tsc", reason).unwrap_err();
        assert!(error.starts_with("cannot run tsc") && error.ends_with(reason), "{error}");
    }

    #[test]
    fn ci_is_on_unless_the_variable_is_unset_or_turns_it_off() {
        let is_set = |value: &str| is_on(Some(OsStr::new(value)));
        assert_eq!(["true", "True", "1", "woodpecker"].map(is_set), [true; 4]);
        assert_eq!(["", "0", "false", "FALSE"].map(is_set), [false; 4]);
        assert!(!is_on(None));
    }

    #[test]
    fn a_sample_is_spread_over_the_sweep_and_never_exceeds_it() {
        assert_eq!(evenly_spaced((1..=31).collect(), 3), [1, 12, 22]);
        assert_eq!(evenly_spaced((1..=20).collect(), 1), [1]);
        assert_eq!(evenly_spaced(vec![1, 2], 5), [1, 2]);
        assert_eq!(evenly_spaced(Vec::<u8>::new(), 5), []);
    }
}
