//! The form's contents, and their conversion to and from a task.

use super::question::{DraftQuestion, lines};
use crate::browser;
use crate::model::Model;
use kraftscope_grading::{Enter, Origin, Question, Task};
use kraftscope_tutorials::{Challenge, Item};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Draft {
    /// Identifies what the form was last opened with.
    pub(super) from: String,
    /// The text of a custom challenge, which cannot be combined with items.
    pub own: String,
    pub items: Vec<Item>,
    /// `None` while the title follows the first item.
    pub(super) title: Option<String>,
    pub instructions: String,
    pub enter: Enter,
    pub questions: Vec<DraftQuestion>,
    /// The task that the form was opened with or last published, unless one of its questions was removed.
    pub(super) earlier: Option<Task>,
    /// Whether the instructor wants to keep its answers; `None` until they choose.
    pub(super) keeps_answers: Option<bool>,
}

/// A [`Draft`] in storage, where items and tasks are texts.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "camelCase")]
struct StoredDraft {
    from: String,
    own: String,
    items: Vec<String>,
    title: Option<String>,
    say: String,
    enter: String,
    questions: Vec<DraftQuestion>,
    earlier: Option<String>,
    keeps_answers: Option<bool>,
}

/// How the draft relates to the task that it came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// There is no such task.
    New,
    /// That task's answers do not fit the draft.
    Restructured,
    /// Its answers fit, but are not accepted.
    Resit,
    /// Its answers are accepted.
    Correction,
}

/// Whether a multiple-choice question has nothing in common with the one in its place.
fn is_replaced((new, old): (&Question, &Question)) -> bool {
    let mut choices = new.choices.iter().zip(&old.choices);
    !new.choices.is_empty() && new.text != old.text && choices.all(|(new, old)| new.text != old.text)
}

impl Draft {
    pub(super) fn new() -> Draft {
        Draft { enter: Enter::Name, ..Draft::default() }
    }

    pub(super) fn of(task: &Task) -> Draft {
        let items = task.as_homework().map(|homework| homework.items);
        Draft {
            from: String::new(),
            own: if items.is_none() { task.definition.text() } else { String::new() },
            items: items.unwrap_or_default(),
            title: Some(task.title.clone()),
            instructions: task.say.join("\n"),
            enter: task.enter,
            questions: task.questions.iter().map(DraftQuestion::of).collect(),
            earlier: Some(task.clone()),
            keeps_answers: None,
        }
    }

    /// Makes further edits refer to the task that was just published.
    pub(super) fn on_published(&mut self, task: Task) {
        for (draft, published) in self.questions.iter_mut().zip(&task.questions) {
            draft.source = DraftQuestion::of(published).source;
        }
        self.earlier = Some(task);
        self.keeps_answers = None;
    }

    pub(super) fn remove_question(&mut self, index: usize) {
        if index < self.questions.len() {
            self.questions.remove(index);
            // A question that is added later would get the replies to this one, or to those after it.
            self.earlier.take_if(|earlier| index < earlier.questions.len());
        }
    }

    /// Unless the instructor has chosen, a new title or a replaced question means other homework, such as a resit.
    pub fn relation(&self, title: &str) -> Relation {
        let (Some(earlier), Ok(task)) = (&self.earlier, Task::read(&self.text(title))) else {
            return Relation::New;
        };
        if !task.has_structure_of(earlier) {
            return Relation::Restructured;
        }
        let has_same_title = task.title.split_whitespace().eq(earlier.title.split_whitespace());
        let is_same = has_same_title && !task.questions.iter().zip(&earlier.questions).any(is_replaced);
        if self.keeps_answers.unwrap_or(is_same) { Relation::Correction } else { Relation::Resit }
    }

    /// The task's text with a random origin.
    pub(super) fn text_with_new_origin(&self, title: &str) -> String {
        let origin = Origin { number: browser::random(u32::MAX), revision: 0 };
        format!("origin {origin}\n{}", self.text(title))
    }

    pub fn title(&self, model: &Model) -> String {
        match (&self.title, self.items.first()) {
            (Some(title), _) => title.clone(),
            (None, Some(item)) => model.coursework.catalog.title(item),
            (None, None) => self.own_title(),
        }
    }

    pub fn own_title(&self) -> String {
        Challenge::read(&self.own).map(|level| level.title).unwrap_or_default()
    }

    /// The task's text.
    fn text(&self, title: &str) -> String {
        let mut text = format!("task {}\ntitle {}\n", if self.own.is_empty() { 3 } else { 1 }, title.trim());
        text.extend(lines(&self.instructions).map(|line| format!("say {line}\n")));
        text += &format!("enter {}\n", self.enter.name());
        text.extend(self.questions.iter().map(DraftQuestion::text));
        text.extend(self.items.iter().map(|item| format!("item {item}\n")));
        // The challenge's checksum does not cover the task.
        text.extend(
            self.own
                .lines()
                .filter(|line| line.split(' ').next() != Some("end"))
                .flat_map(|line| [line, "\n"]),
        );
        text
    }

    /// Parses a stored draft. Any other text gives an empty form.
    pub fn read(text: &str) -> Draft {
        let stored: StoredDraft = serde_json::from_str(text).unwrap_or_default();
        let items: Vec<Item> = stored.items.iter().filter_map(|item| Item::read(item).ok()).collect();
        Draft {
            from: stored.from,
            own: if items.is_empty() { stored.own } else { String::new() },
            items,
            title: stored.title,
            instructions: stored.say,
            enter: super::enter_named(&stored.enter),
            questions: stored.questions,
            earlier: stored.earlier.and_then(|text| Task::read(&text).ok()),
            keeps_answers: stored.keeps_answers,
        }
    }

    /// The text that [`Draft::read`] parses. It is empty for an empty form.
    pub(super) fn stored_text(&self) -> String {
        if *self == Draft::new() {
            return String::new();
        }
        let stored = StoredDraft {
            from: self.from.clone(),
            own: self.own.clone(),
            items: self.items.iter().map(Item::to_string).collect(),
            title: self.title.clone(),
            say: self.instructions.clone(),
            enter: self.enter.name().to_owned(),
            questions: self.questions.clone(),
            earlier: self.earlier.as_ref().map(Task::text),
            keeps_answers: self.keeps_answers,
        };
        serde_json::to_string(&stored).unwrap_or_default()
    }
}
