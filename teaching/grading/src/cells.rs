//! Splits CSV and tab-separated text into cells.

use csv_core::{ReadFieldResult, ReaderBuilder};
use std::ops::Range;

/// One cell.
#[derive(Clone, Debug)]
pub(crate) struct Cell {
    /// The content, without quotation marks and surrounding spaces.
    pub(crate) text: String,
    /// The cell's bytes in the text, including quotation marks.
    pub(crate) range: Range<usize>,
}

/// The cells of each row. No row is empty.
pub(crate) fn split(text: &str, delimiter: u8) -> Vec<Vec<Cell>> {
    let bytes = text.as_bytes();
    let mut reader = ReaderBuilder::new().delimiter(delimiter).build();
    let mut rows = Vec::new();
    let mut row = Vec::new();
    let mut content = Vec::new();
    let mut start = 0;
    let mut end = 0;
    let mut buffer = [0; 4096];
    loop {
        let (result, read, wrote) = reader.read_field(&bytes[end..], &mut buffer);
        end += read;
        content.extend_from_slice(&buffer[..wrote]);
        let record_end = match result {
            ReadFieldResult::InputEmpty | ReadFieldResult::OutputFull => continue,
            ReadFieldResult::Field { record_end } => record_end,
            ReadFieldResult::End => return rows,
        };
        // The reader also consumes the line breaks before a row, and the delimiter or line break after a cell.
        let is_break = |byte: &&u8| b"\r\n".contains(byte);
        start += bytes[start..end].iter().take_while(is_break).count() * usize::from(row.is_empty());
        let after = if record_end { bytes[start..end].iter().rev().take_while(is_break).count() } else { 1 };
        let text = String::from_utf8_lossy(&std::mem::take(&mut content)).trim().to_owned();
        row.push(Cell { text, range: start..end - after });
        start = end;
        if record_end {
            rows.push(std::mem::take(&mut row));
        }
    }
}
