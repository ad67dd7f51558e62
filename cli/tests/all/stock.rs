//! Runs the pytest and JUnit examples as a user would. Each must pass with `acks=all`, and must fail with `acks=1`,
//! which loses acknowledged records when the leader crashes.
//!
//! `cargo xtask clients` installs their dependencies.

#[allow(dead_code, reason = "the tests of the live crate use the rest")]
#[path = "../../../operator/live/tests/all/stock/program.rs"]
mod program;

use program::Running;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};
use test_support::Prerequisite;

/// Maven can be slow on a busy machine.
const PATIENCE: Duration = Duration::from_secs(300);

/// Copies an example, so that running it leaves nothing in the source tree.
fn copy_example(name: &str) -> PathBuf {
    fn copy(from: &Path, to: &Path) {
        fs::create_dir_all(to).expect("the folder can be created");
        for entry in fs::read_dir(from).expect("the example exists").flatten() {
            if !entry.path().is_dir() {
                fs::copy(entry.path(), to.join(entry.file_name())).expect("the file can be copied");
            } else if entry.file_name() != "target" {
                copy(&entry.path(), &to.join(entry.file_name()));
            }
        }
    }
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("example-{name}"));
    // It does not exist on the first run.
    let _ = fs::remove_dir_all(&folder);
    copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples").join(name), &folder);
    folder
}

/// Runs an example with each `acks`. `passed` is the test runner's summary for one successful test.
fn passes_only_with_acks_all(name: &str, passed: &str, runner: impl Fn() -> Command) {
    let folder = copy_example(name);
    for (acks, should_pass, expected) in
        [("all", true, passed), ("1", false, "expectation 'lost = 0' failed")]
    {
        let mut command = runner();
        command.current_dir(&folder).env("KRAFTSCOPE", env!("CARGO_BIN_EXE_kraftscope")).env("ACKS", acks);
        let running = Running::start(command, &format!("{name}-{acks}"));
        let deadline = Instant::now() + PATIENCE;
        let lines: Vec<String> = std::iter::from_fn(|| running.line(deadline)).collect();
        let output = format!("{}\n{}", lines.join("\n"), running.errors());
        assert_eq!(running.end(PATIENCE).success(), should_pass, "acks={acks}:\n{output}");
        assert!(output.contains(expected), "acks={acks}:\n{output}");
    }
}

#[test]
fn interop_the_pytest_example_passes_with_acks_all_and_finds_the_loss_with_acks_1() {
    let Some(installed) = program::fetched("pytest", Prerequisite::PYTHON) else { return };
    passes_only_with_acks_all("pytest", "1 passed", || {
        program::with(Command::new(test_support::python_in(&installed)), ["-m", "pytest"])
    });
}

#[test]
fn interop_the_junit_example_passes_with_acks_all_and_finds_the_loss_with_acks_1() {
    let Some(installed) = program::fetched("junit", Prerequisite::JAVA) else { return };
    let maven = test_support::find_program("mvn").expect("Maven installed the dependencies");
    let repository = format!("-Dmaven.repo.local={}", installed.join("repository").display());
    passes_only_with_acks_all("junit", "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0", || {
        program::with(Command::new(&maven), ["--batch-mode", "--offline", &repository, "test"])
    });
}
