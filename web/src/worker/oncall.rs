//! Plays incidents for `static/later/engine.mjs`.
//!
//! Every request names the whole attempt, so the page may restart the worker at any time. The worker keeps the last
//! shift, and replays from the start only if the attempt does not continue it.

use crate::address::Place;
use crate::i18n::Lang;
use kraftscope_oncall::{Debrief, INCIDENTS, Incident, Screen, Shift, Summary, builtin};
use kraftscope_tutorials::task::{Answer, Task};
use kraftscope_tutorials::{html, read_prose};
use serde::{Deserialize, Serialize};

/// Everything that determines a shift.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub struct Attempt {
    name: String,
    seed: u64,
    lang: String,
    commands: Vec<String>,
}

/// A request from the page.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub enum OnCallRequest {
    /// List the incidents in the language with this tag.
    Incidents(String),
    /// Show the screen after this attempt.
    Play(Attempt),
    /// Complete the last word of this line.
    Complete(Attempt, String),
    /// List the commands that lead to this many seconds after the alert.
    Branch(Attempt, u64),
    /// Parse this task.
    Assignment(String),
    /// Write the answer to a task: its text, the attempt, the student, and each question's choice or text.
    HandIn(String, Attempt, String, Vec<(Option<usize>, String)>),
}

/// The response to an [`OnCallRequest`].
#[derive(Debug, Serialize)]
#[serde(untagged)]
#[allow(missing_docs, reason = "the fields are those of the types that they come from")]
pub enum OnCallResponse {
    /// Each incident's name and summary.
    Incidents(Vec<(&'static str, Summary)>),
    /// The screen, and the debrief if the incident is over.
    Shift { screen: Box<Screen>, debrief: Option<Box<Debrief>> },
    /// Completions or commands.
    Lines(Vec<String>),
    /// A task. `say` is HTML, and each question has its choices.
    Assignment {
        id: String,
        incident: String,
        title: String,
        say: String,
        enter: &'static str,
        questions: Vec<(String, Vec<String>)>,
    },
    /// The fragment of the link to an answer.
    Answer(String),
}

/// The shift that was played last.
#[derive(Debug, Default)]
pub struct Desk {
    current: Option<(Attempt, Shift)>,
}

impl Desk {
    /// Handles a request.
    ///
    /// # Errors
    /// If the incident is unknown or the task is invalid.
    pub fn handle(&mut self, request: OnCallRequest) -> Result<OnCallResponse, String> {
        Ok(match request {
            OnCallRequest::Incidents(lang) => {
                let entry = |&name: &&'static str| Ok((name, read(name, &lang, 0)?.summary()));
                OnCallResponse::Incidents(INCIDENTS.iter().map(entry).collect::<Result<_, String>>()?)
            }
            OnCallRequest::Play(attempt) => {
                let shift = self.play(attempt)?;
                OnCallResponse::Shift {
                    screen: Box::new(shift.screen()),
                    debrief: shift.debrief().map(Box::new),
                }
            }
            OnCallRequest::Complete(attempt, line) => {
                OnCallResponse::Lines(self.play(attempt)?.complete(&line))
            }
            OnCallRequest::Branch(attempt, seconds) => {
                OnCallResponse::Lines(self.play(attempt)?.commands_until(seconds))
            }
            OnCallRequest::Assignment(text) => assignment(task(&text)?),
            OnCallRequest::HandIn(text, attempt, who, replies) => {
                let replies = super::homework::replies(replies);
                let answer = Answer::of_shift(&task(&text)?, &who, replies, attempt.seed, &attempt.commands);
                OnCallResponse::Answer(Place::Answer(answer.text()).to_string())
            }
        })
    }

    fn play(&mut self, attempt: Attempt) -> Result<&Shift, String> {
        let is_continued = |(last, _): &(Attempt, Shift)| {
            (&last.name, last.seed, &last.lang) == (&attempt.name, attempt.seed, &attempt.lang)
                && attempt.commands.starts_with(&last.commands)
        };
        let (last, mut shift) = match self.current.take().filter(is_continued) {
            Some(current) => current,
            None => {
                let incident = read(&attempt.name, &attempt.lang, attempt.seed)?;
                (Attempt::default(), Shift::start(incident).map_err(|error| error.to_string())?)
            }
        };
        for command in &attempt.commands[last.commands.len()..] {
            shift.enter(command);
        }
        // The shift drops commands that arrive after its end.
        let commands = shift.entries().iter().map(|entry| entry.command.clone()).collect();
        Ok(&self.current.insert((Attempt { commands, ..attempt }, shift)).1)
    }
}

fn read(name: &str, lang: &str, seed: u64) -> Result<Incident, String> {
    let source = builtin(name, Lang::of_tag(lang)).ok_or_else(|| format!("there is no incident '{name}'"))?;
    Incident::read(source, seed).map_err(|error| error.to_string())
}

fn task(text: &str) -> Result<Task, String> {
    Task::read(text).map_err(|error| error.to_string())
}

fn assignment(task: Task) -> OnCallResponse {
    let id = task.id();
    let questions = task.questions.into_iter();
    OnCallResponse::Assignment {
        id,
        incident: task.challenge,
        title: task.title,
        say: html(&read_prose(&task.say.join("\n\n"))),
        enter: task.enter.name(),
        questions: questions
            .map(|question| (question.text, question.choices.into_iter().map(|choice| choice.text).collect()))
            .collect(),
    }
}
