//! An assignment set by an instructor: instructions, questions, and a challenge, an incident or a list of items.
//!
//! A task is a single text, so that it fits in a file, a link or a QR code:
//!
//! ```text
//! task 5
//! title Failover
//! say Make another broker lead, and hand in by Friday.
//! enter name
//! ? Who chooses the next leader?
//! - [x] The active controller :: Brokers only report.
//! - [ ] The other brokers
//! ? What does the producer notice?
//! challenge 02-another-leader
//! level 2
//! goal leader orders-0 = broker-3
//! …
//! ```
//!
//! A question without choices takes a free-text reply. `challenge` names a built-in challenge, whose text the web app
//! shows in the student's language. The rest is parsed by [`Challenge`].
//!
//! Format 2 adds one line, `incident 01-missing-copies`, which replaces the challenge. Format 3 is *homework*: in place
//! of the challenge it lists built-in material, with lines such as `item lesson 04-isr`. Format 4 adds drills, as in
//! `item drill vote-2`. Format 5 adds the [`Origin`], as in `origin 5f2c91ab 0`, which lets answers outlast a correction.
//! Every task is written in that format.
//!
//! `enter` is `name`, `number` or `nothing`. An item is a `lesson`, `challenge`, `lab`, `incident` or `drill`, with
//! the name that links use.

use crate::Origin;
use crate::text::{abridge, one_line, plain_spaces, starts_with_word, unsealed};
use kraftscope_core::history::seal;
use kraftscope_tutorials::{Challenge, Item, ItemKind, LessonError};

/// The format of new tasks. Each earlier one is a subset of it.
const FORMAT: u32 = 5;

/// A task.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Task {
    /// The title.
    pub title: String,
    /// The instructions for students, one string per paragraph.
    pub say: Vec<String>,
    /// How students identify themselves.
    pub enter: Enter,
    /// The questions to answer before the challenge.
    pub questions: Vec<Question>,
    /// The name of the built-in challenge or [incident](Task::incident); empty for a custom challenge.
    pub challenge: String,
    /// The challenge to solve. It has no goals if the task sets an incident or lists items.
    pub definition: Challenge,
    /// The items of homework, each listed once; empty if the task is a single challenge or incident.
    pub items: Vec<Item>,
    /// What the task's corrections have in common. Without it, the [id](Task::id) depends on the wording.
    pub origin: Option<Origin>,
}

/// How students identify themselves when they submit.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Enter {
    /// No identification, because the learning management system already knows the student.
    #[default]
    Nothing,
    /// By name.
    Name,
    /// By a number that the instructor knows.
    Number,
}

impl Enter {
    /// All options.
    pub const ALL: [Enter; 3] = [Enter::Nothing, Enter::Name, Enter::Number];

    /// The keyword in the task format.
    pub const fn name(self) -> &'static str {
        match self {
            Enter::Nothing => "nothing",
            Enter::Name => "name",
            Enter::Number => "number",
        }
    }
}

/// A question for the students.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Question {
    /// The text of the question.
    pub text: String,
    /// The choices; empty for a free-text question.
    pub choices: Vec<Choice>,
}

/// One choice in a multiple-choice question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// The text of the choice.
    pub text: String,
    /// Whether the choice is correct.
    pub right: bool,
    /// Why the choice is correct, or which misconception it reflects; may be empty.
    pub why: String,
}

impl Question {
    /// Whether the choice with this index is correct, which earns a point.
    pub fn is_right(&self, choice: usize) -> bool {
        self.choices.get(choice).is_some_and(|choice| choice.right)
    }
}

impl Choice {
    /// Parses `- [x] right :: why`.
    pub fn read(line: &str) -> Option<Choice> {
        let right = line.strip_prefix("- [x] ").or_else(|| line.strip_prefix("- [X] "));
        let rest = right.or_else(|| line.strip_prefix("- [ ] "))?;
        let (text, why) = rest.split_once(" :: ").unwrap_or((rest, ""));
        Some(Choice { text: text.trim().to_owned(), right: right.is_some(), why: why.trim().to_owned() })
    }
}

impl Task {
    /// Whether this text starts like a task.
    pub fn is_task(text: &str) -> bool {
        starts_with_word(text, "task")
    }

    /// The name of the built-in incident, if the task sets one instead of a challenge.
    pub fn incident(&self) -> Option<&str> {
        (self.definition.goals.is_empty() && !self.challenge.is_empty()).then_some(&self.challenge)
    }

