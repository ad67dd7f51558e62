//! Reads commands from standard input. Every line yields a command or an error, so every line can be answered.

use kraftscope_core::world::words::fold_line;
use std::io::{self, BufRead, Read};

/// The maximum length of a line, without its line break. Longer lines are skipped without being stored.
const MAX_LINE_BYTES: u64 = 65_536;

/// Reads the next line, or returns `None` at the end of the input. The inner error describes an unusable line.
pub(super) fn read_line(input: &mut impl BufRead) -> io::Result<Option<Result<String, String>>> {
    let mut bytes = Vec::new();
    let length = input.by_ref().take(MAX_LINE_BYTES + 1).read_until(b'\n', &mut bytes)?;
    if length == 0 {
        return Ok(None);
    }
    if length as u64 > MAX_LINE_BYTES && !bytes.ends_with(b"\n") {
        input.skip_until(b'\n')?;
        return Ok(Some(Err(format!(
            "the line is longer than {MAX_LINE_BYTES} bytes; send one command per line"
        ))));
    }
    Ok(Some(match String::from_utf8(bytes) {
        Ok(line) => Ok(line.trim_start_matches('\u{feff}').into()),
        Err(error) => {
            let place = error.utf8_error().valid_up_to() + 1;
            Err(format!("byte {place} of the line is not valid UTF-8; encode the input as UTF-8"))
        }
    }))
}

/// Whether this line ends the session.
pub(super) fn is_end(line: &str) -> bool {
    line.split('#').next().is_some_and(|command| fold_line(command.trim()) == "end")
}
