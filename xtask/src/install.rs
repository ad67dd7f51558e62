//! Installs Debian packages, if the system permits it, and npm packages.
use crate::shell::{self, find_program};
use anyhow::{Context, Result, ensure};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Mutex;

/// Only one apt-get can run at a time.
static APT: Mutex<()> = Mutex::new(());

/// Installs packages with apt-get.
///
/// # Errors
/// Fails without apt-get, root privileges or network access.
pub fn install(names: &[&str]) -> Result<()> {
    ensure!(find_program("apt-get").is_some(), "apt-get is not available on this machine");
    ensure!(is_root() || has_free_sudo(), "installing packages requires root privileges");
    let _alone = APT.lock();
    eprintln!("installing {} with apt-get", names.join(", "));
    apt(&["update"])?;
    apt(&[&["install", "-y", "--no-install-recommends"], names].concat())
}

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
    ensure!(find_program("apt-get").is_some(), "apt-get is not available on this machine");
    let _alone = APT.lock();
    if is_root() || has_free_sudo() {
        apt(&["update"])?;
    }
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

fn apt(words: &[&str]) -> Result<()> {
    let mut command = if is_root() { shell::command("apt-get") } else { shell::command("sudo") };
    if !is_root() {
        command.args(["-n", "DEBIAN_FRONTEND=noninteractive", "apt-get"]);
    }
    command.env("DEBIAN_FRONTEND", "noninteractive").arg("-qq").args(["-o", "Dpkg::Use-Pty=0"]).args(words);
    // A new machine may still be installing its own updates.
    command.args(["-o", "DPkg::Lock::Timeout=300", "-o", "Acquire::Retries=3"]);
    // Hide the long list of unpacked packages.
    shell::run(command.stdin(Stdio::null()).stdout(Stdio::null()))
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

/// Whether this process runs as root.
pub fn is_root() -> bool {
    Command::new("id").arg("-u").output().is_ok_and(|output| output.stdout.trim_ascii() == b"0")
}

fn has_free_sudo() -> bool {
    let mut sudo = Command::new("sudo");
    sudo.args(["-n", "true"]).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    sudo.status().is_ok_and(|status| status.success())
}
