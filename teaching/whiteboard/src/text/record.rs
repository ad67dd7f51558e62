//! Reads a row's records. What their numbers mean is left to `notation`.

use super::remark::Warnings;
use super::token::{Class, Token, peek, span};
use super::{Advice, ParseError, Problem};

#[derive(Clone, Debug)]
pub(super) struct Record<'a> {
    /// The whole record.
    pub(super) token: Token<'a>,
    /// Its parts, of the classes `Number`, `Epoch`, `Offset` and `Word`.
    pub(super) fields: Vec<Token<'a>>,
}

#[derive(Debug, Default)]
pub(super) struct Log<'a> {
    /// `None` is an empty cell.
    pub(super) cells: Vec<Option<Record<'a>>>,
    pub(super) has_brackets: bool,
    /// Whether a bracket has ended it, so that a note can follow without an arrow.
    pub(super) is_closed: bool,
}

impl<'a> Record<'a> {
    pub(super) fn fields_of(&self, class: Class) -> impl Iterator<Item = &Token<'a>> {
        self.fields.iter().filter(move |field| field.class == class)
    }

    /// The value of the field of this class with this index.
    pub(super) fn value(&self, class: Class, index: usize) -> Option<u32> {
        self.fields_of(class).nth(index)?.number()
    }

    pub(super) fn name(&self) -> String {
        self.fields_of(Class::Word).map(Token::text).collect()
    }
}

impl<'a> Log<'a> {
    /// Takes the log with which `rest` begins. With `has_pairs`, `(1,2)` is one record instead of two.
    pub(super) fn take(
        rest: &mut &[Token<'a>],
        has_pairs: bool,
        warnings: &mut Warnings,
    ) -> Result<Log<'a>, ParseError> {
        if let [dash, next, ..] = *rest
            && dash.is_one_of("-")
            && matches!(next.class, Class::Number | Class::Epoch)
        {
            return Err(dash.error(Problem::AmbiguousDash));
        }
        let Some(&first) = rest.first() else { return Ok(Log::default()) };
        let mut log = Log::default();
        // The punctuation before each record, and after the latest one.
        let mut separators: Vec<Vec<Token<'a>>> = Vec::new();
        let mut pending = Vec::new();
        let mut depth = 0usize;
        while let Some(&token) = rest.first() {
            let is_term = token.class == Class::Term && first.class != Class::Term;
            if depth == 0 && (is_term || (!first.is_one_of("(") && starts_note(rest))) {
                break;
            }
            let is_set_apart = depth > 0 && !pending.is_empty();
            let record = take_tuple(rest, has_pairs).or_else(|| take_record(rest, is_set_apart));
            if record.is_none() {
                match token.class {
                    Class::Open if rest.get(1).is_some_and(|next| next.class.is_role()) => break,
                    Class::Open => depth += 1,
                    Class::Close => depth = depth.saturating_sub(1),
                    Class::Border | Class::Blank => {}
                    _ => break,
                }
                *rest = &rest[1..];
            }
            log.has_brackets |= token.class == Class::Open;
            if record.is_none() && token.class != Class::Blank {
                pending.push(token);
                continue;
            }
            log.cells.resize(log.cells.len() + empty_cells(&pending), None);
            separators.extend(record.is_some().then(|| pending.clone()));
            log.cells.push(record);
            pending.clear();
        }
        log.is_closed = log.has_brackets && depth == 0;
        check_separators(separators.get(1..).unwrap_or_default(), warnings)?;
        Ok(log)
    }

    /// Each record with its position.
    pub(super) fn records(&self) -> impl Iterator<Item = (usize, &Record<'a>)> {
        self.cells.iter().enumerate().filter_map(|(position, cell)| Some((position, cell.as_ref()?)))
    }

    pub(super) fn end(&self) -> usize {
        self.cells.iter().rposition(Option::is_some).map_or(0, |last| last + 1)
    }
}

/// Whether a line has several pairs of plain numbers, as in `(1,1) (2,1)`. `[1 1] [2 2]` groups records by epoch instead.
pub(super) fn has_number_pairs(line: &[Token<'_>]) -> bool {
    let is_numeric =
        |group: &&[Token<'_>]| group.iter().all(|token| matches!(token.class, Class::Number | Class::Border));
    let groups: Vec<_> =
        (0..line.len()).filter_map(|start| enclosed(&line[start..])).filter(is_numeric).collect();
    groups.len() > 1
        && groups.iter().all(|group| fields(group).is_some_and(|fields| fields.len() == 2))
        && groups.iter().any(|group| group[0].text() != group[1].text())
}

/// The contents of the brackets with which the tokens begin, unless they contain more brackets.
fn enclosed<'t, 'a>(tokens: &'t [Token<'a>]) -> Option<&'t [Token<'a>]> {
    let (_, inner) = tokens.split_first().filter(|(open, _)| open.class == Class::Open)?;
    let end = inner.iter().position(|token| matches!(token.class, Class::Open | Class::Close))?;
    (inner[end].class == Class::Close).then_some(&inner[..end])
}

