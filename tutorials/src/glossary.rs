//! The glossary: the definition of each term, and the lesson that introduces it.
//!
//! `glossary/{en,zh}.md` has one section per term: `## high watermark`, a line `[lesson](../chapters/04-isr/en.md) ·
//! HW, other forms`, and the definition. The first sentence must make sense on its own.

use crate::markdown::{self, Section, Syntax};
use crate::parse::LessonError;
use crate::prose::{self, Block};
use kraftscope_core::sort::Order;

/// A Kafka term, or a term specific to this project.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Term {
    /// The term itself.
    pub name: String,
    /// Abbreviations and other forms of the term.
    pub forms: Vec<String>,
    /// The directory of the lesson that introduces the term.
    pub chapter: String,
    /// The definition.
    pub meaning: Vec<Block>,
}

impl Term {
    /// All forms of the term, starting with its name.
    pub(crate) fn all_forms(&self) -> impl Iterator<Item = &str> {
        [&self.name].into_iter().chain(&self.forms).map(String::as_str)
    }

    /// The first sentence of the definition.
    pub fn in_short(&self) -> String {
        let first = self.meaning.first().into_iter().flat_map(Block::runs);
        let text: String = first.map(|run| run.text()).collect();
        let end = [". ", "。"].iter().filter_map(|end| Some(text.find(end)? + end.trim_end().len())).min();
        text[..end.unwrap_or(text.len())].to_owned()
    }
}

/// Parses the glossary for one language. Errors include the line number.
pub fn read_glossary(source: &str) -> Result<Vec<Term>, LessonError> {
    let message = "expected '## term', a blank line, and '[lesson](../chapters/04-isr/en.md) · other forms'";
    let read = |section: &Section<'_>| {
        term(section).ok_or_else(|| LessonError { line: section.line, message: message.into() })
    };
    markdown::sections(source, Syntax::headings(2..=2))[1..].iter().map(read).collect()
}

/// `None` if the section does not start with a link to a lesson.
fn term(section: &Section<'_>) -> Option<Term> {
    let mut lines = section.lines().skip_while(|line| line.text.is_empty());
    let (_, link) = lines.next()?.text.split_once("](../chapters/")?;
    let (chapter, rest) = link.split_once('/')?;
    let forms = rest.split_once(" · ").map_or("", |(_, forms)| forms).split([',', '，']);
    Some(Term {
        name: section.title.to_owned(),
        forms: forms.map(|form| form.trim().to_owned()).filter(|form| !form.is_empty()).collect(),
        chapter: chapter.to_owned(),
        meaning: prose::read(&markdown::join(lines)),
    })
}

/// An occurrence of a glossary term in a text: start byte, end byte, and the index of the term.
pub type TermMatch = (usize, usize, usize);

/// Finds the glossary terms in `text`, from left to right. The longest form wins.
pub fn places(text: &str, terms: &[Term]) -> Vec<TermMatch> {
    let mut found: Vec<TermMatch> = Vec::new();
    for (number, term) in terms.iter().enumerate() {
        for form in term.all_forms() {
            found.extend(matches(text, form).map(|(from, to)| (from, to, number)));
        }
    }
    found.order_by(|(from, to, _)| (*from, usize::MAX - to));
    let mut end = 0;
    found.retain(|(from, to, _)| {
        let free = *from >= end;
        end = if free { *to } else { end };
        free
    });
    found
}

/// Finds this form as a whole word. In Latin script a trailing `s` is optional.
fn matches<'a>(text: &'a str, form: &'a str) -> impl Iterator<Item = (usize, usize)> + 'a {
    let fits = move |from: usize| {
        let mut at = from;
        for letter in form.chars() {
            let found = text[at..].chars().next()?;
            if !found.eq_ignore_ascii_case(&letter) {
                return None;
            }
            at += found.len_utf8();
        }
        let is_word = |c: char| c.is_ascii_alphanumeric() || c == '_';
        if !form.is_ascii() {
            return Some((from, at));
        }
        let end = if text[at..].starts_with('s') { at + 1 } else { at };
        let free = !text[..from].chars().next_back().is_some_and(is_word)
            && !text[end..].chars().next().is_some_and(is_word);
        free.then_some((from, end))
    };
    text.char_indices().filter_map(move |(from, _)| fits(from))
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "# Glossary\n\nWords.\n\n## high watermark\n\n[4](../chapters/04-isr/en.md) · HW\n\nUp to here. Later more.\n\n## log\n\n[1](../chapters/01-partition/en.md)\n\nRecords in order.\n";

    #[test]
    fn a_section_defines_a_term_with_its_lesson_and_forms() {
        let terms = read_glossary(TEXT).expect("a glossary");
        assert_eq!((terms[0].name.as_str(), terms[0].chapter.as_str()), ("high watermark", "04-isr"));
        assert_eq!(
            (terms[0].forms.as_slice(), terms[0].in_short().as_str()),
            (&["HW".to_owned()][..], "Up to here.")
        );
        let error = read_glossary("# G\n\n## log\n\nno lesson\n").expect_err("no lesson");
        assert_eq!(error.line, 3);
    }

    #[test]
    fn terms_match_in_all_their_forms_but_not_inside_other_words() {
        let terms = read_glossary(TEXT).expect("a glossary");
        let found = |text: &str| {
            places(text, &terms).iter().map(|(from, to, _)| text[*from..*to].to_owned()).collect::<Vec<_>>()
        };
        assert_eq!(
            found("The High watermark of two logs, not of a catalog: HW."),
            ["High watermark", "logs", "HW"]
        );
    }
}
