//! Decides which field of a record is its epoch. All rows must use the same notation.

use super::record::Record;
use super::remark::Warnings;
use super::row::RowSyntax;
use super::token::Class;
use super::{Advice, ParseError, Warning};
use crate::drawing::{Epoch, Kind, MAX_EPOCH, MAX_EPOCHS};

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Notation {
    /// Which of a record's plain numbers is its epoch, unless it has a field such as `e2`.
    epoch_index: Option<usize>,
    /// The offset of the first column, if the records state theirs.
    pub(super) first_offset: Option<u32>,
}

/// What a record has besides its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Shape {
    Nothing,
    Offset,
    /// An epoch, or one plain number.
    Single,
    /// An offset and an epoch, of which at least one is marked.
    MarkedPair,
    PlainPair,
}

/// The records of all rows, each with its position in its row.
type Records<'r, 'a> = [(usize, &'r Record<'a>)];

impl Notation {
    pub(super) fn of(
        kind: Kind,
        rows: &[RowSyntax<'_>],
        warnings: &mut Warnings,
    ) -> Result<Notation, ParseError> {
        let records: Vec<_> = rows.iter().flat_map(|row| row.log.records()).collect();
        let Some(&(_, last)) = records.iter().max_by_key(|(position, _)| position) else {
            return Ok(Notation::default());
        };
        let shape = common_shape(&records)?;
        let numbers_from = |index| first_offset(&records, &|record| record.value(Class::Number, index));
        let notation = match shape {
            Shape::Nothing => Notation::default(),
            Shape::Offset | Shape::MarkedPair => {
                let offset =
                    |record: &Record<'_>| record.value(Class::Offset, 0).or(record.value(Class::Number, 0));
                let has_only_ends = shape == Shape::Offset && rows.iter().all(|row| row.log.end() <= 1);
                let advice = Some(if has_only_ends { Advice::WriteLogEnd } else { Advice::WritePairs });
                let first =
                    first_offset(&records, &offset).map_err(|error| ParseError { advice, ..error })?;
                Notation { epoch_index: Some(0), first_offset: Some(first) }
            }
            Shape::PlainPair => match (numbers_from(0), numbers_from(1)) {
                (Ok(first), _) => Notation { epoch_index: Some(1), first_offset: Some(first) },
                (_, Ok(first)) => Notation { epoch_index: Some(0), first_offset: Some(first) },
                (Err(error), _) => return Err(error),
            },
            Shape::Single => of_single_numbers(kind, rows, numbers_from(0).ok(), warnings)?,
        };
        let is_unmarked = last.fields.len() > 1 && last.value(Class::Epoch, 0).is_none();
        if is_unmarked && let Some(epoch) = notation.epoch(last) {
            warnings.push(Warning::Pair { record: last.token.excerpt(), epoch });
        }
        Ok(notation)
    }

    pub(super) fn epoch(&self, record: &Record<'_>) -> Option<Epoch> {
        record.value(Class::Epoch, 0).or_else(|| record.value(Class::Number, self.epoch_index?))
    }

    /// A drawing identifies a record by its offset and epoch, so those must determine its name.
    pub(super) fn check_names(
        &self,
        row: &RowSyntax<'_>,
        earlier: &[RowSyntax<'_>],
    ) -> Result<(), ParseError> {
        for (position, record) in row.log.records().filter(|(_, record)| !record.name().is_empty()) {
            let mut others = earlier.iter().filter_map(|other| other.log.cells.get(position)?.as_ref());
            if others.any(|other| {
                self.epoch(other) == self.epoch(record)
                    && !other.name().is_empty()
                    && other.name() != record.name()
            }) {
                return Err(record.token.refuse(Advice::AddEpochs));
            }
        }
        Ok(())
    }
}

/// Whether these digits may be a log that was typed without spaces. `is_alone` says that the row has no other record.
pub(super) fn is_ambiguous(digits: &str, is_alone: bool) -> bool {
    let could_be_log = digits.as_bytes().is_sorted();
    match digits.len() {
        0 | 1 => false,
        2 => digits.starts_with('0') || (is_alone && could_be_log),
        _ => is_alone || could_be_log,
    }
}

fn common_shape(records: &Records<'_, '_>) -> Result<Shape, ParseError> {
    let mut common = None;
    for (_, record) in records {
        let shape =
            match [Class::Number, Class::Epoch, Class::Offset].map(|class| record.fields_of(class).count()) {
                [0, 0, 0] => Shape::Nothing,
                [0, 0, 1] => Shape::Offset,
                [1, 0, 0] | [0, 1, 0] => Shape::Single,
                [1, 1, 0] | [1, 0, 1] | [0, 1, 1] => Shape::MarkedPair,
                [2, 0, 0] => Shape::PlainPair,
                _ => return Err(record.token.refuse(Advice::WritePairs)),
            };
        if *common.get_or_insert(shape) != shape {
            return Err(ParseError { advice: Some(Advice::OneNotation), ..record.token.unexpected() });
        }
    }
    Ok(common.unwrap_or(Shape::Nothing))
}

/// The number from which this field counts up in every row.
fn first_offset(
    records: &Records<'_, '_>,
    field: &dyn Fn(&Record<'_>) -> Option<u32>,
) -> Result<u32, ParseError> {
    let mut common = None;
    for &(position, record) in records {
        let first = field(record).and_then(|offset| offset.checked_sub(position as u32));
        if first.is_none_or(|first| *common.get_or_insert(first) != first) {
            return Err(record.token.refuse(Advice::WritePairs));
        }
    }
    Ok(common.unwrap_or(0))
}

/// Plain numbers are epochs. If they count up from `first` in every row, they may be offsets: they are read as such if
/// they have a `LEO` or exceed the limits of epochs, and get a warning otherwise.
fn of_single_numbers(
    kind: Kind,
    rows: &[RowSyntax<'_>],
    first: Option<u32>,
    warnings: &mut Warnings,
) -> Result<Notation, ParseError> {
    rows.iter().try_for_each(check_not_pairs)?;
    let epochs = Notation { epoch_index: Some(0), first_offset: None };
    let length = rows.iter().map(|row| row.log.end()).max().unwrap_or(0);
    let is_suspect = kind == Kind::Partition || rows.iter().any(|row| row.log.has_brackets);
    let Some(first) = first.filter(|&first| length > 1 && (first == 0 || (length > 2 && is_suspect))) else {
        return Ok(epochs);
    };
    let has_log_end = rows.iter().any(|row| row.attribute(Class::LogEnd).is_some());
    if has_log_end || length > MAX_EPOCHS || first.saturating_add(length as u32 - 1) > MAX_EPOCH {
        return Ok(Notation { epoch_index: None, first_offset: Some(first) });
    }
    warnings.push(Warning::MayBeOffsets { count: length });
    Ok(epochs)
}

/// Rejects `0 e0 1 e0`, in which only spaces join the pairs. An epoch of one digit never needs its `e`.
fn check_not_pairs(row: &RowSyntax<'_>) -> Result<(), ParseError> {
    let records: Vec<_> = row.log.records().map(|(_, record)| record).collect();
    let is_marked = |record: &Record<'_>| record.value(Class::Epoch, 0).is_some_and(|epoch| epoch < 10);
    if records.len() > 3 && records.windows(2).all(|pair| is_marked(pair[0]) != is_marked(pair[1])) {
        return Err(records[0].token.through(&records[1].token).refuse(Advice::WritePairs));
    }
    Ok(())
}
