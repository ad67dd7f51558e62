//! `grep` and `egrep`.

use super::Flags;
use crate::terminal::Printed;
use regex_lite::{Regex, RegexBuilder};

/// The maximum size of a compiled regular expression, which bounds the time to match a line.
const MAX_REGEX_BYTES: usize = 100_000;

/// Compiles an extended regular expression.
pub(in crate::terminal) fn regex(pattern: &str, ignores_case: bool) -> Result<Regex, String> {
    let built = RegexBuilder::new(pattern).case_insensitive(ignores_case).size_limit(MAX_REGEX_BYTES).build();
    built.map_err(|error| {
        format!("Invalid regular expression: {error}. Put \\ before a special character to match it.")
    })
}

/// Translates a POSIX pattern. In a basic one, `(){}+?` are special only after a backslash. Unlike in GNU grep, `|`
/// always separates alternatives.
fn translate(pattern: &str, is_extended: bool) -> String {
    let mut translated = String::new();
    let mut chars = pattern.chars();
    let mut is_in_class = false;
    while let Some(sign) = chars.next() {
        let is_escaped = sign == '\\' && !chars.as_str().is_empty();
        let sign = if is_escaped { chars.next().unwrap_or(sign) } else { sign };
        let needs_backslash = match sign {
            _ if is_in_class => is_escaped,
            '{' if !chars.as_str().starts_with(|next: char| next.is_ascii_digit()) => true,
            '|' if !is_extended => false,
            '(' | ')' | '{' | '}' | '+' | '?' if !is_extended => !is_escaped,
            _ => is_escaped,
        };
        if !is_escaped {
            is_in_class = sign == '[' || (is_in_class && sign != ']');
        }
        translated.extend(needs_backslash.then_some('\\').into_iter().chain([sign]));
    }
    translated
}

pub(super) fn grep(name: &str, words: &[&str], lines: &[&str]) -> Printed {
    let flags = Flags::parse(name, words, "ivcEFonw", "eABCm")?;
    let patterns: Vec<&str> = flags.values('e').chain(flags.operands.iter().copied()).collect();
    if flags.operands.len() != usize::from(!flags.has('e')) {
        return Err("grep needs one pattern, and reads only from the pipe. Quote a pattern that has spaces."
            .to_owned());
    }
    let convert = |pattern: &&str| match flags.has('F') {
        true => regex_lite::escape(pattern),
        false => translate(pattern, flags.has('E') || name == "egrep"),
    };
    let pattern = patterns.iter().map(convert).collect::<Vec<_>>().join("|");
    let edge = if flags.has('w') { r"\b" } else { "" };
    let regex = regex(&format!("{edge}(?:{pattern}){edge}"), flags.has('i'))?;
    let found = (0..lines.len()).filter(|&at| regex.is_match(lines[at]) != flags.has('v'));
    let found: Vec<usize> = found.take(flags.number('m')?.unwrap_or(usize::MAX)).collect();
    let around = flags.number('C')?;
    let before = flags.number('B')?.or(around);
    let after = flags.number('A')?.or(around);
    if flags.has('c') {
        return Ok(format!("{}\n", found.len()));
    }
    let mut text = String::new();
    let mut next = 0;
    for &at in &found {
        let first = at.saturating_sub(before.unwrap_or(0)).max(next);
        if before.or(after).is_some() && next > 0 && first > next {
            text += "--\n";
        }
        next = at.saturating_add(after.unwrap_or(0)).min(lines.len() - 1) + 1;
        for (index, line) in lines.iter().enumerate().take(next).skip(first) {
            let mark = if found.binary_search(&index).is_ok() { ':' } else { '-' };
            let number = if flags.has('n') { format!("{}{mark}", index + 1) } else { String::new() };
            if flags.has('o') {
                let parts = regex.find_iter(line).filter(|part| !part.is_empty());
                text.extend(parts.map(|part| format!("{number}{}\n", part.as_str())));
            } else {
                text += &format!("{number}{line}\n");
            }
        }
    }
    Ok(text)
}
