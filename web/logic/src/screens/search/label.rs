//! Matches typed words to the label of a command or an exercise.
//!
//! Enter runs a command, so nothing is guessed: each typed word must begin a word of the label, or be a synonym of one.

use crate::i18n::lower;
use kraftscope_core::normalise::fold;
use kraftscope_ranking::lists;

/// It is compiled in, because commands work before any text has loaded.
const SYNONYMS: &str = include_str!("../../../../../tutorials/search/commands.txt");

/// The words of a text in lower case, each between two spaces. A Chinese character counts as a word.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Label(String);

/// How well a label matches, from the best.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fit {
    /// It starts with the first typed word.
    Start,
    WholeWords,
    Beginnings,
}

/// For each typed word, its own form and then the words that it may stand for.
#[derive(Debug)]
pub(super) struct Pattern(Vec<Vec<Label>>);

impl Label {
    pub(super) fn of(text: &str) -> Label {
        let mut words = String::from(" ");
        for letter in lower(&fold(text)).chars().chain([' ']) {
            if letter.is_alphanumeric() && letter < '\u{2e80}' {
                words.push(letter);
                continue;
            }
            if !words.ends_with(' ') {
                words.push(' ');
            }
            if letter.is_alphanumeric() {
                words.extend([letter, ' ']);
            }
        }
        Label(words)
    }
}

impl Pattern {
    pub(super) fn of(text: &str) -> Pattern {
        let synonyms: Vec<_> = lists(SYNONYMS).collect();
        let forms = |typed: &str| -> Vec<Label> {
            let meant = synonyms.iter().filter(|(_, others)| others.contains(&typed)).map(|(word, _)| *word);
            std::iter::once(typed).chain(meant).map(Label::of).collect()
        };
        let text = lower(&fold(text));
        let phrase = forms(text.trim());
        if phrase.len() > 1 {
            return Pattern(vec![phrase]);
        }
        Pattern(text.split_whitespace().map(forms).filter(|forms| !forms[0].0.trim().is_empty()).collect())
    }

    pub(super) fn word_count(&self) -> usize {
        self.0.len()
    }

    pub(super) fn fit(&self, Label(label): &Label) -> Option<Fit> {
        let has_word = |forms: &[Label]| forms.iter().any(|form| label.contains(&form.0));
        if !self.0.iter().all(|forms| label.contains(forms[0].0.trim_end()) || has_word(&forms[1..])) {
            return None;
        }
        Some(if self.0.first()?.iter().any(|form| label.starts_with(&form.0)) {
            Fit::Start
        } else if self.0.iter().all(|forms| has_word(forms)) {
            Fit::WholeWords
        } else {
            Fit::Beginnings
        })
    }
}
