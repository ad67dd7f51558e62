//! Views of a source file that separate code from comments, strings and tests.

use super::outline::Outline;
use anyhow::{Result, anyhow};
use proc_macro2::{TokenStream, TokenTree};
use std::ops::Range;

/// A source file. All views have the same lines, with excluded text blanked out.
#[derive(Debug)]
pub(crate) struct Source {
    /// Relative to the project root, with `/` separators.
    pub(crate) path: String,
    pub(crate) text: String,
    /// Empty for a test file, and for a file that is not Rust.
    pub(crate) outline: Outline,
    /// The Rust code with comments and literals blanked.
    code: String,
    /// [`Source::code`] without test modules.
    product: String,
}

impl Source {
    /// Fails for a Rust file with a syntax error.
    pub(crate) fn new(path: String, text: String) -> Result<Self> {
        if !path.ends_with(".rs") {
            return Ok(Self {
                path,
                outline: Outline::default(),
                code: text.clone(),
                product: text.clone(),
                text,
            });
        }
        let located = |error: syn::Error| anyhow!("{path}:{}: {error}", error.span().start().line);
        let tokens = text.parse::<TokenStream>().map_err(|error| located(error.into()))?;
        let mut code = blank(&text);
        show(tokens.clone(), &text, &mut code);
        let (outline, mut product) = if is_test_file(&path) {
            (Outline::default(), blank(&code))
        } else {
            (Outline::of(&syn::parse2(tokens).map_err(located)?), code.clone())
        };
        for test in &outline.tests {
            product.replace_range(test.clone(), &blank(&code[test.clone()]));
        }
        Ok(Self { path, text, outline, code, product })
    }

    /// Numbered lines of code, including tests.
    pub(crate) fn code_lines(&self) -> impl Iterator<Item = (usize, &str)> {
        numbered(&self.code)
    }

    /// Numbered lines of code, excluding tests.
    pub(crate) fn product_lines(&self) -> impl Iterator<Item = (usize, &str)> {
        numbered(&self.product)
    }

    /// The code without tests, as one string.
    pub(crate) fn product(&self) -> &str {
        &self.product
    }

    /// The number of lines, excluding tests and table rows (the contents of a top-level `name! { … }`).
    pub(crate) fn product_length(&self) -> usize {
        if is_test_file(&self.path) {
            return 0;
        }
        let tests =
            self.code.lines().zip(self.product.lines()).filter(|(code, product)| code != product).count();
        let mut table = false;
        let rows = self.code.lines().filter(|line| {
            table = if table { *line != "}" } else { line.ends_with("! {") && !line.starts_with([' ', 'm']) };
            table
        });
        self.text.lines().count() - tests - rows.count()
    }
}

/// The number of the line that contains byte offset `at`.
pub(crate) fn line_of(text: &str, at: usize) -> usize {
    text[..at].matches('\n').count() + 1
}

/// The offsets at which `word` occurs in `line` as a whole word.
pub(crate) fn words<'a>(line: &'a str, word: &'a str) -> impl Iterator<Item = usize> + 'a {
    line.match_indices(word).map(|(at, _)| at).filter(move |&at| {
        let before = line[..at].chars().next_back();
        let after = line[at + word.len()..].chars().next();
        !before.is_some_and(is_word) && !after.is_some_and(is_word)
    })
}

fn is_word(c: char) -> bool {
    c.is_alphanumeric() || c == '_'
}

fn numbered(text: &str) -> impl Iterator<Item = (usize, &str)> {
    text.lines().enumerate().map(|(at, line)| (at + 1, line))
}

fn is_test_file(path: &str) -> bool {
    path.contains("/tests/")
        || path.ends_with("/tests.rs")
        || path.ends_with("_tests.rs")
        || path.contains("/benches/")
}

/// Spaces in place of everything but line breaks, at the same byte offsets.
fn blank(text: &str) -> String {
    text.bytes().map(|byte| if byte == b'\n' { '\n' } else { ' ' }).collect()
}

/// Copies names, punctuation and brackets from `text` into `code`.
fn show(tokens: TokenStream, text: &str, code: &mut String) {
    let copy = |range: Range<usize>, code: &mut String| code.replace_range(range.clone(), &text[range]);
    for token in tokens {
        let range = token.span().byte_range();
        // A doc comment becomes an attribute, whose tokens all have the comment's span.
        let written = &text[range.clone()];
        match token {
            _ if written.starts_with("//") || written.starts_with("/*") => {}
            TokenTree::Literal(_) => {}
            TokenTree::Ident(_) | TokenTree::Punct(_) => copy(range, code),
            TokenTree::Group(group) => {
                copy(range.start..range.start + 1, code);
                show(group.stream(), text, code);
                copy(range.end - 1..range.end, code);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn comments_and_strings_are_not_code() {
        let text = "/// doc\nfn a() { // x\n b(\"测{\", 'c') /* } */ }";
        let source = Source::new("a.rs".into(), text.into()).unwrap();
        assert_eq!(source.code.replace(' ', ""), "\nfna(){\nb(,)}");
        assert_eq!(source.code.len(), text.len());
    }

    #[test]
    fn test_modules_are_not_product_code() {
        let source = Source::new(
            "core/src/a.rs".into(),
            "fn a() {}\n#[cfg(test)]\nmod tests {\n    fn b() {}\n}\nfn c() {}\n".into(),
        )
        .unwrap();
        assert!(source.product().contains("fn c") && !source.product().contains("fn b"));
        assert_eq!(source.product_length(), 2);
    }

    #[test]
    fn a_word_is_not_part_of_another() {
        assert_eq!(words("sim simple a_sim sim::x", "sim").collect::<Vec<_>>(), [0, 17]);
    }
}
