//! Finds the grade that full points give in a column. If the sheet leaves any doubt, the instructor has to supply it.
//!
//! The teacher has to give the maximum in these cases:
//!
//! - The sheet states no maximum, or the column is new.
//! - The maximum is not a plain positive number (`1.0000E+02`), is ambiguous (`1,000`), or differs between rows.
//! - Blackboard displays the column as *Percentage* or with a custom schema. It is not known whether Blackboard reads
//!   an uploaded number as points there, so set the column's primary display to *Score* and download the sheet again.

use super::numbers::{moodle_maximum, number};
use super::{Gradebook, Say, Target};
use crate::headings::{self, Role};
use crate::text::abridge;

/// The words for points in the heading of a Blackboard column, as opposed to percentages, letters and other schemas.
const SCORE: [&str; 7] = ["", "score", "分数", "得分", "pontuação", "puntuación", "punktzahl"];

/// Why the sheet does not determine the grade for full points.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum UnknownMaximum {
    /// The sheet states no maximum for the column.
    Missing,
    /// The maximum is this text, which is not a positive number or could mean several.
    Unreadable(String),
    /// Two rows state these different maximums.
    Inconsistent(String, String),
    /// Blackboard shows the column in this way, such as `Percentage`, and may not read an uploaded number as points.
    NotPoints(String),
}

impl UnknownMaximum {
    /// The reason as a sentence.
    pub fn text(&self, translate: &Say<'_>) -> String {
        let (key, value, other) = match self {
            UnknownMaximum::Missing => ("gradebook.max-missing", "", ""),
            UnknownMaximum::Unreadable(value) => ("gradebook.max-unreadable", value.as_str(), ""),
            UnknownMaximum::Inconsistent(one, other) => {
                ("gradebook.max-differs", one.as_str(), other.as_str())
            }
            UnknownMaximum::NotPoints(display) => ("gradebook.max-not-points", display.as_str(), ""),
        };
        translate(key, &[("value", abridge(value)), ("other", abridge(other))])
    }
}

impl Gradebook {
    /// The grade for full points, as the sheet states it.
    ///
    /// # Errors
    /// If the instructor has to be asked, which is always the case for a new column.
    pub fn maximum(&self, target: &Target) -> Result<f64, UnknownMaximum> {
        let Target::Column(index) = *target else { return Err(UnknownMaximum::Missing) };
        if self.worksheet_column() == Some(index)
            && let Some(column) = self.position(Role::MaxGrade)
        {
            let mut stated = self.values(column).filter(|text| !text.is_empty());
            let first = stated.next().unwrap_or_default();
            let max = read(first, moodle_maximum)?;
            return match stated.find(|text| *text != first && moodle_maximum(text) != Some(max)) {
                Some(other) => Err(UnknownMaximum::Inconsistent(first.to_owned(), other.to_owned())),
                None => Ok(max),
            };
        }
        match headings::blackboard_points(self.table.cell(self.head, index)) {
            Some((points, display)) if SCORE.contains(&&*display.to_lowercase()) => read(points, number),
            Some((_, display)) => Err(UnknownMaximum::NotPoints(display.to_owned())),
            None => read(self.points_row.map_or("", |row| self.table.cell(row, index)), number),
        }
    }
}

fn read(text: &str, parse: fn(&str) -> Option<f64>) -> Result<f64, UnknownMaximum> {
    if text.is_empty() {
        return Err(UnknownMaximum::Missing);
    }
    parse(text).filter(|max| *max > 0.0).ok_or_else(|| UnknownMaximum::Unreadable(text.to_owned()))
}
