//! Splits a rule into names, numbers and punctuation.

use super::error::{ErrorKind, RuleError};
use alloc::vec::Vec;
use core::ops::Range;

/// Longer symbols come before their prefixes.
const SYMBOLS: &str = "=== !== ... == != <= >= => && || ?? ?. ** >> << // /* ( ) [ ] , . ? : ! < > + - * / %";
/// Common spellings from other languages and keyboards, each followed by the right one.
const SPELLINGS: &str = "= == & && | || and && or || not ! True true False false None null ≥ >= ≤ <= ≠ != \
                         ** a*a >> floor(a/2) << a*2";
const STATEMENTS: &str = "if else return let const var for while function { } ; // /*";

/// The byte ranges of the tokens. A semicolon at the end is ignored.
pub(super) fn tokens(source: &str) -> Result<Vec<Range<usize>>, RuleError> {
    let code = source.trim_end().trim_end_matches(';');
    let mut tokens = Vec::new();
    let mut at = 0;
    while let Some(first) = code[at..].chars().next() {
        let rest = &code[at..];
        let run = |test: fn(char) -> bool| rest.find(|letter| !test(letter)).unwrap_or(rest.len());
        let known = match first {
            _ if first.is_whitespace() => {
                at += first.len_utf8();
                continue;
            }
            _ if is_number(rest) => {
                let digits = run(|letter| letter.is_ascii_digit() || matches!(letter, '.' | '_'));
                Some(digits + exponent_length(&rest[digits..]))
            }
            // In `a?.5:1`, the dot belongs to the number.
            '?' if is_number(&rest[1..]) => Some(1),
            // `x | 0` rounds, so `||` would be the wrong advice.
            '|' if rest[1..].trim_start().starts_with('0') => {
                return Err(RuleError::new(ErrorKind::Spelling, source, at..at + 1).offering(&["floor(a)"]));
            }
            _ if is_name(rest) => Some(run(|letter| letter.is_ascii_alphanumeric() || letter == '_')),
            _ => SYMBOLS.split(' ').find(|symbol| rest.starts_with(symbol)).map(str::len),
        };
        let span = at..at + known.unwrap_or(first.len_utf8());
        let text = &source[span.clone()];
        let spellings: Vec<&str> = SPELLINGS.split(' ').collect();
        if let Some(pair) = spellings.chunks(2).find(|pair| pair[0] == text) {
            return Err(RuleError::new(ErrorKind::Spelling, source, span).offering(&pair[1..]));
        }
        if STATEMENTS.split(' ').any(|word| word == text) {
            return Err(RuleError::new(ErrorKind::Statement, source, span));
        }
        if known.is_none() {
            return Err(RuleError::new(ErrorKind::Character, source, span));
        }
        at = span.end;
        tokens.push(span);
    }
    Ok(tokens)
}

pub(super) fn is_name(token: &str) -> bool {
    token.starts_with(|letter: char| letter.is_ascii_alphabetic() || letter == '_')
}

fn is_number(text: &str) -> bool {
    text.strip_prefix('.').unwrap_or(text).starts_with(|letter: char| letter.is_ascii_digit())
}

/// The length of the exponent, such as `e3` or `E-3`, at the start of `text`; 0 if there is none.
fn exponent_length(text: &str) -> usize {
    let Some(signed) = text.strip_prefix(['e', 'E']) else { return 0 };
    let digits = signed.strip_prefix(['+', '-']).unwrap_or(signed);
    let rest = digits.trim_start_matches(|letter: char| letter.is_ascii_digit());
    if rest.len() < digits.len() { text.len() - rest.len() } else { 0 }
}

/// Parses a decimal number such as `30_000`, `.5` or `1e3`.
pub(super) fn number(token: &str) -> Option<f64> {
    if !is_number(token) {
        return None;
    }
    token.replace('_', "").parse().ok().filter(|number: &f64| number.is_finite())
}

#[cfg(test)]
mod tests {
    use super::number;

    #[test]
    fn a_number_is_any_finite_decimal() {
        assert_eq!(
            ["30_000", ".5", "2.", "1E-3", "1e20"].map(number),
            [3e4, 0.5, 2.0, 0.001, 1e20].map(Some)
        );
        assert_eq!(["1.2.3", "1e999", "inf", "NaN", "."].map(number), [None; 5]);
    }
}
