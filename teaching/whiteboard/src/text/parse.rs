//! Reads the lines of a drawing.

use super::attribute::read_note;
use super::build::build;
use super::header::{Header, is_header, is_rule};
use super::label::is_usual_name;
use super::numbering::check_numbering;
use super::record::has_number_pairs;
use super::remark::Warnings;
use super::row::{RowSyntax, has_bullet};
use super::token::{Class, Token, contains, peek, split_number, tokenize, words};
use super::{Advice, FORMAT, MAX_TEXT_BYTES, ParseError, Problem, Warning};
use crate::drawing::{Drawing, Kind, Limit};

/// A drawing as it was written.
#[derive(Default)]
pub(super) struct Syntax<'a> {
    pub(super) header: Option<Header>,
    pub(super) rows: Vec<RowSyntax<'a>>,
    pub(super) high_watermark: Option<u32>,
    pub(super) min_insync_replicas: Option<u32>,
}

#[derive(Default)]
struct Parser<'a> {
    syntax: Syntax<'a>,
    kind: Option<Kind>,
    default_kind: Option<Kind>,
    has_pairs: bool,
    warnings: Warnings,
}

impl Drawing {
    /// Reads a drawing, which may be impossible but is within the limits.
    pub fn parse(text: &str) -> Result<Drawing, ParseError> {
        Drawing::parse_with_warnings(text, None).map(|(drawing, _)| drawing)
    }

    /// Like [`Drawing::parse`], with a kind for text that names none. It also reports what was ignored, added or interpreted.
    pub fn parse_with_warnings(
        text: &str,
        default_kind: Option<Kind>,
    ) -> Result<(Drawing, Vec<Warning>), ParseError> {
        let error = |line, problem| ParseError { line, column: 1, problem, advice: None };
        if text.len() > MAX_TEXT_BYTES {
            return Err(error(1, Problem::TooLong));
        }
        let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
        let source: Vec<Vec<char>> = text
            .trim_end()
            .split(['\n', '\r', '\u{2028}'])
            .map(
                |line| if line.trim_start().starts_with("```") { Vec::new() } else { line.chars().collect() },
            )
            .collect();
        let mut parser = Parser { default_kind, ..Parser::default() };
        parser.read(&source).map_err(|error| blame_separator(error, &source))?;
        let kind = parser.kind.or(default_kind).ok_or(error(1, Problem::MissingKind))?;
        let drawing = build(kind, &parser.syntax, &mut parser.warnings)
            .map_err(|error| blame_separator(error, &source))?;
        drawing.check_limits().map_err(|limit| error(source.len(), Problem::Limit(limit)))?;
        check_numbering(&parser.syntax, &drawing, &mut parser.warnings);
        Ok((drawing, parser.warnings.into_list()))
    }
}

impl<'a> Parser<'a> {
    fn read(&mut self, source: &'a [Vec<char>]) -> Result<(), ParseError> {
        let mut lines: Vec<_> =
            (1..).zip(source).map(|(number, line)| self.strip(tokenize(number, line))).collect();
        lines.retain(|line| !line.is_empty());
        split_single_line(&mut lines);
        self.has_pairs = lines.iter().any(|line| has_number_pairs(split_note(line).0));
        for (index, line) in lines.iter().enumerate().filter(|(_, line)| !is_rule(line)) {
            self.read_line(line, &lines[index + 1..])?;
        }
        Ok(())
    }

    /// Removes a line's comment, marks and bullet. A comment is reported if it seems to hide a role or a log.
    fn strip(&mut self, mut line: Vec<Token<'a>>) -> Vec<Token<'a>> {
        if let Some(start) = line.iter().position(|token| token.class == Class::Comment) {
            let comment = line.split_off(start);
            let is_role = |token: &Token<'_>| {
                matches!(token.class, Class::Leader | Class::Out | Class::Down | Class::Isr)
            };
            let hides_log =
                !line.iter().any(|token| token.class.is_cell()) && contains(&comment, Class::Number);
            // `#1: 1 1` may be a row, and `#,0,1` a header.
            let is_attached = comment.get(1).is_some_and(|next| comment[0].distance(next) == 0);
            if (hides_log && is_attached) || (may_be_row(&line) && (hides_log || comment.iter().any(is_role)))
            {
                self.warnings.ignore(&comment);
            }
        }
        line.iter()
            .filter(|token| token.class == Class::Mark)
            .for_each(|&mark| self.warnings.ignore(&[mark]));
        // In a note, a mark ends a clause.
        let note = line.split_off(split_note(&line).0.len());
        line.retain(|token| token.class != Class::Mark);
        line.extend(note);
        line.split_off(usize::from(has_bullet(&line)))
    }

