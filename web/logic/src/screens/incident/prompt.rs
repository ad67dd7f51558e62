//! The terminal's command line, with its history and completion.

use kraftscope_core::normalise::fold_char;
use kraftscope_tutorials::normalise::fold_shell;
use serde::{Deserialize, Serialize};

/// The line that is being typed.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Prompt {
    pub line: String,
    #[serde(skip)]
    pub(super) history: Vec<String>,
    /// The position in the history, and the unfinished line that browsing it has replaced.
    browsing: Option<(usize, String)>,
    /// The end of the word that is being completed, as a byte offset.
    caret: usize,
    /// The possible completions, unless there was exactly one.
    pub candidates: Option<Vec<String>>,
}

impl Prompt {
    pub(super) fn edit(&mut self, line: String) {
        self.line = line;
        self.candidates = None;
    }

    /// Takes the command, unless the line is blank.
    pub(super) fn submit(&mut self) -> Option<String> {
        let command = Some(fold_shell(self.line.trim())).filter(|command| !command.is_empty())?;
        if self.history.last() != Some(&command) {
            self.history.push(command.clone());
        }
        self.browsing = None;
        self.edit(String::new());
        Some(command)
    }

    pub(super) fn recall(&mut self, is_back: bool) {
        let (place, draft) = self.browsing.take().unwrap_or_else(|| (self.history.len(), self.line.clone()));
        let place = if is_back { place.saturating_sub(1) } else { place + 1 };
        self.edit(self.history.get(place).unwrap_or(&draft).clone());
        self.browsing = (place < self.history.len()).then_some((place, draft));
    }

    /// Returns the text to complete.
    pub(super) fn begin_completion(&mut self, caret: usize) -> String {
        self.caret = self.line.floor_char_boundary(caret);
        self.line[..self.caret].to_owned()
    }

    /// Replaces the word before the caret with what all these words start with. Returns the new caret.
    pub(super) fn complete(&mut self, words: Vec<String>) -> usize {
        let end = self.line.floor_char_boundary(self.caret);
        let start = self.line[..end]
            .trim_end_matches(|it: char| !it.is_whitespace() && !"|;&".contains(fold_char(it)))
            .len();
        if let Some(mut common) = words.first().cloned() {
            while !words.iter().all(|word| word.starts_with(&common)) {
                common.pop();
            }
            if words.len() == 1 && !common.ends_with('=') {
                common.push(' ');
            }
            self.line.replace_range(start..end, &common);
            self.caret = start + common.len();
        }
        self.candidates = (words.len() != 1).then_some(words);
        self.caret
    }
}

/// Whether a shell would ask for another line: after a backslash, or inside a here-document.
pub fn is_unfinished(text: &str) -> bool {
    let text = fold_shell(text);
    let is_open = |rest: &str| {
        let rest = rest.trim_start_matches(['-', ' ', '\'', '"']);
        let word = rest.split(|it: char| !it.is_alphanumeric() && it != '_').next().unwrap_or_default();
        !word.is_empty() && !text.lines().any(|line| line.trim() == word)
    };
    text.ends_with('\\') || text.split("<<").skip(1).any(is_open)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_in_full_width_is_submitted_as_ascii() {
        let mut prompt = Prompt::default();
        prompt.edit("wait　５m；status".into());
        assert_eq!(prompt.submit().as_deref(), Some("wait 5m;status"));
        assert!(is_unfinished("cat 》 f 《《EOF"));
    }
}
