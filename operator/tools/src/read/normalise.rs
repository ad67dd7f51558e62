//! Converts full-width digits and punctuation to ASCII, and leaves the prose around pasted output as it is.

use crate::known::is_name_char;
use kraftscope_core::normalise::{fold, fold_char};

const QUOTES: [char; 2] = ['"', '\''];

/// Folds each line, and keeps the line numbers.
pub(super) fn fold_text(text: &str) -> String {
    // A full-width colon looks as if it had a space after it, so most people type none.
    let omits_spaces = !text.contains("： ");
    let mut folded = String::new();
    for line in text.split_inclusive('\n') {
        let (data, prose) = line.split_at(if line.is_ascii() { 0 } else { prose_start(line) });
        let data = if omits_spaces { with_spaces(data) } else { data.to_owned() };
        folded.extend([&fold(&data), prose]);
    }
    folded
}

/// Where a line's free text starts. A line that only explains a label, as in `Isr：同步副本`, is prose as a whole.
fn prose_start(line: &str) -> usize {
    let has_quotes = line.contains(QUOTES);
    // Folding a curly quote inside a quoted string would end the string.
    let is_prose = |c: char| {
        let plain = fold_char(c);
        !c.is_ascii() && ((!plain.is_ascii() && c.is_alphabetic()) || (has_quotes && QUOTES.contains(&plain)))
    };
    let start = line.find(is_prose).unwrap_or(line.len());
    let data = fold(&line[..start]);
    let is_data = start == line.len() || data.contains(|c: char| c.is_ascii_digit() || c == '#');
    if is_data && !has_yaml_indicator(&data) && !is_yaml_prose(line, start) { start } else { 0 }
}

/// Whether a plain YAML key has a value with prose at `start`, as in `description: 【v2】订单`. Its punctuation must not
/// become YAML syntax.
fn is_yaml_prose(line: &str, start: usize) -> bool {
    let Some((key, value)) = line[..start].split_once(": ") else { return false };
    let is_key = |c: char| is_name_char(c) || c == '/';
    start < line.len() && key.trim_start_matches([' ', '-']).chars().all(is_key) && !fold(value).contains('#')
}

/// Whether YAML would misread the start of the value, as in a password that is masked with `＊＊＊`.
fn has_yaml_indicator(line: &str) -> bool {
    let Some((_, value)) = line.split_once(": ") else { return false };
    let value = value.split(" #").next().unwrap_or(value).trim();
    match value.chars().next() {
        Some('*' | '&' | '!' | '%' | '@') => !value[1..].starts_with(char::is_alphabetic),
        Some('-') => value.len() == 1 || value.starts_with("- "),
        Some('[') => !value.contains(']'),
        Some(quote @ ('"' | '\'')) => !value.trim_end_matches(',').ends_with(quote),
        _ => false,
    }
}

/// Adds the spaces that matter: after a YAML key, and after the label that tells old releases from new ones.
fn with_spaces(line: &str) -> String {
    let line = line.replace("PartitionCount：", "PartitionCount: ");
    match line.split_once('：') {
        Some((key, value)) if key.trim_start().chars().all(is_name_char) => format!("{key}: {value}"),
        _ => line,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prose_in_a_yaml_value_keeps_its_punctuation() {
        for line in ["  description: 【v2】订单\n", "  description: Kafka 3： 生产\n"] {
            assert_eq!(fold_text(line), line);
        }
        assert_eq!(fold_text("replicas: ３ ＃ 副本\n"), "replicas: 3 # 副本\n");
    }
}