    /// The same task as homework, in which a single challenge or incident is the only item; `None` for a custom
    /// challenge. The two tasks have different [ids](Task::id).
    pub fn as_homework(&self) -> Option<Task> {
        if !self.items.is_empty() {
            return Some(self.clone());
        }
        let kind = if self.incident().is_some() { ItemKind::Incident } else { ItemKind::Challenge };
        let items = vec![Item { kind, name: self.challenge.clone() }];
        let task = Task { items, challenge: String::new(), definition: Challenge::default(), ..self.clone() };
        (!self.challenge.is_empty()).then_some(task)
    }

    /// Parses a task. Errors include the line number.
    pub fn read(text: &str) -> Result<Task, LessonError> {
        // Spaces are replaced only if necessary, because the id depends on those in the questions.
        let task = Task::parse(text).or_else(|_| Task::parse(&plain_spaces(text)));
        task.map_err(|error| LessonError { message: abridge(&error.message), ..error })
    }

    fn parse(text: &str) -> Result<Task, LessonError> {
        let mut task = Task::default();
        let mut rest = text;
        let mut number = 0;
        let mut is_incident = false;
        while !rest.is_empty() && !Challenge::is_challenge(rest) {
            let (line, after) = rest.split_once('\n').unwrap_or((rest, ""));
            number += 1;
            match line.trim().split_once(' ') {
                Some(("incident", name)) => {
                    task.challenge = name.trim().to_owned();
                    is_incident = true;
                }
                Some(("end", _)) if is_incident || !task.items.is_empty() => {}
                _ => task.read_line(line.trim()).map_err(|message| LessonError { line: number, message })?,
            }
            rest = after;
        }
        let wrong = |message: &str| LessonError { line: number.max(1), message: message.to_owned() };
        if is_incident && !rest.is_empty() {
            return Err(wrong("a task sets either an incident or a challenge: remove one of them"));
        }
        let is_single = task.items.is_empty();
        if !(is_single || task.challenge.is_empty() && rest.is_empty()) {
            return Err(wrong(
                "a task with items cannot also set a challenge or an incident: make it an item",
            ));
        }
        if is_single && !is_incident && rest.is_empty() {
            return Err(wrong(
                "a task needs a challenge or items: add 'item lesson 04-isr', or 'level 1' and a challenge",
            ));
        }
        for Question { text, choices } in &task.questions {
            if !choices.is_empty() && (choices.len() < 2 || !choices.iter().any(|choice| choice.right)) {
                return Err(wrong(&format!(
                    "'{text}' needs at least two answers, with '- [x] ' before the correct one"
                )));
            }
        }
        if !rest.is_empty() {
            task.definition =
                Challenge::read(rest).map_err(|error| LessonError { line: number + error.line, ..error })?;
        }
        Ok(task)
    }

    fn read_line(&mut self, line: &str) -> Result<(), String> {
        let (key, value) = line.split_once(' ').unwrap_or((line, ""));
        match key {
            "task" if matches!(value.parse(), Ok(1..=FORMAT)) => {}
            "task" => {
                return Err(format!(
                    "task format '{value}' needs a newer kraftscope: this version supports format \
                     {FORMAT}"
                ));
            }
            "title" => self.title = value.to_owned(),
            "origin" => self.origin = Some(value.parse()?),
            "say" => self.say.push(value.to_owned()),
            "enter" => {
                let known = Enter::ALL.into_iter().find(|enter| enter.name() == value);
                self.enter = known.ok_or_else(|| {
                    format!("invalid value '{value}' for 'enter': expected name, number or nothing")
                })?;
            }
            "?" => self.questions.push(Question { text: value.trim().to_owned(), choices: Vec::new() }),
            "challenge" => self.challenge = value.to_owned(),
            "item" => {
                let item = Item::read(value)?;
                if self.items.contains(&item) {
                    return Err(format!("'{item}' is listed twice: remove one"));
                }
                self.items.push(item);
            }
            _ if line.is_empty() || line.starts_with('#') => {}
            _ => {
                let choice = Choice::read(line).ok_or_else(|| {
                    format!(
                        "'{line}' is not a valid line in a task: expected title, say, enter, '? question', \
                         '- [x] correct answer', '- [ ] wrong answer', 'item KIND NAME', 'incident NAME', \
                         or 'level 1' and a challenge"
                    )
                })?;
                let question = self.questions.last_mut();
                question.ok_or("an answer must follow its '? question'")?.choices.push(choice);
            }
        }
        Ok(())
    }

