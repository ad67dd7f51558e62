//! The errors in a drawing's text.

use super::{FORMAT, MAX_TEXT_BYTES};
use crate::drawing::{Limit, MAX_RECORDS};
use serde::{Deserialize, Serialize};
use std::fmt;

/// Why a text is not a drawing.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ParseError {
    /// The line, from 1.
    pub line: usize,
    /// The character in that line, from 1.
    pub column: usize,
    /// What is wrong there.
    pub problem: Problem,
    /// A more exact remedy than the problem's own.
    #[serde(default)]
    pub advice: Option<Advice>,
}

/// How to correct a text that is well-formed, but has no single meaning.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Advice {
    /// It is unclear where a row or its records begin.
    OneRowPerLine,
    /// The records are written in different ways.
    OneNotation,
    /// A record's numbers are not an offset and an epoch.
    WritePairs,
    /// Records with different names have the same offset and epoch.
    AddEpochs,
    /// A `LEO` differs from the records beside it.
    MatchLogEnd,
    /// The `LEO`s are too far apart to be drawn.
    CloserLogEnds,
    /// A leader's stated epoch contradicts the logs.
    MatchTerm,
    /// A line lists replicas, as `ISR: 1,2` does.
    MarkRows,
    /// Each row has one offset, which may be its last record's or its log end offset.
    WriteLogEnd,
    /// A number seems to have a thousands separator, where it could also be a list.
    NoSeparator,
}

/// What is wrong with a text. Its `Display` form includes the remedy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Problem {
    /// The text is longer than [`MAX_TEXT_BYTES`].
    TooLong,
    /// The line `drawing N` names an unknown format.
    UnknownFormat,
    /// The text does not begin with `partition` or `raft`.
    MissingKind,
    /// This word means nothing here.
    UnexpectedWord(String),
    /// These digits may be one record each (`1 1 2`), or one epoch (`e112`).
    AmbiguousDigits(String),
    /// A dash before records may be a list's bullet or a gap.
    AmbiguousDash,
    /// A line such as `leader 2` may name a broker, or be a row with one record. It holds the first word.
    AmbiguousLine(String),
    /// A row has flags, but no log.
    MissingLog,
    /// A second row is marked as the leader.
    SecondLeader,
    /// This keyword needs exactly one number, which for `min.insync.replicas` is at least 1.
    ExpectedNumber(String),
    /// This keyword's value was already given.
    Repeated(String),
    /// This keyword needs an ISR, but the drawing is a Raft group.
    NotInRaft(String),
    /// The drawing is too large or too small.
    Limit(Limit),
}

impl ParseError {
    /// The problem and its remedy, without the place.
    pub(crate) fn message(&self) -> String {
        let word = if let Problem::UnexpectedWord(word) = &self.problem { word.as_str() } else { "" };
        match self.advice {
            None => self.problem.to_string(),
            Some(Advice::OneRowPerLine) => {
                format!("'{word}' is ambiguous here; give each broker its own line, as in 'S1: 1 1 2'")
            }
            Some(Advice::OneNotation) => format!(
                "'{word}' is unlike the first record; write all as in '1 1 2', 'm0 m1' or '0:e1 1:e2'"
            ),
            Some(Advice::WritePairs) => format!(
                "'{word}' is not the next offset with its epoch; write pairs as in 'S1: 0:e1 1:e1 2:e2'"
            ),
            Some(Advice::AddEpochs) => format!(
                "'{word}' differs from the record above it, so it needs another epoch, as in 'm1:e1 m3:e2'"
            ),
            Some(Advice::MatchLogEnd) => format!(
                "'{word}' is not the offset after the last record, as in 'm0 m1 LEO=2'; correct or remove it"
            ),
            Some(Advice::CloserLogEnds) => format!(
                "a row can have at most {MAX_RECORDS} records; use closer offsets, such as 'LEO=100' and 'LEO=95'"
            ),
            Some(Advice::MatchTerm) => format!(
                "'{word}' contradicts the logs: a leader has every record of its epoch and none of a later one, \
                 as in 'leader of term 3: 1 3'"
            ),
            Some(Advice::MarkRows) => format!(
                "if this line is a log, replace '{word}' with a name such as 'S2'; if it lists brokers, remove it \
                 and mark each row outside the ISR, as in '1 1 out'"
            ),
            Some(Advice::WriteLogEnd) => format!(
                "is '{word}' the last record or the end of the log? In each row, write the offset after the last \
                 record, as in 'LEO=38'"
            ),
            Some(Advice::NoSeparator) => {
                format!("if '{word}' is one offset, write it without the separator, as in 'LEO=1005'")
            }
        }
    }
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}, column {}: {}", self.line, self.column, self.message())
    }
}

impl std::error::Error for ParseError {}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Problem::TooLong => {
                write!(f, "a drawing can have at most {MAX_TEXT_BYTES} bytes; keep only its rows")
            }
            Problem::UnknownFormat => {
                write!(f, "this release reads only 'drawing {FORMAT}'; use a newer kraftscope")
            }
            Problem::MissingKind => {
                f.write_str("the kind is missing; begin with the line 'partition' or 'raft'")
            }
            Problem::UnexpectedWord(word) => write!(
                f,
                "unexpected '{word}'; write a row such as '1 1 2', 'm0 m1 m2' or 'LEO=3', optionally followed by \
                 'leader', 'out' or 'down', or the line 'high-watermark N' or 'min.insync.replicas N'; \
                 put '#' before other text"
            ),
            Problem::AmbiguousDigits(digits) => {
                let spaced: Vec<String> = digits.chars().map(String::from).collect();
                write!(
                    f,
                    "is '{digits}' several records or one? Write '{}', or 'e{digits}' for one",
                    spaced.join(" ")
                )
            }
            Problem::AmbiguousDash => {
                f.write_str("is this dash a bullet or a gap? Remove it, or write '_' for a gap")
            }
            Problem::AmbiguousLine(word) => {
                write!(f, "is this line a row? Write '{word}' after the records of the row that it describes")
            }
            Problem::MissingLog => f.write_str(
                "this row has no log; write its epochs first, as in '1 1 2', or '-' if it is empty",
            ),
            Problem::SecondLeader => {
                f.write_str("only one row can be the leader; mark the one with the later epoch")
            }
            Problem::ExpectedNumber(word) => write!(f, "'{word}' needs one valid number, as in '{word} 1'"),
            Problem::Repeated(word) => write!(f, "'{word}' repeats an earlier line; remove one of them"),
            Problem::NotInRaft(word) => write!(f, "Raft has no ISR; remove '{word}', or draw a partition"),
            Problem::Limit(limit) => write!(f, "{limit}"),
        }
    }
}
