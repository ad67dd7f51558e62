//! Installs Debian packages: directly as root, and with sudo only if the user agrees.
use crate::find_program;
use std::io::IsTerminal;
use std::process::{Command, Stdio};

/// `yes` or `no` answers the question in advance.
const SUDO_VAR: &str = "KRAFTSCOPE_SUDO";

/// Installs each group of packages, so that one that the distribution lacks does not stop the others. Returns false
/// without packages, apt-get or permission; otherwise the caller checks what is installed afterwards.
pub(crate) fn install(groups: &[&[&str]]) -> bool {
    let names = groups.concat().join(" ");
    if names.is_empty() || find_program("apt-get").is_none() || !(is_root() || may_use_sudo(&names)) {
        return false;
    }
    eprintln!("installing {names} with apt-get");
    run(&["update"]);
    for group in groups.iter().filter(|group| !group.is_empty()) {
        run(&[&["install", "-y", "--no-install-recommends"], *group].concat());
    }
    true
}

/// Refreshes the package lists, if that is permitted without a question.
pub fn update() {
    if is_root() || preset_answer() == Some(true) {
        run(&["update"]);
    }
}

/// Whether this process runs as root.
pub fn is_root() -> bool {
    Command::new("id").arg("-u").output().is_ok_and(|output| output.stdout.trim_ascii() == b"0")
}

fn may_use_sudo(names: &str) -> bool {
    find_program("sudo").is_some() && preset_answer().unwrap_or_else(|| ask(names))
}

fn preset_answer() -> Option<bool> {
    std::env::var(SUDO_VAR).ok().map(|answer| is_yes(&answer))
}

fn ask(names: &str) -> bool {
    if !std::io::stdin().is_terminal() || !std::io::stderr().is_terminal() {
        eprintln!("note: set {SUDO_VAR}=yes to let this command run `sudo apt-get install {names}`");
        return false;
    }
    eprint!("Some programs are missing. Run `sudo apt-get install {names}`? [y/N] ");
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer).is_ok() && is_yes(&answer)
}

fn is_yes(answer: &str) -> bool {
    ["y", "yes"].contains(&answer.trim().to_lowercase().as_str())
}

fn run(words: &[&str]) {
    let mut command = Command::new(if is_root() { "env" } else { "sudo" });
    command.args(["DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "-o", "Dpkg::Use-Pty=0"]).args(words);
    // A new machine may still be installing its own updates.
    command.args(["-o", "DPkg::Lock::Timeout=300", "-o", "Acquire::Retries=3"]);
    // Hide the long list of unpacked packages.
    let status = command.stdin(Stdio::null()).stdout(Stdio::null()).status();
    if !status.is_ok_and(|status| status.success()) {
        eprintln!("warning: `apt-get {}` failed", words.join(" "));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_clear_yes_permits_sudo() {
        assert_eq!(["y\n", "Yes\r\n"].map(is_yes), [true; 2]);
        assert_eq!(["", "\n", "no\n", "why?\n"].map(is_yes), [false; 4]);
    }
}
