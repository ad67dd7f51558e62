//! A student's name and replies to a task's own questions, and the form that hands them in.

use crate::activities::challenge::task::file_of;
use crate::screens::Command;
use kraftscope_grading::{Reply, Task};
use serde::{Deserialize, Serialize};

/// Messages for the form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FormMsg {
    /// The student's name or number, as typed so far.
    Name(String),
    /// Choose this option of this question.
    Choose(usize, usize),
    /// The free-text reply to this question, as typed so far.
    Write(usize, String),
    /// Create the link to the answer.
    HandIn,
    /// Save that link as a file.
    Save,
    /// Forget all work, for the next student on this computer.
    Erase,
}

/// The form's contents.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Form {
    /// The student's name or number.
    pub who: String,
    /// Each question's chosen option, or else the written text.
    pub replies: Vec<(Option<usize>, String)>,
}

impl Form {
    pub fn reply(&self, question: usize) -> (Option<usize>, &str) {
        self.replies.get(question).map_or((None, ""), |(chosen, written)| (*chosen, written))
    }

    pub(in crate::screens) fn edit(&mut self, msg: FormMsg, questions: usize) {
        let (question, reply) = match msg {
            FormMsg::Name(who) => {
                self.who = who;
                return;
            }
            FormMsg::Choose(question, option) => (question, (Some(option), String::new())),
            FormMsg::Write(question, words) => (question, (None, words)),
            FormMsg::HandIn | FormMsg::Save | FormMsg::Erase => return,
        };
        self.replies.resize(questions.max(question + 1), Default::default());
        self.replies[question] = reply;
    }

    /// Applies the edits that turned `known` into `edited`. Where this form has changed since it was `known`, its option
    /// stays, and both texts are kept.
    pub(in crate::screens) fn apply(&mut self, known: &Form, edited: &Form) {
        if edited.who != known.who && (self.who == known.who || self.who.is_empty()) {
            self.who.clone_from(&edited.who);
        }
        for (question, (option, words)) in edited.replies.iter().enumerate() {
            if edited.reply(question) == known.reply(question) {
                continue;
            }
            let reply = match self.reply(question) {
                own if own == known.reply(question) => (*option, words.clone()),
                (chosen, written) => (chosen.or(*option), both_texts(written, words)),
            };
            self.replies.resize(self.replies.len().max(edited.replies.len()), Default::default());
            self.replies[question] = reply;
        }
    }

    /// Adds a copy of unknown age.
    pub(in crate::screens) fn merge(&mut self, copy: &Form) {
        self.apply(&Form::default(), copy);
    }

    /// Whether `other` has a name or a chosen option that this form does not.
    pub(in crate::screens) fn lacks(&self, other: &Form) -> bool {
        let mut replies = other.replies.iter().enumerate();
        !self.who.contains(&other.who)
            || replies.any(|(question, (chosen, _))| chosen.is_some() && *chosen != self.reply(question).0)
    }

    /// The command that saves the link to an answer.
    pub(in crate::screens) fn file(&self, link: &str) -> Command {
        Command::Download(file_of(&self.who), format!("{link}\n").into_bytes())
    }
}

/// A text that contains two versions of a reply.
fn both_texts(first: &str, second: &str) -> String {
    if second.contains(first) {
        return second.to_owned();
    }
    let new_lines = second.lines().filter(|line| !first.contains(line));
    [first].into_iter().chain(new_lines).collect::<Vec<_>>().join("\n")
}

pub(in crate::screens) fn to_replies(form: &Form, task: &Task) -> Vec<Reply> {
    let reply = |question| match form.reply(question) {
        (Some(choice), _) => Reply::Chose(choice),
        (None, words) if words.trim().is_empty() => Reply::Nothing,
        (None, words) => Reply::Wrote(words.to_owned()),
    };
    (0..task.questions.len()).map(reply).collect()
}