fn starts_note(tokens: &[Token<'_>]) -> bool {
    let mut inner = tokens.iter().take_while(|token| token.class != Class::Close);
    tokens[0].is_one_of("(") && inner.any(|token| !token.class.is_cell() && !token.class.is_punctuation())
}

/// Takes a record such as `(0, e1)` or `[1, x=3]`. Fields of one class, as in `[1, 1, 2]`, are a list of records.
fn take_tuple<'a>(rest: &mut &[Token<'a>], has_pairs: bool) -> Option<Record<'a>> {
    let inner = enclosed(rest)?;
    let fields = fields(inner)?;
    let numbers = fields.iter().filter(|field| field.class != Class::Word).count();
    let is_mixed = fields.iter().any(|field| field.class != fields[0].class);
    if numbers > 2 || !(is_mixed || (has_pairs && numbers == 2)) {
        return None;
    }
    Some(Record { token: span(rest.split_off(..inner.len() + 2)?)?, fields })
}

/// Takes a record such as `2`, `m0`, `0:e1` or `m0(e1)`. Any word can be a record if it `is_set_apart` in brackets.
fn take_record<'a>(rest: &mut &[Token<'a>], is_set_apart: bool) -> Option<Record<'a>> {
    let mut after = *rest;
    let first = take_field(&mut after)?;
    let mut parts = vec![first];
    while let [Some(Class::Colon | Class::Link), Some(next)] = peek(after)
        && !next.is_role()
    {
        after = &after[1..];
        parts.push(take_field(&mut after)?);
    }
    // A command can have two words: `[1: set x=3]`.
    if is_set_apart
        && peek(&parts[1..]) == [Some(Class::Word), None]
        && after.first().is_some_and(|next| next.class == Class::Word)
        && first.class != Class::Word
    {
        parts.push(take_field(&mut after)?);
    }
    if let Some(inner) = enclosed(after)
        && let Some(suffix) = fields(inner)
        && (first.distance(&after[0]) == 0
            || (first.class != Class::Epoch && peek(inner) == [Some(Class::Epoch)]))
    {
        parts.extend(suffix);
        after = &after[inner.len() + 2..];
    }
    let is_alone = is_set_apart && matches!(peek(after), [Some(Class::Border | Class::Close)]);
    let is_short_name = first.number().is_some() || first.text().len() == 1;
    if first.class == Class::Word && parts.len() == 1 && !is_alone && !is_short_name {
        return None;
    }
    Some(Record { token: span(rest.split_off(..rest.len() - after.len())?)?, fields: parts })
}

/// The tokens as a list of fields, if they are nothing else.
fn fields<'a>(mut rest: &[Token<'a>]) -> Option<Vec<Token<'a>>> {
    let mut fields = Vec::new();
    while let Some(first) = rest.first() {
        match first.class {
            Class::Border => rest = &rest[1..],
            _ => fields.push(take_field(&mut rest)?),
        }
    }
    Some(fields)
}

fn take_field<'a>(rest: &mut &[Token<'a>]) -> Option<Token<'a>> {
    let first = rest.first()?;
    let keyword = if first.class == Class::Term { Class::Epoch } else { Class::Offset };
    let (class, length) = match peek(rest) {
        [Some(Class::Number | Class::Epoch), _, _] => (first.class, 1),
        [Some(Class::Term | Class::Offset), Some(Class::Number), _] => (keyword, 2),
        [Some(Class::Term | Class::Offset), Some(Class::Colon), Some(Class::Number)] => (keyword, 3),
        [Some(Class::Word), _, Some(Class::Number)] if first.is_one_of("e t") && rest[1].is_one_of("=") => {
            (Class::Epoch, 3)
        }
        // A command, such as `x=3`.
        [Some(Class::Word), _, Some(Class::Number | Class::Word)] if rest[1].is_one_of("= <- ←") => {
            if first.text().len() > 1 && !first.is_one_of("cmd command key value") {
                return None;
            }
            (Class::Word, 3)
        }
        // A range, such as `m0-m5`, is not a name.
        [Some(Class::Word), _, _] if is_name(&first.stem()) => (Class::Word, 1),
        _ => return None,
    };
    Some(span(rest.split_off(..length)?)?.with_class(class))
}

fn is_name(stem: &str) -> bool {
    stem == "no-op" || (!stem.is_empty() && stem.chars().all(char::is_alphabetic))
}

/// The number of empty cells that this punctuation encloses.
fn empty_cells(punctuation: &[Token<'_>]) -> usize {
    let count = |border| punctuation.iter().filter(|token| token.is_one_of(border)).count();
    ["|", ";", ",", "\t"].into_iter().find_map(|border| count(border).checked_sub(1)).unwrap_or(0)
}

/// Punctuation between only some of the records means more than a space: a semicolon may end a row, and a bar, a comma or a
/// bracket may mark what is committed.
fn check_separators(separators: &[Vec<Token<'_>>], warnings: &mut Warnings) -> Result<(), ParseError> {
    for signs in [";", "|", ",", "( ) [ ] { }"] {
        let found: Vec<_> = separators
            .iter()
            .filter_map(|between| between.iter().find(|token| token.is_one_of(signs)))
            .collect();
        if found.len() < separators.len()
            && let Some(&&sign) = found.first()
        {
            if signs == ";" {
                return Err(sign.refuse(Advice::OneRowPerLine));
            }
            warnings.ignore(&[sign]);
        }
    }
    Ok(())
}