    /// Serializes the task in the format that [`Task::read`] parses. The last line is a checksum that detects a
    /// truncated link.
    pub fn text(&self) -> String {
        let mut text = format!("task {FORMAT}\n");
        let mut line = |key: &str, value: &str| {
            if !value.trim().is_empty() {
                text += &format!("{key} {}\n", one_line(value));
            }
        };
        line("title", &self.title);
        self.origin.iter().for_each(|origin| line("origin", &origin.to_string()));
        self.say.iter().for_each(|paragraph| line("say", paragraph));
        line("enter", if self.enter == Enter::Nothing { "" } else { self.enter.name() });
        for question in &self.questions {
            line("?", &question.text);
            for Choice { text, right, why } in &question.choices {
                let why = if why.is_empty() { String::new() } else { format!(" :: {why}") };
                line(if *right { "- [x]" } else { "- [ ]" }, &format!("{text}{why}"));
            }
        }
        self.items.iter().for_each(|item| line("item", &item.to_string()));
        if let Some(name) = self.incident() {
            line("incident", name);
        } else if self.items.is_empty() {
            line("challenge", &self.challenge);
            text += unsealed(&self.definition.text());
        }
        seal(text)
    }
}

#[cfg(test)]
mod text_tests {
    use super::*;
    use crate::Answer;
    use crate::tests::TEXT;
    use kraftscope_core::history::is_whole;

    #[test]
    fn a_task_is_one_text() {
        let task = Task::read(TEXT).expect("a task");
        assert_eq!((task.say.len(), task.enter, task.questions.len()), (2, Enter::Name, 2));
        assert!(task.questions[0].choices[1].right && task.questions[1].choices.is_empty());
        let text = task.text();
        assert_eq!(is_whole(&text), Some(true), "a link would be reported as truncated: {text}");
        assert_eq!(Task::read(&text).expect("a task").text(), text);
    }

    #[test]
    fn a_task_stays_the_same_until_something_changes_that_an_answer_depends_on() {
        let id = |text: &str| Task::read(text).expect("a task").id();
        let written = Task::read(TEXT).expect("a task").text();
        let words = TEXT.replace("until **Friday**", "today").replace(":: Brokers only report.", "");
        let saved = TEXT.replace('\n', "\r\n");
        for same in [written, words, saved] {
            assert_eq!(id(&same), id(TEXT), "{same}");
        }
        assert_ne!(id(&TEXT.replace("= broker-2", "= broker-3")), id(TEXT));
        assert_ne!(id(&TEXT.replace("brokers 3", "brokers 4")), id(TEXT));
        assert_ne!(id(&TEXT.replace("The other brokers", "Nobody")), id(TEXT));
    }

    #[test]
    fn unusual_spaces_are_read_as_spaces() {
        for space in ["\u{a0}", "\u{202f}", "\u{3000}", "\t"] {
            let text = TEXT.replace(' ', space);
            assert!(Task::is_task(&text) && Task::read(&text) == Task::read(TEXT), "{space:?}");
        }
        let french = Task::read(&TEXT.replace("leader?", "leader\u{a0}?")).expect("a task");
        assert!(french.questions[0].text.ends_with("\u{a0}?"), "the id of a valid task changed");
    }

    #[test]
    fn an_error_does_not_repeat_a_long_line() {
        let long = "长".repeat(40_000);
        for word in ["say Make", "name", "brokers 3", "until ready"] {
            let error = Task::read(&TEXT.replacen(word, &long, 1)).expect_err(word);
            assert!(error.message.chars().count() < 300, "{word}");
        }
        let error = Answer::read(&long).expect_err("not an answer").message;
        assert!(error.chars().count() < 300 && error.ends_with("not a valid line in an answer"));
    }

    #[test]
    fn errors_name_the_line_and_the_remedy() {
        for (from, to, line, said) in [
            ("task 1", "task 6", 1, "needs a newer kraftscope"),
            ("enter name", "origin today", 5, "expected eight hexadecimal digits"),
            ("enter name", "enter shoe size", 5, "expected name, number or nothing"),
            ("say Make", "tell Make", 3, "'tell Make another broker lead.' is not a valid line"),
            ("? Who chooses", "say Who chooses", 7, "must follow its '? question'"),
            ("- [x]", "- [ ]", 9, "'- [x] ' before the correct one"),
            ("brokers 3", "brokers many", 16, "'many' is not an integer"),
            ("goal leader", "hint leader", 10, "a challenge needs a goal"),
        ] {
            let error = Task::read(&TEXT.replacen(from, to, 1)).expect_err(to);
            assert!(error.line == line && error.message.contains(said), "{to}: {error}");
        }
        let nothing = TEXT.split("level 1").next().unwrap_or_default();
        assert!(Task::read(nothing).is_err_and(|error| error.message.contains("a task needs a challenge")));
    }
}
