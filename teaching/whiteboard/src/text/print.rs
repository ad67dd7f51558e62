//! Prints a drawing so that it is read back the same.

use super::FORMAT;
use super::notation::is_ambiguous;
use crate::drawing::{Drawing, Epoch, Kind, Row};
use std::fmt;

impl Drawing {
    /// The text with its format number, for links and files.
    pub fn to_stored_text(&self) -> String {
        format!("drawing {FORMAT}\n{self}")
    }
}

/// The text that a user edits. It has only what the drawing states.
impl fmt::Display for Drawing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}", self.kind.name())?;
        let has_isr = self.kind == Kind::Partition;
        let logs: Vec<String> = self.rows.iter().map(records).collect();
        let width = logs.iter().map(String::len).max().unwrap_or(0);
        for (index, (row, log)) in self.rows.iter().zip(&logs).enumerate() {
            let flags =
                [(self.leader == Some(index), " leader"), (row.out && has_isr, " out"), (row.down, " down")];
            let flags: String = flags.iter().filter(|(is_set, _)| *is_set).map(|(_, flag)| *flag).collect();
            writeln!(f, "{}", format!("{log:width$} {flags}").trim_end())?;
        }
        if let Some(hw) = self.high_watermark {
            writeln!(f, "high-watermark {hw}")?;
        }
        if has_isr && let Some(min) = self.min_insync_replicas {
            writeln!(f, "min.insync.replicas {min}")?;
        }
        Ok(())
    }
}

fn records(row: &Row) -> String {
    let is_alone = row.cells.iter().flatten().count() == 1;
    let word = |cell: &Option<Epoch>| match cell.map(|epoch| epoch.to_string()) {
        Some(digits) if is_ambiguous(&digits, is_alone) => format!("e{digits}"),
        Some(digits) => digits,
        None => String::from("_"),
    };
    match row.end() {
        0 => String::from("-"),
        end => row.cells[..end].iter().map(word).collect::<Vec<_>>().join(" "),
    }
}
