//! Reports bare numbers that were read as records, but may number the columns or the rows.
//!
//! Such a text is also a valid drawing, so it is neither read differently nor refused.

use super::Warning;
use super::parse::Syntax;
use super::record::Record;
use super::remark::Warnings;
use super::row::RowSyntax;
use super::token::{Class, peek};
use crate::drawing::Drawing;

pub(super) fn check_numbering(syntax: &Syntax<'_>, drawing: &Drawing, warnings: &mut Warnings) {
    let Some((_, below)) = syntax.rows.split_first() else { return };
    let has_labels_below = may_have_labels(below);
    let has_header = may_have_header(syntax, drawing, has_labels_below);
    if has_header {
        warnings.push(Warning::MayBeHeader);
    }
    if may_have_labels(&syntax.rows) || (has_header && has_labels_below) {
        warnings.push(Warning::MayBeLabels);
    }
}

/// Whether the first row only counts up, across all the columns of a drawing that is complete without it.
fn may_have_header(syntax: &Syntax<'_>, drawing: &Drawing, has_labels: bool) -> bool {
    let RowSyntax { label, log, .. } = &syntax.rows[0];
    let numbers: Option<Vec<u32>> = log.records().map(|(_, record)| bare_number(record)).collect();
    let Some(numbers) = numbers.filter(|numbers| counts_up(numbers)) else { return false };
    let below = &drawing.rows[1..syntax.rows.len()];
    let is_bare = label.name.is_none() && label.attributes.is_empty();
    let min_rows = if drawing.leader.is_some() { 2 } else { *drawing.kind.rows().start() };
    let covers_logs = below.iter().all(|row| row.end() <= log.end() + usize::from(has_labels));
    // Several brokers often share the log `1 2`.
    let is_shared = numbers.len() == 2 && below.iter().any(|row| row.cells == drawing.rows[0].cells);
    syntax.header.is_none() && is_bare && below.len() >= min_rows && covers_logs && !is_shared
}

/// Whether unnamed rows begin with different numbers that count up, or of which one is too high for a first epoch.
fn may_have_labels(rows: &[RowSyntax<'_>]) -> bool {
    let id = |row: &RowSyntax<'_>| {
        if row.label.name.is_some() {
            return None;
        }
        bare_number(row.log.cells.first()?.as_ref()?)
    };
    let Some(ids) = rows.iter().map(id).collect::<Option<Vec<u32>>>() else { return false };
    let are_distinct = ids.iter().enumerate().all(|(index, id)| !ids[..index].contains(id));
    let is_too_high = rows.iter().zip(&ids).any(|(row, &id)| {
        let next = row.log.records().nth(1).and_then(|(_, record)| record.token.number());
        next.is_some_and(|epoch| epoch < id)
    });
    let logs = rows.iter().filter(|row| row.log.cells.len() > 1).count();
    logs > 1 && are_distinct && (counts_up(&ids) || is_too_high)
}

fn bare_number(record: &Record<'_>) -> Option<u32> {
    if peek(&record.fields) == [Some(Class::Number), None] { record.value(Class::Number, 0) } else { None }
}

fn counts_up(numbers: &[u32]) -> bool {
    numbers.len() > 1 && numbers.windows(2).all(|pair| pair[1].checked_sub(pair[0]) == Some(1))
}
