//! Stores the progress in lessons and challenges: one line for each, which starts with its name.

use super::{Command, Context};
use crate::activities::lesson::resume;
use crate::model::coursework::{PROGRESS, further_record, is_lesson, name_of, record, updated_record};
use crate::model::{Effect, Model};
use crate::storage;
use crate::storage::{ReadError, Work};

/// The records as this tab last read them.
#[derive(Debug, Default)]
pub struct Records(Vec<String>);

impl Records {
    /// Hands the stored records to the model, including those of other tabs.
    pub fn load(&mut self, model: &mut Model) {
        let stored: Records = storage::read(PROGRESS);
        for record in stored.0.iter().filter(|record| !self.0.contains(record)) {
            resume::catch_up_lesson(model, record, self.named_like(record));
        }
        model.merge_records(&stored.write());
        *self = stored;
    }

    /// Stores a record, and keeps what other tabs have added to it.
    pub fn save(&mut self, record: String, model: &mut Model) {
        let known = self.named_like(&record).map(str::to_owned);
        self.replace(record.clone());
        storage::update(PROGRESS, move |stored: &mut Records| stored.add(&record, known.as_deref()));
        self.load(model);
    }

    /// Stores the records that the model has produced in this update.
    pub(super) fn sync(&mut self, cx: &mut Context<'_>) {
        for command in &cx.commands {
            if let Command::Effect(Effect::Progress(record)) = command {
                self.save(record.clone(), cx.model);
            }
        }
    }

    fn named_like(&self, record: &str) -> Option<&str> {
        self.0.iter().map(String::as_str).find(|other| name_of(other) == name_of(record))
    }

    fn add(&mut self, record: &str, known: Option<&str>) {
        self.replace(updated_record(record, self.named_like(record), known));
    }

    fn replace(&mut self, record: String) {
        self.0.retain(|other| name_of(other) != name_of(&record));
        self.0.push(record);
    }
}

impl Work for Records {
    fn read(text: &str) -> Result<Records, ReadError> {
        if text.lines().any(record::is_newer) {
            return Err(ReadError::Newer);
        }
        Ok(Records(text.lines().map(str::to_owned).collect()))
    }

    fn write(&self) -> String {
        self.0.join("\n")
    }

    fn merge(&mut self, copy: Records) {
        for record in copy.0 {
            let further = self.named_like(&record).map(|stored| further_record(stored, &record));
            self.replace(further.unwrap_or(record));
        }
    }

    fn lacks(&self, other: &Records) -> bool {
        other.0.iter().filter(|line| is_lesson(name_of(line))).any(|line| {
            self.named_like(line)
                .is_none_or(|own| record::Record::read(own).lacks(&record::Record::read(line)))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::model::coursework::State;
    use crate::screens::test_page::TestPage;

    fn save(tab: &mut TestPage, record: &str) {
        tab.screens.records.save(record.into(), &mut tab.model);
    }

    #[test]
    fn two_tabs_keep_each_others_progress() {
        let mut tabs = ["sandbox"; 2].map(TestPage::open);
        save(&mut tabs[0], "01-partition 1 0,-,-");
        save(&mut tabs[1], "02-another-leader 1 done");
        save(&mut tabs[0], "01-partition 1 0,-,1 done");
        // The other tab was on its first card, and continues.
        save(&mut tabs[1], "01-partition 0 0,-,-");
        let stored = storage::load(PROGRESS).expect("records");
        assert_eq!(
            stored,
            "02-another-leader 1 done\n01-partition v3 reading chose=reading:0,topics:1 passed= again done"
        );
        let states =
            ["01-partition", "02-another-leader", "03-leader-dies"].map(|name| tabs[1].model.state_of(name));
        assert_eq!(states, [State::Done, State::Done, State::New]);
    }

    #[test]
    fn an_older_tab_keeps_the_answers_and_goals_of_later_cards() {
        let mut older = TestPage::open("lesson=04-isr");
        save(&mut TestPage::open("sandbox"), "04-isr v2 8 -,-,1,-,0,-,-,-,-");
        older.send(LessonMsg::Next);
        older.send(LessonMsg::Next);
        let stored = record::Record::read(&storage::load(PROGRESS).expect("a record"));
        assert_eq!(stored, record::Record::read("04-isr v2 2 -,-,1,-,0,-,-,-,- reached=7"));
        let later = TestPage::open("lesson=04-isr");
        assert!(later.model.activity.lesson().expect("a lesson").cards[7].solved);
    }
}
