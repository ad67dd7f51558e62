//! What the jobs of `cargo xtask test` share with their runner.
//!
//! A job uses [`sample`] to decide how much to test, and [`Prerequisite`] to see what this machine
//! can run. To report a skipped check or a browser's crash, it prints a line that begins with [`SKIPPED`] or [`FLAKY`],
//! and the runner repeats the line in its summary.
pub mod apt;
pub mod browsers;
pub mod parallel;
mod prerequisites;
mod programs;
mod sampling;

pub use prerequisites::Prerequisite;
pub use programs::{PYTHON, find_program, python_in};
pub use sampling::{SAMPLE_VAR, draw, fixed_sample, sample, sample_unless_ci};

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
/// The profile of the published page.
pub const WASM_RELEASE: &str = "wasm-release";
/// Keeps functions that need much stack from being inlined into that page. In a merged stack frame, the same code has different
/// offsets in each function, which compresses badly. Stable Cargo cannot set compiler flags per profile.
const SMALL_FRAMES: &str = "target.wasm32-unknown-unknown.rustflags=['-Cllvm-args=-inline-max-stacksize=16']";

/// Cargo's arguments to compile some of the page's binaries. They select both packages, so that the features of shared
/// dependencies are the same and nothing is compiled twice.
pub fn page_build_args<'a>(binaries: &[&'a str], profile: &'a str) -> Vec<&'a str> {
    let mut args = vec!["build", "--target", WASM_TARGET, "--profile", profile];
    if profile == WASM_RELEASE {
        args.extend(["--config", SMALL_FRAMES]);
    }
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
}
