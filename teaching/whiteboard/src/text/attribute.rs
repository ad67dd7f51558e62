//! What a row states besides its records: roles such as `leader`, and values such as `LEO=5`.

use super::remark::Warnings;
use super::token::{Class, Token, peek, span};

#[derive(Clone, Copy, Debug)]
pub(super) struct Attribute<'a> {
    /// The whole attribute, with the class of its keyword.
    pub(super) token: Token<'a>,
    pub(super) value: Option<Token<'a>>,
    /// A note that contradicts the drawing gets a warning instead of an error.
    pub(super) is_note: bool,
}

impl<'a> Attribute<'a> {
    /// Takes the attribute with which `rest` begins.
    pub(super) fn take(rest: &mut &[Token<'a>]) -> Option<Attribute<'a>> {
        let first = *rest.first()?;
        let is_preposition = first.is_one_of("of for in at @");
        let (class, length) = match peek(rest) {
            _ if first.class.is_role() => (first.class, 1),
            [_, Some(Class::Number), _] if first.class.takes_value() => (first.class, 2),
            [_, Some(Class::Colon), Some(Class::Number)] if first.class.takes_value() => (first.class, 3),
            [_, Some(Class::Term), Some(Class::Number)] if is_preposition => (Class::Term, 3),
            [_, Some(Class::Number | Class::Epoch), _] if first.is_one_of("of") => (Class::Term, 2),
            _ => return None,
        };
        let tokens = rest.split_off(..length)?;
        Some(Attribute {
            token: span(tokens)?.with_class(class),
            value: tokens[1..].last().copied(),
            is_note: false,
        })
    }

    /// A value whose keyword is elsewhere, such as in a table's header.
    pub(super) const fn implied(class: Class, value: Token<'a>) -> Attribute<'a> {
        Attribute { token: value.with_class(class), value: Some(value), is_note: false }
    }

    pub(super) fn number(&self) -> u32 {
        self.value.and_then(|value| value.number()).unwrap_or(0)
    }
}

/// Reads a note. A clause counts only if it consists of attributes, so `1 behind the leader` marks no leader.
pub(super) fn read_note<'a>(note: &[Token<'a>], warnings: &mut Warnings) -> Vec<Attribute<'a>> {
    let mut attributes = Vec::new();
    for clause in note.split(|token| {
        matches!(token.class, Class::Border | Class::Open | Class::Close | Class::Arrow | Class::Mark)
    }) {
        let mut rest = clause;
        let found: Vec<_> = std::iter::from_fn(|| Attribute::take(&mut rest)).collect();
        if rest.is_empty() {
            attributes.extend(found.into_iter().map(|attribute| Attribute { is_note: true, ..attribute }));
        } else {
            warnings.ignore(clause);
        }
    }
    attributes
}
