//! Helpers shared by the commands: subprocesses and files.
use anyhow::{Context, Result, bail};
pub use launch::find_program;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};
use std::process::Command;

/// The project root.
pub fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("xtask is directly below the project root")
        .to_path_buf()
}

/// What Cargo knows about the workspace's own packages.
pub fn metadata() -> Result<serde_json::Value> {
    let text = output(cargo().args(["metadata", "--no-deps", "--format-version", "1"]))?;
    serde_json::from_str(&text).context("cargo metadata printed invalid JSON")
}

/// Cargo's target directory, respecting the environment and configuration files.
pub fn target_dir() -> Result<PathBuf> {
    let metadata = metadata()?;
    let folder =
        metadata["target_directory"].as_str().context("cargo metadata reported no target directory")?;
    Ok(PathBuf::from(folder))
}

/// A command for the current Cargo, run in the project root.
pub fn cargo() -> Command {
    command(&std::env::var("CARGO").unwrap_or_else(|_| "cargo".into()))
}

/// A command for a program, run in the project root.
pub fn command(program: &str) -> Command {
    let mut command = Command::new(program);
    command.current_dir(root());
    command
}

/// Runs a program with inherited output. A non-zero exit code is an error.
pub fn run(command: &mut Command) -> Result<()> {
    let shown = shown(command);
    let status = command.status().with_context(|| format!("cannot start `{shown}`"))?;
    if !status.success() {
        bail!("`{shown}` failed ({status})");
    }
    Ok(())
}

/// Runs a program and returns its standard output. On failure, the error includes its standard error.
pub fn output(command: &mut Command) -> Result<String> {
    let shown = shown(command);
    let output = command.output().with_context(|| format!("cannot start `{shown}`"))?;
    if !output.status.success() {
        // Maven and `python -m venv` print their errors on standard output.
        let error = if output.stderr.trim_ascii().is_empty() { &output.stdout } else { &output.stderr };
        bail!("`{shown}` failed ({}): {}", output.status, String::from_utf8_lossy(error).trim());
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Formats the elapsed time in seconds.
pub fn seconds(since: std::time::Instant) -> String {
    format!("{:.1} s", since.elapsed().as_secs_f64())
}

/// Reads a text file, with LF line endings however it was saved. Browsers remove CRs from an inline script before they
/// check its hash, so the bundler must never see one. The error includes the path.
pub fn read(path: &Path) -> Result<String> {
    let text = std::fs::read_to_string(path).with_context(|| format!("cannot read {}", path.display()))?;
    Ok(text.replace("\r\n", "\n"))
}

/// Reads a file. The error includes the path.
pub fn read_bytes(path: &Path) -> Result<Vec<u8>> {
    std::fs::read(path).with_context(|| format!("cannot read {}", path.display()))
}

/// Writes a file, creating its parent directories. The error includes the path.
pub fn write(path: &Path, bytes: impl AsRef<[u8]>) -> Result<()> {
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder).with_context(|| format!("cannot create {}", folder.display()))?;
    }
    std::fs::write(path, bytes).with_context(|| format!("cannot write {}", path.display()))
}

/// Removes a folder with its contents, if it exists. The error includes the path.
pub fn remove_folder(path: &Path) -> Result<()> {
    if !path.exists() {
        return Ok(());
    }
    std::fs::remove_dir_all(path).with_context(|| format!("cannot remove {}", path.display()))
}

/// Locks a file until the result is dropped or the process ends. If `other` holds the lock, says so and waits.
pub fn lock(path: &Path, other: &str) -> Result<File> {
    let open = || {
        std::fs::create_dir_all(path.parent().unwrap_or(path))?;
        let file = File::options().write(true).create(true).truncate(false).open(path)?;
        match file.try_lock() {
            Ok(()) => {}
            Err(TryLockError::WouldBlock) => {
                eprintln!("kraftscope: waiting for {other}");
                file.lock()?;
            }
            Err(TryLockError::Error(error)) => return Err(error),
        }
        Ok(file)
    };
    open().with_context(|| format!("cannot lock {}", path.display()))
}

/// All files under `folder`, sorted, excluding hidden files and `target`.
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let mut found = Vec::new();
    let mut open = vec![folder.to_path_buf()];
    while let Some(folder) = open.pop() {
        for entry in std::fs::read_dir(&folder).into_iter().flatten().flatten() {
            let name = entry.file_name();
            let path = entry.path();
            if name.to_string_lossy().starts_with('.') || name == "target" {
                continue;
            }
            if path.is_dir() { open.push(path) } else { found.push(path) }
        }
    }
    found.sort();
    found
}

fn shown(command: &Command) -> String {
    let program = Path::new(command.get_program()).file_name().unwrap_or(command.get_program());
    let words = std::iter::once(program).chain(command.get_args());
    words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_saved_on_windows_is_read_without_carriage_returns() {
        let file = std::env::temp_dir().join(format!("kraftscope-crlf-{}.js", std::process::id()));
        write(&file, "start();\r\nstop();\r\n").unwrap();
        assert_eq!(read(&file).unwrap(), "start();\nstop();\n");
        std::fs::remove_file(file).unwrap();
    }
}
