//! A student's submission: the task that it answers, the student, the replies to the questions, and the actions taken.
//!
//! ```text
//! answer 7
//! task 5f2c91ab Failover
//! who Anna Schmidt
//! chose 1 2
//! wrote 2 It waits and tries again.
//! @12500ms crash broker-1
//! seek 22s
//! end 8b7f0a3c
//! ```
//!
//! `chose 1 2` selects the second choice for the first question. The remaining lines record the run from the start of
//! the task's challenge. The text does not state whether the challenge is solved; the grader finds out by replaying it.
//!
//! An answer to an incident is in format 2. Instead of a run, it has a line such as `seed 7`, and `$ ` before each
//! command. The further lines of a command start with `> `.
//!
//! An answer to homework is in format 3, 4 with a drill, or 5 with a lesson. Instead of a run, it has the [`Work`] on
//! each item.
//!
//! An answer to a list of items looks like this:
//!
//! ```text
//! answer 7
//! task 5f2c91ab Replication
//! who Anna Schmidt
//! chose 1 1
//! wrote 2 It waits and tries again.
//! item lesson 04-isr
//! chose behind 3
//! goal task
//! @95s start broker-3
//! seek 99s
//! item challenge 02-another-leader
//! @12500ms crash broker-1
//! seek 22s
//! item lab high-watermark
//! rule min(isr.map(r => r.logEnd))
//! item incident 01-missing-copies
//! seed 7
//! $ kafka-topics --describe
//! end 8b7f0a3c
//! ```
//!
//! In a lesson, `chose` and `goal` name the card; formats 3 and 4 have its [number](crate::card_names).
//! Further lines of a rule or a command start with `> `.
//!
//! In `answer 4`, a line such as `item drill vote-2` is followed by `seed NUMBER`, and by `decided CHOICE SITUATION`
//! for each question; `cli/tests/tasks/answer-4.txt` is an example.
//!
//! A run starts with the line `format 5`. Every answer is written in format 7; [`migrate`] reads the older ones.

mod migrate;

pub(crate) use migrate::split_semantics;

use crate::text::{abridge, one_line, starts_with_word};
use crate::work::shift_lines;
use crate::{Task, Work};
use kraftscope_core::history::{History, seal};
use kraftscope_tutorials::{Beginning, Item, LessonError};

/// The format of new answers.
const FORMAT: u32 = 7;
/// The first line of a run with the current semantics.
const CURRENT_RUN_LINE: &str = "format 5";

/// An answer to a task.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Answer {
    /// The task's [id](Task::id).
    pub task: String,
    /// The task's title.
    pub title: String,
    /// The name or number that the task asks for.
    pub who: String,
    /// A reply to each question.
    pub replies: Vec<Reply>,
    /// The actions and the final cursor position, as lines of a recorded run; or the lines of a [shift](Answer::of_shift).
    pub script: Vec<String>,
    /// The work on each item of homework.
    pub work: Vec<Work>,
}

/// A student's reply to a question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Reply {
    /// No reply yet.
    #[default]
    Nothing,
    /// The zero-based index of the selected choice.
    Chose(usize),
    /// A free-text reply.
    Wrote(String),
}

impl Answer {
    /// Builds the answer to `task` from a run of its challenge, up to the cursor.
    pub fn of(task: &Task, who: &str, replies: Vec<Reply>, begins: &Beginning, played: &History) -> Answer {
        Answer {
            script: Answer::script_of(begins, played),
            ..Answer::of_work(task, who, replies, Vec::new())
        }
    }

    /// The actions since the start of a challenge or goal, and the cursor, as lines of a recorded run.
    pub fn script_of(begins: &Beginning, played: &History) -> Vec<String> {
        let own = begins.own(played).len();
        let text = played.to_text();
        let done = played.interventions().iter().filter(|done| done.event <= played.event()).count();
        let actions = text.lines().filter(|line| line.starts_with('@')).take(done).skip(done - own);
        let cursor = text.lines().filter(|line| line.starts_with("seek "));
        let format = migrate::format_line(played.genesis().settings.semantics, &text);
        format.into_iter().chain(actions).chain(cursor).map(str::to_owned).collect()
    }

    /// Builds the answer to a task that sets an incident, from the seed and the commands of the student's shift.
    pub fn of_shift(task: &Task, who: &str, replies: Vec<Reply>, seed: u64, commands: &[String]) -> Answer {
        Answer { script: shift_lines(seed, commands), ..Answer::of_work(task, who, replies, Vec::new()) }
    }

    /// Builds the answer to homework from the work on its items.
    pub fn of_work(task: &Task, who: &str, replies: Vec<Reply>, work: Vec<Work>) -> Answer {
        let title = task.title.clone();
        let script = Vec::new();
        Answer { task: task.id(), title, who: one_line(who), replies, script, work }
    }

