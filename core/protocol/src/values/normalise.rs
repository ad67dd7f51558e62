//! Converts what a Chinese input method types to the ASCII that was meant: `１，２。５` to `1,2.5`.
//!
//! Unicode's NFKC would not be enough, because it keeps `。`, `、`, `【】`, `《》`, dashes and curly quotes. This module
//! knows no grammar, so callers must leave out free text, such as a record's value.

use alloc::borrow::Cow;
use alloc::string::String;

/// The distance from an ASCII character to its full-width form.
const FULL_WIDTH_SHIFT: u32 = 0xfee0;

/// Replaces full-width characters, Chinese punctuation and special spaces with ASCII. Other characters are kept.
pub fn fold(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }
    let mut folded = String::new();
    let mut at = 0;
    while at < text.len() {
        at += fold_next(&text[at..], &mut folded);
    }
    Cow::Owned(folded)
}

/// The byte offset in `text` that corresponds to a byte offset in `fold(text)`.
pub(crate) fn typed_offset(text: &str, folded_offset: usize) -> usize {
    let mut folded = String::new();
    let mut at = 0;
    while at < text.len() && folded.len() < folded_offset {
        at += fold_next(&text[at..], &mut folded);
    }
    at
}

/// Like `str::split_once` for an ASCII separator, however it was typed. Both parts stay as typed.
pub fn split_once<'a>(text: &'a str, separator: &str) -> Option<(&'a str, &'a str)> {
    let start = fold(text).find(separator)?;
    Some((&text[..typed_offset(text, start)], &text[typed_offset(text, start + separator.len())..]))
}

/// Like [`fold`] for a character without its neighbours.
pub fn fold_char(typed: char) -> char {
    match typed {
        '！'..='～' => char::from((typed as u32 - FULL_WIDTH_SHIFT) as u8),
        '。' | '｡' => '.',
        '、' | '､' => ',',
        '“' | '”' | '「' | '」' => '"',
        '‘' | '’' | '『' | '』' => '\'',
        '【' | '〔' => '[',
        '】' | '〕' => ']',
        '《' | '〈' => '<',
        '》' | '〉' => '>',
        '\u{2010}'..='\u{2015}' | '\u{2212}' => '-',
        '￥' => '$',
        _ if !typed.is_ascii() && typed.is_whitespace() => ' ',
        _ => typed,
    }
}

/// Appends the first character of `rest`, or its first run of dashes or dots, and returns the number of bytes read.
fn fold_next(rest: &str, folded: &mut String) -> usize {
    let Some(first) = rest.chars().next() else { return 0 };
    if !matches!(first, '—' | '…') {
        folded.push(fold_char(first));
        return first.len_utf8();
    }
    let after = rest.trim_start_matches(first);
    let length = rest.len() - after.len();
    let follows_word = folded.ends_with(|last: char| last.is_ascii_alphanumeric());
    let precedes_word = after.starts_with(|next| fold_char(next).is_ascii_alphabetic());
    let (sign, count) = match length / first.len_utf8() {
        _ if first == '…' => ('.', 3),
        // The underscore key types two dashes: `read——committed`, `————consumer——offsets`.
        2 if follows_word => ('_', 1),
        4 if precedes_word => ('_', 2),
        // Smart punctuation joins the two hyphens of an option.
        1 if precedes_word && !follows_word => ('-', 2),
        dashes => ('-', dashes),
    };
    folded.extend(core::iter::repeat_n(sign, count));
    length
}
