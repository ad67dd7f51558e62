//! Reads what precedes a row's records. Any text can precede a colon, but only a usual name can do without one.

use super::attribute::Attribute;
use super::remark::Warnings;
use super::token::{Class, Token, contains, peek};

#[derive(Debug, Default)]
pub(super) struct Label<'a> {
    /// The replica's name, such as `S1` or `broker 2`, with the class of its first token.
    pub(super) name: Option<Token<'a>>,
    pub(super) attributes: Vec<Attribute<'a>>,
    /// Whether a colon or a table's column shows where it ends.
    pub(super) is_delimited: bool,
}

impl<'a> Label<'a> {
    /// Takes the label with which `rest` begins. It may be empty.
    pub(super) fn take(rest: &mut &[Token<'a>], warnings: &mut Warnings) -> Label<'a> {
        let mut label = Label::default();
        if let Some(colon) = final_colon(rest) {
            label.is_delimited = true;
            label.read_free_text(&rest[..colon], warnings);
            *rest = &rest[colon + 1..];
        }
        while label.take_keyword(rest, false, warnings)
            || label.take_name(rest, warnings)
            || label.take_punctuation(rest)
        {}
        label
    }

    /// The replica's number. The one in `follower 1` counts only the followers.
    pub(super) fn number(&self) -> Option<u32> {
        self.name.filter(|name| name.class != Class::Follower && name.stem() != "f")?.number()
    }

    /// A name that may stand for something other than a replica, such as `nextIndex`.
    pub(super) fn unusual_name(&self) -> Option<Token<'a>> {
        self.name.filter(|name| name.class == Class::Word && !is_usual_name(name))
    }

    /// Whether the label ends with a `LEO` and a note, as in `LEO=3 (slow)`.
    pub(super) fn is_followed_by_note(&self, rest: &[Token<'_>]) -> bool {
        self.attributes.iter().any(|attribute| attribute.token.class == Class::LogEnd)
            && rest.first().is_some_and(|next| next.is_one_of("("))
    }

    fn read_free_text(&mut self, mut rest: &[Token<'a>], warnings: &mut Warnings) {
        while let Some(&token) = rest.first() {
            if self.take_keyword(&mut rest, true, warnings) {
                continue;
            }
            match token.class {
                Class::Epoch if self.name.is_some() || !self.attributes.is_empty() => {
                    self.attributes.push(Attribute::implied(Class::Term, token));
                }
                Class::Word | Class::Number | Class::Epoch if self.name.is_none() => self.name = Some(token),
                class if class.is_punctuation() => {}
                _ => warnings.ignore(&[token]),
            }
            rest = &rest[1..];
        }
    }

    fn rename(&mut self, name: Token<'a>, warnings: &mut Warnings) {
        warnings.ignore(self.name.replace(name).as_slice());
    }

    /// Takes an attribute, or a noun with its id.
    fn take_keyword(
        &mut self,
        rest: &mut &[Token<'a>],
        precedes_colon: bool,
        warnings: &mut Warnings,
    ) -> bool {
        let tokens = *rest;
        let Some(&first) = tokens.first() else { return false };
        if first.class == Class::Term && !precedes_colon && lists_terms(tokens) {
            return false;
        }
        let has_id = self.has_id(tokens, precedes_colon);
        match Attribute::take(rest) {
            Some(attribute) => self.attributes.push(attribute),
            None if matches!(first.class, Class::Broker | Class::Log) => *rest = &rest[1..],
            None => return false,
        }
        if has_id {
            self.rename(first.through(&tokens[1]), warnings);
            *rest = &rest[1..];
        } else if let [tab, id, after @ ..] = *rest
            && first.class == Class::Broker
            && self.name.is_none()
            && self.attributes.is_empty()
            && (tab.class, id.class) == (Class::Border, Class::Number)
        {
            self.name = Some(first.through(id));
            *rest = after;
        }
        true
    }

    /// Whether the token after a noun is its id. In `follower 1 1 2`, it is a record.
    fn has_id(&self, tokens: &[Token<'_>], precedes_colon: bool) -> bool {
        let [noun, id, after @ ..] = tokens else { return false };
        let is_letter = id.class == Class::Word && id.text().len() == 1;
        let is_noun = matches!(noun.class, Class::Broker | Class::Follower | Class::Leader);
        let is_named = self.name.is_some_and(|name| name.class != Class::Follower);
        if !is_noun || !(is_letter || id.class == Class::Number) || (is_named && precedes_colon) {
            return false;
        }
        let ends_column = after.first().is_some_and(|next| {
            let is_aligned = next.is_one_of("| ; \t") || id.distance(next) > 1;
            next.class == Class::LogEnd || next.is_one_of("[") || (is_aligned && noun.class != Class::Leader)
        });
        precedes_colon
            || (noun.distance(id) == 0 && (noun.class == Class::Broker || noun.text().is_ascii()))
            || id.has_number_sign()
            || (noun.class == Class::Broker && self.attributes.is_empty())
            || (noun.distance(id) == 1 && ends_column && !is_named)
    }

    fn take_name(&mut self, rest: &mut &[Token<'a>], warnings: &mut Warnings) -> bool {
        // The number of a list's item can precede the name.
        if self.is_delimited || self.name.is_some_and(|name| !name.text().ends_with('.')) {
            return false;
        }
        let is_enclosed = rest.first().is_some_and(|open| {
            open.is_one_of("(") || (open.class == Class::Open && peek(&rest[1..]) == [Some(Class::Word)])
        });
        let tokens = &rest[usize::from(is_enclosed)..];
        let is_name = match peek(tokens) {
            [Some(Class::Number), Some(Class::Close), next] => {
                !is_enclosed
                    || next.is_some_and(Class::is_cell)
                    || tokens.get(2).is_some_and(|next| next.is_one_of("["))
            }
            [Some(Class::Word), next, _] if !starts_named_log(tokens) => {
                let is_set_apart = matches!(next, Some(Class::Border | Class::LogEnd)) && !is_enclosed;
                is_usual_name(&tokens[0]) || is_set_apart
            }
            _ => false,
        };
        if is_name {
            self.rename(tokens[0], warnings);
            *rest = &tokens[1..];
        }
        is_name
    }

    /// Takes punctuation, except a bracket that opens the log.
    fn take_punctuation(&self, rest: &mut &[Token<'a>]) -> bool {
        let belongs = match peek(rest) {
            _ if self.is_followed_by_note(rest) => false,
            [Some(Class::Open), Some(Class::Term)] => rest[0].is_one_of("(") && !self.is_delimited,
            [Some(Class::Open), Some(next)] => next.is_role() || next.takes_value() || next == Class::Broker,
            [Some(class), _] => matches!(class, Class::Close | Class::Colon | Class::Border),
            _ => false,
        };
        belongs && rest.split_off_first().is_some()
    }
}

/// Whether a word is like `S1`, `a`, `brokerA` or `3.`.
pub(super) fn is_usual_name(word: &Token<'_>) -> bool {
    let text = word.text();
    match text.trim_end_matches(|sign: char| sign.is_ascii_digit() || "-_.".contains(sign)).as_bytes() {
        [] => text.strip_suffix('.').is_some_and(|number| number.parse::<u8>().is_ok()),
        [noun @ .., b'a'..=b'g'] if !noun.is_empty() => {
            matches!(noun, b"broker" | b"node" | b"server" | b"replica" | b"follower")
        }
        stem => matches!(stem, [b'a'..=b'z']),
    }
}

/// Whether a word is like `m0`.
pub(super) fn is_message(word: &Token<'_>) -> bool {
    matches!(word.stem().as_str(), "m" | "msg" | "消息") && word.number().is_some()
}

/// Whether the tokens begin like `term 1, term 1, term 2`.
fn lists_terms(tokens: &[Token<'_>]) -> bool {
    contains(&tokens[1..tokens.len().min(5)], Class::Term)
}

/// Whether the first word is a record, as in `m0 m1` and `a b c`, and not a label, as in `A m0` and `m1 1 1`.
fn starts_named_log(tokens: &[Token<'_>]) -> bool {
    let first = tokens[0];
    let is_pair = tokens.get(1).is_some_and(|next| first.distance(next) == 0 && next.is_one_of("( : @ /"));
    match tokens[1..].iter().find(|token| token.class == Class::Word) {
        Some(next) if first.text().len() == 1 => next.text().len() == 1,
        Some(next) if next.stem() == first.stem() => true,
        _ => {
            is_message(&first)
                && (is_pair
                    || !tokens.iter().any(|token| token.class.is_cell() || token.class == Class::LogEnd))
        }
    }
}

/// The index of the colon that ends the label. It is outside brackets, and no record precedes it.
fn final_colon(tokens: &[Token<'_>]) -> Option<usize> {
    let mut depth = 0usize;
    let mut previous = Class::Border;
    for (index, token) in tokens.iter().enumerate() {
        let next = peek(&tokens[index + 1..]);
        match token.class {
            Class::Open => depth += 1,
            Class::Close => depth = depth.saturating_sub(1),
            Class::Colon if depth > 0 => {}
            // `S1 term: 1 1 2` lists records.
            Class::Colon
                if previous == Class::Term && token.is_one_of(":") && !contains(tokens, Class::LogEnd) =>
            {
                return Some(index);
            }
            Class::Colon if previous.takes_value() => {}
            Class::Colon => return (!starts_pairs(tokens, index)).then_some(index),
            Class::Number | Class::Epoch if depth > 0 && previous != Class::Open => {}
            Class::Number | Class::Epoch => {
                let is_last =
                    matches!(next, [Some(Class::Colon), _] | [Some(Class::Close), Some(Class::Colon)]);
                let has_role = matches!(next, [Some(Class::Open), Some(role)] if role.is_role());
                let has_keyword = previous.takes_value()
                    || matches!(previous, Class::Broker | Class::Follower | Class::Colon);
                if previous.is_cell() || !(is_last || has_role || has_keyword) {
                    return None;
                }
            }
            _ => {}
        }
        previous = token.class;
    }
    None
}

/// Whether this colon joins a pair: another pair follows, as in `0:e0 1:e0`, or a name precedes it, as in `A 0:e0`.
fn starts_pairs(tokens: &[Token<'_>], colon: usize) -> bool {
    let is_field = |token: &Token<'_>| matches!(token.class, Class::Number | Class::Epoch | Class::Word);
    let is_pair = |window: &[Token<'_>]| {
        matches!(window, [left, link, right, ..]
            if link.class == Class::Colon && is_field(left) && is_field(right) && left.distance(right) == 1)
    };
    let is_id = |token: &Token<'_>| token.class == Class::Number || is_usual_name(token);
    colon > 0
        && is_pair(&tokens[colon - 1..])
        && !is_pair(&tokens[colon + 1..])
        && (tokens[colon + 1..].windows(3).any(is_pair)
            || (tokens[colon - 1].class == Class::Number && tokens[..colon - 1].iter().any(is_id)))
}
