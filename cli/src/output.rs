//! Output that tolerates a closed pipe, as in `kraftscope run FILE | head`.

use crate::progress;
use std::fmt::Arguments;
use std::io::{ErrorKind, Write, stderr, stdout};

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
