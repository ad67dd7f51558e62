//! Folds a component's command to ASCII, and keeps record keys as typed.

use alloc::string::String;
use kraftscope_protocol::normalise::{fold, fold_char, split_once};

/// Folds everything except record keys and the text between quotes.
pub(crate) fn fold_command(component: &str, command: &str) -> String {
    let mut folded = String::new();
    let mut open_quote = None;
    for word in command.split_inclusive(char::is_whitespace) {
        let mut rest = word;
        if open_quote.is_none() {
            let takes_keys = folded.starts_with("hash ") || (component == "murmur2" && !folded.is_empty());
            let mut is_key = takes_keys;
            if let Some((name, value)) = split_once(word, "=")
                && !fold(name).contains('"')
                && (!takes_keys || fold(name) == "of")
            {
                is_key = fold(name) == "key";
                folded.extend([&*fold(name), "="]);
                rest = value;
            }
            match rest.chars().next() {
                Some(quote) if quote == '"' || (!is_key && fold_char(quote) == '"') => {
                    open_quote = Some(quote);
                    folded.push('"');
                    rest = &rest[quote.len_utf8()..];
                }
                _ if is_key => {}
                _ => {
                    folded.push_str(&fold(rest));
                    continue;
                }
            }
        }
        let closes = |sign: char| match open_quote {
            Some('"') => sign == '"',
            Some(_) => fold_char(sign) == '"',
            None => false,
        };
        if let Some((inside, after)) = rest.split_once(closes) {
            folded.extend([inside, "\"", after]);
            open_quote = None;
        } else {
            folded.push_str(rest);
        }
    }
    folded
}
