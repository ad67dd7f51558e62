//! Splits a line into tokens.

use super::keyword::{NEGATIONS, keyword};
use super::{Advice, ParseError, Problem};
use kraftscope_core::normalise::fold_char;

/// The most characters that an error or a warning quotes.
const MAX_QUOTED_CHARS: usize = 32;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Class {
    Number,
    /// `e2` or, for a term, `t2`.
    Epoch,
    /// No record.
    Blank,
    /// Any word that is not a keyword.
    Word,
    Open,
    Close,
    /// `:` or `=`.
    Colon,
    /// `@` or `/`.
    Link,
    /// What separates the cells of a list or a table.
    Border,
    Arrow,
    /// The `#` that starts a comment.
    Comment,
    /// A decoration, such as a tick or a star.
    Mark,
    /// Anything else, including a negated role.
    Other,
    Leader,
    Follower,
    Out,
    Down,
    /// A keyword that states the default, such as `up`.
    Healthy,
    Isr,
    Broker,
    Log,
    LogEnd,
    Watermark,
    MinIsr,
    Term,
    Offset,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Token<'a> {
    pub(super) class: Class,
    /// The whole line as it was typed, and its number from 1.
    source: &'a [char],
    line: usize,
    start: usize,
    end: usize,
}

pub(super) fn tokenize(line: usize, source: &[char]) -> Vec<Token<'_>> {
    let text: Vec<char> = source.iter().copied().map(fold).collect();
    let mut tokens: Vec<Token<'_>> = Vec::new();
    // Markdown's quotations and bullets.
    let mut start = text.iter().take_while(|&&sign| " >*•".contains(sign)).count();
    while start < text.len() {
        let (class, length) = scan(&text[start..], &tokens);
        let end = start + length;
        match (class, tokens.last_mut()) {
            (Some(class), Some(last)) if class.is_role() && last.is_one_of(NEGATIONS) => {
                last.class = Class::Other;
                last.end = end;
            }
            (Some(class), _) => tokens.push(Token { class, source, line, start, end }),
            (None, _) => {}
        }
        start = end;
    }
    tokens
}

fn fold(sign: char) -> char {
    match fold_char(sign) {
        '│' | '┃' | '║' => '|',
        '`' | '"' | '\u{200b}' | '\u{feff}' | '\u{fe0f}' | '\u{b}' | '\u{c}' | '─'..='╿' => ' ',
        other => other.to_ascii_lowercase(),
    }
}

/// The class and the length of the next token. Layout has no class.
fn scan(text: &[char], before: &[Token<'_>]) -> (Option<Class>, usize) {
    let spaces = || text[1..].iter().take_while(|&&sign| sign == ' ').count();
    if let Some(length) = grouped_number(text, before) {
        return (Some(Class::Number), length);
    }
    let class = match text {
        ['[', ..] if text.get(1 + spaces()) == Some(&']') => return (Some(Class::Blank), spaces() + 2),
        [' ', ..] => return (None, 1),
        ['*', '*', ..] => return (None, 2),
        ['#', rest @ ..] if is_number_sign(before, rest) => return (None, 1),
        ['#', ..] => Class::Comment,
        ['[' | '(' | '{', ..] => Class::Open,
        [']' | ')' | '}', ..] => Class::Close,
        [':' | '=', ..] => Class::Colon,
        ['@' | '/', ..] => Class::Link,
        ['|' | ',' | ';' | '\t', ..] => Class::Border,
        ['*' | '^' | '↑' | '↓' | '▲' | '▼' | '☀'..='➿', ..] => Class::Mark,
        _ => Class::Other,
    };
    let (class, length) = keyword(text).or_else(|| word(text)).unwrap_or((class, 1));
    (Some(class), length)
}

/// The length of a number with thousands separators, such as `1,005`, after a keyword that takes one offset.
fn grouped_number(text: &[char], before: &[Token<'_>]) -> Option<usize> {
    let digits = |from: usize| text[from..].iter().take_while(|sign| sign.is_ascii_digit()).count();
    let first = Some(digits(0)).filter(|count| (1..=3).contains(count))?;
    let mut length = first;
    while matches!(text.get(length), Some(',' | '_')) && digits(length + 1) == 3 {
        length += 4;
    }
    let previous = before.iter().rfind(|token| token.class != Class::Colon)?;
    let is_one_value = matches!(previous.class, Class::LogEnd | Class::Watermark);
    (length > first && is_one_value).then_some(length)
}

/// Whether a `#` belongs to a label, as in `Broker #1:`.
fn is_number_sign(before: &[Token<'_>], rest: &[char]) -> bool {
    let id = rest.strip_prefix(&[' ']).unwrap_or(rest);
    let digits = id.iter().take_while(|sign| sign.is_ascii_digit()).count();
    digits > 0
        && match before.last().map(|last| last.class) {
            Some(Class::Broker) => true,
            Some(Class::Follower | Class::Leader) => !before.iter().any(|token| token.class.is_cell()),
            Some(Class::Word | Class::Log) => id.get(digits) == Some(&':'),
            _ => false,
        }
}

fn word(text: &[char]) -> Option<(Class, usize)> {
    // Chinese needs no space before or after a Latin word.
    let is_chinese = |sign: char| sign >= '\u{2e80}';
    let continues = |&&sign: &&char| match sign {
        '0'..='9' | '-' | '_' | '.' => true,
        _ => sign.is_alphabetic() && is_chinese(sign) == is_chinese(text[0]),
    };
    let word = &text[..text.iter().take_while(continues).count()];
    let is_number = |digits: &[char]| !digits.is_empty() && digits.iter().all(char::is_ascii_digit);
    let class = match word {
        [] => return None,
        ['-' | '_'] | ['-', '-'] | ['_', '_'] => Class::Blank,
        ['e' | 't', digits @ ..] if is_number(digits) => Class::Epoch,
        _ if is_number(word) => Class::Number,
        _ => Class::Word,
    };
    Some((class, word.len()))
}

/// The first numbers that seem to be one, with a thousands separator: `1,500` or `1 005`, but not `99,100`.
pub(super) fn split_number<'a>(line: &[Token<'a>]) -> Option<Token<'a>> {
    words(line).windows(2).find_map(|pair| {
        if peek(pair) != [Some(Class::Number); 2] {
            return None;
        }
        let whole = span(pair)?;
        let group = pair[1].text();
        let is_separated = pair[0].distance(&pair[1]) == 1
            && (whole.text().contains(',') || (whole.text().contains(' ') && group.starts_with('0')));
        let counts_up = pair[0].number()?.checked_add(1) == pair[1].number();
        (is_separated && group.len() == 3 && pair[0].text().len() < 3 && !counts_up).then_some(whole)
    })
}

