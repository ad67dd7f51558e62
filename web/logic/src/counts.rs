//! Texts with numbers, which both the screens and their views write.

use crate::i18n::{Lang, t};

/// A text with the placeholder `{n}`.
pub fn count(lang: Lang, key: &str, n: impl ToString) -> String {
    t(lang, key, &[("n", n.to_string())])
}

/// A text with the placeholders `{n}` and `{of}`.
pub fn share(lang: Lang, key: &str, n: usize, of: usize) -> String {
    t(lang, key, &[("n", n.to_string()), ("of", of.to_string())])
}
