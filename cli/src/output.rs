//! Output that tolerates a closed pipe, as in `kraftscope run FILE | head`.

use crate::progress;
use std::fmt::Arguments;
use std::fs::File;
use std::io::{ErrorKind, Write, stderr, stdout};
use std::path::PathBuf;

/// The status that shells report for SIGPIPE. It is not zero, because the result was never read.
const BROKEN_PIPE_STATUS: i32 = 141;

/// Prints a line to standard output. Exits quietly if the pipe is closed.
macro_rules! outln {
    ($($text:tt)*) => { $crate::output::print_line(format_args!($($text)*)) };
}

/// Prints a line to standard error, ignoring write errors.
macro_rules! errln {
    ($($text:tt)*) => { $crate::output::print_error_line(format_args!($($text)*)) };
}

/// Where a result that another program will read is written.
#[derive(Debug, clap::Args)]
pub(crate) struct Destination {
    /// Writes the result to this file, in UTF-8. Use it instead of '>' in Windows PowerShell, which writes UTF-16
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

impl Destination {
    /// Writes the whole result.
    ///
    /// # Errors
    /// The error names the file.
    pub(crate) fn write(&self, text: &str) -> Result<(), String> {
        match &self.out {
            Some(path) => crate::arguments::write(path, text)?,
            None => write(text.as_bytes()),
        }
        Ok(())
    }

    /// Like [`Destination::write`], for a result that can be too large to keep in memory.
    ///
    /// # Errors
    /// The error names the file.
    pub(crate) fn write_parts(&self, mut parts: impl Iterator<Item = String>) -> Result<(), String> {
        let Some(path) = &self.out else {
            parts.for_each(|part| write(part.as_bytes()));
            return Ok(());
        };
        let written = File::create(path)
            .and_then(|mut file| parts.try_for_each(|part| file.write_all(part.as_bytes())));
        written.map_err(|error| format!("{}: {error}", path.display()))
    }
}

pub(crate) fn print_line(text: Arguments<'_>) {
    exit_on_write_error(progress::suspend(|| writeln!(stdout().lock(), "{text}")));
}

/// Writes raw bytes to standard output.
pub(crate) fn write(bytes: &[u8]) {
    exit_on_write_error(progress::suspend(|| stdout().lock().write_all(bytes)));
}

fn exit_on_write_error(written: std::io::Result<()>) {
    let Err(error) = written else { return };
    if error.kind() == ErrorKind::BrokenPipe {
        std::process::exit(BROKEN_PIPE_STATUS);
    }
    errln!("kraftscope: cannot write the output: {error}");
    std::process::exit(1);
}

pub(crate) fn print_error_line(text: Arguments<'_>) {
    let _ = writeln!(stderr().lock(), "{text}");
}
