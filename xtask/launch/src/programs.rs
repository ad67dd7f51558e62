//! Finds installed programs on Linux, macOS and Windows.
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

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

fn find_in(paths: &OsStr, program: &str, suffixes: &[&str]) -> Option<PathBuf> {
    std::env::split_paths(paths).find_map(|folder| {
        suffixes.iter().map(|suffix| folder.join(format!("{program}{suffix}"))).find(|file| file.is_file())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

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
