//! The texts of the labs, read from the files in [`kraftscope_tutorials::labs`].

use kraftscope_core::rule::Point;
use kraftscope_tutorials::{Language, labs};
use std::collections::BTreeMap;

pub use kraftscope_tutorials::labs::NAMES;

/// A lab's Markdown file. Its `## ` headings are keys, the same in every language.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LabText(&'static str);

impl LabText {
    pub(crate) fn of(point: Point, lang: &str) -> LabText {
        LabText(labs::text(point, Language::of_tag(lang)))
    }

    /// The title and the text before the first section.
    pub(crate) fn introduction(self) -> (&'static str, &'static str) {
        first_line(self.0.split("\n## ").next().unwrap_or_default().trim_start_matches("# "))
    }

    /// The rest of the heading `## key`, and the text below it.
    pub(crate) fn section(self, key: &str) -> (&'static str, &'static str) {
        let found = self.0.split("\n## ").skip(1).find_map(|section| section.strip_prefix(key));
        let (heading, body) = first_line(found.unwrap_or_default());
        (heading.trim_start_matches([':', ' ']), body)
    }

    /// The text of the list item ``- `key`: text`` in a section.
    pub(crate) fn item(self, section: &str, key: &str) -> Option<&'static str> {
        let start = format!("- `{key}`: ");
        self.section(section).1.lines().find_map(|line| line.strip_prefix(&start))
    }
}

fn first_line(text: &str) -> (&str, &str) {
    let (first, rest) = text.split_once('\n').unwrap_or((text, ""));
    (first.trim(), rest.trim())
}

/// The sentences that all labs share, in one language.
#[derive(Debug)]
pub(crate) struct Messages(BTreeMap<String, String>);

impl Messages {
    pub(crate) fn of(lang: &str) -> Messages {
        Messages(serde_json::from_str(labs::messages(Language::of_tag(lang))).unwrap_or_default())
    }

    pub(crate) fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(String::as_str)
    }

    /// The message with its `{placeholders}` filled in.
    pub(crate) fn say(&self, key: &str, values: &[(&str, String)]) -> String {
        let template = self.get(key).unwrap_or(key).to_owned();
        values.iter().fold(template, |text, (name, value)| text.replace(&format!("{{{name}}}"), value))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_core::rule::ErrorKind;

    #[test]
    fn the_names_are_those_of_the_points() {
        assert_eq!(NAMES, Point::ALL.map(Point::name));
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
