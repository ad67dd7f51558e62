//! Finds installed programs on Linux, macOS and Windows, and their versions.
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// On Windows, `python3` is often only a shortcut to the Microsoft Store.
pub const PYTHON: &str = if cfg!(windows) { "python" } else { "python3" };

/// On Windows, `npm` and `mvn` are batch files. The files without a suffix beside them are shell scripts, which cannot
/// start there.
const WINDOWS_SUFFIXES: &[&str] = &[".exe", ".cmd", ".bat"];

/// Finds `program` on PATH.
pub fn find_program(program: &str) -> Option<PathBuf> {
    let suffixes = if cfg!(windows) { WINDOWS_SUFFIXES } else { &[""] };
    find_in(&std::env::var_os("PATH")?, program, suffixes)
}

/// The interpreter of the Python virtual environment in `folder`.
pub fn python_in(folder: &Path) -> PathBuf {
    folder.join(if cfg!(windows) { "Scripts/python.exe" } else { "bin/python" })
}

/// Finds `program` on PATH, or says that it is missing.
pub(crate) fn require_program(program: &str) -> Result<PathBuf, String> {
    find_program(program).ok_or_else(|| format!("`{program}` was not found"))
}

/// What a program prints on both streams. It is an error if it fails.
pub(crate) fn output(program: &Path, args: &[&str]) -> Result<String, String> {
    let name = program.display();
    let output = Command::new(program).args(args).stdin(Stdio::null()).output();
    let output = output.map_err(|error| format!("cannot start {name}: {error}"))?;
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    if output.status.success() {
        return Ok(text);
    }
    Err(format!("{name} failed: {}", text.trim().lines().last().unwrap_or("it printed nothing")))
}

/// Checks that the version that a program prints for `flag` is at least `minimum`, and returns its first number.
pub(crate) fn require_version(program: &Path, flag: &str, minimum: &str) -> Result<u32, String> {
    let name = program.display();
    let text = output(program, &[flag])?;
    let version = version_in(&text).ok_or_else(|| format!("`{name} {flag}` printed no version"))?;
    if numbers(version) < numbers(minimum) {
        return Err(format!("{name} is version {version}, but {minimum} or later is needed"));
    }
    Ok(numbers(version).first().copied().unwrap_or_default())
}

/// The first word that begins with a number.
fn version_in(text: &str) -> Option<&str> {
    let mut words = text.split_whitespace().map(|word| word.trim_matches(['v', '"']));
    words.find(|word| word.starts_with(|first: char| first.is_ascii_digit()))
}

fn numbers(version: &str) -> Vec<u32> {
    version.split(|it: char| !it.is_ascii_digit()).map_while(|number| number.parse().ok()).collect()
}

fn find_in(paths: &OsStr, program: &str, suffixes: &[&str]) -> Option<PathBuf> {
    std::env::split_paths(paths).find_map(|folder| {
        suffixes.iter().map(|suffix| folder.join(format!("{program}{suffix}"))).find(|file| file.is_file())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_read_as_their_programs_print_them() {
        for (text, expected) in [
            ("v12.22.9\n", &[12, 22, 9][..]),
            ("openjdk version \"1.8.0_392\"\nOpenJDK 64-Bit Server VM", &[1, 8, 0, 392]),
            ("Picked up JAVA_TOOL_OPTIONS: -Xmx2g\nopenjdk version \"21\" 2023-09-19", &[21]),
            ("Mozilla Firefox 128.5.0esr", &[128, 5, 0]),
            ("Chromium 120.0.6099.224 built on Debian 11.8", &[120, 0, 6099, 224]),
        ] {
            assert_eq!(numbers(version_in(text).unwrap()), expected, "{text}");
        }
    }

    #[test]
    fn an_old_program_is_named_with_both_versions() {
        let cargo = Path::new(env!("CARGO"));
        assert_eq!(require_version(cargo, "--version", "1.9"), Ok(1));
        let error = require_version(cargo, "--version", "1.1000").unwrap_err();
        assert!(error.contains(" is version 1.") && error.ends_with("1.1000 or later is needed"), "{error}");
    }

    #[test]
    fn windows_gets_the_batch_file_and_other_systems_the_shell_script() {
        let folder = std::env::temp_dir().join(format!("kraftscope-programs-{}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        std::fs::write(folder.join("npm"), "").unwrap();
        std::fs::write(folder.join("npm.cmd"), "").unwrap();
        assert_eq!(find_in(folder.as_os_str(), "npm", WINDOWS_SUFFIXES), Some(folder.join("npm.cmd")));
        assert_eq!(find_in(folder.as_os_str(), "npm", &[""]), Some(folder.join("npm")));
        assert_eq!(find_in(folder.as_os_str(), "mvn", WINDOWS_SUFFIXES), None);
        std::fs::remove_dir_all(folder).unwrap();
    }
}
