//! The ways in which a drawing differs from its text.

use super::token::{Token, span};
use crate::drawing::Epoch;
use std::fmt;

/// A way in which a text and its drawing are numbered differently.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant describes its fields")]
pub enum Remark {
    /// The header starts at `index`, which is neither 0 nor 1. That column becomes offset 0.
    FirstColumn { index: u32 },
    /// `row` is the first whose `label` is not the number of its broker.
    Renumbered { label: u32, row: usize },
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Remark::FirstColumn { index } => {
                write!(f, "logs start at offset 0, so column {index} is offset 0")
            }
            Remark::Renumbered { label, row } => {
                write!(f, "rows are numbered from the top, so the row labelled {label} is broker {}", row + 1)
            }
        }
    }
}

/// Something in a text that was ignored or interpreted, or that was added to its drawing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "each variant describes its fields")]
pub enum Warning {
    /// Rows or columns were renumbered.
    Numbering(Remark),
    /// These parts of the text have no effect.
    Ignored(Vec<String>),
    /// An unusual or repeated `name` was read as the label of `row`.
    Label { name: String, row: usize },
    /// `record` does not mark its epoch, and was read as one record of `epoch`.
    Pair { record: String, epoch: Epoch },
    /// Every row counts up like offsets, but the numbers were read as `count` epochs.
    MayBeOffsets { count: usize },
    /// The first row counts up like the numbers of columns, but was read as a log.
    MayBeHeader,
    /// The rows begin with numbers like those of brokers, which were read as records.
    MayBeLabels,
    /// Records that have only a name or an offset were given `epoch`.
    AssumedEpoch { epoch: Epoch },
    /// The first `count` records of every log were left out.
    Shortened { count: u32 },
    /// Raft: the leader in `row` was given the no-op of its stated `epoch`.
    AddedNoOp { row: usize, epoch: Epoch },
    /// Raft: a leader and one follower were given a third, empty row.
    AddedRow,
}

impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Warning::Numbering(remark) => write!(f, "{remark}"),
            Warning::Ignored(parts) => {
                write!(
                    f,
                    "ignored '{}'; to state a role, write 'leader', 'out' or 'down' after the records",
                    parts.join("', '")
                )
            }
            Warning::Label { name, row } => write!(f, "'{name}' is read as the name of broker {}", row + 1),
            Warning::Pair { record, epoch } => {
                write!(
                    f,
                    "'{record}' is read as one record of epoch {epoch}; to mark the epoch, write '0:e1'"
                )
            }
            Warning::MayBeOffsets { count } => write!(
                f,
                "the numbers are read as {count} different epochs; if they are offsets, write 'LEO={count}' \
                 after the longest log"
            ),
            Warning::MayBeHeader => f.write_str(
                "the first row is read as the log of broker 1; if it numbers the columns, write it as in \
                 'index 1 2 3'",
            ),
            Warning::MayBeLabels => f.write_str(
                "the first number of each row is read as a record; if it names the broker, add a colon, as \
                 in '2: 1 1'",
            ),
            Warning::AssumedEpoch { epoch } => {
                write!(
                    f,
                    "records with only a name or an offset get epoch {epoch}; to state one, write 'm0:e2' \
                     or '0:e2'"
                )
            }
            Warning::Shortened { count } => {
                write!(
                    f,
                    "the first {count} records of each log are left out, so add {count} to every offset"
                )
            }
            Warning::AddedNoOp { row, epoch } => write!(
                f,
                "broker {} leads epoch {epoch}, so it gets that epoch's no-op as its last record",
                row + 1
            ),
            Warning::AddedRow => {
                f.write_str("a Raft group needs three brokers, so broker 3 is added with an empty log")
            }
        }
    }
}

/// Collects warnings. All that is ignored goes into one.
#[derive(Debug, Default)]
pub(super) struct Warnings {
    list: Vec<Warning>,
    ignored: Vec<String>,
}

impl Warnings {
    pub(super) fn push(&mut self, warning: Warning) {
        self.list.push(warning);
    }

    /// Reports these consecutive tokens, if there are any.
    pub(super) fn ignore(&mut self, tokens: &[Token<'_>]) {
        let excerpt = span(tokens).map(|part| part.excerpt());
        self.ignored.extend(excerpt.filter(|excerpt| !self.ignored.contains(excerpt)));
    }

    pub(super) fn into_list(mut self) -> Vec<Warning> {
        if !self.ignored.is_empty() {
            self.list.push(Warning::Ignored(self.ignored));
        }
        self.list
    }
}