/// The classes of the first `N` tokens, for matching a rule.
pub(super) fn peek<const N: usize>(tokens: &[Token<'_>]) -> [Option<Class>; N] {
    std::array::from_fn(|index| tokens.get(index).map(|token| token.class))
}

pub(super) fn contains(tokens: &[Token<'_>], class: Class) -> bool {
    tokens.iter().any(|token| token.class == class)
}

/// The tokens without punctuation.
pub(super) fn words<'a>(tokens: &[Token<'a>]) -> Vec<Token<'a>> {
    tokens.iter().copied().filter(|token| !token.class.is_punctuation()).collect()
}

/// One token that covers all of these, for quoting them.
pub(super) fn span<'a>(tokens: &[Token<'a>]) -> Option<Token<'a>> {
    Some(tokens.first()?.through(tokens.last()?))
}

impl Class {
    pub(super) const fn is_role(self) -> bool {
        matches!(
            self,
            Class::Leader | Class::Follower | Class::Out | Class::Down | Class::Healthy | Class::Isr
        )
    }

    pub(super) const fn takes_value(self) -> bool {
        matches!(self, Class::LogEnd | Class::Watermark | Class::Term)
    }

    pub(super) const fn is_cell(self) -> bool {
        matches!(self, Class::Number | Class::Epoch | Class::Blank)
    }

    pub(super) const fn is_punctuation(self) -> bool {
        matches!(self, Class::Open | Class::Close | Class::Colon | Class::Border)
    }
}

impl<'a> Token<'a> {
    /// The text in lower case, with full-width characters folded.
    pub(super) fn text(&self) -> String {
        self.source[self.start..self.end].iter().copied().map(fold).collect()
    }

    /// The text before a final number: `m` for `m12`.
    pub(super) fn stem(&self) -> String {
        self.text()
            .trim_end_matches(|sign: char| sign.is_ascii_digit())
            .trim_end_matches(['-', '_'])
            .to_owned()
    }

    /// Whether it is in a list that is separated by spaces.
    pub(super) fn is_one_of(&self, list: &str) -> bool {
        list.contains(fold(self.source[self.start])) && list.split(' ').any(|word| word == self.text())
    }

    /// The first number in it. Too large a number becomes the largest, so that it exceeds a limit.
    pub(super) fn number(&self) -> Option<u32> {
        let mut text = self.text();
        if self.class == Class::Number {
            text.retain(|sign| !",_".contains(sign));
        }
        let digits = text.split(|sign: char| !sign.is_ascii_digit()).find(|digits| !digits.is_empty())?;
        Some(digits.parse().unwrap_or(u32::MAX))
    }

    /// The number of characters between it and a later token.
    pub(super) const fn distance(&self, next: &Token<'_>) -> usize {
        next.start.saturating_sub(self.end)
    }

    /// Whether it includes this column, counted from 1.
    pub(super) const fn covers(&self, column: usize) -> bool {
        self.start < column && column <= self.end
    }

    /// Whether a `#` stands directly before it.
    pub(super) fn has_number_sign(&self) -> bool {
        self.source[..self.start].last().is_some_and(|&sign| fold(sign) == '#')
    }

    /// Extends it to the end of a later token in its line.
    pub(super) fn through(self, last: &Token<'_>) -> Token<'a> {
        Token { end: last.end.max(self.end), ..self }
    }

    pub(super) const fn with_class(self, class: Class) -> Token<'a> {
        Token { class, ..self }
    }

    /// The text as it was typed, shortened for a message.
    pub(super) fn excerpt(&self) -> String {
        let typed = &self.source[self.start..self.end];
        let shown =
            typed.iter().take(MAX_QUOTED_CHARS).map(|&sign| if sign.is_control() { ' ' } else { sign });
        shown.chain((typed.len() > MAX_QUOTED_CHARS).then_some('…')).collect()
    }

    pub(super) const fn error(&self, problem: Problem) -> ParseError {
        ParseError { line: self.line, column: self.start + 1, problem, advice: None }
    }

    /// An error that quotes the token.
    pub(super) fn quote(&self, problem: fn(String) -> Problem) -> ParseError {
        self.error(problem(self.excerpt().chars().map(fold).collect()))
    }

    pub(super) fn unexpected(&self) -> ParseError {
        self.quote(Problem::UnexpectedWord)
    }

    pub(super) fn refuse(&self, advice: Advice) -> ParseError {
        ParseError { advice: Some(advice), ..self.error(Problem::UnexpectedWord(self.excerpt())) }
    }
}
