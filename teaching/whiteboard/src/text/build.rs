//! Makes a drawing of the rows, and checks their attributes against their records.

use super::attribute::Attribute;
use super::notation::{Notation, is_ambiguous};
use super::parse::Syntax;
use super::remark::Warnings;
use super::row::RowSyntax;
use super::token::{Class, peek};
use super::{Advice, ParseError, Problem, Remark, Warning};
use crate::drawing::{Drawing, Epoch, Kind, Limit, MAX_EPOCH, MAX_EPOCHS, MAX_RECORDS, Row};
use crate::logs::Logs;

struct Builder<'b> {
    drawing: Drawing,
    notation: Notation,
    /// The epoch of records that state none.
    default_epoch: Epoch,
    /// How many records precede the first column.
    skipped: u32,
    warnings: &'b mut Warnings,
}

pub(super) fn build(kind: Kind, syntax: &Syntax<'_>, warnings: &mut Warnings) -> Result<Drawing, ParseError> {
    let rows = &syntax.rows;
    let notation = Notation::of(kind, rows, warnings)?;
    let skipped = skipped_records(kind, syntax, notation, warnings);
    let default_epoch = default_epoch(rows, notation, warnings);
    check_labels(rows, warnings)?;
    let mut builder =
        Builder { drawing: Drawing::new(kind, Vec::new()), notation, default_epoch, skipped, warnings };
    for (index, row) in rows.iter().enumerate() {
        builder.add_row(row)?;
        notation.check_names(row, &rows[..index])?;
    }
    builder.drawing.min_insync_replicas = syntax.min_insync_replicas.map(|minimum| minimum as usize);
    builder.drawing.high_watermark = syntax.high_watermark.map(|offset| builder.shift(offset));
    // What a value means depends on who leads, so the roles come first.
    builder.apply_attributes(rows, |class| class.is_role() && class != Class::Follower)?;
    builder.add_third_row();
    builder.apply_attributes(rows, |class| {
        matches!(class, Class::Follower | Class::LogEnd | Class::Watermark)
    })?;
    builder.apply_attributes(rows, |class| class == Class::Term)?;
    Ok(builder.drawing)
}

fn skipped_records(kind: Kind, syntax: &Syntax<'_>, notation: Notation, warnings: &mut Warnings) -> u32 {
    let first_column =
        notation.first_offset.or(syntax.header.as_ref().and_then(|header| header.first_column));
    if let Some(index) = first_column.filter(|&index| index > 1) {
        warnings.push(Warning::Numbering(Remark::FirstColumn { index }));
        // Raft counts its entries from 1.
        return index - u32::from(kind == Kind::Raft);
    }
    let ends: Option<Vec<u32>> =
        syntax.rows.iter().map(|row| row.bare_log_end().map(Attribute::number)).collect();
    let is_too_long = |&end: &u32| end as usize > MAX_RECORDS;
    let Some(mut offsets) = ends.filter(|ends| ends.iter().any(is_too_long) && !ends.contains(&u32::MAX))
    else {
        return 0;
    };
    offsets.extend(syntax.high_watermark);
    offsets.extend(leader_value(&syntax.rows, Class::Watermark));
    // At least one shared record stays. A round number is easier to add back.
    let most = offsets.iter().min().map_or(0, |lowest| lowest.saturating_sub(1));
    let round = most - most % 10;
    let count = if offsets.iter().any(|offset| is_too_long(&(offset - round))) { most } else { round };
    warnings.push(Warning::Shortened { count });
    count
}

