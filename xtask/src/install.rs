//! Puts Debian and npm packages into the target directory.
use crate::shell::{self, find_program};
use anyhow::{Context, Result};
use launch::Prerequisite;
use std::path::PathBuf;
use std::process::Command;
use std::sync::Mutex;

/// Unpacks Debian packages into a folder of the target directory, and returns the root of their files. Unlike an
/// installation, this starts no system service.
///
/// # Errors
/// Fails without apt-get or network access.
pub fn unpack(folder: &str, names: &[&str]) -> Result<PathBuf> {
    let folder = shell::target_dir()?.join(folder);
    let root = folder.join("root");
    if root.is_dir() {
        return Ok(root);
    }
    Prerequisite::APT.check().map_err(anyhow::Error::msg)?;
    launch::apt::update();
    let archives = folder.join("archives");
    std::fs::create_dir_all(&archives).with_context(|| format!("cannot create {}", archives.display()))?;
    let mut download = Command::new("apt-get");
    download.args(["-o", "Acquire::Retries=3", "download"]).args(names).current_dir(&archives);
    shell::output(&mut download)?;
    let partial = folder.join("partial");
    for archive in shell::files_below(&archives) {
        shell::output(Command::new("dpkg-deb").arg("--extract").arg(archive).arg(&partial))?;
    }
    std::fs::rename(&partial, &root).with_context(|| format!("cannot create {}", root.display()))?;
    Ok(root)
}

/// The path of a file in an npm package, which is first installed in a folder of the target directory if necessary.
///
/// # Errors
/// Fails if the package is missing and cannot be installed.
pub fn npm(folder: &str, package: &str, file: &str) -> Result<PathBuf> {
    // Browser cases run in parallel.
    static NPM: Mutex<()> = Mutex::new(());
    let _alone = NPM.lock();
    let folder = shell::target_dir()?.join(folder);
    let file = folder.join("node_modules").join(file);
    if !file.is_file() {
        Prerequisite::NODE.check().map_err(anyhow::Error::msg)?;
        let npm = find_program("npm").context("`npm` was not found: install Node.js")?;
        std::fs::create_dir_all(&folder).with_context(|| format!("cannot create {}", folder.display()))?;
        let mut install = shell::command(&npm.to_string_lossy());
        install.arg("install").arg("--prefix").arg(&folder).args([package, "--no-audit", "--no-fund"]);
        install.args(fail_fast(&["--fetch-retries=0", "--fetch-timeout=30000"]));
        shell::output(&mut install)?;
    }
    Ok(file)
}

/// The flags that make an installer give up early without a network. CI gets none: there a failed download fails the run,
/// so the installer keeps its own retries and timeouts.
pub fn fail_fast<'a>(flags: &'a [&'a str]) -> &'a [&'a str] {
    if launch::is_ci() { &[] } else { flags }
}
