//! A delimited text file that can be written back unchanged, except for the cells that are replaced.

use crate::cells::{self, Cell};
use crate::encoding::Decoded;

/// A file, split into cells. No row is empty.
#[derive(Clone, Debug)]
pub(super) struct Table {
    source: Decoded,
    pub(super) delimiter: u8,
    pub(super) rows: Vec<Vec<Cell>>,
}

impl Table {
    pub(super) fn split(source: &Decoded, delimiter: u8) -> Table {
        Table { source: source.clone(), delimiter, rows: cells::split(&source.text, delimiter) }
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
