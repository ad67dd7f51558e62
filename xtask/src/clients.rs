//! `cargo xtask clients`: installs the Kafka clients that tests run against a simulated cluster.
//!
//! kcat comes from its Debian package. kafka-python and Kafka's Java client and tools are installed in
//! `target/clients`, at the versions pinned in `operator/live/tests/programs`. So are the dependencies of the pytest and JUnit
//! examples in `examples`. A client that cannot be installed is an error in CI; elsewhere its tests are skipped.
use crate::shell::{self, find_program};
use anyhow::{Context, Result};
use launch::{PYTHON, Prerequisite};
use std::path::Path;
use std::process::Command;
use xtask::install::fail_fast;

/// A client's name and its install function.
type Client = (&'static str, fn(&Path) -> Result<()>);

const CLIENTS: [Client; 5] = [
    ("kcat", kcat),
    ("kafka-python", kafka_python),
    ("Kafka's Java client and tools", java),
    ("pytest", pytest),
    ("JUnit", junit),
];

pub(crate) fn run() -> Result<()> {
    let folder = shell::target_dir()?.join("clients");
    for (name, fetch) in CLIENTS {
        match fetch(&folder) {
            Ok(()) => println!("clients: {name}: ready"),
            Err(why) => launch::skip(name, &format!("{why:#}")).map_err(anyhow::Error::msg)?,
        }
    }
    Ok(())
}

fn kcat(_: &Path) -> Result<()> {
    match Prerequisite::install(&[Prerequisite::KCAT]).pop() {
        Some((_, why)) => Err(anyhow::Error::msg(why)),
        None => Ok(()),
    }
}

fn kafka_python(folder: &Path) -> Result<()> {
    virtual_environment(&folder.join("python"), "operator/live/tests/programs/requirements.txt")
}

fn pytest(folder: &Path) -> Result<()> {
    virtual_environment(&folder.join("pytest"), "examples/pytest/requirements.txt")
}

fn virtual_environment(folder: &Path, wanted: &str) -> Result<()> {
    once(folder, wanted, || {
        Prerequisite::PYTHON.check().map_err(anyhow::Error::msg)?;
        let python = find_program(PYTHON).context("Python was not found")?;
        let python = python.to_string_lossy();
        shell::output(shell::command(&python).args(["-m", "venv"]).arg(folder))?;
        let mut install = shell::command(&launch::python_in(folder).to_string_lossy());
        install.args(["-m", "pip", "install", "--quiet", "--disable-pip-version-check", "-r", wanted]);
        install.args(fail_fast(&["--retries", "1"]));
        shell::output(&mut install).map(drop)
    })
}

fn java(folder: &Path) -> Result<()> {
    let wanted = "operator/live/tests/programs/pom.xml";
    let folder = folder.join("java");
    once(&folder, wanted, || {
        let mut copy = maven()?;
        copy.args(["--file", wanted, "dependency:copy-dependencies"]);
        copy.arg(format!("-DoutputDirectory={}", folder.display()));
        shell::output(&mut copy).map(drop)
    })
}

/// Fills a Maven repository with everything that the example needs, so that the tests can run it offline.
fn junit(folder: &Path) -> Result<()> {
    let example = shell::root().join("examples/junit");
    let folder = folder.join("junit");
    once(&folder, "examples/junit/pom.xml", || {
        let copy = folder.join("example");
        for file in shell::files_below(&example) {
            shell::write(&copy.join(file.strip_prefix(&example)?), shell::read(&file)?)?;
        }
        // Maven downloads JUnit's launcher only when it runs tests, so run those with a tag that no test has.
        let mut test = maven()?;
        test.arg(format!("-Dmaven.repo.local={}", folder.join("repository").display()));
        shell::output(test.args(["-Dgroups=untagged", "test"]).current_dir(copy)).map(drop)
    })
}

fn maven() -> Result<Command> {
    Prerequisite::JAVA.check().map_err(anyhow::Error::msg)?;
    let program = find_program("mvn").context("`mvn` was not found")?;
    let mut maven = shell::command(&program.to_string_lossy());
    maven.args(["--batch-mode", "--quiet"]);
    maven.args(fail_fast(&[
        "-Daether.connector.connectTimeout=10000",
        "-Daether.connector.requestTimeout=60000",
    ]));
    Ok(maven)
}

/// Populates a directory, unless it was already populated from an identical requirements file.
fn once(folder: &Path, wanted: &str, fill: impl FnOnce() -> Result<()>) -> Result<()> {
    let list = shell::read(&shell::root().join(wanted))?;
    let done = folder.join("filled-for");
    if shell::read(&done).is_ok_and(|before| before == list) {
        return Ok(());
    }
    if folder.is_dir() {
        std::fs::remove_dir_all(folder).with_context(|| format!("cannot remove {}", folder.display()))?;
    }
    fill()?;
    shell::write(&done, list)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_is_populated_once_per_requirements_file() {
        let folder = std::env::temp_dir().join(format!("kraftscope-clients-{}", std::process::id()));
        let mut filled = 0;
        for wanted in ["Cargo.toml", "Cargo.toml", "clippy.toml"] {
            let fill = || {
                filled += 1;
                Ok(())
            };
            once(&folder, wanted, fill).expect("it is filled");
        }
        assert_eq!(filled, 2);
        let failed = once(&folder, "Cargo.toml", || anyhow::bail!("no network"));
        assert!(failed.is_err() && !folder.join("filled-for").is_file());
        std::fs::remove_dir_all(&folder).unwrap_or_default();
    }
}
