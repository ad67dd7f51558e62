//! Errors in a rule, each with its position and a remedy.

use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;
use core::ops::Range;

macro_rules! kinds {
    ($($kind:ident $key:literal $message:literal;)+) => {
        /// What is wrong with a rule.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum ErrorKind { $(#[doc = $message] $kind,)+ }

        impl ErrorKind {
            /// All kinds.
            pub const ALL: &[ErrorKind] = &[$(ErrorKind::$kind,)+];

            /// The key of the message in language files.
            pub const fn key(self) -> &'static str {
                match self { $(ErrorKind::$kind => $key,)+ }
            }

            /// The English message. See [`RuleError::message`] for its placeholders.
            pub const fn template(self) -> &'static str {
                match self { $(ErrorKind::$kind => $message,)+ }
            }
        }
    };
}

kinds! {
    TooLong "too-long" "A rule can have at most 500 characters. Shorten it.";
    TooDeep "too-deep" "A rule can be nested at most 24 levels deep. Simplify it.";
    Character "character" "Rules cannot contain '{text}'. Use names, numbers and ASCII operators.";
    Statement "statement" "A rule is one expression, without '{text}'. Remove it. Write a function as x => x.id, and a choice as condition ? a : b";
    Spelling "spelling" "Write '{choices}' instead of '{text}'.";
    Unfinished "unfinished" "The rule ends too early. Add a name or a number.";
    Unexpected "unexpected" "Expected a name or a number instead of '{text}'.";
    Missing "missing" "'{choices}' is missing here.";
    Leftover "leftover" "Unexpected '{text}'. Add an operator before it, or remove it.";
    UnknownName "unknown-name" "'{text}' is not defined. You can use: {choices}.";
    UnknownMember "unknown-member" "This value has no '{text}'. It has: {choices}.";
    FieldOfList "field-of-list" "'{text}' belongs to the items of this list. Use .map(x => x.{text}) to get it from each.";
    NoMembers "no-members" "Only objects and lists have members, so '{text}' cannot be used here.";
    Function "function" "Expected a function here, such as: x => x.id > 1";
    Arguments "arguments" "Wrong number of arguments for '{text}'.";
    NotNumber "not-number" "'{text}' is not a number. Pick a numeric field, or compare it with something.";
    NotNumbers "not-numbers" "'{text}' is not a list of numbers. Pick a field first, as in .map(x => x.id).";
    NotList "not-list" "'{text}' is not a list.";
    ListAsValue "list-as-value" "'{text}' is a list, but one value is needed. Use .length, .some(), .every() or min().";
    Mismatch "mismatch" "'{text}' mixes different kinds of values, such as an object and a number.";
    NeedsOffset "needs-offset" "This rule must return an offset, which is a number.";
    NeedsBoolean "needs-boolean" "This rule must return true or false. Add a comparison.";
    Null "null" "'{text}' is null here. Test for that first, or use '?.' and give a default with '??'.";
    NotANumber "nan" "'{text}' has no numeric value here, like 0 / 0.";
    TooSlow "too-slow" "The rule needs more than 2,000 steps. Use fewer nested functions.";
}

/// An error in a rule's text, or in its evaluation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RuleError {
    /// What is wrong.
    pub kind: ErrorKind,
    /// Where it is, in bytes of the rule's text.
    pub span: Range<usize>,
    /// The text at that position.
    pub text: String,
    /// What could be written there instead.
    pub choices: Vec<String>,
}

impl RuleError {
    pub(super) fn new(kind: ErrorKind, source: &str, span: Range<usize>) -> RuleError {
        RuleError { kind, text: source[span.clone()].into(), span, choices: Vec::new() }
    }

    pub(super) fn offering(mut self, choices: &[&str]) -> RuleError {
        self.choices.extend(choices.iter().map(|choice| String::from(*choice)));
        self
    }

    /// Replaces `{text}` and `{choices}` in a template.
    pub fn message(&self, template: &str) -> String {
        template.replace("{choices}", &self.choices.join(", ")).replace("{text}", &self.text)
    }
}

impl fmt::Display for RuleError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message(self.kind.template()))
    }
}

impl core::error::Error for RuleError {}
