//! A delimited text file that can be written back unchanged, except for the cells that are replaced.

use csv_core::{ReadFieldResult, ReaderBuilder};
use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE, WINDOWS_1252};
use std::ops::Range;

/// A decoded file.
#[derive(Clone, Debug)]
pub(super) struct Source {
    /// The text after the byte order mark.
    text: String,
    encoding: &'static Encoding,
    byte_order_mark: Vec<u8>,
}

/// One cell.
#[derive(Clone, Debug)]
pub(super) struct Cell {
    /// The content, without quotation marks and surrounding spaces.
    pub(super) text: String,
    /// The cell's bytes in the decoded text, including quotation marks.
    range: Range<usize>,
}

/// A file, split into cells. No row is empty.
#[derive(Clone, Debug)]
pub(super) struct Table {
    source: Source,
    pub(super) delimiter: u8,
    pub(super) rows: Vec<Vec<Cell>>,
}

impl Source {
    /// `None` if the bytes could not be restored from the text.
    pub(super) fn decode(bytes: &[u8]) -> Option<Source> {
        let (encoding, length) = Encoding::for_bom(bytes).unwrap_or_else(|| (guess_encoding(bytes), 0));
        let text = encoding.decode_without_bom_handling(&bytes[length..]).0.into_owned();
        let source = Source { text, encoding, byte_order_mark: bytes[..length].to_vec() };
        (!source.text.contains('\0') && source.encode(&source.text) == bytes).then_some(source)
    }

    fn encode(&self, text: &str) -> Vec<u8> {
        let mut bytes = self.byte_order_mark.clone();
        match self.encoding {
            encoding if encoding == UTF_16LE => bytes.extend(text.encode_utf16().flat_map(u16::to_le_bytes)),
            encoding if encoding == UTF_16BE => bytes.extend(text.encode_utf16().flat_map(u16::to_be_bytes)),
            encoding => bytes.extend_from_slice(&encoding.encode(text).0),
        }
        bytes
    }
}

/// The encoding of a file without a byte order mark. Excel saves CSV in the system's code page; of those, the Chinese
/// and the Western one are recognised. With any other, names are misread, but the file is still written back intact.
fn guess_encoding(bytes: &[u8]) -> &'static Encoding {
    let zeros = |first: usize| bytes.iter().skip(first).step_by(2).filter(|byte| **byte == 0).count();
    if zeros(0).max(zeros(1)) > bytes.len() / 8 {
        return if zeros(1) > zeros(0) { UTF_16LE } else { UTF_16BE };
    }
    if std::str::from_utf8(bytes).is_ok() {
        return UTF_8;
    }
    // Chinese characters take two high bytes each, while accented letters rarely come four in a row.
    let has_chinese_word = bytes.split(u8::is_ascii).any(|run| run.len() >= 4);
    let is_valid = GB18030.decode_without_bom_handling_and_without_replacement(bytes).is_some();
    if has_chinese_word && is_valid { GB18030 } else { WINDOWS_1252 }
}

impl Table {
    pub(super) fn split(source: &Source, delimiter: u8) -> Table {
        let bytes = source.text.as_bytes();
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
                ReadFieldResult::End => return Table { source: source.clone(), delimiter, rows },
            };
            // The reader also consumes the line breaks before a row, and the delimiter or line break after a cell.
            let is_break = |byte: &&u8| b"\r\n".contains(byte);
            start += bytes[start..end].iter().take_while(is_break).count() * usize::from(row.is_empty());
            let after =
                if record_end { bytes[start..end].iter().rev().take_while(is_break).count() } else { 1 };
            let text = String::from_utf8_lossy(&std::mem::take(&mut content)).trim().to_owned();
            row.push(Cell { text, range: start..end - after });
            start = end;
            if record_end {
                rows.push(std::mem::take(&mut row));
            }
        }
    }

    /// The content of a cell; empty if the row is shorter.
    pub(super) fn cell(&self, row: usize, column: usize) -> &str {
        self.rows[row].get(column).map_or("", |cell| &cell.text)
    }

    /// The file with new content in one column. `cells` has a row index and a text, in ascending order of rows.
    pub(super) fn write(&self, column: usize, cells: &[(usize, String)]) -> Vec<u8> {
        let old = &self.source.text;
        let delimiter = char::from(self.delimiter);
        let mut text = String::new();
        let mut copied = 0;
        for (row, content) in cells {
            let row = &self.rows[*row];
            let Some(nearest) = row.get(column).or(row.last()) else { continue };
            let range = &nearest.range;
            text += &old[copied..if column < row.len() { range.start } else { range.end }];
            text.extend(std::iter::repeat_n(delimiter, (column + 1).saturating_sub(row.len())));
            let was_quoted = column < row.len() && old[range.clone()].starts_with('"');
            if was_quoted || content.contains([delimiter, '"']) {
                text += &format!("\"{}\"", content.replace('"', "\"\""));
            } else {
                text += content;
            }
            copied = range.end;
        }
        self.source.encode(&(text + &old[copied..]))
    }
}
