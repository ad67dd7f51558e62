//! Folds the syntax of a scenario line to ASCII, and keeps its free text as typed.
//!
//! Free text is whatever Kafka allows any character in: a record's key and value, a client id, and the group or
//! transactional id of a real client. The names that a genesis declares are always ASCII.
//!
//! Invariant: folding a line twice gives the same result as folding it once.

use super::genesis::Genesis;
use alloc::borrow::Cow;
use alloc::string::String;
use alloc::vec::Vec;
use kraftscope_protocol::id::Text;
use kraftscope_protocol::normalise::{fold, split_once};

/// Folds a genesis line, a script line, a condition or a scene. Outside free text, `＃` starts a comment, which is
/// removed.
pub fn fold_line(line: &str) -> Cow<'_, str> {
    if line.is_ascii() {
        return Cow::Borrowed(line);
    }
    let typed: Vec<&str> = line.split_whitespace().collect();
    let folded = fold(line);
    let plain: Vec<&str> = folded.split_whitespace().collect();
    let mut result = String::new();
    let mut is_comment = false;
    for (index, word) in typed.into_iter().enumerate() {
        if is_comment || is_free_text(&plain[..index]) {
            result.push_str(word);
        } else if word.starts_with('#') {
            is_comment = true;
            result.push_str(word);
        } else if let Some((prefix, name)) = split_once(word, ":")
            && (fold(prefix) == "client" || (index == 0 && fold(prefix) == "group"))
        {
            result.extend([&*fold(prefix), ":", name]);
        } else if let Some((code, _)) = word.split_once('＃') {
            result.push_str(&fold(code));
            break;
        } else {
            result.push_str(plain[index]);
        }
        result.push(' ');
    }
    result.truncate(result.trim_end().len());
    Cow::Owned(result)
}

impl Genesis {
    /// The group or transactional id that a name means: the declared name that it folds to, or else the name as typed.
    pub(crate) fn declared_name(&self, typed: Text) -> Text {
        let Cow::Owned(folded) = fold(typed.as_str()) else { return typed };
        let readers = self.producers.iter().filter_map(|producer| producer.reads.as_ref());
        let groups = self.consumers.iter().chain(readers).filter_map(|consumer| consumer.group);
        let ids = self.producers.iter().filter_map(|producer| producer.transactional).map(|spec| spec.id);
        groups.chain(ids).find(|name| name.as_str() == folded).unwrap_or(typed)
    }
}

/// Whether the word that follows these words of a line is free text.
fn is_free_text(before: &[&str]) -> bool {
    match without_moment(before) {
        ["call", _, verb, arguments @ ..] | ["ask", verb, arguments @ ..] => {
            is_free_argument(verb, arguments)
        }
        [verb @ ("send" | "tombstone"), _, arguments @ ..] => is_free_argument(verb, arguments),
        ["consumer", pairs @ .., "fails-on"] => pairs.len().is_multiple_of(2),
        ["delete-group" | "reset-offsets" | "group" | "lag" | "transaction"]
        | ["until" | "expect" | "wait" | "get", "lag" | "transaction"]
        | [.., "and", "lag" | "transaction"]
        | ["set", _, "client.id"] => true,
        _ => false,
    }
}

/// Like [`is_free_text`] for a command to a node. A recording may contain an illegal topic name, which must still be
/// rejected when it is replayed.
fn is_free_argument(verb: &str, before: &[&str]) -> bool {
    matches!(
        (verb, before),
        ("send" | "tombstone", [_])
            | ("send", [_, _, "value"])
            | ("client-id" | "delete-group" | "reset-offsets" | "create-topic", [])
            | ("request" | "pass", [_, _, ..])
    )
}

/// Skips the `@TIME` of a recorded action, or the `@EVENT TIME` of format 1.
fn without_moment<'a>(words: &'a [&'a str]) -> &'a [&'a str] {
    match words {
        [moment, rest @ ..] if moment.starts_with('@') => match rest {
            [time, action @ ..] if time.starts_with(|first: char| first.is_ascii_digit()) => action,
            action => action,
        },
        _ => words,
    }
}