    /// Whether this text starts like an answer.
    pub(crate) fn is_answer(text: &str) -> bool {
        starts_with_word(text, "answer")
    }

    /// Parses an answer. Errors include the line number.
    pub fn read(text: &str) -> Result<Answer, LessonError> {
        let mut answer = Answer::default();
        for (number, line) in (1..).zip(text.lines()) {
            answer
                .read_line(line.trim())
                .map_err(|why| LessonError { line: number, message: abridge(&why) })?;
        }
        Ok(answer)
    }

    fn read_line(&mut self, line: &str) -> Result<(), String> {
        let (key, value) = line.split_once(' ').unwrap_or((line, ""));
        if !["item", "end", ""].contains(&key)
            && let Some(work) = self.work.last_mut()
        {
            work.lines.push(line.to_owned());
            return Ok(());
        }
        match key {
            "item" => self.work.push(Work::new(Item::read(value)?)),
            "answer" if matches!(value.parse(), Ok(1..=FORMAT)) => {}
            "answer" => {
                return Err(format!(
                    "answer format '{value}' needs a newer kraftscope: this version supports format {FORMAT}"
                ));
            }
            "task" => {
                let (id, title) = value.split_once(' ').unwrap_or((value, ""));
                self.task = id.to_owned();
                self.title = title.to_owned();
            }
            "who" => self.who = value.to_owned(),
            "chose" | "wrote" => {
                let (question, reply) = value.split_once(' ').unwrap_or((value, ""));
                let number = |text: &str| {
                    let number =
                        text.parse::<usize>().ok().filter(|number| (1..=MAX_QUESTIONS).contains(number));
                    number.ok_or_else(|| format!("'{text}' is not a number from 1 to {MAX_QUESTIONS}"))
                };
                let place = number(question)?;
                self.replies.resize(self.replies.len().max(place), Reply::Nothing);
                self.replies[place - 1] = match key {
                    "chose" => Reply::Chose(number(reply)? - 1),
                    _ => Reply::Wrote(reply.to_owned()),
                };
            }
            _ if key.starts_with('@') || ["format", "seek", "seed", "$", ">"].contains(&key) => {
                self.script.push(line.to_owned())
            }
            "" | "end" => {}
            _ => return Err(format!("'{line}' is not a valid line in an answer")),
        }
        Ok(())
    }

    /// Serializes the answer in the format that [`Answer::read`] parses. The last line is a checksum that detects
    /// truncation.
    pub fn text(&self) -> String {
        // Lines are trimmed in transit, so a space before an empty title would break the checksum.
        let mut text =
            format!("answer {FORMAT}\ntask {} {}", self.task, self.title).trim_end().to_owned() + "\n";
        if !self.who.is_empty() {
            text += &format!("who {}\n", self.who);
        }
        for (number, reply) in (1..).zip(&self.replies) {
            match reply {
                Reply::Nothing => {}
                Reply::Chose(choice) => text += &format!("chose {number} {}\n", choice + 1),
                Reply::Wrote(words) => text += &format!("wrote {number} {}\n", one_line(words)),
            }
        }
        for line in &self.script {
            text += line;
            text.push('\n');
        }
        for Work { item, lines } in &self.work {
            text += &format!("item {item}\n");
            lines.iter().for_each(|line| text.extend([line, "\n"]));
        }
        seal(text)
    }
}

/// The maximum number of questions in a task.
const MAX_QUESTIONS: usize = 99;

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TEXT;
    use kraftscope_tutorials::Lesson;

    #[test]
    fn an_answer_holds_what_was_done_since_the_challenge_began() {
        let task = Task::read(TEXT).expect("a task");
        let mut history = task.definition.history().expect("a cluster");
        let begins = Beginning::of(&history);
        let lines = ["run 1s", "crash broker-1", "until leader orders-0 = broker-2"].map(str::to_owned);
        Lesson::play(&mut history, &lines).expect("it can be played");
        let replies = vec![Reply::Chose(1), Reply::Wrote("It waits,\nand tries again.".into())];
        let answer = Answer::of(&task, " Anna  Schmidt", replies, &begins, &history);
        assert_eq!((answer.who.as_str(), answer.script.len()), ("Anna Schmidt", 2));
        assert!(answer.script[0].ends_with("crash broker-1") && answer.script[1].starts_with("seek "));
        let read = Answer::read(&answer.text()).expect("an answer");
        assert_eq!(read.replies[1], Reply::Wrote("It waits, and tries again.".into()));
        assert_eq!(read.text(), answer.text());
    }

    #[test]
    fn errors_name_the_line() {
        for (text, line) in [
            ("answer 99\n", 1),
            ("answer 1\ntask 5f2c91ab\nchose 0 1\n", 3),
            ("answer 1\nchose 1 99999999999999999999\n", 2),
            ("answer 1\n\nsolved yes\n", 3),
        ] {
            assert_eq!(Answer::read(text).expect_err(text).line, line, "{text}");
        }
    }
}
