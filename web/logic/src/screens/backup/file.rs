//! The file with all work.
//!
//! Format 1 is the line `kraftscope work 1` and a JSON object with the `pieces` and their `checksum`. Line breaks within a
//! piece are escaped, so an editor or a mail program that changes the file's line endings does not change the work.
//! Format 2 adds the pieces `whiteboard` and `plan.NAME`. Format 3 can have a lecturer's own plans, and format 4
//! plans with choices. Format 5 adds the pieces `runs` and `copy.NAME`, and incidents with several attempts. Its
//! `drafts.KIND` replace the single drafts. Every file is written in the newest format.

use super::work::{Work, is_known};
use serde::{Deserialize, Serialize};
use serde_json::json;

pub const NAME: &str = "kraftscope-work.txt";
const HEADER: &str = "kraftscope work ";
/// It must be raised when the format of any piece changes.
const FORMAT: u64 = 5;

/// Why a file cannot be loaded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum FileError {
    Foreign,
    Damaged,
    Newer,
}

#[derive(Serialize, Deserialize)]
struct Body {
    checksum: String,
    pieces: Work,
}

/// Whether the text starts like such a file.
pub(crate) fn is_backup(text: &str) -> bool {
    text.trim_start().starts_with(HEADER)
}

pub(super) fn write(work: &Work) -> String {
    format!("{HEADER}{FORMAT}\n{:#}\n", json!(Body { checksum: checksum(work), pieces: work.clone() }))
}

pub(super) fn read(text: &str) -> Result<Work, FileError> {
    let rest = text.trim_start().strip_prefix(HEADER).ok_or(FileError::Foreign)?;
    let (format, body) = rest.split_once('\n').unwrap_or((rest, ""));
    match format.trim().parse::<u64>() {
        Ok(1..=FORMAT) => {}
        Ok(format) if format > FORMAT => return Err(FileError::Newer),
        _ => return Err(FileError::Damaged),
    }
    let work = read_body(body).ok_or(FileError::Damaged)?;
    if work.keys().all(|name| is_known(name)) { Ok(work) } else { Err(FileError::Newer) }
}

fn read_body(body: &str) -> Option<Work> {
    let body: Body = serde_json::from_str(body).ok()?;
    (body.checksum == checksum(&body.pieces)).then_some(body.pieces)
}

/// The 32-bit FNV-1a hash of the names and texts in the order of the names, each followed by a zero byte.
fn checksum(work: &Work) -> String {
    let bytes = work.iter().flat_map(|(name, text)| [name, text]).flat_map(|text| text.bytes().chain([0]));
    let hash = bytes.fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    format!("{hash:08x}")
}
