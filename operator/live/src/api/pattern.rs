//! Regular expressions for topic subscriptions (KIP-848) and for filtering transactional ids.
//!
//! As in Kafka, a pattern must match the whole name.
//!
//! Invariant: for any pattern, matching takes time proportional to the size of the pattern times the length of the name.
//! Source: RE2, which Kafka uses; KIP-848.
//!
//! Left out: inline flags, named groups and Unicode classes (`\pL`). A pattern that uses them is rejected.

use regex_lite::{Regex, RegexBuilder};

/// The maximum size of a compiled pattern, in bytes. This allows a few thousand NFA states.
const MAX_COMPILED_BYTES: usize = 128 << 10;

/// A compiled pattern, anchored at both ends.
#[derive(Clone, Debug)]
pub(super) struct Pattern(Regex);

impl Pattern {
    /// Compiles a pattern. Returns `None` if it is invalid, unsupported or too large.
    pub(super) fn parse(text: &str) -> Option<Pattern> {
        let compile = |text: &str| RegexBuilder::new(text).size_limit(MAX_COMPILED_BYTES).build().ok();
        // Validate the pattern before wrapping it, or `a)|(b` would escape the anchors. The replacements reject flags
        // and named groups: `(*` is a syntax error exactly where `(?` opens a group.
        compile(&text.replace("(?:", "(").replace("(?", "(*"))?;
        compile(&format!("^(?:{text})$")).map(Pattern)
    }

    /// Whether the pattern matches the whole of `name`.
    pub(super) fn matches(&self, name: &str) -> bool {
        self.0.is_match(name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn matches(pattern: &str, name: &str) -> bool {
        Pattern::parse(pattern).expect("a valid pattern").matches(name)
    }

    /// Source: ConsumerGroupTest, TopicRegexResolver: `matcher.matches()` requires the whole name to match.
    #[test]
    fn a_pattern_must_match_the_whole_name() {
        for (pattern, name, expected) in [
            ("orders", "orders", true),
            ("orders", "orders-2", false),
            ("^orders-.*", "orders-2", true),
            ("^orders-.*$", "my-orders-2", false),
            ("(orders|letters)-[0-9]+", "letters-17", true),
            ("(orders|letters)-[0-9]+", "letters-", false),
            (r"a\.b", "a.b", true),
            (r"a\.b", "axb", false),
            ("[^_]+", "with_line", false),
            (r"[\w.-]{2,5}?", "a-b.c", true),
            ("x{2,3}", "xxxx", false),
            ("x{2,}", "xxxx", true),
            ("(a|b|)c?", "", true),
            ("(?:ab)*", "ababab", true),
            ("a|b", "ab", false),
            ("a|ab", "ab", true),
            (r"\(?a[(?]?", "a", true),
            ("[a-zA-Z0-9._-]{1,249}", "orders", true),
        ] {
            assert_eq!(matches(pattern, name), expected, "{pattern} {name}");
        }
    }

    #[test]
    fn invalid_patterns_are_rejected_and_matching_does_not_backtrack() {
        for broken in
            ["(", ")", "[a", "*a", "a{2", "a{3,2}", r"\p{L}", "[z-a]", "(?i)a", "((a{900}){900}){900}"]
        {
            assert!(Pattern::parse(broken).is_none(), "{broken}");
        }
        assert!(!matches("(a*)*(a*)*(a*)*b", &"a".repeat(249)));
    }

    #[test]
    fn a_pattern_cannot_escape_the_anchors() {
        for unbalanced in ["a)|(b", "a)(b", "a\\"] {
            assert!(Pattern::parse(unbalanced).is_none(), "{unbalanced}");
        }
    }
}
