//! What the jobs of `cargo xtask test` share with their runner.
//!
//! A job uses [`is_full`] and [`sample`] to decide how much to test. To report a skipped check or a flaky case, it
//! prints a line that begins with [`SKIPPED`] or [`FLAKY`], and the runner repeats the line in its summary.
mod programs;

pub use programs::{find_program, python_in};

use std::ffi::OsStr;

/// The prefix of a line that names a skipped check and the reason.
pub const SKIPPED: &str = "skipped: ";
/// The prefix of a line that names a case that failed and then passed its retries.
pub const FLAKY: &str = "flaky: ";

/// The environment variable that `--full` sets.
pub const FULL_VAR: &str = "KRAFTSCOPE_FULL";

/// Whether long sweeps run in full. CI implies it.
pub fn is_full() -> bool {
    is_ci() || is_on(std::env::var_os(FULL_VAR).as_deref())
}

/// All items of a sweep in a full run, and otherwise `count` of them, evenly spaced and starting with the first.
pub fn sample<T>(items: impl IntoIterator<Item = T>, count: usize) -> Vec<T> {
    let items: Vec<T> = items.into_iter().collect();
    if is_full() { items } else { evenly_spaced(items, count) }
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
