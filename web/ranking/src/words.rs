//! Splits text into words. Chinese has no spaces, so each of its characters counts as one.

use std::borrow::Cow;

/// The characters between the parts of `acks=all`, `linger.ms` or `NOT_ENOUGH_REPLICAS`.
const JOINERS: [char; 3] = ['.', '_', '='];

/// The words of a text, in lower case.
#[derive(Debug, Default)]
pub(crate) struct Words<'a> {
    pub(crate) words: Vec<Word<'a>>,
    /// Each setting, metric or error as a whole. An error code and its Java exception have the same form.
    pub(crate) identifiers: Vec<String>,
}

#[derive(Debug)]
pub(crate) enum Word<'a> {
    Latin(Cow<'a, str>),
    Chinese(char),
    /// Punctuation, which no phrase crosses.
    Break,
}

pub(crate) fn is_chinese(letter: char) -> bool {
    ('\u{3400}'..='\u{9fff}').contains(&letter)
}

impl<'a> Words<'a> {
    pub(crate) fn of(text: &'a str) -> Words<'a> {
        let mut all = Words::default();
        let mut start = 0;
        for (at, letter) in text.char_indices() {
            if matches!(letter, 'a'..='z' | 'A'..='Z' | '0'..='9' | '.' | '_' | '=' | 'à'..='ö' | 'ù'..='ü')
            {
                continue;
            }
            all.add_compound(&text[start..at]);
            start = at + letter.len_utf8();
            if is_chinese(letter) {
                all.words.push(Word::Chinese(letter));
            } else if !matches!(letter, ' ' | '-' | '\'' | '’' | '`') {
                all.words.push(Word::Break);
            }
        }
        all.add_compound(&text[start..]);
        all
    }

    fn add_compound(&mut self, compound: &'a str) {
        if compound.is_empty() {
            return;
        }
        if compound.bytes().all(|letter| letter.is_ascii_lowercase() || letter.is_ascii_digit()) {
            return self.words.push(Word::Latin(compound.into()));
        }
        let name = without_package(compound.trim_matches(JOINERS));
        let parts: Vec<String> = name.split(JOINERS).flat_map(camel_case_parts).collect();
        if parts.len() > 2 || (parts.len() == 2 && name.contains(JOINERS)) {
            let whole = parts.concat();
            let suffixes = ["exception", "error", "true", "false"];
            let bare = suffixes.iter().find_map(|suffix| whole.strip_suffix(suffix)).unwrap_or(&whole);
            let has_value = parts.len() > 2 && name.contains('=');
            self.identifiers
                .push(bare.trim_end_matches(|it: char| has_value && it.is_ascii_digit()).to_owned());
        }
        self.words.extend(parts.into_iter().map(|part| Word::Latin(part.into())));
        if compound.ends_with('.') {
            self.words.push(Word::Break);
        }
    }
}

/// The class in `org.apache.kafka.common.errors.TimeoutException`.
fn without_package(name: &str) -> &str {
    let mut segments = name.split('.').skip(2);
    segments.find(|segment| segment.starts_with(|it: char| it.is_ascii_uppercase())).unwrap_or(name)
}

fn camel_case_parts(name: &str) -> Vec<String> {
    let parts =
        name.as_bytes().chunk_by(|left, right| !(left.is_ascii_lowercase() && right.is_ascii_uppercase()));
    parts.map(|part| String::from_utf8_lossy(part).to_ascii_lowercase()).collect()
}