    fn read_line(&mut self, line: &[Token<'a>], later: &[Vec<Token<'a>>]) -> Result<(), ParseError> {
        let (line, note) = split_note(line);
        let first = words(line).first().copied();
        match first {
            Some(keyword) if keyword.is_one_of("drawing") => {
                let format = self.read_value(keyword, line, 1)?;
                if format != FORMAT {
                    return Err(keyword.error(Problem::UnknownFormat));
                }
            }
            Some(keyword) if kind_of(line).is_some() => {
                if self.kind.is_some() {
                    return Err(keyword.unexpected());
                }
                self.kind = kind_of(line);
            }
            Some(keyword) if !may_be_row(line) => self.read_setting(keyword, line)?,
            _ if self.is_header(line, later) => {
                self.syntax.header = Some(Header::read(line, &mut self.warnings)?)
            }
            Some(first) => return self.read_row(first, line, note),
            None => {}
        }
        self.warnings.ignore(note);
        Ok(())
    }

    fn is_header(&self, line: &[Token<'a>], later: &[Vec<Token<'a>>]) -> bool {
        if peek(&words(line)) == [Some(Class::Offset)] {
            return !contains(line, Class::Term) || peek(line) != [Some(Class::Open)];
        }
        // A frame around a row's boxes has corners, unlike the rule in a Markdown table.
        let is_underlined = later.first().is_some_and(|next| is_rule(next) && contains(next, Class::Border));
        let next = later.iter().find(|next| !is_rule(next)).map_or(&[][..], Vec::as_slice);
        self.syntax.header.is_none() && self.syntax.rows.is_empty() && is_header(line, next, is_underlined)
    }

    /// The kind, which cannot change after this token.
    fn settle_kind(&mut self, token: Token<'_>) -> Result<Kind, ParseError> {
        self.kind = self.kind.or(self.default_kind);
        self.kind.ok_or(token.error(Problem::MissingKind))
    }

