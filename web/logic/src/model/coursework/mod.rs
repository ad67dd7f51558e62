//! The course: the user's progress in every lesson and challenge.

pub mod catalog;
pub mod homework;
pub mod record;

use crate::i18n::Lang;
use crate::model::Context;
use kraftscope_tutorials::{Chapter, Group, Term, course, read_challenges, read_glossary};

/// The storage key of the progress in lessons and challenges.
pub const PROGRESS: &str = "progress";
/// The suffix of the progress record of a completed lesson or challenge.
pub const DONE: &str = " done";

/// The asset path of the challenges' text in this language.
pub fn challenges_file(lang: Lang) -> String {
    format!("challenges/{}.md", lang.of_lessons().tag())
}

/// The asset path of the glossary in this language.
pub fn glossary_file(lang: Lang) -> String {
    format!("glossary/{}.md", lang.of_lessons().tag())
}

/// The asset path of the claims in this language.
pub fn claims_file(lang: Lang) -> String {
    format!("claims/{}.md", lang.of_lessons().tag())
}

/// The name of a record's lesson or challenge.
pub fn name_of(record: &str) -> &str {
    record.split(' ').next().unwrap_or_default()
}

/// What replaces the `stored` record when a tab that last read `known` saves `record`. It keeps the answers and goals
/// that the tab has not seen, and once completed, it stays completed.
pub fn updated_record(record: &str, stored: Option<&str>, known: Option<&str>) -> String {
    let Some(stored) = stored else { return record.to_owned() };
    let was_done = stored.ends_with(DONE) || record.ends_with(DONE);
    let record = if Chapter::named(name_of(record)).is_some() && Some(stored) != known {
        record::merged_record(record, stored, known)
    } else {
        record.to_owned()
    };
    keep_done(record, was_done)
}

/// What replaces the `stored` record when a copy of unknown age is loaded: in a lesson, the first answers and the
/// further position, and in a challenge, the solution with fewer actions.
pub fn further_record(stored: &str, copy: &str) -> String {
    let name = name_of(stored);
    if is_lesson(name) {
        let merged = record::Record::read(stored).merge(&record::Record::read(copy));
        return keep_done(merged.write(name), stored.ends_with(DONE) || copy.ends_with(DONE));
    }
    let rank = |record: &str| {
        let actions = record.split(' ').nth(1).and_then(|actions| actions.parse().ok());
        (!record.ends_with(DONE), actions.unwrap_or(u32::MAX))
    };
    if rank(copy) < rank(stored) { copy } else { stored }.to_owned()
}

/// Whether the record with this name is a lesson's, and not a challenge's.
pub fn is_lesson(name: &str) -> bool {
    name == Chapter::OWN.name || Chapter::named(name).is_some()
}

fn keep_done(record: String, was_done: bool) -> String {
    if was_done && !record.ends_with(DONE) { format!("{record} again{DONE}") } else { record }
}

/// The built-in material, and what the user has done of it.
#[derive(Debug, Default)]
pub struct Coursework {
    /// The list of built-in material.
    pub catalog: catalog::Catalog,
    /// The stored progress records, one line per lesson or challenge.
    pub records: Vec<String>,
    /// The homework that the student is working on.
    pub homework: Option<homework::Homework>,
    /// Whether a course system grades that homework, which can then be neither left nor replaced.
    pub is_in_course_system: bool,
    /// How often a round of questions has been opened. Opening the same address again counts too.
    pub rounds_opened: u32,
    /// Whether the latest round was opened from anywhere but the homework's list, and is therefore not graded.
    pub is_practice_round: bool,
}

/// The user's progress in a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum State {
    /// Not started.
    New,
    /// Started.
    Begun,
    /// Completed.
    Done,
}

impl State {
    /// The name used in keys and test ids.
    pub const fn name(self) -> &'static str {
        match self {
            State::New => "new",
            State::Begun => "begun",
            State::Done => "done",
        }
    }
}

impl Context {
    /// The challenges, once their text is loaded.
    pub fn challenges(&self) -> Vec<Group> {
        let text = self.assets.text(&challenges_file(self.lang));
        text.and_then(|text| read_challenges(&text).ok()).unwrap_or_default()
    }

    /// The glossary in the page's language, once it is loaded.
    pub fn terms(&self) -> Vec<Term> {
        let text = self.assets.text(&glossary_file(self.lang));
        text.and_then(|text| read_glossary(&text).ok()).unwrap_or_default()
    }

    /// The lesson to suggest: the first that is started but not completed, or else the first that is new.
    pub fn suggested_lesson(&self) -> Option<&'static Chapter> {
        let first = |state| course().find(|chapter| self.state_of(chapter.name) == state);
        first(State::Begun).or_else(|| first(State::New))
    }

    /// The user's progress in the lesson or challenge with this name.
    pub fn state_of(&self, name: &str) -> State {
        let record = self.record(name);
        match record.map(|record| record.ends_with(DONE)) {
            None => State::New,
            Some(false) => State::Begun,
            Some(true) => State::Done,
        }
    }

    /// The 0-based card at which a started lesson continues.
    pub fn open_card_of(&self, name: &str) -> Option<usize> {
        self.record(name).map(|line| record::Record::read(line).card)
    }

    /// Merges progress records from browser storage, which has one line per lesson or challenge. Stored records take
    /// precedence.
    pub fn merge_records(&mut self, kept: &str) {
        self.coursework.records.retain(|record| !kept.lines().any(|newer| name_of(newer) == name_of(record)));
        self.coursework.records.extend(kept.lines().map(str::to_owned));
    }

    /// Updates the model's progress record of a lesson or challenge. Once completed, it stays completed.
    pub fn add_record(&mut self, record: String) {
        let old = self.record(name_of(&record));
        self.merge_records(&updated_record(&record, old, old));
    }

    /// The option chosen on each card of a lesson, as far as its stored progress has any.
    pub fn stored_answers(&self, chapter: &Chapter) -> Vec<Option<usize>> {
        let line = self.record(chapter.name);
        line.map(|line| record::Record::read(line).answers).unwrap_or_default()
    }

    /// The stored progress in the lesson or challenge with this name.
    pub fn record(&self, name: &str) -> Option<&str> {
        self.coursework.records.iter().map(String::as_str).find(|record| name_of(record) == name)
    }
}

#[cfg(test)]
mod tests {

    use crate::model::Model;

    #[test]
    fn an_unfinished_lesson_is_suggested_before_a_new_one() {
        let mut model = Model::sample();
        let mut suggested = |records: &str| {
            model.merge_records(records);
            model.suggested_lesson().map(|chapter| chapter.name)
        };
        assert_eq!(suggested(""), Some("01-partition"));
        assert_eq!(suggested("01-partition 1 0,1 done"), Some("03-leader-dies"));
        assert_eq!(suggested("24-consumer-lag 1 0,-"), Some("24-consumer-lag"));
    }
}
