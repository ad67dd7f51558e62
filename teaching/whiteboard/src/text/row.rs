//! Reads one row: its label, its records, and the attributes and notes after them.

use super::attribute::{Attribute, read_note};
use super::label::{Label, is_message, is_usual_name};
use super::record::Log;
use super::remark::Warnings;
use super::token::{Class, Token, contains, peek};
use super::{Advice, ParseError, Problem};

/// A row as it was written.
#[derive(Debug)]
pub(super) struct RowSyntax<'a> {
    /// The first word of its line.
    pub(super) first: Token<'a>,
    /// Its name, and all of its attributes.
    pub(super) label: Label<'a>,
    pub(super) log: Log<'a>,
}

impl<'a> RowSyntax<'a> {
    /// Reads a line that begins with the word `first`. Its note and a table's columns may have given `more` attributes.
    pub(super) fn read(
        first: Token<'a>,
        mut rest: &[Token<'a>],
        more: Vec<Attribute<'a>>,
        has_pairs: bool,
        warnings: &mut Warnings,
    ) -> Result<RowSyntax<'a>, ParseError> {
        let mut label = Label::take(&mut rest, warnings);
        let log = if label.is_followed_by_note(rest) {
            Log::default()
        } else {
            Log::take(&mut rest, has_pairs, warnings)?
        };
        while let Some(&token) = rest.first() {
            if token.is_one_of("(") {
                let end = rest.iter().rposition(|token| token.class == Class::Close).unwrap_or(rest.len());
                label.attributes.extend(read_note(&rest[..end], warnings));
                rest = &rest[end..];
            } else if let Some(attribute) = Attribute::take(&mut rest) {
                label.attributes.push(attribute);
            } else if token.class.is_punctuation() {
                rest = &rest[1..];
            } else if token.class == Class::Word
                && !rest.iter().any(|later| later.is_one_of("[ ]"))
                && log.is_closed
            {
                label.attributes.extend(read_note(std::mem::take(&mut rest), warnings));
            } else {
                return Err(token.unexpected());
            }
        }
        label.attributes.extend(more);
        let row = RowSyntax { first, label, log };
        row.check_is_row()?;
        Ok(row)
    }

    pub(super) fn attribute(&self, class: Class) -> Option<&Attribute<'a>> {
        self.label.attributes.iter().find(|attribute| attribute.token.class == class)
    }

    /// The `LEO` that stands in place of its records.
    pub(super) fn bare_log_end(&self) -> Option<&Attribute<'a>> {
        if self.log.cells.is_empty() { self.attribute(Class::LogEnd) } else { None }
    }

    /// Whether a line that begins with `ISR` or `OSR` is about one replica, and has records that cannot be brokers.
    fn is_one_members_log(&self) -> bool {
        let has_role = self.attribute(Class::Follower).or(self.attribute(Class::Leader)).is_some();
        let records: Vec<_> = self.log.records().map(|(_, record)| record).collect();
        let has_repeat = records.windows(2).any(|pair| pair[0].token.text() == pair[1].token.text());
        let mut fields = records.iter().flat_map(|record| &record.fields);
        self.first.class.is_role()
            && (has_role || self.label.name.is_some())
            && (has_repeat || fields.any(|field| field.class == Class::Epoch || is_message(field)))
    }

    /// Rejects a line that may have been meant as something other than this row.
    fn check_is_row(&self) -> Result<(), ParseError> {
        let RowSyntax { first, label, log } = self;
        let has_log_end = self.attribute(Class::LogEnd).is_some();
        let lacks_log = log.cells.is_empty() && !has_log_end;
        let has_one_number = !has_log_end
            && !log.has_brackets
            && matches!(&log.cells[..], [Some(only)] if peek(&only.fields) == [Some(Class::Number), None]);
        let is_flag = matches!(first.class, Class::Leader | Class::Out | Class::Down);
        let lists_replicas =
            first.is_one_of("isr elr ar replicas") || (first.is_one_of("osr") && label.is_delimited);
        match label.unusual_name() {
            _ if lists_replicas && !has_log_end && !self.is_one_members_log() => {
                Err(first.refuse(Advice::MarkRows))
            }
            _ if first.class == Class::Term && (label.is_delimited || !log.has_brackets) => {
                Err(first.unexpected())
            }
            Some(name) if lacks_log || has_one_number => Err(name.unexpected()),
            _ if lacks_log && (label.name.is_none() || self.attribute(Class::Watermark).is_some()) => {
                Err(first.error(Problem::MissingLog))
            }
            _ if lacks_log && is_flag => Err(first.quote(Problem::AmbiguousLine)),
            _ if has_one_number && is_flag && label.name.is_none() && label.attributes.len() == 1 => {
                Err(first.quote(Problem::AmbiguousLine))
            }
            _ => Ok(()),
        }
    }
}

/// Whether a line begins with a list's bullet. In `- leader`, the dash is an empty log.
pub(super) fn has_bullet(line: &[Token<'_>]) -> bool {
    let [dash, next, rest @ ..] = line else { return false };
    let has_label = line.windows(2).any(|pair| pair[1].class == Class::Colon && !pair[0].class.takes_value());
    dash.is_one_of("-")
        && match next.class {
            Class::Broker | Class::MinIsr | Class::Watermark => true,
            Class::Word => has_label || is_usual_name(next),
            Class::Follower if peek(rest) == [Some(Class::Number)] => true,
            class => (has_label || contains(rest, Class::LogEnd)) && class != Class::Border,
        }
}