    fn read_setting(&mut self, keyword: Token<'a>, line: &[Token<'a>]) -> Result<(), ParseError> {
        let is_min_isr = keyword.class == Class::MinIsr;
        if self.settle_kind(keyword)? == Kind::Raft && is_min_isr {
            return Err(keyword.quote(Problem::NotInRaft));
        }
        let value = self.read_value(keyword, line, u32::from(is_min_isr))?;
        let setting =
            if is_min_isr { &mut self.syntax.min_insync_replicas } else { &mut self.syntax.high_watermark };
        setting.replace(value).map_or(Ok(()), |_| Err(keyword.quote(Problem::Repeated)))
    }

    /// The only number in a line, apart from text in brackets: `HW = min(5, 3) = 3 (the slowest)`.
    fn read_value(&mut self, keyword: Token<'a>, line: &[Token<'a>], min: u32) -> Result<u32, ParseError> {
        let mut values = words(line).split_off(1);
        if values.len() > 1 {
            values.clear();
            for part in line[1..].split_inclusive(|token| token.is_one_of(")")) {
                let note = part.iter().position(|token| token.is_one_of("( min")).unwrap_or(part.len());
                let end = if contains(part, Class::Close) { note } else { part.len() };
                values.extend(words(&part[..end]));
                self.warnings.ignore(&part[end..]);
            }
        }
        let value = if peek(&values) == [Some(Class::Number), None] { values[0].number() } else { None };
        value.filter(|&value| value >= min).ok_or_else(|| keyword.quote(Problem::ExpectedNumber))
    }

    fn read_row(
        &mut self,
        first: Token<'a>,
        line: &[Token<'a>],
        note: &[Token<'a>],
    ) -> Result<(), ParseError> {
        let kind = self.settle_kind(first)?;
        let (tokens, mut attributes) = match &self.syntax.header {
            Some(header) => header.split(line, &mut self.warnings),
            None => (line.to_vec(), Vec::new()),
        };
        attributes.extend(read_note(note, &mut self.warnings));
        let row = RowSyntax::read(first, &tokens, attributes, self.has_pairs, &mut self.warnings)?;
        // In a table, the comma in `| 1,005 |` would start another cell.
        let is_table = self.syntax.header.is_some() && line.iter().any(|token| token.is_one_of("| \t"));
        if is_table
            && row.log.end() == 0
            && let Some(number) = split_number(line)
        {
            return Err(number.refuse(Advice::NoSeparator));
        }
        let rows = &mut self.syntax.rows;
        if rows.len() == *kind.rows().end() {
            return Err(first.error(Problem::Limit(Limit::Rows(kind))));
        }
        // Below a row of records, `LEO=2` may describe that row.
        if first.class == Class::LogEnd
            && row.log.cells.is_empty()
            && rows.iter().any(|row| row.log.end() > 0)
        {
            return Err(first.quote(Problem::AmbiguousLine));
        }
        // In `S1 -> 1 1`, the note would be the log.
        if row.log.cells.is_empty()
            && row.bare_log_end().is_none()
            && note.first().is_some_and(|arrow| arrow.is_one_of("-> --> => →"))
        {
            return Err(note[0].unexpected());
        }
        rows.push(row);
        Ok(())
    }
}

/// Replaces an error within a number such as `1,005`, whose halves were read separately.
fn blame_separator(error: ParseError, source: &[Vec<char>]) -> ParseError {
    let line = source.get(error.line - 1).map_or(&[][..], Vec::as_slice);
    let number = split_number(&tokenize(error.line, line)).filter(|number| number.covers(error.column));
    number.map_or(error, |number| number.refuse(Advice::NoSeparator))
}

/// Splits a line before its note, which is the whole of a sentence in parentheses, or else begins with an arrow.
/// The arrow in a command, as in `x←3`, starts no note.
fn split_note<'t, 'a>(line: &'t [Token<'a>]) -> (&'t [Token<'a>], &'t [Token<'a>]) {
    if let [open, word, inner @ .., close] = line
        && open.is_one_of("(")
        && close.is_one_of(")")
        && word.class == Class::Word
        && !is_usual_name(word)
        && !contains(inner, Class::Close)
    {
        return line.split_at(0);
    }
    let is_command = |at: usize| {
        at > 0
            && matches!(&line[at - 1..], [name, arrow, value, ..]
        if name.class == Class::Word && name.distance(arrow) == 0 && value.class == Class::Number)
    };
    line.split_at(
        (0..line.len()).find(|&at| line[at].class == Class::Arrow && !is_command(at)).unwrap_or(line.len()),
    )
}

/// A drawing needs several rows. If one line has them all, `;` or ` / ` separates them.
fn split_single_line(lines: &mut Vec<Vec<Token<'_>>>) {
    let [index] = (0..lines.len()).filter(|&index| may_be_row(&lines[index])).collect::<Vec<_>>()[..] else {
        return;
    };
    let line = &lines[index];
    let has_slashes = line.windows(2).any(|pair| pair[1].is_one_of("/") && pair[0].distance(&pair[1]) > 0);
    let rows: Vec<_> =
        line.split(|token| token.is_one_of(if has_slashes { "/" } else { ";" })).map(<[_]>::to_vec).collect();
    if has_slashes || rows.iter().any(|row| row.len() > 1) {
        lines.splice(index..=index, rows);
    }
}

fn may_be_row(line: &[Token<'_>]) -> bool {
    let is_setting = |first: &Token<'_>| {
        matches!(first.class, Class::Watermark | Class::MinIsr) || first.is_one_of("drawing")
    };
    kind_of(line).is_none() && words(split_note(line).0).first().is_some_and(|first| !is_setting(first))
}

fn kind_of(line: &[Token<'_>]) -> Option<Kind> {
    match words(line).iter().map(Token::text).collect::<Vec<_>>().join(" ").as_str() {
        "partition" | "kafka" | "分区" | "kafka partition" | "kafka 分区" => Some(Kind::Partition),
        "raft" | "raft group" => Some(Kind::Raft),
        _ => None,
    }
}