/// If no record has an epoch, they all get the leader's. A drawing of only `LEO`s needs no warning about that.
fn default_epoch(rows: &[RowSyntax<'_>], notation: Notation, warnings: &mut Warnings) -> Epoch {
    let epochs: Vec<_> =
        rows.iter().flat_map(|row| row.log.records()).map(|(_, record)| notation.epoch(record)).collect();
    let has_epochs = epochs.iter().any(Option::is_some);
    let epoch = if has_epochs { 1 } else { leader_value(rows, Class::Term).unwrap_or(1) };
    let has_bare_end = rows.iter().filter_map(RowSyntax::bare_log_end).any(|end| end.number() > 0);
    if epochs.contains(&None) || (has_bare_end && !epochs.is_empty()) {
        warnings.push(Warning::AssumedEpoch { epoch });
    }
    epoch
}

fn leader_value(rows: &[RowSyntax<'_>], class: Class) -> Option<u32> {
    rows.iter().find(|row| row.attribute(Class::Leader).is_some())?.attribute(class).map(Attribute::number)
}

fn check_labels(rows: &[RowSyntax<'_>], warnings: &mut Warnings) -> Result<(), ParseError> {
    let renumbered = rows.iter().enumerate().find_map(|(row, syntax)| {
        let label = syntax.label.number().filter(|&label| label as usize != row + 1)?;
        Some(Remark::Renumbered { label, row })
    });
    if let Some(remark) = renumbered {
        warnings.push(Warning::Numbering(remark));
    }
    for (row, RowSyntax { label, .. }) in rows.iter().enumerate() {
        let Some(name) = label.name else { continue };
        let text = name.text();
        // Below `a b c`, the line `a` may be a record or the label of an empty log.
        let mut first_records = rows.iter().filter_map(|other| other.log.cells.first()?.as_ref());
        if !label.is_delimited && first_records.any(|record| record.name() == text) {
            return Err(name.refuse(Advice::OneRowPerLine));
        }
        let is_repeated =
            rows[..row].iter().filter_map(|other| other.label.name).any(|other| other.text() == text);
        if is_repeated || label.unusual_name().is_some() {
            warnings.push(Warning::Label { name: name.excerpt(), row });
        }
    }
    Ok(())
}

impl Builder<'_> {
    /// Converts an offset of the text. One before the first column already counts the drawn records.
    fn shift(&self, offset: u32) -> usize {
        offset.checked_sub(self.skipped).unwrap_or(offset) as usize
    }

    fn add_row(&mut self, syntax: &RowSyntax<'_>) -> Result<(), ParseError> {
        let row = match syntax.bare_log_end() {
            Some(end) if self.shift(end.number()) > MAX_RECORDS => {
                let error = end.value.unwrap_or(end.token).error(Problem::Limit(Limit::Records));
                return Err(ParseError { advice: Some(Advice::CloserLogEnds), ..error });
            }
            Some(end) => Row::new(&vec![self.default_epoch; self.shift(end.number())]),
            None => self.listed_row(syntax)?,
        };
        self.drawing.rows.push(row);
        Ok(())
    }

    fn listed_row(&self, syntax: &RowSyntax<'_>) -> Result<Row, ParseError> {
        let mut row = Row::default();
        let mut epochs = self.drawing.epochs();
        let is_alone = syntax.log.records().count() == 1;
        for (position, record) in syntax.log.records() {
            let stated = self.notation.epoch(record);
            let epoch = stated.unwrap_or(self.default_epoch);
            let is_new = !epochs.contains(&epoch);
            let is_plain = stated.is_some() && peek(&record.fields) == [Some(Class::Number), None];
            let digits = record.token.text();
            if is_plain && (is_new || digits.starts_with('0')) && is_ambiguous(&digits, is_alone) {
                return Err(record.token.quote(Problem::AmbiguousDigits));
            }
            epochs.extend(is_new.then_some(epoch));
            let limits = [
                (position >= MAX_RECORDS, Limit::Records),
                (epoch > MAX_EPOCH, Limit::EpochNumber),
                (epochs.len() > MAX_EPOCHS, Limit::Epochs),
            ];
            if let Some(&(_, limit)) = limits.iter().find(|(is_exceeded, _)| *is_exceeded) {
                return Err(record.token.error(Problem::Limit(limit)));
            }
            row.cells.resize(position, None);
            row.cells.push(Some(epoch));
        }
        Ok(row)
    }

    /// Exercises on Raft often show only the leader and one of its followers.
    fn add_third_row(&mut self) {
        if self.drawing.kind == Kind::Raft && self.drawing.rows.len() == 2 && self.drawing.leader.is_some() {
            self.drawing.rows.push(Row::default());
            self.warnings.push(Warning::AddedRow);
        }
    }

    fn apply_attributes(
        &mut self,
        rows: &[RowSyntax<'_>],
        is_due: fn(Class) -> bool,
    ) -> Result<(), ParseError> {
        for (row, syntax) in rows.iter().enumerate() {
            for attribute in syntax.label.attributes.iter().filter(|attribute| is_due(attribute.token.class))
            {
                match self.apply(row, syntax, attribute) {
                    Ok(true) => {}
                    Err(error) if !attribute.is_note || error.problem == Problem::SecondLeader => {
                        return Err(error);
                    }
                    Ok(false) | Err(_) => self.warnings.ignore(&[attribute.token]),
                }
            }
        }
        Ok(())
    }

    /// Returns whether the drawing now says what the attribute does.
    fn apply(
        &mut self,
        row: usize,
        syntax: &RowSyntax<'_>,
        attribute: &Attribute<'_>,
    ) -> Result<bool, ParseError> {
        let token = attribute.token;
        let offset = self.shift(attribute.number());
        let drawing = &mut self.drawing;
        let leads = drawing.leader == Some(row);
        match token.class {
            Class::Leader if drawing.leader.is_some() && !leads => {
                return Err(token.error(Problem::SecondLeader));
            }
            Class::Leader => drawing.leader = Some(row),
            Class::Out if drawing.kind == Kind::Raft => return Err(token.quote(Problem::NotInRaft)),
            Class::Out => drawing.rows[row].out = true,
            Class::Down => drawing.rows[row].down = true,
            Class::Follower => return Ok(!leads && drawing.completed().leader != Some(row)),
            Class::Healthy if token.is_one_of("up alive") => {
                return Ok(syntax.attribute(Class::Down).is_none());
            }
            Class::Healthy | Class::Isr => return Ok(syntax.attribute(Class::Out).is_none()),
            Class::LogEnd if offset != drawing.rows[row].end() => {
                return Err(token.refuse(Advice::MatchLogEnd));
            }
            Class::LogEnd => {}
            Class::Watermark if leads => return Ok(*drawing.high_watermark.get_or_insert(offset) == offset),
            Class::Term if leads && !drawing.rows[row].down => return self.apply_term(row, attribute),
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// A drawing has no current epoch, but a Raft leader's no-op shows it.
    fn apply_term(&mut self, row: usize, attribute: &Attribute<'_>) -> Result<bool, ParseError> {
        let epoch = attribute.number();
        let logs = Logs::of(&self.drawing);
        let last = logs[row].last().copied();
        let lacks_own_record =
            logs.written_in(epoch).is_some_and(|log| last != Some(epoch) || log.len() > logs[row].len());
        if last > Some(epoch) || lacks_own_record {
            return Err(attribute.token.refuse(Advice::MatchTerm));
        }
        if self.drawing.kind == Kind::Partition {
            return Ok(self.drawing.epochs().last() == Some(&epoch));
        }
        if last != Some(epoch) {
            let mut amended = self.drawing.clone();
            amended.rows[row].cells.push(Some(epoch));
            if amended.check_limits().is_err() {
                return Ok(false);
            }
            self.drawing = amended;
            self.warnings.push(Warning::AddedNoOp { row, epoch });
        }
        Ok(true)
    }
}
