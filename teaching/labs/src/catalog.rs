//! The texts of the labs, read from the files in [`kraftscope_tutorials::labs`].
//!
//! The files are compiled in, so a missing section or invalid JSON is a bug in the project and causes a panic. The tests
//! read every part in every language.

use kraftscope_core::rule::Point;
use kraftscope_tutorials::labs;
use kraftscope_tutorials::markdown::{self, Section, Syntax};
use kraftscope_words::Lang;
use std::collections::BTreeMap;

pub use kraftscope_tutorials::labs::NAMES;

/// A lab's Markdown file. Its `## ` headings are keys, the same in every language.
#[derive(Clone, Debug)]
pub(crate) struct LabText {
    point: Point,
    sections: Vec<Section<'static>>,
}

impl LabText {
    pub(crate) fn of(point: Point, lang: &str) -> LabText {
        let source = labs::text(point, Lang::of_tag(lang));
        LabText { point, sections: markdown::sections(source, Syntax::headings(1..=2)) }
    }

    /// The title and the text before the first section.
    pub(crate) fn introduction(&self) -> (&'static str, &'static str) {
        let section = self.sections.iter().find(|section| section.level == 1);
        let section = section.unwrap_or_else(|| missing(self.point, "'# Title'"));
        (section.title, section.text.trim())
    }

    /// The title and the text of the section `## key` or `## key: title`.
    pub(crate) fn section(&self, key: &str) -> (&'static str, &'static str) {
        let found = self.sections.iter().filter(|section| section.level == 2).find_map(|section| {
            let (name, title) = section.title.split_once(':').unwrap_or((section.title, ""));
            (name == key).then(|| (title.trim(), section.text.trim()))
        });
        found.unwrap_or_else(|| missing(self.point, &format!("section '## {key}'")))
    }

    /// The text of the list item ``- `key`: text`` in a section.
    pub(crate) fn item(&self, section: &str, key: &str) -> Option<&'static str> {
        let start = format!("- `{key}`: ");
        markdown::lines(self.section(section).1).find_map(|line| line.text.strip_prefix(&start))
    }

    /// The description of an input, or of a field such as `candidate.id`.
    pub(crate) fn input(&self, name: &str) -> &'static str {
        self.item("inputs", name).unwrap_or_else(|| missing(self.point, &format!("description of '{name}'")))
    }
}

/// Panics because the files of a built-in lab lack this part.
pub(crate) fn missing(point: Point, part: &str) -> ! {
    panic!("the lab '{}' has no {part}: add it in tutorials/labs", point.name())
}

/// The sentences that all labs share, in one language.
#[derive(Debug)]
pub(crate) struct Messages(BTreeMap<String, String>);

impl Messages {
    pub(crate) fn of(lang: &str) -> Messages {
        let json = labs::messages(Lang::of_tag(lang));
        Messages(serde_json::from_str(json).expect("the messages of the labs must be a flat map of strings"))
    }

    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    /// The message with its `{placeholders}` filled in.
    pub(crate) fn fill(&self, key: &str, values: &[(&str, String)]) -> String {
        let template = self.get(key).unwrap_or(key).to_owned();
        let has_value = |rest: &str| values.iter().any(|(name, _)| rest.split('}').next() == Some(name));
        debug_assert!(template.split('{').skip(1).all(has_value), "the message '{key}' lacks an argument");
        values.iter().fold(template, |text, (name, value)| text.replace(&format!("{{{name}}}"), value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::rule::ErrorKind;

    #[test]
    fn lab_names_match_the_rule_points() {
        assert_eq!(NAMES, Point::ALL.map(Point::name));
    }

    #[test]
    fn every_historical_mistake_has_a_section_in_every_language() {
        for (point, language) in
            Point::ALL.iter().flat_map(|&point| Lang::ALL.map(|language| (point, language)))
        {
            let lab = crate::lab::Lab { point };
            for line in lab.values("mistake").chain(lab.values("resembles")) {
                let (key, _) = line.split_once(' ').expect("a key and a rule");
                let (title, text) = LabText::of(point, language.tag()).section(&format!("mistake {key}"));
                assert!(!title.is_empty() && !text.is_empty(), "{point:?} {language:?} {key}");
            }
        }
    }

    #[test]
    #[should_panic(expected = "the lab 'vote' has no section '## hint'")]
    fn a_missing_section_is_reported_by_name() {
        LabText::of(Point::Vote, "en").section("hint");
    }

    #[test]
    #[cfg(debug_assertions)]
    #[should_panic(expected = "the message 'unknown' lacks an argument")]
    fn a_missing_argument_is_reported() {
        Messages::of("en").fill("unknown", &[]);
    }

    #[test]
    fn every_message_and_error_is_translated_with_the_same_placeholders() {
        let placeholders = |text: &str| -> std::collections::BTreeSet<String> {
            text.split('{').skip(1).filter_map(|rest| Some(rest.split_once('}')?.0.to_owned())).collect()
        };
        let mut english = Messages::of("en").0;
        assert!(!english.is_empty());
        english.extend(
            ErrorKind::ALL.iter().map(|kind| (format!("error.{}", kind.key()), kind.template().into())),
        );
        for lang in ["zh", "pt"] {
            let translated = Messages::of(lang).0;
            assert!(translated.keys().eq(english.keys()), "{lang}");
            for (key, text) in &english {
                assert_eq!(placeholders(text), placeholders(&translated[key]), "{lang} {key}");
            }
        }
    }
}
