//! The line of titles or column numbers above pasted rows.

use super::attribute::{Attribute, read_note};
use super::label::{Label, is_usual_name};
use super::remark::Warnings;
use super::token::{Class, Token, contains, peek, words};
use super::{Advice, ParseError};

#[derive(Debug, Default)]
pub(super) struct Header {
    /// The number of the first column of records.
    pub(super) first_column: Option<u32>,
    /// What separates the columns.
    border: &'static str,
    columns: Vec<Column>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Column {
    Name,
    /// One record, below its number.
    Record,
    Log,
    /// The value of this attribute.
    Value(Class),
    /// A column with any other title.
    Note,
    Untitled,
}

/// Whether a line is only a table's horizontal rule.
pub(super) fn is_rule(line: &[Token<'_>]) -> bool {
    let text: String = line.iter().map(Token::text).collect();
    let is_tight = line.windows(2).all(|pair| pair[0].distance(&pair[1]) == 0);
    let has_dashes =
        ["--", ":-", "-:"].iter().any(|dashes| text.contains(dashes)) || (is_tight && text.contains("|-|-"));
    let is_long = line.iter().any(|token| token.text().starts_with("---"));
    text.chars().all(|sign| "|+-:\t".contains(sign)) && (is_long || (has_dashes && text.contains(['|', '+'])))
}

/// Whether a line before the first row is a header. `1 2 3` is also a log, so it must be underlined, or lack the label
/// with which the `next` line begins.
pub(super) fn is_header(line: &[Token<'_>], next: &[Token<'_>], is_underlined: bool) -> bool {
    let titles = words(line);
    let Some(first) = titles.first() else { return is_underlined };
    let label = Label::take(&mut &*line, &mut Warnings::default());
    let has_id = titles.get(1).is_some_and(|id| {
        id.class == Class::Number && (first.distance(id) < 2 || id.has_number_sign() || label.is_delimited)
    }) && !has_border_after_first_word(line);
    let is_replica =
        first.class.is_role() || is_usual_name(first) || (first.class != Class::Number && has_id);
    if is_replica || !counts_up(&titles) || contains(line, Class::Blank) {
        return false;
    }
    let has_only_titles = contains(line, Class::Broker)
        && titles.len() > 1
        && titles.iter().all(|title| title.number().is_none());
    if (is_underlined && contains(line, Class::Border))
        || (has_only_titles && has_border_after_first_word(line))
    {
        return true;
    }
    let are_numbers = titles.len() > 1 && titles[1..].iter().all(|title| title.class == Class::Number);
    match first.class {
        Class::Number => {
            let has_corner = line[0].class == Class::Border
                && peek(next) != [Some(Class::Border)]
                && contains(next, Class::Border);
            are_numbers && label.name.is_none() && (has_corner || has_first_label(next))
        }
        // In `broker,0,1,2`, the 0 is an id if the next line begins in the same way.
        Class::Broker => {
            let opening = |line: &[Token<'_>]| {
                Some((line.first()?.text(), line.get(1)?.class, line.first()?.distance(line.get(1)?)))
            };
            titles.get(1).is_some_and(|title| title.class == Class::Number) && opening(line) != opening(next)
        }
        _ => false,
    }
}

impl Header {
    pub(super) fn read(line: &[Token<'_>], warnings: &mut Warnings) -> Result<Header, ParseError> {
        let is_used = |border: &&str| line.iter().any(|token| token.is_one_of(border));
        let border = ["|", ";", ",", "\t"].into_iter().find(is_used).unwrap_or_default();
        let titles = cells(line, border);
        let is_replica = |title: &&Token<'_>| {
            matches!(title.class, Class::Broker | Class::Follower)
                || (title.class == Class::Word && is_usual_name(title))
        };
        if let [first, _, ..] =
            titles.iter().filter_map(|title| title.first()).filter(is_replica).collect::<Vec<_>>()[..]
        {
            return Err(first.refuse(Advice::OneRowPerLine));
        }
        let is_ruler =
            |token: &Token<'_>| matches!(token.class, Class::Number | Class::Offset | Class::Broker);
        if !counts_up(line) || (border.is_empty() && !words(line).iter().all(is_ruler)) {
            warnings.ignore(line);
        }
        let mut columns: Vec<Column> =
            titles.iter().enumerate().map(|(index, title)| column(index, title)).collect();
        if !columns
            .iter()
            .any(|column| matches!(column, Column::Record | Column::Log | Column::Value(Class::LogEnd)))
        {
            for (column, title) in
                columns.iter_mut().zip(&titles).filter(|(column, _)| **column != Column::Name)
            {
                if let Column::Value(_) = column {
                    return Err(title[0].unexpected());
                }
                warnings.ignore(title);
                *column = Column::Untitled;
            }
        }
        let first_column = line.iter().find(|token| token.class == Class::Number).and_then(Token::number);
        Ok(Header { first_column, border, columns })
    }

    /// Separates a row's label and log from the attributes in its other columns.
    pub(super) fn split<'a>(
        &self,
        line: &[Token<'a>],
        warnings: &mut Warnings,
    ) -> (Vec<Token<'a>>, Vec<Attribute<'a>>) {
        let Some(&border) = line.iter().find(|token| token.is_one_of(self.border)) else {
            return (line.to_vec(), Vec::new());
        };
        let mut tokens = Vec::new();
        let mut attributes = Vec::new();
        for (index, cell) in cells(line, self.border).into_iter().enumerate() {
            match (self.columns.get(index), cell) {
                (Some(Column::Name), [_, ..]) if is_name(cell) => {
                    tokens.extend(cell);
                    tokens.push(border.with_class(Class::Colon));
                }
                // The borders alone show a gap only between two records.
                (Some(Column::Record), [])
                    if self.border != "\t"
                        && tokens.last().is_some_and(|last: &Token<'_>| last.class == Class::Colon) =>
                {
                    tokens.extend([border.with_class(Class::Blank), border])
                }
                (Some(&Column::Value(class)), &[value]) if value.class == Class::Number => {
                    attributes.push(Attribute::implied(class, value));
                }
                (Some(Column::Value(_) | Column::Note), _) => attributes.extend(read_note(cell, warnings)),
                _ => {
                    tokens.extend(cell);
                    tokens.push(border);
                }
            }
        }
        (tokens, attributes)
    }
}

/// Whether a first cell has only a name. A row need not be divided as its header is.
fn is_name(cell: &[Token<'_>]) -> bool {
    let mut rest = cell;
    Label::take(&mut rest, &mut Warnings::default());
    if contains(cell, Class::Colon) || peek(cell) == [Some(Class::Broker), None] {
        return false;
    }
    cell.len() == 1
        || !rest.iter().any(|token| token.class.is_cell())
        || peek(cell) == [Some(Class::Word), Some(Class::Number), None]
        || peek(cell) == [Some(Class::Follower), Some(Class::Number), None]
}

fn column(index: usize, title: &[Token<'_>]) -> Column {
    match title.first().map(|first| first.class) {
        _ if title.iter().any(|token| token.number().is_some()) => Column::Record,
        _ if contains(title, Class::Log) => Column::Log,
        Some(class) if class.takes_value() => Column::Value(class),
        Some(Class::Broker) => Column::Name,
        _ if index == 0 && !title.iter().any(|word| word.is_one_of("role state status 角色 状态")) => {
            Column::Name
        }
        Some(_) => Column::Note,
        None => Column::Untitled,
    }
}

/// Splits a line into cells. A Markdown table also has a bar before its first column.
fn cells<'t, 'a>(line: &'t [Token<'a>], border: &str) -> Vec<&'t [Token<'a>]> {
    let start = usize::from(line.first().is_some_and(|first| first.is_one_of("|")));
    line[start..].split(|token| token.is_one_of(border)).collect()
}

fn counts_up(tokens: &[Token<'_>]) -> bool {
    let numbers: Vec<u32> =
        tokens.iter().filter(|token| token.class.is_cell()).filter_map(Token::number).collect();
    numbers.windows(2).all(|pair| pair[1].checked_sub(pair[0]) == Some(1))
}

/// Whether the row has a label with which a list of replicas begins, such as `S1`, `broker 0`, `a` or `leader:`.
fn has_first_label(row: &[Token<'_>]) -> bool {
    let label = Label::take(&mut &*row, &mut Warnings::default());
    let starts_with_leader = peek(&words(row)) == [Some(Class::Leader)];
    match label.name {
        _ if starts_with_leader => {
            label.is_delimited || has_border_after_first_word(row) || label.attributes.len() > 1
        }
        Some(name) if name.class == Class::Follower => false,
        Some(name) => {
            name.text().trim_end_matches('.').ends_with('a')
                || name.number().is_some_and(|number| number % 10 < 2)
        }
        None => label.is_delimited && label.attributes.is_empty(),
    }
}

fn has_border_after_first_word(line: &[Token<'_>]) -> bool {
    line.iter()
        .skip_while(|token| token.class.is_punctuation())
        .nth(1)
        .is_some_and(|token| token.class == Class::Border)
}
