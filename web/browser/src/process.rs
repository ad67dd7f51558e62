//! Guards that clean up a browser's process and temporary directory on drop.
use anyhow::{Context, Result};
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicU32, Ordering};

/// A child process that is killed on drop.
#[derive(Debug)]
pub(crate) struct ChildProcess(Child);

impl ChildProcess {
    /// Starts a program and discards its output.
    pub(crate) fn quiet(command: &mut Command) -> Result<Self> {
        let name = command.get_program().to_string_lossy().into_owned();
        let command = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        Ok(Self(command.spawn().with_context(|| format!("cannot start {name}"))?))
    }

    /// Starts a program and waits until it prints the address it is listening on.
    pub(crate) fn start_and_read_address(
        command: &mut Command,
        place: fn(&str) -> Option<&str>,
    ) -> Result<(Self, String)> {
        let name = command.get_program().to_string_lossy().into_owned();
        let command = command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut running = Self(command.spawn().with_context(|| format!("cannot start {name}"))?);
        let output = running.0.stdout.take().with_context(|| format!("{name} has no output"))?;
        let mut lines = BufReader::new(output).lines();
        let found = loop {
            let line = lines.next().with_context(|| format!("{name} exited before it was ready"))??;
            if let Some(place) = place(&line) {
                break place.to_string();
            }
        };
        // Drain the remaining output, or the process would block on a full pipe.
        std::thread::spawn(move || lines.for_each(drop));
        Ok((running, found))
    }

    /// Whether the process has exited.
    pub(crate) fn has_ended(&mut self) -> bool {
        !matches!(self.0.try_wait(), Ok(None))
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A temporary directory that is removed on drop.
#[derive(Debug)]
pub(crate) struct TempDir(PathBuf);

impl TempDir {
    pub(crate) fn new() -> Result<Self> {
        Self::inside(&std::env::temp_dir())
    }

    /// A directory for a browser's profile. Ubuntu's browsers are snaps, which cannot see the system's temporary files.
    pub(crate) fn for_profile() -> Result<Self> {
        Self::inside(&xtask::shell::target_dir()?.join("tmp"))
    }

    fn inside(parent: &Path) -> Result<Self> {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let path = parent.join(format!("kraftscope-browser-{}-{number}", std::process::id()));
        std::fs::create_dir_all(&path).with_context(|| format!("cannot create {}", path.display()))?;
        Ok(Self(path))
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
